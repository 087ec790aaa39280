/**
 * Adds the base revision to the table of an apply's deletions: what the base deploys, minus what the head does. The
 * rows that the prediction has from an inventory are left to it. Invariant: every other departed object gets a row,
 * whatever was not rendered, and its outcome is "unknown" unless something decides it.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import type { DataImpact } from "../../../shared/ownership/model/data.ts";
import {
  type DeletionDoubt,
  type DeletionRow,
  deleteUnless,
  mayBeDeleted,
  toDeletionRow,
} from "../../../shared/ownership/model/deletion.ts";
import type { ObjectName } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { unrenderedPartCondition } from "../../applyPlan/analysis/public.ts";
import { getStoredKey, listFindings } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { deletionLosesData, findAbandonedClaims } from "../../checks/rules/public.ts";
import {
  type ApplyUnit,
  findGeneration,
  getObjectId,
  getToolProfile,
  indexObjectKeys,
  resolvePrunedObjects,
  type SourceLocation,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { type DataJudge, followBaseCascade, isDeletedWith } from "./baseInventories.ts";
import { listLosses } from "./baseLosses.ts";
import type { Sides } from "./changedInputs.ts";
import { judgeDataInChange } from "./dataKinds.ts";
import { type Departure, getIdentity, listInventoryDepartures, listUntrackedDepartures } from "./departures.ts";
import { type DeployedObject, readUnitContent, type UnitContent } from "./deployedObjects.ts";
import type { ObjectVersion, ObjectVersions } from "./objectVersions.ts";
import { prunesItself } from "./removedRoots.ts";
import { createTakeoverTest } from "./takeovers.ts";
import { isInventoryInUse } from "./unitUse.ts";

/** A row with what only the base knows of its object. */
export interface BaseRow extends DeletionRow {
  /**
   * What keeps a kept object. `prediction`: the plan says why. `unpruned`: its tool never deletes. `inventory`: that of
   * the cluster has nothing to prune.
   */
  readonly keptBy?: "prediction" | "unpruned" | "hook" | "crds" | "policy" | "inventory";
  /** The base's rendering of the object, if it has one. */
  readonly version?: ObjectVersion | undefined;
  /** Where the deletion is reported, if not at the unit. */
  readonly location?: SourceLocation;
}

export interface BaseRows {
  /** `runs` are the predictions of all units in the same commit. */
  listRows(run: PredictedUnit, runs: readonly Plan[]): Promise<readonly BaseRow[]>;
  /** The losses of a unit that deploys to another cluster, for which only the base can stand in. */
  listRowsOfOtherCluster(run: Plan): Promise<readonly BaseRow[]>;
  /** The losses of a unit whose deployer object is removed, and was applied by hand. */
  listRowsOfRemovedRoot(root: ApplyUnit): Promise<readonly BaseRow[]>;
  /** The base's units that a plan's unit deploys or generates. */
  listFormerChildren(unit: ApplyUnit): Promise<readonly ApplyUnit[]>;
  readonly judge: DataJudge;
}

/** One unit on both sides, and what its prediction says. */
interface Comparison {
  readonly before: UnitContent;
  readonly after: UnitContent;
  readonly versions: ObjectVersions | undefined;
  /** Whether the base stands in for the inventory. Otherwise a cluster has shown what there is to prune. */
  readonly isBaseInventory: boolean;
  isPredicted(key: ObjectKey): boolean;
}

const otherClusterCondition = "It is in another cluster, which was not read";

/**
 * The gap causes that come from reading the cluster. Such gaps have their own exit code, and the editor fills them in
 * from the base revision.
 */
const readGapCauses: readonly GapCause[] = ["not-permitted", "unreachable", "unlisted-kinds", "no-schema", "stale"];

/** `isSimulated` is set if the cluster is simulated from the base revision. */
export function createBaseRows(sides: Sides, changes: UnitChanges, isSimulated: boolean): BaseRows {
  const { head, base, revision } = sides;
  const isTakenOver = createTakeoverTest(sides, changes);
  const judge: DataJudge = (object, paths) => judgeDataInChange(sides, object, paths);
  const follow = (units: readonly ApplyUnit[]) => followBaseCascade(base, units, judge);

  async function listFormerChildren(unit: ApplyUnit): Promise<readonly ApplyUnit[]> {
    const former = head.selections.has(unit.id) ? changes.findFormerUnit(unit) : undefined;
    if (former !== undefined) return (await readUnitContent(base, former)).children;
    // A generator's plan has no unit in the base. A unit that is only renamed counts too: its old object is deleted.
    return [...base.selections.values()]
      .map((selection) => selection.unit)
      .filter(
        ({ deployer, declaredAt }) =>
          deployer?.generatedBy !== undefined && toWorkingTreePath(revision, declaredAt.file) === unit.declaredAt.file,
      );
  }

  /** Gives a row to each object that the unit's inventory has in the base, and that the head lacks. */
  async function listOwnRows(
    run: Plan,
    evidence: Pick<Comparison, "isBaseInventory" | "isPredicted">,
  ): Promise<readonly BaseRow[]> {
    const { unit } = run;
    const former = changes.affectedIds.has(unit.id) ? changes.findFormerUnit(unit) : undefined;
    if (former === undefined || !getToolProfile(former).keepsInventory) return [];
    const versions = await changes.records.findVersions(unit);
    if (versions !== undefined && hasAllObjects(versions) && changes.findChangedSetting(unit) !== "declaration")
      return [];
    const [before, after] = await Promise.all([readUnitContent(base, former), readUnitContent(head, unit)]);
    if (after.outcome === "fails") return [];
    const comparison = { ...evidence, before, after, versions };
    const formerIdentities = new Set(before.objects.map(getIdentity));
    const newObjects = after.objects.filter((object) => !formerIdentities.has(getIdentity(object)));
    const keptKeys = indexObjectKeys(
      run.objects.flatMap(({ object, removal, action }) => (removal && action === "unchanged" ? object : [])),
    );
    const rows: BaseRow[] = [];
    for (const departure of listInventoryDepartures(sides, run, before, after)) {
      const { key, origin, hiddenIdentity } = departure;
      // A masked key stands for any name, so what the plans say of it may be about another object.
      const isKeyKnown = hiddenIdentity === undefined;
      const row = { key, live: departure.value, version: origin === "rendered" ? departure : undefined };
      if (isKeyKnown && keptKeys.has(key)) rows.push({ ...row, ...keep("prediction", "it is not pruned") });
      else if (isKeyKnown && evidence.isPredicted(key)) continue;
      else if (isKeyKnown && (await isTakenOver(key, before.unit))) rows.push({ ...row, outcome: { kind: "moved" } });
      else rows.push(...(await decide(row, departure, comparison, newObjects)));
    }
    return rows;
  }

  /** Returns the row of an object that no plan and no other unit has, and those of the data that goes with it. */
  async function decide(
    row: Pick<BaseRow, "key" | "live" | "version">,
    departure: Departure,
    { before, after, versions, isBaseInventory, isPredicted }: Comparison,
    newObjects: readonly DeployedObject[],
  ): Promise<readonly BaseRow[]> {
    const { key, value, file, doubt } = departure;
    if (!isBaseInventory) return [{ ...row, ...keep("inventory", "no deletion is predicted") }];
    const { source, deployer } = after.unit;
    const release = after.release ?? (source.kind === "chart" ? source.release : undefined);
    const [pruned] = resolvePrunedObjects({ controller: deployer, release }, [value]);
    if (pruned?.notPrunedReason !== undefined) return [{ ...row, ...keep("policy", pruned.notPrunedReason) }];
    const unknown = { kind: "unknown", ...(doubt ?? doubtUnpredicted(key)) } as const;
    if (pruned === undefined) return [{ ...row, outcome: unknown }];

    const ownImpact = judge(value, [before.unit.declaredAt.file, file]);
    const dataImpact = leavesClaimsBehind(departure, ownImpact, newObjects) ? emptyClaimsImpact : ownImpact;
    const deletion = { ...toDeletionRow(pruned), dataImpact };
    // Deleting a deployer object deletes its objects at once, even those that another unit is about to take over.
    const cascade = await follow(before.children.filter((child) => isDeletedWith(child, key)));
    const losses = listLosses(cascade).filter((loss) => !isPredicted(loss.key));
    const isBesideGap = versions?.missingKinds === "any" || versions?.missingKinds.includes(key.kind) === true;
    const isAtStake = deletionLosesData(deletion) || losses.length > 0;
    const isShown = isAtStake || (isSimulated && isBesideGap && row.version !== undefined);
    if (!isAtStake && !isSimulated && !isBesideGap && versions !== undefined)
      return [{ ...row, ...keep("inventory", "no deletion is predicted") }];
    const outcome = doubt === undefined && isShown ? deleteUnless(explainCondition(departure, after)) : unknown;
    return [{ ...deletion, ...row, outcome }, ...losses.map((loss) => ({ ...loss, outcome }))];
  }

  /** Gives a row to what goes with the deployer objects that the run deletes, where no inventory has listed it. */
  async function listCascadeRows(run: PredictedUnit): Promise<readonly BaseRow[]> {
    const isBaseInventory = isSimulated || run.deletionGapCauses?.includes("unknown-input") === true;
    const rows: BaseRow[] = [];
    for (const { object, file, range } of run.objects.filter(isCascadingDeletion)) {
      const children = (await listFormerChildren(run.unit)).filter((child) => isDeletedWith(child, object));
      for (const row of (await follow(children)).rows) {
        const { unit, isRemote } = row.deployedBy;
        const isLost =
          isBaseInventory && deletionLosesData(row) && (row.isLeftOut || !(await isTakenOver(row.key, unit)));
        if (!isRemote && !isLost) continue;
        const condition = isRemote ? otherClusterCondition : "It is known only from the files of the base branch";
        rows.push({ ...row, outcome: deleteUnless(condition), location: { file, range } });
      }
    }
    return rows;
  }

  /** Gives a row to the data of the units that a generator with unknown inputs may no longer generate. */
  async function listUngeneratedRows(run: Plan): Promise<readonly BaseRow[]> {
    if (!run.gaps.some(({ cause }) => cause === "unknown-input")) return [];
    const rows: BaseRow[] = [];
    for (const child of await listFormerChildren(run.unit)) {
      const isPredicted = run.objects.some(({ object, removal }) => removal && isDeletedWith(child, object));
      if (isPredicted || !changes.droppedIds.has(child.id) || !isDeletedIfUngenerated(child)) continue;
      rows.push(...(await listLossRows(child, `It stays only if ${child.name} is still generated`)));
    }
    return rows;
  }

  /** Gives a row to the data that goes with a unit's deployer object. */
  async function listLossRows(unit: ApplyUnit, condition: string, mayMove = true): Promise<readonly BaseRow[]> {
    const rows: BaseRow[] = [];
    for (const loss of listLosses(await follow([unit]))) {
      const isMoved = mayMove && (await isTakenOver(loss.key, loss.deployedBy.unit));
      rows.push({ ...loss, outcome: isMoved ? { kind: "moved" } : deleteUnless(condition) });
    }
    return rows;
  }

  async function listUntrackedRows(run: Plan, isPredicted: Comparison["isPredicted"]): Promise<readonly BaseRow[]> {
    const versions = await changes.records.findVersions(run.unit);
    const { keepsInventory } = getToolProfile(run.unit);
    const departures = versions === undefined ? [] : listUntrackedDepartures(sides, run, versions, keepsInventory);
    return departures
      .filter(({ key }) => !isPredicted(key))
      .map((version) => {
        const keptBy = !keepsInventory ? "unpruned" : version.extra === "crd" ? "crds" : "hook";
        return { key: version.key, live: version.value, version, ...keep(keptBy, "no inventory has it") };
      });
  }

  return {
    judge,
    listFormerChildren,
    async listRows(run, runs) {
      const selection = head.selections.get(run.unit.id);
      const isPredicted = createPredictedTest(run, runs);
      const gapCauses = [...run.gaps.map(({ cause }) => cause), ...(run.deletionGapCauses ?? [])];
      const isBaseInventory = isSimulated || gapCauses.some((cause) => !readGapCauses.includes(cause));
      const ownRows = selection && [
        ...(await listUntrackedRows(run, isPredicted)),
        ...(await listOwnRows(run, { isBaseInventory, isPredicted })),
      ];
      if (selection !== undefined && !isInventoryInUse(changes.uses, run.unit))
        return (ownRows ?? []).filter(({ version }) => version !== undefined);
      const otherRows = [...(await listCascadeRows(run)), ...(selection ? [] : await listUngeneratedRows(run))];
      return uniqueRows([...(ownRows ?? []), ...otherRows.filter(({ key }) => !isPredicted(key))]);
    },
    async listRowsOfOtherCluster(run) {
      if (!isInventoryInUse(changes.uses, run.unit)) return [];
      // The plan has every object as not checked, whether or not the cluster has it.
      const rows = await listOwnRows({ ...run, objects: [] }, { isBaseInventory: true, isPredicted: () => false });
      // A release's own row comes last, and stands for its data if its chart is unknown.
      const rowsById = new Map(rows.filter(mayBeDeleted).map((row) => [getObjectId(row.key), row]));
      return [...rowsById.values()].map((row) =>
        row.outcome.kind === "deleted" ? { ...row, outcome: deleteUnless(otherClusterCondition) } : row,
      );
    },
    listRowsOfRemovedRoot(root) {
      // A root that prunes itself does not wait for its successor to take its objects over.
      if (prunesItself(base, root))
        return listLossRows(root, `${root.name} applies this change, and so prunes itself`, false);
      const kind = stringAt(root.deployer?.generatedBy ?? root.deployer?.value, "kind");
      return listLossRows(root, `It stays only if nobody deletes the ${kind} from the cluster`);
    },
  };
}

function keep(keptBy: NonNullable<BaseRow["keptBy"]>, reason: string): Pick<BaseRow, "outcome" | "keptBy"> {
  return { keptBy, outcome: { kind: "kept", reason } };
}

/** The first row of an object wins. Objects with masked names share one. */
function uniqueRows(rows: readonly BaseRow[]): readonly BaseRow[] {
  const seenIds = new Set<string>();
  return rows.filter(({ key }) => !seenIds.has(getObjectId(key)) && seenIds.add(getObjectId(key)));
}

/** Whether both renderings are whole, and the head's has every object of the base's. */
export function hasAllObjects({ missingCauses, lacksHiddenObject, differences }: ObjectVersions): boolean {
  return (
    missingCauses.length === 0 && !lacksHiddenObject && [...differences.values()].every(({ after }) => after.length > 0)
  );
}

function doubtUnpredicted(key: ObjectKey): DeletionDoubt {
  const gap = {
    cause: "unknown-input",
    kinds: [key.kind],
    reason: `${formatObjectKey(key)} is no longer in the files, and whether it is deleted could not be predicted`,
    nextStep: "Compare with your deployment tool's own diff",
  } as const;
  return { gap, condition: unconfirmedCondition, isSignOfChange: true };
}

const unconfirmedCondition = "Its deletion could not be confirmed";

function explainCondition({ hiddenIdentity }: DeployedObject, { outcome }: UnitContent): string {
  if (hiddenIdentity !== undefined) return "Its name comes from a Secret, and is not shown";
  return outcome === "complete" ? unconfirmedCondition : unrenderedPartCondition;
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

/**
 * Whether the run deletes a deployer object that left the files, and so starts a cascade. Objects that are deleted by
 * that cascade have a `removal.owner`, and do not count.
 */
function isCascadingDeletion({ action, removal, handover, timing }: PlannedObject): boolean {
  const isDeleted = action === "delete" && handover === undefined && ["now", "maybe"].includes(timing?.when ?? "now");
  return isDeleted && removal?.cascades === true && removal.owner === undefined;
}

/** Returns a test for whether the plans of a commit say what becomes of an object of this run. */
function createPredictedTest(run: Plan, runs: readonly Plan[]): (key: ObjectKey) => boolean {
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
  const getName = ({ kind, namespace, name }: ObjectName): string => `${kind} ${namespace} ${name}`;
  const lostNames = new Set(listFindings(ownRuns).flatMap(({ lostObjects = [] }) => lostObjects.map(getName)));
  return (key) => keys.has(key) || lostNames.has(getName(key));
}
