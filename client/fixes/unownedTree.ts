/**
 * Builds the tree items for "Remove Fields I Don't Own". Fields that need a decision come first; fields set by the API server go into two
 * collapsed groups.
 */
import * as vscode from "vscode";
import type { UnownedFieldRow } from "../../shared/protocol/fixes.ts";
import { escapeUiText } from "../plainText.ts";

export interface UnownedFieldItem extends vscode.TreeItem {
  /** The IDs of the fields that this item's checkbox toggles. */
  readonly fieldIds: readonly string[];
  readonly children: readonly UnownedFieldItem[];
}

const collapsedGroups = [
  { cause: "serverSet", label: "Server-set metadata and status" },
  { cause: "default", label: "Defaults that the server fills in again" },
] as const;

export function buildFieldItems(fields: readonly UnownedFieldRow[]): readonly UnownedFieldItem[] {
  const hasSeveralObjects = new Set(fields.map(({ object }) => object)).size > 1;
  const toItem = (field: UnownedFieldRow): UnownedFieldItem => {
    const description = escapeUiText([hasSeveralObjects ? field.object : "", field.reason].filter(Boolean).join(" · "));
    const label = escapeUiText(field.name);
    const checkboxOrLock =
      field.state === "locked" ? { iconPath: new vscode.ThemeIcon("lock") } : { checkboxState: toCheckboxState([field]) };
    return { id: field.id, label, description, tooltip: `${label}\n${description}`, ...checkboxOrLock, fieldIds: [field.id], children: [] };
  };
  const groupItems = collapsedGroups.flatMap(({ cause, label }): readonly UnownedFieldItem[] => {
    const groupFields = fields.filter((field) => field.cause === cause && field.reason === "");
    if (groupFields.length === 0) return [];
    return [
      {
        id: cause,
        label,
        description: groupFields.length === 1 ? "1 field" : `${groupFields.length} fields`,
        collapsibleState: vscode.TreeItemCollapsibleState.Collapsed,
        checkboxState: toCheckboxState(groupFields),
        fieldIds: groupFields.map(({ id }) => id),
        children: groupFields.map(toItem),
      },
    ];
  });
  return [...fields.filter(({ reason }) => reason !== "").map(toItem), ...groupItems];
}

function toCheckboxState(fields: readonly UnownedFieldRow[]): vscode.TreeItemCheckboxState {
  return fields.some(({ state }) => state === "ticked") ? vscode.TreeItemCheckboxState.Checked : vscode.TreeItemCheckboxState.Unchecked;
}
