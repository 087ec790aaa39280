/**
 * The judge's last stage: tries one resolution, or all chosen ones of an apply together, with their commands and
 * options. Invariant: the effects cover every object that an edit, a command or an option reaches, and not only the
 * disputed ones.
 */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { equalPaths, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { selectRequiredCommands } from "../../../../shared/ownership/model/finding.ts";
import { withLikelyReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { getPatchOriginal } from "../../../../shared/ownership/prediction/clientSideApply.ts";
import { isCurrentEntry } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import type {
  ApplyOption,
  CommandRequest,
  Dispute,
  Outcome,
  SimulationFailure,
} from "../../../checks/resolutions/public.ts";
import {
  causesNewFailure,
  describeOption,
  hasError,
  listConsequencesOfApply,
  listLiveChanges,
  listPossibleConsequences,
  planCommands,
  planObjectCommands,
  planRemainingCommands,
  selectIncidentalConsequences,
  setConflictsAside,
  simulateResolution,
  withApplyOptions,
  withLiveValues,
} from "../../../checks/resolutions/public.ts";
import { adjustApplierForDeployer } from "../../../desiredState/deployers/public.ts";
import { receiveSignals } from "../../../io/process/exitHandlers.ts";
import { withDryRunFacts } from "../../analysis/dryRunFacts.ts";
import { createFailedDryRunReport } from "../../queries/sendDryRun.ts";
import type { Change, EditPolicy } from "../../types/change.ts";
import type { DryRunReport, PlannedObject } from "../../types/plannedObject.ts";
import type { PlanOptions } from "../../types/planOptions.ts";
import type { ObjectEffects, Preview } from "../../types/resolutions.ts";
import { noChange } from "../change.ts";
import { describeNeededFlags } from "../neededFlags.ts";
import { addPostRendererSteps } from "../postRendererSteps.ts";
import type { Choice, UnitDispute, UnitObject } from "../unitObjects.ts";
import { decidesToo, getSnapshot, listDisputes } from "../unitObjects.ts";
import type { WrittenChoice } from "../writeChoices.ts";
import { writeChoices } from "../writeChoices.ts";
import { approve } from "./approve.ts";
import type { EditedObjects, EditedSnapshot } from "./objects.ts";
import { judgeObjects } from "./objects.ts";
import { hasHazard } from "./policy.ts";
import { nameReachedObjects } from "./reach.ts";

export interface Trial {
  readonly preview: Preview;
  readonly choices: readonly TriedChoice[];
  /** Whether the server is known to accept each object that was simulated, and no rule has an error for it. */
  readonly isAccepted: boolean;
  /** Whether some conflict has no chosen resolution. A forced apply would take over that field too. */
  readonly hasOpenConflict: boolean;
  readonly steps: Change;
  readonly edited: EditedObjects;
  /** Each reached object after the edits and the commands, by its ID. The options are not applied to it yet. */
  readonly played: ReadonlyMap<string, Snapshot>;
  /** If dry runs were asked for, their reports for the objects that the choices change. */
  readonly dryRuns: ReadonlyMap<PlannedObject, DryRunReport>;
}

export interface TriedChoice extends WrittenChoice, Outcome {}

export interface EarlierSteps extends Change {
  /** The choices whose edits are among the `files`. They are played again, since a later choice may break them. */
  readonly choices?: readonly WrittenChoice[];
  /** Leaves out the commands that the next apply does not need, for a caller that prints none of them. */
  readonly skipsOptionalCommands?: true;
  /** Set if the edits are fixes, which nobody has chosen for a field. A fix may correct its target's kind or name. */
  readonly fixPolicy?: EditPolicy;
}

/** Writes and approves the edit of one choice that has passed its trial together with others. */
export async function approveAlone(choice: TriedChoice): Promise<ReturnType<typeof approve>> {
  const written = await writeChoices([choice], []);
  return "failure" in written ? written : approve(written.files, choice.effects, choice.policy);
}

/**
 * Simulates the apply with the chosen resolutions, on top of the `earlier` steps.
 *
 * With `coversWholeApply`, the effects include the objects that the apply changes anyway, and a conflict without a
 * chosen resolution stays unresolved. Without it, a forced apply takes over every conflicting field, as it would if
 * only these choices were carried out.
 */
export async function tryChoices(
  unitObjects: readonly UnitObject[],
  newChoices: readonly Choice[],
  coversWholeApply: boolean,
  earlier: EarlierSteps = noChange,
  onDryRun: PlanOptions["onDryRun"] = undefined,
): Promise<Trial | SimulationFailure> {
  await receiveSignals();
  const newEdits = await writeChoices(newChoices, earlier.files);
  if ("failure" in newEdits) return newEdits;
  const choices = [...(earlier.choices ?? []), ...newEdits.choices];
  const edits = { ...newEdits, choices };
  const written = coversWholeApply || choices.length > 1 ? edits : await nameReachedObjects(edits, earlier.files);
  const isLocal = !coversWholeApply && earlier.fixPolicy === undefined && choices.every(staysInObject);
  const objects = isLocal ? [...new Set(choices.map(({ object }) => object))] : unitObjects;
  const givenUp = new Set([
    ...written.choices.flatMap(({ object, proposal }) => (proposal.leaving === "object" ? object : [])),
    ...(earlier.fixPolicy ? objects.filter(({ located }) => earlier.targetIds.has(located.summary.id)) : []),
  ]);
  const targetIds = new Set([...earlier.targetIds, ...choices.map(({ object }) => object.located.summary.id)]);
  const edited = await judgeObjects(objects, { files: written.files, targetIds }, givenUp);
  const effects = [...written.choices.flatMap((choice) => choice.effects), ...edited.effects];
  const approval = approve(written.files, effects, choices[0]?.policy ?? earlier.fixPolicy ?? "chosen");
  if ("failure" in approval) return approval;
  const { neededFlags } = edited;
  const allOptions = written.choices.flatMap(({ proposal }) => proposal.options ?? []);
  const options = [...new Map(allOptions.map((option) => [option.kind, option])).values()];
  const choicesByObject = groupBy(written.choices, ({ object }) => object);
  const isChosen =
    !earlier.skipsOptionalCommands && choices.every(({ policy, skipsFreeing }) => policy === "chosen" && !skipsFreeing);
  const extent = isChosen ? (coversWholeApply ? "all" : "choices") : "required";
  const isReached = (object: UnitObject): boolean => {
    const { action } = object.planned;
    if (choicesByObject.has(object) || edited.snapshots.has(object) || options.some(({ kind }) => kind !== "force"))
      return true;
    // A hook is deleted and created again, which a simulated apply does not describe.
    if (object.planned.hook !== undefined && action !== "fail") return false;
    if (extent === "all" && hasRemainingCommands(object)) return true;
    return action === "fail"
      ? coversWholeApply || options.length > 0
      : coversWholeApply && (action === "update" || action === "replace");
  };
  const predicted: ObjectTrial[] = [];
  const commands = new Map(earlier.commands);
  for (const object of objects.filter(isReached)) {
    const result = tryObject(
      object,
      { edited, earlier, options, extent },
      choicesByObject.get(object) ?? [],
      coversWholeApply,
    );
    if (result === undefined) continue;
    if ("failure" in result) return result;
    predicted.push(result);
    commands.set(object.located.summary.id, selectRequiredCommands(result.commands));
  }
  const allCommands = [...commands.values(), ...predicted.map((result) => result.commands)].flat();
  const results = onDryRun ? await Promise.all(predicted.map((result) => verifyTrial(result, onDryRun))) : predicted;
  const snapshot = written.choices.find(({ proposal }) => proposal.options !== undefined)?.dispute.snapshot;
  const possibleEffects = coversWholeApply
    ? objects.filter((object) => !isReached(object)).flatMap(listPossibleEffects)
    : [];
  const preview: Preview = {
    files: approval.files,
    editTexts: [...new Set(written.choices.flatMap(({ editText }) => editText ?? []))],
    lookupFiles: written.choices.flatMap(({ lookupFiles = [] }) => lookupFiles),
    commands: [...new Map(allCommands.map((command) => [command.line, command])).values()],
    options: [
      ...(snapshot === undefined ? [] : options.map((option) => describeOption(snapshot, option, options))),
      ...(neededFlags === undefined ? [] : [describeNeededFlags(neededFlags)]),
    ],
    effects: [...results.map(({ effects }) => effects), ...possibleEffects, ...edited.created].filter(
      ({ consequences }) => consequences.length > 0,
    ),
  };
  return {
    preview: addPostRendererSteps(preview, written.files, unitObjects),
    choices: results.flatMap((result) => result.choices).map((choice) => withUndoneChanges(choice, results)),
    isAccepted: results.every(({ isAccepted }) => isAccepted),
    hasOpenConflict: results.some(({ hasOpenConflict }) => hasOpenConflict),
    steps: { files: written.files, targetIds, commands, options },
    edited,
    played: new Map(results.flatMap(({ object, played }) => (played ? [[object.located.summary.id, played]] : []))),
    dryRuns: new Map(results.flatMap(({ object, verified }) => (verified ? [[object.planned, verified]] : []))),
  };
}

/** Whether a command is left for the object although nothing is chosen for it. */
export function hasRemainingCommands(object: UnitObject): boolean {
  const snapshot = object.planned.hook === undefined ? getSnapshot(object) : undefined;
  return snapshot !== undefined && planRemainingCommands(snapshot).length > 0;
}

function withUndoneChanges(choice: TriedChoice, results: readonly ObjectTrial[]): TriedChoice {
  // For a take-over, the evidence shows that the old deployer is gone, but not that its fields are unwanted.
  const consequences =
    choice.proposal.intent === "take-over" ? results.flatMap(({ effects }) => effects.consequences) : [];
  const removesVitalField = consequences.some(
    ({ category, change }) => change?.after === undefined && ["data", "permissions", "traffic"].includes(category),
  );
  if (!choice.failsDiffCheck && !removesVitalField && !results.some((result) => result.destroysOthersData))
    return choice;
  return { ...choice, effects: [...choice.effects, { hazard: "undoesChange", text: "the apply would lose a change" }] };
}

function listPossibleEffects(object: UnitObject): readonly ObjectEffects[] {
  const { action, hook } = object.planned;
  const snapshot = action === "notChecked" && hook === undefined ? getSnapshot(object) : undefined;
  if (snapshot === undefined) return [];
  return [{ object: readLiveKey(object, snapshot), consequences: listPossibleConsequences(snapshot) }];
}

/**
 * Whether a choice can reach no other object: it edits a plain manifest that no deployer renders, and has no option of
 * the apply.
 */
function staysInObject({ object: { scope }, proposal }: Choice): boolean {
  return scope.build === undefined && scope.file.deployers.length === 0 && proposal.options === undefined;
}

interface ObjectTrial extends Pick<Trial, "choices" | "isAccepted" | "hasOpenConflict"> {
  /** Whether the apply destroys something that another manager holds. */
  readonly destroysOthersData: boolean;
  readonly commands: readonly AdvisedCommand[];
  readonly effects: ObjectEffects;
  readonly object: UnitObject;
  /** The object before and after the steps. Absent if it is no longer applied under its name. */
  readonly snapshots?: { readonly before: Snapshot; readonly after: Snapshot };
  /** Absent too if the applier is undecided, since the steps were then played for only one of the candidates. */
  readonly played?: Snapshot | undefined;
  readonly verified?: DryRunReport;
}

/** Replaces the simulated result with the server's answer to the object as the steps leave it. */
async function verifyTrial(trial: ObjectTrial, onDryRun: NonNullable<PlanOptions["onDryRun"]>): Promise<ObjectTrial> {
  const { object, snapshots, commands, effects } = trial;
  const skip = (reason: string): ObjectTrial => ({ ...trial, verified: createFailedDryRunReport(reason) });
  if (snapshots === undefined) return skip("It is no longer applied under this name");
  const { before, after } = snapshots;
  if (trial.hasOpenConflict || after === before) return trial;
  if (selectRequiredCommands(commands).length > 0) return skip("A command changes the live object first");
  const { report, facts } = await object.scope.context.verifications.verifySimulated(object.located, after, onDryRun);
  const answered = withDryRunFacts(after, facts);
  return {
    ...trial,
    verified: report,
    isAccepted: isAcceptedWithoutError(answered),
    ...(report.accepted && { effects: { ...effects, consequences: listConsequencesOfApply(before, answered) } }),
  };
}

function isAcceptedWithoutError(snapshot: Snapshot): boolean {
  return ["unchanged", "changes", "creates"].includes(getFinalApplyOutcome(snapshot).verdict) && !hasError(snapshot);
}

/**
 * An edit leaves an undecided applier undecided, so it is tried with the candidate that its dispute was made for. An
 * added annotation may exempt the object from its tool's applies.
 */
function withApplierAfterEdit(edited: EditedSnapshot, dispute: Dispute | undefined): EditedSnapshot {
  if (dispute === undefined || typeof edited === "string") return edited;
  const { applier, object, live } = edited;
  if (!applier.decided)
    return dispute.possibleSnapshots
      ? { ...edited, applier: dispute.snapshot.applier, policy: dispute.snapshot.policy }
      : edited;
  const request = { controller: undefined, manifest: object.value, live: "live" in live ? live.live : undefined };
  const adjusted = adjustApplierForDeployer(applier, request, true);
  return adjusted.decided ? edited : { ...edited, applier: adjusted, policy: undefined };
}

interface TriedSteps extends Pick<CommandRequest, "extent"> {
  readonly edited: EditedObjects;
  readonly earlier: Change;
  readonly options: readonly ApplyOption[];
}

/** Undefined for an object that is not compared with a live one, such as a hook. */
function tryObject(
  object: UnitObject,
  { edited, earlier, options, extent }: TriedSteps,
  choices: readonly WrittenChoice[],
  keepsConflictsOpen: boolean,
): ObjectTrial | SimulationFailure | undefined {
  const snapshot = choices[0]?.dispute.snapshot ?? getSnapshot(object);
  if (snapshot === undefined) return undefined;
  const key = readLiveKey(object, snapshot);
  const editedSnapshot = withApplierAfterEdit(edited.snapshots.get(object) ?? snapshot, choices[0]?.dispute);
  // If the edit changes the content of a generated object, and so its name, the apply creates a new object, whose
  // fields no other manager owns. An object that is given up is not applied at all.
  if (editedSnapshot === "renamed" || editedSnapshot === "given-up") {
    const isGivenUp = editedSnapshot === "given-up";
    const keepingCommands = isGivenUp ? planCommands(snapshot, listLiveChanges(choices)) : [];
    if (keepingCommands === undefined) return { failure: "no command was found that keeps the live object" };
    const laterEdit = isGivenUp ? "notInFile" : "arrives";
    const triedChoices = choices.map((choice): TriedChoice => ({ ...choice, nextApply: "holds", laterEdit }));
    return {
      choices: triedChoices,
      object,
      commands: keepingCommands.map((command) => ({ ...command, objects: [key] })),
      effects: { object: key, consequences: [] },
      isAccepted: true,
      destroysOthersData: false,
      hasOpenConflict: false,
    };
  }
  const planned = planObjectCommands({
    snapshot,
    edited:
      editedSnapshot === snapshot ? snapshot : withLikelyReleasedManifest(editedSnapshot, getPatchOriginal(snapshot)),
    choices,
    earlier: earlier.commands.get(object.located.summary.id) ?? [],
    openPaths: listUndecidedPaths(object, choices),
    extent,
  });
  if ("failure" in planned) return planned;
  const { commanded } = planned;
  const isChosen = (path: FieldPath): boolean => choices.some(({ dispute }) => equalPaths(dispute.field.path, path));
  const conflictPaths = keepsConflictsOpen ? predict(commanded).conflicts.map(({ path }) => path) : [];
  const openPaths = conflictPaths.filter((path) => !isChosen(path));
  const prepare = (start: Snapshot): Snapshot => withApplyOptions(withLiveValues(start, openPaths), options);
  const prepared = prepare(commanded);
  // The apply is tried with and without freeing the kept fields, since the user may skip that.
  const freed = planned.freed && prepare(planned.freed);
  const triedChoices: TriedChoice[] = [];
  const disputes = choices.map(({ dispute }) => dispute);
  for (const choice of choices) {
    const outcome = simulateResolution(choice.dispute, choice.proposal, prepared, disputes);
    if ("failure" in outcome) return outcome;
    const outcomeIfFreed = freed && simulateResolution(choice.dispute, choice.proposal, freed, disputes);
    if (outcomeIfFreed !== undefined && "failure" in outcomeIfFreed) return outcomeIfFreed;
    triedChoices.push({
      ...choice,
      ...outcome,
      ...(outcomeIfFreed && { laterEdit: outcomeIfFreed.laterEdit }),
      ...(hasHazard(choice.effects, "pinsValue") && { laterEdit: "ignored" }),
    });
  }
  const applied = setConflictsAside(prepared);
  // A simulation has no answer of the server, so a failure is new only if the prediction lacks it too.
  if (choices.length === 0 && causesNewFailure(snapshot, applied))
    return { failure: `the apply of ${formatObjectKey(key)} would fail` };
  const { verdict } = getFinalApplyOutcome(prepared);
  // What a tool adds by itself, such as Helm's label, cannot be set aside in the manifest.
  const isOpen = (path: FieldPath): boolean => openPaths.some((open) => equalPaths(open, path));
  const consequences =
    verdict === "refused" && choices.length === 0
      ? []
      : listConsequencesOfApply(snapshot, applied).filter(({ path }) => !isOpen(path));
  const destroyedPaths = consequences
    .filter(({ isDestructive, path }) => isDestructive && isHeldByOthers(snapshot, path))
    .map(({ path }) => path);
  return {
    choices: triedChoices,
    object,
    snapshots: { before: snapshot, after: prepared },
    played: disputes.some(({ possibleSnapshots }) => possibleSnapshots) ? undefined : commanded,
    commands: planned.commands.map((command) => ({ ...command, objects: [key] })),
    effects: {
      object: key,
      consequences,
      ...(!keepsConflictsOpen && { incidental: selectIncidentalConsequences(snapshot, consequences) }),
    },
    hasOpenConflict: openPaths.length > 0,
    isAccepted: openPaths.length === 0 && isAcceptedWithoutError(prepared),
    destroysOthersData: destroyedPaths.some((path) => !isDecidedElsewhere(object, choices, path)),
  };
}

function listUndecidedPaths(object: UnitObject, choices: readonly Choice[]): readonly FieldPath[] {
  return listDisputes(object)
    .filter((other) => !choices.some((choice) => choice.dispute === other.dispute || decidesToo(choice, other)))
    .flatMap(({ dispute: { kind, field, leftovers } }) =>
      kind === "extra" ? leftovers.map(({ path }) => path) : [field.path],
    );
}

/**
 * Whether another finding asks the user about overwriting this field, and none of `choices` resolves that finding. The
 * apply then overwrites the field with or without the choices.
 */
function isDecidedElsewhere(object: UnitObject, choices: readonly Choice[], path: FieldPath): boolean {
  const disputes = listDisputes(object).filter(({ dispute }) => pathsOverlap(dispute.field.path, path));
  const isChosen = ({ dispute }: UnitDispute): boolean => choices.some((choice) => choice.dispute === dispute);
  return disputes.length > 0 && disputes.every((other) => other.dispute.kind === "overwrite" && !isChosen(other));
}

function readLiveKey({ planned }: UnitObject, { live }: Snapshot): ObjectEffects["object"] {
  const namespace = stringAt(getUpToDateLiveObject(live), "metadata", "namespace");
  return { ...planned.object, namespace: namespace ?? planned.object.namespace };
}

/**
 * Whether another manager owns the field. One that only this deployer owns changes with any apply of the file, so its
 * loss is not an effect of a resolution.
 */
function isHeldByOthers({ live, applier }: Snapshot, path: FieldPath): boolean {
  const entries = live.state === "live" ? live.live.managedFields : [];
  return entries.some(
    (entry) => hasAtOrBelow(entry.fields, path) && !(applier.decided && isCurrentEntry(applier, entry)),
  );
}
