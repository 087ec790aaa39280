/** Waiting for something to become so, for as long as a busy machine takes: it gives up only where a test would wait for ever. */
import { vi } from "vitest";

/** Asks every few milliseconds until the check throws no more. */
export const eventually = <Answer>(check: () => Answer | Promise<Answer>, interval = 5): Promise<Answer> =>
  vi.waitFor(check, { timeout: 100_000, interval });

/** Runs an action on a fake clock and lets every timer that it set within the next second fire, for tests that expect silence. */
export async function runWithItsTimers(action: () => unknown): Promise<void> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldClearNativeTimers: true });
  try {
    await action();
    await vi.advanceTimersByTimeAsync(1_000);
  } finally {
    vi.useRealTimers();
  }
}
