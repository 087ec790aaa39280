import { afterEach, expect, test, vi } from "vitest";
import type { ClusterKind, ObjectReadResult } from "../../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { schemaFromOpenApi, toKindKey } from "../../../../shared/schema/fromOpenApi.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { startSession } from "../../../support/session.ts";

/** A kind whose `spec.tags` is a list of this type. */
function gadget(listType: string): ClusterKind {
  const tags = { type: "array", items: { type: "string" }, "x-kubernetes-list-type": listType };
  const definition = {
    type: "object",
    properties: {
      ...{ apiVersion: { type: "string" }, kind: { type: "string" }, metadata: { type: "object" } },
      spec: { type: "object", properties: { tags } },
    },
    "x-kubernetes-group-version-kind": [{ group: "x.dev", version: "v1", kind: "Gadget" }],
  };
  const { value } = parseJson(JSON.stringify({ components: { schemas: { Gadget: definition } } }));
  const type = schemaFromOpenApi(value).kinds.get(toKindKey("x.dev/v1", "Gadget"));
  return { resource: "gadgets", namespaced: true, verbs: ["get", "patch"], subresources: [], type };
}

const live: ObjectReadResult = {
  state: "live",
  object: parseJson(
    JSON.stringify({
      ...{ apiVersion: "x.dev/v1", kind: "Gadget", spec: { tags: ["a"] } },
      metadata: {
        ...{ name: "g", namespace: "shop", uid: "u", resourceVersion: "1" },
        managedFields: [
          {
            ...{ manager: "tuner", operation: "Apply", apiVersion: "x.dev/v1", fieldsType: "FieldsV1" },
            fieldsV1: { "f:spec": { "f:tags": {} } },
          },
        ],
      },
    }),
  ).value,
  source: { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false },
  readAt: 0,
};

afterEach(() => void vi.useRealTimers());

test("a CRD change is noticed within a minute while idle", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  let described = gadget("atomic");
  const cluster = { ...createFakeCluster().cluster, get: async () => live, kind: async () => described };
  const { session, open } = startSession(
    {},
    { cluster, keepsFresh: true, settings: { apply: { manager: "ci", with: "server-side" } } },
  );
  const codes = async () => (await session.getDiagnostics("g.yaml")).map(({ code }) => code);
  open("g.yaml", "apiVersion: x.dev/v1\nkind: Gadget\nmetadata: {name: g, namespace: shop}\nspec: {tags: [b]}\n");
  await session.waitForLiveReads("g.yaml");
  expect(await codes()).toEqual(["apply-conflict"]);

  described = gadget("set");
  const refreshed = new Promise<void>((resolve) => void session.onRefresh(() => resolve()));
  vi.advanceTimersByTime(60_000);
  await refreshed;
  expect(await codes()).toEqual([]);
  session.dispose();
});
