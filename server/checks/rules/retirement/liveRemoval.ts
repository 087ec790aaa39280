/** Builds the command that removes leftovers (live fields that the manifest lacks) where no apply would. */

import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { Leftover } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/refusals/excludedFields.ts";
import { buildPatchCommand, toKubectlObjectTarget } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { planHarmlessStep, planValueRemoval } from "./planRetirement.ts";
import { describeRemovalHarm } from "./protectedFields.ts";
import { planReplacingCommand } from "./replacingCommands.ts";

/**
 * Plans a patch that removes the leftovers from the live object. Skips the fields whose removal does harm or would be
 * refused by the API server. Undefined if no field remains, or if no command can be built.
 */
export function planLiveRemoval(snapshot: Snapshot, leftovers: readonly Leftover[]): AdvisedCommand | undefined {
  const target = leftovers.length === 0 || isSimulated(snapshot.live) ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined) return undefined;
  const removable = leftovers.filter(
    ({ path }) => describeRemovalHarm(snapshot, path) === undefined && !isReplacedByManifest(snapshot, path),
  );
  const { step } = planHarmlessStep(snapshot, [], (withheld) =>
    planValueRemoval(snapshot, target, removable, withheld),
  );
  if (step === undefined) return undefined;
  const purpose = "remove these fields from the cluster";
  const { kind, policy } = snapshot;
  const objectAfter = getUpToDateLiveObject(step.after.live);
  const getsDefault = step.removed.some(({ path }) => valueAtPath(objectAfter, path, kind.type) !== undefined);
  // A controller may see no reason to apply again, and no manager can block it.
  if (getsDefault && (policy === undefined || policy.isCommand))
    return planReplacingCommand(snapshot, target, { fields: step.removed, patch: step, purpose });
  return buildPatchCommand(step.target, purpose, step.operations, step.undoOperations);
}

/** Such a field must not go before the manifest's arrives. `planFieldExchange` builds its command. */
function isReplacedByManifest(snapshot: Snapshot, path: FieldPath): boolean {
  return findExclusiveFieldPairs(snapshot).some(({ stays }) => isAtOrBelow(path, stays));
}
