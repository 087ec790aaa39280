/**
 * A live value that differs from the last applied one shows another write only if the last apply stored what it sent.
 * A client-side apply may not have: its patch names a list item by one merge key, and so hits every item with that key.
 */

import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { isList, type Value, valueAt } from "../../../fieldpath/value.ts";
import { resolveSchemaType } from "../../../schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { findBase } from "../history/base.ts";
import type { DiffRow } from "./rows.ts";

/** Whether a missing item shared its merge key with another, before or after the last change of its copies. */
export function mayBeLostByLastPatch(snapshot: Snapshot, row: DiffRow): boolean {
  const { applier, kind } = snapshot;
  if (!applier.decided || applier.with === "server-side" || applier.with === "replace") return false;
  if (row.theirs !== undefined) return false;
  return row.path.some((element, index) => {
    const mergeKey = findPatchMergeKey(snapshot, row.path.slice(0, index + 1));
    const key = element.kind === "key" ? element.keys.find(({ name }) => name === mergeKey) : undefined;
    if (key === undefined) return false;
    const listCopies = (manifest: Value | undefined): readonly Value[] => {
      const list = valueAtPath(manifest, row.path.slice(0, index), kind.type);
      return isList(list) ? list.filter((item) => equalValues(valueAt(item, key.name) ?? null, key.value)) : [];
    };
    const { record, knownVersions } = findBase(snapshot);
    const applied = listCopies(record ?? snapshot.object.value);
    const versions = knownVersions.map(listCopies);
    const appliedIndex = versions.findIndex((copies) => equalValues(copies, applied));
    const previous = versions.slice(appliedIndex + 1).find((copies) => !equalValues(copies, applied));
    return previous !== undefined && Math.max(previous.length, applied.length) > 1;
  });
}

/** The field by which a strategic merge patch identifies this list item. Any other patch sends a list as a whole. */
export function findPatchMergeKey({ kind }: Snapshot, itemPath: FieldPath): string | undefined {
  const listElement = itemPath.at(-2);
  if (itemPath.at(-1)?.kind !== "key" || listElement?.kind !== "field") return undefined;
  const parentType = typeAtPath(kind.type, itemPath.slice(0, -2));
  return parentType && resolveSchemaType(parentType)?.map?.fields.get(listElement.name)?.patch?.mergeKey;
}
