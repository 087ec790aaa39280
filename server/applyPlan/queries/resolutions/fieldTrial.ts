/** Tries the resolutions of one field of an open file, for its lens, its hover and its quick fixes. */

import type { FieldOffers } from "../../../../shared/intents.ts";
import type { ReviewFocus } from "../../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../../shared/util/text.ts";
import type { Dispute } from "../../../checks/resolutions/public.ts";
import { hasSameElements } from "../../../io/caching/graph.ts";
import { hideFindingWithChoices } from "../../masking/choices.ts";
import { createSnapshotHider } from "../../masking/openFiles.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { DisputeReport } from "../../types/resolutions.ts";
import type { QueryContext } from "../context.ts";
import { findFieldDispute } from "./fieldDispute.ts";
import { type ResolvedDispute, resolveDispute } from "./resolveDispute.ts";

export interface TriedField extends FieldOffers, Pick<DisputeReport, "resolutions"> {
  /** Why the live value cannot be written. Sanitized. It is unset for a Secret, whose values are never written. */
  readonly takeTheirsObstacle: string | undefined;
}

/** Caches trials while their texts are unchanged, since editors ask for quick fixes whenever the cursor moves. */
const trialsByDispute = new WeakMap<
  Dispute,
  { readonly inputs: readonly unknown[]; readonly result: Promise<ResolvedDispute> }
>();

/** A trial analyzes its object once for each offer. Beyond this length, that holds up the editor noticeably. */
const maxOptionalTrialLength = 16 * 1024;

/**
 * Undefined if the field is no longer contested, or while its files are half typed or have changed during the trial.
 * `isOptional` means that the caller can do without a trial, which it then gets only for an object of a usual size.
 */
export async function tryField(
  context: QueryContext,
  file: OpenFile,
  focus: ReviewFocus,
  isOptional = false,
): Promise<TriedField | undefined> {
  const { version } = file;
  const found = findFieldDispute(context, file, focus);
  if (found === undefined) return undefined;
  const { target, objects } = found;
  const { scope, located } = target.object;
  const { build } = scope;
  if (located.yamlDocument.lastValidParse != null) return undefined;
  if (isOptional && located.yamlDocument.text.length > maxOptionalTrialLength) return undefined;
  if (
    build !== undefined &&
    (build.rendering.hasPendingEdits || context.builds.isStaleBuildKeptWhileTyping(build.file))
  )
    return undefined;
  const inputs = [file.text, build?.rendering, scope.file.deployers];
  const known = trialsByDispute.get(target.dispute);
  const result =
    known !== undefined && hasSameElements(known.inputs, inputs)
      ? known.result
      : resolveDispute(objects, target, { tries: "all", choose: () => undefined });
  trialsByDispute.set(target.dispute, { inputs, result });
  const { masking, quotes } = createSnapshotHider(target.dispute.snapshot, context.analysis.getSecrets(located.file));
  const { contested, dispute } = hideFindingWithChoices(masking, quotes, (await result).finding);
  if (contested === undefined || file.version !== version) return undefined;
  const { resolutions } = dispute;
  // Undo in this file would not bring back a line that is removed from another one.
  const leavesElsewhere = resolutions.some(
    ({ intent, files }) => intent === "leave" && files.some(({ uri }) => uri !== file.uri),
  );
  const offers = contested.offers.map((offer) =>
    offer.isRemoval && leavesElsewhere ? { ...offer, needsReview: true } : offer,
  );
  const failure = target.dispute.snapshot.object.kind === "Secret" ? undefined : dispute.failures.get("take-theirs");
  return { ...contested, offers, resolutions, takeTheirsObstacle: failure && toSanitizedLine(failure) };
}
