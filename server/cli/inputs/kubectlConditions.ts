/** Says which flags of `kubectl apply` can fail it for a reason that is not predicted. */

import type { DeployCommand } from "../../../shared/deployCommand/command.ts";
import { listFlagsWithEffect } from "../../../shared/deployCommand/fields.ts";
import type { Plan } from "../../applyPlan/types/public.ts";

const conditionsByFlag: ReadonlyMap<string, string> = new Map([
  ["--match-server-version", "kubectl has the server's version"],
  ["--prune-whitelist", "your kubectl still has --prune-whitelist"],
]);

export function addKubectlConditions(plan: Plan, command: DeployCommand | undefined): Plan {
  const conditions = listFlagsWithEffect(command?.flags ?? [], "none").flatMap(
    (flag) => conditionsByFlag.get(flag) ?? [],
  );
  return conditions.length === 0 ? plan : { ...plan, successConditions: conditions };
}
