import { expect, test } from "vitest";
import { isAboutSafety, isInSample, isInShard } from "./support/shortRun.ts";

test.each([
  { count: 1, stride: 5 },
  { count: 3, stride: 10 },
  { count: 23, stride: 4 },
])("of $count cases, each sample plays some, and $stride samples in a row play all", ({ count, stride }) => {
  const cases = Array.from({ length: count }, (_, index) => index);
  const samples = Array.from({ length: stride }, (_, next) =>
    cases.filter((index) => isInSample(index, count, stride, 1234 + next)),
  );
  expect(samples.filter((sample) => sample.length === 0)).toEqual([]);
  expect(new Set(samples.flat())).toEqual(new Set(cases));
});

test.each([
  ["the last commit that built names the lost claim", true],
  ["a PersistentVolumeClaim is replaced", true],
  ["a Secret's value stays hidden", true],
  ["a closed file keeps its metadata", false],
])('"%s" is about safety: %s', (title, expected) => expect(isAboutSafety(title)).toBe(expected));

test.each([
  ["/test/cluster/blame.test.ts", 1],
  ["/test/cluster/dataSafety.test.ts", 4],
  ["/test/server/plantedPassword.test.ts", 4],
])("%s is in %i of four shards", (file, expected) => {
  expect([1, 2, 3, 4].filter((index) => isInShard(file, { index, count: 4 }))).toHaveLength(expected);
});
