/**
 * Turns the chosen proposals into edits of the user's files, each on the texts that the choices before it produced.
 * Invariants: every edit passes the gate of `checks/resolutions/editGate.ts`. An edit of a rendered unit counts only
 * once rendering has shown that it does what the proposal says.
 */

import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { listScalarTexts } from "../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { shiftEdits } from "../../../shared/manifest/model.ts";
import { postRendererScript } from "../../../shared/manifest/postRendererTexts.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  buildLiveValueEdits,
  type FieldChange,
  findProposalRefusal,
  findTextRefusal,
  getIntentWords,
  type Proposal,
  type SimulationFailure,
} from "../../checks/resolutions/public.ts";
import { getPostRendererFiles } from "../../io/files/public.ts";
import type { RenderedUnit } from "../../repository/catalog/public.ts";
import { flagValuesName } from "../../repository/render/public.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getPlanFileName } from "../plan/fragment.ts";
import type { FileEdits } from "../types/change.ts";
import type { CandidateTexts } from "./candidate.ts";
import { listEditedTexts } from "./change.ts";
import { simulateEditedFile } from "./editedScope.ts";
import {
  type LeavingResult,
  leaveFieldByLookup,
  leaveFieldToOwner,
  leaveKeysAfterInstall,
  leaveWholeObject,
} from "./goals/leaveField.ts";
import { keepLiveValues } from "./goals/setFields.ts";
import { listBuildSnapshots, nameNotableEffects } from "./judge/rendering.ts";
import {
  addFoundTexts,
  collectUnrenderedTexts,
  explainUnpatchedManifest,
  findUnitToEdit,
  hasUnitToEdit,
  isEditedInPlace,
  patchGeneratedManifest,
} from "./scope.ts";
import { findSourceFile } from "./sourceFiles.ts";
import { describePatchPlace, describePinning, editsPatches } from "./strategies/postRendererEdits.ts";
import { type Choice, decidesToo, type UnitDispute } from "./unitObjects.ts";

export interface WrittenChoices {
  readonly files: readonly FileEdits[];
  readonly choices: readonly WrittenChoice[];
}

/**
 * A choice whose edits have been computed. Its `proposal` describes those edits and may differ from the proposal that
 * was chosen: if a field cannot be removed, an ignore rule may be written instead.
 */
export interface WrittenChoice extends Choice {
  /** What its edits do. Undefined if it has none. */
  readonly editText?: string;
  /**
   * An instruction that describes the edit that leaves the field to its owner. Set if that edit was found by rendering.
   */
  readonly instruction?: string;
  /**
   * Set if the edit also changes other units, which are not simulated, or other fields, which may hold an edit of the
   * user's.
   */
  readonly hasSideEffects?: true;
  /** Set if a post-renderer's patch overrides the chart's value from then on. */
  readonly pinsValue?: true;
  /** The texts of the rules and patches that it adds to a deployer's object. They name objects and fields, and no value. */
  readonly addedTexts?: readonly string[];
  /** The files in which it adds a `lookup`. */
  readonly lookupFiles?: readonly string[];
  /** The names of the other fields that writing its values changes. */
  readonly otherChanges?: readonly string[];
  readonly editedPaths?: readonly string[];
  /** Set if `editText` names something else that the user must accept, such as one reset of the value. */
  readonly hasDrawback?: true;
  /** Set if the apply takes the live value away, and its owner is not known to write it again at once. */
  readonly mayLoseValue?: true;
}

interface TextChange extends Omit<WrittenChoice, keyof UnitDispute> {
  readonly texts: CandidateTexts;
  readonly textsBefore: CandidateTexts;
}

/** The result's files include `earlierFiles`, the edits that the choices build on. */
export async function writeChoices(
  choices: readonly Choice[],
  earlierFiles: readonly FileEdits[],
): Promise<WrittenChoices | SimulationFailure> {
  let files = earlierFiles;
  const writtenChoices: WrittenChoice[] = [];
  for (const choice of choices) {
    const change = await writeThroughGate(withoutOtherChoices(choice, choices), listEditedTexts(files));
    if ("failure" in change) return change;
    const { texts: editedTexts, textsBefore, ...written } = change;
    files = addFoundTexts(choice.object.scope.context, files, change);
    const editedPaths = [...editedTexts.keys()].filter(
      (path) => path !== flagValuesName && editedTexts.get(path) !== textsBefore.get(path),
    );
    writtenChoices.push({ ...choice, ...written, editedPaths });
  }
  return { files, choices: writtenChoices };
}

/** Uncouples the fields that a removal would leave too, if the user chose otherwise for them. */
function withoutOtherChoices(choice: Choice, choices: readonly Choice[]): Choice {
  const { proposal } = choice;
  if (proposal.intent !== "leave" || proposal.coupled === undefined) return choice;
  const others = choices.filter((other) => decidesToo(choice, other) && other.proposal.intent !== "leave");
  const coupled = proposal.coupled.filter(
    (path) => !others.some(({ dispute }) => equalPaths(dispute.field.path, path)),
  );
  return { ...choice, proposal: { ...proposal, coupled } };
}

async function writeThroughGate(choice: Choice, texts: CandidateTexts): Promise<TextChange | SimulationFailure> {
  const { proposal, dispute, object } = choice;
  const writeRefusal = findProposalRefusal(dispute, proposal);
  if (writeRefusal !== undefined) return { failure: writeRefusal };
  const change = await writeChoice(choice, texts);
  const rendering = object.scope.build?.rendering;
  if ("failure" in change || rendering === undefined) return change;
  const editedFiles = [...change.texts]
    .filter(([file]) => file !== flagValuesName)
    .map(([file, after]) => ({ file, before: change.textsBefore.get(file) ?? "", after }));
  const textRefusal = findTextRefusal(rendering, editedFiles);
  return textRefusal === undefined ? change : { failure: textRefusal };
}

async function writeChoice(choice: Choice, texts: CandidateTexts): Promise<TextChange | SimulationFailure> {
  const { proposal, object } = choice;
  if (proposal.writes === undefined && proposal.leaving === undefined) {
    const unchangedTexts = listTextsThatPassPostRenderer(choice);
    return { proposal, texts: unchangedTexts, textsBefore: unchangedTexts };
  }
  const isInPlace = isEditedInPlace(object.scope);
  if (isInPlace && proposal.leaving !== "ignore-rule") return editPlainFile(choice, texts);
  if (!isInPlace && !hasUnitToEdit(object.scope)) return { failure: explainUnpatchedManifest(object.scope.file) };
  return proposal.leaving === undefined ? writeByRendering(choice, texts) : leaveByRendering(choice, texts);
}

/** A trial passes the release's post-renderer if it has its script among its texts. */
function listTextsThatPassPostRenderer({ proposal, object }: Choice): CandidateTexts {
  const folder = object.scope.build?.rendering.postRenderer?.folder;
  const passes = folder !== undefined && proposal.options?.some(({ kind }) => kind === "post-renderer");
  return new Map(passes ? [[getPostRendererFiles(folder).script, postRendererScript]] : []);
}

/** The writes come first, since a removal also takes away the parents that it empties. */
function listFieldChanges({ dispute, proposal: { writes, displaced = [] } }: Choice): readonly FieldChange[] {
  if (writes === undefined) return [{ path: dispute.field.path, live: undefined }];
  return [
    ...writes.map(({ path, value }) => ({ path, live: value })),
    ...displaced.map((path) => ({ path, live: undefined })),
  ];
}

function editPlainFile(choice: Choice, texts: CandidateTexts): TextChange | SimulationFailure {
  const { proposal, object } = choice;
  const { context, file } = object.scope;
  const path = getPlanFileName(file);
  const textBefore = texts.get(path) ?? file.text;
  let text = textBefore;
  for (const change of listFieldChanges(choice)) {
    const edited = simulateEditedFile(context.analysis, file, text)(object.located);
    const edits = edited && buildLiveValueEdits(edited.snapshot, change);
    if (edited === undefined || edits === undefined)
      return { failure: "its place in the file cannot be edited safely, as with a YAML anchor" };
    text = applyEdits(text, shiftEdits(edits, edited.documentStart));
  }
  return {
    proposal,
    editText: describeEdit(choice),
    texts: new Map([[path, text]]),
    textsBefore: new Map([[path, textBefore]]),
  };
}

async function writeByRendering(choice: Choice, earlierTexts: CandidateTexts): Promise<TextChange | SimulationFailure> {
  const { proposal, dispute, object } = choice;
  const { snapshot } = dispute;
  const { context, file, build } = object.scope;
  const objectIndex = (build?.file ?? file).parts.indexOf(object.located.yamlDocument);
  const { writes = [], displaced = [] } = proposal;
  const targets = listFieldChanges(choice).map((field) => ({
    snapshot,
    objectIndex,
    field,
    suitsEveryRelease: proposal.intent === "keep-mine",
  }));
  // The last write of a replacement takes the displaced fields along.
  const joinedTargets = targets
    .slice(0, targets.length - displaced.length)
    .map((target, index) => (index === writes.length - 1 ? { ...target, displaced } : target));
  const fileAt = (path: string, text: string): OpenFile => findSourceFile(context, path, text);
  const isReviewed = !choice.isUnasked;
  const kept = await (build === undefined
    ? patchGeneratedManifest(object.scope, targets, earlierTexts)
    : keepLiveValues(
        {
          analysis: context.analysis,
          build,
          fileAt,
          earlierTexts,
          mayEditSharedFiles: isReviewed,
          mayMoveFlags: isReviewed,
          mayPostRender: isReviewed,
        },
        joinedTargets,
      ));
  if (kept === undefined) return { failure: explainUnpatchedManifest(file) };
  const { results, texts, textsBefore } = kept;
  const refusal = results.find((result) => "reason" in result);
  if (refusal !== undefined) return { failure: refusal.reason };
  const sideEffects = nameNotableEffects(results.flatMap((result) => ("reason" in result ? [] : result.sideEffects)));
  const pinsValue = build !== undefined && editsPatches(build, texts);
  const description = pinsValue
    ? describePinning(`${describeEdit(choice)} ${describePatchPlace(build, build.rendering.objects[objectIndex])}`)
    : describeEdit(choice) + (texts.has(flagValuesName) ? " with a flag" : "");
  const change = { proposal, editText: description, texts, textsBefore, ...(pinsValue && { pinsValue }) };
  if (sideEffects.length === 0) return change;
  const movesFlags = results.some((result) => "movesFlags" in result);
  return {
    ...change,
    proposal: movesFlags ? withMovedFlags(choice) : proposal,
    editText: `${description} (the edit also changes ${formatList(sideEffects)})`,
    hasSideEffects: true,
    otherChanges: sideEffects,
  };
}

/** A list with the same flags in another order still conflicts with the live one, so it needs one forced apply. */
function withMovedFlags({ proposal, dispute }: Choice): Proposal {
  return { ...proposal, movesFlags: true, ...(dispute.kind === "conflict" && { options: [{ kind: "force" }] }) };
}

async function leaveByRendering(choice: Choice, earlierTexts: CandidateTexts): Promise<TextChange | SimulationFailure> {
  const { proposal, dispute, object } = choice;
  const { snapshot, field } = dispute;
  const unit = await findUnitToEdit(object.scope, snapshot);
  if (unit === undefined) return { failure: "its deployer's files cannot be rendered" };
  const result = await searchLeaving(choice, unit, earlierTexts);
  if ("reason" in result) return { failure: result.reason };
  const { texts, textsBefore, keepsField, instruction, removalPlace, drawback, otherUnitNames, sideEffects } = result;
  const written: Proposal = keepsField
    ? { intent: proposal.intent, leaving: "ignore-rule" }
    : { ...proposal, leaving: proposal.leaving === "ignore-rule" ? "removal" : (proposal.leaving ?? "removal") };
  const isJointEdit = written.leaving === "install-only" || written.leaving === "object";
  // The edit of the first placeholder has left the others too.
  if (isJointEdit && texts.size === 0) return { proposal, texts, textsBefore };
  // Fields that are left together get the same words, which are then said once.
  const fellows = isJointEdit || removalPlace !== undefined ? (proposal.coupled ?? []) : [];
  const name = formatList([field.path, ...fellows].map(formatShortFieldPath).sort());
  const remark = drawback === undefined ? "" : ` (${drawback})`;
  const edit = (removalPlace === undefined ? `for ${name}, ${instruction}` : `remove ${name} ${removalPlace}`) + remark;
  // Taking a removal over pins the field's absence, whereas `leave` hands the field to its owner.
  const pinsValue = proposal.intent === "take-theirs" && editsPatches(unit, texts);
  return {
    proposal: written,
    editText: pinsValue ? describePinning(edit) : edit,
    ...(pinsValue && { pinsValue }),
    instruction: instruction + remark,
    addedTexts: (result.additions ?? []).flatMap(({ item }) => listScalarTexts(item)),
    ...(written.leaving === "lookup" && { lookupFiles: [...texts.keys()] }),
    ...((drawback !== undefined || written.leaving === "lookup") && { hasDrawback: true }),
    ...(result.mayLoseValue && { mayLoseValue: true }),
    ...(otherUnitNames.length + sideEffects.length > 0 && { hasSideEffects: true }),
    texts,
    textsBefore,
  };
}

function searchLeaving(choice: Choice, unit: RenderedUnit, earlierTexts: CandidateTexts): Promise<LeavingResult> {
  const { proposal, dispute, object, isUnasked } = choice;
  const { snapshot, field } = dispute;
  const { context, build } = object.scope;
  const texts = new Map([...collectUnrenderedTexts(context, unit), ...earlierTexts]);
  const unitSnapshots = listBuildSnapshots(context.analysis, build);
  const placeholders = { snapshot, paths: [field.path, ...(proposal.coupled ?? [])], unitSnapshots };
  switch (proposal.leaving) {
    case "lookup":
      return leaveFieldByLookup(unit, snapshot, field, texts, unitSnapshots);
    case "install-only":
      return leaveKeysAfterInstall(unit, placeholders, texts);
    case "object":
      return isUnasked
        ? Promise.resolve({ reason: "the whole object must leave the release. Use resolve" })
        : leaveWholeObject(unit, placeholders, texts);
    default:
      return leaveFieldToOwner(unit, snapshot, field, texts, unitSnapshots, { mayPostRender: !isUnasked });
  }
}

function describeEdit({ dispute, proposal }: Choice): string {
  const names = formatFieldPaths(proposal.writes ?? [dispute.field]);
  const edit = getIntentWords(dispute, proposal).long.edit?.(names) ?? `write ${names}`;
  const { displaced } = proposal;
  return displaced === undefined ? edit : `${edit} and remove ${formatList(displaced.map(formatShortFieldPath))}`;
}
