/**
 * After a preferred fix the file still creates the same objects on an empty cluster. If the file was refused before, it
 * creates objects now. The same holds for an object whose fields were all set by the deployer. Tried on the real server
 * with every preferred fix of every fixture.
 *
 * @module-tag nightly
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findKindInCrds, parseCrds } from "../../server/io/files/index/customKinds.ts";
import { isSameQuantity } from "../../shared/apply/quantity.ts";
import { parseJson, printJson } from "../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { applierOf, cases, definitions, describedKind, has, readCase } from "../cases/page.ts";
import { applied } from "../support/check.ts";
import { liveCluster } from "../support/cluster.ts";
import { readFixture } from "../support/fixture.ts";
import { editsOf } from "../support/menu.ts";
import { ruleExamples } from "../support/ruleExamples.ts";
import { startSession } from "../support/session.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { documentsOf, now, objectOf } from "../support/snapshots.ts";
import type { ClusterObject } from "./connect.ts";
import { differences } from "./differences.ts";
import { define, playHistory, readLive } from "./play.ts";
import { edited, expectationOf } from "./repositories/repository.ts";
import { copiedCommands } from "./scenarios/copiedCommands.ts";
import { customResources } from "./scenarios/customResources.ts";
import { deployments } from "./scenarios/deployments.ts";
import { effects } from "./scenarios/effects.ts";
import { exportEffects } from "./scenarios/exportEffects.ts";
import { textFixes } from "./scenarios/fixes.ts";
import { immutable } from "./scenarios/immutable.ts";
import { liveFixes } from "./scenarios/liveFixes.ts";
import { lockedFields } from "./scenarios/lockedFields.ts";
import { otherKinds } from "./scenarios/otherKinds.ts";
import { spelledEffects, spellings } from "./scenarios/spellings.ts";
import { textEffects } from "./scenarios/textEffects.ts";
import { startServer, type TestServer } from "./server.ts";
import { sharedServer } from "./sharedServer.ts";

/** A file, the live objects that it is compared with, and its field manager. */
interface Given {
  readonly id: string;
  readonly text: string;
  readonly live: readonly Value[];
  readonly apply: object;
}

const data = path.resolve(import.meta.dirname, "../data");
const read = (...file: readonly string[]): string => readFileSync(path.join(data, ...file), "utf8");
const scenarios = [
  ...[
    ...deployments,
    ...otherKinds,
    ...customResources,
    ...spellings,
    ...effects,
    ...immutable,
    ...lockedFields,
    ...textEffects,
  ],
  ...[...exportEffects, ...spelledEffects, ...textFixes, ...liveFixes, ...copiedCommands],
];

let server: TestServer;
beforeAll(async () => {
  // A server of its own, because the shared one already has the objects of the scenarios.
  server = await startServer(path.dirname(sharedServer().kubectlPath));
  for (const definition of definitions.split("---\n")) await define(server, definition);
  await server.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "empty" } });
});
afterAll(() => server?.stop());

test("preferred fixes do not change the objects created on an empty cluster", async () => {
  const given: Given[] = [...examples(), ...listReportedCases(), ...listRecordedApplies(), ...(await edits())];
  for (const [index, scenario] of sampleInShortRun("scenarios of preferred fixes", scenarios, 8).entries()) {
    await playHistory(server, scenario);
    const live = await readLive(server, scenario.manifest).catch(() => undefined);
    const force = "force" in scenario && scenario.force ? "on" : "off";
    const apply = { manager: scenario.manager ?? "auto", force };
    given.push({
      id: `scenario ${index}: ${scenario.title}`,
      text: scenario.manifest,
      live: live === undefined ? [] : [parseJson(live).value],
      apply,
    });
  }
  const wrong: string[] = [];
  const tried = new Set<string>();
  for (const one of given) {
    for (const { text, asked } of await preferredTexts(one)) {
      const key = `${asked} ${text}`;
      if (tried.has(key)) continue;
      tried.add(key);
      const space = `alone-${tried.size}`;
      await server.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: space } });
      for (const problem of await compare(one.text, text, space)) {
        // Removing an autoscaler's replicas changes a new object, but the title of the fix says so, and it is never
        // done on save.
        if (!asked || problem !== "/spec/replicas") wrong.push(`${one.id}: ${problem}`);
      }
    }
  }
  expect(wrong).toEqual([]);
  expect(tried.size).toBeGreaterThan(50);
});

/** The examples of all rules. */
function examples(): readonly Given[] {
  return ruleExamples.map(([code, source]) => {
    const { text, snapshots } = readFixture(source);
    const [first] = snapshots;
    const as = first?.applier.decided
      ? { manager: first.applier.manager, with: first.applier.with, force: first.applier.force ? "on" : "off" }
      : {};
    return { id: `${code}.txt`, text, live: first?.live.state === "live" ? [first.live.live.object] : [], apply: as };
  });
}

function listReportedCases(): readonly Given[] {
  return cases.map((id) => {
    const { manager, force } = applierOf(id);
    const text = readCase(id, has(id, "manifest.json") ? "manifest.json" : "manifest.yaml");
    const live = has(id, "live.yaml") ? [objectOf(readCase(id, "live.yaml"))] : [];
    return { id, text, live, apply: { manager, force: force ? "on" : "off" } };
  });
}

function listRecordedApplies(): readonly Given[] {
  return readdirSync(path.join(data, "applies")).map((id) => {
    return {
      id,
      text: read("applies", id, "manifest.yaml"),
      live: [objectOf(read("applies", id, "live.yaml"))],
      apply: {},
    };
  });
}

/**
 * The edits that the test repositories describe, as if another manager had set everything before. Only built-in kinds.
 */
async function edits(): Promise<readonly Given[]> {
  const given: Given[] = [];
  for (const name of readdirSync(path.join(data, "repositories")).filter((file) => file.endsWith(".json"))) {
    const repository = name.replace(".json", "");
    const { inFiles } = expectationOf(repository);
    for (const file of new Set(inFiles.map((edit) => edit.file))) {
      // The output of a chart is no file that could be fixed.
      if (!existsSync(path.join(data, "repositories", repository, file))) continue;
      const before = read("repositories", repository, file);
      const objects = objectsIn(before);
      if (
        objects.length === 0 ||
        objects.some(({ apiVersion, kind }) => findBundledKind(apiVersion, kind) === undefined)
      )
        continue;
      const live = await Promise.all(
        objects.map((object) => applyTo("empty", object, { dryRun: true, manager: "ops" })),
      );
      const text = inFiles.filter((edit) => edit.file === file).reduce(edited, before);
      const apply = { manager: "ci", with: "server-side", force: "off" };
      given.push({
        id: `${repository}/${file}`,
        text,
        live: live.map((object) => parseJson(JSON.stringify(object)).value),
        apply,
      });
    }
  }
  expect(given.length).toBeGreaterThan(5);
  return given;
}

/** The file after each preferred fix, and after "fix all that is safe". `asked`: never done on save. */
async function preferredTexts({
  text,
  live,
  apply,
}: Given): Promise<readonly { readonly text: string; readonly asked: boolean }[]> {
  const liveOf = ({ kind, name }: { readonly kind: string; readonly name: string }): Value | undefined =>
    live.find((one) => kind === stringAt(one, "kind") && name === stringAt(one, "metadata", "name"));
  const { cluster } = liveCluster(liveOf, findKind, now);
  const { session, open } = startSession({}, { settings: { apply }, cluster, debounceMs: 0, now: () => now });
  try {
    open("a.yaml", text);
    session.setVisible(["a.yaml"]);
    await session.getDiagnostics("a.yaml");
    await session.waitForLiveReads("a.yaml");
    const fixes = (await session.fixesAt("a.yaml", { start: 0, end: text.length })).filter(
      ({ preferred }) => preferred,
    );
    const all = await session.getFixAll("a.yaml", true);
    const saved = await session.getFixAll("a.yaml", false);
    const asked = [...fixes, ...(all === undefined ? [] : [all])].map(editsOf).map((edits) => ({
      text: applied(text, edits),
      asked: true,
    }));
    return saved === undefined ? asked : [...asked, { text: applied(text, editsOf(saved)), asked: false }];
  } finally {
    session.dispose();
  }
}

const scenarioKinds = scenarios.flatMap(({ definitions: texts = [] }) =>
  texts.flatMap((text) => parseCrds(text, undefined).definitions),
);

function findKind(apiVersion: string, kind: string) {
  const own = findKindInCrds(scenarioKinds, apiVersion, kind);
  return describedKind(apiVersion, kind) ?? (own && { ...own, resource: kind, verbs: ["get", "patch"] });
}

/** What is wrong with the file after a fix: the server refuses it, or its objects differ from those before. */
async function compare(before: string, after: string, space: string): Promise<readonly string[]> {
  const old = objectsIn(before);
  const fixed = objectsIn(after);
  if (old.length !== fixed.length) return [`${old.length} objects became ${fixed.length}`];
  const problems: string[] = [];
  for (const [index, object] of old.entries()) {
    const next = fixed[index] as ClusterObject;
    if (isDeepStrictEqual(object, next)) continue;
    const was = await applyTo("empty", object, { dryRun: true });
    const is = await applyTo("empty", next, { dryRun: true });
    // The file may have several faults. One that was there before is not the fault of this fix.
    if (typeof is === "string" && is !== was)
      problems.push(`${is} (before: ${typeof was === "string" ? was : "accepted"})`);
    if (typeof is === "string" || typeof was === "string") continue;
    // The deployer applied the file as it was, and now applies the fixed one.
    await applyTo(space, object, { dryRun: false });
    const then = await applyTo(space, next, { dryRun: true });
    if (typeof then === "string") problems.push(then);
    for (const other of [is, then])
      problems.push(...differences(withoutFilled(was), withoutFilled(other), isSameValue));
  }
  return [...new Set(problems)];
}

/** Quantities, and durations of custom resources, are stored as they are written. They are compared by their value. */
function isSameValue(a: unknown, b: unknown): boolean {
  return (
    a === b ||
    (typeof a === "string" && typeof b === "string" && (isSameQuantity(a, b) || secondsOf(a) === secondsOf(b)))
  );
}

function secondsOf(text: string): number {
  const [, hours = 0, minutes = 0, seconds = 0] = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/.exec(text) ?? [];
  return Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds) || Number.NaN;
}

/** The objects of a text, as kubectl reads and sends them. */
function objectsIn(text: string): readonly ClusterObject[] {
  return documentsOf(text).flatMap(({ objects }) =>
    objects.map(({ value }) => addPodTemplate(JSON.parse(printJson(value)))),
  );
}

/** The stored object after an apply to a new namespace or name, or the server's message if it refuses. */
async function applyTo(
  space: string,
  object: ClusterObject,
  { dryRun, manager = "ci" }: { readonly dryRun: boolean; readonly manager?: string },
): Promise<ClusterObject | string> {
  const body = moveToNamespace(object, space);
  const request = {
    method: "PATCH",
    path: await server.pathOf(body),
    body,
    contentType: "application/apply-patch+yaml",
    manager,
  };
  const { status, text } = await server.request({
    ...request,
    query: { force: "true", ...(dryRun && { dryRun: "All" }) },
  });
  const answer = JSON.parse(text);
  return status < 300 ? answer : answer.message;
}

/** Adds the pod template that an example leaves out to be short. */
function addPodTemplate(object: ClusterObject): ClusterObject {
  const spec = object.spec as Record<string, unknown> | undefined;
  if (!/^(Deployment|StatefulSet|DaemonSet)$/.test(object.kind)) return object;
  const template = (spec?.template ?? {}) as {
    readonly metadata?: object;
    readonly spec?: { readonly containers?: readonly object[] };
  };
  const labels = { app: object.metadata.name };
  const containers = (template.spec?.containers ?? [{ name: "added" }]).map((container) => ({
    image: "added",
    ...container,
  }));
  return {
    ...object,
    spec: {
      ...{ selector: { matchLabels: labels }, ...spec },
      template: { metadata: { labels }, ...template, spec: { ...template.spec, containers } },
    },
  };
}

/**
 * The object with a new identity: its own namespace, name, or CRD group. Webhooks select no object, so they are never
 * called.
 */
function moveToNamespace(object: ClusterObject, space: string): ClusterObject {
  const { group } = (object.spec ?? {}) as { readonly group?: string };
  if (object.kind === "CustomResourceDefinition")
    return JSON.parse(JSON.stringify(object).replaceAll(`${group}`, `${space}.${group}`));
  if (findBundledKind(object.apiVersion, object.kind)?.namespaced !== false)
    return { ...object, metadata: { ...object.metadata, namespace: space } };
  const webhooks = (object.webhooks as readonly object[] | undefined)?.map((webhook) => ({
    ...webhook,
    objectSelector: { matchLabels: { no: "one" } },
  }));
  return {
    ...object,
    metadata: { ...object.metadata, name: `${space}-${object.metadata.name}` },
    ...(webhooks && { webhooks }),
  };
}

/** Without per-object fields set by the server, and fields that another manager fills in. */
function withoutFilled(object: ClusterObject | string): unknown {
  const { aggregationRule } = object as ClusterObject;
  const filled = new Set([
    "managedFields",
    "uid",
    "resourceVersion",
    "creationTimestamp",
    "generation",
    "name",
    "namespace",
    "caBundle",
  ]);
  for (const name of [
    "clusterIP",
    "clusterIPs",
    "nodePort",
    "healthCheckNodePort",
    ...(aggregationRule === undefined ? [] : ["rules"]),
  ])
    filled.add(name);
  return JSON.parse(JSON.stringify(object, (key, value) => (filled.has(key) ? undefined : value)));
}
