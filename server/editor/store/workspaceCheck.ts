/** Runs Check Workspace, and runs it again when its files change. */

import { assemblePlan } from "../../applyPlan/plan/public.ts";
import type {
  InputFileText,
  OwnershipService,
  Plan,
  PlanOptions,
  PredictionCache,
} from "../../applyPlan/types/public.ts";
import { createFilesUnit } from "../../desiredState/deployers/public.ts";
import { getErrorCode, isMissingPathError } from "../../io/files/public.ts";
import { createPredictionCache } from "../../repositoryPlan/planner/public.ts";
import { analyzeInSlices } from "../background/yielding.ts";
import type { CheckResult } from "./model.ts";
import { listPlansOfFile } from "./shownPlans.ts";

export interface WorkspaceCheck {
  get(): CheckResult;
  /**
   * Plans the units of these files, and replaces the result of the last check. Each plan is added to the result as soon
   * as it is ready.
   */
  run(files: readonly string[], options: PlanOptions): Promise<readonly Plan[]>;
  /**
   * Repeats the check if it is outdated. All units are planned again, since an edit of one unit can change what happens
   * to others, but only the outdated units are rendered again.
   */
  refresh(): Promise<void>;
  /** Plans one unit of the check with details, as part of the same commit. */
  planUnit(unitId: string, options: PlanOptions): Promise<Plan | undefined>;
  /** Plans the units of these files without keeping the results. */
  planFiles(files: readonly string[], options: PlanOptions): AsyncIterable<Plan>;
  onOpen(file: string, text: string): void;
  onEdit(file: string): void;
  onClose(file: string): void;
  onDiskChange(files: readonly string[]): void;
  /** Outdates a result that rests on answers of a cluster, unless it has met an outage itself. */
  onOutage(): void;
  /** Call when all predictions are invalid, such as after a switch to another cluster. */
  invalidate(): void;
}

interface CheckSources {
  createService(): OwnershipService;
  /** Reads a file's text from the editor if it is open, otherwise from disk. */
  readText(file: string): Promise<string>;
  /** Called when the result has become outdated, or current again. */
  onChange(): void;
}

type Reuse = Parameters<OwnershipService["analyze"]>[2];

/** How long a result counts as current, as a live object does. */
const maxCurrentAgeMs = 30_000;

const emptyResult: CheckResult = { plans: [], editedFiles: new Set(), isOutdated: false };

export function createWorkspaceCheck({ createService, readText, onChange }: CheckSources): WorkspaceCheck {
  let inputs: { readonly files: readonly string[]; cache: PredictionCache } = {
    files: [],
    cache: createPredictionCache(),
  };
  let result = emptyResult;
  let pendingRefresh: Promise<unknown> = Promise.resolve();
  /** Counts the changes that have outdated the result, so that a change that arrives during a refresh is not missed. */
  let changeCount = 0;
  /** The open files whose text may differ from the disk. */
  const unsavedFiles = new Set<string>();

  let agingTimer: ReturnType<typeof setTimeout> | undefined;

  /** Call when all live objects have been read anew. */
  function restartAging(): void {
    clearTimeout(agingTimer);
    result = { ...result, isOld: false };
    if (inputs.files.length === 0) return;
    agingTimer = setTimeout(() => {
      result = { ...result, isOld: true };
      onChange();
    }, maxCurrentAgeMs).unref();
  }

  /** An existing file that cannot be read yields a plan that reports it as not checked. */
  async function* planFiles(files: readonly string[], options: PlanOptions, reuse?: Reuse): AsyncIterable<Plan> {
    const texts: InputFileText[] = [];
    for (const file of files) {
      if (options.signal?.aborted) return;
      try {
        texts.push({ name: file, path: file, text: await readText(file) });
      } catch (error) {
        const unit = createFilesUnit([file], file);
        const reason = `${file} cannot be read (${getErrorCode(error)})`;
        if (!isMissingPathError(error) && (reuse?.onlyUnitId ?? unit.id) === unit.id)
          yield assemblePlan(unit, [{ gaps: [{ cause: "invalid-input", reason, ...unit.declaredAt }] }]);
      }
    }
    if (texts.length === 0) return;
    const service = createService();
    try {
      yield* analyzeInSlices(service, await service.findUnits(texts, { whole: true }), options, reuse);
    } finally {
      service.dispose();
    }
  }

  async function run(files: readonly string[], options: PlanOptions): Promise<readonly Plan[]> {
    const started = { files, cache: createPredictionCache() };
    const plans: Plan[] = [];
    inputs = started;
    clearTimeout(agingTimer);
    result = emptyResult;
    let problem: string | undefined = failureReason;
    try {
      for await (const plan of planFiles(files, options, { cache: started.cache })) {
        plans.push(plan);
        if (inputs === started) result = { ...result, plans: [...plans] };
      }
      problem = options.signal?.aborted ? "the check was cancelled" : undefined;
      return plans;
    } finally {
      if (inputs === started && problem !== undefined) {
        // The check ended early. A refresh must not plan the remaining files, nor reuse a prediction that was cut
        // short.
        const plannedFiles = new Set(plans.flatMap(({ texts }) => texts.files));
        inputs = { files: files.filter((file) => plannedFiles.has(file)), cache: createPredictionCache() };
        result = { ...result, problem };
      }
      if (inputs === started) restartAging();
      onChange();
    }
  }

  async function runAgain(): Promise<void> {
    if (!result.isOutdated) return;
    const refreshed = inputs;
    const countAtStart = changeCount;
    refreshed.cache.invalidate([...result.editedFiles]);
    result = { ...result, editedFiles: new Set() };
    let outcome: Pick<CheckResult, "plans" | "problem"> = { plans: [], problem: failureReason };
    try {
      const plans: Plan[] = [];
      for await (const plan of planFiles(refreshed.files, {}, { cache: refreshed.cache })) plans.push(plan);
      outcome = { plans };
    } finally {
      if (inputs === refreshed) result = { ...result, ...outcome, isOutdated: changeCount !== countAtStart };
      onChange();
    }
  }

  function onEdit(file: string): void {
    unsavedFiles.add(file);
    if (inputs.files.length > 0 && !result.editedFiles.has(file))
      result = { ...result, editedFiles: new Set([...result.editedFiles, file]) };
  }

  function onDiskChange(files: readonly string[]): void {
    if (inputs.cache.invalidate(files) || files.some((file) => listPlansOfFile(result.plans, file).length > 0))
      markOutdated();
  }

  function markOutdated(): void {
    changeCount++;
    result = { ...result, isOutdated: true };
    onChange();
  }

  function invalidate(): void {
    if (inputs.files.length === 0) return;
    inputs.cache = createPredictionCache();
    restartAging();
    markOutdated();
  }

  return {
    run,
    planFiles,
    onEdit,
    onDiskChange,
    get: () => result,
    invalidate,
    onOutage() {
      // A repeated check whose own read hangs must not start yet another one.
      const hasMetOutage = result.plans.some(({ objects }) =>
        objects.some(({ notChecked }) => notChecked?.cause === "unreachable"),
      );
      if (!result.isOutdated && !hasMetOutage) invalidate();
    },
    async refresh() {
      pendingRefresh = pendingRefresh.then(runAgain, runAgain);
      await pendingRefresh;
    },
    async planUnit(onlyUnitId, options) {
      for await (const plan of planFiles(inputs.files, options, { cache: inputs.cache, onlyUnitId })) return plan;
      return undefined;
    },
    onOpen(file, text) {
      const hasOtherText = ({ texts }: Plan): boolean => texts.files.includes(file) && !texts.isCurrent(file, text);
      if (listPlansOfFile(result.plans, file).some(hasOtherText)) onEdit(file);
    },
    onClose(file) {
      if (unsavedFiles.delete(file)) onDiskChange([file]);
    },
  };
}

const failureReason = 'an internal error occurred. Run "Field Ownership: Show Log" for details';
