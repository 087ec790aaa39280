/**
 * Escapes text for VS Code's UI, which renders `$(name)` as an icon and, in notifications, `[text](command:…)` as a
 * link that runs any command. Our messages quote untrusted text, so all of them must pass through here.
 */
import * as vscode from "vscode";

/** Inserts zero-width spaces so that VS Code doesn't interpret icon or link syntax. */
export function escapeUiText(text: string): string {
  return text.replace(/(?<=[$\]])\(/g, "\u200b(");
}

/** Shows a notification and returns whether its button was clicked. */
export async function notify(
  text: string,
  { button, isWarning = false }: { button?: string; isWarning?: boolean } = {},
): Promise<boolean> {
  const showMessage = isWarning ? vscode.window.showWarningMessage : vscode.window.showInformationMessage;
  return (await showMessage(escapeUiText(text), ...(button === undefined ? [] : [button]))) !== undefined;
}

/** Tells the user that a command needs an open manifest, and offers the sample. */
export async function promptToOpenManifest(): Promise<void> {
  if (await notify("Open a manifest first.", { button: "Open Sample" }))
    await vscode.commands.executeCommand("fieldOwnership.openSample");
}

export const manageTrustCommand = "workbench.trust.manage";

/** Says why a command needs a trusted workspace, and offers to trust it. Returns whether the user took the offer. */
export async function promptToTrust(reason: string): Promise<boolean> {
  const wasClicked = await notify(reason, { button: "Manage Workspace Trust" });
  if (wasClicked) await vscode.commands.executeCommand(manageTrustCommand);
  return wasClicked;
}

/** Shows a problem, with a button that opens the settings that start with `fieldOwnership.` and this prefix. */
export async function promptToOpenSettings(problem: string, prefix: string): Promise<void> {
  if (await notify(problem, { button: "Open Settings" }))
    await vscode.commands.executeCommand("workbench.action.openSettings", `fieldOwnership.${prefix}`);
}

/**
 * A trace channel that logs only message names. A workspace setting could otherwise make the language client log whole
 * messages, including Secret values.
 */
export function createRedactedTraceChannel(log: vscode.LogOutputChannel): vscode.LogOutputChannel {
  return { ...log, trace: (message) => log.trace(message.split(/[\n{]/, 1)[0] ?? "") };
}

/** Shows a modal confirmation dialog. */
export async function confirm(question: string, detail: string, button: string): Promise<boolean> {
  const options = { modal: true, detail: escapeUiText(detail) };
  return (await vscode.window.showInformationMessage(escapeUiText(question), options, button)) === button;
}
