/** `diff`, `save`, the outputs for CI systems, and the flags that select units. */
import { readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import draft4 from "ajv-draft-04";
import { marked } from "marked";
import { describe, expect, test } from "vitest";
import type { JsonUnit } from "../../../server/cli/reports/jsonReport.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryWith } from "../../support/repository.ts";

const manifest = (name: string, word: string, kind = "ConfigMap"): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata:\n  name: ${name}\ndata:\n  word: ${JSON.stringify(word)}\n`;
const live = (name: string, word: string, manager: string, kind = "ConfigMap"): string => {
  const entry = {
    manager,
    operation: "Apply",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": { "f:word": {} } },
  };
  return JSON.stringify({ apiVersion: "v1", kind, metadata: { name, managedFields: [entry] }, data: { word } });
};
const runOn = (files: Record<string, string>, line: string) =>
  cli(`${line} -f deploy --live live --field-manager ci`, { cwd: folderWith(files).root });
const conflict = { "deploy/a.yaml": manifest("a", "new"), "live/a.json": live("a", "old", "ops") };

test("diff shows the change and who loses the field", async () => {
  const { code, stdout, stderr } = await runOn(conflict, "diff --force-conflicts");
  expect(stdout).toMatch(/^--- ConfigMap a \(live\)\n\+\+\+ ConfigMap a \(after apply\)\n/);
  expect(stdout).toContain("\n-  word: old  # taken from ops\n+  word: new\n");
  expect([code, stderr]).toEqual([1, expect.stringContaining("will overwrite 1 value")]);
});

test.each([
  ["diff", live("a", "new", "ci"), 0],
  ["diff", live("a", "old", "ci"), 1],
  ["diff", live("a", "old", "ops"), 4],
  ["diff --fail-on never", live("a", "old", "ops"), 1],
  ["diff", live("another", "old", "ci"), 4],
  ["check --force-conflicts", live("a", "old", "ops"), 0],
  ["check --force-conflicts --fail-on warning", live("a", "old", "ops"), 1],
  ["check --fail-on never", live("a", "old", "ops"), 0],
  ["check --shard 0/2", live("a", "old", "ops"), 2],
])("exit code %#: %s", async (line, saved, code) => {
  expect((await runOn({ ...conflict, "live/a.json": saved }, line)).code).toBe(code);
});

describe.each(["text", "json", "markdown", "github", "gitlab", "sarif"])("-o %s", (format) => {
  test("prints no Secret value, and lists what was not checked", async () => {
    const before = btoa("planted-before");
    const after = btoa("planted-after");
    const files = {
      "deploy/a.yaml": manifest("a", after, "Secret"),
      "deploy/b.yaml": manifest("b", "x"),
      "live/a.json": live("a", before, "ops", "Secret"),
    };
    const { stdout, stderr } = await runOn(files, `diff -o ${format}`);
    expect(stdout + stderr).not.toMatch(/planted|cGxhbnRlZ/);
    expect(format === "text" ? stderr : stdout).toMatch(/(sets|✗) word.*(no live object|not in the dump)/s);
  });
});

const evil = "` ``` @octocat <img src=x> [a](b) </details>\n::error::x ##[error]y %0A";
const hostile = { "deploy/a,b.yaml": manifest("a", evil), "live/a.json": live("a", `${evil}!`, evil) };

test("text from files and clusters stays inside code in a comment", async () => {
  const html = await marked.parse((await runOn(hostile, "check -o markdown")).stdout);
  expect(html).toContain("@octocat");
  expect(html.replace(/<code[^>]*>[^<]*<\/code>/g, "")).not.toMatch(/octocat|<img|<a /);
  expect(html.match(/<\/details>/g)).toHaveLength(1);
});

test("text from files and clusters becomes no workflow command", async () => {
  const { stdout } = await runOn(hostile, "check -o github");
  expect(stdout.match(/^\s*::.*?::/gm)).toEqual([
    "::error file=deploy/a%2Cb.yaml,line=6,endLine=6,col=3,endColumn=7,title=apply-conflict::",
  ]);
  expect(stdout).not.toMatch(/##\[|%0A/);
  const diff = await runOn(
    { ...hostile, "live/a.json": live("a", `${evil}\nmore`, "ci"), "deploy/a,b.yaml": manifest("a", `${evil}\nless`) },
    "diff",
  );
  expect(diff.stdout).toContain(":error::x");
  expect(diff.stdout + diff.stderr).not.toMatch(/^\s*::|##\[/m);
});

test("a comment fits GitHub's limit, with the errors first", async () => {
  const names = Array.from({ length: 40 }, (_, index) => `big${index}`);
  const files = names.flatMap((name) => [
    [`deploy/0${name}.yaml`, manifest(name, `${`${name},`.repeat(80)}\n`.repeat(6))],
    [`live/${name}.json`, live(name, "y", "ci")],
  ]);
  const { stdout } = await runOn({ ...conflict, ...Object.fromEntries(files) }, "check -o markdown");
  expect(stdout.length).toBeLessThan(65_536);
  expect(stdout).toMatch(/^### Apply will fail for 1 object; 40 to update\n\n#### Errors\n.*\d+ more did not fit/s);
});

test("SARIF is valid, and fingerprints survive moved lines and other values", async () => {
  const schema = createRequire(import.meta.url)("@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json");
  const formats = { uri: URL.canParse, "uri-reference": /^[\w%./:#?=&+,;@~!$'()*-]*$/, "date-time": true } as const;
  const validate = new draft4.default({ strict: false, unicodeRegExp: false, formats }).compile(schema);
  const report = JSON.parse((await runOn(hostile, "check -o sarif")).stdout);
  expect([validate(report), validate.errors]).toEqual([true, null]);
  expect(validate({ ...report, version: "1" })).toBe(false);
  const moved = JSON.parse(
    (await runOn({ ...hostile, "deploy/a,b.yaml": `# moved\n${manifest("a", "other")}` }, "check -o gitlab")).stdout,
  );
  expect(report.runs[0].tool.driver.rules).toMatchObject([
    {
      id: "apply-conflict",
      shortDescription: { text: expect.stringContaining("field") },
      help: { text: expect.stringContaining("\n\n") },
    },
  ]);
  expect(report.runs[0].results[0].partialFingerprints.primaryLocationLineHash).toMatch(/^[\da-f]{16}:1$/);
  const fingerprint = report.runs[0].results[0].partialFingerprints["fieldOwnership/v1"];
  expect(moved).toMatchObject([
    { fingerprint, severity: "critical", location: { path: "deploy/a,b.yaml", lines: { begin: 7 } } },
  ]);
});

describe("selecting units", () => {
  const account = (name: string): string =>
    `apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: ${name}\n  namespace: shop\n`;
  const flux = (name: string, more = ""): string =>
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}, namespace: flux-system}\nspec:\n  path: ./${name}\n  sourceRef: {kind: GitRepository, name: flux-system}\n${more}`;
  const tree: Record<string, string> = {
    "README.md": "",
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": account("web"),
    "dev/kustomization.yaml": "resources: [../base]\nnamespace: dev\n",
    "prod/kustomization.yaml": "resources: [../base]\nnamespace: prod\n",
    "cluster/shop.yaml": flux("shop", "  postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}\n"),
    "cluster/mail.yaml": flux("mail"),
    "cluster/settings.yaml": manifest("settings", "a"),
    "shop/shop.yaml": account(`shop-\${word}`),
    "mail/one.yaml": account("one"),
    "mail/two.yaml": account("two"),
  };
  const unitsOf = async (cwd: string, flags: string): Promise<JsonUnit[]> =>
    JSON.parse((await cli(`check -R -o json ${flags}`, { cwd, cluster: {} })).stdout).units.sort(
      (a: JsonUnit, b: JsonUnit) => a.name.localeCompare(b.name),
    );

  test.each([
    ["README.md", "edited", []],
    ["base/web.yaml", "edited", ["dev", "prod"]],
    ["prod/kustomization.yaml", "edited", ["prod"]],
    ["cluster/settings.yaml", "edited", ["cluster"]],
    ["cluster/mail.yaml", "edited", ["cluster"]],
    ["dev/.field-ownership.yaml", "edited", ["dev"]],
    ["mail/two.yaml", "deleted", ["mail"]],
    ["base/kustomization.yaml", "deleted", ["dev", "prod"]],
  ])("--changed-since: %s is %s", async (file, change, names) => {
    const { root, write } = repositoryWith(tree);
    if (change === "deleted") rmSync(path.join(root, file));
    else write(file, `${tree[file] ?? "paths: [{path: '**', manager: ci}]\n"}# edited\n`);
    const units = await unitsOf(root, "-f . --changed-since main");
    expect(units.map(({ name }) => name).filter((name) => !name.endsWith(".field-ownership.yaml"))).toEqual(names);
  });

  test("a change is found through the deployer object that is named", async () => {
    const { root, write } = repositoryWith(tree);
    write("mail/three.yaml", account("three"));
    expect(await unitsOf(root, "-f cluster --changed-since main")).toMatchObject([
      { name: "mail", summary: { create: 3 } },
    ]);
  });

  test("a shallow clone without the revision gets advice", async () => {
    const { root, git, commit } = repositoryWith(tree);
    commit();
    git("clone", "--quiet", "--no-local", "--depth=1", ".", "clone");
    const { code, stderr } = await cli("check -R -f . --changed-since HEAD~1", { cwd: path.join(root, "clone") });
    expect([code, stderr]).toEqual([2, expect.stringMatching(/shallow clone lacks HEAD~1.*fetch-depth: 0/)]);
  });

  test.each([".", "cluster"])("the shards of %s together are one whole run", async (folder) => {
    const { root } = repositoryWith(tree);
    const shards = await Promise.all([1, 2, 3].map((index) => unitsOf(root, `-f ${folder} --shard ${index}/3`)));
    expect(shards.filter(({ length }) => length > 0).length).toBeGreaterThan(1);
    expect(shards.flat().sort((a, b) => a.name.localeCompare(b.name))).toEqual(await unitsOf(root, `-f ${folder}`));
  });
});

test("save keeps absent objects and no Secret value, and a damaged file is refused", async () => {
  const secret = btoa("planted-secret");
  const { root: cwd, write } = folderWith({
    "a.yaml": manifest("a", "new"),
    "b.yaml": manifest("b", "x"),
    "c.yaml": manifest("c", secret, "Secret"),
  });
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: true } as const;
  const answer = (text: string) => ({ state: "live", object: parseJson(text).value, source, readAt: 0 }) as const;
  const cluster = { a: answer(live("a", "old", "ops")), c: answer(live("c", secret, "ops", "Secret")) };
  expect((await cli("save -f . --to saved.json", { cwd, cluster })).code).toBe(0);
  const saved = readFileSync(path.join(cwd, "saved.json"), "utf8");
  expect(saved).not.toMatch(/planted|cGxhbnRlZ/);
  const offline = await cli("check -f . --live saved.json --field-manager ci", { cwd });
  expect(offline.stdout).toMatch(
    /✗ word .*\+ ConfigMap b: to create\n\? Secret c: not checked: Secret values are not saved/s,
  );
  write("saved.json", saved.slice(0, -20));
  expect(await cli("check -f a.yaml --live saved.json", { cwd })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("Run save again"),
  });
});
