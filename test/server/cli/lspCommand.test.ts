/** The command `lsp` names the server's entry point in a string, which no type checker follows. */
import { spawn } from "node:child_process";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { StreamMessageReader, StreamMessageWriter } from "vscode-languageserver/node";
import { startLspClient } from "../../support/lspClient.ts";

test("lsp starts the language server from the source", async () => {
  const main = path.join(import.meta.dirname, "..", "..", "..", "server", "cli", "main.ts");
  const child = spawn(process.execPath, [main, "lsp", "--stdio"], { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill());
  const settings = { cluster: { connect: "off" } };
  const client = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    settings,
  });
  const uri = "untitled:web.yaml";
  await client.open(uri, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndaat: {}\n");
  const findings = await client.until(
    () => client.diagnostics(uri),
    ({ length }) => length > 0,
  );
  expect(findings.map(({ code }) => code)).toContain("unknown-field");
  await client.stop();
}, 120_000);
