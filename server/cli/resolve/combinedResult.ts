/**
 * Reports the combined effect of a run's chosen resolutions, as text and as JSON.
 *
 * Invariant: forcing the apply is not offered as a step while one of its conflicts is undecided, since forcing would
 * override that conflict too.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { joinChanges } from "../../applyPlan/edits/public.ts";
import type { Plan, PlannedObject, Preview, UnitFinding } from "../../applyPlan/types/public.ts";
import { foldRows, toChangedObject } from "../../checks/printers/public.ts";
import { describeOptionStep } from "../../checks/resolutions/public.ts";
import { printFileRewrite } from "../fix/rewrites.ts";
import type { PlanRun } from "../model.ts";
import { formatProse } from "../plan/layout.ts";
import { formatSection, pointToVerbose } from "../plan/rowLines.ts";
import { toJsonKey, toJsonManager } from "../reports/jsonReport.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import type { DisputedField } from "./choices.ts";
import { failsApply, findSuppressedConflict, listDisputedFields } from "./choices.ts";
import { describeChosenFields } from "./chosenFields.ts";
import { findDeferral } from "./deferral.ts";
import { describeUnacceptedObjects, listDryRuns } from "./dryRuns.ts";
import { toJsonHunk } from "./hunkJson.ts";
import { describeOpenFields } from "./openFields.ts";
import { listJsonResolutions } from "./repeatedParts.ts";
import { toJsonPreview } from "./resolutionJson.ts";
import { describeLeftOutField, findLineNumber, type ResolveTextOptions } from "./resolutionText.ts";
import { judgeResult, listObjectWarnings, type Verdict } from "./verdict.ts";

export interface CombinedResult {
  readonly fields: readonly DisputedField[];
  readonly openFields: readonly DisputedField[];
  /** The name of a conflict without a finding. It cannot be chosen for, and force would overwrite it. */
  readonly suppressedConflict: string | undefined;
  /** Whether an apply fails for a field that is not decided. Only options that enable an edit are then listed. */
  readonly isBlocked: boolean;
  readonly preview: Preview;
  readonly verdict: Verdict;
  /** Why the deployer starts no apply of a contested field. */
  readonly deferral: UnitFinding | undefined;
}

/** `run` has passed `joinUnits`. */
export function combineResult(run: PlanRun): CombinedResult {
  const { plans } = run;
  const fields = listDisputedFields(plans);
  const openFields = fields.filter(({ dispute }) => dispute.chosen === undefined);
  const suppressedConflict = findSuppressedConflict(plans);
  const isBlocked = suppressedConflict !== undefined || openFields.some(failsApply);
  const recipes = listRecipes(plans, isBlocked);
  const collect = <Item>(list: (recipe: Preview) => readonly Item[]): readonly Item[] => recipes.flatMap(list);
  const preview: Preview = {
    files: joinChanges(recipes).files,
    editTexts: [...new Set(collect(({ editTexts }) => editTexts))],
    lookupFiles: collect(({ lookupFiles }) => lookupFiles),
    commands: [...new Map(collect(({ commands }) => commands).map((command) => [command.line, command])).values()],
    options: [
      ...new Map(collect(({ options }) => options).map((option) => [describeOptionStep(option), option])).values(),
    ],
    effects: collect(({ effects }) => effects),
  };
  const verdict = judgeResult(run, openFields);
  return {
    fields,
    openFields,
    suppressedConflict,
    isBlocked,
    preview,
    verdict,
    deferral: findDeferral(fields),
  };
}

/**
 * The options of all units are printed as one step, so one unit's force also waits for the conflicts of another. Beside
 * a post-renderer, whose flags fit only its own release, each option names its unit.
 */
function listRecipes(plans: readonly Plan[], isBlocked: boolean): readonly Preview[] {
  const tried = plans.flatMap(({ recipe, unit }) => (recipe ? { recipe, unitName: unit.name } : []));
  const namesUnits = plans.length > 1 && tried.some(({ recipe }) => recipe.options.some((one) => one.enablesEdits));
  return tried.map(({ recipe, unitName }) => ({
    ...recipe,
    options: recipe.options
      .filter(({ enablesEdits }) => enablesEdits || !isBlocked)
      .map((option) => (namesUnits ? { ...option, unitName } : option)),
  }));
}

/** The open choices, the diff, and what the apply then changes. */
export function printCombinedResult(
  run: PlanRun,
  { fields, openFields, preview, verdict, deferral }: CombinedResult,
  options: ResolveTextOptions,
): string {
  const chosenLines = describeChosenFields(fields, options);
  const diffs = preview.files.map((edited) => printFileRewrite(edited, run.getFileName(edited.path), options.useColor));
  const effectLines = formatEffects(preview, options);
  const printBlock = (lines: readonly string[]): string => `${lines.join("\n")}\n`;
  const blocks = diffs.length > 0 ? [diffs.join("")] : [];
  if (chosenLines.length > 0) blocks.push(printBlock(["Chosen:", ...chosenLines]));
  if (effectLines.length > 0)
    blocks.push(
      printBlock([
        `${deferral ? "A later apply" : "The apply then"} changes${openFields.length > 0 ? ", apart from open conflicts" : ""}:`,
        ...effectLines,
      ]),
    );
  const deletions = listDeletions(run.plans).map(({ object, findings }) => {
    const isCertain = findings.every(({ verdict }) => verdict !== "possiblyChanges" && verdict !== "mayLoseData");
    return sanitizeLine(`  ${formatObjectKey(object)}${isCertain ? "" : " (possibly)"}`);
  });
  if (fields.length > 0 && deletions.length > 0)
    blocks.push(printBlock(["The apply deletes, whatever you choose:", ...deletions]));
  blocks.push(...describeOpenFields(openFields, fields, options).map(printBlock));
  // A run without steps ends with a pointer to all warnings.
  const warnings = fields.length + verdict.leftOutFields.length === 0 ? [] : listObjectWarnings(run.plans);
  for (const field of [...warnings, ...verdict.leftOutFields])
    blocks.push(printBlock(describeLeftOutField(field, options)));
  const dryRunLines = describeUnacceptedObjects(run.plans);
  if (dryRunLines.length > 0) blocks.push(printBlock(dryRunLines));
  return blocks.map((block) => `${block}\n`).join("");
}

function formatEffects({ effects }: Preview, layout: ResolveTextOptions): readonly string[] {
  const objects = effects.map(({ object, consequences }) => toChangedObject(object, consequences));
  const { sections, counts, foldedCount } = foldRows(objects, layout);
  return [
    ...sections.flatMap((section) => formatSection(section, layout)),
    ...counts.flatMap((text) => formatProse("~ ", text, layout)),
    ...pointToVerbose(foldedCount),
  ];
}

/** No choice deletes an object, but the apply that `resolve` sends the user to may. */
function listDeletions(plans: readonly Plan[]): readonly PlannedObject[] {
  return plans.flatMap(({ objects }) => objects.filter(({ action }) => action === "delete"));
}

export function buildResultJson(
  { plans, getFileName }: PlanRun,
  result: CombinedResult,
  writtenFiles: readonly string[],
): object {
  const { fields, openFields, preview, verdict } = result;
  const dryRuns = listDryRuns(plans).map((report) => ({ ...report, object: toJsonKey(report.object) }));
  const resolutions = listJsonResolutions(
    fields.map((field, index) => ({ ...field, place: ["fields", index] })),
    getFileName,
  );
  return {
    fields: fields.map(({ id, plan, finding, dispute }, fieldIndex) => ({
      id,
      object: toJsonKey(finding.object),
      path: printPath(finding.path),
      fields: finding.fields?.map((path) => printPath(path)),
      file: getFileName(finding.file),
      line: findLineNumber(plan, finding),
      code: finding.code,
      managers: finding.managers.map(toJsonManager),
      changedBy: dispute.changedBy,
      evidence: dispute.evidence,
      hunks: dispute.hunks.map(toJsonHunk),
      chosen: dispute.chosen ?? null,
      ...(dispute.restoration && { restoringCommand: dispute.restoration.line }),
      resolutions: resolutions[fieldIndex],
    })),
    ...toJsonPreview(preview, getFileName),
    deletions: listDeletions(plans).map(({ object }) => toJsonKey(object)),
    succeeds: verdict.succeeds,
    resolved: verdict.isResolved,
    open: openFields.length,
    leftOut: verdict.leftOutFields.map(({ plan, finding }) => ({
      object: toJsonKey(finding.object),
      path: printPath(finding.path),
      file: getFileName(finding.file),
      line: findLineNumber(plan, finding),
      code: finding.code,
      message: finding.message,
    })),
    otherErrors: verdict.otherErrorCount + verdict.refusedObjects.length,
    notChecked: verdict.notCheckedCount,
    ...(dryRuns.length > 0 && { verified: dryRuns }),
    problem: fields.find(({ dispute }) => dispute.refusal)?.dispute.refusal,
    written: writtenFiles.map(getFileName),
  };
}
