/**
 * Applies the base of a change, and gives each unit of the head its view of the result. Environments often name the
 * same objects, so a unit sees its own former objects first, and otherwise only those of deployers with the same root
 * and destination.
 *
 * This is the main file of the folder, which serves `--base`. The base is planned against an empty cluster, and the
 * predicted objects are kept with their Secret values masked. `desiredState/deployers/appliedState.ts` adds what each
 * deployer records. The view is a `Cluster`, so the analysis does not know that it is simulated.
 *
 * A unit that does not build in the base is taken from an earlier commit (`lastBuilds.ts`), and whatever stays unknown
 * is a gap of the head. Where `repositoryPlan/changes/unitUse.ts` doubts that anything applies a unit, its failures become
 * conditional (`doubtfulFailures.ts`) and its guessed changes are withdrawn (`undeployedChanges.ts`).
 */

import { isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { groupByEachKey } from "../../../shared/util/collections.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  createGeneratorStatus,
  getObjectId,
  isGenerator,
  isOwnedBy,
  toControllerObject,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { Sides } from "../changes/changedInputs.ts";
import { isLeftOutOfSource } from "../changes/unitUse.ts";
import type { BaseGap } from "../changes/unreadableInputs.ts";
import { createRootFinder, getDestinationId } from "../placement/environments.ts";
import { getOrAddSelection, traverseUnits, type UnitTree } from "../selection/unitTree.ts";
import { applyUnit } from "./applyBase.ts";
import { describeUnrendered, mayHideDeclaration, wasUnrendered } from "./baseGaps.ts";
import { applyLastBuilds } from "./lastBuilds.ts";
import { type AppliedObject, type AppliedUnit, type ClusterView, emptyClusterView } from "./simulatedCluster.ts";

export type FindClusterView = (unit: ApplyUnit) => ClusterView;

/** Ends the search through parents where deployer objects apply each other. */
const maxDepth = 8;

/** Applies the former versions of the affected units, and the units that those declared and the change removes. */
export async function simulateBase(sides: Sides, changes: UnitChanges): Promise<FindClusterView> {
  const { head, base, revision } = sides;
  const { affectedIds, findFormerUnit, findSuccessor, findParent, findUnreadableInput } = changes;
  const isAffected = ({ id }: ApplyUnit): boolean => affectedIds.has(id);
  const headUnits = [...head.selections.values()].map(({ unit }) => unit);
  const skippedIds = new Set(headUnits.flatMap((unit) => (isAffected(unit) ? [] : (findFormerUnit(unit)?.id ?? []))));
  // If the change declares an existing deployer object a second time, the copy counts as a new unit. In the cluster it
  // still meets the objects that the first declaration deployed.
  const findPredecessor = (unit: ApplyUnit): ApplyUnit | undefined =>
    findFormerUnit(unit) ?? changes.findNamesake(unit);
  // The base has deployed nothing of a unit whose deployer object the change starts to list.
  const isNewlyListed = (unit: ApplyUnit): boolean => {
    const former = findPredecessor(unit);
    return former !== undefined && isUnlisted(base, former) && !isUnlisted(head, unit);
  };
  const formerUnits = headUnits
    .filter((unit) => isAffected(unit) && !isNewlyListed(unit))
    .flatMap((unit) => findPredecessor(unit) ?? []);
  const roots = new Map(formerUnits.map((unit) => [unit.id, getOrAddSelection(base, unit)]));
  const droppedIds = new Set(changes.droppedIds);
  const appliedById = new Map<string, AppliedUnit>();
  await traverseUnits(
    [...roots.values()],
    (level) => base.index(level.map(({ unit }) => unit)),
    async (selection) => {
      const successor = findSuccessor(selection.unit);
      const inputGap = await findUnreadableInput(successor ?? selection.unit);
      const isDropped = droppedIds.has(selection.unit.id) && (successor === undefined || !isAffected(successor));
      const isRemoved = successor === undefined || isDropped;
      const apply = () => applyUnit(base, selection, inputGap, isRemoved);
      const request = [selection.unit.id, inputGap, isRemoved];
      const { applied, children } = await (base.keptSessions?.getOrComputeForBase(request, apply) ?? apply());
      appliedById.set(selection.unit.id, applied);
      if (isDropped) for (const { id } of children) droppedIds.add(id);
      return children
        .filter(({ id }) => !skippedIds.has(id) || droppedIds.has(id))
        .map((child) => getOrAddSelection(base, child));
    },
  );
  await applyLastBuilds(sides, changes, appliedById);
  const findOwn = (unit: ApplyUnit): AppliedUnit | undefined => appliedById.get((findPredecessor(unit) ?? unit).id);

  /**
   * A unit that the base seems to lack is not new if the base's version of its file or of its parent cannot be read.
   */
  async function findHiddenOrigin(unit: ApplyUnit, depth: number): Promise<BaseGap | undefined> {
    const isHidden = wasUnrendered(sides, unit) || (await mayHideDeclaration(revision, unit));
    const gap = (await findUnreadableInput(unit)) ?? (isHidden ? describeUnrendered(unit) : undefined);
    const parent = findParent(unit);
    if (gap !== undefined || parent === undefined || parent.source.kind === "files" || depth > maxDepth) return gap;
    const appliedParent = findOwn(parent);
    if (appliedParent === undefined) return findHiddenOrigin(parent, depth + 1);
    return appliedParent.outcome === "built" ? findUnreadableInput(parent) : appliedParent.gaps[0];
  }
  for (const unit of headUnits.filter(isAffected)) {
    const gap = findOwn(unit) === undefined ? await findHiddenOrigin(unit, 0) : undefined;
    if (gap !== undefined)
      appliedById.set(unit.id, {
        unit,
        objects: [],
        outcome: "unknown",
        gaps: [gap],
        controller: undefined,
        release: undefined,
      });
  }
  /**
   * The names of the removed generators that could not be expanded in the base. A generator that the change keeps is
   * not listed, since it gets its own gap in the head.
   */
  const unexpandedNames = new Set(
    [...appliedById.values()].flatMap(({ unit, outcome }) =>
      outcome !== "built" && isGenerator(unit.declaration?.value ?? null) && !findSuccessor(unit) ? unit.name : [],
    ),
  );

  const deployedUnits = [...appliedById]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, applied]) => (applied.controller ? applied : []));
  const objectsById = groupByEachKey(
    deployedUnits.flatMap((applied) => applied.objects.map((object) => ({ applied, object }))),
    ({ object }) => [getObjectId(object.key)],
  );
  const unitsByControllerId = groupByEachKey(deployedUnits, ({ controller }) =>
    controller ? [getObjectId(controller.key)] : [],
  );
  const findHeadRoots = createRootFinder(head);
  const findBaseRoots = createRootFinder(base);
  const listFormerRoots = (unit: ApplyUnit): readonly string[] =>
    findBaseRoots(unit).map((root) => toWorkingTreePath(revision, root));
  const mayLackLimitRanges = [...head.inputTexts].some(
    ([file, text]) => text.includes("kind: LimitRange") && !head.catalog.findUnitsUsing(file).every(isAffected),
  );

  return (unit) => {
    if (!isAffected(unit)) return emptyClusterView;
    const own = findOwn(unit);
    const ownObjects = new Map(own?.objects.map((object) => [getObjectId(object.key), object]));
    const ownRoots = new Set([...findHeadRoots(unit), ...(own ? listFormerRoots(own.unit) : [])]);
    const hasSameRoot = (other: AppliedUnit): boolean => listFormerRoots(other.unit).some((root) => ownRoots.has(root));
    const isInSameCluster = (other: AppliedUnit): boolean =>
      hasSameRoot(other) && getDestinationId(other.unit) === getDestinationId(unit);
    const listControllers = (kind: string): readonly Value[] =>
      deployedUnits.flatMap((other) =>
        other.controller?.key.kind === kind && hasSameRoot(other)
          ? (findObject(other.controller.key)?.value ?? [])
          : [],
      );

    function findObject(key: ObjectKey): AppliedObject | undefined {
      const id = getObjectId(key);
      const object = ownObjects.get(id) ?? objectsById.get(id)?.find(({ applied }) => isInSameCluster(applied))?.object;
      const candidates = unitsByControllerId.get(id) ?? [];
      const { controller } = candidates.find((other) => other === own) ?? candidates.find(hasSameRoot) ?? {};
      // If this unit did not build in the base, the child deployer objects that it applied are unknown, so do not fall
      // back to them as written. If `note` is set, the unit built only in an earlier commit.
      const isUnbuilt = own !== undefined && (own.outcome !== "built" || own.note !== undefined);
      if (object === undefined && isUnbuilt && controller !== own.controller) return undefined;
      // Do not fall back to the deployer object as written: it lacks defaults and tracking labels, which the unit that
      // applies it would then seem to add.
      if (ownObjects.has(id) && object?.value === undefined && controller !== own?.controller) return object;
      if (controller !== undefined)
        return withStatus(object?.value === undefined ? controller : object, controller.status);
      if (object?.value === undefined || !isGenerator(object.value)) return object;
      if (unexpandedNames.has(key.name)) return { key, value: undefined };
      const { value } = object;
      const generatedKeys = deployedUnits.flatMap((other) =>
        isOwnedBy(other.controller?.value, value) && hasSameRoot(other) ? (other.controller?.key ?? []) : [],
      );
      return withStatus(object, createGeneratorStatus(toControllerObject(value), generatedKeys));
    }
    return {
      own,
      mayLackLimitRanges,
      hasRelease:
        own?.gaps.some(({ kinds }) => kinds === undefined) && own.release === undefined
          ? undefined
          : own?.release !== undefined,
      findObject,
      listApplied(kind) {
        const units = deployedUnits.filter((other) => other !== own && isInSameCluster(other));
        if (own !== undefined) units.unshift(own);
        return units.flatMap(({ objects }) =>
          objects.flatMap(({ key, value }) => (key.kind === kind && value !== undefined ? [value] : [])),
        );
      },
      listControllers,
    };
  };
}

function isUnlisted(tree: UnitTree, unit: ApplyUnit): boolean {
  return listUnitAndAncestors(unit).some(
    ({ deployer, declaredAt }) => deployer !== undefined && isLeftOutOfSource(tree, declaredAt.file),
  );
}

function withStatus({ key, value }: AppliedObject, status: Value | undefined): AppliedObject {
  return { key, value: isMap(value) && status !== undefined ? new Map(value).set("status", status) : value };
}
