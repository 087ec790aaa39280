import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createOpenApiClient, type OpenApiClient } from "../../../../server/io/cluster/schemas/openapi.ts";
import type { SchemaDiskCache } from "../../../../server/io/cluster/schemas/schemaFiles.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { getFieldType, resolveSchemaType } from "../../../../shared/schema/resolve.ts";
import { openApiDocument } from "../../../conformance/data.ts";
import { fakeConnection } from "../../../support/connection.ts";

const never = new AbortController().signal;
const address = (version: string, hash = "1"): string => `/openapi/v3/apis/${version}?hash=${hash}`;

/** An index with these addresses by group-version. */
const index = (addresses: Readonly<Record<string, string>>): object => ({
  paths: Object.fromEntries(
    Object.entries(addresses).map(([version, url]) => [`apis/${version}`, { serverRelativeURL: url }]),
  ),
});

/** A document whose kinds have `tags`, a list of a type. */
const document = (kinds: Readonly<Record<string, string>>): object => ({
  components: {
    schemas: Object.fromEntries(
      Object.entries(kinds).map(([kind, listType]) => [
        `dev.x.v1.${kind}`,
        {
          type: "object",
          properties: { tags: { type: "array", items: { type: "string" }, "x-kubernetes-list-type": listType } },
          "x-kubernetes-group-version-kind": [{ group: "x.dev", version: "v1", kind }],
        },
      ]),
    ),
  },
});

function start(answers: Readonly<Record<string, object>>, files?: SchemaDiskCache, identity = "a") {
  const connection = fakeConnection(answers);
  const changes = vi.fn();
  const log = vi.fn();
  const openApi = createOpenApiClient(connection, { files, identity, onIndexChange: changes, log });
  return { connection, changes, log, openApi };
}

const listType = (type: SchemaType | undefined | "unknown"): string | undefined => {
  if (type === undefined || type === "unknown") return type;
  const tags = getFieldType(type, "tags");
  return tags && resolveSchemaType(tags)?.list?.relationship;
};
const gadget = async (openApi: OpenApiClient): Promise<string | undefined> =>
  listType(await openApi.getSchemaType("x.dev/v1", "Gadget", never));

/** Files in memory. */
function memory(): SchemaDiskCache & { readonly kept: Map<string, string> } {
  const kept = new Map<string, string>();
  return { kept, read: async (key) => kept.get(key), write: async (key, value) => void kept.set(key, value) };
}

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

test("a schema costs the index and one document, which its whole group-version shares", async () => {
  const { connection, openApi } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1"), "y.dev/v1": address("y.dev/v1") }),
    [address("x.dev/v1")]: document({ Gadget: "set", Widget: "atomic" }),
  });
  expect(await gadget(openApi)).toBe("associative");
  expect(listType(await openApi.getSchemaType("x.dev/v1", "Widget", never))).toBe("atomic");
  expect(await openApi.getSchemaType("x.dev/v1", "Missing", never)).toBeUndefined();
  expect(await openApi.getSchemaType("z.dev/v1", "Gadget", never)).toBeUndefined();
  expect(connection.requests).toEqual(["/openapi/v3", address("x.dev/v1")]);
});

test("a warm start requests only the index, and the cache is per server", async () => {
  const files = memory();
  const answers = {
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }),
    [address("x.dev/v1")]: document({ Gadget: "set" }),
  };
  expect(await gadget(start(answers, files).openApi)).toBe("associative");
  expect(files.kept.size).toBe(1);
  const warm = start(answers, files);
  expect(await gadget(warm.openApi)).toBe("associative");
  expect(warm.connection.requests).toEqual(["/openapi/v3"]);
  const other = start(answers, files, "b");
  await gadget(other.openApi);
  expect(other.connection.requests).toHaveLength(2);
});

test("a changed CRD is noticed within 30 s, and unchanged kinds keep their type", async () => {
  const { connection, changes, openApi } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }),
    [address("x.dev/v1")]: document({ Gadget: "set", Widget: "set" }),
  });
  expect(await gadget(openApi)).toBe("associative");
  const widget = await openApi.getSchemaType("x.dev/v1", "Widget", never);
  connection.answer("/openapi/v3", index({ "x.dev/v1": address("x.dev/v1", "2") }));
  connection.answer(address("x.dev/v1", "2"), document({ Gadget: "atomic", Widget: "set" }));
  expect(await gadget(openApi)).toBe("associative");
  expect(changes).not.toHaveBeenCalled();

  vi.advanceTimersByTime(30_000);
  expect(await gadget(openApi)).toBe("atomic");
  expect(await openApi.getSchemaType("x.dev/v1", "Widget", never)).toBe(widget);
  expect(changes).toHaveBeenCalledTimes(1);
  expect(connection.requests.filter((path) => path === "/openapi/v3")).toHaveLength(2);
});

test("a kind without a schema reloads the index, rate-limited", async () => {
  const { connection, openApi } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }),
    [address("x.dev/v1")]: document({ Widget: "set" }),
  });
  expect(await gadget(openApi)).toBeUndefined();
  connection.answer("/openapi/v3", index({ "x.dev/v1": address("x.dev/v1", "2") }));
  connection.answer(address("x.dev/v1", "2"), document({ Widget: "set", Gadget: "set" }));
  expect(await gadget(openApi)).toBeUndefined();
  expect(connection.requests).toHaveLength(2);
  vi.advanceTimersByTime(2_000);
  expect(await gadget(openApi)).toBe("associative");
});

test("refresh() notices a removed schema at once", async () => {
  const { connection, openApi } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }),
    [address("x.dev/v1")]: document({ Gadget: "set" }),
  });
  expect(await gadget(openApi)).toBe("associative");
  connection.answer("/openapi/v3", index({}));
  openApi.refresh();
  expect(await gadget(openApi)).toBeUndefined();
});

test("an unreachable server keeps cached schemas, and the others are unknown", async () => {
  const { connection, openApi } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1"), "y.dev/v1": address("y.dev/v1") }),
    [address("x.dev/v1")]: document({ Gadget: "set" }),
    [address("y.dev/v1")]: { state: "slow", message: "slow" },
  });
  expect(await gadget(openApi)).toBe("associative");
  expect(await openApi.getSchemaType("y.dev/v1", "Gadget", never)).toBe("unknown");
  connection.answer("/openapi/v3", { state: "unreachable", message: "gone" });
  openApi.refresh();
  expect(await gadget(openApi)).toBe("associative");
  expect(await openApi.getSchemaType("y.dev/v1", "Gadget", never)).toBe("unknown");
});

test.each([
  { state: "denied", message: "forbidden" },
  { state: "notFound", name: undefined, message: "404" },
  {},
  { paths: 3 },
  { paths: { "apis/x.dev/v1": { serverRelativeURL: "https://elsewhere/" } } },
])("an unavailable or malformed index gives no schema: %o", async (answer) => {
  const { openApi } = start({ "/openapi/v3": answer });
  expect(await openApi.getSchemaType("x.dev/v1", "Gadget", never)).toBeUndefined();
});

test("a document without a hash in its URL is not cached on disk, and expires after a minute", async () => {
  const files = memory();
  const unnamed = "/openapi/v3/apis/x.dev/v1";
  const { connection, openApi } = start(
    { "/openapi/v3": index({ "x.dev/v1": unnamed }), [unnamed]: document({ Gadget: "set" }) },
    files,
  );
  expect(await gadget(openApi)).toBe("associative");
  expect(files.kept.size).toBe(0);
  connection.answer(unnamed, document({ Gadget: "atomic" }));
  vi.advanceTimersByTime(60_000);
  expect(await gadget(openApi)).toBe("atomic");
});

test("an invalid schema is ignored and logged", async () => {
  const { openApi, log } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }),
    [address("x.dev/v1")]: document({ Gadget: "nonsense", Widget: "set" }),
  });
  expect(await gadget(openApi)).toBeUndefined();
  expect(log.mock.calls).toEqual([
    ["warn", expect.stringMatching(/^The server's schema of a kind cannot be used: .*Gadget.*: ./)],
  ]);
  expect(listType(await openApi.getSchemaType("x.dev/v1", "Widget", never))).toBe("associative");
});

test("the bundled types are reused only if the server's schema is identical", async () => {
  const apps = printJson(openApiDocument("1.37", "apps__v1"));
  const asked = async (text: string): Promise<SchemaType | undefined | "unknown"> =>
    start({
      "/openapi/v3": index({ "apps/v1": address("apps/v1") }),
      [address("apps/v1")]: JSON.parse(text) as object,
    }).openApi.getSchemaType("apps/v1", "Deployment", never);
  const bundled = findBundledKind("apps/v1", "Deployment")?.type;
  expect(await asked(apps)).toBe(bundled);
  const other = await asked(apps.replaceAll('"minReadySeconds"', '"leastReadySeconds"'));
  expect(other).not.toBe(bundled);
  expect(other).not.toBeUndefined();
});

test("dry-run support is read from the PATCH parameters, once per group-version", async () => {
  const patch = (...names: readonly string[]) => ({
    patch: { parameters: names.map((name) => ({ name, in: "query" })) },
  });
  const paths = {
    "/apis/x.dev/v1/namespaces/{namespace}/gadgets/{name}": patch("fieldManager", "dryRun"),
    "/apis/x.dev/v1/widgets/{name}": { ...patch("fieldManager"), delete: patch("dryRun").patch },
  };
  const { connection, openApi } = start({
    "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }),
    [address("x.dev/v1")]: { paths },
  });
  const takes = (path: string, version = "x.dev/v1") => openApi.supportsDryRun(version, path, never);
  expect(await takes("/apis/x.dev/v1/namespaces/{namespace}/gadgets/{name}")).toBe(true);
  expect(await takes("/apis/x.dev/v1/widgets/{name}")).toBe(false);
  expect(await takes("/apis/x.dev/v1/others/{name}")).toBe(false);
  expect(await takes("/apis/y.dev/v1/gadgets/{name}", "y.dev/v1")).toBe(false);
  expect(connection.requests).toEqual(["/openapi/v3", address("x.dev/v1")]);
});

test("a later run reads dry-run support from the disk cache", async () => {
  const files = memory();
  const paths = { "/gadgets/{name}": { patch: { parameters: [{ name: "dryRun", in: "query" }] } } };
  const answers = { "/openapi/v3": index({ "x.dev/v1": address("x.dev/v1") }), [address("x.dev/v1")]: { paths } };
  await start(answers, files).openApi.supportsDryRun("x.dev/v1", "/gadgets/{name}", never);
  const { connection, openApi } = start(answers, files);
  expect(await openApi.supportsDryRun("x.dev/v1", "/gadgets/{name}", never)).toBe(true);
  expect(await openApi.supportsDryRun("x.dev/v1", "/others/{name}", never)).toBe(false);
  expect(connection.requests).toEqual(["/openapi/v3"]);
});
