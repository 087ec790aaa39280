import { expect, test } from "vitest";
import type { ReleaseRevision } from "../../../../../shared/manifest/helmMetadata.ts";
import {
  type HelmWrite,
  inferReleaseMethod,
  type ReleaseMethod,
} from "../../../../../shared/ownership/owners/appliers/releaseMethod.ts";

const apply = (second: number): HelmWrite => ({ operation: "Apply", time: second * 1000, ownsChartMetadata: true });
const update = (second: number): HelmWrite => ({ operation: "Update", time: second * 1000, ownsChartMetadata: false });
const labelling = (second: number): HelmWrite => ({ ...update(second), ownsChartMetadata: true });

type Period = readonly [start: number, end: number, status?: string];

function toRevisions(periods: readonly Period[]): readonly ReleaseRevision[] {
  return periods.map(([start, end, status = "deployed"], index) => ({
    number: index + 1,
    status,
    startedAt: new Date(start * 1000).toISOString(),
    lastWrittenAt: new Date(end * 1000).toISOString(),
  }));
}

const install: Period = [0, 1];
const upgradedAt = (start: number, end: number): readonly Period[] => [
  [0, end, "superseded"],
  [start, end],
];

test.each<[string, readonly HelmWrite[], readonly Period[] | undefined, ReleaseMethod | undefined]>([
  ["another program's release", [], [install], undefined],
  ["Helm 3", [labelling(0)], [install], "helm3"],
  ["Helm 4", [apply(0)], [install], "server-side"],
  ["a patch after the install", [apply(0), update(9)], [install], "server-side"],
  ["a patch in the second of the install", [apply(0), update(0)], [install], "server-side"],
  ["a patch of a chart's label", [apply(0), labelling(9)], [install], "server-side"],
  ["a patch, then a failed upgrade", [apply(0), update(9)], [install, [20, 20, "failed"]], "server-side"],
  ["a patch, then an upgrade", [update(9), apply(20)], undefined, "server-side"],
  ["an upgrade, then a patch", [apply(0), apply(20), update(30)], upgradedAt(20, 20), "server-side"],
  ["an upgrade and a patch in one second", [apply(900), update(900)], upgradedAt(900, 900), "server-side"],
  ["two revisions and an update in one second", [apply(0), update(0)], upgradedAt(0, 0), "unknown"],
  ["Helm 3 wrote during its revision", [apply(0), update(20)], upgradedAt(20, 25), "helm3"],
  ["Helm 3 wrote the chart's labels", [apply(0), labelling(20)], upgradedAt(20, 20), "helm3"],
  ["an update in a revision's last second", [apply(0), update(20)], upgradedAt(20, 20), "unknown"],
  ["a patch after a revision without a trace", [apply(0), update(30)], upgradedAt(20, 21), "unknown"],
  ["an update, and no revisions", [apply(0), update(9)], undefined, "unknown"],
  ["an update of the chart's labels, and no revisions", [apply(0), labelling(9)], undefined, "helm3"],
  ["an update that is older than the listed revisions", [apply(0), update(9)], [[50, 51]], "unknown"],
  ["a patch that erased the only Apply entry", [update(9)], [install], "unknown"],
  ["Helm 3 adopted an object", [update(0)], [install], "helm3"],
  ["an apply under Helm's name in a Helm 3 release", [labelling(0), apply(9)], [install], "helm3"],
])("%s", (_, writes, periods, expected) =>
  expect(inferReleaseMethod(writes, periods && toRevisions(periods))).toBe(expected),
);
