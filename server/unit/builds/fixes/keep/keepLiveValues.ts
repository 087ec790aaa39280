/**
 * Sets or removes fields of a rendered unit by editing its sources, for resolutions, `fix --keep-live` and the quick
 * fix that needs rendering. Invariants: an edit counts only once the unit renders the wanted value with it; no
 * generated file is edited, and one that another unit uses only with `mayEditSharedFiles`.
 */

import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../../shared/fieldpath/jsonPointer.ts";
import { type FieldPath, pathsOverlap } from "../../../../../shared/fieldpath/pathElement.ts";
import { isCollection, isMap, someString, stringAt, type Value } from "../../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../../shared/manifest/applyEdits.ts";
import { explainGeneratedFile, isGeneratedFile } from "../../../../../shared/manifest/generatedFiles.ts";
import { toKeyPath } from "../../../../../shared/manifest/keyPaths.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../../shared/ownership/model/snapshot.ts";
import { splitDifference } from "../../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { formatShortFieldPath } from "../../../../../shared/ownership/wording/words.ts";
import { deducedType } from "../../../../../shared/schema/deduced.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../../shared/typed/atPath.ts";
import { formatList } from "../../../../../shared/util/text.ts";
import {
  type FieldChange,
  hasLiveValue,
  holdsMaskedValue,
  listItemKeys,
  listWrittenChanges,
  withLiveValue,
} from "../../../../checks/resolutions/public.ts";
import { formatKindAndName } from "../../../../io/files/public.ts";
import type { RenderedUnit } from "../../../../repository/catalog/public.ts";
import { findFieldSource, hasFieldSetInFile, type RenderedObject } from "../../../../repository/render/public.ts";
import type { FileAnalyzer } from "../../../analysis/analysis.ts";
import type { OpenFile } from "../../../openFiles/openFile.ts";
import type { UnitBuild } from "../../builds.ts";
import {
  type AffectedField,
  findChartSideEffects,
  isDerivedField,
  isMinorSideEffect,
  listBuildSnapshots,
  nameNotableEffects,
  type SideEffect,
} from "../chartSideEffects.ts";
import { writeImageEntry } from "../imageEntry.ts";
import { computeSourceFileEdits } from "../inPlace.ts";
import type { CandidateTexts } from "../leave/candidate.ts";
import { findSameObject, hasNewProblem, searchLeavingEdit } from "../leave/search.ts";
import { writeOverlayJsonPatch, writeOverlayPatch } from "../overlayPatch.ts";
import { explainFailedPatch, mentionUnusedPostRenderer, writePostRendererPatch } from "../postRendererEdits.ts";
import { type EditedText, listValueChanges, type RenderedObjectFix, type ValueChange } from "../renderedFix.ts";
import { buildOverlayOrValuesEdit } from "../sourceFixes.ts";
import { locateReleaseValues } from "../valuesLocation.ts";
import { guessChartValueEdits } from "./chartValues.ts";
import { listDeclaringFileEdits } from "./declaringFile.ts";
import { haveSameFlags } from "./listValues.ts";
import { renderWithSources } from "./sourcedUnit.ts";
import { listTemplateLiteralEdits } from "./templateLiterals.ts";

export interface FieldToChange {
  readonly snapshot: Snapshot;
  /** The object's position in the build. */
  readonly objectIndex: number;
  readonly field: FieldChange;
}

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

export interface KeepScope {
  readonly analysis: FileAnalyzer;
  readonly build: UnitBuild;
  readonly fileAt: (path: string, text: string) => OpenFile;
  /** Whether a file that other units use is edited if no other will do. Those units are then named as side effects. */
  readonly mayEditSharedFiles?: boolean;
  /** The file texts produced by earlier edits. The new edits are made on top of them. */
  readonly earlierTexts: CandidateTexts;
  /** Whether a chart may print the wanted flags in another order. The list then still differs from the live one. */
  readonly mayMoveFlags?: boolean;
  /** Whether a post-renderer may be written. The caller must then tell the user its flags. */
  readonly mayPostRender?: boolean;
}

/** A change, with the object as the unit renders it so far and as it is to render it. */
interface PendingChange extends FieldToChange {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  readonly fixedObject: Value;
}

interface Candidate {
  readonly texts: CandidateTexts;
  /**
   * Set if the field was not traced to the edited place. An edit of a kustomization is then accepted only if its side
   * effects are checksums.
   */
  readonly isGuess: boolean;
  /** An edited file that other units also use, but whose edit does not change what those units render. */
  readonly neutralFile?: string | undefined;
}

interface VerifiedEdit extends Candidate {
  readonly sideEffects: readonly SideEffect[];
  readonly movesFlags?: boolean;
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

function render({ build, earlierTexts }: KeepScope, ...edits: readonly CandidateTexts[]): Promise<RenderedUnit> {
  return build.renderEdited({
    texts: new Map([earlierTexts, ...edits].flatMap((texts) => [...texts])),
    trace: build.release === undefined ? "fields" : "objects",
  });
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
  return { reason: `${explainFailedPatch(await render(scope, texts, patch.texts))}, and ${failure.reason}` };
}

/** Names the other units that use a file which the edit changes. */
function listOtherUsers({ build }: KeepScope, { texts, neutralFile }: Candidate): readonly string[] {
  const files = [...texts.keys()].filter((file) => file !== neutralFile);
  return [...new Set(files.flatMap((file) => build.listOtherUnitNamesUsing(file)))];
}

/**
 * Renders the candidate edits in turn, and returns the first that gives the wanted value. An edit that adds a list item
 * at another position than in the live object, or that changes more of a chart, is returned only if no other works.
 */
async function searchEdit(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  candidates: AsyncIterable<Candidate> | Iterable<Candidate>,
): Promise<VerifiedEdit | { readonly reason: string }> {
  const { build } = scope;
  const { unit, object, objectIndex, snapshot } = change;
  let reason: string | undefined;
  let rejectionReason: string | undefined;
  const fallbacks: VerifiedEdit[] = [];
  for await (const candidate of candidates) {
    const generatedFile = [...candidate.texts.keys()].find((file) => isGeneratedFile(unit.rendering.files.get(file)));
    if (generatedFile !== undefined) {
      reason ??= `${explainGeneratedFile(generatedFile)}, and no other file was found that can override it`;
      continue;
    }
    const edited = await render(scope, texts, candidate.texts);
    const editedObject = findCounterpart(build, objectIndex, edited)?.value;
    const rejection = unit.release && (edited.rendering.refusal ?? edited.rendering.errors?.[0]);
    if (rejection !== undefined && unit.rendering.errors === undefined)
      rejectionReason ??= `the chart rejects the edit that was tried: ${rejection.message}`;
    if (hasNewProblem(unit, edited) || editedObject === undefined) continue;
    const movesFlags = !hasWantedValue(change, editedObject);
    if (movesFlags && !printsWantedFlags(change, editedObject)) continue;
    const effects = await judgeSideEffects(scope, change, texts, candidate, edited);
    if ("reason" in effects) {
      reason ??= effects.reason;
      continue;
    }
    const { sideEffects, areMinor } = effects;
    if (movesFlags) {
      const order = `the order of ${formatShortFieldPath(change.field.path)}`;
      if (scope.mayMoveFlags)
        fallbacks.push({ ...candidate, sideEffects: [...sideEffects, { name: order }], movesFlags });
      else reason ??= `the chart value that sets it changes ${order}, which needs a forced apply. Use resolve`;
      if (areMinor) break;
      continue;
    }
    const listPath = findReorderedList(change, editedObject);
    if (listPath === undefined && areMinor) return { ...candidate, sideEffects };
    if (listPath === undefined) {
      fallbacks.push({ ...candidate, sideEffects });
      continue;
    }
    const order = `the order of ${formatShortFieldPath(listPath)}`;
    // A variable such as $(DB_HOST) is expanded only if its item comes earlier.
    if (someString(valueAtPath(editedObject, listPath, snapshot.kind.type) ?? null, (text) => text.includes("$(")))
      reason ??= `the edit would change ${order}, whose items refer to each other. Add it at its place yourself`;
    else fallbacks.push({ ...candidate, sideEffects: [...sideEffects, { name: order }] });
  }
  const [fallback] = fallbacks.toSorted((a, b) => a.sideEffects.length - b.sideEffects.length);
  return fallback ?? { reason: reason ?? rejectionReason ?? describeMissingEdit(unit, object, change.field) };
}

function printsWantedFlags({ unit, snapshot, field }: PendingChange, editedObject: Value): boolean {
  return (
    unit.release !== undefined && haveSameFlags(valueAtPath(editedObject, field.path, snapshot.kind.type), field.live)
  );
}

/** Names an edit's side effects, or says why they rule it out. If they are minor, no better edit is searched for. */
async function judgeSideEffects(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  candidate: Candidate,
  edited: RenderedUnit,
): Promise<{ readonly sideEffects: readonly SideEffect[]; readonly areMinor: boolean } | { readonly reason: string }> {
  const { unit, object, field } = change;
  if (unit.release === undefined) {
    const sideEffects = await listSideEffects(scope, change, texts, { ...candidate, edited });
    const unexpectedEffects = candidate.isGuess ? nameNotableEffects(sideEffects) : [];
    return unexpectedEffects.length > 0
      ? { reason: `the line that sets it also changes ${formatList(unexpectedEffects)}` }
      : { sideEffects, areMinor: true };
  }
  const { fields, sideEffects, addedObjects, obstacle } = findChartSideEffects(
    unit,
    edited,
    listBuildSnapshots(scope.analysis, scope.build),
    (changed) => changed.object === object && pathsOverlap(changed.path, field.path),
  );
  if (obstacle !== undefined) return { reason: `the edit that sets it would also ${obstacle}` };
  // Another use of the same value in this object, such as a timeout that a probe's command repeats, is meant to follow.
  const staysInObject = (changed: AffectedField): boolean =>
    changed.object === object && changed.before !== undefined && changed.after !== undefined;
  const areMinor =
    addedObjects.length === 0 && fields.every((changed) => isMinorSideEffect(changed) || staysInObject(changed));
  return { sideEffects, areMinor };
}

/**
 * Whether the edited object has the wanted value. A list that is addressed by index is compared as a whole, since an
 * edit may shift its items.
 */
function hasWantedValue({ snapshot, field, fixedObject }: PendingChange, editedObject: Value): boolean {
  const { type } = snapshot.kind;
  const indexDepth = field.path.findIndex(({ kind }) => kind === "index");
  const path = indexDepth < 0 ? field.path : field.path.slice(0, indexDepth);
  const live = valueAtPath(fixedObject, path, type);
  const isEmptied = indexDepth >= 0 && live === undefined && hasLiveValue(editedObject, { path, live: [] }, type);
  return isEmptied || hasLiveValue(editedObject, { path, live }, type);
}

/**
 * If the edit adds a list item at a different position than the item has in the live object, returns the path of that
 * list.
 */
function findReorderedList(
  { snapshot, field, object, fixedObject }: PendingChange,
  editedObject: Value,
): FieldPath | undefined {
  const { type } = snapshot.kind;
  const path = findExistingPathPrefix(object.value, field.path, type);
  const isNewItem = path.length < field.path.length;
  return isNewItem && !equalValues(listItemKeys(fixedObject, path, type), listItemKeys(editedObject, path, type))
    ? path
    : undefined;
}

async function listSideEffects(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  edit: { readonly texts: CandidateTexts; readonly edited: RenderedUnit },
): Promise<readonly SideEffect[]> {
  const { unit } = change;
  const changedFields = listOtherChanges(scope.build, unit, edit.edited, change);
  if (changedFields.length === 0) return [];
  // Fields that also change when only a blank line is added are random. The blank line bypasses the render cache.
  const [file = ""] = edit.texts.keys();
  const renderedAgain = await render(scope, texts, new Map([[file, `${unit.rendering.files.get(file) ?? ""}\n`]]));
  const randomFields = listOtherChanges(scope.build, unit, renderedAgain, change);
  return changedFields.filter(({ name }) => !randomFields.some((random) => random.name === name));
}

/** Lists the edits in order of preference. Later ones cost more to find, or affect more than this field. */
async function* listCandidates(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
): AsyncGenerator<Candidate> {
  const { unit, object, snapshot, field, fixedObject } = change;
  yield* listTracedEdits(scope, change).map((edit) => toCandidate(edit, edit.isGuess === true));
  if (unit.release !== undefined && !snapshot.object.hasMaskedValues)
    for await (const edit of guessChartValueEdits({
      unit,
      object,
      fixedObject,
      change: field,
      type: snapshot.kind.type,
    }))
      yield toCandidate(edit, true);
  if (field.live === undefined) {
    const unitSnapshots = listBuildSnapshots(scope.analysis, scope.build);
    const request = { snapshot, path: field.path, reasonToKeep: undefined, samePaths: [], unitSnapshots };
    const removal = await searchLeavingEdit(scope.build, request, new Map([...scope.earlierTexts, ...texts]));
    if (!("reason" in removal) && !removal.keepsField && !removal.isKeptOnInstall && removal.texts.size > 0)
      yield { texts: removal.texts, isGuess: true, neutralFile: removal.neutralFile };
  }
  if (unit.release !== undefined)
    yield* [
      ...listDeclaringFileEdits(unit, object, snapshot, field),
      ...listTemplateLiteralEdits(unit, object, fixedObject),
    ].map((edit) => toCandidate(edit, true));
}

function toCandidate({ file, text }: EditedText, isGuess: boolean): Candidate {
  return { texts: new Map([[file, text]]), isGuess };
}

/**
 * Lists the edits of the places to which the field was traced, in order of preference. An edit in place comes first if
 * the field is set in a file of the user's that is not shared. Otherwise an override in an overlay patch or a values
 * file comes first.
 */
function listTracedEdits(
  { analysis, build, fileAt }: KeepScope,
  change: PendingChange,
): readonly (EditedText & { readonly isGuess?: true })[] {
  const { unit, object, snapshot, field, fixedObject } = change;
  const { files } = unit.rendering;
  const isChart = build.release !== undefined;
  const objects = build.rendering.objects.map((known, index) => findCounterpart(build, index, unit) ?? known);
  const editedBuild: UnitBuild = {
    ...build,
    ...(unit.release && { release: unit.release }),
    rendering: { ...unit.rendering, objects },
  };
  const changes = listValueChanges(object.value, fixedObject, []);
  const fix: RenderedObjectFix = { analysis, build: editedBuild, object, snapshot, fixedObject, changes };
  const sourceEdits = [...files].flatMap(([file, text]) => {
    // A ConfigMap of variables may serve any unit in the cluster.
    const mayServeOthers = !isChart && unit.rendering.outside?.has(file) && file !== build.deployer?.file;
    const edits =
      hasFieldSetInFile(object, file) && !mayServeOthers ? computeSourceFileEdits(fix, fileAt(file, text)) : undefined;
    return edits === undefined ? [] : [{ file, text: applyEdits(text, edits) }];
  });
  const inPlaceEdits = [...sourceEdits, ...(isChart ? [] : listDeclaringFileEdits(unit, object, snapshot, field))];
  const overrideFix = {
    ...fix,
    changes: field.live === undefined ? listExactRemoval(change) : changes.flatMap(splitAddedMap),
  };
  const override = buildOverlayOrValuesEdit(overrideFix, files);
  // An entry in `images` applies to every container with that image, so it counts only if it changes no other.
  const imageEntry = isChart || object.chartEntry !== undefined ? undefined : writeImageEntry(fix, files);
  const overrides = [imageEntry && { ...imageEntry, isGuess: true as const }, override].filter(
    (edit) => edit !== undefined,
  );
  // Try a patch even if a later transformer might override it: the trial rendering will show that.
  const mayPatch = !isChart && (!snapshot.object.hasMaskedValues || field.live === undefined);
  const patches = mayPatch ? [writeOverlayPatch(overrideFix, files), writeOverlayJsonPatch(overrideFix, files)] : [];
  const prefersOverride =
    changes.some(({ jsonPointer }) => object.sources.get(jsonPointer)?.chartValue?.isChartDefault) ||
    inPlaceEdits.some(({ file }) => build.isUsedByUndeployedOverlay(file));
  const lastPatches = patches.filter((patch) => patch !== undefined);
  return prefersOverride
    ? [...overrides, ...lastPatches, ...inPlaceEdits]
    : [...inPlaceEdits, ...overrides, ...lastPatches];
}

/**
 * Removes only the field. A patch that also removed its emptied parent would drop whatever the base adds there later.
 */
function listExactRemoval({ object, snapshot, field }: PendingChange): readonly ValueChange[] {
  const keys = toKeyPath(object.value, field.path, snapshot.kind.type) ?? [];
  return [{ keys, jsonPointer: toJsonPointer(keys), value: undefined, isAdditionOrCollection: false }];
}

/**
 * A new map is written key by key, as a merge patch. A JSON patch that adds it whole would replace what the base adds
 * there later.
 */
function splitAddedMap(change: ValueChange): readonly ValueChange[] {
  const { keys, value } = change;
  if (!isMap(value) || value.size === 0 || keys.some((key) => typeof key === "number")) return [change];
  const parts = [...value].flatMap(([key, child]) =>
    splitAddedMap({ ...change, keys: [...keys, key], jsonPointer: toJsonPointer([...keys, key]), value: child }),
  );
  return parts.some((part) => isCollection(part.value)) ? [change] : parts;
}

/**
 * Finds an object of the build in another rendering of its unit. A generated object has another name once its content
 * changes.
 */
export function findCounterpart(build: UnitBuild, objectIndex: number, unit: RenderedUnit): RenderedObject | undefined {
  const known = build.rendering.objects[objectIndex]?.value;
  if (known === undefined) return undefined;
  const identifyWithoutHash = (value: Value): string =>
    `${stringAt(value, "kind")} ${stringAt(value, "metadata", "namespace")} ${stringAt(value, "metadata", "name")?.replace(/-[a-z\d]{10}$/, "")}`;
  const sameObject = findSameObject(unit, known);
  if (sameObject !== undefined || stringAt(known, "kind") !== "ConfigMap") return sameObject;
  return unit.rendering.objects.find(({ value }) => identifyWithoutHash(value) === identifyWithoutHash(known));
}

/**
 * Names the fields and objects that an edit changes besides the target field. Another field of the same object is not
 * listed if the edit gives it its live value.
 */
function listOtherChanges(
  build: UnitBuild,
  before: RenderedUnit,
  after: RenderedUnit,
  target: FieldToChange,
): readonly SideEffect[] {
  const { snapshot, objectIndex, field } = target;
  const ownObject = findCounterpart(build, objectIndex, before);
  const isIntended = (path: FieldPath, value: Value | undefined): boolean => {
    const liveValue = valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
    return (
      pathsOverlap(path, field.path) ||
      (value !== undefined && liveValue !== undefined && equalValues(value, liveValue))
    );
  };
  const changedFields = before.rendering.objects.flatMap((object): SideEffect[] => {
    const isOwn = object === ownObject;
    const edited = isOwn ? findCounterpart(build, objectIndex, after) : findSameObject(after, object.value);
    if (edited === undefined) return [{ name: formatKindAndName(object.value) }];
    const differences = splitDifference(
      { path: [], before: object.value, after: edited.value },
      isOwn ? snapshot.kind.type : deducedType,
      () => true,
    );
    return [...differences]
      .filter(({ path, after: value }) => !isOwn || !isIntended(path, value))
      .map(({ path }) => ({
        name: `${formatShortFieldPath(path)} of ${formatKindAndName(object.value)}`,
        isDerived: isDerivedField(path),
      }));
  });
  if (after.rendering.objects.length > before.rendering.objects.length)
    changedFields.push({ name: "which objects are rendered" });
  return [...new Map(changedFields.map((effect) => [effect.name, effect])).values()];
}

function describeMissingEdit(
  unit: RenderedUnit,
  { chartEntry, sources }: RenderedObject,
  { live }: FieldChange,
): string {
  const { release } = unit;
  const verb = live === undefined ? "removes" : "sets";
  if (release === undefined && chartEntry === undefined)
    return `no edit of the kustomization was found that ${verb} it. Add a patch yourself`;
  if (release !== undefined && locateReleaseValues(unit, release) === undefined)
    return unit.unit.declaration === undefined
      ? "the release has no values file to write it to. Add one with --values"
      : "the release has no values of its own that can be edited";
  const places = [
    ...(sources.get("")?.isDeclaration ? [] : ["the template"]),
    ...(release?.flags.some((flag) => flag.startsWith("--set")) ? ["your --set flags"] : []),
  ];
  const nextStep = places.length === 0 ? "" : `. Change ${places.join(" or ")} yourself`;
  return `no chart value was found that ${verb} it${nextStep}`;
}
