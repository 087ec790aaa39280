import { hasChildren } from "../../../shared/fieldpath/value.ts";
import { keepsLiveValueIfOmitted } from "../../../shared/ownership/fields/droppedFields.ts";
import { type Advice, adviseFieldRemoval } from "../../../shared/ownership/finding.ts";
import { attributeCollectionChanges, isEditedByUser } from "../../../shared/ownership/mergeBase.ts";
import type { FieldConflict } from "../../../shared/ownership/predict.ts";
import { areAllAutomaticWriters, classifyManager } from "../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatList, formatOwnerNames } from "../../../shared/ownership/words.ts";
import { isRequiredField } from "../../../shared/ownership/writes/withoutField.ts";
import { adviseOnIgnoreRule } from "./ignoreRule.ts";
import { adviseInstallOnly } from "./installOnly.ts";
import { buildLastAppliedRemoval, lastAppliedRemovalInstruction } from "./lastApplied.ts";
import { advisePlatformOptOut } from "./platforms.ts";
import { isSecretData, separateSecretInstruction } from "./secrets.ts";

/** Advice for an apply that overwrites another manager's field without a conflict. */
export function adviseOnOverwrite(snapshot: Snapshot, conflict: FieldConflict): Advice {
  const { managers } = conflict;
  const optOutAdvice = advisePlatformOptOut(snapshot, managers);
  if (optOutAdvice !== undefined) return optOutAdvice;
  if (isSecretData(snapshot, conflict.path))
    return adviseLeavingToController(snapshot, conflict) ?? { advice: `To keep it, first ${separateSecretInstruction}` };
  if (managers.every((owner) => classifyManager(snapshot, owner).kind === "deployer"))
    return { advice: "Use the same value in both. To deploy it from one place only, first protect it from pruning in the other" };
  const leavingAdvice = areAllAutomaticWriters(snapshot, managers) ? adviseLeavingToController(snapshot, conflict) : undefined;
  return adviseInstallOnly(snapshot, conflict) ?? leavingAdvice ?? { advice: adviseKeepingLiveValue(snapshot, conflict) };
}

/** Copying a whole list or map would undo the user's own changes of it. */
function adviseKeepingLiveValue(snapshot: Snapshot, conflict: FieldConflict): string {
  const changes = attributeCollectionChanges(snapshot, conflict);
  if (changes?.lacks.length)
    return `To keep ${changes.removedNames.length > 0 ? formatList(changes.lacks) : "what is removed"}, add it to the file`;
  return changes !== undefined && (changes.removedNames.length > 0 || isEditedByUser(snapshot, conflict.path))
    ? "Check that each of these changes is yours"
    : "To keep the live value, copy it into the file";
}

/** Advises how to leave the field to a controller. A client-side apply deletes what it sent before, even if another manager owns it now. */
function adviseLeavingToController(snapshot: Snapshot, conflict: FieldConflict): Advice | undefined {
  const { applier, object } = snapshot;
  const { path, managers, sent } = conflict;
  const outcomeClause = ` to leave it to ${formatOwnerNames(snapshot, managers)}`;
  // A non-empty list or map must stay in the file, or a new cluster would lack its items.
  const isRemovable = !hasChildren(sent) && !isRequiredField(object, path);
  if (isRemovable && keepsLiveValueIfOmitted(snapshot, conflict)) return adviseFieldRemoval(outcomeClause);
  const ignoreFieldAdvice = adviseOnIgnoreRule(snapshot, path);
  if (ignoreFieldAdvice !== undefined) return { advice: ignoreFieldAdvice };
  if (!isRemovable || !applier.decided) return undefined;
  if (applier.with === "helm3") return adviseFieldRemoval(`${outcomeClause}, after one reset to the default`);
  if (applier.with !== "client-side") return undefined;
  return { ...adviseFieldRemoval(`, but first ${lastAppliedRemovalInstruction}`), command: buildLastAppliedRemoval(snapshot, path) };
}
