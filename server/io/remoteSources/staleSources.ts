/** Records which cached sources a render used although they could not be refreshed. */
import type { RemoteSourceResolver, StaleSource } from "./model.ts";

export interface StaleSourceRecorder {
  readonly sources: RemoteSourceResolver;
  listStale(): readonly StaleSource[];
}

const originalResolvers = new WeakMap<RemoteSourceResolver, RemoteSourceResolver>();

/**
 * Wraps a resolver to record the stale sources that it returns. Wrapping a recorder again bypasses the first recorder.
 * So if a parent unit is rendered on behalf of its child, the parent's stale sources are not reported for the child.
 */
export function recordStaleSources(resolver: RemoteSourceResolver): StaleSourceRecorder {
  const original = originalResolvers.get(resolver) ?? resolver;
  const staleByReason = new Map<string, StaleSource>();
  const sources: RemoteSourceResolver = {
    async resolve(source, signal) {
      const result = await original.resolve(source, signal);
      if (result.state === "cached" && result.stale !== undefined) staleByReason.set(result.stale.reason, result.stale);
      return result;
    },
  };
  originalResolvers.set(sources, original);
  return { sources, listStale: () => [...staleByReason.values()] };
}
