/**
 * Holds the plan of the user's changes and that of Check Workspace, and gives every surface one versioned snapshot of
 * them to read. This is the folder's main file.
 * - `shownPlans.ts` alone decides whether one of them or an open file's own plan is shown, and whether it is current.
 *   `combinedFindings.ts` does the same for each finding of an open file. While the plan is outdated, only a failure of
 *   the file's own is shown, and every other verdict reads "checking…".
 * - An obstacle is the reason why a file has no verdict now: a syntax error, a context that is not connected, an
 *   outage, or a unit that does not build (`obstacles.ts`). It replaces every verdict but a predicted harm.
 * - `unsavedFiles.ts` compares the open texts with the disk, and `echoes.ts` marks a finding that another open file
 *   shows.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import type { PreviewTarget } from "../../../shared/protocol/preview.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { getVerdict, getViewObjectId } from "../../applyPlan/plan/public.ts";
import type { ObjectQueries, Plan, PlanOptions, SessionHost } from "../../applyPlan/types/public.ts";
import { readTextFile } from "../../io/files/public.ts";
import type { Changes, ChangesQueries } from "../background/model.ts";
import { selectFilePlans } from "../views/changes/filePlans.ts";
import type {
  FileSyntaxError,
  Obstacle,
  PlanSnapshot,
  PlanWithOrigin,
  ShownPlans,
  UnitWithPlans,
  VerdictPlans,
} from "./model.ts";
import { findPlanObstacle, reportSyntaxErrors } from "./obstacles.ts";
import {
  addOwnFailures,
  addsFailureToChanges,
  chooseUnitPlan,
  findCommitPlan,
  findCoveringPlan,
  findShownPlans,
  isCheckCurrent,
  isKnownToCommit,
  isOfChanges,
  listInputFiles,
} from "./shownPlans.ts";
import { listUnitResults } from "./unitResults.ts";
import { createUnsavedFiles, type UnsavedFiles } from "./unsavedFiles.ts";
import { createWorkspaceCheck, type WorkspaceCheck } from "./workspaceCheck.ts";

export interface PlanStore {
  readonly check: WorkspaceCheck;
  readonly unsavedFiles: UnsavedFiles;
  /** Returns the latest snapshot without waiting. */
  getSnapshot(): PlanSnapshot;
  /**
   * Chooses the plans to show for an open file, and returns them with the snapshot that they were chosen from. The
   * snapshot is taken after the file's own plans are computed, so it is never older than they are.
   */
  readFile(uri: string, file: string): Promise<ShownPlans & { readonly snapshot: PlanSnapshot }>;
  /** Finds a syntax error in an open file, which overrides the result of its plans. */
  findSyntaxObstacle(uri: string, file: string): Promise<Obstacle | undefined>;
  /** Finds an outage, a missing connection or a failed build that prevents a prediction for an open file. */
  findPlanObstacle(uri: string, shownPlans: ShownPlans): Promise<Obstacle | undefined>;
  /** Lists the unsaved files on which an open file's predicted result depends. */
  listUnsavedInputs(uri: string, file: string, shownPlans: ShownPlans): Promise<readonly string[]>;
  /** Like `listUnsavedInputs`, for a caller that has all of the file's plans. */
  selectUnsavedInputs(file: string, plans: VerdictPlans): readonly string[];
  /** Returns the plan of the user's changes, with the failures that only these open files know of. */
  readChanges(openFiles: readonly { readonly uri: string; readonly file: string }[]): Promise<Changes>;
  /** Lists the results for the units of Check Workspace and of these open files. */
  listUnitResults(uris: readonly string[]): Promise<readonly UnitWithPlans[]>;
  /** Returns the plans to show for a previewed file, unit or object, with the requested details. */
  planTarget(request: DetailsRequest): Promise<readonly Plan[]>;
  readText(file: string): Promise<string>;
  /**
   * Calls the listener when plans of the commit have become outdated or current, and when a file has become saved or
   * unsaved.
   */
  onChange(listener: () => void): void;
}

export interface DetailsRequest {
  readonly target: PreviewTarget;
  /** The path of the target's file. */
  readonly file: string;
  /** Set if the user waits for the answer, so that a plan that is due starts at once. */
  readonly isUrgent: boolean;
  /** Selects the objects for which details are computed. `plans` are the plans as they are before details are added. */
  selectObjectIds(plans: readonly Plan[]): readonly string[];
  readonly details: Pick<PlanOptions, "locations">;
  /**
   * If set, a unit of Check Workspace is planned again instead of being read from the cache. Cached results of Check
   * Workspace are not updated when the cluster changes.
   */
  readonly followsCluster?: true;
}

interface StoreSources {
  readonly session: Pick<ObjectQueries & SessionHost, "getPlans" | "getEnclosingPlan" | "createService"> & {
    getSyntaxError(uri: string): Promise<FileSyntaxError | undefined>;
  };
  readonly changes?: ChangesQueries;
  findOpenText(file: string): string | undefined;
  listRoots(): readonly string[];
}

const noChanges: Changes = { comparisons: [], isOutdated: false };
/**
 * The maximum number of attempts to compute the details for one request. An attempt is repeated if the user's typing
 * outdates it.
 */
const maxDetailAttempts = 3;
const maxKeptDetailsPerUnit = 16;

export function createPlanStore({ session, changes, findOpenText, listRoots }: StoreSources): PlanStore {
  const listeners: (() => void)[] = [];
  function announce(): void {
    for (const listener of listeners) listener();
  }
  const readText = async (file: string): Promise<string> =>
    findOpenText(file) ?? (await readTextFile(file, maxFileBytes.planStore));
  const check = createWorkspaceCheck({ createService: () => session.createService(), readText, onChange: announce });
  changes?.onChange(announce);
  let latest: PlanSnapshot = { version: 0, changes: noChanges, check: check.get() };
  /** Keyed weakly, so that the details are dropped when their plan is replaced. */
  const detailsByPlan = new WeakMap<Plan, Map<string, Plan>>();

  /**
   * Caches the result of `getChanges`. `planned` is the background plan of the user's changes, and `changes` is that
   * plan with the syntax errors of saved files added as failures.
   */
  let shown: { readonly planned: Changes; readonly changes: Changes } | undefined;
  const unsavedFiles = createUnsavedFiles(listRoots, () => {
    shown = undefined;
    announce();
  });

  function getChanges(): Changes {
    const planned = changes?.get() ?? noChanges;
    if (shown?.planned === planned) return shown.changes;
    const comparisons = planned.comparisons.map((comparison) => reportSyntaxErrors(comparison, unsavedFiles.has));
    const isSame = comparisons.every((comparison, index) => comparison === planned.comparisons[index]);
    shown = { planned, changes: isSame ? planned : { ...planned, comparisons } };
    return shown.changes;
  }

  function getSnapshot(): PlanSnapshot {
    const current = { changes: getChanges(), check: check.get() };
    if (current.changes !== latest.changes || current.check !== latest.check)
      latest = { ...current, version: latest.version + 1 };
    return latest;
  }

  /** Plans a unit of the commit again, with details. */
  async function addDetails(
    snapshot: PlanSnapshot,
    plan: Plan,
    options: PlanOptions,
    key: string,
    followsCluster: boolean,
  ): Promise<readonly Plan[]> {
    const { id } = plan.unit;
    const isChanged = isOfChanges(snapshot, id);
    const isKept = isChanged || (!followsCluster && isCheckCurrent(snapshot, plan));
    const kept = getOrCompute(detailsByPlan, findCommitPlan(snapshot, id) ?? plan, () => new Map<string, Plan>());
    const detailed =
      (isKept ? kept.get(key) : undefined) ?? (await (isChanged ? changes : check)?.planUnit(id, options));
    if (kept.size >= maxKeptDetailsPerUnit) kept.clear();
    if (detailed !== undefined && isKept && getSnapshot().version === snapshot.version) kept.set(key, detailed);
    return detailed === undefined ? [] : [detailed];
  }

  /**
   * Plans a unit again if its plan comes from Check Workspace, whose result may be old. The objects that get details
   * are then selected from the unit's current objects.
   */
  async function replanIfChecked(snapshot: PlanSnapshot, plan: Plan): Promise<Plan> {
    return isOfChanges(snapshot, plan.unit.id) ? plan : ((await check.planUnit(plan.unit.id, {})) ?? plan);
  }

  async function planShownUnits(
    snapshot: PlanSnapshot,
    request: DetailsRequest,
    filePlans: readonly Plan[],
  ): Promise<readonly Plan[]> {
    const { target, file, selectObjectIds, details, followsCluster = false } = request;
    const targetPlans = selectTargetPlans(snapshot, target, file, filePlans);
    const ownPlans = targetPlans.filter((plan) => filePlans.includes(plan));
    const commitPlans: Plan[] = [];
    for (const plan of targetPlans)
      if (!ownPlans.includes(plan))
        commitPlans.push(target.object === undefined ? await replanIfChecked(snapshot, plan) : plan);
    const objectIds = new Set(selectObjectIds([...commitPlans, ...ownPlans]));
    const options: PlanOptions = {
      ...details,
      states: true,
      snapshots: true,
      detailsFor: ({ object }) => objectIds.has(getViewObjectId(object)),
    };
    const key = JSON.stringify([details, ...objectIds]);
    const detailedPlans = (
      await Promise.all(commitPlans.map((plan) => addDetails(snapshot, plan, options, key, followsCluster)))
    ).flat();
    const detailedFilePlans = ownPlans.length === 0 ? [] : await session.getPlans(target.uri, options);
    return [
      ...(target.unit === undefined ? selectFilePlans(detailedPlans, file) : detailedPlans),
      ...detailedFilePlans.filter(({ unit }) => ownPlans.some((ownPlan) => ownPlan.unit.id === unit.id)),
    ];
  }

  function selectUnsavedInputs(file: string, { shownPlans, ownPlans, enclosingPlan }: VerdictPlans): readonly string[] {
    const files = unsavedFiles.list();
    if (files.every((other) => other === file)) return files;
    const inputs = listInputFiles(getSnapshot(), shownPlans.concat(ownPlans, enclosingPlan ?? []));
    return files.filter((other) => other === file || inputs.has(other));
  }

  return {
    check,
    unsavedFiles,
    getSnapshot,
    readText,
    onChange: (listener) => void listeners.push(listener),
    async readFile(uri, file) {
      const needsOwnPlans = !getSnapshot().changes.isOutdated && isKnownToCommit(getSnapshot(), file);
      const ownPlans = needsOwnPlans ? await session.getPlans(uri, { objectFindings: false }) : [];
      const snapshot = getSnapshot();
      return { ...findShownPlans(snapshot, file, ownPlans), snapshot };
    },
    async findSyntaxObstacle(uri, file) {
      const error = await session.getSyntaxError(uri);
      if (error === undefined) return undefined;
      if (!unsavedFiles.has(file)) return error.isReportedByBuild ? undefined : { kind: "syntax", ...error };
      // A document that is being written lacks its kind or name for a while.
      if (error.parses) return undefined;
      // The background plan of the user's Git changes waits for a pause in typing. If there is no such plan, nothing
      // waits, so keep showing the last result while the file is half typed. Report the syntax error only if the last
      // result is "not checked".
      const keepsLastAnswer =
        getSnapshot().changes.comparisons.length === 0 &&
        getVerdict(await session.getPlans(uri, { objectFindings: false })).outcome !== "notChecked";
      return keepsLastAnswer ? undefined : { kind: "halfTyped", reason: error.reason };
    },
    findPlanObstacle: async (uri, shownPlans) =>
      findPlanObstacle(await session.getPlans(uri, { objectFindings: false }), shownPlans),
    async listUnsavedInputs(uri, file, { plans: shownPlans }) {
      if (unsavedFiles.list().every((other) => other === file)) return unsavedFiles.list();
      const ownPlans = await session.getPlans(uri, { objectFindings: false });
      const enclosingPlan = await session.getEnclosingPlan(uri);
      return selectUnsavedInputs(file, { shownPlans, ownPlans, enclosingPlan });
    },
    selectUnsavedInputs,
    async readChanges(openFiles) {
      const failingPlans: Plan[] = [];
      for (const { uri, file } of openFiles) {
        if (getSnapshot().changes.isOutdated || !isKnownToCommit(getSnapshot(), file)) continue;
        const outlines = await session.getPlans(uri, { objectFindings: false });
        if (outlines.some((plan) => addsFailureToChanges(getSnapshot(), plan)))
          failingPlans.push(...(await session.getPlans(uri, {})));
      }
      return addOwnFailures(getSnapshot(), failingPlans);
    },
    async listUnitResults(uris) {
      await check.refresh();
      const plans: PlanWithOrigin[] = [];
      for (const uri of new Set(uris)) plans.push(...(await session.getPlans(uri, {})).map((plan) => ({ plan, uri })));
      return listUnitResults(getSnapshot(), plans);
    },
    async planTarget(request) {
      for (let attempt = 1; ; attempt++) {
        if (getSnapshot().changes.isOutdated) await changes?.whenCurrent(request.isUrgent);
        const filePlans = await session.getPlans(request.target.uri, { objectFindings: false });
        const snapshot = getSnapshot();
        const plans = await planShownUnits(snapshot, request, filePlans);
        const isCurrent = !snapshot.changes.isOutdated && getSnapshot().changes === snapshot.changes;
        if (isCurrent || attempt === maxDetailAttempts) return plans;
      }
    },
  };
}

/**
 * Selects the plans to show in a preview. They come either from `filePlans`, which were made for the open file alone,
 * or from the plans of the whole commit.
 */
function selectTargetPlans(
  snapshot: PlanSnapshot,
  target: PreviewTarget,
  file: string,
  filePlans: readonly Plan[],
): readonly Plan[] {
  if (target.unit === undefined) {
    const { source, plans } = findShownPlans(snapshot, file, filePlans);
    return source === "commit" ? plans : filePlans;
  }
  const commitPlan = findCommitPlan(snapshot, target.unit);
  if (commitPlan === undefined) return filePlans.filter(({ unit }) => unit.id === target.unit);
  // If the object was not checked against the cluster but differs from the base revision, use the commit's plan. The
  // open file's plan does not know the base revision, so it has no diff to show.
  if (
    commitPlan.objects.some(
      ({ object, differsFromBase }) => differsFromBase && getViewObjectId(object) === target.object,
    )
  )
    return [commitPlan];
  const ownPlans = filePlans.filter((plan) => findCoveringPlan([commitPlan], plan) !== undefined);
  const doOwnPlansStand = ownPlans.every((plan) => chooseUnitPlan(snapshot, plan) === plan);
  return doOwnPlansStand && containsTargetObjects(ownPlans, target, commitPlan) ? ownPlans : [commitPlan];
}

/** Whether an open file's plans contain every object that the target asks for, with no live read pending. */
function containsTargetObjects(plans: readonly Plan[], { object }: PreviewTarget, { unit: { source } }: Plan): boolean {
  const isPartOfUnit = plans.some(({ isPartial }) => isPartial) || (source.kind === "files" && source.files.length > 1);
  if (object === undefined && isPartOfUnit) return false;
  const targetObjects = plans
    .flatMap(({ objects }) => objects)
    .filter((plannedObject) => object === undefined || getViewObjectId(plannedObject.object) === object);
  return targetObjects.length > 0 && targetObjects.every(({ live }) => live?.state !== "pending");
}
