/** Keeps the results of dry runs for the rules, for as long as the object's text and live state stay the same. */
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { IncrementalGraph } from "../../io/caching/graph.ts";
import type { SavedObjectOrLiveAnswer } from "../liveState/liveStore.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";

export type DryRunFacts = NonNullable<Snapshot["dryRun"]>;

export function withDryRunFacts(snapshot: Snapshot, dryRun: DryRunFacts | undefined): Snapshot {
  return dryRun === undefined ? snapshot : { ...snapshot, dryRun };
}

export interface DryRunFactStore {
  get(object: LocatedObject, live: SavedObjectOrLiveAnswer): Snapshot["dryRun"];
  set(object: LocatedObject, live: SavedObjectOrLiveAnswer, facts: Snapshot["dryRun"]): void;
}

export function createDryRunFactStore(graph: IncrementalGraph): DryRunFactStore {
  type Entry = { readonly live: SavedObjectOrLiveAnswer; readonly facts: Snapshot["dryRun"] };
  const entriesByDocument = new WeakMap<LocatedObject["yamlDocument"], Map<number, Entry>>();
  const dependency = graph.createExternalInput();
  return {
    get({ yamlDocument, objectIndex }, live) {
      dependency.trackRead();
      const entry = entriesByDocument.get(yamlDocument)?.get(objectIndex);
      return entry?.live === live ? entry.facts : undefined;
    },
    set({ yamlDocument, objectIndex }, live, facts) {
      const entries = entriesByDocument.get(yamlDocument) ?? new Map<number, Entry>();
      if (facts === undefined && !entries.has(objectIndex)) return;
      entriesByDocument.set(yamlDocument, entries.set(objectIndex, { live, facts }));
      dependency.markChanged();
    },
  };
}
