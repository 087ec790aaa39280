/**
 * Adds what only the base can tell about an affected unit: which values lost their effect, and which gaps and findings
 * were there before the change.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { createUnitFinding } from "../../applyPlan/builds/public.ts";
import {
  findOldErrors,
  isForOtherCluster,
  listFindings,
  markPreexisting,
  mayBePreexisting,
  noteOldErrors,
  runUnit,
  toPlan,
  willUnitFail,
} from "../../applyPlan/plan/public.ts";
import type { OwnershipService, Plan, PlanOptions, PredictedUnit, UnitFinding } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  describeController,
  getRepositoryRelativeName,
  getToolProfile,
} from "../../desiredState/deployers/public.ts";
import { projectConfigName, toWorkingTreePath } from "../../io/files/public.ts";
import { withNote } from "../ordering/model.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import { planSelectedUnit } from "../planner/planSelection.ts";
import { getOrAddSelection, type UnitTree } from "../selection/unitTree.ts";
import { settleAdoptedObjects } from "../simulation/adoptedObjects.ts";
import { type DoubtContext, settleObjectFailures, settleUnitFailures } from "../simulation/doubtfulFailures.ts";
import { settleFinishedJobs } from "../simulation/finishedJobs.ts";
import type { FindClusterView } from "../simulation/simulateBase.ts";
import { withSimulatedCluster } from "../simulation/simulatedCluster.ts";
import { doubtUnchangedObjects, settleUnchangedUnknowns } from "../simulation/unchangedUnknowns.ts";
import { planUndeployedChanges } from "../simulation/undeployedChanges.ts";
import { accountForFiles } from "./accountForFiles.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { checkApiVersions } from "./apiVersions.ts";
import type { Sides } from "./changedInputs.ts";
import { noteNewExemptions } from "./dataKinds.ts";
import { listInputChanges } from "./inputChanges.ts";
import type { ObjectDifference, ObjectVersions } from "./objectVersions.ts";
import { type BaseDeletions, createBaseDeletions } from "./planBaseDeletions.ts";
import { type EditContext, planEdits } from "./planEdits.ts";
import { hasUnreadValues, haveOtherUnreadValues } from "./releaseValues.ts";
import { withUnresolvedChange } from "./unresolvedInputs.ts";
import { markUntouchedGaps } from "./untouchedGaps.ts";
import { findUnusedValues } from "./unusedValues.ts";

export interface BaseComparison extends Pick<OwnershipService, "planFormerUnit" | "listEditedObjects"> {
  /** See `PlanOptions.formerKeys`. A simulated cluster needs none, since all its records can be read. */
  listFormerKeys(unit: ApplyUnit): Promise<PlanOptions["formerKeys"]>;
  /** Completes the prediction of a unit, before it is run. */
  refine(unit: ApplyUnit, prediction: PredictedUnit): Promise<PredictedUnit>;
  readonly deletions: BaseDeletions;
  /** Whether the change affects a unit through the files that it reads, and not through its declaration or settings. */
  hasChangedInputs(unit: ApplyUnit): boolean;
  /** Holds the plan against both renderings, and sets `inputChanges` and `isPreexisting`. `hasStates` is `PlanOptions.states`. */
  completePlan(plan: Plan, hasStates: boolean): Promise<Plan>;
  accountForFiles: OwnershipService["accountForFiles"];
}

/**
 * `findClusterView` is set if the cluster is simulated from the base. A real cluster may differ from the base, so with
 * one, no gap or finding is marked as preexisting.
 */
export function createBaseComparison(
  sides: Sides,
  changes: UnitChanges,
  findClusterView: FindClusterView | undefined,
): BaseComparison {
  const { head, base, revision } = sides;
  const { affectedIds, findFormerUnit, records, uses } = changes;
  const changedFiles = new Set(revision.changedFiles);
  const valueFindingsById = new Map<string, Promise<readonly UnitFinding[]>>();
  const renderFormer = (unit: ApplyUnit) => {
    const former = findFormerUnit(unit);
    return former && former.source.kind !== "files" ? base.render(former, { trace: "objects" }) : undefined;
  };

  async function checkValues(unit: ApplyUnit): Promise<readonly UnitFinding[]> {
    const rendered = await head.render(unit, { trace: "objects" });
    const drafts = rendered.rendering.probeValues ? await findUnusedValues(rendered, await renderFormer(unit)) : [];
    return drafts.flatMap(
      (draft) =>
        createUnitFinding(draft, head.getRuleConfig(draft.file), rendered.rendering.files.get(draft.file)) ?? [],
    );
  }

  const usesChangedCiphertext = ({ id }: ApplyUnit): boolean =>
    revision.changedFiles.some(
      (file) =>
        head.inputTexts.get(file)?.includes("ENC[") && head.catalog.findUnitsUsing(file).some((user) => user.id === id),
    );

  async function settleUnknowns(unit: ApplyUnit, prediction: PredictedUnit): Promise<PredictedUnit> {
    const unresolvedChange = changes.findUnresolvedChange(unit);
    if (unresolvedChange !== undefined) return withUnresolvedChange(prediction, unresolvedChange);
    // The chart may read a changed file without its build showing that read. The values that cannot be predicted may
    // then have changed too, so do not mark them as unchanged.
    if (unit.source.kind === "chart" && records.hasUnprovenChanges(unit)) return prediction;
    const plan =
      prediction.gaps.length === 0 ? prediction : markUntouchedGaps(prediction, sides, findClusterView?.(unit).own);
    const own = findClusterView?.(unit).own;
    // `own.note` is set if the base did not build, and the simulated cluster has an earlier commit instead.
    if (own?.outcome !== "built" || own.note !== undefined) return plan;
    const hasUnknowns =
      plan.gaps.some(({ cause }) => cause === "encrypted") ||
      plan.objects.some(({ action }) => action === "notChecked");
    if (unit.source.kind === "files") return hasUnknowns ? settleUnchangedUnknowns(plan, revision, undefined) : plan;
    if (!hasUnknowns && unit.source.kind !== "chart") return plan;
    const [before, after] = await Promise.all([renderFormer(unit), head.render(unit, { trace: "objects" })]);
    if (before === undefined) return plan;
    const hasUnreadChange =
      hasUnreadValues(after) &&
      (changes.hasChangedValueSource(unit) || haveOtherUnreadValues(before, after) || usesChangedCiphertext(unit));
    if (hasUnreadChange) return doubtUnchangedObjects(plan, after);
    return hasUnknowns ? settleUnchangedUnknowns(plan, revision, { before, after }) : plan;
  }

  /**
   * Lists the objects that differ in any affected unit. This may build units of the base, so it is called only on
   * demand.
   */
  async function listAllDifferences(): Promise<readonly ObjectDifference[]> {
    const units = [...affectedIds].flatMap((id) => head.selections.get(id)?.unit ?? []);
    return flatMapUnits(units, async (unit) => [...((await records.findVersions(unit))?.differences.values() ?? [])]);
  }
  const findChangedCrd = memoize(async (_: UnitChanges) => {
    const versions = (await listAllDifferences()).flatMap(({ before, after }) => [...after, ...before]);
    return versions.find(({ key }) => key.kind === "CustomResourceDefinition")?.key;
  });

  async function findOtherCause(
    unit: ApplyUnit,
    { hasChangedReferences }: ObjectVersions,
  ): Promise<string | undefined> {
    const setting = changes.findChangedSetting(unit);
    if (setting === "configuration") return `${projectConfigName} changes`;
    if (setting === "declaration")
      return `${unit.deployer ? describeController(unit.deployer) : `release ${unit.name}`} changes`;
    if (hasChangedReferences) return `an object that ${unit.name} refers to changes`;
    const crd = await findChangedCrd(changes);
    return crd && `${formatObjectKey(crd)} changes`;
  }

  /**
   * Whether the simulated cluster has the unit as the base revision defines it. If `note` is set, the cluster has the
   * unit from an earlier commit instead.
   */
  const standsForBase = (unit: ApplyUnit): boolean =>
    findClusterView !== undefined && findClusterView(unit).own?.note === undefined;

  async function holdAgainstRenderings(
    plan: Plan,
    hasStates: boolean,
    planBase: EditContext["planBase"],
  ): Promise<Plan> {
    const selection = head.selections.get(plan.unit.id);
    if (
      selection === undefined ||
      willUnitFail(plan) ||
      isForOtherCluster(plan) ||
      plan.leftOut.some(({ broken }) => broken)
    )
      return plan;
    const versions = await records.findVersions(selection.unit);
    if (versions === undefined) return plan;
    const checked = await planEdits(plan, versions, {
      root: revision.root,
      hasStates,
      isSimulated: standsForBase(plan.unit),
      isRealCluster: findClusterView === undefined,
      isNewUnit: findFormerUnit(plan.unit) === undefined,
      isWhole: selection.isWhole,
      findOtherCause: () => findOtherCause(plan.unit, versions),
      planBase,
    });
    const newNotes = checked.notes?.filter((note) => !plan.notes?.includes(note)) ?? [];
    const comparisonNotes = [...(plan.comparisonNotes ?? []), ...newNotes];
    const noted = [...new Set(checked.unapplied?.map(({ note }) => note))].reduce(withNote, checked);
    return comparisonNotes.length === 0 ? noted : { ...noted, comparisonNotes };
  }

  /**
   * Collects what decides whether a failure is certain. The unit's use comes from the head for both sides, so that a
   * problem which both have gets the same wording and can be matched.
   */
  async function describeDoubt(unit: ApplyUnit, { catalog }: UnitTree): Promise<DoubtContext> {
    const use = uses.get(unit);
    const isChanged = (file: string): boolean => changedFiles.has(toWorkingTreePath(revision, file));
    const versions = use === "applied" || unit.source.kind === "files" ? undefined : await records.findVersions(unit);
    return {
      use,
      isChanged,
      isUntouched: ({ object, file }) =>
        unit.source.kind === "files" ? !isChanged(file) : versions?.findEquality(object, file) !== undefined,
      isRead: (file) => catalog.findUnitsUsing(file).length > 0,
    };
  }

  function markDuplicate(plan: Plan): Plan {
    const original = uses.findOriginal(plan.unit);
    if (original === undefined) return plan;
    const marked = { ...plan, duplicateOf: original.id };
    const isInOneFile = original.declaredAt.file === plan.unit.declaredAt.file;
    if (isInOneFile || plan.objects.every(({ action }) => action === "unchanged")) return marked;
    const own = getRepositoryRelativeName(plan.unit.declaredAt.file, [revision.root]);
    const other = getRepositoryRelativeName(original.declaredAt.file, [revision.root]);
    return withNote(
      marked,
      `${own} declares ${plan.unit.name} as ${other} does, so their common changes are counted once`,
    );
  }

  /**
   * Removes the predictions that are artifacts of simulating the cluster, and marks the problems that the base has too.
   */
  async function settleSimulatedPlan(checked: Plan, planBase: EditContext["planBase"]): Promise<Plan> {
    const plan = markDuplicate(settleAdoptedObjects(await planUndeployedChanges(checked, sides, changes), sides));
    const mayBeOld = listFindings([plan]).some((finding) => finding.severity === "error" || mayBePreexisting(finding));
    const basePlan = mayBeOld ? await planBase() : undefined;
    const marked = basePlan === undefined ? plan : markPreexisting(plan, basePlan);
    const oldErrors = basePlan === undefined ? new Set<never>() : findOldErrors(marked, basePlan, revision);
    return noteOldErrors(settleUnitFailures(marked, await describeDoubt(plan.unit, head), oldErrors), oldErrors);
  }

  async function planFormerUnit(unit: ApplyUnit): Promise<Plan | undefined> {
    const former = findFormerUnit(unit);
    if (former === undefined) return undefined;
    const selection = getOrAddSelection(base, former);
    const view = findClusterView?.(unit);
    const predict = () =>
      planSelectedUnit(view === undefined ? base : withSimulatedCluster(base, selection, view), selection, {});
    // No edit changes the base, but an edit can change what is known of its simulated cluster.
    const simulation = [view?.own?.outcome, view?.own?.gaps, view?.own?.note, view?.mayLackLimitRanges];
    const request = ["plan", unit.id, former.id, former.declaration?.value, former.deployer?.value, simulation];
    const { plan } = await (base.keptSessions?.getOrComputeForBase(request, predict) ?? predict());
    return toPlan(
      runUnit(findClusterView === undefined ? plan : settleObjectFailures(plan, await describeDoubt(unit, base))),
    );
  }

  return {
    planFormerUnit,
    deletions: createBaseDeletions(sides, changes, findClusterView !== undefined),
    hasChangedInputs: (unit) => affectedIds.has(unit.id) && changes.findChangedSetting(unit) === undefined,
    async listEditedObjects(unit) {
      const versions = await records.findVersions(unit);
      return versions && new Set(versions.differences.keys());
    },
    async listFormerKeys(unit) {
      if (findClusterView !== undefined || !affectedIds.has(unit.id) || !getToolProfile(unit).keepsInventory)
        return undefined;
      const versions = await records.findVersions(unit);
      const hasRemoval = [...(versions?.differences.values() ?? [])].some(({ after }) => after.length === 0);
      return hasRemoval ? versions?.formerKeys : undefined;
    },
    async refine(unit, prediction) {
      if (!affectedIds.has(unit.id) || prediction.placement?.runsHere === false) return prediction;
      const versions = findClusterView && prediction.objects.length > 0 ? await records.findVersions(unit) : undefined;
      const certain =
        findClusterView === undefined
          ? prediction
          : settleObjectFailures(settleFinishedJobs(prediction), await describeDoubt(unit, head));
      const settled = await settleUnknowns(unit, certain);
      const plan = versions === undefined ? settled : await checkApiVersions(settled, versions, head);
      if (plan.unit.source.kind !== "chart" || plan.objects.length === 0) return plan;
      return {
        ...plan,
        findings: [...plan.findings, ...(await getOrCompute(valueFindingsById, unit.id, () => checkValues(unit)))],
      };
    },
    async completePlan(ownPlan, hasStates) {
      const planBase = memoize(({ unit }: Plan) => planFormerUnit(unit));
      const inputChanges = await listInputChanges(sides, records, ownPlan);
      const noted = noteNewExemptions(ownPlan, { ...sides, findFormerUnit });
      const withInputs = inputChanges.length === 0 ? noted : { ...noted, inputChanges };
      const checked = await holdAgainstRenderings(withInputs, hasStates, () => planBase(ownPlan));
      return findClusterView === undefined ? checked : settleSimulatedPlan(checked, () => planBase(ownPlan));
    },
    accountForFiles: (request) => accountForFiles(sides, changes, request),
  };
}
