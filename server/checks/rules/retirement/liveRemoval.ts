/** Builds the command that removes leftovers (live fields that the manifest lacks) where no apply would. */

import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { Leftover } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/refusals/excludedFields.ts";
import { buildPatchCommand, toKubectlObjectTarget } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { planHarmlessStep, planRemovalByApply, planValueRemoval, type RetirementStep } from "./planRetirement.ts";
import { describeRemovalHarm } from "./protectedFields.ts";
import { maxCommandLength } from "./retirementText.ts";

/**
 * Plans a patch that removes the leftovers from the live object. Skips the fields whose removal does harm or would be
 * refused by the API server. Undefined if no field remains, or if no command can be built.
 */
export function planLiveRemoval(
  snapshot: Snapshot,
  leftovers: readonly Leftover[],
): { readonly command: AdvisedCommand; readonly step: RetirementStep } | undefined {
  const target = leftovers.length === 0 || isSimulated(snapshot.live) ? undefined : toKubectlObjectTarget(snapshot);
  const removable = leftovers.filter(({ path }) => describeRemovalHarm(snapshot, path) === undefined);
  if (target === undefined) return undefined;
  const planStep = (plan: typeof planValueRemoval): RetirementStep | undefined =>
    planHarmlessStep(snapshot, [], (withheld) => plan(snapshot, target, removable, withheld)).step;
  // A field that the file replaces is best deleted by the apply itself. Without it, a probe is invalid, and a volume
  // gets an `emptyDir`, which excludes the file's source in turn.
  const replacedPaths = listReplacedPaths(snapshot, leftovers);
  const step =
    (replacedPaths.length > 0 ? planStep(planRemovalByApply) : undefined) ??
    (replacedPaths.some(isVolumeSource) ? undefined : planStep(planValueRemoval));
  if (step === undefined) return undefined;
  const purpose = step.method === "merge" ? "let the next apply replace their field" : "remove the leftovers";
  const command = buildPatchCommand(step.target, purpose, step.operations, step.undoOperations);
  return command === undefined || command.line.length > maxCommandLength ? undefined : { command, step };
}

function listReplacedPaths(snapshot: Snapshot, leftovers: readonly Leftover[]): readonly FieldPath[] {
  return findExclusiveFieldPairs(snapshot)
    .map(({ stays }) => stays)
    .filter((stays) => leftovers.some(({ path }) => isAtOrBelow(path, stays)));
}

function isVolumeSource(path: FieldPath): boolean {
  const list = path.at(-3);
  return list?.kind === "field" && list.name === "volumes";
}
