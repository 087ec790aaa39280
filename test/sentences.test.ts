/**
 * No code reads a sentence that we have worded: whoever rewords it would silently change a decision. Make the fact a
 * field instead. Each exception names the read that it allows.
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { findSentenceReads } from "./support/sentenceReads.ts";

const root = path.resolve(import.meta.dirname, "..");

/** These read the errors and warnings of the API server, Node.js, Git, Helm, kustomize or kubectl. */
const readersOfOtherTools: readonly string[] = [
  "server/checks/rules/validity/serverWarning.ts",
  "server/io/cluster/answers.ts",
  "server/io/cluster/refusalOrigin.ts",
  "server/io/cluster/restLocation.ts",
  "server/io/cluster/transport/agent.ts",
  "server/io/remoteSources/fetchError.ts",
  "server/io/remoteSources/fetchGit.ts",
  "server/desiredState/render/helm/valuesSchema.ts",
  "server/desiredState/render/kustomize/build.ts",
  "server/desiredState/render/kustomize/certainFailures.ts",
  "server/desiredState/render/kustomize/errorText.ts",
  "server/desiredState/render/runIsolated.ts",
  "shared/masking/toolErrors.ts",
  "shared/ownership/consequences/predictWrite.ts",
  "shared/ownership/refusals/dryRun/isolation.ts",
];

const exceptionsByReason: Readonly<Record<string, readonly string[]>> = {
  "lays a text out, whatever its words": [
    "client/plainText.ts message.split",
    "server/cli/main.ts message.split",
    "server/cli/reports/writeReport.ts message.split",
    "server/repositoryPlan/migrate/scripts.ts formatObjectKey.replace",
    "server/editor/lsp/lensRows.ts title.split",
    "server/editor/queries/hover.ts summary.split",
    "server/editor/views/changes/tree.ts fullHeadline.includes",
  ],
  "fills in a template": ["server/repositoryPlan/explain/parseErrors.ts reason.replace"],
  "looks for the user's own names, values or paths, in a text that may quote a tool": [
    "server/repositoryPlan/changes/compareBuilds.ts message.replaceAll",
    "server/io/cluster/transport/requestLog.ts message.includes",
  ],
};

const reads = ["client", "server", "shared"].flatMap((folder) =>
  readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .flatMap((name) => {
      const file = path.posix.join(folder, name.split(path.sep).join("/"));
      return findSentenceReads(file, readFileSync(path.join(root, file), "utf8")).map((read) => ({ ...read, file }));
    }),
);
const exceptions = Object.values(exceptionsByReason).flat();

test("no code reads a finished sentence", () => {
  const unexpected = reads.filter(
    ({ file, read }) => !readersOfOtherTools.includes(file) && !exceptions.includes(`${file} ${read}`),
  );
  expect(unexpected.map(({ file, line, read }) => `${file}:${line} ${read}`)).toEqual([]);
});

test("every exception is still needed", () => {
  const found = new Set(reads.flatMap(({ file, read }) => [file, `${file} ${read}`]));
  expect([...readersOfOtherTools, ...exceptions].filter((exception) => !found.has(exception))).toEqual([]);
});

test.each([
  ['finding.detail.startsWith("unless")', ["detail.startsWith"]],
  ['gap?.nextStep?.toLowerCase().includes("fetch")', ["nextStep.includes"]],
  ['(shortReason ?? reason).split(": ")', ["shortReason.split"]],
  ["/fail/.test(finding.message)", ["message.test"]],
  ['describeApplier(applier).replace("by ", "")', ["describeApplier.replace"]],
  ['serverMessage.startsWith("Apply failed")', []],
  ["warnings.includes(note)", []],
])("the scan of %s finds %j", (source, expected) => {
  expect(findSentenceReads("example.ts", source).map(({ read }) => read)).toEqual(expected);
});
