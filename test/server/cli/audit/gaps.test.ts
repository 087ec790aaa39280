/** `audit` never passes what it could not list. */
import { expect, test } from "vitest";
import { createCluster } from "../../../../server/io/cluster/cluster.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { type Answer, failure } from "../../../support/apiServer.ts";
import {
  type AuditedServer,
  createEntry,
  createItem,
  createPage,
  listPaths,
  startAuditedServer,
} from "../../../support/auditedServer.ts";
import { patientLimits } from "../../../support/patientLimits.ts";

const deployed = createItem("deployed", [createEntry("helm", 5)]);
const edited = createItem("edited", [createEntry("kubectl-edit", 1)]);
const createExpiredAnswer = (continueToken?: string): Answer => ({
  status: 410,
  body: { kind: "Status", metadata: { continue: continueToken } },
});

async function serveCleanConfigMap(...staleVersions: readonly string[]): Promise<AuditedServer> {
  const server = await startAuditedServer(...staleVersions);
  server.answer(listPaths.configMaps, createPage([deployed]));
  return server;
}

test.each<[string, Answer, string]>([
  ["a refusal", failure(403, "planted"), "no permission to list"],
  ["a server error", failure(500, "conversion of planted failed"), "answered HTTP 500"],
  ["an API that is down", failure(503, "planted"), "answered HTTP 503"],
  ["a kind that is gone", failure(404, "planted"), "does not serve it"],
  ["a server without metadata lists", failure(406, "planted"), "cannot list metadata alone"],
  ["an empty document", { body: {} }, "no list of metadata"],
  ["whole objects", { body: { kind: "SecretList", items: [edited] } }, "no list of metadata"],
  ["items that are no list", { body: { kind: "PartialObjectMetadataList", items: {} } }, "no list of metadata"],
  ["items without names", createPage([{}]), "no list of metadata"],
  [
    "unreadable managedFields",
    createPage([createItem("odd", [{ manager: "planted" }])]),
    "1 object cannot be read, such as shop/odd",
  ],
])("%s is named as not checked", async (_name, answer, reason) => {
  const server = await serveCleanConfigMap();
  server.answer(listPaths.secrets, answer);
  const { code, stdout } = await server.audit("--fail-on any");
  expect(code).toBe(3);
  expect(stdout).toMatch(new RegExp(`^.*: 1 kind not checked\n\nNot checked:\n  secrets: .*${reason}\n`));
  expect(stdout).not.toMatch(/no findings|planted/);
});

test("pages are followed, also past an expired token that the server replaces", async () => {
  const server = await startAuditedServer();
  server.answer(listPaths.configMaps, createPage([deployed], "a/b"));
  server.answer(`${listPaths.configMaps}&continue=a%2Fb`, createExpiredAnswer("fresh"));
  server.answer(`${listPaths.configMaps}&continue=fresh`, createPage([], "last"));
  server.answer(`${listPaths.configMaps}&continue=last`, createPage([edited]));
  expect(await server.audit()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^2 objects .*: 1 edit by hand\n/),
  });
});

test.each<[Answer, string]>([
  [createExpiredAnswer(), "the list expired before its last page"],
  [createExpiredAnswer("next"), "the server repeats a page"],
  [createPage([], "next"), "the server repeats a page"],
])("a list that cannot be continued is a gap, and keeps its findings (%#)", async (answer, message) => {
  const server = await startAuditedServer();
  server.answer(listPaths.configMaps, createPage([edited], "next"));
  server.answer(`${listPaths.configMaps}&continue=next`, answer);
  const { code, stdout, stderr } = await server.audit("-o json");
  expect(code).toBe(3);
  expect(JSON.parse(stdout)).toMatchObject({
    complete: false,
    editedByHand: [{}],
    notChecked: [{ kind: "ConfigMap", message }],
  });
  expect(stderr).toBe(`warning: not checked: configmaps: ${message}\n`);
  expect((await server.audit("--fail-on any")).code).toBe(1);
});

test("an endless list ends as a gap", async () => {
  const server = await startAuditedServer();
  server.answer(listPaths.configMaps, createPage([deployed], "a"));
  server.answer(`${listPaths.configMaps}&continue=a`, createPage([], "b"));
  server.answer(`${listPaths.configMaps}&continue=b`, createPage([], "a"));
  expect(await server.audit()).toMatchObject({ code: 3, stdout: expect.stringContaining("more than 2000 pages") });
});

test("a page that is too large is asked for in smaller ones", async () => {
  const server = await startAuditedServer();
  const limits = { body: { bytes: 10_000, values: 10_000 } };
  const largePage = createPage([createItem("large", [], { annotations: { note: "x".repeat(20_000) } })]);
  const toPath = (pageSize: number): string => listPaths.configMaps.replace("500", String(pageSize));
  for (const pageSize of [500, 100]) server.answer(toPath(pageSize), largePage);
  server.answer(toPath(20), createPage([edited]), largePage);
  expect(await server.audit("", { limits })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("1 edit by hand"),
  });
  expect(await server.audit("", { limits })).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("the answer is larger than"),
  });
});

test("a throttled list is tried again after the backoff", async () => {
  const server = await startAuditedServer();
  server.answer(listPaths.configMaps, failure(429, "slow down"), createPage([edited]));
  const result = await server.audit("configmaps", { limits: { backoffMs: 10 } });
  expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining("1 edit by hand") });
});

test("an aggregated API that is down is a gap, unless other types were asked for", async () => {
  const server = await serveCleanConfigMap("metrics.k8s.io/v1beta1");
  expect(await server.audit()).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("metrics.k8s.io/v1beta1: the API does not answer"),
  });
  expect((await server.audit("configmaps")).code).toBe(0);
  expect(await server.audit("podmetrics")).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("v1beta1 did not answer"),
  });
});

test.each([
  ["Secret,metrics.k8s.io", 0],
  ["not-permitted,unreachable", 0],
  ["secrets", 3],
  ["ConfigMap,metrics.k8s.io", 3],
])("--out-of-scope %s exits with %i", async (names, code) => {
  const server = await serveCleanConfigMap("metrics.k8s.io/v1beta1");
  server.answer(listPaths.secrets, failure(403, "forbidden"));
  expect(await server.audit(`--out-of-scope ${names}`)).toMatchObject({
    code,
    stdout: expect.stringContaining("secrets: no permission"),
  });
});

test("an audit that could list nothing fails, whatever is out of scope", async () => {
  const server = await startAuditedServer();
  for (const path of Object.values(listPaths)) server.answer(path, failure(403, "forbidden"));
  const result = await server.audit("--out-of-scope not-permitted");
  expect(result).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("Nothing could be checked in namespace shop"),
  });
});

test("a misspelled namespace is an error, and an empty one is not called clean", async () => {
  const server = await startAuditedServer();
  server.answer("/api/v1/namespaces/shop", failure(404, "not found", "shop"), failure(403, "forbidden"));
  expect(await server.audit()).toEqual({
    code: 2,
    stdout: "",
    stderr: 'error: context test has no namespace "shop"\n',
  });
  expect(await server.audit()).toEqual({
    code: 0,
    stdout: "No objects in namespace shop of context test\n",
    stderr: "",
  });
});

test("a selector that the server refuses is a usage error", async () => {
  const server = await startAuditedServer();
  server.answer(`${listPaths.secrets}&labelSelector=%21`, failure(400, "unable to parse requirement"));
  expect(await server.audit("secrets -l !")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("unable to parse requirement"),
  });
});

test.each([failure(403, "forbidden"), failure(500, "broken"), { body: {} }])(
  "failed discovery gives no report (%#)",
  async (answer) => {
    const server = await serveCleanConfigMap();
    server.answer("/apis", answer);
    expect(await server.audit()).toEqual({ code: 3, stdout: "", stderr: expect.stringMatching(/^error: /) });
  },
);

test("a server without aggregated discovery is asked for each API version", async () => {
  const server = await serveCleanConfigMap();
  const groups = ["apps/v1", "example.org/v1"].map((groupVersion) => ({ versions: [{ groupVersion }] }));
  const resources = [{ name: "deployments", kind: "Deployment", namespaced: true, verbs: ["list", "patch"] }];
  server.answer("/apis", { body: { kind: "APIGroupList", groups } });
  server.answer("/apis/apps/v1", { body: { resources } });
  server.answer("/apis/example.org/v1", failure(503, "down"));
  expect(JSON.parse((await server.audit("-o json")).stdout)).toMatchObject({
    listed: expect.arrayContaining(["configmaps", "deployments.apps"]),
    notChecked: [{ apiVersion: "example.org/v1", cause: "unreachable" }],
  });
});

test("no annotation's value leaves the cluster client", async () => {
  const server = await startAuditedServer();
  server.answer(
    listPaths.secrets,
    createPage([{ ...createItem("db", [], { annotations: { copy: "planted" } }), data: { a: "planted" } }]),
  );
  const cluster = createCluster({ limits: patientLimits });
  const survey = cluster.openSurvey?.({ kubeconfig: server.kubeconfig(), context: undefined, namespace: undefined });
  if (survey === undefined || "problem" in survey) return expect.unreachable();
  const kind = { apiVersion: "v1", kind: "Secret", resource: "secrets", namespaced: true, verbs: [] };
  const pages: string[] = [];
  const query = { kind, namespace: "shop", labelSelector: undefined };
  await survey.listMetadata(query, (objects) => void pages.push(printJson(objects)), new AbortController().signal);
  cluster.dispose();
  expect(pages).toEqual([expect.stringContaining('"annotations":{"copy":""}')]);
  expect(pages[0]).not.toContain("planted");
});
