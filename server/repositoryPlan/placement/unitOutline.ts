/** The part of a plan that is kept to decide which cluster its unit is for. */

import { listFindings, runUnit, toPlan } from "../../applyPlan/plan/public.ts";
import type { PlannedObject } from "../../applyPlan/types/public.ts";
import type { ApplyUnit, Placement } from "../../desiredState/deployers/public.ts";
import type { PlannedSelection } from "../planner/planSelection.ts";

export interface UnitOutline {
  /** The unit, with its deployer object as built. */
  readonly unit: ApplyUnit;
  readonly placement: Placement | undefined;
  /** The objects that the unit sends, except Namespaces, which many units share. */
  readonly objects: readonly (Pick<PlannedObject, "object" | "file"> & { readonly isLive: boolean })[];
  readonly errorCodes: ReadonlySet<string>;
  /**
   * Whether the cluster was queried, and one of the unit's objects is missing there or differs from its live object.
   */
  readonly differs: boolean;
  readonly childUnits: readonly ApplyUnit[];
}

export function outlineUnit({ plan, childUnits }: PlannedSelection): UnitOutline {
  const sentObjects = plan.objects.filter(({ live }) => live !== undefined);
  return {
    unit: plan.unit,
    placement: plan.placement,
    objects: sentObjects
      .filter(({ object }) => object.kind !== "Namespace")
      .map(({ object, file, live }) => ({
        object,
        file,
        isLive: live?.state === "live" || live?.state === "ownersUnknown",
      })),
    errorCodes: new Set(
      listFindings([toPlan(runUnit(plan))]).flatMap(({ severity, code }) => (severity === "error" ? code : [])),
    ),
    differs: sentObjects.some(
      ({ action, live }) => action !== "unchanged" && ["live", "absent", "noSuchKind"].includes(live?.state ?? ""),
    ),
    childUnits,
  };
}

/**
 * Whether the cluster has one of the unit's objects. Common cluster-scoped kinds, such as CRDs and ClusterRoles, do not
 * count, since environments share them.
 */
export function hasOwnLiveObject({ objects }: UnitOutline): boolean {
  return objects.some(
    ({ object, isLive }) => isLive && !/^Cluster|Class$|^CustomResourceDefinition$/.test(object.kind),
  );
}

/** Whether most of a unit's objects come from the same files as another's, or have the same names. */
export function isVariantOf({ objects }: UnitOutline, other: UnitOutline): boolean {
  const getName = ({ object }: Pick<PlannedObject, "object">): string => `${object.kind} ${object.name}`;
  const files = new Set(other.objects.map(({ file }) => file));
  const names = new Set(other.objects.map(getName));
  const commonCount = objects.filter((object) => files.has(object.file) || names.has(getName(object))).length;
  return 2 * commonCount > Math.min(objects.length, other.objects.length);
}
