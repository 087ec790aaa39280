/** A vitest setup file: in the short run, each file below runs every nth test. The others are reported as skipped. */
import { beforeEach, type RunnerTask } from "vitest";
import { isAboutSafety, isInSample, isShortRun } from "./shortRun.ts";

/**
 * The costly files by their n. No test in them may depend on another. A file that is not listed runs whole, and those
 * of data safety, Secret values and hostile input are never listed.
 */
const filesByStride: Readonly<Record<number, string>> = {
  2: `cluster/advice cluster/chartLocations cluster/chartLocks cluster/charts cluster/clientSideAdvice
      cluster/commandLine cluster/credentials cluster/flux cluster/helmRecorded cluster/languageServer cluster/recipes
      cluster/refusals cluster/remoteCharts cluster/renderErrors`,
  3: `cluster/chartResolutions cluster/exports cluster/faults cluster/fluxReleases cluster/hardCodedFields cluster/helmLimits cluster/kustomize cluster/outcomes
      cluster/admission cluster/removeUnowned server/commit/causes/causes server/commit/changes/changedSince server/commit/changes/reviews
      server/commit/ordering/references server/commit/simulation/base server/commit/simulation/brokenBase
      server/checks/fixes/sequences.property server/cli/refusals server/editor/lsp/oneAnswer server/unit/plan/samePlan`,
  4: `cluster/editHazards cluster/lastingChoices
      cluster/chartLookups cluster/formerDeployers cluster/keepLive cluster/kustomizeDifferential cluster/migration cluster/randomWrites
      cluster/references cluster/releaseState cluster/remoteBases cluster/remoteUnits cluster/rulePages
      server/cli/argoSync server/commit/changes/changedFiles server/editor/lsp/changes`,
  5: `cluster/chartCrds cluster/helmfileServerSide cluster/stalePatches cluster/valueCures
      server/checks/fixes/fixes.property`,
  8: "cluster/chartRelease cluster/helmUpgrades cluster/leaveToOwner cluster/verdicts",
  10: "cluster/chartRendering cluster/overlays cluster/overrideFixes cluster/requiredFields",
};

const strides = new Map(
  Object.entries(filesByStride).flatMap(([stride, files]) =>
    files.split(/\s+/).map((file) => [`test/${file}.test.ts`, Number(stride)]),
  ),
);

function listTests(task: RunnerTask): readonly RunnerTask[] {
  return task.type === "test" ? [task] : task.tasks.flatMap(listTests);
}

beforeEach(({ task, skip }) => {
  const stride = isShortRun ? strides.get(task.file.name) : undefined;
  if (stride === undefined) return;
  if (!task.file.name.startsWith("test/cluster/") && isAboutSafety(task.fullTestName)) return;
  const tests = listTests(task.file);
  if (!isInSample(tests.indexOf(task), tests.length, stride)) skip("left to .ci/run --long");
});
