/**
 * Applies the patches that only set fields in the spec of custom resources, such as a cluster's defaults for all its
 * HelmReleases. kustomize has no schema for these kinds, so its merge is a plain one. Any other patch, and any special
 * case, is left to kustomize. Models a subset of kustomize's PatchTransformer.
 */

import { appendToPointer, splitJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import {
  isCollection,
  isList,
  isMap,
  someString,
  stringAt,
  type Value,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems, parseIfValid, parseInlineDocuments } from "../locatedValues.ts";
import type { FieldSource } from "../model.ts";
import { isKnownManifest, isKnownYamlValue, isSafeText } from "./knownShapes.ts";
import { isLayer, type KustomizeLayer, listEntries, listKustomizeLayers } from "./layerModel.ts";
import { mapFieldSourcesAsWritten } from "./sources.ts";

interface PatchedObject {
  value: Value;
  readonly sources: Map<string, FieldSource>;
}

/**
 * Patches the object in place. Returns false if only kustomize can tell the result; the object may then be half patched
 * and must be discarded.
 */
type Patch = (object: PatchedObject) => boolean;

/**
 * kustomize reads a YAML comment that contains JSON as the OpenAPI schema of its field, which can change how it merges.
 */
const schemaCommentPattern = /#[# \t]{0,99}\{/;

/**
 * Applies a layer's `patches` to its objects. Returns false if they need kustomize. `root` is the tree that the objects
 * come from.
 */
export function applyPatches(layer: KustomizeLayer, objects: readonly PatchedObject[], root: KustomizeLayer): boolean {
  const entries = listEntries(layer.fields, "patches");
  if (entries.length === 0) return true;
  // With a remote resource missing, a patch may target an object that is not here, so leave the build to kustomize.
  if (root.isIncomplete) return false;
  const steps = entries.map((entry) => ({
    isTarget: readTarget(valueAt(entry.value, "target")),
    patch: readPatch(entry, layer),
  }));
  if (steps.some(({ isTarget, patch }) => isTarget === undefined || patch === undefined) || hasSchemaComment(root))
    return false;
  return steps.every(({ isTarget, patch }) =>
    objects.every(
      (object) => !isTarget?.(object.value) || (isPlainCustomResource(object.value) && patch?.(object) === true),
    ),
  );
}

function hasSchemaComment(root: KustomizeLayer): boolean {
  return [...listKustomizeLayers(root)].some(({ resources }) =>
    resources.some((resource) => !isLayer(resource) && schemaCommentPattern.test(resource.text)),
  );
}

/**
 * Converts a patch's `target` to a predicate. kustomize treats each of its fields as a regular expression, but only
 * plain names are supported here, with a dot matching any character. Undefined for anything else.
 */
function readTarget(target: Value | undefined): ((object: Value) => boolean) | undefined {
  // Leave a target of kind Namespace to kustomize, which also matches the name that the Namespace had before the
  // `namespace` field renamed it.
  if (!isMap(target) || !/^(?!Namespace$)\w+$/.test(stringAt(target, "kind") ?? "")) return undefined;
  const tests: ((object: Value) => boolean)[] = [];
  for (const [name, pattern] of target) {
    const read = readersByTargetField.get(name);
    if (read === undefined || typeof pattern !== "string" || !/^[\w.-]{1,253}$/.test(pattern)) return undefined;
    const matches = (text: string): boolean =>
      text.length === pattern.length &&
      [...pattern].every((character, index) => character === "." || character === text[index]);
    tests.push((object) => matches(read(object)));
  }
  return (object) => tests.every((test) => test(object));
}

const readersByTargetField: ReadonlyMap<string, (object: Value) => string> = new Map([
  ["group", getGroup],
  ["version", (object) => (stringAt(object, "apiVersion") ?? "").split("/").at(-1) ?? ""],
  ["kind", (object) => stringAt(object, "kind") ?? ""],
  ["name", (object) => stringAt(object, "metadata", "name") ?? ""],
]);

function getGroup(object: Value): string {
  const [group = "", version] = (stringAt(object, "apiVersion") ?? "").split("/");
  return version === undefined ? "" : group;
}

/**
 * Whether the object is a custom resource that a plain merge handles as kustomize does. It may contain no null, some of
 * which kustomize's merge removes, and no embedded Kubernetes object, whose schema kustomize would use.
 */
function isPlainCustomResource(object: Value): boolean {
  const isPlain = (value: Value): boolean =>
    value !== null &&
    !(isMap(value) && value.has("apiVersion") && [...value.values()].some(isCollection)) &&
    (!isCollection(value) || [...value.values()].every(isPlain));
  const group = getGroup(object);
  return group.includes(".") && !group.endsWith("k8s.io") && isMap(object) && [...object.values()].every(isPlain);
}

function readPatch(entry: LocatedValue, { inputs }: KustomizeLayer): Patch | undefined {
  const fields = getFields(entry);
  const inline = fields.get("patch");
  const file = inputs.get(stringAt(entry.value, "path") ?? "");
  const text = inline === undefined ? file?.text : inline.value;
  // kustomize trims an inline patch, and reads one that starts with a bracket as strict JSON.
  if (fields.size !== 2 || typeof text !== "string" || /^[\s[]/.test(text) || schemaCommentPattern.test(text))
    return undefined;
  const [document, otherDocument] =
    (inline === undefined ? file?.documents : parseIfValid(() => parseInlineDocuments(inline))) ?? [];
  if (document === undefined || otherDocument !== undefined || document.overriddenKeys !== undefined) return undefined;
  if (!isKnownYamlValue(document) || someString(document.value, (value) => value.includes("\n"))) return undefined;
  // kustomize takes only the first document of a JSON patch, even if that is empty.
  if (!isList(document.value)) return readMergePatch(document);
  return /^---/m.test(text.slice(1)) ? undefined : readJsonPatch(document);
}

function readMergePatch(document: LocatedValue): Patch | undefined {
  const fields = getFields(document);
  const spec = fields.get("spec");
  const isPlain = (value: Value): boolean =>
    isMap(value)
      ? value.size > 0 &&
        [...value].every(([key, child]) => !key.startsWith("$") && key !== "apiVersion" && isPlain(child))
      : value !== null && !isList(value);
  const hasOnlySpec = fields.size === 4 && getFields(fields.get("metadata")).size === 1 && isKnownManifest(document);
  if (!hasOnlySpec || spec === undefined || !isMap(spec.value) || !isPlain(spec.value)) return undefined;
  return (object) => mergeField(object, ["spec"], spec);
}

function mergeField(object: PatchedObject, path: readonly string[], patch: LocatedValue): boolean {
  const current = valueAt(object.value, ...path);
  if (isMap(current) && isMap(patch.value))
    return [...getFields(patch)].every(([name, field]) => mergeField(object, [...path, name], field));
  // When kustomize replaces a scalar, the new value keeps the quoting of the old value, which can change the new
  // value's type. Leave such a patch to kustomize.
  const keepsType = !isCollection(patch.value) && typeof current === typeof patch.value;
  if (current !== undefined && !(keepsType && (typeof patch.value !== "string" || isSafeText(patch.value))))
    return false;
  return writeField(object, path, patch, true);
}

function readJsonPatch(document: LocatedValue): Patch | undefined {
  const hasNull = (value: Value): boolean =>
    value === null || (isCollection(value) && [...value.values()].some(hasNull));
  const additions: { readonly path: readonly string[]; readonly value: LocatedValue }[] = [];
  for (const operation of listItems(document)) {
    const fields = getFields(operation);
    const pointer = stringAt(operation.value, "path") ?? "";
    const value = fields.get("value");
    const isAddition =
      fields.size === 3 && fields.get("op")?.value === "add" && /^\/spec(?:\/[\w.-]{1,253}){1,99}$/.test(pointer);
    if (!isAddition || value === undefined || hasNull(value.value)) return undefined;
    additions.push({ path: splitJsonPointer(pointer), value });
  }
  if (additions.length === 0) return undefined;
  return (object) => additions.every(({ path, value }) => writeField(object, path, value, false));
}

/**
 * Sets a field of an existing map, or appends to a list if the path ends with a dash. Returns false for any other path.
 */
function writeField(object: PatchedObject, path: readonly string[], field: LocatedValue, isMerged: boolean): boolean {
  const parentPath = path.slice(0, -1);
  const name = path.at(-1) ?? "";
  const parent = valueAt(object.value, ...parentPath);
  const isAppended = isList(parent) && name === "-";
  if (!isAppended && !isMap(parent)) return false;
  const replaceParent = (value: Value | undefined, depth: number): Value => {
    const key = parentPath[depth];
    if (isList(value)) return [...value, field.value];
    const map = new Map(isMap(value) ? value : []);
    return key === undefined ? map.set(name, field.value) : map.set(key, replaceParent(map.get(key), depth + 1));
  };
  const pointer = [...parentPath, isAppended ? String(parent.length) : name].reduce(appendToPointer, "");
  const { sources } = object;
  if (isMap(parent) && isCollection(parent.get(name) ?? null))
    for (const other of [...sources.keys()]) if (other.startsWith(`${pointer}/`)) sources.delete(other);
  for (const [suffix, source] of mapFieldSourcesAsWritten(field)) {
    const isMergedScalar = isMerged && !isCollection(valueAt(field.value, ...splitJsonPointer(suffix)) ?? null);
    sources.set(pointer + suffix, isMergedScalar ? { ...source, isMerged } : source);
  }
  object.value = replaceParent(object.value, 0);
  return true;
}
