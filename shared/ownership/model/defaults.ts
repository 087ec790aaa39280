/**
 * The API server's default values, which the OpenAPI documents mostly lack. The table for built-in types was recorded
 * from a real server (test/cluster/tables); a custom resource's defaults come from its schema.
 * Invariant: "none" or a value is returned only if it was observed or declared. Everything else is "unknown".
 */

import { equalValues } from "../../fieldpath/compare.ts";
import { printJson } from "../../fieldpath/json.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { equalPaths, fieldPath } from "../../fieldpath/pathElement.ts";
import {
  fromPlainJson,
  isList,
  isMap,
  stringAt,
  type Value,
  type ValueList,
  type ValueMap,
  valueAt,
  withEntry,
} from "../../fieldpath/value.ts";
import { findBundledKind, getOwnProperty, isBuiltInKind } from "../../schema/bundled.ts";
import data from "../../schema/defaults.json" with { type: "json" };
import { getGoSerializationRules } from "../../schema/goFields.ts";
import type { SchemaType } from "../../schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../../schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../typed/atPath.ts";
import { memoize } from "../../util/collections.ts";
import type { Snapshot } from "./snapshot.ts";

/** The server's default for an absent field; "unknown" if it cannot be predicted. */
export type FieldDefault =
  | {
      readonly value: Value;
      /** The sibling field from which the server copies the default, if it does. */
      readonly from?: string;
    }
  | "none"
  | "unknown";

/** The parts of a snapshot needed to look up defaults. */
export interface DefaultsContext {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind"> & Partial<Pick<Snapshot["object"], "name">>;
  readonly kind: Pick<Snapshot["kind"], "type" | "schemaSource">;
}

/**
 * The default of the field at a path. `siblings`: the parent map after the apply, since some defaults depend on a
 * sibling (imagePullPolicy on the image's tag, rollingUpdate on the strategy's type).
 */
export function findServerDefault(context: DefaultsContext, path: FieldPath, siblings: ValueMap): FieldDefault {
  const lastElement = path.at(-1);
  const parentType = typeAtPath(context.kind.type, path.slice(0, -1));
  if (lastElement === undefined || parentType === undefined || context.kind.schemaSource === "deduced")
    return "unknown";
  // List items are never defaulted.
  if (lastElement.kind !== "field") return "none";
  if (path.length === 1 && lastElement.name === "status") return "unknown";
  return findFieldDefault(
    context,
    getDefaultsKeyForType(parentType, path.slice(0, -1), context.kind.type),
    parentType,
    lastElement.name,
    siblings,
  );
}

/**
 * Applies defaults recursively, as the server does; `isCertain` is true if none was unknown. A subtree equal to
 * `live` is already defaulted. An unknown default inside an atomic value is assumed to keep its live value.
 */
export function withDefaults(context: DefaultsContext, path: FieldPath, value: Value, live?: Value): DefaultedValue {
  if (live !== undefined || !isList(value)) return computeDefaults(context, path, value, live);
  const known = getDefaultedLists(context).get(value);
  if (known !== undefined && equalPaths(known.path, path)) return known.result;
  const result = computeDefaults(context, path, value);
  getDefaultedLists(context).set(value, { path, result });
  return result;
}

interface DefaultedValue {
  readonly value: Value;
  readonly isCertain: boolean;
}

/** Each version of an atomic list is compared with several others, and adding its defaults copies all of its items. */
const getDefaultedLists = memoize(
  (_: DefaultsContext) => new WeakMap<ValueList, { readonly path: FieldPath; readonly result: DefaultedValue }>(),
);

function computeDefaults(context: DefaultsContext, path: FieldPath, value: Value, live?: Value): DefaultedValue {
  const type = typeAtPath(context.kind.type, path);
  if (type === undefined || context.kind.schemaSource === "deduced") return { value, isCertain: false };
  const defaulter = { context, isBuiltIn: isBuiltInKind(context.object), isCertain: true };
  const defaultedValue = applyDefaults(
    defaulter,
    value,
    type,
    getDefaultsKeyForType(type, path, context.kind.type),
    live,
  );
  return { value: defaultedValue, isCertain: defaulter.isCertain };
}

interface DefaultingState {
  readonly context: DefaultsContext;
  readonly isBuiltIn: boolean;
  isCertain: boolean;
}

function applyDefaults(
  defaulter: DefaultingState,
  value: Value,
  type: SchemaType,
  defaultsKey: string,
  live?: Value,
  isInsideAtomic = false,
): Value {
  // Skip a subtree that equals the live one, and a new CRD's schema, which gets no defaults and is expensive to copy.
  if (value === live || (live === undefined && defaultsKey.endsWith(".JSONSchemaProps"))) return value;
  const atom = resolveSchemaType(type);
  const isAtomic = isInsideAtomic || (isList(value) ? atom?.list : atom?.map)?.relationship === "atomic";
  if (isList(value)) {
    const itemType = getListItemType(type);
    const liveItems = isList(live) ? live : [];
    const items =
      itemType === undefined
        ? value
        : value.map((item, i) =>
            applyDefaults(defaulter, item, itemType, itemType.type.named ?? "", liveItems[i], isAtomic),
          );
    return items.length === liveItems.length && items.every((item, i) => item === liveItems[i]) ? liveItems : items;
  }
  if (!isMap(value)) return live !== undefined && equalValues(value, live) ? live : value;
  const liveMap: ValueMap | undefined = isMap(live) ? live : undefined;
  const defaultedMap = new Map(value);
  // Unlike a loop over the entries, `forEach` allocates no pairs.
  value.forEach((child, key) => {
    const liveChild = liveMap?.get(key);
    const childType = typeof child === "string" || child === liveChild ? undefined : getFieldType(type, key);
    if (childType === undefined) return;
    const childDefaultsKey = child === null ? "" : (childType.type.named ?? `${defaultsKey}.${key}`);
    defaultedMap.set(key, applyDefaults(defaulter, child, childType, childDefaultsKey, liveChild, isAtomic));
  });
  const tolerations = defaultedMap.get("tolerations");
  if (defaulter.context.object.kind === "Pod" && defaultsKey === podSpecTypeName && isList(tolerations)) {
    defaultedMap.set("tolerations", addDefaultTolerations(defaulter.context, tolerations, liveMap?.get("tolerations")));
  }
  if (liveMap !== undefined && isShallowEqual(defaultedMap, liveMap)) return liveMap;
  for (const key of listDefaultableFields(defaulter.context, defaultsKey, type)) {
    // Go cannot tell an empty string from an absent one unless the field is a pointer.
    const isZero =
      value.get(key) === "" &&
      defaulter.isBuiltIn &&
      getGoSerializationRules(type.type).zeroValuesByField.get(key) === "";
    if (value.has(key) && !isZero) continue;
    const fieldDefault = findFieldDefault(defaulter.context, defaultsKey, type, key, value);
    const liveChild = liveMap?.get(key);
    if (fieldDefault === "unknown") defaulter.isCertain = false;
    const knownValue =
      typeof fieldDefault === "string" ? undefined : withoutGatedDefault(defaultsKey, key, fieldDefault.value, liveMap);
    const defaultValue = fieldDefault === "unknown" && isAtomic ? liveChild : knownValue;
    if (defaultValue !== undefined)
      defaultedMap.set(key, liveChild !== undefined && equalValues(defaultValue, liveChild) ? liveChild : defaultValue);
  }
  if (defaulter.isBuiltIn)
    for (const [key, zeroValue] of getGoSerializationRules(type.type).zeroValuesByField)
      if (!defaultedMap.has(key)) defaultedMap.set(key, zeroValue);
  return liveMap !== undefined && isShallowEqual(defaultedMap, liveMap) ? liveMap : defaultedMap;
}

/**
 * The path to `maxUnavailable` from each StatefulSet type that contains it. The server sets a default for this field
 * only if its feature gate is on.
 */
const gatedDefaultPaths: Readonly<Record<string, readonly string[]>> = {
  "io.k8s.api.apps.v1.StatefulSetSpec": ["updateStrategy", "rollingUpdate", "maxUnavailable"],
  "io.k8s.api.apps.v1.StatefulSetUpdateStrategy": ["rollingUpdate", "maxUnavailable"],
  "io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy": ["maxUnavailable"],
};

/**
 * Removes the feature-gated field from a default value if the live object lacks that field. Its absence shows that the
 * feature gate is off on this server.
 */
function withoutGatedDefault(
  defaultsKey: string,
  key: string,
  value: Value,
  liveMap: ValueMap | undefined,
): Value | undefined {
  const path = getOwnProperty(gatedDefaultPaths, defaultsKey);
  if (path?.[0] !== key || !isMap(valueAt(liveMap, ...path.slice(0, -1))) || valueAt(liveMap, ...path) !== undefined)
    return value;
  const omit = (parent: Value, [name, ...rest]: readonly string[]): Value | undefined => {
    if (name === undefined || !isMap(parent)) return undefined;
    return withEntry(parent, name, omit(parent.get(name) ?? null, rest));
  };
  return omit(value, path.slice(1));
}

const podSpecTypeName = "io.k8s.api.core.v1.PodSpec";

/** Adds the default tolerations that a Pod lacks. Counterpart in Go: the admission plugin DefaultTolerationSeconds. */
function addDefaultTolerations(
  context: DefaultsContext,
  podTolerations: ValueList,
  liveTolerations: Value | undefined,
): Value {
  const entry = getKindSpecificDefaults(context, podSpecTypeName).tolerations;
  const defaultTolerations = entry !== undefined && entry !== "unknown" && "is" in entry ? fromPlainJson(entry.is) : [];
  if (!isList(defaultTolerations)) return podTolerations;
  const tolerates = (key: Value | undefined): boolean =>
    podTolerations.some(
      (toleration) =>
        [undefined, key].includes(valueAt(toleration, "key")) &&
        [undefined, "NoExecute"].includes(valueAt(toleration, "effect") as string),
    );
  const allTolerations = [
    ...podTolerations,
    ...defaultTolerations.filter((toleration) => !tolerates(valueAt(toleration, "key"))),
  ];
  return liveTolerations !== undefined && equalValues(allTolerations, liveTolerations)
    ? liveTolerations
    : allTolerations;
}

/** Shallow equality of two maps. */
function isShallowEqual(map: ValueMap, other: ValueMap): boolean {
  if (map.size !== other.size) return false;
  for (const [key, value] of map) if (value !== other.get(key)) return false;
  return true;
}

/** The fields that may get a default in a map of this type. */
function listDefaultableFields(context: DefaultsContext, defaultsKey: string, type: SchemaType): Iterable<string> {
  if (isBuiltInKind(context.object)) {
    const crdDefaults = getOwnProperty(crdDefaultsByType, defaultsKey);
    if (crdDefaults !== undefined) return Object.keys(crdDefaults);
    const typeFieldNames = listFieldsWithDefaultRule(
      getOwnProperty(recordedServerDefaults.types, defaultsKey) ?? noDefaultRules,
    );
    const kindFieldNames = listFieldsWithDefaultRule(getKindSpecificDefaults(context, defaultsKey));
    return kindFieldNames.length === 0 ? typeFieldNames : new Set([...typeFieldNames, ...kindFieldNames]);
  }
  return [...(resolveSchemaType(type)?.map?.fields.values() ?? [])]
    .filter((field) => field.default !== undefined)
    .map((field) => field.name);
}

const listFieldsWithDefaultRule = memoize((entries: DefaultRulesByField): readonly string[] => Object.keys(entries));
const noDefaultRules: DefaultRulesByField = {};

function findFieldDefault(
  context: DefaultsContext,
  defaultsKey: string,
  parentType: SchemaType,
  key: string,
  siblings: ValueMap,
): FieldDefault {
  if (!isBuiltInKind(context.object)) return findCrdSchemaDefault(context, parentType, key);
  const label = context.object.kind === "Namespace" ? findNamespaceNameLabel(context, defaultsKey, key) : undefined;
  if (label !== undefined) return { value: label };
  const entry = findDefaultRule(context, defaultsKey, key);
  if (entry !== undefined) return evaluateDefaultRule(entry, siblings);
  if (getOwnProperty(recordedServerDefaults.types, defaultsKey) !== undefined) return "none";
  const getCrdDefault = getOwnProperty(getOwnProperty(crdDefaultsByType, defaultsKey) ?? {}, key);
  if (getCrdDefault !== undefined) return { value: getCrdDefault(stringAt(siblings, "kind") ?? "") };
  if (defaultsKey.endsWith(".CustomResourceDefinitionNames")) return "none";
  // A free-form map has no defaults beyond the table's. For a struct that is not in the table, they are unknown.
  return resolveSchemaType(parentType)?.map?.fields.size === 0 ? "none" : "unknown";
}

function findDefaultRule(context: DefaultsContext, defaultsKey: string, key: string): DefaultRule | undefined {
  return (
    getOwnProperty(getKindSpecificDefaults(context, defaultsKey), key) ??
    getOwnProperty(getOwnProperty(recordedServerDefaults.types, defaultsKey) ?? {}, key)
  );
}

const crdTypePrefix = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition";

/** The recorded table lacks the types of a CRD. Counterpart in Go: `SetDefaults_CustomResourceDefinitionSpec`. */
const crdDefaultsByType: Readonly<Record<string, Readonly<Record<string, (kind: string) => Value>>>> = {
  [`${crdTypePrefix}Names`]: { singular: (kind) => kind.toLowerCase(), listKind: (kind) => `${kind}List` },
  [`${crdTypePrefix}Spec`]: { conversion: () => new Map([["strategy", "None"]]) },
};

/** The default for a Namespace's labels: the server sets `kubernetes.io/metadata.name` to the Namespace's name. */
function findNamespaceNameLabel(
  { object: { name: namespaceName } }: DefaultsContext,
  defaultsKey: string,
  key: string,
): Value | undefined {
  const label = "kubernetes.io/metadata.name";
  if (namespaceName === undefined) return undefined;
  if (defaultsKey.endsWith(".ObjectMeta")) return key === "labels" ? new Map([[label, namespaceName]]) : undefined;
  return defaultsKey.endsWith(".ObjectMeta.labels") && key === label ? namespaceName : undefined;
}

/** A custom resource's defaults come from its CRD. */
function findCrdSchemaDefault(context: DefaultsContext, parentType: SchemaType, key: string): FieldDefault {
  const declaredField = resolveSchemaType(parentType)?.map?.fields.get(key);
  if (declaredField?.default === undefined || declaredField.default === null) return "none";
  return {
    value: applyDefaults(
      { context, isBuiltIn: isBuiltInKind(context.object), isCertain: true },
      declaredField.default,
      { schema: parentType.schema, type: declaredField.type },
      "",
    ),
  };
}

function evaluateDefaultRule(rule: DefaultRule, siblings: ValueMap): FieldDefault {
  if (rule === "unknown") return "unknown";
  if ("is" in rule) return { value: fromPlainJson(rule.is) };
  if ("as" in rule) {
    const siblingValue = siblings.get(rule.as);
    return siblingValue === undefined ? "none" : { value: siblingValue, from: rule.as };
  }
  if (!("by" in rule)) return "none";
  const sibling = siblings.get(rule.by);
  const matchingCase =
    getOwnProperty(rule.cases, classifySiblingField(rule.by, sibling)) ??
    (sibling === undefined ? undefined : getOwnProperty(rule.cases, "present"));
  return matchingCase === undefined ? "unknown" : evaluateDefaultRule(matchingCase, siblings);
}

/** The aspect of a sibling field that a default can depend on: its presence, its value or its image tag. */
export function classifySiblingField(name: string, value: Value | undefined): string {
  if (value === undefined || (isList(value) && value.length === 0)) return "absent";
  if (isList(value) || isMap(value)) return "present";
  if ((name === "image" || name === "reference") && typeof value === "string")
    return isLatestImage(value) ? "latest" : "pinned";
  return `=${printJson(value)}`;
}

/** Whether an image is tagged `latest`, or has neither tag nor digest. */
function isLatestImage(image: string): boolean {
  const [name = "", digest] = image.split("@");
  const [, tag] = name.slice(name.lastIndexOf("/") + 1).split(":");
  return tag === "latest" || (tag === undefined && digest === undefined);
}

/**
 * The type's key in the defaults table: its name or, for an anonymous type, the parent struct's name plus the field.
 */
function getDefaultsKeyForType(type: SchemaType, path: FieldPath, root: SchemaType): string {
  if (type.type.named !== undefined) return type.type.named;
  const lastElement = path.at(-1);
  const parentType = typeAtPath(root, path.slice(0, -1));
  return lastElement?.kind === "field" && parentType?.type.named !== undefined
    ? `${parentType.type.named}.${lastElement.name}`
    : "";
}

function getKindSpecificDefaults(
  { object }: Pick<DefaultsContext, "object">,
  defaultsKey: string,
): DefaultRulesByField {
  return getOwnProperty(getKindSpecificDefaultsByType(object), defaultsKey) ?? noDefaultRules;
}

const getKindSpecificDefaultsByType = memoize(
  (object: DefaultsContext["object"]) =>
    getOwnProperty(recordedServerDefaults.kinds, `${object.apiVersion} ${object.kind}`) ?? {},
);

/**
 * A rule of the defaults table. `is` gives a constant, `as` names a sibling field to copy, and `by` names a sibling
 * whose classification selects one of `cases`. An empty object means no default.
 */
export type DefaultRule =
  | "unknown"
  | { readonly is: unknown }
  | { readonly as: string }
  | { readonly by: string; readonly cases: Readonly<Record<string, DefaultRule>> }
  | Readonly<Record<string, never>>;
type DefaultRulesByField = Readonly<Record<string, DefaultRule>>;

/** Defaults by type, with overrides by kind. If a type is listed, its unlisted fields have no default. */
export interface RecordedServerDefaults {
  readonly version: string;
  readonly types: Readonly<Record<string, DefaultRulesByField>>;
  readonly kinds: Readonly<Record<string, Readonly<Record<string, DefaultRulesByField>>>>;
}

const recordedServerDefaults = data as unknown as RecordedServerDefaults;

/** The default that a live field would get if it were unset, given its current siblings. */
export function findDefaultOfLiveField(snapshot: Snapshot, path: FieldPath): FieldDefault {
  const siblings = getLiveSiblings(snapshot, path);
  return siblings === undefined ? "unknown" : findServerDefault(snapshot, path, siblings);
}

/** Whether the server fills in this value beside another value of a sibling, as it does `Always` for an untagged image. */
export function mayBeEarlierDefault(context: DefaultsContext, path: FieldPath, value: Value): boolean {
  const element = path.at(-1);
  const parentPath = path.slice(0, -1);
  const parentType = typeAtPath(context.kind.type, parentPath);
  if (element?.kind !== "field" || parentType === undefined || !isBuiltInKind(context.object)) return false;
  const canGiveValue = (rule: DefaultRule | undefined): boolean => {
    if (rule === undefined || rule === "unknown") return false;
    if ("is" in rule) return equalValues(fromPlainJson(rule.is), value);
    return "by" in rule && Object.values(rule.cases).some(canGiveValue);
  };
  return canGiveValue(
    findDefaultRule(context, getDefaultsKeyForType(parentType, parentPath, context.kind.type), element.name),
  );
}

/** Compares the live value with the server's default; "unknown" if the default cannot be predicted. */
export function compareLiveValueWithDefault(snapshot: Snapshot, path: FieldPath): "default" | "other" | "unknown" {
  const { live, kind } = snapshot;
  if (live.state !== "live") return "unknown";
  const value = valueAtPath(live.live.object, path, kind.type);
  const siblings = getLiveSiblings(snapshot, path);
  if (siblings === undefined || value === undefined) return "other";
  // A Job's `completions` is defaulted only if `parallelism` is unset. A live `parallelism` of 1 may be a default from
  // the same write, so it counts as unset.
  const sentSiblings =
    siblings.get("parallelism") === 1 ? new Map([...siblings].filter(([key]) => key !== "parallelism")) : siblings;
  const liveDefault = findServerDefault(snapshot, path, sentSiblings);
  if (liveDefault === "unknown") return "unknown";
  return liveDefault !== "none" && equalValues(liveDefault.value, value) ? "default" : "other";
}

/**
 * Whether the manager sent an empty map or list at `path`, which is a leaf in its managedFields entry. If the map or
 * list is granular (not atomic), it must have been sent empty, because otherwise the entry would own its children too.
 */
export function wasSentEmpty({ live, kind }: Snapshot, path: FieldPath): boolean {
  const value = live.state === "live" ? valueAtPath(live.live.object, path, kind.type) : undefined;
  const type = typeAtPath(kind.type, path);
  const atom = type && resolveSchemaType(type);
  if (isList(value)) return atom?.list?.relationship === "associative";
  return isMap(value) && (value.size === 0 || (atom?.map !== undefined && atom.map.relationship !== "atomic"));
}

function getLiveSiblings({ live, kind }: Snapshot, path: FieldPath): ValueMap | undefined {
  if (live.state !== "live") return undefined;
  const siblings = valueAtPath(live.live.object, path.slice(0, -1), kind.type);
  return isMap(siblings) ? siblings : undefined;
}

/** Why the server may have set a field. */
export interface DefaultOrigin {
  /** The field is a label that the server sets on every object of the kind. */
  readonly isServerLabel: boolean;
  /** The siblings whose being set brings the default about. Empty if the field has a default without them. */
  readonly causes: readonly string[];
}

/** Says whether the server can fill in a field of a built-in kind, where no values are known. Undefined if not. */
export function findDefaultOrigin(object: DefaultsContext["object"], path: FieldPath): DefaultOrigin | undefined {
  const type = findBundledKind(object.apiVersion, object.kind)?.type;
  const key = path.at(-1);
  const parentType = type && typeAtPath(type, path.slice(0, -1));
  if (type === undefined || parentType === undefined || key?.kind !== "field") return undefined;
  const defaultsKey = getDefaultsKeyForType(parentType, path.slice(0, -1), type);
  const kindRule = getOwnProperty(getKindSpecificDefaults({ object }, defaultsKey), key.name);
  if (defaultsKey.endsWith(".ObjectMeta.labels")) return kindRule && { isServerLabel: true, causes: [] };
  const rule = kindRule ?? getOwnProperty(getOwnProperty(recordedServerDefaults.types, defaultsKey) ?? {}, key.name);
  if (rule !== undefined && rule !== "unknown") return { isServerLabel: false, causes: listCausingSiblings(rule) };
  // Go writes some fields even if they are empty, such as a container's `resources`.
  const isAlwaysWritten = isMap(getGoSerializationRules(parentType.type).zeroValuesByField.get(key.name));
  return isAlwaysWritten ? { isServerLabel: false, causes: [] } : undefined;
}

function listCausingSiblings(rule: DefaultRule): readonly string[] {
  if (rule === "unknown" || evaluateDefaultRule(rule, new Map()) !== "none") return [];
  if ("as" in rule) return [rule.as];
  return "by" in rule ? [rule.by, ...Object.values(rule.cases).flatMap(listCausingSiblings)] : [];
}

export const replicasPath: FieldPath = fieldPath("spec", "replicas");
