/** A vitest setup file: in the short run, each file below runs its first test and then every nth. The others are reported as skipped. */
import { beforeEach, type RunnerTask } from "vitest";
import { isShortRun } from "./shortRun.ts";

/** The costly files by their n. No test in them may depend on another. A file that is not listed runs whole. */
const filesByStride: Readonly<Record<number, string>> = {
  2: `cluster/advice cluster/chartLocations cluster/chartLocks cluster/charts cluster/clientSideAdvice cluster/commandLine
      cluster/credentials cluster/flux cluster/helmRecorded cluster/languageServer cluster/recipes cluster/refusals cluster/remoteCharts
      cluster/renderErrors server/commit/simulation/brokenBase server/cli/readPolicy`,
  3: `cluster/exports cluster/faults cluster/fluxReleases cluster/hardCodedFields cluster/helmLimits cluster/kustomize cluster/outcomes
      hostile/charts hostile/commandLine hostile/consent hostile/kubeconfigs hostile/kustomizations hostile/sources`,
  4: `cluster/chartLookups cluster/dataSafety cluster/kustomizeDifferential cluster/migration cluster/randomWrites cluster/references
      cluster/releaseState cluster/remoteBases cluster/remoteUnits hostile/clusters hostile/shown`,
  5: "cluster/chartCrds cluster/helmfileServerSide hostile/specialFiles hostile/texts server/checks/fixes/fixes.property",
  8: "cluster/chartRelease cluster/helmUpgrades cluster/leaveToOwner cluster/verdicts",
  10: "cluster/chartRendering cluster/overlays cluster/overrideFixes cluster/requiredFields",
};

const strides = new Map(
  Object.entries(filesByStride).flatMap(([stride, files]) => files.split(/\s+/).map((file) => [`test/${file}.test.ts`, Number(stride)])),
);

function listTests(task: RunnerTask): readonly RunnerTask[] {
  return task.type === "test" ? [task] : task.tasks.flatMap(listTests);
}

beforeEach(({ task, skip }) => {
  const stride = isShortRun ? strides.get(task.file.name) : undefined;
  if (stride !== undefined && listTests(task.file).indexOf(task) % stride !== 0) skip("left to .ci/run --long");
});
