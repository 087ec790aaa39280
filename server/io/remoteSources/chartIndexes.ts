/**
 * Shares the index of a chart repository between the charts that are pulled from it at about the same time. An index
 * can have 25 MB.
 */
import { LRUCache } from "../caching/lruCache.ts";

/** Returns the shared index of the repository, or else calls `download`. A failure is shared too. */
export type ShareChartIndex = (repositoryUrl: string, download: () => Promise<Buffer>) => Promise<Buffer>;

/** Long enough for the next chart of a run, and short enough that the editor sees new versions and frees the memory. */
const keepMs = 20_000;
const maxIndexes = 8;

export function createChartIndexSharing(): ShareChartIndex {
  const indexesByUrl = new LRUCache<string, Promise<Buffer>>({ max: maxIndexes });
  return (repositoryUrl, download) => {
    const sharedIndex = indexesByUrl.get(repositoryUrl);
    if (sharedIndex !== undefined) return sharedIndex;
    const index = download();
    indexesByUrl.set(repositoryUrl, index);
    const forgetLater = (): void => void setTimeout(() => indexesByUrl.delete(repositoryUrl), keepMs).unref();
    index.then(forgetLater, forgetLater);
    return index;
  };
}
