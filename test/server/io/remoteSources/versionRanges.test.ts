import { expect, test } from "vitest";
import {
  isVersionInRange,
  isVersionRange,
  listHighestVersionsInRange,
} from "../../../../server/io/remoteSources/versionRanges.ts";

test.each([
  ["1.10", "1.10.3", "1.1.0"],
  ["1.0.*", "v1.0.7", "1.1.0"],
  ["~2.0", "2.0.9", "2.1.0"],
  ["^0.2.1", "0.2.5+up1.2", "0.3.0"],
  ["*", "1.2", "1.2.0-rc.1"],
  [">= 1.0, <2, != 1.5", "1.6.0", "1.5.2"],
  ["=>1.2 =<1.4", "1.4.9", "1.5.0"],
  ["1.2 - 1.4.5 || 3.x", "3.1.0", "1.4.6"],
  [">=1.0.0-0", "2.1.0-rc.1", "0.9.0"],
  ["1.x.x-0", "1.3.0-rc.1", "2.0.0-rc.1"],
  ["1.2.3", "v1.2.3", "latest"],
])("%s admits %s and not %s", (range, inside, outside) => {
  expect([isVersionInRange(inside, range), isVersionInRange(outside, range)]).toEqual([true, false]);
});

test.each(["", "main", "latest", "--upload-pack=x", "- 1", "1 -", "1.2.3.4", "1 ||", "1 ".repeat(200)])(
  "%j is not a range",
  (text) => {
    expect(isVersionRange(text)).toBe(false);
  },
);

test("the highest version is listed in all its spellings", () => {
  expect(listHighestVersionsInRange(["v1.9.0", "1.10.0", "2.0.0", "v1.10.0+a", "1.2.0", "next"], "1.x")).toEqual([
    "1.10.0",
    "v1.10.0+a",
  ]);
});
