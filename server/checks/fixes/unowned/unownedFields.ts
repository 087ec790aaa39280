/**
 * Lists the fields of "Remove Fields I Don't Own", with the effect of removing each. `judgeJointRemoval` says which of them
 * can be removed, and `findReasonToAsk` which are preselected (ticked).
 *
 * Invariants: without the ticked fields, the manifest still creates the object. Applying that manifest leaves the live
 * values of the ticked fields unchanged, provided that the user first runs each field's `command`. While the applier is
 * unknown, no field is ticked that may be anybody's content.
 */

import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { dropFields } from "../../../../shared/manifest/dropFields.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { lastAppliedPinsResourceVersion } from "../../../../shared/ownership/refusals/validation/stateRefusals.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { findResetPrevention } from "../../resolutions/leaveField.ts";
import { type Consent, findReasonToAsk, type UnownedRemoval } from "../../resolutions/reasonToAsk.ts";
import { judgeJointRemoval, type Removability } from "../../resolutions/removability.ts";
import { buildLastAppliedRemoval } from "../../rules/advice/lastApplied.ts";
import { findUnownedFieldCandidates, type UnownedFieldCandidate } from "./candidates.ts";
import { explainNeededClaimStatus, listClaimStatusPaths } from "./claimStatuses.ts";
import { simulateCreation } from "./creation.ts";
import { explainUsersContent, findOwnContent, listDisputesIn, mayExpressUserIntent } from "./ownContent.ts";

export interface UnownedField extends Pick<UnownedFieldCandidate, "path" | "cause" | "owners"> {
  /**
   * The field's checkbox. `ticked`: removed by default. `unticked`: removed only if the user selects it. `locked`:
   * cannot be removed.
   */
  readonly state: "ticked" | "unticked" | "locked";
  /** Who set the field and, unless it is ticked, why it is kept. Empty for server-set fields. */
  readonly reason: string;
  /** What an object created without the field would lack: "replicas (defaults to 1)". Undefined if nothing. */
  readonly lack: string | undefined;
  /** The command to run before the first apply without the field, which would reset it otherwise. */
  readonly command: AdvisedCommand | undefined;
  /** Whether the first apply without the field resets or deletes its live value, and no command prevents that. */
  readonly changesLiveValue: boolean;
  /** Whether it counts as the user's whoever owns it, so that no other edit may leave it to its owner unasked. */
  readonly isUsersContent: boolean;
  /** Whether its removal needs no question beyond this consent. `state` is the answer for a command. */
  isCoveredBy(consent: Consent): boolean;
}

/** The fields of a manifest that its applier does not own. */
export const findUnownedFields: (snapshot: Snapshot) => readonly UnownedField[] = memoize((snapshot) => {
  const fields = judgeCandidates(snapshot);
  const isListed = (path: FieldPath): boolean => fields.some((field) => isAtOrBelow(path, field.path));
  return [...fields, ...listClaimStatuses(snapshot).filter(({ path }) => !isListed(path))];
});

function listClaimStatuses(snapshot: Snapshot): readonly UnownedField[] {
  return listClaimStatusPaths(snapshot).map((path) => {
    const reason = explainNeededClaimStatus(snapshot);
    return {
      path,
      cause: "default",
      owners: [],
      state: reason === undefined ? "ticked" : "unticked",
      reason: reason ?? "",
      lack: undefined,
      command: undefined,
      changesLiveValue: false,
      isUsersContent: false,
      isCoveredBy: () => reason === undefined,
    };
  });
}

function judgeCandidates(snapshot: Snapshot): readonly UnownedField[] {
  const candidates = findUnownedFieldCandidates(snapshot);
  if (candidates.length === 0) return [];
  const removals = candidates.map(
    (candidate): UnownedRemoval => ({
      snapshot,
      field: { path: candidate.path, managers: candidate.owners },
      disputes: listDisputesIn(snapshot, candidate),
      isRecord: !mayExpressUserIntent(snapshot, candidate),
      ownContent: findOwnContent(snapshot, candidate),
      loss: undefined,
    }),
  );
  const removabilities = judgeJointRemoval(
    snapshot,
    removals.map((removal) => ({
      ...removal.field,
      isRecord: removal.isRecord,
      mayStay: findReasonToAsk(removal, "command") !== undefined,
    })),
  );
  const { refused } = dropFields(snapshot.object, listPaths(candidates), snapshot.kind.type);
  const refusals = new Map(refused.map(({ path, reason }) => [path, reason]));
  const missingFields = describeMissingFields(snapshot, candidates);
  return candidates.flatMap((candidate, index) => {
    const removal = removals[index];
    const removability = removabilities[index];
    if (removal === undefined || removability === undefined) return [];
    const need = removability.need ?? refusals.get(candidate.path);
    return {
      ...toUnownedField(candidate, removal, { ...removability, need }),
      lack: missingFields.get(candidate.path),
    };
  });
}

function toUnownedField(
  candidate: UnownedFieldCandidate,
  removal: UnownedRemoval,
  { need, loss: predictedLoss, variable }: Removability,
): Omit<UnownedField, "lack"> {
  const { snapshot, disputes } = removal;
  const { cause, owners } = candidate;
  // A contested field is edited by its resolution, which is found by the field's own path.
  const path = (disputes.length === 0 ? variable : undefined) ?? candidate.path;
  const loss = cause === "serverSet" || need !== undefined ? undefined : predictedLoss;
  const isPinnedVersion = printPath(path) === ".metadata.resourceVersion" && lastAppliedPinsResourceVersion(snapshot);
  let command: AdvisedCommand | undefined;
  if (isPinnedVersion) command = buildLastAppliedRemoval(snapshot);
  else if (loss?.isPreventable && owners.length > 0) command = findResetPrevention(snapshot, path)?.command;
  const choice = { ...removal, loss: loss && { text: loss.text, isPrevented: command !== undefined } };
  const reasonToKeep = need ?? findReasonToAsk(choice, "command");
  const ownerText = owners.length === 0 ? undefined : `set by ${formatOwnerNames(snapshot, owners)}`;
  return {
    path,
    cause,
    owners,
    command,
    changesLiveValue: loss !== undefined && command === undefined,
    isUsersContent: explainUsersContent(snapshot, candidate) !== undefined,
    state: need !== undefined ? "locked" : reasonToKeep === undefined ? "ticked" : "unticked",
    reason: [ownerText, reasonToKeep].filter((part) => part !== undefined).join("; "),
    isCoveredBy: (consent) => findReasonToAsk(choice, consent) === undefined,
  };
}

function listPaths(candidates: readonly UnownedFieldCandidate[]): readonly FieldPath[] {
  return candidates.map(({ path }) => path);
}

/**
 * Names each field that a new object would lack, with the default that takes its place. The creation is simulated
 * without all candidates, since the default of one may be copied from another.
 */
function describeMissingFields(
  snapshot: Snapshot,
  candidates: readonly UnownedFieldCandidate[],
): ReadonlyMap<FieldPath, string> {
  const contentPaths = listPaths(candidates.filter((candidate) => mayExpressUserIntent(snapshot, candidate)));
  if (contentPaths.length === 0) return new Map();
  const createdObject = simulateCreation(snapshot, listPaths(candidates));
  const describeField = (path: FieldPath): string => {
    const name = formatShortFieldPath(path);
    const createdValue = valueAtPath(createdObject, path, snapshot.kind.type);
    return createdValue === undefined ? name : `${name} (defaults to ${formatShortValue(createdValue, 20)})`;
  };
  return new Map(contentPaths.map((path) => [path, describeField(path)]));
}
