/**
 * `fix --keep-live` for one plain file or rendered unit: `take-theirs` for many fields, and what became of each live
 * value.
 */

import { equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { holdsPrivateValue } from "../../../shared/ownership/prediction/valueMarks.ts";
import {
  formatObjectKey,
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  type ChosenField,
  listValuesSetByHand,
  type OmittedField,
  selectLiveFields,
} from "../../checks/fixes/public.ts";
import { describeOption, describeOptionStep } from "../../checks/resolutions/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import { noEdits } from "../edits/judge/approve.ts";
import { listAffectedNames, selectEffects } from "../edits/judge/policy.ts";
import { judgeChoices } from "../edits/judge/result.ts";
import type { TriedChoice } from "../edits/judge/trial.ts";
import { type FixScope, isEditedInPlace } from "../edits/scope.ts";
import { listScopeObjects } from "../edits/scopePlan.ts";
import {
  type Choice,
  findUndecidedConflict,
  getSnapshot,
  listDisputes,
  type UnitObject,
} from "../edits/unitObjects.ts";
import type { KeepLiveOutcome, Rewrite } from "../types/rewrites.ts";
import { describeRewrittenApply } from "./review/verdict.ts";

/** Limits the choices for a rendered unit in one run, since each one renders the unit at least once. */
const maxRenderedChoices = 50;

/** `scope.file` is a plain manifest, or the rendered text of the build. */
export async function planKeepLiveRewrite(scope: FixScope, pathTexts: readonly string[]): Promise<Rewrite> {
  const { analysis } = scope.context;
  // Use `findManualEdits` and not the findings: suppressing a finding does not make a manual edit safe to overwrite.
  const editedObjects = listObjectsOfFile(analysis, scope.file).filter((object) => {
    const snapshot = analysis.getSnapshot(object);
    return snapshot !== undefined && (pathTexts.length > 0 || listValuesSetByHand(snapshot).length > 0);
  });
  await analysis.waitForHistory(scope.file, editedObjects);
  const objects = listScopeObjects(scope);
  const selections = objects.flatMap((object) => {
    const snapshot = getSnapshot(object);
    return snapshot === undefined ? [] : { object, snapshot, ...selectLiveFields(snapshot, pathTexts) };
  });
  const choices = selections.flatMap(({ object, chosen }) => toChoices(object, chosen));
  const { trial, refusals } = await judgeChoices(
    objects,
    isEditedInPlace(scope) ? choices : choices.slice(0, maxRenderedChoices),
  );
  const madeChoices = "failure" in trial ? [] : trial.choices;
  const choicesByDispute = new Map(madeChoices.map((choice) => [choice.dispute, choice]));
  const openConflict = findUndecidedConflict(objects, madeChoices);
  const untried = `only ${maxRenderedChoices} fields are tried at a time. Run the command again`;
  const outcomes = selections.flatMap(({ snapshot, chosen, omitted }) => [
    ...omitted.map((field) => describeOmitted(snapshot, field)),
    ...chosen.map((field) => {
      const choice = choicesByDispute.get(field.dispute);
      return choice === undefined
        ? describeOmitted(snapshot, { ...field, reason: refusals.get(field.dispute) ?? untried, isWanted: true })
        : describeKept(field, choice, chosen, openConflict?.name);
    }),
  ]);
  const matchedPaths = selections.flatMap(({ matchedTexts }) => matchedTexts);
  const keptLive = { outcomes, matchedPaths };
  if ("failure" in trial) return { files: noEdits, keptLive };
  return { files: trial.preview.files, keptLive, verdict: await describeRewrittenApply(scope, trial) };
}

/** Sorts an object's choices like its findings, so that new keys and patches get the order that `resolve` gives them. */
function toChoices(object: UnitObject, fields: readonly ChosenField[]): readonly Choice[] {
  if (fields.length === 0) return [];
  const disputedPaths = listDisputes(object).flatMap(({ dispute }) => [dispute.field, ...dispute.leftovers]);
  const getRank = ({ path }: ChosenField): number => disputedPaths.findIndex((field) => equalPaths(field.path, path));
  return [...groupBy(fields, ({ dispute }) => dispute).values()]
    .map(([field]) => ({ field, rank: getRank(field) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ field: { dispute, proposal, isUnnamed = true } }) => ({
      object,
      dispute,
      proposal,
      isUnnamed,
      policy: "unasked",
    }));
}

function describeKept(
  { path, live, sent, managers, isMoving }: ChosenField,
  { dispute, proposal, effects }: TriedChoice,
  chosen: readonly ChosenField[],
  openConflictName: string | undefined,
): KeepLiveOutcome {
  const { snapshot } = dispute;
  const { writes = [], coupled = [], displaced = [], options = [] } = proposal;
  const value = writes.find((write) => equalPaths(write.path, path))?.value ?? live;
  const unchosenPaths = [...coupled, ...displaced].filter(
    (other) => !chosen.some((field) => equalPaths(field.path, other)),
  );
  const changedNames = [...unchosenPaths.map(formatShortFieldPath), ...listAffectedNames(effects)];
  const warnings = options.map((option) =>
    openConflictName === undefined
      ? describeOptionStep(describeOption(snapshot, option, options))
      : `it needs one forced apply. Don't force yet: that would also overwrite ${openConflictName}`,
  );
  if (isMoving)
    warnings.push("this pins a value that a controller keeps changing. To leave it to the controller, use --unowned");
  if (changedNames.length > 0) warnings.push(`the edit also changes ${formatList(changedNames)}`);
  warnings.push(...selectEffects(effects, "overridesBase", "pinsInOverlay").map(({ text }) => text));
  const valueText = holdsPrivateValue(snapshot, value) ? "the live value" : formatShortValue(value);
  return {
    state: "kept",
    subject: nameField(snapshot, path),
    detail: `${valueText}${managers.length === 0 ? "" : `, from ${formatOwnerNames(snapshot, managers)}`}`,
    warnings,
    edit: { path, before: sent, after: value },
  };
}

function describeOmitted(snapshot: Snapshot, { path, reason, isWanted }: OmittedField): KeepLiveOutcome {
  return {
    state: isWanted ? "refused" : "mentioned",
    subject: nameField(snapshot, path),
    detail: reason,
    warnings: [],
  };
}

function nameField({ object, live }: Snapshot, path: FieldPath): string {
  const namespace = stringAt(getUpToDateLiveObject(live), "metadata", "namespace");
  const objectName = formatObjectKey({ kind: object.kind, namespace, name: object.name ?? "" });
  return `${path.length === 0 ? "the live values" : formatShortFieldPath(path)} of ${objectName}`;
}
