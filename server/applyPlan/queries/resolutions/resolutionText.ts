/** The words for a tried resolution, which the command line and the editor's review share. */

import { isAtOrBelow, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { labelIntent } from "../../../../shared/intents.ts";
import { selectRequiredCommands } from "../../../../shared/ownership/model/finding.ts";
import type { ChangedBy } from "../../../../shared/ownership/prediction/history/authorship.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { capitalize } from "../../../../shared/util/text.ts";
import {
  describeOptionStep,
  describeRemovalOutcome,
  droppedEditWords,
  hiddenValueWarning,
  ignoredLaterEditWords,
  type LaterEdit,
  type NextApply,
} from "../../../checks/resolutions/public.ts";
import type { Consequence } from "../../../checks/rules/public.ts";
import type { ObjectFinding, PlanFinding } from "../../types/findings.ts";
import type { DisputeReport, EditPlace, Resolution } from "../../types/resolutions.ts";

/** Introduces the command that restores a live value which no choice keeps. */
export function introduceRestoration({ restoration, subject, deadEnd }: DisputeReport): string {
  const step = `run this${restoration?.lacksContext ? " against its cluster" : ""} after the apply`;
  return deadEnd === undefined ? `If you want the live ${subject} back, ${step}` : `${deadEnd}. To restore it, ${step}`;
}

/** `fileName` is that of the place, as the reader knows it. */
export function describeHandEdit({ valueName, line }: EditPlace, fileName: string): string {
  return `Edit by hand: ${valueName === undefined ? "start" : `the chart builds this text from ${valueName},`} at ${fileName}:${line}`;
}

/** Such as "Keep mine: apply once with --force-conflicts; the live value is lost". */
export function composeResolutionTitle(resolution: Resolution): string {
  const { intent, isRemoval, editTexts, commands, options } = resolution;
  const steps = [
    ...editTexts,
    ...selectRequiredCommands(commands).map(({ purpose }) => `run a command to ${purpose}`),
    ...options.map(describeOptionStep),
  ];
  const text = (steps.join(", then ") || "apply as it is") + describeOutcome(resolution);
  // The edit of a removal starts with its label.
  return isRemoval ? capitalize(text) : `${labelIntent(intent)}: ${text}`;
}

/** It has no value, since the rows above a title show those. Take theirs and Merge name the live value in their steps. */
function describeOutcome({ intent, isRemoval, liveOutcome, removalCost, isRecommended }: Resolution): string {
  const { kind, noun } = liveOutcome;
  if (isRemoval) return `; ${describeRemovalOutcome(liveOutcome, isRecommended ? undefined : removalCost?.lack)}`;
  if (intent === "take-theirs" || intent === "merge") return "";
  if (kind === "lost") return noun === "value" ? "; the live value is lost" : `; their changes to the ${noun} are lost`;
  if (kind === "replaced") return `; yours replaces the live ${noun}`;
  return intent === "leave" ? `; ${describeRemovalOutcome(liveOutcome, undefined)}` : "; nothing of theirs is lost";
}

/** Follows a removal's name. A recommended one leaves the field to a manager that fills it in on a new cluster too. */
export function mentionNewCluster({ removalCost, isRecommended }: Resolution): string {
  return removalCost?.lack === undefined || isRecommended ? "" : ` (${removalCost.lack})`;
}

const authorTexts: Readonly<Record<ChangedBy, string>> = {
  me: "You changed it",
  them: "They changed it",
  "both-apart": "You and they changed different parts",
  "both-same": "You and they changed the same value",
  unknown: "It is not known which side changed the value since the last apply",
};

/** Undefined for a dispute that is not about one value. */
export function describeAuthor({ kind, changedBy, evidence }: DisputeReport): string | undefined {
  if (kind !== "conflict" && kind !== "overwrite") return undefined;
  return `${authorTexts[changedBy]}${evidence === undefined ? "" : `, judging by ${evidence}`}`;
}

const remarksByNextApply: Readonly<Record<NextApply, string | undefined>> = {
  holds: undefined,
  contestedIfRewritten: "comes up again if they write another value",
  contested: "comes up again at their next write",
};

const remarksByLaterEdit: Readonly<Record<LaterEdit, string | undefined>> = {
  arrives: undefined,
  notInFile: undefined,
  conflicts: "your next edit of it will conflict, since they still own it",
  ignored: ignoredLaterEditWords,
};

/**
 * Lists what a resolution causes: the changes of the fields that it decides, the changes that the apply would not make
 * without it, and a restart that follows from either. Of other objects, only what it destroys is listed. The remaining
 * effects are shown once, for all choices together.
 */
export function listRemarks(finding: ObjectFinding<PlanFinding>, resolution: Resolution): readonly string[] {
  const { intent, effects, coupledPaths, deletedPaths } = resolution;
  const decidedPaths = [...(finding.fields ?? [finding.path]), ...coupledPaths, ...deletedPaths];
  // The diff lines above the choices already show the change from theirs to mine.
  const isInDiff = ({ category, isDestructive, path }: Consequence): boolean =>
    finding.diff !== undefined &&
    intent === "keep-mine" &&
    category === "value" &&
    !isDestructive &&
    isAtOrBelow(path, finding.path);
  const texts = effects.flatMap(({ object, consequences, incidental }) => {
    if (object.kind !== finding.object.kind || object.name !== finding.object.name)
      return consequences
        .filter((consequence) => consequence.isDestructive && !incidental?.has(consequence))
        .map(({ text }) => `${text} (${formatObjectKey(object)})`);
    const isDecided = ({ path }: Consequence): boolean => decidedPaths.some((decided) => pathsOverlap(decided, path));
    const isCaused = (consequence: Consequence): boolean =>
      consequence.category === "restart"
        ? consequences.some(
            (other) => other.category !== "restart" && isAtOrBelow(other.path, consequence.path) && isCaused(other),
          )
        : isDecided(consequence) || !incidental?.has(consequence);
    return consequences
      .filter(isCaused)
      .filter((consequence) =>
        consequence.category === "bookkeeping" ? isDecided(consequence) : !isInDiff(consequence),
      )
      .map(({ text }) => text);
  });
  return [...texts, ...describeCaveats(resolution)];
}

/** What a resolution costs besides the changes of its apply. */
export function describeCaveats({
  dropsEdit,
  nextApply,
  isAgainstSingleWrite,
  laterEdit,
  isEditKnown,
  chartCaveat,
  baseCaveat,
  writesHiddenValue,
  removalCost,
  mayWidenAccess,
}: Resolution): readonly string[] {
  const remarks = [
    writesHiddenValue ? hiddenValueWarning : undefined,
    removalCost?.isAccessRule ? "decides access, so check what a new cluster allows without it" : undefined,
    mayWidenAccess && !removalCost?.isAccessRule ? "may allow more access" : undefined,
    dropsEdit ? droppedEditWords[isEditKnown ? "remark" : "doubtfulRemark"] : undefined,
    isAgainstSingleWrite ? undefined : remarksByNextApply[nextApply],
    remarksByLaterEdit[laterEdit],
    chartCaveat,
    baseCaveat,
  ];
  return remarks.filter((remark) => remark !== undefined);
}
