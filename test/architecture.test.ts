import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { publicFiles } from "./support/publicFiles.ts";
import { annotationReadersByReason, historyCaches } from "./support/recordReaders.ts";
import { toolBranchesByReason } from "./support/toolBranches.ts";

/** What every group above `checks` may import. Only the front ends see more of the cluster module than its ports. */
const foundation = [
  ...["async", "caching", "files", "process", "remoteSources"].map((name) => `server/io/${name}/`),
  ...["server/io/cluster/ports.ts", "shared/", "node:"],
];
const belowFrontEnds = [
  "shared/",
  "node:",
  ...["io", "checks", "desiredState", "applyPlan", "repositoryPlan"].map((group) => `server/${group}/`),
];

/** The folders of `shared/ownership`, from the bottom. Each may import those before it. */
const ownershipLayers = ["model", "owners", "wording", "prediction", "refusals", "consequences"].map(
  (name) => `shared/ownership/${name}/`,
);
/** The folders of `server/checks`, from the bottom. Each may import those before it. */
const checksLayers = ["rules", "resolutions", "fixes", "printers", "hovers"].map((name) => `server/checks/${name}/`);
const belowChecks = ["shared/", "server/io/cluster/ports.ts", "server/io/files/processDigest.ts", "diff"];
const belowMasking = ["util", "fieldpath", "schema", "typed", "apply", "clientside", "yaml", "hunks", "manifest"].map(
  (name) => `shared/${name}/`,
);
const belowOwnership = [...belowMasking, "shared/masking/"];

/**
 * The import rules as data (see ARCHITECTURE.md). A module may always import itself. An entry that ends in `/`
 * is a module and all below it, one that ends in `.ts` a single file, anything else a package (`node:` is any of
 * Node's).
 */
const mayImport: Record<string, readonly string[]> = {
  "shared/util/": [],
  "shared/fieldpath/": ["shared/util/"],
  "shared/schema/": ["shared/util/", "shared/fieldpath/", "re2js"],
  "shared/typed/": ["shared/util/", "shared/fieldpath/", "shared/schema/"],
  "shared/apply/": ["shared/util/", "shared/fieldpath/", "shared/schema/", "shared/typed/"],
  "shared/clientside/": ["shared/util/", "shared/fieldpath/", "shared/schema/", "shared/typed/", "shared/apply/"],
  "shared/yaml/": ["shared/util/", "shared/fieldpath/"],
  "shared/hunks/": ["shared/util/", "shared/fieldpath/", "shared/inputLimits.ts", "diff"],
  "shared/manifest/": [
    "shared/util/",
    "shared/fieldpath/",
    "shared/hunks/",
    "shared/schema/",
    "shared/typed/",
    "shared/yaml/",
    "shared/deployCommand/storedFlags.ts",
    "shared/messages.ts",
    "yaml",
  ],
  "shared/masking/": belowMasking,
  ...Object.fromEntries(
    ownershipLayers.map((layer, index) => [
      layer,
      [...belowOwnership, "shared/intents.ts", "shared/fieldDiff.ts", ...ownershipLayers.slice(0, index)],
    ]),
  ),
  "shared/deployCommand/": ["shared/util/", "shared/ownership/wording/kubectlCommands.ts"],
  "shared/changeBase.ts": [],
  "shared/inputLimits.ts": [],
  "shared/gitSafety.ts": [],
  "shared/messages.ts": [],
  "shared/intents.ts": [],
  "shared/fieldDiff.ts": ["shared/intents.ts"],
  "shared/protocol/": ["shared/fieldDiff.ts", "shared/intents.ts", "shared/messages.ts"],
  "shared/settings.ts": [],
  "server/io/": ["shared/", "node:", "lru-cache", "socks", "semver/functions/", "tar/core/raw"],
  ...Object.fromEntries(checksLayers.map((layer, index) => [layer, [...belowChecks, ...checksLayers.slice(0, index)]])),
  "server/desiredState/": [...foundation, "server/checks/"],
  "server/applyPlan/": [...foundation, "server/checks/", "server/desiredState/"],
  "server/repositoryPlan/": [...foundation, "server/checks/", "server/desiredState/", "server/applyPlan/"],
  "server/editor/": [...belowFrontEnds, "vscode-languageserver", "vscode-languageserver-textdocument", "unbash"],
  "server/cli/": [...belowFrontEnds, "@clack/core", "diff", "fast-string-width"],
  "client/": [
    "shared/changeBase.ts",
    "shared/gitSafety.ts",
    "shared/inputLimits.ts",
    "shared/util/",
    "shared/fieldDiff.ts",
    "shared/intents.ts",
    "shared/messages.ts",
    "shared/protocol/",
    "shared/settings.ts",
    "shared/manifest/applyEdits.ts",
    "shared/manifest/couldBeManifest.ts",
    "vscode",
    "vscode-languageclient",
    "node:",
  ],
};

const root = path.resolve(import.meta.dirname, "..");
const sources = ["shared", "server", "client"].flatMap((folder) =>
  readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .map((file) => path.posix.join(folder, file.split(path.sep).join("/"))),
);

/** What a source file imports: files relative to the root, packages by name. */
function importsOf(file: string): string[] {
  const text = readFileSync(path.join(root, file), "utf8").replace(/\/\*[\s\S]*?\*\//g, "");
  const statements = [
    ...text.matchAll(/^\s*(?:import|export)\b(?:[^"'`;]*?\bfrom)?\s*"([^"]+)"/gm),
    ...text.matchAll(/\bimport\(\s*"([^"]+)"/g),
  ];
  const specifiers = statements.map((match) => match[1] ?? "");
  return specifiers.map((specifier) =>
    specifier.startsWith(".") ? path.posix.join(path.posix.dirname(file), specifier) : specifier,
  );
}

function isAllowed(module: string, imported: string): boolean {
  return [module, ...(mayImport[module] ?? [])].some((entry) =>
    entry.endsWith("/") || entry === "node:"
      ? imported.startsWith(entry)
      : imported === entry || (!entry.endsWith(".ts") && imported.startsWith(`${entry}/`)),
  );
}

test("every source file belongs to a module in the import rules", () => {
  expect(sources.length).toBeGreaterThan(20);
  expect(sources.filter((file) => !Object.keys(mayImport).some((module) => file.startsWith(module)))).toEqual([]);
});

test.each(Object.keys(mayImport))("%s imports only allowed modules", (module) => {
  const wrong = sources
    .filter((file) => file.startsWith(module))
    .flatMap((file) =>
      importsOf(file)
        .filter((imported) => !isAllowed(module, imported))
        .map((imported) => `${file} imports ${imported}`),
    );
  expect(wrong).toEqual([]);
});

test("a group imports only the public files of other groups, and each public file is imported", () => {
  const getGroup = (file: string): string | undefined => /^server\/(\w+)\//.exec(file)?.[1];
  const crossings = sources.flatMap((file) =>
    importsOf(file)
      .filter((imported) => getGroup(imported) !== undefined && getGroup(imported) !== getGroup(file))
      .map((imported) => ({ file, imported })),
  );
  expect(crossings.filter(({ imported }) => !publicFiles.has(imported))).toEqual([]);
  expect([...publicFiles].filter((file) => !crossings.some(({ imported }) => imported === file))).toEqual([]);
});

test("only server/desiredState/deployers imports from the folders of Flux, Argo CD and helmfile", () => {
  const outsideImports = sources
    .filter((file) => !file.startsWith("server/desiredState/deployers/"))
    .flatMap((file) =>
      importsOf(file)
        .filter((imported) => /^server\/repository\/deployers\/(?:flux|argo|helmfile)\//.test(imported))
        .map((imported) => `${file} imports ${imported}`),
    );
  expect(outsideImports).toEqual([]);
});

/**
 * Matches code that tests for a tool, its kind of controller object or its field manager, or that uses what only one
 * tool has.
 */
function createToolBranchPattern(): RegExp {
  const tools = "kubectl|helm|helmfile|flux|argo|argocd|Helm|Flux|Argo CD";
  const name = `"(?:${tools}|Application|ApplicationSet|AppProject|HelmRelease|(?:helm|kustomize|argocd)-controller)"`;
  const identifiers = ["helmCliDeployer", "fluxManager", "argoManager", "argoDefaultManager"];
  const branches = [
    `(?:[!=]== |case |\\.(?:startsWith|includes)\\()${name}`,
    `${name}[^[\\]\\n]*\\]\\.includes\\(`,
    `\\b(?:flux|argo): `,
    `\\b(?:${identifiers.join("|")})\\b`,
  ];
  return new RegExp(branches.join("|"));
}

test("only the listed files outside server/desiredState/deployers depend on a particular tool", () => {
  const pattern = createToolBranchPattern();
  const readCode = (file: string): string =>
    readFileSync(path.join(root, file), "utf8").replace(/^\s*(?:\/\/|\/?\*).*$/gm, "");
  const branching = sources.filter(
    (file) => !file.startsWith("server/desiredState/deployers/") && pattern.test(readCode(file)),
  );
  expect(branching.toSorted()).toEqual([...new Set(Object.values(toolBranchesByReason).flat())].toSorted());
});

test("only the table of managers tests how a manager's name is spelled", () => {
  const pattern =
    /\bmanager (?:===|!==) "\w|\bmanager\.(?:startsWith|endsWith|includes|match)\(|\/\S*[a-z]{4}\S*\/i?\.test\((?:\w+\.)?manager\)/;
  // These compare with the name that a setting or a deployer's policy gives.
  const allowed = [
    "server/applyPlan/openFiles/targets.ts",
    "shared/ownership/owners/deployers.ts",
    "shared/ownership/owners/managers.ts",
  ];
  expect(sources.filter((file) => pattern.test(readFileSync(path.join(root, file), "utf8"))).toSorted()).toEqual(
    allowed,
  );
});

test("the three-way diff knows no manager's name or role", () => {
  const files = sources.filter((file) => file.startsWith("shared/ownership/prediction/threeWayDiff/"));
  expect(files).not.toEqual([]);
  // owners.ts only reads field sets and schemas for the three-way diff.
  const isAboutManagers = (file: string): boolean => /ownership\/(?:wording\/|owners\/(?!owners\.ts))/.test(file);
  expect(files.flatMap(importsOf).filter(isAboutManagers)).toEqual([]);
  for (const file of files) {
    const code = readFileSync(path.join(root, file), "utf8").replace(/\/\*[\s\S]*?\*\/|\/\/.*/g, "");
    expect(code, file).not.toMatch(/manager|role|\bnames\b|OfApplier/i);
  }
});

test("only findBase reads commits and records to learn what was applied", () => {
  const history = "shared/ownership/prediction/history";
  const base = `${history}/base.ts`;
  const listMatching = (pattern: RegExp): string[] =>
    sources.filter((file) => pattern.test(readFileSync(path.join(root, file), "utf8"))).sort();
  expect(sources.filter((file) => importsOf(file).includes(`${history}/appliedCommits.ts`))).toEqual([base]);
  expect(listMatching(/\.findVersion\(/)).toEqual([`${history}/appliedCommits.ts`, base]);
  expect(listMatching(/\b(?:committed\?\.|earlier\?\.(?:list|some))\(/)).toEqual([base, ...historyCaches].sort());
  expect(listMatching(/import \{[^}]*\b(?:readLastAppliedObject|parseLastApplied)\b/)).toEqual(
    ["shared/ownership/owners/toolRecord.ts", ...Object.values(annotationReadersByReason).flat()].sort(),
  );
});

test("only the judge approves edits, and no strategy asks it", () => {
  const judge = "server/applyPlan/edits/judge";
  const listMatching = (pattern: RegExp): string[] =>
    sources.filter((file) => pattern.test(readFileSync(path.join(root, file), "utf8"))).sort();
  expect(listMatching(/\bas Approved\b/)).toEqual([`${judge}/approve.ts`]);
  expect(listMatching(/import \{[^}]*\bapprove\b/)).toEqual([`${judge}/trial.ts`]);
  const strategies = sources.filter((file) => file.startsWith("server/applyPlan/edits/strategies/"));
  expect(strategies).not.toEqual([]);
  expect(strategies.flatMap(importsOf).filter((file) => file.startsWith(judge))).toEqual([]);
});

test("rules reach source text only through writtenText.ts, which withholds Secret values", () => {
  // The runner reads the text for positions and ignore comments, and quotes none of it.
  const runner = ["check", "locateFinding", "missingFields"].map((name) => `server/checks/rules/${name}.ts`);
  const rules = sources.filter((file) => file.startsWith("server/checks/rules/") && !runner.includes(file));
  const sourceAccess =
    /\b(?:object|document)\??\.(?:source|text)\b|\b(?:object|document): \{[^}]*\b(?:source|text)\b|\bsource\.(?:text|root)\b|\b(?:scalarAt|nodeAt)\b|shared\/yaml\//;
  expect(rules.filter((file) => sourceAccess.test(readFileSync(path.join(root, file), "utf8")))).toEqual([]);
});

test("no failed read becomes an empty text", () => {
  // `TextRead` of server/io/files/textReads.ts tells an absent file from an unreadable one.
  const patterns = [/\bread\w*(?:Text|File)\w*\([^;\n]*\) \?\? ""/, /\.(?:catch\(|then\(\w+, )\(\w*\) => ""\)/];
  const hasPattern = (file: string): boolean => {
    const text = readFileSync(path.join(root, file), "utf8");
    return patterns.some((pattern) => pattern.test(text));
  };
  expect(sources.filter(hasPattern)).toEqual([]);
});

test("only shared/masking spells a mask token or what is shown in place of a secret", () => {
  const pattern = /u0001hidden|["`]\(hidden[),]|\[hidden\]|•••|"•"/;
  const readCode = (file: string): string =>
    readFileSync(path.join(root, file), "utf8").replace(/^\s*(?:\/\/|\/?\*).*$/gm, "");
  const spelling = sources.filter((file) => pattern.test(readCode(file)));
  expect(spelling).toContain("shared/masking/tokens.ts");
  expect(spelling.filter((file) => !file.startsWith("shared/masking/"))).toEqual([]);
});

test("there are no import cycles, type imports included", () => {
  const imports = new Map(
    sources.map((file) => [file, importsOf(file).filter((imported) => sources.includes(imported))]),
  );
  // A file that imports none of the remaining files cannot be part of a cycle.
  for (let before = 0; before !== imports.size;) {
    before = imports.size;
    for (const [file, imported] of imports) if (!imported.some((one) => imports.has(one))) imports.delete(file);
  }
  expect(
    [...imports].map(([file, imported]) => `${file} imports ${imported.filter((one) => imports.has(one)).join(", ")}`),
  ).toEqual([]);
});

test("no two source files export a declaration of the same name", () => {
  const declarationPattern = /^export (?:async )?(?:function\*?|const|class|interface|type) (\w+)/gm;
  const filesByName = new Map<string, Set<string>>();
  for (const file of sources)
    for (const [, name = ""] of readFileSync(path.join(root, file), "utf8").matchAll(declarationPattern))
      filesByName.set(name, (filesByName.get(name) ?? new Set<string>()).add(file));
  expect(filesByName.size).toBeGreaterThan(100);
  expect([...filesByName].filter(([, files]) => files.size > 1)).toEqual([]);
});
