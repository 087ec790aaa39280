/**
 * Follows a review after it was accepted. Its verdict and its commands hold only for the files and the live objects
 * that the user has seen: a forced apply would also overwrite a change that was made since.
 */

import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { equalPaths, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { selectRequiredCommands } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isScaleToZero } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { getCommandContext } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { ReviewProgress } from "../../../shared/protocol/review.ts";
import { identifyPath } from "../../../shared/typed/atPath.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { listConsequencesOfApply, withApplyOptions } from "../../checks/resolutions/public.ts";
import { listConsequences } from "../../checks/rules/public.ts";
import { listChosenValues, listUnmetParts, type UnmetChoice } from "./chosenValues.ts";
import { areOwnedByApplier, type FreedFields, listFreedFields } from "./freedFields.ts";

export interface AcceptedReviewStatus {
  readonly progress: ReviewProgress;
  readonly unmet?: readonly UnmetChoice[];
  /** For `pending`, the review as far as its steps are still left. */
  readonly remaining?: UnownedFieldRemoval;
  /** Set if those steps are left although the files have been applied. */
  readonly isApplied?: true;
}

interface ProgressSources {
  readText(file: string): Promise<string>;
  /** Plans the review of the same unit anew, with the same choices. Undefined if its file is closed. */
  planAgain(): Promise<UnownedFieldRemoval | undefined>;
}

/**
 * Returns a function that tells what has become of the review. Its first call must follow the saving of the review's
 * edits. It records the files as they are then, since a formatter may have changed them on save.
 */
export function followAcceptedReview(
  accepted: UnownedFieldRemoval,
  { readText, planAgain }: ProgressSources,
): () => Promise<AcceptedReviewStatus> {
  const files = [...(accepted.basis?.files ?? []), ...accepted.files.map(({ path }) => path)];
  const chosenValues = listChosenValues(accepted);
  let savedTexts: readonly (string | undefined)[] | undefined;
  let wasApplied = false;
  let lostIds: ReadonlySet<string> = new Set();
  let isFinished = false;

  async function readStatus(): Promise<AcceptedReviewStatus> {
    // Some inputs, such as the templates of a packed chart, are no files of their own, and never have a text.
    const texts = await Promise.all(files.map((file) => readText(file).catch(() => undefined)));
    savedTexts ??= texts;
    if (savedTexts.some((text, index) => text !== texts[index])) return { progress: "filesChanged" };
    const current = await planAgain();
    if (current === undefined) return { progress: "unknown" };
    const freed = listFreedFields(accepted, current);
    const progress = judgeProgress(accepted, current, freed);
    if (progress === "unknown" || progress === "filesChanged") return { progress };
    const unmet = chosenValues.flatMap((chosen) => {
      const snapshot = current.basis?.snapshotsById.get(chosen.objectId);
      return snapshot !== undefined && (chosen.isKept || progress === "applied")
        ? listUnmetParts(chosen, snapshot)
        : [];
    });
    // A field's other manager is free to change it. That does not make up for a loss, unless the value is back.
    const lost = unmet.filter((each) => !each.isKept || !isSetByOthers(each) || lostIds.has(identifyChoice(each)));
    lostIds = new Set(lost.map(identifyChoice));
    wasApplied ||= progress === "applied";
    if (lost.length > 0) return { progress: "differs", unmet: lost };
    const remaining = withRemainingSteps(accepted, current, progress === "applied");
    if (progress === "applied")
      return remaining.preview?.commands.length
        ? { progress: "pending", remaining, isApplied: true }
        : { progress, unmet };
    // A value that comes back after the apply is a new change, even if it equals the one that was overwritten.
    return wasApplied || progress === "clusterChanged" ? { progress: "clusterChanged" } : { progress, remaining };
  }

  return async () => {
    const status = await readStatus();
    if (status.progress === "filesChanged") return isFinished ? { progress: "editedAfterApply" } : status;
    if (status.progress !== "unknown") isFinished = status.progress === "applied";
    return status;
  };
}

/**
 * A patch tests the object that it was planned for, so the patches are those of the current plan. The other commands
 * are safe to run again, and stay until the apply.
 */
function withRemainingSteps(
  accepted: UnownedFieldRemoval,
  current: UnownedFieldRemoval,
  isApplied: boolean,
): UnownedFieldRemoval {
  const { preview } = accepted;
  if (preview === undefined) return accepted;
  // Commands that come with further edits belong to choices which the user has not seen.
  const patches = current.files.length > 0 ? [] : (current.preview?.commands ?? []).filter(({ patch }) => patch);
  const others = isApplied ? [] : preview.commands.filter(({ patch }) => patch === undefined);
  return {
    ...accepted,
    preview: { ...preview, commands: [...others, ...patches], options: isApplied ? [] : preview.options },
  };
}

/** A scale to zero leaves the field without an owner, and an apply that resets it never gives zero. */
function isSetByOthers({ writers, path, liveValue }: UnmetChoice): boolean {
  return writers.length > 0 || isScaleToZero({ path, live: liveValue });
}

function identifyChoice({ objectId, path }: UnmetChoice): string {
  return `${objectId}:${identifyPath(path)}`;
}

function judgeProgress(
  accepted: UnownedFieldRemoval,
  current: UnownedFieldRemoval,
  freed: readonly FreedFields[],
): ReviewProgress {
  const snapshotsById = current.basis?.snapshotsById;
  if (snapshotsById === undefined || snapshotsById.size === 0) return "unknown";
  for (const [id, snapshot] of snapshotsById) {
    const reviewed = accepted.basis?.snapshotsById.get(id);
    if (isLiveStateKnown(reviewed ?? snapshot) && !isLiveStateKnown(snapshot)) return "unknown";
    if (reviewed === undefined || isAppliedOtherwise(reviewed, snapshot)) return "filesChanged";
    if (undoesUnseenChange(reviewed, snapshot)) return "clusterChanged";
  }
  const decided = accepted.disputes.filter(({ finding }) => finding.dispute.chosen !== undefined);
  const isApplied =
    (changesCluster(accepted) || (freed.length > 0 && freed.every(areOwnedByApplier))) &&
    // An object that the files no longer have is not read, so nothing shows that it has survived.
    decided.every(({ objectId }) => snapshotsById.has(objectId)) &&
    !current.disputes.some(({ id }) => decided.some((dispute) => dispute.id === id)) &&
    [...snapshotsById.values()].every((snapshot) => predict(snapshot).verdict === "unchanged");
  return isApplied ? "applied" : "pending";
}

function isLiveStateKnown({ live }: Snapshot): boolean {
  return live.state === "absent" || getUpToDateLiveObject(live) !== undefined;
}

/** A review without a known applier holds for every tool, so the one that the apply reveals changes nothing. */
function isAppliedOtherwise(reviewed: Snapshot, current: Snapshot): boolean {
  const { applier } = reviewed.applier.decided ? reviewed : current;
  return identifyApply({ ...reviewed, applier }) !== identifyApply(current);
}

/** Identifies who applies an object, how and where, all of which the settings and the project config can change. */
function identifyApply({ applier, live }: Snapshot): string {
  const { context } = getCommandContext("source" in live ? live.source : undefined);
  return JSON.stringify([context, applier.decided && [applier.manager, applier.with]]);
}

/** Whether the apply, forced if need be, would change a field that was written since the review. */
function undoesUnseenChange(reviewed: Snapshot, current: Snapshot): boolean {
  const liveObject = getUpToDateLiveObject(current.live);
  if (liveObject === undefined) return getUpToDateLiveObject(reviewed.live) !== undefined;
  if (getUpToDateLiveObject(reviewed.live) === undefined) return predict(current).verdict !== "unchanged";
  // The review's own commands edit the last-applied annotation, which every client-side apply then writes again.
  const writes = listConsequences(reviewed, liveObject).filter(
    ({ change, path }) => change !== undefined && !equalPaths(path, lastAppliedPath),
  );
  if (writes.length === 0) return false;
  const forced = predict(current).conflicts.length > 0 ? withApplyOptions(current, [{ kind: "force" }]) : current;
  return listConsequencesOfApply(current, forced).some(
    ({ category, path }) => category !== "restart" && writes.some((write) => pathsOverlap(write.path, path)),
  );
}

/** False if the steps only keep the live values as they are, so that none of them can show that they were taken. */
function changesCluster({ preview }: UnownedFieldRemoval): boolean {
  const { commands = [], options = [], effects = [] } = preview ?? {};
  return (
    selectRequiredCommands(commands).some(({ effect }) => effect.kind !== "installPlugin") ||
    options.some(({ isPermanent }) => !isPermanent) ||
    effects.some(({ consequences }) => consequences.length > 0)
  );
}
