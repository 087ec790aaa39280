/** From a chart that nothing configures to the verdict of each release, by mouse. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { conflictReviewSteps } from "./conflictReview.ts";
import { contestedFieldSteps } from "./contestedFields.ts";
import { agreeToConnect, chooseInMenu, expectEntry, open, squiggles, statusItem, workspaceFile } from "./editor.ts";
import { firstFixSteps } from "./firstFixes.ts";
import { leaveToOwnerSteps } from "./leaveToOwner.ts";
import { picture, shows, textsOf } from "./page.ts";
import { lens, openPreview, showsInPreview } from "./preview.ts";
import { eventually, suite } from "./suite.ts";

const unconfigured = "not checked: choose a Helm release";

export const run: () => Promise<void> = suite({
  "values.yaml has a status before any setup, and connecting finds the only release": async () => {
    await open("blog/values.yaml");
    await shows(statusItem, unconfigured);
    await shows(lens, "Not checked: choose the release");
    const connecting = vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await connecting;
    await shows(lens, "Upgrade of news (only release): no change");
    await picture("only-release");
    await assert.rejects(async () => vscode.workspace.fs.stat(workspaceFile(".field-ownership.yaml")));
  },

  "each values file gets its own release, and the chart has a lens for the one that fails": async () => {
    for (const stage of ["prod", "dev"]) {
      await open(`shop/values-${stage}.yaml`);
      await chooseInMenu("not checked: choose the release", "choose the Helm release", `namespace ${stage}`);
      await expectEntry(`  namespace: ${stage}\n  values: shop/values-${stage}.yaml\n`);
    }
    await shows(statusItem, "no change");
    const prod = await open("shop/values-prod.yaml");
    await eventually("the conflict", () => assert.deepEqual(squiggles(prod), ["1: replicas"]));
    await open("shop/Chart.yaml");
    await shows(lens, "Upgrade of shop in prod will fail: 1 conflict");
    await picture("releases");
    await openPreview("Upgrade of shop in prod", "will fail");
  },

  "the preview of a first install creates the chart's CRDs and their objects": async () => {
    await open("lights/Chart.yaml");
    await shows(statusItem, "lights: 2 to create");
    await shows(lens, "Install of lights: 2 to create");
    await picture("first-install-status");
    await openPreview("Install of lights: 2 to create", "lights: 2 to create");
    for (const name of ["lamps.example.org", "desk"]) await showsInPreview(`name: ${name}`);
    await eventually("two absent objects", async () =>
      assert.equal(
        (await textsOf(".editor.original .view-line:visible")).filter((line) => /Does\snot\sexist/.test(line)).length,
        2,
      ),
    );
    await picture("first-install");
  },

  "a lone values file takes its chart from the release that is chosen": async () => {
    await open("news-values.yaml");
    await chooseInMenu(unconfigured, "Release", "news");
    await expectEntry("  release: news\n  namespace: default\n  values: news-values.yaml\n");
    await shows(lens, "1 to update");
  },

  ...leaveToOwnerSteps,
  ...firstFixSteps,
  ...contestedFieldSteps,
  ...conflictReviewSteps,
});
