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

function overlapsAny({ object, kind }: Snapshot, path: FieldPath, pointers: readonly string[]): boolean {
  if (pointers.length === 0) return false;
  const existingPath = findExistingPathPrefix(object.value, path, kind.type);
  const missing = path[existingPath.length];
  const keys = toKeyPath(object.value, existingPath, kind.type) ?? [];
  const own = `${toJsonPointer(missing?.kind === "field" ? [...keys, missing.name] : keys)}/`;
  return pointers.some((pointer) => own.startsWith(`${pointer}/`) || pointer.startsWith(own));
}
