/** The command that removes leftovers from the live object, for those that no apply removes. */

import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { Leftover } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { buildPatchCommand, toKubectlObjectTarget } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { planHarmlessStep, planValueRemoval, type RetirementStep } from "./planRetirement.ts";
import { describeRemovalHarm } from "./protectedFields.ts";
import { maxCommandLength } from "./retirementText.ts";

/** Leaves out the fields whose removal does harm or is refused. Undefined if none remains. */
export function planLiveRemoval(
  snapshot: Snapshot,
  leftovers: readonly Leftover[],
): { readonly command: AdvisedCommand; readonly step: RetirementStep } | undefined {
  const target = leftovers.length === 0 || isSimulated(snapshot.live) ? undefined : toKubectlObjectTarget(snapshot);
  const removable = leftovers.filter(({ path }) => describeRemovalHarm(snapshot, path) === undefined);
  const step =
    target &&
    planHarmlessStep(snapshot, [], (withheld) => planValueRemoval(snapshot, target, removable, withheld)).step;
  if (step === undefined) return undefined;
  const command = buildPatchCommand(step.target, "remove the leftovers", step.operations, step.undoOperations);
  return command === undefined || command.line.length > maxCommandLength ? undefined : { command, step };
}
