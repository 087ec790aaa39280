/** Moves what the user has accepted as unknowable out of a plan's gaps. Whatever could be checked is still reported. */
import { acceptLosses, isAcceptedLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { rewordFinding } from "../../../shared/ownership/model/finding.ts";
import type { NotCheckedReason } from "../../desiredState/deployers/public.ts";
import type { Gap, Plan } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { losesData } from "./dataLoss.ts";

/** `listAccepted` returns the causes and kinds that are out of scope for a file. */
export function applyScope(plan: Plan, listAccepted: (file: string) => readonly string[]): Plan {
  function isAccepted({ cause, kinds = [] }: NotCheckedReason, file: string): boolean {
    const accepted = listAccepted(file);
    return accepted.includes(cause) || (kinds.length > 0 && kinds.every((kind) => accepted.includes(kind)));
  }
  const isAcceptedObject = ({ action, notChecked, object, file, removal }: PlannedObject): boolean =>
    action === "notChecked" &&
    notChecked !== undefined &&
    // An object may be unknown only because of another kind, as when its chart looks up a Secret.
    (isAccepted({ ...notChecked, kinds: [object.kind] }, file) ||
      (removal === undefined && isAccepted(notChecked, file)));
  const isAcceptedGap = (gap: Gap): boolean => isAccepted(gap, gap.file);
  if (!plan.objects.some(isAcceptedObject) && !plan.gaps.some(isAcceptedGap)) return plan;
  return {
    ...plan,
    objects: plan.objects.map((object) => (isAcceptedObject(object) ? toOutOfScope(object) : object)),
    gaps: plan.gaps.filter((gap) => !isAcceptedGap(gap)),
    outOfScope: [...plan.outOfScope, ...plan.gaps.filter(isAcceptedGap)],
  };
}

/** The finding about a deletion that was not checked says no more than its gap, and so is accepted with it. */
function toOutOfScope(planned: PlannedObject): PlannedObject {
  if (planned.removal === undefined) return { ...planned, action: "outOfScope" };
  const findings = planned.findings.flatMap((finding) => {
    if (!losesData(finding)) return isAcceptedLoss(finding) ? finding : [];
    return rewordFinding(
      acceptLosses(finding, planned.object, () => ({ kind: "outOfScope" })),
      {},
    );
  });
  return { ...planned, action: "outOfScope", findings };
}

/**
 * Counts what is out of scope in one phrase, such as "3 out of scope (encrypted, not-permitted)"; undefined if nothing
 * is.
 */
export function describeOutOfScope(plans: readonly Plan[]): string | undefined {
  const causes = plans.flatMap(listOutOfScope).map(({ cause }) => cause);
  return causes.length === 0 ? undefined : `${causes.length} out of scope (${[...new Set(causes)].sort().join(", ")})`;
}

/** Lists a plan's objects and gaps that are out of scope. */
export function listOutOfScope({ objects, outOfScope }: Plan): readonly Gap[] {
  const objectGaps = objects.flatMap(({ action, notChecked, file, range }) =>
    action === "outOfScope" && notChecked ? { ...notChecked, file, range } : [],
  );
  return [...objectGaps, ...outOfScope];
}
