/** How the nodes of the Changes view look, and what a click on each does. */
import * as vscode from "vscode";
import type { OwnershipTreeNode } from "../../shared/protocol/units.ts";
import type { ManagerColorLookup } from "../owners/colors.ts";
import { escapeUiText } from "../plainText.ts";

export const revealNodeCommand = "fieldOwnership.revealNode";
export const runNodeCommand = "fieldOwnership.runNode";

const outcomeIcons: Readonly<
  Record<NonNullable<OwnershipTreeNode["outcome"]>, readonly [icon: string, color: string]>
> = {
  fail: ["error", "list.errorForeground"],
  delete: ["trash", "list.warningForeground"],
  replace: ["replace", "list.warningForeground"],
  update: ["diff-modified", "charts.blue"],
  create: ["diff-added", "charts.green"],
  notChecked: ["question", "descriptionForeground"],
  outOfScope: ["circle-slash", "descriptionForeground"],
  unchanged: ["check", "descriptionForeground"],
};

const noteIcons: Readonly<Record<NonNullable<OwnershipTreeNode["icon"]>, readonly [icon: string, color: string]>> = {
  warning: ["warning", "list.warningForeground"],
  checking: ["loading~spin", "descriptionForeground"],
  connect: ["plug", "textLink.foreground"],
  files: ["files", "descriptionForeground"],
  old: ["history", "descriptionForeground"],
  run: ["play", "textLink.foreground"],
};

export function toTreeItem(node: OwnershipTreeNode, getColor: ManagerColorLookup): vscode.TreeItem {
  const { id, kind, label, description, tooltip, source, livePath, runs } = node;
  return {
    id,
    // A tree item can dim only its description, so a field that exists only in the live object puts its label there.
    label: livePath === undefined ? escapeUiText(label) : "",
    description: escapeUiText(livePath === undefined ? description : `${label} · ${description}`),
    tooltip: escapeUiText(tooltip ?? [label, description].filter(Boolean).join(": ")),
    accessibilityInformation: { label: escapeUiText(`${label}, ${description}`) },
    contextValue: kind,
    iconPath: chooseIcon(node, getColor),
    collapsibleState: chooseCollapsibleState(node),
    ...((runs ?? source ?? livePath) && {
      command: { title: "Open", command: runs ? runNodeCommand : revealNodeCommand, arguments: [node] },
    }),
  };
}

function chooseIcon(
  { kind, outcome, icon, label, isOwn, livePath }: OwnershipTreeNode,
  getColor: ManagerColorLookup,
): vscode.ThemeIcon {
  const look = outcome === undefined ? icon && noteIcons[icon] : outcomeIcons[outcome];
  if (look !== undefined) return new vscode.ThemeIcon(look[0], new vscode.ThemeColor(look[1]));
  if (kind === "manager") return new vscode.ThemeIcon("circle-filled", getColor(isOwn ? undefined : label));
  if (livePath !== undefined) return new vscode.ThemeIcon("cloud", new vscode.ThemeColor("disabledForeground"));
  return new vscode.ThemeIcon(kind === "field" ? "symbol-field" : "info");
}

function chooseCollapsibleState({
  kind,
  outcome,
  children = [],
  isLive,
  isExpanded,
}: OwnershipTreeNode): vscode.TreeItemCollapsibleState {
  if (isExpanded !== undefined)
    return isExpanded ? vscode.TreeItemCollapsibleState.Expanded : vscode.TreeItemCollapsibleState.Collapsed;
  if (children.length === 0 && !isLive) return vscode.TreeItemCollapsibleState.None;
  return kind === "unit" && outcome !== "unchanged"
    ? vscode.TreeItemCollapsibleState.Expanded
    : vscode.TreeItemCollapsibleState.Collapsed;
}
