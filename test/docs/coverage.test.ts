/** Every command, flag and setting is named in the manual, so that a new one cannot ship without its documentation. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { commands } from "../../server/cli/commands/index.ts";
import { docsFolder } from "./guide.ts";

interface Contributions {
  readonly commands: readonly { readonly command: string }[];
  readonly configuration: ConfigurationSection | readonly ConfigurationSection[];
}

interface ConfigurationSection {
  readonly properties: Readonly<Record<string, unknown>>;
}

const readPage = (page: string): string => readFileSync(path.join(docsFolder, page), "utf8");
const contributions: Contributions = JSON.parse(readPage("../package.json")).contributes;

/**
 * The pages without their code blocks: an example that happens to use a flag, or Helm's flag of that name, does not
 * explain it.
 */
function readProse(pages: readonly string[]): string {
  return pages.map((page) => readPage(page).replace(/^```.*?^```/gms, "")).join("\n");
}

test("the command line's page lists every command", () => {
  const page = readPage("command-line.md");
  expect(commands.map(({ name }) => name).filter((name) => !page.includes(`| [\`${name}\`](`))).toEqual([]);
});

test("the reference explains every flag, including those that the help leaves out", () => {
  const documented = new Set(readProse(["command-line.md"]).match(/--[\w-]+/g));
  const flags = commands.flatMap(({ flags }) => flags.map(({ name }) => `--${name}`));
  expect(flags).toContain("--markdown-file");
  expect([...new Set(flags)].filter((flag) => !documented.has(flag))).toEqual([]);
});

test("the editor's page lists every command", () => {
  const page = readPage("editor.md");
  const ids = contributions.commands.map(({ command }) => command.replace(/^fieldOwnership\./, ""));
  expect(ids.filter((id) => !page.includes(`\`${id}\``))).toEqual([]);
});

test("the settings' page has every setting", () => {
  const settings = [contributions.configuration].flat().flatMap(({ properties }) => Object.keys(properties));
  const page = readPage("settings.md");
  expect(settings).toContain("fieldOwnership.apply.manager");
  expect(settings.filter((setting) => !page.includes(`\`${setting}\``))).toEqual([]);
});

test("no page has an empty code block", () => {
  const pages = globSync("**/*.md", { cwd: docsFolder });
  expect(pages).toContain(path.join("rules", "apply-conflict.md"));
  expect(pages.filter((page) => /^```\w+\s*^```$/m.test(readPage(page)))).toEqual([]);
});
