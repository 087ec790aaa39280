import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { combineSignals } from "../../../../server/cli/process/abortSignalAny.ts";

test("the first signal that aborts gives the reason, and the others are released", () => {
  const [first, second] = [new AbortController(), new AbortController()];
  const combined = combineSignals([first.signal, second.signal]);
  expect(combined.aborted).toBe(false);
  second.abort("too slow");
  expect(combined.reason).toBe("too slow");
  expect(getEventListeners(first.signal, "abort")).toEqual([]);
});

test("a signal that has already aborted counts", () => {
  expect(combineSignals([new AbortController().signal, AbortSignal.abort("gone")]).reason).toBe("gone");
});
