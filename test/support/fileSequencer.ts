import { BaseSequencer, type TestSpecification } from "vitest/node";
import { isInShard } from "./shortRun.ts";

const slowFiles =
  /\/(?:replay|readPolicy|secretValues|brokenBase|large|repositories|scenarios|preferredFixes|overlays|dataSafety|plantedPassword|printedPasswords)\.test\.ts$/;

/** Decides which test files run, and in what order. */
export class FileSequencer extends BaseSequencer {
  /** The short run plays one shard of a costly suite. */
  override async shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root, shard = { index: 1, count: 1 } } = this.ctx.config;
    const sampled = files.filter(({ moduleId }) => isInShard(moduleId.slice(root.length), shard));
    console.log(`Short run: ${sampled.length} of ${files.length} test files`);
    return sampled;
  }

  /**
   * Starts the slowest files first. A fresh clone has no timings, so vitest would sort by size and might end with one
   * worker on such a file.
   */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (slowFiles.test(moduleId) ? 0 : 1);
    // A worker serves one project, so mixing projects would restart the workers.
    return (await super.sort(files)).toSorted(
      (a, b) => a.project.name.localeCompare(b.project.name) || rank(a) - rank(b),
    );
  }
}
