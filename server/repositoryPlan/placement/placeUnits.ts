/**
 * The "place" stage: decides which of a repository's units this cluster runs, and sets the others aside. A unit's own
 * session has judged its deployer object (`applyPlan/analysis/placements.ts`), and this adds the evidence from other
 * units. Those are planned on demand, so the result does not depend on which units are in the run. Without evidence, a
 * unit is checked.
 */

import path from "node:path";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { getOrCompute, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import { chooseOverlayByCluster, compareWithCompetitor, type UnitEvidence } from "../../applyPlan/builds/public.ts";
import { setAside } from "../../applyPlan/plan/public.ts";
import type { InputFileText, Plan, PlanOptions } from "../../applyPlan/types/public.ts";
import { namespaceMissing, takesOver, unknownKind } from "../../checks/rules/public.ts";
import { getUnitEntryFile, listUnitAndAncestors, matchesOverlay } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  adviseOnOtherCluster,
  describeController,
  findDeployer,
  findDestination,
  type OtherCluster,
  type Placement,
} from "../../desiredState/deployers/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { withNote } from "../ordering/model.ts";
import { type PlannedSelection, type Planner, planSelectedUnit } from "../planner/planSelection.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import { createCompetitorFinder } from "./competingUnits.ts";
import { getDestinationId } from "./environments.ts";
import { type EvidenceReading, type FormerTexts, isNewUnit, readEvidence } from "./unitEvidence.ts";
import { hasOwnLiveObject, isVariantOf, outlineUnit, type UnitOutline } from "./unitOutline.ts";

export interface ChangeUnderReview {
  loadFormerTexts(): Promise<FormerTexts>;
  /**
   * Whether the former texts come from a base revision that the user named. Otherwise they come from HEAD, and a unit
   * that is already committed may still be undeployed.
   */
  readonly hasBase: boolean;
}

/** Plans a unit, or sets it aside. The returned selection is the one to plan it with again. */
export type PlanInCluster = (
  selection: UnitSelection,
  options: PlanOptions,
) => Promise<PlannedSelection & { readonly selection: UnitSelection }>;

const here: Placement = { runsHere: true };
/** Limits on how many other units are planned to decide whether one unit runs in this cluster. */
const maxParents = 3;
const maxDepth = 6;
const maxWitnesses = 5;
const maxCachedEvidence = 64;

/** `selections` are all that the inputs select, before changes or shards narrow them. */
export function createUnitPlacer(
  planner: Planner,
  selections: readonly UnitSelection[],
  change: ChangeUnderReview,
): PlanInCluster {
  const { catalog, files } = planner;
  const selectionsById = new Map(selections.map((selection) => [selection.unit.id, selection]));
  const findCompetitors = createCompetitorFinder(planner, selections);
  const outlinesById = new Map<string, Promise<UnitOutline>>();
  const verdictsById = new Map<string, Promise<OtherCluster | undefined>>();
  const proofsByDestination = new Map<string, Promise<boolean>>();
  const competitorsById = new Map<string, string>();
  const evidenceById = new LRUCache<string, Promise<EvidenceReading>>({ max: maxCachedEvidence });

  const selectWhole = (unit: ApplyUnit): UnitSelection => ({
    unit,
    inputs: [],
    ...selectionsById.get(unit.id),
    isWhole: true,
  });
  const getOutline = (unit: ApplyUnit): Promise<UnitOutline> =>
    getOrCompute(outlinesById, unit.id, () => planSelectedUnit(planner, selectWhole(unit), {}).then(outlineUnit));
  const listSelectionsOf = (file: string): readonly UnitSelection[] => indexByInputFile(selections).get(file) ?? [];
  const isNew = async (unit: ApplyUnit): Promise<boolean> => isNewUnit(unit, await change.loadFormerTexts());

  function getEvidence(unit: ApplyUnit): Promise<EvidenceReading> {
    return getOrCompute(evidenceById, unit.id, () => readEvidence(planner, selectWhole(unit), change.loadFormerTexts));
  }

  /**
   * Whether the user named the unit, a file or folder that only this unit uses, or the file that declares the unit.
   * Naming the declaring file's folder counts too, unless that folder also declares one of `competitors`.
   */
  function isNamed(unit: ApplyUnit, competitors: readonly ApplyUnit[] = [unit]): boolean {
    const { isRequested = false, inputs = [] } = selectionsById.get(unit.id) ?? {};
    const isOwnFile = (file: string): boolean =>
      unit.source.kind === "files" ||
      (unit.declaration === undefined && file === unit.declaredAt.file && unit.source.kind === "kustomization") ||
      catalog.findUnitsUsing(file).every(({ id }) => id === unit.id);
    if (
      isRequested ||
      inputs.some((input) => (input.isNamed || input.isInNamedFolder) && isOwnFile(getInputPath(input)))
    )
      return true;
    const { file } = unit.declaredAt;
    // A piped helmfile has the user's edits embedded, so count it as named. Otherwise its release would be ruled out in
    // favor of the committed version on disk.
    if (unit.declaration?.isManifest === false && !path.isAbsolute(file)) return true;
    // If the overlays of several clusters build the declaring file, naming that file does not choose one of their
    // units.
    if (unit.declaration === undefined || catalog.findUnitsUsing(file).length > 1) return false;
    const declaringInput = listSelectionsOf(file)[0]?.inputs.find((input) => getInputPath(input) === file);
    const holdsCompetitor = competitors.some(({ declaredAt }) => path.dirname(declaredAt.file) === path.dirname(file));
    return declaringInput?.isNamed === true || (declaringInput?.isInNamedFolder === true && !holdsCompetitor);
  }

  function listParents(unit: ApplyUnit): readonly ApplyUnit[] {
    if (unit.declaration === undefined || unit.declaration.isLive) return [];
    if (unit.parent !== undefined) return unit.parent.isBootstrap ? [] : [unit.parent];
    const appliers = catalog.findUnitsUsing(unit.declaredAt.file);
    return appliers.length > 0 ? appliers : listSelectionsOf(unit.declaredAt.file).map((selection) => selection.unit);
  }

  function listNamesakes({ id, deployer }: ApplyUnit): readonly ApplyUnit[] {
    const isNamesake = (other: ApplyUnit): boolean =>
      other.id !== id && stringAt(other.deployer?.value, "kind") === stringAt(deployer?.value, "kind");
    return deployer === undefined ? [] : catalog.findDeployedUnitsNamed(deployer.name).filter(isNamesake);
  }

  /**
   * Whether the live objects of some unit prove that this destination is the current cluster. That then also holds for
   * a new unit, which has no live object yet.
   */
  function isDestinationProven(destinationId: string): Promise<boolean> {
    return getOrCompute(proofsByDestination, destinationId, async () => {
      const units = catalog.listDeployedUnits().filter((unit) => getDestinationId(unit) === destinationId);
      return (await Promise.all(units.slice(0, maxWitnesses).map(getOutline))).some(
        ({ placement }) => placement?.runsHere,
      );
    });
  }

  async function place(requestedUnit: ApplyUnit, descendantIds: readonly string[]): Promise<Placement | undefined> {
    const outline = await getOutline(requestedUnit);
    const { unit, placement, errorCodes } = outline;
    const destination = unit.deployer && findDestination(unit.deployer.value);
    if (destination !== undefined) {
      if (placement?.runsHere) return placement;
      // A unit that fails to render has no placement. Continue only for a chart with errors, since only a chart can
      // fail to render because it was rendered for the wrong cluster.
      if (placement === undefined && (unit.source.kind !== "chart" || errorCodes.size === 0)) return undefined;
      const reason = `${describeController(unit.deployer)} ${destination.description}`;
      if (placement?.evidence !== "same-name")
        return (await isDestinationProven(destination.id))
          ? here
          : { runsHere: false, evidence: "destination", reason };
    }
    const namesakes = listNamesakes(unit);
    if (isNamed(unit, placement?.runsHere === false ? namesakes : undefined))
      return unit.source.kind === "files" ? undefined : here;
    if (placement?.runsHere && namesakes.length === 0) return placement;

    const lineage = [...descendantIds, unit.id];
    const parents = listParents(unit);
    const canAskParents =
      parents.length <= maxParents && lineage.length < maxDepth && !parents.some(({ id }) => lineage.includes(id));
    const parentPlacements = canAskParents ? await Promise.all(parents.map((parent) => place(parent, lineage))) : [];
    if (parentPlacements.some((parentPlacement) => parentPlacement?.runsHere)) return here;
    const [firstParent] = parentPlacements;
    if (firstParent?.runsHere === false && !parentPlacements.includes(undefined))
      return placement?.runsHere === false ? placement : { ...firstParent, evidence: "parent" };
    return placement ?? getOrCompute(verdictsById, unit.id, () => judgeByObjects(outline));
  }

  async function judgeByObjects(outline: UnitOutline): Promise<OtherCluster | undefined> {
    const { unit, objects, differs, errorCodes } = outline;
    const overlays = differs ? listChosenOverlays(outline) : [];
    const isChosen = (other: ApplyUnit): boolean => overlays.some((overlay) => matchesOverlay(other, overlay));
    if (!differs || isChosen(unit)) return undefined;
    if (objects.some(({ isLive }) => isLive)) {
      const verdict = await judgeByCompetitors(outline, isChosen);
      if (verdict !== undefined || hasOwnLiveObject(outline)) return verdict;
    }
    if (
      errorCodes.has(unknownKind.code) &&
      hasAnyDestination(catalog.listDeployedUnits()) &&
      (await declaresUnitForThisCluster(outline, 0))
    )
      return {
        runsHere: false,
        evidence: "hub",
        reason: `${unit.name} is for the cluster from which this one is deployed`,
      };
    return judgeAbsentUnit(outline, isChosen);
  }

  function listChosenOverlays({ unit, objects }: UnitOutline): readonly string[] {
    return [...new Set([getUnitEntryFile(unit), ...objects.map(({ file }) => file)])].flatMap((file) => {
      const rules = path.isAbsolute(file) ? files.getRules(file) : undefined;
      return rules?.overlay ? path.resolve(path.dirname(rules.file), rules.overlay) : [];
    });
  }

  async function judgeByCompetitors(
    outline: UnitOutline,
    isChosen: (unit: ApplyUnit) => boolean,
  ): Promise<OtherCluster | undefined> {
    const { unit, objects } = outline;
    const lineageIds = new Set(listUnitAndAncestors(unit).map(({ id }) => id));
    const competitors = findCompetitors(unit, objects, await listTrackers(unit)).filter(
      ({ id }) => !lineageIds.has(id),
    );
    // A unit that matched the cluster before the change runs here, which saves planning its competitors.
    if (competitors.length > 1 && (await (await getEvidence(unit)).readBeforeChange()).isUpToDate) return undefined;
    for (const competitor of competitors) {
      const [own, other] = await Promise.all([getEvidence(unit), getEvidence(competitor)]);
      if (compareWithCompetitor(own, other) === "apart" || isNamed(unit, [competitor])) continue;
      const comparison = compareWithCompetitor(await own.readBeforeChange(), await other.readBeforeChange());
      const isRuledOut = comparison === "contradicted" || (comparison === "tied" && isChosen(competitor));
      if (comparison === "tied") competitorsById.set(unit.id, competitor.name);
      if (!isRuledOut || (await mayBeAddedBeside(unit, competitor, isChosen(competitor)))) continue;
      const reason = `${unit.name} seems to be for another cluster: this one runs ${competitor.name}`;
      return { runsHere: false, evidence: "competitor", reason, ...(isChosen(competitor) && { isChosenByUser: true }) };
    }
    return undefined;
  }

  /** A unit that the user names is checked in any case. If it overwrites another variant's values, this finds which. */
  async function findHeldCompetitor({ unit, objects }: Plan): Promise<ApplyUnit | undefined> {
    const overwrites = objects.some(({ findings }) => findings.some(({ code }) => code === takesOver.code));
    if (!overwrites || unit.source.kind !== "kustomization") return undefined;
    const readFormer = async (one: ApplyUnit) => (await getEvidence(one)).readBeforeChange();
    const contradicting: UnitEvidence[] = [];
    const competitors: ApplyUnit[] = [];
    for (const competitor of findCompetitors(unit, objects, [])) {
      const other = await readFormer(competitor);
      if (compareWithCompetitor(await readFormer(unit), other) !== "contradicted") continue;
      contradicting.push(other);
      competitors.push(competitor);
    }
    return competitors[chooseOverlayByCluster(contradicting) ?? -1];
  }

  /**
   * Whether the unit may be new and in the same folder as its competitor, so that both are for this cluster. Without a
   * base revision, even a committed unit may be new.
   */
  async function mayBeAddedBeside(
    unit: ApplyUnit,
    competitor: ApplyUnit,
    isCompetitorChosen: boolean,
  ): Promise<boolean> {
    if (unit.deployer === undefined || path.dirname(unit.declaredAt.file) !== path.dirname(competitor.declaredAt.file))
      return false;
    const isOtherObject = competitor.deployer !== undefined && competitor.deployer.name !== unit.deployer.name;
    return (isOtherObject && !change.hasBase && !isCompetitorChosen) || isNew(unit);
  }

  /** Lists the names of the deployer objects that last applied the unit's live objects. */
  async function listTrackers(unit: ApplyUnit): Promise<readonly string[]> {
    const { deployer: controller } = unit;
    const deployer = controller && findDeployer({ controller });
    const objects = deployer === undefined ? [] : (await getEvidence(unit)).objects;
    return [
      ...new Set(
        objects.flatMap(
          ({ live }) => ("live" in live && deployer?.findTrackingOwner(live.live.object, {})?.name) || [],
        ),
      ),
    ];
  }

  /** Whether the unit has a child or grandchild unit whose destination is proven to be this cluster. */
  async function declaresUnitForThisCluster({ childUnits }: UnitOutline, depth: number): Promise<boolean> {
    const destinationIds = new Set(childUnits.flatMap((child) => getDestinationId(child) ?? []));
    for (const id of [...destinationIds].slice(0, 4 * maxWitnesses)) if (await isDestinationProven(id)) return true;
    if (depth > 0 || childUnits.length > maxWitnesses) return false;
    for (const child of childUnits)
      if (await declaresUnitForThisCluster(await getOutline(child), depth + 1)) return true;
    return false;
  }

  /**
   * Decides whether a unit that is absent from the cluster belongs to another cluster, or is a first install. It
   * belongs to another cluster if two conditions hold. First, its namespace is missing too, or the base revision
   * already had the unit. Second, a variant of the unit matches this cluster.
   */
  async function judgeAbsentUnit(
    outline: UnitOutline,
    isChosen: (unit: ApplyUnit) => boolean,
  ): Promise<OtherCluster | undefined> {
    const { unit, objects, errorCodes } = outline;
    const lacksNamespace = errorCodes.has(namespaceMissing.code);
    const hasOwnError = [...errorCodes].some((code) => code !== namespaceMissing.code && code !== unknownKind.code);
    if (hasOwnError || !(lacksNamespace || change.hasBase)) return undefined;
    for (const competitor of findCompetitors(unit, objects, [])) {
      const other = await getOutline(competitor);
      const isInstallable = lacksNamespace && other.differs && other.errorCodes.size === 0;
      if (!isVariantOf(outline, other) || !(hasOwnLiveObject(other) || isInstallable) || isNamed(unit, [competitor]))
        continue;
      if ((await isNew(unit)) && !(lacksNamespace && (await isNew(competitor)))) continue;
      const missing = lacksNamespace ? "neither its objects nor their namespace are" : "none of its objects is";
      const reason = `${unit.name} seems to be for another cluster: ${missing} in this one`;
      return { runsHere: false, evidence: "absent", reason, ...(isChosen(competitor) && { isChosenByUser: true }) };
    }
    return undefined;
  }

  return async (selection, options) => {
    const { unit } = selection;
    const planning = planSelectedUnit(planner, selection, options);
    if (!outlinesById.has(unit.id)) outlinesById.set(unit.id, planning.then(outlineUnit));
    const [planned, placement] = await Promise.all([planning, place(unit, [])]);
    const plan = withNote(planned.plan, selection.note);
    if (placement?.runsHere === false)
      return { ...planned, selection, prerequisites: [], plan: setAside(plan, placement, isNamed(unit)) };
    if (plan.placement?.runsHere === false) {
      const provenSelection = { ...selection, runsHere: true };
      const replanned = await planSelectedUnit(planner, provenSelection, options);
      const note = plan.placement.evidence === "same-name" ? plan.placement.reason : undefined;
      return { ...replanned, selection: provenSelection, plan: withNote(replanned.plan, note) };
    }
    const heldUnit = placement === here ? await findHeldCompetitor(plan) : undefined;
    if (heldUnit !== undefined)
      return { ...planned, selection, plan: withNote(plan, `this cluster holds ${heldUnit.name}, not ${unit.name}`) };
    const competitor = (await getOutline(unit)).errorCodes.size > 0 ? competitorsById.get(unit.id) : undefined;
    if (competitor === undefined) return { ...planned, selection, plan };
    const note = `${unit.name} and ${competitor} apply the same objects, so one may be for another cluster. ${formatNextStep(adviseOnOtherCluster({ evidence: "competitor" }))}`;
    return { ...planned, selection, plan: withNote(plan, note) };
  };
}

/**
 * If no unit names a destination cluster, the search for a hub can be skipped, and with it the planning of children.
 */
const hasAnyDestination = memoize((units: readonly ApplyUnit[]) =>
  units.some((unit) => getDestinationId(unit) !== undefined),
);

const indexByInputFile = memoize((selections: readonly UnitSelection[]) =>
  groupByEachKey(selections, ({ inputs }) => inputs.map(getInputPath)),
);

function getInputPath({ name, path: file = name }: InputFileText): string {
  return file;
}
