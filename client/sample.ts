/** "Open Sample": manifests with their saved live objects in a folder of their own, where everything can be tried without a cluster. */
import * as vscode from "vscode";

const walkthrough = "field-ownership.kubernetes-field-ownership#start";
const firstFile = "shop/storefront.yaml";
const firstField = "replicas";

export function registerSample({ extensionUri, globalStorageUri }: vscode.ExtensionContext): vscode.Disposable {
  const sample = vscode.Uri.joinPath(globalStorageUri, "sample");
  const isOpen = vscode.workspace.workspaceFolders?.[0]?.uri.fsPath === sample.fsPath;
  // A window that was just opened for the sample has no tabs yet.
  if (isOpen && vscode.window.tabGroups.all.every(({ tabs }) => tabs.length === 0)) void showFirstField(sample);
  return vscode.commands.registerCommand("fieldOwnership.openSample", async () => {
    if (isOpen) return showFirstField(sample);
    await vscode.workspace.fs.copy(vscode.Uri.joinPath(extensionUri, "examples"), sample, { overwrite: true });
    await vscode.commands.executeCommand("vscode.openFolder", sample, { forceNewWindow: vscode.workspace.workspaceFolders !== undefined });
  });
}

/** Opens the sample file on the left and the walkthrough on the right. */
async function showFirstField(sample: vscode.Uri): Promise<void> {
  const document = await vscode.workspace.openTextDocument(vscode.Uri.joinPath(sample, firstFile));
  const position = document.positionAt(document.getText().indexOf(firstField));
  await vscode.window.showTextDocument(document, {
    viewColumn: vscode.ViewColumn.One,
    preview: false,
    selection: new vscode.Range(position, position),
  });
  await vscode.commands.executeCommand("workbench.action.openWalkthrough", { category: walkthrough, step: "why" }, true);
}
