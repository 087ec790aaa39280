/** Gives a dispute's safe proposal the form of a quick fix, so that "Fix all" can combine it with the others. */

import { removalLabel } from "../../../shared/intents.ts";
import { findDispute } from "../resolutions/dispute.ts";
import { findSafeProposal } from "../resolutions/unasked.ts";
import { toWrittenPath } from "../resolutions/writeLiveValue.ts";
import type { FindingToFix, IdentifiedFixProposal } from "./fix.ts";
import { useLiveValue } from "./useLiveValue.ts";

export const leaveFieldId = "drop-field";

export function proposeDisputeFix(target: FindingToFix): readonly IdentifiedFixProposal[] {
  const { snapshot } = target;
  const dispute = findDispute(snapshot, target);
  const proposal = dispute && findSafeProposal(dispute);
  if (dispute === undefined || proposal === undefined) return [];
  const fix = { preferred: true, isSkippedOnSave: !proposal.isSafeOnSave };
  const [write] = proposal.writes ?? [];
  if (write !== undefined) return [{ ...fix, id: useLiveValue.id, title: "Use the live spelling", writes: [write] }];
  const fieldRemovals = [{ path: toWrittenPath(snapshot, dispute.field.path) }];
  return [{ ...fix, id: leaveFieldId, title: `${removalLabel} the field`, fieldRemovals }];
}
