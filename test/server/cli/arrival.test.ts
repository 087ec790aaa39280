/** Edits that do not arrive and objects that stay behind, in the command line and the editor. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/jsonReport.ts";
import { type Commit, claim, config, type Manifest, run, setUp, toLive } from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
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
