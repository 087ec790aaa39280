/**
 * Determines which Flux or Argo CD object in the workspace applies a given object. Several may apply the same folder,
 * to different clusters.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { AppliedRevisions } from "../../../shared/ownership/model/history.ts";
import { getUpToDateLiveObject, type LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import { type DeployerConfig, isSameTrackingOwner, type TrackingOwner } from "./deployer.ts";
import { findDeployer, getSettingsObjectKeys } from "./registry.ts";
import { getToolProfile } from "./tools.ts";

interface LiveObjectLookup {
  answer(target: ClusterTarget, key: ObjectKey): LiveLookupResult;
  findServedType?(target: ClusterTarget, key: ObjectKey): SchemaType | undefined;
}

/**
 * Returns the controller object that the live object's tracking labels name; undefined unless exactly one matches. An
 * untracked or new object matches every controller object.
 */
export function findTrackingController(
  controllers: readonly DeployerObject[],
  liveObject: Value | undefined,
): DeployerObject | undefined {
  const trackingControllers =
    liveObject === undefined ? [] : controllers.filter((controller) => isTrackedBy(controller, liveObject));
  const candidates =
    trackingControllers.length > 0
      ? trackingControllers
      : controllers.filter(
          (controller) => liveObject === undefined || findTrackingOwner(controller, liveObject) === undefined,
        );
  return candidates.length === 1 ? candidates[0] : undefined;
}

/** Whether a live object carries the tracking label or annotation of this controller object. */
export function isTrackedBy(controller: DeployerObject, liveObject: Value, settings?: Value): boolean {
  const tracker = findTrackingOwner(controller, liveObject, settings);
  return tracker !== undefined && isSameTrackingOwner(tracker, controller);
}

function findTrackingOwner(controller: DeployerObject, liveObject: Value, settings?: Value): TrackingOwner | undefined {
  return findDeployer({ controller })?.findTrackingOwner(liveObject, { controller, settings });
}

/** Builds the deployer configuration of a unit from its controller object and the live cluster state. */
export function readDeployerConfig(
  liveObjects: LiveObjectLookup,
  {
    target,
    unit,
    helmMajor,
  }: Pick<DeployerConfig, "helmMajor"> & { readonly target: ClusterTarget; readonly unit?: ApplyUnit | undefined },
  controller: DeployerObject | undefined,
): DeployerConfig {
  const chartRelease = unit?.source.kind === "chart" ? unit.source.release : undefined;
  // A chart without a namespace is rendered for "default", but its live objects are looked up in the context's
  // namespace or in saved objects.
  const isNamespaceUnset =
    chartRelease?.namespace === "default" && controller === undefined && target.namespace === undefined;
  const release = chartRelease && {
    name: chartRelease.name,
    namespace: isNamespaceUnset ? undefined : chartRelease.namespace,
  };
  // Return a Helm release only for the helm CLI, not for a chart that a controller or kubectl applies.
  if (controller === undefined)
    return unit?.deployer === undefined && !(unit && getToolProfile(unit).isAssumed)
      ? { release, upgradeFlags: chartRelease?.upgradeFlags, helmMajor }
      : {};
  const settingsKeys = getSettingsObjectKeys(controller);
  const readObject = (key: ObjectKey | undefined): Value | undefined =>
    key && getUpToDateLiveObject(liveObjects.answer(target, key));
  const liveController = readLiveController(liveObjects, target, controller);
  const controllerKey = getControllerKey(controller);
  return {
    controller,
    commit: controller.commit,
    release,
    decision: findDeployer({ controller })?.decide?.({
      controller,
      liveController,
      chart: chartRelease?.identity,
    }),
    liveController,
    controllerType: controllerKey && liveController ? liveObjects.findServedType?.(target, controllerKey) : undefined,
    settings: readObject(settingsKeys.settings),
    parameters: readObject(settingsKeys.parameters),
    project:
      settingsKeys.project && liveObjects.answer(target, settingsKeys.project).state === "absent"
        ? null
        : readObject(settingsKeys.project),
    workload: readObject(settingsKeys.workload),
  };
}

/**
 * The parts of a live controller object that apply policies read. The rest of its status changes at each
 * reconciliation, and is not compared.
 */
const liveControllerParts = [
  ["spec"],
  ["metadata", "annotations"],
  ["status", "resources"],
  ["status", "sync"],
  ["status", "operationState", "phase"],
  ["status", "operationState", "operation"],
];

export function isSameDeployerConfig(a: DeployerConfig, b: DeployerConfig): boolean {
  return (
    (["controller", "controllerType", "lastRelease", "settings", "parameters", "project", "workload"] as const).every(
      (key) => a[key] === b[key],
    ) &&
    (["release", "releaseMethod", "releaseManager", "upgradeFlags", "helmMajor", "decision"] as const).every((key) =>
      isSameJson(a[key], b[key]),
    ) &&
    isSameJson(findAppliedRevisions(a), findAppliedRevisions(b)) &&
    liveControllerParts.every((keys) =>
      equalValues(valueAt(a.liveController, ...keys) ?? null, valueAt(b.liveController, ...keys) ?? null),
    )
  );
}

/** Undefined unless the live controller object names a revision that it has applied. */
export function findAppliedRevisions({ controller, liveController }: DeployerConfig): AppliedRevisions | undefined {
  const revisions =
    liveController === undefined ? undefined : findDeployer({ controller })?.readAppliedRevisions?.(liveController);
  if (revisions === undefined || revisions.commitIds.length === 0) return undefined;
  // Keep only Git commit ids. A revision may also be a chart version or an image digest.
  const commitIds = [...new Set(revisions.commitIds)].filter((id) => /^(?:[\da-f]{40}|[\da-f]{64})$/.test(id));
  return { ...revisions, commitIds };
}

/** Returns the key for reading a controller object from the cluster; undefined if its namespace is unknown. */
export function getControllerKey({ value, name, namespace }: DeployerObject): ObjectKey | undefined {
  const apiVersion = stringAt(value, "apiVersion");
  const kind = stringAt(value, "kind");
  return apiVersion === undefined || kind === undefined || namespace === undefined
    ? undefined
    : { apiVersion, kind, namespace, name };
}

/** Reads the controller object from the cluster; undefined if it is missing or applies another folder there. */
export function readLiveController(
  liveObjects: LiveObjectLookup,
  target: ClusterTarget,
  controller: DeployerObject,
): Value | undefined {
  const key = getControllerKey(controller);
  const liveController = key && getUpToDateLiveObject(liveObjects.answer(target, key));
  if (liveController === undefined || controller.commit?.changesFolder) return liveController;
  return joinSourcePaths(liveController) === joinSourcePaths(controller.value) || isMoved(controller, liveController)
    ? liveController
    : undefined;
}

/**
 * Whether an Application has only moved to another source path, so that `liveController` is still the same object. That
 * is assumed if the repository defines no other of its name, and both have the same repositories and destination.
 */
function isMoved(controller: DeployerObject, liveController: Value): boolean {
  const isOnlyDefinition = controller.sameName.size === 1 && !controller.isBuiltRepeatedly;
  return isOnlyDefinition && findDeployer({ controller })?.hasSameTarget?.(controller.value, liveController) === true;
}

/**
 * Lists the deployer objects of the unit's ancestors that share their name with another object in the repository, as
 * when each cluster has its own definition. The live object of that name shows which definition this cluster runs.
 */
export function listNamesakeAncestors(unit: ApplyUnit | undefined): readonly DeployerObject[] {
  const parent = unit?.parent;
  if (parent === undefined) return [];
  const outerNamesakes = listNamesakeAncestors(parent);
  return parent.deployer && parent.deployer.sameName.size > 1 ? [parent.deployer, ...outerNamesakes] : outerNamesakes;
}

/**
 * Whether this deployer object is meant for another cluster. That is so if the live object's source paths differ from
 * this object's, and match those of another object of the same name in the repository.
 */
export function belongsToOtherCluster(
  { value, sameName }: DeployerObject,
  answer: LiveLookupResult | undefined,
): boolean {
  if (answer === undefined || !("live" in answer)) return false;
  const liveSourcePaths = joinSourcePaths(answer.live.object);
  return (
    liveSourcePaths !== joinSourcePaths(value) &&
    [...sameName].some((sameNamedObject) => joinSourcePaths(sameNamedObject) === liveSourcePaths)
  );
}

export function joinSourcePaths(object: Value): string {
  const spec = valueAt(object, "spec") ?? null;
  const sources = [spec, valueAt(spec, "source") ?? null, ...listAt(spec, "sources")];
  return sources
    .flatMap((source) => stringAt(source, "path") ?? [])
    .map((sourcePath) => sourcePath.split("/").filter((segment) => segment !== "" && segment !== "."))
    .map((segments) => segments.join("/"))
    .join();
}
