import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { takeTheirs } from "../../support/intentLabels.ts";
import {
  chooseInMenu,
  chooseQuickFix,
  open,
  putCaret,
  row,
  settle,
  squiggles,
  statusItem,
  workspaceFile,
} from "./editor.ts";
import { click, hides, hoverOver, picture, press, shows, textsOf } from "./page.ts";
import { lens } from "./preview.ts";
import { eventually, suite } from "./suite.ts";

const settings = (): vscode.WorkspaceConfiguration => vscode.workspace.getConfiguration("fieldOwnership");

/** Opens the hover at a squiggle. The version line does not show which field is meant, so the finding must name it. */
async function showsFinding(document: vscode.TextDocument, text: string, field: string): Promise<void> {
  await shows(".editor-instance :is(.squiggly-error, .squiggly-warning)", "");
  putCaret(document, text);
  await settle(document);
  await vscode.commands.executeCommand("editor.action.showHover", { focus: "noAutoFocus" });
  await shows(".monaco-hover .marker", field);
}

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

  "a conflict that the remote chart alone decides is at the dependency's version": async () => {
    await vscode.commands.executeCommand("notifications.hideList");
    const document = await open("store/Chart.yaml");
    await eventually("the conflict", () => assert.deepEqual(squiggles(document), ["7: version"]));
    await showsFinding(document, "version: 1.0.0", "data.mode of ConfigMap store");
    await picture("remote-chart-version");
  },

  "a finding that the remote chart alone decides is at the HelmRelease's version": async () => {
    const document = await open("flux/sessions.yaml");
    await eventually("the finding", () => assert.deepEqual(squiggles(document), ["8: 1.0.0"]));
    await shows(lens, "Upgrade of sessions");
    await showsFinding(document, "1.0.0", "data.mode of ConfigMap sessions");
    await shows(".monaco-hover", "ConfigMap sessions: Apply would change");
    await picture("remote-release-version");
  },

  "the quick fix for a default of a helmCharts entry adds an override": async () => {
    const document = await open("search/kustomization.yaml");
    await eventually("the conflict", () => assert.deepEqual(squiggles(document), ["4: 1.0.0"]));
    await showsFinding(document, "1.0.0", "size");
    await picture("helm-charts-conflict");
    await press("Escape");
    await chooseQuickFix(document, "1.0.0", takeTheirs, "helm-charts-fixes");
    await eventually("the override", () => assert.match(document.getText(), /^ {4}valuesInline:\n {6}size: other\n/m));
    await eventually("one lens", async () =>
      assert.deepEqual(await textsOf(lens), ["Preview search: no change · not saved"]),
    );
    assert.deepEqual(squiggles(document), []);
    await picture("helm-charts-fixed");
  },

  "the status item says that a file is too large to index, until it is gone": async () => {
    await open("search/kustomization.yaml");
    await shows(statusItem, "search: 1 apply conflict");
    const largeFile = workspaceFile("flux/kustomization.yaml");
    await vscode.workspace.fs.writeFile(largeFile, new TextEncoder().encode("# padding\n".repeat(200_000)));
    await shows(statusItem, "1 not checked");
    await hoverOver(statusItem, "1 not checked");
    await shows(".monaco-hover", "overlays may be missing");
    await shows(".monaco-hover", "too large to index");
    await picture("not-indexed");
    await vscode.workspace.fs.delete(largeFile);
    await hides(statusItem, "1 not checked");
  },

  "the menu says why an overlay cannot be saved for a file outside the workspace": async () => {
    await open("../aside/base/settings.yaml");
    await chooseInMenu("choose an overlay", "Part of", "prod");
    await shows(".notification-toast", "Not saved: this file is outside the workspace");
    await vscode.commands.executeCommand("notifications.clearAll");
  },

  "the consent can be revoked": async () => {
    const revoked = vscode.commands.executeCommand("fieldOwnership.revokeFetching");
    await shows(row, "127.0.0.1:");
    await press("Enter");
    await revoked;
    assert.deepEqual(settings().get("fetch.allowedHosts"), []);
  },

  "a host that is needed and not allowed stays in the menu": async () => {
    await open("flux/sessions.yaml");
    await click(statusItem, "");
    await shows(row, "Allow fetching…");
    await picture("fetch-in-menu");
    await click(row, "Allow fetching…");
    await shows(row, "not allowed yet");
    await picture("fetch-hosts");
    await press("Enter");
    await eventually("the host", () =>
      assert.match(String(settings().get("fetch.allowedHosts")), /^127\.0\.0\.1:\d+$/),
    );
    await settings().update("tools.helm", undefined, vscode.ConfigurationTarget.Global);
  },
});
