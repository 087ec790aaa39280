/** Words a list that the cluster did not answer, so that no caller takes it for an empty one. */

import type { NotCheckedReason } from "../../desiredState/deployers/public.ts";
import type { ListableCustomResource, ObjectList } from "../../io/cluster/ports.ts";

/**
 * `doubt` says what stays unknown without the list. A refused list gives no reason: RBAC also refuses kinds that the
 * cluster lacks, and most users may not list every kind that a check asks about.
 */
export function describeUnansweredList(
  list: ObjectList,
  { plural }: Pick<ListableCustomResource, "plural">,
  doubt: string,
): NotCheckedReason | undefined {
  if (!("problem" in list && list.isUnanswered)) return undefined;
  return {
    cause: "unreachable",
    reason: `${doubt}, and ${plural} could not be listed: ${list.problem}`,
    nextStep: `Check again once kubectl can list ${plural}`,
  };
}
