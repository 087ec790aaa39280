/**
 * A loss of data is accepted by its object's name, and stays in the report however it is accepted.
 *
 * @module-tag slow
 */
import { appendFileSync, existsSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { createProjectConfigs } from "../../../server/io/files/projectConfig.ts";
import { findAcceptingIgnore } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { cli } from "../../support/cli.ts";
import { fluxKustomization, toYaml } from "../../support/environments.ts";
import { folderWith } from "../../support/folder.ts";
import type { Repository } from "../../support/repository.ts";
import { createHistory, type Tree } from "../../support/reviewedHistory.ts";

const configFile = ".field-ownership.yaml";
const claim = (name: string): string =>
  toYaml({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace: "shop" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
const configMap = (name: string): string =>
  toYaml({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "shop" } });
const base = {
  "flux.yaml": toYaml(fluxKustomization("shop", "shop")),
  "shop/web.yaml": configMap("web"),
  "shop/scratch.yaml": claim("scratch"),
  "shop/uploads.yaml": claim("uploads"),
};
const dropsScratch = { "shop/scratch.yaml": undefined };
const withRule = (rule: string): Tree => ({ [configFile]: `paths:\n- {path: "**", ${rule}}\n` });
const ignoring = (keys: string): Tree => withRule(`ignores: [{code: removes-object, reason: meant, ${keys}}]`);

const check = ({ root }: Repository, flags = "") => cli(`check -R -f . --base HEAD ${flags}`.trim(), { cwd: root });
const readJson = async (repository: Repository, flags = ""): Promise<JsonReport> =>
  JSON.parse((await check(repository, `-o json ${flags}`.trim())).stdout);

/** Does what the log says for one object. */
function pasteEntry({ root }: Repository, log: string, name: string): void {
  // A viewer of SARIF takes out these escapes.
  const shown = log.replace(/([{}])\1|\\\\([[\]])/g, "$1$2");
  const entry = new RegExp(`- \\{path: [^\`\\n]*shop/${name},[^\`\\n]*\\}`).exec(shown)?.[0];
  const file = path.join(root, configFile);
  appendFileSync(file, `${existsSync(file) ? "" : "paths:\n"}${entry}\n`);
}

describe.each([
  ["deleted", { "shop/uploads.yaml": undefined }, ["plan", "markdown", "github", "gitlab", "sarif"]],
  ["renamed", { "shop/uploads.yaml": claim("upload") }, ["plan"]],
])("beside a claim that is %s by mistake", (_, mistake, formats) => {
  test.each(formats)("the entry of -o %s accepts one claim", async (format) => {
    const repository = createHistory(base, { ...dropsScratch, ...mistake });
    pasteEntry(repository, (await check(repository, `-o ${format}`)).stdout, "scratch");
    const { code, stdout, stderr } = await check(repository, `-o ${format}`);
    expect(code).toBe(1);
    expect(stdout).toContain("Accepted loss: PVC shop/scratch (.field-ownership.yaml:2)");
    expect(stdout).not.toContain("delete PersistentVolumeClaim shop/scratch");
    expect(stderr + stdout).toContain("Data loss: PVC shop/uploads.");
    pasteEntry(repository, stdout, "uploads");
    expect((await check(repository, `-o ${format} --fail-on hint`)).code).toBe(0);
  });

  test("JSON has the object that goes, and its entry", async () => {
    const { findings } = await readJson(createHistory(base, mistake));
    const entry = expect.stringMatching(/^- \{path: shop\/\*\*, .*object: PersistentVolumeClaim shop\/uploads,/);
    expect(findings.filter(({ dataLoss }) => dataLoss)).toMatchObject([
      { object: { name: "uploads" }, accept: [{ file: configFile, entry }] },
    ]);
  });
});

test.each([
  ["no object", ""],
  ["only a field", "field: .metadata.name"],
  ["another name", "object: PersistentVolumeClaim shop/scratch-2"],
  ["another namespace", "object: PersistentVolumeClaim staging/scratch"],
  ["another kind", "object: ConfigMap shop/scratch"],
  ["a day that has passed", 'object: PersistentVolumeClaim shop/scratch, until: "2020-01-01"'],
])("an entry with %s accepts nothing", async (_, keys) => {
  const { code, stdout } = await check(createHistory(base, { ...dropsScratch, ...ignoring(keys) }));
  expect([code, stdout.split("\n").at(-2)]).toEqual([1, "Data loss: PVC shop/scratch."]);
});

test("an entry for the first of a finding's fields does not accept the others", () => {
  const object = { name: "PVC shop/scratch", file: configFile, line: 2 };
  const entries = [{ code: "immutable-field", field: ".spec.accessModes", object, reason: "meant" }];
  const accept = (fieldCount: number) =>
    findAcceptingIgnore(entries, { code: "immutable-field", fields: Array(fieldCount) }, ".spec.accessModes");
  expect([accept(1), accept(2)]).toEqual([{ kind: "ignores", file: configFile, line: 2 }, undefined]);
});

test("the headline and the last line name each lost claim", async () => {
  const { stdout } = await check(createHistory(base, { ...dropsScratch, "shop/uploads.yaml": undefined }));
  expect(stdout).toMatch(/^! Data loss: .*shop\/scratch.* and .*shop\/uploads.*: they are no longer part of/m);
  expect(stdout.split("\n").at(-2)).toBe("Data loss: PVC shop/scratch and PVC shop/uploads.");
});

test("the new name of a renamed claim accepts nothing", async () => {
  const change = { "shop/uploads.yaml": claim("upload"), ...ignoring("object: PVC shop/upload") };
  expect((await check(createHistory(base, change))).code).toBe(1);
});

test("an entry for one environment leaves the same claim of another", async () => {
  const environments = Object.fromEntries(
    ["prod", "staging"].flatMap((name) => [
      [`clusters/${name}/shop.yaml`, toYaml(fluxKustomization("shop", `apps/${name}`))],
      [`apps/${name}/web.yaml`, configMap("web")],
      [`apps/${name}/scratch.yaml`, claim("scratch")],
    ]),
  );
  const repository = createHistory(environments, { "apps/staging/scratch.yaml": undefined });
  pasteEntry(repository, (await check(repository)).stdout, "scratch");
  expect((await check(repository)).code).toBe(0);
  repository.git("rm", "-q", "apps/prod/scratch.yaml");
  expect((await check(repository)).code).toBe(1);
});

const comment = "# field-ownership-ignore: removes-object meant";
const exemption = withRule("dataKinds: {PersistentVolumeClaim: false}");

test.each<[string, Tree, Tree, string, string]>([
  ["ignores", {}, ignoring("object: PVC scratch"), "", "Accepted loss: PVC shop/scratch (.field-ownership.yaml:2)."],
  [
    "severities",
    {},
    withRule("severities: {removes-object: off}"),
    "",
    "Accepted loss: PVC shop/scratch (the setting severities).",
  ],
  [
    "comment",
    {},
    { "shop/scratch.yaml": claim("cache").replace("metadata:", `${comment}\nmetadata:`) },
    "",
    "Accepted loss: PVC shop/scratch (a field-ownership-ignore comment).",
  ],
  ["dataKinds", exemption, {}, "", "Accepted loss: PVC shop/scratch (the setting dataKinds)."],
  ["failOn", {}, {}, "--fail-on error", "Data loss: PVC shop/scratch (accepted by --fail-on error)."],
])("a loss that %s accepts is in the last line and in JSON", async (by, before, change, flags, line) => {
  const repository = createHistory({ ...base, ...before }, { ...dropsScratch, ...change });
  const { code, stdout } = await check(repository, flags);
  expect([code, stdout.split("\n").at(-2)]).toEqual([0, line]);
  expect((await readJson(repository, flags)).acceptedLosses).toMatchObject([{ object: { name: "scratch" }, by }]);
});

test.each<[string, object, (text: string) => string]>([
  ["is forced", { force: true }, (text) => text.replace("ReadWriteOnce", "ReadWriteMany")],
  ["is deleted, with its finding ignored", {}, () => ""],
])("a claim that dataKinds exempts is in the last line if it %s", async (_, spec, edit) => {
  const kustomization = fluxKustomization("shop", "shop");
  const before = {
    ...base,
    ...withRule("dataKinds: {PersistentVolumeClaim: false}, ignores: [{code: removes-object, reason: meant}]"),
    "flux.yaml": toYaml({ ...kustomization, spec: { ...(kustomization.spec as object), ...spec } }),
  };
  const { code, stdout } = await check(
    createHistory(before, { "shop/scratch.yaml": edit(claim("scratch")) || undefined }),
  );
  expect([code, stdout.split("\n").at(-2)]).toEqual([0, "Accepted loss: PVC shop/scratch (the setting dataKinds)."]);
});

test("several deletions without data are named once, and get no advice", async () => {
  const repository = createHistory(
    { ...base, "shop/old.yaml": `${configMap("first")}---\n${configMap("second")}` },
    { "shop/old.yaml": undefined },
  );
  const { code, stdout } = await check(repository);
  const lines = stdout.split("\n").filter((line) => /first|second|keep/.test(line));
  expect([code, lines]).toEqual([
    0,
    [expect.stringContaining("delete ConfigMap shop/first and ConfigMap shop/second: they are no longer part of")],
  ]);
});

test("an entry with an object hides any other finding of that object only", async () => {
  const before = { ...base, "shop/first.yaml": configMap("first"), "shop/second.yaml": configMap("second") };
  const change = { "shop/first.yaml": undefined, "shop/second.yaml": undefined };
  const { findings } = await readJson(createHistory(before, { ...change, ...ignoring("object: ConfigMap first") }));
  expect(findings.map(({ object }) => object?.name)).toEqual(["second"]);
});

test("a possible loss that is out of scope is in the last line", async () => {
  const list = (tag: string): string => `resources: [web.yaml, "https://git.example.com/other/base?ref=${tag}"]\n`;
  const entries = [{ id: "shop_uploads__PersistentVolumeClaim", v: "v1" }];
  const labels = { "kustomize.toolkit.fluxcd.io/name": "shop", "kustomize.toolkit.fluxcd.io/namespace": "flux-system" };
  const live = toYaml(
    { ...fluxKustomization("shop", "shop"), status: { inventory: { entries } } },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "uploads", namespace: "shop", labels } },
  );
  const { root: cwd } = createHistory(
    {
      "flux.yaml": base["flux.yaml"],
      "shop/web.yaml": configMap("web"),
      "shop/kustomization.yaml": list("v1"),
      "live.txt": live,
    },
    { "shop/kustomization.yaml": list("v2") },
  );
  const run = (flags: string) => cli(`check -R -f shop --live live.txt --changed-since HEAD${flags}`, { cwd });
  expect((await run("")).code).toBe(1);
  const { code, stdout } = await run(" --out-of-scope not-fetched");
  expect([code, stdout.split("\n").at(-2)]).toEqual([
    0,
    "Accepted possible loss: PVC shop/uploads (--out-of-scope or the setting outOfScope).",
  ]);
});

test("an entry for a values file accepts the loss in that release only", async () => {
  const releases = ["prod", "staging"].map(
    (name) => `- {path: chart/**, release: app-${name}, namespace: shop, values: ${name}.yaml}\n`,
  );
  const entry = "- {path: staging.yaml, ignores: [{code: removes-object, object: PVC scratch, reason: meant}]}\n";
  const { root } = folderWith({ [configFile]: `paths:\n${releases.join("")}${entry}` });
  const configs = createProjectConfigs(
    () => undefined,
    () => [root],
  );
  await configs.refresh([root], undefined);
  const listed = configs.listReleasesOfConfig(path.join(root, configFile));
  expect(listed.map(({ name, rules }) => [name, rules.ignores?.[0]?.object])).toEqual([
    ["app-prod", undefined],
    ["app-staging", { name: "PVC scratch", line: 4 }],
  ]);
});
