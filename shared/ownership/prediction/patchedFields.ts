/** Tells whether the patches of a release's post-renderer bear on a field. */

import { toJsonPointer } from "../../fieldpath/jsonPointer.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { toKeyPath } from "../../manifest/keyPaths.ts";
import { findExistingPathPrefix } from "../../typed/atPath.ts";
import type { Snapshot } from "../model/snapshot.ts";

/** Whether a patch would change the field, if the upgrade had the flags that apply it. */
export function hasUnpassedPatch(snapshot: Snapshot, path: FieldPath): boolean {
  return overlapsAny(snapshot, path, snapshot.renderFacts?.unpassedPatches?.pointers ?? []);
}

/** Whether a patch changes the field by a position that nothing confirms. */
export function hasUntestedPatch(snapshot: Snapshot, path: FieldPath): boolean {
  return overlapsAny(snapshot, path, snapshot.renderFacts?.untestedPatchPointers ?? []);
}

/** Whether a patch takes the field, or a map around it, out of what the chart renders. */
export function isRemovedByPatch(snapshot: Snapshot, path: FieldPath): boolean {
  const pointers = snapshot.renderFacts?.removedPointers ?? [];
  return pointers.length > 0 && pointers.some((pointer) => toOwnPointer(snapshot, path).startsWith(`${pointer}/`));
}

function overlapsAny(snapshot: Snapshot, path: FieldPath, pointers: readonly string[]): boolean {
  if (pointers.length === 0) return false;
  const own = toOwnPointer(snapshot, path);
  return pointers.some((pointer) => own.startsWith(`${pointer}/`) || pointer.startsWith(own));
}

/** The JSON pointer of a field as far as the object has it, and one key further. It ends with a slash. */
function toOwnPointer({ object, kind }: Snapshot, path: FieldPath): string {
  const existingPath = findExistingPathPrefix(object.value, path, kind.type);
  const missing = path[existingPath.length];
  const keys = toKeyPath(object.value, existingPath, kind.type) ?? [];
  return `${toJsonPointer(missing?.kind === "field" ? [...keys, missing.name] : keys)}/`;
}
