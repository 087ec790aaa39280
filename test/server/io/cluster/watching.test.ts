/** Watch events and the requests they cost, on a fake clock. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createSemaphore } from "../../../../server/io/async/semaphore.ts";
import { createLiveObjectReader } from "../../../../server/io/cluster/liveObjects.ts";
import { createWatcher } from "../../../../server/io/cluster/watching.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { type Collection, startCollection } from "../../../support/collection.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setImmediate", "performance"] }));
afterEach(() => void vi.useRealTimers());

const nth = (index: number): string => `cm-${String(index).padStart(4, "0")}`;
const first = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => nth(index));
const soon = (ms = 1): Promise<unknown> => vi.advanceTimersByTimeAsync(ms);

/** Reads and watches these objects; `told` summarises the events of each. */
async function start(
  collection: Collection,
  names: readonly string[],
  { slots = 32, meanwhile = () => undefined }: { slots?: number; meanwhile?: () => void } = {},
) {
  const objects = createLiveObjectReader(collection.connection);
  const logged: string[] = [];
  const watchObject = createWatcher(collection.connection, objects, createSemaphore(slots), (_, text) =>
    logged.push(text),
  );
  const never = new AbortController().signal;
  const read = Promise.all(names.map((name) => objects.get(collection.place(name), never)));
  await soon(10);
  await read;
  meanwhile();
  const told: string[] = [];
  const stops = new Map<string, AbortController>();
  const watch = (name: string): void => {
    const stop = new AbortController();
    stops.set(name, stop);
    watchObject(
      collection.place(name),
      {
        onAnswer: (answer) =>
          told.push(`${name} ${answer.state === "live" ? stringAt(answer.object, "data", "is") || "-" : answer.state}`),
        onFreshnessChange: (fresh) =>
          told.at(-1) !== `${name} ${fresh ? "fresh" : "lost"}` && told.push(`${name} ${fresh ? "fresh" : "lost"}`),
        onEnded: () => told.push(`${name} ended`),
      },
      stop.signal,
    );
  };
  for (const name of names) watch(name);
  await soon();
  return { told, logged, watch, stop: (name: string) => stops.get(name)?.abort(), news: () => told.splice(0) };
}

const watches = ({ requests }: Collection): readonly string[] =>
  requests.filter((request) => request.includes("watch=true"));

test("one object: reports its state, then each change, deletion and recreation", async () => {
  const collection = startCollection(3);
  const { news } = await start(collection, [nth(0)]);
  expect(watches(collection)).toEqual([
    `?fieldSelector=metadata.name%3D${nth(0)}&watch=true&allowWatchBookmarks=true&resourceVersion=0`,
  ]);
  expect(news()).toEqual([`${nth(0)} -`, `${nth(0)} fresh`]);
  collection.put(nth(0), "two");
  collection.put(nth(1), "not asked");
  collection.remove(nth(0));
  collection.put(nth(0), "three");
  await soon();
  expect(news().filter((line) => !line.endsWith("fresh"))).toEqual([
    `${nth(0)} two`,
    `${nth(0)} absent`,
    `${nth(0)} three`,
  ]);
});

test("a server that refuses streaming lists is watched without bookmarks, also after it ends the watch", async () => {
  const collection = startCollection(1, 0, true);
  const { news, logged } = await start(collection, [nth(0)]);
  expect(news()).toEqual([`${nth(0)} -`, `${nth(0)} fresh`]);
  await soon(60_000);
  collection.endWatches("closed");
  collection.put(nth(0), "two");
  await soon();
  expect(news()).toEqual([`${nth(0)} two`, `${nth(0)} fresh`]);
  expect(watches(collection).at(-1)).toMatch(/&timeoutSeconds=60&resourceVersion=0$/);
  expect(logged).toEqual([]);
});

test("an object deleted between its read and its watch is read again and reported absent", async () => {
  const collection = startCollection(1);
  const { news } = await start(collection, [nth(0)], { meanwhile: () => collection.remove(nth(0)) });
  expect(news()).toEqual([]);
  await soon(2_500);
  expect(news()).toEqual([`${nth(0)} absent`]);
});

test("listed objects share one watch from the list's resourceVersion, which ignores other objects", async () => {
  const collection = startCollection(100);
  const { news } = await start(collection, first(90));
  expect(watches(collection)).toEqual(["?watch=true&allowWatchBookmarks=true&resourceVersion=1100"]);
  expect(news()).toEqual([]);
  collection.put(nth(5), "new");
  collection.put(nth(95), "of nobody");
  await soon();
  expect(news().filter((line) => !line.endsWith("fresh"))).toEqual([`${nth(5)} new`]);
});

test("a watch closed by the server resumes without missing events", async () => {
  const collection = startCollection(1);
  const { news } = await start(collection, [nth(0)]);
  collection.bookmark();
  news();
  await soon(60_000);
  collection.endWatches("closed");
  collection.put(nth(0), "meanwhile");
  await soon(2_000);
  expect(news().filter((line) => !line.endsWith("fresh"))).toEqual([`${nth(0)} meanwhile`]);
  expect(watches(collection).at(-1)).toMatch(/resourceVersion=1001$/);
});

test.each([{ names: first(1) }, { names: first(20) }])(
  "an expired resourceVersion restarts the watch of $names.length objects",
  async ({ names }) => {
    const collection = startCollection(20);
    const { news } = await start(collection, names);
    collection.bookmark();
    news();
    collection.endWatches("expired");
    collection.put(nth(0), "meanwhile");
    await soon(5_000);
    expect(news()).toContain(`${nth(0)} meanwhile`);
    collection.put(nth(0), "after");
    await soon();
    expect(news()).toContain(`${nth(0)} after`);
    expect(collection.watches()).toBe(1);
  },
);

test("an unreachable server is retried with backoff, and its objects are not fresh meanwhile", async () => {
  const collection = startCollection(1);
  const { news, logged } = await start(collection, [nth(0)]);
  news();
  const refused = { state: "unreachable", message: "connection refused" } as const;
  collection.fail({ watch: refused, get: refused });
  collection.endWatches("closed");
  await soon(2_000);
  expect(news()).toContain(`${nth(0)} unreachable`);
  await soon(600_000);
  expect(news()).not.toContain(`${nth(0)} fresh`);
  expect(logged).toEqual([
    "Objects of /api/v1/namespaces/shop/configmaps are polled, so changes show late: the connection was lost",
  ]);
  const tries = watches(collection).length;
  expect(tries).toBeGreaterThan(15);
  expect(tries).toBeLessThan(60);
  collection.fail({ watch: undefined, get: undefined });
  await soon(31_000);
  expect(news()).toEqual([`${nth(0)} -`, `${nth(0)} fresh`]);
  expect(logged.at(-1)).toMatch(/are watched again$/);
  collection.put(nth(0), "again");
  await soon();
  expect(news()).toContain(`${nth(0)} again`);
});

test("objects unsubscribed during the permission probe are not watched", async () => {
  const collection = startCollection(3);
  // An absent object gets no event.
  const { stop } = await start(collection, first(3), { meanwhile: () => collection.remove(nth(0)) });
  expect(watches(collection)).toHaveLength(1);
  for (const name of first(3)) stop(name);
  await soon(60_000);
  expect(collection.watches()).toBe(0);
  expect(watches(collection)).toHaveLength(1);
});

test("a brief 403 on a previously allowed watch is retried", async () => {
  const collection = startCollection(1);
  const { news } = await start(collection, [nth(0)]);
  collection.bookmark();
  news();
  collection.fail({ watch: { state: "denied", status: 403, message: "roles are not loaded" } });
  collection.endWatches("closed");
  await soon(10_000);
  expect(news()).toEqual([`${nth(0)} lost`, `${nth(0)} -`, `${nth(0)} lost`]);
  collection.fail({ watch: undefined });
  collection.put(nth(0), "again");
  await soon(20_000);
  expect(news()).toEqual([`${nth(0)} again`, `${nth(0)} fresh`]);
  collection.fail({ watch: { state: "denied", status: 403, message: "no more" } });
  collection.endWatches("closed");
  // Five more tries, with at most half a minute before each.
  await soon(180_000);
  expect(news()).toContain(`${nth(0)} ended`);
});

test.each([
  { refusal: { state: "denied", status: 403, message: "cannot watch" } as const },
  { refusal: { state: "unreachable", status: 405, message: "method not allowed" } as const },
])("a refused watch ($refusal.status) ends, and is not retried for five minutes", async ({ refusal }) => {
  const collection = startCollection(3);
  collection.fail({ watch: refusal });
  const { news, watch } = await start(collection, [nth(0)]);
  expect(news()).toEqual([`${nth(0)} lost`, `${nth(0)} ended`]);
  watch(nth(1));
  await soon();
  expect(news()).toEqual([`${nth(1)} ended`]);
  expect(watches(collection)).toHaveLength(1);
  await soon(300_000);
  watch(nth(1));
  await soon();
  expect(watches(collection)).toHaveLength(2);
});

test("the first watch probes the permission for all", async () => {
  const collection = startCollection(5);
  collection.fail({ watch: { state: "denied", status: 403, message: "cannot watch" } });
  const { news, logged } = await start(collection, first(5));
  expect(logged).toEqual([expect.stringMatching(/are polled.*you may not watch objects of this kind$/)]);
  expect(watches(collection)).toHaveLength(1);
  expect(news().filter((line) => line.endsWith("ended"))).toHaveLength(5);
});

test("watches are capped, and a queued one starts when another stops", async () => {
  const collection = startCollection(7);
  const { stop, logged } = await start(collection, first(7), { slots: 3 });
  await soon(2_000);
  expect(logged).toEqual([expect.stringMatching(/are polled.*too many objects are watched already$/)]);
  expect(collection.watches()).toBe(3);
  stop(nth(1));
  await soon();
  expect(collection.watches()).toBe(3);
  for (const name of first(7)) stop(name);
  await soon();
  expect(collection.watches()).toBe(0);
});
