/**
 * Finds the conflicts that must not be forced, such as an injected certificate. Force applies to every conflict of an
 * apply, so one such conflict rules it out for the whole apply.
 */

import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import type { Advice, Finding } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isInjectedCertificate } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import {
  findInjectedPlaceholders,
  isFilledByClusterIfOmitted,
} from "../../../../shared/ownership/prediction/fields/injectedFields.ts";
import { type FieldConflict, predictObjectAfterApply } from "../../../../shared/ownership/prediction/predict.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { getDataEvidence } from "./dataLoss.ts";
import { isEmptySecretValue, listFilledSecretKeys, wasWrittenByPerson } from "./secrets.ts";
import { findStorageLoss } from "./storageFields.ts";

/** Whether the cluster filled in the live value, and the file has a placeholder or an outdated copy. */
export function isInjectedValue(snapshot: Snapshot, { path, managers }: FieldConflict): boolean {
  return (
    isInjectedCertificate(snapshot, path) ||
    isFilledByClusterIfOmitted(snapshot, path, managers) ||
    findInjectedPlaceholders(snapshot).some((placeholder) => equalPaths(placeholder.path, path))
  );
}

/**
 * Describes the damage of forcing this conflict, to follow "force would"; undefined if force only replaces a setting.
 */
export function describeForceDamage(snapshot: Snapshot, conflict: FieldConflict): string | undefined {
  const { path, sent } = conflict;
  if (isInjectedValue(snapshot, conflict)) return `overwrite the injected ${formatShortFieldPath(path.slice(-1))}`;
  const filledKeys = listFilledSecretKeys(getUpToDateLiveObject(snapshot.live));
  const filled = filledKeys.find(({ key }) => equalPaths(path, fieldPath("data", key)));
  if (filled !== undefined && (isEmptySecretValue(sent) || !wasWrittenByPerson(snapshot, filled.owners)))
    return `overwrite ${filled.key}, which may have no other copy`;
  const forcedObject = predictObjectAfterApply(snapshot);
  const loss =
    forcedObject && findStorageLoss(getUpToDateLiveObject(snapshot.live), forcedObject, getDataEvidence(snapshot));
  if (!loss || !isAtOrBelow(path, loss.path)) return undefined;
  return equalPaths(path, replicasPath) ? "cut replicas and delete PVCs" : `delete ${loss.subject}`;
}

export function findForceDamage(findings: readonly Pick<Finding, "forceDamage">[]): string | undefined {
  return findings.find(({ forceDamage }) => forceDamage !== undefined)?.forceDamage;
}

/** An object of an apply. `conflictPaths` come from the prediction, so no setting or comment hides one. */
export interface ConflictingObject {
  readonly conflictPaths?: readonly FieldPath[] | undefined;
  readonly findings: readonly Pick<Finding, "path" | "isForceHarmless">[];
}

export interface OpenConflict {
  readonly name: string;
  /** Set if it has no finding, so that the user cannot weigh it against any advice to force. */
  readonly isSuppressed: boolean;
}

/**
 * Finds an undecided field that a forced apply of these objects would take from another manager. A suppressed conflict
 * comes first.
 */
export function findOpenConflict<Applied extends ConflictingObject>(
  objects: readonly Applied[],
  isDecided: (object: Applied, path: FieldPath) => boolean = () => false,
): OpenConflict | undefined {
  let reported: OpenConflict | undefined;
  for (const object of objects) {
    const { conflictPaths = [], findings } = object;
    if (conflictPaths.length === 0) continue;
    const findingsByPath = groupBy(findings, ({ path }) => printPath(path));
    for (const path of conflictPaths) {
      const ownFindings = findingsByPath.get(printPath(path));
      if (ownFindings?.some(({ isForceHarmless }) => isForceHarmless) || isDecided(object, path)) continue;
      if (ownFindings === undefined) return { name: formatShortFieldPath(path), isSuppressed: true };
      reported ??= { name: formatShortFieldPath(path), isSuppressed: false };
    }
  }
  return reported;
}

/**
 * Pairs advice that recommends a forced apply with the advice to show instead if any finding of that apply has a
 * `forceDamage`.
 */
export function adviseForce(advice: string, adviceWithoutForce = "Use the live value"): Advice {
  return { advice, adviceWithoutForce };
}

/**
 * Advises on a conflict with a manual edit. Force is listed first because only force ends the conflict: after copying
 * the live value, the edit's field manager (such as `kubectl-edit`) still owns the field, and the file's next change to
 * it conflicts again.
 */
export function adviseOnManualEdit(forceOption: string, acceptance: string): string {
  return `To undo that edit, apply once with ${forceOption}. To keep it, ${acceptance}`;
}
