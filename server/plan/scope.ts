/** Moves what the user has accepted as unknowable out of a plan's gaps. Whatever could be checked is still reported. */
import type { NotCheckedReason } from "../deployers/applyUnit.ts";
import type { Gap, Plan, PlannedObject } from "../model/plan.ts";

/** `listAccepted` returns the causes and kinds that are out of scope for a file. */
export function applyScope(plan: Plan, listAccepted: (file: string) => readonly string[]): Plan {
  function isAccepted({ cause, kinds = [] }: NotCheckedReason, file: string): boolean {
    const accepted = listAccepted(file);
    return accepted.includes(cause) || (kinds.length > 0 && kinds.every((kind) => accepted.includes(kind)));
  }
  const isAcceptedObject = ({ action, notChecked, object, file }: PlannedObject): boolean =>
    action === "notChecked" && notChecked !== undefined && isAccepted({ ...notChecked, kinds: [object.kind] }, file);
  const isAcceptedGap = (gap: Gap): boolean => isAccepted(gap, gap.file);
  if (!plan.objects.some(isAcceptedObject) && !plan.gaps.some(isAcceptedGap)) return plan;
  return {
    ...plan,
    objects: plan.objects.map((object) => (isAcceptedObject(object) ? { ...object, action: "outOfScope" } : object)),
    gaps: plan.gaps.filter((gap) => !isAcceptedGap(gap)),
    outOfScope: [...plan.outOfScope, ...plan.gaps.filter(isAcceptedGap)],
  };
}
