/**
 * Repeats the reads of a plan to see whether they still get the same answers. That costs far less than to render and
 * analyze everything again, which a keystroke would otherwise do whenever the answers have become too old.
 */

import { setMaxListeners } from "node:events";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { createDeadline } from "../../io/async/public.ts";
import type { Cluster, ClusterKind, ObjectReadResult } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { printKey } from "../../repositoryPlan/planner/public.ts";

export interface RepeatedReads {
  /** Wraps a client, so that its reads are noted. */
  note(cluster: Cluster): Cluster;
  /** False without asking if a read has failed before, since it may take long to fail again. */
  haveSameAnswers(): Promise<boolean>;
}

const timeoutMs = 10_000;

export function createRepeatedReads(): RepeatedReads {
  const checksByRequest = new Map<string, (signal: AbortSignal) => Promise<boolean>>();
  let hasFailure = false;

  /** `summarize` returns what is compared of an answer, or undefined if the read has failed. */
  function wrap<Request extends readonly unknown[], Answer>(
    name: string,
    read: (...args: [...Request, AbortSignal]) => Promise<Answer>,
    summarize: (answer: Answer) => unknown = digest,
  ): typeof read {
    return async (...args) => {
      const answer = await read(...args);
      const request = args.slice(0, -1) as unknown as Request;
      const { aborted, reason } = args.at(-1) as AbortSignal;
      const summary = summarize(answer);
      hasFailure ||= aborted ? reason?.name === "TimeoutError" : summary === undefined;
      const key = printKey([name, request]);
      // A plan may rest on the first answer, whatever a later one says.
      if (!aborted && !checksByRequest.has(key))
        checksByRequest.set(key, async (signal) => summarize(await read(...request, signal)) === summary);
      return answer;
    };
  }

  return {
    note: (cluster) => ({
      ...cluster,
      get: wrap("get", cluster.get, summarizeObject),
      kind: wrap("kind", cluster.kind, (kind: ClusterKind | undefined) => kind?.type ?? digest(kind)),
      findKindByName: wrap("findKindByName", cluster.findKindByName),
      getCapabilities: wrap("getCapabilities", cluster.getCapabilities),
      listObjects: wrap("listObjects", cluster.listObjects),
      listHelmReleases: wrap("listHelmReleases", cluster.listHelmReleases),
      findReleaseObjects: wrap("findReleaseObjects", cluster.findReleaseObjects),
      hasRelease: wrap("hasRelease", cluster.hasRelease),
      listReleaseRevisions: wrap("listReleaseRevisions", cluster.listReleaseRevisions),
      readStoredRelease: wrap("readStoredRelease", cluster.readStoredRelease),
      ...(cluster.findNamespaces && { findNamespaces: wrap("findNamespaces", cluster.findNamespaces) }),
    }),
    async haveSameAnswers() {
      if (hasFailure) return false;
      const signal = createDeadline(timeoutMs);
      setMaxListeners(0, signal);
      const results = await Promise.all([...checksByRequest.values()].map((check) => check(signal).catch(() => false)));
      return results.every(Boolean) && !signal.aborted;
    },
  };
}

/** An answer may hold Secret values, so it is not kept. */
function digest(answer: unknown): string {
  return hashWithProcessKey(Buffer.from(printKey([answer])));
}

function summarizeObject(answer: ObjectReadResult): string | undefined {
  if (answer.state === "unreachable" || answer.state === "slow" || answer.state === "signedOut") return undefined;
  if (answer.state !== "live") return answer.state;
  return stringAt(answer.object, "metadata", "resourceVersion") ?? digest(answer.object);
}
