/**
 * The API server's default values, which the OpenAPI documents mostly lack. The table for built-in types was recorded from a real server
 * (test/cluster/tables); a custom resource's defaults come from its schema.
 * Invariant: "none" or a value is returned only if it was observed or declared. Everything else is "unknown".
 */
import { equalValues } from "../fieldpath/compare.ts";
import { printJson } from "../fieldpath/json.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, plainValue, type Value, type ValueList, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import data from "../schema/defaults.json" with { type: "json" };
import { getGoFields } from "../schema/goFields.ts";
import type { SchemaType } from "../schema/model.ts";
import { elementType, fieldType, resolve } from "../schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../typed/atPath.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** The server's default for an absent field; "unknown" if it cannot be predicted. */
export type Default = { readonly value: Value /** The neighbour that it is a copy of. */; readonly from?: string } | "none" | "unknown";

/** The parts of a snapshot needed to look up defaults. */
export interface DefaultsContext {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind"> & Partial<Pick<Snapshot["object"], "name">>;
  readonly kind: Pick<Snapshot["kind"], "type" | "schemaSource">;
}

/**
 * The default of the field at a path. `siblings`: the parent map after the apply, since some defaults depend on a sibling (imagePullPolicy
 * on the image's tag, rollingUpdate on the strategy's type).
 */
export function findDefault(context: DefaultsContext, path: FieldPath, siblings: ValueMap): Default {
  const last = path.at(-1);
  const parent = typeAtPath(context.kind.type, path.slice(0, -1));
  if (last === undefined || parent === undefined || context.kind.schemaSource === "deduced") return "unknown";
  // List items are never defaulted.
  if (last.kind !== "field") return "none";
  if (path.length === 1 && last.name === "status") return "unknown";
  return findFieldDefault(context, getTableKey(parent, path.slice(0, -1), context.kind.type), parent, last.name, siblings);
}

/**
 * Applies defaults recursively, as the server does; `isCertain` is true if none was unknown. A subtree equal to
 * `live` is already defaulted. An unknown default inside an atomic value is assumed to keep its live value.
 */
export function withDefaults(
  context: DefaultsContext,
  path: FieldPath,
  value: Value,
  live?: Value,
): { readonly value: Value; readonly isCertain: boolean } {
  const type = typeAtPath(context.kind.type, path);
  if (type === undefined || context.kind.schemaSource === "deduced") return { value, isCertain: false };
  const defaulter = { context, isCertain: true };
  const filled = fill(defaulter, value, type, getTableKey(type, path, context.kind.type), live);
  return { value: filled, isCertain: defaulter.isCertain };
}

interface Defaulter {
  readonly context: DefaultsContext;
  isCertain: boolean;
}

function fill(defaulter: Defaulter, value: Value, type: SchemaType, name: string, live?: Value, inside = false): Value {
  if (value === live) return value;
  const atom = resolve(type);
  const isAtomic = inside || (isList(value) ? atom?.list : atom?.map)?.relationship === "atomic";
  if (isList(value)) {
    const element = elementType(type);
    const before = isList(live) ? live : [];
    const items =
      element === undefined ? value : value.map((item, i) => fill(defaulter, item, element, element.type.named ?? "", before[i], isAtomic));
    return items.length === before.length && items.every((item, i) => item === before[i]) ? before : items;
  }
  if (!isMap(value)) return live !== undefined && equalValues(value, live) ? live : value;
  const before: ValueMap | undefined = isMap(live) ? live : undefined;
  const filled = new Map<string, Value>();
  for (const [key, below] of value) {
    const [at, was] = [fieldType(type, key), before?.get(key)];
    filled.set(
      key,
      at === undefined ? below : fill(defaulter, below, at, below === null ? "" : (at.type.named ?? `${name}.${key}`), was, isAtomic),
    );
  }
  const tolerations = filled.get("tolerations");
  if (defaulter.context.object.kind === "Pod" && name === podSpec && isList(tolerations)) {
    filled.set("tolerations", addDefaultTolerations(defaulter.context, tolerations, before?.get("tolerations")));
  }
  if (before !== undefined && isSame(filled, before)) return before;
  for (const key of listDefaultableFields(defaulter.context, name, type)) {
    // Go cannot tell an empty string from an absent one unless the field is a pointer.
    const isZero = value.get(key) === "" && isBuiltIn(defaulter.context) && getGoFields(type.type).written.get(key) === "";
    if (value.has(key) && !isZero) continue;
    const found = findFieldDefault(defaulter.context, name, type, key, value);
    const was = before?.get(key);
    if (found === "unknown") defaulter.isCertain = false;
    const filledIn = found === "unknown" ? (isAtomic ? was : undefined) : found === "none" ? undefined : found.value;
    if (filledIn !== undefined) filled.set(key, was !== undefined && equalValues(filledIn, was) ? was : filledIn);
  }
  if (isBuiltIn(defaulter.context)) for (const [key, empty] of getGoFields(type.type).written) if (!filled.has(key)) filled.set(key, empty);
  return before !== undefined && isSame(filled, before) ? before : filled;
}

const podSpec = "io.k8s.api.core.v1.PodSpec";

/** Adds the default tolerations that a Pod lacks. Counterpart in Go: the admission plugin DefaultTolerationSeconds. */
function addDefaultTolerations(context: DefaultsContext, own: ValueList, live: Value | undefined): Value {
  const entry = getKindEntries(context, podSpec).tolerations;
  const usual = entry !== undefined && entry !== "unknown" && "is" in entry ? plainValue(entry.is) : [];
  if (!isList(usual)) return own;
  const tolerates = (key: Value | undefined): boolean =>
    own.some(
      (one) => [undefined, key].includes(valueAt(one, "key")) && [undefined, "NoExecute"].includes(valueAt(one, "effect") as string),
    );
  const all = [...own, ...usual.filter((one) => !tolerates(valueAt(one, "key")))];
  return live !== undefined && equalValues(all, live) ? live : all;
}

/** Shallow equality of two maps. */
function isSame(map: ValueMap, other: ValueMap): boolean {
  if (map.size !== other.size) return false;
  for (const [key, value] of map) if (value !== other.get(key)) return false;
  return true;
}

/** The fields that may get a default in a map of this type. */
function listDefaultableFields(context: DefaultsContext, name: string, type: SchemaType): Iterable<string> {
  if (isBuiltIn(context)) {
    const [ofType, ofKind] = [listKeys(getOwnProperty(table.types, name) ?? noEntries), listKeys(getKindEntries(context, name))];
    return ofKind.length === 0 ? ofType : new Set([...ofType, ...ofKind]);
  }
  return [...(resolve(type)?.map?.fields.values() ?? [])].filter((field) => field.default !== undefined).map((field) => field.name);
}

const listKeys = memoize((entries: Entries): readonly string[] => Object.keys(entries));
const noEntries: Entries = {};

function findFieldDefault(context: DefaultsContext, name: string, parent: SchemaType, key: string, siblings: ValueMap): Default {
  if (!isBuiltIn(context)) return findSchemaDefault(context, parent, key);
  const label = context.object.kind === "Namespace" ? findNameLabel(context, name, key) : undefined;
  if (label !== undefined) return { value: label };
  const entry = getOwnProperty(getKindEntries(context, name), key) ?? getOwnProperty(getOwnProperty(table.types, name) ?? {}, key);
  if (entry !== undefined) return evaluateEntry(entry, siblings);
  if (getOwnProperty(table.types, name) !== undefined) return "none";
  // A free-form map has no defaults beyond the table's. For a struct that is not in the table, they are unknown.
  return resolve(parent)?.map?.fields.size === 0 ? "none" : "unknown";
}

/** Every namespace carries its name as a label. */
function findNameLabel({ object: { name: own } }: DefaultsContext, name: string, key: string): Value | undefined {
  const label = "kubernetes.io/metadata.name";
  if (own === undefined) return undefined;
  if (name.endsWith(".ObjectMeta")) return key === "labels" ? new Map([[label, own]]) : undefined;
  return name.endsWith(".ObjectMeta.labels") && key === label ? own : undefined;
}

/** A custom resource's defaults come from its CRD. */
function findSchemaDefault(context: DefaultsContext, parent: SchemaType, key: string): Default {
  const declared = resolve(parent)?.map?.fields.get(key);
  if (declared?.default === undefined || declared.default === null) return "none";
  return { value: fill({ context, isCertain: true }, declared.default, { schema: parent.schema, type: declared.type }, "") };
}

function evaluateEntry(entry: Entry, siblings: ValueMap): Default {
  if (entry === "unknown") return "unknown";
  if ("is" in entry) return { value: plainValue(entry.is) };
  if ("as" in entry) {
    const copied = siblings.get(entry.as);
    return copied === undefined ? "none" : { value: copied, from: entry.as };
  }
  if (!("by" in entry)) return "none";
  const sibling = siblings.get(entry.by);
  const found =
    getOwnProperty(entry.cases, classifySibling(entry.by, sibling)) ??
    (sibling === undefined ? undefined : getOwnProperty(entry.cases, "present"));
  return found === undefined ? "unknown" : evaluateEntry(found, siblings);
}

/** The aspect of a sibling field that a default can depend on: its presence, its value or its image tag. */
export function classifySibling(name: string, value: Value | undefined): string {
  if (value === undefined || (isList(value) && value.length === 0)) return "absent";
  if (isList(value) || isMap(value)) return "present";
  if ((name === "image" || name === "reference") && typeof value === "string") return isLatest(value) ? "latest" : "pinned";
  return `=${printJson(value)}`;
}

/** Whether an image is tagged `latest`, or has neither tag nor digest. */
function isLatest(image: string): boolean {
  const [name = "", digest] = image.split("@");
  const [, tag] = name.slice(name.lastIndexOf("/") + 1).split(":");
  return tag === "latest" || (tag === undefined && digest === undefined);
}

/** The type's key in the defaults table: its name or, for an anonymous type, the parent struct's name plus the field. */
function getTableKey(type: SchemaType, path: FieldPath, root: SchemaType): string {
  if (type.type.named !== undefined) return type.type.named;
  const last = path.at(-1);
  const parent = typeAtPath(root, path.slice(0, -1));
  return last?.kind === "field" && parent?.type.named !== undefined ? `${parent.type.named}.${last.name}` : "";
}

function isBuiltIn({ object }: DefaultsContext): boolean {
  return findBundledKind(object.apiVersion, object.kind) !== undefined;
}

function getKindEntries({ object }: DefaultsContext, name: string): Entries {
  return getOwnProperty(findKindEntries(object), name) ?? noEntries;
}

const findKindEntries = memoize(
  (object: DefaultsContext["object"]) => getOwnProperty(table.kinds, `${object.apiVersion} ${object.kind}`) ?? {},
);

/** `is`: this value. `as`: a copy of a sibling. `by`: depends on a sibling's feature. Empty: no default. */
export type Entry =
  | "unknown"
  | { readonly is: unknown }
  | { readonly as: string }
  | { readonly by: string; readonly cases: Readonly<Record<string, Entry>> }
  | Readonly<Record<string, never>>;
type Entries = Readonly<Record<string, Entry>>;

/** Defaults by type, with overrides by kind. If a type is listed, its unlisted fields have no default. */
export interface DefaultsTable {
  readonly version: string;
  readonly types: Readonly<Record<string, Entries>>;
  readonly kinds: Readonly<Record<string, Readonly<Record<string, Entries>>>>;
}

const table = data as unknown as DefaultsTable;

function getOwnProperty<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}

/** The default that a live field would get if it were unset, given its current siblings. */
export function findDefaultOfLiveField(snapshot: Snapshot, path: FieldPath): Default {
  const siblings = getLiveSiblings(snapshot, path);
  return siblings === undefined ? "unknown" : findDefault(snapshot, path, siblings);
}

/** Compares the live value with the server's default; "unknown" if the default cannot be predicted. */
export function compareWithDefault(snapshot: Snapshot, path: FieldPath): "default" | "other" | "unknown" {
  const { live, kind } = snapshot;
  if (live.state !== "live") return "unknown";
  const value = valueAtPath(live.live.object, path, kind.type);
  if (getLiveSiblings(snapshot, path) === undefined || value === undefined) return "other";
  const liveDefault = findDefaultOfLiveField(snapshot, path);
  if (liveDefault === "unknown") return "unknown";
  return liveDefault !== "none" && equalValues(liveDefault.value, value) ? "default" : "other";
}

/** Whether a leaf of a managedFields entry was sent as an empty map or list. With owned children it would not be a leaf. */
export function wasSentEmpty({ live, kind }: Snapshot, path: FieldPath): boolean {
  const value = live.state === "live" ? valueAtPath(live.live.object, path, kind.type) : undefined;
  const type = typeAtPath(kind.type, path);
  const shape = type && resolve(type);
  if (isList(value)) return shape?.list?.relationship === "associative";
  return isMap(value) && (value.size === 0 || (shape?.map !== undefined && shape.map.relationship !== "atomic"));
}

function getLiveSiblings({ live, kind }: Snapshot, path: FieldPath): ValueMap | undefined {
  if (live.state !== "live") return undefined;
  const siblings = path.length === 1 ? live.live.object : valueAtPath(live.live.object, path.slice(0, -1), kind.type);
  return isMap(siblings) ? siblings : undefined;
}
