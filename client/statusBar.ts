/**
 * Shows the server's status for the active document in the status bar, or hides the item if the document has no status.
 * While the review panel or Compare has the focus, the item shows the status of their file. Clicking the item opens
 * the steps that are left, or else the status menu.
 */

import * as vscode from "vscode";
import type { LanguageClient } from "vscode-languageclient/node";
import {
  type DocumentPositionParams,
  type StatusBarParams,
  type StatusBarState,
  type StatusIcon,
  showStatusMenuCommand,
  statusNotification,
} from "../shared/messages.ts";
import { fitStatus, fitWords, maxLineLength } from "../shared/protocol/fitText.ts";
import { type ReviewScope, reviewCommand, stepsFocus } from "../shared/protocol/review.ts";
import { changesStatusUri, showChangesCommand } from "../shared/protocol/units.ts";
import { findComparedUri } from "./comparison.ts";
import { escapeUiText } from "./plainText.ts";

export function registerStatusBarItem(
  client: LanguageClient,
  onReviewFocus: vscode.Event<string | undefined>,
): vscode.Disposable {
  const item = vscode.window.createStatusBarItem("fieldOwnership.status", vscode.StatusBarAlignment.Right, 100);
  item.name = "Field Ownership";

  const statusByUri = new Map<string, StatusBarState>();
  const toKey = (uri: string): string => client.protocol2CodeConverter.asUri(uri).toString();
  let reviewedUri: string | undefined;
  const updateStatusItem = (): void => {
    const activeUri = vscode.window.activeTextEditor?.document.uri;
    const sourceUri = reviewedUri ?? (activeUri && findComparedUri(activeUri));
    const key = sourceUri === undefined ? activeUri?.toString() : toKey(sourceUri);
    const status = key === undefined ? undefined : statusByUri.get(key);
    void vscode.commands.executeCommand("setContext", "fieldOwnership.canMove", status?.canMove === true);
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isManifest", status !== undefined);
    // Show the Explorer's migration command only once there is something to migrate.
    if (status?.canMove) void vscode.commands.executeCommand("setContext", "fieldOwnership.canMoveSome", true);
    // If the user's Git changes cause a failure or data loss, say so whichever file is active, unless that file's own
    // status is a failure or data loss too, or is still being checked.
    const changesStatus = ["dataLoss", "fails", "checking"].includes(status?.icon ?? "")
      ? undefined
      : statusByUri.get(changesStatusUri);
    const [first, second] =
      changesStatus?.icon === "dataLoss" || status === undefined ? [changesStatus, status] : [status, changesStatus];
    const opensChanges = first !== undefined && first === changesStatus && !status?.needsChoice;
    item.command = opensChanges ? showChangesCommand : (toStepsCommand(key, status) ?? toMenuCommand(sourceUri));
    if (first) renderStatus(item, first, second);
    else item.hide();
  };
  const onStatusNotification = ({ uri, status }: StatusBarParams): void => {
    const key = toKey(uri);
    if (status) statusByUri.set(key, status);
    else statusByUri.delete(key);
    updateStatusItem();
  };
  return vscode.Disposable.from(
    item,
    client.onNotification(statusNotification, onStatusNotification),
    vscode.window.onDidChangeActiveTextEditor(updateStatusItem),
    onReviewFocus((uri) => {
      reviewedUri = uri;
      updateStatusItem();
    }),
    vscode.workspace.onDidCloseTextDocument(({ uri }) => statusByUri.delete(uri.toString())),
  );
}

function toStepsCommand(uri: string | undefined, status: StatusBarState | undefined): vscode.Command | undefined {
  if (uri === undefined || status?.unitWithSteps === undefined) return undefined;
  const scope: ReviewScope = { uri, unit: status.unitWithSteps, focus: stepsFocus };
  return { title: "Show the Steps", command: reviewCommand, arguments: [scope] };
}

/**
 * Returns the command that opens the status menu. The menu normally finds its file from the cursor. The review panel
 * has no cursor, so the reviewed file is passed as an argument.
 */
function toMenuCommand(reviewedUri: string | undefined): vscode.Command | string {
  if (reviewedUri === undefined) return showStatusMenuCommand;
  const location: DocumentPositionParams = { uri: reviewedUri, position: { line: 0, character: 0 } };
  return { title: "Show Menu", command: showStatusMenuCommand, arguments: [location] };
}

const maxSecondLength = 26;

/** `second` is a failure of other files after the active file's status, or that status after a loss of data. */
function renderStatus(item: vscode.StatusBarItem, first: StatusBarState, second: StatusBarState | undefined): void {
  const { icon } = first;
  const isFailureElsewhere = second?.icon === "fails";
  const remark =
    second && (isFailureElsewhere ? "other files fail" : `this file: ${fitWords(second.text, maxSecondLength)}`);
  const fitted = fitStatus(first, maxLineLength - (remark === undefined ? 0 : ` · ${remark}`.length));
  const tooltip = isFailureElsewhere ? `${fitted.tooltip}\nThe Changes view has more: ${second.text}` : fitted.tooltip;
  const remarkIcon = isFailureElsewhere ? `$(${codiconByStatus.fails}) ` : "";
  const suffix = remark === undefined ? "" : ` · ${remarkIcon}${escapeUiText(remark)}`;
  item.text = `$(${codiconByStatus[icon]}) ${escapeUiText(fitted.text)}${suffix}`;
  item.tooltip = tooltip;
  const spokenText = [first.text.replace(" · ", ", "), remark].filter(Boolean).join(", ");
  item.accessibilityInformation = { label: escapeUiText(`Field Ownership: ${spokenText}. ${tooltip}`), role: "button" };
  item.backgroundColor =
    icon === "question" || icon === "dataLoss" ? new vscode.ThemeColor("statusBarItem.warningBackground") : undefined;
  item.show();
}

const codiconByStatus: Readonly<Record<StatusIcon, string>> = {
  dataLoss: "warning",
  fails: "error",
  checking: "loading~spin",
  changes: "diff",
  unchanged: "check",
  question: "question",
  notConnected: "plug",
  unreachable: "debug-disconnect",
  information: "info",
};
