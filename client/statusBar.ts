/** Shows the server's status for the active document in the status bar, or hides the item if there is none. A click opens its menu. */
import * as vscode from "vscode";
import type { LanguageClient } from "vscode-languageclient/node";
import { menuCommand, type Status, type StatusIcon, type StatusParams, statusNotification } from "../shared/messages.ts";
import { escapeUiText } from "./plainText.ts";

export function showStatus(client: LanguageClient): vscode.Disposable {
  const item = vscode.window.createStatusBarItem("fieldOwnership.status", vscode.StatusBarAlignment.Right, 100);
  item.name = "Field Ownership";
  item.command = menuCommand;

  const statuses = new Map<string, Status>();
  const update = (): void => {
    const uri = vscode.window.activeTextEditor?.document.uri;
    const status = uri && statuses.get(uri.toString());
    void vscode.commands.executeCommand("setContext", "fieldOwnership.canMove", status?.canMove === true);
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isManifest", status !== undefined);
    // Show the Explorer's migration command only once there is something to migrate.
    if (status?.canMove) void vscode.commands.executeCommand("setContext", "fieldOwnership.canMoveSome", true);
    if (status) show(item, status);
    else item.hide();
  };
  const receive = ({ uri, status }: StatusParams): void => {
    const key = client.protocol2CodeConverter.asUri(uri).toString();
    if (status) statuses.set(key, status);
    else statuses.delete(key);
    update();
  };
  return vscode.Disposable.from(
    item,
    client.onNotification(statusNotification, receive),
    vscode.window.onDidChangeActiveTextEditor(update),
    vscode.workspace.onDidCloseTextDocument(({ uri }) => statuses.delete(uri.toString())),
  );
}

function show(item: vscode.StatusBarItem, { icon, text, tooltip }: Status): void {
  item.text = `$(${icons[icon]}) ${escapeUiText(text)}`;
  item.tooltip = tooltip;
  item.accessibilityInformation = { label: escapeUiText(`Field Ownership: ${text.replace(" · ", ", ")}. ${tooltip}`), role: "button" };
  item.backgroundColor = icon === "question" ? new vscode.ThemeColor("statusBarItem.warningBackground") : undefined;
  item.show();
}

const icons: Readonly<Record<StatusIcon, string>> = {
  fails: "error",
  changes: "diff",
  unchanged: "check",
  question: "question",
  notConnected: "plug",
  unreachable: "debug-disconnect",
  information: "info",
};
