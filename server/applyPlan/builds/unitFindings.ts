/** Findings about a whole unit. Plans and the editor's diagnostics both read them here. */

import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { createFindingUnlessSuppressed } from "../../checks/rules/public.ts";
import { readDeployerConfig, type UnitFindingDraft } from "../../desiredState/deployers/public.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { UnitFinding } from "../types/findings.ts";
import { listBuildFailures } from "./buildFailures.ts";
import type { UnitBuild } from "./builds.ts";
import { withClusterProblems } from "./clusterProblems.ts";
import { listMovedIgnoreRules } from "./patches/movedIgnoreRules.ts";
import { listStalePatches } from "./patches/stalePatches.ts";
import { listStaleValues } from "./patches/valueOverrides.ts";
import { runPreflight } from "./preflight.ts";
import { listHookFindings } from "./releaseHooks.ts";

/**
 * A check of a rendered unit. It is synchronous and runs on each keystroke, so it reads only what `sources` already
 * holds.
 */
type UnitCheck = (build: UnitBuild, sources: SnapshotDependencies) => readonly UnitFindingDraft[];

const checkBuild: UnitCheck = (build, sources) =>
  listBuildFailures(
    withClusterProblems(build, sources),
    true,
    readDeployerConfig(sources.live, build.file, build.deployer).decision,
  );
const checkDeployer: UnitCheck = ({ deployerFindings = [] }) => deployerFindings;
const unitChecks: readonly UnitCheck[] = [
  checkBuild,
  checkDeployer,
  runPreflight,
  listHookFindings,
  listStalePatches,
  listStaleValues,
  listMovedIgnoreRules,
];

export function listUnitFindings(sources: SnapshotDependencies, build: UnitBuild): readonly UnitFinding[] {
  // For a unit that deploys to another cluster, skip the checks that need live objects.
  return (sources.placements.findOtherCluster(build.file) ? [checkBuild, checkDeployer] : unitChecks)
    .flatMap((check) => check(build, sources))
    .flatMap((draft) => createUnitFinding(draft, build.file, build.rendering.files.get(draft.file)) ?? []);
}

/**
 * Applies the user's severities and suppressions to a draft. `text` is that of the draft's file, which may hold an
 * ignore comment.
 */
export function createUnitFinding(
  { rule, file, fixes = [], ...statement }: UnitFindingDraft,
  { levels, ignores }: Pick<Snapshot, "levels" | "ignores">,
  text = "",
): UnitFinding | undefined {
  const finding = createFindingUnlessSuppressed({ levels, ignores, text }, rule, { ...statement, path: [] });
  const planFixes = fixes.map(({ edits, file: edited = { path: file, text }, ...fix }) => ({
    ...fix,
    preferred: false,
    files: [{ ...edited, edits }],
  }));
  return finding && { ...finding, file, related: [], ...(planFixes.length > 0 && { fixes: planFixes }) };
}
