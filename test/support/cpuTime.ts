import { expect } from "vitest";

/**
 * This thread's CPU time for some work, in ms, independent of machine load. The minimum of several runs, since
 * compilation and garbage collection only add.
 */
export function cpuMsOf(work: () => unknown, runs = 1): number {
  const all = Array.from({ length: runs }, () => {
    const before = process.threadCpuUsage();
    work();
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / 1000;
  });
  return Math.min(...all);
}

const pieces = 40;
/** The CPU clock may advance only once per scheduler tick. */
const clockResolutionMs = 4;

/**
 * Compares one input of a size with 40 inputs of a fortieth of it: linear work costs about the same, quadratic work 40
 * times as much. `prepare` builds an input and returns the work to time.
 */
export function expectLinearGrowth(size: number, prepare: (size: number) => () => unknown): void {
  const measure = (): number => {
    const small = Array.from({ length: pieces }, () => prepare(Math.ceil(size / pieces)));
    const baseline = cpuMsOf(() => small.map((work) => work()));
    return cpuMsOf(prepare(size)) / Math.max(baseline, clockResolutionMs);
  };
  const limit = 8;
  const first = measure();
  // A garbage collection can spoil one measurement.
  expect(first < limit ? first : measure()).toBeLessThan(limit);
}
