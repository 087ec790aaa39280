/**
 * Keeps the plan of the user's changes, and drops what each cause of a new plan makes invalid. `planSchedule.ts` decides
 * when that plan runs.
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
import { createPlanSchedule, type PlanCause } from "./planSchedule.ts";

export interface ChangeTracker extends ChangesQueries {
  /** Schedules a new plan. */
  invalidate(cause: PlanCause): void;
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

/** `met`: the latest plan knows of the outage. `new`: it began after that plan had started. */
type Outage = "none" | "met" | "new";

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
  let outage: Outage = "none";
  /** Set by an internal error, after which nothing that the planners hold is trusted. */
  let hasCrashed = false;
  let preparing: Promise<void> = Promise.resolve();
  const schedule = createPlanSchedule({
    plan,
    onCurrent: () => liveReads.watch(listKeysToWatch(changes.comparisons.flatMap(({ plans }) => plans))),
    onEnd: closePlanners,
    isHalfTyped,
    pauseMs: debounceMs,
  });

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
      if (plannersByRoot.size > 1) schedule.repeat();
    }
    markOutdated();
  }

  async function plan(signal: AbortSignal): Promise<void> {
    if (outage === "new") outage = "met";
    await preparing;
    if (changes.isOutdated && !mustReadClusterAnew()) await liveReads.renew();
    if (signal.aborted) return;
    const mayDiskHaveChanged = schedule.causes.has("disk") || schedule.causes.has("cluster");
    dropInvalidCaches();
    schedule.clearCauses();
    const comparisons = await planRepositories(mayDiskHaveChanged, signal);
    if (signal.aborted) return;
    recordOutage(comparisons);
    publish({ comparisons, isOutdated: schedule.causes.size > 0 && changes.isOutdated });
  }

  function mustReadClusterAnew(): boolean {
    return hasCrashed || schedule.causes.has("settings") || schedule.causes.has("cluster");
  }

  function dropInvalidCaches(): void {
    if (hasCrashed || schedule.causes.has("settings")) closePlanners();
    if (mustReadClusterAnew()) liveReads.clear();
    hasCrashed = false;
    if (schedule.causes.has("cluster")) forgetPredictions(false);
    else if (changes.isOutdated && liveReads.expire()) forgetPredictions(true);
  }

  function recordOutage(comparisons: readonly RepositoryComparison[]): void {
    if (outage !== "new") outage = comparisons.some(({ clusterProblem }) => clusterProblem) ? "met" : "none";
  }

  async function planRepositories(
    mayDiskHaveChanged: boolean,
    signal: AbortSignal,
  ): Promise<readonly RepositoryComparison[]> {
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
        hasCrashed = true;
        const problem = 'an internal error occurred. Run "Field Ownership: Show Log" for details';
        return { ref: "the base branch", isSimulated: false, changedFiles: [], plans: [], problem };
      });
      if (comparison !== undefined) comparisons.push(comparison);
    }
    return comparisons;
  }

  function invalidate(cause: PlanCause): void {
    const { comparisons } = changes;
    const state = schedule.getState();
    // An edit in a workspace without a Git comparison leaves nothing to plan.
    if (state === "disposed" || (cause === "edit" && comparisons.length === 0 && state === "current")) return;
    schedule.add(cause);
    // A file event alone does not prove a change; see `onFilesDiffer`.
    if (cause === "edit" ? comparisons.length > 0 : cause !== "disk" && comparisons.some(hasChangedFiles))
      markOutdated();
  }

  async function whenCurrent(isUrgent = false): Promise<Changes> {
    await schedule.whenCurrent(isUrgent);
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
    if (outage === "none") invalidate("cluster");
    outage = "new";
  });
  return {
    invalidate,
    whenCurrent,
    async prepare() {
      await whenCurrent();
      if (schedule.getState() !== "planning") preparing = preparing.then(preparePlanners);
    },
    get: () => changes,
    onChange: (listener) => void listeners.push(listener),
    async planUnit(unitId, options) {
      await whenCurrent(true);
      const plans = await Promise.all([...plannersByRoot.values()].map((planner) => planner.planUnit(unitId, options)));
      return plans.find((plan) => plan !== undefined);
    },
    dispose() {
      liveReads.watch([]);
      schedule.dispose();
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
