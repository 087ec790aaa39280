/**
 * Indexes saved live objects (`kubectl get … -o yaml --show-managed-fields`, also JSON and Lists) by name. A chunk of text is
 * parsed only when it mentions a requested name, and the parse may be evicted later.
 */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { getDisplayName } from "./findFiles.ts";
import { createParsedFiles, type ParsedFile } from "./parsedFiles.ts";
import type { OnUnread } from "./regularFile.ts";

/** A saved live object, found by the setting `live.files`. */
export interface SavedObject {
  readonly file: string;
  /** When the file was written, in ms since the epoch. */
  readonly readAt: number;
  readonly namespace: string | undefined;
  /** Changes when the file does. */
  readonly version: string;
  readonly value: () => Value;
}

export interface SavedQuery {
  /** Group and kind must match; the version may differ. */
  readonly apiVersion: string;
  readonly kind: string;
  /** Undefined matches any namespace if the match is unique. */
  readonly namespace: string | undefined;
  readonly name: string;
}

export interface SavedObjects {
  /** Rereads changed files and returns true if there were any. `within`: the folders that the files must be in. */
  refresh(globs: readonly string[], roots: readonly string[], within: readonly string[] | undefined): Promise<boolean>;
  find(query: SavedQuery): SavedObject | undefined;
  /** The objects of all documents that contain this text; only those are parsed. */
  findMentioning(text: string): readonly Value[];
}

interface Chunk {
  readonly text: string;
  readonly names: ReadonlySet<string>;
  readonly objects: () => readonly Value[];
}

/** The texts stay in memory. A dump of a large cluster is about 50 MB. */
const [maxBytes, maxTotalBytes] = [100 * 1024 * 1024, 200 * 1024 * 1024];

export function createSavedObjects(onUnread: OnUnread): SavedObjects {
  const files = createParsedFiles({ parse: splitIntoChunks, maxBytes, maxTotalBytes, onUnread });
  let roots: readonly string[] = [];
  /** An index by name, since thousands of objects are looked up in thousands of files. */
  let mentions: ReadonlyMap<string, readonly Mention[]> = new Map();
  return {
    async refresh(globs, nextRoots, within) {
      roots = nextRoots;
      const changed = await files.search({ globs, roots, within, max: Number.POSITIVE_INFINITY }, undefined);
      if (changed) mentions = indexMentions(files.all());
      return changed;
    },
    findMentioning: (text) =>
      [...files.all()].flatMap(([, { parsed }]) => (parsed ?? []).flatMap((chunk) => (chunk.text.includes(text) ? chunk.objects() : []))),
    find: (query) => pickCandidate(listCandidates(mentions.get(query.name) ?? [], roots, query), query),
  };
}

interface Mention {
  readonly file: string;
  readonly found: ParsedFile<readonly Chunk[]>;
  readonly chunk: Chunk;
}

function indexMentions(files: Iterable<readonly [string, ParsedFile<readonly Chunk[]>]>): ReadonlyMap<string, readonly Mention[]> {
  const mentions = new Map<string, Mention[]>();
  for (const [file, found] of files) {
    for (const chunk of found.parsed ?? []) {
      const mention = { file, found, chunk };
      for (const name of chunk.names) {
        const group = mentions.get(name);
        if (group === undefined) mentions.set(name, [mention]);
        else group.push(mention);
      }
    }
  }
  return mentions;
}

function splitIntoChunks(text: string): readonly Chunk[] {
  const texts = /^\s*[{[]/.test(text) ? [text] : splitDocuments(text).map((document) => document.text);
  return texts.map(createChunk);
}

function createChunk(text: string): Chunk {
  const names = new Set([...text.matchAll(/\bname["']?\s*:\s*["']?([^"'\s,}]+)/g)].map((match) => match[1] ?? ""));
  let parsed: WeakRef<readonly Value[]> | undefined;
  const objects = (): readonly Value[] => {
    const cached = parsed?.deref();
    if (cached !== undefined) return cached;
    const fresh = readDocumentsAsKubectl(text).documents;
    parsed = new WeakRef(fresh);
    return fresh;
  };
  return { text, names, objects };
}

interface Candidate extends SavedObject {
  readonly apiVersion: string;
}

function* listCandidates(mentions: readonly Mention[], roots: readonly string[], query: SavedQuery): Iterable<Candidate> {
  for (const { file, found, chunk } of mentions) {
    for (const [index, object] of chunk.objects().entries()) {
      const apiVersion = stringAt(object, "apiVersion") ?? "";
      if (stringAt(object, "metadata", "name") !== query.name || stringAt(object, "kind") !== query.kind) continue;
      if (getGroup(apiVersion) !== getGroup(query.apiVersion)) continue;
      const value = (): Value => chunk.objects()[index] ?? null;
      const namespace = stringAt(object, "metadata", "namespace");
      const { writtenAt: readAt, stamp } = found;
      yield { file: getDisplayName(file, roots), readAt, version: `${file} ${stamp}`, namespace, apiVersion, value };
    }
  }
}

/**
 * Picks the candidate in the requested namespace. Without one, picks the only candidate or the one in `default`, as kubectl
 * would. Prefers the requested API version, then the newest file.
 */
function pickCandidate(found: Iterable<Candidate>, query: SavedQuery): SavedObject | undefined {
  const all = [...found].sort((a, b) => b.readAt - a.readAt);
  const isAlone = query.namespace === undefined && new Set(all.map(({ namespace }) => namespace)).size === 1;
  const wanted = query.namespace ?? "default";
  const near = isAlone ? all : all.filter(({ namespace }) => namespace === wanted || namespace === undefined);
  return near.find((candidate) => candidate.apiVersion === query.apiVersion) ?? near[0];
}

function getGroup(apiVersion: string): string {
  return apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
}
