/** The language server ends by itself when its editor was killed, whichever way they were connected. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { dist } from "./allowed.ts";

/** A minimal editor: starts the server, sends `initialize` as VS Code does, and prints the server's process id. */
const editor = `
const { fork, spawn } = require("node:child_process");
const [server, transport] = process.argv.slice(1);
const hello = { jsonrpc: "2.0", id: 1, method: "initialize", params: { processId: process.pid, rootUri: null, capabilities: {} } };
const body = JSON.stringify(hello);
const child = transport === "--stdio" ? spawn(process.execPath, [server, transport]) : fork(server, [transport]);
const heard = () => console.log(child.pid);
if (transport === "--stdio") child.stdin.write("Content-Length: " + body.length + "\\r\\n\\r\\n" + body), child.stdout.once("data", heard);
else child.send(hello), child.once("message", heard);
setInterval(() => undefined, 1000);
`;

test.each(["--stdio", "--node-ipc"])("over %s", async (transport) => {
  const child = spawn(process.execPath, ["-e", editor, join(dist, "server.cjs"), transport], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [line] = (await once(child.stdout, "data")) as [Buffer];
  const server = `/proc/${String(line).trim()}`;
  expect(existsSync(server)).toBe(true);
  child.kill("SIGKILL");
  while (existsSync(server)) await sleep(50);
});
