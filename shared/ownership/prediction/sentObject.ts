/**
 * Builds the request body: the manifest plus the fields that the applier adds. These are the namespace of the context,
 * a deployer's own labels and annotations, and the defaults that Flux's library writes into objects whose type it
 * knows.
 *
 * Invariant: apart from tracking labels, a field is added only if the applier already owns it, and it gets its live
 * value.
 */

import { normalizeAsGoClientSends } from "../../apply/asStored.ts";
import { lastAppliedAnnotation } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { stripMeta } from "../../apply/stripMeta.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../../fieldpath/pathElement.ts";
import {
  childAt,
  difference,
  fieldSetFromPaths,
  hasAtOrBelow,
  isEmpty,
  iteratePaths,
  leaves,
} from "../../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import { isBuiltInKind } from "../../schema/bundled.ts";
import type { SchemaType } from "../../schema/model.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../typed/atPath.ts";
import { mergeValidatedValues } from "../../typed/merge.ts";
import { extractItems } from "../../typed/remove.ts";
import { computeFieldSet } from "../../typed/toFieldSet.ts";
import { memoize } from "../../util/collections.ts";
import type { ApplyPolicy } from "../model/applyPolicy.ts";
import { compareLiveValueWithDefault, findDefaultOfLiveField, wasSentEmpty } from "../model/defaults.ts";
import { removeFieldsAt, withIgnoredFieldsFromLive } from "../model/ignoredFields.ts";
import type { LiveObject, LiveSource, Snapshot } from "../model/snapshot.ts";
import { convertMaskedStringData } from "../model/stringData.ts";
import { getTrackingLabelManager, isEntryAdoptedByApplier, isMetadataAddedByManager } from "../owners/deployers.ts";
import { findAppliersManagedFieldsEntry } from "../owners/owners.ts";
import { listHelmReleaseMetadata } from "../owners/releaseOwnership.ts";
import { findValidationErrors, isDroppedByGoType } from "./schemaProblems.ts";

/** The manifest object plus the fields that the deployer adds. Memoized. */
export const getSentObject: (snapshot: Snapshot) => Value = memoize((snapshot) => {
  const { applier, live, policy } = snapshot;
  const droppedPaths = findValidationErrors(snapshot).flatMap((problem) =>
    isDroppedByGoType(snapshot, problem) ? [problem.path] : [],
  );
  let sentObject = removeFieldsAt(withResolvedNamespace(snapshot), droppedPaths, snapshot.kind.type);
  for (const [key, value] of policy?.trackingLabels ?? [])
    sentObject = setNestedValue(sentObject, ["metadata", "labels", key], value);
  for (const [key, value] of policy?.initialTrackingAnnotations ?? [])
    sentObject = setNestedValue(sentObject, ["metadata", "annotations", key], value);
  for (const { section, key, value } of listHelmReleaseMetadata(snapshot))
    sentObject = setNestedValue(sentObject, ["metadata", section, key], value);
  if (!applier.decided || applier.with !== "server-side" || live.state !== "live") return sentObject;
  const applierEntry = findAppliersManagedFieldsEntry(snapshot);
  // After a switch from client-side apply, the tracking metadata is in the applier's Update entry, in one that it
  // adopts, or in none.
  const { object: liveObject, managedFields } = live.live;
  const heldFields =
    managedFields.length === 0
      ? [computeFieldSet(new Map([["metadata", valueAt(liveObject, "metadata") ?? null]]), snapshot.kind.type)]
      : managedFields
          .filter((entry) => entry.manager === applier.manager || isEntryAdoptedByApplier(snapshot, entry))
          .map(({ fields }) => fields);
  const objectWithTracking = heldFields.reduce(
    (object, fields) => addTrackingMetadata(object, { manager: applier.manager, fields }, liveObject, policy),
    sentObject,
  );
  return applierEntry !== undefined && isNormalizedByDeployer(snapshot)
    ? addDefaultsOwnedByApplier(snapshot, objectWithTracking, applierEntry, live.live)
    : objectWithTracking;
});

/**
 * `getSentObject` after the deployer's normalization: Flux converts stringData to data and omits what its Go types
 * omit.
 */
export const getNormalizedSentObject: (snapshot: Snapshot) => Value = memoize((snapshot) => {
  const sentObject = getSentObject(snapshot);
  if (!isNormalizedByDeployer(snapshot)) return sentObject;
  const normalizedObject = normalizeAsGoClientSends(convertMaskedStringData(sentObject), snapshot.kind.type);
  const portsPath = portsPathsByKind.get(snapshot.object.kind);
  return portsPath === undefined
    ? normalizedObject
    : addResetTargetPorts(snapshot, addPortProtocols(normalizedObject, portsPath));
});

/**
 * A Service port's Go type cannot omit `targetPort`, so Flux sends a zero, and the server resets a different live
 * `targetPort` to the port's own number.
 */
function addResetTargetPorts({ object, live, kind }: Snapshot, sentObject: Value): Value {
  if (object.kind !== "Service" || live.state !== "live") return sentObject;
  const portsPath = fieldPath("spec", "ports");
  const children = listValueChildren(valueAtPath(sentObject, portsPath, kind.type), typeAtPath(kind.type, portsPath));
  const ports = children.map(({ element, value: port }) => {
    const number = valueAt(port, "port") ?? null;
    const liveTarget = valueAtPath(live.live.object, [...portsPath, element, field("targetPort")], kind.type);
    const isReset =
      isMap(port) && !port.has("targetPort") && liveTarget !== undefined && !equalValues(liveTarget, number);
    return isReset ? new Map(port).set("targetPort", number) : port;
  });
  return ports.some((port, index) => port !== children[index]?.value)
    ? setNestedValue(sentObject, ["spec", "ports"], ports)
    : sentObject;
}

const podPortsPath = ["spec", "containers", "ports"];

/** The ports to which Flux adds the protocol. Counterpart in Go: `UnstructuredWithScheme` of Flux's pkg/ssa. */
const portsPathsByKind: ReadonlyMap<string, readonly string[]> = new Map([
  ["Service", ["spec", "ports"]],
  ["Pod", podPortsPath],
  ["CronJob", ["spec", "jobTemplate", "spec", "template", ...podPortsPath]],
  ...["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job"].map((kind): [string, string[]] => [
    kind,
    ["spec", "template", ...podPortsPath],
  ]),
]);

function addPortProtocols(value: Value, path: readonly string[]): Value {
  if (isList(value)) return value.map((item) => addPortProtocols(item, path));
  if (!isMap(value)) return value;
  const [key, ...remainingPath] = path;
  if (key === undefined) return value.has("protocol") ? value : new Map(value).set("protocol", "TCP");
  const child = value.get(key);
  return child === undefined ? value : new Map(value).set(key, addPortProtocols(child, remainingPath));
}

/**
 * Whether the deployer converts the object to its Go type and back before sending it, as Flux does for built-in kinds.
 * The conversion adds defaults and empty maps.
 */
export function isNormalizedByDeployer({ policy, object }: Snapshot): boolean {
  return policy?.roundTripsThroughGoTypes === true && isBuiltInKind(object);
}

/**
 * The namespace in which the live object was looked up in the cluster; undefined if it is unknown or the object was
 * read from a file.
 */
export function getClusterLookupNamespace(source: LiveSource): string | undefined {
  return source.from === "cluster" ? source.namespace : undefined;
}

function withResolvedNamespace(snapshot: Snapshot): Value {
  const { object, kind, live } = snapshot;
  const manifest = withIgnoredFieldsFromLive(snapshot);
  const metadata = valueAt(manifest, "metadata");
  if (!isMap(manifest) || !isMap(metadata)) return manifest;
  // Clients and the server both clear the namespace of a cluster-scoped object.
  if (!kind.namespaced && kind.schemaSource !== "deduced" && object.namespace !== undefined)
    return new Map(manifest).set("metadata", new Map([...metadata].filter(([key]) => key !== "namespace")));
  if (!kind.namespaced || object.namespace !== undefined) return manifest;
  let namespace: string | undefined;
  if (live.state === "live") namespace = stringAt(live.live.object, "metadata", "namespace");
  else if (live.state === "absent") namespace = getClusterLookupNamespace(live.source);
  return namespace === undefined
    ? manifest
    : new Map(manifest).set("metadata", new Map(metadata).set("namespace", namespace));
}

/** Whether the path is a label or annotation with which this deployer tracks its objects. */
export function isAddedByDeployer({ applier, policy }: Snapshot, path: FieldPath): boolean {
  return applier.decided && isMetadataAddedByManager(getTrackingLabelManager(applier), path, policy);
}

/** Adds the tracking labels and annotations that the deployer set before, with their previous values. */
export function addTrackingMetadata(
  object: Value,
  applierEntry: Pick<ManagedFieldsEntry, "manager" | "fields">,
  liveObject: Value,
  policy?: ApplyPolicy,
): Value {
  let objectWithTracking = object;
  for (const section of ["labels", "annotations"]) {
    const ownedMetadata = childAt(applierEntry.fields, field("metadata"));
    const ownedKeys = ownedMetadata && childAt(ownedMetadata, field(section))?.members;
    for (const ownedKey of ownedKeys ?? []) {
      if (
        ownedKey.kind !== "field" ||
        ownedKey.name === lastAppliedAnnotation ||
        !isMetadataAddedByManager(applierEntry.manager, fieldPath("metadata", section, ownedKey.name), policy)
      )
        continue;
      const value = valueAt(liveObject, "metadata", section, ownedKey.name);
      if (value === undefined || valueAt(objectWithTracking, "metadata", section, ownedKey.name) !== undefined)
        continue;
      objectWithTracking = setNestedValue(objectWithTracking, ["metadata", section, ownedKey.name], value);
    }
  }
  return objectWithTracking;
}

/** Sets a value at a path of map keys. Returns the object unchanged if an ancestor is not a map. */
function setNestedValue(object: Value, [key, ...remainingKeys]: readonly string[], value: Value): Value {
  if (key === undefined) return value;
  if (!isMap(object) && object !== null) return object;
  const map = new Map(object);
  return map.set(key, setNestedValue(map.get(key) ?? null, remainingKeys, value));
}

/** Adds the defaults and empty maps that the applier owns below the manifest's fields. */
function addDefaultsOwnedByApplier(
  snapshot: Snapshot,
  object: Value,
  applierEntry: ManagedFieldsEntry,
  { object: live }: LiveObject,
): Value {
  const { type } = snapshot.kind;
  const sentFields = stripMeta(computeFieldSet(object, type));
  const ownedUnsentPaths = [...iteratePaths(leaves(difference(applierEntry.fields, sentFields)))].filter(
    (path) => !hasAtOrBelow(sentFields, path) && (path.length === 1 || hasAtOrBelow(sentFields, path.slice(0, -1))),
  );
  const emptyValuePaths = ownedUnsentPaths.filter((path) => wasSentEmpty(snapshot, path));
  const defaultedFields = fieldSetFromPaths(
    ownedUnsentPaths.filter((path) => !wasSentEmpty(snapshot, path) && isDefaultOfSentObject(snapshot, object, path)),
  );
  const emptyValueObjects = emptyValuePaths.map((path) =>
    buildObjectWithValueAt(path, isList(valueAtPath(live, path, type)) ? [] : new Map()),
  );
  const [mergedAdditions] = mergePairwise(
    isEmpty(defaultedFields)
      ? emptyValueObjects
      : [extractItems(live, defaultedFields, type, true), ...emptyValueObjects],
    type,
  );
  return mergedAdditions === undefined ? object : mergeValidatedValues(mergedAdditions, object, type);
}

/**
 * Whether the live value is the default that the field gets in `sentObject`. A default that is copied from a sibling
 * field counts only if that sibling is sent. Otherwise `serviceAccountName` and its deprecated alias, which default to
 * each other, could never be removed.
 */
function isDefaultOfSentObject(snapshot: Snapshot, sentObject: Value, path: FieldPath): boolean {
  if (compareLiveValueWithDefault(snapshot, path) !== "default") return false;
  const fieldDefault = findDefaultOfLiveField(snapshot, path);
  if (typeof fieldDefault === "string" || fieldDefault.from === undefined) return true;
  return valueAtPath(sentObject, [...path.slice(0, -1), field(fieldDefault.from)], snapshot.kind.type) !== undefined;
}

/**
 * Merges all objects into one, and returns it in a list that is empty if there are no objects. They are merged in
 * pairs, because merging them one by one would take quadratic time.
 */
function mergePairwise(objects: readonly Value[], type: SchemaType): readonly Value[] {
  if (objects.length < 2) return objects;
  const mergedPairs: Value[] = [];
  for (let i = 0; i < objects.length; i += 2) {
    const first = objects[i] as Value;
    const second = objects[i + 1];
    mergedPairs.push(second === undefined ? first : mergeValidatedValues(first, second, type));
  }
  return mergePairwise(mergedPairs, type);
}

/** Builds a minimal object with the value at the path, including the merge keys of enclosing items. */
function buildObjectWithValueAt(path: FieldPath, value: Value): Value {
  return path.reduceRight<Value>((childValue, element) => {
    if (element.kind === "field") return new Map([[element.name, childValue]]);
    if (element.kind !== "key") return isList(childValue) ? childValue : [childValue];
    const item = new Map(element.keys.map(({ name, value: key }): [string, Value] => [name, key]));
    if (isMap(childValue)) for (const [name, entry] of childValue) item.set(name, entry);
    return [item];
  }, value);
}
