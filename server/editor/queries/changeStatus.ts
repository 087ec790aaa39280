/**
 * Builds the status bar item from the plans of the commit. It prints the verdict of each whole apply, also for errors
 * that the user's changes did not cause.
 */
import path from "node:path";
import type { StatusBarState } from "../../../shared/messages.ts";
import { fitStatus, fitWords, maxLineLength } from "../../../shared/protocol/fitText.ts";
import { formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import { getUnitName, getVerdict, listFindings, prefixUnitName } from "../../applyPlan/plan/public.ts";
import type { LocatedLens, Plan } from "../../applyPlan/types/public.ts";
import type { Changes } from "../background/model.ts";
import type { ShownPlans } from "../store/model.ts";
import { listPlansOfFile } from "../store/shownPlans.ts";
import { listChangePlans } from "../views/changes/filePlans.ts";
import {
  describeOldProblems,
  isOldError,
  selectCausedByChanges,
  selectChangedApply,
} from "../views/changes/ownProblems.ts";
import { shortenPaths } from "../views/shortPaths.ts";
import { isComparedWithBase } from "../views/unitTree.ts";
import { appendUnsaved, describePlanStatus, needsUnitName, rankIcon } from "./statusItem.ts";

export const checkingStatus: StatusBarState = {
  icon: "checking",
  text: "checking…",
  tooltip: "Finding out what your changes will do",
};

/**
 * Builds the status bar state of an open file from the plans that the store has chosen to show for it. `ownStatus` is
 * the state that results from planning the open file alone.
 */
export function describeShownStatus(
  file: string,
  { source, plans }: ShownPlans,
  ownStatus: StatusBarState | undefined,
  changes: Changes,
): StatusBarState | undefined {
  const status = describeChangeStatus(plans, changes, file);
  if (status === undefined) return ownStatus && withCoverage(ownStatus, changes);
  // Prefer `ownStatus`, since it is more detailed.
  const saysTheSame = source === "own" && status.icon !== "dataLoss";
  if (ownStatus !== undefined && saysTheSame && rankIcon(ownStatus) <= rankIcon(status))
    return withCoverage(noteOldErrors(ownStatus, plans), changes);
  return withCoverage({ ...status, ...(ownStatus?.canMove && { canMove: true }) }, changes);
}

/**
 * Builds the status bar state for the applies that the user's changes break, or that block them or lose data. The editor
 * shows this state unless the active file's status already reports the failure or loss.
 */
export function describeHarmfulChanges(changes: Changes, unsavedFiles: readonly string[]): StatusBarState | undefined {
  if (changes.isOutdated) return undefined;
  const { outcome, loss } = getVerdict(listChangePlans(changes).map((plan) => selectCausedByChanges(plan)));
  if (outcome !== "fail" && loss === undefined) return undefined;
  const plans = listChangePlans(changes).map((plan) => selectChangedApply(plan, changes));
  const status = describeChangeStatus(plans, changes);
  if (status === undefined) return undefined;
  const unsavedInputs = unsavedFiles.filter((file) => listPlansOfFile(plans, file).length > 0);
  return fitStatus(markUnsaved({ ...status, text: shortenPaths(status.text) }, unsavedInputs));
}

const maxUnsavedNameLength = 30;

/** Marks a status that depends on unsaved text, and removes its tick, since an apply reads the files on disk. */
export function markUnsaved(
  status: StatusBarState,
  unsavedFiles: readonly string[],
  activeFile?: string,
): StatusBarState {
  if (unsavedFiles.length === 0) return status;
  const { icon } = status;
  const names = formatList(unsavedFiles.map((file) => path.basename(file)));
  const isOnlyActiveFile = unsavedFiles.every((file) => file === activeFile);
  const subject = unsavedFiles.length === 1 ? names : `${unsavedFiles.length} files`;
  const mark = ` · ${isOnlyActiveFile ? "" : `${fitWords(toSanitizedLine(subject), maxUnsavedNameLength)} `}not saved`;
  const fitted = fitStatus(status, maxLineLength - mark.length);
  return {
    ...status,
    icon: icon === "unchanged" ? "information" : icon,
    text: fitted.text + mark,
    tooltip: `${fitted.tooltip}\n${toSanitizedLine(`This holds only once you save ${names}: an apply reads what is on disk`)}`,
  };
}

/** Marks a lens whose verdict depends on unsaved text. A harm needs no mark, since nobody takes it for done. */
export function markLensUnsaved(lens: LocatedLens): LocatedLens {
  const isHarmless = lens.opens === "preview" && !lens.isFailure && !lens.isDestructive;
  return isHarmless ? { ...lens, title: appendUnsaved(lens.title) } : lens;
}

/**
 * Names the unit that a status is about. Plain manifests need a name only if they are not the open file. Among several
 * repositories, it starts with their folder.
 */
function nameUnit(plan: Plan, { comparisons }: Changes, activeFile: string | undefined): string | undefined {
  const { source, name, declaredAt } = plan.unit;
  if (source.kind !== "files") return getUnitName(plan);
  if (activeFile !== undefined) return undefined;
  const depth = name.split("/").length + (comparisons.length > 1 ? 1 : 0);
  return source.files.length === 1 ? declaredAt.file.split(path.sep).slice(-depth).join("/") : name;
}

function describeUnitStatus(plan: Plan, changes: Changes, activeFile: string | undefined): StatusBarState {
  const { verdict, ...status } = describePlanStatus([plan]);
  if (verdict === undefined || !needsUnitName(status, [plan])) return status;
  const text = toSanitizedLine(prefixUnitName(nameUnit(plan, changes, activeFile), status.text));
  return noteOldErrors({ ...status, text }, [plan]);
}

function noteOldErrors(status: StatusBarState, plans: readonly Plan[]): StatusBarState {
  const { length } = listFindings(plans).filter(isOldError);
  if (length === 0) return status;
  return { ...status, tooltip: `${status.tooltip}\n${describeOldProblems(length)} before your changes` };
}

/** Combines the statuses of several units: the most urgent one, followed by counts of the others. */
function describeChangeStatus(
  plans: readonly Plan[],
  changes: Changes,
  activeFile?: string,
): StatusBarState | undefined {
  const [leading, ...others] = plans
    .map((plan) => ({
      status: describeUnitStatus(plan, changes, activeFile),
      fails: getVerdict([plan]).outcome === "fail",
    }))
    // A unit that loses data has that icon even if it fails too.
    .sort((a, b) => rankIcon(a.status) - rankIcon(b.status) || Number(b.fails) - Number(a.fails));
  if (leading === undefined) return undefined;
  const first = leading.status;
  const further = others.map(({ status }) => status).filter(({ icon }) => icon !== "unchanged");
  const changingCount = further.filter(({ icon }) => icon === "fails" || icon === "changes").length;
  const uncheckedCount = first.icon === "changes" ? further.length - changingCount : 0;
  const textParts = [first.text];
  const failingCount = others.filter(({ fails }) => fails).length;
  if (first.icon !== "dataLoss" && changingCount > 0) textParts.push(`${changingCount} more`);
  else if (failingCount > 0) textParts.push(`${failingCount} will fail`);
  if (uncheckedCount > 0) textParts.push(`${uncheckedCount} not checked`);
  const tooltipLines = [first.tooltip, ...further.slice(0, 3).map(({ text }) => text)];
  const simulated = changes.comparisons.find(({ isSimulated }) => isSimulated);
  // A cluster may refuse one unit and answer for another.
  const isReadFromCluster = ({ objects }: Plan): boolean =>
    objects.some(({ live }) => live?.state === "live") && !objects.some(isComparedWithBase);
  if (simulated !== undefined && !plans.every(isReadFromCluster)) {
    const { ref, clusterProblem } = simulated;
    if (clusterProblem !== undefined) textParts.push(plans.some(isReadFromCluster) ? "partly read" : "no cluster");
    const nextStep =
      clusterProblem === undefined ? "Click to connect" : toSanitizedLine(`No cluster: ${clusterProblem}`);
    tooltipLines.push(`Compared with ${ref}: other managers' fields were not seen. ${nextStep}`);
  }
  return { ...first, text: textParts.join(" · "), tooltip: tooltipLines.join("\n") };
}

/**
 * Adds a caveat if the user's Git changes were not fully planned. If planning failed, the status also loses its success
 * icon, since the other units are unchecked.
 */
function withCoverage(status: StatusBarState, { comparisons }: Changes): StatusBarState {
  const { icon, text, tooltip } = status;
  const problem = comparisons.find((comparison) => comparison.problem !== undefined)?.problem;
  if (problem !== undefined && icon !== "fails" && icon !== "dataLoss")
    return {
      ...status,
      icon: icon === "unchanged" ? "information" : icon,
      text: `${text} · changes not checked`,
      tooltip: `${tooltip}\nYour changes were not checked as a whole: ${problem}`,
    };
  if (!comparisons.some(({ coversOnlyUnpushed }) => coversOnlyUnpushed)) return status;
  return {
    ...status,
    tooltip: `${tooltip}\nPushed commits are not covered: choose the base branch in the Changes view`,
  };
}
