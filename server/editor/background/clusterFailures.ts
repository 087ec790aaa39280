/** Records a plan's reads that the cluster did not answer or refused, and retries them to notice a recovery. */

import { getTargetId } from "../../applyPlan/openFiles/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { computeBackoffMs } from "../../io/async/public.ts";
import type {
  Cluster,
  ClusterTarget,
  ObjectKey,
  ObjectList,
  ObjectReadResult,
  ReleaseObjects,
} from "../../io/cluster/ports.ts";

export interface ReadFailure {
  /** The state `refused` may concern only one kind, while the others concern the whole cluster. */
  readonly state: "refused" | "signedOut" | "unreachable";
  readonly message: string;
  /**
   * Set if the read may have failed only because the user has not connected to the cluster. Such a failure counts only
   * if the cluster has answered other reads.
   */
  readonly mayLackConsent?: true;
}

export interface ClusterFailures {
  /** Wraps the plan's client. */
  observe(cluster: Cluster): Cluster;
  /** Returns the failure to report: an outage or an expired sign-in before a refusal. */
  getWorst(): ReadFailure | undefined;
  /** Whether the cluster has shown any object, or its absence. */
  hasAnswer(): boolean;
  isAbsent(key: ObjectKey): boolean;
  /** Retries the failed reads with backoff, until one has a different result or the returned function is called. */
  retry(loadCluster: () => Promise<Cluster>, onChange: () => void): () => void;
}

interface FailedRead extends ReadFailure {
  repeat(cluster: Cluster, signal: AbortSignal): Promise<ReadFailure | undefined>;
}

const maxRepeatedReads = 4;
const firstRetryMs = 2_000;
/** Refusals and expired sign-ins are retried rarely: permissions seldom change, and a sign-in may open a browser. */
const maxRetryMsByState: Readonly<Record<ReadFailure["state"], number>> = {
  unreachable: 30_000,
  signedOut: 600_000,
  refused: 600_000,
};

/**
 * `patienceMs` is how long the cluster may be silent before all of the plan's reads are aborted. Without that limit,
 * each read would wait for its own timeout.
 */
export function createClusterFailures(patienceMs: number, onSilence: () => void): ClusterFailures {
  const failuresByResource = new Map<string, FailedRead>();
  const absentIds = new Set<string>();
  const silence = new AbortController();
  const silenceFailure: ReadFailure = {
    state: "unreachable",
    message: `the cluster did not answer within ${patienceMs / 1000} s`,
  };
  let hasAnswer = false;
  let pendingCount = 0;
  let silenceTimer: ReturnType<typeof setTimeout> | undefined;

  const orSilence = (signal: AbortSignal): AbortSignal => AbortSignal.any([signal, silence.signal]);
  const listFailures = (): readonly FailedRead[] =>
    [...failuresByResource.values()]
      .filter(({ mayLackConsent }) => hasAnswer || !mayLackConsent)
      .sort((a, b) => Number(a.state === "refused") - Number(b.state === "refused"));

  function giveUp(): void {
    silence.abort();
    onSilence();
  }

  async function awaitAnswer(read: Promise<ObjectReadResult>): Promise<ObjectReadResult> {
    if (pendingCount++ === 0) silenceTimer = setTimeout(giveUp, patienceMs).unref();
    try {
      return await read;
    } finally {
      if (--pendingCount === 0) clearTimeout(silenceTimer);
      else silenceTimer?.refresh();
    }
  }

  /** Wraps a read, and keeps one failure for each resource of a target. */
  function noteFailure<Answer>(
    [target, resource]: readonly [ClusterTarget, string],
    read: (cluster: Cluster, signal: AbortSignal) => Promise<Answer>,
    findFailure: (answer: Answer) => ReadFailure | undefined,
  ): typeof read {
    const repeat: FailedRead["repeat"] = async (cluster, signal) => findFailure(await read(cluster, signal));
    return async (cluster, signal) => {
      const answer = await read(cluster, orSilence(signal));
      const failure = signal.aborted ? undefined : silence.signal.aborted ? silenceFailure : findFailure(answer);
      if (failure !== undefined) failuresByResource.set(`${getTargetId(target)}\n${resource}`, { ...failure, repeat });
      return answer;
    };
  }

  return {
    observe: (cluster) => ({
      ...cluster,
      async get(target, key, signal) {
        const read = noteFailure(
          [target, key.kind],
          (client, stop) => client.get(target, key, stop),
          findObjectFailure,
        );
        const answer = await awaitAnswer(read(cluster, signal));
        if (answer.state === "absent") absentIds.add(getObjectId(key));
        hasAnswer ||= answer.state === "live" || answer.state === "absent";
        return answer;
      },
      listObjects(target, resource, namespace, signal) {
        const list = (client: Cluster, stop: AbortSignal): Promise<ObjectList> =>
          client.listObjects(target, resource, namespace, stop);
        return noteFailure([target, resource.plural], list, findListFailure)(cluster, signal);
      },
      findReleaseObjects(target, release, search, signal) {
        const find = (client: Cluster, stop: AbortSignal): Promise<ReleaseObjects> =>
          client.findReleaseObjects(target, release, search, stop);
        return search.purpose === "deletions"
          ? noteFailure([target, "releases"], find, findSearchFailure)(cluster, signal)
          : find(cluster, orSilence(signal));
      },
      kind: (target, apiVersion, kind, signal) => cluster.kind(target, apiVersion, kind, orSilence(signal)),
      getCapabilities: (target, signal) => cluster.getCapabilities(target, orSilence(signal)),
      hasRelease: (target, release, signal) => cluster.hasRelease(target, release, orSilence(signal)),
      listReleaseRevisions: (target, release, signal) =>
        cluster.listReleaseRevisions(target, release, orSilence(signal)),
    }),
    getWorst: () => listFailures()[0],
    hasAnswer: () => hasAnswer,
    isAbsent: (key) => absentIds.has(getObjectId(key)),
    retry: (loadCluster, onChange) => retryReads(listFailures().slice(0, maxRepeatedReads), loadCluster, onChange),
  };
}

function retryReads(
  reads: readonly FailedRead[],
  loadCluster: () => Promise<Cluster>,
  onChange: () => void,
): () => void {
  const controller = new AbortController();
  const maxRetryMs = maxRetryMsByState[reads[0]?.state ?? "refused"];
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function hasChanged(): Promise<boolean> {
    const cluster = await loadCluster();
    const failures = await Promise.all(reads.map(({ repeat }) => repeat(cluster, controller.signal)));
    return failures.some((failure, index) => failure?.state !== reads[index]?.state);
  }

  function schedule(attempt: number): void {
    async function retry(): Promise<void> {
      const isOver = await hasChanged().catch(() => false);
      if (controller.signal.aborted) return;
      if (isOver) onChange();
      else schedule(attempt + 1);
    }
    timer = setTimeout(retry, computeBackoffMs(attempt, firstRetryMs, maxRetryMs)).unref();
  }

  schedule(0);
  return () => {
    controller.abort();
    clearTimeout(timer);
  };
}

function findObjectFailure(answer: ObjectReadResult): ReadFailure | undefined {
  if (answer.state === "denied") return { state: "refused", message: answer.message };
  if (answer.state === "signedOut") return { state: "signedOut", message: answer.message };
  return answer.state === "unreachable" || answer.state === "slow"
    ? { state: "unreachable", message: answer.message }
    : undefined;
}

/** A LIST that was not sent, or whose result is too large, would fail again, so it does not count. */
function findListFailure(list: ObjectList): ReadFailure | undefined {
  if (!("problem" in list)) return undefined;
  if (list.isDenied) return { state: "refused", message: list.problem };
  return list.isUnanswered ? { state: "unreachable", message: list.problem } : undefined;
}

function findSearchFailure(found: ReleaseObjects): ReadFailure | undefined {
  if ("problem" in found) return { state: "refused", message: found.problem, mayLackConsent: true };
  const [kind] = found.unlistedKinds;
  return kind === undefined
    ? undefined
    : { state: "refused", message: `the objects of kind ${kind} could not be listed` };
}
