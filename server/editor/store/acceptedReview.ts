/**
 * Follows a review after it was accepted. Its verdict and its commands hold only for the files and the live objects
 * that the user has seen: a forced apply would also overwrite a change that was made since.
 */

import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { equalPaths, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { selectRequiredCommands } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { getCommandContext } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { ReviewProgress } from "../../../shared/protocol/review.ts";
import { listConsequencesOfApply, withApplyOptions } from "../../checks/resolutions/public.ts";
import { listConsequences } from "../../checks/rules/public.ts";
import type { UnownedFieldRemoval } from "../../unit/types/public.ts";

interface ProgressSources {
  readText(file: string): Promise<string>;
  /** Plans the review of the same unit anew. Undefined if its file is closed. */
  planAgain(): Promise<UnownedFieldRemoval | undefined>;
}

/**
 * Returns a function that tells what has become of the review. Its first call must follow the saving of the review's
 * edits. It records the files as they are then, since a formatter may have changed them on save.
 */
export function followAcceptedReview(
  accepted: UnownedFieldRemoval,
  { readText, planAgain }: ProgressSources,
): () => Promise<ReviewProgress> {
  const files = [...(accepted.basis?.files ?? []), ...accepted.files.map(({ path }) => path)];
  let savedTexts: readonly (string | undefined)[] | undefined;
  let wasApplied = false;

  return async () => {
    // Some inputs, such as the templates of a packed chart, are no files of their own, and never have a text.
    const texts = await Promise.all(files.map((file) => readText(file).catch(() => undefined)));
    savedTexts ??= texts;
    if (savedTexts.some((text, index) => text !== texts[index])) return "filesChanged";
    const current = await planAgain();
    const progress = current === undefined ? "unknown" : judgeProgress(accepted, current);
    wasApplied ||= progress === "applied";
    // A value that comes back after the apply is a new change, even if it equals the one that was overwritten.
    return wasApplied && progress === "pending" ? "clusterChanged" : progress;
  };
}

function judgeProgress(accepted: UnownedFieldRemoval, current: UnownedFieldRemoval): ReviewProgress {
  const snapshots = [...(current.basis?.snapshotsById ?? [])];
  if (snapshots.length === 0) return "unknown";
  for (const [id, snapshot] of snapshots) {
    const reviewed = accepted.basis?.snapshotsById.get(id);
    if (isLiveStateKnown(reviewed ?? snapshot) && !isLiveStateKnown(snapshot)) return "unknown";
    if (reviewed === undefined || identifyApply(reviewed) !== identifyApply(snapshot)) return "filesChanged";
    if (undoesUnseenChange(reviewed, snapshot)) return "clusterChanged";
  }
  const decidedIds = accepted.disputes
    .filter(({ finding }) => finding.dispute.chosen !== undefined)
    .map(({ id }) => id);
  const isApplied =
    changesCluster(accepted) &&
    !current.disputes.some(({ id }) => decidedIds.includes(id)) &&
    snapshots.every(([, snapshot]) => predict(snapshot).verdict === "unchanged");
  return isApplied ? "applied" : "pending";
}

function isLiveStateKnown({ live }: Snapshot): boolean {
  return live.state === "absent" || getUpToDateLiveObject(live) !== undefined;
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

/** False if the steps only keep the cluster as it is, so that nothing there can show that they were taken. */
function changesCluster({ preview }: UnownedFieldRemoval): boolean {
  const { commands = [], options = [], effects = [] } = preview ?? {};
  return (
    selectRequiredCommands(commands).some(({ effect }) => effect.kind !== "installPlugin") ||
    options.some(({ isPermanent }) => !isPermanent) ||
    effects.some(({ consequences }) => consequences.length > 0)
  );
}
