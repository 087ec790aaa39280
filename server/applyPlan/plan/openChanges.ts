/**
 * Describes the parts of a change that no plan action covers, such as a changed file that was not checked. While there
 * is one, no report or view says that nothing changes.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import type { ChangedFile } from "../types/changedFiles.ts";
import type { Plan, UnappliedChange } from "../types/plan.ts";

/** Selects the files that a report lists by name. */
export function selectListedFiles(files: readonly ChangedFile[] = []): readonly ChangedFile[] {
  return files.filter(({ status }) => status !== "shown" && status !== "noEffect");
}

/**
 * Selects the listed files that still have to be counted as not checked. This excludes the files that a plan already
 * counts as a gap, and those that the user has put out of scope.
 */
export function selectUncountedFiles(files: readonly ChangedFile[] = []): readonly ChangedFile[] {
  return selectListedFiles(files).filter(({ status, isCountedInPlan }) => status !== "outOfScope" && !isCountedInPlan);
}

/**
 * Such as "1 removed from the files, 2 changed files not checked". Empty if the plans' counts cover the whole change.
 */
export function describeOpenChanges(plans: readonly Plan[], files: readonly ChangedFile[] = []): string {
  const unapplied = plans.flatMap((plan) => plan.unapplied ?? []);
  const removedCount = unapplied.filter(({ change }) => change === "removed").length;
  const editCount = unapplied.length - removedCount;
  const fileCount = selectUncountedFiles(files).length;
  const acceptedCount = files.filter(({ status }) => status === "outOfScope").length;
  const phrases: string[] = [];
  if (removedCount > 0) phrases.push(`${removedCount} removed from the files`);
  if (editCount > 0) phrases.push(`${formatCount(editCount, "edit")} not applied`);
  if (fileCount > 0) phrases.push(`${formatCount(fileCount, "changed file")} not checked`);
  if (acceptedCount > 0) phrases.push(`${formatCount(acceptedCount, "changed file")} out of scope`);
  return phrases.join(", ");
}

/** Such as "deleted; loses ConfigMap shop/settings". `getFileName` names a file for the reader. */
export function describeFileChange(changedFile: ChangedFile, getFileName: (file: string) => string): string {
  const { change, renamedTo, gains = [], loses = [], edits = [] } = changedFile;
  if (renamedTo !== undefined) return `renamed to ${getFileName(renamedTo)}`;
  const objectLists = Object.entries({ loses, gains, edits }).flatMap(([verb, keys]) =>
    keys.length === 0 ? [] : `${verb} ${formatList(keys.map(formatObjectKey), maxNamedObjects)}`,
  );
  return [change, ...objectLists, ...describeCascade(changedFile)].join("; ");
}

function describeCascade({ cascade }: ChangedFile): readonly string[] {
  if (cascade === undefined) return [];
  const withData = formatList(cascade.withData.map(formatObjectKey), maxNamedObjects);
  const others = formatList(cascade.others.map(formatObjectKey), maxNamedObjects);
  const effects: string[] = [];
  if (withData) effects.push(`may lose the data of ${withData}`);
  if (others) effects.push(`also deletes ${others}`);
  if (cascade.isIncomplete) effects.push("deletes objects that could not be rendered");
  return [`a deletion in the cluster ${effects.join(", and ")}`];
}

const maxNamedObjects = 5;

export function describeUnappliedChange({ object, change, note }: UnappliedChange): string {
  const outcome =
    change === "removed"
      ? "is no longer in the files, and stays in the cluster"
      : "is edited, and the edit is not applied";
  return note ?? `${formatObjectKey(object)} ${outcome}`;
}
