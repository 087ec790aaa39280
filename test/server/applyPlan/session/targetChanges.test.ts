import { expect, test } from "vitest";
import { createKubeconfigChangeDetector } from "../../../../server/applyPlan/liveState/clusters.ts";
import { description } from "../../../support/cluster.ts";

const current = { kubeconfig: undefined, context: undefined, namespace: undefined };
const other = { ...description, context: "other" };

test.each<[string, readonly (typeof description)[], readonly boolean[]]>([
  ["an unchanged target reports no change", [description, description], [false, false]],
  ["a change is reported once it is stable", [other, other, other], [false, true, false]],
  ["a file that is being written reports no change", [other, description, description], [false, false, false]],
])("%s", (_, seen, expected) => {
  const detector = createKubeconfigChangeDetector();
  detector.recordResolvedTarget(current, description);
  expect(seen.map((one) => detector.hasChanged(current, one))).toEqual(expected);
});

test("an unused target reports no change, and noting it again does not hide one", () => {
  const detector = createKubeconfigChangeDetector();
  expect([
    detector.hasChanged(current, description),
    detector.hasChanged(current, other),
    detector.hasChanged(current, other),
  ]).toEqual([false, false, false]);
  detector.recordResolvedTarget(current, description);
  detector.recordResolvedTarget(current, other);
  expect(detector.hasChanged(current, other)).toBe(true);
});
