/**
 * Compares the API server's dry-run response with the prediction and explains any differences.
 * Invariant: metadata set by the write itself (resourceVersion, uid, generation, timestamps) is never a difference.
 */
import { formatConflictCause } from "../../apply/conflictText.ts";
import type { DryRunOutcome, StatusCause } from "../../apply/dryRunOutcome.ts";
import { lastAppliedPath } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "../../apply/model.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { iteratePaths, listTopmostPaths, union } from "../../fieldpath/set.ts";
import type { Value } from "../../fieldpath/value.ts";
import { typeAtPath, valueAtPath } from "../../typed/atPath.ts";
import { compare } from "../../typed/compare.ts";
import { formatList } from "../../util/text.ts";
import { findScalarNotationDifference } from "../model/compareValues.ts";
import { withDefaults } from "../model/defaults.ts";
import { decodeLiveObject, type Snapshot } from "../model/snapshot.ts";
import { diffOwnership } from "../owners/ownershipChanges.ts";
import { formatShortValue } from "../wording/words.ts";
import { serverSetMetadataFields } from "./fields/exportLeftovers.ts";
import { type Prediction, predictWithoutDeployerSteps } from "./predict.ts";

/** One difference between the server's response and the prediction. */
export type DryRunDifference =
  /**
   * Added by the server: `defaulted`, `admitted` (by admission), `filledIn` (by either). `canonical`: an equivalent
   * notation. `reset`: this endpoint does not write the field. `changed`: modified by admission or conversion.
   */
  | {
      readonly cause: "defaulted" | "admitted" | "filledIn" | "canonical" | "reset" | "changed";
      readonly path: FieldPath;
      readonly predictedValue: Value | undefined;
      readonly serverValue: Value | undefined;
    }
  | { readonly cause: "conflictMissed" | "conflictNotThere"; readonly conflict: StatusCause }
  /** A manager's fields differ from the prediction. */
  | { readonly cause: "owners"; readonly manager: ManagerIdentity; readonly paths: readonly FieldPath[] };

export interface DryRunVerification {
  /**
   * `decided`: the prediction was undecided, so only the dry run gives an answer. The outcome is `agrees` even if there
   * are expected differences, such as server defaults.
   */
  readonly outcome: "agrees" | "differs" | "decided";
  readonly answer: DryRunOutcome;
  readonly differences: readonly DryRunDifference[];
}

/** Compares a dry run's answer with the prediction of the snapshot whose object was sent. */
export function verifyPrediction(snapshot: Snapshot, dryRunOutcome: DryRunOutcome): DryRunVerification {
  const prediction = predictWithoutDeployerSteps(snapshot);
  const differences =
    dryRunOutcome.kind === "accepted"
      ? diffAcceptedDryRun(snapshot, prediction, dryRunOutcome.object)
      : diffRefusedDryRun(prediction, dryRunOutcome);
  if (prediction.verdict === "undecided") return { outcome: "decided", answer: dryRunOutcome, differences };
  const isVerdictPredicted =
    dryRunOutcome.kind === "accepted"
      ? prediction.verdict !== "conflict" && prediction.verdict !== "refused"
      : isPredictedRefusal(prediction, dryRunOutcome.code);
  const matchesPrediction = isVerdictPredicted && differences.every(isExpectedDryRunDifference);
  return { outcome: matchesPrediction ? "agrees" : "differs", answer: dryRunOutcome, differences };
}

/** Whether the difference is outside the prediction's scope: a server-added value or a canonicalized one. */
export function isExpectedDryRunDifference({ cause }: DryRunDifference): boolean {
  return cause === "defaulted" || cause === "admitted" || cause === "filledIn" || cause === "canonical";
}

/** Whether the prediction was a rejection for the same reason. */
function isPredictedRefusal({ verdict }: Prediction, code: number): boolean {
  return code === 409 ? verdict === "conflict" || verdict === "refused" : verdict === "refused";
}

function diffRefusedDryRun(
  { conflicts }: Prediction,
  { code, causes }: Extract<DryRunOutcome, { kind: "refused" }>,
): readonly DryRunDifference[] {
  if (code !== 409) return [];
  const predictedCauses = listConflictCauses(conflicts);
  return [
    ...subtractCauses(causes, predictedCauses).map((conflict) => ({ cause: "conflictMissed" as const, conflict })),
    ...subtractCauses(predictedCauses, causes).map((conflict) => ({ cause: "conflictNotThere" as const, conflict })),
  ];
}

function listConflictCauses(conflicts: Prediction["conflicts"]): readonly StatusCause[] {
  return conflicts.flatMap(({ path, managers }) => managers.map((manager) => formatConflictCause({ manager, path })));
}

function subtractCauses(
  causes: readonly StatusCause[],
  excludedCauses: readonly StatusCause[],
): readonly StatusCause[] {
  const otherKeys = new Set(excludedCauses.map(({ field, message }) => `${field}\n${message}`));
  return causes.filter(({ field, message }) => !otherKeys.has(`${field}\n${message}`));
}

function diffAcceptedDryRun(
  snapshot: Snapshot,
  { conflicts, result }: Prediction,
  answer: Value,
): readonly DryRunDifference[] {
  if (result === undefined)
    return listConflictCauses(conflicts).map((conflict) => ({ cause: "conflictNotThere", conflict }));
  const { object, managedFields } = decodeLiveObject(answer);
  const { type, resetFields } = snapshot.kind;
  // The server drops the namespace of a cluster-scoped object.
  const namespacePaths = snapshot.kind.namespaced ? [] : [fieldPath("metadata", "namespace")];
  const ignoredPaths = [...serverSetMetadataPaths, lastAppliedPath, ...namespacePaths];
  const { removed, modified, added } = compare(result.object, object, type);
  const differingPaths = listTopmostPaths(union(union(removed, modified), added)).filter(
    (path) => !ignoredPaths.some((ignoredPath) => isAtOrBelow(path, ignoredPath)),
  );
  const defaulted = withDefaults(snapshot, [], result.object);
  const explainDifference = (path: FieldPath): DryRunDifference => {
    const predictedValue = valueAtPath(result.object, path, type);
    const defaultedValue = valueAtPath(defaulted.value, path, type);
    const serverValue = valueAtPath(object, path, type);
    const values = { path, predictedValue, serverValue };
    if (serverValue === undefined && [...iteratePaths(resetFields)].some((root) => isAtOrBelow(path, root)))
      return { cause: "reset", ...values };
    const isAdded = (predictedValue ?? null) === null;
    if (!isAdded && findScalarNotationDifference(predictedValue, serverValue, typeAtPath(type, path)))
      return { cause: "canonical", ...values };
    // This also covers an atomic list or map, which differs as a whole if a default was added inside it.
    if (defaultedValue !== undefined && serverValue !== undefined && equalValues(defaultedValue, serverValue))
      return { cause: "defaulted", ...values };
    return { cause: !isAdded ? "changed" : defaulted.isCertain ? "admitted" : "filledIn", ...values };
  };
  // A patch's manager also gets the defaults that the server fills in, which are not predicted.
  const isApply = snapshot.applier.decided && snapshot.applier.with === "server-side";
  return [
    ...differingPaths.map(explainDifference),
    ...(isApply ? diffManagedFieldsEntries(result.managedFields, managedFields) : []),
  ];
}

/** Metadata that every write sets, even in a dry run. */
export const serverSetMetadataPaths: readonly FieldPath[] = serverSetMetadataFields.map((name) =>
  fieldPath("metadata", name),
);

/** Finds, per manager, the paths that it owns in only one of the prediction and the response. */
function diffManagedFieldsEntries(
  predictedEntries: readonly ManagedFieldsEntry[],
  serverEntries: readonly ManagedFieldsEntry[],
): readonly DryRunDifference[] {
  return diffOwnership(predictedEntries, serverEntries).flatMap(
    ({ who: manager, lost, gained }): readonly DryRunDifference[] => {
      const paths = [...iteratePaths(union(lost, gained))];
      return paths.length === 0 ? [] : [{ cause: "owners", manager, paths }];
    },
  );
}

/**
 * Describes a difference between the dry run and the prediction in one sentence. Secret values are shown only as their
 * length.
 */
export function describeDryRunDifference(mismatch: DryRunDifference): string {
  switch (mismatch.cause) {
    case "conflictMissed":
      return `${mismatch.conflict.field}: ${mismatch.conflict.message}, which was not predicted`;
    case "conflictNotThere":
      return `${mismatch.conflict.field}: no ${mismatch.conflict.message}, although one was predicted`;
    case "owners":
      return `${mismatch.manager.manager} (${mismatch.manager.operation}) would own other fields than predicted: ${formatList(mismatch.paths.map(printPath))}`;
    case "reset":
      return `${printPath(mismatch.path)}: not written by this endpoint`;
    case "changed":
      return `${printPath(mismatch.path)}: ${formatValue(mismatch.serverValue)} instead of ${formatValue(mismatch.predictedValue)}, changed by admission or a conversion`;
    case "defaulted":
      return `${printPath(mismatch.path)}: ${formatValue(mismatch.serverValue)} by default`;
    case "admitted":
      return `${printPath(mismatch.path)}: ${formatValue(mismatch.serverValue)}, put in by admission`;
    case "filledIn":
      return `${printPath(mismatch.path)}: ${formatValue(mismatch.serverValue)}, filled in by a default or by admission`;
    case "canonical":
      return `${printPath(mismatch.path)}: stored as ${formatValue(mismatch.serverValue)}, the same in canonical form`;
  }
}

function formatValue(value: Value | undefined): string {
  return value === undefined ? "nothing" : formatShortValue(value);
}
