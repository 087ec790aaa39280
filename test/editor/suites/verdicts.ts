/** The verdict through a silent connection, beside a loss of data, and in places without a file or a tool. */
import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { type ClusterAddress, connect } from "../../cluster/connect.ts";
import { agreeToConnect, open, statusItem, workspaceFile } from "./editor.ts";
import { click, hides, picture, setRelayFrozen, shows, showsInWebView, standsStill, statusBar } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const cluster = connect(JSON.parse(env.EDITOR_TEST_CLUSTER ?? "") as ClusterAddress);
const lens = ".codelens-decoration a";

async function kubectl(line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.kubectl(line.split(" "));
  assert.equal(code, 0, stderr);
  return stdout;
}

async function openUntitled(content: string): Promise<vscode.TextDocument> {
  const document = await vscode.workspace.openTextDocument({ language: "yaml", content });
  await vscode.window.showTextDocument(document);
  return document;
}

export const run: () => Promise<void> = suite({
  "an export without owners says which values stay": async () => {
    await open("shop/values.yaml");
    await openUntitled(await kubectl("get service kubernetes -n default -o yaml"));
    await shows(statusItem, "");
    await vscode.commands.executeCommand("fieldOwnership.removeUnownedFields");
    await showsInWebView(".warning", "keeps clusterIP");
    await picture("export");
  },

  "a silent connection takes the tick away until the objects are read again": async () => {
    await open("shop/values.yaml");
    const connecting = vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await connecting;
    await shows(statusItem, "no change");
    await picture("before-silence");
    await setRelayFrozen(true);
    await kubectl("set image deployment/shop -n staging app=registry.example.com/hotfix/nginx:1.29");
    await shows(statusItem, "doesn't answer");
    await shows(lens, "doesn't answer");
    await picture("silence");
    await setRelayFrozen(false);
    const statuses = new Set<string>();
    await eventually("the conflict", async () => {
      const status = await statusBar();
      statuses.add(status);
      return status.includes("shop in staging: 1 apply conflict");
    });
    assert.deepEqual(
      [...statuses].filter((status) => /no change|unchanged/.test(status)),
      [],
    );
    await vscode.commands.executeCommand("workbench.actions.view.problems");
    await shows(".markers-panel .monaco-list-row", "nginx:1.29 (shop in staging)");
    await hides(lens, "doesn't answer");
    await picture("after-silence");
  },

  "a loss of data does not hide the conflict": async () => {
    await open("shop/values.yaml");
    const claimFile = workspaceFile("shop/templates/claim.yaml");
    const claim = await vscode.workspace.fs.readFile(claimFile);
    await vscode.workspace.fs.delete(claimFile);
    await vscode.commands.executeCommand("fieldOwnership.showChanges");
    await eventually("both in the status", async () => /1 apply conflict.*data loss/.test(await statusBar()));
    await picture("loss-and-conflict");
    await vscode.workspace.fs.writeFile(claimFile, claim);
  },

  "a fix edits an untitled tab": async () => {
    await kubectl("create configmap levels -n default --from-literal=level=debug --field-manager=operator");
    const header = "# field-manager: ci\napiVersion: v1\nkind: ConfigMap\n";
    const document = await openUntitled(
      `${header}metadata: {name: levels, namespace: default}\ndata:\n  level: info\n`,
    );
    await shows(lens, "Take theirs");
    await standsStill();
    await click(lens, "Take theirs");
    await eventually("the edit", async () => document.getText().includes("level: debug"));
    await picture("untitled");
  },

  "the path of Helm is set on the remote machine": async () => {
    const settings = vscode.workspace.getConfiguration("fieldOwnership");
    await settings.update("tools.helm", "/missing/helm", vscode.ConfigurationTarget.Global);
    await open("shop/values.yaml");
    await shows(lens, "Set its path");
    await standsStill();
    await click(lens, "Set its path");
    await shows(".settings-editor .setting-item-title", "Helm");
    if (vscode.env.remoteName !== undefined) await shows(".settings-tabs-widget .action-label.checked", "Remote");
    await picture("helm-setting");
  },
});
