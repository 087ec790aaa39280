/** A `ModelCluster` behind the client's interface, whose watches hear of each write. Its objects are in `shop`. */
import type { Cluster, ClusterTarget, ObjectKey, ObjectReadResult } from "../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../shared/fieldpath/value.ts";
import { createFakeCluster } from "./cluster.ts";
import { appliers, type Json, ModelCluster, parseObjects } from "./modelCluster.ts";
import type { WireOptions } from "./wire.ts";

export interface WatchedCluster {
  /** Connects a language server to this cluster. */
  readonly wireOptions: WireOptions;
  /** By default a forced server-side apply, as `ci`. */
  apply(text: string, applier?: string): void;
  write(name: string, manager: string, change: (object: Json) => void, subresource?: string): void;
  /** Runs a copied command that edits the last-applied annotation. */
  run(command: string, fileText?: string): void;
}

const now = Date.parse("2026-01-02T00:00:00Z");

export function startWatchedCluster(): WatchedCluster {
  const model = new ModelCluster();
  const names = new Set<string>();
  const watches = new Set<() => Promise<void>>();
  const empty = createFakeCluster().cluster;

  async function get(target: ClusterTarget, key: ObjectKey): Promise<ObjectReadResult> {
    const answer = await empty.get(target, key, new AbortController().signal);
    if (answer.state !== "absent" || !names.has(key.name)) return answer;
    const { source } = answer;
    const isInShop = source.from === "cluster" && source.namespace === "shop";
    return isInShop
      ? { state: "live", object: fromPlainJson(model.read(key.name, true)), source, readAt: now }
      : answer;
  }

  const cluster: Cluster = {
    ...empty,
    get,
    watch(target, key, listener) {
      async function report(): Promise<void> {
        const answer = await get(target, key);
        if (!watches.has(report)) return;
        listener.onAnswer(answer);
        listener.onFreshnessChange(true);
      }
      watches.add(report);
      // Like a real watch, it starts with the current object.
      void report();
      return () => void watches.delete(report);
    },
  };

  function announce(): void {
    for (const report of watches) void report();
  }

  return {
    wireOptions: { cluster, now, settings: { cluster: { connect: "auto" } } },
    apply(text, applier = `${appliers.serverSide} force=on`) {
      model.apply(text, applier);
      for (const { metadata } of parseObjects(text)) names.add(metadata.name);
      announce();
    },
    write(name, manager, change, subresource) {
      model.write(name, manager, change, subresource);
      announce();
    },
    run(command, fileText) {
      model.run(command, fileText);
      announce();
    },
  };
}
