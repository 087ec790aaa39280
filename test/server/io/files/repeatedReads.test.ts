/** What base and head have in common is asked once, and what differs never gets the other's answer. */
import { execFileSync } from "node:child_process";
import { rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { openRevision } from "../../../../server/io/files/git/revision.ts";
import { addMount, type MountEntry } from "../../../../server/io/files/mounts.ts";
import { confineReads, findInputRefusal } from "../../../../server/io/files/readPolicy.ts";
import { folderWith } from "../../../support/folder.ts";
import { repositoryWith } from "../../../support/repository.ts";

const toModule = (name: string): string =>
  JSON.stringify(new URL(`../../../../server/io/files/${name}.ts`, import.meta.url));

/** Blocking reads cannot be switched off again, so they need a process of their own. */
function runScript(script: string, cwd: string): string {
  return execFileSync(process.execPath, ["--input-type=module", "--eval", script], { cwd, encoding: "utf8" });
}

test("a plan reads a file once, unless it lies in the cache folder", () => {
  const { root } = folderWith({ "app/web.yaml": "old", "cache/index.yaml": "old" });
  const script = `
    import { writeFileSync } from "node:fs";
    import path from "node:path";
    import { rememberDiskReads } from ${toModule("diskMemo")};
    import { allowBlockingReads, listFolder, readTextFile } from ${toModule("regularFile")};
    const files = [path.resolve("app/web.yaml"), path.resolve("cache/index.yaml")];
    const printAll = async () => console.log(...(await Promise.all(files.map((file) => readTextFile(file, 100)))));
    allowBlockingReads();
    const forget = rememberDiskReads(path.resolve("cache"));
    for (const file of files) await listFolder(path.dirname(file));
    await printAll();
    for (const file of files) writeFileSync(file, "new");
    await printAll();
    forget();
    await printAll();`;
  expect(runScript(script, root)).toBe("old old\nold new\nnew new\n");
});

test("a remembered listing rules out a name only if the folder has it in no letter case and on neither side", () => {
  const { root } = folderWith({ "app/chart.yaml": "" });
  const script = `
    import path from "node:path";
    import { rememberDiskReads } from ${toModule("diskMemo")};
    import { addMount } from ${toModule("mounts")};
    import { allowBlockingReads, listFolder, listPossiblePaths } from ${toModule("regularFile")};
    const root = process.cwd();
    const folder = path.resolve("../base/tree");
    const print = (side) =>
      console.log(...listPossiblePaths(path.join(side, "app"), ["Chart.yaml", "deleted.yaml", "never.yaml"]).map((file) => path.basename(file)));
    allowBlockingReads();
    rememberDiskReads(path.resolve("cache"));
    addMount({ folder, root, realRoot: root, entries: new Map([["app/deleted.yaml", { kind: "file", content: Buffer.from("") }]]) });
    print(root);
    await listFolder(path.join(root, "app"));
    print(root);
    print(folder);`;
  expect(runScript(script, root)).toBe("Chart.yaml deleted.yaml never.yaml\nChart.yaml\nChart.yaml deleted.yaml\n");
});

test("base and head parse a common file once, and a changed one each", () => {
  const { root } = folderWith({ "same.yaml": "same", "edited.yaml": "new" });
  const script = `
    import path from "node:path";
    import { rememberDiskReads } from ${toModule("diskMemo")};
    import { addMount } from ${toModule("mounts")};
    import { createParsedFileCache } from ${toModule("parsedFiles")};
    import { allowBlockingReads } from ${toModule("regularFile")};
    const root = process.cwd();
    const folder = path.resolve("../base/tree");
    const sharedParses = new WeakMap();
    allowBlockingReads();
    rememberDiskReads(path.resolve("cache"));
    addMount({ folder, root, realRoot: root, entries: new Map([["edited.yaml", { kind: "file", content: Buffer.from("old") }]]) });
    for (const side of [root, folder]) {
      const parse = (text) => (console.log("parsed", text), text);
      const cache = createParsedFileCache({ parse, maxBytes: 99, maxTotalBytes: 99, getSharedParses: () => sharedParses });
      await cache.refreshByGlobs({ globs: ["*.yaml"], roots: [side] }, 9);
      console.log(cache.get(path.join(side, "same.yaml")), cache.get(path.join(side, "edited.yaml")));
    }`;
  expect(runScript(script, root)).toBe("parsed new\nparsed same\nsame new\nparsed old\nsame old\n");
});

test("the read policy judges an unchanged file once, and a revision's link in its place again", async ({
  onTestFinished,
}) => {
  const { root } = folderWith({ "same.yaml": "", "linked.yaml": "", ".git/config": "" });
  const folder = path.join(`${root}@base`, "tree");
  const entries = new Map<string, MountEntry>([["linked.yaml", { kind: "link", target: ".git/config" }]]);
  const isIgnored = vi.fn(async () => false);
  onTestFinished(addMount({ folder, root, realRoot: root, entries }));
  onTestFinished(confineReads({ root, isCommittedFile: () => false }, isIgnored));

  for (const side of [root, folder, root]) expect(await findInputRefusal(path.join(side, "same.yaml"))).toBeUndefined();
  expect(isIgnored).toHaveBeenCalledOnce();
  expect(await findInputRefusal(path.join(root, "linked.yaml"))).toBeUndefined();
  expect(await findInputRefusal(path.join(folder, "linked.yaml"))).toMatchObject({ cause: "git" });
});

test("only plain UTF-8 is read without waiting, and every file keeps its bytes", () => {
  const { root } = folderWith({});
  const contents = [
    Buffer.from("name: grün\n"),
    Buffer.from("\ufeffname: web\n"),
    Buffer.from("\ufeffname: web\n", "utf16le"),
    Buffer.from("name: grün\n", "latin1"),
    Buffer.alloc(256 * 1024, "a"),
  ];
  for (const [index, content] of contents.entries()) writeFileSync(path.join(root, String(index)), content);
  const script = `
    import { readFileSync } from "node:fs";
    import path from "node:path";
    import { rememberDiskReads } from ${toModule("diskMemo")};
    import { allowBlockingReads, listFolder, readRegularFile, readTextWithoutWaiting } from ${toModule("regularFile")};
    allowBlockingReads();
    rememberDiskReads(path.resolve("cache"));
    for (const { name } of await listFolder(process.cwd())) {
      const file = path.resolve(name);
      console.log(readTextWithoutWaiting(file)?.trim(), (await readRegularFile(file, 1e6)).equals(readFileSync(file)));
    }`;
  expect(runScript(script, root)).toBe(`name: grün true\n${"undefined true\n".repeat(4)}`);
});

test.skipIf(process.platform === "win32")(
  "a file counts as committed only while no link stands in its place or on its way",
  async ({ onTestFinished }) => {
    const names = ["same.yaml", "edited.yaml", "linked.yaml", "moved/inner/file.yaml", "untracked.yaml"];
    const { root, write } = repositoryWith({
      ...Object.fromEntries(names.slice(0, -1).map((name) => [name, "old"])),
      ".gitignore": "/moved\n!/moved/\n",
    });
    const outside = folderWith({ "inner/file.yaml": "old" }).root;
    write("edited.yaml", "longer");
    write("untracked.yaml", "old");
    for (const [name, target] of [
      ["linked.yaml", path.join(outside, "inner/file.yaml")],
      ["moved", outside],
    ] as const) {
      rmSync(path.join(root, name), { recursive: true });
      symlinkSync(target, path.join(root, name));
    }
    const revision = await openRevision(root, "HEAD", { roots: [root], env: process.env });
    if ("problem" in revision) return expect.unreachable(revision.problem);
    onTestFinished(revision.close);
    onTestFinished(confineReads(revision, async () => false));

    expect(names.filter((name) => revision.isCommittedFile(path.join(root, name)))).toEqual(["same.yaml"]);
    const refusals = await Promise.all(names.map((name) => findInputRefusal(path.join(root, name))));
    expect(refusals.map((refusal) => refusal?.cause)).toEqual([undefined, undefined, "link", "link", undefined]);
  },
);
