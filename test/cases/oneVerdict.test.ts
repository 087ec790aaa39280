/**
 * The editor and the command line give one verdict. Above all, an all-clear in either means an unchanged plan without
 * gaps.
 *
 * @module-tag slow
 */

import { readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { buildPreview } from "../../server/editor/views/preview.ts";
import { buildUnitTree } from "../../server/editor/views/unitTree.ts";
import type { Cluster } from "../../server/io/cluster/ports.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { allClear } from "../support/allClear.ts";
import { cli } from "../support/cli.ts";
import { liveCluster } from "../support/cluster.ts";
import { folderWith } from "../support/folder.ts";
import { startSession } from "../support/session.ts";
import { now, objectOf } from "../support/snapshots.ts";
import { applierOf, cases, describedKind, has, readCase } from "./page.ts";

interface Input {
  readonly manifest: string;
  readonly live: readonly string[];
  readonly manager: string;
  readonly force?: boolean;
}

/** Everything that the editor and the command line show for a file. */
async function showEverywhere({ manifest, live, manager, force = false }: Input) {
  const liveObjects = live.map(objectOf);
  const createCluster = (): Cluster =>
    liveCluster(
      ({ kind, name }) =>
        liveObjects.find(
          (object) => stringAt(object, "kind") === kind && stringAt(object, "metadata", "name") === name,
        ),
      describedKind,
      now,
    ).cluster;
  const config = manager === "auto" ? {} : { ".field-ownership.yaml": `paths:\n- {path: "**", manager: ${manager}}\n` };
  const settings = { apply: { force: force ? "on" : "auto" } };
  const { session, open, root } = startSession(
    { ...config, ".git/HEAD": "", "a.yaml": manifest },
    { cluster: createCluster(), settings },
  );
  try {
    open("a.yaml", manifest);
    await session.waitForLiveReads("a.yaml");
    const plans = await session.getPlans("a.yaml", { states: true, snapshots: true });
    const run = (format: string): ReturnType<typeof cli> =>
      cli(`check -f a.yaml -o ${format}${force ? " --force-conflicts" : ""}`, { cwd: root, client: createCluster() });
    const check = async (format: string): Promise<string> => (await run(format)).stdout;
    const { stdout: text } = await run("text");
    const hovers = await Promise.all(
      [...manifest.matchAll(/^kind:/gm)].map(({ index }) => session.hoverAt("a.yaml", index)),
    );
    return {
      plans,
      status: await session.getStatus("a.yaml"),
      lenses: (await session.getLenses("a.yaml")).map(({ title }) => title),
      hovers: hovers.map((hover) => hover?.markdown ?? ""),
      diagnostics: await session.getDiagnostics("a.yaml"),
      tree: buildUnitTree(plans.map((plan) => ({ unit: plan.unit, sourcedPlans: [{ plan }] }))),
      preview: JSON.stringify(buildPreview(plans, { uri: "a.yaml" })),
      text,
      json: JSON.parse(await check("json")) as JsonReport,
      check,
    };
  } finally {
    session.dispose();
  }
}

const configMap = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {a: b}\n`;
const healthy = (name: string): string => `# field-manager: healthy-cd\n# apply-with: server-side\n${configMap(name)}`;
const healthyLive = (name: string): string =>
  configMap(name).replace(
    "shop}",
    'shop, managedFields: [{manager: healthy-cd, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:a": {}}}}]}',
  );

/** Puts an unchanged object after the input's own, which must not make the file look healthy. */
const besideHealthyObject = (input: Input): Input => ({
  ...input,
  manifest: `${input.manifest.trimEnd()}\n---\n${healthy("healthy")}`,
  live: [...input.live, healthyLive("healthy")],
});

describe("all recorded cases", () => {
  const inputs = cases.flatMap((id): readonly (readonly [string, Input])[] => {
    const isJson = has(id, "manifest.json");
    const manifest = readCase(id, isJson ? "manifest.json" : "manifest.yaml");
    const input = { ...applierOf(id), manifest, live: has(id, "live.yaml") ? [readCase(id, "live.yaml")] : [] };
    return [[id, input], ...(isJson ? [] : [[`${id} beside a healthy object`, besideHealthyObject(input)] as const])];
  });
  const icons = new Set<string | undefined>();
  afterAll(() => expect([...icons]).toEqual(expect.arrayContaining(["unchanged", "changes", "fails", "information"])));

  test.each(inputs)("%s has the same verdict in the editor and the command line", async (_, input) => {
    const { plans, status, lenses, hovers, diagnostics, tree, preview, text, json } = await showEverywhere(input);
    icons.add(status?.icon);
    const objects = plans.flatMap((plan) => plan.objects);
    const hasGap = plans.some(({ gaps, leftOut }) => gaps.length > 0 || leftOut.some(({ broken }) => broken));
    const isAllClear = objects.length > 0 && objects.every(({ action }) => action === "unchanged") && !hasGap;

    expect(status?.icon === "unchanged").toBe(isAllClear);
    expect(tree.length > 0 && tree.every(({ outcome }) => outcome === "unchanged")).toBe(isAllClear);
    const verdict = text.split("\n\n").at(-1) ?? "";
    expect(verdict.includes("Nothing changes")).toBe(isAllClear);
    expect(verdict.includes("will fail")).toBe(objects.some(({ action }) => action === "fail"));
    if (hasGap || objects.some(({ action }) => action === "notChecked")) expect(verdict).toMatch(/Not known|will fail/);
    if (!isAllClear)
      expect([status?.text, ...lenses, ...hovers, preview].join("\n")).not.toMatch(/no change|would change nothing/i);
    if (allClear.test(text))
      expect([hasGap, objects.filter(({ action }) => ["fail", "notChecked"].includes(action))]).toEqual([false, []]);

    expect(json.units.flatMap((unit) => unit.objects.map(({ action }) => action))).toEqual(
      objects.map(({ action }) => action),
    );
    expect(diagnostics.map(({ code }) => code).sort()).toEqual(
      objects.flatMap(({ findings }) => findings.map(({ code }) => code)).sort(),
    );
    for (const { action, findings } of objects)
      if (action === "fail")
        expect(findings.filter(({ severity }) => severity === "error" || severity === "warning")).not.toEqual([]);
  });
});

function readInput(name: string): Input {
  const read = (file: string): string =>
    readFileSync(path.resolve(import.meta.dirname, "../data/verdicts", name, file), "utf8");
  return { manifest: read("manifest.yaml"), live: [read("live.yaml")], manager: "argocd-controller" };
}

test("an object that Argo CD recreates on each sync is to be replaced", async () => {
  const { status, lenses, tree, text } = await showEverywhere(readInput("recreated"));
  expect(status).toMatchObject({ icon: "changes", text: "1 to replace · test" });
  expect(lenses).toEqual(["Apply would delete it and create it again"]);
  expect([tree[0]?.description, text]).toEqual(["1 to replace", expect.stringContaining("1 to replace")]);
});

test("a hook beside an unchanged object is to be created", async () => {
  const { status, lenses, hovers, tree, text } = await showEverywhere(readInput("hook"));
  expect(text).not.toContain("not checked");
  expect(status).toMatchObject({ icon: "changes", text: "1 to create · test" });
  expect(lenses).toEqual(["ConfigMap settings is unchanged · 1 to create"]);
  expect(hovers[0]).toContain("ConfigMap settings is unchanged · 1 to create");
  expect([tree[0]?.description, text]).toEqual(["1 to create, 1 unchanged", expect.stringContaining(": 1 to create.")]);
});

test("a healthy file has one lens", async () => {
  const names = ["a", "b", "c", "d"];
  const { status, lenses } = await showEverywhere({
    manifest: names.map(healthy).join("---\n"),
    live: names.map(healthyLive),
    manager: "auto",
  });
  expect([status?.text, lenses]).toEqual(["no change · test", ["Apply would change nothing"]]);
});

test("a document that is not checked is counted as in the tree and the reports", async () => {
  const manifest = `${healthy("a")}---\n{{- if .Values.b }}\n${configMap("b")}{{- end }}\n`;
  const { status, lenses } = await showEverywhere({ manifest, live: [healthyLive("a")], manager: "auto" });
  expect(status).toMatchObject({ icon: "information", text: "1 unchanged, 1 not checked · test" });
  expect(lenses).toEqual(["ConfigMap a is unchanged · 1 unchanged, 1 not checked"]);
});

test("every format says that Helm 3 may reset the replicas", async () => {
  const manifest = `# apply-with: helm3
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  labels: {app.kubernetes.io/managed-by: Helm}
  annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web}]}
`;
  const entry = (manager: string, rest: string): string =>
    `{manager: ${manager}, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, ${rest}}`;
  const entries = [
    entry("helm", 'fieldsV1: {"f:spec": {"f:selector": {}}}'),
    entry("kube-controller-manager", 'subresource: scale, fieldsV1: {"f:spec": {"f:replicas": {}}}'),
  ];
  const live = manifest.replace("spec:\n", `  managedFields: [${entries.join(", ")}]\nspec:\n  replicas: 9\n`);
  const { status, tree, text, json, check } = await showEverywhere({ manifest, live: [live], manager: "helm" });
  expect(status).toMatchObject({ icon: "information", text: "1 unchanged, 1 not checked · test" });
  expect(text).not.toMatch(allClear);
  const ciReports = await Promise.all(["markdown", "github", "gitlab", "sarif"].map(check));
  for (const output of [status?.tooltip, JSON.stringify(tree), text, JSON.stringify(json.units), ...ciReports])
    expect(output).toContain("may also cut replicas from 9 to 1");
});

test.each([
  [
    "a list in which another manager owns an item",
    "size: 1, items: [{name: a, size: 2}]",
    "1 to update, 1 not checked",
  ],
  ["no such list", "size: 2", "will succeed: 1 to update."],
])("a change to a kind without a schema may conflict if it has %s", async (_, spec, summary) => {
  const thing = (metadata: string, fields: string): string =>
    `apiVersion: unknown.dev/v1\nkind: Thing\nmetadata: {name: a, namespace: shop${metadata}}\nspec: {${fields}}\n`;
  const entry = (manager: string, fields: string): string =>
    `{manager: ${manager}, operation: Apply, apiVersion: unknown.dev/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {${fields}}}}`;
  const entries = [entry("ci", '"f:size": {}'), entry("ops", `"f:items": {'k:{"name":"a"}': {"f:size": {}}}`)];
  const live = thing(`, managedFields: [${entries.join(", ")}]`, "size: 1, items: [{name: a, size: 1}]");
  const { root } = folderWith({ "a.yaml": thing("", spec), "live.yaml": live });
  expect((await cli("check -f a.yaml --live live.yaml --field-manager ci", { cwd: root })).stdout).toContain(summary);
});
