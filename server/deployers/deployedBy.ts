/** Which controller object of the workspace applies an object: a folder may be applied by several, for several clusters. */

import { listAt, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { getCurrentObject, type LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import { isSameText } from "../common/graph.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import { type DeployerConfig, isSameTracker, type Tracker } from "./deployer.ts";
import { findDeployer } from "./registry.ts";

interface LiveObjects {
  answer(target: ClusterTarget, key: ObjectKey): LiveAnswer;
}

/** Finds the only controller that matches the live object's tracking labels. An untracked or new object matches all of them. */
export function findTrackingController(controllers: readonly DeployerObject[], live: Value | undefined): DeployerObject | undefined {
  const tracking = live === undefined ? [] : controllers.filter((controller) => isTrackedBy(controller, live));
  const possible =
    tracking.length > 0 ? tracking : controllers.filter((controller) => live === undefined || findTracker(controller, live) === undefined);
  return possible.length === 1 ? possible[0] : undefined;
}

/** Whether a live object carries the tracking label or annotation of this controller object. */
export function isTrackedBy(controller: DeployerObject, live: Value, settings?: Value): boolean {
  const tracker = findTracker(controller, live, settings);
  return tracker !== undefined && isSameTracker(tracker, controller);
}

function findTracker(controller: DeployerObject, live: Value, settings?: Value): Tracker | undefined {
  return findDeployer({ controller })?.findTracker(live, { controller, settings });
}

/** Completes a controller object with what the cluster says about it. */
export function readDeployerConfig(
  live: LiveObjects,
  { target, unit }: { readonly target: ClusterTarget; readonly unit?: ApplyUnit | undefined },
  controller: DeployerObject | undefined,
): DeployerConfig {
  const chart = unit?.source.kind === "chart" ? unit.source.release : undefined;
  // A chart is rendered for "default" where nothing names a namespace, but its objects are found by the context or in saved files.
  const isNamespaceUnset = chart?.namespace === "default" && controller === undefined && target.namespace === undefined;
  const release = chart && { name: chart.name, namespace: isNamespaceUnset ? undefined : chart.namespace };
  // A chart that a controller or kubectl applies is not a release of the helm command.
  if (controller === undefined)
    return unit?.deployer === undefined && unit?.tool !== "kubectl" ? { release, upgradeFlags: chart?.upgradeFlags } : {};
  const settingsKey = getSettingsKey(controller);
  return {
    controller,
    release,
    isSuspended: [controller.value, readLiveController(live, target, controller)].some(
      (object) => valueAt(object, "spec", "suspend") === true,
    ),
    settings: settingsKey && getCurrentObject(live.answer(target, settingsKey)),
  };
}

export function isSameConfig(a: DeployerConfig, b: DeployerConfig): boolean {
  const isSameRelease =
    a.release?.name === b.release?.name &&
    a.release?.namespace === b.release?.namespace &&
    a.lastRelease === b.lastRelease &&
    isSameText(a.upgradeFlags, b.upgradeFlags);
  return a.controller === b.controller && a.isSuspended === b.isSuspended && a.settings === b.settings && isSameRelease;
}

/** The key of a controller object in the cluster; undefined where its namespace is not known. */
export function getControllerKey({ value, name, namespace }: DeployerObject): ObjectKey | undefined {
  const [apiVersion, kind] = [stringAt(value, "apiVersion"), stringAt(value, "kind")];
  return apiVersion === undefined || kind === undefined || namespace === undefined ? undefined : { apiVersion, kind, namespace, name };
}

export function getSettingsKey(controller: DeployerObject): ObjectKey | undefined {
  return findDeployer({ controller })?.settingsKey?.(controller);
}

/** Reads the controller object from the cluster; undefined if it is missing or applies another folder there. */
export function readLiveController(live: LiveObjects, target: ClusterTarget, deployer: DeployerObject): Value | undefined {
  const key = getControllerKey(deployer);
  const object = key && getCurrentObject(live.answer(target, key));
  return object !== undefined && joinSourcePaths(object) === joinSourcePaths(deployer.value) ? object : undefined;
}

/** Whether the live controller object matches the folders of another object with the same name, rather than this one's. */
export function belongsToOtherCluster({ value, sameName }: DeployerObject, answer: LiveAnswer | undefined): boolean {
  if (answer === undefined || !("live" in answer)) return false;
  const folders = joinSourcePaths(answer.live.object);
  return folders !== joinSourcePaths(value) && [...sameName].some((other) => joinSourcePaths(other) === folders);
}

function joinSourcePaths(object: Value): string {
  const spec = valueAt(object, "spec") ?? null;
  const sources = [spec, valueAt(spec, "source") ?? null, ...listAt(spec, "sources")];
  return sources
    .flatMap((source) => stringAt(source, "path") ?? [])
    .map((name) => name.split("/").filter((part) => part !== "" && part !== "."))
    .map((parts) => parts.join("/"))
    .join();
}
