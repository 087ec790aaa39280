/** The server as a separate process: it exits with its editor or on request, whatever it is doing. */
import { type ChildProcess, fork, spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { afterEach, expect, test } from "vitest";

const main = path.resolve(import.meta.dirname, "../../../../server/editor/lsp/main.ts");

const started: ChildProcess[] = [];
afterEach(() => {
  for (const server of started.splice(0)) server.kill("SIGKILL");
});

/** Waits until it reports that it is running. */
async function overIpc(): Promise<ChildProcess> {
  const server = fork(main, ["--node-ipc", `--clientProcessId=${process.pid}`], { silent: true });
  started.push(server);
  const capabilities = {};
  server.send({
    jsonrpc: "2.0",
    id: 1,
    method: "initialize",
    params: { processId: process.pid, rootUri: null, capabilities },
  });
  await once(server, "message");
  return server;
}

test("over IPC the server exits when the editor disconnects", async () => {
  const server = await overIpc();
  const end = once(server, "exit");
  server.disconnect();
  expect(await end).toEqual([0, null]);
});

test("over stdio the server exits when stdin closes", async () => {
  const server = spawn(process.execPath, [main, "--stdio"], { stdio: ["pipe", "ignore", "ignore"] });
  started.push(server);
  const end = once(server, "exit");
  server.stdin?.end();
  expect(await end).toEqual([1, null]);
});
