/** The resolutions that "Fix all", fixes on save and `fix` make without asking. All others are offers, which are tried one field at a time. */

import { isFilledByClusterIfOmitted } from "../../../shared/ownership/fields/injectedFields.ts";
import { findContestedField } from "../../../shared/ownership/predict.ts";
import { findDispute } from "../resolutions/dispute.ts";
import { findFlippingField } from "../resolutions/flippingField.ts";
import type { Dispute, Proposal } from "../resolutions/model.ts";
import { listProposals } from "../resolutions/proposals.ts";
import { isSameValue, isSpecificToLiveObject, recommendIntent } from "../resolutions/recommendation.ts";
import type { FindingToFix, IdentifiedProposal } from "./fix.ts";
import { buildLiveValueEdits, toWrittenPath } from "./keepLive/writeLiveValue.ts";
import { dropsLastingEdit, getInitialReplicas } from "./leaveField.ts";
import { useLiveValue } from "./useLiveValue.ts";

export const leaveFieldId = "drop-field";

/** The recommended resolution, if it only edits the file, and the file then still creates the same object on an empty cluster. */
export function proposePreferredResolution(target: FindingToFix): IdentifiedProposal | undefined {
  const dispute = findDispute(target.snapshot, target);
  const intent = dispute && recommendIntent(dispute, (candidate) => listProposals(dispute, candidate).length > 0);
  if (dispute === undefined || intent === undefined) return undefined;
  const [proposal] = listProposals(dispute, intent);
  if (proposal?.leaving === "removal") return proposeRemoval(dispute, proposal);
  return intent === "take-theirs" ? proposeLiveSpelling(dispute) : undefined;
}

function proposeLiveSpelling(dispute: Dispute): IdentifiedProposal | undefined {
  if (!isSameValue(dispute) || isSpecificToLiveObject(dispute)) return undefined;
  const { path, live = null } = dispute.field;
  const edits = buildLiveValueEdits(dispute.snapshot, { path, live });
  return edits?.length ? { id: useLiveValue.id, title: "Use the live spelling", preferred: true, edits } : undefined;
}

/** Only for fields that are injected on every cluster and, on explicit request, for autoscaled replicas. */
function proposeRemoval({ snapshot, field }: Dispute, { liveChange, resetsOnce }: Proposal): IdentifiedProposal | undefined {
  const { path, managers } = field;
  // Without its command, the edit would make the next apply reset the field. So may the edit of a field that the file holds at the moment.
  if (liveChange !== undefined) return undefined;
  if (findContestedField(snapshot, path) === undefined && findFlippingField(snapshot, path) !== undefined) return undefined;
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
