/** How the live objects of visible files stay fresh, and how stale ones are shown. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Cluster, ObjectReadResult, WatchListener } from "../../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { eventually } from "../../../support/eventually.ts";
import { listObjectReports } from "../../../support/objectReports.ts";
import { startSession } from "../../../support/session.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

beforeEach(
  () =>
    void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "setTimeout", "clearTimeout", "performance"] }),
);
afterEach(() => void vi.useRealTimers());

const renameManifest = (name: string): string =>
  manifest.replace("name: web\n  namespace", `name: ${name}\n  namespace`);
const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
const minute = 60_000;
const unreachable: ObjectReadResult = { state: "unreachable", source, message: "10.0.0.1 cannot be reached" };
const denied: ObjectReadResult = { state: "denied", source, message: "may not get" };
const signedOut: ObjectReadResult = { state: "signedOut", source, message: "the token expired" };

/** The replica count identifies an object's state; the state set later is the newer. */
function start(answers: Readonly<Record<string, number | ObjectReadResult>>) {
  const clock = { now: Date.parse("2026-01-02T00:00:00Z") };
  const told = new Map(Object.entries(answers));
  const asked: string[] = [];
  const watched = new Map<string, WatchListener>();
  const versions = new Map<number, number>();
  const played = createFakeCluster();
  const answerOf = (name: string, answer: number | ObjectReadResult | undefined): ObjectReadResult => {
    if (answer === undefined) return { state: "absent", source };
    if (typeof answer !== "number") return answer;
    const version = versions.get(answer) ?? versions.size + 1000;
    versions.set(answer, version);
    const text = JSON.stringify(liveObject(name, answer)).replace(
      /"resourceVersion":"\d+"/,
      `"resourceVersion":"${version}"`,
    );
    return { state: "live", object: parseJson(text).value, source, readAt: clock.now };
  };
  let hold: Promise<void> | undefined;
  const cluster: Cluster = {
    ...played.cluster,
    async get(_target, { name }) {
      asked.push(name);
      const answer = answerOf(name, told.get(name));
      await hold;
      return answer;
    },
    watch(_target, { name }, listener) {
      watched.set(name, listener);
      return () => void watched.delete(name);
    },
  };
  const { session, open } = startSession({}, { cluster, keepsFresh: true, now: () => clock.now });
  const codes = async (): Promise<readonly string[]> =>
    (await session.getDiagnostics("web.yaml")).map(({ code, object }) => `${object?.name} ${code}`);
  return {
    session,
    open: (text: string) => open("web.yaml", text),
    clock,
    asked,
    watched,
    codes,
    tell: (name: string, answer: number | ObjectReadResult | undefined) =>
      answer === undefined ? void told.delete(name) : void told.set(name, answer),
    event: (name: string, answer: number | undefined) => watched.get(name)?.onAnswer(answerOf(name, answer)),
    holdReads(until: Promise<void>) {
      hold = until;
    },
    /** After the file was read and what is scheduled has run. */
    async settled() {
      await vi.advanceTimersByTimeAsync(60);
      await session.waitForLiveReads("web.yaml");
      // The resulting change event follows a moment later.
      await vi.advanceTimersByTimeAsync(60);
      return asked.splice(0);
    },
    async save() {
      session.save("web.yaml");
      return this.settled();
    },
    async view() {
      session.setVisible(["web.yaml"]);
      return this.settled();
    },
    /** Lets time pass without any request of the editor. */
    async pass(milliseconds: number) {
      for (let passed = 0; passed < milliseconds; passed += 1_000) {
        clock.now += 1_000;
        await vi.advanceTimersByTimeAsync(1_000);
      }
    },
    async poll() {
      clock.now += 30_000;
      vi.advanceTimersByTime(30_000);
      return this.settled();
    },
  };
}

test("a stale object shows its age, has no findings, and does not affect other documents", async () => {
  const one = start({ web: 5, api: 5 });
  one.open(`${renameManifest("api")}---\n${manifest}`);
  await one.settled();
  expect(await one.codes()).toEqual(["api apply-conflict", "web apply-conflict"]);

  one.clock.now += 3 * minute;
  one.tell("web", unreachable);
  await one.save();
  expect(await one.codes()).toEqual(["api apply-conflict"]);
  const status = await one.session.getStatus("web.yaml");
  expect(status?.text).toBe("1 apply conflict, 1 not checked · test");
  expect(status?.tooltip).toContain("1 object: stale, read 3 minutes ago: 10.0.0.1 cannot be reached");
  const hover = await one.session.hoverAt(
    "web.yaml",
    renameManifest("api").length + 4 + manifest.indexOf("replicas: 3"),
  );
  expect(hover?.markdown).toContain("Possibly outdated, last read 3 minutes ago: 10.0.0.1 cannot be reached");
  expect(hover?.markdown).not.toContain("Apply will");
  expect(hover?.markdown).toContain("kube-controller-manager");
  expect((await listObjectReports(one.session, "web.yaml")).map(({ verdict }) => verdict)).toEqual([
    "conflict",
    "undecided",
  ]);

  one.tell("web", 5);
  await one.save();
  expect(await one.codes()).toEqual(["api apply-conflict", "web apply-conflict"]);
  one.session.dispose();
});

test("a failed read is retried with backoff, while the age grows", async () => {
  const one = start({ web: 5 });
  one.open(manifest);
  await one.settled();
  one.tell("web", unreachable);
  await one.save();
  const texts: string[] = [];
  for (let times = 0; times < 8; times++) {
    const asked = await one.poll();
    texts.push(
      `${(await one.session.getStatus("web.yaml"))?.tooltip.match(/read [^:]*ago|read just now/)?.[0]}, ${asked.length}`,
    );
  }
  // The backoff is 5, 10, 20, 40 and 80 s, with 25% jitter.
  expect(texts.slice(0, 3)).toEqual(["read just now, 1", "read 1 minute ago, 1", "read 1 minute ago, 1"]);
  expect(texts.slice(3).map((text) => text.split(",")[0])).toEqual(
    [2, 2, 3, 3, 4].map((minutes) => `read ${minutes} minutes ago`),
  );
  expect(texts.filter((text) => text.endsWith("1")).length).toBeLessThan(7);
  one.session.dispose();
});

test("a silent watch does not keep an object fresh while reads fail", async () => {
  const one = start({ web: 5 });
  one.open(manifest);
  await one.settled();
  one.watched.get("web")?.onFreshnessChange(true);
  one.tell("web", unreachable);
  await one.save();
  expect(await one.codes()).toEqual([]);
  one.tell("web", 5);
  expect(await one.poll()).toEqual(["web"]);
  expect(await one.codes()).toEqual(["web apply-conflict"]);
  one.session.dispose();
});

test("a cached object is dropped when access is denied", async () => {
  const one = start({ web: 5 });
  one.open(manifest);
  await one.settled();
  one.tell("web", denied);
  await one.save();
  expect(await one.codes()).toEqual([]);
  expect((await one.session.getStatus("web.yaml"))?.text).toBe("no access to test");
  one.session.dispose();
});

test("watch events are shown, and only a save triggers a read", async () => {
  const one = start({ web: 5 });
  one.open(manifest);
  expect(await one.settled()).toEqual(["web"]);
  const refreshed: string[] = [];
  one.session.onRefresh((uris) => refreshed.push(...uris));
  expect(await one.codes()).toEqual(["web apply-conflict"]);
  one.watched.get("web")?.onFreshnessChange(true);
  one.event("web", 5);
  await one.settled();
  expect(refreshed).toEqual([]);

  one.tell("web", 3);
  one.event("web", 3);
  await one.settled();
  expect(refreshed).toEqual(["web.yaml"]);
  expect(await one.codes()).toEqual([]);
  one.clock.now += 10 * minute;
  expect(await one.view()).toEqual([]);
  expect(await one.poll()).toEqual([]);
  expect(await one.save()).toEqual(["web"]);

  one.event("web", undefined);
  await one.settled();
  expect((await one.session.getStatus("web.yaml"))?.text).toBe("apply will fail · test");
  one.session.dispose();
});

test("an unwatched object is reread on focus and every 30 s", async () => {
  const one = start({ web: 5 });
  one.open(manifest);
  await one.settled();
  one.watched.get("web")?.onEnded();
  one.clock.now += 2_000;
  expect(await one.view()).toEqual([]);
  one.clock.now += 10_000;
  expect(await one.view()).toEqual(["web"]);
  one.watched.get("web")?.onFreshnessChange(true);
  one.watched.get("web")?.onFreshnessChange(false);
  expect(await one.poll()).toEqual(["web"]);
  one.session.dispose();
});

test("polling pauses while signed out, until the next focus", async () => {
  const one = start({ web: signedOut });
  one.open(manifest);
  await one.settled();
  expect(one.watched.size).toBe(0);
  for (let times = 0; times < 5; times++) expect(await one.poll()).toEqual([]);
  expect(await one.view()).toEqual(["web"]);
  one.session.dispose();
});

test.each([unreachable, denied])("polling backs off while the state is $state", async (answer) => {
  const one = start({ web: answer });
  one.open(manifest);
  await one.settled();
  const asked: number[] = [];
  for (let times = 0; times < 16; times++) asked.push((await one.poll()).length);
  expect(asked.slice(0, 2)).toEqual([1, 1]);
  expect(asked.slice(8).reduce((sum, count) => sum + count)).toBeLessThan(4);
  expect(await one.save()).toEqual(["web"]);
  one.session.dispose();
});

test("a late read or watch event does not overwrite newer data", async () => {
  const one = start({ web: 4 });
  one.open(manifest);
  await one.settled();
  let release = (): void => undefined;
  one.holdReads(new Promise((resolve) => (release = resolve)));
  one.session.save("web.yaml");
  await eventually(() => expect(one.asked).toEqual(["web"]));
  one.event("web", 7);
  await eventually(async () =>
    expect((await one.session.getDiagnostics("web.yaml"))[0]?.message).toContain("replicas to 7"),
  );
  release();
  await one.settled();
  one.event("web", 4);
  await one.settled();
  expect((await one.session.getDiagnostics("web.yaml"))[0]?.message).toContain("replicas to 7");
  one.session.dispose();
});

test("an ended watch is unsubscribed", async () => {
  const one = start({ web: 5 });
  one.open(manifest);
  await one.settled();
  one.watched.get("web")?.onEnded();
  expect(one.watched.size).toBe(0);
  one.session.dispose();
});

test("only objects in visible files are watched", async () => {
  const one = start({ web: 5, api: 5 });
  one.open(`${manifest}---\n${renameManifest("api")}`);
  await one.settled();
  expect([...one.watched.keys()].sort()).toEqual(["api", "web"]);
  one.session.setVisible([]);
  await one.settled();
  expect(one.watched.size).toBe(0);
  await one.view();
  expect(one.watched.size).toBe(2);
  one.session.close("web.yaml");
  expect(one.watched.size).toBe(0);
  one.session.dispose();
});

test("a background tab is read again within a minute, but only while the window has the focus", async () => {
  const world = start({ web: 5, api: 3 });
  world.open(`${manifest}---\n${renameManifest("api")}`);
  await world.settled();
  expect(await world.codes()).toEqual(["web apply-conflict"]);
  world.session.setVisible([]);
  world.tell("web", 3);
  world.tell("api", 5);
  await world.pass(minute);
  expect(await world.codes()).toEqual(["api apply-conflict"]);

  world.session.setFocused(false);
  world.asked.length = 0;
  await world.pass(2 * minute);
  expect(world.asked).toEqual([]);
  world.session.setFocused(true);
  await vi.advanceTimersByTimeAsync(60);
  expect(world.asked).toEqual(["web", "api"]);
  world.session.dispose();
});

test("background tabs cost at most 30 reads in each half minute, and take turns", async () => {
  const names = Array.from({ length: 45 }, (_, index) => `app${index}`);
  const world = start(Object.fromEntries(names.map((name) => [name, 5])));
  world.open(names.map(renameManifest).join("---\n"));
  await world.settled();
  world.session.setVisible([]);
  const batches: string[][] = [];
  for (let round = 0; round < 4; round++) {
    await world.pass(minute / 2);
    batches.push(world.asked.splice(0));
  }
  expect(batches.map(({ length }) => length)).toEqual([30, 30, 30, 30]);
  for (const index of [0, 1, 2]) expect(new Set(batches.slice(index, index + 2).flat())).toEqual(new Set(names));
  world.session.dispose();
});

test("a kind without the patch verb is reported as not tracking owners", async () => {
  const played = createFakeCluster();
  const object = parseJson(
    JSON.stringify({ apiVersion: "metrics.k8s.io/v1beta1", kind: "PodMetrics", metadata: { name: "p" } }),
  ).value;
  const cluster: Cluster = {
    ...played.cluster,
    get: async () => ({ state: "live", object, source, readAt: 0 }),
    kind: async () => ({
      namespaced: true,
      resource: "pods",
      subresources: [],
      verbs: ["get", "list"],
      type: undefined,
    }),
  };
  const { session, open } = startSession({}, { cluster });
  open("p.yaml", "apiVersion: metrics.k8s.io/v1beta1\nkind: PodMetrics\nmetadata: {name: p, namespace: shop}\n");
  await session.waitForLiveReads("p.yaml");
  expect(await listObjectReports(session, "p.yaml")).toMatchObject([
    {
      live: {
        state: "ownersNotTracked",
        message: "The API server of metrics.k8s.io/v1beta1 does not let anybody patch a PodMetrics",
      },
      verdict: undefined,
    },
  ]);
  expect(await session.getDiagnostics("p.yaml")).toEqual([]);
  session.dispose();
});

test("closing another file keeps the related objects that a plan has read", async () => {
  const one = start({});
  const externalSecret =
    "apiVersion: external-secrets.io/v1\nkind: ExternalSecret\nmetadata: {name: a}\nspec: {target: {name: keys}}\n";
  one.open(externalSecret);
  expect(await one.settled()).toContain("keys");
  one.session.open({ uri: "other.yaml", path: undefined, text: "", version: 1 });
  one.session.close("other.yaml");
  expect(await one.settled()).toEqual([]);
  one.session.dispose();
});
