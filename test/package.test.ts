import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { deflateRawSync } from "node:zlib";
import { beforeAll, expect, test } from "vitest";
import { settingsFiles } from "../scripts/settingsDocs.ts";

const root = path.resolve(import.meta.dirname, "..");

/** Which source files and packages went into which bundle. */
let bundles: Readonly<Record<string, readonly string[]>>;
/** Files of the .vsix, as vsce chooses them. */
let packaged: readonly string[];

beforeAll(() => {
  const printed = (script: string, ...args: readonly string[]): string =>
    execFileSync(process.execPath, [script, ...args], { cwd: root, encoding: "utf8" });
  printed("esbuild.mjs");
  bundles = JSON.parse(readFileSync(path.join(root, "dist/bundles.json"), "utf8"));
  packaged = printed("node_modules/@vscode/vsce/vsce", "ls", "--no-dependencies", "--readme-path", "docs/extension.md")
    .trim()
    .split(/\r?\n/)
    .sort();
});

test("the .vsix holds these files and no others", () => {
  expect(packaged).toEqual([
    "CHANGELOG.md",
    "LICENSE",
    "dist/ThirdPartyNotices.txt",
    "dist/client.cjs",
    "dist/server.cjs",
    ...filesIn("docs").filter((file) => file !== "docs/pictures/story.png"),
    ...filesIn("examples"),
    "package.json",
    ...filesIn("syntaxes"),
  ]);
});

function filesIn(folder: string): readonly string[] {
  return readdirSync(path.join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(root, path.join(entry.parentPath, entry.name)).split(path.sep).join("/"))
    .sort();
}

test("the .vsix has at most 1.8 MB", () => {
  const sizes = packaged.map((file) => deflateRawSync(readFileSync(path.join(root, file))).length);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(1.8e6);
});

test("the extension's README has no images or relative links", () => {
  const text = readFileSync(path.join(root, "docs/extension.md"), "utf8");
  expect(text).toContain("## Connect to my cluster in 30 seconds");
  expect(text).not.toContain("npm ");
  expect(text.match(/<img|\]\((?!https:)[^)]*\)/g)).toBeNull();
});

test("the npm package runs standalone", () => {
  execFileSync(process.execPath, [path.join(root, "scripts/npmPackage.ts")]);
  const { name, version, bin } = JSON.parse(readFileSync(path.join(root, "dist/npm/package.json"), "utf8"));
  const program = path.join(root, "dist/npm", bin["kubectl-ownership"]);
  expect(execFileSync(process.execPath, [program, "--version"], { encoding: "utf8" })).toContain(version);
  // Among several programs, npx runs only the one that is named after the package.
  expect(bin[name]).toBe(bin["kubectl-ownership"]);
  const completer = path.join(root, "dist/npm", bin["kubectl_complete-ownership"]);
  expect(execFileSync(process.execPath, [completer, "bla"], { encoding: "utf8" })).toMatch(/^blame\t.+\n:4\n$/);
});

test.each([
  {
    bundle: "client",
    holds: "client/",
    not: ["server/", "shared/ownership/", "node_modules/yaml/", "node_modules/vscode-languageserver/"],
  },
  {
    bundle: "server",
    holds: "server/editor/lsp/",
    not: ["client/", "server/cli/", "node_modules/vscode-languageclient/"],
  },
  {
    bundle: "commands",
    holds: "server/cli/",
    not: ["client/", "server/editor/lsp/", "node_modules/vscode-"],
  },
])("the $bundle bundle contains $holds and no code of other bundles", ({ bundle, holds, not }) => {
  const inputs = bundles[bundle] ?? [];
  expect(inputs.filter((input) => input.startsWith(holds))).not.toEqual([]);
  expect(inputs.filter((input) => not.some((start) => input.startsWith(start)))).toEqual([]);
});

test.each(settingsFiles)("$path is up to date with the settings table", ({ path: file, text }) => {
  expect(text()).toBe(readFileSync(file, "utf8"));
});

test("LICENSE is the full Apache-2.0 text", () => {
  const license = readFileSync(path.join(root, "LICENSE"), "utf8");
  expect(license).toContain("Apache License\n                           Version 2.0, January 2004");
  expect(license).toContain("END OF TERMS AND CONDITIONS");
});
