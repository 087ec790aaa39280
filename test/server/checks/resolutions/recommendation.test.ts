/** Which resolution the evidence recommends. The base is given as Helm's release, the best evidence there is. */

import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { failsDiffCheckUntried, passesDiffCheck } from "../../../../server/checks/resolutions/diffCheck.ts";
import { findDispute, findDisputeAt } from "../../../../server/checks/resolutions/dispute.ts";
import { listProposals } from "../../../../server/checks/resolutions/proposals.ts";
import { recommendIntent } from "../../../../server/checks/resolutions/recommendation.ts";
import { withApplyOptions } from "../../../../server/checks/resolutions/steps.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { intents } from "../../../../shared/intents.ts";
import type { CommitHistory } from "../../../../shared/ownership/model/history.ts";
import { withReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import { readFixture } from "../../../support/fixture.ts";
import { takeTheirs } from "../../../support/intentLabels.ts";

interface History {
  kind: string;
  /** Places a value in an object's text. */
  place: (value: string) => string;
  base?: string;
  mine: string;
  theirs: string;
  owners: string;
}

function judge({ kind, place, base, mine, theirs, owners }: History) {
  const [written] = readFixture(
    `//- manifest manager=ci\nkind: ${kind}\n${place(mine)}\n//- live\n${place(`${theirs} # ${owners}`)}\n`,
  ).snapshots;
  if (written === undefined) throw new Error("the fixture has no object");
  const released = base && fromPlainJson({ kind, ...parse(place(base)) });
  const snapshot = released ? withReleasedManifest(written, "contains", released) : written;
  const finding = checkSnapshot(snapshot).find(({ code }) => code === "apply-conflict");
  const dispute = finding && findDispute(snapshot, finding);
  if (finding === undefined || dispute === undefined) throw new Error("the fixture has no conflict");
  const offered = intents.filter((intent) => listProposals(dispute, intent).length > 0);
  return { ...finding, dispute, offered, recommended: recommendIntent(dispute, (intent) => offered.includes(intent)) };
}

const replicas = { kind: "Deployment", place: (value: string) => `spec:\n  replicas: ${value}` };
const autoscaler = "@kube-controller-manager=Update/scale";

test.each([
  ["undoes a change in the cluster", { base: "2", mine: "2", theirs: "5" }, false],
  ["delivers the user's edit", { base: "2", mine: "3", theirs: "2" }, true],
])("the three-way diff judges a force that %s, whoever holds the field", (_, values, passes) => {
  const { dispute } = judge({ ...replicas, ...values, owners: "@tuner" });
  const options = [{ kind: "force" }] as const;
  const forced = withApplyOptions(dispute.snapshot, options);
  expect(failsDiffCheckUntried(dispute, "keep-mine")).toBe(!passes);
  expect(passesDiffCheck(dispute, { intent: "keep-mine", options }, forced)).toBe(passes);
});

describe("a single value", () => {
  test.each([
    ["an autoscaler changed it", { base: "2", mine: "2", theirs: "5", owners: autoscaler }, "leave"],
    ["an autoscaler holds it, and the base is not known", { mine: "2", theirs: "5", owners: autoscaler }, "leave"],
    ["an operator changed it", { base: "2", mine: "2", theirs: "5", owners: "@db-operator=Update" }, undefined],
    [
      "an operator holds it, and the base is not known",
      { mine: "2", theirs: "5", owners: "@db-operator=Update" },
      undefined,
    ],
    ["the user and an autoscaler changed it", { base: "2", mine: "3", theirs: "5", owners: autoscaler }, undefined],
    ["somebody changed it by hand", { base: "2", mine: "2", theirs: "5", owners: "@kubectl-edit=Update" }, undefined],
    ["an unknown manager changed it", { base: "2", mine: "2", theirs: "5", owners: "@tuner" }, undefined],
    [
      "the user changed a value that another manager shares",
      { base: "2", mine: "3", theirs: "2", owners: "@ci @tuner" },
      "keep-mine",
    ],
  ])("%s", (_, history, intent) => expect(judge({ ...replicas, ...history }).recommended).toBe(intent));

  test("an unknown manager gets every choice, and none is called the user's change", () => {
    const { offered, advice } = judge({ ...replicas, mine: "2", theirs: "5", owners: "@tuner" });
    expect(offered).toEqual(["keep-mine", "take-theirs", "leave"]);
    expect(advice).toBe(
      'To keep the live value, copy it into the file. To leave it to "tuner", remove the line. To overwrite it, apply once with --force-conflicts',
    );
  });

  test("a lock's counter is left to its program, whatever its name", () => {
    const lease = {
      kind: "Lease",
      place: (value: string) => `apiVersion: coordination.k8s.io/v1\nspec:\n  leaseTransitions: ${value}`,
    };
    expect(judge({ ...lease, mine: "0", theirs: "1", owners: "@upgrader=Update" }).recommended).toBe("leave");
  });

  test("a Secret's value is neither overwritten by a recommendation nor copied", () => {
    const secret = { kind: "Secret", place: (value: string) => `data:\n  password: ${value}` };
    const { recommended, offered } = judge({ ...secret, mine: "bmV3", theirs: "b2xk", owners: "@ci @rotator" });
    expect(recommended).toBeUndefined();
    expect(offered).not.toContain("take-theirs");
  });
});

describe("an atomic list", () => {
  const toRules = (resources: string) =>
    `[${[...resources].map((name) => `{apiGroups: [""], resources: [${name}], verbs: [get]}`)}]`;
  const judgeRules = (base: string | undefined, mine: string, theirs: string, owners: string) =>
    judge({
      kind: "Role",
      place: (value) => `apiVersion: rbac.authorization.k8s.io/v1\nrules: ${value}`,
      ...(base && { base: toRules(base) }),
      mine: toRules(mine),
      theirs: toRules(theirs),
      owners,
    });

  test.each([
    ["a program only added a rule", "a", "a", "ab", "@tuner=Update", undefined],
    ["a controller removed an item", "ab", "ab", "a", "@access-controller=Update", undefined],
    ["an unknown manager removed an item", "ab", "ab", "a", "@tuner=Update", undefined],
    ["both added an item", "a", "ab", "ac", "@kubectl-edit=Update", undefined],
    ["the cluster has another item, and the base is not known", undefined, "a", "ab", "@tuner=Update", undefined],
  ])("%s", (_, base, mine, theirs, owners, intent) => {
    const { recommended, offered } = judgeRules(base, mine, theirs, owners);
    expect(recommended).toBe(intent);
    expect(offered).toContain("leave");
  });

  test("access that was revoked by hand is not called the user's change, and force is said to give it back", () => {
    const { detail, advice, recommended } = judgeRules("ab", "ab", "a", "@kubectl-patch=Update");
    expect(recommended).toBeUndefined();
    expect(detail).toBe("kubectl patch removed b from rules, an atomic list");
    expect(advice).toBe(
      'To keep it, use the live value. To undo that edit, apply once with --force-conflicts, which puts back the item "b"',
    );
  });
});

test.each([
  ["no argument could be its value", "--port=80", "merge"],
  ["it could take the next argument as its value", "serve", undefined],
])("a bare flag that a program added to the arguments is merged only if that is safe: %s", (_, last, intent) => {
  const place = (value: string) =>
    `spec:\n  template:\n    spec:\n      containers:\n      - name: app\n        args: ${value}`;
  const history = {
    base: `[${last}]`,
    mine: `[${last}, --zone=a]`,
    theirs: `[--verbose, ${last}]`,
    owners: "@tuner=Update",
  };
  expect(judge({ kind: "Deployment", place, ...history }).recommended).toBe(intent);
});

test.each([
  ["manager=ci force=on", true],
  ["manager=kustomize-controller force=on", false],
])("a port's target can be left to its writer only if the deployer can omit it: %s", (applier, isOffered) => {
  const [snapshot] = readFixture(`//- manifest ${applier}
kind: Service
spec:
  ports:
    - {port: 90, targetPort: 91}
//- live
spec:
  ports:
    - port: 90 # @dns-operator=Update
      protocol: TCP # @dns-operator=Update
      targetPort: 92 # @dns-operator=Update
`).snapshots;
  const finding = snapshot && checkSnapshot(snapshot).find(({ code }) => code === "takes-over");
  if (snapshot === undefined || finding === undefined) throw new Error("the fixture overwrites nothing");
  expect(finding.contested?.offers.some(({ title }) => title.startsWith("Remove "))).toBe(isOffered);
  expect(finding.advice?.includes("remove the line")).toBe(isOffered);
});

test.each([
  ["an injector", "@cert-manager-cainjector=Update", "leave"],
  ["an edit by hand, which nothing repeats on a new cluster", "@kubectl-patch=Update", undefined],
])("leaving a caBundle is recommended only if an injector filled it in: %s", (_, owners, intent) => {
  const place = (value: string) =>
    `apiVersion: admissionregistration.k8s.io/v1\nwebhooks:\n- name: a.example.test\n  clientConfig:\n    caBundle: ${value}`;
  const history = { base: "Cg==", mine: "Cg==", theirs: "b2xk", owners };
  expect(judge({ kind: "ValidatingWebhookConfiguration", place, ...history }).recommended).toBe(intent);
});

test("a controller's field is not left to it while a commit may hold an edit that was never applied", () => {
  const readVersion = (name: string) =>
    readFixture(
      `//- manifest manager=ci\nkind: Pod\nspec: {subdomain: ${name}}\n//- live\nspec:\n  hostname: a # @ci\n  subdomain: theirs # @crossplane=Update\nmetadata:\n  ownerReferences: # @crossplane=Update\n    - {uid: "1", controller: true}\n`,
    ).snapshots[0] ?? expect.unreachable();
  const written = readVersion("mine");
  const live = written.live.state === "live" ? written.live : expect.unreachable();
  const writeTime = Date.parse("2026-01-01T00:00:00Z");
  const managedFields = live.live.managedFields.map((entry) => ({ ...entry, time: new Date(writeTime).toISOString() }));
  const recommend = (...manifests: readonly Value[]) => {
    const history: CommitHistory = {
      commits: manifests.map((_, index) => ({
        id: `${index}`,
        authoredAt: writeTime,
        committedAt: writeTime,
        isMerged: true,
        isRoot: false,
      })),
      isComplete: false,
      isPinned: false,
      savedAt: undefined,
      findVersion: (id) => ({ manifest: manifests[Number(id)], isExact: true }),
      removesLines: () => false,
    };
    const snapshot = { ...written, live: { ...live, live: { ...live.live, managedFields } }, committed: () => history };
    const dispute = findDisputeAt(snapshot, fieldPath("spec", "subdomain")) ?? expect.unreachable();
    return recommendIntent(dispute, () => true);
  };
  expect(recommend(written.object.value)).toBe("leave");
  expect(recommend(written.object.value, readVersion("old").object.value)).toBeUndefined();
});

test.each([
  ["Delete", "cut replicas and delete PVCs"],
  ["Retain", undefined],
])("the choice that loses the live count is listed last, with its damage (whenScaled: %s)", (whenScaled, damage) => {
  const { contested, forceDamage } = judge({
    kind: "StatefulSet",
    place: (value) =>
      `spec:\n  replicas: ${value}\n  persistentVolumeClaimRetentionPolicy: {whenScaled: ${whenScaled}}\n  volumeClaimTemplates: [{metadata: {name: data}}]`,
    mine: "2",
    theirs: "5",
    owners: "@kubectl=Update/scale",
  });
  expect(contested?.offers.map(({ intent }) => intent)).toEqual(["take-theirs", "leave", "keep-mine"]);
  expect(forceDamage).toBe(damage);
});

test.each([
  ["[a]", new RegExp(`^${takeTheirs}: add "?c`)],
  ["[a, c]", new RegExp(`^${takeTheirs}: drop your edit`)],
])("Take theirs drops an edit only if it undoes one: from %s", (base, title) => {
  const place = (value: string): string => `spec:\n  externalIPs: ${value}`;
  const { contested } = judge({
    kind: "Service",
    place,
    base,
    mine: "[a, b]",
    theirs: "[a, b, c]",
    owners: "@kubectl-patch=Update",
  });
  expect(contested?.offers.find(({ intent }) => intent === "take-theirs")?.title).toMatch(title);
});
