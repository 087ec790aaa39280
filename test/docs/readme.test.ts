import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { docsFolder, getPageFile } from "./guide.ts";

const readme = readFileSync(path.join(docsFolder, "../README.md"), "utf8");

test("the README's commands can be typed in Windows PowerShell 5.1", () => {
  const lines = [...readme.matchAll(/^```sh\r?\n([^`]*)```/gm)].flatMap(([, block = ""]) => block.split(/\r?\n/));
  expect(lines).toContainEqual(expect.stringContaining("npm test"));
  // It has no `&&`, `||`, `<` or continued lines, and expands neither `*` nor `~` for a program.
  expect(lines.filter((line) => /&&|\|\||[<*~]|\\$/.test(line))).toEqual([]);
});

test("the README's plan is one that a guide replays", () => {
  const plan = /^```console.*?^```/ms.exec(readme)?.[0] ?? expect.unreachable("the README has no plan");
  expect(readFileSync(getPageFile("helm"), "utf8")).toContain(plan);
});

test("the README links every page but those that VS Code shows itself", () => {
  const unlinked = globSync("*.md", { cwd: docsFolder }).filter((page) => !readme.includes(`(docs/${page})`));
  expect(unlinked.sort()).toEqual(["connect.md", "extension.md"]);
});
