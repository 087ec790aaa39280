/** The first minutes with the extension. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { extensionId, open, openHover, row, settle, squiggles } from "./editor.ts";
import { brokenPictures, click, cutOffLenses, picture, shows, webViewText } from "./page.ts";
import { lens, showsDecoration, showsInPreview } from "./preview.ts";
import { eventually, suite } from "./suite.ts";

const conflicts = ["11: replicas", "23: tolerations", "30: image", "33: value"];

const toast = ".notifications-toasts .notification-list-item";

/** The sample opens as a folder, in which this suite is started again. */
async function openSample(): Promise<void> {
  void vscode.commands.executeCommand("fieldOwnership.previewApply");
  await shows(`${toast} .monaco-button`, "Open Sample");
  await vscode.commands.executeCommand("notifications.clearAll");
  await vscode.commands.executeCommand("workbench.action.openWalkthrough", `${extensionId}#start`);
  await shows(".gettingStartedContainer", "Will my apply work?");
  await picture("walkthrough");
  await click(".gettingStartedContainer .monaco-button", "Open Sample");
  await eventually("another window, which ends this one", () => false);
}

const activeFile = (): string | undefined => vscode.window.activeTextEditor?.document.uri.path.split("/").at(-1);

const tests = suite({
  "the sample opens at its first conflict, with the walkthrough beside it": async () => {
    await vscode.commands.executeCommand("fieldOwnership.openSample");
    await eventually("the file", () => assert.equal(activeFile(), "storefront.yaml"));
    await shows(".gettingStartedContainer", "See why the apply will fail");
    const document = vscode.window.activeTextEditor?.document;
    assert.ok(document);
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    await picture("sample");
  },

  "no lens of the sample is cut off beside the walkthrough": async () => {
    await vscode.commands.executeCommand("fieldOwnership.openSample");
    await shows(".gettingStartedContainer", "See why the apply will fail");
    for (const name of ["storefront", "network-policy", "order-webhook", "settings"]) {
      const document = await open(`shop/${name}.yaml`, vscode.ViewColumn.One);
      const lenses = await eventually("its verdict", async () => {
        const found = await vscode.commands.executeCommand<vscode.CodeLens[]>(
          "vscode.executeCodeLensProvider",
          document.uri,
        );
        return found.some(({ command }) => /Apply w|Conflict with/.test(command?.title ?? "")) && found;
      });
      for (const [line, { command }] of new Map(lenses.map((each) => [each.range.start.line, each]))) {
        await vscode.commands.executeCommand("revealLine", { lineNumber: line, at: "center" });
        await shows(lens, command?.title.replace(/^\$\(\w+\) /, "").replace("…", "") ?? "");
        await settle(document);
        assert.deepEqual(await cutOffLenses(), []);
      }
    }
  },

  "a lens that is wider than its editor is noticed": async () => {
    await vscode.commands.executeCommand("fieldOwnership.openSample");
    await shows(lens, "Conflict with the HPA");
    await vscode.commands.executeCommand("vscode.setEditorLayout", {
      orientation: 0,
      groups: [{ size: 0.25 }, { size: 0.75 }],
    });
    await eventually("the cut", async () => assert.match((await cutOffLenses()).join(), /HPA/));
  },

  "Open Sample is in the Command Palette while a manifest is open": async () => {
    await open("shop/storefront.yaml");
    await shows(lens, "Conflict with");
    await vscode.commands.executeCommand("workbench.action.quickOpen", ">Field Ownership: Open");
    await shows(row, "Open Sample");
  },

  "the walkthrough's buttons show the owners and the preview of the sample": async () => {
    await vscode.commands.executeCommand("fieldOwnership.openSample");
    await click(".gettingStartedContainer .step-title", "See who owns each line");
    await click(".gettingStartedContainer .monaco-button", "Toggle Field Owners");
    await showsDecoration(/▎the HPA/);
    await vscode.commands.executeCommand("fieldOwnership.toggleOwners");
    await click(".gettingStartedContainer .step-title", "Preview the apply");
    await click(".gettingStartedContainer .monaco-button", "Preview Apply");
    await showsInPreview("Apply will fail");
    await picture("walkthrough-preview");
  },

  "the walkthrough's last button connects the manifest beside it": async () => {
    await vscode.commands.executeCommand("fieldOwnership.openSample");
    await click(".gettingStartedContainer .step-title", "Connect to your cluster");
    await click(".gettingStartedContainer .monaco-button", "Connect to Cluster");
    await shows(toast, "Cannot connect: ");
    await picture("connect-from-walkthrough");
    await vscode.commands.executeCommand("notifications.clearAll");
  },

  "the page of a rule opens rendered": async () => {
    await vscode.commands.executeCommand("fieldOwnership.openSample");
    const document = await eventually("the file", () => vscode.window.activeTextEditor?.document ?? false);
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    await openHover(document, "replicas:", "kube-controller-manager", "apply-conflict");
    await eventually("the page", () => {
      const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
      assert.ok(input instanceof vscode.TabInputCustom);
      assert.match(
        `${input.viewType} ${input.uri.path}`,
        /^vscode\.markdown\.preview\.editor .*\/docs\/rules\/apply-conflict\.md$/,
      );
    });
    await eventually("its text", async () =>
      assert.match(await webViewText(), /What to do: run kubectl ownership resolve/),
    );
    await picture("rule");
  },

  "the extension's page has an icon and no broken images": async () => {
    await vscode.commands.executeCommand("extension.open", extensionId);
    await eventually("its text", async () => assert.match(await webViewText(), /Connect to my cluster in 30 seconds/));
    assert.deepEqual(await brokenPictures(), []);
    await picture("extension");
  },
});

export async function run(): Promise<void> {
  if (vscode.workspace.workspaceFolders === undefined) return openSample();
  // The new window opens the sample by itself, which must be over before a test closes it.
  await shows(".gettingStartedContainer", "See why the apply will fail");
  // The command waits for that opening, which ends by setting the layout.
  await vscode.commands.executeCommand("fieldOwnership.openSample");
  await tests();
}
