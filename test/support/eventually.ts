/** Waits for a condition, with a timeout long enough for a busy machine. */
import { vi } from "vitest";

/** Polls every few milliseconds until the check stops throwing. */
export const eventually = <Answer>(check: () => Answer | Promise<Answer>, interval = 5): Promise<Answer> =>
  vi.waitFor(check, { timeout: 100_000, interval });

/**
 * Runs an action on a fake clock and lets every timer that it set within the next second fire, for tests that expect
 * silence.
 */
export async function runAndFlushTimers(action: () => unknown): Promise<void> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldClearNativeTimers: true });
  try {
    await action();
    await vi.advanceTimersByTimeAsync(1_000);
  } finally {
    vi.useRealTimers();
  }
}
