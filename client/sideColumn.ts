import * as vscode from "vscode";

/** The editor group beside the active one. `ViewColumn.Beside` would add a third group to the right of the second. */
export function findSideColumn(): vscode.ViewColumn {
  const { all, activeTabGroup } = vscode.window.tabGroups;
  const { viewColumn } = activeTabGroup;
  return viewColumn > vscode.ViewColumn.One && viewColumn === all.length ? viewColumn - 1 : vscode.ViewColumn.Beside;
}
