/** A vitest setup file: in the short run, each file below runs every nth test. The others are reported as skipped. */
import { beforeEach, type RunnerTask } from "vitest";
import { isAboutSafety, isInSample, isShortRun } from "./shortRun.ts";

/**
 * The costly files by their n. No test in them may depend on another. A file that is not listed runs whole, and those
 * of data safety, Secret values and hostile input are never listed.
 */
const filesByStride: Readonly<Record<number, string>> = {
  3: `server/checks/fixes/sequences.property server/cli/refusals server/commit/causes/causes
      server/commit/changes/changedSince server/commit/changes/reviews server/commit/ordering/references
      server/commit/simulation/base server/commit/simulation/brokenBase server/editor/lsp/oneAnswer
      server/unit/plan/samePlan`,
  4: `cases/oneVerdict cluster/advice cluster/blameWatch cluster/changeFields cluster/chartLocations
      cluster/chartLocks cluster/charts cluster/clientSideAdvice cluster/commandLine cluster/credentials
      cluster/deployCommand cluster/fieldExchange cluster/flux cluster/helmRecorded cluster/hotfixFate
      cluster/keptHotfixes cluster/languageServer cluster/lastRelease cluster/lostVersions cluster/namedProgram
      cluster/passedValues cluster/recipes cluster/refusals cluster/releaseMembership cluster/remoteCharts
      cluster/renderErrors cluster/reviewDifferential server/cli/argoSync server/cli/generatedFiles
      server/cli/oneMechanism server/cli/overlayEdits server/commit/changes/changedFiles
      server/commit/changes/inputSets server/commit/changes/phantoms server/commit/changes/unitUse
      server/commit/changes/unknownCharts server/commit/placement/otherClusters server/editor/lsp/changes
      server/editor/lsp/changesFallback server/editor/lsp/noStaleVerdict server/editor/lsp/oneState
      server/editor/session/charts server/unit/analysis/authorship`,
  5: "server/checks/fixes/fixes.property",
  6: `cluster/admission cluster/exports cluster/faults cluster/fluxReleases cluster/hardCodedFields
      cluster/helmLimits cluster/kustomize cluster/outcomes cluster/removeUnowned`,
  8: `cluster/changesOfOthers cluster/chartLookups cluster/completion cluster/editHazards cluster/formerDeployers
      cluster/keepLive cluster/kustomizeDifferential cluster/lastingChoices cluster/migration cluster/postRenderer
      cluster/randomWrites cluster/references cluster/releaseState cluster/remoteBases cluster/remoteUnits
      cluster/removeUnownedInUnits cluster/rulePages cluster/setupQuestions`,
  10: "cluster/chartCrds cluster/helmfileServerSide cluster/stalePatches cluster/valueCures",
  16: "cluster/chartRelease cluster/helmUpgrades cluster/leaveToOwner cluster/verdicts",
  18: "cluster/chartResolutions",
  20: "cluster/chartRendering cluster/overlays cluster/overrideFixes cluster/requiredFields",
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
