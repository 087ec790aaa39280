/**
 * Builds the request body: the manifest plus the fields that the applier adds. These are the namespace of the context, a deployer's
 * own labels and annotations, and the defaults that Flux's library writes into objects whose type it knows.
 * Invariant: apart from tracking labels, only what the applier owns already is added, with the values that the live object has.
 */

import { normalizeAsStored } from "../apply/asStored.ts";
import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { stripMeta } from "../apply/stripMeta.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { childAt, difference, hasAtOrBelow, isEmpty, iteratePaths, leaves, setOfAll } from "../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { mergeValid } from "../typed/merge.ts";
import { extractItems } from "../typed/remove.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import type { ApplyPolicy } from "./applyPolicy.ts";
import { compareWithDefault, wasSentEmpty } from "./defaults.ts";
import { isAddedByManager, isAdopted } from "./deployers.ts";
import { restoreIgnoredValues } from "./ignoredFields.ts";
import { memoize } from "./memoize.ts";
import { findOwnEntry } from "./owners.ts";
import { listReleaseMetadata } from "./releaseOwnership.ts";
import { convertMaskedStringData } from "./secrets.ts";
import type { LiveObject, LiveSource, Snapshot } from "./snapshot.ts";

/** The manifest object plus the fields that the deployer adds. Memoized. */
export const getSentObject: (snapshot: Snapshot) => Value = memoize(compute);

/**
 * `getSentObject` after the deployer's normalization: Flux converts stringData to data and omits what its Go types
 * omit.
 */
export const getDeployedObject: (snapshot: Snapshot) => Value = memoize((snapshot) => {
  const sent = getSentObject(snapshot);
  return isRewritten(snapshot) ? normalizeAsStored(convertMaskedStringData(sent), null, snapshot.kind.type) : sent;
});

/** Whether its deployer turns the object into its Go type and back before it sends it, which writes defaults and empty maps: Flux does. */
export function isRewritten({ policy, object }: Snapshot): boolean {
  return policy?.normalizesObjects === true && findBundledKind(object.apiVersion, object.kind) !== undefined;
}

function compute(snapshot: Snapshot): Value {
  const { applier, live, policy } = snapshot;
  let sent = setNamespace(snapshot);
  for (const [key, value] of policy?.trackingLabels ?? []) sent = setNested(sent, ["metadata", "labels", key], value);
  for (const [key, value] of policy?.newAnnotations ?? []) sent = setNested(sent, ["metadata", "annotations", key], value);
  for (const { map, key, value } of listReleaseMetadata(snapshot)) sent = setNested(sent, ["metadata", map, key], value);
  if (!applier.decided || applier.with !== "server-side" || live.state !== "live") return sent;
  const migrated = live.live.managedFields.find((entry) => entry.manager === applier.manager && isAdopted(snapshot, entry));
  if (migrated !== undefined) sent = addTrackingMetadata(sent, migrated, live.live.object, policy);
  const own = findOwnEntry(snapshot);
  // After a switch from client-side apply, the tracking labels are still in the applier's Update entry.
  const tracked = live.live.managedFields
    .filter(({ manager }) => manager === applier.manager)
    .reduce((object, entry) => addTrackingMetadata(object, entry, live.live.object, policy), sent);
  return own !== undefined && isRewritten(snapshot) ? addOwnedDefaults(snapshot, tracked, own, live.live) : tracked;
}

/** The namespace of the context that an object is, or would be, in; undefined where that is not known. */
export function resolveNamespace(source: LiveSource): string | undefined {
  return source.from === "cluster" ? source.namespace : undefined;
}

function setNamespace(snapshot: Snapshot): Value {
  const { object, kind, live } = snapshot;
  const manifest = restoreIgnoredValues(snapshot);
  const metadata = valueAt(manifest, "metadata");
  if (!kind.namespaced || object.namespace !== undefined || !isMap(manifest) || !isMap(metadata)) return manifest;
  const namespace =
    live.state === "live"
      ? stringAt(live.live.object, "metadata", "namespace")
      : live.state === "absent"
        ? resolveNamespace(live.source)
        : undefined;
  return namespace === undefined ? manifest : new Map(manifest).set("metadata", new Map(metadata).set("namespace", namespace));
}

/** Adds the tracking labels and annotations that the deployer set before, with their previous values. */
export function addTrackingMetadata(
  object: Value,
  own: Pick<ManagedFieldsEntry, "manager" | "fields">,
  before: Value,
  policy?: ApplyPolicy,
): Value {
  let tracked = object;
  for (const map of ["labels", "annotations"]) {
    const ownedMetadata = childAt(own.fields, field("metadata"));
    const names = ownedMetadata && childAt(ownedMetadata, field(map))?.members;
    for (const name of names ?? []) {
      if (
        name.kind !== "field" ||
        name.name === lastAppliedAnnotation ||
        !isAddedByManager(own.manager, fieldPath("metadata", map, name.name), policy)
      )
        continue;
      const value = valueAt(before, "metadata", map, name.name);
      if (value === undefined || valueAt(tracked, "metadata", map, name.name) !== undefined) continue;
      tracked = setNested(tracked, ["metadata", map, name.name], value);
    }
  }
  return tracked;
}

/** Sets a value at a path of map keys. Returns the object unchanged if an ancestor is not a map. */
function setNested(object: Value, [key, ...rest]: readonly string[], value: Value): Value {
  if (key === undefined) return value;
  if (!isMap(object) && object !== null) return object;
  const map = new Map(object);
  return map.set(key, setNested(map.get(key) ?? null, rest, value));
}

/** Adds the defaults and empty maps that the applier owns below the manifest's fields. */
function addOwnedDefaults(snapshot: Snapshot, object: Value, own: ManagedFieldsEntry, { object: live }: LiveObject): Value {
  const { type } = snapshot.kind;
  const now = stripMeta(fieldSetOf(object, type));
  const added = [...iteratePaths(leaves(difference(own.fields, now)))].filter(
    (path) => !hasAtOrBelow(now, path) && (path.length === 1 || hasAtOrBelow(now, path.slice(0, -1))),
  );
  const empty = added.filter((path) => wasSentEmpty(snapshot, path));
  const defaults = setOfAll(added.filter((path) => !wasSentEmpty(snapshot, path) && compareWithDefault(snapshot, path) === "default"));
  const parts = empty.map((path) => buildMinimalObject(path, isList(valueAtPath(live, path, type)) ? [] : new Map()));
  const [all] = mergePairwise(isEmpty(defaults) ? parts : [extractItems(live, defaults, type, true), ...parts], type);
  return all === undefined ? object : mergeValid(all, object, type);
}

/** Merges pairwise, because merging sequentially would take quadratic time. */
function mergePairwise(parts: readonly Value[], type: SchemaType): readonly Value[] {
  if (parts.length < 2) return parts;
  const half = parts.flatMap((part, i) =>
    i % 2 === 1 ? [] : [i + 1 < parts.length ? mergeValid(part, parts[i + 1] ?? null, type) : part],
  );
  return mergePairwise(half, type);
}

/** Builds a minimal object with the value at the path, including the merge keys of enclosing items. */
function buildMinimalObject(path: FieldPath, value: Value): Value {
  return path.reduceRight<Value>((below, element) => {
    if (element.kind === "field") return new Map([[element.name, below]]);
    if (element.kind !== "key") return isList(below) ? below : [below];
    const item = new Map(element.keys.map(({ name, value: key }): [string, Value] => [name, key]));
    if (isMap(below)) for (const [name, entry] of below) item.set(name, entry);
    return [item];
  }, value);
}
