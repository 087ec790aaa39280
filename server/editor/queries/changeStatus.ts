/** The status item by the plan of the user's changes. */
import type { StatusBarState } from "../../../shared/messages.ts";
import { toSanitizedLine } from "../../../shared/ownership/words.ts";
import { getUnitName, prefixUnitName } from "../../unit/plan/verdicts.ts";
import type { Plan } from "../../unit/types/plan.ts";
import type { Changes } from "../background/model.ts";
import { listChangePlans } from "../views/changes/filePlans.ts";
import { describePlanStatus, rankIcon } from "./statusItem.ts";

export const checkingStatus: StatusBarState = { icon: "checking", text: "checking…", tooltip: "Finding out what your changes will do" };

/** The status of a file with these plans, which leads with the most urgent. */
export function describeChangeStatus(plans: readonly Plan[], { comparisons }: Changes): StatusBarState | undefined {
  const statuses = plans
    .map((plan) => {
      const { verdict, ...status } = describePlanStatus([plan]);
      const isNamed = verdict !== undefined && status.icon !== "unchanged" && status.icon !== "dataLoss";
      return { ...status, text: toSanitizedLine(prefixUnitName(isNamed ? getUnitName(plan) : undefined, status.text)) };
    })
    .sort((a, b) => rankIcon(a) - rankIcon(b));
  const [first, ...others] = statuses;
  if (first === undefined) return undefined;
  const further = others.filter(({ icon }) => icon !== "unchanged");
  const changingCount = further.filter(({ icon }) => icon === "fails" || icon === "changes").length;
  const uncheckedCount = first.icon === "changes" ? further.length - changingCount : 0;
  const extras = [changingCount > 0 ? `${changingCount} more` : [], uncheckedCount > 0 ? `${uncheckedCount} not checked` : []];
  const ref = comparisons.find(({ isSimulated }) => isSimulated)?.ref;
  const caveat = ref === undefined ? [] : `Compared with ${ref}: other managers' fields were not seen. Click to connect`;
  return {
    ...first,
    text: [first.text, ...(first.icon === "dataLoss" ? [] : extras.flat())].join(" · "),
    tooltip: [first.tooltip, further.slice(0, 3).map(({ text }) => text), caveat].flat().join("\n"),
  };
}

/** The status of all changes if they fail or lose data, for the times when the active file does not say so. */
export function describeHarmfulChanges(changes: Changes): StatusBarState | undefined {
  const status = changes.isOutdated ? undefined : describeChangeStatus(listChangePlans(changes), changes);
  return status?.icon === "fails" || status?.icon === "dataLoss" ? status : undefined;
}
