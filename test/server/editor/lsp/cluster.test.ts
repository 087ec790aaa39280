/** The language server with a cluster: late responses, denied requests, and requests that must not be sent. */
import { afterEach, expect, test, vi } from "vitest";
import {
  refreshNotification,
  visibleDocumentsNotification,
  workspaceTrustedNotification,
} from "../../../../shared/messages.ts";
import { type ApiServer, failure, startApiServer } from "../../../support/apiServer.ts";
import { eventually } from "../../../support/eventually.ts";
import type { LspClient } from "../../../support/lspClient.ts";
import { liveObject, manifest, objectPath, uri } from "../../../support/shop.ts";
import { startWire, type WireOptions } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

async function start(options: WireOptions = {}): Promise<{ server: ApiServer; editor: LspClient }> {
  const server = await startApiServer();
  toClose.push(() => server.close());
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const editor = await startWire({ settings, now: Date.now(), ...options });
  toClose.push(() => editor.stop());
  return { server, editor };
}

const codesOf = async (editor: LspClient, of = uri): Promise<readonly unknown[]> =>
  (await editor.diagnostics(of)).map(({ code }) => code);
const statusOf = (editor: LspClient, of = uri): string | undefined => editor.statuses.get(of)?.text;
const replicas = { line: 6, character: 3 };
/** Requests for objects only, without schema requests and watches. */
const askedOf = (server: ApiServer): readonly string[] =>
  server.requests.filter((path) => !path.startsWith("/openapi") && !path.includes("watch=true"));

test("findings appear when the live object arrives, and the fix leaves only a hint", async () => {
  const { server, editor } = await start();
  server.answer(objectPath(), { body: liveObject(), delayMs: 100 });
  await editor.open(uri, manifest);
  expect(await codesOf(editor)).toEqual([]);

  const [finding] = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length > 0,
  );
  expect(finding).toMatchObject({
    code: "apply-conflict",
    severity: 1,
    range: { start: { line: 6, character: 2 }, end: { line: 6, character: 10 } },
    source: "field-ownership",
  });
  expect(finding?.message).toContain("the HPA sets replicas");
  await editor.until(
    async () => statusOf(editor),
    (text) => text === "1 apply conflict · test",
  );

  const fixes = await editor.fixes(uri, finding?.range ?? expect.fail("no range"), finding ? [finding] : []);
  expect(fixes).toMatchObject([
    { isPreferred: true, diagnostics: [finding] },
    { isPreferred: false, diagnostics: [finding] },
    { title: "Remove all fields I don't own (1 field)" },
  ]);
  const fixed = editor.edited(uri, fixes[0] ?? expect.fail("no fix"));
  expect(fixed).toBe(manifest.replace("  replicas: 3\n", ""));
  await editor.change(uri, fixed);
  expect(await codesOf(editor)).toEqual(["keeps-field"]);
  expect(askedOf(server)).toEqual([objectPath()]);
});

test("a hover briefly waits for the live object and names the owner; half-typed text keeps its results", async () => {
  const { server, editor } = await start();
  server.answer(objectPath(), { body: liveObject(), delayMs: 30 });
  await editor.open(uri, manifest);
  // The hover waits 250 ms, which a busy machine may use up.
  const hover = await editor.until(
    () => editor.hover(uri, replicas),
    (answer) => JSON.stringify(answer).includes("kube-controller-manager"),
  );
  expect(hover?.contents).toMatchObject({ kind: "markdown" });
  await editor.change(uri, manifest.replace("replicas: 3", "replicas: [3"));
  expect((await editor.hover(uri, replicas))?.contents).toMatchObject({
    value: expect.stringMatching(/kube-controller-manager/),
  });
  expect(await codesOf(editor)).toEqual(["apply-conflict"]);
  expect(statusOf(editor)).toBe("1 apply conflict · test");
});

test("a slow server delays only hovers, by 250 ms", async () => {
  const { server, editor } = await start();
  // Longer than the test's timeout, so no result can have waited for it.
  server.answer(objectPath(), { body: liveObject(), delayMs: 600_000 });
  await editor.open(uri, manifest);
  expect(await codesOf(editor)).toEqual([]);
  const before = performance.now();
  expect(await editor.hover(uri, replicas)).not.toBeNull();
  expect(performance.now() - before).toBeGreaterThan(200);
  expect(statusOf(editor)).toBe("reading the live object");
});

test.each<[string, (server: ApiServer) => void | Promise<void>, string]>([
  ["403", (server) => server.answer(objectPath(), failure(403, "forbidden")), "no access to test"],
  ["401", (server) => server.answer(objectPath(), failure(401, "Unauthorized")), "signed out of test"],
  ["404", (server) => server.answer(objectPath(), failure(404, "not found", "web")), "1 to create · test"],
  ["500", (server) => server.answer(objectPath(), failure(500, "boom")), "test unreachable"],
  [
    "an object of another kind",
    (server) => server.answer(objectPath(), { body: { ...liveObject(), kind: "Pod" } }),
    "test unreachable",
  ],
  ["no server", (server) => server.close(), "test unreachable"],
])("%s shows in the status, with no diagnostic", async (_, make, status) => {
  const { server, editor } = await start();
  await make(server);
  await editor.open(uri, manifest);
  await editor.until(
    async () => statusOf(editor),
    (text) => text === status,
  );
  expect(await codesOf(editor)).toEqual([]);
  expect(await editor.hover(uri, replicas)).not.toBeNull();
});

test("a missing kubeconfig is reported in the status", async () => {
  const { editor } = await start({ settings: { cluster: { connect: "auto", kubeconfig: "/no/such/file" } } });
  await editor.open(uri, manifest);
  const status = await editor.until(
    async () => editor.statuses.get(uri),
    (found) => found?.text === "not checked",
  );
  expect(status?.tooltip).toMatch(/No kubeconfig.*no.such.file/);
});

test("malformed managedFields cause no error diagnostic", async () => {
  const { server, editor } = await start();
  const live = liveObject() as { metadata: { managedFields: object[] } };
  live.metadata.managedFields = [
    { manager: "x", operation: "Apply", apiVersion: "apps/v1", fieldsType: "FieldsV1", fieldsV1: { "q:nonsense": 3 } },
  ];
  server.answer(objectPath(), { body: live });
  await editor.open(uri, manifest);
  await editor.until(
    async () => statusOf(editor),
    (text) => text?.endsWith("test") === true,
  );
  expect((await editor.diagnostics(uri)).filter(({ severity }) => severity === 1)).toEqual([]);
  expect(await editor.hover(uri, replicas)).not.toBeNull();
});

test("an untrusted workspace sends no request, and the status says so", async () => {
  const { server, editor } = await start({ trusted: false });
  server.answer(objectPath(), { body: liveObject() });
  await editor.open(uri, manifest);
  await editor.until(
    async () => statusOf(editor),
    (text) => text === "workspace not trusted",
  );
  await editor.hover(uri, replicas);
  expect(server.requests).toEqual([]);
  await editor.connection.sendNotification(workspaceTrustedNotification);
  await editor.until(
    () => codesOf(editor),
    (codes) => codes.length === 1,
  );
});

test("a document causes requests only once it is visible", async () => {
  const { server, editor } = await start({ debounceMs: 50 });
  server.answer(objectPath(), { body: liveObject() });
  await editor.connection.sendNotification(visibleDocumentsNotification, { uris: [] });
  await editor.connection.sendNotification("textDocument/didOpen", {
    textDocument: { uri, languageId: "yaml", version: 1, text: manifest },
  });
  await codesOf(editor);
  // A visible document that is opened later is read later: by then the first one's turn has passed.
  const other = uri.replace(/[^/]*$/, "other.yaml");
  server.answer(objectPath("other"), { body: liveObject("other") });
  await editor.connection.sendNotification("textDocument/didOpen", {
    textDocument: { uri: other, languageId: "yaml", version: 1, text: manifest.replace("name: web", "name: other") },
  });
  await editor.connection.sendNotification(visibleDocumentsNotification, { uris: [other] });
  await editor.until(
    () => editor.diagnostics(other),
    (found) => found.length === 1,
  );
  expect(JSON.stringify(server.requests)).not.toContain(objectPath());
  await editor.connection.sendNotification(visibleDocumentsNotification, { uris: [uri] });
  await editor.until(
    () => codesOf(editor),
    (codes) => codes.length === 1,
  );
});

test("refresh rereads the live objects", async () => {
  const { server, editor } = await start();
  server.answer(objectPath(), { body: liveObject() });
  await editor.open(uri, manifest);
  await editor.until(
    () => codesOf(editor),
    (codes) => codes.length === 1,
  );
  server.answer(objectPath(), { status: 404, body: { details: { name: "web" } } });
  await editor.connection.sendNotification(refreshNotification);
  expect(
    await editor.until(
      () => codesOf(editor),
      (codes) => !codes.includes("apply-conflict"),
    ),
  ).toEqual([]);
});

test("requests are debounced while typing", async () => {
  const debounceMs = 1_000;
  const { server, editor } = await start({ debounceMs });
  for (const name of ["web", "w", "we", "webb"]) server.answer(objectPath(name), { body: liveObject(name) });
  // No pause between the keys, however busy the machine is.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  toClose.push(async () => void vi.useRealTimers());
  await editor.open(uri, manifest.replace("name: web\n  namespace", "name:\n  namespace"));
  for (const name of ["w", "we", "webb", "web"]) {
    await editor.change(uri, manifest.replace("name: web\n  namespace", `name: ${name}\n  namespace`));
    await codesOf(editor);
  }
  vi.advanceTimersByTime(debounceMs);
  vi.useRealTimers();
  await editor.until(
    () => codesOf(editor),
    (codes) => codes.length === 1,
  );
  expect(askedOf(server)).toEqual([objectPath()]);
});

test("a document closed during a request gets its diagnostics when reopened", async () => {
  const { server, editor } = await start();
  server.answer(objectPath(), { body: liveObject(), delayMs: 80 });
  await editor.open(uri, manifest);
  await eventually(() => expect(server.requests).toContain(objectPath()));
  await editor.close(uri);
  await editor.open(uri, manifest);
  await editor.until(
    () => codesOf(editor),
    (codes) => codes.length === 1,
  );
});

test("a save reads the live object again, and a change there is shown", async () => {
  const { server, editor } = await start();
  server.answer(objectPath(), { body: liveObject() });
  await editor.open(uri, manifest);
  await editor.until(
    () => codesOf(editor),
    (codes) => codes.length === 1,
  );
  server.answer(objectPath(), { body: liveObject("web", 3) });
  await editor.save(uri);
  expect(
    await editor.until(
      () => codesOf(editor),
      (codes) => !codes.includes("apply-conflict"),
    ),
  ).toEqual([]);
});

test("a long file is checked to its end, a few objects at a time, and a save does not read all again", async () => {
  const { server, editor } = await start();
  const names = Array.from({ length: 120 }, (_, index) => `web-${index}`);
  for (const name of names) server.answer(objectPath(name), { body: liveObject(name) });
  const documents = names.map((name) => manifest.replace("name: web\n  namespace", `name: ${name}\n  namespace`));
  await editor.open(uri, documents.join("---\n"));
  await editor.until(
    async () => statusOf(editor),
    (text) => text === "120 apply conflicts · test",
  );
  expect(await codesOf(editor)).toHaveLength(120);
  expect(server.maxAtOnce()).toBeLessThanOrEqual(4);

  for (const name of names) server.answer(objectPath(name), { body: liveObject(name, 3) });
  await editor.save(uri);
  await editor.until(
    async () => statusOf(editor),
    (text) => text === "20 apply conflicts · test",
  );
});

test("a count of conflicts says how many objects it leaves out", async () => {
  const { server, editor } = await start();
  server.answer(objectPath(), { body: liveObject("web") });
  server.answer(objectPath("closed"), { status: 403, body: { kind: "Status", code: 403, reason: "Forbidden" } });
  await editor.open(uri, `${manifest}---\n${manifest.replace("name: web\n  namespace", "name: closed\n  namespace")}`);
  await editor.until(
    async () => statusOf(editor),
    (text) => text === "1 apply conflict, 1 not checked · test",
  );
  expect(await codesOf(editor)).toEqual(["apply-conflict"]);
});
