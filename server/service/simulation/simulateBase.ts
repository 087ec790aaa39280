/**
 * Applies the base of a change, and gives each unit of the head its view of the result. Environments often name the same objects, so a
 * unit sees its own former objects first, and otherwise only those of deployers with the same root and destination.
 */
import path from "node:path";
import { isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../cluster/ports.ts";
import { getOrCompute, groupByEachKey } from "../../common/maps.ts";
import { createAppliedStatus } from "../../deployers/appliedState.ts";
import type { ApplyUnit } from "../../deployers/applyUnit.ts";
import { isOwnedBy, toControllerObject } from "../../deployers/deployer.ts";
import { getGroupKind } from "../../deployers/inventory.ts";
import { findDestination, findObjectGenerator } from "../../deployers/registry.ts";
import { toWorkingTreePath } from "../../files/mounts.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { Sides } from "../changes/changedInputs.ts";
import { getOrAddSelection, traverseUnits, type UnitTree } from "../unitTree.ts";
import { applyUnit } from "./applyBase.ts";
import { type AppliedObject, type AppliedUnit, type ClusterView, emptyClusterView } from "./simulatedCluster.ts";

export type FindClusterView = (unit: ApplyUnit) => ClusterView;

/** Applies the former versions of the affected units, and the units that those declared and the change removes. */
export async function simulateBase(
  { head, base, revision }: Sides,
  { affectedIds, findFormerUnit }: UnitChanges,
): Promise<FindClusterView> {
  const isAffected = ({ id }: ApplyUnit): boolean => affectedIds.has(id);
  const listFormerUnits = (units: readonly ApplyUnit[]): readonly ApplyUnit[] => units.flatMap((unit) => findFormerUnit(unit) ?? []);
  const headUnits = [...head.selections.values()].map(({ unit }) => unit);
  const skippedIds = new Set(listFormerUnits(headUnits.filter((unit) => !isAffected(unit))).map(({ id }) => id));
  const roots = new Map(listFormerUnits(headUnits.filter(isAffected)).map((unit) => [unit.id, getOrAddSelection(base, unit)]));
  const appliedById = new Map<string, AppliedUnit>();
  await traverseUnits(
    [...roots.values()],
    (level) => base.index(level.map(({ unit }) => unit)),
    async (selection) => {
      const { applied, children } = await applyUnit(base, selection);
      appliedById.set(selection.unit.id, applied);
      return children.filter(({ id }) => !skippedIds.has(id)).map((child) => getOrAddSelection(base, child));
    },
  );

  const deployedUnits = [...appliedById].sort(([a], [b]) => (a < b ? -1 : 1)).flatMap(([, applied]) => (applied.controller ? applied : []));
  const objectsById = groupByEachKey(
    deployedUnits.flatMap((applied) => applied.objects.map((object) => ({ applied, object }))),
    ({ object }) => [getObjectId(object.key)],
  );
  const unitsByControllerId = groupByEachKey(deployedUnits, ({ controller }) => (controller ? [getObjectId(controller.key)] : []));
  const [findHeadRoots, findBaseRoots] = [createRootFinder(head), createRootFinder(base)];
  const listFormerRoots = (unit: ApplyUnit): readonly string[] => findBaseRoots(unit).map((root) => toWorkingTreePath(revision, root));

  return (unit) => {
    if (!isAffected(unit)) return emptyClusterView;
    const own = appliedById.get(findFormerUnit(unit)?.id ?? "");
    const ownObjects = new Map(own?.objects.map((object) => [getObjectId(object.key), object]));
    const ownRoots = new Set([...findHeadRoots(unit), ...(own ? listFormerRoots(own.unit) : [])]);
    const hasSameRoot = (other: AppliedUnit): boolean => listFormerRoots(other.unit).some((root) => ownRoots.has(root));
    const isInSameCluster = (other: AppliedUnit): boolean => hasSameRoot(other) && getDestinationId(other.unit) === getDestinationId(unit);
    const listControllers = (kind: string): readonly Value[] =>
      deployedUnits.flatMap((other) =>
        other.controller?.key.kind === kind && hasSameRoot(other) ? (findObject(other.controller.key)?.value ?? []) : [],
      );

    function findObject(key: ObjectKey): AppliedObject | undefined {
      const id = getObjectId(key);
      const object = ownObjects.get(id) ?? objectsById.get(id)?.find(({ applied }) => isInSameCluster(applied))?.object;
      const candidates = unitsByControllerId.get(id) ?? [];
      const { controller } = candidates.find((other) => other === own) ?? candidates.find(hasSameRoot) ?? {};
      if (controller !== undefined) return withStatus(object?.value === undefined ? controller : object, controller.status);
      const generator = object?.value === undefined ? undefined : findObjectGenerator(object.value);
      if (object?.value === undefined || generator === undefined) return object;
      const { value } = object;
      const generatedKeys = deployedUnits.flatMap((other) =>
        isOwnedBy(other.controller?.value, value) && hasSameRoot(other) ? (other.controller?.key ?? []) : [],
      );
      return withStatus(object, createAppliedStatus(generator.tool, toControllerObject(value), generatedKeys));
    }
    return {
      own,
      hasRelease: own?.mayHaveMore("") && own.release === undefined ? undefined : own?.release !== undefined,
      findObject,
      listControllers,
    };
  };
}

function getObjectId(key: ObjectKey): string {
  return [getGroupKind(key), key.namespace ?? "", key.name].join("\n");
}

function getDestinationId({ deployer }: ApplyUnit): string | undefined {
  return deployer && findDestination(deployer.value)?.id;
}

function withStatus({ key, value }: AppliedObject, status: Value | undefined): AppliedObject {
  return { key, value: isMap(value) && status !== undefined ? new Map(value).set("status", status) : value };
}

/** Returns a function that lists the folders of a unit's outermost ancestors. Each such folder stands for one cluster. */
function createRootFinder({ catalog }: UnitTree): (unit: ApplyUnit) => readonly string[] {
  const rootsById = new Map<string, readonly string[]>();
  function findRoots(unit: ApplyUnit): readonly string[] {
    return getOrCompute(rootsById, unit.id, () => {
      // Cache an empty result first, to end the recursion where deployer objects apply each other.
      rootsById.set(unit.id, []);
      const parents = unit.parent ? [unit.parent] : unit.deployer ? catalog.findUnitsUsing(unit.declaredAt.file) : [];
      const roots = [...new Set(parents.flatMap(findRoots))];
      return roots.length > 0 ? roots : [path.dirname(unit.declaredAt.file)];
    });
  }
  return findRoots;
}
