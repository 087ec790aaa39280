/**
 * Shares kustomize's output between builds with the same input files: the base and head of a change, an open file, and
 * the trials of a unit that is planned again.
 */
import { LRUCache } from "../../../io/caching/lruCache.ts";
import type { KustomizeOutput } from "./runKustomize.ts";

type OutputCache = LRUCache<string, Promise<KustomizeOutput>>;

/** Trials have a cache of their own, since the builds of the other units come between a unit's two plans. */
export interface SharedKustomizeOutputs {
  readonly real: OutputCache;
  readonly trials: OutputCache;
}

/** One plan requests the same build at about the same time, so a small cache is enough unless plans are repeated. */
export function createSharedKustomizeOutputs(maxRealOutputs = 16): SharedKustomizeOutputs {
  return { real: new LRUCache({ max: maxRealOutputs }), trials: new LRUCache({ max: 16 }) };
}

/**
 * Returns the output of an earlier build with the same `key`, which identifies all inputs, or else builds. An error is
 * not shared, since it names the files of one copy.
 */
export async function reuseOrBuild(
  outputs: SharedKustomizeOutputs | undefined,
  key: string,
  isTrial: boolean,
  build: () => Promise<KustomizeOutput>,
): Promise<KustomizeOutput> {
  const earlierOutput = outputs?.real.get(key) ?? outputs?.trials.get(key);
  if (earlierOutput !== undefined)
    return earlierOutput.then((output) => ("objects" in output ? output : build()), build);
  const output = build();
  (isTrial ? outputs?.trials : outputs?.real)?.set(key, output);
  return output;
}
