/** Holds the revisions of the workloads whose analysis has asked for them, and reruns it when they arrive. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { WorkloadRevision } from "../../../shared/ownership/model/history.ts";
import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { findRevisionKind, identifyRolloutState } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { GraphInput } from "../../io/caching/graph.ts";
import type { LiveAnswerWithObject } from "../liveState/liveAnswers.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export type WorkloadRequest = Pick<LiveAnswerWithObject, "live" | "source">;

export interface RevisionFactStore {
  /** Undefined until they have been read. The old ones stay while those of a changed workload are read. */
  get(file: OpenFile, live: LiveLookupResult): readonly WorkloadRevision[] | undefined;
  lacks(workloads: readonly WorkloadRequest[]): boolean;
  read(file: OpenFile, workloads: readonly WorkloadRequest[]): Promise<void>;
  onFileClosed(): void;
}

interface Entry {
  readonly published: GraphInput<readonly WorkloadRevision[] | undefined>;
  /** The files whose analysis depends on it. */
  readonly files: Set<OpenFile>;
  readonly readStates: Set<string>;
}

const maxParallelReads = 8;

export function createRevisionFactStore({ graph, rollouts, openFiles }: SessionSources): RevisionFactStore {
  const entriesByUid = new Map<string, Entry>();
  const getUid = (workload: Value): string => stringAt(workload, "metadata", "uid") ?? "";
  const findEntry = ({ live }: WorkloadRequest): Entry | undefined => entriesByUid.get(getUid(live.object));
  const isUnread = (workload: WorkloadRequest): boolean =>
    findEntry(workload)?.readStates.has(identifyRolloutState(workload.live.object)) === false;

  async function readWorkload(file: OpenFile, workload: WorkloadRequest): Promise<void> {
    const revisions = await rollouts.read(file.target, workload);
    const entry = findEntry(workload);
    entry?.readStates.add(identifyRolloutState(workload.live.object));
    // Most answers are empty for a role that may not list them, and change no finding.
    if (revisions.length > 0) entry?.published.set(revisions);
  }

  return {
    get(file, answer) {
      if (answer.state !== "live" || findRevisionKind(answer.live.object) === undefined) return undefined;
      const entry = getOrCompute(entriesByUid, getUid(answer.live.object), () => ({
        published: graph.input<readonly WorkloadRevision[] | undefined>(undefined),
        files: new Set<OpenFile>(),
        readStates: new Set<string>(),
      }));
      entry.files.add(file);
      return entry.published.get();
    },
    lacks: (workloads) => workloads.some(isUnread),
    async read(file, workloads) {
      const unread = workloads.filter(isUnread);
      while (unread.length > 0)
        await Promise.all(unread.splice(0, maxParallelReads).map((workload) => readWorkload(file, workload)));
    },
    onFileClosed() {
      for (const [uid, { files }] of entriesByUid) {
        for (const file of files) if (openFiles.get(file.uri) !== file) files.delete(file);
        if (files.size === 0) entriesByUid.delete(uid);
      }
    },
  };
}
