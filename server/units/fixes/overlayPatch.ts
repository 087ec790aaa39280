/** Makes a fix in one overlay, by a patch, when the field is written in a local or remote base. */
import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { comparePathElements } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, listAt, plainValue, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { printYaml } from "../../../shared/manifest/printYaml.ts";
import { getValue, type Keys, readSection, setValue, withValue } from "../../../shared/manifest/setValue.ts";
import { listParts, typeAtPath } from "../../../shared/typed/atPath.ts";
import { kustomizationNames } from "../../files/kustomization.ts";
import { fitFieldIntoTitle } from "../../fixes/titles.ts";
import type { RenderedObject, Source } from "../../render/model.ts";
import { toFieldPath } from "../sourceLocations.ts";
import { type Override, type RenderedFix, toPointer, type ValueChange } from "./renderedFix.ts";

type Texts = ReadonlyMap<string, string>;

/** Where a YAML value is written: a file, a document in it, and the keys within that. */
interface PatchLocation {
  readonly file: string;
  readonly offset: number;
  readonly keys: Keys;
  readonly value: Value;
}

/** `texts`: the unit's files, with the overrides that were made before this one. */
export function patchOverlay(fix: RenderedFix, texts: Texts): Override | undefined {
  const { build, object, snapshot, fixed, changes } = fix;
  const [first] = changes;
  const file = kustomizationNames.map((name) => path.join(path.dirname(build.path), name)).find((name) => texts.has(name));
  const overlay = file === undefined ? undefined : readDocuments(file, texts).find(({ value }) => isMap(value));
  const identity = findIdentity(fix);
  if (first === undefined || overlay === undefined || identity === undefined) return undefined;
  if (!changes.every((change) => isPatchable(fix, overlay, change))) return undefined;
  const patched = extendPatch(fix, overlay, identity, texts) ?? addPatch(fix, overlay, identity, texts);
  const isRemoval = changes.every(({ value }) => value === undefined);
  const field = toFieldPath(isRemoval ? object.value : fixed, first.at, snapshot.kind.type).filter(({ kind }) => kind !== "index");
  const unitName = build.name === "." ? path.basename(path.dirname(overlay.file)) : build.name;
  const unit = unitName.length > 24 ? `…${unitName.slice(-23)}` : unitName;
  return (
    patched && { ...patched, title: fitFieldIntoTitle(field, (name) => `${isRemoval ? "Remove" : "Use the live"} ${name} in ${unit} only`) }
  );
}

function readDocuments(file: string, texts: Texts): readonly PatchLocation[] {
  return splitDocuments(texts.get(file) ?? "").map(({ start, text }) => ({
    file,
    offset: start,
    keys: [],
    value: readSection(text, 0)?.value ?? null,
  }));
}

/** The start of a patch for the object, with the name that it has in its own file. Undefined unless that selects this object alone. */
function findIdentity({ build: { rendering }, object, snapshot }: RenderedFix): Value | undefined {
  const { apiVersion, kind } = snapshot.object;
  const writtenMetadata = ({ sources }: RenderedObject): Value | undefined => {
    const origin = findWrittenSource(sources.get(""));
    const written = origin && readSection(rendering.files.get(origin.file) ?? "", origin.value.start)?.value;
    return stringAt(written, "kind") === kind ? valueAt(written, "metadata") : undefined;
  };
  const [name, namespace] = ["name", "namespace"].map((key) => stringAt(writtenMetadata(object), key));
  if (name === undefined) return undefined;
  const similar = rendering.objects.filter(
    ({ value }) => stringAt(value, "kind") === kind && stringAt(value, "metadata", "name")?.includes(name),
  );
  if (similar.some((other) => other !== object && stringAt(writtenMetadata(other), "name") === name)) return undefined;
  return plainValue({ apiVersion, kind, metadata: { name, ...(namespace !== undefined && { namespace }) } });
}

/**
 * A patch is final only for what the overlay takes from its bases: the overlay's own transformers and the deployer's
 * run after it.
 */
function isPatchable({ build, object }: RenderedFix, overlay: PatchLocation, { keys, at }: ValueChange): boolean {
  const isOverlays = (file: string): boolean => file.startsWith(path.dirname(overlay.file) + path.sep) || file === build.deployer?.file;
  if (isOverlays(findWrittenSource(object.sources.get(""))?.file ?? "")) return false;
  if (["patchesJson6902", "replacements", "transformers"].some((key) => valueAt(overlay.value, key) !== undefined)) return false;
  return [...object.sources].every(([below, source]) => {
    if (below !== at && !below.startsWith(`${at}/`)) return true;
    const { file, around, writtenBy } = source.inRemoteBase ?? source;
    const isAsWritten = around === undefined ? isCollection(getValue(object.value, keys)) : around.before + around.after === "";
    const isFinal = isAsWritten || (keys.at(-1) === "image" && valueAt(overlay.value, "images") === undefined);
    return isFinal && !isOverlays(file) && writtenBy === undefined;
  });
}

function findWrittenSource(source: Source | undefined): Source | undefined {
  return source?.inRemoteBase ?? source;
}

function isCollection(value: Value | undefined): boolean {
  return isMap(value) || isList(value);
}

/** Adds to a strategic merge patch that the overlay has for the object. */
function extendPatch(fix: RenderedFix, overlay: PatchLocation, identity: Value, texts: Texts): Omit<Override, "title"> | undefined {
  const isForObject = ({ value }: PatchLocation): boolean =>
    [["kind"], ["metadata", "name"]].every((keys) => stringAt(value, ...keys) === stringAt(identity, ...keys));
  const patch = listMergePatches(overlay, texts).findLast(isForObject);
  if (patch === undefined) return undefined;
  let text = texts.get(patch.file);
  for (const change of fix.changes) {
    const keys = findKeysInPatch(fix, patch.value, change);
    text = text && keys && setValue(text, patch.offset, [...patch.keys, ...keys], change.value ?? null);
  }
  return text === undefined ? undefined : { file: patch.file, text };
}

/** The overlay's own patches without a target: one with a target may select several objects. */
function listMergePatches(overlay: PatchLocation, texts: Texts): readonly PatchLocation[] {
  const folder = path.dirname(overlay.file);
  const lists = ["patchesStrategicMerge", "patches"];
  const isRemote = (entry: Value): boolean => /^https?:/.test(stringAt(entry, "path") ?? String(entry));
  // A remote patch may run later and undo an edit, whereas a new patch runs last.
  if (lists.some((list) => listAt(overlay.value, list).some(isRemote))) return [];
  return lists.flatMap((list) =>
    listParts(valueAt(overlay.value, list), undefined).flatMap(({ value: entry }, index) => {
      if (valueAt(entry, "target") !== undefined) return [];
      const inline = stringAt(entry, "patch");
      if (inline !== undefined)
        return [{ ...overlay, keys: [list, index, "patch"], value: readSection(inline, inline.length)?.value ?? null }];
      const file = path.join(folder, stringAt(entry, "path") ?? String(entry));
      return file.startsWith(folder + path.sep) ? readDocuments(file, texts) : [];
    }),
  );
}

/** Undefined if the patch would need a new list item, which kustomize moves to the front of the list, or a whole list, which it may merge. */
function findKeysInPatch({ object, snapshot }: RenderedFix, patch: Value, change: ValueChange): Keys | undefined {
  if (isCollection(change.value)) return undefined;
  const { type } = snapshot.kind;
  const field = toFieldPath(object.value, change.at, type);
  const keys: (string | number)[] = [];
  for (const [depth, key] of change.keys.entries()) {
    const wanted = field[depth];
    const items = listParts(getValue(patch, keys), typeAtPath(type, field.slice(0, depth)));
    keys.push(
      typeof key === "string"
        ? key
        : items.findIndex(({ element }) => wanted?.kind === "key" && comparePathElements(element, wanted) === 0),
    );
  }
  return keys.includes(-1) ? undefined : keys;
}

function addPatch(fix: RenderedFix, overlay: PatchLocation, identity: Value, texts: Texts): Omit<Override, "title"> | undefined {
  const { changes, snapshot } = fix;
  const print = (value: Value): string => printYaml(value, { indent: 2, indentSeq: true }).trimEnd();
  const entry = changes.every((change) => findKeysInPatch(fix, identity, change) !== undefined)
    ? { patch: print(changes.reduce((patch, { keys, value }) => withValue(patch, keys, value ?? null), identity)) }
    : {
        target: { kind: snapshot.object.kind, name: stringAt(identity, "metadata", "name") },
        patch: print(changes.flatMap((change) => toOperations(fix, change))),
      };
  const patches = valueAt(overlay.value, "patches");
  const text = setValue(
    texts.get(overlay.file) ?? "",
    overlay.offset,
    ["patches", isList(patches) ? patches.length : 0],
    plainValue(entry),
  );
  return text === undefined ? undefined : { file: overlay.file, text };
}

/** A JSON patch addresses list items by index. Its tests fail the build if the base later has another item there. */
function toOperations({ object }: RenderedFix, { keys, value }: ValueChange): readonly Value[] {
  const operation = (op: string, at: Keys, operand: Value | undefined): Value =>
    new Map<string, Value>([["op", op], ["path", toPointer(at)], ...(operand === undefined ? [] : [["value", operand] as const])]);
  const tests = keys.flatMap((key, depth) => {
    const item = keys.slice(0, depth + 1);
    const at = isMap(getValue(object.value, item)) ? [...item, "name"] : item;
    const name = typeof key === "number" ? getValue(object.value, at) : undefined;
    return name === undefined ? [] : [operation("test", at, name)];
  });
  const old = getValue(object.value, keys);
  // Appending keeps the base's items in the base.
  if (isList(old) && isList(value) && equalValues(old, value.slice(0, old.length)))
    return [...tests, ...value.slice(old.length).map((item) => operation("add", [...keys, "-"], item))];
  return [...tests, operation(value === undefined ? "remove" : old === undefined ? "add" : "replace", keys, value)];
}
