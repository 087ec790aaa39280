import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createPlanSchedule } from "../../../../server/editor/background/planSchedule.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns a schedule whose first plan is running. */
function start(isHalfTyped = false) {
  const plans: { signal: AbortSignal; causes: string[]; end: () => Promise<unknown> }[] = [];
  const onEnd = vi.fn();
  const schedule = createPlanSchedule({
    plan(signal) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const end = () => {
        resolve();
        return vi.advanceTimersByTimeAsync(0);
      };
      plans.push({ signal, causes: [...schedule.causes], end });
      schedule.clearCauses();
      return promise;
    },
    onCurrent: () => undefined,
    onEnd,
    isHalfTyped: () => isHalfTyped,
    pauseMs: 100,
  });
  vi.advanceTimersByTime(0);
  return { schedule, plans, onEnd };
}

test.each([
  ["edit", true],
  ["disk", false],
] as const)("the next plan waits for the running one, which %s cancels: %s", async (cause, isCancelled) => {
  const { schedule, plans } = start();
  schedule.add(cause);
  vi.advanceTimersByTime(100);
  expect(plans.map(({ signal }) => signal.aborted)).toEqual([isCancelled]);
  await plans[0]?.end();
  expect(plans[1]?.causes).toEqual([cause]);
  await plans[1]?.end();
  expect(schedule.getState()).toBe("current");
});

test.each([
  ["edit", false, 160],
  ["edit", true, 960],
  ["disk", false, 100],
] as const)("after a second %s, half typed: %s, the plan starts at %d ms", async (cause, isHalfTyped, startMs) => {
  const { schedule, plans } = start(isHalfTyped);
  await plans[0]?.end();
  schedule.add(cause);
  vi.advanceTimersByTime(60);
  schedule.add(cause);
  vi.advanceTimersByTime(startMs - 61);
  expect(schedule.getState()).toBe("due");
  vi.advanceTimersByTime(1);
  expect(schedule.getState()).toBe("planning");
});

test("disposing releases those who wait, and ends only after the running plan", async () => {
  const { schedule, plans, onEnd } = start();
  const waiting = schedule.whenCurrent(false);
  schedule.dispose();
  await waiting;
  expect([plans[0]?.signal.aborted, onEnd.mock.calls.length]).toEqual([true, 0]);
  await plans[0]?.end();
  expect(onEnd).toHaveBeenCalledOnce();
});
