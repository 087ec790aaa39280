/**
 * Reads the inventories of deleted deployer objects from the base's files, for `followCascade`. They stand in where the
 * compared cluster has none: nothing applies the object, it deploys to another cluster, or its build is incomplete.
 */

import { asMap, type Value, withEntry } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { isDataLoss } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataImpact } from "../../../shared/ownership/model/data.ts";
import {
  type CascadeRow,
  followCascade,
  type InventoryEntry,
  type OwnerInventory,
} from "../../applyPlan/analysis/public.ts";
import {
  type ApplyUnit,
  findCascadingDeletion,
  findDestination,
  getToolProfile,
  hasCascadingDeletion,
  listTrackingMetadata,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { traverseUnits, type UnitTree } from "../selection/unitTree.ts";
import { storeController, unknownObjectKey, withTracking } from "../simulation/applyBase.ts";
import { placeDeployer } from "../simulation/usualNamespaces.ts";
import { readUnitContent } from "./deployedObjects.ts";
import { listUnknownReleases, type UnknownRelease, unknownClaim } from "./unknownCharts.ts";

interface RemovedUnit {
  readonly unit: ApplyUnit;
  /** Whether the unit or one of its ancestors deploys to another cluster. */
  readonly isRemote: boolean;
}

interface BaseEntry extends InventoryEntry {
  readonly dataImpact: DataImpact;
  readonly deployedBy: RemovedUnit;
  /** Whether the object is missing from its unit's build output. */
  readonly isLeftOut: boolean;
  /** The units that it declares or generates. */
  readonly units: readonly ApplyUnit[];
}

type RootDeletion = Pick<CascadeRow<BaseEntry>, "key" | "outcome" | "units">;

/** What the base says of one unit's deployer object. */
export interface BaseOwner extends RemovedUnit {
  readonly key: ObjectKey;
  /** Undefined if its deletion leaves its objects alone. */
  readonly inventory: BaseInventory | undefined;
}

interface BaseInventory extends OwnerInventory<BaseEntry> {
  /** The releases whose charts are unknown, so that their objects have no entries. */
  readonly unknownReleases: readonly UnknownRelease[];
  readonly isComplete: boolean;
}

export interface BaseCascade {
  readonly rows: readonly CascadeRow<BaseEntry>[];
  /** The deployer objects that are deleted, at any depth. */
  readonly owners: readonly BaseOwner[];
}

/** `paths` are the base's files whose project config applies. */
export type DataJudge = (object: Value, paths: readonly (string | undefined)[]) => DataImpact;

/** Follows the deletion of these units' deployer objects through the base's inventories. */
export async function followBaseCascade(
  base: UnitTree,
  units: readonly ApplyUnit[],
  judge: DataJudge,
): Promise<BaseCascade> {
  const ownersByUnitId = await readOwners(base, units, judge);
  const deletions = units.flatMap((unit): readonly RootDeletion[] => {
    const key = ownersByUnitId.get(unit.id)?.key;
    return key === undefined ? [] : [{ key, outcome: { kind: "deleted", isCertain: true }, units: [unit] }];
  });
  // Units are told apart by their IDs, since those of different clusters can have deployer objects with the same key.
  const owners = new Set<BaseOwner>();
  const rows = followCascade<RootDeletion, BaseEntry>(deletions, (deletion) =>
    deletion.units.flatMap(({ id }) => {
      const owner = ownersByUnitId.get(id);
      if (owner === undefined || owners.has(owner)) return [];
      owners.add(owner);
      return owner.inventory ?? [];
    }),
  );
  return { rows, owners: [...owners] };
}

/** Builds the units and their descendants ahead, because `followCascade` cannot wait for a build. */
async function readOwners(
  base: UnitTree,
  units: readonly ApplyUnit[],
  judge: DataJudge,
): Promise<ReadonlyMap<string, BaseOwner>> {
  const ownersByUnitId = new Map<string, BaseOwner>();
  await traverseUnits<RemovedUnit>(
    units.map((unit) => ({ unit, isRemote: isRemote(unit) })),
    (level) => base.index(level.map(({ unit }) => unit)),
    async (removed) => {
      const owner = await readOwner(base, removed, judge);
      if (owner !== undefined) ownersByUnitId.set(removed.unit.id, owner);
      const children = owner?.inventory?.entries.flatMap((entry) => entry.units) ?? [];
      return children.map((unit) => ({ unit, isRemote: removed.isRemote || isRemote(unit) }));
    },
  );
  return ownersByUnitId;
}

async function readOwner(base: UnitTree, removed: RemovedUnit, judge: DataJudge): Promise<BaseOwner | undefined> {
  const { unit } = removed;
  const content = await readUnitContent(base, unit);
  const { release, objects, children, outcome } = content;
  if (content.unit.deployer === undefined) return undefined;
  const deployer = placeDeployer(content.unit.deployer);
  const { key: owner, value: controller } = storeController(deployer);
  const keys = [...objects.map(({ key }) => key), unknownObjectKey];
  const status = getToolProfile(unit).records?.createStatus(deployer, keys, release);
  const cascade = findCascadingDeletion(withEntry(asMap(controller), "status", status));
  if (cascade === undefined) return { ...removed, key: owner, inventory: undefined };

  const entries = objects.map(
    ({ key, value, file, origin }): BaseEntry => ({
      key,
      live: withTracking(value, listTrackingMetadata({ ...unit, deployer }, release, key)),
      isAsSent: true,
      dataImpact: judge(value, [unit.declaredAt.file, file]),
      deployedBy: removed,
      isLeftOut: origin !== "rendered",
      units: children.filter((child) => isDeletedWith(child, key)),
    }),
  );
  const countsClaims = isDataLoss(judge(unknownClaim, [unit.declaredAt.file]));
  const unknownReleases = (await listUnknownReleases(base, content, owner)).map((unknown) => ({
    ...unknown,
    storage: unknown.storage.filter(({ isKept }) => countsClaims && !isKept),
  }));
  const inventory = { owner, cascade, entries, unknownReleases, isComplete: outcome === "complete" };
  return { ...removed, key: owner, inventory };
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

function isRemote({ deployer }: ApplyUnit): boolean {
  return deployer !== undefined && findDestination(deployer.value) !== undefined;
}
