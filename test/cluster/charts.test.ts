/**
 * A chart installed by the real Helm has no findings. After a manual edit the finding is located at the line of the
 * values or template that sets the field.
 *
 * @module-tag nightly
 */
import { cpSync, mkdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { createChartRenderer } from "../../server/desiredState/render/helm/renderer.ts";
import type { FieldSource, RenderedObject, Rendering } from "../../server/desiredState/render/model.ts";
import { appendToPointer } from "../../shared/fieldpath/jsonPointer.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { folderWith } from "../support/folder.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const deployers = inject("deployers");

describe.each(["helm3", "helm4"] as const)("%s", (helm) => {
  const { root } = folderWith();
  cpSync(path.join(import.meta.dirname, "../data/charts"), root, { recursive: true });
  const bin = path.join(root, "bin");
  mkdirSync(bin);
  symlinkSync(path.join(deployers, helm), path.join(bin, "helm"));
  const programs = programsIn(root, cluster, deployers);
  const namespace = `charts-${helm}`;
  const release = ["--namespace", namespace, "--values", "prod.yaml"];

  async function check(...flags: readonly string[]): Promise<JsonReport> {
    const environment = { PATH: bin };
    const { stdout, stderr } = await programs.run("check", ["--helm", "shop", ...release, "-o", "json", ...flags], {
      environment,
    });
    if (stdout === "") throw new Error(stderr);
    return JSON.parse(stdout);
  }

  test("a fresh install has no findings, and a manual edit is reported at the value's source", {
    timeout: 300_000,
  }, async () => {
    await programs.must(helm, ["install", "store", "shop", ...release, "--create-namespace"]);
    // The release name is taken from an existing object.
    const installed = await check();
    expect(installed.findings).toEqual([]);
    expect(installed.objects.map(({ object, verdict }) => `${object.kind} ${object.name}: ${verdict}`).sort()).toEqual([
      "ConfigMap shop-pages: unchanged",
      "ConfigMap store-extra: unchanged",
      "ConfigMap store-shop: unchanged",
      "CronJob store-shop-report: unchanged",
      "Deployment store-mailer: unchanged",
      "Deployment store-shop: unchanged",
      // The chart keeps its password by lookup.
      "Secret store-shop: unchanged",
      "Service store-shop: unchanged",
      "StatefulSet store-cache: unchanged",
    ]);

    const image = (name: string, image: string): string =>
      `"template":{"spec":{"containers":[{"name":"${name}","image":"${image}"}]}}`;
    const patches = {
      "deployment/store-shop": `{"spec":{"minReadySeconds":9,${image("shop", "example.org/shop:1.5.1")}}}`,
      "deployment/store-mailer": '{"spec":{"replicas":4}}',
      "configmap/store-shop": '{"data":{"LOG_LEVEL":"debug"}}',
      "statefulset/store-cache": `{"spec":{${image("cache", "example.org/cache:8")}}}`,
      "configmap/store-extra": '{"data":{"greeting":"bye"}}',
      "cronjob/store-shop-report":
        '{"metadata":{"annotations":{"example.org/restart":"false"}},"spec":{"startingDeadlineSeconds":90,"jobTemplate":{"spec":{"template":{"spec":{"nodeSelector":{"disk":"hdd"}}}}}}}',
    };
    for (const [object, patch] of Object.entries(patches))
      await programs.must("kubectl", ["patch", object, "--namespace", namespace, "--patch", patch]);
    const { findings } = await check("--release", "store");
    const describe = (field: string, live: string, file: string): string =>
      helm === "helm3"
        ? `Upgrade will undo kubectl patch: ${field} ${live} → ${file}`
        : `Upgrade will fail: kubectl patch changed ${field} to ${live}`;
    const forceAdvice = "To undo that edit, apply once with --server-side=true --force-conflicts";
    for (const { advice } of findings) expect(advice).toMatch(helm === "helm3" ? /live value/ : forceAdvice);
    expect(
      findings
        .map(({ file, range, message, advice }) => `${file}:${range.start.line}: ${message.replace(`. ${advice}`, "")}`)
        .sort(),
    ).toEqual([
      `prod.yaml:4: ${describe("image", "1.5.1", "1.5.0")}`,
      `prod.yaml:6: ${describe("LOG_LEVEL", "debug", "warn")}`,
      `shop/charts/cache/values.yaml:2: ${describe("image", "8", "7")}`,
      `shop/templates/deployment.yaml:9: ${describe("minReadySeconds", "9", "5")}`,
      `shop/templates/report.yaml:2: ${describe("startingDeadlineSeconds", "90", "60")}`,
      `shop/values.yaml:41: ${describe("replicas", "4", "2")}`,
      `shop/values.yaml:53: ${describe("greeting", "bye", "hello")}`,
      `shop/values.yaml:58: ${describe("annotations.example.org/restart", "false", "true")}`,
      helm === "helm3"
        ? "shop/values.yaml:59: Upgrade will undo kubectl patch: disk in nodeSelector"
        : "shop/values.yaml:59: Upgrade will fail: kubectl patch changed disk in nodeSelector, an atomic map",
    ]);
  });
});

test("a Flux HelmRelease patched by an overlay: findings are located in the patch, the release and its ConfigMap", {
  timeout: 300_000,
}, async () => {
  const release = (spec: string): string =>
    `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: store\nspec:\n${spec}`;
  const { root } = folderWith({
    "base/release.yaml": release(`  chart: {spec: {chart: ./shop, sourceRef: {kind: GitRepository, name: flux-system}}}
  valuesFrom: [{kind: ConfigMap, name: common}]
  values:
    replicas: 2
    image: {tag: "1.5.0"}
`),
    "base/common.yaml": "settings:\n  LOG_LEVEL: warn\n",
    "base/kustomization.yaml": `namespace: charts-flux
resources: [release.yaml]
configMapGenerator: [{name: common, files: [values.yaml=common.yaml]}]
generatorOptions: {disableNameSuffixHash: true}
`,
    "prod/kustomization.yaml": "resources: [../base]\npatches: [{path: more.yaml}]\n",
    "prod/more.yaml": release("  values:\n    replicas: 3\n").replace(
      "name: store",
      "name: store\n  namespace: charts-flux",
    ),
    "as-installed.txt": 'replicas: 3\nimage: {tag: "1.5.0"}\nsettings: {LOG_LEVEL: warn}\n',
  });
  cpSync(path.join(import.meta.dirname, "../data/charts/shop"), path.join(root, "shop"), { recursive: true });
  // Programs in the repository are never run.
  const { root: bin } = folderWith();
  symlinkSync(path.join(deployers, "helm4"), path.join(bin, "helm"));
  symlinkSync(cluster.kubectlPath, path.join(bin, "kubectl"));
  const programs = programsIn(root, cluster, deployers);
  const check = async (): Promise<readonly string[]> => {
    const { stdout } = await programs.run("check", ["-R", "-f", ".", "-o", "json"], { environment: { PATH: bin } });
    const { findings }: JsonReport = JSON.parse(stdout);
    // The server has no Flux.
    return findings.flatMap(({ code, file, range, path }) =>
      code === "unknown-kind" ? [] : `${file}:${range.start.line} ${path}`,
    );
  };
  const inNamespace = ["--namespace", "charts-flux"];
  await programs.must("helm4", [
    "install",
    "store",
    "shop",
    "--values=as-installed.txt",
    ...inNamespace,
    "--create-namespace",
  ]);
  expect(await check()).toEqual([]);
  const container = '{"name":"shop","image":"example.org/shop:2"}';
  const patch = `{"spec":{"replicas":9,"template":{"spec":{"containers":[${container}]}}}}`;
  await programs.must("kubectl", ["patch", "deployment/store-shop", ...inNamespace, "--patch", patch]);
  await programs.must("kubectl", [
    "patch",
    "configmap/store-shop",
    ...inNamespace,
    "--patch",
    '{"data":{"LOG_LEVEL":"debug"}}',
  ]);
  expect(await check()).toEqual([
    "base/common.yaml:2 .data.LOG_LEVEL",
    'base/release.yaml:10 .spec.template.spec.containers[name="shop"].image',
    "prod/more.yaml:8 .spec.replicas",
  ]);
});

test("changing a value changes exactly the fields traced to it", { timeout: 300_000 }, async () => {
  const { root } = folderWith();
  cpSync(path.join(import.meta.dirname, "../data/charts"), root, { recursive: true });
  symlinkSync(path.join(deployers, "helm4"), path.join(root, "helm"));
  const release = {
    chart: path.join(root, "shop"),
    values: [path.join(root, "prod.yaml")],
    flags: [],
    name: "store",
    namespace: "shop",
  };
  const render = (open: ReadonlyMap<string, string>): Promise<Rendering> =>
    createChartRenderer().render(release, { top: root, roots: [], trusted: true, env: { PATH: root }, open });
  const before = await render(new Map());
  const fields = before.objects.flatMap((object, index) => fieldsIn(object, object.value, `${index}`, ""));
  const places = new Map<string, Field[]>();
  for (const field of fields) {
    const { source, value } = field;
    // With another kind it is a different object.
    if (/^\d+\/(?:apiVersion|kind)$/.test(field.id)) continue;
    // A Service's type is one of four values, and a number inside a string may be anything.
    if (source?.writtenBy === undefined || value === "ClusterIP" || source.around === undefined) continue;
    const place = `${source.file} ${source.value.start}`;
    places.set(place, [...(places.get(place) ?? []), field]);
  }
  expect(places.size).toBeGreaterThan(15);
  for (const half of [0, 1]) {
    const changed = [...places.values()].filter((_, index) => index % 2 === half);
    const open = new Map<string, string>();
    const edits = changed.flatMap(([field]) =>
      field?.source === undefined ? [] : [{ ...field, source: field.source }],
    );
    for (const { source, value } of edits.sort((a, b) => b.source.value.start - a.source.value.start)) {
      const { start, end } = source.value;
      const text = open.get(source.file) ?? before.files.get(source.file) ?? "";
      const written = text.slice(start, end);
      const next =
        typeof value === "string"
          ? written.replace(/["']?$/, "xx$&")
          : String(typeof value === "boolean" ? !value : Number(value) + 1);
      open.set(source.file, text.slice(0, start) + next + text.slice(end));
    }
    const after = await render(open);
    const now = new Map(
      after.objects
        .flatMap((object, index) => fieldsIn(object, object.value, `${index}`, ""))
        .map((one) => [one.id, one.value]),
    );
    const different = fields.filter(({ id, value }) => now.get(id) !== value).map(({ id }) => id);
    // The template derives other text from these.
    const made = /checksum|version$|rules.yaml$/;
    expect(different.filter((id) => !made.test(id)).sort()).toEqual(
      changed
        .flat()
        .map(({ id }) => id)
        .filter((id) => !made.test(id))
        .sort(),
    );
  }
});

interface Field {
  readonly id: string;
  readonly value: Value;
  readonly source: FieldSource | undefined;
}

/** All leaf fields. */
function fieldsIn({ sources }: RenderedObject, value: Value, object: string, at: string): readonly Field[] {
  const below = (name: string, part: Value): readonly Field[] =>
    fieldsIn({ value, sources }, part, object, appendToPointer(at, name));
  if (isMap(value) && value.size > 0) return [...value].flatMap(([name, part]) => below(name, part));
  if (isList(value) && value.length > 0) return value.flatMap((part, index) => below(String(index), part));
  return [{ id: `${object}${at}`, value, source: sources.get(at) }];
}
