/**
 * Check Workspace keeps the answer of the whole commit. Here a claim moves to a Kustomization that is applied first,
 * and so it stays.
 */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { DidChangeWatchedFilesNotification, FileChangeType } from "vscode-languageserver";
import { applyUnitTreeRequest, checkWorkspaceRequest, unitProblemsRequest } from "../../../../shared/protocol/units.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const folder = path.join(import.meta.dirname, "../../../data/flux/ordered-move");
const files = Object.fromEntries(
  globSync("**/*.yaml", { cwd: folder }).map((name) => [
    name.replaceAll("\\", "/"),
    readFileSync(path.join(folder, name), "utf8"),
  ]),
);
const noTabs = { tabs: [], previewed: [] };

async function checkWorkspace() {
  const workspace = await startWorkspace({ ...files, ".git/HEAD": "" });
  const { editor, request, uriOf, write } = workspace;
  await request(checkWorkspaceRequest, { uris: Object.keys(files).map(uriOf) });
  return {
    ...workspace,
    async changeOnDisk(name: string, text: string) {
      write(name, text);
      await editor.connection.sendNotification(DidChangeWatchedFilesNotification.type, {
        changes: [{ uri: uriOf(name), type: FileChangeType.Changed }],
      });
    },
    describeUnits: async () =>
      (await request(applyUnitTreeRequest, noTabs)).map(({ label, description }) => `${label}: ${description}`),
    listProblems: async () => (await request(unitProblemsRequest, noTabs)).map(({ message }) => message),
  };
}

test("a moved claim is no data loss after an edit of the unit that gives it up", async () => {
  const { editor, changeOnDisk, describeUnits, listProblems } = await checkWorkspace();
  expect(await listProblems()).toEqual([]);
  await changeOnDisk(
    "apps/settings.yaml",
    `${files["apps/settings.yaml"]}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: new, namespace: shop}\n`,
  );
  const units = await editor.until(describeUnits, (lines) =>
    lines.some((line) => /^apps: .*(?:create|not checked)/.test(line)),
  );
  expect(units.join()).not.toContain("to delete");
  expect((await listProblems()).join()).not.toContain("Data loss");
});

test("an edit of the unit that takes the claim over changes what the other one deletes", async () => {
  const { editor, changeOnDisk, listProblems } = await checkWorkspace();
  await changeOnDisk("storage/claim.yaml", "");
  const problems = await editor.until(listProblems, (found) => found.length > 0);
  expect(problems).toEqual([expect.stringMatching(/^Data loss: .*will delete PersistentVolumeClaim shop\/uploads/)]);
});

test("a moved claim is no data loss while a file of the unit that gives it up is open", async () => {
  const { editor, open, request } = await checkWorkspace();
  const uri = await open("apps/settings.yaml");
  await editor.until(
    async () => editor.statuses.get(uri)?.text ?? "",
    (text) => text.startsWith("no change"),
  );
  const units = await request(applyUnitTreeRequest, { tabs: [uri], previewed: [] });
  expect(units.find(({ label }) => label === "apps")?.description).toBe("1 unchanged");
  expect(JSON.stringify(await editor.diagnostics(uri))).not.toContain("Data loss");
});
