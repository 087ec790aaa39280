/** Reads a workload's revisions with one list request, and keeps its rollouts until the workload changes. */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { printLabelSelector } from "../../../shared/manifest/labelSelector.ts";
import {
  findRevisionKind,
  identifyRolloutState,
  listRollouts,
  type RevisionKind,
  type Rollout,
} from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import { getTargetId } from "../openFiles/targets.ts";
import type { SessionEnvironment } from "./environment.ts";
import type { LiveAnswerWithObject } from "./liveAnswers.ts";
import type { LiveObjectListCache } from "./objectLists.ts";

export interface RolloutStore {
  /** Resolves to no rollouts for a saved object, for other kinds, and if the revisions cannot be read. */
  read(target: ClusterTarget, workload: Pick<LiveAnswerWithObject, "live" | "source">): Promise<readonly Rollout[]>;
  clear(): void;
}

interface RolloutRead {
  readonly version: string;
  readonly rollouts: Promise<readonly Rollout[]>;
  /** Set if the request failed for another reason than a missing permission. */
  failedAt?: number;
}

const maxRevisions = 50;
const maxCachedWorkloads = 32;
const retryDelayMs = 30_000;

const pluralsByKind: Readonly<Record<RevisionKind, string>> = {
  ReplicaSet: "replicasets",
  ControllerRevision: "controllerrevisions",
};

export function createRolloutStore(
  { now }: Pick<SessionEnvironment, "now">,
  lists: Pick<LiveObjectListCache, "listObjects">,
): RolloutStore {
  const readsByWorkload = new LRUCache<string, RolloutRead>({ max: maxCachedWorkloads });

  function startRead(target: ClusterTarget, workload: Value, kind: RevisionKind, version: string): RolloutRead {
    const namespace = stringAt(workload, "metadata", "namespace") ?? "";
    const labelSelector = printLabelSelector(valueAt(workload, "spec", "selector"));
    const resource = { apiVersion: "apps/v1", kind, plural: pluralsByKind[kind], usualNamespace: namespace };
    const rollouts = lists
      .listObjects(
        target,
        { ...resource, isWhole: true, keepsManagedFields: true, labelSelector, maxItems: maxRevisions },
        namespace,
      )
      .then((list) => {
        if ("objects" in list) return listRollouts(workload, list.objects, list.isPartial);
        if (!list.isDenied) read.failedAt = now();
        return [];
      });
    const read: RolloutRead = { version, rollouts };
    return read;
  }

  return {
    async read(target, { live: { object }, source }) {
      const kind = findRevisionKind(object);
      const uid = stringAt(object, "metadata", "uid");
      // The connected cluster may not be the one from which a saved object was taken.
      if (kind === undefined || uid === undefined || source.from !== "cluster") return [];
      const id = `${getTargetId(target)} ${uid}`;
      const version = identifyRolloutState(object);
      const cached = readsByWorkload.get(id);
      const isDue = cached?.failedAt !== undefined && now() - cached.failedAt >= retryDelayMs;
      if (cached?.version === version && !isDue) return cached.rollouts;
      const read = startRead(target, object, kind, version);
      readsByWorkload.set(id, read);
      return read.rollouts;
    },
    clear: () => readsByWorkload.clear(),
  };
}
