/**
 * The short run, which `.ci/run` selects with `TEST_SHORT=1`: of a costly list of cases it plays the first and then every nth.
 * Without that variable every suite plays all of its cases.
 */

export const isShortRun: boolean = process.env.TEST_SHORT === "1";

/** Returns the cases to play, and prints how many are left to the long run. */
export function sampleInShortRun<T>(what: string, cases: readonly T[], stride: number): readonly T[] {
  if (!isShortRun) return cases;
  const sampled = cases.filter((_, index) => index % stride === 0);
  console.log(`Short run: ${sampled.length} of ${cases.length} ${what}`);
  return sampled;
}
