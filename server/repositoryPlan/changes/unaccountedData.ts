/**
 * The last check for data loss that the predictions have missed. Invariant: an object with data that the base deploys
 * is deployed by the head too, or is in a plan as deleted or kept, or its deployer never deletes it. Any other is
 * reported as "may lose data", even if a gap hides it.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import { isDataLoss } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataImpact } from "../../../shared/ownership/model/data.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import {
  assemblePlan,
  createSourceTexts,
  getStoredKey,
  isForOtherCluster,
  listFindings,
  losesData,
  willUnitFail,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { deletionLosesData, findAbandonedClaims } from "../../checks/rules/public.ts";
import {
  type ApplyUnit,
  findGeneration,
  getObjectId,
  getRepositoryRelativeName,
  getToolProfile,
  indexObjectKeys,
  locateFileStart,
  resolvePrunedObjects,
  type SourceLocation,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import { areOtherEnvironments, createRootFinder, getDestinationId } from "../placement/environments.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import type { Sides } from "./changedInputs.ts";
import { judgeDataInChange } from "./dataKinds.ts";
import { type DeployedObject, type Deployment, findDeployment } from "./deployedObjects.ts";
import {
  type CascadedObject,
  followCascade,
  isDeletedWith,
  listRemovedRoots,
  prunesItself,
} from "./removedDeployers.ts";
import {
  isUnreadableText,
  type PossibleDeletion,
  planPossibleDeletion,
  unrenderedPartCondition,
} from "./removedObjects.ts";
import { type DiffRequest, withRenderedDiff } from "./renderedDiff.ts";
import {
  findDroppedStorage,
  isAboutUninstall,
  isBlindReinstall,
  type UnknownRelease,
  unknownClaim,
  withUnknownData,
} from "./unknownCharts.ts";

export interface DataAccount {
  /**
   * Adds to `run` the possible deletions and losses that its prediction missed. `runs` are the predictions of all units in the
   * same commit.
   */
  complete(run: PredictedUnit, runs: readonly PredictedUnit[], request: DiffRequest): Promise<PredictedUnit>;
  /**
   * Says in the finding about each uninstall among `candidates` what is known of the data of a release whose chart is
   * unknown. `complete` does so for all objects that the plan has by then.
   */
  explainUninstalls(plan: Plan, candidates: readonly PlannedObject[]): Promise<Plan>;
  /**
   * Plans the possible data loss of a unit that deploys to another cluster. The result is a separate plan, because
   * reports leave out the plan of a unit for another cluster.
   */
  planOtherCluster(run: PredictedUnit): Promise<PredictedUnit | undefined>;
  /**
   * Plans the possible cascading deletions for each deployer object that the change removes and that no other deployer
   * applied.
   */
  planRemovedRoots(): Promise<readonly PredictedUnit[]>;
}

/** An object that a unit no longer deploys, and would prune. */
interface Departure extends PossibleDeletion {
  readonly object: DeployedObject;
}

interface LosingDeparture {
  readonly departure: Departure;
  /** The objects that hold data and are deleted together with the departing object. */
  readonly losses: readonly CascadedObject[];
}

const otherClusterCondition = "It is in another cluster, which was not read";

/**
 * The gap causes that come from reading the cluster. Such gaps have their own exit code, and the editor fills them in
 * from the base revision.
 */
const readGapCauses: readonly GapCause[] = ["not-permitted", "unreachable", "unlisted-kinds", "no-schema", "stale"];

/**
 * `isSimulated` is set if the cluster is simulated from the base revision. With a real cluster, its answers take
 * precedence, and the base is used only where a plan has a gap.
 */
export function createDataAccount(sides: Sides, changes: UnitChanges, isSimulated: boolean): DataAccount {
  const { head, base, revision } = sides;
  const findHeadRoots = createRootFinder(head);
  const findBaseRoots = createRootFinder(base);
  const isInUse = (unit: ApplyUnit): boolean =>
    getToolProfile(unit).keepsInventory && ["applied", "byHand"].includes(changes.uses.get(unit));

  const judge = (object: Value, paths: readonly (string | undefined)[]): DataImpact =>
    judgeDataInChange(sides, object, paths);

  /**
   * Indexes the objects that each affected unit gains. This builds the units again, so it is called only once an object
   * is found missing.
   */
  const indexGains = memoize((_: UnitChanges) => {
    const units = [...changes.affectedIds].flatMap((id) => head.selections.get(id)?.unit ?? []).filter(isInUse);
    return flatMapUnits(units, async (unit) => {
      const former = changes.findFormerUnit(unit);
      const formerIds = former === undefined ? new Set<string>() : listIds(await findDeployment(base, former));
      const gainedIds = [...listIds(await findDeployment(head, unit))].filter((id) => !formerIds.has(id));
      return gainedIds.length === 0 ? [] : [{ unit, ids: new Set(gainedIds) }];
    });
  });

  /** Environments often have the same objects, so only a unit of the same cluster can take one over. */
  function isInSameCluster(former: ApplyUnit, unit: ApplyUnit): boolean {
    const isOther = (formerPaths: readonly string[], paths: readonly string[]): boolean =>
      areOtherEnvironments(
        formerPaths.map((file) => getRepositoryRelativeName(file, [revision.folder])).join(),
        paths.map((file) => getRepositoryRelativeName(file, [revision.root])).join(),
      );
    return (
      getDestinationId(former) === getDestinationId(unit) &&
      !isOther(findBaseRoots(former), findHeadRoots(unit)) &&
      !isOther([former.declaredAt.file], [unit.declaredAt.file])
    );
  }

  async function isTakenOver(key: ObjectKey, former: ApplyUnit): Promise<boolean> {
    return (await indexGains(changes)).some(
      ({ unit, ids }) => ids.has(getObjectId(key)) && isInSameCluster(former, unit),
    );
  }

  async function mayLoseObjects(unit: ApplyUnit): Promise<boolean> {
    const versions = await changes.records.findVersions(unit);
    if (
      versions === undefined ||
      versions.missingCauses.length > 0 ||
      versions.lacksHiddenObject ||
      changes.findChangedSetting(unit) === "declaration"
    )
      return true;
    return [...versions.differences.values()].some(({ after }) => after.length === 0);
  }

  /** Lists the objects with data, and the deployer objects, that the unit would prune. */
  async function listDepartures(run: PredictedUnit, before: Deployment): Promise<readonly Departure[]> {
    const after = await findDeployment(head, run.unit);
    if (after.outcome === "fails") return [];
    const isStillDeployed = createStillDeployedTest(sides, before, after);
    const formerIdentities = new Set(before.objects.map(getIdentity));
    const newObjects = after.objects.filter((object) => !formerIdentities.has(getIdentity(object)));
    const { source, deployer } = after.unit;
    const config = {
      controller: deployer,
      release: after.release ?? (source.kind === "chart" ? source.release : undefined),
    };
    return before.objects
      .filter((object) => !isStillDeployed(object))
      .flatMap((object) => {
        const [pruned] = resolvePrunedObjects(config, [object.value]);
        if (pruned === undefined || pruned.notPrunedReason !== undefined) return [];
        const isDeployerObject = before.children.some((child) => isDeletedWith(child, object.key));
        const ownImpact = judge(object.value, [before.unit.declaredAt.file, object.file]);
        const dataImpact = leavesClaimsBehind(object, ownImpact, newObjects) ? emptyClaimsImpact : ownImpact;
        if (!isDeployerObject && !deletionLosesData({ ...pruned, dataImpact })) return [];
        const race = explainUncertainDeparture(object, after);
        return { ...pruned, dataImpact, key: object.key, race, object };
      });
  }

  /**
   * Lists the units that a generator's file generates in the base. A generator's plan has no unit in the base whose
   * children could be listed instead. A unit that is only renamed counts too, since its old object is deleted.
   */
  function listGeneratedUnits({ declaredAt }: ApplyUnit): readonly ApplyUnit[] {
    return [...base.selections.values()]
      .map(({ unit }) => unit)
      .filter(
        (unit) =>
          unit.deployer?.generatedBy !== undefined &&
          toWorkingTreePath(revision, unit.declaredAt.file) === declaredAt.file,
      );
  }

  async function followDeletion(key: ObjectKey, children: readonly ApplyUnit[]): Promise<readonly CascadedObject[]> {
    const units = children.filter((child) => isDeletedWith(child, key));
    return units.length === 0 ? [] : (await followCascade(base, units, judge)).objects;
  }

  /** Lists the data that goes with a unit's deployer object, and that no other unit takes over. */
  async function listLossesOf(unit: ApplyUnit): Promise<readonly CascadedObject[]> {
    const losses: CascadedObject[] = [];
    for (const cascaded of (await followCascade(base, [unit], judge)).objects)
      if (deletionLosesData(cascaded) && !(await isTakenOver(cascaded.key, cascaded.deployedBy))) losses.push(cascaded);
    return losses;
  }

  /**
   * Lists the pruned objects that lose data, either their own or that of objects deleted with them. Skips an object
   * that a plan already covers or that another unit takes over.
   */
  async function listLosingDepartures(
    run: PredictedUnit,
    before: Deployment,
    isPlanned: (key: ObjectKey) => boolean,
  ): Promise<readonly LosingDeparture[]> {
    const losing: LosingDeparture[] = [];
    for (const departure of await listDepartures(run, before)) {
      // A masked key stands for any name, so what the plans say of it may be about another object.
      const isKeyKnown = departure.object.hiddenIdentity === undefined;
      if (isKeyKnown && (isPlanned(departure.key) || (await isTakenOver(departure.key, before.unit)))) continue;
      // Deleting a deployer object deletes its objects at once, even those that another unit is about to take over.
      const losses = (await followDeletion(departure.key, before.children)).filter(
        (cascaded) => deletionLosesData(cascaded) && !isPlanned(cascaded.key),
      );
      if (losses.length > 0 || deletionLosesData(departure)) losing.push({ departure, losses });
    }
    return losing;
  }

  function planDeletion(deletion: PossibleDeletion, { file, range }: SourceLocation): PlannedObject {
    return planPossibleDeletion(
      deletion,
      { file, range },
      deletionLosesData(deletion) ? head.getRuleConfig(file) : undefined,
    );
  }

  async function explainUninstalls<Run extends Plan>(run: Run, candidates: readonly PlannedObject[]): Promise<Run> {
    // A real cluster's inventories take precedence. Where one is missing, the plan has a gap.
    const isListed = !isSimulated && run.gaps.every(({ cause }) => cause !== "unknown-input");
    const isDeleted = ({ action, removal }: PlannedObject): boolean =>
      action === "delete" && removal?.cascades === true && removal.owner === undefined;
    const owners = candidates.filter(
      (planned) => (isDeleted(planned) && (!isListed || planned.timing?.cause === "race")) || isBlindReinstall(planned),
    );
    if (owners.length === 0) return run;
    const former = head.selections.has(run.unit.id) ? changes.findFormerUnit(run.unit) : undefined;
    const children = former ? (await findDeployment(base, former)).children : listGeneratedUnits(run.unit);
    const releasesByFinding = new Map<PlanFinding, UnknownRelease[]>();
    const findings = listFindings([run]);
    for (const planned of owners) {
      const finding = findings.find(
        (candidate) => isAboutUninstall(candidate, planned.object) && !losesData(candidate),
      );
      const units = children.filter((child) => isDeletedWith(child, getStoredKey(planned)));
      if (finding === undefined || units.length === 0) continue;
      const { unknownReleases } = await followCascade(base, units, judge);
      getOrCompute(releasesByFinding, finding, () => []).push(...unknownReleases);
    }
    const explain = <F extends PlanFinding>(finding: F): F =>
      withUnknownData(finding, releasesByFinding.get(finding) ?? []);
    return { ...run, objects: run.objects.map((planned) => ({ ...planned, findings: planned.findings.map(explain) })) };
  }

  async function addDroppedStorage(run: PredictedUnit): Promise<PredictedUnit> {
    const { unit, gaps } = run;
    const isCompared = gaps.length > 0 && changes.affectedIds.has(unit.id) && !isForOtherCluster(run) && isInUse(unit);
    const former = isCompared ? changes.findFormerUnit(unit) : undefined;
    if (former === undefined || !isDataLoss(judge(unknownClaim, [unit.declaredAt.file]))) return run;
    const [before, after] = await Promise.all([findDeployment(base, former), findDeployment(head, unit)]);
    const findings = await findDroppedStorage(sides, run, before, after);
    return findings.length === 0 ? run : { ...run, findings: [...run.findings, ...findings] };
  }

  async function addDeletions(
    run: PredictedUnit,
    runs: readonly PredictedUnit[],
    request: DiffRequest,
  ): Promise<PredictedUnit> {
    const { unit } = run;
    const selection = head.selections.get(unit.id);
    const isBroken = willUnitFail(run) || run.leftOut.some(({ broken }) => broken);
    if (isBroken || isForOtherCluster(run) || (selection !== undefined && !(selection.isWhole && isInUse(unit))))
      return run;
    const former = selection && changes.affectedIds.has(unit.id) ? changes.findFormerUnit(unit) : undefined;
    const owners = run.objects.filter(isCascadingDeletion);
    const needsBase = isSimulated || run.gaps.some(({ cause }) => !readGapCauses.includes(cause));
    const mayLose =
      needsBase && former !== undefined && getToolProfile(former).keepsInventory && (await mayLoseObjects(unit));
    const hasDoubtfulGenerator = selection === undefined && run.gaps.some(({ cause }) => cause === "unknown-input");
    if (!mayLose && !hasDoubtfulGenerator && owners.length === 0) return run;

    const before = former && (await findDeployment(base, former));
    const children = before?.children ?? listGeneratedUnits(unit);
    const isPlanned = createPlannedTest(run, runs);
    const deletionsById = new Map<string, PlannedObject>();
    function add(planned: PlannedObject): void {
      const id = getObjectId(planned.object);
      if (!deletionsById.has(id) && !isPlanned(planned.object)) deletionsById.set(id, planned);
    }

    for (const { departure, losses } of mayLose && before ? await listLosingDepartures(run, before, isPlanned) : []) {
      const { object, race } = departure;
      const planned = planPossibleDeletion(departure, unit.declaredAt, head.getRuleConfig(unit.declaredAt.file));
      add(object.origin === "rendered" ? withRenderedDiff(planned, object, undefined, request) : planned);
      for (const loss of losses) if (!loss.standsForRelease) add(planDeletion({ ...loss, race }, unit.declaredAt));
    }
    for (const owner of owners)
      for (const cascaded of await followDeletion(owner.object, children)) {
        if (cascaded.standsForRelease) continue;
        if (cascaded.isRemote) add(planDeletion({ ...cascaded, race: otherClusterCondition }, owner));
        else if (
          isSimulated &&
          deletionLosesData(cascaded) &&
          (cascaded.isLeftOut || !(await isTakenOver(cascaded.key, cascaded.deployedBy)))
        )
          add(planDeletion({ ...cascaded, race: "It is known only from the files of the base branch" }, owner));
      }
    const ungenerated = hasDoubtfulGenerator ? children.filter(({ id }) => changes.droppedIds.has(id)) : [];
    for (const child of ungenerated.filter(isDeletedIfUngenerated)) {
      if (run.objects.some(({ object, removal }) => removal !== undefined && isDeletedWith(child, object))) continue;
      for (const loss of await listLossesOf(child))
        add(planDeletion({ ...loss, race: `It stays only if ${child.name} is still generated` }, unit.declaredAt));
    }
    return deletionsById.size === 0 ? run : { ...run, objects: [...run.objects, ...deletionsById.values()] };
  }

  async function planRemovedRoot(root: ApplyUnit): Promise<readonly PredictedUnit[]> {
    const location = locateFileStart(toWorkingTreePath(revision, root.declaredAt.file));
    const race = `It stays only if nobody deletes the ${stringAt(root.deployer?.generatedBy ?? root.deployer?.value, "kind")} from the cluster`;
    // A root that prunes itself does not wait for its successor to take its objects over.
    const objects = prunesItself(base, root)
      ? (await followCascade(base, [root], judge)).objects
          .filter(deletionLosesData)
          .map((loss) =>
            planDeletion({ ...loss, race: `${root.name} applies this change, and so prunes itself` }, location),
          )
      : (await listLossesOf(root)).map((loss) => planDeletion({ ...loss, race }, location));
    return objects.length === 0 ? [] : [toOwnPlan(`removed:${root.id}`, root, location, objects)];
  }

  async function planOtherCluster(run: PredictedUnit): Promise<PredictedUnit | undefined> {
    const { unit, placement } = run;
    if (placement?.runsHere !== false || placement.isChosenByUser || !changes.affectedIds.has(unit.id))
      return undefined;
    const former = changes.findFormerUnit(unit);
    if (
      former === undefined ||
      !getToolProfile(former).keepsInventory ||
      !isInUse(unit) ||
      !(await mayLoseObjects(unit))
    )
      return undefined;
    const objects = (await listLosingDepartures(run, await findDeployment(base, former), () => false))
      .flatMap(({ departure, losses }): readonly Omit<PossibleDeletion, "race">[] =>
        losses.some(({ key }) => getObjectId(key) === getObjectId(departure.key)) ? losses : [departure, ...losses],
      )
      .map((deletion) => planDeletion({ ...deletion, race: otherClusterCondition }, unit.declaredAt));
    return objects.length === 0 ? undefined : toOwnPlan(`other-cluster:${unit.id}`, unit, unit.declaredAt, objects);
  }

  /** Makes a plan for deletions that belong to no predicted unit. */
  function toOwnPlan(
    id: string,
    { name, tool }: ApplyUnit,
    location: SourceLocation,
    objects: readonly PlannedObject[],
  ): PredictedUnit {
    const unit: ApplyUnit = { id, name, tool, source: { kind: "files", files: [location.file] }, declaredAt: location };
    const texts = createSourceTexts(new Map([[location.file, head.inputTexts.get(location.file) ?? ""]]), objects);
    return { ...assemblePlan(unit, []), objects, texts };
  }

  return {
    async complete(run, runs, request) {
      const completed = await addDeletions(await addDroppedStorage(run), runs, request);
      return explainUninstalls(completed, completed.objects);
    },
    explainUninstalls,
    planOtherCluster,
    planRemovedRoots: () => flatMapUnits(listRemovedRoots(sides, changes), planRemovedRoot),
  };
}

const emptyClaimsImpact: DataImpact = { kind: "atRisk", reason: "the one that replaces it starts on empty PVCs" };

/** Whether an object whose volume claims outlive it gets another name or namespace, and so starts with new claims. */
function leavesClaimsBehind(
  { key, value }: DeployedObject,
  impact: DataImpact,
  newObjects: readonly DeployedObject[],
): boolean {
  const keepsClaims =
    impact.kind === "retained"
      ? impact.isInVolumes
      : impact.kind === "none" && findAbandonedClaims(value, null) !== undefined;
  const isSuccessor = ({ kind, name, namespace }: ObjectKey): boolean =>
    kind === key.kind && (name === key.name || namespace === key.namespace);
  return keepsClaims && newObjects.some((other) => isSuccessor(other.key));
}

function isDeletedIfUngenerated({ deployer }: ApplyUnit): boolean {
  const generator = deployer?.generatedBy ?? null;
  const policy = findGeneration(generator)?.getPrunePolicy(generator);
  return policy !== undefined && policy.notPrunedReason === undefined;
}

function explainUncertainDeparture({ hiddenIdentity }: DeployedObject, { outcome }: Deployment): string {
  if (hiddenIdentity !== undefined) return "Its name comes from a Secret, and is not shown";
  return outcome === "complete" ? "Its deletion could not be confirmed" : unrenderedPartCondition;
}

/** Unlike the object's ID, this tells objects with masked names apart. */
function getIdentity({ key, hiddenIdentity = "" }: DeployedObject): string {
  return `${getObjectId(key)} ${hiddenIdentity}`;
}

function listIds({ objects }: Deployment): ReadonlySet<string> {
  return new Set(objects.map(({ key }) => getObjectId(key)));
}

/**
 * Whether the run deletes a deployer object that left the files, and so starts a cascade. Objects that are deleted by
 * that cascade have a `removal.owner`, and do not count.
 */
function isCascadingDeletion({ action, removal, handover, timing }: PlannedObject): boolean {
  const isDeleted = action === "delete" && handover === undefined && ["now", "maybe"].includes(timing?.when ?? "now");
  return isDeleted && removal?.cascades === true && removal.owner === undefined;
}

function createStillDeployedTest(
  { head, revision }: Sides,
  before: Deployment,
  after: Deployment,
): (object: DeployedObject) => boolean {
  const ids = listIds(after);
  const identities = new Set(after.objects.map(getIdentity));
  const getTemplateId = (kind: string, file = ""): string => `${kind} ${toWorkingTreePath(revision, file)}`;
  const indexTemplates = (objects: readonly DeployedObject[]) =>
    new Set(objects.map(({ key, file }) => getTemplateId(key.kind, file)));
  const templateIds = indexTemplates(after.objects);
  const unrenderedTemplateIds = indexTemplates(after.objects.filter(({ origin }) => origin === "template"));
  const identifyRelease = ({ unit: { source } }: Deployment): string =>
    source.kind === "chart" ? `${source.release.namespace} ${source.release.name}` : "";
  const isSameRelease = identifyRelease(before) === identifyRelease(after);
  const isUnreadable = (file: string): boolean => isUnreadableText(head.inputTexts.get(file) ?? "");
  return (object) => {
    const { key, file, origin } = object;
    // An unrendered template's object names are unknown, so its objects are matched by kind and file.
    const templateId = getTemplateId(key.kind, file);
    if (origin === "template") return isSameRelease && (ids.has(getObjectId(key)) || templateIds.has(templateId));
    if (identities.has(getIdentity(object)) || (isSameRelease && unrenderedTemplateIds.has(templateId))) return true;
    const headFile = file && toWorkingTreePath(revision, file);
    if (headFile === undefined) return after.outcome !== "complete";
    // If the new version of a remote or packaged source was not fully rendered, assume that it still has the object.
    const isFromElsewhere = headFile === file || /\.tgz(?:$|[\\/])/.test(headFile);
    return isUnreadable(headFile) || (isFromElsewhere && after.outcome !== "complete");
  };
}

/** Returns a test whether the plans of a commit say what becomes of an object of this run. */
function createPlannedTest(run: Plan, runs: readonly Plan[]): (key: ObjectKey) => boolean {
  // The deletions that a generator causes are in a separate plan, whose ID ends with `@` and this unit's ID.
  const ownRuns = [
    run,
    ...runs.filter(({ unit }) => unit.id.endsWith(`@${run.unit.id}`) && unit.deployer === undefined),
  ];
  const isTold = ({ removal, live }: PlannedObject): boolean => removal !== undefined || live?.state === "live";
  const arrivals = runs.flatMap(({ objects }) => objects.filter(({ handover }) => handover?.role === "arrives"));
  const keys = indexObjectKeys(
    [...ownRuns.flatMap(({ objects }) => objects.filter(isTold)), ...arrivals].map(getStoredKey),
  );
  const lostNames = new Set(listFindings(ownRuns).flatMap(({ lostObjects = [] }) => lostObjects.map(formatName)));
  return (key) => keys.has(key) || lostNames.has(formatName(key));
}

function formatName({
  kind,
  namespace,
  name,
}: Pick<ObjectKey, "kind" | "name"> & { readonly namespace?: string | undefined }): string {
  return `${kind} ${namespace} ${name}`;
}
