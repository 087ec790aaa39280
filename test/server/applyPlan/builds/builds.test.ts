/** Files that a kustomization transforms are checked as rendered, and findings are located at each value's source. */

import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { applied } from "../../../support/check.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { eventually } from "../../../support/eventually.ts";
import { editsOf, listMenu } from "../../../support/menu.ts";
import { listObjectReports } from "../../../support/objectReports.ts";
import { listSkipped } from "../../../support/plans.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: web
          image: shop/web
`;
const overlay = (tag: string, namespace: string): string => `resources: [../../base]
namespace: ${namespace}
images:
  - name: shop/web
    newTag: "${tag}"
`;
const live = (namespace: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: ${namespace}
  managedFields:
    - { manager: kube-controller-manager, operation: Update, subresource: scale, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: { "f:spec": { "f:replicas": {} } } }
    - manager: kubectl-set
      operation: Update
      apiVersion: apps/v1
      fieldsType: FieldsV1
      fieldsV1: { "f:spec": { "f:template": { "f:spec": { "f:containers": { 'k:{"name":"web"}': { "f:image": {} } } } } } }
spec:
  replicas: 5
  template:
    spec:
      containers:
        - name: web
          image: shop/web:1.4.1
`;
const repository = {
  "base/kustomization.yaml": "resources: [deployment.yaml]\n",
  "base/deployment.yaml": deployment,
  "overlays/prod/kustomization.yaml": overlay("1.5.0", "shop"),
  "live/shop.yaml": live("shop"),
};
const settings = { apply: { manager: "ci" } };
const base = "base/deployment.yaml";
const prod = "overlays/prod/kustomization.yaml";

/** "base/deployment.yaml: replicas: Apply …" */
async function listMessages({ session }: SessionFixture, name: string, text: string): Promise<readonly string[]> {
  await session.waitForLiveReads(name);
  return (await session.getDiagnostics(name)).map(
    ({ range, message }) => `${text.slice(range.start, range.end)}: ${message}`,
  );
}

test("a finding is located at the value's source, in the base or the overlay", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  it.open(prod, overlay("1.5.0", "shop"));
  expect(await listMessages(it, base, deployment)).toEqual([
    "replicas: Apply will fail: the HPA sets replicas to 5. Remove the line to keep 5",
  ]);
  expect(await listMessages(it, prod, overlay("1.5.0", "shop"))).toEqual([
    "newTag: Apply will fail: kubectl set changed image to 1.4.1. To keep it, use the live value. To undo that edit, apply once with --force-conflicts",
  ]);
  expect(await listSkipped(it.session, base)).toEqual([]);
  expect(await it.session.getStatus(base)).toMatchObject({ text: expect.stringContaining("2 apply conflicts") });
});

test("a skipped rendered object is reported at its source", async () => {
  const hook = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: seed, annotations: {helm.sh/hook: pre-install}}\n";
  const text = `${deployment}---\n# field-manager: helm\n${hook}`;
  const it = startSession({ ...repository, [base]: text }, { settings });
  it.open(base, text);
  await it.session.waitForLiveReads(base);
  const skipped = (await listSkipped(it.session, base)).map(({ range, reason }) => [
    text.slice(range.start, range.end).trim(),
    reason,
  ]);
  expect(skipped).toEqual([[hook.trim(), "a hook (helm.sh/hook), which runs once and is gone"]]);
});

test("settled() waits for the live objects of rendered objects too", async () => {
  const { cluster, asked } = createFakeCluster();
  const it = startSession({ ...repository, "live/shop.yaml": "" }, { settings, cluster });
  it.open(base, deployment);
  await it.session.waitForLiveReads(base);
  expect(asked).toContain("test: web");
  expect(await listObjectReports(it.session, base)).toMatchObject([
    { live: { state: "absent" }, verdict: expect.any(String) },
  ]);
});

test("a save rereads the live objects of rendered objects", async () => {
  const { cluster, asked } = createFakeCluster();
  const it = startSession({ ...repository, "live/shop.yaml": "" }, { settings, cluster, keepsFresh: true });
  it.open(base, deployment);
  await it.session.waitForLiveReads(base);
  const before = asked.filter((one) => one === "test: web").length;
  it.session.save(base);
  await eventually(() => expect(asked.filter((one) => one === "test: web").length).toBeGreaterThan(before));
  it.session.dispose();
});

test("in a large build, objects from open files are read first", async () => {
  const { cluster, asked } = createFakeCluster();
  const names = Array.from({ length: 60 }, (_, index) => `web-${index}`);
  const files = Object.fromEntries(
    names.map((name) => [`base/${name}.yaml`, deployment.replace("name: web\n", `name: ${name}\n`)]),
  );
  const it = startSession(
    {
      ...files,
      "base/kustomization.yaml": `resources: [${names.map((name) => `${name}.yaml`).join(", ")}]\nnamespace: shop\n`,
    },
    { settings, cluster },
  );
  it.open("base/web-59.yaml", files["base/web-59.yaml"] ?? "");
  await it.session.waitForLiveReads("base/web-59.yaml");
  const listAskedObjects = () => asked.filter((one) => one.includes("web"));
  expect(listAskedObjects().slice(0, 50)).toContain("test: web-59");
  await eventually(() => expect(listAskedObjects()).toHaveLength(60));
  expect((await it.session.getLenses("base/web-59.yaml")).map(({ opens }) => opens)).toContain("preview");
});

test("hovers describe the rendered object, and fixes edit its sources", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  it.open(prod, overlay("1.5.0", "shop"));
  await it.session.waitForLiveReads(base);
  const hover = await it.session.hoverAt(base, deployment.indexOf("replicas"));
  expect(hover?.markdown).toContain("kube-controller-manager");
  expect(hover?.actions).toContain("resolve");
  const saidOf = async (name: string, text: string, word: string) =>
    (await it.session.hoverAt(name, text.indexOf(word)))?.markdown;
  expect(await saidOf(base, deployment, "image")).toBe(
    '**overlays/prod sets "shop/web:1.5.0" instead \\(kustomization.yaml, line 5\\)**  \nkubectl-set (Update) · live/shop.yaml',
  );
  expect(await saidOf(prod, overlay("1.5.0", "shop"), "resources")).toBeUndefined();
  expect(await saidOf(base, deployment, "Deployment")).toMatch(/^\*\*Apply will fail.* · in overlays\/prod$/s);
  const fixed = async (name: string, text: string, word: string): Promise<readonly string[]> => {
    const start = text.indexOf(word);
    const fixes = await listMenu(it.session, name, { start, end: start });
    return fixes
      .map(editsOf)
      .filter((edits) => edits.length > 0)
      .map((edits) =>
        edits
          .toReversed()
          .reduce((now, { range, newText }) => now.slice(0, range.start) + newText + now.slice(range.end), text),
      );
  };
  expect(await fixed(base, deployment, "replicas")).toEqual(
    expect.arrayContaining([
      deployment.replace("  replicas: 3\n", ""),
      deployment.replace("replicas: 3", "replicas: 5"),
    ]),
  );
  expect(await fixed(prod, overlay("1.5.0", "shop"), "newTag")).toEqual([overlay("1.4.1", "shop")]);
});

test("a rendered object has a verdict lens and fix all", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  it.open(prod, overlay("1.5.0", "shop"));
  await it.session.waitForLiveReads(base);
  const lenses = await it.session.getLenses(base);
  expect(lenses.map(({ title }) => title)).toEqual(["Apply of overlays/prod will fail (2 apply conflicts)"]);
  expect(lenses[0]?.range.start).toBe(0);
  expect(await it.session.getLenses(prod)).toMatchObject([{ title: "Preview overlays/prod: 2 apply conflicts" }]);
  const all = await it.session.getFixAll(base, true);
  expect(all?.title).toBe("Fix all that is safe (1 finding)");
  expect(applied(deployment, editsOf(all))).toBe(deployment.replace("  replicas: 3\n", ""));
  expect(await it.session.getFixAll(base, false)).toBeUndefined();
});

test("a source shared by several objects gets a fix only if it suits all of them", async () => {
  const other = deployment.replace("name: web\n", "name: other\n");
  const text = overlay("1.5.0", "shop");
  const liveOther = (tag: string): string =>
    live("shop").replace("name: web\n", "name: other\n").replace("shop/web:1.4.1", `shop/web:${tag}`);
  const files = {
    ...repository,
    "base/kustomization.yaml": "resources: [deployment.yaml, other.yaml]\n",
    "base/other.yaml": other,
  };
  const fixed = async (tag: string): Promise<readonly string[]> => {
    const it = startSession({ ...files, "live/other.yaml": liveOther(tag) }, { settings });
    it.open(prod, text);
    await it.session.waitForLiveReads(prod);
    const start = text.indexOf("newTag");
    const fixes = (await listMenu(it.session, prod, { start, end: start })).filter(({ id }) => id === "take-theirs");
    return [...new Set(fixes.map(editsOf).map((edits) => applied(text, edits)))];
  };
  expect(await fixed("1.4.1")).toEqual([overlay("1.4.1", "shop")]);
  expect(await fixed("1.3.0")).toEqual([]);
});

test("explain-write uses the rendered object", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  await it.session.waitForLiveReads(base);
  const write = {
    how: "merge",
    subresource: "",
    manager: "kubectl-edit",
    force: false,
    text: "spec: {replicas: 4}",
  } as const;
  expect(await it.session.explainWriteAt(base, 0, write)).toMatchObject({
    snapshot: { object: { namespace: "shop" } },
  });
});

test("locations follow edits, and the rebuild is debounced", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  await it.session.waitForLiveReads(base);
  const commented = `# ours\n${deployment}`;
  it.session.change(base, commented, 2);
  expect((await it.session.getDiagnostics(base)).map(({ range }) => commented.slice(range.start, range.end))).toEqual([
    "replicas",
  ]);
  const equal = commented.replace("replicas: 3", "replicas: 5");
  it.session.change(base, equal, 3);
  // An editor queries after each edit, and is notified when the result changes.
  const refreshed = new Promise((resolve) => it.session.onRefresh((uris) => uris.includes(base) && resolve(undefined)));
  if ((await it.session.getDiagnostics(base)).length > 0) await refreshed;
  expect(await it.session.getDiagnostics(base)).toEqual([]);
});

test("an edited value updates the finding without waiting for a rebuild", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  await it.session.waitForLiveReads(base);
  const listCodes = async () => (await it.session.getDiagnostics(base)).map(({ code }) => code);
  expect(await listCodes()).toContain("apply-conflict");
  it.session.change(base, deployment.replace("replicas: 3", "replicas: 5"), 2);
  expect(await listCodes()).not.toContain("apply-conflict");
});

test("a removed line is reported after the debounce", async () => {
  const data = (...lines: readonly string[]): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: one\ndata:\n${lines.join("")}`;
  const whole = data("  a: x\n", "  b: x\n");
  const shorter = data("  a: x\n");
  const fields = '{"f:data": {"f:a": {}, "f:b": {}}}';
  const record = `{manager: ci, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: ${fields}}`;
  const files = {
    "base/kustomization.yaml": "resources: [one.yaml]\nnamespace: shop\n",
    "base/one.yaml": whole,
    "live/one.yaml": whole.replace("name: one\n", `name: one\n  namespace: shop\n  managedFields: [${record}]\n`),
  };
  const it = startSession(files, { settings });
  it.open("base/one.yaml", whole);
  expect(await listMessages(it, "base/one.yaml", whole)).toEqual([]);
  it.session.change("base/one.yaml", shorter, 2);
  await eventually(async () =>
    expect(await listMessages(it, "base/one.yaml", shorter)).toEqual([expect.stringContaining("will delete data.b")]),
  );
  it.session.dispose();
});

test("a field-manager comment in the base applies to its rendered objects", async () => {
  const it = startSession(repository);
  const commented = `# field-manager: delivery\n${deployment}`;
  it.write(base, commented);
  it.open(base, commented);
  expect(await listMessages(it, base, commented)).toEqual([expect.stringMatching(/^replicas: Apply will fail/)]);
});

test("where several overlays use a file, each has its verdict until one is chosen", async () => {
  const tree = {
    ...repository,
    "overlays/staging/kustomization.yaml": overlay("1.6.0", "staging"),
    "live/staging.yaml": live("staging"),
  };
  const open = startSession(tree, { settings });
  open.open(base, deployment);
  expect(await listMessages(open, base, deployment)).toEqual(
    ["prod", "staging"].map((name) => expect.stringContaining(`sets replicas to 5 (overlays/${name})`)),
  );
  expect(await open.session.getStatus(base)).toMatchObject({
    icon: "fails",
    text: "overlays/prod: 2 apply conflicts · overlays/staging: 2 apply conflicts",
  });
  const overlays = ["prod", "staging"].map((name) => ({
    path: path.join(open.root, "overlays", name),
    isNow: false,
    would: expect.stringMatching(/^2 apply conflicts/),
  }));
  expect(await open.session.menuAt(base, 0)).toMatchObject({ opensAt: "overlay", overlays });
  expect((await open.session.hoverAt(base, 0))?.markdown).toContain("in overlays/prod");
  const chosen = startSession(
    { ...tree, ".field-ownership.yaml": 'paths:\n  - path: "base/**"\n    overlay: overlays/staging\n' },
    { settings },
  );
  chosen.open(base, deployment);
  expect(await listMessages(chosen, base, deployment)).toEqual([
    "replicas: Apply will fail: the HPA sets replicas to 5 (overlays/staging). Remove the line to keep 5. This file also serves overlays/prod",
  ]);
});

const flux = (name: string): string => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: { name: ${name}, namespace: flux-system }
spec: { path: ./base, targetNamespace: shop }
`;
const printLabelledLive = (name: string): string =>
  live("shop").replace(
    "  namespace: shop\n",
    `  namespace: shop\n  labels: { kustomize.toolkit.fluxcd.io/name: ${name}, kustomize.toolkit.fluxcd.io/namespace: flux-system }\n`,
  );

test("the menu finds a field-manager comment in the source file, not in the rendered text", async () => {
  const commented = `# The shop.\n# field-manager: ci\n${deployment}`;
  const kustomization = "namespace: shop\nresources: [web.yaml]\n";
  const it = startSession({ "app/kustomization.yaml": kustomization, "app/web.yaml": commented });
  const position = { line: 1, character: 0 };
  it.open("app/web.yaml", commented);
  it.open("app/kustomization.yaml", kustomization);
  await it.session.waitForLiveReads("app/web.yaml");
  expect((await it.session.menuAt("app/web.yaml", 0))?.appliedBy?.comment).toEqual({ uri: "app/web.yaml", position });
  const uri = pathToFileURL(path.join(it.root, "app/web.yaml")).href;
  expect((await it.session.menuAt("app/kustomization.yaml", 0))?.appliedBy?.comment).toEqual({ uri, position });
  it.session.dispose();
});

test("the live object's tracking labels select among Flux Kustomizations for a folder", async () => {
  const tree = {
    "base/deployment.yaml": deployment,
    "clusters/prod/ks.yaml": flux("prod"),
    "clusters/test/ks.yaml": flux("test"),
    "live/shop.yaml": printLabelledLive("test"),
  };
  const it = startSession(tree, { settings });
  it.open(base, deployment);
  const of = /Apply will fail: .* \(test\)\. .* This file also serves prod$/;
  expect(await listMessages(it, base, deployment)).toEqual([expect.stringMatching(of), expect.stringMatching(of)]);
  expect(await it.session.menuAt(base, 0)).toMatchObject({ overlays: [{ isNow: false }, { isNow: true }] });
  it.session.dispose();
});

test("a value set by a Flux Kustomization has its finding, hover and fix there", async () => {
  const ks = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: { name: shop, namespace: flux-system }
spec:
  path: ./base
  targetNamespace: shop
  images:
    - name: shop/web
      newTag: "1.5.0"
`;
  const it = startSession(
    { "base/deployment.yaml": deployment, "ks.yaml": ks, "live/shop.yaml": live("shop") },
    { settings },
  );
  it.open("ks.yaml", ks);
  expect(await listMessages(it, "ks.yaml", ks)).toEqual([
    expect.stringMatching(/^newTag: Apply will fail: kubectl set changed image/),
  ]);
  const start = ks.indexOf("newTag");
  expect((await it.session.hoverAt("ks.yaml", start))?.markdown).toBe("live/shop.yaml");
  const edits = (await listMenu(it.session, "ks.yaml", { start, end: start })).flatMap((fix) => editsOf(fix));
  expect(applied(ks, edits)).toBe(ks.replace("1.5.0", "1.4.1"));
  it.session.dispose();
});

test("a substituted value is reported at its variable, also while typing", async () => {
  const settingsFile = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  COUNT: '3'\n";
  const text = deployment.replace("replicas: 3", `replicas: \${COUNT}`);
  const it = startSession(
    {
      "apps/web.yaml": text,
      "flux/settings.yaml": settingsFile,
      "flux/apps.yaml": `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: flux-system}
spec:
  path: ./apps
  targetNamespace: shop
  postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}
`,
      "live/shop.yaml": live("shop"),
    },
    { settings },
  );
  it.open("apps/web.yaml", text);
  it.open("flux/settings.yaml", settingsFile);
  const message =
    "replicas: Apply will fail: the HPA sets replicas to 5. Remove the field where it is used to keep 5. Set in settings.yaml, line 6";
  await it.session.waitForLiveReads("apps/web.yaml");
  expect(await listMessages(it, "apps/web.yaml", text)).toContain(message);
  expect(await listMessages(it, "flux/settings.yaml", settingsFile)).toEqual([]);
  const next = `# Shop\n${text}`;
  it.session.change("apps/web.yaml", next, 2);
  expect(
    (await it.session.getDiagnostics("apps/web.yaml")).map(({ range }) => next.slice(range.start, range.end)),
  ).toContain("replicas");
});

test("a finding names another overlay as soon as that uses the file", async () => {
  const it = startSession(
    { ...repository, ".field-ownership.yaml": "paths:\n  - { path: '**', overlay: overlays/prod }\n" },
    { settings },
  );
  it.open(base, deployment);
  expect(await listMessages(it, base, deployment)).not.toContainEqual(expect.stringContaining("also serves"));
  it.session.filesChanged([it.write("overlays/test/kustomization.yaml", overlay("1.6.0", "test"))]);
  await it.session.waitForLiveReads(base);
  expect(await listMessages(it, base, deployment)).toContainEqual(
    expect.stringContaining("This file also serves overlays/test"),
  );
  it.session.dispose();
});

test.each([
  ["the base", base, `${deployment}  minRea\n`],
  ["the kustomization", prod, `${overlay("1.5.0", "shop")}namePre\n`],
])("a half-typed line in %s keeps the findings and has no fixes, until it is saved", async (_, name, text) => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  it.open(prod, overlay("1.5.0", "shop"));
  const before = await listMessages(it, base, deployment);
  it.session.change(name, text, 2);
  expect(await listMessages(it, base, deployment)).toEqual(before);
  expect(await listMenu(it.session, base, { start: 0, end: deployment.length })).toEqual([]);
  expect(await it.session.getFixAll(base, true)).toBeUndefined();
  it.session.save(name);
  const failure = "Apply of overlays/prod will fail: invalid YAML: missing colon after the key";
  expect(await listMessages(it, base, deployment)).toEqual(name === base ? [expect.stringContaining(failure)] : []);
  expect(await it.session.getStatus(base)).toMatchObject({ icon: "fails", tooltip: expect.stringContaining(failure) });
  it.session.dispose();
});

test("the last valid build is not sent as a dry run", async () => {
  const it = startSession({ ...repository, "live/shop.yaml": "" }, { settings, cluster: createFakeCluster().cluster });
  it.open(base, deployment);
  it.open(prod, overlay("1.5.0", "shop"));
  await it.session.waitForLiveReads(base);
  expect(await it.session.verifyPlanAt(base, 0)).not.toHaveProperty("problem");
  it.session.change(prod, `${overlay("1.5.0", "shop")}namePre\n`, 2);
  await it.session.waitForLiveReads(base);
  expect(await it.session.verifyPlanAt(base, 0)).toEqual({ problem: "The text does not parse" });
  it.session.dispose();
});

test("closing a file discards its unsaved edits", async () => {
  const it = startSession(repository, { settings });
  it.open(base, deployment);
  it.open(prod, overlay("1.4.1", "shop"));
  await it.session.waitForLiveReads(base);
  expect((await it.session.getStatus(base))?.text).toContain("1 apply conflict");
  it.session.close(prod);
  await eventually(async () => expect((await it.session.getStatus(base))?.text).toContain("2 apply conflicts"));
  it.session.dispose();
});

const settingsMap = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: one\ndata:\n  a: x\n  b: x\n  c: x\n";

/** The base lacks what was applied last: a key of the data, or an annotation. */
function lacking(manager: string, what: "data" | "annotation"): Readonly<Record<string, string>> {
  const more = what === "data" ? '"f:d": {}' : '}, "f:metadata": {"f:annotations": {"f:d": {}}';
  const fields = `{"f:data": {"f:a": {}, "f:b": {}, "f:c": {}, ${more}}}`;
  const record = `{manager: ${manager}, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: ${fields}}`;
  const metadata = `name: one\n  namespace: shop\n  annotations: {d: x}\n  managedFields: [${record}]\n`;
  return {
    "base/kustomization.yaml": "resources: [one.yaml]\nnamespace: shop\n",
    "base/one.yaml": settingsMap,
    "live/one.yaml": `${settingsMap.replace("name: one\n", metadata)}  d: x\n`,
  };
}

test.each([
  ["kubectl applies it", lacking("kubectl", "data"), true],
  ["a pipeline may add the annotation", lacking("ci", "annotation"), false],
  ["Flux applies it", { ...lacking("kustomize-controller", "annotation"), "ks.yaml": flux("prod") }, true],
  ["Flux may patch it from another repository", lacking("kustomize-controller", "data"), false],
])("a field that was removed before the base was opened: %s", async (_, tree, isDefinite) => {
  const it = startSession(tree);
  it.open("base/one.yaml", settingsMap);
  expect(await listMessages(it, "base/one.yaml", settingsMap)).toEqual([
    expect.stringContaining(isDefinite ? "will delete" : "If this file is all that"),
  ]);
  it.session.dispose();
});

test("the fix restores a removed field in the base", async () => {
  const it = startSession(lacking("kubectl", "data"));
  it.open("base/one.yaml", settingsMap);
  await it.session.waitForLiveReads("base/one.yaml");
  const fixes = await listMenu(it.session, "base/one.yaml", { start: 0, end: settingsMap.length });
  expect(fixes.map(editsOf).map((edits) => applied(settingsMap, edits))).toEqual([`${settingsMap}  d: x\n`]);
  it.session.dispose();
});

test("the first diagnostics do not wait for the rest of the overlay, and later changes trigger a refresh", async () => {
  const more = { "base/kustomization.yaml": "resources: [one.yaml, deployment.yaml]\n", "base/one.yaml": settingsMap };
  const it = startSession({ ...repository, ...more }, { settings, keepsFresh: true });
  it.open(base, deployment);
  let shown = await it.session.getDiagnostics(base);
  expect(shown.map(({ code }) => code)).toEqual(["apply-conflict"]);
  it.session.onRefresh(async () => {
    shown = await it.session.getDiagnostics(base);
  });
  it.session.filesChanged([it.write("live/shop.yaml", live("shop").replace("replicas: 5", "replicas: 3 "))]);
  await eventually(() => expect(shown).toEqual([]));
  it.session.dispose();
});

test.each([
  ["copies it into another namespace", "resources: [../prod]\nnamespace: staging\n"],
  ["is broken", "resources: [../prod, missing.yaml]\n"],
])("a live overlay is checked although its includer %s", async (_, text) => {
  const it = startSession({ ...repository, "overlays/staging/kustomization.yaml": text }, { settings });
  it.open(base, deployment);
  it.open(prod, overlay("1.5.0", "shop"));
  expect(await listMessages(it, base, deployment)).toEqual([expect.stringMatching(/^replicas: Apply will fail/)]);
  expect(await listMessages(it, prod, overlay("1.5.0", "shop"))).toEqual([
    expect.stringMatching(/^newTag: Apply will fail/),
  ]);
});

test("a base with a namespace of its own is checked only through its overlay", async () => {
  const it = startSession(
    { ...repository, "base/kustomization.yaml": "resources: [deployment.yaml]\nnamespace: none\n" },
    { settings },
  );
  it.open(base, deployment);
  expect(await listMessages(it, base, deployment)).toEqual([expect.stringMatching(/^replicas: Apply will fail/)]);
  expect(await listSkipped(it.session, base)).toEqual([]);
});
