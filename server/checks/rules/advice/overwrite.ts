import type { Advice } from "../../../../shared/ownership/finding.ts";
import { attributeCollectionChanges, isEditedByUser } from "../../../../shared/ownership/mergeBase.ts";
import type { FieldConflict } from "../../../../shared/ownership/predict.ts";
import { classifyManager } from "../../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatList } from "../../../../shared/ownership/words.ts";
import { adviseLeavingToController, adviseRemovalOrIgnoreRule } from "./controllers.ts";
import { adviseNarrowingIgnoreRule } from "./ignoreRule.ts";
import { adviseInstallOnly } from "./installOnly.ts";
import { advisePlatformOptOut } from "./platforms.ts";
import { isSecretData, separateSecretInstruction } from "./secrets.ts";

/** Advice for an apply that overwrites another manager's field without a conflict. */
export function adviseOnOverwrite(snapshot: Snapshot, conflict: FieldConflict): Advice {
  const { managers } = conflict;
  const optOutAdvice = advisePlatformOptOut(snapshot, managers);
  if (optOutAdvice !== undefined) return optOutAdvice;
  if (isSecretData(snapshot, conflict.path))
    return adviseRemovalOrIgnoreRule(snapshot, conflict) ?? { advice: `To keep it, first ${separateSecretInstruction}` };
  if (managers.every((owner) => classifyManager(snapshot, owner).kind === "deployer"))
    return { advice: "Use the same value in both. To deploy it from one place only, first protect it from pruning in the other" };
  const narrowingAdvice = adviseNarrowingIgnoreRule(snapshot, conflict.path);
  if (narrowingAdvice !== undefined) return { advice: narrowingAdvice };
  return (
    adviseInstallOnly(snapshot, conflict) ??
    adviseLeavingToController(snapshot, conflict) ?? { advice: adviseKeepingLiveValue(snapshot, conflict) }
  );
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
