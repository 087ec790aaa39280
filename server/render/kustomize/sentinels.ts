/**
 * Sentinels are unique values that pass through kustomize and identify their source location. Each replaceable scalar becomes a
 * sentinel, and each map gets a sentinel key, which survives merging.
 * Invariant: values by which kustomize matches objects, list items and images are preserved, so that the traced copy builds like
 * the original.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems, locateSuffix, locateValue, type ValueLocation } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import type { NamedFile } from "./layerModel.ts";

/** The source that a sentinel identifies. */
export interface SentinelSource extends ValueLocation {
  /** The original value in the source. */
  readonly written: Value;
  /** Absent if the source is raw text rather than a YAML value. */
  readonly part?: LocatedValue;
  /** Set if the value comes from a strategic merge patch. */
  readonly isMerged?: true;
}

export interface SentinelOptions {
  /** Whether maps get a sentinel key. */
  readonly keys: boolean;
  /** Fields to preserve because the kustomization matches on them. */
  readonly kept: ReadonlySet<string>;
  /** The delimiters at which replacements split values. */
  readonly delimiters: readonly string[];
}

export interface Sentinels {
  /** Serializes objects or patches with sentinels. */
  documents(documents: readonly LocatedValue[], what: "objects" | "patches"): string;
  /** Creates a sentinel for a value in a kustomization. */
  value(part: LocatedValue): Value;
  /** Creates a sentinel key for a collection. */
  key(part: LocatedValue): string;
  /** Creates a sentinel for the value in a generator's `key=value` literal. */
  literal(part: LocatedValue): string;
  /** Creates a sentinel for a file's whole content. */
  content(file: NamedFile): string;
  /** Rewrites an env file with a sentinel for each value. */
  variables(file: NamedFile): string;
  /** Finds the sentinels in a value, in order. */
  findIn(value: Value): readonly SentinelSource[];
  /** Returns the source of a key if it is a sentinel. */
  findByKey(name: string): SentinelSource | undefined;
}

const [before, after] = ["ownsource", "z"];
const firstNumber = 7_000_000_000;
const maxSentinels = 2_000_000;

/** The merge keys by which kustomize identifies list items. */
const itemKeys: ReadonlySet<string> = new Set([
  ...[
    "name",
    "containerPort",
    "port",
    "protocol",
    "mountPath",
    "devicePath",
    "ip",
    "type",
    "topologyKey",
    "whenUnsatisfiable",
    "key",
    "uid",
  ],
]);
const identities: ReadonlySet<string> = new Set(["apiVersion", "kind", "apiGroup"]);
const names: ReadonlySet<string> = new Set(["name", "namespace", "generateName"]);

/** A value's position in its object, as needed to decide whether it can be replaced. */
interface ValuePosition {
  readonly name: string;
  readonly parent: string;
  readonly inItem: boolean;
  readonly isMerged: boolean;
}

export function createSentinels({ keys, kept, delimiters }: SentinelOptions): Sentinels {
  const sources: SentinelSource[] = [];

  function add(one: SentinelSource): number {
    if (sources.length >= maxSentinels) throw new Refused("tooLarge", "this kustomization is too large", one.file);
    return sources.push(one) - 1;
  }
  function addPart(part: LocatedValue, isMerged = false): number {
    return add({ ...locateValue(part), written: part.value, part, ...(isMerged && { isMerged }) });
  }
  const formatSentinel = (id: number): string => `${before}${id}${after}`;

  function isKept(value: Value, { name, parent, inItem }: ValuePosition): boolean {
    if (value === null || name.startsWith("$") || identities.has(name) || kept.has(name) || kept.has(parent)) return true;
    if (parent === "metadata" && names.has(name)) return true;
    if (parent === "annotations" && /(?:kustomize\.config\.k8s|config\.kubernetes)\.io\//.test(name)) return true;
    return inItem && itemKeys.has(name);
  }

  function scalar(part: LocatedValue, name = "", isMerged = false): Value {
    const { value } = part;
    const id = addPart(part, isMerged);
    if (typeof value === "number" || typeof value === "bigint") return firstNumber + id;
    if (typeof value !== "string") return formatSentinel(id);
    // Keep the image name, since kustomize matches images by it.
    if (name === "image") return `${imageName(value)}:${formatSentinel(id)}`;
    const delimiter = delimiters.find((one) => value.includes(one));
    return delimiter === undefined ? formatSentinel(id) : value.split(delimiter).fill(formatSentinel(id)).join(delimiter);
  }

  function walk(part: LocatedValue, where: ValuePosition): Value {
    const { value } = part;
    const { name, isMerged } = where;
    if (isList(value)) return listItems(part).map((item) => walk(item, { name: "", parent: name, inItem: true, isMerged }));
    if (!isMap(value)) return isKept(value, where) ? value : scalar(part, name, isMerged);
    const map = new Map<string, Value>();
    const below = { parent: name, inItem: name === "", isMerged };
    for (const [key, field] of getFields(part)) map.set(key, walk(field, { name: key, ...below }));
    if (keys && !value.has("$patch")) map.set(formatSentinel(addPart(part)), "");
    return map;
  }

  /** Adds sentinels to a JSON patch operation. Drops `test` operations, which would fail against sentinels. */
  function operation(part: LocatedValue): readonly Value[] {
    const fields = getFields(part);
    const value = fields.get("value");
    if (fields.get("op")?.value === "test") return [];
    if (value === undefined || !isMap(part.value)) return [part.value];
    const steps = String(fields.get("path")?.value ?? "").split("/");
    const [parent = "", name = ""] = steps.slice(-2).map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
    const isItem = /^(?:\d+|-)$/.test(name);
    const where = { name: isItem ? "" : name, parent, inItem: /^\d+$/.test(parent), isMerged: false };
    return [new Map([...part.value, ["value", walk(value, where)]])];
  }

  return {
    documents: (documents, what) =>
      documents
        .map((part) => {
          const isMerged = what === "patches";
          return isList(part.value) ? listItems(part).flatMap(operation) : walk(part, { name: "", parent: "", inItem: false, isMerged });
        })
        .map((value) => `${printJson(value)}\n`)
        .join("---\n"),
    value: (part) => scalar(part),
    key: (part) => formatSentinel(addPart(part)),
    literal(part) {
      const text = String(part.value);
      const start = text.indexOf("=") + 1;
      const value = text.slice(start);
      const location = locateSuffix(part, start);
      // kustomize strips quotes around a literal's value.
      if (location === undefined || /^(["']).*\1$/s.test(value)) return formatSentinel(addPart(part));
      return formatSentinel(
        add({ ...location, key: { start: location.value.start - start, end: location.value.start - 1 }, written: value }),
      );
    },
    content: ({ file, text }) => formatSentinel(add({ file, value: { start: 0, end: text.length }, key: undefined, written: text })),
    variables({ file, text }) {
      let at = 0;
      const lines = text.split("\n").map((line) => {
        const [start, equals] = [at, line.indexOf("=")];
        at += line.length + 1;
        const name = line.slice(0, Math.max(equals, 0));
        if (name.trim() === "" || name.trimStart().startsWith("#")) return line;
        const written = line.slice(equals + 1).replace(/\r$/, "");
        const value = { start: start + equals + 1, end: start + equals + 1 + written.length };
        const key = { start: start + name.length - name.trimStart().length, end: start + name.length };
        return `${name}=${formatSentinel(add({ file, value, key, written }))}${line.slice(equals + 1 + written.length)}`;
      });
      return lines.join("\n");
    },
    findIn(value) {
      if (typeof value === "number") return value >= firstNumber ? [sources[value - firstNumber]].filter((one) => one !== undefined) : [];
      if (typeof value !== "string") return [];
      return [...value.matchAll(inText)].flatMap(([, id]) => sources[Number(id)] ?? []);
    },
    findByKey(name) {
      const id = name.startsWith(before) ? wholeKey.exec(name)?.[1] : undefined;
      return id === undefined ? undefined : sources[Number(id)];
    },
  };
}

const inText = new RegExp(`${before}(\\d+)${after}`, "g");
const wholeKey = new RegExp(`^${before}(\\d+)${after}$`);

/** An image without its tag and digest. */
export function imageName(image: string): string {
  return /^(?:[^/]*\/(?=.))?[^:@]*/.exec(image)?.[0] ?? image;
}
