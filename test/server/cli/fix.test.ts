/**
 * @module-tag kubectl
 */
import fs from "node:fs";
import path from "node:path";
import { applyPatch } from "diff";
import { expect, onTestFinished, test, vi } from "vitest";
import { approveUnrendered, joinChanges } from "../../../server/applyPlan/edits/judge/approve.ts";
import type { FileEdits } from "../../../server/applyPlan/types/change.ts";
import { writeRewrites } from "../../../server/cli/fix/rewrites.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const data = (name: string): string => fs.readFileSync(path.resolve(import.meta.dirname, "../../data", name), "utf8");
const approved = (files: readonly FileEdits[]) => (approveUnrendered({ files }) ?? expect.unreachable()).files;
const manifest = data("fixes/editedArgs/manifest.yaml");
const fixed = manifest.replace("  replicas: 2 # baseline\n", "");
const live = data("changedFiles/export/live.yaml");

function setUp(files: Readonly<Record<string, string>> = {}) {
  const { root } = folderWith({ "live.yaml": live, "api.yaml": manifest, ...files });
  return {
    root,
    file: path.join(root, "api.yaml"),
    fix: (flags: string, stdin = "") => cli(`fix ${flags} --live live.yaml`, { cwd: root, stdin }),
    read: (name = "api.yaml") => fs.readFileSync(path.join(root, name), "utf8"),
  };
}

test("the preview of the safe fixes ends with the judge's verdict on them", async () => {
  expect((await setUp().fix("-f api.yaml")).stderr).toMatch(/api.yaml: After these edits, the apply will /);
});

test("prints a diff, and changes the file only with --write", async () => {
  const { fix, read } = setUp();
  const { code, stdout, stderr } = await fix("-f api.yaml");
  expect([code, applyPatch(manifest, stdout), read()]).toEqual([0, fixed, manifest]);
  expect(stderr).toContain("No safe fix for 3 errors");
  expect(await fix("-f api.yaml --write")).toMatchObject({ code: 0, stdout });
  expect(read()).toBe(fixed);
  expect((await fix("-f api.yaml")).stdout).toBe("");
});

test("--unowned turns an export into a manifest, and says what stays and what a new cluster would lack", async () => {
  const unedited = data("changedFiles/export/manifest.yaml").replace("  replicas: 3\n", "  replicas: 5\n");
  const { fix, read } = setUp({ "api.yaml": unedited });
  const { stderr } = await fix("-f api.yaml --unowned --write");
  expect(read()).toBe(data("fixes/editedArgs/fromExport.yaml").replace(/ {2}# Wait.*\n.*\n/, ""));
  expect(stderr).toContain("api.yaml: kept containers[app].args of Deployment shop/api: set by kubectl edit");
  expect(stderr).toContain("api.yaml: A new cluster would lack replicas (defaults to 1)\n");
});

test("stdin gets a diff, but cannot be written", async () => {
  const { fix } = setUp();
  expect(applyPatch(manifest, (await fix("-f -", manifest)).stdout)).toBe(fixed);
  expect(await fix("-f - --write", manifest)).toMatchObject({ code: 2, stdout: "" });
});

test.each<[string, (text: string) => Buffer]>([
  ["UTF-8 with a byte order mark", (text) => Buffer.from(`\ufeff${text}`)],
  ["UTF-16 with CRLF", (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")],
])("keeps %s", async (_, encode) => {
  const { fix, file } = setUp();
  fs.writeFileSync(file, encode(manifest));
  await fix("-f api.yaml --write");
  expect(fs.readFileSync(file)).toEqual(encode(fixed));
});

test.skipIf(process.platform === "win32")("keeps the mode and a symbolic link", async () => {
  const { fix, file, root, read } = setUp();
  fs.chmodSync(file, 0o640);
  fs.symlinkSync(file, path.join(root, "link.yaml"));
  await fix("-f link.yaml --write");
  expect([read(), fs.statSync(file).mode & 0o777, fs.readlinkSync(path.join(root, "link.yaml"))]).toEqual([
    fixed,
    0o640,
    file,
  ]);
});

test("a write that stops halfway leaves the old file and no other", async () => {
  const { fix, root, read } = setUp();
  const during: string[] = [];
  const write = vi.spyOn(fs, "writeFileSync").mockImplementationOnce((descriptor) => {
    fs.writeSync(Number(descriptor), "apiVer");
    during.push(read());
    throw Object.assign(new Error("full"), { code: "ENOSPC" });
  });
  onTestFinished(() => write.mockRestore());
  expect(await fix("-f api.yaml --write")).toMatchObject({
    code: 74,
    stderr: expect.stringContaining("cannot write api.yaml: ENOSPC"),
  });
  expect([...during, read(), fs.readdirSync(root).sort()]).toEqual([manifest, manifest, ["api.yaml", "live.yaml"]]);
});

function setUpTwoRewrites() {
  const { root, read } = setUp({ "a.yaml": "a: 1\n", "b.yaml": "b: 1\n" });
  const toRewrite = (name: string, newText = "2") => ({
    path: path.join(root, name),
    text: read(name),
    edits: [{ range: { start: 3, end: 4 }, newText }],
  });
  return {
    root,
    toRewrite,
    rewrites: approved([toRewrite("a.yaml"), toRewrite("b.yaml")]),
    readState: () => [read("a.yaml"), read("b.yaml"), fs.readdirSync(root).filter((name) => name.endsWith(".tmp"))],
  };
}

test("several files are written together", async () => {
  const { rewrites, readState } = setUpTwoRewrites();
  expect([await writeRewrites(rewrites), readState()]).toEqual([[], ["a: 2\n", "b: 2\n", []]]);
});

test("if one file was edited meanwhile, none is written", async () => {
  const { root, rewrites, readState } = setUpTwoRewrites();
  const file = path.join(root, "b.yaml");
  fs.writeFileSync(file, "b: 7\n");
  expect(await writeRewrites(rewrites)).toEqual([
    { file, problem: expect.stringContaining("has changed since it was read") },
  ]);
  expect(readState()).toEqual(["a: 1\n", "b: 7\n", []]);
});

test("if the second file cannot be replaced, the first is restored", async () => {
  const { root, rewrites, readState } = setUpTwoRewrites();
  const { renameSync } = fs;
  const rename = vi.spyOn(fs, "renameSync").mockImplementation((source, target) => {
    if (String(target).endsWith("b.yaml")) throw Object.assign(new Error("locked"), { code: "EBUSY" });
    renameSync(source, target);
  });
  onTestFinished(() => rename.mockRestore());
  expect(await writeRewrites(rewrites)).toEqual([
    { file: path.join(root, "b.yaml"), problem: expect.stringContaining("EBUSY") },
  ]);
  expect(readState()).toEqual(["a: 1\n", "b: 1\n", []]);
});

test.skipIf(process.platform === "win32")("two different rewrites of one file through a link are refused", async () => {
  const { root, toRewrite, readState } = setUpTwoRewrites();
  fs.symlinkSync("a.yaml", path.join(root, "link.yaml"));
  expect(await writeRewrites(approved([toRewrite("a.yaml"), toRewrite("link.yaml", "3")]))).toHaveLength(1);
  expect(readState()).toEqual(["a: 1\n", "b: 1\n", []]);
});

test("a syntax error stops all writing", async () => {
  const { fix, read } = setUp({ "broken.yaml": "apiVersion: v1\nkind: [\n" });
  expect(await fix("-f api.yaml -f broken.yaml --write")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("broken.yaml"),
  });
  expect(read()).toBe(manifest);
});

const overlay = "resources: [../base]\nnamespace: shop\n";
const overlays = {
  "base/kustomization.yaml": "resources: [api.yaml]\n",
  "base/api.yaml": manifest,
  "prod/kustomization.yaml": overlay,
};

test.each([
  ["--write", fixed],
  ["--write --unowned", fixed.replace("      containers:", "        - key: spot\n          operator: Exists\n$&")],
])("%s edits a base that one overlay uses", async (flags, expected) => {
  const { fix, read } = setUp(overlays);
  await fix(`-k prod ${flags}`);
  expect([read("base/api.yaml"), read("prod/kustomization.yaml")]).toEqual([expected, overlay]);
});

test("a shared base stays as it is, and the overlay gets a patch", async () => {
  const { fix, read } = setUp({ ...overlays, "dev/kustomization.yaml": overlay.replace("shop", "dev") });
  expect((await fix("-k prod --write --unowned")).stderr).toContain("the file also serves dev");
  await fix("-k prod --write");
  expect(read("base/api.yaml")).toBe(manifest);
  expect(read("prod/kustomization.yaml")).toMatch(/^patches:\n.*name: api\n.*replicas: null\n.*key: spot/ms);
});

test.each(["--write", "--write --unowned"])("%s prints no value of a Secret or of a chart", async (flags) => {
  const { fix, read } = setUp({
    "api.yaml": `apiVersion: v1
kind: Secret
metadata:
  name: db
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"stringData":{"old":"planted-1"}}'
  generation: 1
stringData:
  pin: 987654321
  word: planted-2 # was planted-3
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: db
  generation: 1
spec:
  values:
    password: planted-4
`,
  });
  const { stdout, stderr } = await fix(`-f api.yaml ${flags}`);
  expect(stdout.match(/^- {2}generation/gm)).toHaveLength(2);
  expect(stdout + stderr).not.toMatch(/planted|987654321/);
  expect(read()).toContain("word: planted-2 # was planted-3");
});

test("a rewrite that overlaps an earlier one is postponed, unless it changes nothing more", () => {
  const removeAt = (...offsets: readonly number[]) => {
    const edits = offsets.map((start) => ({ range: { start, end: start + 1 }, newText: "" }));
    return { files: approved([{ path: "a.yaml", text: "012345\n---\n6789", edits }]) };
  };
  const rewrites = [removeAt(0), removeAt(0), removeAt(0, 4), removeAt(3), removeAt(13)];
  expect(joinChanges(rewrites)).toEqual({ ...removeAt(0, 13), postponed: [removeAt(0, 4), removeAt(3)] });
});

test("a unit that overlaps another in one file is written in none", () => {
  const edit = (name: string, newText: string) => ({
    path: name,
    text: "0",
    edits: [{ range: { start: 0, end: 1 }, newText }],
  });
  const first = { files: approved([edit("a.yaml", "1")]) };
  const second = { files: approved([edit("b.yaml", "2"), edit("a.yaml", "2")]) };
  expect(joinChanges([first, second])).toEqual({ ...first, postponed: [second] });
});
