/**
 * Builds the commands that get live fields out of an apply's way without a new field manager. A patch owns the values
 * that it writes, and the defaults of those that it removes, and would then block the user's next edit of them.
 */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { assumeCompleteManifest } from "../../../../shared/ownership/prediction/completeness.ts";
import type { KubectlObjectTarget } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { buildPatchCommand } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { simulateCommand } from "../commands/simulateCommand.ts";
import type { ReversiblePatch } from "./patches.ts";
import { planHarmlessStep, planRemovalByApply } from "./planRetirement.ts";

interface ReplacingRequest {
  /** The live fields that must go. */
  readonly fields: readonly { readonly path: FieldPath }[];
  /** The patch that changes their values itself. */
  readonly patch: ReversiblePatch | undefined;
  readonly purpose: string;
  /** Whether the snapshot after a command is as wanted. */
  readonly isSettled?: (after: Snapshot) => boolean;
}

/**
 * A server-side applier is handed the fields, so that its next apply replaces them. A client-side one gets the patch
 * under its own name. Where neither works, the patch is sent under kubectl's.
 */
export function planReplacingCommand(
  snapshot: Snapshot,
  target: KubectlObjectTarget,
  { fields, patch, purpose, isSettled = () => true }: ReplacingRequest,
): AdvisedCommand | undefined {
  function toCommand(
    sender: KubectlObjectTarget,
    text: string,
    candidate: ReversiblePatch | undefined,
  ): AdvisedCommand | undefined {
    const command = candidate && buildPatchCommand(sender, text, candidate.operations, candidate.undoOperations);
    if (command?.effect.kind !== "jsonPatch") return undefined;
    const after = simulateCommand(snapshot, command.effect);
    // The applier's entry may now own more than the file has, which would otherwise suggest a partial manifest.
    return after !== undefined && isSettled(assumeCompleteManifest(after)) ? command : undefined;
  }

  const { applier } = snapshot;
  if (applier.decided && applier.with !== "server-side")
    return toCommand({ ...target, manager: applier.manager }, purpose, patch);
  const handover = planHarmlessStep(snapshot, [], (withheld) => planRemovalByApply(snapshot, target, fields, withheld));
  return (
    toCommand(target, "let the next apply replace the old field", handover.step) ?? toCommand(target, purpose, patch)
  );
}
