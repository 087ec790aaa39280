/**
 * Sentinels are unique values that pass through kustomize and identify their source location. Each replaceable scalar
 * becomes a sentinel, and each map gets a sentinel key, which survives merging.
 * Invariant: values by which kustomize matches objects, list items and images are preserved, so that the traced copy
 * builds like the original.
 */
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import {
  getFields,
  type LocatedValue,
  listItems,
  locateStringSuffix,
  locateValue,
  type ValueLocation,
} from "../locatedValues.ts";
import { RenderError } from "../model.ts";
import type { ReferencedFile } from "./layerModel.ts";

/** The source location that a sentinel stands for. */
export interface SentinelSource extends ValueLocation {
  /** The original value in the source. */
  readonly originalValue: Value;
  /** The YAML value that the sentinel replaced; absent if the source is raw text. */
  readonly locatedValue?: LocatedValue;
  /** Set if the value comes from a strategic merge patch. */
  readonly isMerged?: true;
}

export interface SentinelOptions {
  /** Whether maps get a sentinel key. */
  readonly addsSentinelKeys: boolean;
  /** Fields to preserve because the kustomization matches on them. */
  readonly preservedFields: ReadonlySet<string>;
  /** The delimiters at which replacements split values. */
  readonly delimiters: readonly string[];
}

export interface Sentinels {
  /** Serializes objects or patches with sentinels. */
  printWithSentinels(yamlDocuments: readonly LocatedValue[], documentRole: "objects" | "patches"): string;
  /** Creates a sentinel for a value in a kustomization. */
  createValueSentinel(locatedValue: LocatedValue): Value;
  /** Creates a sentinel key for a collection. */
  createSentinelKey(collection: LocatedValue): string;
  /** Creates a sentinel for the value in a generator's `key=value` literal. */
  createLiteralSentinel(literalEntry: LocatedValue): string;
  /** Creates a sentinel for a file's whole content. */
  createFileContentSentinel(file: ReferencedFile): string;
  /** Rewrites an env file with a sentinel for each value. */
  printEnvFileWithSentinels(file: ReferencedFile): string;
  /** Finds the sentinels in a value, in order. */
  findSentinelsInValue(value: Value): readonly SentinelSource[];
  /** Returns the source of a key if it is a sentinel. */
  findSourceOfSentinelKey(name: string): SentinelSource | undefined;
}

const sentinelPrefix = "ownsource";
const sentinelSuffix = "z";
const firstSentinelNumber = 7_000_000_000;
const maxSentinels = 2_000_000;

/** The merge keys by which kustomize identifies list items. */
const mergeKeys: ReadonlySet<string> = new Set([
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
]);
const typeIdentityKeys: ReadonlySet<string> = new Set(["apiVersion", "kind", "apiGroup"]);
const metadataNameKeys: ReadonlySet<string> = new Set(["name", "namespace", "generateName"]);

/** A value's position in its object, as needed to decide whether it can be replaced. */
interface ValuePosition {
  readonly name: string;
  readonly parentKey: string;
  readonly isInListItem: boolean;
  readonly isMerged: boolean;
}

export function createSentinels({ addsSentinelKeys, preservedFields, delimiters }: SentinelOptions): Sentinels {
  const sources: SentinelSource[] = [];

  function registerSource(source: SentinelSource): number {
    if (sources.length >= maxSentinels)
      throw new RenderError("tooLarge", "this kustomization is too large", source.file);
    return sources.push(source) - 1;
  }
  function registerLocatedValue(locatedValue: LocatedValue, isMerged = false): number {
    return registerSource({
      ...locateValue(locatedValue),
      originalValue: locatedValue.value,
      locatedValue,
      ...(isMerged && { isMerged }),
    });
  }
  const formatSentinel = (id: number): string => `${sentinelPrefix}${id}${sentinelSuffix}`;

  function mustPreserve(value: Value, { name, parentKey, isInListItem }: ValuePosition): boolean {
    if (
      value === null ||
      name.startsWith("$") ||
      typeIdentityKeys.has(name) ||
      preservedFields.has(name) ||
      preservedFields.has(parentKey)
    )
      return true;
    if (parentKey === "metadata" && metadataNameKeys.has(name)) return true;
    if (parentKey === "annotations" && /(?:kustomize\.config\.k8s|config\.kubernetes)\.io\//.test(name)) return true;
    return isInListItem && mergeKeys.has(name);
  }

  function replaceScalarWithSentinel(locatedValue: LocatedValue, name = "", isMerged = false): Value {
    const { value } = locatedValue;
    const id = registerLocatedValue(locatedValue, isMerged);
    if (typeof value === "number" || typeof value === "bigint") return firstSentinelNumber + id;
    if (typeof value !== "string") return formatSentinel(id);
    // Keep the image name, since kustomize matches images by it.
    if (name === "image") return `${getImageName(value)}:${formatSentinel(id)}`;
    const delimiter = delimiters.find((candidate) => value.includes(candidate));
    return delimiter === undefined
      ? formatSentinel(id)
      : value.split(delimiter).fill(formatSentinel(id)).join(delimiter);
  }

  function addSentinelsToTree(locatedValue: LocatedValue, position: ValuePosition): Value {
    const { value } = locatedValue;
    const { name, isMerged } = position;
    if (isList(value))
      return listItems(locatedValue).map((item) =>
        addSentinelsToTree(item, { name: "", parentKey: name, isInListItem: true, isMerged }),
      );
    if (!isMap(value))
      return mustPreserve(value, position) ? value : replaceScalarWithSentinel(locatedValue, name, isMerged);
    const map = new Map<string, Value>();
    const childPosition = { parentKey: name, isInListItem: name === "", isMerged };
    for (const [key, field] of getFields(locatedValue))
      map.set(key, addSentinelsToTree(field, { name: key, ...childPosition }));
    if (addsSentinelKeys && !value.has("$patch")) map.set(formatSentinel(registerLocatedValue(locatedValue)), "");
    return map;
  }

  /** Adds sentinels to a JSON patch operation. Drops `test` operations, which would fail against sentinels. */
  function addSentinelsToJsonPatchOp(operation: LocatedValue): readonly Value[] {
    const fields = getFields(operation);
    const value = fields.get("value");
    if (fields.get("op")?.value === "test") return [];
    if (value === undefined || !isMap(operation.value)) return [operation.value];
    const pathSegments = String(fields.get("path")?.value ?? "").split("/");
    const [parent = "", name = ""] = pathSegments
      .slice(-2)
      .map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
    const isItem = /^(?:\d+|-)$/.test(name);
    const position = {
      name: isItem ? "" : name,
      parentKey: parent,
      isInListItem: /^\d+$/.test(parent),
      isMerged: false,
    };
    return [new Map([...operation.value, ["value", addSentinelsToTree(value, position)]])];
  }

  return {
    printWithSentinels(documents, documentRole) {
      const position = { name: "", parentKey: "", isInListItem: false, isMerged: documentRole === "patches" };
      const tracedDocuments = documents.map((document) =>
        isList(document.value)
          ? listItems(document).flatMap(addSentinelsToJsonPatchOp)
          : addSentinelsToTree(document, position),
      );
      return tracedDocuments.map((value) => `${printJson(value)}\n`).join("---\n");
    },
    createValueSentinel: (locatedValue) => replaceScalarWithSentinel(locatedValue),
    createSentinelKey: (collection) => formatSentinel(registerLocatedValue(collection)),
    createLiteralSentinel(literalEntry) {
      const text = String(literalEntry.value);
      const start = text.indexOf("=") + 1;
      const value = text.slice(start);
      const location = locateStringSuffix(literalEntry, start);
      // kustomize strips quotes around a literal's value.
      if (location === undefined || /^(["']).*\1$/s.test(value))
        return formatSentinel(registerLocatedValue(literalEntry));
      return formatSentinel(
        registerSource({
          ...location,
          key: { start: location.value.start - start, end: location.value.start - 1 },
          originalValue: value,
        }),
      );
    },
    createFileContentSentinel: ({ file, text }) =>
      formatSentinel(
        registerSource({ file, value: { start: 0, end: text.length }, key: undefined, originalValue: text }),
      ),
    printEnvFileWithSentinels({ file, text }) {
      let nextLineStart = 0;
      const lines = text.split("\n").map((line) => {
        const start = nextLineStart;
        const equalsIndex = line.indexOf("=");
        nextLineStart += line.length + 1;
        const name = line.slice(0, Math.max(equalsIndex, 0));
        if (name.trim() === "" || name.trimStart().startsWith("#")) return line;
        const originalValue = line.slice(equalsIndex + 1).replace(/\r$/, "");
        const value = { start: start + equalsIndex + 1, end: start + equalsIndex + 1 + originalValue.length };
        const key = { start: start + name.length - name.trimStart().length, end: start + name.length };
        return `${name}=${formatSentinel(registerSource({ file, value, key, originalValue }))}${line.slice(equalsIndex + 1 + originalValue.length)}`;
      });
      return lines.join("\n");
    },
    findSentinelsInValue(value) {
      if (typeof value === "number") {
        const source = value >= firstSentinelNumber ? sources[value - firstSentinelNumber] : undefined;
        return source === undefined ? [] : [source];
      }
      if (typeof value !== "string") return [];
      return [...value.matchAll(sentinelPattern)].flatMap(([, id]) => sources[Number(id)] ?? []);
    },
    findSourceOfSentinelKey(name) {
      const id = name.startsWith(sentinelPrefix) ? sentinelKeyPattern.exec(name)?.[1] : undefined;
      return id === undefined ? undefined : sources[Number(id)];
    },
  };
}

const sentinelPattern = new RegExp(`${sentinelPrefix}(\\d+)${sentinelSuffix}`, "g");
const sentinelKeyPattern = new RegExp(`^${sentinelPrefix}(\\d+)${sentinelSuffix}$`);

/** An image without its tag and digest. */
export function getImageName(image: string): string {
  return /^(?:[^/]*\/(?=.))?[^:@]*/.exec(image)?.[0] ?? image;
}
