/**
 * How Argo CD recognizes its objects: by an annotation (the default since 3.0), a label (before), or both. Where
 * neither argocd-cm nor the version decides the method, the live object shows it. Counterpart in Go: `ResourceTracking`.
 */

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { FieldSelector } from "../../../../shared/ownership/model/fieldSelector.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName, getManagerTool } from "../../../../shared/ownership/owners/managers.ts";
import {
  type ApplyRequest,
  type DeployerConfig,
  identifyObject,
  isSameTrackingOwner,
  type TrackingOwner,
} from "../deployer.ts";
import { isVersionAtLeast } from "./version.ts";

const trackingAnnotation = "argocd.argoproj.io/tracking-id";
const defaultTrackingLabel = "app.kubernetes.io/instance";
/** The label that Argo CD's own Helm chart configures. */
const chartTrackingLabel = "argocd.argoproj.io/instance";

export function findTrackingApplication(liveObject: Value, config: DeployerConfig): TrackingOwner | undefined {
  if (hasCopiedTrackingId(liveObject, config)) return undefined;
  // With `annotation+label`, the label is only for other tools.
  const label = findTrackingMethod(config)?.includes("annotation")
    ? undefined
    : (findApplicationLabel(liveObject, config)?.[1] ?? stringAt(liveObject, "metadata", "labels", chartTrackingLabel));
  const instanceName = readTrackingId(liveObject)?.split(":")[0] ?? label;
  return instanceName === undefined ? undefined : parseInstanceName(instanceName);
}

/**
 * Whether the tracking annotation names another object, as when a controller copies it. Argo CD then neither compares
 * nor prunes this one.
 */
function hasCopiedTrackingId(liveObject: Value, config: DeployerConfig): boolean {
  const objectId = /^[^:]*:(.*)$/.exec(readTrackingId(liveObject) ?? "")?.[1];
  if (objectId === undefined || findTrackingMethod(config) === "label") return false;
  const { group, kind, namespace, name } = identifyObject({ manifest: liveObject, live: undefined });
  // A cluster-scoped object is recorded with the destination's namespace.
  return !objectId.startsWith(`${group}/${kind}:${namespace && `${namespace}/`}`) || !objectId.endsWith(`/${name}`);
}

/**
 * Returns the name of the field manager that put the Application's tracking label on an object. Undefined if Argo CD
 * itself has ever written to that object.
 */
export function findLabelCopier(liveObject: Value, config: DeployerConfig): string | undefined {
  const [key] = findApplicationLabel(liveObject, config) ?? [];
  if (key === undefined || readTrackingId(liveObject) !== undefined) return undefined;
  const live = decodeLiveObject(liveObject);
  const owner = live.managedFields.find(({ fields }) => has(fields, fieldPath("metadata", "labels", key)));
  return owner === undefined || hasArgoFieldManager({ live })
    ? undefined
    : getManagerDisplayName(owner, { aliases: {} });
}

/** Returns the tracking labels that the next sync sets; undefined if they cannot be determined. */
export function findTrackingLabels(request: ApplyRequest): ReadonlyMap<string, string> | undefined {
  const { controller, settings, live, manifest } = request;
  if (controller === undefined || live === undefined) return undefined;
  const trackingMethod = findTrackingMethod(request);
  if (trackingMethod === "annotation" || isUntrackedKind(request)) return new Map();
  const applicationLabel = findApplicationLabel(live.object, request);
  if (trackingMethod?.includes("label"))
    return new Map([applicationLabel ?? [readTrackingLabelKey(settings), controller.name.slice(0, 63)]]);
  if (readTrackingId(live.object) !== undefined) {
    // The object is tracked by annotation, so a matching label that the manifest also sets probably comes from the
    // manifest, not Argo CD.
    return applicationLabel === undefined || valueAt(manifest, "metadata", "labels", applicationLabel[0]) !== undefined
      ? undefined
      : new Map([applicationLabel]);
  }
  const trackingLabel = applicationLabel ?? (settings === undefined ? guessCustomTrackingLabel(request) : undefined);
  return trackingLabel && new Map([trackingLabel]);
}

/**
 * Returns the tracking annotation that the sync sets on an existing object, if this Application syncs the object for
 * the first time or the object has lost the annotation.
 */
export function findFirstSyncAnnotations(request: ApplyRequest): ReadonlyMap<string, string> | undefined {
  const { controller, live } = request;
  if (
    controller === undefined ||
    live === undefined ||
    findTrackingMethod(request) === "label" ||
    isUntrackedKind(request)
  )
    return undefined;
  const trackingId = readTrackingId(live.object);
  const isCopied = hasCopiedTrackingId(live.object, request);
  if (trackingId !== undefined && !isCopied) {
    const [instance = "", ...objectId] = trackingId.split(":");
    const tracker = parseInstanceName(instance);
    // A tracking id has a namespace prefix only if the Application lives outside Argo CD's own namespace. The old id
    // tells whether the new id needs a prefix only if the old id has this Application's namespace or no prefix.
    // Otherwise predict nothing.
    if (tracker.name === controller.name || (tracker.namespace ?? controller.namespace) !== controller.namespace)
      return undefined;
    const newInstance = instance.slice(0, -tracker.name.length) + controller.name;
    return new Map([[trackingAnnotation, [newInstance, ...objectId].join(":")]]);
  }
  if ((hasArgoFieldManager(request) && !isCopied && !hasLostTrackingId(request)) || live.managedFields.length === 0)
    return undefined;
  const { group, kind, namespace, name } = identifyObject(request);
  const recordedNamespace = namespace || (stringAt(controller.value, "spec", "destination", "namespace") ?? "");
  return new Map([[trackingAnnotation, `${controller.name}:${group}/${kind}:${recordedNamespace}/${name}`]]);
}

/**
 * Returns the live object's tracking label if its value names this Application. The key alone proves nothing, since
 * Helm charts set the default label too.
 */
function findApplicationLabel(liveObject: Value, config: DeployerConfig): readonly [string, string] | undefined {
  const { controller, settings } = config;
  if (findTrackingMethod(config) === "annotation") return undefined;
  const keys = settings === undefined ? [chartTrackingLabel, defaultTrackingLabel] : [readTrackingLabelKey(settings)];
  for (const key of keys) {
    const value = stringAt(liveObject, "metadata", "labels", key);
    if (value !== undefined && controller !== undefined && isSameTrackingOwner(parseInstanceName(value), controller))
      return [key, value];
  }
  return undefined;
}

/**
 * Guesses a custom tracking label on a synced object: the only label that has the Application's name as its value and
 * is not in the manifest.
 */
function guessCustomTrackingLabel({ controller, live, manifest }: ApplyRequest): readonly [string, string] | undefined {
  const labels = valueAt(live?.object, "metadata", "labels");
  if (controller === undefined || !isMap(labels) || !hasArgoFieldManager({ live })) return undefined;
  const [labelKey, ...otherLabelKeys] = [...labels.keys()].filter(
    (name) => labels.get(name) === controller.name && valueAt(manifest, "metadata", "labels", name) === undefined,
  );
  return labelKey === undefined || otherLabelKeys.length > 0 ? undefined : [labelKey, controller.name];
}

/**
 * Whether an object without the tracking annotation should have it, because Argo CD tracks by annotation. False if the
 * object still has the tracking label of an earlier method.
 */
function hasLostTrackingId(request: ApplyRequest): boolean {
  const { settings, live } = request;
  return (
    findTrackingMethod(request)?.includes("annotation") === true &&
    !stringAt(live?.object, "metadata", "labels", readTrackingLabelKey(settings))
  );
}

/**
 * Argo CD's comparison overlooks a missing tracking annotation if the object has the tracking label, as most charts'
 * objects do. Counterpart in Go: `Normalize`.
 */
export function listOverlookedTrackingFields(request: ApplyRequest): readonly FieldSelector[] {
  const isOverlooked = lacksTrackingId(request.live?.object, request) && !hasLostTrackingId(request);
  return isOverlooked ? [["metadata", "annotations", trackingAnnotation]] : [];
}

/** Argo CD adds no tracking label or annotation to a CRD, and so never prunes one. */
function isUntrackedKind(request: ApplyRequest): boolean {
  return identifyObject(request).kind === "CustomResourceDefinition";
}

/** Whether a CRD lacks any mark by which Argo CD could track it. Its manifest may bring such a mark along. */
export function isUntrackedCrd(liveObject: Value | undefined, config: DeployerConfig): boolean {
  return (
    liveObject !== undefined &&
    isUntrackedKind({ manifest: liveObject, live: undefined }) &&
    findTrackingApplication(liveObject, config) === undefined
  );
}

/** Whether Argo CD tracks by annotation, and the object has none. That is so if no sync has ever had to write to it. */
export function lacksTrackingId(liveObject: Value | undefined, config: DeployerConfig): boolean {
  const usesAnnotation = findTrackingMethod(config)?.includes("annotation") === true;
  return usesAnnotation && liveObject !== undefined && readTrackingId(liveObject) === undefined;
}

function hasArgoFieldManager({ live }: Pick<ApplyRequest, "live">): boolean {
  return live?.managedFields.some(({ manager }) => getManagerTool(manager) === "argo") === true;
}

/** Undefined if argocd-cm was not read, or if it names no method and Argo CD is not known to be 3.0 or later. */
function findTrackingMethod(config: DeployerConfig): string | undefined {
  const { settings } = config;
  const defaultMethod = settings !== undefined && isVersionAtLeast(config, 3, 0) ? "annotation" : undefined;
  return stringAt(settings, "data", "application.resourceTrackingMethod") || defaultMethod;
}

function readTrackingLabelKey(argoConfigMap: Value | undefined): string {
  return stringAt(argoConfigMap, "data", "application.instanceLabelKey") || defaultTrackingLabel;
}

function readTrackingId(liveObject: Value): string | undefined {
  return stringAt(liveObject, "metadata", "annotations", trackingAnnotation);
}

/** An Application outside Argo CD's own namespace is recorded as `namespace_name`. */
function parseInstanceName(instance: string): TrackingOwner {
  const [name = "", namespace] = instance.split("_").reverse();
  return { name, namespace };
}

/** The Application that the default tracking label would name. Charts set that label too. */
export function guessTrackingApplication(liveObject: Value): TrackingOwner | undefined {
  const instance = stringAt(liveObject, "metadata", "labels", defaultTrackingLabel);
  return instance === undefined ? undefined : parseInstanceName(instance);
}
