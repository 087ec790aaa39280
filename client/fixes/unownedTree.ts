/** The rows of the list below the diff. Fields that need a decision come first; what the server sets is folded into two groups. */
import * as vscode from "vscode";
import type { UnownedRow } from "../../shared/protocol/fixes.ts";
import { escapeUiText } from "../plainText.ts";

export interface FieldItem extends vscode.TreeItem {
  /** The fields that its checkbox stands for. */
  readonly fieldIds: readonly string[];
  readonly children: readonly FieldItem[];
}

const groups = [
  { cause: "serverSet", label: "Server-set metadata and status" },
  { cause: "default", label: "Defaults that the server fills in again" },
] as const;

export function buildItems(fields: readonly UnownedRow[]): readonly FieldItem[] {
  const hasSeveralObjects = new Set(fields.map(({ object }) => object)).size > 1;
  const toItem = (field: UnownedRow): FieldItem => {
    const description = escapeUiText([hasSeveralObjects ? field.object : "", field.reason].filter(Boolean).join(" · "));
    const label = escapeUiText(field.name);
    const control = field.state === "locked" ? { iconPath: new vscode.ThemeIcon("lock") } : { checkboxState: toCheckboxState([field]) };
    return { id: field.id, label, description, tooltip: `${label}\n${description}`, ...control, fieldIds: [field.id], children: [] };
  };
  const grouped = groups.flatMap(({ cause, label }): readonly FieldItem[] => {
    const members = fields.filter((field) => field.cause === cause && field.reason === "");
    if (members.length === 0) return [];
    return [
      {
        id: cause,
        label,
        description: members.length === 1 ? "1 field" : `${members.length} fields`,
        collapsibleState: vscode.TreeItemCollapsibleState.Collapsed,
        checkboxState: toCheckboxState(members),
        fieldIds: members.map(({ id }) => id),
        children: members.map(toItem),
      },
    ];
  });
  return [...fields.filter(({ reason }) => reason !== "").map(toItem), ...grouped];
}

function toCheckboxState(fields: readonly UnownedRow[]): vscode.TreeItemCheckboxState {
  return fields.some(({ state }) => state === "ticked") ? vscode.TreeItemCheckboxState.Checked : vscode.TreeItemCheckboxState.Unchecked;
}
