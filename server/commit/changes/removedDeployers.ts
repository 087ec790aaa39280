/**
 * What goes with a deployer object that the change removes, where no inventory in the compared cluster tells: the object is at the top,
 * or it deploys to another cluster. The base's renderings stand in for the inventory.
 */
import { asMap, type Value, withEntry } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { PrunedObject } from "../../../shared/ownership/applyPolicy.ts";
import { formatObjectKey } from "../../../shared/ownership/words.ts";
import { deletionLosesData, describePrunedObjects, removesObject } from "../../checks/rules/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { type ApplyUnit, findCascadingDeletion, findDestination, hasCascadingDeletion } from "../../repository/deployers/public.ts";
import { createObjectFinding, withFinding } from "../../unit/plan/public.ts";
import type { ChangedFile, Plan, PlannedObject } from "../../unit/types/public.ts";
import { getOrAddSelection, traverseUnits, type UnitTree } from "../selection/unitTree.ts";
import { applyUnit } from "../simulation/applyBase.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import type { Sides } from "./changedInputs.ts";

interface CascadedObject extends PrunedObject {
  readonly key: ObjectKey;
  readonly owner: ObjectKey;
  readonly isRemote: boolean;
}

interface RemovedUnit {
  readonly unit: ApplyUnit;
  /** Whether it, or a unit above it, deploys to another cluster. */
  readonly isRemote: boolean;
}

interface Cascade {
  readonly objects: readonly CascadedObject[];
  /** The deployer objects that go with their generator. */
  readonly generatedKeys: readonly ObjectKey[];
  /** Whether a unit could not be rendered in full. */
  readonly isIncomplete: boolean;
}

/** Finds what the deletion of these units' deployer objects deletes, at any depth. */
async function followCascade(base: UnitTree, units: readonly ApplyUnit[]): Promise<Cascade> {
  const generatedKeysByUnitId = new Map<string, ObjectKey>();
  let isIncomplete = false;
  const objectsByUnitId = new Map<string, readonly CascadedObject[]>();
  async function visit(removed: RemovedUnit): Promise<readonly RemovedUnit[]> {
    const { unit } = removed;
    const { applied, children } = await applyUnit(base, getOrAddSelection(base, unit), undefined, true);
    const { controller } = applied;
    const cascade = controller && findCascadingDeletion(withEntry(asMap(controller.value ?? null), "status", controller.status));
    if (controller !== undefined && unit.deployer?.generatedBy !== undefined) generatedKeysByUnitId.set(unit.id, controller.key);
    if (controller === undefined || cascade === undefined) return [];
    isIncomplete ||= applied.gaps.length > 0;
    const ownerName = formatObjectKey(controller.key);
    const origin = { owner: controller.key, unit: ownerName, cause: `it goes with ${ownerName}`, notPrunedReason: undefined };
    const objects = applied.objects.flatMap(({ key, value }) =>
      value !== undefined && cascade.deletesObject(value) !== false
        ? { ...cascade.policy, ...origin, isRemote: removed.isRemote, key, live: value, cascades: hasCascadingDeletion(value) }
        : [],
    );
    objectsByUnitId.set(unit.id, objects);
    return children
      .filter((child) => objects.some(({ key }) => isDeletedWith(child, key)))
      .map((child) => ({ unit: child, isRemote: removed.isRemote || isRemote(child) }));
  }
  const visitedIds: string[] = [];
  await traverseUnits(
    units.map((unit) => ({ unit, isRemote: isRemote(unit) })),
    (level) => {
      visitedIds.push(...level.map(({ unit }) => unit.id));
      return base.index(level.map(({ unit }) => unit));
    },
    visit,
  );
  // The units are built concurrently, and the report must not depend on which ends first.
  return {
    objects: visitedIds.flatMap((id) => objectsByUnitId.get(id) ?? []),
    generatedKeys: visitedIds.flatMap((id) => generatedKeysByUnitId.get(id) ?? []),
    isIncomplete,
  };
}

/** Whether the object is the unit's deployer object, or a generator that takes that along. */
function isDeletedWith({ deployer }: ApplyUnit, key: ObjectKey): boolean {
  function hasKey(object: Value): boolean {
    const { kind, name, namespace = key.namespace } = readObjectKey(object);
    return kind === key.kind && name === key.name && namespace === key.namespace;
  }
  const { value, generatedBy } = deployer ?? {};
  return (value !== undefined && hasKey(value)) || (generatedBy !== undefined && hasKey(generatedBy) && hasCascadingDeletion(generatedBy));
}

/** Says what would go with the deployer objects that a file loses, if someone deletes those. Undefined if nothing is known to. */
export async function findPossibleCascade(base: UnitTree, removedUnits: readonly ApplyUnit[]): Promise<ChangedFile["cascade"]> {
  const units = removedUnits.filter(({ deployer }) => deployer && (!deployer.generatedBy || hasCascadingDeletion(deployer.generatedBy)));
  const { generatedKeys, isIncomplete, ...cascade } = await followCascade(base, units);
  // A unit that applies its own deployer object would name that again.
  const objects = cascade.objects.filter(({ key }) => !units.some((unit) => isDeletedWith(unit, key)));
  if (objects.length + generatedKeys.length === 0 && !isIncomplete) return undefined;
  const listKeys = (losesData: boolean) => objects.flatMap((object) => (deletionLosesData(object) === losesData ? object.key : []));
  return { withData: listKeys(true), others: [...listKeys(false), ...generatedKeys], ...(isIncomplete && { isIncomplete }) };
}

/** Adds what the plan's deletions take along in other clusters. Those were not read, so each is a possible deletion. */
export async function reportRemoteCascades(plan: Plan, { head, base }: Sides, changes: UnitChanges): Promise<Plan> {
  const owners = plan.objects.filter(
    ({ action, removal, handover, fate }) =>
      action === "delete" && removal?.cascades && handover === undefined && ["now", "maybe"].includes(fate?.when ?? "now"),
  );
  if (owners.length === 0) return plan;
  const baseUnits = [...base.selections.values()].map(({ unit }) => unit);
  if (!baseUnits.some((unit) => isRemote(unit) && owners.some(({ object }) => isDeletedWith(unit, object)))) return plan;
  // Environments often have deployer objects of the same name, so the search starts at those that the change removes.
  const remainingUnits = new Set(baseUnits.filter((unit) => changes.findSuccessor(unit) === undefined || changes.droppedIds.has(unit.id)));
  const deletions: PlannedObject[] = [];
  for (const { object, file, range } of owners.filter(({ removal }) => removal?.owner === undefined)) {
    const units = [...remainingUnits].filter((unit) => isDeletedWith(unit, object) && remainingUnits.delete(unit));
    for (const cascaded of (await followCascade(base, units)).objects.filter((one) => one.isRemote)) {
      const planned: PlannedObject = {
        object: cascaded.key,
        action: "delete",
        fate: { when: "maybe", cause: "race" },
        removal: { owner: cascaded.owner, sparedBy: undefined, successor: undefined, cascades: cascaded.cascades === true },
        findings: [],
        file,
        range,
      };
      const statement = describePrunedObjects([{ ...cascaded, race: "It is in another cluster, which was not read" }], undefined);
      const finding = deletionLosesData(cascaded)
        ? createObjectFinding(planned, removesObject, statement, head.getRuleConfig(file))
        : undefined;
      deletions.push(withFinding(planned, finding));
    }
  }
  return deletions.length === 0 ? plan : { ...plan, objects: [...plan.objects, ...deletions] };
}

function isRemote({ deployer }: ApplyUnit): boolean {
  return deployer !== undefined && findDestination(deployer.value) !== undefined;
}
