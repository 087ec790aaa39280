import { expect, test, vi } from "vitest";
import { memoize, withOwnMemoizedResults } from "../../../shared/util/collections.ts";

test("an object that stores its memoized results keeps those of each function apart, and passes none to a copy", () => {
  const readSize = vi.fn(({ size }: { size: number }) => size);
  const getSize = memoize(readSize);
  const getDouble = memoize(({ size }: { size: number }) => 2 * size);
  const key = withOwnMemoizedResults({ size: 1 });
  expect([getSize(key), getDouble(key), getSize(key), getSize({ ...key, size: 5 })]).toEqual([1, 2, 1, 5]);
  expect(readSize).toHaveBeenCalledTimes(2);
  expect(key).toEqual({ size: 1 });
});
