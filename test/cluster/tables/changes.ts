/**
 * Makes changed copies of an object, with one change each: another value of a field, a field removed, or a field added.
 */
import { isSameQuantity } from "../../../shared/apply/quantity.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../../../shared/schema/resolve.ts";
import type { ClusterObject } from "../connect.ts";

export interface Change {
  /**
   * The changed path without the keys of list items: `.spec.containers[].image`. An added or removed item:
   * `.spec.containers[]`.
   */
  readonly path: string;
  readonly mode: "change" | "add" | "drop";
  readonly object: ClusterObject;
  /** Reads the value at the path. */
  read(object: unknown): unknown;
}

/** Values that other objects have in this field, as JSON. */
export type Pool = Map<string, Set<string>>;

/** All changes at or below a dotted path, or anywhere. The object's own values are added to the pool. */
export function changesOf(
  object: ClusterObject,
  root: SchemaType,
  below: readonly string[] | undefined,
  pool: Pool,
): readonly Change[] {
  const changes: Change[] = [];
  const note = (path: string, mode: Change["mode"], at: readonly string[], value: unknown): void => {
    changes.push({ path, mode, object: replaceAt(object, at, value), read: (from) => valueAt(from, at) });
  };
  const visit = (
    value: unknown,
    type: SchemaType | undefined,
    at: readonly string[],
    path: string,
    field: string,
  ): void => {
    if (at.length > 0 && field !== "") remember(pool, field, value);
    const inside = (below ?? []).every((name, i) => at[i] === undefined || at[i] === name);
    if (!inside) return;
    const reached = at.length >= (below?.length ?? 0) && at.length > 0;
    if (Array.isArray(value)) {
      if (reached) for (const other of others(pool, field, value)) note(path, "change", at, other);
      const element = type && getListItemType(type);
      if (reached && value.length > 1) note(`${path}[]`, "drop", at, value.slice(0, -1));
      if (reached)
        for (const more of moreItems(pool, element?.type.named ?? "", value))
          note(`${path}[]`, "add", at, [...value, more]);
      for (const [i, item] of value.entries())
        visit(item, element, [...at, `${i}`], `${path}[]`, element?.type.named ?? "");
    } else if (typeof value === "object" && value !== null) {
      const fields = type === undefined ? undefined : resolveSchemaType(type)?.map?.fields;
      if (fields === undefined || fields.size === 0) {
        if (reached)
          for (const other of [...others(pool, field, value), { ...value, more: "x" }]) note(path, "change", at, other);
        return;
      }
      for (const name of new Set([...fields.keys(), ...Object.keys(value)])) {
        if (at.length === 0 && ["apiVersion", "kind", "metadata", "status"].includes(name)) continue;
        const next = [...at, name];
        const key = `${type?.type.named ?? path}.${name}`;
        const child = (value as Record<string, unknown>)[name];
        if (child !== undefined) {
          if (next.length >= (below?.length ?? 0)) note(`${path}.${name}`, "drop", next, undefined);
          visit(child, type && getFieldType(type, name), next, `${path}.${name}`, key);
        } else if (below === undefined || next.length >= below.length) {
          for (const other of others(pool, key, undefined)) note(`${path}.${name}`, "add", next, other);
        }
      }
    } else if (reached) {
      for (const other of [...others(pool, field, value), ...alike(value)]) note(path, "change", at, other);
    }
  };
  visit(object, root, [], "", "");
  return changes;
}

/** A changed selector together with the pod's labels, because the object would be invalid otherwise. */
export function withOtherSelector(object: ClusterObject): readonly Change[] {
  const spec = object.spec as
    | { readonly selector?: { readonly matchLabels?: object }; readonly template?: object }
    | undefined;
  if (spec?.selector?.matchLabels === undefined || spec.template === undefined) return [];
  const labels = { app: "other" };
  const relabelled = replaceAt(object, ["spec", "template", "metadata", "labels"], labels);
  const changed = replaceAt(relabelled, ["spec", "selector"], { matchLabels: labels });
  return [
    { path: ".spec.selector", mode: "change", object: changed, read: (from) => valueAt(from, ["spec", "selector"]) },
  ];
}

/** The completions of an Indexed Job can change, but only together with its parallelism. */
export function withOtherCompletions(object: ClusterObject): readonly Change[] {
  if (valueAt(object, ["spec", "completionMode"]) !== "Indexed") return [];
  const changed = replaceAt(replaceAt(object, ["spec", "completions"], 7), ["spec", "parallelism"], 7);
  return [
    {
      path: ".spec.completions",
      mode: "change",
      object: changed,
      read: (from) => valueAt(from, ["spec", "completions"]),
    },
  ];
}

function remember(pool: Pool, field: string, value: unknown): void {
  const known = pool.get(field) ?? new Set<string>();
  if (known.size < 8) pool.set(field, known.add(JSON.stringify(value)));
}

/** At most two other values from the pool. */
function others(pool: Pool, field: string, value: unknown): readonly unknown[] {
  return [...(pool.get(field) ?? [])]
    .map((text) => JSON.parse(text) as unknown)
    .filter((other) => other !== null && !isSame(other, value))
    .slice(0, 2);
}

/** Whether two values are equal, or equal quantities, which a server accepts even in an immutable field. */
export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null)
    return a === b || isSameQuantity(String(a), String(b));
  const left = new Map(Object.entries(a));
  const right = new Map(Object.entries(b));
  return left.size === right.size && [...left].every(([key, value]) => right.has(key) && isSame(value, right.get(key)));
}

/** New items for a list: those of other lists, and a copy of its last one with another name. */
function moreItems(pool: Pool, field: string, value: readonly unknown[]): readonly unknown[] {
  const last = value.at(-1) as { readonly name?: unknown; readonly metadata?: { readonly name?: unknown } } | undefined;
  if (typeof last?.name === "string") return [{ ...last, name: `${last.name}x` }, ...others(pool, field, undefined)];
  const { metadata } = last ?? {};
  const named =
    typeof metadata?.name === "string" ? [{ ...last, metadata: { ...metadata, name: `${metadata.name}x` } }] : [];
  return [...named, ...others(pool, field, undefined)];
}

/** Invented values, for fields of which no other object has one. */
function alike(value: unknown): readonly unknown[] {
  if (typeof value === "number") return [value + 1];
  if (typeof value === "boolean") return [!value];
  return typeof value === "string" ? [`${value}x`] : [];
}

function replaceAt(object: ClusterObject, at: readonly string[], value: unknown): ClusterObject {
  const copy = structuredClone(object);
  let parent = copy as Record<string, unknown>;
  for (const name of at.slice(0, -1)) parent = parent[name] as Record<string, unknown>;
  if (value === undefined) delete parent[at.at(-1) ?? ""];
  else parent[at.at(-1) ?? ""] = structuredClone(value);
  return copy;
}

function valueAt(object: unknown, at: readonly string[]): unknown {
  let value = object;
  for (const name of at) value = (value as Record<string, unknown> | undefined)?.[name];
  return value;
}
