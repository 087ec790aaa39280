import { BaseSequencer, type TestSpecification } from "vitest/node";

const slowFiles =
  /\/(?:replay|readPolicy|secretValues|brokenBase|large|repositories|scenarios|preferredFixes|overlays|dataSafety)\.test\.ts$/;

/**
 * Starts the slowest files first. A fresh clone has no timings, so vitest would sort by size and might end with one
 * worker on such a file.
 */
export class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (slowFiles.test(moduleId) ? 0 : 1);
    // A worker serves one project, so mixing projects would restart the workers.
    return (await super.sort(files)).toSorted(
      (a, b) => a.project.name.localeCompare(b.project.name) || rank(a) - rank(b),
    );
  }
}
