/** A watched object over LSP: relevant watch events reach the editor, and no others. */
import type { ServerResponse } from "node:http";
import { afterEach, expect, test, vi } from "vitest";
import { refreshNotification } from "../../../../shared/messages.ts";
import { type ApiServer, startApiServer } from "../../../support/apiServer.ts";
import { eventually } from "../../../support/eventually.ts";
import type { LspClient } from "../../../support/lspClient.ts";
import { liveObject, manifest, objectPath, uri } from "../../../support/shop.ts";
import { startWire, type WireOptions } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

const deployments = "/apis/apps/v1/namespaces/shop/deployments";
const watchPath = `${deployments}?fieldSelector=metadata.name%3Dweb&watch=true&allowWatchBookmarks=true&resourceVersion=0`;

interface Watched {
  readonly server: ApiServer;
  readonly editor: LspClient;
  /** The open watch. */
  readonly stream: Promise<ServerResponse>;
}

interface StartOptions extends Pick<WireOptions, "limits"> {
  /** Set if the live object has no conflict with the file. */
  readonly isClean?: boolean;
  readonly hasClock?: boolean;
}

async function start(live: object, { isClean, hasClock, ...options }: StartOptions = {}): Promise<Watched> {
  const server = await startApiServer();
  toClose.push(() => server.close());
  server.answer(objectPath(), { body: live });
  const stream = new Promise<ServerResponse>((resolve) => server.answer(watchPath, { open: resolve }));
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  const editor = await startWire({ settings, ...options, ...(!hasClock && { now: Date.now() }) });
  toClose.push(() => editor.stop());
  await editor.open(uri, manifest);
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length === (isClean ? 0 : 1),
  );
  return { server, editor, stream };
}

/** The object of the shop in a later state. */
function later(
  version: number,
  replicas: number,
  change: (object: { [key: string]: unknown; metadata: object }) => object = (same) => same,
): object {
  const object = liveObject("web", replicas) as { metadata: object };
  return change({ ...object, metadata: { ...object.metadata, resourceVersion: String(version) } });
}

const event = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;

test("a watch event is shown at once, and an irrelevant one triggers no refresh", async () => {
  const { editor, stream, server } = await start(later(1000, 5));
  const watch = await stream;
  watch.write(event("ADDED", later(1000, 5)));
  const before = editor.refreshes();
  for (let version = 1001; version < 1010; version++) {
    watch.write(
      event(
        "MODIFIED",
        later(version, 5, (object) => ({ ...object, status: { observedGeneration: version } })),
      ),
    );
  }
  watch.write(event("MODIFIED", later(1010, 3)));
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length === 0,
  );
  // None where this editor asked by itself before it was told.
  expect(editor.refreshes() - before).toBeLessThanOrEqual(1);
  expect(server.requests.filter((path) => path === objectPath())).toHaveLength(1);

  watch.write(event("DELETED", later(1011, 3)));
  await editor.until(
    async () => editor.statuses.get(uri)?.text ?? "",
    (text) => text.startsWith("1 to create"),
  );
});

test("a 3 MB object arrives intact by GET and by watch", async () => {
  const big = "x".repeat(3_000_000);
  const annotated = (note: string) => (object: { metadata: object }) => ({
    ...object,
    metadata: { ...object.metadata, annotations: { big, note } },
  });
  const { editor, stream } = await start(later(1000, 5, annotated("read")));
  const watch = await stream;
  watch.write(event("MODIFIED", later(1001, 7, annotated("watched"))));
  const found = await editor.until(
    () => editor.diagnostics(uri),
    (all) => !String(all[0]?.message).includes("replicas to 5"),
  );
  expect(found).toMatchObject([{ code: "apply-conflict", message: expect.stringContaining("replicas to 7") }]);
});

/** Replicas written by us, or by the autoscaler as before. */
function written(version: number, replicas: number, byUs: boolean): object {
  return later(version, replicas, (object) => {
    const [own, scaler] = (object.metadata as { managedFields: { fieldsV1: { "f:spec": object } }[] }).managedFields;
    if (own === undefined || !byUs) return object;
    const fieldsV1 = { "f:spec": { ...own.fieldsV1["f:spec"], ...scaler?.fieldsV1["f:spec"] } };
    return { ...object, metadata: { ...object.metadata, managedFields: [{ ...own, fieldsV1 }] } };
  });
}

test("a contested field is reported until the document is closed", async () => {
  const { editor, stream, server } = await start(written(1000, 5, false));
  const watch = await stream;
  const shown = (words: RegExp): Promise<unknown> =>
    editor.until(
      async () => (await editor.diagnostics(uri)).map(({ code, message }) => `${code} ${message}`).join(),
      (found) => words.test(found),
    );
  watch.write(event("MODIFIED", written(1001, 3, true)));
  await shown(/^$/);
  watch.write(event("MODIFIED", written(1002, 6, false)));
  await shown(/^apply-conflict .*replicas to 6/);
  watch.write(event("MODIFIED", written(1003, 3, true)));
  await shown(/^contested-field .*the HPA and this file .*replicas \(3 times/);

  server.answer(objectPath(), { body: written(1003, 3, true) });
  await editor.close(uri);
  await editor.open(uri, manifest);
  await editor.until(
    async () => editor.statuses.get(uri)?.tooltip ?? "",
    (tooltip) => tooltip.includes("team-cd"),
  );
  expect(await editor.diagnostics(uri)).toEqual([]);
});

test("closing the document ends its watch", async () => {
  const { editor, stream } = await start(later(1000, 5));
  const watch = await stream;
  const ended = new Promise((resolve) => watch.on("close", resolve));
  expect(watch.closed).toBe(false);
  await editor.close(uri);
  await ended;
  expect(watch.closed).toBe(true);
});

test("a read without an answer outdates a watched object, until that is read again", async () => {
  const { editor, stream, server } = await start(written(1000, 3, true), { isClean: true, limits: { silenceMs: 0 } });
  const watch = await stream;
  watch.write(event("ADDED", written(1000, 3, true)));
  const watchEnded = new Promise((resolve) => watch.on("close", resolve));
  const waitForIcon = (icon: string) =>
    editor.until(
      async () => editor.statuses.get(uri),
      (status) => status?.icon === icon,
    );
  await waitForIcon("unchanged");

  // The read of another object hangs, and is given up when its file closes.
  server.answer(objectPath(), { delayMs: 600_000 });
  server.answer(objectPath("other"), { delayMs: 600_000 });
  const otherUri = `${uri}.other.yaml`;
  await editor.open(otherUri, manifest.replace("name: web", "name: other"));
  await eventually(() => expect(server.requests).toContain(objectPath("other")));
  await editor.close(otherUri);
  expect((await waitForIcon("unreachable"))?.text).toBe("test doesn't answer");
  await watchEnded;
  const hover = await editor.hover(uri, { line: 1, character: 1 });
  expect(JSON.stringify(hover)).toContain("Possibly outdated");

  server.answer(objectPath(), { body: written(1001, 7, false) });
  await editor.connection.sendNotification(refreshNotification, {});
  await waitForIcon("fails");
});

test("a watched object was read when the cluster last sent something", async () => {
  vi.useFakeTimers({ toFake: ["Date", "setInterval", "clearInterval"] });
  toClose.push(async () => void vi.useRealTimers());
  const { editor, stream } = await start(later(1000, 5), { hasClock: true });
  const watch = await stream;
  const waitForHover = (words: string) =>
    editor.until(
      async () => JSON.stringify(await editor.hover(uri, { line: 1, character: 1 })),
      (hover) => hover.includes(words),
    );
  watch.write(event("MODIFIED", later(1001, 7)));
  await editor.until(
    () => editor.diagnostics(uri),
    (all) => String(all[0]?.message).includes("replicas to 7"),
  );
  vi.advanceTimersByTime(140_000);
  await waitForHover("read 2 minutes ago");
  watch.write(event("MODIFIED", later(1002, 8)));
  await waitForHover("read just now");
});
