/** What base and head have in common is asked once, and what differs never gets the other's answer. */
import { execFileSync } from "node:child_process";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { addMount, type MountEntry } from "../../../../server/io/files/mounts.ts";
import { confineReads, findInputRefusal } from "../../../../server/io/files/readPolicy.ts";
import { folderWith } from "../../../support/folder.ts";

test("a plan reads a file once, unless it lies in the cache folder", () => {
  const { root } = folderWith({ "app/web.yaml": "old", "cache/index.yaml": "old" });
  const toModule = (name: string): string => JSON.stringify(new URL(`../../../../server/io/files/${name}.ts`, import.meta.url));
  // Blocking reads cannot be switched off again, so they need a process of their own.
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
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", script], { cwd: root, encoding: "utf8" });
  expect(output).toBe("old old\nold new\nnew new\n");
});

test("the read policy judges an unchanged file once, and a revision's link in its place again", async ({ onTestFinished }) => {
  const { root } = folderWith({ "same.yaml": "", "linked.yaml": "", ".git/config": "" });
  const folder = path.join(`${root}@base`, "tree");
  const entries = new Map<string, MountEntry>([["linked.yaml", { kind: "link", target: ".git/config" }]]);
  const isIgnored = vi.fn(async () => false);
  onTestFinished(addMount({ folder, root, realRoot: root, entries }));
  onTestFinished(confineReads(root, isIgnored));

  for (const side of [root, folder, root]) expect(await findInputRefusal(path.join(side, "same.yaml"))).toBeUndefined();
  expect(isIgnored).toHaveBeenCalledOnce();
  expect(await findInputRefusal(path.join(root, "linked.yaml"))).toBeUndefined();
  expect(await findInputRefusal(path.join(folder, "linked.yaml"))).toMatchObject({ cause: "git" });
});
