/**
 * Says which intent each command wants for a dispute: "Fix all" and `fix`, `fix --unowned`, `fix --keep-live`, and
 * "Remove all". `reasonToAsk.ts` says whether the command may have it.
 */

import { isCollection } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import { differsOnlyInNotation } from "../../../shared/ownership/model/compareValues.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { findFlippingField } from "../rules/advice/flippingField.ts";
import { onlyAddsTo } from "./dispute.ts";
import { getInitialReplicas } from "./leaveField.ts";
import type { Dispute, Proposal } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { findReasonToAsk, recommendEdit } from "./reasonToAsk.ts";
import { isSpecificToLiveObject } from "./recommendation.ts";

/** A recommended proposal that only edits the file, which then still creates a working object on an empty cluster. */
export interface SafeProposal extends Proposal {
  /** False if that object differs at first, so that only an explicit "Fix all" or `fix` may make the edit. */
  readonly isSafeOnSave: boolean;
}

/** The safe proposals remove an injected field or autoscaled replicas, or use the live spelling of an equal value. */
export function findSafeProposal(dispute: Dispute): SafeProposal | undefined {
  const { snapshot, field } = dispute;
  const intent = recommendEdit(dispute);
  const [proposal] = intent === undefined || !isAllowed(dispute, intent) ? [] : listProposals(dispute, intent);
  if (proposal === undefined || (proposal.liveChange ?? proposal.options) !== undefined) return undefined;
  if (proposal.leaving !== "removal") {
    const isRespelling =
      intent === "take-theirs" && proposal.writes?.length === 1 && differsOnlyInNotation(snapshot, field);
    return isRespelling && !isSpecificToLiveObject(dispute) ? { ...proposal, isSafeOnSave: true } : undefined;
  }
  const { path, managers } = field;
  // The next apply would reset a field whose owner keeps changing, if the file's applier owns it at the moment.
  if (findContestedField(snapshot, path) === undefined && findFlippingField(snapshot, path) !== undefined)
    return undefined;
  if (isFilledByClusterIfOmitted(snapshot, path, managers)) return { ...proposal, isSafeOnSave: true };
  const isAutoscaled = !proposal.resetsOnce && getInitialReplicas(snapshot, field) !== undefined;
  return isAutoscaled ? { ...proposal, isSafeOnSave: false } : undefined;
}

/**
 * The intent of `fix --unowned`. Running that command implies two choices: a field that `isUnowned` is left to its
 * manager, and the items that a program added to the file's lists are kept.
 */
export function chooseForUnowned(dispute: Dispute, isUnowned: boolean): Intent | undefined {
  if (isUnowned && isAllowed(dispute, "leave")) return "leave";
  const intent = dispute.kind === "conflict" ? findIntentThatKeepsItems(dispute) : undefined;
  return intent !== undefined && isAllowed(dispute, intent) ? intent : undefined;
}

function findIntentThatKeepsItems(dispute: Dispute): Intent | undefined {
  const { field, authorship, behavior } = dispute;
  const recommended = recommendEdit(dispute);
  if (recommended === "merge" || recommended === "take-theirs") return recommended;
  if (authorship.changedBy !== "unknown" || authorship.hasOwnEdit || behavior === "hand") return undefined;
  return (["merge", "take-theirs"] as const).find((intent) => {
    const value = listProposals(dispute, intent)[0]?.writes?.[0]?.value;
    return isCollection(value) && onlyAddsTo(field.sent, value);
  });
}

/** Whether "Remove all" starts with the field ticked. A field that the file lacks has no row in that list. */
export function startsTickedInReview(dispute: Dispute): boolean {
  const isWanted = listProposals(dispute, "leave")[0]?.leaving === "removal" || recommendEdit(dispute) === "leave";
  return dispute.kind !== "extra" && isWanted && findReasonToAsk({ dispute, intent: "leave" }, "list") === undefined;
}

/** The intent of `fix --keep-live`. Undefined if only the user may decide to keep the live value. */
export function chooseForKeepLive(dispute: Dispute): Intent | undefined {
  if (isAllowed(dispute, "take-theirs")) return "take-theirs";
  return recommendEdit(dispute) === "merge" && isAllowed(dispute, "merge") ? "merge" : undefined;
}

function isAllowed(dispute: Dispute, intent: Intent): boolean {
  return findReasonToAsk({ dispute, intent }, "command") === undefined;
}
