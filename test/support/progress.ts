/** A vitest reporter that prints a line of progress at intervals, and says at the end if the run was a sample. */
import type { Reporter, TestCase, TestSpecification } from "vitest/node";

/** A log keeps every line, so it gets fewer than a terminal. */
const intervalMs = process.stdout.isTTY ? 10_000 : 30_000;

export function createProgressReporter({ isSampled }: { readonly isSampled: boolean }): Reporter {
  let counts = { files: 0, passed: 0, failed: 0 };
  let timer: NodeJS.Timeout | undefined;
  return {
    onTestRunStart(specifications: readonly TestSpecification[]): void {
      const start = performance.now();
      counts = { files: 0, passed: 0, failed: 0 };
      timer = setInterval(() => {
        const seconds = String(Math.round((performance.now() - start) / 1000)).padStart(4);
        const tests = `${counts.passed} tests passed, ${counts.failed} failed`;
        console.log(`${seconds} s: ${counts.files} of ${specifications.length} files, ${tests}`);
      }, intervalMs).unref();
    },
    onTestCaseResult(test: TestCase): void {
      const { state } = test.result();
      if (state === "passed" || state === "failed") counts[state]++;
    },
    onTestModuleEnd(): void {
      counts.files++;
    },
    onTestRunEnd(): void {
      clearInterval(timer);
      if (isSampled) console.log("This run sampled the costly replays and sweeps. `npm run unit` plays them all.");
    },
  };
}
