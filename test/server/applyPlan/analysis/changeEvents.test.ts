/** A result that changes without an edit fires a change event, and display-only changes cause no new reads. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readSettings } from "../../../../server/editor/lsp/editorSettings.ts";
import type { Cluster, WatchListener } from "../../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { startSession } from "../../../support/session.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));
afterEach(() => void vi.useRealTimers());

const renameManifest = (name: string): string =>
  manifest.replace("name: web\n  namespace", `name: ${name}\n  namespace`);
const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
const hour = 3_600_000;

function startCounting(metadata: object = {}) {
  const clock = { now: Date.parse("2026-01-02T00:00:00Z") };
  const watched = new Map<string, WatchListener>();
  let reads = 0;
  const cluster: Cluster = {
    ...createFakeCluster().cluster,
    async get(_target, { name }) {
      reads++;
      const live = liveObject(name) as { readonly metadata: object };
      const object = parseJson(JSON.stringify({ ...live, metadata: { ...live.metadata, ...metadata } })).value;
      return { state: "live", object, source, readAt: clock.now };
    },
    watch(_target, { name }, listener) {
      watched.set(name, listener);
      return () => void watched.delete(name);
    },
  };
  return {
    ...startSession({}, { cluster, keepsFresh: true, now: () => clock.now }),
    clock,
    watched,
    reads: () => reads,
  };
}

test("a file is refreshed when its folder's vote decides its field manager", async () => {
  const live = liveObject("stranger") as { metadata: { managedFields: object[] } };
  const [first, ...others] = live.metadata.managedFields;
  live.metadata.managedFields = [{ ...first, manager: "dashboard", operation: "Update" }, ...others];
  const tree = Object.fromEntries(
    ["a", "b", "c"].map((name) => [`live/${name}.json`, JSON.stringify(liveObject(name))]),
  );
  const { session, open } = startSession({ ...tree, "live/stranger.json": JSON.stringify(live) });
  const announced = (): Promise<void> =>
    new Promise((resolve) => {
      const stop = session.onRefresh((uris) => {
        if (!uris.includes("stranger.yaml")) return;
        stop();
        resolve();
      });
    });
  open("stranger.yaml", renameManifest("stranger"));
  const codes = async () => (await session.getDiagnostics("stranger.yaml")).map(({ code }) => code);
  expect(await codes()).toEqual(["who-applies", "apply-conflict"]);

  const onceDecided = announced();
  for (const name of ["a", "b", "c"]) {
    open(`${name}.yaml`, renameManifest(name));
    await session.getDiagnostics(`${name}.yaml`);
  }
  await onceDecided;
  expect(await codes()).toEqual(["apply-conflict"]);

  for (const name of ["a", "b", "c"]) session.close(`${name}.yaml`);
  expect(await codes()).toEqual(["apply-conflict"]);
  session.dispose();
});

test("a changed severity applies at once, without rereading live objects", async () => {
  const { session, open, reads } = startCounting();
  open("web.yaml", manifest);
  await session.waitForLiveReads("web.yaml");
  const before = reads();
  const rules = { severities: { "apply-conflict": "hint" } };
  session.configure(readSettings({ live: { files: ["live/**"] }, cluster: { connect: "auto" }, rules }));
  expect(await session.getDiagnostics("web.yaml")).toMatchObject([{ code: "apply-conflict", severity: "hint" }]);
  await session.waitForLiveReads("web.yaml");
  expect(reads()).toBe(before);
  session.dispose();
});

test("a hover shows the age of the last answer, also for a watched object", async () => {
  const { session, open, clock, watched } = startCounting();
  open("web.yaml", manifest);
  await session.waitForLiveReads("web.yaml");
  const hover = async () => {
    await session.getDiagnostics("web.yaml");
    return (await session.hoverAt("web.yaml", manifest.indexOf("kind")))?.markdown;
  };
  expect(await hover()).toContain("read just now");
  clock.now += 3 * hour;
  expect(await hover()).toContain("read 3 hours ago");

  watched.get("web")?.onFreshnessChange(true);
  expect(await hover()).toContain("read just now");
  clock.now += 3 * hour;
  expect(await hover()).toContain("read 3 hours ago");
  session.dispose();
});

test("a finding that shows an age is refreshed as time passes", async () => {
  const { session, open, clock } = startCounting({
    deletionTimestamp: "2026-01-01T22:00:00Z",
    finalizers: ["example.com/backup"],
  });
  open("web.yaml", manifest);
  await session.waitForLiveReads("web.yaml");
  const messages = async () => (await session.getDiagnostics("web.yaml")).map(({ message }) => message).join("\n");
  expect(await messages()).toContain("2 hours ago");
  clock.now += 3 * hour;
  const announced = new Promise((resolve) => session.onRefresh(resolve));
  vi.advanceTimersByTime(10_000);
  expect(await announced).toEqual(["web.yaml"]);
  expect(await messages()).toContain("5 hours ago");
  session.dispose();
});
