/** Stores the plans that the editor's views display: those of open files, and those of the last Check Workspace run. */
import { setImmediate } from "node:timers/promises";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { PreviewTarget } from "../../shared/protocol/preview.ts";
import { type ApplyUnit, createFilesUnit } from "../deployers/applyUnit.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import { decodeText } from "../files/textEncoding.ts";
import type { InputFileText, Plan, PlanOptions } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { assemblePlan } from "../plan/fragment.ts";
import { getViewObjectId } from "../views/identity.ts";
import { mergeWorkspaceAndOpenFilePlans, type PlanWithOrigin, planIncludesManifestFile, type UnitWithPlans } from "../views/unitResults.ts";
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

const maxFileBytes = 64 * 1024 * 1024;

export function createPlanStore(session: Session, { documents, subscribeToLiveChanges }: LspHandlerContext): PlanStore {
  let workspacePlansByUnit = new Map<string, Plan>();
  const outdatedUnitIds = new Set<string>();
  const detailedPlanCache = new WeakMap<Plan, Map<string | undefined, readonly Plan[]>>();
  let pendingRefresh: Promise<unknown> = Promise.resolve();

  const mapOpenDocumentsByPath = (): ReadonlyMap<string, TextDocument> =>
    new Map([...documents].map(([uri, document]) => [toFilePath(uri) ?? uri, document]));
  const readText = async (file: string, openDocuments = mapOpenDocumentsByPath()): Promise<string> =>
    openDocuments.get(file)?.getText() ?? decodeText(await readRegularFile(file, maxFileBytes));

  /** Plans the units of these files. An existing file that cannot be read yields a plan that reports it as not checked. */
  async function* analyzeFiles(files: readonly string[], onlyUnit: ApplyUnit | undefined, options: PlanOptions): AsyncIterable<Plan> {
    const [openDocuments, inputs] = [mapOpenDocumentsByPath(), [] as InputFileText[]];
    for (const file of files) {
      if (options.signal?.aborted) return;
      try {
        inputs.push({ name: file, path: file, text: await readText(file, openDocuments) });
      } catch (error) {
        const unit = onlyUnit ?? createFilesUnit([file], file);
        const reason = `${file} cannot be read (${getErrorCode(error)})`;
        if (getErrorCode(error) !== "ENOENT")
          yield assemblePlan(unit, [{ gaps: [{ cause: "invalid-input", reason, ...unit.declaredAt }] }]);
      }
    }
    const service = session.createService();
    try {
      const units = await service.findUnits(inputs, { only: onlyUnit, whole: true });
      for await (const plan of service.analyze(units, options)) yield service.applyScope(plan);
    } finally {
      service.dispose();
    }
  }

  async function* planFiles(files: readonly string[], options: PlanOptions): AsyncIterable<Plan> {
    for await (const plan of files.length === 0 ? [] : analyzeFiles(files, undefined, options)) {
      yield plan;
      // Yield to the event loop, so that cancellation and the editor's other requests are handled.
      await setImmediate();
    }
  }

  async function replan({ unit, texts }: Plan, options: PlanOptions): Promise<readonly Plan[]> {
    const openDocuments = mapOpenDocumentsByPath();
    const files = unit.source.kind === "files" ? unit.source.files : texts.files.filter((file) => openDocuments.has(file));
    // Only the first plan is this unit's; later ones belong to the units that it declares.
    for await (const plan of analyzeFiles(files, unit, options)) return [plan];
    return [];
  }

  async function replanOutdatedUnits(): Promise<void> {
    const plansByUnit = workspacePlansByUnit;
    for (const unitId of outdatedUnitIds) {
      outdatedUnitIds.delete(unitId);
      const oldPlan = plansByUnit.get(unitId);
      for (const plan of oldPlan === undefined ? [] : await replan(oldPlan, {})) plansByUnit.set(unitId, plan);
    }
  }

  async function planOpenFile({ uri, unit, object }: PreviewTarget, options: PlanOptions): Promise<readonly Plan[]> {
    subscribeToLiveChanges(uri);
    const checkedPlan = object === undefined ? undefined : workspacePlansByUnit.get(unit ?? "");
    const plans = await session.getPlans(uri, options);
    return plans.filter(
      (plan) => unit === undefined || plan.unit.id === unit || (checkedPlan !== undefined && planIncludesManifestFile(checkedPlan, plan)),
    );
  }

  return {
    planFiles,
    readText,
    findOpenDocument: (file) => mapOpenDocumentsByPath().get(file),
    async planAndStoreFiles(files, options) {
      const plansByUnit = new Map<string, Plan>();
      workspacePlansByUnit = plansByUnit;
      for await (const plan of planFiles(files, options)) plansByUnit.set(plan.unit.id, plan);
      return [...plansByUnit.values()];
    },
    async listUnitResults(uris) {
      pendingRefresh = pendingRefresh.then(replanOutdatedUnits, replanOutdatedUnits);
      await pendingRefresh;
      const plans: PlanWithOrigin[] = [];
      for (const uri of new Set(uris)) plans.push(...(await planOpenFile({ uri }, {})).map((plan) => ({ plan, uri })));
      const openDocuments = [...mapOpenDocumentsByPath()];
      const isCurrent = ({ texts }: Plan): boolean =>
        openDocuments.every(([file, document]) => !texts.files.includes(file) || texts.isCurrent(file, document.getText()));
      return mergeWorkspaceAndOpenFilePlans([...workspacePlansByUnit.values()], plans, isCurrent);
    },
    async planTarget(target, chooseOptions) {
      const plansWithoutDetails = await planOpenFile(target, {});
      const checkedPlan = workspacePlansByUnit.get(target.unit ?? "");
      if (checkedPlan === undefined || containsTargetObjects(plansWithoutDetails, target, checkedPlan))
        return planOpenFile(target, chooseOptions(plansWithoutDetails));
      return replan(checkedPlan, chooseOptions(target.object === undefined ? await replan(checkedPlan, {}) : [checkedPlan]));
    },
    async planTargetCached(target, options) {
      const openFilePlans = await planOpenFile(target, options);
      const checkedPlan = workspacePlansByUnit.get(target.unit ?? "");
      if (checkedPlan === undefined || containsTargetObjects(openFilePlans, target, checkedPlan)) return openFilePlans;
      const plans = detailedPlanCache.get(checkedPlan)?.get(target.object) ?? (await replan(checkedPlan, options));
      detailedPlanCache.set(checkedPlan, (detailedPlanCache.get(checkedPlan) ?? new Map()).set(target.object, plans));
      return plans;
    },
    invalidate(files) {
      const changedFiles = new Set(files);
      for (const [id, { texts }] of workspacePlansByUnit) if (texts.files.some((file) => changedFiles.has(file))) outdatedUnitIds.add(id);
      return outdatedUnitIds.size > 0;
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
