/** From a repository that nothing configures to a true verdict, with one click per file. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import {
  agreeToConnect,
  expectEntry,
  hover,
  open,
  readFromDisk,
  replace,
  row,
  squiggles,
  statusItem,
  typeInMenu,
} from "./editor.ts";
import { click, picture, press, shows, type } from "./page.ts";
import { clickLens, lens } from "./preview.ts";
import { eventually, suite } from "./suite.ts";

/** The file's Deployment was scaled to `liveReplicas`. */
function findRelease(file: string, release: string, liveReplicas: number): () => Promise<void> {
  return async () => {
    const values = await open(file);
    await shows(lens, `These values match release ${release}`);
    await picture(`match-${liveReplicas}`);
    await clickLens("Use this");
    await hover(values, "replicas", "Compare");
    await eventually("the conflict", () => assert.deepEqual(squiggles(values), ["1: replicas"]));
    // The live value is in the squiggle's message, which a hover lacks if it opens before the squiggle is drawn.
    await shows(".editor-group-container.active .squiggly-error", "");
    await vscode.commands.executeCommand("editor.action.showHover");
    await shows(".monaco-hover", String(liveReplicas));
    await picture(`hover-${liveReplicas}`);
    await vscode.commands.executeCommand("workbench.action.closeAllEditors");
  };
}

export const run: () => Promise<void> = suite({
  "a values file of any name finds its release when it is the first file opened": async () => {
    const settings = vscode.workspace.getConfiguration("fieldOwnership");
    await settings.update("cluster.connect", "auto", vscode.ConfigurationTarget.Global);
    await open("vendors/mail.yaml");
    await shows(lens, "These values match release mail");
    await picture("values-file-first");
    await vscode.commands.executeCommand("workbench.action.closeAllEditors");
    await settings.update("cluster.connect", undefined, vscode.ConfigurationTarget.Global);
  },

  "a file without a namespace is found in the one that has it": async () => {
    const poll = await open("polls/poll.yaml");
    const connecting = vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await connecting;
    await shows(lens, "Found in namespace polls");
    await shows(statusItem, "not checked: choose the namespace");
    await hover(poll, "replicas", "Use polls");
    await picture("found-in-namespace");
    await clickLens("Use polls");
    await expectEntry("  namespace: polls\n");
    await eventually("the conflict", () => assert.deepEqual(squiggles(poll), ["6: replicas"]));
  },

  "a failure in another file does not hide that a values file is not checked": async () => {
    const other = await open("other/other.yaml");
    await replace(other, "replicas", "replica");
    await shows(statusItem, "apply will fail");
    await open("cache-values.yaml");
    await shows(statusItem, "not checked: choose the release");
    await shows(statusItem, "other files fail");
    await click(statusItem, "not checked");
    await shows(row, "Makefile deploys this");
    await picture("menu-of-proposals");
    await press("Escape");
    await replace(await open("other/other.yaml"), "replica:", "replicas:");
  },

  "a vendor's values file takes its release from the Makefile": async () => {
    const values = await open("cache-values.yaml");
    await shows(lens, "Makefile deploys this as release cache in default, from cache-1.0.0.tgz");
    await picture("makefile-deploys-this");
    await clickLens("Use this");
    await expectEntry("  chart: ./cache-1.0.0.tgz\n");
    await eventually("the conflict", () => assert.deepEqual(squiggles(values), ["1: replicas"]));
  },

  "a chart's only release gets the values file that it has stored": async () => {
    await open("shop/templates/app.yaml");
    await shows(lens, "This chart runs as release portal in default, with values-prod.yaml");
    await picture("values-of-only-release");
    await clickLens("Use this");
    await expectEntry("  values: shop/values-prod.yaml\n");
  },

  "a values file beside its chart finds its release": findRelease("values-live.yaml", "web-live in live, from web", 21),
  "so does that of a second release": findRelease("values-stage.yaml", "web-stage in stage, from web", 22),
  "layered values files use the release's chart": findRelease(
    "vendors/queue.yaml",
    "queue in default, with common",
    23,
  ),
  "a value that only the deploy sets is named": findRelease("vendors/mail.yaml", "mail in default, except for tag", 24),

  "a values file that no release has stored leads to the list of releases": async () => {
    await open("values-next.yaml");
    await clickLens("Not checked: choose the release");
    await shows(row, "web-stage");
    await picture("list-of-releases");
    await press("Escape");
  },

  "a pasted command is kept without its password": async () => {
    await open("wiki/values.yaml");
    await shows(lens, "Upgrade of docs (only release): no change");
    await click(statusItem, "no change");
    await typeInMenu("More");
    await typeInMenu("Paste the deploy command");
    await shows(".quick-input-widget", "How is this file deployed?");
    await type("helm upgrade docs wiki --set tag=5 --set admin.password=hunter2");
    await press("Enter");
    await expectEntry("  unknownValues: [admin.password]\n");
    assert.ok(!readFromDisk(".field-ownership.yaml").includes("hunter2"));
    await shows(statusItem, "no change");
  },
});
