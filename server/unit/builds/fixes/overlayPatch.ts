/** Applies a fix to a single kustomize overlay by writing a patch, when the field is set in a local or remote base. */

import path from "node:path";
import { comparePathElements } from "../../../../shared/fieldpath/pathElement.ts";
import {
  fromPlainJson,
  isCollection,
  isList,
  isMap,
  listAt,
  listScalars,
  stringAt,
  type Value,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { findExtraItems } from "../../../../shared/manifest/entryEdits.ts";
import { isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import {
  type KeyPath,
  parseYamlDocumentAt,
  setValueInYamlText,
  valueAtKeyPath,
  withValueAtKeyPath,
} from "../../../../shared/manifest/setValue.ts";
import { createPatchOperation } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { jsonPointerToFieldPath, listValueChildren, typeAtPath } from "../../../../shared/typed/atPath.ts";
import { fitFieldIntoTitle } from "../../../checks/fixes/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import { readIdentity } from "../../../repository/deployers/public.ts";
import type { FieldSource, RenderedObject } from "../../../repository/render/public.ts";
import type { CandidateTexts } from "./leave/candidate.ts";
import type { OverlayOrValuesEdit, RenderedObjectFix, ValueChange } from "./renderedFix.ts";
import {
  findOverlayDocument,
  hasNamesake,
  type LocatedYamlValue,
  readYamlDocuments,
  toPatchTarget,
} from "./targets.ts";

type PatchedFile = Pick<OverlayOrValuesEdit, "file" | "text">;
type OverlayChanges = Omit<RenderedObjectFix, "analysis" | "build"> & { readonly build: RenderedUnit };

/**
 * Writes the fix as a patch in the overlay. `texts` holds the unit's files, including the overrides made before this
 * one.
 */
export function writeFixAsOverlayPatch(fix: RenderedObjectFix, texts: CandidateTexts): OverlayOrValuesEdit | undefined {
  const { build, object, snapshot, fixedObject, changes } = fix;
  const [firstChange] = changes;
  const overlay = findOverlayDocument(build, object, texts);
  if (firstChange === undefined || overlay === undefined) return undefined;
  const patchedFile = changes.every((change) => canOverlayPatchSetField(fix, overlay, change))
    ? writeOverlayPatch(fix, texts)
    : undefined;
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

/** Writes the changes as a patch, without checking whether something that runs later overrides it. */
export function writeOverlayPatch(fix: OverlayChanges, texts: CandidateTexts): PatchedFile | undefined {
  const overlay = findOverlayDocument(fix.build, fix.object, texts);
  const patchHeader = buildPatchHeader(fix);
  if (overlay === undefined || patchHeader === undefined) return undefined;
  return (
    extendExistingPatch(fix, overlay, patchHeader, texts) ?? addPatchToKustomization(fix, overlay, patchHeader, texts)
  );
}

/**
 * Writes the changes as a JSON patch, which runs last and merges nothing. It selects the object by its rendered name,
 * and so also serves objects whose written name is unknown, such as those of `helmCharts`.
 */
export function writeOverlayJsonPatch(fix: OverlayChanges, texts: CandidateTexts): PatchedFile | undefined {
  const overlay = findOverlayDocument(fix.build, fix.object, texts);
  if (overlay === undefined) return undefined;
  const writtenName = stringAt(buildPatchHeader(fix), "metadata", "name");
  const target = toPatchTarget(fix.build, fix.object, fix.snapshot, overlay.value, writtenName);
  return appendPatch(overlay, { target, patch: printJsonPatch(fix) }, texts);
}

function formatShortOverlayName(unit: RenderedUnit): string {
  const name = unit.name === "." ? path.basename(path.dirname(unit.path)) : unit.name;
  return name.length > 24 ? `…${name.slice(-23)}` : name;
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

/** Adds the changes to the overlay's existing strategic merge patch for the object, if there is one. */
function extendExistingPatch(
  fix: OverlayChanges,
  overlay: LocatedYamlValue,
  patchHeader: Value,
  texts: CandidateTexts,
): PatchedFile | undefined {
  const wanted = readIdentity(patchHeader);
  const isForObject = ({ value }: LocatedYamlValue): boolean => {
    const { group, kind, name, namespace } = readIdentity(value);
    const isInNamespace = namespace === wanted.namespace || !hasNamesake(fix.build, fix.object);
    return group === wanted.group && kind === wanted.kind && name === wanted.name && isInNamespace;
  };
  const patch = listMergePatches(overlay, texts).findLast(isForObject);
  if (patch === undefined || isGeneratedFile(texts.get(patch.file))) return undefined;
  let text = texts.get(patch.file);
  for (const change of fix.changes) {
    const keys = findKeysInPatch(fix, patch.value, change);
    text = text && keys && setValueInYamlText(text, patch.offset, [...patch.keys, ...keys], change.value ?? null);
  }
  return text === undefined ? undefined : { file: patch.file, text };
}

/** Lists the overlay's own patches that have no `target`. A patch with a `target` may select several objects. */
function listMergePatches(overlay: LocatedYamlValue, texts: CandidateTexts): readonly LocatedYamlValue[] {
  const folder = path.dirname(overlay.file);
  const patchListKeys = ["patchesStrategicMerge", "patches"];
  const isRemote = (entry: Value): boolean => /^https?:/.test(stringAt(entry, "path") ?? String(entry));
  // Don't extend existing patches if any is remote: it may run later and undo the edit, whereas a new patch runs last.
  if (patchListKeys.some((listKey) => listAt(overlay.value, listKey).some(isRemote))) return [];
  return patchListKeys.flatMap((listKey) =>
    listValueChildren(valueAt(overlay.value, listKey), undefined).flatMap(({ value: entry }, index) => {
      if (valueAt(entry, "target") !== undefined) return [];
      const inlinePatch = stringAt(entry, "patch");
      if (inlinePatch !== undefined)
        return [
          {
            ...overlay,
            keys: [listKey, index, "patch"],
            value: parseYamlDocumentAt(inlinePatch, inlinePatch.length)?.value ?? null,
          },
        ];
      const file = path.join(folder, stringAt(entry, "path") ?? String(entry));
      return file.startsWith(folder + path.sep) ? readYamlDocuments(file, texts) : [];
    }),
  );
}

/**
 * Finds the keys at which a change belongs in a strategic merge patch. Returns undefined if the patch would need a new
 * list item, which kustomize moves to the front of the list, or a whole list, which kustomize may merge.
 */
function findKeysInPatch({ object, snapshot }: OverlayChanges, patch: Value, change: ValueChange): KeyPath | undefined {
  if (isCollection(change.value)) return undefined;
  const { type } = snapshot.kind;
  const changedPath = jsonPointerToFieldPath(object.value, change.jsonPointer, type);
  const keys: (string | number)[] = [];
  for (const [depth, key] of change.keys.entries()) {
    const pathElement = changedPath[depth];
    const items = listValueChildren(valueAtKeyPath(patch, keys), typeAtPath(type, changedPath.slice(0, depth)));
    keys.push(
      typeof key === "string"
        ? key
        : items.findIndex(
            ({ element }) => pathElement?.kind === "key" && comparePathElements(element, pathElement) === 0,
          ),
    );
  }
  return keys.includes(-1) ? undefined : keys;
}

function addPatchToKustomization(
  fix: OverlayChanges,
  overlay: LocatedYamlValue,
  patchHeader: Value,
  texts: CandidateTexts,
): PatchedFile | undefined {
  const { build, object, changes, snapshot } = fix;
  const patchEntry = changes.every((change) => findKeysInPatch(fix, patchHeader, change) !== undefined)
    ? {
        patch: printPatch(
          changes.reduce((patch, { keys, value }) => withValueAtKeyPath(patch, keys, value ?? null), patchHeader),
        ),
      }
    : {
        target: toPatchTarget(build, object, snapshot, overlay.value, stringAt(patchHeader, "metadata", "name")),
        patch: printJsonPatch(fix),
      };
  return appendPatch(overlay, patchEntry, texts);
}

function appendPatch(overlay: LocatedYamlValue, patchEntry: object, texts: CandidateTexts): PatchedFile | undefined {
  const entryKeys = ["patches", listAt(overlay.value, "patches").length];
  const text = setValueInYamlText(texts.get(overlay.file) ?? "", overlay.offset, entryKeys, fromPlainJson(patchEntry));
  return text === undefined ? undefined : { file: overlay.file, text };
}

/**
 * Kustomize trims a patch, and with it the last line break of a block scalar at its end. A comment keeps that line
 * break inside.
 */
function printPatch(patch: Value): string {
  const text = printYaml(patch, { indent: 2, indentSeq: true });
  const endsWithLineBreak = String(listScalars(patch).at(-1)).endsWith("\n");
  return endsWithLineBreak ? `${text}# This line keeps the line break above.` : text.trimEnd();
}

function printJsonPatch(fix: OverlayChanges): string {
  return printPatch(fix.changes.flatMap((change) => toJsonPatchOperations(fix, change)));
}

/**
 * Converts a change to JSON patch operations. These address list items by index, so `test` operations fail the build if
 * the base later has a different item there.
 */
function toJsonPatchOperations({ object }: OverlayChanges, { keys, value }: ValueChange): readonly Value[] {
  const testItem = (itemKeys: KeyPath, item: Value | undefined): readonly Value[] => {
    const name = valueAt(item, "name");
    if (name !== undefined) return [createPatchOperation("test", [...itemKeys, "name"], name)];
    return item === undefined ? [] : [createPatchOperation("test", itemKeys, item)];
  };
  const testOperations = keys.flatMap((key, depth) => {
    const itemKeys = keys.slice(0, depth + 1);
    const item = typeof key === "number" ? valueAtKeyPath(object.value, itemKeys) : undefined;
    // Add no `test` for an enclosing list item that has no name. The test would have to compare the whole item, which
    // an earlier operation may have changed.
    return isMap(item) && !item.has("name") && depth < keys.length - 1 ? [] : testItem(itemKeys, item);
  });
  const oldValue = valueAtKeyPath(object.value, keys);
  // Add and remove single items instead of replacing the list, so that the other items still come from the base.
  if (isList(oldValue) && isList(value)) {
    const additions = findExtraItems(value, oldValue)?.flatMap((index, addedCount) => {
      const [nextItem] = oldValue.slice(index - addedCount);
      const addition = createPatchOperation("add", [...keys, nextItem === undefined ? "-" : index], value[index]);
      return [...testItem([...keys, index], nextItem), addition];
    });
    const removals = findExtraItems(oldValue, value)
      ?.toReversed()
      .flatMap((index) => [
        ...testItem([...keys, index], oldValue[index]),
        createPatchOperation("remove", [...keys, index]),
      ]);
    const itemOperations = additions ?? removals;
    if (itemOperations !== undefined) return [...testOperations, ...itemOperations];
  }
  return [
    ...testOperations,
    createPatchOperation(value === undefined ? "remove" : oldValue === undefined ? "add" : "replace", keys, value),
  ];
}
