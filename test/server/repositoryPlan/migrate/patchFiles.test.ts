/** The files that stand in for the patch on a command line. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { writeCommandFiles } from "../../../../server/repositoryPlan/migrate/public.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { folderWith } from "../../../support/folder.ts";
import { repositoryWith } from "../../../support/repository.ts";

const deletion: AdvisedCommand = {
  line: "kubectl delete job/a",
  purpose: "delete it",
  effect: { kind: "delete", orphans: false },
};
const patchCommand: AdvisedCommand = {
  line: "kubectl patch role/a -p '[1]'",
  purpose: "patch it",
  effect: { kind: "jsonPatch", operations: [] },
  patch: {
    object: { kind: "Role", namespace: "shop", name: "../a:b" },
    lineWithoutPatch: "kubectl patch role/a",
    body: "[1]",
    undoBody: "[2]",
  },
};

async function writeFiles(root: string): Promise<readonly string[]> {
  const result = await writeCommandFiles([deletion, patchCommand], root);
  return "problem" in result
    ? [result.problem]
    : result.commands.flatMap(({ line, undoLine }) => [line, undoLine ?? []].flat());
}

const findFile = (root: string, line = ""): string => path.join(root, line.split(" ").at(-1) ?? "");

test("a patch and its undo go into files, and another command keeps its line", async () => {
  const { root } = folderWith();
  const [deletionLine, ...patchLines] = await writeFiles(root);
  expect(deletionLine).toBe(deletion.line);
  expect(patchLines).toEqual(
    Array(2).fill(expect.stringMatching(/^kubectl patch role\/a --patch-file ownership-patches\/[\w-]+\.json-patch$/)),
  );
  expect(patchLines.map((line) => readFileSync(findFile(root, line), "utf8"))).toEqual(["[1]\n", "[2]\n"]);
});

test("an identical file is reused, and an edited one is not overwritten", async () => {
  const { root } = folderWith();
  const lines = await writeFiles(root);
  expect(await writeFiles(root)).toEqual(lines);
  writeFileSync(findFile(root, lines[1]), "mine");
  expect(await writeFiles(root)).toEqual([expect.stringContaining("is not written over")]);
});

test("Git shows no patch as untracked, but still shows the user's own file beside one", async () => {
  const { root, write, git } = repositoryWith({ "web.yaml": "" });
  await writeFiles(root);
  expect(git("status", "--porcelain")).toBe("");
  write("ownership-patches/notes.md", "");
  expect(git("status", "--porcelain", "--untracked-files=all").trim()).toBe("?? ownership-patches/notes.md");
});
