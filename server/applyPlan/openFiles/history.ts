/**
 * Looks up an object's values from when its file was opened and from recent saves. They show what the user has changed.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { DocumentCache } from "./documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "./openFile.ts";

export interface ObjectHistory {
  /** Returns the same array until the file is saved again, so that callers can memoize on it. */
  getEarlierManifests(file: OpenFile, object: ObjectSummary): readonly Value[];
}

const maxCachedObjects = 64;

export function createObjectHistory(documentCache: DocumentCache): ObjectHistory {
  const valuesCache = new LRUCache<
    string,
    { readonly fileVersions: OpenFile["earlierParts"]; readonly values: readonly Value[] }
  >({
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
  };
}

/** Lists the documents of all file versions without duplicates. Versions share the documents that no edit touched. */
const listDistinctDocuments = memoize((fileVersions: OpenFile["earlierParts"]): readonly YamlDocument[] => [
  ...new Set(fileVersions.flat()),
]);
