/**
 * Fields other than defaults that the API server sets on each update of some kinds: derived fields, and those only it may change.
 * Counterpart in Go: the registries' `PrepareForUpdate` and the conversions of core/v1 and apps/v1.
 */
import { isList, isMap, stringAt, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { withServiceFields } from "./serviceFields.ts";

/** Adds the server-set fields to a built-in object that replaces `live`. */
export function withServerFields(object: Value, live: Value): Value {
  const fill = isMap(object) && isMap(live) ? kinds.get(`${stringAt(object, "apiVersion")} ${stringAt(object, "kind")}`) : undefined;
  return fill === undefined ? object : fill(object as ValueMap, live as ValueMap);
}

const kinds: ReadonlyMap<string, (object: ValueMap, live: ValueMap) => Value> = new Map([
  ["v1 Service", withServiceFields],
  ["v1 Node", restoreDerivedFields(syncPodCidrs)],
  ["v1 PersistentVolumeClaim", restoreDerivedFields(syncDataSources)],
  ["apps/v1 DaemonSet", keepTemplateGeneration],
]);

/** Restores spec fields that are derived from other fields. `copies` computes their values. */
function restoreDerivedFields(copies: (spec: ValueMap) => Readonly<Record<string, Value | undefined>>) {
  return (object: ValueMap, live: ValueMap): ValueMap => {
    const spec = object.get("spec");
    if (!isMap(spec)) return object;
    const stored = new Map(spec);
    for (const [name, copy] of Object.entries(copies(spec)))
      if (copy !== undefined && !spec.has(name) && valueAt(live, "spec", name) !== undefined) stored.set(name, copy);
    return stored.size === spec.size ? object : new Map(object).set("spec", stored);
  };
}

/** A Node's `podCIDR` mirrors the first of its `podCIDRs`. */
function syncPodCidrs(spec: ValueMap): Readonly<Record<string, Value | undefined>> {
  const [first, all] = [spec.get("podCIDR"), spec.get("podCIDRs")];
  return { podCIDR: isList(all) ? all[0] : undefined, podCIDRs: first === undefined ? undefined : [first] };
}

/** `dataSource` and `dataSourceRef` mirror each other, unless the source is in another namespace. */
function syncDataSources(spec: ValueMap): Readonly<Record<string, Value | undefined>> {
  const isNear = (stringAt(spec, "dataSourceRef", "namespace") ?? "") === "";
  return { dataSource: isNear ? spec.get("dataSourceRef") : undefined, dataSourceRef: spec.get("dataSource") };
}

/** Keeps the server's template generation annotation. */
function keepTemplateGeneration(object: ValueMap, live: ValueMap): ValueMap {
  const [metadata, count] = [object.get("metadata"), valueAt(live, "metadata", "annotations", generation)];
  if (!isMap(metadata) || count === undefined || valueAt(metadata, "annotations", generation) === count) return object;
  const annotations = metadata.get("annotations");
  const kept = new Map(isMap(annotations) ? annotations : []).set(generation, count);
  return new Map(object).set("metadata", new Map(metadata).set("annotations", kept));
}

const generation = "deprecated.daemonset.template.generation";
