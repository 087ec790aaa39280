/**
 * Chooses the live values that `fix --keep-live` copies into the manifest, and says why the other values are left out.
 *
 * Invariant: a value that a controller owns, or that would undo the user's edit or may widen access, is chosen only if
 * the user passed the path of that field or of a field inside it.
 */

import { lastAppliedAnnotation } from "../../../../shared/apply/lastApplied.ts";
import { type FieldPath, fieldPath, isAtOrBelow, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { isMap, isTruthy, type Value, withEntry } from "../../../../shared/fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../../../shared/manifest/placeholders.ts";
import { findNotationDifferences } from "../../../../shared/ownership/model/compareValues.ts";
import { compareLiveValueWithDefault } from "../../../../shared/ownership/model/defaults.ts";
import { findIgnoredField } from "../../../../shared/ownership/model/ignoredFields.ts";
import type { LiveObject, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import {
  isBookkeepingField,
  isDeployerMetadata,
  restartAnnotation,
} from "../../../../shared/ownership/owners/deployers.ts";
import { isEntryOfApplier } from "../../../../shared/ownership/owners/owners.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { findContestedField } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { isInjectedCertificate } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { findLeftovers, getValueToKeep } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import {
  type DifferingField,
  splitDifference,
} from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { findBase } from "../../../../shared/ownership/prediction/history/base.ts";
import { isChangedAtPlaceholder } from "../../../../shared/ownership/prediction/takenPlaceholders.ts";
import { listDiffRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { isSameStoredValue } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { findWriteRefusal } from "../../resolutions/editGate.ts";
import type { DisputeChoice } from "../../resolutions/model.ts";
import { chooseLiveValue, type LiveField } from "./liveChoice.ts";
import { findNamedPaths } from "./namedPaths.ts";

export interface ChosenField extends LiveField, DisputeChoice {}

/** A field that is not kept. `reason` is phrased to end a sentence. */
export interface OmittedField {
  readonly path: FieldPath;
  readonly reason: string;
  /**
   * Whether the user asked to keep the field, either by passing its path or by asking for all fields that were edited
   * by hand. If false, the field is listed only for information.
   */
  readonly isWanted: boolean;
}

export interface LiveFieldSelection {
  readonly chosen: readonly ChosenField[];
  readonly omitted: readonly OmittedField[];
  /** The given paths that name a field of this object. */
  readonly matchedTexts: readonly string[];
}

/**
 * Selects the live fields at the paths in `pathTexts`. If there are no paths, selects every field that was edited by
 * hand.
 */
export function selectLiveFields(snapshot: Snapshot, pathTexts: readonly string[]): LiveFieldSelection {
  const { object, kind, live, applier } = snapshot;
  const manifest = toStoredForm(object.value);
  const objects = live.state === "live" ? [live.live.object, manifest] : [manifest];
  const pathsByText = pathTexts.map((text) =>
    findNamedPaths(object.kind === "Secret" ? text.replace("stringData", "data") : text, objects, kind.type),
  );
  const matchedTexts = pathTexts.filter((_, index) => pathsByText[index]?.length);
  const namedPaths = pathsByText.flat();
  if (live.state !== "live" || (pathTexts.length > 0 && namedPaths.length === 0))
    return { chosen: [], omitted: [], matchedTexts };
  if (!applier.decided) {
    const reason = "it is not known what applies this file: pass --field-manager";
    return { chosen: [], omitted: [{ path: [], reason, isWanted: true }], matchedTexts };
  }

  const handEdits = listHandEdits(snapshot);
  const isHandEdit = ({ path }: LiveField): boolean => handEdits.some((edit) => isAtOrBelow(path, edit.path));
  const isNamed = ({ path }: Pick<LiveField, "path">): boolean =>
    namedPaths.some((namedPath) => isAtOrBelow(namedPath, path));
  const isInScope = ({ path }: Pick<LiveField, "path">): boolean =>
    pathTexts.length === 0 || namedPaths.some((namedPath) => pathsOverlap(namedPath, path));
  const differences = split(snapshot, { path: [], before: manifest, after: live.live.object }).filter(isInScope);
  const otherFields = differences
    .flatMap((difference) => narrowAddition(snapshot, difference, namedPaths))
    .flatMap((difference) => toLiveField(snapshot, live.live, difference));
  const editedFields = handEdits.filter(isInScope).flatMap((edit) => {
    const parts = narrowAddition(snapshot, { path: edit.path, before: edit.sent, after: edit.live }, namedPaths);
    return parts.flatMap((part) => toLiveField(snapshot, live.live, part));
  });
  // A map that the manifest lacks may hold both keys that were edited by hand and keys of a controller. Copy the whole
  // map only if the user passed its path. Otherwise copy only the keys that were edited by hand.
  const remainingFields = otherFields.filter((field) =>
    isNamed(field)
      ? !editedFields.some(({ path }) => isAtOrBelow(field.path, path))
      : !editedFields.some(({ path }) => pathsOverlap(path, field.path)),
  );
  const coveredFields = editedFields.filter(
    (field) => !remainingFields.some(({ path }) => isAtOrBelow(field.path, path)),
  );

  const chosen: ChosenField[] = [];
  const omitted: OmittedField[] = [];
  for (const field of [...coveredFields, ...remainingFields]) {
    const { path, sent, managers, isMoving } = field;
    const isOthersValue =
      managers.length > 0 && (sent !== undefined || compareLiveValueWithDefault(snapshot, path) !== "default");
    const isWanted =
      isNamed(field) ||
      isHandEdit(field) ||
      (pathTexts.length > 0 && isOthersValue && !isMoving && !isToolMetadata(path));
    const override = `To keep it all the same, pass --keep-live '${printPath(path)}'`;
    const obstacle = findObstacle(snapshot, field);
    if (!isWanted) {
      const origin = describeOtherOrigin(snapshot, live.live, field);
      if (origin !== undefined)
        omitted.push({ path, reason: obstacle === undefined ? `${origin}. ${override}` : origin, isWanted });
    } else if (obstacle !== undefined) omitted.push({ path, reason: obstacle, isWanted });
    else if (isMoving && !isNamed(field))
      omitted.push({ path, reason: `a controller keeps changing it. ${override}`, isWanted });
    else {
      const choice = chooseLiveValue(snapshot, field, isNamed);
      if (choice === "dropsOwnEdit")
        omitted.push({ path, reason: `that may undo your own edit of this field. ${override}`, isWanted });
      else if (choice === "widensAccess")
        omitted.push({ path, reason: `that may allow more access. ${override}`, isWanted });
      else if (choice === "isHidden")
        omitted.push({ path, reason: `its value is hidden, and may be a credential. ${override}`, isWanted });
      else if (choice === "setByCluster") omitted.push({ path, reason: "every cluster sets it by itself", isWanted });
      else if ("refusal" in choice) omitted.push({ path, reason: choice.refusal, isWanted });
      else chosen.push({ ...field, ...choice });
    }
  }
  const displaced = chosen.flatMap(({ proposal }) => proposal.displaced ?? []);
  for (const { path } of differences.filter(
    (difference) => isNamed(difference) || wasRemovedInCluster(snapshot, difference),
  ))
    if (
      valueAtPath(live.live.object, path, kind.type) === undefined &&
      !displaced.some((other) => isAtOrBelow(path, other))
    )
      omitted.push({
        path,
        reason: "the live object lacks it. To keep it that way, delete it from your files",
        isWanted: isNamed({ path }),
      });
  return { chosen, omitted, matchedTexts };
}

/** A live Secret has the keys of `stringData` in `data`, and must not seem to lack them. */
function toStoredForm(manifest: Value): Value {
  const merged = mergeStringDataIntoData(manifest);
  return merged !== manifest && isMap(merged) ? withEntry(merged, "stringData", undefined) : manifest;
}

/**
 * Describes the origin of a live value that the apply would change and that is not a known manual edit: another
 * manager, or no recorded owner. Undefined if neither applies.
 */
function describeOtherOrigin(
  snapshot: Snapshot,
  live: LiveObject,
  { path, sent, managers }: LiveField,
): string | undefined {
  if (managers.length > 0 && findContestedField(snapshot, path) !== undefined)
    return `it was set by ${formatOwnerNames(snapshot, managers)}, which is not known as an edit by hand`;
  // Scaling to zero leaves `replicas` without an owner, whether a person or an autoscaler does it.
  const isUnowned = sent !== undefined && !live.managedFields.some(({ fields }) => hasAtOrBelow(fields, path));
  return isUnowned && compareLiveValueWithDefault(snapshot, path) !== "default"
    ? "nothing records who set its live value"
    : undefined;
}

/** The live values that were edited by hand and that belong in a file: the changed ones, then the added ones. */
export function listValuesSetByHand(snapshot: Snapshot): readonly DifferingField[] {
  const { object, kind } = snapshot;
  const changedRows = listDiffRows(snapshot).filter(({ path, written, mine, theirs, holders }) => {
    if (written === undefined || theirs === undefined || isSameStoredValue(snapshot, path, mine, theirs)) return false;
    if (isDeployerMetadata(path) || isBookkeepingField(path) || findIgnoredField(snapshot, path)?.isApplied === false)
      return false;
    const isChanged = !mayResolveToLiveValue(object, path, kind.type, theirs) || isChangedAtPlaceholder(snapshot, path);
    return isChanged && holders.some((holder) => getManagerRole(snapshot, holder) === "hand");
  });
  const additions = findLeftovers(snapshot).filter(({ role }) => role === "hand");
  return [
    ...changedRows.map(({ path, written, theirs }) => ({ path, before: written, after: theirs })),
    ...additions.map((leftover) => ({
      path: leftover.path,
      before: undefined,
      after: getValueToKeep(snapshot, leftover),
    })),
  ];
}

function listHandEdits(snapshot: Snapshot): readonly LiveField[] {
  const { live } = snapshot;
  if (live.state !== "live") return [];
  return listValuesSetByHand(snapshot)
    .flatMap((difference) => split(snapshot, difference))
    .filter(({ path, before }) => before !== undefined || !isToolMetadata(path))
    .flatMap((difference) => toLiveField(snapshot, live.live, difference));
}

/**
 * Splits a difference into single fields. A map or list item that the manifest lacks is not split, since a part of it
 * may be invalid alone. The exceptions are `metadata`, labels, annotations and `data`, whose keys are independent.
 */
function split({ kind }: Snapshot, difference: DifferingField): readonly DifferingField[] {
  const holdsIndependentKeys = (path: FieldPath): boolean =>
    /^\.(metadata|labels|annotations|data)$/.test(printPath(path.slice(-1)));
  return [...splitDifference(difference, typeAtPath(kind.type, difference.path), holdsIndependentKeys)];
}

/** Narrows a map that the manifest lacks to the fields in it that the user named. */
function narrowAddition(
  { kind }: Snapshot,
  difference: DifferingField,
  namedPaths: readonly FieldPath[],
): readonly DifferingField[] {
  const { path, before } = difference;
  const type = typeAtPath(kind.type, path);
  const namedParts = namedPaths.filter((namedPath) => namedPath.length > path.length && isAtOrBelow(namedPath, path));
  if (before !== undefined || namedParts.length === 0 || namedPaths.some((namedPath) => isAtOrBelow(path, namedPath)))
    return [difference];
  const leadsToNamedPart = (partPath: FieldPath): boolean =>
    namedParts.some((namedPath) => namedPath.length > partPath.length && isAtOrBelow(namedPath, partPath));
  return [...splitDifference(difference, type, leadsToNamedPart)].filter((part) =>
    namedParts.some((named) => pathsOverlap(named, part.path)),
  );
}

function toLiveField(
  snapshot: Snapshot,
  live: LiveObject,
  { path, before: sent, after }: DifferingField,
): readonly LiveField[] {
  if (after === undefined || isAtOrBelow(path, fieldPath("status"))) return [];
  if (sent !== undefined && findNotationDifferences(snapshot, path, after, sent) !== undefined) return [];
  const managers = live.managedFields.filter(
    (entry) => hasAtOrBelow(entry.fields, path) && !isEntryOfApplier(snapshot, entry),
  );
  return [
    {
      path,
      live: after,
      sent,
      managers,
      isMoving: managers.some((entry) => getManagerRole(snapshot, entry) === "controller"),
    },
  ];
}

/** Returns the reason why a live value must not be written to the file even on request; undefined if there is none. */
function findObstacle(snapshot: Snapshot, { path, live }: LiveField): string | undefined {
  const refusal = findWriteRefusal(snapshot, [{ path, value: live }]);
  if (refusal !== undefined) return refusal;
  if (isInjectedCertificate(snapshot, path)) return "it is an injected certificate, which fits only this cluster";
  return serverWrittenPattern.test(printPath(path))
    ? "it describes this live object alone, and does not belong in a file"
    : undefined;
}

const serverWrittenPattern =
  /^\.metadata\.(uid|resourceVersion|generation|creationTimestamp|deletionTimestamp|managedFields)\b/;

/** Whether a tool keeps its own records in this label or annotation. */
function isToolMetadata(path: FieldPath): boolean {
  const key = path.at(-1);
  return (
    isDeployerMetadata(path) || (key?.kind === "field" && [lastAppliedAnnotation, restartAnnotation].includes(key.name))
  );
}

/**
 * Whether a field of the manifest was deleted from the live object. managedFields does not record deletions, so the
 * evidence is that the last apply sent the field. Empty values do not count, because the server itself drops them.
 */
function wasRemovedInCluster(snapshot: Snapshot, { path, before }: DifferingField): boolean {
  return (
    isTruthy(before) &&
    !isAtOrBelow(path, fieldPath("metadata", "namespace")) &&
    valueAtPath(findBase(snapshot).record, path, snapshot.kind.type) !== undefined
  );
}
