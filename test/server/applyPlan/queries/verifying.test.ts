import { expect, test } from "vitest";
import type { DryRunReport } from "../../../../server/applyPlan/types/plannedObject.ts";
import type { Session } from "../../../../server/editor/session/model.ts";
import type { Cluster, DryRunAnswer, DryRunRequest, ObjectReadResult } from "../../../../server/io/cluster/ports.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { valueAt } from "../../../../shared/fieldpath/value.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { startSession } from "../../../support/session.ts";
import { objectOf } from "../../../support/snapshots.ts";
import { collectViews } from "../../../support/views.ts";

const live = `
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  namespace: shop
  uid: u
  resourceVersion: "1"
  managedFields:
  - {manager: ci, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:a": {}}}}
data: {a: "1"}
`;
const manifest = `# field-manager: ci
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {a: "2"}
`;
const stored = live.replace('{a: "1"}', '{a: "2"}');

/** A cluster with one live object that answers dry runs. */
function cluster(
  object: string | undefined,
  answer: DryRunAnswer,
): { readonly cluster: Cluster; readonly sent: DryRunRequest[] } {
  const { cluster: played } = createFakeCluster();
  const sent: DryRunRequest[] = [];
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: true } as const;
  const found: ObjectReadResult =
    object === undefined ? { state: "absent", source } : { state: "live", object: objectOf(object), source, readAt: 0 };
  return {
    sent,
    cluster: {
      ...played,
      get: async () => found,
      dryRun: async (_target, _key, request) => {
        sent.push(request);
        return answer;
      },
    },
  };
}
const createAcceptedAnswer = (text: string): DryRunAnswer => ({
  state: "answered",
  outcome: { kind: "accepted", object: objectOf(text) },
});

async function openInSession(text: string, port: Cluster, settings: object = {}) {
  const fixture = startSession({}, { cluster: port, settings: { cluster: { connect: "auto" }, ...settings } });
  fixture.open("a.yaml", text);
  fixture.session.setVisible(["a.yaml"]);
  await fixture.session.waitForLiveReads("a.yaml");
  return fixture.session;
}

test("a dry run is described before it is sent, and its result stays in the lens until the text changes", async () => {
  const { cluster: port, sent } = cluster(live, createAcceptedAnswer(stored));
  const session = await openInSession(manifest, port);
  const lens = async () => (await session.getLenses("a.yaml")).map(({ title }) => title);
  expect(await lens()).toEqual(["Apply would change 1 field"]);
  expect(await session.verifyPlanAt("a.yaml", 0)).toEqual({
    object: "ConfigMap settings (namespace shop, from context test)",
    context: "test",
    server: "https://test.example:6443",
    as: "ci",
  });
  expect(sent).toEqual([]);

  expect(await confirmDryRun(session)).toEqual({
    outcome: "agrees",
    accepted: true,
    summary: "As expected, the cluster would accept it",
    details: [],
  });
  expect(sent.map(({ object, ...rest }) => ({ ...rest, namespace: valueAt(object, "metadata", "namespace") }))).toEqual(
    [{ manager: "ci", force: false, createsObject: false, namespace: "shop" }],
  );
  expect(await lens()).toEqual(["Apply would change 1 field · confirmed by the cluster"]);
  expect((await session.hoverAt("a.yaml", manifest.indexOf("kind")))?.markdown).toContain(
    "As expected, the cluster would accept it",
  );
  session.change("a.yaml", manifest.replace('"2"', '"3"'), 2);
  await session.waitForLiveReads("a.yaml");
  expect(await lens()).toEqual(["Apply would change 1 field"]);
  session.dispose();
});

test("the lens stays while the text does not parse", async () => {
  const { cluster: port } = cluster(live, createAcceptedAnswer(stored));
  const session = await openInSession(`${manifest}---\n${manifest.replace("settings", "others")}`, port);
  const starts = async () =>
    (await session.getLenses("a.yaml")).filter(({ opens }) => opens === "preview").map(({ range }) => range.start);
  const head = manifest.indexOf("apiVersion");
  expect(await starts()).toEqual([head, head + manifest.length + 4]);
  session.change("a.yaml", `${manifest.replace('{a: "2"}', "{a:")}---\n${manifest.replace("settings", "others")}`, 2);
  await session.waitForLiveReads("a.yaml");
  expect(await starts()).toEqual([head, head + manifest.length - 1]);
  session.dispose();
});

test.each([
  [
    "the applier is unknown",
    manifest.replace("# field-manager: ci\n", "").replace('a: "2"', 'b: "1"'),
    "Who applies this file is not known",
  ],
  ["it has a placeholder", manifest.replace('"2"', `"\${VERSION}"`), "filled in before it is applied"],
])("nothing is sent where %s", async (_name, text, reason) => {
  const { cluster: port, sent } = cluster(live, createAcceptedAnswer(stored));
  const session = await openInSession(text, port);
  expect(await session.verifyPlanAt("a.yaml", 0)).toEqual({ problem: expect.stringContaining(reason) });
  expect(await confirmDryRun(session)).toMatchObject({ outcome: "failed", summary: expect.stringContaining(reason) });
  expect(sent).toEqual([]);
  session.dispose();
});

test("the hover keeps each manager of a refusal above its own fields, and the refusal leads the preview", async () => {
  const message = 'Apply failed with 2 conflicts: conflicts with "one":\n- .data.a\nconflicts with "two":\n- .data.b';
  const session = await openInSession(
    manifest,
    cluster(live, { state: "answered", outcome: { kind: "refused", code: 409, message, causes: [] } }).cluster,
  );
  await confirmDryRun(session);
  const hover = await session.hoverAt("a.yaml", manifest.indexOf("kind"));
  expect(hover?.markdown).toContain('conflicts with "one":  \n• .data.a  \nconflicts with "two":  \n• .data.b');
  expect(JSON.stringify(await collectViews(session, "a.yaml"))).toContain(
    '"after":"# ✖ Apply will fail (1 error)\\n# Not as expected: the cluster would refuse it',
  );
  session.dispose();
});

test("the preview shows the object that a dry run returned, with its Secret values masked", async () => {
  const secret = "# field-manager: ci\napiVersion: v1\nkind: Secret\nmetadata: {name: s}\n";
  const session = await openInSession(
    secret,
    cluster(undefined, createAcceptedAnswer(`${secret}data: {injected: ${btoa("canary")}}\n`)).cluster,
  );
  await confirmDryRun(session);
  const shown = JSON.stringify(await collectViews(session, "a.yaml"));
  expect(shown).toContain("injected: (hidden, 6 bytes)");
  expect(shown).not.toMatch(new RegExp(`canary|${btoa("canary")}`));
  session.dispose();
});

test("a Secret is sent unmasked, and the report shows none of its values", async () => {
  const secret =
    "# field-manager: ci\napiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {token: canary-1}\n";
  const invalid = {
    kind: "refused",
    code: 422,
    message: 'Secret "s" is invalid: data[token]: Invalid value: "canary-1"',
    causes: [{ field: "data[token]", message: 'Invalid value: "canary-1"' }],
  } as const;
  const { cluster: port, sent } = cluster(undefined, { state: "answered", outcome: invalid });
  const session = await openInSession(secret, port);
  const report = await confirmDryRun(session);
  expect(
    sent.map(({ object, createsObject }) => ({ creates: createsObject, body: JSON.parse(printJson(object)) })),
  ).toMatchObject([{ creates: true, body: { stringData: { token: "canary-1" } } }]);
  expect(report.summary).toContain("HTTP 422: data[token]");
  expect(JSON.stringify(report)).not.toContain("canary");
  session.dispose();
});

test("verify.onSave sends one dry run per change", async () => {
  const { cluster: port, sent } = cluster(live, createAcceptedAnswer(stored));
  const session = await openInSession(manifest, port, { verify: { onSave: true } });
  const told = new Promise<void>((resolve) => {
    session.onRefresh(async () => {
      if ((await session.getLenses("a.yaml"))[0]?.title.endsWith("confirmed by the cluster")) resolve();
    });
  });
  session.save("a.yaml");
  await told;
  session.save("a.yaml");
  await session.waitForLiveReads("a.yaml");
  expect(sent.length).toBe(1);
  session.dispose();
});

test("a denied dry run is reported as not checked", async () => {
  const { cluster: port } = cluster(live, { state: "denied", message: "A dry run needs the right to patch" });
  const session = await openInSession(manifest, port);
  expect(await confirmDryRun(session)).toMatchObject({
    outcome: "failed",
    summary: "Not verified: A dry run needs the right to patch",
  });
  expect((await session.getLenses("a.yaml")).map(({ title }) => title)).toEqual([
    "Apply would change 1 field · the dry run didn't work",
  ]);
  session.dispose();
});

/** Confirms the dry run. */
async function confirmDryRun(session: Session): Promise<DryRunReport> {
  const plan = await session.verifyPlanAt("a.yaml", 0);
  return session.verifyAt("a.yaml", 0, "problem" in plan ? { object: "", context: "", server: "", as: "" } : plan);
}
