/** Applies a fix to a single kustomize overlay by writing a patch, when the field is set in a local or remote base. */

import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import {
  fromPlainJson,
  isCollection,
  isList,
  isMap,
  listAt,
  stringAt,
  type Value,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { findKeyPathAtOffset } from "../../../../shared/manifest/keyPaths.ts";
import { findDigest } from "../../../../shared/manifest/overrideComments.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { jsonPointerToFieldPath } from "../../../../shared/typed/atPath.ts";
import { truncateStart } from "../../../../shared/util/text.ts";
import { fitFieldIntoTitle } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { type ObjectSelector, readIdentity, readPatchEffect } from "../../../desiredState/deployers/public.ts";
import type { FieldSource, RenderedObject } from "../../../desiredState/render/public.ts";
import { isWithin } from "../../../io/files/public.ts";
import type { CandidateTexts, EditedText } from "../candidate.ts";
import type { OverlayChanges, OverlayOrValuesEdit, RenderedObjectFix, ValueChange } from "../renderedFix.ts";
import { listJsonPatchOperations } from "./jsonPatch.ts";
import { extendMergePatch, type PatchedObject } from "./mergePatch.ts";
import { canBeMarked, overridesBase, printMarkedPatch } from "./overrideMarks.ts";
import { printPatch, rewritePatch } from "./patchText.ts";
import {
  findOverlayDocument,
  hasNamesake,
  type LocatedYamlValue,
  readYamlDocuments,
  toPatchTarget,
} from "./targets.ts";
import type { YamlLocation } from "./valuesLocation.ts";

/**
 * Writes the fix as a patch in the overlay. `texts` holds the unit's files, including the overrides made before this
 * one.
 */
export function writeFixAsOverlayPatch(fix: RenderedObjectFix, texts: CandidateTexts): OverlayOrValuesEdit | undefined {
  const { build, object, snapshot, fixedObject, changes } = fix;
  const [firstChange] = changes;
  const overlay = findOverlayDocument(build, object, texts);
  if (firstChange === undefined || overlay === undefined) return undefined;
  // This patch is not tried by rendering, so it must be certain that it selects only this object.
  const isCertain =
    buildPatchHeader(fix) !== undefined && changes.every((change) => canOverlayPatchSetField(fix, overlay, change));
  const patchedFile = isCertain ? writeOverlayPatch(fix, texts, false) : undefined;
  const isRemoval = changes.every(({ value }) => value === undefined);
  const changedPath = jsonPointerToFieldPath(
    isRemoval ? object.value : fixedObject,
    firstChange.jsonPointer,
    snapshot.kind.type,
  ).filter(({ kind }) => kind !== "index");
  const composeTitle = (name: string): string =>
    `${isRemoval ? "Remove" : "Use the live"} ${name} in ${formatShortOverlayName(build)} only`;
  return patchedFile && { ...patchedFile, title: fitFieldIntoTitle(changedPath, composeTitle) };
}

/**
 * Writes the changes as a strategic merge patch, or else as a JSON patch. An override of the base gets a marked entry of
 * its own, and anything else goes into the user's patch for the object. It is not checked whether something that runs
 * later overrides them. Only a caller that tells of the restart lets items move.
 */
export function writeOverlayPatch(
  fix: OverlayChanges,
  texts: CandidateTexts,
  mayMoveItems: boolean,
): EditedText | undefined {
  const overlay = findOverlayDocument(fix.build, fix.object, texts);
  if (overlay === undefined) return undefined;
  const selection = selectObject(fix, overlay);
  const hasBuiltInSchema = valueAt(overlay.value, "openapi") === undefined;
  const patched = { object: fix.object, hasBuiltInSchema, mayMoveItems, isSetEarlier: () => true };
  const merged =
    extendExistingPatch(fix, patched, overlay, selection, texts) ??
    addMergePatch(fix, patched, overlay, selection, texts);
  return (
    withPatch(merged, fix, []) ??
    withPatch(extendJsonPatch(fix, overlay, selection, texts), fix, listJsonPatchOperations(fix)) ??
    writeOverlayJsonPatch(fix, texts)
  );
}

/** Writes the changes as a new JSON patch, which runs after the other patches and merges nothing. */
export function writeOverlayJsonPatch(fix: OverlayChanges, texts: CandidateTexts): EditedText | undefined {
  const overlay = findOverlayDocument(fix.build, fix.object, texts);
  if (overlay === undefined) return undefined;
  const { target } = selectObject(fix, overlay);
  const operations = listJsonPatchOperations(fix);
  return withPatch(appendPatch(overlay, { target, patch: printEntry(fix, operations) }, texts), fix, operations);
}

export function withPatch(
  edited: EditedText | undefined,
  fix: OverlayChanges,
  operations: readonly Value[],
): EditedText | undefined {
  const { object, changes } = fix;
  return edited && { ...edited, patch: { object, changes, operations, isOverride: overridesBase(fix) } };
}

/** A kept addition that goes by position is marked too, so that its failure can be explained and repaired. */
function needsMark(fix: OverlayChanges, operations: readonly Value[] = []): boolean {
  const names = operations.map((operation) => stringAt(operation, "op"));
  return (overridesBase(fix) || (names.includes("test") && names.includes("add"))) && canBeMarked(fix);
}

function printEntry(fix: OverlayChanges, patch: Value): string {
  return needsMark(fix, listAt(patch)) ? printMarkedPatch(fix, "base", patch) : printPatch(patch);
}

/** How a patch selects the object. */
interface Selection {
  readonly header: Value;
  readonly target: ObjectSelector;
  /** Set if the header alone does not select the object, as for one of `helmCharts`, whose written name is unknown. */
  readonly needsTarget: boolean;
}

function selectObject(fix: OverlayChanges, overlay: LocatedYamlValue): Selection {
  const { build, object, snapshot } = fix;
  const header = buildPatchHeader(fix) ?? buildGeneratorHeader(fix);
  const target = toPatchTarget(build, object, snapshot, overlay.value, stringAt(header, "metadata", "name"));
  const { apiVersion, kind, name } = snapshot.object;
  return {
    header: header ?? fromPlainJson({ apiVersion, kind, metadata: { name } }),
    target,
    needsTarget: header === undefined,
  };
}

/**
 * Builds the header for an object of a generator. Patches run before kustomize appends the hash to its name. Once a patch
 * has changed such an object, it is traced to that patch, whose header then serves.
 */
function buildGeneratorHeader({ build, object, snapshot }: OverlayChanges): Value | undefined {
  const origin = unwrapRemoteBaseSource(object.sources.get(""));
  const document = origin && parseYamlDocumentAt(build.rendering.files.get(origin.file) ?? "", origin.value.start);
  if (origin === undefined || document?.root === undefined) return undefined;
  const keys = findKeyPathAtOffset(document.root, origin.value.start - document.start).slice(0, 2);
  const entry = valueAtKeyPath(document.value, keys);
  const patchText = (valueAt(entry, "target") === undefined && stringAt(entry, "patch")) || "";
  const isGenerator = ["configMapGenerator", "secretGenerator"].includes(String(keys[0]));
  const metadata = isGenerator ? entry : valueAt(parseYamlDocumentAt(patchText, patchText.length)?.value, "metadata");
  const name = stringAt(metadata, "name");
  if (name === undefined) return undefined;
  const namespace = stringAt(metadata, "namespace");
  const { apiVersion, kind } = snapshot.object;
  return fromPlainJson({ apiVersion, kind, metadata: { name, ...(namespace !== undefined && { namespace }) } });
}

function formatShortOverlayName(unit: RenderedUnit): string {
  const name = unit.name === "." ? path.basename(path.dirname(unit.path)) : unit.name;
  return truncateStart(name, 24);
}

/**
 * Builds the apiVersion, kind and metadata of a patch for the object, using the name in its source file. Returns
 * undefined unless these select only this object.
 */
function buildPatchHeader({ build: { rendering }, object, snapshot }: OverlayChanges): Value | undefined {
  const { apiVersion, kind } = snapshot.object;
  const readSourceMetadata = ({ sources }: RenderedObject): Value | undefined => {
    const origin = unwrapRemoteBaseSource(sources.get(""));
    const sourceManifest =
      origin && parseYamlDocumentAt(rendering.files.get(origin.file) ?? "", origin.value.start)?.value;
    return stringAt(sourceManifest, "kind") === kind ? valueAt(sourceManifest, "metadata") : undefined;
  };
  const sourceMetadata = readSourceMetadata(object);
  const name = stringAt(sourceMetadata, "name");
  const namespace = stringAt(sourceMetadata, "namespace");
  if (name === undefined) return undefined;
  const similarlyNamedObjects = rendering.objects.filter(
    ({ value }) =>
      stringAt(value, "apiVersion") === apiVersion &&
      stringAt(value, "kind") === kind &&
      stringAt(value, "metadata", "name")?.includes(name),
  );
  const hasSameHeader = (otherObject: RenderedObject): boolean => {
    const metadata = readSourceMetadata(otherObject);
    return stringAt(metadata, "name") === name && stringAt(metadata, "namespace") === namespace;
  };
  if (similarlyNamedObjects.some((otherObject) => otherObject !== object && hasSameHeader(otherObject)))
    return undefined;
  return fromPlainJson({ apiVersion, kind, metadata: { name, ...(namespace !== undefined && { namespace }) } });
}

/**
 * Whether a patch determines the field's final value. That holds only for values that the overlay takes from its bases,
 * since the overlay's own transformers and the deployer's run after the patch.
 */
function canOverlayPatchSetField(
  { build, object }: OverlayChanges,
  overlay: LocatedYamlValue,
  { keys, jsonPointer }: ValueChange,
): boolean {
  const isOverlayOrDeployerFile = (file: string): boolean =>
    file.startsWith(path.dirname(overlay.file) + path.sep) || file === build.deployer?.file;
  if (isOverlayOrDeployerFile(unwrapRemoteBaseSource(object.sources.get(""))?.file ?? "")) return false;
  if (["patchesJson6902", "replacements", "transformers"].some((key) => valueAt(overlay.value, key) !== undefined))
    return false;
  return [...object.sources].every(([sourcePointer, source]) => {
    if (sourcePointer !== jsonPointer && !sourcePointer.startsWith(`${jsonPointer}/`)) return true;
    const { file, around, writtenBy } = source.remoteBaseSource ?? source;
    const value = valueAtKeyPath(object.value, keys);
    const isUntransformed =
      around === undefined ? isCollection(value) || String(value).includes("\n") : around.before + around.after === "";
    const isPatchValueFinal =
      isUntransformed || (keys.at(-1) === "image" && valueAt(overlay.value, "images") === undefined);
    return isPatchValueFinal && !isOverlayOrDeployerFile(file) && writtenBy === undefined;
  });
}

function unwrapRemoteBaseSource(source: FieldSource | undefined): FieldSource | undefined {
  return source?.remoteBaseSource ?? source;
}

/** A patch of the overlay. For an inline one, `keys` lead to the string that holds it. */
interface OverlayPatch extends LocatedYamlValue {
  readonly target: Value | undefined;
  readonly isMarked?: boolean;
}

/** Adds the changes to the overlay's existing strategic merge patch for the object, if there is one. */
function extendExistingPatch(
  fix: OverlayChanges,
  patched: PatchedObject,
  overlay: LocatedYamlValue,
  selection: Selection,
  texts: CandidateTexts,
): EditedText | undefined {
  const patch = listPatches(overlay, texts).findLast(
    (other) => isMap(other.value) && selectsOnlyObject(fix, selection, other) && mayTake(other, fix),
  );
  if (patch === undefined) return undefined;
  // A list item from another patch of the overlay may be added only after this patch has run.
  const isSetEarlier = ({ file }: FieldSource): boolean =>
    file === patch.file || file === fix.object.sources.get("")?.file || !isWithin(file, path.dirname(overlay.file));
  const value = extendMergePatch({ ...patched, isSetEarlier }, patch.value, fix.changes);
  return value === undefined ? undefined : editPatch(patch, value, texts);
}

/** A marked patch takes only new values for its own fields, since its digest must go on covering all of them. */
function mayTake({ isMarked, value }: OverlayPatch, fix: OverlayChanges): boolean {
  const pointers = readPatchEffect(fix.object.value, value).fields.map(({ keys }) => toJsonPointer(keys));
  const setsAll = fix.changes.every(({ jsonPointer }) => pointers.includes(jsonPointer));
  return setsAll || (!isMarked && !needsMark(fix));
}

function addMergePatch(
  fix: OverlayChanges,
  patched: PatchedObject,
  overlay: LocatedYamlValue,
  { header, target, needsTarget }: Selection,
  texts: CandidateTexts,
): EditedText | undefined {
  const value = extendMergePatch(patched, header, fix.changes);
  if (value === undefined) return undefined;
  return appendPatch(overlay, { ...(needsTarget && { target }), patch: printEntry(fix, value) }, texts);
}

/** Appends to the overlay's JSON patch for the object, unless a later JSON patch may move the items of its lists. */
function extendJsonPatch(
  fix: OverlayChanges,
  overlay: LocatedYamlValue,
  selection: Selection,
  texts: CandidateTexts,
): EditedText | undefined {
  const mayReachObject = ({ target }: OverlayPatch): boolean => {
    const name = stringAt(target, "name") ?? "";
    return name === selection.target.name || !/^[\w-]+$/.test(name);
  };
  const patch = listPatches(overlay, texts).findLast((other) => isList(other.value) && mayReachObject(other));
  if (patch === undefined || !isList(patch.value) || !selectsOnlyObject(fix, selection, patch)) return undefined;
  if (patch.isMarked || needsMark(fix, listJsonPatchOperations(fix))) return undefined;
  const existing = patch.value;
  const isRepeatedTest = (operation: Value): boolean =>
    stringAt(operation, "op") === "test" && existing.some((other) => equalValues(other, operation));
  const operations = listJsonPatchOperations(fix).filter((operation) => !isRepeatedTest(operation));
  return editPatch(patch, [...existing, ...operations], texts);
}

function selectsOnlyObject({ build, object }: OverlayChanges, selection: Selection, patch: OverlayPatch): boolean {
  const { target } = patch;
  if (target === undefined) {
    const wanted = readIdentity(selection.header);
    const { group, kind, name, namespace } = readIdentity(patch.value);
    const isInNamespace = namespace === wanted.namespace || !hasNamesake(build, object);
    return group === wanted.group && kind === wanted.kind && name === wanted.name && isInNamespace;
  }
  const isEqual = (key: keyof ObjectSelector): boolean => stringAt(target, key) === selection.target[key];
  const hasLabelSelector = ["labelSelector", "annotationSelector"].some((key) => valueAt(target, key) !== undefined);
  const isInGroup = isEqual("group") || (stringAt(target, "group") === undefined && selection.target.group !== "^$");
  const isInNamespace = isEqual("namespace") || !hasNamesake(build, object);
  return isEqual("kind") && isEqual("name") && isInGroup && isInNamespace && !hasLabelSelector;
}

/** Lists the patches that are written in the overlay's folder, in the order in which they run. */
function listPatches(overlay: LocatedYamlValue, texts: CandidateTexts): readonly OverlayPatch[] {
  const folder = path.dirname(overlay.file);
  const patchListKeys = ["patchesStrategicMerge", "patches"];
  const isRemote = (entry: Value): boolean => /^https?:/.test(stringAt(entry, "path") ?? String(entry));
  // Don't extend existing patches if any is remote: it may run later and undo the edit, whereas a new patch runs last.
  if (patchListKeys.some((listKey) => listAt(overlay.value, listKey).some(isRemote))) return [];
  const entries = patchListKeys.flatMap((listKey) =>
    listAt(overlay.value, listKey).map((entry, index) => ({ entry, keys: [listKey, index, "patch"] })),
  );
  const getPath = (entry: Value): string => path.join(folder, stringAt(entry, "path") ?? String(entry));
  return entries.flatMap(({ entry, keys }): readonly OverlayPatch[] => {
    const target = valueAt(entry, "target");
    const inlinePatch = stringAt(entry, "patch");
    if (inlinePatch !== undefined) {
      const value = parseYamlDocumentAt(inlinePatch, inlinePatch.length)?.value ?? null;
      return [{ ...overlay, keys, target, value, isMarked: findDigest(inlinePatch) !== undefined }];
    }
    const file = getPath(entry);
    // One file may patch several objects, through several entries.
    const isListedOnce = entries.every((other) => other.entry === entry || getPath(other.entry) !== file);
    if (!isWithin(file, folder) || !isListedOnce || isGeneratedFile(texts.get(file))) return [];
    return readYamlDocuments(file, texts).map((document) => ({ ...document, target }));
  });
}

function editPatch(place: YamlLocation, value: Value, texts: CandidateTexts): EditedText | undefined {
  const text = rewritePatch(texts.get(place.file) ?? "", place.offset, place.keys, value);
  return text === undefined ? undefined : { file: place.file, text };
}

export function appendPatch(
  overlay: LocatedYamlValue,
  patchEntry: object,
  texts: CandidateTexts,
): EditedText | undefined {
  const entryKeys = ["patches", listAt(overlay.value, "patches").length];
  const text = setValueInYamlText(texts.get(overlay.file) ?? "", overlay.offset, entryKeys, fromPlainJson(patchEntry));
  return text === undefined ? undefined : { file: overlay.file, text };
}
