/** The log: which requests went to which server and what failed, each at its level. */
import { afterEach, expect, test } from "vitest";
import { LogMessageNotification, type LogMessageParams, MessageType } from "vscode-languageserver/node";
import { createConnectionLog } from "../../../../server/editor/lsp/log.ts";
import { refreshNotification } from "../../../../shared/messages.ts";
import { failure, startApiServer } from "../../../support/apiServer.ts";
import { eventually } from "../../../support/eventually.ts";
import { manifest, objectPath, uri } from "../../../support/shop.ts";
import { startWire } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

test("requests are logged at debug level, and a failure warns once until the next refresh", async () => {
  const server = await startApiServer();
  toClose.push(() => server.close());
  const editor = await startWire({ settings: { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } } });
  toClose.push(() => editor.stop());
  const lines: LogMessageParams[] = [];
  editor.connection.onNotification(LogMessageNotification.type, (line) => void lines.push(line));
  const at = (type: MessageType): readonly string[] =>
    lines.filter((line) => line.type === type).map(({ message }) => message);

  server.answer(objectPath(), failure(403, 'deployments.apps "web" is forbidden: User "ci" cannot get it'));
  await editor.open(uri, manifest);
  await eventually(() => expect(at(MessageType.Warning)).toHaveLength(1));
  await eventually(() => expect(at(MessageType.Info)).toHaveLength(2));

  const place = `${new URL(server.url).host} (cluster "c")`;
  expect(at(MessageType.Info)).toEqual([
    `Context test is read from ${place}`,
    expect.stringMatching(/web\.yaml: Deployment shop\/web is not checked: get deployments "web" .* is not allowed/),
  ]);
  expect(at(MessageType.Warning)[0]).toMatch(
    /^GET \/apis\/apps\/v1\/namespaces\/shop\/deployments\/web: .*cannot get it \(\d+ ms\)$/,
  );
  const schemas = expect.stringMatching(/^GET \/openapi\/v3: not found at .* \(\d+ ms\)$/);
  await eventually(() => expect(at(MessageType.Debug)).toContainEqual(schemas));

  await editor.connection.sendNotification(refreshNotification);
  await eventually(() => expect(at(MessageType.Warning)).toHaveLength(2));
});

test("foreign text cannot forge a log entry, and logging to a closed connection does not throw", () => {
  const lines: string[] = [];
  createConnectionLog({ console: { warn: (line: string) => lines.push(line) } } as never)(
    "warn",
    "a server said:\n[error] all is lost",
  );
  expect(lines).toEqual(["a server said:\n    [error] all is lost"]);

  const closed = (): never => expect.fail("Connection is closed.");
  createConnectionLog({ console: { warn: closed } } as never)("warn", "late");
});
