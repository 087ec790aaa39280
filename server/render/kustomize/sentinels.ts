/**
 * Marks: values that kustomize passes on and that name the place where they come from. Each free scalar of a text becomes one, and each map gets
 * a key that is one, which survives merging.
 * Invariant: what kustomize finds objects, list items and images by stays as it is, so that a marked copy is built like the plain one.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { fieldsOf, itemsOf, type LocatedValue, type Place, placeOf, placeOfEnd } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import type { NamedFile } from "./layerModel.ts";

/** What a mark stands for. */
export interface Marked extends Place {
  /** What is written there. */
  readonly written: Value;
  /** Absent where it is no YAML value, but a text that is taken as it stands. */
  readonly part?: LocatedValue;
  /** It is from a strategic merge patch. */
  readonly isMerged?: true;
}

export interface SentinelOptions {
  /** Whether maps get a mark as a key. */
  readonly keys: boolean;
  /** Fields that something else in the kustomization compares with. */
  readonly kept: ReadonlySet<string>;
  /** Texts that a replacement splits values at. */
  readonly delimiters: readonly string[];
}

export interface Sentinels {
  /** The text of objects or patches, with marks. */
  documents(documents: readonly LocatedValue[], what: "objects" | "patches"): string;
  /** A mark for a value in a kustomization. */
  value(part: LocatedValue): Value;
  /** A mark for what holds other values, to be used as a key. */
  key(part: LocatedValue): string;
  /** A mark for the text of a generator's `literals`, behind its key. */
  literal(part: LocatedValue): string;
  /** A mark for the whole content of a file. */
  content(file: NamedFile): string;
  /** The lines of a file with variables, each value a mark. */
  variables(file: NamedFile): string;
  /** The marks in a value, in order. */
  in(value: Value): readonly Marked[];
  /** What a key stands for, if it is a mark. */
  ofKey(name: string): Marked | undefined;
}

const [before, after] = ["ownsource", "z"];
const firstNumber = 7_000_000_000;
const maxMarks = 2_000_000;

/** By these kustomize tells the items of lists from each other. */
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

/** Where a value stands, as far as that matters. */
interface Where {
  readonly name: string;
  readonly parent: string;
  readonly inItem: boolean;
  readonly isMerged: boolean;
}

export function createSentinels({ keys, kept, delimiters }: SentinelOptions): Sentinels {
  const marked: Marked[] = [];

  function add(one: Marked): number {
    if (marked.length >= maxMarks) throw new Refused("tooLarge", "Not checked: this kustomization is too large", one.file);
    return marked.push(one) - 1;
  }
  function addPart(part: LocatedValue, isMerged = false): number {
    return add({ ...placeOf(part), written: part.value, part, ...(isMerged && { isMerged }) });
  }
  const textOf = (id: number): string => `${before}${id}${after}`;

  function isKept(value: Value, { name, parent, inItem }: Where): boolean {
    if (value === null || name.startsWith("$") || identities.has(name) || kept.has(name) || kept.has(parent)) return true;
    if (parent === "metadata" && names.has(name)) return true;
    if (parent === "annotations" && /(?:kustomize\.config\.k8s|config\.kubernetes)\.io\//.test(name)) return true;
    return inItem && itemKeys.has(name);
  }

  function scalar(part: LocatedValue, name = "", isMerged = false): Value {
    const { value } = part;
    const id = addPart(part, isMerged);
    if (typeof value === "number" || typeof value === "bigint") return firstNumber + id;
    if (typeof value !== "string") return textOf(id);
    // An image is found by its name.
    if (name === "image") return `${imageName(value)}:${textOf(id)}`;
    const delimiter = delimiters.find((one) => value.includes(one));
    return delimiter === undefined ? textOf(id) : value.split(delimiter).fill(textOf(id)).join(delimiter);
  }

  function walk(part: LocatedValue, where: Where): Value {
    const { value } = part;
    const { name, isMerged } = where;
    if (isList(value)) return itemsOf(part).map((item) => walk(item, { name: "", parent: name, inItem: true, isMerged }));
    if (!isMap(value)) return isKept(value, where) ? value : scalar(part, name, isMerged);
    const map = new Map<string, Value>();
    const below = { parent: name, inItem: name === "", isMerged };
    for (const [key, field] of fieldsOf(part)) map.set(key, walk(field, { name: key, ...below }));
    if (keys && !value.has("$patch")) map.set(textOf(addPart(part)), "");
    return map;
  }

  /** One operation of a JSON patch. Tests compare with what is marked now, so they are left out. */
  function operation(part: LocatedValue): readonly Value[] {
    const fields = fieldsOf(part);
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
          return isList(part.value) ? itemsOf(part).flatMap(operation) : walk(part, { name: "", parent: "", inItem: false, isMerged });
        })
        .map((value) => `${printJson(value)}\n`)
        .join("---\n"),
    value: (part) => scalar(part),
    key: (part) => textOf(addPart(part)),
    literal(part) {
      const text = String(part.value);
      const start = text.indexOf("=") + 1;
      const value = text.slice(start);
      const place = placeOfEnd(part, start);
      // It takes off quotes around a value.
      if (place === undefined || /^(["']).*\1$/s.test(value)) return textOf(addPart(part));
      return textOf(add({ ...place, key: { start: place.value.start - start, end: place.value.start - 1 }, written: value }));
    },
    content: ({ file, text }) => textOf(add({ file, value: { start: 0, end: text.length }, key: undefined, written: text })),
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
        return `${name}=${textOf(add({ file, value, key, written }))}${line.slice(equals + 1 + written.length)}`;
      });
      return lines.join("\n");
    },
    in(value) {
      if (typeof value === "number") return value >= firstNumber ? [marked[value - firstNumber]].filter((one) => one !== undefined) : [];
      if (typeof value !== "string") return [];
      return [...value.matchAll(inText)].flatMap(([, id]) => marked[Number(id)] ?? []);
    },
    ofKey(name) {
      const id = name.startsWith(before) ? wholeKey.exec(name)?.[1] : undefined;
      return id === undefined ? undefined : marked[Number(id)];
    },
  };
}

const inText = new RegExp(`${before}(\\d+)${after}`, "g");
const wholeKey = new RegExp(`^${before}(\\d+)${after}$`);

/** An image without its tag and digest. */
export function imageName(image: string): string {
  return /^(?:[^/]*\/(?=.))?[^:@]*/.exec(image)?.[0] ?? image;
}
