import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import {
  createFieldSet,
  difference,
  emptySet,
  equalSets,
  type FieldSet,
  has,
  intersection,
  iteratePaths,
  leaves,
  recursiveDifference,
  size,
  union,
} from "../../../shared/fieldpath/set.ts";
import { anyPath, anySet } from "./anySet.ts";

/** `"a a.b"` is the set of the two paths. */
const set = (text: string): FieldSet =>
  createFieldSet(
    ...text
      .split(" ")
      .filter(Boolean)
      .map((path) => fieldPath(...path.split("."))),
  );
const shown = (value: FieldSet): string => [...iteratePaths(value)].map((path) => printPath(path).slice(1)).join(" ");

describe("by example", () => {
  test.each([
    ["a.b", "a", "a.b"],
    ["a", "a.b", "a"],
    ["a a.b", "a", "a.b"],
    ["a a.b", "a.b", "a"],
  ])("%s without %s is %s", (a, b, result) => {
    expect(shown(difference(set(a), set(b)))).toBe(result);
  });

  test.each([
    ["a.b.c", "a.b", ""],
    ["a a.b.c", "a.b", "a"],
    ["a a.b", "a.b", "a"],
    ["a.b a.c", "a", ""],
  ])("%s without %s and all below is %s", (a, b, result) => {
    expect(shown(recursiveDifference(set(a), set(b)))).toBe(result);
  });

  test("a parent and its child have nothing in common", () => {
    expect(intersection(set("a"), set("a.b"))).toEqual(emptySet);
  });

  test("leaves omits every path that has a descendant", () => {
    expect(shown(leaves(set("r r.l1 r.l1.l2 s")))).toBe("s r.l1.l2");
  });

  test("a node's members come before their descendants", () => {
    expect(shown(set("a.b c d.e"))).toBe("c a.b d.e");
  });
});

/** Sets are equal if they hold the same paths, so every law can be stated on membership. */
describe("laws", () => {
  const check = async (law: (a: FieldSet, b: FieldSet, path: Parameters<typeof has>[1]) => boolean): Promise<void> => {
    await fc.assert(fc.property(anySet, anySet, anyPath, law));
  };

  test("a union has the paths of either set", () =>
    check((a, b, path) => has(union(a, b), path) === (has(a, path) || has(b, path))));
  test("an intersection has the paths of both sets", () =>
    check((a, b, path) => has(intersection(a, b), path) === (has(a, path) && has(b, path))));
  test("a difference has the paths of only the first set", () =>
    check((a, b, path) => has(difference(a, b), path) === (has(a, path) && !has(b, path))));
  test("a recursive difference also removes the descendants of the second set's paths", () =>
    check(
      (a, b, path) =>
        has(recursiveDifference(a, b), path) ===
        (has(a, path) && ![...iteratePaths(b)].some((gone) => isAtOrBelow(path, gone))),
    ));
  test("leaves are the paths without descendants in the set", () =>
    check((a) => {
      const paths = [...iteratePaths(a)];
      const isLeaf = (path: FieldPath): boolean =>
        paths.every((other) => !isAtOrBelow(other, path) || isAtOrBelow(path, other));
      return shown(leaves(a)) === shown(createFieldSet(...paths.filter(isLeaf)));
    }));
  test("every path of a set is in it, and is counted", () =>
    check((a) => [...iteratePaths(a)].every((path) => has(a, path)) && [...iteratePaths(a)].length === size(a)));
  test("order of building does not matter", () =>
    check((a) => equalSets(createFieldSet(...[...iteratePaths(a)].reverse()), a)));
  test("a set is the union of an intersection and a difference", () =>
    check((a, b) => equalSets(union(difference(a, b), intersection(a, b)), a)));
});
