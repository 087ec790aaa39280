/** Edits that do not arrive and objects that stay behind, in the command line and the editor. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { JsonReport } from "../../../server/cli/jsonReport.ts";
import { type Commit, claim, config, type Manifest, print, run, setUp, summarizeReport, toLive } from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";
import { startSession } from "../../support/session.ts";

type Tree = Readonly<Record<string, string>>;

function readTree(name: string): Tree {
  const root = path.resolve(import.meta.dirname, "../../data/arrival", name);
  const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".yaml"));
  const toName = (file: string): string => (file === "live.yaml" ? "live/all.yaml" : file.replaceAll(path.sep, "/"));
  return { ".git/HEAD": "", ...Object.fromEntries(files.map((file) => [toName(file), readFileSync(path.join(root, file), "utf8")])) };
}

const summarize = ({ severity, code, message }: { severity: string; code: string; message: string }): string =>
  `${severity} ${code}: ${message}`;

async function checkTree(tree: Tree, flags: string): Promise<JsonReport> {
  return JSON.parse((await cli(`check -R ${flags} -o json`, { cwd: folderWith(tree).root })).stdout);
}

async function listDiagnostics(tree: Tree, file: string, options: Parameters<typeof startSession>[1] = {}): Promise<readonly string[]> {
  const { session, open } = startSession(tree, options);
  open(file, tree[file] ?? "");
  await session.waitForLiveReads(file);
  const findings = await session.getDiagnostics(file);
  session.dispose();
  return findings.map(summarize);
}

/** Lists the findings of `check`, after asserting that the editor shows the same codes in the Application's manifests. */
async function checkCommit(commit: Commit): Promise<readonly string[]> {
  const { tree, cluster } = setUp(commit);
  const { findings }: JsonReport = JSON.parse((await run(commit, "check -R -f . -o json")).stdout);
  const diagnostics = await listDiagnostics(tree, "app/all.yaml", { cluster });
  expect(diagnostics.map((line) => line.split(":")[0])).toEqual(findings.map(({ severity, code }) => `${severity} ${code}`));
  return findings.map(summarize);
}

const savedInputs = "-f argo -f apps --live live/all.yaml --crds crds.yaml";

test("a rule for a field manager stops an edit of another item of its list", async () => {
  const tree = readTree("ignored-list-hides-edit");
  const expected = [expect.stringMatching(/^warning ignored-field: .*won't change containers\[main\]\.args.*covers the whole list/)];
  expect((await checkTree(tree, savedInputs)).findings.map(summarize)).toEqual(expected);
  expect(await listDiagnostics(tree, "apps/indexer/deployment.yaml")).toEqual(expected);
});

test("no ignore rule is advised or offered while it would stop an edit", async () => {
  const tree = readTree("ignore-rule-matches-nothing");
  const [application, manifest] = ["argo/api.yaml", "apps/api/deployment.yaml"];
  const unedited = { ...tree, [application]: tree[application]?.replace(/ {2}ignoreDifferences:.*/s, "") ?? "" };
  const edited = { ...unedited, [manifest]: tree[manifest]?.replace("replicas: 2", "replicas: 3") ?? "" };
  const describeAdvice = async (files: Tree): Promise<string> => {
    const { session, open } = startSession(files);
    open(manifest, files[manifest] ?? "");
    await session.waitForLiveReads(manifest);
    const [finding = expect.unreachable()] = await session.getDiagnostics(manifest);
    const fixes = await session.fixesAt(manifest, finding.range);
    session.dispose();
    return `${finding.advice} [${fixes.map(({ title }) => title).filter((title) => /ignore/i.test(title)).length > 0}]`;
  };
  expect(await describeAdvice(unedited)).toMatch(/^To keep the live value, add it to ignoreDifferences .*\[true\]$/);
  expect(await describeAdvice(edited)).toBe("Let your edit be applied first: an ignore rule would stop your edit too [false]");
});

describe("an object that is not pruned", () => {
  const [oldConfig, newConfig] = ["conf-h29d89cmmt", "conf-6gtghh96k8"];
  const spec = { syncPolicy: { automated: {} } };

  test("is named with the cure, even if only its hash has changed", async () => {
    expect(await checkCommit({ before: [config(oldConfig)], after: [config(newConfig)], spec })).toEqual([
      expect.stringMatching(/won't delete ConfigMap shop\/conf-h29d89cmmt.* keeps Application shop OutOfSync.*automated\.prune: true/),
    ]);
  });

  test("has no finding if Argo CD is told to overlook it", async () => {
    const create = (name: string): Manifest => config(name, "info", { "compare-options": "IgnoreExtraneous" });
    expect(await checkCommit({ before: [create(oldConfig)], after: [create(newConfig)], spec })).toEqual([]);
  });
});

describe("an object that was never in Git", () => {
  const a = config("a");
  const fieldsV1 = { "f:metadata": { "f:labels": { "f:app.kubernetes.io/instance": {} } } };
  const managedFields = [{ manager: "db-operator", operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }];
  const withClaim = (metadata: object, method: string): Commit => {
    const copy = { ...claim(), metadata: { name: "data", namespace: "shop", managedFields, ...metadata } };
    const resources = [a, copy].map(({ kind, metadata: { name } }) => ({ version: "v1", kind, namespace: "shop", name }));
    const settings = { "application.resourceTrackingMethod": method };
    return { before: [a], otherLiveObjects: [copy], status: { resources }, settings };
  };

  test("is pruned for its copied label, and the finding says who made it", async () => {
    expect(await checkCommit(withClaim({ labels: { "app.kubernetes.io/instance": "shop" } }, "label"))).toEqual([
      expect.stringMatching(/Data loss: .*never in Git \("db-operator" gave it the tracking label .*resourceTrackingMethod: annotation/),
    ]);
  });

  test("is left alone if its copied annotation names another object", async () => {
    expect(await checkCommit(withClaim({ annotations: toLive(a, "shop").metadata.annotations }, "annotation"))).toEqual([]);
  });
});

/** Puts a Helm on the PATH that prints one manifest, in which RANDOM differs at each run. */
function stubHelm(template: string, manifest: Manifest): string {
  const output = JSON.stringify(`---\n# Source: shop/templates/${template}\n${print(manifest)}`);
  const folder = pathWithHelm(`console.log(${output}.replace("RANDOM", require("node:crypto").randomUUID()));`);
  vi.stubEnv("PATH", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}

test.each([
  ["a value", config("a", "RANDOM"), "warning random-value"],
  ["an annotation", config("a", "info", { roll: "RANDOM" }), "information stays-out-of-sync"],
])("an Application whose chart makes %s at random may stay OutOfSync, and one finding says why", async (_, manifest, finding) => {
  const variables = { PATH: stubHelm("a.yaml", manifest) };
  const template = print(manifest).replace("RANDOM", "{{ randAlphaNum 8 }}");
  const files = { "app/all.yaml": "", "app/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", "app/templates/a.yaml": template };
  const { tree, cluster } = setUp({ before: [config("a", "old")], files });
  const { stdout } = await cli("check -f argo -o json", { cwd: folderWith(tree).root, client: cluster, variables });
  expect(summarizeReport(JSON.parse(stdout))).toEqual(["may-stay-out-of-sync changed", "update a", finding]);
  expect(await listDiagnostics(tree, "app/templates/a.yaml", { cluster })).toEqual([expect.stringContaining(finding)]);
});
