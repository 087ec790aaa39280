/**
 * Sets or removes fields of a rendered unit by editing its sources, for resolutions, `fix --keep-live` and the quick
 * fix that needs rendering. Invariants: an edit counts only once the unit renders the wanted value with it; no
 * generated file is edited, and one that another unit uses only with `mayEditSharedFiles`.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { listAt } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { formatList } from "../../../../shared/util/text.ts";
import {
  type FieldChange,
  hasLiveValue,
  listWrittenChanges,
  withLiveValue,
} from "../../../checks/resolutions/public.ts";
import type { CandidateTexts } from "../candidate.ts";
import type { SideEffect } from "../judge/rendering.ts";
import { listValueChanges } from "../renderedFix.ts";
import {
  explainFailedPatch,
  explainPatchSideEffects,
  listPostRendererPatches,
  mentionUnusedPostRenderer,
} from "../strategies/postRendererEdits.ts";
import { listCandidates, listExactRemoval } from "../strategies/tracedEdits.ts";
import {
  type Candidate,
  type FieldToChange,
  findCounterpart,
  type KeepScope,
  type PendingChange,
  renderWithEdits,
  type VerifiedEdit,
} from "./fieldChange.ts";
import { searchEdit } from "./setValue.ts";
import { renderWithSources } from "./sourcedUnit.ts";

/**
 * `sideEffects` has the other fields that the edit changes, such as a checksum. `movesFlags` is set if the chart
 * prints the wanted flags in another order. `reason` is phrased to end a sentence.
 */
export type KeepResult =
  | { readonly file: string; readonly sideEffects: readonly SideEffect[]; readonly movesFlags?: boolean }
  | { readonly reason: string };

export interface KeptValues {
  /** One result for each field, in their order. */
  readonly results: readonly KeepResult[];
  /** The whole new text of each edited file. */
  readonly texts: CandidateTexts;
  readonly textsBefore: CandidateTexts;
}

/** Limits the fields changed in one run, since each one renders the unit at least once. */
const maxFields = 50;

interface Failure {
  readonly reason: string;
}

/** The edits that make some changes. `texts` has only the files that they edit. */
interface MadeEdits extends Pick<VerifiedEdit, "texts" | "sideEffects" | "movesFlags"> {
  readonly textsBefore: CandidateTexts | undefined;
}

/** Changes the fields one after another, each on the texts that the fields before it produced. */
export async function keepLiveValues(scope: KeepScope, fields: readonly FieldToChange[]): Promise<KeptValues> {
  let textsBefore: CandidateTexts | undefined;
  let texts: CandidateTexts = new Map();
  const results: KeepResult[] = [];
  for (const [index, target] of fields.entries()) {
    const made =
      index < maxFields
        ? await changeField(scope, target, texts)
        : { reason: `only ${maxFields} fields are tried at a time. Run the command again` };
    if ("reason" in made) {
      results.push({ reason: made.reason });
      continue;
    }
    textsBefore ??= made.textsBefore;
    // One value may set several fields, so an earlier edit may have made this change too.
    const file = [...made.texts.keys()][0] ?? [...texts.keys()].at(-1) ?? scope.build.path;
    texts = new Map([...texts, ...made.texts]);
    results.push({ file, sideEffects: made.sideEffects, ...(made.movesFlags && { movesFlags: true }) });
  }
  return { results, texts, textsBefore: textsBefore ?? new Map() };
}

async function changeField(
  scope: KeepScope,
  target: FieldToChange,
  texts: CandidateTexts,
): Promise<MadeEdits | Failure> {
  const { snapshot, field, displaced = [] } = target;
  // The write comes first, since a removal also takes away the parents that it empties.
  const changes = [...listWrittenChanges(snapshot, field), ...displaced.map((path) => ({ path, live: undefined }))];
  // One value of a chart often sets both sides of a replacement, and the object is invalid with only one of them.
  return scope.build.release !== undefined && displaced.length > 0
    ? changeAtOnce(scope, target, changes, texts)
    : changeInSteps(scope, target, changes, texts);
}

async function changeInSteps(
  scope: KeepScope,
  target: FieldToChange,
  changes: readonly FieldChange[],
  texts: CandidateTexts,
): Promise<MadeEdits | Failure> {
  let made: MadeEdits = { texts: new Map(), textsBefore: undefined, sideEffects: [] };
  for (const change of changes) {
    const step = await changeAtOnce(scope, target, [change], new Map([...texts, ...made.texts]));
    if ("reason" in step) return step;
    made = {
      ...made,
      ...step,
      texts: new Map([...made.texts, ...step.texts]),
      textsBefore: made.textsBefore ?? step.textsBefore,
      sideEffects: [...made.sideEffects, ...step.sideEffects],
    };
  }
  return made;
}

/** Searches for one edit that makes all the changes, which are in the same map or list. */
async function changeAtOnce(
  scope: KeepScope,
  target: FieldToChange,
  changes: readonly FieldChange[],
  texts: CandidateTexts,
): Promise<MadeEdits | Failure> {
  const change = await prepareChange(scope, target, changes, texts);
  if ("reason" in change) return change;
  const textsBefore = change.unit.rendering.files;
  if (equalValues(change.fixedObject, change.object.value)) return { texts: new Map(), textsBefore, sideEffects: [] };
  const found = await searchOwnOrSharedEdit(scope, change, texts);
  if (!("reason" in found)) return { ...found, textsBefore };
  if (changes.length > 1) {
    const inSteps = await changeInSteps({ ...scope, mayPostRender: false }, target, changes, texts);
    if (!("reason" in inSteps)) return inSteps;
  }
  const patch = scope.mayPostRender ? await searchPatch(scope, change, texts, found) : found;
  return "reason" in patch ? patch : { ...patch, textsBefore };
}

/**
 * Renders the unit, and makes the changes in its object. Several changes count as one change of their parent. So does
 * a new merge key, after which the item is no longer at its path.
 */
async function prepareChange(
  { build, earlierTexts }: KeepScope,
  { snapshot, objectIndex, field: targetField, suitsEveryRelease = false }: FieldToChange,
  changes: readonly FieldChange[],
  texts: CandidateTexts,
): Promise<PendingChange | Failure> {
  const { type } = snapshot.kind;
  const [first = targetField] = changes;
  const parentPath = first.path.slice(0, -1);
  const tracedPath = changes.length > 1 ? parentPath : first.path;
  // The build's own rendering may hold only some objects.
  const unit = await renderWithSources(build, new Map([...earlierTexts, ...texts]), snapshot, tracedPath);
  const object = findCounterpart(build, objectIndex, unit);
  if (object === undefined) return { reason: unit.rendering.refusal?.message ?? "the object is no longer rendered" };
  const liveObject = getUpToDateLiveObject(snapshot.live);
  // An earlier edit may have given the item its new key already. It must not be added a second time.
  const isItem = first.path.at(-1)?.kind === "key";
  const items = isItem ? listAt(valueAtPath(object.value, parentPath, type)) : [];
  const fixedObject = changes
    .filter(({ live = null }) => !items.some((item) => equalValues(item, live)))
    .reduce((value, change) => withLiveValue(value, change, type, liveObject), object.value);
  const changesKey = isItem && !hasLiveValue(fixedObject, first, type);
  const field =
    changes.length > 1 || changesKey ? { path: parentPath, live: valueAtPath(fixedObject, parentPath, type) } : first;
  return { snapshot, objectIndex, field, suitsEveryRelease, unit, object, fixedObject };
}

async function searchOwnOrSharedEdit(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
): Promise<VerifiedEdit | Failure> {
  const sharedCandidates: Candidate[] = [];
  async function* listOwnCandidates(): AsyncGenerator<Candidate> {
    for await (const candidate of listCandidates(scope, change, texts))
      if (listOtherUsers(scope, candidate).length === 0) yield candidate;
      else sharedCandidates.push(candidate);
  }
  const ownEdit = await searchEdit(scope, change, texts, listOwnCandidates());
  const [firstShared] = sharedCandidates;
  if (!("reason" in ownEdit) || firstShared === undefined) return ownEdit;
  if (!scope.mayEditSharedFiles)
    return { reason: `the file that sets it also serves ${formatList(listOtherUsers(scope, firstShared))}` };
  const edit = await searchEdit(scope, change, texts, sharedCandidates);
  return "reason" in edit
    ? edit
    : { ...edit, sideEffects: [...listOtherUsers(scope, edit).map((name) => ({ name })), ...edit.sideEffects] };
}

/** Tries a patch in the release's post-renderer, once the search for another edit has ended in `failure`. */
async function searchPatch(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  failure: Failure,
): Promise<VerifiedEdit | Failure> {
  const { unit, object, snapshot, field, fixedObject } = change;
  const isRemoval = field.live === undefined;
  if (snapshot.object.hasMaskedValues && !isRemoval) return failure;
  const changes = isRemoval ? listExactRemoval(change) : listValueChanges(object.value, fixedObject, []);
  let reason: string | undefined;
  for (const patch of listPostRendererPatches({ build: unit, object, snapshot, fixedObject, changes }, field.path)) {
    const edit = await searchEdit(scope, change, texts, [{ texts: patch, isGuess: false }]);
    if ("reason" in edit)
      reason = edit.wasRuledOut ? edit.reason : explainFailedPatch(await renderWithEdits(scope, texts, patch));
    else {
      reason = explainPatchSideEffects(edit.sideEffects);
      if (reason === undefined) return edit;
    }
  }
  return {
    reason: reason === undefined ? mentionUnusedPostRenderer(unit, failure.reason) : `${reason}, and ${failure.reason}`,
  };
}

/** Names the other units that use a file which the edit changes. */
function listOtherUsers({ build }: KeepScope, { texts, neutralFile }: Candidate): readonly string[] {
  const files = [...texts.keys()].filter((file) => file !== neutralFile);
  return [...new Set(files.flatMap((file) => build.listOtherUnitNamesUsing(file)))];
}
