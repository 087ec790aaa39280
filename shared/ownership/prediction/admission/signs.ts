/**
 * Weighs whether admission made a change, or a colleague who wrote under the deployer's name. A wrong "admission" hides
 * that the apply undoes the colleague's work, so a mutator's mere presence is no sign.
 */

import { toJsonPointer } from "../../../fieldpath/jsonPointer.ts";
import { type FieldPath, getFieldName } from "../../../fieldpath/pathElement.ts";
import { isMap, type Value } from "../../../fieldpath/value.ts";
import { type Hunk, listHunks } from "../../../hunks/hunks.ts";
import { printContent } from "../../../hunks/pairItems.ts";
import { parseImageReference } from "../../../manifest/imageReference.ts";
import { toKeyPath } from "../../../manifest/keyPaths.ts";
import type { SuspectedChange } from "../../model/admissionChange.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../owners/owners.ts";
import { getSchemaHunkOptions } from "../history/fieldHunks.ts";
import { isStoredAs } from "../history/threeWayMerge.ts";
import { findMutatorTraces } from "./traces.ts";

/** Whether the change is admission's, surely enough to predict that it happens again. */
export function hasSecondSign(snapshot: Snapshot, live: LiveObject, change: SuspectedChange): boolean {
  // A Secret's live value may have no other copy, so no guess may hide its loss.
  if (snapshot.object.kind === "Secret") return false;
  const { path, sent, stored, evidence } = change;
  if (evidence === "assumed")
    return (
      isSameImage(path, sent, stored) &&
      String(stored).startsWith(`${sent}@`) &&
      findMutatorTraces(snapshot, live).annotationText.includes(String(stored))
    );
  // A colleague's apply would have rewritten the record.
  if (evidence === "record" && findMutatorTraces(snapshot, live).addedPaths.length > 0) return true;
  return resemblesAdmission(snapshot, live, change) || isCommonChange(snapshot, change);
}

/** Whether each part of the change has the shape of a mutation, or a mutator has noted it. */
export function resemblesAdmission(snapshot: Snapshot, live: LiveObject, change: SuspectedChange): boolean {
  const { path, sent, stored } = change;
  // A write that removes a field removes its ownership too, unless the server drops the field as a side effect.
  if (stored === undefined) return isLastWriter(snapshot, live);
  const hunks = listHunks(
    { file: sent, live: stored },
    {
      ...getSchemaHunkOptions(snapshot, path),
      isStoredAs: (innerPath, a, b) => isStoredAs(snapshot, [...path, ...innerPath], a, b),
    },
  );
  return hunks.length > 0 && hunks.every((hunk) => isMutation(snapshot, live, [...path, ...hunk.path], hunk));
}

function isMutation(snapshot: Snapshot, live: LiveObject, path: FieldPath, hunk: Hunk): boolean {
  const { kind, file: sent, live: stored } = hunk;
  if (isImagePath(path)) return isSameImage(path, sent, stored);
  const { isSpecMutated, annotationText, annotationLeaves } = findMutatorTraces(snapshot, live);
  // What a mutator adds beside an atomic value has no owner, and what it adds inside one counts as the deployer's.
  if (sent === undefined && (kind === "value" || isMap(stored)) && isSpecMutated) return true;
  const keys = toKeyPath(live.object, path, snapshot.kind.type);
  if (keys !== undefined && annotationText.includes(`${toJsonPointer(keys)}\n`)) return true;
  const place = path.slice(-2).flatMap((element) => getFieldName(element) ?? []);
  return [sent, stored].every(
    (value) => value !== undefined && annotationLeaves.includes(`.${place.join(".")}=${printContent(value)}\n`),
  );
}

function isLastWriter(snapshot: Snapshot, { managedFields }: LiveObject): boolean {
  const ownEntry = findAppliersManagedFieldsEntry(snapshot);
  return managedFields.every(
    (entry) => entry === ownEntry || entry.subresource !== "" || (entry.time ?? "") < (ownEntry?.time ?? ""),
  );
}

function isImagePath(path: FieldPath): boolean {
  return getFieldName(path.at(-1)) === "image";
}

/** Whether the stored image is the sent one with a digest, or from another registry. */
function isSameImage(path: FieldPath, sent: Value | undefined, stored: Value | undefined): boolean {
  if (!isImagePath(path) || typeof sent !== "string" || typeof stored !== "string") return false;
  const before = parseImageReference(sent);
  const after = parseImageReference(stored);
  if ((before.tag ?? "latest") !== (after.tag ?? "latest") || (before.digest ?? after.digest) !== after.digest)
    return false;
  if (before.name === after.name) return true;
  const [registryBefore, repository] = splitRegistry(before.name);
  const [registryAfter] = splitRegistry(after.name);
  return registryAfter !== "" && registryAfter !== registryBefore && after.name.endsWith(`/${repository}`);
}

function splitRegistry(name: string): readonly [registry: string, repository: string] {
  const [first = "", ...rest] = name.split("/");
  const isHost = rest.length > 0 && (first === "localhost" || first.includes(".") || first.includes(":"));
  return isHost ? [first, rest.join("/")] : ["", name];
}

/** Git does not show a colleague's apply, which may well make one change in two objects. */
const minObjectsByEvidence = { record: 2, git: 3, assumed: Number.POSITIVE_INFINITY } as const;

function isCommonChange(snapshot: Snapshot, change: SuspectedChange): boolean {
  const id = identifyChange(change);
  return id !== undefined && (snapshot.countObjectsWithChange?.(id) ?? 0) >= minObjectsByEvidence[change.evidence];
}

/**
 * A text that is equal for the same change in any object. Undefined if a repetition proves nothing, as for the images,
 * labels and annotations that every release changes alike in all of its objects.
 */
export function identifyChange({ path, sent, stored = null, evidence }: SuspectedChange): string | undefined {
  const names = path.flatMap((element) => getFieldName(element) ?? []);
  if (evidence === "assumed" || (evidence === "git" && (isImagePath(path) || names.includes("metadata"))))
    return undefined;
  return printContent([names.slice(-2), sent, stored]);
}
