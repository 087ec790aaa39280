/**
 * Builds the quick fixes for a data-loss finding. The first fix undoes the change that causes the loss, and the second
 * makes an edit that protects the data. The others each accept the loss of one object.
 */

import { basename } from "node:path";
import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";
import { type Range, rangesTouch } from "../../../../shared/manifest/model.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { approveUndo, approveUnrendered } from "../../../applyPlan/edits/public.ts";
import { findRestatedLosses, listOccurrences, losesData } from "../../../applyPlan/plan/public.ts";
import type {
  FileEdits,
  FileFix,
  FixStep,
  LensStep,
  LocatedHover,
  Plan,
  PlanFinding,
} from "../../../applyPlan/types/public.ts";
import { projectConfigName } from "../../../io/files/public.ts";
import { toShownFinding } from "../../store/combinedFindings.ts";

/**
 * The maximum number of edit steps in one fix. Each step parses its file, and the editor asks for fixes whenever the
 * cursor moves.
 */
const maxSteps = 40;

const acceptingFixId = "accept-loss";

/**
 * Lists the fixes for the data loss in a range. `plans` must be current, and not merged by `foldProblems`. All losses
 * at one position count as one problem, so a fix that saves data is offered only if it covers them all.
 */
export function listLossFixes(
  plans: readonly Plan[],
  { file, version }: { readonly file: string; readonly version: number },
  range: Range,
): readonly FileFix[] {
  const occurrences = listOccurrences(plans).filter(
    ({ finding }) => finding.file === file && rangesTouch(finding.range, range) && losesData(finding),
  );
  const [problem] = groupBy(occurrences, ({ finding }) => finding.range.start).values();
  if (problem === undefined) return [];
  const restated = findRestatedLosses(plans);
  const losses = problem.map(({ finding }) => finding);
  const findings = problem
    .map(({ finding, plan }) => toShownFinding(finding, plan))
    .filter((shown) => shown.object !== undefined);
  const undoSteps = [...new Set(losses.flatMap(({ lossFixes }) => lossFixes?.undo ?? []))];
  const toFix = (id: string, title: string, steps: readonly FixStep[]): readonly FileFix[] => {
    const approveSteps = steps.some((step) => undoSteps.includes(step)) ? approveUndo : approveUnrendered;
    const fix = approveSteps({ id, title, version, preferred: false, findings, files: runSteps(steps) });
    return fix === undefined || fix.files.length === 0 ? [] : [fix];
  };
  const keep = combineKeepFixes(
    losses.filter((loss) => !restated.has(loss)),
    undoSteps,
  );
  const entries = losses.flatMap(({ acceptingEntries = [] }) => acceptingEntries).slice(0, maxSteps);
  const acceptingFixes = [...groupBy(entries, ({ rule }) => rule.ignores[0].object)].flatMap(([name, group]) => {
    const steps = [...groupBy(group, ({ rule }) => JSON.stringify(rule)).values()].map(([{ step }]) => step);
    return toFix(acceptingFixId, `Accept the loss of ${name} in ${projectConfigName}`, steps);
  });
  return [
    ...toFix("undo-change", "Undo this change", undoSteps),
    ...(keep ? toFix("keep-data", keep.title, keep.steps) : []),
    ...acceptingFixes,
  ];
}

/** Adds links to the fixes of a data loss to a hover, unless the hover already has fixes. */
export function linkLossFixes(
  hover: LocatedHover | undefined,
  plans: readonly Plan[],
  openFile: { readonly file: string; readonly version: number },
  offset: number,
): LocatedHover | undefined {
  const links = listLossFixes(plans, openFile, { start: offset, end: offset }).map(({ title }) => ({
    title,
    link: title,
  }));
  if (links.length === 0) return hover;
  // Drop the text "Not checked: not connected": it would contradict the data-loss diagnostic, which comes from a
  // comparison with the base revision.
  if (hover === undefined || hover.actions.includes("connect"))
    return { markdown: "", range: hover?.range, actions: [], fixes: links, fixLinksOffset: offset };
  return hover.fixes.length > 0 ? hover : { ...hover, fixes: links, fixLinksOffset: offset };
}

/**
 * Builds the lens action for the first quick fix of a data loss. Its title also says which edit causes the loss,
 * because an entry that was removed has no line that could be underlined.
 */
export function listLossSteps(
  plans: readonly Plan[],
  openFile: { readonly file: string; readonly text: string; readonly version: number },
  { range: { start: offset }, lossFixes }: PlanFinding,
): readonly LensStep[] {
  const [fix] = listLossFixes(plans, openFile, { start: offset, end: offset });
  if (fix === undefined || fix.id === acceptingFixId) return [];
  const line = `line ${createLineIndex(openFile.text).positionAt(offset).line + 1}`;
  const edit = lossFixes?.removed === undefined ? line : `${lossFixes.removed} was removed next to ${line}`;
  const place = describeDeletedFile(lossFixes) ?? edit;
  return [{ runs: "quickFix", title: `${fix.title} (${place})`, fixTitle: fix.title, offset }];
}

/**
 * Names the deleted file that causes a data loss, as in "claim.yaml was deleted". Returns undefined if the cause is an
 * edit within a file.
 */
export function describeDeletedFile(lossFixes: PlanFinding["lossFixes"]): string | undefined {
  return lossFixes?.deletedFile && `${basename(lossFixes.deletedFile)} was deleted`;
}

function combineKeepFixes(
  losses: readonly PlanFinding[],
  undoSteps: readonly FixStep[],
): { readonly title: string; readonly steps: readonly FixStep[] } | undefined {
  const keepFixes = losses.flatMap((loss) => loss.lossFixes?.keep ?? []);
  const [first] = keepFixes;
  const needsUndo = keepFixes.some((fix) => fix.needsUndo);
  if (first === undefined || keepFixes.length < losses.length || (needsUndo && undoSteps.length === 0))
    return undefined;
  const title = keepFixes.every((fix) => fix.title === first.title) ? first.title : "Undo, and first protect the data";
  return { title, steps: [...(needsUndo ? undoSteps : []), ...keepFixes.flatMap(({ steps }) => steps)] };
}

/** Empty if a step cannot be made. */
function runSteps(steps: readonly FixStep[]): readonly FileEdits[] {
  if (steps.length > maxSteps) return [];
  return steps.reduce<ReturnType<FixStep>>((earlier, step) => earlier && step(earlier), []) ?? [];
}
