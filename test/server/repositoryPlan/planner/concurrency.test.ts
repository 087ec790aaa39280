import { EventEmitter, once } from "node:events";
import { expect, test } from "vitest";
import { mapUnits, maxUnitsAtOnce } from "../../../../server/repositoryPlan/planner/concurrency.ts";

const items = Array.from({ length: 3 * maxUnitsAtOnce }, (_, index) => index);

test("a slow unit does not hold back the later ones, and the results keep their order", async () => {
  const events = new EventEmitter();
  let runningCount = 0;
  let peakCount = 0;
  const results = mapUnits(items, async (item) => {
    peakCount = Math.max(peakCount, ++runningCount);
    if (item === items.at(-1)) events.emit("last");
    await (item === 0 ? once(events, "last") : undefined);
    runningCount--;
    return item;
  });
  const yielded: number[] = [];
  for await (const result of results) yielded.push(result);
  expect(yielded).toEqual(items);
  expect(peakCount).toBe(maxUnitsAtOnce);
});

test("no further unit starts once the caller has stopped reading", async () => {
  const events = new EventEmitter();
  const released = once(events, "release");
  const started: number[] = [];
  const results = mapUnits(items, async (item) => {
    started.push(item);
    if (item > 0) await released;
  });
  for await (const _ of results) break;
  events.emit("release");
  await new Promise(setImmediate);
  expect(started).toEqual(items.slice(0, maxUnitsAtOnce + 1));
});
