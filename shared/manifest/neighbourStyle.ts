/** Makes a new list item look like the items around it: their flow or block style, their key order and their quotes. */
import { isMap, isScalar, isSeq, Scalar } from "yaml";
import { isList, isMap as isValueMap, type Value } from "../fieldpath/value.ts";
import { groupBy } from "../util/collections.ts";
import type { CollectionNode, ListNode, YamlNode } from "../yaml/node.ts";
import { printFlowStyleYaml, printYaml, type YamlStyler } from "./printYaml.ts";

/** A few items show the style of a list, however long it is. */
const maxNeighbours = 20;

/** Returns the styler for a list of new items that join `list`. */
export function followItemsOf(text: string, list: ListNode): YamlStyler {
  const neighbours = listLastItems([list]);
  return {
    padsFlowCollections: neighbours.some((node) => startsWithPadding(text, node)),
    restyle(root) {
      for (const item of isSeq(root) ? root.items : [])
        restyleLike(item, neighbours, { isInFlow: list.flow, isItem: true });
    },
  };
}

/**
 * Reorders the keys of each map in `value` to match the maps at the same path in `models`. For example, a model can be
 * the default that `value` overrides.
 */
export function orderKeysLike(value: Value, models: readonly Value[]): Value {
  if (isList(value)) {
    const modelItems = models.flatMap((model) => (isList(model) ? model : [])).slice(-maxNeighbours);
    return value.map((item) => orderKeysLike(item, modelItems));
  }
  if (!isValueMap(value)) return value;
  const modelMaps = models.filter(isValueMap);
  const order = orderKeys(
    [...value.keys()],
    modelMaps.map((model) => [...model.keys()]),
  );
  const listModels = (key: string): readonly Value[] => modelMaps.map((model) => model.get(key) ?? null);
  return new Map([...order.keys()].map((key) => [key, orderKeysLike(value.get(key) ?? null, listModels(key))]));
}

/** The last items of the lists, the very last one first. */
function listLastItems(lists: readonly CollectionNode[]): readonly YamlNode[] {
  return lists
    .flatMap(({ entries }) => entries.slice(-maxNeighbours).toReversed())
    .slice(0, maxNeighbours)
    .map(({ value }) => value);
}

/** Whether the node's first flow map is written as `{ a: b }`. */
function startsWithPadding(text: string, node: YamlNode): boolean {
  if (!("entries" in node)) return false;
  return node.kind === "map" && node.flow
    ? text[node.start + 1] === " "
    : node.entries.some(({ value }) => startsWithPadding(text, value));
}

/** The context of a new YAML node. More strings need quotes in a flow collection than in a block. */
interface Place {
  readonly isInFlow: boolean;
  readonly isItem: boolean;
}

/**
 * Gives a new node the flow style, key order and quotes of its neighbours, recursively. `node` is a node of the `yaml`
 * package. `models` are the nodes at the same path within the neighbouring items, the nearest neighbour first.
 */
function restyleLike(node: unknown, models: readonly YamlNode[], place: Place): void {
  if (isScalar(node)) quoteLike(node, models, place);
  if (!isMap(node) && !isSeq(node)) return;
  const kind = isMap(node) ? "map" : "list";
  // An empty collection can only be written in flow style, so it shows no preference.
  const collections = models.filter(
    (model): model is CollectionNode => model.kind === kind && "entries" in model && model.entries.length > 0,
  );
  if (collections[0]?.flow) node.flow = true;
  const isInFlow = place.isInFlow || node.flow === true;
  if (isSeq(node)) {
    for (const item of node.items) restyleLike(item, listLastItems(collections), { isInFlow, isItem: true });
    return;
  }
  const getName = ({ key }: { readonly key: unknown }): string => String(isScalar(key) ? key.value : key);
  const order = orderKeys(
    node.items.map(getName),
    collections.map(({ entries }) => entries.map(({ name = "" }) => name)),
  );
  node.items.sort((a, b) => (order.get(getName(a)) ?? 0) - (order.get(getName(b)) ?? 0));
  const modelEntries = groupBy(
    collections.flatMap(({ entries }) => entries),
    ({ name }) => name,
  );
  for (const pair of node.items)
    restyleLike(
      pair.value,
      (modelEntries.get(getName(pair)) ?? []).map(({ value }) => value),
      { isInFlow, isItem: false },
    );
}

/**
 * Quotes a new string like its neighbours.
 *
 * If quotes are optional for the new string, it follows the nearest neighbour for which they are optional too. If there
 * is no such neighbour, only a list item is quoted like its siblings. A string that needs quotes gets the quote style
 * of the nearest quoted neighbour.
 */
function quoteLike(node: Scalar, models: readonly YamlNode[], { isInFlow, isItem }: Place): void {
  const { value } = node;
  if (typeof value !== "string" || value.includes("\n")) return;
  const canBePlain = (text: string): boolean =>
    isInFlow ? printFlowStyleYaml(text) === text : printYaml([text], { indent: 2, indentSeq: true }) === `- ${text}\n`;
  const scalars = models.filter((model) => model.kind === "scalar");
  const nearestQuoted = scalars.find(({ style }) => style === "double" || style === "single");
  const chooser = scalars.find(({ text }) => canBePlain(text));
  const model = canBePlain(value) ? (chooser ?? (isItem ? nearestQuoted : undefined)) : nearestQuoted;
  if (model?.style === "double") node.type = Scalar.QUOTE_DOUBLE;
  if (model?.style === "single") node.type = Scalar.QUOTE_SINGLE;
}

/**
 * Maps each key of a new map to its position. The order is copied from the neighbouring map that has the most keys in
 * common with the new map. Keys that this neighbour lacks come last.
 */
function orderKeys(keys: readonly string[], neighbours: readonly (readonly string[])[]): ReadonlyMap<string, number> {
  const ownKeys = new Set(keys);
  const [sharedKeys = []] = neighbours
    .map((names) => names.filter((name) => ownKeys.has(name)))
    .sort((a, b) => b.length - a.length);
  const isShared = new Set(sharedKeys);
  // If the shared keys are already in the neighbour's order, leave all keys where they are. Their present order may be
  // the field order of the API type.
  const agrees =
    sharedKeys.length > 1 && keys.filter((key) => isShared.has(key)).every((key, index) => key === sharedKeys[index]);
  return new Map([...new Set(agrees ? keys : [...sharedKeys, ...keys])].map((key, index) => [key, index]));
}
