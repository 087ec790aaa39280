/** What is learned about admission from a live object, and what must not be taken for admission. */

import { assert, describe, expect, test } from "vitest";
import { selectLiveFields } from "../../../../server/checks/fixes/keepLive/liveFields.ts";
import { buildHover } from "../../../../server/checks/hovers/hover.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { findDisputeAt } from "../../../../server/checks/resolutions/dispute.ts";
import { listDisputeHunks } from "../../../../server/checks/resolutions/disputeHunks.ts";
import { explainRefusedProposal } from "../../../../server/checks/resolutions/proposals.ts";
import { field } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson, listAt } from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { withServerAnswer } from "../../../../shared/ownership/model/serverAnswer.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { identifyChange } from "../../../../shared/ownership/prediction/admission/signs.ts";
import { measureChangeExtent } from "../../../../shared/ownership/prediction/fields/changedFields.ts";
import { predictObjectAfterApply } from "../../../../shared/ownership/prediction/predict.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { cli } from "../../../support/cli.ts";
import { historyOf, shallowHistoryOf } from "../../../support/commitHistory.ts";
import { readFixture } from "../../../support/fixture.ts";

const original = {
  image: "a.example.com/web:1.0",
  cpu: "100m",
  args: "[serve]",
  tolerations: "[{ key: team, operator: Exists }]",
  /** The next three have no owner. */
  annotation: "",
  limit: "",
  priority: "",
};
type Values = Partial<typeof original>;

function printWorkload(kind: string, values: Values, owner = "") {
  const { image, cpu, args, tolerations, annotation, limit, priority } = { ...original, ...values };
  return [
    `kind: ${kind}`,
    annotation && `metadata:\n  annotations:\n    example.com/note: '${annotation}'`,
    "spec:\n  template:\n    spec:",
    priority && `      priorityClassName: ${priority}`,
    `      tolerations: ${tolerations} ${owner}`,
    `      containers:\n        - name: app ${owner}`,
    `          image: ${image} ${owner}`,
    `          args: ${args} ${owner}`,
    `          imagePullPolicy: IfNotPresent ${owner}`,
    `          resources:\n            requests:\n              cpu: ${cpu} ${owner}`,
    limit && `            limits:\n              cpu: ${limit}`,
  ]
    .filter(Boolean)
    .join("\n");
}

function readWithoutGit(kind: string, live: Values, file: Values = {}) {
  const text = `\n//- manifest\n${printWorkload(kind, file)}\n//- live age=3h\n${printWorkload(kind, live, "# @ci")}\n`;
  const [snapshot] = readFixture(text).snapshots;
  assert(snapshot);
  return snapshot;
}

/** The original was committed and applied. */
function read(kind: string, live: Values, file: Values = {}, committed: Values = {}): Snapshot {
  const manifest = readWithoutGit(kind, {}, committed).object.value;
  return { ...readWithoutGit(kind, live, file), committed: historyOf([{ manifest }]) };
}

const judge = (snapshot: Snapshot) => [
  getFinalApplyOutcome(snapshot).verdict,
  ...checkSnapshot(snapshot).map(({ severity, code }) => `${severity} ${code}`),
];
const hover = (snapshot: Snapshot, word: string) =>
  buildHover(snapshot, snapshot.document.text.indexOf(word), checkSnapshot(snapshot))?.markdown;

const digest = `@sha256:${"ab".repeat(32)}`;
const noteOf = (sent: string, stored: string) =>
  JSON.stringify({ input: { requests: { cpu: sent } }, output: { requests: { cpu: stored } } });
const raised = { cpu: "250m", annotation: noteOf("100m", "250m") };
const tolerations = "[{ key: team, operator: Exists }, { key: arch, operator: Exists }]";

describe.each(["Deployment", "Job"])("a %s is unchanged if the second sign is", (kind) => {
  test.each<[string, Values]>([
    ["a digest", { image: original.image + digest }],
    ["another registry", { image: "mirror.example.net/cache/web:1.0" }],
    ["an annotation with both values", raised],
    [
      "an annotation with the path",
      { cpu: "250m", annotation: "replaced /spec/template/spec/containers/0/resources/requests/cpu" },
    ],
    ["an addition beside unowned ones", { tolerations, priority: "tenant" }],
  ])("%s", (_, live) => expect(judge(read(kind, live))).toEqual(["unchanged"]));

  test("the same change in three objects", () => {
    expect(judge({ ...read(kind, { cpu: "250m" }), countObjectsWithChange: () => 3 })).toEqual(["unchanged"]);
  });
});

describe("without a second sign", () => {
  test.each<[string, Values]>([
    ["a plain change", { cpu: "250m" }],
    ["another tag at another registry", { image: "mirror.example.net/web:hotfix" }],
    ["another repository", { image: "a.example.com/fork/web:1.0" }],
    ["a change beside a mutator's addition", { cpu: "250m", priority: "tenant" }],
    ["a change that the mutator got from somebody else", { cpu: "750m", annotation: noteOf("600m", "750m") }],
    ["an added item", { tolerations, annotation: "platform" }],
    ["an added argument", { args: "[serve, --debug]", priority: "tenant" }],
  ])("%s has a finding with both possibilities, and no certain restart", (_, live) => {
    const snapshot = read("Deployment", live);
    expect(judge(snapshot)).toEqual(["changes", "information takes-over"]);
    expect(checkSnapshot(snapshot)[0]?.message).toMatch(
      /admission, or from a write under your field manager's .*--verify/,
    );
    expect(measureChangeExtent(snapshot)?.rollsOut).toBe(false);
  });

  test("a new image in every object is a release", () => {
    const snapshot = { ...read("Deployment", { image: "a.example.com/web:2.0" }), countObjectsWithChange: () => 9 };
    expect(judge(snapshot)).toEqual(["changes", "warning image-rollback"]);
  });

  test("an immutable field is neither an error nor a pass, and has no command", () => {
    const snapshot = read("Job", { cpu: "250m" });
    expect(judge(snapshot)).toEqual(["undecided", "warning immutable-field"]);
    expect(checkSnapshot(snapshot)[0]?.command).toBeUndefined();
  });

  test("a policy's denial of the dry run leaves the immutable field in doubt", () => {
    const answer = { kind: "refused", verdict: "refused", message: "denied", isByPolicy: true } as const;
    const findings = checkSnapshot(withServerAnswer(read("Job", { cpu: "250m" }), answer));
    const immutable = findings.filter(({ code }) => code === "immutable-field");
    expect(immutable.map(({ severity, command }) => [severity, command])).toEqual([["warning", undefined]]);
  });

  test("a policy's denial of the dry run leaves the clash with admission's limit in doubt", () => {
    const answer = { kind: "refused", verdict: "refused", message: "denied", isByPolicy: true } as const;
    const snapshot = withServerAnswer(read("Deployment", { limit: "300m" }, { cpu: "500m" }), answer);
    expect(judge(snapshot)).toContain("warning invalid-field");
    expect(judge(snapshot)).not.toContain("error invalid-field");
  });

  test("without a history, a digest that an annotation quotes may have been removed from the file", () => {
    const image = original.image + digest;
    expect(judge(readWithoutGit("Deployment", { image, annotation: image }))[0]).toBe("changes");
  });

  test("the live value is copied only if the user names the field", () => {
    const snapshot = read("Deployment", { cpu: "250m" });
    const dispute = findDisputeAt(snapshot, checkSnapshot(snapshot)[0]?.path ?? []);
    assert(dispute);
    expect(dispute.authorship.changedBy).toBe("unknown");
    expect(listDisputeHunks(dispute).map(({ changedBy }) => changedBy)).toEqual(["unknown"]);
    expect(explainRefusedProposal(dispute, "take-theirs")).toContain("admission");
    expect(selectLiveFields(snapshot, ["cpu"]).chosen).toHaveLength(1);
    expect(selectLiveFields(read("Deployment", raised), ["cpu"]).chosen).toEqual([]);
  });
});

describe("the user's own edit", () => {
  test.each([original.image + digest, "a.example.com/web:other"])("of a Job fails beside the live image %s", (image) =>
    expect(judge(read("Job", { image }, { cpu: "200m" }))).toContain("error immutable-field"),
  );

  test("of the registry is a change, with or without the history", () => {
    const file = { image: "mirror.example.net/web:1.0" };
    expect(judge(read("Deployment", {}, file))).toEqual(["changes"]);
    const snapshot = readWithoutGit("Deployment", {}, file);
    expect(judge(snapshot)[0]).toBe("changes");
    expect(judge({ ...snapshot, committed: shallowHistoryOf([snapshot.object.value]) })[0]).toBe("changes");
  });

  test("of a changed value arrives without a finding", () => {
    const snapshot = read("Deployment", raised, { cpu: "500m" });
    expect(judge(snapshot)).toEqual(["changes"]);
    expect(measureChangeExtent(snapshot)?.rollsOut).toBe(true);
  });

  test("that a dry run shows to be overruled is reported, also once it is committed", () => {
    const edited = read("Deployment", raised, { cpu: "200m" });
    const first = { manifest: readWithoutGit("Deployment", {}).object.value };
    const committed = historyOf([{ manifest: edited.object.value, committedAt: 2 * edited.now }, first]);
    assert(edited.live.state === "live");
    const answer = { kind: "accepted", verdict: "unchanged", result: edited.live.live } as const;
    expect(judge(withServerAnswer({ ...edited, committed }, answer))).toEqual(["unchanged", "warning keeps-field"]);
  });

  test("of a list keeps admission's item", () => {
    const file = { tolerations: "[{ key: team, operator: Exists, effect: NoSchedule }]" };
    const snapshot = read("Deployment", { tolerations, priority: "tenant" }, file);
    expect(judge(snapshot)).toEqual(["changes"]);
    expect(listAt(predictObjectAfterApply(snapshot), "spec", "template", "spec", "tolerations")).toHaveLength(2);
  });

  test("that copies one of admission's items into a list is not lost", () => {
    const live = { tolerations: tolerations.replace("]", ", { key: gpu, operator: Exists }]"), priority: "tenant" };
    expect(judge(read("Deployment", live, { tolerations }))).toEqual(["unchanged"]);
  });

  test.each([
    ["100m", "changes"],
    ["300m", "undecided"],
  ])("above admission's limit of %s may fail", (limit, verdict) =>
    expect(judge(read("Deployment", { limit }, { cpu: "500m" }))).toEqual([verdict, "warning invalid-field"]),
  );

  test("above the file's own limit fails", () => {
    const snapshot = read("Deployment", { priority: "tenant" }, { cpu: "500m", limit: "200m" });
    expect(judge(snapshot)).toEqual(["refused", "error invalid-field"]);
  });

  test("of a tag beside the old digest is reported", () => {
    const pinned = { image: original.image + digest };
    const snapshot = read("Deployment", pinned, { image: `a.example.com/web:1.1${digest}` }, pinned);
    expect(judge(snapshot)).toEqual(["changes", "warning image-rollback"]);
  });
});

test("a change is the same in any container, but not in another variable", () => {
  const identify = (container: string, variable: string) => {
    const name = (value: string) => ({ kind: "key", keys: [{ name: "name", value }] }) as const;
    const path = [field("containers"), name(container), field("env"), name(variable), field("value")];
    return identifyChange({ path, sent: "false", stored: "true", evidence: "git", isEdited: false });
  };
  expect(identify("web", "DEBUG")).toBe(identify("api", "DEBUG"));
  expect(identify("web", "DEBUG")).not.toBe(identify("web", "TRACE"));
});

test("the hover says what was sent and what was stored", () => {
  expect(hover(read("Deployment", raised), "cpu")).toContain(
    "You sent 100m, and the cluster stored 250m, probably by an admission policy",
  );
  expect(hover(read("Deployment", { cpu: "250m" }), "cpu")).toContain("or by another write");
});

test("an edited item is paired with the one that a webhook has filled in", () => {
  const item = (value: string) => ({ image: "web:1", env: [{ name: "LOG", value }] });
  const filled = { ...item("debug"), name: "main", resources: {}, probe: { threshold: 1, port: 0 } };
  expect([...pairItems([fromPlainJson(item("info"))], [fromPlainJson(filled)])]).toEqual([[0, 0]]);
});

/** `blame` of an object that was applied client-side, and whose field has another value than the record. */
async function blame(sent: object, stored: object, fields: object, annotations = {}) {
  const key = "kubectl.kubernetes.io/last-applied-configuration";
  const fieldsV1 = { ...fields, "f:metadata": { "f:annotations": { [`f:${key}`]: {} } } };
  const entry = {
    manager: "kubectl-client-side-apply",
    operation: "Update",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1,
  };
  const record = { apiVersion: "v1", metadata: { name: "web" }, ...sent };
  const metadata = {
    name: "web",
    annotations: { ...annotations, [key]: JSON.stringify(record) },
    managedFields: [entry],
  };
  return (await cli("blame -f -", { stdin: JSON.stringify({ ...record, ...stored, metadata }) })).stdout;
}

test("a Secret's change is never taken for admission's, and its values stay hidden", async () => {
  const [sent, stored] = [btoa("sent-password"), btoa("stored-password")];
  const note = { policy: "replaced /data/key" };
  const blameKind = (kind: string) =>
    blame({ kind, data: { key: sent } }, { data: { key: stored } }, { "f:data": { "f:key": {} } }, note);
  expect(await blameKind("ConfigMap")).toContain("probably by an admission policy");
  const output = await blameKind("Secret");
  expect(output).toContain("or by another write");
  for (const secret of ["password", sent.slice(0, 8), stored.slice(0, 8)]) expect(output).not.toContain(secret);
});

test("a policy's annotation does not make a patch under the deployer's name admission's", async () => {
  const sent = { kind: "ConfigMap", data: { key: "a" } };
  const output = await blame(sent, { data: { key: "b" } }, { "f:data": { "f:key": {} } }, { policy: "seen" });
  expect(output).toContain("or by another write");
});

test("the unowned fields of duplicate items are no trace of a mutator", async () => {
  const ports = ["a", "b"].map((name) => ({ name, port: 80, protocol: "TCP" }));
  const fields = { "f:spec": { "f:type": {}, "f:ports": { 'k:{"port":80,"protocol":"TCP"}': {} } } };
  const output = await blame(
    { kind: "Service", spec: { type: "ClusterIP", ports } },
    { spec: { type: "NodePort", ports } },
    fields,
  );
  expect(output).toContain("or by another write");
});
