/**
 * What earlier texts of a file said of its objects: those since it was opened, and in trusted workspaces those at earlier commits. Git is asked
 * only once something is missing that no later text explains, and nothing waits for it.
 * Invariant: as long as no more became known, the answer for an object is the same thing.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { Graph, Input } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import type { Files } from "../files/files.ts";
import type { DocumentCache } from "./documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "./openFile.ts";
import type { Configured } from "./targets.ts";

export interface History {
  /** The values that these texts give the object, as far as they are known by now. */
  valuesOf(file: OpenFile, object: ObjectSummary): readonly Value[];
  /** Until git answered all that it was asked of a file. */
  settled(file: OpenFile): Promise<void>;
}

export interface HistoryOptions {
  readonly files: Files;
  readonly documentCache: DocumentCache;
  readonly configured: () => Configured;
}

/** The answer for one object, and what it rests on. */
interface Known {
  readonly texts: OpenFile["earlierParts"];
  readonly documents: readonly YamlDocument[];
  readonly values: readonly Value[];
}

/** Objects whose earlier values are kept; those of others are read again when needed. */
const maxKnown = 64;

export function createHistory(graph: Graph, { files, documentCache, configured }: HistoryOptions): History {
  /** The documents of all texts that git told of a file, each once, oldest first. */
  const commits = memoize((_: OpenFile) => graph.input<readonly YamlDocument[]>([]));
  const flights = new WeakMap<OpenFile, Promise<void>>();
  const known = createLruCache<string, Known>(maxKnown);

  async function ask(file: OpenFile, path: string, told: Input<readonly YamlDocument[]>): Promise<void> {
    const texts = await files.earlierTexts(path).catch(() => []);
    const documents = new Set(texts.flatMap((text) => splitDocuments(text).map((document) => document.text)));
    for (const { text } of file.earlierParts.flat()) documents.delete(text);
    if (documents.size > 0) told.set([...documents].map((text) => ({ text, start: 0, edited: false })));
  }

  return {
    valuesOf(file, object) {
      const told = commits(file);
      const { path, earlierParts: texts } = file;
      if (configured().trusted && path !== undefined) flights.set(file, flights.get(file) ?? ask(file, path, told));
      const documents = told.get();
      const id = `${file.uri}\n${object.id}`;
      const before = known.get(id);
      if (before?.texts === texts && before.documents === documents) return before.values;
      // Most documents of a long history are of others, and not worth parsing.
      const named = documents.filter(({ text }) => text.includes(object.key.name));
      const values = [distinctIn(texts), named].flatMap((parts) => documentCache.valuesIn(parts, object.id));
      known.set(id, { texts, documents, values });
      return values;
    },
    settled: async (file) => flights.get(file),
  };
}

/** What an edit did not touch is the same document in several texts. */
const distinctIn = memoize((texts: OpenFile["earlierParts"]): readonly YamlDocument[] => [...new Set(texts.flat())]);
