import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createSingleFlightCache, type SingleFlightCache } from "../../../../server/io/cluster/singleFlightCache.ts";
import { collectGarbage } from "../../../support/collectGarbage.ts";

interface Answer {
  readonly number: number;
}

const never = new AbortController().signal;

/** Numbered loads that complete on demand. */
function createNumberedLoads(memory: SingleFlightCache<Answer>): {
  ask(signal?: AbortSignal): Promise<number | undefined>;
  land(): Promise<void>;
  readonly aborted: readonly number[];
} {
  const landings: (() => void)[] = [];
  const aborted: number[] = [];
  let flights = 0;
  const fly = (signal: AbortSignal): Promise<Answer> => {
    const number = ++flights;
    signal.addEventListener("abort", () => aborted.push(number));
    return new Promise((resolve) => landings.push(() => resolve({ number })));
  };
  return {
    aborted,
    ask: async (signal = never) => (await memory.get("key", signal, fly))?.number,
    async land() {
      for (const land of landings.splice(0)) land();
      await nextTurn();
    },
  };
}

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

test("concurrent callers share one load, cached until its TTL", async () => {
  const { ask, land } = createNumberedLoads(createSingleFlightCache<Answer>(() => 1_000, 1));
  const both = Promise.all([ask(), ask()]);
  await land();
  expect(await both).toEqual([1, 1]);
  vi.advanceTimersByTime(1_000);
  expect(await ask()).toBe(1);
  vi.advanceTimersByTime(1);
  const later = ask();
  await land();
  expect(await later).toBe(2);
});

test("a load is aborted when its last caller leaves, and the next call starts a new one", async () => {
  const { ask, land, aborted } = createNumberedLoads(createSingleFlightCache<Answer>(() => 1_000, 1));
  const leaving = new AbortController();
  const left = ask(leaving.signal);
  leaving.abort();
  expect(await left).toBeUndefined();
  expect(aborted).toEqual([1]);
  const next = ask();
  await land();
  expect(await next).toBe(2);
});

test("after forgetAll(), waiting callers get the old result and new callers a new, cached one", async () => {
  const memory = createSingleFlightCache<Answer>(() => 1_000, 1);
  const { ask, land, aborted } = createNumberedLoads(memory);
  const leaving = new AbortController();
  const old = ask();
  const left = ask(leaving.signal);
  memory.evictAll();
  const fresh = ask();
  leaving.abort();
  await land();
  expect([await old, await left, await fresh, await ask()]).toEqual([1, undefined, 2, 2]);
  expect(aborted).toEqual([]);
});

test("an outdated result is invalidated once, however many callers report it", async () => {
  const memory = createSingleFlightCache<Answer>(() => 1_000, 1);
  const fly = vi.fn(async () => ({ number: fly.mock.calls.length }));
  const outdated = await memory.get("key", never, fly);
  const renewed = await Promise.all(
    [1, 2, 3].map(() => {
      memory.evict(outdated as Answer);
      return memory.get("key", never, fly);
    }),
  );
  expect(renewed).toEqual([{ number: 2 }, { number: 2 }, { number: 2 }]);
  memory.evict(outdated as Answer);
  expect(await memory.get("key", never, fly)).toBe(renewed[0]);
});

test.each<[string, (memory: SingleFlightCache<Answer>) => void]>([
  ["forgotten", (memory) => memory.evictAll()],
  ["out of date", () => vi.advanceTimersByTime(1_001)],
])("entries that are %s are freed by the next load", async (_, end) => {
  const memory = createSingleFlightCache<Answer>(() => 1_000, 100);
  const kept: WeakRef<Answer>[] = [];
  for (let number = 0; number < 20; number++) {
    await memory.get(String(number), never, async () => {
      const answer = { number };
      kept.push(new WeakRef(answer));
      return answer;
    });
    end(memory);
  }
  await nextTurn();
  collectGarbage();
  // The engine may hold on to the last few itself.
  expect(kept.filter((answer) => answer.deref() !== undefined).length).toBeLessThan(5);
  expect(await memory.get("again", never, async () => ({ number: 20 }))).toEqual({ number: 20 });
});
