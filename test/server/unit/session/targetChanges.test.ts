import { expect, test } from "vitest";
import { createKubeconfigChangeDetector } from "../../../../server/unit/liveState/clusters.ts";
import { description } from "../../../support/cluster.ts";

const current = { kubeconfig: undefined, context: undefined, namespace: undefined };
const other = { ...description, context: "other" };

test.each<[string, readonly (typeof description)[], readonly boolean[]]>([
  ["the same", [description, description], [false, false]],
  ["a change is reported once it is stable", [other, other, other], [false, true, false]],
  ["a file that is being written", [other, description, description], [false, false, false]],
])("%s", (_, seen, expected) => {
  const meanings = createKubeconfigChangeDetector();
  meanings.recordResolvedTarget(current, description);
  expect(seen.map((one) => meanings.hasChanged(current, one))).toEqual(expected);
});

test("an unused target reports no change, and noting it again does not hide one", () => {
  const meanings = createKubeconfigChangeDetector();
  expect([
    meanings.hasChanged(current, description),
    meanings.hasChanged(current, other),
    meanings.hasChanged(current, other),
  ]).toEqual([false, false, false]);
  meanings.recordResolvedTarget(current, description);
  meanings.recordResolvedTarget(current, other);
  expect(meanings.hasChanged(current, other)).toBe(true);
});
