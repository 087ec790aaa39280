/**
 * Builds the tree items for "Remove Fields I Don't Own". Fields that need a decision come first; fields set by the API server go into two
 * collapsed groups.
 */
import * as vscode from "vscode";
import type { UnownedFieldRow, UnownedFieldsPreview } from "../../shared/protocol/fixes.ts";
import { escapeUiText } from "../plainText.ts";

export interface UnownedFieldItem extends vscode.TreeItem {
  /** The IDs of the fields that this item's checkbox toggles. */
  readonly fieldIds: readonly string[];
  /** The IDs of the other edits of the same field, which ticking this item unticks. */
  readonly excludedIds?: readonly string[];
  readonly children: readonly UnownedFieldItem[];
}

const collapsedGroups = [
  { cause: "serverSet", label: "Server-set metadata and status" },
  { cause: "default", label: "Defaults that the server fills in again" },
] as const;

type Row = Omit<UnownedFieldRow, "cause">;

export function listTickedIds({ fields, resolutions }: UnownedFieldsPreview): readonly string[] {
  return [...fields, ...resolutions].flatMap(({ id, state }) => (state === "ticked" ? id : []));
}

export function buildFieldItems({ fields, resolutions }: UnownedFieldsPreview): readonly UnownedFieldItem[] {
  const hasSeveralObjects = new Set([...fields, ...resolutions].map(({ object }) => object)).size > 1;
  const listedFields = new Map(fields.filter(({ reason }) => reason !== "").map((field) => [field.id, field]));
  const toItem = (row: Row, title: string): UnownedFieldItem => {
    const description = escapeUiText([hasSeveralObjects ? row.object : "", row.reason].filter(Boolean).join(" · "));
    const label = escapeUiText(title);
    const checkboxOrLock = row.state === "locked" ? { iconPath: new vscode.ThemeIcon("lock") } : { checkboxState: toCheckboxState([row]) };
    return { id: row.id, label, description, tooltip: `${label}\n${description}`, ...checkboxOrLock, fieldIds: [row.id], children: [] };
  };
  /** The ways to settle one field stand together and exclude each other. Those that keep the field come first. */
  const listAlternatives = (fieldId: string): readonly UnownedFieldItem[] => {
    const field = listedFields.get(fieldId);
    const removals = field === undefined ? [] : [toItem(field, `Remove ${field.name}`)];
    const alternatives = [...resolutions.filter((row) => row.fieldId === fieldId).map((row) => toItem(row, row.title)), ...removals];
    const ids = alternatives.flatMap(({ fieldIds }) => fieldIds);
    return alternatives.map((item) => ({ ...item, excludedIds: ids.filter((id) => id !== item.id) }));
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
        children: groupFields.map((field) => toItem(field, field.name)),
      },
    ];
  });
  const fieldIds = new Set([...listedFields.keys(), ...resolutions.map(({ fieldId }) => fieldId)]);
  return [...[...fieldIds].flatMap(listAlternatives), ...groupItems];
}

/** Makes the shown items equal to the new ones, and returns those that changed. Undefined if rows come, go or move. */
export function updateItems(items: readonly UnownedFieldItem[], newItems: readonly UnownedFieldItem[]): UnownedFieldItem[] | undefined {
  const flatten = (roots: readonly UnownedFieldItem[]): readonly UnownedFieldItem[] => roots.flatMap((item) => [item, ...item.children]);
  const [rows, newRows] = [flatten(items), flatten(newItems)];
  const describePlace = ({ id, checkboxState }: UnownedFieldItem): string => `${id} ${checkboxState === undefined}`;
  if (rows.map(describePlace).join("\n") !== newRows.map(describePlace).join("\n")) return undefined;
  const changedRows: UnownedFieldItem[] = [];
  for (const [index, row] of rows.entries()) {
    const newRow = { ...newRows[index], children: row.children };
    if (JSON.stringify(row) !== JSON.stringify(newRow)) changedRows.push(Object.assign(row, newRow));
  }
  return changedRows;
}

function toCheckboxState(fields: readonly Row[]): vscode.TreeItemCheckboxState {
  return fields.some(({ state }) => state === "ticked") ? vscode.TreeItemCheckboxState.Checked : vscode.TreeItemCheckboxState.Unchecked;
}
