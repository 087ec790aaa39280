import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { fromPlainJson, isMap, listAt, mapChildren, type Value } from "../../../shared/fieldpath/value.ts";
import { type PairingOptions, pairItems } from "../../../shared/hunks/pairItems.ts";
import { expectLinearGrowth } from "../../support/cpuTime.ts";

const readList = (text: string) => listAt(fromPlainJson(parse(text)));

/** The index of each item's counterpart, or -1. */
function pair(items: string, others: string, options?: PairingOptions): readonly number[] {
  const pairs = pairItems(readList(items), readList(others), options);
  return readList(items).map((_, index) => pairs.get(index) ?? -1);
}

const longName = "a".repeat(50);

test.each([
  ["equal items, each once", "[a, a, b]", "[b, a]", [1, -1, 0]],
  ["a flag by its name", "[--a=1, --b=1, c]", "[--b=2, --a=2, d]", [1, 0, -1]],
  ["a name before similar values", "[{name: a, x: 1, z: 1}]", "[{name: b, x: 1, z: 1}, {name: a, x: 2}]", [1]],
  ["long names by their whole text", `[{key: ${longName}1}]`, `[{key: ${longName}2}]`, [-1]],
  [
    "the closer of two with one name",
    "[{name: a, kind: User, x: 1}]",
    "[{name: a, kind: Group, x: 2}, {name: a, kind: User, x: 2}]",
    [1],
  ],
  [
    "a rule that gained a resource",
    "[{resources: [pods], verbs: [get]}]",
    "[{resources: [jobs, pods], verbs: [list]}]",
    [0],
  ],
  ["no rules for other resources", "[{resources: [pods], verbs: [get]}]", "[{resources: [jobs], verbs: [get]}]", [-1]],
  ["a rule by a common peer", "[{from: [{app: a}], ports: [1]}]", "[{ports: [2], from: [{app: b}, {app: a}]}]", [0]],
  ["no rules for other peers", "[{from: [{app: a}], ports: [1]}]", "[{from: [{app: b}], ports: [1]}]", [-1]],
  [
    "no routes that share only a match type",
    "[{matches: [{type: Exact, value: /a}]}]",
    "[{matches: [{type: Exact, value: /b}]}]",
    [-1],
  ],
  ["nameless items by similarity", "[{a: 1, b: 2, c: 3}]", "[{a: 1, b: 0, c: 0}, {a: 0, b: 2, c: 3}]", [1]],
  ["a script by its lines", '[-c, "a\\nb\\nc\\n"]', '[-c, "a\\nb\\nd\\n"]', [0, 1]],
])("pairs %s", (_, items, others, expected) => expect(pair(items, others)).toEqual(expected));

test("a merge key outranks a name", () => {
  expect(pair("[{id: 1, name: a}]", "[{id: 2, name: a}, {id: 1, name: b}]", { mergeKeys: ["id"] })).toEqual([1]);
});

test("the fallback to position leaves items with different names apart", () => {
  expect(pair("[a, {name: b}]", "[c, {name: d}]", { fallsBackToPosition: true })).toEqual([0, -1]);
});

test("no item is paired twice, and the order of keys changes nothing", async () => {
  const scalar = fc.constantFrom("a", "b", 1);
  const toMap = <T>(value: fc.Arbitrary<T>) => fc.dictionary(fc.constantFrom("name", "from", "x", "y", "z"), value);
  const list = fc.array(toMap(fc.oneof(scalar, fc.array(toMap(scalar), { maxLength: 2 }))), { maxLength: 5 });
  const reverseKeys = (value: Value): Value =>
    mapChildren(isMap(value) ? new Map([...value].reverse()) : value, reverseKeys);
  await fc.assert(
    fc.property(list, list, (first, second) => {
      const items = listAt(fromPlainJson(first));
      const others = listAt(fromPlainJson(second));
      const pairs = pairItems(items, others);
      expect(new Set(pairs.values()).size).toBe(pairs.size);
      expect(pairItems(items.map(reverseKeys), others)).toEqual(pairs);
      expect(pairItems(items, others.map(reverseKeys))).toEqual(pairs);
    }),
    { numRuns: 300 },
  );
});

test.each<[string, (index: number, version: number) => unknown]>([
  ["named items", (index, version) => ({ name: `item-${index}`, version })],
  ["items with one name", (index, version) => ({ name: "item", index, version })],
  ["items that are all alike", (_, version) => ({ a: 1, b: 2, version })],
])("pairing changed %s takes linear time", { tags: "cpu-ratio" }, (_, createItem) => {
  expectLinearGrowth(4_000, (length) => {
    const createList = (version: number) =>
      listAt(fromPlainJson(Array.from({ length }, (_, index) => createItem(index, version))));
    const items = createList(1);
    const others = createList(2).toReversed();
    return () => expect(pairItems(items, others).size).toBe(length);
  });
});
