/** Turns the chosen proposals into edits of the user's files, each on the texts that the choices before it produced. */

import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { explainGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import { shiftEdits } from "../../../shared/manifest/model.ts";
import { postRendererScript } from "../../../shared/manifest/postRendererTexts.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  buildLiveValueEdits,
  explainUneditableText,
  type FieldChange,
  findProposalRefusal,
  getIntentWords,
  isRemoval,
  markHiddenWrites,
  type Proposal,
  type SimulationFailure,
} from "../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { flagValuesName } from "../../desiredState/render/public.ts";
import { getPostRendererFiles } from "../../io/files/public.ts";
import { findSameObject } from "../builds/sameObject.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getPlanFileName } from "../plan/fragment.ts";
import type { FileEdits } from "../types/change.ts";
import type { CandidateEdit, CandidateTexts } from "./candidate.ts";
import { listEditedTexts } from "./change.ts";
import { simulateEditedFile } from "./editedScope.ts";
import type { FieldToChange } from "./goals/fieldChange.ts";
import { describeLeavingEffects, leaveFieldToOwner } from "./goals/leaveField.ts";
import { leaveFieldByLookup, leaveKeysAfterInstall, leaveWholeObject } from "./goals/leaveRequiredField.ts";
import type { SetResult } from "./goals/setFields.ts";
import { setRenderedFields } from "./goals/setFields.ts";
import type { Effect } from "./judge/policy.ts";
import { hasHazard, listAffectedNames, selectEffects, toFieldEffects } from "./judge/policy.ts";
import { judgePinning, judgeTexts } from "./judge/texts.ts";
import type { FixScope } from "./scope.ts";
import { addFoundTexts, createSearchScope, findUnitToEdit, hasUnitToEdit, isEditedInPlace } from "./scope.ts";
import type { SearchResult } from "./search.ts";
import { findSourceFile } from "./sourceFiles.ts";
import { describePatchPlace, describePinning } from "./strategies/postRendererEdits.ts";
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
  readonly effects: readonly Effect[];
  /** The files in which it adds a `lookup`. */
  readonly lookupFiles?: readonly string[];
  readonly editedPaths?: readonly string[];
}

interface TextChange extends Omit<WrittenChoice, keyof UnitDispute | "policy"> {
  readonly texts: CandidateTexts;
  readonly textsBefore: CandidateTexts;
}

/** The result's files include `earlierFiles`, the edits that the choices build on. */
export async function writeChoices(
  proposedChoices: readonly Choice[],
  earlierFiles: readonly FileEdits[],
): Promise<WrittenChoices | SimulationFailure> {
  const choices = proposedChoices.map(withUnitSecrets);
  if (choices.some(({ proposal, isUnnamed }) => isUnnamed && proposal.hiddenPaths && !proposal.repeatsSecret))
    return { failure: "it holds a hidden value, which may be a credential. Name the field to write it" };
  const earlierTexts = listEditedTexts(earlierFiles);
  const found = { texts: new Map<string, string>(), textsBefore: new Map<string, string>() };
  const writtenChoices: WrittenChoice[] = [];
  for (const [choice, ...others] of batchPlainEdits(choices)) {
    const texts = new Map([...earlierTexts, ...found.texts]);
    const change = await writeChoice(withoutOtherChoices(choice, choices), texts, others);
    if ("failure" in change) return change;
    const { texts: editedTexts, textsBefore, ...written } = change;
    for (const [path, text] of editedTexts) {
      if (!found.texts.has(path)) found.textsBefore.set(path, textsBefore.get(path) ?? "");
      found.texts.set(path, text);
    }
    const editedPaths = [...editedTexts.keys()].filter(
      (path) => path !== flagValuesName && editedTexts.get(path) !== textsBefore.get(path),
    );
    const effects = [...written.effects, ...judgeArrangement(written.proposal)];
    writtenChoices.push({ ...choice, ...written, effects, editedPaths });
    for (const other of others) writtenChoices.push({ ...other, editText: describeEdit(other), effects, editedPaths });
  }
  // Each file is compared only once, since a diff costs more with every edit.
  const context = choices[0]?.object.scope.context;
  return { files: context ? addFoundTexts(context, earlierFiles, found) : earlierFiles, choices: writtenChoices };
}

/** A live value may repeat a secret of another object. */
function withUnitSecrets(choice: Choice): Choice {
  const { object, dispute, proposal } = choice;
  if (proposal.writes === undefined) return choice;
  const secrets = object.scope.context.analysis.getSecrets(object.located.file);
  return { ...choice, proposal: markHiddenWrites(dispute.snapshot, proposal, secrets) };
}

/** Each edit parses its document again, so an object's edits are made in one step if there are more than this. */
const maxSeparateEdits = 16;

function batchPlainEdits(choices: readonly Choice[]): readonly (readonly [Choice, ...Choice[]])[] {
  const editsInPlace = ({ object, dispute, proposal }: Choice): boolean =>
    (proposal.leaving === undefined ? proposal.writes !== undefined : proposal.leaving === "removal") &&
    proposal.coupled === undefined &&
    isEditedInPlace(object.scope) &&
    findProposalRefusal(dispute, proposal) === undefined;
  const editsByObject = groupBy(choices.filter(editsInPlace), ({ object }) => object);
  const batched = new Set([...editsByObject.values()].filter(({ length }) => length > maxSeparateEdits).flat());
  return [...groupBy(choices, (choice) => (batched.has(choice) ? choice.object : choice)).values()];
}

function judgeArrangement({ leaving }: Proposal): readonly Effect[] {
  if (leaving === "lookup") return [{ hazard: "drawback", text: "the chart would read the cluster" }];
  return leaving === "create-only" ? [{ hazard: "drawback", text: "the object would never be updated again" }] : [];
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

/** `others` are the rest of the choice's batch. */
async function writeChoice(
  choice: Choice,
  texts: CandidateTexts,
  others: readonly Choice[],
): Promise<TextChange | SimulationFailure> {
  const { proposal, dispute, object } = choice;
  const refusal = findProposalRefusal(dispute, proposal);
  if (refusal !== undefined) return { failure: refusal };
  if (proposal.writes === undefined && proposal.leaving === undefined) {
    const unchangedTexts = listTextsThatPassPostRenderer(choice);
    return { proposal, texts: unchangedTexts, textsBefore: unchangedTexts, effects: [] };
  }
  const isInPlace = isEditedInPlace(object.scope);
  if (isInPlace && proposal.leaving !== "ignore-rule") return editPlainFile(choice, texts, others);
  if (!isInPlace && !hasUnitToEdit(object.scope)) return { failure: explainUnpatchedManifest(object.scope.file) };
  return proposal.writes !== undefined ? writeByRendering(choice, texts) : leaveByRendering(choice, texts);
}

/** A trial passes the release's post-renderer if it has its script among its texts. */
function listTextsThatPassPostRenderer({ proposal, object }: Choice): CandidateTexts {
  const folder = object.scope.build?.rendering.postRenderer?.folder;
  const passes = folder !== undefined && proposal.options?.some(({ kind }) => kind === "post-renderer");
  return new Map(passes ? [[getPostRendererFiles(folder).script, postRendererScript]] : []);
}

/** The writes come first, since a removal also takes away the parents that it empties. */
function listFieldChanges({
  dispute,
  proposal: { writes, displaced = [], removedPath },
}: Choice): readonly FieldChange[] {
  if (writes === undefined) return [{ path: removedPath ?? dispute.field.path, live: undefined }];
  return [
    ...writes.map(({ path, value }) => ({ path, live: value })),
    ...displaced.map((path) => ({ path, live: undefined })),
  ];
}

function editPlainFile(
  choice: Choice,
  texts: CandidateTexts,
  others: readonly Choice[],
): TextChange | SimulationFailure {
  const { proposal, object } = choice;
  const { context, file } = object.scope;
  const path = getPlanFileName(file);
  const textBefore = texts.get(path) ?? file.text;
  const changes = [choice, ...others].flatMap(listFieldChanges);
  const edited = simulateEditedFile(context.analysis, file, textBefore)(object.located);
  if (edited === undefined) return { failure: "the earlier edits have changed its document" };
  const edits = buildLiveValueEdits(edited.snapshot, ...changes);
  if (edits === undefined) return { failure: explainUneditableText(edited.snapshot, changes) };
  const text = applyEdits(textBefore, shiftEdits(edits, edited.documentStart));
  // The judge sees the whole change later, and cannot tell then which choice has edited an alias.
  const documentEdits = { path, text: edited.snapshot.document.text, edits };
  const mayHaveAlias = documentEdits.text.includes("&");
  return {
    proposal,
    editText: describeEdit(choice),
    effects: mayHaveAlias ? selectEffects(judgeTexts([documentEdits]), "splitsAlias") : [],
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
  const made = await (build === undefined
    ? patchGeneratedManifest(object.scope, targets, earlierTexts)
    : setRenderedFields(
        { analysis: context.analysis, build, fileAt, earlierTexts, policy: choice.policy },
        joinedTargets,
      ));
  if (made === undefined) return { failure: explainUnpatchedManifest(file) };
  if ("reason" in made) return { failure: made.reason };
  const { texts, textsBefore } = made;
  const effects = [...made.effects, ...(build === undefined ? [] : judgePinning(build, texts))];
  const description =
    build !== undefined && hasHazard(effects, "pinsValue")
      ? describePinning(`${describeEdit(choice)} ${describePatchPlace(build, build.rendering.objects[objectIndex])}`)
      : describeEdit(choice) + (texts.has(flagValuesName) ? " with a flag" : "");
  const [remark] = toFieldEffects(listAffectedNames(effects));
  return {
    proposal: effects.some(({ needsForce }) => needsForce) ? withMovedFlags(choice) : proposal,
    editText: remark === undefined ? description : `${description} (${remark.text})`,
    effects,
    texts,
    textsBefore,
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
  if (unit === undefined) return { failure: "the Kustomization or Application that applies it cannot be rendered" };
  const result = await searchLeaving(choice, unit, earlierTexts);
  if ("reason" in result) return { failure: result.reason };
  const { texts, textsBefore, instruction, removalPlace } = result;
  const drawback = describeLeavingEffects(result.effects);
  const written = toWrittenProposal(proposal, result);
  const isJointEdit = written.leaving === "install-only" || written.leaving === "object";
  // The edit of the first placeholder has left the others too.
  if (isJointEdit && texts.size === 0) return { proposal, texts, textsBefore, effects: [] };
  // Fields that are left together get the same words, which are then said once.
  const fellows = isJointEdit || removalPlace !== undefined ? (proposal.coupled ?? []) : [];
  const name = formatList([proposal.removedPath ?? field.path, ...fellows].map(formatShortFieldPath).sort());
  const remark = drawback === undefined ? "" : ` (${drawback})`;
  const indirectEdit = isRemoval(written) ? `remove ${name}: ${instruction}` : `for ${name}, ${instruction}`;
  const edit = (removalPlace === undefined ? indirectEdit : `remove ${name} ${removalPlace}`) + remark;
  const effects = [...result.effects, ...(proposal.intent === "take-theirs" ? judgePinning(unit, texts) : [])];
  return {
    proposal: written,
    editText: hasHazard(effects, "pinsValue") ? describePinning(edit) : edit,
    effects,
    instruction: instruction + remark,
    ...(written.leaving === "lookup" && { lookupFiles: [...texts.keys()] }),
    texts,
    textsBefore,
  };
}

/** The edit that was found may leave the field in another way than proposed. */
function toWrittenProposal(proposal: Proposal, { keepsField, isKeptOnInstall }: CandidateEdit): Proposal {
  const { intent, leaving = "removal" } = proposal;
  if (keepsField) return { intent, leaving: "ignore-rule" };
  if (isKeptOnInstall && intent === "leave") return { ...proposal, leaving: "install-only" };
  return { ...proposal, leaving: leaving === "ignore-rule" ? "removal" : leaving };
}

async function searchLeaving(choice: Choice, unit: RenderedUnit, earlierTexts: CandidateTexts): Promise<SearchResult> {
  const { proposal, dispute, object, policy } = choice;
  const { snapshot, field } = dispute;
  const scope = createSearchScope(object.scope, unit, earlierTexts, policy);
  switch (proposal.leaving) {
    case "lookup":
      return leaveFieldByLookup(scope, snapshot, field.path);
    case "install-only":
      return leaveKeysAfterInstall(scope, snapshot, [field.path, ...(proposal.coupled ?? [])]);
    case "object":
      return policy === "chosen"
        ? leaveWholeObject(scope, snapshot)
        : { reason: "the whole object must leave the release. Use resolve" };
    default:
      return leaveFieldToOwner(scope, snapshot, field, proposal.removedPath);
  }
}

function describeEdit({ dispute, proposal }: Choice): string {
  const names = formatFieldPaths(proposal.writes ?? [{ path: proposal.removedPath ?? dispute.field.path }]);
  const edit = getIntentWords(dispute, proposal).long.edit?.(names) ?? `write ${names}`;
  const { displaced } = proposal;
  return displaced === undefined ? edit : `${edit} and remove ${formatList(displaced.map(formatShortFieldPath))}`;
}

/**
 * Writes values of a generated plain manifest as patches, in the unit that applies it. Undefined if no unit renders the
 * manifest's objects.
 */
async function patchGeneratedManifest(
  scope: FixScope,
  changes: readonly Omit<FieldToChange, "objectIndex">[],
  earlierTexts: CandidateTexts,
): Promise<SetResult | undefined> {
  const { context, file } = scope;
  const unit = changes[0] && (await findUnitToEdit(scope, changes[0].snapshot));
  if (unit === undefined) return undefined;
  const fields = changes.map((change) => {
    const object = findSameObject(unit, change.snapshot.object.value);
    return { ...change, objectIndex: object === undefined ? -1 : unit.rendering.objects.indexOf(object) };
  });
  const fileAt = (path: string, text: string): OpenFile => findSourceFile(context, path, text);
  return context.builds.withTemporaryBuild(unit, file, (build) =>
    setRenderedFields({ analysis: context.analysis, build, fileAt, earlierTexts, policy: "unasked" }, fields),
  );
}

/** Why a generated manifest that no unit patches cannot be changed, phrased to end a sentence. */
function explainUnpatchedManifest(file: OpenFile): string {
  return `${explainGeneratedFile(getPlanFileName(file))}. Change what generates it, or patch it in a kustomization`;
}
