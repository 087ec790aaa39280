/**
 * Sets or removes fields of a rendered unit by editing its sources, for resolutions, `fix --keep-live` and the quick
 * fix that needs rendering. Invariants: an edit counts only once the unit renders the wanted value with it; no
 * generated file is edited, and one that another unit uses only with `mayEditSharedFiles`.
 */

import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import { getUpToDateLiveObject } from "../../../../../shared/ownership/model/snapshot.ts";
import { formatList } from "../../../../../shared/util/text.ts";
import { holdsMaskedValue, listWrittenChanges, withLiveValue } from "../../../../checks/resolutions/public.ts";
import { findFieldSource } from "../../../../repository/render/public.ts";
import type { SideEffect } from "../chartSideEffects.ts";
import type { CandidateTexts } from "../leave/candidate.ts";
import { explainFailedPatch, mentionUnusedPostRenderer, writePostRendererPatch } from "../postRendererEdits.ts";
import { listValueChanges } from "../renderedFix.ts";
import { locateReleaseValues } from "../valuesLocation.ts";
import { listCandidates, listExactRemoval } from "./candidates.ts";
import {
  type Candidate,
  type FieldToChange,
  findCounterpart,
  type KeepScope,
  type PendingChange,
  renderWithEdits,
  type VerifiedEdit,
} from "./change.ts";
import { searchEdit } from "./searchEdit.ts";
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

/** Changes the fields one after another, each on the texts that the fields before it produced. */
export async function keepLiveValues(scope: KeepScope, fields: readonly FieldToChange[]): Promise<KeptValues> {
  const { build } = scope;
  let textsBefore: CandidateTexts | undefined;
  let texts: CandidateTexts = new Map();

  async function changeField(target: FieldToChange): Promise<KeepResult> {
    const { snapshot, objectIndex } = target;
    if (holdsMaskedValue(target.field))
      return { reason: "the values of a Secret are never written to files. Copy it yourself" };
    let editedTexts = texts;
    // One value may set several fields, so an earlier edit may have made this change too.
    let result: KeepResult = { file: [...texts.keys()].at(-1) ?? build.path, sideEffects: [] };
    for (const field of listWrittenChanges(snapshot, target.field)) {
      // The build's own rendering may hold only some objects.
      const unit = await renderWithSources(
        build,
        new Map([...scope.earlierTexts, ...editedTexts]),
        snapshot,
        field.path,
      );
      textsBefore ??= unit.rendering.files;
      const object = findCounterpart(build, objectIndex, unit);
      if (object === undefined)
        return { reason: unit.rendering.refusal?.message ?? "the object is no longer rendered" };
      const fixedObject = withLiveValue(object.value, field, snapshot.kind.type, getUpToDateLiveObject(snapshot.live));
      if (equalValues(fixedObject, object.value)) continue;
      const change = { ...target, field, unit, object, fixedObject };
      const found = await searchOwnOrSharedEdit(scope, change, editedTexts);
      const edit =
        "reason" in found && scope.mayPostRender ? await searchPatch(scope, change, editedTexts, found) : found;
      if ("reason" in edit) return edit;
      editedTexts = new Map([...editedTexts, ...edit.texts]);
      const { sideEffects, movesFlags } = edit;
      result = { file: [...edit.texts.keys()][0] ?? build.path, sideEffects, ...(movesFlags && { movesFlags }) };
    }
    texts = editedTexts;
    return result;
  }

  const results: KeepResult[] = [];
  for (const [index, target] of fields.entries())
    results.push(
      index < maxFields
        ? await changeField(target)
        : { reason: `only ${maxFields} fields are tried at a time. Run the command again` },
    );
  return { results, texts, textsBefore: textsBefore ?? new Map() };
}

async function searchOwnOrSharedEdit(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
): Promise<VerifiedEdit | { readonly reason: string }> {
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
  failure: { readonly reason: string },
): Promise<VerifiedEdit | { readonly reason: string }> {
  const { unit, object, snapshot, field, fixedObject } = change;
  const isRemoval = field.live === undefined;
  // A patch would hide a value that the user can set, once the release has a values file.
  const needsValuesFile =
    unit.release !== undefined &&
    locateReleaseValues(unit, unit.release) === undefined &&
    findFieldSource(object, field.path, snapshot.kind.type)?.chartValue !== undefined;
  if (needsValuesFile || (snapshot.object.hasMaskedValues && !isRemoval)) return failure;
  const changes = isRemoval ? listExactRemoval(change) : listValueChanges(object.value, fixedObject, []);
  const patch = writePostRendererPatch({ build: unit, object, snapshot, fixedObject, changes });
  if (patch === undefined) return { reason: mentionUnusedPostRenderer(unit, failure.reason) };
  const edit = await searchEdit(scope, change, texts, [{ texts: patch.texts, isGuess: false }]);
  if (!("reason" in edit)) return edit;
  return { reason: `${explainFailedPatch(await renderWithEdits(scope, texts, patch.texts))}, and ${failure.reason}` };
}

/** Names the other units that use a file which the edit changes. */
function listOtherUsers({ build }: KeepScope, { texts, neutralFile }: Candidate): readonly string[] {
  const files = [...texts.keys()].filter((file) => file !== neutralFile);
  return [...new Set(files.flatMap((file) => build.listOtherUnitNamesUsing(file)))];
}
