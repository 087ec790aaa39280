/**
 * What the API server would do with a server-side apply.
 *
 * Invariant: the verdict and the conflict message, including its order, match the server's; what needs a conversion
 * between versions, or a schema that fits the live object, is "undecided" and never guessed. Defaulting, admission and
 * the kind's own validation come after the merge and are not predicted.
 * Counterpart in Go: the managedfields package's chain from FieldManager to StructuredMerge.
 */
import { compareUtf8Strings } from "../fieldpath/compare.ts";
import { difference, type FieldSet, isEmpty, iteratePaths, union } from "../fieldpath/set.ts";
import { printValidationProblems } from "../typed/validate.ts";
import { buildAcceptedOutcome } from "./acceptedOutcome.ts";
import { formatConflictMessage } from "./conflictText.ts";
import { refuseForbiddenNull } from "./forbiddenNull.ts";
import { kubectlManager, readLastAppliedFields } from "./lastApplied.ts";
import { restoreResetFields, validateLiveObject } from "./liveObject.ts";
import type { ApplyOutcome, Conflict, ManagerIdentity, ServerSideApplyRequest } from "./model.ts";
import { explainUncertaintyAcrossVersions } from "./otherVersions.ts";
import { type PreparedApply, prepareApply } from "./prepareApply.ts";
import { findRefusalBeforeMerge, refuseFailedPrecondition, refuseUnparsableValue } from "./refusals.ts";
import { apply, type SuccessfulWrite, type UpdaterOutcome } from "./updater.ts";

/** Predicts the API server's response to a server-side apply. */
export function predictApply(request: ServerSideApplyRequest): ApplyOutcome {
  const refusal = findRefusalBeforeMerge(request);
  if (refusal !== undefined) return refusal;
  const { live, type } = request;
  const liveSchemaErrors = live === undefined ? [] : validateLiveObject(live.object, type);
  if (liveSchemaErrors.length > 0)
    return {
      verdict: "undecided",
      reasons: [`the live object does not fit the schema: ${printValidationProblems(liveSchemaErrors)}`],
      conflicts: [],
    };

  const preparedApply = prepareApply(request);
  const outcome = allowLastAppliedConflicts(request, preparedApply, apply(preparedApply.writeRequest, request.force));
  if (outcome.kind === "failed") return { verdict: "refused", code: 500, message: outcome.message };
  const needsConversion = [...preparedApply.entries.values()].some(
    (entry) => entry.apiVersion !== preparedApply.writeRequest.apiVersion,
  );
  const decodeRefusal = preparedApply.isBuiltIn ? refuseUnparsableValue(request, needsConversion) : undefined;
  if (decodeRefusal !== undefined && needsConversion) return decodeRefusal;
  const conflicts = outcome.kind === "conflict" ? listConflicts(preparedApply, outcome.conflictsByManager) : [];
  const reasonsByUncertainManager = findUnpredictableManagers(request, preparedApply, outcome.touchedFields);
  if (reasonsByUncertainManager.size > 0) {
    // Other managers decide only conflicts and pruning, so without either the object does not depend on them.
    const isObjectKnown = request.force && outcome.kind === "written" && !dropsAppliedFields(preparedApply, outcome);
    return {
      ...(isObjectKnown && { object: outcome.object }),
      verdict: "undecided",
      reasons: [...reasonsByUncertainManager.values()],
      conflicts: conflicts.filter(({ manager }) => !reasonsByUncertainManager.has(manager)),
    };
  }
  const oldObject = preparedApply.writeRequest.live;
  const refuseNull = ({ object }: SuccessfulWrite): ApplyOutcome | undefined =>
    preparedApply.isBuiltIn
      ? undefined
      : refuseForbiddenNull(restoreResetFields(object, oldObject, request.resetFields), oldObject, type);
  const toFinalOutcome = (writeResult: SuccessfulWrite): ApplyOutcome =>
    decodeRefusal ??
    refuseFailedPrecondition(request) ??
    refuseNull(writeResult) ??
    buildAcceptedOutcome(request, preparedApply, writeResult);
  if (outcome.kind === "written") return toFinalOutcome(outcome);
  let forcedOutcome: ApplyOutcome | undefined;
  return {
    verdict: "conflict",
    message: formatConflictMessage(conflicts),
    conflicts,
    predictWithForce: () => (forcedOutcome ??= toFinalOutcome(outcome.writeWithForce())),
  };
}

/**
 * Drops the conflicts on fields that the last-applied annotation covers, if the field manager is `kubectl`. The server
 * lets that manager take over such fields without force.
 */
function allowLastAppliedConflicts(
  { live, manager, type }: ServerSideApplyRequest,
  { writeRequest }: PreparedApply,
  outcome: UpdaterOutcome,
): UpdaterOutcome {
  if (outcome.kind !== "conflict" || manager !== kubectlManager || live === undefined) return outcome;
  const lastAppliedFields = readLastAppliedFields(writeRequest.live, writeRequest.apiVersion, type);
  if (lastAppliedFields === undefined) return outcome;
  const conflicts = new Map<string, FieldSet>();
  for (const [key, set] of outcome.conflictsByManager) {
    const remainingConflicts = difference(set, lastAppliedFields);
    if (!isEmpty(remainingConflicts)) conflicts.set(key, remainingConflicts);
  }
  return conflicts.size === 0 ? outcome.writeWithForce() : { ...outcome, conflictsByManager: conflicts };
}

/** Whether the manager may no longer send a field of its previous apply. */
function dropsAppliedFields({ writeRequest }: PreparedApply, { owners }: SuccessfulWrite): boolean {
  const before = writeRequest.owners.get(writeRequest.self);
  const after = owners.get(writeRequest.self);
  if (before === undefined) return false;
  return before.apiVersion !== after?.apiVersion || !isEmpty(difference(before.set, after.set));
}

/** Lists conflicts by manager identity, then in field set order. */
function listConflicts({ entries }: PreparedApply, conflicts: ReadonlyMap<string, FieldSet>): readonly Conflict[] {
  const conflictList: Conflict[] = [];
  for (const [key, set] of [...conflicts].sort(([a], [b]) => compareUtf8Strings(a, b))) {
    const manager = entries.get(key);
    if (manager !== undefined) for (const path of iteratePaths(set)) conflictList.push({ manager, path });
  }
  return conflictList;
}

/** The entries at other API versions whose conflicts cannot be predicted, each with the reason. */
function findUnpredictableManagers(
  request: ServerSideApplyRequest,
  preparedApply: PreparedApply,
  touchedFields: FieldSet,
): ReadonlyMap<ManagerIdentity, string> {
  const { entries, writeRequest } = preparedApply;
  const reasonsByManager = new Map<ManagerIdentity, string>();
  for (const [key, entry] of entries) {
    if (entry.apiVersion === writeRequest.apiVersion) continue;
    // The server prunes the applier's dropped fields at the API version of its previous apply.
    const affectedFields = key === writeRequest.self ? union(touchedFields, entry.fields) : touchedFields;
    const reason = explainUncertaintyAcrossVersions(entry, affectedFields, request, preparedApply);
    if (reason !== undefined) reasonsByManager.set(entry, reason);
  }
  return reasonsByManager;
}
