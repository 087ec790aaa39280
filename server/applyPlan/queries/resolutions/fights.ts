/** Words a dispute that no choice ends, and points to the arrangement that does. */

import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { isAddress } from "../../../../shared/util/address.ts";
import { capitalize } from "../../../../shared/util/text.ts";
import { adviseOnUndoneRestart } from "../../../checks/resolutions/public.ts";
import { nameGuide } from "../../../checks/rules/public.ts";
import type { UnitDispute } from "../../edits/unitObjects.ts";
import type { Resolution } from "../../types/resolutions.ts";

const addressGuide = nameGuide("field-keeps-changing", "a-vendors-manifest-at-an-address");

/** Phrased to end a sentence. */
export const addressObstacle: string = `the file is at an address, and cannot be edited. ${addressGuide}`;

/** Undefined unless the only choice is to undo a writer that will come back, or a restart. */
export function describeFight(
  { dispute, finding }: UnitDispute,
  resolutions: readonly Resolution[],
): string | undefined {
  const { snapshot, field, behavior } = dispute;
  const restartAdvice = adviseOnUndoneRestart(dispute);
  if (restartAdvice !== undefined)
    return `No edit of your files ends this. ${restartAdvice}. ${nameGuide("field-keeps-changing")}`;
  const [only, other] = resolutions;
  if (behavior !== "rewrites" || only?.intent !== "keep-mine" || other !== undefined) return undefined;
  if (only.isRecommended || only.files.length + only.commands.length > 0) return undefined;
  const writer = field.managers.length === 0 ? snapshot.zeroScalerName : formatOwnerNames(snapshot, field.managers);
  const fight = `${snapshot.policy?.tool ?? "your apply"} and ${writer} fight over this field, and no choice ends that`;
  if (isAddress(finding.file)) return `${capitalize(fight)}. ${addressGuide}`;
  const section = snapshot.object.kind === "Secret" ? "a-secret-with-two-makers" : "if-the-field-cannot-be-left";
  return `${capitalize(fight)}. ${nameGuide("field-keeps-changing", section)}`;
}
