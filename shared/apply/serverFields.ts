/**
 * Fields other than defaults that the API server sets on each update of some kinds: derived fields, and those only it
 * may change. Counterpart in Go: the registries' `PrepareForUpdate` and the conversions of core/v1 and apps/v1.
 */
import { isList, isMap, stringAt, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { withServerSetServiceFields } from "./serviceFields.ts";

/** Adds the server-set fields to a built-in object that replaces `live`. */
export function withServerSetFields(object: Value, live: Value): Value {
  const addServerFields =
    isMap(object) && isMap(live)
      ? serverFieldSettersByKind.get(`${stringAt(object, "apiVersion")} ${stringAt(object, "kind")}`)
      : undefined;
  return addServerFields === undefined ? object : addServerFields(object as ValueMap, live as ValueMap);
}

const serverFieldSettersByKind: ReadonlyMap<string, (object: ValueMap, live: ValueMap) => Value> = new Map([
  ["v1 Service", withServerSetServiceFields],
  ["v1 Node", createDerivedFieldRestorer(derivePodCidrs)],
  ["v1 PersistentVolumeClaim", createDerivedFieldRestorer(deriveDataSources)],
  ["apps/v1 DaemonSet", keepTemplateGeneration],
]);

/**
 * Returns a function that restores the spec fields that the server derives from other fields. `deriveFields` computes
 * their values.
 */
function createDerivedFieldRestorer(deriveFields: (spec: ValueMap) => Readonly<Record<string, Value | undefined>>) {
  return (object: ValueMap, live: ValueMap): ValueMap => {
    const spec = object.get("spec");
    if (!isMap(spec)) return object;
    const storedSpec = new Map(spec);
    for (const [name, derivedValue] of Object.entries(deriveFields(spec)))
      if (derivedValue !== undefined && !spec.has(name) && valueAt(live, "spec", name) !== undefined)
        storedSpec.set(name, derivedValue);
    return storedSpec.size === spec.size ? object : new Map(object).set("spec", storedSpec);
  };
}

/** A Node's `podCIDR` mirrors the first of its `podCIDRs`. */
function derivePodCidrs(spec: ValueMap): Readonly<Record<string, Value | undefined>> {
  const podCidr = spec.get("podCIDR");
  const podCidrs = spec.get("podCIDRs");
  return {
    podCIDR: isList(podCidrs) ? podCidrs[0] : undefined,
    podCIDRs: podCidr === undefined ? undefined : [podCidr],
  };
}

/** `dataSource` and `dataSourceRef` mirror each other, unless the source is in another namespace. */
function deriveDataSources(spec: ValueMap): Readonly<Record<string, Value | undefined>> {
  const isSameNamespace = (stringAt(spec, "dataSourceRef", "namespace") ?? "") === "";
  return { dataSource: isSameNamespace ? spec.get("dataSourceRef") : undefined, dataSourceRef: spec.get("dataSource") };
}

/** Copies the DaemonSet's template generation annotation, which the server maintains, from the live object. */
function keepTemplateGeneration(object: ValueMap, live: ValueMap): ValueMap {
  const metadata = object.get("metadata");
  const liveGeneration = valueAt(live, "metadata", "annotations", templateGenerationAnnotation);
  if (
    !isMap(metadata) ||
    liveGeneration === undefined ||
    valueAt(metadata, "annotations", templateGenerationAnnotation) === liveGeneration
  )
    return object;
  const annotations = metadata.get("annotations");
  const updatedAnnotations = new Map(isMap(annotations) ? annotations : []).set(
    templateGenerationAnnotation,
    liveGeneration,
  );
  return new Map(object).set("metadata", new Map(metadata).set("annotations", updatedAnnotations));
}

export const templateGenerationAnnotation = "deprecated.daemonset.template.generation";
