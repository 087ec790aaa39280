import { expect, test } from "vitest";
import { createLruCache, createWeightedLruCache } from "../../../server/common/lruCache.ts";

test("the least recently read entry is evicted", () => {
  const evicted: number[] = [];
  const cache = createLruCache<string, number>(2, (value) => evicted.push(value));
  cache.set("a", 1);
  cache.set("b", 2);
  cache.get("a");
  cache.set("c", 3);
  expect([[...cache.values()], evicted]).toEqual([[1, 3], [2]]);
});

test("a heavy entry evicts as many as it must, and a replaced or deleted one frees its weight", () => {
  const cache = createWeightedLruCache<string, number>(10, (_, weight) => weight);
  for (const key of ["a", "b", "c", "c"]) cache.set(key, 3);
  expect([...cache.values()]).toEqual([3, 3, 3]);
  cache.set("d", 7);
  expect([...cache.values()]).toEqual([3, 7]);
  cache.delete("d");
  cache.set("e", 6);
  expect([...cache.values()]).toEqual([3, 6]);
});
