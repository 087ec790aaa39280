/**
 * Learns from the live object what admission did to the last apply. It needs only read access, and models no policy
 * engine. This file finds the changes, `signs.ts` weighs them, and `repeat.ts` puts them into the predicted result.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { has, hasAtOrBelow } from "../../../fieldpath/set.ts";
import { isCollection, type Value } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { identifyPath, typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { getOrCompute } from "../../../util/collections.ts";
import type { AdmissionChange, SuspectedChange } from "../../model/admissionChange.ts";
import { isGoZeroValue } from "../../model/compareValues.ts";
import { findFailedRevision } from "../../model/releaseState.ts";
import { getServerAnswer, isAdmissionKnown } from "../../model/serverAnswer.ts";
import { isSimulated, type LiveObject, type Snapshot } from "../../model/snapshot.ts";
import { findAppliersManagedFieldsEntry, findAtomicAncestor } from "../../owners/owners.ts";
import { isPartialManifest } from "../completeness.ts";
import { isOwnedAsWhole } from "../fields/valueDifferences.ts";
import { wasRolledOut } from "../history/appliedRevision.ts";
import { findBase } from "../history/base.ts";
import { isSameValue, wasInFiles } from "../history/fieldBase.ts";
import { isSentAsWritten } from "../history/lastWrite.ts";
import { memoizeByHistory } from "../history/memoizeByHistory.ts";
import { isAddedByDeployer } from "../sentObject.ts";
import { getStoredManifest } from "../threeWayDiff/storedForm.ts";
import { hasSecondSign, resemblesAdmission } from "./signs.ts";

/** The change of a field, or of the atomic value around it. */
export function findAdmissionChange(snapshot: Snapshot, fieldPath: FieldPath): AdmissionChange | undefined {
  const { live, kind } = snapshot;
  const entry = findAppliersManagedFieldsEntry(snapshot);
  if (entry === undefined || live.state !== "live" || isSimulated(live)) return undefined;
  const path = findAtomicAncestor(kind.type, fieldPath) ?? fieldPath;
  if (!isSoleOwner(live.live, entry, path)) return undefined;
  const changesByPath = getChangeCache(snapshot, entry);
  return getOrCompute(changesByPath, identifyPath(path), () => [weighField(snapshot, live.live, path)])[0];
}

/** Each difference inside a large atomic value asks about that whole value. */
const getChangeCache = memoizeByHistory(
  (_snapshot, _entry: ManagedFieldsEntry) => new Map<string, readonly (AdmissionChange | undefined)[]>(),
);

function weighField(snapshot: Snapshot, live: LiveObject, path: FieldPath): AdmissionChange | undefined {
  const changes = listSuspectedChanges(snapshot, live, path);
  if (changes.length === 0 || !isKnownToBeSent(snapshot, path)) return undefined;
  const recurring = changes.find((change) => readDryRun(snapshot, change) ?? hasSecondSign(snapshot, live, change));
  if (recurring !== undefined) return { ...recurring, recurs: true };
  // Without any evidence of the last apply, a difference is most likely the user's own edit.
  const doubtful = changes
    .filter(({ sent }) => !wasRolledOut(snapshot, path, (value) => isSameValue(snapshot, path, sent, value)))
    .findLast((change) => change.evidence !== "assumed" || resemblesAdmission(snapshot, live, change));
  return doubtful && { ...doubtful, recurs: false };
}

/** Whether the file still has the value that was sent, so that the field may differ by admission alone. */
export function mayDifferByAdmission(snapshot: Snapshot, path: FieldPath): boolean {
  return !isAdmissionKnown(snapshot) && findAdmissionChange(snapshot, path)?.isEdited === false;
}

function isSoleOwner({ managedFields }: LiveObject, entry: ManagedFieldsEntry, path: FieldPath): boolean {
  return (
    has(entry.fields, path) && managedFields.every((other) => other === entry || !hasAtOrBelow(other.fields, path))
  );
}

/** One change for each version that may have been sent last, newest first. None if one of them has the live value. */
function listSuspectedChanges(snapshot: Snapshot, live: LiveObject, path: FieldPath): readonly SuspectedChange[] {
  const { object, kind } = snapshot;
  const read = (version: Value): Value => valueAtPath(version, path, kind.type) ?? null;
  const stored = read(live.object);
  const { manifests, evidence } = findLastSent(snapshot);
  if (evidence !== "record" && wasInFiles(snapshot, path, stored)) return [];
  const explainsLiveValue = (manifest: Value): boolean =>
    isSameValue(snapshot, path, read(manifest), stored) ||
    isSameValue(snapshot, path, read(getStoredManifest(snapshot, manifest)), stored);
  if (manifests.some(explainsLiveValue)) return [];
  return manifests.map(read).flatMap((sent) => {
    if (sent === null || (stored === null && isGoZeroValue(sent)) || [sent, stored].some(isTooLargeToMerge)) return [];
    if (isCollection(sent) && !isOwnedAsWhole(sent, typeAtPath(kind.type, path))) return [];
    const isEdited = !isSameValue(snapshot, path, sent, read(object.value));
    return { path, sent, stored: stored ?? undefined, evidence, isEdited };
  });
}

function findLastSent(snapshot: Snapshot): Pick<AdmissionChange, "evidence"> & { manifests: readonly Value[] } {
  // A failed upgrade may have sent values that neither the deployed release nor Git has.
  if (findFailedRevision(snapshot) === undefined) {
    const { record } = findBase(snapshot);
    if (record !== undefined) return { manifests: [record], evidence: "record" };
    const { candidates, successor, evidence, isContradicted } = findBase(snapshot).files;
    const manifests = successor === undefined ? candidates : [successor, ...candidates];
    if (evidence !== undefined || isContradicted) return { manifests, evidence: "git" };
  }
  return { manifests: [snapshot.object.value], evidence: "assumed" };
}

/** Whether nothing stands between the file and the request: no substitution, ignore rule or unseen patch. */
function isKnownToBeSent(snapshot: Snapshot, path: FieldPath): boolean {
  return (
    snapshot.duplicates === undefined &&
    isSentAsWritten(snapshot, path) &&
    !isAddedByDeployer(snapshot, path) &&
    !isPartialManifest(snapshot)
  );
}

/** Whether a dry run of the same value was changed in the same way. Undefined if there was no such dry run. */
function readDryRun(snapshot: Snapshot, { path, stored = null, isEdited }: SuspectedChange): boolean | undefined {
  const answer = getServerAnswer(snapshot);
  if (answer === undefined || !isAdmissionKnown(snapshot) || isEdited) return undefined;
  if (answer.kind === "refused") return false;
  return isSameValue(snapshot, path, valueAtPath(answer.result.object, path, snapshot.kind.type) ?? null, stored);
}
