/** Stores the plans that the editor's views display: those of open files, and those of the last Check Workspace run. */

import { setImmediate } from "node:timers/promises";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { PreviewTarget } from "../../../shared/protocol/preview.ts";
import { createPredictionCache } from "../../commit/planner/predictionCache.ts";
import { getErrorCode, readTextFile } from "../../io/files/regularFile.ts";
import { createFilesUnit } from "../../repository/deployers/applyUnit.ts";
import { assemblePlan } from "../../unit/plan/fragment.ts";
import { getViewObjectId } from "../../unit/plan/viewIds.ts";
import type { InputFileText, OwnershipService, Plan, PlanOptions, PredictionCache } from "../../unit/types/plan.ts";
import type { Session } from "../session/model.ts";
import { agreeOnObjects, listChangePlans, selectFilePlans } from "../views/changes/filePlans.ts";
import {
  mergeWorkspaceAndOpenFilePlans,
  type PlanWithOrigin,
  planIncludesManifestFile,
  type UnitWithPlans,
  withChangePlans,
} from "../views/unitResults.ts";
import { toFilePath } from "./editorSettings.ts";
import type { LspHandlerContext } from "./feature.ts";

export interface PlanStore {
  /**
   * Plans the units of these files, replacing the results of the last workspace check. Each plan is available as soon as it is computed.
   */
  planAndStoreFiles(files: readonly string[], options: PlanOptions): Promise<readonly Plan[]>;
  /** Plans the units of these files without keeping the results. */
  planFiles(files: readonly string[], options: PlanOptions): AsyncIterable<Plan>;
  /** Lists the results for the units of the last workspace check and for the units of these open files. */
  listUnitResults(uris: readonly string[]): Promise<readonly UnitWithPlans[]>;
  /**
   * Computes fresh plans for a target. `chooseOptions` receives plans without details and returns the options for the details that are
   * needed.
   */
  planTarget(target: PreviewTarget, chooseOptions: (plansWithoutDetails: readonly Plan[]) => PlanOptions): Promise<readonly Plan[]>;
  /** Like `plan`, for one object, without rendering a closed unit again each time the tree is refreshed. */
  planTargetCached(target: PreviewTarget, options: PlanOptions): Promise<readonly Plan[]>;
  /**
   * Marks the checked units that read these files as outdated, so that they are planned again before they are next listed. Returns whether
   * any unit is outdated.
   */
  invalidate(files: readonly string[]): boolean;
  findOpenDocument(file: string): TextDocument | undefined;
  /** Reads a file's text from the editor if it is open, otherwise from disk. */
  readText(file: string): Promise<string>;
}

/** The last Check Workspace run. */
interface WorkspaceCheck {
  files: readonly string[];
  cache: PredictionCache;
  plansByUnit: Map<string, Plan>;
  isOutdated: boolean;
}

type Reuse = Parameters<OwnershipService["analyze"]>[2];

function createCheck(files: readonly string[]): WorkspaceCheck {
  return { files, cache: createPredictionCache(), plansByUnit: new Map(), isOutdated: false };
}

const maxFileBytes = 64 * 1024 * 1024;

export function createPlanStore(session: Session, { documents, subscribeToLiveChanges }: LspHandlerContext): PlanStore {
  let check = createCheck([]);
  const detailedPlanCache = new WeakMap<Plan, Map<string | undefined, readonly Plan[]>>();
  let pendingRefresh: Promise<unknown> = Promise.resolve();

  const mapOpenDocumentsByPath = (): ReadonlyMap<string, TextDocument> =>
    new Map([...documents].map(([uri, document]) => [toFilePath(uri) ?? uri, document]));
  const readText = async (file: string, openDocuments = mapOpenDocumentsByPath()): Promise<string> =>
    openDocuments.get(file)?.getText() ?? (await readTextFile(file, maxFileBytes));

  /** Plans the units of these files. An existing file that cannot be read yields a plan that reports it as not checked. */
  async function* planFiles(files: readonly string[], options: PlanOptions, reuse?: Reuse): AsyncIterable<Plan> {
    const [openDocuments, inputs] = [mapOpenDocumentsByPath(), [] as InputFileText[]];
    for (const file of files) {
      if (options.signal?.aborted) return;
      try {
        inputs.push({ name: file, path: file, text: await readText(file, openDocuments) });
      } catch (error) {
        const unit = createFilesUnit([file], file);
        const reason = `${file} cannot be read (${getErrorCode(error)})`;
        if (getErrorCode(error) !== "ENOENT" && (reuse?.onlyUnitId ?? unit.id) === unit.id)
          yield assemblePlan(unit, [{ gaps: [{ cause: "invalid-input", reason, ...unit.declaredAt }] }]);
      }
    }
    if (inputs.length === 0) return;
    const service = session.createService();
    try {
      for await (const plan of service.analyze(await service.findUnits(inputs, { whole: true }), options, reuse)) {
        yield service.applyScope(plan);
        // Yield to the event loop, so that cancellation and the editor's other requests are handled.
        await setImmediate();
      }
    } finally {
      service.dispose();
    }
  }

  /** Plans one unit of the last check with details, as part of the same commit. */
  async function replan({ unit }: Plan, options: PlanOptions): Promise<readonly Plan[]> {
    for await (const plan of planFiles(check.files, options, { cache: check.cache, onlyUnitId: unit.id })) return [plan];
    return [];
  }

  /** Runs the whole commit again, since an edit of one unit can change what happens to others. Only outdated units are rendered. */
  async function refreshCheck(): Promise<void> {
    const refreshed = check;
    if (!refreshed.isOutdated) return;
    refreshed.isOutdated = false;
    const plansByUnit = new Map<string, Plan>();
    for await (const plan of planFiles(refreshed.files, {}, { cache: refreshed.cache })) plansByUnit.set(plan.unit.id, plan);
    refreshed.plansByUnit = plansByUnit;
  }

  async function planOpenFile({ uri, unit, object }: PreviewTarget, options: PlanOptions): Promise<readonly Plan[]> {
    subscribeToLiveChanges(uri);
    const checkedPlan = object === undefined ? undefined : check.plansByUnit.get(unit ?? "");
    const plans = await session.getPlans(uri, options);
    return plans.filter(
      (plan) => unit === undefined || plan.unit.id === unit || (checkedPlan !== undefined && planIncludesManifestFile(checkedPlan, plan)),
    );
  }

  /** Plans the target as part of the user's changes; undefined if those do not affect it, or if its open file has the same answer. */
  async function planInChanges(target: PreviewTarget, ownPlans: readonly Plan[], chooseOptions: (plans: readonly Plan[]) => PlanOptions) {
    const { changes } = session;
    const allPlans = changes === undefined ? [] : listChangePlans(await changes.whenCurrent());
    const file = toFilePath(target.uri) ?? "";
    const plans = target.unit === undefined ? selectFilePlans(allPlans, file) : allPlans.filter(({ unit }) => unit.id === target.unit);
    const isKnown = (plan: Plan): boolean =>
      ownPlans.some((own) => agreeOnObjects(own, plan)) && containsTargetObjects(ownPlans, target, plan);
    if (plans.every(isKnown)) return undefined;
    const options = chooseOptions(plans);
    return (await Promise.all(plans.map(({ unit }) => changes?.planUnit(unit.id, options)))).filter((plan) => plan !== undefined);
  }

  return {
    planFiles,
    readText,
    findOpenDocument: (file) => mapOpenDocumentsByPath().get(file),
    async planAndStoreFiles(files, options) {
      const started = createCheck(files);
      check = started;
      for await (const plan of planFiles(files, options, { cache: started.cache })) started.plansByUnit.set(plan.unit.id, plan);
      const plans = [...started.plansByUnit.values()];
      if (options.signal?.aborted) {
        // A refresh must neither finish the cancelled check, nor reuse a prediction that was cut short.
        const plannedFiles = new Set(plans.flatMap(({ texts }) => texts.files));
        started.files = files.filter((file) => plannedFiles.has(file));
        started.cache = createPredictionCache();
      }
      return plans;
    },
    async listUnitResults(uris) {
      pendingRefresh = pendingRefresh.then(refreshCheck, refreshCheck);
      await pendingRefresh;
      const plans: PlanWithOrigin[] = [];
      for (const uri of new Set(uris)) plans.push(...(await planOpenFile({ uri }, {})).map((plan) => ({ plan, uri })));
      const openDocuments = [...mapOpenDocumentsByPath()];
      const isCurrent = ({ texts }: Plan): boolean =>
        openDocuments.every(([file, document]) => !texts.files.includes(file) || texts.isCurrent(file, document.getText()));
      const results = mergeWorkspaceAndOpenFilePlans([...check.plansByUnit.values()], plans, isCurrent);
      return session.changes === undefined ? results : withChangePlans(results, listChangePlans(session.changes.get()));
    },
    async planTarget(target, chooseOptions) {
      const plansWithoutDetails = await planOpenFile(target, {});
      const changePlans = await planInChanges(target, plansWithoutDetails, chooseOptions);
      if (changePlans !== undefined) return changePlans;
      const checkedPlan = check.plansByUnit.get(target.unit ?? "");
      if (checkedPlan === undefined || containsTargetObjects(plansWithoutDetails, target, checkedPlan))
        return planOpenFile(target, chooseOptions(plansWithoutDetails));
      return replan(checkedPlan, chooseOptions(target.object === undefined ? await replan(checkedPlan, {}) : [checkedPlan]));
    },
    async planTargetCached(target, options) {
      const openFilePlans = await planOpenFile(target, options);
      const checkedPlan = check.plansByUnit.get(target.unit ?? "");
      if (checkedPlan === undefined || containsTargetObjects(openFilePlans, target, checkedPlan)) return openFilePlans;
      const plans = detailedPlanCache.get(checkedPlan)?.get(target.object) ?? (await replan(checkedPlan, options));
      detailedPlanCache.set(checkedPlan, (detailedPlanCache.get(checkedPlan) ?? new Map()).set(target.object, plans));
      return plans;
    },
    invalidate(files) {
      const isRead = ({ texts }: Plan): boolean => texts.files.some((file) => files.includes(file));
      if (check.cache.invalidate(files) || [...check.plansByUnit.values()].some(isRead)) check.isOutdated = true;
      return check.isOutdated;
    },
  };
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
