/** Looks up an object's values from when its file was opened, from recent saves and from Git. They show what the user has changed. */

import { getOrCompute, memoize } from "../../../shared/fieldpath/collections.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { IncrementalGraph } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { readCommittedTexts } from "../../io/files/public.ts";
import type { DocumentCache } from "./documentCache.ts";
import { type ObjectSummary, type OpenFile, splitIntoDocuments, type YamlDocument } from "./openFile.ts";
import type { SessionConfig } from "./targets.ts";

export interface ObjectHistory {
  /** Returns the same array until the file is saved again, so that callers can memoize on it. */
  getEarlierManifests(file: OpenFile, object: ObjectSummary): readonly Value[];
  /** Newest first, and empty until `readCommits` has finished. */
  getCommittedManifests(file: OpenFile, object: ObjectSummary): readonly Value[];
  /** Reads the file's last commits, once while it is open. Resolves to true if the caller waited for some. */
  readCommits(file: OpenFile): Promise<boolean>;
}

const maxCachedObjects = 64;
/** Every commit is parsed, which would take too long for a larger file. */
const maxCommittedTextLength = 200_000;

export function createObjectHistory(graph: IncrementalGraph, documentCache: DocumentCache, getConfig: () => SessionConfig): ObjectHistory {
  const getCommittedDocuments = memoize((_: OpenFile) => graph.input<readonly YamlDocument[]>([]));
  const commitReads = new WeakMap<OpenFile, Promise<boolean> | "done">();
  const getValuesById = memoize((_: readonly YamlDocument[]) => new Map<string, readonly Value[]>());
  const valuesCache = new LRUCache<string, { readonly fileVersions: OpenFile["earlierParts"]; readonly values: readonly Value[] }>({
    max: maxCachedObjects,
  });
  return {
    getEarlierManifests({ uri, earlierParts: fileVersions }, object) {
      const cacheKey = `${uri}\n${object.id}`;
      const cachedEntry = valuesCache.get(cacheKey);
      if (cachedEntry?.fileVersions === fileVersions) return cachedEntry.values;
      const values = documentCache.findObjectValues(listDistinctDocuments(fileVersions), object.id);
      valuesCache.set(cacheKey, { fileVersions, values });
      return values;
    },
    getCommittedManifests(file, { id }) {
      const documents = getCommittedDocuments(file).get();
      return getOrCompute(getValuesById(documents), id, () => documentCache.findObjectValues(documents, id));
    },
    async readCommits(file) {
      if (file.path === undefined || file.rendered !== undefined || file.text.length > maxCommittedTextLength) return false;
      const { trusted, folders } = getConfig();
      if (!trusted) return false;
      const roots = folders.map((folder) => folder.path);
      const read =
        commitReads.get(file) ??
        readCommittedTexts(file.path, roots, process.env).then((texts) => {
          commitReads.set(file, "done");
          if (texts.length > 0) getCommittedDocuments(file).set(texts.flatMap((text) => splitIntoDocuments(text, [], false)));
          return texts.length > 0;
        });
      if (read === "done") return false;
      commitReads.set(file, read);
      return read;
    },
  };
}

/** Lists the documents of all file versions without duplicates. Versions share the documents that no edit touched. */
const listDistinctDocuments = memoize((fileVersions: OpenFile["earlierParts"]): readonly YamlDocument[] => [
  ...new Set(fileVersions.flat()),
]);
