/**
 * What the API server would do with a server-side apply.
 *
 * Invariant: the verdict and the conflict message, including its order, match the server's; what needs a conversion between
 * versions, or a schema that fits the live object, is "undecided" and never guessed. Defaulting, admission and the kind's own
 * validation come after the merge and are not predicted.
 * Counterpart in Go: the managedfields package's chain from FieldManager to StructuredMerge.
 */
import { compareNames } from "../fieldpath/compare.ts";
import { difference, type FieldSet, isEmpty, iteratePaths, union } from "../fieldpath/set.ts";
import { printProblems } from "../typed/problem.ts";
import { buildAcceptedOutcome } from "./acceptedOutcome.ts";
import { formatConflictMessage } from "./conflictText.ts";
import { refuseForbiddenNull } from "./forbiddenNull.ts";
import { kubectlManager, readLastAppliedFields } from "./lastApplied.ts";
import { restoreResetFields, validateLiveObject } from "./liveObject.ts";
import type { ApplyOutcome, ApplyRequest, Conflict, ManagerIdentity } from "./model.ts";
import { getCertaintyAcrossVersions } from "./otherVersions.ts";
import { type PreparedApply, prepareApply } from "./prepareApply.ts";
import { checkBeforeMerge, refuseStaleObject, refuseUnreadableValue } from "./refusals.ts";
import { apply, type WriteOutcome, type WriteResult } from "./updater.ts";

/** The server's answer to an apply. */
export function predictApply(request: ApplyRequest): ApplyOutcome {
  const refusal = checkBeforeMerge(request);
  if (refusal !== undefined) return refusal;
  const { live, type } = request;
  const unfit = live === undefined ? [] : validateLiveObject(live.object, type);
  if (unfit.length > 0)
    return { verdict: "undecided", reasons: [`the live object does not fit the schema: ${printProblems(unfit)}`], conflicts: [] };

  const prepared = prepareApply(request);
  const outcome = asKubectl(request, prepared, apply(prepared.write, request.force));
  if (outcome.kind === "failed") return { verdict: "refused", code: 500, message: outcome.message };
  const converts = [...prepared.entries.values()].some((entry) => entry.apiVersion !== prepared.write.apiVersion);
  const unreadable = prepared.builtIn ? refuseUnreadableValue(request, converts) : undefined;
  if (unreadable !== undefined && converts) return unreadable;
  const conflicts = outcome.kind === "conflict" ? listConflicts(prepared, outcome.conflicts) : [];
  const doubts = listUncertainEntries(request, prepared, outcome.touched);
  if (doubts.size > 0) {
    return { verdict: "undecided", reasons: [...doubts.values()], conflicts: conflicts.filter(({ manager }) => !doubts.has(manager)) };
  }
  const stored = (written: WriteResult): ApplyOutcome =>
    unreadable ??
    refuseStaleObject(request) ??
    (prepared.builtIn
      ? undefined
      : refuseForbiddenNull(restoreResetFields(written.object, prepared.write.live, request.resetFields), prepared.write.live, type)) ??
    buildAcceptedOutcome(request, prepared, written);
  if (outcome.kind === "written") return stored(outcome);
  return { verdict: "conflict", message: formatConflictMessage(conflicts), conflicts, forced: () => stored(outcome.forced()) };
}

/** The `kubectl` manager may take fields that the last-applied annotation covers, so only other conflicts are reported. */
function asKubectl({ live, manager, type }: ApplyRequest, { write }: PreparedApply, outcome: WriteOutcome): WriteOutcome {
  if (outcome.kind !== "conflict" || manager !== kubectlManager || live === undefined) return outcome;
  const allowed = readLastAppliedFields(write.live, write.apiVersion, type);
  if (allowed === undefined) return outcome;
  const conflicts = new Map<string, FieldSet>();
  for (const [key, set] of outcome.conflicts) {
    const rest = difference(set, allowed);
    if (!isEmpty(rest)) conflicts.set(key, rest);
  }
  return conflicts.size === 0 ? outcome.forced() : { ...outcome, conflicts };
}

/** Lists conflicts by manager identity, then in field set order. */
function listConflicts({ entries }: PreparedApply, conflicts: ReadonlyMap<string, FieldSet>): readonly Conflict[] {
  const listed: Conflict[] = [];
  for (const [key, set] of [...conflicts].sort(([a], [b]) => compareNames(a, b))) {
    const manager = entries.get(key);
    if (manager !== undefined) for (const path of iteratePaths(set)) listed.push({ manager, path });
  }
  return listed;
}

/** The entries at other API versions whose conflicts cannot be predicted, each with the reason. */
function listUncertainEntries(
  request: ApplyRequest,
  { entries, write, builtIn }: PreparedApply,
  touched: FieldSet,
): ReadonlyMap<ManagerIdentity, string> {
  const { type, typeAt, config } = request;
  const versions = { live: write.live, config, builtIn, type, typeAt, liveAt: request.live?.atVersions, filter: write.filter };
  const doubts = new Map<ManagerIdentity, string>();
  for (const [key, entry] of entries) {
    if (entry.apiVersion === write.apiVersion) continue;
    // The server prunes the applier's dropped fields at the API version of its previous apply.
    const concerned = key === write.self ? union(touched, entry.fields) : touched;
    const certainty = getCertaintyAcrossVersions(entry, concerned, versions);
    if (certainty.kind === "serverDecides") doubts.set(entry, certainty.reason);
  }
  return doubts;
}
