/**
 * The reported cases (test/data/cases) on the real server: its response must be what `shows.txt` predicts, byte for
 * byte, and so must the values and owners that it stores. The live objects are stored with the case's own
 * managedFields; required fields that a case omits are added.
 */
import { beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { parseJson } from "../../shared/fieldpath/json.ts";
import { decodeLiveObject } from "../../shared/ownership/model/snapshot.ts";
import { applierOf, cases, definitions, describedKind, has, readCase, stateAt } from "../cases/page.ts";
import { kindOf } from "../support/snapshots.ts";
import type { ClusterObject } from "./connect.ts";
import { define } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
/**
 * Left out: texts without an object, cases without a live object, and Deployments that the server refuses because of
 * their selector.
 */
const comparableCases = cases.filter((id) => !applierOf(id).offline && !/^C(32|34)/.test(id));
/** Cases with managedFields that no server stores: an empty list, an entry without fields, one of an unknown type. */
const unstorable = ["C26b", "C26c", "C26d"];
/** Still refused after "fix all that is safe", because the user has to decide. */
const undecided = ["C05", "C11c", "C30a", "C30b"];
/** Refused by validation, which a finding of the case predicts. */
const invalid: Readonly<Record<string, string>> = {
  C09b: 'Duplicate value: "rtmp"',
  C21a: "spec.strategy.rollingUpdate: Forbidden",
  C21b: "spec.strategy.rollingUpdate: Forbidden",
  C21d: "may not be specified when `value` is not empty",
};

beforeAll(async () => {
  await cluster.request({ method: "POST", path: "/api/v1/namespaces", body: { metadata: { name: "shop" } } });
  for (const definition of definitions.split("---\n")) await define(cluster, definition);
});

test.each(comparableCases)("%s", async (id) => {
  const { manager, force } = applierOf(id);
  const live = has(id, "live.yaml") ? await store(readCase(id, "live.yaml")) : undefined;
  if (unstorable.includes(id)) {
    expect(live?.isAsGiven).toBe(false);
    return;
  }
  expect(live?.isAsGiven ?? true).toBe(true);
  const object = completeDeployment(readCase(id, has(id, "manifest.json") ? "manifest.json" : "manifest.yaml"));
  if (live?.givenUid !== undefined && object.metadata.uid === live.givenUid)
    Object.assign(object.metadata, { uid: live.uid });
  const path = await cluster.pathOf(object);
  if (live === undefined) await cluster.request({ method: "DELETE", path });
  const apply = async (
    body: ClusterObject,
  ): Promise<{ readonly text: string; readonly message: string | undefined }> => {
    const request = { method: "PATCH", path, body, contentType: "application/apply-patch+yaml", manager };
    const { text } = await cluster.request({ ...request, query: { force: `${force}` } });
    return { text, message: (JSON.parse(text) as { message?: string }).message };
  };
  const { text, message } = await apply(object);
  const page = new Map(sectionsOf(readCase(id, "shows.txt")));
  if (invalid[id] !== undefined) {
    expect(message).toContain(invalid[id]);
    return;
  }
  expect(message ?? "none").toBe(page.get("server says"));
  const kind = kindOf(object.apiVersion, object.kind, describedKind(object.apiVersion, object.kind)?.type);
  const safe = page.get("all that is safe") ?? "not offered";
  if (message !== undefined && safe !== "not offered") {
    const fixed = safe.startsWith("the manifest of ")
      ? readCase(safe.slice("the manifest of ".length), "manifest.yaml")
      : safe;
    expect((await apply(completeDeployment(fixed))).message === undefined).toBe(!undecided.includes(id));
  }
  for (const [question, answer] of page) {
    if (!question.startsWith("afterwards ")) continue;
    expect(stateAt(decodeLiveObject(parseJson(text).value), kind, question.slice("afterwards ".length))).toBe(answer);
  }
});

/** Stores an object with exactly these managedFields. */
async function store(
  text: string,
): Promise<{ readonly isAsGiven: boolean; readonly givenUid: unknown; readonly uid: unknown }> {
  const object = completeDeployment(text);
  const { managedFields, uid: givenUid, resourceVersion: _, creationTimestamp: __, ...metadata } = object.metadata;
  const path = await cluster.pathOf(object);
  await cluster.request({ method: "DELETE", path });
  await expect.poll(async () => (await cluster.request({ path })).status, { timeout: 100_000 }).toBe(404);
  await cluster.create({ ...object, metadata, status: undefined });
  if (object.status !== undefined && describedKind(object.apiVersion, object.kind)?.subresources.includes("status"))
    await patch(`${path}/status`, [{ op: "add", path: "/status", value: object.status }]);
  else if (object.status !== undefined) await patch(path, [{ op: "add", path: "/status", value: object.status }]);
  // A list of one empty entry clears managedFields.
  await patch(path, [{ op: "replace", path: "/metadata/managedFields", value: managedFields ?? [{}] }]);
  const stored = (await cluster.must({ path })) as ClusterObject;
  const given = JSON.stringify(withoutTimes(managedFields));
  return {
    isAsGiven: JSON.stringify(withoutTimes(stored.metadata.managedFields)) === given,
    givenUid,
    uid: stored.metadata.uid,
  };
}

async function patch(path: string, body: readonly object[]): Promise<void> {
  await cluster.must({ method: "PATCH", path, body, contentType: "application/json-patch+json", manager: "setup" });
}

/** Sorted, and without entries of the server's own controllers, which write a CRD's status at any time. */
function withoutTimes(records: unknown): readonly string[] | undefined {
  if (!Array.isArray(records)) return undefined;
  const others = records.filter(({ manager }: Record<string, unknown>) => manager !== "kube-apiserver");
  return others.map(({ time: _, ...record }: Record<string, unknown>) => JSON.stringify(sortKeys(record))).sort();
}

function sortKeys(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, inner]) => [key, sortKeys(inner)]),
  );
}

/**
 * The text as kubectl reads it: the last of duplicate keys counts, `<<` merges. A Deployment gets the selector that it
 * needs.
 */
function completeDeployment(text: string): ClusterObject {
  const object = parse(text, { uniqueKeys: false, merge: true }) as ClusterObject;
  if (object.kind !== "Deployment") return object;
  const labels = { app: object.metadata.name };
  const {
    selector = { matchLabels: labels },
    template = {},
    ...spec
  } = (object.spec ?? {}) as Record<string, Record<string, unknown>>;
  return { ...object, spec: { ...spec, selector, template: { metadata: { labels }, ...template } } };
}

function sectionsOf(page: string): readonly (readonly [question: string, answer: string])[] {
  return page
    .split(/^\/\/- /m)
    .slice(1)
    .map((section) => [section.slice(0, section.indexOf("\n")), section.slice(section.indexOf("\n") + 1).trimEnd()]);
}
