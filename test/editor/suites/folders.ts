import assert from "node:assert/strict";
import * as vscode from "vscode";
import { appliedAs, open, workspaceFile, writeFile } from "./editor.ts";
import { suite } from "./suite.ts";

const inOther = "../b/shop/storefront.yaml";

export const run: () => Promise<void> = suite({
  "each folder of a workspace has its own settings": async () => {
    await open("shop/storefront.yaml");
    await appliedAs("team-a");
    await open(inOther);
    await appliedAs("team-b");
  },

  "a changed folder setting affects only that folder's files": async () => {
    const settings = vscode.workspace.getConfiguration("fieldOwnership", workspaceFile(inOther));
    await settings.update("apply.manager", "team-c", vscode.ConfigurationTarget.WorkspaceFolder);
    await open(inOther);
    await appliedAs("team-c");
    await open("shop/storefront.yaml");
    await appliedAs("team-a");
  },

  "a folder's .field-ownership.yaml applies to that folder": async () => {
    await writeFile("../b/.field-ownership.yaml", "paths:\n- path: shop/\n  manager: team-path\n");
    await open(inOther);
    await appliedAs("team-path");
    await open("shop/storefront.yaml");
    await appliedAs("team-a");
  },

  "a workspace cannot set when clusters are contacted": async () => {
    const settings = vscode.workspace.getConfiguration("fieldOwnership");
    await assert.rejects(async () => settings.update("cluster.connect", "auto", vscode.ConfigurationTarget.Workspace));
  },
});
