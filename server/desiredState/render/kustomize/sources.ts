/**
 * Builds a source map by comparing a normal build with a sentinel build of the same kustomization. Both have the same
 * paths, and each sentinel identifies the location that set the corresponding value.
 */

import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isMap, listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { withoutKustomizeHash } from "../../../../shared/manifest/generatedNames.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import type { ScalarNode, ScalarStyle } from "../../../../shared/yaml/node.ts";
import {
  getFields,
  type LocatedValue,
  listItems,
  locateChildren,
  locateGeneratedText,
  locateValue,
  locateWholeFile,
  type TextLocation,
} from "../locatedValues.ts";
import type { FieldSource, FileRange, RenderedObject, Rendering } from "../model.ts";
import { type KustomizeLayer, listKustomizeLayers } from "./layerModel.ts";
import type { SentinelSource, Sentinels } from "./sentinels.ts";

export function attachFieldSources(
  plainObjects: readonly Value[],
  sentinelBuildObjects: readonly Value[],
  sentinels: Sentinels,
  /** Outermost first. */
  layers: readonly KustomizeLayer[],
): readonly RenderedObject[] {
  const tracedById = new Map(
    sentinelBuildObjects.map((object) => [getBuildIndependentObjectId(object, false), object]),
  );
  const tracedByUnhashedId = new Map(
    sentinelBuildObjects.map((object) => [getBuildIndependentObjectId(object, true), object]),
  );
  return plainObjects.map((value) => {
    const tracedObject =
      tracedById.get(getBuildIndependentObjectId(value, false)) ??
      tracedByUnhashedId.get(getBuildIndependentObjectId(value, true));
    return {
      value,
      sources: tracedObject === undefined ? new Map() : collectFieldSources(value, tracedObject, sentinels, layers),
    };
  });
}

/**
 * Identifies an object across both builds. A generated name ends in a content hash, which differs in the sentinel
 * build.
 */
function getBuildIndependentObjectId(object: Value, withoutHash: boolean): string {
  const name = stringAt(object, "metadata", "name") ?? "";
  const parts = [stringAt(object, "apiVersion"), stringAt(object, "kind"), stringAt(object, "metadata", "namespace")];
  return [...parts, withoutHash ? withoutKustomizeHash(name) : name].join(" ");
}

/** A field of the plain build, with its counterpart in the sentinel build. */
interface TracedField {
  readonly value: Value;
  readonly traced: Value | undefined;
  readonly pointer: string;
  readonly name: string;
  /** The sources of the enclosing map. */
  readonly parents: readonly SentinelSource[];
}

function collectFieldSources(
  object: Value,
  tracedObject: Value,
  sentinels: Sentinels,
  layers: readonly KustomizeLayer[],
): ReadonlyMap<string, FieldSource> {
  const sources = new Map<string, FieldSource>();
  // Sort the sentinel keys by their numbers, since kustomize's order of keys that mix letters and digits varies between
  // runs.
  const listSentinelKeys = (value: Value | undefined): readonly SentinelSource[] =>
    isMap(value)
      ? [...value.keys()]
          .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
          .flatMap((name) => sentinels.findSourceOfSentinelKey(name) ?? [])
      : [];
  // An object from a ConfigMap or Secret generator has sentinels only in its `data`.
  const generatorSources = listSentinelKeys(valueAt(tracedObject, "data"));
  const isSecret = stringAt(object, "kind") === "Secret";
  // The `namespace` setting also renames a Namespace object.
  const isNamespace = stringAt(object, "kind") === "Namespace";
  const origin = listSentinelKeys(tracedObject)[0] ?? generatorSources[0];

  /** Records the source of a field and of its children. */
  function recordSource(field: TracedField): FieldSource | undefined {
    const source = isCollection(field.value) ? findCollectionSource(field) : findScalarSource(field);
    if (source !== undefined) sources.set(field.pointer, source);
    return source;
  }

  function recordChildSources(
    { value, traced, pointer }: TracedField,
    parents: readonly SentinelSource[],
  ): (FieldSource | undefined)[] {
    if (isMap(value))
      return Array.from(value, ([name, child]) =>
        recordSource({
          value: child,
          traced: valueAt(traced, name),
          pointer: appendToPointer(pointer, name),
          name,
          parents,
        }),
      );
    const items = listAt(value);
    const tracedItems = listAt(traced).length === items.length ? listAt(traced) : [];
    return items.map((item, index) =>
      recordSource({ value: item, traced: tracedItems[index], pointer: `${pointer}/${index}`, name: "", parents: [] }),
    );
  }

  function findCollectionSource(field: TracedField): FieldSource | undefined {
    const { traced, pointer, name, parents } = field;
    const ownSources = listSentinelKeys(traced);
    const mapSources =
      ownSources.length > 0 ? ownSources : pointer === "" || pointer === "/metadata" ? generatorSources : [];
    const firstChildSource = recordChildSources(field, mapSources).find((source) => source !== undefined);
    const [definingSource] = ownSources;
    if (definingSource !== undefined) return locateSentinel(definingSource);
    const candidateSources = listWrittenFields(parents, name).map((written) => toValueSource(written, written.value));
    const enclosingSource = candidateSources.find(
      (candidate) =>
        candidate.file === firstChildSource?.file &&
        candidate.value.start <= firstChildSource.value.start &&
        firstChildSource.value.end <= candidate.value.end,
    );
    return enclosingSource ?? candidateSources.at(-1) ?? firstChildSource;
  }

  function findScalarSource({ value, traced, pointer, name, parents }: TracedField): FieldSource | undefined {
    const isEncoded = isSecret && pointer.startsWith("/data/") && typeof traced === "string";
    const foundSentinels = sentinels.findSentinelsInValue(
      isEncoded ? Buffer.from(traced, "base64").toString("utf8") : (traced ?? null),
    );
    const [sentinel] = foundSentinels;
    if ((name === "namespace" && sentinel?.originalValue !== value) || (isNamespace && pointer === "/metadata/name")) {
      const namespaceField = origin && findNamespaceField(layers, value, origin.file);
      if (namespaceField !== undefined) return toValueSource(namespaceField, value);
    }
    if (sentinel !== undefined)
      return foundSentinels.every((foundSentinel) => foundSentinel === sentinel)
        ? findValueSource(sentinel, value)
        : { ...locateSentinel(sentinel), around: undefined };
    const candidateSources = listWrittenFields(parents, name).map((written) => toValueSource(written, value));
    const [generatorSource] = generatorSources.length > 0 ? parents : [];
    return (
      candidateSources.find((candidate) => candidate.around?.before === "" && candidate.around.after === "") ??
      candidateSources.find((candidate) => candidate.around !== undefined) ??
      // Attribute fields that a generator adds to the generator itself.
      (generatorSource && { ...locateSentinel(generatorSource), around: undefined })
    );
  }

  recordSource({ value: object, traced: tracedObject, pointer: "", name: "", parents: [] });
  return sources;
}

/**
 * Finds the `namespace` that applies to a file's objects. It cannot be replaced by a sentinel, since objects are
 * matched by namespace.
 */
function findNamespaceField(
  layers: readonly KustomizeLayer[],
  namespace: Value,
  file: string,
): LocatedValue | undefined {
  // A component also modifies resources that other layers list.
  const appliesToFile = (layer: KustomizeLayer): boolean => layer.isComponent || listFilesBelow(layer).has(file);
  return layers
    .find((layer) => layer.fields.get("namespace")?.value === namespace && appliesToFile(layer))
    ?.fields.get("namespace");
}

const listFilesBelow = memoize(
  (root: KustomizeLayer) =>
    new Set([...listKustomizeLayers(root)].flatMap((layer) => [layer, ...layer.resources].map(({ file }) => file))),
);

function listWrittenFields(maps: readonly SentinelSource[], name: string): readonly LocatedValue[] {
  return maps.flatMap(({ locatedValue }) => getFields(locatedValue).get(name) ?? []);
}

/** Converts a rendered object to a located value that keeps the source of each field. */
export function toLocatedValue({ value, sources }: RenderedObject, files: Rendering["files"]): LocatedValue {
  const locations = new Map([...files].map(([file, text]) => [file, locateWholeFile(file, text)]));
  const buildLocatedValue = (fieldValue: Value, pointer: string, parent: LocatedValue): LocatedValue => {
    const source = sources.get(pointer);
    const location = source && locations.get(source.file);
    const locatedField: LocatedValue =
      source === undefined || location === undefined
        ? { ...parent, value: fieldValue, text: locateGeneratedText(parent) }
        : locateAtSource(fieldValue, source, location, files.get(source.file) ?? "");
    return locateChildren(locatedField, (child, key) =>
      buildLocatedValue(child, appendToPointer(pointer, String(key)), locatedField),
    );
  };
  const nowhere = {
    value,
    node: createScalarNode({ start: 0, end: 0 }),
    key: undefined,
    text: locateWholeFile("", ""),
  };
  return buildLocatedValue(value, "", nowhere);
}

function locateAtSource(value: Value, source: FieldSource, text: TextLocation, content: string): LocatedValue {
  const { value: range, key, isText, around } = source;
  const style = scalarStyleByIndicator.get(content[range.start] ?? "") ?? "plain";
  const locatedValue: LocatedValue = {
    value,
    node: createScalarNode(range, style, value),
    key: key && createScalarNode(key),
    text,
  };
  if (!isText && around?.before === "" && around.after === "") return locatedValue;
  const isWholeFile = isText && key === undefined && range.start === 0 && range.end === content.length;
  return { ...locatedValue, text: { ...locateGeneratedText(locatedValue), ...(isWholeFile && { fileText: content }) } };
}

const scalarStyleByIndicator: ReadonlyMap<string, ScalarStyle> = new Map([
  ["|", "literal"],
  [">", "folded"],
  ['"', "double"],
  ["'", "single"],
]);

function createScalarNode({ start, end }: Range, style: ScalarStyle = "plain", value: Value = ""): ScalarNode {
  return {
    kind: "scalar",
    style,
    text: typeof value === "string" ? value : "",
    start,
    end,
    anchor: undefined,
    tag: undefined,
    uses: [],
  };
}

const noAffixes = { before: "", after: "" };

/** Returns a sentinel's source location, regardless of how the value was transformed. */
function locateSentinel({ file, value, key, locatedValue, isMerged }: SentinelSource): FieldSource {
  const isText = locatedValue === undefined || locatedValue.text.isText === true;
  const around = locatedValue?.text.isSingleRange === true ? undefined : noAffixes;
  return { file, value, key, isText, around, ...(isMerged && { isMerged }) };
}

function findValueSource(sentinel: SentinelSource, renderedValue: Value): FieldSource {
  const source = locateSentinel(sentinel);
  return { ...source, around: source.around && findAffixes(sentinel.originalValue, renderedValue) };
}

/** Returns the source of a rendered value, given the located value that produced it. */
export function toValueSource(locatedValue: LocatedValue, renderedValue: Value): FieldSource {
  return findValueSource(
    { ...locateValue(locatedValue), originalValue: locatedValue.value, locatedValue },
    renderedValue,
  );
}

/** Returns a source that only names where a value comes from, and that no fix may edit. */
export function locateDeclaration({ file, range }: FileRange): FieldSource {
  return { file, key: range, value: range, isText: false, around: undefined, isDeclaration: true };
}

/**
 * Returns the source of each field of an object that is applied exactly as written, except at and below `skippedKey`.
 */
export function mapFieldSourcesAsWritten(object: LocatedValue, skippedKey?: string): Map<string, FieldSource> {
  const sources = new Map<string, FieldSource>();
  const visit = (locatedValue: LocatedValue, pointer: string): void => {
    sources.set(pointer, toValueSource(locatedValue, locatedValue.value));
    for (const [name, field] of getFields(locatedValue))
      if (name !== skippedKey) visit(field, appendToPointer(pointer, name));
    for (const [index, item] of listItems(locatedValue).entries()) visit(item, `${pointer}/${index}`);
  };
  visit(object, "");
  return sources;
}

/** Returns the prefix and suffix that rendering added to the source value. */
function findAffixes(sourceValue: Value, renderedValue: Value): FieldSource["around"] {
  if (sourceValue === renderedValue) return noAffixes;
  if (typeof sourceValue !== "string" || typeof renderedValue !== "string" || sourceValue === "") return undefined;
  const start = renderedValue.indexOf(sourceValue);
  return start < 0
    ? undefined
    : { before: renderedValue.slice(0, start), after: renderedValue.slice(start + sourceValue.length) };
}
