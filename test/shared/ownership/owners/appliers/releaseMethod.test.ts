import { expect, test } from "vitest";
import {
  type HelmWrite,
  inferReleaseApplier,
  type ReleaseMethod,
} from "../../../../../shared/ownership/owners/appliers/releaseMethod.ts";

const apply = (second: number): HelmWrite => ({
  manager: "helm",
  operation: "Apply",
  time: second * 1000,
  ownsChartMetadata: true,
});
const update = (second: number): HelmWrite => ({
  manager: "helm",
  operation: "Update",
  time: second * 1000,
  ownsChartMetadata: false,
});
const labelling = (second: number): HelmWrite => ({ ...update(second), ownsChartMetadata: true });

test.each<[string, readonly HelmWrite[], ReleaseMethod | undefined]>([
  ["no object", [], undefined],
  ["Helm 3", [labelling(0)], "helm3"],
  ["Helm 4", [apply(0)], "server-side"],
  ["a patch, then an upgrade", [update(9), apply(20)], "server-side"],
  ["an apply and an update in one second", [apply(0), labelling(0)], "unknown"],
  ["a later update", [apply(0), update(9)], "unknown"],
  ["a later update of the chart's labels", [apply(0), labelling(9)], "helm3"],
  ["Helm 3 adopted an object", [update(0)], "helm3"],
])("%s", (_, writes, expected) => expect(inferReleaseApplier(writes, "helm")?.method).toBe(expected));

test("another program counts only if Helm wrote no object of the release", () => {
  const marked = { ...labelling(9), manager: "storage" };
  expect(inferReleaseApplier([apply(0), marked], "helm")).toEqual({ manager: "helm", method: "server-side" });
  expect(inferReleaseApplier([marked], "helm")).toEqual({ manager: "storage", method: "helm3" });
});
