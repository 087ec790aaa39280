/** Collects what the review shows of a dispute besides its finding: who wrote the field, and which files are edited. */

import { findHarmlessForce, getDisputeWords, identifyDispute, isRemoval } from "../../../checks/resolutions/public.ts";
import { hasHazard } from "../../edits/judge/policy.ts";
import type { TriedChoice } from "../../edits/judge/trial.ts";
import { type FixScope, isEditedInPlace } from "../../edits/scope.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { ReviewedDispute, ReviewedEdit } from "../../types/review.ts";
import type { ChosenDispute } from "./reviewedChanges.ts";

export function toReviewedDispute(
  { target: { dispute, object }, finding, choice, leadId }: ChosenDispute,
  fieldId: string,
  scope: FixScope,
): ReviewedDispute {
  const times = dispute.field.managers.flatMap(({ time }) => time ?? []);
  const { owners, lostItems, values } = getDisputeWords(dispute);
  return {
    id: identifyDispute(dispute),
    fieldId,
    objectId: object.located.summary.id,
    leadId,
    writer: owners,
    writtenAt: times.sort().at(-1),
    theirItems: lostItems?.short,
    theirValue: values?.live,
    hasAllTheirChanges: findHarmlessForce(dispute) === "includesTheirs",
    edit: choice && toReviewedEdit(choice, scope),
    finding,
  };
}

function toReviewedEdit(choice: TriedChoice, reviewed: FixScope): ReviewedEdit | undefined {
  const { editedPaths: paths = [], object, proposal, instruction, effects } = choice;
  if (paths.length === 0) return undefined;
  return {
    paths,
    instruction: isRemoval(proposal) ? instruction : undefined,
    isInOpenFile: isEditedInPlace(object.scope) && paths.every((path) => path === getPlanFileName(reviewed.file)),
    isPlain:
      instruction === undefined &&
      proposal.displaced === undefined &&
      !hasHazard(effects, "otherUnits", "otherFields", "pinsValue"),
  };
}
