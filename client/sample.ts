/**
 * The "Open Sample" command: opens a folder of example manifests and saved live objects, for trying the extension
 * without a cluster.
 */
import * as vscode from "vscode";
import { completeWalkthroughStep } from "./walkthrough.ts";

const walkthroughId = "field-ownership.kubernetes-field-ownership#start";
const initialSampleFile = "shop/storefront.yaml";
const initialCursorField = "replicas";

export function registerSample({ extensionUri, globalStorageUri }: vscode.ExtensionContext): vscode.Disposable {
  // Convert the storage URI to a `file:` URI. In a local window its scheme is `vscode-userdata`, so the folder would
  // open as a virtual workspace, where this extension is disabled.
  const sampleFolder = vscode.Uri.file(vscode.Uri.joinPath(globalStorageUri, "sample").fsPath);
  const isSampleOpen = vscode.workspace.workspaceFolders?.[0]?.uri.fsPath === sampleFolder.fsPath;
  // A window that was just opened for the sample has no tabs yet.
  const isNewWindow = isSampleOpen && vscode.window.tabGroups.all.every(({ tabs }) => tabs.length === 0);
  const firstShowing = isNewWindow ? showSampleFile(sampleFolder) : undefined;
  return vscode.commands.registerCommand("fieldOwnership.openSample", async () => {
    // Wait for the sample to open at startup: opening it twice at once can put the walkthrough over the file.
    await Promise.allSettled([firstShowing]);
    if (isSampleOpen) return showSampleFile(sampleFolder);
    await vscode.workspace.fs.copy(vscode.Uri.joinPath(extensionUri, "examples"), sampleFolder, { overwrite: true });
    const forceNewWindow = vscode.workspace.workspaceFolders !== undefined;
    if (!forceNewWindow) await closeActiveWalkthrough();
    await vscode.commands.executeCommand("vscode.openFolder", sampleFolder, { forceNewWindow });
  });
}

/**
 * VS Code carries the active walkthrough of an empty window into the next one, and opens it there once it is idle. That
 * may be after the sample, which it would then cover. A walkthrough's tab has no `input`.
 */
async function closeActiveWalkthrough(): Promise<void> {
  const { activeTab } = vscode.window.tabGroups.activeTabGroup;
  if (activeTab !== undefined && activeTab.input === undefined) await vscode.window.tabGroups.close(activeTab);
}

/** Opens the sample file on the left and the walkthrough on the right. The file gets the room that its lenses need. */
async function showSampleFile(sampleFolder: vscode.Uri): Promise<void> {
  const document = await vscode.workspace.openTextDocument(vscode.Uri.joinPath(sampleFolder, initialSampleFile));
  const position = document.positionAt(document.getText().indexOf(initialCursorField));
  await vscode.window.showTextDocument(document, {
    viewColumn: vscode.ViewColumn.One,
    preview: false,
    selection: new vscode.Range(position, position),
  });
  await vscode.commands.executeCommand(
    "workbench.action.openWalkthrough",
    { category: walkthroughId, step: "why" },
    true,
  );
  // The walkthrough hears of a context key only if it is set after the walkthrough has loaded.
  completeWalkthroughStep("sample");
  await vscode.commands.executeCommand("workbench.action.closeSidebar");
  await vscode.commands.executeCommand("vscode.setEditorLayout", {
    orientation: 0,
    groups: [{ size: 0.62 }, { size: 0.38 }],
  });
}
