/**
 * Reported cases with large files and large managedFields: bounded work, few requests, and memory that is released.
 * Work is measured in CPU time, so that a busy machine fails nothing.
 *
 * @module-tag nightly
 * @module-tag slow
 */

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Session } from "../../server/editor/session/model.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { liveCluster } from "../support/cluster.ts";
import { collectGarbage } from "../support/collectGarbage.ts";
import { listObjectReports } from "../support/objectReports.ts";
import { listSkipped, listSnapshots } from "../support/plans.ts";
import { startSession } from "../support/session.ts";
import { liveObject, manifest } from "../support/shop.ts";
import { now, objectOf } from "../support/snapshots.ts";

const uri = "web.yaml";

async function openInSession(text: string, live: (name: string) => Value | undefined) {
  const kind = (apiVersion: string, name: string) => {
    const found = findBundledKind(apiVersion, name);
    return found && { ...found, resource: name, verbs: ["get", "patch"] };
  };
  const { cluster, asked } = liveCluster(({ name }) => live(name), kind, now);
  const settings = { apply: { manager: "team-cd", with: "server-side" } };
  const { session, open } = startSession({}, { cluster, debounceMs: 0, now: () => now, settings });
  open(uri, text);
  session.setVisible([uri]);
  await session.waitForLiveReads(uri);
  return { session, asked };
}

function held(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

/** The median CPU time of the runs, in ms. */
async function work(runs: number, run: (turn: number) => Promise<unknown>): Promise<number> {
  const taken: number[] = [];
  for (let turn = 0; turn < runs; turn++) {
    const start = process.cpuUsage();
    await run(turn);
    const { user, system } = process.cpuUsage(start);
    taken.push((user + system) / 1000);
  }
  return taken.sort((a, b) => a - b)[Math.floor(runs / 2)] ?? 0;
}

describe("C28: 40 managers with 500 keys each", () => {
  const name = (m: number, k: number): string => `key-${String(m).padStart(3, "0")}-${String(k).padStart(4, "0")}`;
  const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: big\n  namespace: shop\n";
  const keys = Array.from({ length: 40 }, (_, m) => Array.from({ length: 500 }, (_, k) => name(m, k)));
  const data = `data:\n${keys
    .flat()
    .map((key) => `  ${key}: v\n`)
    .join("")}`;
  const records = keys.map((own, m) => ({
    manager: `bot-${m}`,
    operation: "Apply",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": Object.fromEntries(own.map((key) => [`f:${key}`, {}])) },
  }));
  const parseLive = () => objectOf(`${head}  managedFields: ${JSON.stringify(records)}\n${data}`);
  const text = head + data.replace("key-007-0003: v", "key-007-0003: w");
  const places = ["data:\n  key", "key-007-0003", "key-039-0499", "kind"].map((place) => text.indexOf(place));

  async function openAndCheck(live: Value, openedText: string): Promise<Session> {
    const opened = await openInSession(openedText, (name) => (name === "big" ? live : undefined));
    await opened.session.getDiagnostics(uri);
    return opened.session;
  }

  let session: Session;
  beforeAll(async () => {
    session = await openAndCheck(parseLive(), text);
  });
  afterAll(() => session.dispose());

  test("20,000 keys and their managedFields take less than 27 MB", async () => {
    // A single reading of the heap can be off by 7 MB on a busy machine, so the limit is on the mean of three sessions.
    // Each has its own live object and text, so that no cache lets them share memory.
    const liveObjects = [parseLive(), parseLive(), parseLive()];
    const sessions: Session[] = [];
    const before = held();
    for (const [index, live] of liveObjects.entries()) sessions.push(await openAndCheck(live, `${text}# ${index}\n`));
    const bytesPerSession = (held() - before) / sessions.length;
    for (const measured of sessions) measured.dispose();
    expect(bytesPerSession).toBeLessThan(27_000_000);
  });

  test("reports one conflict, with the manager that owns the key", async () => {
    expect(await session.getDiagnostics(uri)).toMatchObject([
      { code: "apply-conflict", managers: [{ manager: "bot-7" }] },
    ]);
    expect((await listObjectReports(session, uri))[0]?.serverMessage).toBe(
      'Apply failed with 1 conflict: conflict with "bot-7": .data.key-007-0003',
    );
  });

  test("hovers summarise managers and never show raw managedFields", async () => {
    const hovers = await Promise.all(places.map((place) => session.hoverAt(uri, place)));
    expect(hovers[0]?.markdown).toContain(
      'Set by "bot-0" (500 fields), "bot-1" (500), "bot-2" (500), "bot-3" (500) and 36 more',
    );
    for (const hover of hovers) {
      expect(hover?.markdown.length).toBeLessThan(700);
      expect(hover?.markdown).not.toMatch(/f:key|fieldsV1/);
    }
    expect((await session.getStatus(uri))?.tooltip.length).toBeLessThan(500);
  });

  test("managedFields are decoded once for one version of the object", async () => {
    const records = async () => {
      const [snapshot] = await listSnapshots(session, uri);
      return snapshot?.live.state === "live" ? snapshot.live.live.managedFields : undefined;
    };
    const before = await records();
    expect(before).toHaveLength(40);
    session.change(uri, text.replace("key-007-0003: w", "key-007-0003: x"), 2);
    expect(await records()).toBe(before);
  });

  test("a hover costs a fraction of an edit", { tags: "cpu-ratio" }, async () => {
    await session.hoverAt(uri, places[0] ?? 0);
    const hover = await work(9, (turn) => session.hoverAt(uri, places[turn % places.length] ?? 0));
    session.change(uri, text.replace("key-007-0003: w", "key-007-0003: y"), 3);
    expect(hover / (await work(1, () => session.getDiagnostics(uri)))).toBeLessThan(0.5);
  });
});

describe("C39: a file of many documents", () => {
  const documents = Array.from({ length: 2_500 }, (_, index) => renameManifest(`web-${index}`));
  const some = documents.slice(0, 500);
  const markers = "<<<<<<< HEAD\n  replicas: 2\n=======\n  replicas: 3\n>>>>>>> other\n";
  const conflicted = [some[0], markers + some[1], ...some.slice(2)].join("---\n");
  const live = (name: string): Value | undefined =>
    name.startsWith("web-") ? objectOf(JSON.stringify(liveObject(name))) : undefined;
  const sessions: Session[] = [];
  afterAll(() => {
    for (const session of sessions) session.dispose();
  });
  const started = async (text: string) => {
    const answer = await openInSession(text, live);
    sessions.push(answer.session);
    return answer;
  };

  const editLast = (text: string): string => text.replace(/web:1\n$/, "web:12\n");

  test("editing the last of 2,500 documents costs a fraction of opening them", { tags: "cpu-ratio" }, async () => {
    const big = documents.join("---\n");
    const typed = editLast(big);
    const starting = started(big);
    const opening = await work(1, () => starting);
    const { session } = await starting;
    await session.getDiagnostics(uri);
    const taken = await work(9, async (turn) => {
      session.change(uri, turn % 2 === 0 ? typed : big, turn + 2);
      await session.getDiagnostics(uri);
    });
    expect(taken / opening).toBeLessThan(0.1);
  });

  test("editing the last of 500 documents reanalyses only that one, and requests nothing", async () => {
    const text = some.join("---\n");
    const { session, asked } = await started(text);
    const before = { found: await session.getDiagnostics(uri), asked: asked.length };
    // Each object is requested once, and all share one namespace.
    expect(asked.filter((name) => name.startsWith("test: web-"))).toHaveLength(500);
    expect(asked.length).toBeLessThan(510);
    session.change(uri, editLast(text), 2);
    await session.waitForLiveReads(uri);
    // The findings are identical by reference, so the rule did not run again.
    const found = (await session.getDiagnostics(uri)).slice(0, 499);
    expect(found.every(({ managers }, index) => managers === before.found[index]?.managers)).toBe(true);
    expect(asked.slice(before.asked)).toEqual([]);
  });

  test("a merge conflict skips only its document, and the other diagnostics keep their ranges", async () => {
    const { session } = await started(conflicted);
    const found = await session.getDiagnostics(uri);
    expect(found).toHaveLength(499);
    for (const { range } of found) expect(conflicted.slice(range.start, range.end)).toBe("replicas");
    expect((await listSkipped(session, uri)).map(({ reason, broken }) => [reason, broken])).toEqual([
      ["line 18: a merge conflict is not resolved here", true],
    ]);
  });

  test("only the half-typed document is skipped", async () => {
    const { session } = await started(`${some.join("---\n")}---\napiVersion: v1\nkind: ConfigMap\ndata: {a: [`);
    expect(await session.getDiagnostics(uri)).toHaveLength(500);
    expect((await listSkipped(session, uri)).map(({ broken }) => broken)).toEqual([true]);
  });

  test("memory is released when the file is closed", async () => {
    const { session } = await started("");
    const open = async (): Promise<void> => {
      session.open({ uri: "big.yaml", path: undefined, text: conflicted, version: 1 });
      session.setVisible(["big.yaml"]);
      await session.getDiagnostics("big.yaml");
      session.close("big.yaml");
    };
    await open();
    const before = held();
    // One file takes some 2.7 MB while it is open. A single reading of the heap can be off by 4 MB on a busy machine,
    // and a leak grows with each turn, so the limit is on the growth per turn.
    const turnCount = 6;
    for (let turn = 0; turn < turnCount; turn++) await open();
    expect((held() - before) / turnCount).toBeLessThan(1_000_000);
  });
});

function renameManifest(name: string): string {
  return manifest.replace("name: web\n  namespace", `name: ${name}\n  namespace`);
}
