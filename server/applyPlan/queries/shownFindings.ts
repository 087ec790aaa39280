/** The findings that an open file shows. */

import { findForceDamage, findOpenConflict } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { listConflictingObjects, listObjectFindings } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { listBuilds } from "../builds/fileUnits.ts";
import { listChartLineNotes, listFindingsFromFile, relocatePatchFinding } from "../builds/sourceLocations.ts";
import { listUnitFindings } from "../builds/unitFindings.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { planRenderProblems } from "../plan/planBuild.ts";
import { withSafeAdvice, wordFinding } from "../plan/toPlan.ts";
import type { FileFinding, ObjectFinding, UnitFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import type { QueryContext } from "./context.ts";

/**
 * Lists the findings of a file's own objects, and of the units that the file is a source of. If `decidedPlans` has a
 * plan for a unit, the unit's findings are reworded or dropped to match what its deployer does in that plan.
 */
export function listShownFindings(
  { analysis, builds, sources: { pruning } }: QueryContext,
  file: OpenFile,
  decidedPlans?: ReadonlyMap<UnitBuild, Plan>,
): readonly ObjectFinding<FileFinding>[] {
  function checkForceAdvice(
    findings: readonly ObjectFinding<FileFinding>[],
    appliedFile: OpenFile,
  ): readonly ObjectFinding<FileFinding>[] {
    // Analyzing a long overlay is costly, so skip it unless some finding advises force.
    if (findings.every(({ adviceWithoutForce }) => adviceWithoutForce === undefined)) return findings;
    const appliedFindings = listObjectFindings(analysis, appliedFile);
    const damage = findForceDamage(appliedFindings);
    const openConflict = findOpenConflict(listConflictingObjects(analysis, appliedFile));
    return findings.map((finding) => withSafeAdvice(finding, damage, openConflict));
  }

  function listBuildFindings(build: UnitBuild): readonly ObjectFinding<FileFinding>[] {
    const movedObjectFindings =
      build.unopenedProjectConfigPath === undefined
        ? []
        : pruning.listRelocatedFindings(build.unopenedProjectConfigPath, file, build.file);
    const findings = [
      ...checkForceAdvice(listFindingsFromFile(analysis, build, file), build.file),
      ...pruning.listFindingsIn(file, build.file),
      ...movedObjectFindings.map((finding) => ({ ...finding, related: listChartLineNotes(build) })),
    ];
    const plan = findings.length === 0 ? undefined : decidedPlans?.get(build);
    if (plan === undefined) return findings;
    const objectsById = new Map(plan.objects.map((planned) => [getObjectId(planned.object), planned]));
    return findings.flatMap((finding) => {
      const planned = objectsById.get(getObjectId(finding.object));
      return planned === undefined ? finding : (wordFinding(planned, finding) ?? []);
    });
  }

  const build = builds.getBuild(file);
  const ownFindings =
    build === undefined
      ? [...checkForceAdvice(listObjectFindings(analysis, file), file), ...pruning.listFindingsIn(file, file)]
      : listBuildFindings(build);
  return [...ownFindings, ...listBuilds(builds.listUnits(file), "candidate", "configures").flatMap(listBuildFindings)];
}

/** Lists the findings of all open files and their builds that are applied to the same cluster as `file`. */
export function listFindingsInSameCluster(
  { analysis, builds, sources }: QueryContext,
  file: OpenFile,
): readonly ObjectFinding<FileFinding>[] {
  const identifyCluster = ({ target }: OpenFile): string => JSON.stringify([target.kubeconfig, target.context]);
  const clusters = [file, ...listBuilds(builds.listUnits(file)).map((build) => build.file)].map(identifyCluster);
  return sources.openFiles
    .listAll()
    .filter((other) => clusters.includes(identifyCluster(other)) && builds.getBuild(other) === undefined)
    .flatMap((other) => listObjectFindings(analysis, other));
}

/** Lists the findings about whole units that a file shows. */
export function listUnitFindingsIn(
  { builds, sources }: QueryContext,
  file: OpenFile,
  decidedPlans?: ReadonlyMap<UnitBuild, Plan>,
): readonly (FileFinding & Pick<UnitFinding, "fixes">)[] {
  const { findOpenFileUri } = builds;
  return builds.listUnits(file).flatMap(({ build, failed }) => {
    const unit = build ?? failed;
    if (unit === undefined) return [];
    const findings =
      build === undefined
        ? planRenderProblems(unit, file).findings
        : (decidedPlans?.get(build)?.findings ?? listUnitFindings(sources, build));
    return findings.flatMap((finding) =>
      finding.file === file.path
        ? finding
        : (relocatePatchFinding({ rendering: unit.rendering, findOpenFileUri }, file, finding) ?? []),
    );
  });
}
