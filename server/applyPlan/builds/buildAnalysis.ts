/** The analysis of the open files together with that of their builds. */

import { memoize } from "../../../shared/util/collections.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { UnitBuilds } from "./builds.ts";
import { listChartCrds } from "./chartCrds.ts";
import { type FileUnit, listBuilds, listUnitParts, type UnitBuild } from "./fileUnits.ts";
import { listUnitFindings } from "./unitFindings.ts";

export interface AnalyzedFiles {
  readonly sources: SnapshotDependencies;
  readonly analysis: FileAnalyzer;
  readonly builds: UnitBuilds;
}

/**
 * Extends an analysis so that a file's dependencies include its units, and what their CRDs and unit findings read from
 * the cluster.
 */
export function extendAnalysisWithBuilds({ sources, analysis, builds }: AnalyzedFiles): FileAnalyzer {
  const listBuildDependencies = (build: UnitBuild): readonly unknown[] => [
    analysis.dependencies(build.file),
    ...listChartCrds(sources, build).map(({ key }) => sources.live.answer(build.file.target, key).state),
    ...listUnitFindings(sources, build).map(({ message }) => message),
  ];
  const listAllUnits = (file: OpenFile): readonly FileUnit[] =>
    builds.listUnits(file).concat(builds.getEnclosingUnit(file) ?? []);
  const deriveDependencies = memoize((file: OpenFile) =>
    sources.graph.derived<readonly unknown[]>(() => {
      const units = listAllUnits(file);
      return [
        analysis.dependencies(file),
        builds.listOverlayPaths(file),
        file.levels,
        file.ignores,
        file.outOfScope,
        ...units.flatMap(listUnitParts),
        ...listBuilds(units).flatMap(listBuildDependencies),
      ];
    }, hasSameElements),
  );
  return {
    ...analysis,
    dependencies: (file) => deriveDependencies(file).get(),
    async bringUpToDate(file) {
      await analysis.bringUpToDate(file);
      for (const build of listBuilds(listAllUnits(file))) await analysis.bringUpToDate(build.file);
    },
  };
}
