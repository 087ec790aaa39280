/**
 * Shares kustomize's output between builds with the same input files: the base and head of a change, and an open file.
 */
import { LRUCache } from "../../../io/caching/lruCache.ts";
import type { KustomizeOutput } from "./runKustomize.ts";

export type SharedKustomizeOutputs = LRUCache<string, Promise<KustomizeOutput>>;

/** The base, the head and the editor request a build at about the same time, so a small cache is enough. */
export function createSharedKustomizeOutputs(): SharedKustomizeOutputs {
  return new LRUCache({ max: 16 });
}

/**
 * Returns the output of an earlier build with the same `key`, which identifies all inputs, or else builds. An error is
 * not shared, since it names the files of one copy.
 */
export async function reuseOrBuild(
  outputs: SharedKustomizeOutputs | undefined,
  key: string,
  build: () => Promise<KustomizeOutput>,
): Promise<KustomizeOutput> {
  const earlierOutput = outputs?.get(key);
  if (earlierOutput !== undefined)
    return earlierOutput.then((output) => ("objects" in output ? output : build()), build);
  const output = build();
  outputs?.set(key, output);
  return output;
}
