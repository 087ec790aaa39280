/**
 * Merges an applied configuration into a live value, without removing anything.
 * Invariant: both values fit the type. Configuration wins at leaves, null included; its order wins among items that both lists hold, while
 * items that only live holds keep their place among those that did not move. Parts without change are shared with live by reference, which
 * is what makes the comparison that follows cheap.
 * Counterpart in Go: typed `mergingWalker`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { keyType, resolveRef, type Shape, selectShape } from "../schema/resolve.ts";
import { isProblem, itemElements } from "./listItem.ts";
import type { Problem } from "./problem.ts";
import { mayHoldUnmergeable } from "./unmergeable.ts";
import { validate } from "./validate.ts";

/**
 * Validates both values leniently, then merges them. Duplicate items in a merged list of the configuration are an error, except inside a
 * list item, where Go swallows the error and drops the list.
 */
export function merge(live: Value, config: Value, type: SchemaType): { readonly value: Value; readonly problems: readonly Problem[] } {
  const problems = [live, config].flatMap((value) => validate(value, type, { allowDuplicates: true }));
  if (problems.length > 0) return { value: live, problems };
  const walk = new Merge(type);
  const value = walk.at(live, config, type.type) ?? null;
  if (walk.unmergeable) return { value: live, problems: [{ path: [], message: "holds a list whose items cannot be told apart" }] };
  return walk.duplicated ? { value: live, problems: validate(config, type, { allowDuplicates: false }) } : { value, problems: [] };
}

/** Like `merge`, for validated values. Unmergeable content stays in the result for the comparison to detect. */
export function mergeValid(live: Value, config: Value, type: SchemaType): Value {
  return new Merge(type).at(live, config, type.type) ?? null;
}

type Side = Value | undefined;

const noMap: ValueMap = new Map();
const noList: ValueList = [];

class Merge {
  /** Whether a list in the configuration had a duplicate item. */
  duplicated = false;
  /** Whether a non-empty, unmergeable list was found. */
  unmergeable = false;
  /** The list item nesting depth. Inside an item, Go swallows errors and drops the failing value. */
  #items = 0;
  readonly #schema: Schema;
  /** Whether to traverse live-only content, which is needed if the schema has unmergeable lists. */
  readonly #walksLive: boolean;

  constructor(type: SchemaType) {
    this.#schema = type.schema;
    this.#walksLive = mayHoldUnmergeable(type);
  }

  /** Returns undefined if neither side has a value or the schema has no matching type. */
  at(live: Side, config: Side, ref: TypeRef): Side {
    if ((config === undefined || config === live) && !(this.#walksLive && live !== undefined)) return live;
    const atom = resolveRef(this.#schema, ref);
    const shape = atom && selectShape(atom, config === undefined ? live : config);
    // Live content of a different shape is discarded, but Go still visits it and may fail.
    const lost = this.#walksLive && atom && live !== undefined && config !== undefined ? selectShape(atom, live) : undefined;
    if (lost !== undefined && lost.kind !== shape?.kind) this.#shape(lost, live, undefined);
    return shape && this.#shape(shape, live, config);
  }

  /** The configuration's shape decides; live content of another shape is lost. */
  #shape(shape: Shape, live: Side, config: Side): Side {
    if (shape.kind === "map" && shape.map.relationship !== "atomic") {
      const left = live instanceof Map ? (live as ValueMap) : noMap;
      const right = config instanceof Map ? (config as ValueMap) : noMap;
      if (left.size > 0 || right.size > 0) return this.#maps(left, right, shape.map);
    } else if (shape.kind === "list" && shape.list.relationship !== "atomic") {
      const left = Array.isArray(live) ? (live as ValueList) : noList;
      const right = Array.isArray(config) ? (config as ValueList) : noList;
      if (left.length > 0 || right.length > 0) {
        return shape.list.relationship === "separable" ? this.#unmergeableList(live, config) : this.#lists(left, right, shape.list);
      }
    }
    if (config === undefined) return live;
    return live !== undefined && equalValues(live, config) ? live : config;
  }

  #unmergeableList(live: Side, config: Side): Side {
    if (this.#items > 0) return undefined;
    this.unmergeable = true;
    return config === undefined ? live : config;
  }

  #maps(live: ValueMap, config: ValueMap, map: MapType): Side {
    let merged: Map<string, Value> | undefined;
    for (const key of this.#walksLive ? new Set([...live.keys(), ...config.keys()]) : config.keys()) {
      const before = live.get(key);
      const after = this.at(before, config.get(key), keyType(map, key) ?? {});
      if (after === before) continue;
      merged ??= new Map(live);
      if (after === undefined) merged.delete(key);
      else merged.set(key, after);
    }
    const all = merged ?? live;
    return all.size > 0 ? all : undefined;
  }

  /** See the invariant for the order; `next` is the shared item that the configuration wants next. */
  #lists(live: ValueList, config: ValueList, list: ListType): Side {
    const left = identify(live, list, this.#schema);
    const right = identify(config, list, this.#schema);
    const leftById = new Map<string, Side>();
    // Live items with duplicate keys are not merged; the configuration's item replaces them.
    for (const { id, value } of left) leftById.set(id, leftById.has(id) ? undefined : value);
    const rightIds = new Set(right.map((item) => item.id));
    if (rightIds.size < right.length) {
      this.duplicated ||= this.#items === 0;
      return undefined;
    }
    const shared = right.map((item) => item.id).filter((id) => leftById.has(id));
    const taken = new Set<string>();
    const merged: Value[] = [];
    let next = 0;
    const take = (item: Item): void => {
      const value = this.#item(leftById.get(item.id), item.value, list.element);
      if (value !== undefined) merged.push(value);
      taken.add(item.id);
      if (shared[next] === item.id) next++;
    };
    let i = 0;
    let j = 0;
    while (i < left.length || j < right.length) {
      const mine = left[i];
      const theirs = right[j];
      if (mine !== undefined && theirs !== undefined) {
        if (mine.id === theirs.id) {
          take(theirs);
          i++;
          j++;
          continue;
        }
        // Skip a shared item that is out of order; it is emitted later from the configuration.
        if (rightIds.has(mine.id) && next < shared.length && shared[next] !== mine.id) {
          i++;
          continue;
        }
      }
      if (mine !== undefined && !rightIds.has(mine.id)) {
        const value = this.#item(mine.value, undefined, list.element);
        if (value !== undefined) merged.push(value);
        i++;
        continue;
      }
      if (mine !== undefined && taken.has(mine.id)) i++;
      if (theirs !== undefined) {
        take(theirs);
        j++;
      }
    }
    if (merged.length === 0) return undefined;
    return merged.length === live.length && merged.every((value, at) => value === live[at]) ? live : merged;
  }

  #item(live: Side, config: Side, ref: TypeRef): Side {
    this.#items++;
    const value = this.at(live, config, ref);
    this.#items--;
    return value;
  }
}

interface Item {
  readonly id: string;
  readonly value: Value;
}

function identify(values: ValueList, list: ListType, schema: Schema): readonly Item[] {
  const items: Item[] = [];
  for (const [index, answer] of itemElements(values, list, schema).entries()) {
    if (!isProblem(answer)) items.push({ id: answer.id, value: values[index] ?? null });
  }
  return items;
}
