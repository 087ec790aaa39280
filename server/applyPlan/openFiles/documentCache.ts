/**
 * Caches parsed documents, with Secret values masked. Only the most recent stay parsed, since a file of 2,500 documents
 * would exhaust memory. A small summary is kept for every document.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { readHookEvents } from "../../../shared/manifest/helmMetadata.ts";
import type { ManifestDocument, ManifestObject } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { readPrintedDocument } from "../../../shared/manifest/printedDocument.ts";
import { isLiveDump } from "../../../shared/manifest/savedDocuments.ts";
import { maskSecret, mentionsSecretKind } from "../../../shared/masking/maskSecret.ts";
import { describeHelmOrArgoHook } from "../../../shared/ownership/owners/deployers.ts";
import { readManifestLinks } from "../../../shared/ownership/refusals/references.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { readCrdKindNames } from "../../../shared/schema/fromCrd.ts";
import { getOrCompute, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import { getVersionedId, type VersionedId } from "../../desiredState/deployers/public.ts";
import { hasSameElements, type IncrementalGraph, isSameJson } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { FileRole } from "../../io/files/public.ts";
import type {
  DocumentSummary,
  LastValidParse,
  LocatedObject,
  ObjectSummary,
  OpenFile,
  YamlDocument,
} from "./openFile.ts";
import {
  findLastEditedLine,
  hasUnparsedRanges,
  isLineMissingValue,
  mapRangeToCurrentText,
  recoverValidPart,
  updateLastValidParse,
} from "./unfinished.ts";

/** The most recent parses, by their text. */
export type ParseCache = LRUCache<string, ManifestDocument>;

export interface DocumentCache {
  /** Parses the document's current text. */
  parse(yamlDocument: YamlDocument): ManifestDocument;
  /** Returns the parse to analyze: the last valid one while the user is typing. */
  document(yamlDocument: YamlDocument): ManifestDocument;
  /**
   * Returns a document's summary. Its kind comes from the current text, and its objects from the parse that is
   * analyzed.
   */
  summary(yamlDocument: YamlDocument): DocumentSummary;
  /** Lists the objects of each document. The result keeps its identity until an edit changes them. */
  listObjects(file: OpenFile): readonly (readonly ObjectSummary[])[];
  /** Lists the objects of these documents in text order. */
  listSummaries(yamlDocuments: readonly YamlDocument[]): readonly ObjectSummary[];
  /** Returns a file's objects with a wanted key. No other document is parsed. */
  findManifests(
    file: OpenFile,
    isWanted: (key: ObjectKey) => boolean,
  ): readonly { readonly key: ObjectKey; readonly value: Value }[];
  /** Returns the document to analyze: the given one, or its last valid version while it is half typed. */
  getDocumentToAnalyze(yamlDocument: YamlDocument): YamlDocument;
  /** Returns every declaration of the object `id` in these documents, in text order. */
  findObjectValues(yamlDocuments: readonly YamlDocument[], id: VersionedId): readonly Value[];
  /**
   * Frees a file's parsed documents, but keeps the references that its objects make (`YamlDocument.links`). A batch run
   * calls this if it has more documents than the cache can hold.
   */
  dropParses(file: OpenFile): void;
  /**
   * Updates the last valid parse of the edited documents, except very long ones. Call this after every edit, because
   * only the difference made by a single edit shows what is being typed.
   */
  onEdit(file: OpenFile): void;
  /** Keeps analyzing the previous version of these half-typed documents until typing pauses. */
  holdLastValidParse(file: OpenFile, yamlDocuments: readonly YamlDocument[]): void;
  /** Call when typing in the file pauses. */
  onTypingPaused(file: OpenFile): void;
  /** Call on save: every document that parses then counts as finished. */
  onSave(file: OpenFile): void;
}

/** The number of parsed documents to cache, whatever their size. */
const maxParsedDocuments = 32;
/**
 * The bounds on a document's cache weight, in characters. In the editor every document has the maximum weight; in a
 * batch run it weighs its length, within these bounds.
 */
const maxDocumentCacheWeight = 16 * 1024;
const minBatchCacheWeight = 512;
/** The number of small documents that stay parsed in a batch run. */
export const maxBatchDocuments: number = (maxParsedDocuments * maxDocumentCacheWeight) / minBatchCacheWeight;
/** Documents longer than this are parsed only when typing pauses. */
const deferredParseMinLength = 1024 * 1024;

/**
 * Creates an LRU cache for results computed per YAML document. A batch run passes over all documents several times, so
 * it keeps more small ones.
 */
export function createPerDocumentCache<K extends object | string, V extends object>(
  isBatch: boolean,
  getLength: (key: K, value: V) => number,
): LRUCache<K, V> {
  const minWeight = isBatch ? minBatchCacheWeight : maxDocumentCacheWeight;
  return new LRUCache({
    maxSize: maxParsedDocuments * maxDocumentCacheWeight,
    sizeCalculation: (value, key) => Math.min(maxDocumentCacheWeight, Math.max(minWeight, getLength(key, value))),
  });
}

/** `isBatch` says whether a batch run is among the sessions that use the cache. */
export function createParseCache(isBatch: boolean): ParseCache {
  return createPerDocumentCache(isBatch, (text) => text.length);
}

/** `recoversFromSyntaxErrors` analyzes the valid remainder of a document with syntax errors, for interactive use. */
export function createDocumentCache(
  graph: IncrementalGraph,
  recoversFromSyntaxErrors: boolean,
  parseCache: ParseCache,
): DocumentCache {
  function parse({ text, printedValue }: YamlDocument): ManifestDocument {
    return getOrCompute(parseCache, text, () =>
      mayHoldObject(text)
        ? maskDocumentSecrets(
            printedValue === undefined ? parseDocument(text) : readPrintedDocument(text, printedValue),
          )
        : summarizeNonManifest(text),
    );
  }

  const holdsObjects = (yamlDocument: YamlDocument): boolean => parse(yamlDocument).objects.length > 0;

  function getLastValidParse(yamlDocument: YamlDocument): LastValidParse | undefined {
    if (yamlDocument.lastValidParse === undefined) {
      yamlDocument.lastValidParse = findLastValidParse(yamlDocument) ?? null;
      // Drop the link to older versions, or every earlier version of the text would stay in memory.
      if (yamlDocument.previousVersion !== undefined) yamlDocument.previousVersion.previousVersion = undefined;
    }
    return yamlDocument.lastValidParse ?? undefined;
  }

  function findLastValidParse(yamlDocument: YamlDocument): LastValidParse | undefined {
    const { previousVersion } = yamlDocument;
    const { kind, objects } = parse(yamlDocument);
    if (previousVersion !== undefined) yamlDocument.editedLine = findLastEditedLine(previousVersion, yamlDocument);
    const wasParsed = previousVersion !== undefined && isFullyParsed(previousVersion);
    const isFinished =
      kind === "empty" ||
      (objects.length > 0 &&
        !(
          wasParsed &&
          yamlDocument.editedLine !== undefined &&
          isLineMissingValue(yamlDocument, yamlDocument.editedLine)
        ));
    if (wasParsed && !isFinished) return updateLastValidParse(previousVersion, yamlDocument, holdsObjects);
    return kind === "broken" && recoversFromSyntaxErrors ? recoverValidPart(yamlDocument) : undefined;
  }

  /** Whether all of the document's objects are known, from its current text or its last valid parse. */
  const isFullyParsed = (yamlDocument: YamlDocument): boolean =>
    getSummary(yamlDocument).objects.length > 0 && !hasUnparsedRanges(yamlDocument);

  const getDocumentToAnalyze = (yamlDocument: YamlDocument): YamlDocument =>
    getLastValidParse(yamlDocument)?.yamlDocument ?? yamlDocument;

  function getSummary(yamlDocument: YamlDocument): DocumentSummary {
    if (yamlDocument.summary !== undefined) return yamlDocument.summary;
    const lastValidParse = getLastValidParse(yamlDocument);
    const { objects, objectRanges } =
      lastValidParse === undefined ? summarizeDocument(parse(yamlDocument)) : getSummary(lastValidParse.yamlDocument);
    const previousObjects = yamlDocument.previousVersion?.summary?.objects;
    yamlDocument.summary = {
      kind: parse(yamlDocument).kind,
      lacks: parse(yamlDocument).lacks,
      hasNestedList: parse(yamlDocument).hasNestedList,
      objects: previousObjects !== undefined && isSameJson(previousObjects, objects) ? previousObjects : objects,
      objectRanges: objectRanges.map((range) => mapRangeToCurrentText(lastValidParse, range)),
    };
    return yamlDocument.summary;
  }

  const deriveObjects = memoize((file: OpenFile) =>
    graph.derived(() => file.parts.map((yamlDocument) => getSummary(yamlDocument).objects), hasSameElements),
  );

  /** Maps each object ID to the documents that declare it. */
  const indexByObjectId = memoize((yamlDocuments: readonly YamlDocument[]) =>
    groupByEachKey(yamlDocuments, (yamlDocument) => getSummary(yamlDocument).objects.map(({ id }) => id)),
  );

  return {
    parse,
    document: (yamlDocument) => parse(getDocumentToAnalyze(yamlDocument)),
    summary: getSummary,
    listObjects: (file) => deriveObjects(file).get(),
    listSummaries: (yamlDocuments) => yamlDocuments.flatMap((yamlDocument) => getSummary(yamlDocument).objects),
    findManifests: ({ parts }, isWanted) =>
      parts.flatMap((part) =>
        getSummary(part).objects.flatMap(({ key }, index) =>
          isWanted(key) ? { key, value: parse(getDocumentToAnalyze(part)).objects[index]?.value ?? null } : [],
        ),
      ),
    getDocumentToAnalyze,
    findObjectValues(yamlDocuments, id) {
      return (indexByObjectId(yamlDocuments).get(id) ?? []).flatMap((yamlDocument) => {
        const { objects } = getSummary(yamlDocument);
        return parse(getDocumentToAnalyze(yamlDocument))
          .objects.filter((_, objectIndex) => objects[objectIndex]?.id === id)
          .map(({ value }) => value);
      });
    },
    dropParses({ parts }) {
      for (const yamlDocument of parts) {
        const document = parseCache.peek(yamlDocument.text);
        if (document !== undefined)
          yamlDocument.links = document.objects.map(({ value }) => readManifestLinks(value, true));
        parseCache.delete(yamlDocument.text);
      }
    },
    onEdit({ parts }) {
      for (const yamlDocument of parts)
        if (yamlDocument.previousVersion !== undefined && yamlDocument.text.length < deferredParseMinLength)
          getLastValidParse(yamlDocument);
    },
    holdLastValidParse(file, heldDocuments) {
      replaceLastValidParses(file, (yamlDocument) => {
        const { previousVersion } = yamlDocument;
        if (!heldDocuments.includes(yamlDocument) || previousVersion === undefined || !isFullyParsed(previousVersion))
          return undefined;
        return { ...updateLastValidParse(previousVersion, yamlDocument, holdsObjects), isHeld: true };
      });
    },
    onTypingPaused: (file) =>
      replaceLastValidParses(file, ({ lastValidParse }) => (lastValidParse?.isHeld === true ? null : undefined)),
    onSave: (file) =>
      replaceLastValidParses(file, (yamlDocument) =>
        getLastValidParse(yamlDocument) !== undefined && parse(yamlDocument).kind !== "broken" ? null : undefined,
      ),
  };
}

/**
 * Replaces the last valid parse of some of a file's documents. The callback returns undefined to leave a document as
 * it is.
 */
function replaceLastValidParses(
  file: OpenFile,
  getLastValidParse: (yamlDocument: YamlDocument) => LastValidParse | null | undefined,
): void {
  const updatedDocuments = file.parts.map((yamlDocument): YamlDocument => {
    const lastValidParse = getLastValidParse(yamlDocument);
    return lastValidParse === undefined ? yamlDocument : { ...yamlDocument, lastValidParse, summary: undefined };
  });
  if (!hasSameElements(file.parts, updatedDocuments)) file.parts = updatedDocuments;
}

/**
 * Whether an object is looked up in the cluster. An object that may be a hook is looked up too, because its live object
 * may confirm that it is one.
 */
export function isComparedWithLive(object: ObjectSummary, role: FileRole): boolean {
  return role.kind === "manifest" && object.namelessReason === undefined;
}

/**
 * A cheap test for whether a text may contain a Kubernetes object, to avoid parsing values files, package.json and
 * other YAML or JSON.
 */
function mayHoldObject(text: string): boolean {
  // The last pattern matches rendered objects, which are printed as JSON with sorted keys.
  return (
    text.includes("apiVersion") ||
    (/^kind:/m.test(text) && /^metadata:/m.test(text)) ||
    /"kind":"\w+","metadata":/.test(text)
  );
}

function summarizeNonManifest(text: string): ManifestDocument {
  if (isLockedByGitCrypt(text)) return parseDocument(text);
  const isBlank = /^(?:---)?(?:\s|#[^\n]*\n)*$/.test(`${text}\n`);
  return { text, kind: isBlank ? "empty" : "other", problems: [], objects: [] };
}

export function maskDocumentSecrets(document: ManifestDocument): ManifestDocument {
  const objects = document.objects.map((object) => {
    const value = maskSecret(
      object.value,
      hashWithProcessKey,
      !object.source.printedRange && mentionsSecretKind(object.source.root),
    );
    return value === object.value ? object : { ...object, value, hasMaskedValues: true };
  });
  return { ...document, objects };
}

function summarizeDocument(document: ManifestDocument): DocumentSummary {
  return {
    kind: document.kind,
    objects: document.objects.map(summarizeObject),
    objectRanges: document.objects.map(({ range }) => range),
  };
}

/** Cluster-scoped kinds ignore the namespace, so it is not part of their identity. */
export function withoutUnusedNamespace(key: ObjectKey): ObjectKey {
  return findBundledKind(key.apiVersion, key.kind)?.namespaced === false ? { ...key, namespace: undefined } : key;
}

function summarizeObject(object: ManifestObject): ObjectSummary {
  const { apiVersion, kind, name, directives, value } = object;
  const key = withoutUnusedNamespace({ apiVersion, kind, namespace: object.namespace, name: name ?? "" });
  const hookDescription = describeHelmOrArgoHook(value);
  const helmEvents = readHookEvents(value);
  const isNeverDeployed =
    helmEvents?.startsWith("test") === true ||
    stringAt(value, "metadata", "annotations", "argocd.argoproj.io/hook") === "Skip";
  return {
    key,
    id: getVersionedId(key),
    directives,
    namelessReason: explainMissingName(object, key),
    ...(hookDescription !== undefined && {
      hook: { description: hookDescription, isForHelm: helmEvents !== undefined, isNeverDeployed },
    }),
    definedNamespaceAndKindIds: listDefinedNamespaceAndKindIds(key, value),
    hasUid: stringAt(value, "metadata", "uid") !== undefined,
    isLiveDump: isLiveDump(value),
  };
}

/** The ID of a namespace in `ObjectSummary.definedNamespaceAndKindIds`. */
export function toNamespaceId(name: string): string {
  return `namespace ${name}`;
}

/** The ID of a kind in `ObjectSummary.definedNamespaceAndKindIds`. */
export function toKindId(apiVersion: string, kind: string): string {
  return `kind ${apiVersion} ${kind}`;
}

function listDefinedNamespaceAndKindIds({ apiVersion, kind, name }: ObjectKey, value: Value): readonly string[] {
  if (apiVersion === "v1" && kind === "Namespace") return [toNamespaceId(name)];
  if (kind !== "CustomResourceDefinition" || apiVersion !== "apiextensions.k8s.io/v1") return [];
  return readCrdKindNames(value).map((definedKind) => toKindId(definedKind.apiVersion, definedKind.kind));
}

function explainMissingName({ name, generateName }: ManifestObject, key: ObjectKey): string | undefined {
  const placeholder = [key.apiVersion, key.kind, key.namespace ?? "", key.name].find(nameContainsPlaceholder);
  if (placeholder !== undefined) return `"${placeholder}" is filled in before the file is applied`;
  if (name !== undefined) return undefined;
  return generateName === undefined ? "the object has no name" : "the server generates its name (generateName)";
}

export function locateObjects(
  documentCache: DocumentCache,
  file: OpenFile,
  yamlDocument: YamlDocument,
): readonly LocatedObject[] {
  const { objects, objectRanges } = documentCache.summary(yamlDocument);
  return objects.map((summary, objectIndex) => {
    const range = objectRanges[objectIndex] ?? { start: 0, end: 0 };
    return { file, yamlDocument, objectIndex, summary, range };
  });
}
