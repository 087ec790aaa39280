/** Starts yaml-language-server, which most users run on the same files. It gets no schema, so it downloads none. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import {
  createMessageConnection,
  type MessageConnection,
  StreamMessageReader,
  StreamMessageWriter,
} from "vscode-languageserver/node";
import { installYamlServer } from "../editor/installYamlServer.ts";

export interface StartedServer {
  readonly pid: number;
  /** Milliseconds from the spawn to the answer to `initialize`, and to the file's first diagnostics. */
  readonly initialized: number;
  readonly first: number;
  stop(): Promise<unknown>;
}

const settings = { validate: true, schemaStore: { enable: false }, kubernetesCRDStore: { enable: false } };

export async function openInYamlServer(
  file: string,
): Promise<StartedServer & { readonly connection: MessageConnection }> {
  const program = installYamlServer();
  const spawnedAt = performance.now();
  const child = spawn(process.execPath, [program, "--stdio"], { stdio: ["pipe", "pipe", "inherit"] });
  const connection = createMessageConnection(
    new StreamMessageReader(child.stdout),
    new StreamMessageWriter(child.stdin),
  );
  connection.onRequest("workspace/configuration", ({ items }: { items: readonly { section: string }[] }) =>
    items.map(({ section }) => (section === "yaml" ? settings : {})),
  );
  const diagnosed = new Promise((resolve) => connection.onNotification("textDocument/publishDiagnostics", resolve));
  connection.listen();
  await connection.sendRequest("initialize", { rootUri: null, capabilities: { workspace: { configuration: true } } });
  const initialized = performance.now() - spawnedAt;
  await connection.sendNotification("initialized", {});
  const textDocument = {
    uri: pathToFileURL(file).href,
    languageId: "yaml",
    version: 1,
    text: readFileSync(file, "utf8"),
  };
  await connection.sendNotification("textDocument/didOpen", { textDocument });
  await diagnosed;
  return {
    pid: child.pid ?? 0,
    connection,
    initialized,
    first: performance.now() - spawnedAt,
    stop() {
      connection.dispose();
      child.kill();
      return once(child, "exit");
    },
  };
}
