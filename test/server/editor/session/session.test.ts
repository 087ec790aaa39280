import { expect, test } from "vitest";
import type { Cluster, ObjectKey, ObjectReadResult } from "../../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { eventually, runAndFlushTimers } from "../../../support/eventually.ts";
import { listMenu } from "../../../support/menu.ts";
import { listObjectReports } from "../../../support/objectReports.ts";
import { listSkipped, listSnapshots } from "../../../support/plans.ts";
import { startSession } from "../../../support/session.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

const renameManifest = (name: string, text = manifest): string =>
  text.replace("name: web\n  namespace", `name: ${name}\n  namespace`);
const replicasAt = manifest.indexOf("replicas: 3");

/** A cluster whose responses the test releases on demand. */
function fakeCluster() {
  const asked: {
    readonly key: ObjectKey;
    readonly signal: AbortSignal;
    readonly answer: (body: object | ObjectReadResult) => void;
  }[] = [];
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const cluster: Cluster = {
    ...createFakeCluster().cluster,
    get: (_target, key, signal) =>
      new Promise((resolve) => {
        const answer = (body: object | ObjectReadResult): void =>
          resolve(
            "state" in body
              ? body
              : { state: "live", object: parseJson(JSON.stringify(body)).value, source, readAt: 0 },
          );
        asked.push({ key, signal, answer });
      }),
  };
  return { cluster, asked, source };
}

/** Waits until the cluster has received this many requests. */
const waitForRequests = (asked: readonly unknown[], count: number): Promise<void> =>
  eventually(() => expect(asked).toHaveLength(count));

test("each object has its live source and verdict", async () => {
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  open("web.yaml", `${manifest}---\n${renameManifest("api")}`);
  expect(await listObjectReports(session, "web.yaml")).toMatchObject([
    {
      object: { name: "web" },
      range: { start: 0 },
      applier: { manager: "team-cd", confidence: { deployer: "evidenced" } },
      live: { state: "live" },
      verdict: "conflict",
    },
    { object: { name: "api" }, applier: { decided: false }, live: { state: "off" }, verdict: undefined },
  ]);
  const [finding] = await session.getDiagnostics("web.yaml");
  expect(finding).toMatchObject({
    code: "apply-conflict",
    document: 0,
    item: 0,
    range: { start: replicasAt, end: replicasAt + 8 },
  });
  session.dispose();
});

test.each([
  { head: "# field-manager: ci\n---\n", first: "ci", second: "ci" },
  { head: "# field-manager: ci\n---\n", own: "# field-manager: cd\n", first: "ci", second: "cd" },
  {
    head: "# apply-with: client-side\n---\n",
    own: "# field-manager: cd\n",
    first: "team-cd",
    second: "cd",
    with: "client-side",
  },
  { head: "---\n# field-manager: ci\n", first: "ci", second: "team-cd" },
])("directives above the first separator are defaults for all documents: $head$own", async (row) => {
  const live = ["web", "api"].map((name) => [`live/${name}.json`, JSON.stringify(liveObject(name))]);
  const { session, open } = startSession(Object.fromEntries(live));
  const text = `${manifest}---\n${row.own ?? ""}${renameManifest("api")}`;
  const applied = async () =>
    (await listObjectReports(session, "web.yaml")).map(
      ({ applier }) => applier.decided && [applier.manager, applier.with],
    );
  const expected = [
    [row.first, row.with ?? "server-side"],
    [row.second, row.with ?? "server-side"],
  ];
  open("web.yaml", row.head + text);
  expect(await applied()).toEqual(expected);
  await session.getDiagnostics("web.yaml");
  session.change("web.yaml", `# field-manager: other\n---\n${text}`, 2);
  const managers = (await listObjectReports(session, "web.yaml")).map(
    ({ applier }) => applier.decided && applier.manager,
  );
  expect(managers).toEqual(["other", row.own?.includes("manager") ? "cd" : "other"]);
  session.dispose();
});

test("finding and fix offsets account for preceding documents", async () => {
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  open("web.yaml", manifest);
  await session.getDiagnostics("web.yaml");
  const above = `${renameManifest("api")}---\n`;
  session.change("web.yaml", above + manifest, 2);
  const start = above.length + replicasAt;
  expect(await session.getDiagnostics("web.yaml")).toMatchObject([{ document: 1, range: { start, end: start + 8 } }]);
  const [fix] = await listMenu(session, "web.yaml", { start, end: start });
  expect(fix).toMatchObject({
    preferred: true,
    files: [{ edits: [{ range: { start: above.length + manifest.indexOf("  replicas") }, newText: "" }] }],
  });
  expect(fix?.findings).toHaveLength(1);
  session.dispose();
});

test("the items of a List are separate objects", async () => {
  const indented = manifest
    .trimEnd()
    .split("\n")
    .map((line, index) => `${index === 0 ? "- " : "  "}${line}`)
    .join("\n");
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  open(
    "list.yaml",
    `apiVersion: v1\nkind: List\nitems:\n${renameManifest("api", indented).replace("name: web\n    namespace", "name: api\n    namespace")}\n${indented}\n`,
  );
  expect(await session.getDiagnostics("list.yaml")).toMatchObject([
    { code: "apply-conflict", item: 1, object: { name: "web" } },
  ]);
  session.dispose();
});

test("the applier is inferred from the saved text, and is stable while editing", async () => {
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  open("web.yaml", manifest);
  const applier = async () => (await listObjectReports(session, "web.yaml"))[0]?.applier;
  const before = await applier();
  expect(before).toMatchObject({
    decided: true,
    manager: "team-cd",
    evidence: expect.stringMatching(/^because it set/),
  });
  const stump = manifest.slice(0, replicasAt);
  session.change("web.yaml", `${stump}replicas: 3\n`, 2);
  expect(await applier()).toEqual(before);
  session.save("web.yaml");
  expect(await applier()).toEqual(before);
  session.dispose();
});

test("the applier of an unsaved object is inferred from the buffer", async () => {
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  open("web.yaml", "");
  session.change("web.yaml", manifest, 2);
  expect(await session.getDiagnostics("web.yaml")).toMatchObject([{ code: "apply-conflict" }]);
  session.dispose();
});

/** The live object as if written by an Update instead of an Apply. */
function updatedBy(manager: string, name: string): object {
  const live = liveObject(name) as { metadata: { managedFields: object[] } };
  const [first, ...others] = live.metadata.managedFields;
  return {
    ...live,
    metadata: { ...live.metadata, managedFields: [{ ...first, manager, operation: "Update" }, ...others] },
  };
}

test("an object from kubectl create takes its folder's applier, or else client-side kubectl", async () => {
  const { session, open } = startSession({
    "live/made.json": JSON.stringify(updatedBy("kubectl-create", "made")),
    "live/a.json": JSON.stringify(liveObject("a")),
  });
  open("made.yaml", renameManifest("made"));
  const applier = async () => (await listObjectReports(session, "made.yaml"))[0]?.applier;
  expect(await applier()).toMatchObject({
    with: "client-side",
    evidence: "because it was made with kubectl create, and nothing has applied it yet",
  });
  open("a.yaml", renameManifest("a"));
  await session.getDiagnostics("a.yaml");
  expect(await applier()).toMatchObject({ manager: "team-cd", with: "server-side" });
  session.dispose();
});

test("an undecided object takes its folder's applier once three others agree", async () => {
  const tree = Object.fromEntries(
    ["a", "b", "c"].map((name) => [`live/${name}.json`, JSON.stringify(liveObject(name))]),
  );
  const { session, open } = startSession({
    ...tree,
    "live/stranger.json": JSON.stringify(updatedBy("dashboard", "stranger")),
  });
  open("stranger.yaml", renameManifest("stranger"));
  const codes = async () => (await session.getDiagnostics("stranger.yaml")).map(({ code }) => code);
  expect(await codes()).toEqual(["who-applies", "apply-conflict"]);
  for (const name of ["a", "b", "c"]) {
    open(`${name}.yaml`, renameManifest(name));
    await session.getDiagnostics(`${name}.yaml`);
  }
  expect(await listObjectReports(session, "stranger.yaml")).toMatchObject([
    { applier: { manager: "team-cd", evidence: expect.stringMatching(/3 of the 3 objects/) } },
  ]);
  session.dispose();
});

test("no query result contains a Secret value", async () => {
  const secret = (value: string): string => Buffer.from(value).toString("base64");
  const text = `apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\n  namespace: shop\ndata:\n  password: ${secret("manifest-word")}\nstringData:\n  token: plain-word\n`;
  const fields = { "f:data": { ".": {}, "f:password": {} } };
  const live = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name: "s",
      namespace: "shop",
      uid: "u",
      annotations: {
        "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({
          apiVersion: "v1",
          kind: "Secret",
          data: { password: secret("annotated-word") },
        }),
      },
      managedFields: [
        { manager: "other", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: fields },
      ],
    },
    data: { password: secret("live-word") },
  };
  const { session, open } = startSession(
    { "live/s.json": JSON.stringify(live) },
    { settings: { live: { files: ["live/**"] }, cluster: { connect: "off" }, apply: { manager: "ci" } } },
  );
  open("s.yaml", text);
  const findings = await session.getDiagnostics("s.yaml");
  expect(findings).toMatchObject([
    { code: "apply-conflict", message: expect.stringMatching(/^Apply will fail: "other" sets password\. /) },
  ]);
  const print = (value: unknown): string =>
    JSON.stringify(value, (_, item) =>
      item instanceof Map ? [...item] : typeof item === "bigint" ? String(item) : item,
    );
  const hovers = [];
  for (let offset = 0; offset < text.length; offset += 3) hovers.push(await session.hoverAt("s.yaml", offset));
  const [snapshot] = await listSnapshots(session, "s.yaml");
  const all = print([findings, hovers, await session.getStatus("s.yaml"), snapshot?.live, snapshot?.object.value]);
  for (const word of ["manifest-word", "plain-word", "live-word", "annotated-word"]) {
    expect(all).not.toContain(word);
    expect(all).not.toContain(secret(word));
  }
  session.dispose();
});

test("a cluster response refreshes only the files that contain its object", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  const refreshed: (readonly string[])[] = [];
  session.onRefresh((uris) => refreshed.push(uris));
  open("web.yaml", manifest);
  open("other.yaml", renameManifest("api"));
  await waitForRequests(asked, 2);
  expect(asked.map(({ key }) => key.name).sort()).toEqual(["api", "web"]);
  expect(await session.getDiagnostics("web.yaml")).toEqual([]);
  asked.find(({ key }) => key.name === "web")?.answer(liveObject());
  await waitForRequests(refreshed, 1);
  expect(refreshed).toEqual([["web.yaml"]]);
  expect(await session.getDiagnostics("web.yaml")).toHaveLength(1);
  session.dispose();
});

test("an object with managedFields at another version is read at that version too", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  const autoscaler = (apiVersion: string, spec: object) => ({
    apiVersion,
    kind: "HorizontalPodAutoscaler",
    metadata: {
      name: "web",
      namespace: "shop",
      uid: "u",
      resourceVersion: "1",
      managedFields: [
        {
          manager: "old",
          operation: "Apply",
          apiVersion: "autoscaling/v1",
          fieldsType: "FieldsV1",
          fieldsV1: { "f:spec": { "f:maxReplicas": {} } },
        },
      ],
    },
    spec,
  });
  open(
    "web.yaml",
    "# field-manager: ci\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web, namespace: shop}\nspec: {maxReplicas: 9}\n",
  );
  await waitForRequests(asked, 1);
  asked[0]?.answer(autoscaler("autoscaling/v2", { maxReplicas: 5 }));
  await waitForRequests(asked, 2);
  expect(asked.map(({ key }) => key.apiVersion)).toEqual(["autoscaling/v2", "autoscaling/v1"]);
  // The field means something else in the other version, so the verdict is undecided.
  asked[1]?.answer(autoscaler("autoscaling/v1", { maxReplicas: 7 }));
  await session.waitForLiveReads("web.yaml");
  expect(await session.getDiagnostics("web.yaml")).toEqual([]);
  expect(await listObjectReports(session, "web.yaml")).toMatchObject([
    { verdict: "undecided", live: { state: "live" } },
  ]);
  session.dispose();
});

test("only settled() waits for the cluster", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  open("web.yaml", manifest);
  const settled = session.waitForLiveReads("web.yaml");
  expect(await session.getDiagnostics("web.yaml")).toEqual([]);
  expect((await session.getStatus("web.yaml"))?.text).toBe("reading the live object");
  await waitForRequests(asked, 1);
  asked[0]?.answer(liveObject());
  await settled;
  expect(await session.getDiagnostics("web.yaml")).toHaveLength(1);
  session.dispose();
});

test("a built-in kind's schema is requested after the object, unless the file was closed", async () => {
  const { cluster, asked } = fakeCluster();
  const described: string[] = [];
  const kind: Cluster["kind"] = async (_target, _apiVersion, name) => void described.push(name);
  const { session, open } = startSession({}, { cluster: { ...cluster, kind } });
  open("web.yaml", manifest);
  await waitForRequests(asked, 1);
  session.close("web.yaml");
  open("web.yaml", manifest);
  await waitForRequests(asked, 2);
  await runAndFlushTimers(() => asked[0]?.answer(liveObject()));
  expect(described).toEqual([]);
  asked[1]?.answer(liveObject());
  await session.waitForLiveReads("web.yaml");
  expect(described).toEqual(["Deployment"]);
  session.dispose();
});

test("closing a file aborts its reads, and late responses are ignored", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  const refreshed: (readonly string[])[] = [];
  open("web.yaml", manifest);
  await waitForRequests(asked, 1);
  session.onRefresh((uris) => refreshed.push(uris));
  session.close("web.yaml");
  expect(asked[0]?.signal.aborted).toBe(true);
  expect(await session.getDiagnostics("web.yaml")).toEqual([]);
  open("web.yaml", manifest);
  await waitForRequests(asked, 2);
  await runAndFlushTimers(() => asked[0]?.answer(liveObject()));
  expect(refreshed).toEqual([]);
  session.dispose();
});

test("the applier is inferred again only when the live object's managers change", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  open("web.yaml", manifest);
  const saveAndAnswer = async (
    resourceVersion: string,
    change: (first: { manager: string; fieldsV1: unknown }) => object,
  ) => {
    const live = liveObject() as { metadata: { managedFields: { manager: string; fieldsV1: unknown }[] } };
    const [first, ...others] = live.metadata.managedFields;
    const managedFields = [first && change(first), ...others];
    const before = asked.length;
    session.save("web.yaml");
    await waitForRequests(asked, before + 1);
    asked.at(-1)?.answer({ ...live, metadata: { ...live.metadata, resourceVersion, managedFields } });
    await session.waitForLiveReads("web.yaml");
    const [report] = await listObjectReports(session, "web.yaml");
    return report?.applier.decided === true ? report.applier.manager : undefined;
  };
  expect(await saveAndAnswer("1", (first) => first)).toBe("team-cd");
  const little = { "f:metadata": { "f:annotations": { "f:a": {} } } };
  expect(await saveAndAnswer("2", (first) => ({ ...first, fieldsV1: little }))).toBe("team-cd");
  expect(await saveAndAnswer("3", (first) => ({ ...first, manager: "flux" }))).toBe("flux");
  session.dispose();
});

test("Secret values from a cluster are masked too", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  open("s.yaml", "apiVersion: v1\nkind: Secret\nmetadata: {name: s, namespace: shop}\n");
  await waitForRequests(asked, 1);
  const data = { password: Buffer.from("live-word").toString("base64") };
  asked[0]?.answer({ apiVersion: "v1", kind: "Secret", metadata: { name: "s", namespace: "shop", uid: "u" }, data });
  await session.waitForLiveReads("s.yaml");
  const [report] = await listObjectReports(session, "s.yaml");
  const live = report?.live.state === "live" ? report.live.live.object : expect.fail("no live object");
  expect(stringAt(live, "data", "password")).toMatch(/hidden:9:/);
  session.dispose();
});

test("a pending hover is dropped if the text changes", async () => {
  const { cluster, asked } = fakeCluster();
  const { session, open } = startSession({}, { cluster });
  open("web.yaml", manifest);
  const hover = session.hoverAt("web.yaml", replicasAt);
  await waitForRequests(asked, 1);
  session.change("web.yaml", renameManifest("api"), 2);
  asked[0]?.answer(liveObject());
  expect(await hover).toBeUndefined();
  session.dispose();
});

test("an exception in the cluster module becomes a state", async () => {
  const { cluster } = fakeCluster();
  const { session, open } = startSession(
    {},
    { cluster: { ...cluster, get: () => Promise.reject(new Error("secret")) } },
  );
  open("web.yaml", manifest);
  await session.waitForLiveReads("web.yaml");
  expect(await listObjectReports(session, "web.yaml")).toMatchObject([
    { live: { state: "off", message: expect.stringContaining("The cluster could not be asked: the log says why") } },
  ]);
  session.dispose();
});

test("a query during the analysis of a long file uses its newest text", async () => {
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  session.setVisible([]);
  const many = Array.from({ length: 2_000 }, (_, index) => `${renameManifest(`web-${index}`)}---\n`).join("");
  open("web.yaml", many + manifest.replace("replicas: 3", "replicas: 5"));
  const first = session.getDiagnostics("web.yaml");
  await new Promise(setImmediate);
  session.change("web.yaml", many + manifest, 2);
  expect(await first).toMatchObject([{ code: "apply-conflict", document: 2_000 }]);
  session.dispose();
});

test.each(["helm.sh/hook: pre-install", "argocd.argoproj.io/hook: Sync"])(
  "a hook of Argo CD is skipped: %s",
  async (annotation) => {
    const { cluster } = createFakeCluster();
    const { session, open } = startSession({}, { cluster });
    const hook = manifest.replace("metadata:\n", `metadata:\n  annotations: {${annotation}}\n`);
    open("web.yaml", `# field-manager: argocd-controller\n${hook}`);
    session.setVisible(["web.yaml"]);
    await session.waitForLiveReads("web.yaml");
    expect(await session.getDiagnostics("web.yaml")).toEqual([]);
    expect((await listSkipped(session, "web.yaml")).map(({ reason }) => reason)).toEqual([
      `a hook (${annotation.split(":")[0]}), which runs once and is gone`,
    ]);
    session.dispose();
  },
);

test("deployer annotations also apply to a configured manager, as soon as they are typed", async () => {
  const { session, open } = startSession({ "live/web.json": JSON.stringify(liveObject()) });
  const text = `# field-manager: kustomize-controller\n${manifest}`;
  open("web.yaml", text);
  expect(await listObjectReports(session, "web.yaml")).toMatchObject([{ applier: { decided: true, force: true } }]);
  const left = text.replace("metadata:\n", "metadata:\n  labels: {kustomize.toolkit.fluxcd.io/reconcile: disabled}\n");
  session.change("web.yaml", left, 2);
  expect(await listObjectReports(session, "web.yaml")).toMatchObject([
    { applier: { decided: false, ask: false, evidence: "Flux ignores it (reconcile: disabled)" } },
  ]);
  session.dispose();
});
