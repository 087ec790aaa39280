/**
 * Indexes saved live objects (`kubectl get … -o yaml --show-managed-fields`, also JSON and Lists) by name. A document
 * is parsed only when it mentions a requested name, and the parsed objects may be garbage-collected later.
 */

import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import { hasServerMetadata, readSavedDocuments } from "../../../shared/manifest/savedDocuments.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { groupByEachKey } from "../../../shared/util/collections.ts";
import { type GlobScope, getDisplayName } from "./findFiles.ts";
import { createParsedFileCache, type ParsedFile } from "./parsedFiles.ts";
import type { UnreadableFileHandler } from "./regularFile.ts";

/** A saved live object, found by the setting `live.files`. */
export interface SavedLiveObject {
  readonly file: string;
  /** When the file was written, in ms since the epoch. */
  readonly readAt: number;
  readonly namespace: string | undefined;
  /** A cache key that changes whenever the file changes. */
  readonly version: string;
  readonly value: () => Value;
}

/** Group and kind must match; the version may differ. An undefined namespace matches any, if the match is unique. */
export type SavedLiveObjectQuery = ObjectKey;

export interface SavedLiveObjectIndex {
  /** Rereads changed files and returns true if there were any. Files outside `allowedRoots` are ignored. */
  refresh(scope: GlobScope): Promise<boolean>;
  isEmpty(): boolean;
  find(query: SavedLiveObjectQuery): SavedLiveObject | undefined;
  /** Returns the objects of all documents that contain this text. Other documents are not parsed. */
  findObjectsContaining(text: string): readonly Value[];
}

interface SavedDocument {
  readonly text: string;
  readonly mentionedObjectNames: ReadonlySet<string>;
  readonly objects: () => readonly Value[];
}

/** Size limits for saved files, whose text stays in memory. A dump of a large cluster is about 50 MB. */
const maxBytes = maxFileBytes.savedObjects;
const maxTotalBytes = 200 * 1024 * 1024;

export function createSavedLiveObjectIndex(
  onUnread: UnreadableFileHandler,
  skipsNestedManifests = false,
): SavedLiveObjectIndex {
  const files = createParsedFileCache({
    parse: splitSavedDocuments,
    maxBytes,
    maxTotalBytes,
    onUnread,
    isUserSupplied: true,
  });
  let roots: readonly string[] = [];
  /** Indexed by object name, because thousands of objects are looked up in thousands of files. */
  let mentionsByName: ReadonlyMap<string, readonly ObjectNameMention[]> = new Map();
  const isSaved = (object: Value, file: string): boolean =>
    !skipsNestedManifests ||
    hasServerMetadata(object) ||
    roots.includes(path.dirname(file)) ||
    stringAt(object, "metadata", "name") === undefined;
  return {
    async refresh(scope) {
      roots = scope.roots;
      if (!(await files.refreshByGlobs(scope, Number.POSITIVE_INFINITY))) return false;
      const mentions = [...files.all()].flatMap(([file, parsedFile]) =>
        (parsedFile.parsedContent ?? []).map((savedDocument) => ({ file, parsedFile, savedDocument })),
      );
      mentionsByName = groupByEachKey(mentions, ({ savedDocument }) => savedDocument.mentionedObjectNames);
      return true;
    },
    isEmpty: files.isEmpty,
    findObjectsContaining: (text) =>
      [...files.all()].flatMap(([file, { parsedContent }]) =>
        (parsedContent ?? []).flatMap((savedDocument) =>
          savedDocument.text.includes(text) ? savedDocument.objects().filter((object) => isSaved(object, file)) : [],
        ),
      ),
    find: (query) =>
      pickBestSavedObject(listMatchingSavedObjects(mentionsByName.get(query.name) ?? [], roots, query, isSaved), query),
  };
}

interface ObjectNameMention {
  readonly file: string;
  readonly parsedFile: ParsedFile<readonly SavedDocument[]>;
  readonly savedDocument: SavedDocument;
}

function splitSavedDocuments(text: string): readonly SavedDocument[] {
  const texts = /^\s*[{[]/.test(text) ? [text] : splitDocuments(text).map((document) => document.text);
  return texts.map(createSavedDocument);
}

function createSavedDocument(text: string): SavedDocument {
  const names = new Set([...text.matchAll(/\bname["']?\s*:\s*["']?([^"'\s,}]+)/g)].map((match) => match[1] ?? ""));
  let parsedObjectsRef: WeakRef<readonly Value[]> | undefined;
  const objects = (): readonly Value[] => {
    const parsedObjects = parsedObjectsRef?.deref() ?? readObjectsAndCapabilities(text);
    parsedObjectsRef = new WeakRef(parsedObjects);
    return parsedObjects;
  };
  return { text, mentionedObjectNames: names, objects };
}

function readObjectsAndCapabilities(text: string): readonly Value[] {
  const { objects, capabilities } = readSavedDocuments(text);
  return [...objects, ...capabilities];
}

interface SavedObjectCandidate extends SavedLiveObject {
  readonly isExport: boolean;
  readonly apiVersion: string;
}

function* listMatchingSavedObjects(
  mentions: readonly ObjectNameMention[],
  roots: readonly string[],
  query: SavedLiveObjectQuery,
  isSaved: (object: Value, file: string) => boolean,
): Iterable<SavedObjectCandidate> {
  for (const { file, parsedFile, savedDocument } of mentions) {
    for (const [index, object] of savedDocument.objects().entries()) {
      const apiVersion = stringAt(object, "apiVersion") ?? "";
      if (stringAt(object, "metadata", "name") !== query.name || stringAt(object, "kind") !== query.kind) continue;
      if (getApiGroup(apiVersion) !== getApiGroup(query.apiVersion) || !isSaved(object, file)) continue;
      const value = (): Value => savedDocument.objects()[index] ?? null;
      const namespace = stringAt(object, "metadata", "namespace");
      const { modifiedAt: readAt, fingerprint } = parsedFile;
      yield {
        file: getDisplayName(file, roots),
        readAt,
        version: `${file} ${fingerprint}`,
        namespace,
        apiVersion,
        value,
        isExport: hasServerMetadata(object),
      };
    }
  }
}

/**
 * Picks the candidate in the requested namespace. Without one, picks the only candidate or the one in `default`, as
 * kubectl would. Prefers an export to what may be a manifest, then the requested API version, then the newest file.
 */
function pickBestSavedObject(
  candidates: Iterable<SavedObjectCandidate>,
  query: SavedLiveObjectQuery,
): SavedLiveObject | undefined {
  const newestFirst = [...candidates].sort((a, b) => b.readAt - a.readAt);
  const hasSingleNamespace =
    query.namespace === undefined && new Set(newestFirst.map(({ namespace }) => namespace)).size === 1;
  const wantedNamespace = query.namespace ?? "default";
  const namespaceMatches = hasSingleNamespace
    ? newestFirst
    : newestFirst.filter(({ namespace }) => namespace === wantedNamespace || namespace === undefined);
  const exports = namespaceMatches.filter(({ isExport }) => isExport);
  const preferred = exports.length > 0 ? exports : namespaceMatches;
  return preferred.find((candidate) => candidate.apiVersion === query.apiVersion) ?? preferred[0];
}
