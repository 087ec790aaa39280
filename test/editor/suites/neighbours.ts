/** Beside other extensions, in Git's diffs and in files that must not be changed. */
import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { LanguageClient, TransportKind } from "vscode-languageclient/node";
import { remove } from "../../support/intentLabels.ts";
import { applyFix, findings, hoverNow, open, openHover, placeOf, squiggles } from "./editor.ts";
import { picture, shows, statusBar } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const conflicts = ["11: replicas", "23: tolerations", "30: image", "33: value"];

/** As redhat.vscode-yaml starts it. */
const yaml = new LanguageClient(
  "yaml",
  "YAML Support",
  { module: env.EDITOR_TEST_YAML_SERVER ?? "", transport: TransportKind.ipc },
  { documentSelector: [{ language: "yaml" }] },
);

const sources = (document: vscode.TextDocument): (string | undefined)[] =>
  vscode.languages.getDiagnostics(document.uri).map(({ source }) => source);

export const run: () => Promise<void> = suite({
  "diagnostics and fixes work alongside the YAML extension": async () => {
    await yaml.start();
    const document = await open("shop/storefront.yaml");
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, placeOf(document, "  replicas:"), "  paused: *nowhere\n");
    await vscode.workspace.applyEdit(edit);
    await eventually("a word of both", () =>
      assert.deepEqual(new Set(sources(document)), new Set(["field-ownership", "YAML"])),
    );
    await vscode.commands.executeCommand("undo");
    await eventually("ours alone", () => assert.deepEqual(new Set(sources(document)), new Set(["field-ownership"])));
    await applyFix(document, "replicas:", "Remove replicas");
    await eventually("one conflict less", () => assert.equal(findings(document).length, conflicts.length - 1));
    await vscode.commands.executeCommand("workbench.action.files.revert");
    await yaml.stop();
  },

  "in a Git diff only the new side has findings": async () => {
    const file = await open("shop/storefront.yaml");
    await vscode.extensions.getExtension("vscode.git")?.activate();
    await eventually("Git's diff", async () => {
      await vscode.commands.executeCommand("git.openChange", file.uri);
      return vscode.window.tabGroups.activeTabGroup.activeTab?.input instanceof vscode.TabInputTextDiff;
    });
    await eventually("the conflicts", () => assert.deepEqual(squiggles(file), conflicts));
    const old = await eventually(
      "the old side",
      () => vscode.workspace.textDocuments.find(({ uri }) => uri.scheme === "git") ?? false,
    );
    assert.equal(old.languageId, "yaml");
    const lenses = await vscode.commands.executeCommand<readonly vscode.CodeLens[]>(
      "vscode.executeCodeLensProvider",
      old.uri,
    );
    assert.deepEqual([findings(old), lenses, await hoverNow(old, "replicas:")], [[], [], ""]);
    await picture("diff");
  },

  "in a read-only file a link in the hover changes nothing, and says why": async () => {
    const files = vscode.workspace.getConfiguration("files");
    await files.update("readonlyInclude", { "shop/**": true }, vscode.ConfigurationTarget.Workspace);
    const document = await open("shop/storefront.yaml");
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    const before = document.getText();
    await openHover(document, "replicas:", "kube-controller-manager", remove);
    await shows(".notifications-toasts .notification-list-item", "read-only");
    await picture("read-only");
    assert.equal(document.getText(), before);
    assert.notEqual(await statusBar(), "");
  },
});
