/**
 * Finds what is deleted together with a removed deployer object, where the compared cluster has no inventory for it:
 * nothing applies that object, it deploys to another cluster, or its build is incomplete. The base's files are used as
 * the inventory instead.
 */

import { asMap, type Value, withEntry } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { isDataLoss, judgeDeletion } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { PrunedObject } from "../../../shared/ownership/model/applyPolicy.ts";
import type { DataImpact } from "../../../shared/ownership/model/data.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { ChangedFile } from "../../applyPlan/types/public.ts";
import { deletionLosesData } from "../../checks/rules/public.ts";
import {
  type ApplyUnit,
  findCascadingDeletion,
  findDestination,
  getObjectId,
  getToolProfile,
  hasCascadingDeletion,
  listTrackingMetadata,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { traverseUnits, type UnitTree } from "../selection/unitTree.ts";
import { storeController, unknownObjectKey, withTracking } from "../simulation/applyBase.ts";
import { placeDeployer } from "../simulation/usualNamespaces.ts";
import { readDataKinds } from "./dataKinds.ts";
import { readUnitContent } from "./deployedObjects.ts";
import { describeStorage, listUnknownReleases, type UnknownRelease, unknownClaim } from "./unknownCharts.ts";

export interface CascadedObject extends PrunedObject {
  readonly key: ObjectKey;
  readonly owner: ObjectKey;
  readonly deployedBy: ApplyUnit;
  readonly isRemote: boolean;
  /** Whether the object is missing from its unit's build output. */
  readonly isLeftOut: boolean;
  /** Set for a deployer object that stands for the data of its release, whose chart is unknown. */
  readonly standsForRelease?: true;
}

interface RemovedUnit {
  readonly unit: ApplyUnit;
  /** Whether the unit or one of its ancestors deploys to another cluster. */
  readonly isRemote: boolean;
}

interface Cascade {
  readonly objects: readonly CascadedObject[];
  /** The generated deployer objects that are deleted together with their generator. */
  readonly generatedKeys: readonly ObjectKey[];
  /** The releases whose charts are unknown. One that asks for storage is also in `objects`, as its deployer object. */
  readonly unknownReleases: readonly UnknownRelease[];
  /** Whether a unit could not be rendered in full. */
  readonly isIncomplete: boolean;
}

/** `paths` are the base's files whose project config applies. */
type DataJudge = (object: Value, paths: readonly (string | undefined)[]) => DataImpact;

/** Finds what the deletion of these units' deployer objects deletes, at any depth. */
export async function followCascade(base: UnitTree, units: readonly ApplyUnit[], judge: DataJudge): Promise<Cascade> {
  const generatedKeysByUnitId = new Map<string, ObjectKey>();
  let isIncomplete = false;
  const objectsByUnitId = new Map<string, readonly CascadedObject[]>();
  const releasesByUnitId = new Map<string, readonly UnknownRelease[]>();
  async function visit(removed: RemovedUnit): Promise<readonly RemovedUnit[]> {
    const { unit } = removed;
    const content = await readUnitContent(base, unit);
    const { release, children, outcome } = content;
    if (content.unit.deployer === undefined) return [];
    const deployer = placeDeployer(content.unit.deployer);
    const controller = storeController(deployer);
    const keys = [...content.objects.map(({ key }) => key), unknownObjectKey];
    const status = getToolProfile(unit).records?.createStatus(deployer, keys, release);
    const cascade = findCascadingDeletion(withEntry(asMap(controller.value), "status", status));
    if (deployer.generatedBy !== undefined) generatedKeysByUnitId.set(unit.id, controller.key);
    if (cascade === undefined) return [];
    isIncomplete ||= outcome !== "complete";
    const ownerName = formatObjectKey(controller.key);
    const origin = {
      owner: controller.key,
      unit: ownerName,
      cause: `it goes with ${ownerName}`,
      notPrunedReason: undefined,
    };
    const objects = content.objects.flatMap(({ key, value, file, origin: objectOrigin }) => {
      const live = withTracking(value, listTrackingMetadata({ ...unit, deployer }, release, key));
      if (cascade.deletesObject(live) === false) return [];
      const place = { deployedBy: unit, isRemote: removed.isRemote, isLeftOut: objectOrigin !== "rendered" };
      const dataImpact = judge(value, [unit.declaredAt.file, file]);
      return {
        ...cascade.policy,
        ...origin,
        ...place,
        key,
        live,
        dataImpact,
        cascades: children.some((child) => isDeletedWith(child, key)),
      };
    });
    const countsClaims = isDataLoss(judge(unknownClaim, [unit.declaredAt.file]));
    const releases = (await listUnknownReleases(base, content, controller.key)).map((unknown) => ({
      ...unknown,
      storage: unknown.storage.filter(({ isKept }) => countsClaims && !isKept),
    }));
    const storing = releases.find(({ storage }) => storage.length > 0);
    const standIn: CascadedObject | undefined = storing && {
      ...cascade.policy,
      ...origin,
      cause: storing.problem.message,
      key: controller.key,
      live: controller.value,
      dataImpact: { kind: "atRisk", reason: describeStorage(storing) },
      deployedBy: unit,
      isRemote: removed.isRemote,
      isLeftOut: false,
      standsForRelease: true,
    };
    releasesByUnitId.set(unit.id, releases);
    objectsByUnitId.set(unit.id, standIn === undefined ? objects : [...objects, standIn]);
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
    unknownReleases: visitedIds.flatMap((id) => releasesByUnitId.get(id) ?? []),
    isIncomplete,
  };
}

/** Whether `key` is the unit's deployer object, or a generator whose deletion also deletes that object. */
export function isDeletedWith({ deployer }: ApplyUnit, key: ObjectKey): boolean {
  function hasKey(object: Value): boolean {
    const { kind, name, namespace = key.namespace } = readObjectKey(object);
    return kind === key.kind && name === key.name && namespace === key.namespace;
  }
  const { value, generatedBy } = deployer ?? {};
  return (
    (value !== undefined && hasKey(value)) ||
    (generatedBy !== undefined && hasKey(generatedBy) && hasCascadingDeletion(generatedBy))
  );
}

/** Lists what would be deleted if someone deleted these units' deployer objects. Undefined if that is nothing. */
export async function findPossibleCascade(
  base: UnitTree,
  removedUnits: readonly ApplyUnit[],
): Promise<ChangedFile["cascade"]> {
  const units = removedUnits.filter(
    ({ deployer }) => deployer && (!deployer.generatedBy || hasCascadingDeletion(deployer.generatedBy)),
  );
  const { generatedKeys, isIncomplete, ...cascade } = await followCascade(base, units, (object, paths) =>
    judgeDeletion(object, { dataKinds: readDataKinds(base, paths) }),
  );
  // A unit may apply its own deployer object, which must not be listed as part of its own cascade.
  const distinctObjects = new Map(cascade.objects.map((object) => [getObjectId(object.key), object]));
  const objects = [...distinctObjects.values()].filter(({ key }) => !units.some((unit) => isDeletedWith(unit, key)));
  if (objects.length + generatedKeys.length === 0 && !isIncomplete) return undefined;
  const listKeys = (losesData: boolean) =>
    objects.flatMap((object) => (deletionLosesData(object) === losesData ? object.key : []));
  return {
    withData: listKeys(true),
    others: [...listKeys(false), ...generatedKeys],
    ...(isIncomplete && { isIncomplete }),
  };
}

function isRemote({ deployer }: ApplyUnit): boolean {
  return deployer !== undefined && findDestination(deployer.value) !== undefined;
}
