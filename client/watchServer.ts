/** Restarts a hung language server and ensures that it does not outlive the editor. */
import * as vscode from "vscode";
import { type LanguageClient, type Middleware, State } from "vscode-languageclient/node";
import { livenessRequest } from "../shared/messages.ts";
import { createWatchdog, terminateProcess } from "./watchdog.ts";

export interface ServerHangMonitor {
  /** Observes every message that the client sends. */
  readonly middleware: Pick<Middleware, "sendRequest" | "sendNotification">;
  /** Returns the URIs of the documents that made the server hang. They are skipped until they are edited. */
  listSkippedUris(): readonly string[];
  start(client: LanguageClient): vscode.Disposable;
}

export function createServerHangMonitor(log: vscode.LogOutputChannel): ServerHangMonitor {
  const skippedUris = new Set<string>();
  let client: LanguageClient | undefined;
  const watchdog = createWatchdog({
    ping: async () => client?.isRunning() === true && (await client.sendRequest<boolean>(livenessRequest)),
    onHang(uri) {
      if (uri !== undefined) skippedUris.add(uri);
      const skippedFileNote =
        uri === undefined
          ? ""
          : ` ${vscode.workspace.asRelativePath(vscode.Uri.parse(uri))} is skipped until you edit it.`;
      log.warn(`Checking took more than 10 seconds and was stopped.${skippedFileNote}`);
      terminateProcess(client?.serverProcess);
    },
  });

  /** Returns a message's document URI, unless the document is excluded after a hang. */
  function getDocumentUri(params: unknown): string | undefined {
    const uri = (params as { readonly textDocument?: { readonly uri?: string } } | undefined)?.textDocument?.uri;
    return uri === undefined || skippedUris.has(uri) ? undefined : uri;
  }

  return {
    middleware: {
      async sendRequest(type, params, token, next) {
        if (type === livenessRequest) return next(type, params, token);
        const markAnswered = watchdog.trackMessage(getDocumentUri(params));
        try {
          return await next(type, params, token);
        } finally {
          markAnswered();
        }
      },
      sendNotification(type, next, params) {
        watchdog.trackMessage(getDocumentUri(params));
        return next(type, params);
      },
    },
    listSkippedUris: () => [...skippedUris],
    start(startedClient) {
      client = startedClient;
      let serverProcess = client.serverProcess;
      process.once("exit", () => serverProcess?.kill());
      // Cluster data can also hang the server while the user is idle, so probe it regularly.
      const probeTimer = setInterval(() => watchdog.trackMessage(undefined), 60_000);
      return vscode.Disposable.from(
        client.onDidChangeState(({ newState }) => {
          watchdog.reset();
          if (newState === State.Running) serverProcess = startedClient.serverProcess;
        }),
        vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
          if (contentChanges.length > 0) skippedUris.delete(startedClient.code2ProtocolConverter.asUri(document.uri));
        }),
        {
          dispose() {
            clearInterval(probeTimer);
            watchdog.reset();
          },
        },
      );
    },
  };
}
