/**
 * @module-tag slow
 */
import { execFileSync } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { deflateRawSync } from "node:zlib";
import { marked } from "marked";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stageExtension } from "../scripts/extensionFiles.ts";
import { parseRepository } from "../scripts/repository.ts";
import { settingsFiles } from "../scripts/settingsDocs.ts";

const root = path.resolve(import.meta.dirname, "..");

/** Which source files and packages went into which bundle. */
let bundles: Readonly<Record<string, readonly string[]>>;
const folder = mkdtempSync(path.join(tmpdir(), "field-ownership-package-"));
/** The folders that vsce packs, without and with a repository address. */
const staged = { offline: path.join(folder, "offline"), published: path.join(folder, "published") };
const address = "https://github.com/acme/ownership";
/** Files of the .vsix, as vsce chooses them. */
let packaged: readonly string[];

beforeAll(async () => {
  execFileSync(process.execPath, ["esbuild.mjs"], { cwd: root });
  bundles = JSON.parse(readFileSync(path.join(root, "dist/bundles.json"), "utf8"));
  execFileSync(process.execPath, [path.join(root, "scripts/npmPackage.ts")]);
  await stageExtension(staged.offline, undefined);
  await stageExtension(staged.published, parseRepository(`${address}.git`, "v1.2.0"));
  const vsce = path.join(root, "node_modules/@vscode/vsce/vsce");
  packaged = execFileSync(process.execPath, [vsce, "ls", "--no-dependencies"], {
    cwd: staged.offline,
    encoding: "utf8",
  })
    .trim()
    .split(/\r?\n/)
    .sort();
}, 120_000);

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("the .vsix holds these files and no others", () => {
  expect(packaged).toEqual([
    "CHANGELOG.md",
    "LICENSE",
    "README.md",
    "dist/ThirdPartyNotices.txt",
    "dist/client.cjs",
    "dist/server.cjs",
    ...filesIn("docs").filter((file) => !["docs/extension.md", "docs/pictures/story.png"].includes(file)),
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

test("the .vsix has at most 2.2 MB", () => {
  const sizes = packaged.map((file) => deflateRawSync(readFileSync(path.join(staged.offline, file))).length);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(2.2e6);
});

/** The targets of a page's links and pictures, as a Markdown renderer finds them. */
function listTargets(file: string): readonly string[] {
  const html = marked.parse(readFileSync(file, "utf8"), { async: false });
  return html.match(/(?<= (?:href|src)=")[^"]+/g) ?? [];
}

test.each(["offline", "published"] as const)("the %s .vsix has no dead link", (variant) => {
  // VS Code shows these in web views that follow no relative link.
  const webViewPages = ["README.md", "CHANGELOG.md", "docs/connect.md"];
  const isAlive = (page: string, target: string): boolean => {
    const [file = ""] = target.split("#");
    if (file.startsWith(address))
      return existsSync(path.join(root, file.replace(/^.*?\/(?:blob|raw)\/v1\.2\.0\//, "")));
    if (file === "" || file.startsWith("https:")) return true;
    const linked = path.posix.join(path.posix.dirname(page), file);
    // vsce renames the files at the top.
    return !webViewPages.includes(page) && linked.includes("/") && packaged.includes(linked);
  };
  const links = packaged
    .filter((file) => file.endsWith(".md"))
    .flatMap((page) => listTargets(path.join(staged[variant], page)).map((target) => ({ page, target })));
  expect(links).toContainEqual({ page: "docs/editor.md", target: "pictures/changes-light.png" });
  expect(links.filter(({ page, target }) => !isAlive(page, target))).toEqual([]);
});

test("without a repository, the extension's page has no picture, and a link out of the package keeps its text", () => {
  const page = path.join(staged.offline, "README.md");
  expect(readFileSync(page, "utf8")).toContain("## Connect to my cluster in 30 seconds");
  expect(readFileSync(page, "utf8")).not.toContain("npm ");
  expect(listTargets(page)).toEqual([]);
  expect(readFileSync(path.join(staged.offline, "docs/limits.md"), "utf8")).toContain("see the security policy.");
});

test("with a repository, the extension's page has the animation and a picture", () => {
  expect(listTargets(path.join(staged.published, "README.md"))).toEqual([
    `${address}/raw/v1.2.0/docs/pictures/story.png`,
    `${address}/raw/v1.2.0/docs/pictures/changes-light.png`,
  ]);
  expect(listTargets(path.join(staged.published, "docs/limits.md"))).toContain(`${address}/blob/v1.2.0/SECURITY.md`);
  expect(JSON.parse(readFileSync(path.join(staged.published, "package.json"), "utf8")).repository).toEqual({
    type: "git",
    url: address,
  });
});

test("a repository on GitLab has its own paths", () => {
  expect(parseRepository("https://gitlab.com/acme/tools/ownership/", "HEAD")).toEqual({
    url: "https://gitlab.com/acme/tools/ownership",
    pagesUrl: "https://gitlab.com/acme/tools/ownership/-/blob/HEAD",
    picturesUrl: "https://gitlab.com/acme/tools/ownership/-/raw/HEAD",
  });
});

test.each([
  "git@github.com:acme/ownership.git",
  "http://github.com/acme/ownership",
  "https://user:token@github.com/acme/ownership",
])("%s is refused as the repository's address", (url) =>
  expect(() => parseRepository(url, "HEAD")).toThrow("https://github.com/OWNER/NAME"),
);

test("the npm package has no dead link", () => {
  const npmFolder = path.join(root, "dist/npm");
  const links = globSync("**/*.md", { cwd: npmFolder }).flatMap((page) =>
    listTargets(path.join(npmFolder, page)).map((target) => ({ page, file: target.split("#")[0] ?? "" })),
  );
  expect(links).toContainEqual({ page: path.join("docs", "limits.md"), file: "ci.md" });
  const deadLinks = links.filter(
    ({ page, file }) => !file.startsWith("https:") && !existsSync(path.join(npmFolder, path.dirname(page), file)),
  );
  expect(deadLinks).toEqual([]);
});

test("the npm package runs standalone", () => {
  const { name, version, bin } = JSON.parse(readFileSync(path.join(root, "dist/npm/package.json"), "utf8"));
  const program = path.join(root, "dist/npm", bin["kubectl-ownership"]);
  expect(execFileSync(process.execPath, [program, "--version"], { encoding: "utf8" })).toContain(version);
  expect(readFileSync(path.join(root, "dist/npm/docs/rules/keeps-field.md"), "utf8")).toContain("What to do");
  expect(readFileSync(path.join(root, "dist/npm/docs/report.schema.json"), "utf8")).toContain("json-schema.org");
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

test.each(["commands", "server"])(
  "the %s bundle has no import(), which neither the launcher nor the executable can run",
  (bundle) => {
    expect(readFileSync(path.join(root, `dist/${bundle}.cjs`), "utf8").match(/\bimport\(.{0,40}/g)).toBeNull();
  },
);

test.each(settingsFiles)("$path is up to date with the settings table", ({ path: file, text }) => {
  expect(text()).toBe(readFileSync(file, "utf8"));
});

test("LICENSE is the full Apache-2.0 text", () => {
  const license = readFileSync(path.join(root, "LICENSE"), "utf8");
  expect(license).toContain("Apache License\n                           Version 2.0, January 2004");
  expect(license).toContain("END OF TERMS AND CONDITIONS");
});
