/**
 * Caches parsed documents, with Secret values masked. Only the most recent stay parsed, since a file of 2,500 documents would
 * exhaust memory. A small summary is kept for every document.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { ManifestDocument, ManifestObject } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { isPlaceholderName } from "../../shared/manifest/placeholders.ts";
import { describeHook } from "../../shared/ownership/deployers.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { maskSecret, mentionsSecretKind } from "../../shared/ownership/secrets.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { readCrdKindNames } from "../../shared/schema/fromCrd.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import { areSame, type Graph, isSameText } from "../common/graph.ts";
import { createWeightedLruCache, type LruCache } from "../common/lruCache.ts";
import type { FileRole } from "../files/files.ts";
import { processDigest } from "../files/processDigest.ts";
import type { DocumentSummary, LastValidParse, ObjectSummary, OpenFile, YamlDocument } from "./openFile.ts";
import { getObjectId } from "./targets.ts";
import {
  awaitsValue,
  findLastEditedLine,
  isReadWithGaps,
  mapRangeToCurrentText,
  recoverValidPart,
  updateLastValidParse,
} from "./unfinished.ts";

export interface DocumentCache {
  /** Parses the document's current text. */
  parse(part: YamlDocument): ManifestDocument;
  /** Returns the parse to analyze: the last valid one while the user is typing. */
  document(part: YamlDocument): ManifestDocument;
  /** The summary's kind comes from the current text, its objects from the analyzed parse. */
  summary(part: YamlDocument): DocumentSummary;
  /** Lists the objects of each document. The result keeps its identity until an edit changes them. */
  listObjects(file: OpenFile): readonly (readonly ObjectSummary[])[];
  /** Returns the document to analyze: `part` itself or its last valid parse. */
  getAnalyzed(part: YamlDocument): YamlDocument;
  /** Returns every declaration of the object `id` in these documents, in text order. */
  valuesIn(parts: readonly YamlDocument[], id: string): readonly Value[];
  /** Call on every edit: only single edits reveal what is being typed. Long texts are skipped. */
  onEdit(file: OpenFile): void;
  /** Keeps analyzing the previous version of these half-typed documents until typing pauses. */
  hold(file: OpenFile, parts: readonly YamlDocument[]): void;
  /** Call when typing in the file pauses. */
  onTypingPaused(file: OpenFile): void;
  /** Call on save: every document that parses then counts as finished. */
  onSave(file: OpenFile): void;
}

/** The number of parsed documents to cache, whatever their size. */
const maxParsed = 32;
/** The text length that a parsed document counts as. In a batch run shorter ones count as less, down to the minimum. */
const [slotLength, minLength] = [16 * 1024, 512];
/** Documents longer than this are parsed only when typing pauses. */
export const longTextLength: number = 1024 * 1024;

interface DocumentCacheOptions {
  /** Analyze the valid remainder of a document with syntax errors, for interactive use. */
  readonly recovers: boolean;
  readonly isBatch?: boolean;
}

/** A cache of what is computed from whole documents. A batch run passes over all of them several times, so it keeps more small ones. */
export function createPerDocumentCache<K, V>(isBatch: boolean, getLength: (key: K, value: V) => number): LruCache<K, V> {
  const minWeight = isBatch ? minLength : slotLength;
  return createWeightedLruCache(maxParsed * slotLength, (key, value) => Math.min(slotLength, Math.max(minWeight, getLength(key, value))));
}

export function createDocumentCache(graph: Graph, { recovers, isBatch = false }: DocumentCacheOptions): DocumentCache {
  const parsed = createPerDocumentCache<YamlDocument, ManifestDocument>(isBatch, ({ text }) => text.length);

  function parse(part: YamlDocument): ManifestDocument {
    const existing = parsed.get(part);
    if (existing !== undefined) return existing;
    const fresh = mayHoldObject(part.text) ? hideSecrets(parseDocument(part.text)) : summarizeNonManifest(part.text);
    parsed.set(part, fresh);
    return fresh;
  }

  const holdsObjects = (part: YamlDocument): boolean => parse(part).objects.length > 0;

  function getLastValidParse(part: YamlDocument): LastValidParse | undefined {
    if (part.lastValidParse === undefined) {
      part.lastValidParse = findLastValidParse(part) ?? null;
      // Cut the chain, or every earlier version of the text would stay in memory.
      if (part.before !== undefined) part.before.before = undefined;
    }
    return part.lastValidParse ?? undefined;
  }

  function findLastValidParse(part: YamlDocument): LastValidParse | undefined {
    const { before } = part;
    const { kind, objects } = parse(part);
    if (before !== undefined) part.editedLine = findLastEditedLine(before, part);
    const wasParsed = before !== undefined && isFullyParsed(before);
    const isFinished =
      kind === "empty" || (objects.length > 0 && !(wasParsed && part.editedLine !== undefined && awaitsValue(part, part.editedLine)));
    if (wasParsed && !isFinished) return updateLastValidParse(before, part, holdsObjects);
    return kind === "broken" && recovers ? recoverValidPart(part) : undefined;
  }

  /** Whether all of the document's objects are known, from its current text or its last valid parse. */
  const isFullyParsed = (part: YamlDocument): boolean => summary(part).objects.length > 0 && !isReadWithGaps(part);

  const getAnalyzed = (part: YamlDocument): YamlDocument => getLastValidParse(part)?.part ?? part;

  function summary(part: YamlDocument): DocumentSummary {
    if (part.summary !== undefined) return part.summary;
    const lastValidParse = getLastValidParse(part);
    const { objects, ranges } = lastValidParse === undefined ? summarizeDocument(parse(part)) : summary(lastValidParse.part);
    const before = part.before?.summary?.objects;
    part.summary = {
      kind: parse(part).kind,
      lacks: parse(part).lacks,
      objects: before !== undefined && isSameText(before, objects) ? before : objects,
      ranges: ranges.map((range) => mapRangeToCurrentText(lastValidParse, range)),
    };
    return part.summary;
  }

  const deriveObjects = memoize((file: OpenFile) => graph.derived(() => file.parts.map((part) => summary(part).objects), areSame));

  /** Maps each object ID to the documents that declare it. */
  const indexByObjectId = memoize((parts: readonly YamlDocument[]) => {
    const index = new Map<string, YamlDocument[]>();
    for (const part of parts) {
      for (const { id } of summary(part).objects) {
        const existing = index.get(id);
        if (existing === undefined) index.set(id, [part]);
        else existing.push(part);
      }
    }
    return index;
  });

  return {
    parse,
    document: (part) => parse(getAnalyzed(part)),
    summary,
    listObjects: (file) => deriveObjects(file).get(),
    getAnalyzed,
    valuesIn(parts, id) {
      return (indexByObjectId(parts).get(id) ?? []).flatMap((part) => {
        const { objects } = summary(part);
        return parse(getAnalyzed(part))
          .objects.filter((_, item) => objects[item]?.id === id)
          .map(({ value }) => value);
      });
    },
    onEdit({ parts }) {
      for (const part of parts) if (part.before !== undefined && part.text.length < longTextLength) getLastValidParse(part);
    },
    hold(file, parts) {
      replaceLastValidParses(file, (part) => {
        if (!parts.includes(part) || part.before === undefined || !isFullyParsed(part.before)) return undefined;
        return { ...updateLastValidParse(part.before, part, holdsObjects), isHeld: true };
      });
    },
    onTypingPaused: (file) => replaceLastValidParses(file, ({ lastValidParse }) => (lastValidParse?.isHeld === true ? null : undefined)),
    onSave: (file) =>
      replaceLastValidParses(file, (part) => (getLastValidParse(part) !== undefined && parse(part).kind !== "broken" ? null : undefined)),
  };
}

/**
 * Replaces the last valid parse of some of a file's documents. The callback returns undefined to leave a document as
 * it is.
 */
function replaceLastValidParses(file: OpenFile, getLastValidParse: (part: YamlDocument) => LastValidParse | null | undefined): void {
  const parts = file.parts.map((part): YamlDocument => {
    const lastValidParse = getLastValidParse(part);
    return lastValidParse === undefined ? part : { ...part, lastValidParse, summary: undefined };
  });
  if (!areSame(file.parts, parts)) file.parts = parts;
}

/** Whether an object is compared with the live object of its name, in a file of this role. */
export function isCompared(object: ObjectSummary, role: FileRole): boolean {
  return role.kind === "manifest" && object.namelessReason === undefined;
}

/** Values files, package.json and all the other YAML and JSON of a workspace are not worth parsing. */
function mayHoldObject(text: string): boolean {
  // A rendered object is JSON with sorted keys.
  return text.includes("apiVersion") || (/^kind:/m.test(text) && /^metadata:/m.test(text)) || /"kind":"\w+","metadata":/.test(text);
}

function summarizeNonManifest(text: string): ManifestDocument {
  const blank = /^(?:---)?(?:\s|#[^\n]*\n)*$/.test(`${text}\n`);
  return { text, kind: blank ? "empty" : "other", problems: [], objects: [] };
}

export function hideSecrets(document: ManifestDocument): ManifestDocument {
  const objects = document.objects.map((object) => {
    const value = maskSecret(object.value, processDigest, mentionsSecretKind(object.source.root));
    return value === object.value ? object : { ...object, value, hidesValues: true };
  });
  return { ...document, objects };
}

function summarizeDocument(document: ManifestDocument): DocumentSummary {
  return { kind: document.kind, objects: document.objects.map(summarizeObject), ranges: document.objects.map(({ range }) => range) };
}

function summarizeObject(object: ManifestObject): ObjectSummary {
  const { apiVersion, kind, name, generateName, directives, value } = object;
  // Cluster-scoped kinds ignore the namespace, so it is not part of their identity.
  const namespace = findBundledKind(apiVersion, kind)?.namespaced === false ? undefined : object.namespace;
  const key = { apiVersion, kind, namespace, name: name ?? "" };
  const placeholder = [apiVersion, kind, namespace ?? "", name ?? ""].find(isPlaceholderName);
  return {
    key,
    id: getObjectId(key),
    directives,
    namelessReason: explainMissingName(placeholder, name, generateName) ?? describeHook(value),
    providedIds: listProvidedIds(key, value),
    hasUid: stringAt(value, "metadata", "uid") !== undefined,
    isDump: isMap(valueAt(value, "status")) && isList(valueAt(value, "metadata", "managedFields")),
  };
}

/** The ID of a namespace in `ObjectSummary.providedIds`. */
export function namespaceId(name: string): string {
  return `namespace ${name}`;
}

/** The ID of a kind in `ObjectSummary.providedIds`. */
export function kindId(apiVersion: string, kind: string): string {
  return `kind ${apiVersion} ${kind}`;
}

function listProvidedIds({ apiVersion, kind, name }: ObjectKey, value: Value): readonly string[] {
  if (apiVersion === "v1" && kind === "Namespace") return [namespaceId(name)];
  if (kind !== "CustomResourceDefinition" || apiVersion !== "apiextensions.k8s.io/v1") return [];
  return readCrdKindNames(value).map((defined) => kindId(defined.apiVersion, defined.kind));
}

function explainMissingName(
  placeholder: string | undefined,
  name: string | undefined,
  generateName: string | undefined,
): string | undefined {
  if (placeholder !== undefined) return `"${placeholder}" is filled in before the file is applied`;
  if (name !== undefined) return undefined;
  return generateName === undefined ? "the object has no name" : "the server generates its name (generateName)";
}
