/**
 * Merges an applied configuration into a live value, without removing anything.
 * Invariant: both values are valid for the type. At leaves the configuration wins, even with null. Items in both lists
 * follow the configuration's order; live-only items keep their position relative to the items that did not move.
 * Unchanged subtrees are shared with the live value by reference, which makes the subsequent comparison cheap.
 * Counterpart in Go: typed `mergingWalker`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import {
  findValueTypeForKey,
  resolveTypeRef,
  type ScalarListOrMapType,
  selectTypeMatchingValue,
} from "../schema/resolve.ts";
import { identifyListItems, isUnidentifiableItem } from "./listItem.ts";
import { mayHoldUnmergeableList } from "./unmergeable.ts";

/**
 * Merges `config` into `live`. A list that cannot be merged raises no error here: it stays in the result, where the
 * later comparison detects it.
 */
export function mergeValidatedValues(live: Value, config: Value, type: SchemaType): Value {
  return new MergingWalker(type).mergeValue(live, config, type.type) ?? null;
}

type OptionalValue = Value | undefined;

const emptyMap: ValueMap = new Map();
const emptyList: ValueList = [];

export class MergingWalker {
  /** Whether a list in the configuration had a duplicate item. */
  hasDuplicateItem: boolean = false;
  /** Whether a non-empty, unmergeable list was found. */
  hasUnmergeableList: boolean = false;
  /** The list item nesting depth. Inside an item, Go swallows errors and drops the failing value. */
  #listItemDepth = 0;
  readonly #schema: Schema;
  /** Whether to traverse live-only content, which is needed if the schema has unmergeable lists. */
  readonly #visitsLiveOnlyContent: boolean;

  constructor(type: SchemaType) {
    this.#schema = type.schema;
    this.#visitsLiveOnlyContent = mayHoldUnmergeableList(type);
  }

  /** Returns undefined if neither side has a value or the schema has no matching type. */
  mergeValue(live: OptionalValue, config: OptionalValue, ref: TypeRef): OptionalValue {
    if ((config === undefined || config === live) && !(this.#visitsLiveOnlyContent && live !== undefined)) return live;
    const atom = resolveTypeRef(this.#schema, ref);
    const shape = atom && selectTypeMatchingValue(atom, config === undefined ? live : config);
    // Live content of a different shape is discarded, but Go still visits it and may fail.
    const liveShape =
      this.#visitsLiveOnlyContent && atom && live !== undefined && config !== undefined
        ? selectTypeMatchingValue(atom, live)
        : undefined;
    if (liveShape !== undefined && liveShape.kind !== shape?.kind)
      this.#mergeAsMapListOrScalar(liveShape, live, undefined);
    return shape && this.#mergeAsMapListOrScalar(shape, live, config);
  }

  /**
   * Merges both values as a map, list or scalar. The configuration's value determines the shape; a live value of
   * another shape is discarded.
   */
  #mergeAsMapListOrScalar(shape: ScalarListOrMapType, live: OptionalValue, config: OptionalValue): OptionalValue {
    if (shape.kind === "map" && shape.map.relationship !== "atomic") {
      const liveMap = live instanceof Map ? (live as ValueMap) : emptyMap;
      const configMap = config instanceof Map ? (config as ValueMap) : emptyMap;
      if (liveMap.size > 0 || configMap.size > 0) return this.#mergeMaps(liveMap, configMap, shape.map);
    } else if (shape.kind === "list" && shape.list.relationship !== "atomic") {
      const liveList = Array.isArray(live) ? (live as ValueList) : emptyList;
      const configList = Array.isArray(config) ? (config as ValueList) : emptyList;
      if (liveList.length > 0 || configList.length > 0) {
        return shape.list.relationship === "separable"
          ? this.#handleUnmergeableList(live, config)
          : this.#mergeLists(liveList, configList, shape.list);
      }
    }
    if (config === undefined) return live;
    return live !== undefined && equalValues(live, config) ? live : config;
  }

  #handleUnmergeableList(live: OptionalValue, config: OptionalValue): OptionalValue {
    if (this.#listItemDepth > 0) return undefined;
    this.hasUnmergeableList = true;
    return config === undefined ? live : config;
  }

  #mergeMaps(live: ValueMap, config: ValueMap, map: MapType): OptionalValue {
    let changedCopy: Map<string, Value> | undefined;
    for (const key of this.#visitsLiveOnlyContent ? new Set([...live.keys(), ...config.keys()]) : config.keys()) {
      const liveChild = live.get(key);
      const mergedChild = this.mergeValue(liveChild, config.get(key), findValueTypeForKey(map, key) ?? {});
      if (mergedChild === liveChild) continue;
      changedCopy ??= new Map(live);
      if (mergedChild === undefined) changedCopy.delete(key);
      else changedCopy.set(key, mergedChild);
    }
    const mergedMap = changedCopy ?? live;
    return mergedMap.size > 0 ? mergedMap : undefined;
  }

  /**
   * Merges two associative lists. Items in both lists follow the configuration's order; live-only items keep their
   * relative position.
   */
  #mergeLists(live: ValueList, config: ValueList, list: ListType): OptionalValue {
    const liveItems = listItemsWithIds(live, list, this.#schema);
    const configItems = listItemsWithIds(config, list, this.#schema);
    const liveValuesById = new Map<string, OptionalValue>();
    // Live items with duplicate keys are not merged; the configuration's item replaces them.
    for (const { id, value } of liveItems) liveValuesById.set(id, liveValuesById.has(id) ? undefined : value);
    const configIds = new Set(configItems.map((item) => item.id));
    if (configIds.size < configItems.length) {
      this.hasDuplicateItem ||= this.#listItemDepth === 0;
      return undefined;
    }
    const sharedIds = configItems.map((item) => item.id).filter((id) => liveValuesById.has(id));
    const emittedIds = new Set<string>();
    const mergedItems: Value[] = [];
    let nextSharedIndex = 0;
    const emitConfigItem = (item: IdentifiedItem): void => {
      const value = this.#mergeListItem(liveValuesById.get(item.id), item.value, list.element);
      if (value !== undefined) mergedItems.push(value);
      emittedIds.add(item.id);
      if (sharedIds[nextSharedIndex] === item.id) nextSharedIndex++;
    };
    let liveIndex = 0;
    let configIndex = 0;
    while (liveIndex < liveItems.length || configIndex < configItems.length) {
      const liveItem = liveItems[liveIndex];
      const configItem = configItems[configIndex];
      if (liveItem !== undefined && configItem !== undefined) {
        if (liveItem.id === configItem.id) {
          emitConfigItem(configItem);
          liveIndex++;
          configIndex++;
          continue;
        }
        // Skip a shared item that is out of order; it is emitted later from the configuration.
        if (
          configIds.has(liveItem.id) &&
          nextSharedIndex < sharedIds.length &&
          sharedIds[nextSharedIndex] !== liveItem.id
        ) {
          liveIndex++;
          continue;
        }
      }
      if (liveItem !== undefined && !configIds.has(liveItem.id)) {
        const value = this.#mergeListItem(liveItem.value, undefined, list.element);
        if (value !== undefined) mergedItems.push(value);
        liveIndex++;
        continue;
      }
      if (liveItem !== undefined && emittedIds.has(liveItem.id)) liveIndex++;
      if (configItem !== undefined) {
        emitConfigItem(configItem);
        configIndex++;
      }
    }
    if (mergedItems.length === 0) return undefined;
    return mergedItems.length === live.length && mergedItems.every((value, index) => value === live[index])
      ? live
      : mergedItems;
  }

  #mergeListItem(live: OptionalValue, config: OptionalValue, ref: TypeRef): OptionalValue {
    this.#listItemDepth++;
    const value = this.mergeValue(live, config, ref);
    this.#listItemDepth--;
    return value;
  }
}

interface IdentifiedItem {
  readonly id: string;
  readonly value: Value;
}

function listItemsWithIds(values: ValueList, list: ListType, schema: Schema): readonly IdentifiedItem[] {
  return identifyListItems(values, list, schema).flatMap((identity, index) =>
    isUnidentifiableItem(identity) ? [] : { id: identity.id, value: values[index] ?? null },
  );
}
