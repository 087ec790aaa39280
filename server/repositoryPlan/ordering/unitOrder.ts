/** The order in which controllers apply the units of one commit, as far as their objects guarantee it. */

import path from "node:path";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { collectReachable, groupBy, memoize } from "../../../shared/util/collections.ts";
import { getStoredKey } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  describeController,
  findDeployer,
  getObjectId,
  type ObjectId,
  type UnitOrdering,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { isWithin } from "../../io/files/public.ts";

/** Units are passed as the plans from which the order was created. */
export interface UnitOrder {
  /** The units that must be ready before this one starts. */
  listDependencies(plan: Plan): readonly Plan[];
  /** Finds the parent unit that applies this unit's deployer object, and that object's entry in the parent's plan. */
  findDeclaration(plan: Plan): { readonly parent: Plan; readonly object: PlannedObject } | undefined;
  /** Like `findDeclaration`, but only if the unit cannot act before its parent has changed that object. */
  findTrigger: UnitOrder["findDeclaration"];
  /** Whether `plan` starts only after `other` has applied its objects. */
  isAfter(plan: Plan, other: Plan): boolean;
  /** Whether `plan` starts only after `other` has also pruned. */
  isAfterPruning(plan: Plan, other: Plan): boolean;
  /**
   * A stricter form of `isAfter`. It follows a dependency only if the dependency is already in force in the cluster and
   * both units read the same source.
   */
  isCertainlyAfter(plan: Plan, other: Plan): boolean;
  countPredecessors(plan: Plan): number;
  /** The plan entries of an object, in all units that share the cluster of `plan`. */
  listEntries(id: ObjectId, plan: Plan): readonly { readonly unit: Plan; readonly planned: PlannedObject }[];
  /** Whether both deploy to one cluster. A repository may hold the units of several. */
  sharesCluster(plan: Plan, other: Plan): boolean;
}

export function getUnitOrdering({ deployer: controller }: ApplyUnit): UnitOrdering | undefined {
  return controller && findDeployer({ controller })?.getOrdering?.(controller);
}

export const getRevisionSource = ({ unit }: Plan): string | undefined => getUnitOrdering(unit)?.revisionSource;

/** Whether the unit is a HelmRelease. An Application only renders its chart. */
export function isRelease({ unit }: Plan): boolean {
  return unit.source.kind === "chart" && !getUnitOrdering(unit)?.isIndependent;
}

/** Names a plan's unit, such as "Kustomization apps". */
export function describeUnitByKind({ unit }: Plan): string {
  return describeController(unit.deployer);
}

export function createUnitOrder(plans: readonly Plan[]): UnitOrder {
  const plansById = groupBy(plans, getControllerId);
  const declarationsById = groupBy(
    plans.flatMap((parent) =>
      parent.objects.flatMap((object) =>
        object.live && plansById.has(getObjectId(object.object)) ? { parent, object } : [],
      ),
    ),
    ({ object }) => getObjectId(object.object),
  );
  // Search the plans for the parent, since `ApplyUnit.parent` is set only if the parent's build changes the deployer
  // object.
  const findDeclaration = memoize((plan: Plan) => {
    const candidates = declarationsById.get(getControllerId(plan))?.filter(({ parent }) => parent !== plan) ?? [];
    const sameFile = candidates.filter(({ object }) => object.file === plan.unit.declaredAt.file);
    return (
      candidates.find(({ parent }) => parent.unit.id === plan.unit.parent?.id) ??
      (sameFile.length === 1 ? sameFile[0] : undefined)
    );
  });
  const childrenByParentId = groupBy(plans, (plan) => findDeclaration(plan)?.parent.unit.id ?? "");
  const getRootFolder = memoize((plan: Plan) => {
    const listParent = (child: Plan): readonly Plan[] => {
      const parent = findDeclaration(child)?.parent;
      return parent === undefined ? [] : [parent];
    };
    const { unit } = [...collectReachable([plan], listParent)].at(-1) ?? plan;
    return path.dirname((listUnitAndAncestors(unit).at(-1) ?? unit).declaredAt.file);
  });
  // Nested root folders count as one cluster: a bootstrap object, as in flux-system/, lies one folder below the others.
  const haveSameRoot = (a: Plan, b: Plan): boolean =>
    isWithin(getRootFolder(a), getRootFolder(b)) || isWithin(getRootFolder(b), getRootFolder(a));

  function findPlan(key: ObjectKey, dependent: Plan): Plan | undefined {
    const candidates = plansById.get(getObjectId(key)) ?? [];
    return candidates.length === 1 ? candidates[0] : candidates.find((candidate) => haveSameRoot(candidate, dependent));
  }

  const listAwaitedChildren = (plan: Plan): readonly Plan[] => {
    const awaited = getUnitOrdering(plan.unit)?.awaitedObjects ?? [];
    return (childrenByParentId.get(plan.unit.id) ?? []).filter(
      // Wait only for a child whose deployer object changes. Any other child is still Ready from the last commit.
      (child) =>
        findTrigger(child) !== undefined &&
        (awaited === "all" || awaited.some((key) => getObjectId(key) === getControllerId(child))),
    );
  };
  const listDependencies = memoize((plan: Plan): readonly Plan[] => {
    const direct = getUnitOrdering(plan.unit)?.dependencies.flatMap((key) => findPlan(key, plan) ?? []) ?? [];
    return [...collectReachable(direct, listAwaitedChildren)];
  });
  const findTrigger = memoize((plan: Plan): ReturnType<UnitOrder["findTrigger"]> => {
    const { parent, object } = findDeclaration(plan) ?? {};
    if (parent === undefined || object === undefined) return undefined;
    // An existing Kustomization or Application reconciles new files without its parent. A HelmRelease waits for its
    // parent to update its spec.
    const isChanged =
      object.live?.state === "absent" || (isRelease(plan) && ["update", "fail"].includes(object.action));
    return isChanged ? { parent, object } : undefined;
  });
  function listPredecessors(plan: Plan): readonly Plan[] {
    const dependencies = listDependencies(plan);
    const trigger = findTrigger(plan);
    return trigger === undefined ? dependencies : [...dependencies, trigger.parent];
  }
  const getAllPredecessors = memoize((plan: Plan) => collectReachable(listPredecessors(plan), listPredecessors));
  const isAfter = (plan: Plan, other: Plan): boolean => getAllPredecessors(plan).has(other);
  const sharesCluster = (a: Plan, b: Plan): boolean => haveSameRoot(a, b) || isAfter(a, b) || isAfter(b, a);

  return {
    listDependencies,
    findDeclaration,
    findTrigger,
    isAfter,
    isCertainlyAfter(plan, other) {
      // Ignore the dependencies of a unit whose spec the commit updates. The unit may start before its parent has
      // applied the new spec.
      const listBinding = (step: Plan): readonly Plan[] =>
        findDeclaration(step)?.object.action === "update"
          ? []
          : listDependencies(step).filter((next) => getRevisionSource(next) === getRevisionSource(step));
      return collectReachable(listBinding(plan), listBinding).has(other);
    },
    countPredecessors: (plan) => getAllPredecessors(plan).size,
    isAfterPruning: (plan, other) =>
      [plan, ...getAllPredecessors(plan)].some((step) => listDependencies(step).includes(other)),
    sharesCluster,
    listEntries: (id, plan) =>
      indexEntries(plans)
        .get(id)
        ?.filter(({ unit }) => sharesCluster(unit, plan)) ?? [],
  };
}

const indexEntries = memoize((plans: readonly Plan[]) =>
  groupBy(
    plans.flatMap((unit) => unit.objects.map((planned) => ({ unit, planned }))),
    ({ unit, planned }) => (planned.removal ? getObjectId(planned.object) : getObjectIdInPlan(unit, planned)),
  ),
);

/** Returns an object's ID as an inventory has it. A chart's object without a namespace gets that of its release. */
export function getObjectIdInPlan({ unit: { source } }: Plan, planned: PlannedObject): ObjectId {
  const namespace = planned.object.namespace ?? (source.kind === "chart" ? source.release.namespace : undefined);
  return getObjectId(getStoredKey({ ...planned, object: { ...planned.object, namespace } }));
}

/** The ID of the object that declares the unit. */
export function getControllerId({ unit: { deployer } }: Plan): ObjectId {
  const apiVersion = stringAt(deployer?.value, "apiVersion") ?? "";
  const kind = stringAt(deployer?.value, "kind") ?? "";
  return getObjectId({ apiVersion, kind, namespace: deployer?.namespace, name: deployer?.name ?? "" });
}
