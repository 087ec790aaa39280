/**
 * The resolutions that "Fix all", fixes on save and `fix` apply without asking. The user chooses all other resolutions,
 * one field at a time.
 */

import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { findContestedField } from "../../../shared/ownership/prediction/predict.ts";
import { findDispute } from "../resolutions/dispute.ts";
import { findFlippingField } from "../resolutions/flippingField.ts";
import { dropsLastingEdit, getInitialReplicas } from "../resolutions/leaveField.ts";
import type { Dispute, Proposal } from "../resolutions/model.ts";
import { listProposals } from "../resolutions/proposals.ts";
import { isSpecificToLiveObject, recommendIntent, sendsLiveValue } from "../resolutions/recommendation.ts";
import { buildLiveValueEdits, toWrittenPath } from "../resolutions/writeLiveValue.ts";
import type { FindingToFix, IdentifiedProposal } from "./fix.ts";
import { useLiveValue } from "./useLiveValue.ts";

export const leaveFieldId = "drop-field";

/**
 * The recommended resolution, if it only edits the file, and the file then still creates the same object on an empty
 * cluster.
 */
export function proposePreferredResolution(target: FindingToFix): IdentifiedProposal | undefined {
  const dispute = findDispute(target.snapshot, target);
  const intent = dispute && recommendIntent(dispute, (candidate) => listProposals(dispute, candidate).length > 0);
  if (dispute === undefined || intent === undefined) return undefined;
  const [proposal] = listProposals(dispute, intent);
  if (proposal?.leaving === "removal") return proposeRemoval(dispute, proposal);
  return intent === "take-theirs" ? proposeLiveSpelling(dispute) : undefined;
}

function proposeLiveSpelling(dispute: Dispute): IdentifiedProposal | undefined {
  if (!sendsLiveValue(dispute) || isSpecificToLiveObject(dispute)) return undefined;
  const { path, live = null } = dispute.field;
  const edits = buildLiveValueEdits(dispute.snapshot, { path, live });
  return edits?.length ? { id: useLiveValue.id, title: "Use the live spelling", preferred: true, edits } : undefined;
}

/**
 * Proposes removing the field from the file, but only if every cluster injects the field, or if it is an autoscaled
 * replica count. The fix for a replica count does not run automatically on save.
 */
function proposeRemoval(
  { snapshot, field }: Dispute,
  { liveChange, resetsOnce }: Proposal,
): IdentifiedProposal | undefined {
  const { path, managers } = field;
  // If the proposal needs a command to run first, the edit alone would make the next apply reset the field. The same
  // can happen to a field whose owner keeps changing, if the file's applier owns it at the moment.
  if (liveChange !== undefined) return undefined;
  if (findContestedField(snapshot, path) === undefined && findFlippingField(snapshot, path) !== undefined)
    return undefined;
  if (dropsLastingEdit(snapshot, field)) return undefined;
  const isSetOnEveryCluster = isFilledByClusterIfOmitted(snapshot, path, managers);
  if (!isSetOnEveryCluster && (resetsOnce || getInitialReplicas(snapshot, field) === undefined)) return undefined;
  return {
    id: leaveFieldId,
    title: "Leave the field to its owner",
    preferred: true,
    isSkippedOnSave: !isSetOnEveryCluster,
    fieldRemovals: [{ path: toWrittenPath(snapshot, path) }],
  };
}
