/** An object's values in the texts that a file had when it was opened and saved. They show which fields the user has just removed. */
import type { Value } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { createLruCache } from "../common/lruCache.ts";
import type { DocumentCache } from "./documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "./openFile.ts";

export interface History {
  /** Returns the same array until the file is saved again, so that callers can memoize on it. */
  getEarlierValues(file: OpenFile, object: ObjectSummary): readonly Value[];
}

const maxCachedObjects = 64;

export function createHistory(documentCache: DocumentCache): History {
  const cache = createLruCache<string, { readonly texts: OpenFile["earlierParts"]; readonly values: readonly Value[] }>(maxCachedObjects);
  return {
    getEarlierValues({ uri, earlierParts: texts }, object) {
      const id = `${uri}\n${object.id}`;
      const cached = cache.get(id);
      if (cached?.texts === texts) return cached.values;
      const values = documentCache.valuesIn(listDistinctDocuments(texts), object.id);
      cache.set(id, { texts, values });
      return values;
    },
  };
}

/** A document that no edit touched is shared between the texts. */
const listDistinctDocuments = memoize((texts: OpenFile["earlierParts"]): readonly YamlDocument[] => [...new Set(texts.flat())]);
