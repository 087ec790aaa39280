/**
 * Follows the Helm releases that the editor's open files render. The labels of a release's Secrets tell when it has to
 * be read again, so typing reads no Secret.
 *
 * Invariant: a record stays in memory only while an open file renders its release, and never outlives the consent.
 */

import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { UnitReleaseReader } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getToolProfile } from "../../desiredState/deployers/public.ts";
import type { ClusterTarget, StoredReleaseResult } from "../../io/cluster/ports.ts";
import type { ReadableHelmRelease } from "../types/plannedObject.ts";
import { createChartTargets } from "./chartTargets.ts";
import type { SessionEnvironment } from "./environment.ts";
import type { HelmReleaseStore } from "./releases.ts";

export interface OpenReleases {
  readonly readForRendering: UnitReleaseReader;
  /** Gives the session the release's last manifest, which is read again if there is a new revision. */
  follow(unit: ApplyUnit, target: ClusterTarget, release: ReadableHelmRelease): Promise<void>;
  evictClosed(): void;
  clear(): void;
}

interface OpenRelease {
  /** The revisions that were listed before the read. Undefined if they could not be listed. */
  readonly revisions: string | undefined;
  readonly hasSource: boolean;
  /** Undefined without a source or without consent. */
  readonly answer: StoredReleaseResult | undefined;
  triedAt: number;
  isLoaded?: true;
}

const retryDelayMs = 30_000;

export function createOpenReleases(
  environment: SessionEnvironment,
  store: HelmReleaseStore,
  onNewRevision: () => void,
): OpenReleases {
  const { now } = environment.options;
  const chartTargets = createChartTargets(environment);
  const readsByUnit = new Map<string, Map<string, Promise<OpenRelease>>>();

  async function describeRevisions(unit: ApplyUnit, release: HelmRelease): Promise<string | undefined> {
    const revisions = await chartTargets.listRevisions(unit, release);
    return revisions && JSON.stringify(revisions);
  }

  async function read(unit: ApplyUnit, release: HelmRelease): Promise<OpenRelease> {
    const revisions = await describeRevisions(unit, release);
    const result = await chartTargets.readLastRelease(unit, release, true);
    return {
      revisions,
      triedAt: now(),
      hasSource: result !== undefined,
      answer: result?.answer && keepNeeded(unit, result.answer),
    };
  }

  function getRead(unit: ApplyUnit, release: HelmRelease): Promise<OpenRelease> {
    const reads = getOrCompute(readsByUnit, unit.id, () => new Map());
    return getOrCompute(reads, getKey(release), () => read(unit, release));
  }

  /** During an outage, the last record stays. A refused read waits for the user to refresh. */
  async function isOutdated(unit: ApplyUnit, release: HelmRelease, last: OpenRelease): Promise<boolean> {
    const { answer, revisions } = last;
    if (answer === undefined || ("problem" in answer && answer.cause === "denied")) return false;
    if (((await describeRevisions(unit, release)) ?? revisions) !== revisions) return true;
    if (!isUnreadable(answer) || now() - last.triedAt < retryDelayMs) return false;
    last.triedAt = now();
    return !isUnreadable((await read(unit, release)).answer);
  }

  return {
    async readForRendering(unit, release) {
      const { hasSource, answer } = await getRead(unit, release);
      return hasSource ? { answer, credentials: "withheld" } : undefined;
    },
    async follow(unit, target, release) {
      const stored = { name: release.name, namespace: release.storageNamespace };
      if (await isOutdated(unit, stored, await getRead(unit, stored))) {
        readsByUnit.delete(unit.id);
        onNewRevision();
      }
      const pendingRead = getRead(unit, stored);
      const current = await pendingRead;
      // The user may have disconnected meanwhile.
      if (current.answer === undefined || pendingRead !== readsByUnit.get(unit.id)?.get(getKey(stored))) return;
      if (current.isLoaded && (store.findLast(target, release) ?? store.findProblem(target, release))) return;
      current.isLoaded = true;
      await store.readReleaseSecret(target, release, current.answer);
    },
    evictClosed() {
      const openIds = new Set(environment.openFiles.listAll().map(({ unit }) => unit?.id));
      for (const id of readsByUnit.keys()) if (!openIds.has(id)) readsByUnit.delete(id);
    },
    clear: () => readsByUnit.clear(),
  };
}

function isUnreadable(answer: OpenRelease["answer"]): boolean {
  return answer !== undefined && "problem" in answer && answer.cause === "unreadable";
}

function getKey({ namespace, name }: HelmRelease): string {
  return `${namespace}/${name}`;
}

function keepNeeded(unit: ApplyUnit, answer: StoredReleaseResult): StoredReleaseResult | undefined {
  if ("problem" in answer) return answer.cause === undefined ? undefined : answer;
  const { values: _values, chart: _chart, ...withoutValues } = answer;
  return getToolProfile(unit).charts.reusesStoredValues ? answer : withoutValues;
}
