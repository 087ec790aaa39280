/** Keeps the results of dry runs for the rules, for as long as the object's text and live state stay the same. */
import { isDeepStrictEqual } from "node:util";
import type { DryRunFacts } from "../../../shared/apply/dryRunOutcome.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { withDryRunOutcome } from "../../../shared/ownership/refusals/dryRun/answer.ts";
import { buildDryRunRequest } from "../../../shared/ownership/refusals/dryRun/request.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { IncrementalGraph } from "../../io/caching/graph.ts";
import type { SavedObjectOrLiveAnswer } from "../liveState/liveStore.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";

export type { DryRunFacts };

/** Gives the snapshot the server's answer, if it would send the very request that was answered. */
export function withDryRunFacts(snapshot: Snapshot, facts: DryRunFacts | undefined): Snapshot {
  if (facts === undefined || !isDeepStrictEqual(buildDryRunRequest(snapshot), facts.request)) return snapshot;
  const { outcome, changedPaths } = facts;
  if (outcome.kind === "refused") return withDryRunOutcome(snapshot, outcome);
  const warnings = (outcome.warnings ?? []).map(toSanitizedLine);
  return withDryRunOutcome({ ...snapshot, dryRun: { warnings, changedPaths, object: outcome.object } }, outcome);
}

export interface DryRunFactStore {
  get(object: LocatedObject, live: SavedObjectOrLiveAnswer): DryRunFacts | undefined;
  set(object: LocatedObject, live: SavedObjectOrLiveAnswer, facts: DryRunFacts | undefined): void;
}

export function createDryRunFactStore(graph: IncrementalGraph): DryRunFactStore {
  type Entry = { readonly live: SavedObjectOrLiveAnswer; readonly facts: DryRunFacts | undefined };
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
