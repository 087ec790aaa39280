/**
 * Queues the kustomize builds of one renderer. Once it renders many kustomizations at the same time, as in a check of a
 * whole repository, several builds are merged into one run of kustomize. Invariant: a failure is reported only from a
 * run of that build alone.
 */
import { availableParallelism } from "node:os";
import type { KustomizeFiles } from "./copies.ts";
import { findFailingMember, mergeTrees, splitObjects } from "./mergedTrees.ts";
import { type KustomizeOutput, type KustomizeRunOptions, runKustomize } from "./runKustomize.ts";

/** Builds a copy. `mergeableObjectCount` is undefined if the copy needs a run of its own. */
export type QueueBuild = (
  copy: KustomizeFiles,
  mergeableObjectCount: number | undefined,
  options: KustomizeRunOptions,
) => Promise<KustomizeOutput>;

interface WaitingBuild {
  readonly copy: KustomizeFiles;
  readonly objectCount: number;
  readonly options: KustomizeRunOptions;
  readonly queuedAt: number;
  resolve(output: Promise<KustomizeOutput> | KustomizeOutput): void;
}

/** With fewer builds than this at once, separate runs of kustomize in parallel are faster than a merged run. */
const minBuildsToMerge = 12;
/** kustomize compares all objects with each other, so a larger run costs more than it saves. */
const maxObjectsPerRun = 160;
const idleCheckMs = 10;
const maxWaitMs = 2_000;

/**
 * `countPeakRenders` tells the most renders that were in progress at once. Those that need no kustomize count too:
 * where most need none, the builds of the others arrive one by one.
 */
export function createBuildQueue(countPeakRenders: () => number): QueueBuild {
  const cores = availableParallelism();
  let waitingBuilds: WaitingBuild[] = [];
  let runCount = 0;
  let isMerging = false;
  let isWatchingIdleness = false;

  /**
   * Checks again after a short delay whether the event loop is idle. While it is busy, more builds are likely to be
   * queued, so a merged run that is not full waits for them.
   */
  function startRunsWhenIdle(): void {
    if (isWatchingIdleness) return;
    isWatchingIdleness = true;
    const before = performance.eventLoopUtilization();
    setTimeout(() => {
      isWatchingIdleness = false;
      startRuns(performance.eventLoopUtilization(before).utilization < 0.5);
    }, idleCheckMs);
  }

  function startRuns(isIdle = false): void {
    isMerging ||= Math.max(runCount + waitingBuilds.length, countPeakRenders()) >= minBuildsToMerge;
    while (waitingBuilds.length > 0 && runCount < cores) {
      const isFull = waitingBuilds.reduce((sum, { objectCount }) => sum + objectCount, 0) >= maxObjectsPerRun;
      // While at least half the cores are busy, delay a merged run that still has room. The running builds will lead to
      // more build requests, which can then join it.
      if (isMerging && !isFull && runCount >= Math.ceil(cores / 2)) return;
      if (isMerging && !isFull && !isIdle && performance.now() - (waitingBuilds[0]?.queuedAt ?? 0) < maxWaitMs) {
        startRunsWhenIdle();
        return;
      }
      const builds = takeBuilds();
      runCount++;
      runTogether(builds)
        .catch(() => builds.forEach(runAlone))
        .finally(() => {
          runCount--;
          startRuns();
        });
    }
  }

  /** Takes the first waiting build, and the others that fit into its run. */
  function takeBuilds(): readonly WaitingBuild[] {
    const builds = waitingBuilds.splice(0, 1);
    let objectCount = builds[0]?.objectCount ?? 0;
    for (const build of isMerging ? waitingBuilds : []) {
      if (objectCount + build.objectCount > maxObjectsPerRun || !hasSameOptions(build.options, builds[0]?.options))
        continue;
      objectCount += build.objectCount;
      builds.push(build);
    }
    waitingBuilds = waitingBuilds.filter((build) => !builds.includes(build));
    return builds;
  }

  async function runTogether(builds: readonly WaitingBuild[]): Promise<void> {
    const [first] = builds;
    if (first === undefined) return;
    if (builds.length === 1) return void (await runAlone(first));
    const output = await runKustomize(mergeTrees(builds.map(({ copy }) => copy)), first.options);
    const failingBuild = "stderr" in output ? builds[findFailingMember(output.stderr ?? "") ?? -1] : undefined;
    if (failingBuild === undefined) return distribute(builds, output);
    // Retry the merged run only once. Otherwise a broken base that many builds share would cost two runs for each of
    // them.
    void runAlone(failingBuild);
    const others = builds.filter((build) => build !== failingBuild);
    distribute(others, await runKustomize(mergeTrees(others.map(({ copy }) => copy)), first.options));
  }

  function distribute(builds: readonly WaitingBuild[], output: KustomizeOutput): void {
    const objectsByMember = splitObjects("objects" in output && output.isComplete ? output.objects : []);
    for (const [index, build] of builds.entries()) {
      const objects = objectsByMember.get(index);
      if (objects === undefined) void runAlone(build);
      else build.resolve({ objects, isComplete: true });
    }
  }

  function runAlone({ copy, options, resolve }: WaitingBuild): Promise<unknown> {
    const output = runKustomize(copy, options);
    resolve(output);
    return output.catch(() => undefined);
  }

  return (copy, objectCount, options) =>
    objectCount === undefined || objectCount > maxObjectsPerRun / 2
      ? runKustomize(copy, options)
      : new Promise((resolve) => {
          waitingBuilds.push({
            copy,
            objectCount: Math.max(1, objectCount),
            options,
            queuedAt: performance.now(),
            resolve,
          });
          // Defer the start, so that other builds requested in this turn of the event loop can join the same run.
          setImmediate(() => startRuns());
        });
}

/** Whether two builds use the same program, within the same limits. */
function hasSameOptions(a: KustomizeRunOptions, b: KustomizeRunOptions | undefined): boolean {
  return (
    a.env === b?.env &&
    a.signal === b?.signal &&
    a.maxMs === b?.maxMs &&
    a.top === b?.top &&
    a.roots.join() === b?.roots.join()
  );
}
