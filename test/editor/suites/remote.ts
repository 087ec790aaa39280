import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { open, row, squiggles } from "./editor.ts";
import { click, picture, press, shows } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const settings = (): vscode.WorkspaceConfiguration => vscode.workspace.getConfiguration("fieldOwnership");

export const run: () => Promise<void> = suite({
  "a remote chart is checked with the configured helm once the user allows its host": async () => {
    const document = await open("shop/values.yaml");
    await vscode.commands.executeCommand("notifications.showList");
    await shows(".notification-list-item", "from 127.0.0.1:");
    await picture("fetch-consent");
    await settings().update("tools.helm", env.EDITOR_TEST_HELM, vscode.ConfigurationTarget.Global);
    await click(".notification-list-item .monaco-button", "Allow");
    await eventually("the conflict at the value", () => assert.match(squiggles(document).join(), /^2: /));
    assert.match(String(settings().get("fetch.allowedHosts")), /^127\.0\.0\.1:\d+$/);
  },

  "the consent can be revoked": async () => {
    const revoked = vscode.commands.executeCommand("fieldOwnership.revokeFetching");
    await shows(row, "127.0.0.1:");
    await press("Enter");
    await revoked;
    assert.deepEqual(settings().get("fetch.allowedHosts"), []);
    await settings().update("tools.helm", undefined, vscode.ConfigurationTarget.Global);
  },
});
