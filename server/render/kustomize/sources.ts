/**
 * Builds a source map by comparing a normal build with a sentinel build of the same kustomization. Both have the same paths, and
 * each sentinel identifies the location that set the corresponding value.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { ScalarNode, ScalarStyle } from "../../../shared/yaml/node.ts";
import {
  assembleList,
  assembleMap,
  getFields,
  type LocatedValue,
  listItems,
  locateGeneratedText,
  locateValue,
  locateWholeFile,
  type TextLocation,
} from "../locatedValues.ts";
import { appendToPointer, type RenderedObject, type Rendering, type Source } from "../model.ts";
import type { SentinelSource, Sentinels } from "./sentinels.ts";

/** A kustomization's `namespace`. It can't be a sentinel, since objects are matched by it. */
export interface NamespaceSetting {
  readonly part: LocatedValue;
  /** Whether the namespace applies to a file's objects. */
  reaches(file: string): boolean;
}

export function attachSources(
  plain: readonly Value[],
  marked: readonly Value[],
  sentinels: Sentinels,
  /** The outermost first. */
  namespaces: readonly NamespaceSetting[],
): readonly RenderedObject[] {
  const byName = new Map(marked.map((object) => [identifyAcrossBuilds(object, false), object]));
  const withoutHash = new Map(marked.map((object) => [identifyAcrossBuilds(object, true), object]));
  return plain.map((value) => {
    const traced = byName.get(identifyAcrossBuilds(value, false)) ?? withoutHash.get(identifyAcrossBuilds(value, true));
    return { value, sources: traced === undefined ? new Map() : collectSources(value, traced, sentinels, namespaces) };
  });
}

/** Identifies an object across both builds. A generated name ends in a content hash, which differs in the sentinel build. */
function identifyAcrossBuilds(object: Value, withoutHash: boolean): string {
  const name = stringAt(object, "metadata", "name") ?? "";
  const parts = [stringAt(object, "apiVersion"), stringAt(object, "kind"), stringAt(object, "metadata", "namespace")];
  return [...parts, withoutHash ? name.replace(/-[a-z0-9]{10}$/, "") : name].join(" ");
}

function collectSources(
  object: Value,
  traced: Value,
  sentinels: Sentinels,
  namespaces: readonly NamespaceSetting[],
): ReadonlyMap<string, Source> {
  const sources = new Map<string, Source>();
  const listSentinelKeys = (value: Value | undefined): readonly SentinelSource[] =>
    isMap(value) ? [...value.keys()].flatMap((name) => sentinels.findByKey(name) ?? []) : [];
  // A generated object has sentinels only in its data.
  const generated = listSentinelKeys(valueAt(traced, "data"));
  const isSecret = stringAt(object, "kind") === "Secret";
  // The `namespace` setting also renames a Namespace object.
  const isNamespace = stringAt(object, "kind") === "Namespace";
  const origin = listSentinelKeys(traced)[0] ?? generated[0];

  /** `around`: the sources of the enclosing map. */
  function visit(value: Value, other: Value | undefined, at: string, name: string, around: readonly SentinelSource[]): Source | undefined {
    const source = isMap(value) || isList(value) ? collection(value, other, at, name, around) : scalar(value, other, at, name, around);
    if (source !== undefined) sources.set(at, source);
    return source;
  }

  function collection(
    value: Exclude<Value, null | boolean | number | bigint | string>,
    other: Value | undefined,
    at: string,
    name: string,
    around: readonly SentinelSource[],
  ): Source | undefined {
    const own = listSentinelKeys(other);
    let first: Source | undefined;
    if (isMap(value)) {
      const creators = own.length > 0 ? own : at === "" || at === "/metadata" ? generated : [];
      for (const [key, below] of value) {
        const source = visit(below, isMap(other) ? other.get(key) : undefined, appendToPointer(at, key), key, creators);
        first ??= source;
      }
    } else {
      const tracedItems = isList(other) && other.length === value.length ? other : [];
      for (const [index, below] of value.entries()) {
        const source = visit(below, tracedItems[index], `${at}/${index}`, "", []);
        first ??= source;
      }
    }
    const [creator] = own;
    if (creator !== undefined) return locateSentinel(creator);
    const written = around.flatMap(({ part }) => {
      const field = part && getFields(part).get(name);
      return field === undefined ? [] : toValueSource(field, field.value);
    });
    const holding = written.find(
      (one) => first !== undefined && one.file === first.file && one.value.start <= first.value.start && first.value.end <= one.value.end,
    );
    return holding ?? written.at(-1) ?? first;
  }

  function scalar(value: Value, other: Value | undefined, at: string, name: string, around: readonly SentinelSource[]): Source | undefined {
    const isEncoded = isSecret && at.startsWith("/data/") && typeof other === "string";
    const found = sentinels.findIn(isEncoded ? Buffer.from(other, "base64").toString("utf8") : (other ?? null));
    const [sentinel] = found;
    if ((name === "namespace" && sentinel?.written !== value) || (isNamespace && at === "/metadata/name")) {
      const set = namespaces.find(({ part, reaches }) => part.value === value && origin !== undefined && reaches(origin.file));
      if (set !== undefined) return toValueSource(set.part, value);
    }
    if (sentinel !== undefined)
      return found.every((one) => one === sentinel) ? findValueSource(sentinel, value) : { ...locateSentinel(sentinel), around: undefined };
    const written = around.flatMap(({ part }) => {
      const field = part && getFields(part).get(name);
      return field === undefined ? [] : toValueSource(field, value);
    });
    const [creator] = generated.length > 0 ? around : [];
    return (
      written.find((one) => one.around?.before === "" && one.around.after === "") ??
      written.find((one) => one.around !== undefined) ??
      // Attribute fields that a generator adds to the generator itself.
      (creator && { ...locateSentinel(creator), around: undefined })
    );
  }

  visit(object, traced, "", "", []);
  return sources;
}

/** Converts a rendered object to a located value that keeps the source of each field. */
export function toLocatedValue({ value, sources }: RenderedObject, files: Rendering["files"]): LocatedValue {
  const locations = new Map([...files].map(([file, text]) => [file, locateWholeFile(file, text)]));
  const partAt = (below: Value, at: string, around: LocatedValue): LocatedValue => {
    const source = sources.get(at);
    const location = source && locations.get(source.file);
    const here: LocatedValue =
      source === undefined || location === undefined
        ? { ...around, value: below, text: locateGeneratedText(around) }
        : partOfSource(below, source, location, files.get(source.file) ?? "");
    if (isMap(below))
      return assembleMap(new Map([...below].map(([name, field]) => [name, partAt(field, appendToPointer(at, name), here)])), here);
    return isList(below)
      ? assembleList(
          [...below.entries()].map(([index, item]) => partAt(item, `${at}/${index}`, here)),
          here,
        )
      : here;
  };
  return partAt(value, "", { value, node: scalarNode({ start: 0, end: 0 }), key: undefined, text: locateWholeFile("", "") });
}

function partOfSource(value: Value, { value: range, key, isText, around }: Source, text: TextLocation, content: string): LocatedValue {
  const style = styles.get(content[range.start] ?? "") ?? "plain";
  const part: LocatedValue = { value, node: scalarNode(range, style, value), key: key && scalarNode(key), text };
  if (!isText && around?.before === "" && around.after === "") return part;
  const isWholeFile = isText && key === undefined && range.start === 0 && range.end === content.length;
  return { ...part, text: { ...locateGeneratedText(part), ...(isWholeFile && { fileText: content }) } };
}

const styles: ReadonlyMap<string, ScalarStyle> = new Map([
  ["|", "literal"],
  [">", "folded"],
  ['"', "double"],
  ["'", "single"],
]);

function scalarNode({ start, end }: Range, style: ScalarStyle = "plain", value: Value = ""): ScalarNode {
  return { kind: "scalar", style, text: typeof value === "string" ? value : "", start, end, anchor: undefined, tag: undefined, uses: [] };
}

const unchanged = { before: "", after: "" };

/** Returns a sentinel's source location, regardless of how the value was transformed. */
function locateSentinel({ file, value, key, part, isMerged }: SentinelSource): Source {
  const isText = part === undefined || part.text.isText === true;
  const around = part?.text.isSingleRange === true ? undefined : unchanged;
  return { file, value, key, isText, around, ...(isMerged && { isMerged }) };
}

function findValueSource(sentinel: SentinelSource, rendered: Value): Source {
  const source = locateSentinel(sentinel);
  return { ...source, around: source.around && findAffixes(sentinel.written, rendered) };
}

/** Returns the source of a rendered value, given the located value that produced it. */
export function toValueSource(part: LocatedValue, rendered: Value): Source {
  return findValueSource({ ...locateValue(part), written: part.value, part }, rendered);
}

/** The sources of an object that is applied as it is written. */
export function locateFields(object: LocatedValue): ReadonlyMap<string, Source> {
  const sources = new Map<string, Source>();
  const visit = (part: LocatedValue, at: string): void => {
    sources.set(at, toValueSource(part, part.value));
    for (const [name, field] of getFields(part)) visit(field, appendToPointer(at, name));
    for (const [index, item] of listItems(part).entries()) visit(item, `${at}/${index}`);
  };
  visit(object, "");
  return sources;
}

/** Returns the prefix and suffix that rendering added to the source value. */
function findAffixes(written: Value, rendered: Value): Source["around"] {
  if (written === rendered) return unchanged;
  if (typeof written !== "string" || typeof rendered !== "string" || written === "") return undefined;
  const start = rendered.indexOf(written);
  return start < 0 ? undefined : { before: rendered.slice(0, start), after: rendered.slice(start + written.length) };
}
