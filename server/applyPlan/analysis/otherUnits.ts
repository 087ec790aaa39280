/**
 * Finds out whether another tool has also deployed an object, through a Helm release, Kustomization, HelmRelease or
 * Application, and whether that unit still lists the object. Nothing is read for an object that only its own deployer
 * has applied.
 *
 * Invariant: a unit that is not found counts as `unknown`, never as deleted, because Flux and Argo CD can deploy from
 * another cluster.
 */

import { valueAt } from "../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import { isReleaseAbsent } from "../../../shared/manifest/helmMetadata.ts";
import {
  type Applier,
  getUpToDateLiveObject,
  type LiveObject,
  type RetirableUnit,
} from "../../../shared/ownership/model/snapshot.ts";
import {
  findCascadingDeletion,
  findDeployer,
  findDeployerOfApplier,
  indexObjectKeys,
  listTrackingUnits,
  nameUnit,
  type TrackingUnit,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import type { ApplierResolver } from "./appliers.ts";

export function findOtherUnits(
  sources: SessionSources,
  object: LocatedObject,
  live: LiveObject,
  applier: Applier,
): readonly RetirableUnit[] {
  if (!applier.decided) return [];
  return listTrackingUnits(live, findDeployerOfApplier(applier)).map((unit) => ({
    name: nameUnit(unit.deployer, unit.owner.name),
    managers: unit.managers,
    presence: findPresence(sources, object, unit),
  }));
}

function findPresence(
  { live, releases }: SessionSources,
  { file, summary }: LocatedObject,
  unit: TrackingUnit,
): RetirableUnit["presence"] {
  const controllerKey = unit.deployer.getControllerKey?.(unit.owner);
  if (controllerKey === undefined) {
    const release = toRelease(unit);
    const revisions = release && releases.getRevisions(file.target, release);
    return revisions === undefined || isReleaseAbsent(revisions) ? "unknown" : "exists";
  }
  const controller = getUpToDateLiveObject(live.answer(file.target, controllerKey));
  if (controller === undefined) return "unknown";
  // Without a status there is no inventory, which is not the same as an inventory that lacks the object.
  if (valueAt(controller, "status") === undefined) return "exists";
  const inventory = unit.deployer.inventory?.(controller) ?? findCascadingDeletion(controller)?.managedObjectKeys;
  if (inventory === undefined) return "exists";
  return indexObjectKeys(inventory).has(summary.key) ? "lists" : "unknown";
}

function toRelease({ deployer, owner: { name, namespace } }: TrackingUnit): HelmRelease | undefined {
  return deployer.kind === undefined && namespace !== undefined ? { name, namespace } : undefined;
}

/** Limits how many other units are read from the cluster for one file, since its live objects can name any number. */
const maxUnitsPerFile = 20;

/**
 * Lists the deployer objects and Helm releases that must be read before `findOtherUnits` is called. Only those of the
 * file's objects that were read from a cluster are considered.
 */
export function listOtherUnitReads(
  { live, appliers }: SessionSources & { readonly appliers: ApplierResolver },
  file: OpenFile,
  objects: readonly LocatedObject[],
): { readonly keys: readonly ObjectKey[]; readonly releases: readonly HelmRelease[] } {
  const fileTool = findDeployer({
    controller: file.deployers[0],
    release: file.unit?.source.kind === "chart" ? file.unit.source.release : undefined,
  });
  const units = objects.flatMap((object) => {
    const answer = live.stored(file.target, object.summary.key);
    // Resolving the applier parses the manifest, so the usual case of no other tool is ruled out first.
    if (!("state" in answer) || answer.state !== "live" || listTrackingUnits(answer.live, fileTool).length === 0)
      return [];
    const applier = appliers.resolve(object);
    return applier.decided ? listTrackingUnits(answer.live, findDeployerOfApplier(applier)) : [];
  });
  const unitsById = new Map(units.map((unit) => [JSON.stringify([unit.deployer.kind, unit.owner]), unit]));
  const distinctUnits = [...unitsById.values()].slice(0, maxUnitsPerFile);
  return {
    keys: distinctUnits.flatMap(({ deployer, owner }) => deployer.getControllerKey?.(owner) ?? []),
    releases: distinctUnits.flatMap((unit) => toRelease(unit) ?? []),
  };
}
