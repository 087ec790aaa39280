/**
 * Decides when the user's changes are planned again. One plan runs at a time, after typing has paused, and an edit
 * cancels it.
 */

import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { rankByUrgency } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { findRepositoryRoot } from "../../io/files/public.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import type { WorkspaceOptions } from "../../repositoryPlan/planner/public.ts";
import { type ComparisonPlanner, type ComparisonRequest, createComparisonPlanner } from "./comparison.ts";
import type { LiveReads } from "./liveReads.ts";
import type { Changes, ChangesQueries, RepositoryComparison } from "./model.ts";

export interface ChangeTracker extends ChangesQueries {
  /**
   * Schedules a new plan. The causes: `edit` if an open text has changed, `disk` if files may have changed (the plan
   * checks that), `cluster` if live objects or downloads have changed, and `settings` if everything cached is invalid.
   */
  invalidate(cause: "edit" | "disk" | "cluster" | "settings"): void;
  /**
   * Reads the base revision in advance, while the user has not started editing yet. Call it once an open file has its
   * first verdict.
   */
  prepare(): Promise<void>;
  dispose(): void;
}

interface TrackerOptions extends Pick<ComparisonRequest, "hasLiveObjects"> {
  getOptions(): WorkspaceOptions;
  listOpenTexts(): ComparisonRequest["openTexts"];
  /** Whether the text that was edited last is not valid YAML. */
  isHalfTyped(): boolean;
  readonly liveReads: LiveReads;
}

const halfTypedPauses = 8;

export function createChangeTracker({
  getOptions,
  listOpenTexts,
  isHalfTyped,
  hasLiveObjects,
  liveReads,
}: TrackerOptions): ChangeTracker {
  const { debounceMs = 300, log } = getOptions();
  const listeners: (() => void)[] = [];
  const plannersByRoot = new Map<string, ComparisonPlanner>();
  const listRoots = ({ trusted, disk, settings }: WorkspaceOptions): readonly string[] =>
    trusted && settings["changes.enabled"]
      ? [...new Set(disk.roots.flatMap((folder) => findRepositoryRoot(folder) ?? []))]
      : [];
  let changes: Changes = { comparisons: [], isOutdated: listRoots(getOptions()).length > 0 };
  let timer: ReturnType<typeof setTimeout> | undefined;
  let running: AbortController | undefined;
  const waiting: (() => void)[] = [];
  const due = { plan: true, disk: false, cluster: false, settings: false };
  let isDisposed = false;
  /** Whether the latest plan has met an outage, and whether one has begun since the running plan started. */
  const outage = { isPlanned: false, isNew: false };
  let preparing: Promise<void> = Promise.resolve();

  function publish(next: Changes): void {
    const isSame = next.isOutdated === changes.isOutdated && areSameComparisons(next.comparisons, changes.comparisons);
    if (isSame) return;
    changes = next;
    for (const listener of listeners) listener();
  }
  const markOutdated = (): void => publish({ ...changes, isOutdated: true });

  function closePlanners(): void {
    for (const planner of plannersByRoot.values()) planner.dispose();
    plannersByRoot.clear();
  }

  function forgetPredictions(isOnlyCluster: boolean): void {
    for (const planner of plannersByRoot.values()) planner.forgetPredictions(isOnlyCluster);
  }

  /**
   * Marks the plan as outdated and drops expired live objects, as an edit does. Called when planning finds that the
   * content of files has really changed, which a file event alone does not prove.
   */
  function onFilesDiffer(): void {
    if (!changes.isOutdated && liveReads.expire()) {
      forgetPredictions(true);
      // With several repositories, plan them all again: a repository that was planned earlier in this run may have used
      // the expired live objects.
      due.plan ||= plannersByRoot.size > 1;
    }
    markOutdated();
  }

  async function planRepositories(signal: AbortSignal): Promise<readonly RepositoryComparison[]> {
    await preparing;
    if (changes.isOutdated && !due.cluster && !due.settings) await liveReads.renew();
    // If this run was cancelled during the waits above, return before the flags in `due` are cleared. Otherwise no
    // further plan would start.
    if (signal.aborted) return [];
    if (due.settings) closePlanners();
    if (due.cluster || due.settings) liveReads.clear();
    if (due.cluster || (changes.isOutdated && liveReads.expire())) forgetPredictions(!due.cluster);
    const mayDiskHaveChanged = due.disk || due.cluster;
    Object.assign(due, { plan: false, disk: false, cluster: false, settings: false });
    const { cluster: loadCluster, ...options } = getOptions();
    const request = {
      options: { ...options, ...(loadCluster && { cluster: () => loadCluster().then(liveReads.record) }) },
      openTexts: listOpenTexts(),
      mayDiskHaveChanged,
      hasLiveObjects,
      onOutdated: onFilesDiffer,
      ...(loadCluster && { recovery: { loadCluster, onChange: () => invalidate("cluster") } }),
      signal,
    };
    const comparisons: RepositoryComparison[] = [];
    for (const root of listRoots(options)) {
      const planner = getOrCompute(plannersByRoot, root, () => createComparisonPlanner(root));
      const comparison = await planner.plan(request).catch((error: unknown): RepositoryComparison | undefined => {
        if (signal.aborted) return undefined;
        log?.("error", formatStackWithoutMessage(error));
        due.settings = true;
        const problem = 'an internal error occurred. Run "Field Ownership: Show Log" for details';
        return { ref: "the base branch", isSimulated: false, changedFiles: [], plans: [], problem };
      });
      if (comparison !== undefined) comparisons.push(comparison);
    }
    return comparisons;
  }

  async function run(): Promise<void> {
    clearTimeout(timer);
    timer = undefined;
    if (running !== undefined || isDisposed) return;
    running = new AbortController();
    const { signal } = running;
    outage.isNew = false;
    const comparisons = await planRepositories(signal);
    running = undefined;
    if (!signal.aborted) outage.isPlanned = outage.isNew || comparisons.some(({ clusterProblem }) => clusterProblem);
    if (isDisposed) return closePlanners();
    if (!signal.aborted) publish({ comparisons, isOutdated: due.plan && changes.isOutdated });
    if (due.plan) return timer === undefined ? run() : undefined;
    liveReads.watch(listKeysToWatch(comparisons.flatMap(({ plans }) => plans)));
    for (const resolve of waiting.splice(0)) resolve();
  }

  /**
   * Waits longer if the text is not valid YAML: a user who pauses in the middle of a line is probably not done, and
   * should not be shown a syntax error at once.
   */
  function runUnlessHalfTyped(): void {
    if (isHalfTyped()) timer = setTimeout(run, halfTypedPauses * debounceMs);
    else void run();
  }

  function invalidate(cause: Parameters<ChangeTracker["invalidate"]>[0]): void {
    // Ignore edits in a workspace without a Git comparison, since there is nothing to plan.
    if (isDisposed || (cause === "edit" && changes.comparisons.length === 0 && running === undefined && !due.plan))
      return;
    due.plan = true;
    if (cause !== "edit") due[cause] = true;
    if (cause !== "disk") running?.abort();
    if (
      cause === "edit" ? changes.comparisons.length > 0 : cause !== "disk" && changes.comparisons.some(hasChangedFiles)
    )
      markOutdated();
    // Only an edit restarts the timer, so that a stream of file events cannot postpone the plan forever.
    if (cause === "edit") clearTimeout(timer);
    if (cause === "edit" || timer === undefined)
      timer = setTimeout(cause === "edit" ? runUnlessHalfTyped : run, debounceMs);
  }

  async function whenCurrent(isUrgent = false): Promise<Changes> {
    if (isDisposed || (!due.plan && running === undefined)) return changes;
    const done = new Promise<void>((resolve) => waiting.push(resolve));
    if (isUrgent) void run();
    await done;
    return changes;
  }

  async function preparePlanners(): Promise<void> {
    // Ignore errors while preparing: the first plan repeats the same reads and reports their failure.
    for (const planner of plannersByRoot.values())
      await planner.prepare(getOptions(), listOpenTexts()).catch(() => undefined);
  }

  liveReads.onChange(() => invalidate("cluster"));
  // A plan that has met an outage retries its own reads. Starting over at each timeout would never end if one of them
  // always hangs.
  liveReads.onOutage(() => {
    if (!outage.isPlanned) invalidate("cluster");
    Object.assign(outage, { isPlanned: true, isNew: true });
  });
  timer = setTimeout(run, 0);
  return {
    invalidate,
    whenCurrent,
    async prepare() {
      await whenCurrent();
      if (running === undefined) preparing = preparing.then(preparePlanners);
    },
    get: () => changes,
    onChange: (listener) => void listeners.push(listener),
    async planUnit(unitId, options) {
      await whenCurrent(true);
      const plans = await Promise.all([...plannersByRoot.values()].map((planner) => planner.planUnit(unitId, options)));
      return plans.find((plan) => plan !== undefined);
    },
    dispose() {
      isDisposed = true;
      clearTimeout(timer);
      liveReads.watch([]);
      running?.abort();
      if (running === undefined) closePlanners();
      for (const resolve of waiting.splice(0)) resolve();
    },
  };
}

function hasChangedFiles({ changedFiles }: RepositoryComparison): boolean {
  return changedFiles.length > 0;
}

function areSameComparisons(a: readonly RepositoryComparison[], b: readonly RepositoryComparison[]): boolean {
  const describe = ({ plans: _, ...rest }: RepositoryComparison): string => JSON.stringify(rest);
  const isSame = (one: RepositoryComparison, other: RepositoryComparison | undefined): boolean =>
    other !== undefined &&
    describe(one) === describe(other) &&
    (one.plans === other.plans || one.plans.length + other.plans.length === 0);
  return a.length === b.length && a.every((comparison, index) => isSame(comparison, b[index]));
}

/**
 * Lists the objects to watch in the cluster, most important first: the objects that fail or change, and then the
 * deployer objects, such as HelmReleases and Applications.
 */
function listKeysToWatch(plans: readonly Plan[]): readonly ObjectKey[] {
  const changing = plans
    .flatMap(({ objects }) => objects)
    .filter(({ action }) => rankByUrgency(action) < rankByUrgency("notChecked"));
  return [
    ...changing.sort((a, b) => rankByUrgency(a.action) - rankByUrgency(b.action)).map(({ object }) => object),
    ...plans.flatMap(({ unit: { deployer } }) => (deployer === undefined ? [] : readObjectKey(deployer.value))),
  ];
}
