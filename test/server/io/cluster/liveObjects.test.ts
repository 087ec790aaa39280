/** The requests made for many objects, their order and their results. */
import { expect, test } from "vitest";
import { createLiveObjectReader } from "../../../../server/io/cluster/liveObjects.ts";
import type { ObjectReadResult } from "../../../../server/io/cluster/ports.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { type Collection, startCollection } from "../../../support/collection.ts";
import { eventually } from "../../../support/eventually.ts";

const never = new AbortController().signal;
const nth = (index: number): string => `cm-${String(index).padStart(4, "0")}`;
const every = (step: number, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => nth(index * step));

async function ask(collection: Collection, names: readonly string[]): Promise<readonly ObjectReadResult[]> {
  const objects = createLiveObjectReader(collection.connection);
  return Promise.all(names.map((name) => objects.get(collection.place(name), never)));
}

const kinds = (requests: readonly string[]): { lists: number; gets: number } => {
  const lists = requests.filter((request) => request.startsWith("?limit=")).length;
  return { lists, gets: requests.length - lists };
};

test("a few objects are fetched by GET", async () => {
  const collection = startCollection(20, 2);
  const answers = await ask(collection, every(1, 3));
  expect(answers.every(({ state }) => state === "live")).toBe(true);
  expect(collection.requests).toEqual(every(1, 3).map((name) => `/${name}`));
});

test("GETs run four at a time, and stop if the list and the first two are refused", async () => {
  const collection = startCollection(20, 2);
  const denied = { state: "denied", message: "not for you", status: 403 } as const;
  collection.fail({ list: denied });
  await ask(collection, every(1, 20));
  expect(collection.maxAtOnce()).toBe(4);
  const before = collection.requests.length;
  collection.fail({ list: denied, get: denied });
  expect((await ask(collection, every(1, 20))).map(({ state }) => state)).toEqual(Array(20).fill("denied"));
  expect(kinds(collection.requests.slice(before))).toEqual({ lists: 1, gets: 2 });
});

test.each([
  { title: "eight of eight", there: 8, names: every(1, 8), lists: 1, gets: 0 },
  { title: "five hundred of five hundred: pages of a hundred", there: 500, names: every(1, 500), lists: 5, gets: 0 },
  { title: "a hundred among four hundred", there: 400, names: every(4, 100), lists: 4, gets: 0 },
  {
    title: "ten among five thousand: only one page is listed",
    there: 5_000,
    names: every(499, 10),
    lists: 1,
    gets: 9,
  },
  { title: "fifty absent objects", there: 30, names: every(1, 50).map((name) => `x${name}`), lists: 1, gets: 0 },
])("$title", async ({ there, names, lists, gets }) => {
  const collection = startCollection(there);
  const answers = await ask(collection, names);
  expect(kinds(collection.requests)).toEqual({ lists, gets });
  expect(
    answers.map((answer) => (answer.state === "live" ? stringAt(answer.object, "metadata", "name") : answer.state)),
  ).toEqual(names.map((name) => (name.startsWith("x") ? "absent" : name)));
});

test("a listed object equals the one from a GET", async () => {
  const collection = startCollection(10);
  const listed = await ask(collection, every(1, 10));
  const [got] = await ask(collection, [nth(0)]);
  const object = (answer: ObjectReadResult | undefined): unknown =>
    answer?.state === "live" && Object.fromEntries(answer.object as never);
  expect(object(listed[0])).toEqual(object(got));
});

test.each([
  { times: 1, lists: 2 + 3, gets: 0 },
  { times: 2, lists: 2 + 2, gets: 200 },
])(
  "a continue token that expires $times times restarts the list once, then falls back to GETs",
  async ({ times, lists, gets }) => {
    const collection = startCollection(300);
    collection.forgetPages(times);
    const answers = await ask(collection, every(1, 300));
    expect(answers.every(({ state }) => state === "live")).toBe(true);
    expect(kinds(collection.requests)).toEqual({ lists, gets });
  },
);

test("a forbidden list falls back to GETs and is not retried", async () => {
  const collection = startCollection(20);
  collection.fail({ list: { state: "denied", message: "no list for you", status: 403 } });
  const objects = createLiveObjectReader(collection.connection);
  const all = (): Promise<readonly ObjectReadResult[]> =>
    Promise.all(every(1, 20).map((name) => objects.get(collection.place(name), never)));
  expect((await all()).every(({ state }) => state === "live")).toBe(true);
  await all();
  expect(kinds(collection.requests)).toEqual({ lists: 1, gets: 40 });
});

test("Secrets are never listed, which would read unrelated ones", async () => {
  const collection = startCollection(20);
  const objects = createLiveObjectReader(collection.connection);
  await Promise.all(
    every(1, 20).map((name) => {
      const place = collection.place(name);
      return objects.get({ ...place, key: { ...place.key, kind: "Secret" } }, never);
    }),
  );
  expect(kinds(collection.requests)).toEqual({ lists: 0, gets: 20 });
});

test("awaited requests go first, then the most recent", async () => {
  const collection = startCollection(40, 5);
  collection.fail({ list: { state: "denied", message: "no list", status: 403 } });
  const objects = createLiveObjectReader(collection.connection);
  const order: string[] = [];
  const get = async (name: string): Promise<void> => {
    await objects.get(collection.place(name), never);
    order.push(name);
  };
  const early = every(1, 30).map(get);
  await eventually(() => expect(collection.requests.length).toBeGreaterThan(5), 1);
  const late = [nth(30), nth(31)].map(get);
  await new Promise((resolve) => setImmediate(resolve));
  objects.prioritize(collection.place(nth(29)));
  await Promise.all([...early, ...late]);
  const at = (index: number): number => order.indexOf(nth(index));
  expect(at(29)).toBeLessThan(at(20));
  expect(at(30)).toBeLessThan(at(20));
  expect(kinds(collection.requests).gets).toBe(32);
});

test("aborted reads are not sent", async () => {
  const collection = startCollection(40, 5);
  const objects = createLiveObjectReader(collection.connection);
  const stop = new AbortController();
  const first = every(1, 3).map((name) => objects.get(collection.place(name), never));
  await new Promise((resolve) => setImmediate(resolve));
  const later = every(1, 40).map((name) => objects.get(collection.place(name), stop.signal));
  stop.abort();
  await Promise.all([...first, ...later]);
  expect(collection.requests).toHaveLength(3);
});

test("a failing server is not queried for all fifty objects; a failed list alone falls back to GETs", async () => {
  const collection = startCollection(50, 2);
  const failure = { state: "unreachable", status: 500, message: "etcd is down" } as const;
  collection.fail({ list: failure });
  expect((await ask(collection, every(1, 50))).every(({ state }) => state === "live")).toBe(true);
  const before = collection.requests.length;
  collection.fail({ list: failure, get: failure });
  const answers = await ask(collection, every(1, 50));
  expect(answers.every((answer) => answer.state === "unreachable" && answer.message === failure.message)).toBe(true);
  expect(kinds(collection.requests.slice(before))).toEqual({ lists: 1, gets: 3 });
});
