/**
 * The gate that refuses to put a value into a file if it came from a secret or from admission, or is unknown. Every
 * choice passes it in `applyPlan/edits/writeChoices.ts`, and every quick fix in `checks/fixes/fixes.ts`.
 * Proposals that it would refuse are not offered. Each refusal is phrased to end a sentence.
 *
 * It looks at the values, before any file is chosen. `applyPlan/edits/judge/texts.ts` looks at the edited texts.
 */

import { fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findAdmissionChange, mayDifferByAdmission } from "../../../shared/ownership/prediction/admission/changes.ts";
import { findValueMark, type ValueMark } from "../../../shared/ownership/prediction/valueMarks.ts";
import { markHiddenWrites } from "./hiddenWrites.ts";
import type { Dispute, Proposal } from "./model.ts";

const repeatedSecretRefusal = "their change holds the value of a Secret, or one that Helm has stored. Make it by hand";

/** Says why one of these values must not be written; undefined if all may be. */
export function findWriteRefusal(snapshot: Snapshot, writes: readonly FieldValueWrite[]): string | undefined {
  for (const write of writes) {
    const mark = isValueOfSecret(snapshot, write) ? ({ kind: "secret" } as const) : findValueMark(snapshot, write);
    if (mark !== undefined) return describeMark(mark);
  }
  return undefined;
}

/** A quick fix that is no choice has no review in which to ask, so it writes no hidden value either. */
export function mayWriteWithoutReview(snapshot: Snapshot, writes: readonly FieldValueWrite[]): boolean {
  const { hiddenPaths } = markHiddenWrites(snapshot, { intent: "take-theirs", writes });
  return (hiddenPaths ?? findWriteRefusal(snapshot, writes)) === undefined;
}

/**
 * Like `findWriteRefusal`, and also refuses to take admission's value for somebody's change, or to copy a known
 * secret. `keep-mine` and `leave` copy nothing from the cluster, so they always pass.
 */
export function findProposalRefusal(
  dispute: Dispute,
  { intent, writes = [], repeatsSecret }: Proposal,
): string | undefined {
  if (intent === "keep-mine" || intent === "leave") return undefined;
  return (
    findWriteRefusal(dispute.snapshot, writes) ??
    (repeatsSecret ? repeatedSecretRefusal : undefined) ??
    findAdmissionRefusal(dispute, writes)
  );
}

function findAdmissionRefusal(
  { snapshot, isNamedByUser }: Dispute,
  writes: readonly FieldValueWrite[],
): string | undefined {
  if (writes.some(({ path }) => findAdmissionChange(snapshot, path)?.recurs))
    return "admission probably sets the live value at each apply";
  return !isNamedByUser && writes.some(({ path }) => mayDifferByAdmission(snapshot, path))
    ? "it may come from admission"
    : undefined;
}

/** Of a Secret, only the labels are known to be public. */
function isValueOfSecret({ object }: Snapshot, { path }: FieldValueWrite): boolean {
  return object.kind === "Secret" && !isAtOrBelow(path, fieldPath("metadata", "labels"));
}

function describeMark(mark: ValueMark): string {
  switch (mark.kind) {
    case "secret":
      return "the values of a Secret are never written to files. Copy it yourself";
    case "placeholder":
      return "the file has a placeholder there. Change the value that fills it in";
    case "filled":
      return "the live value may hold a secret that was filled in for a placeholder. Change it by hand";
    case "unknown":
      return `it depends on ${mark.input}, so the live value may hold a secret. Change it by hand`;
  }
}
