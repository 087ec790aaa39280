/** Restarts a hung language server and ensures that it does not outlive the editor. */
import * as vscode from "vscode";
import { type LanguageClient, type Middleware, State } from "vscode-languageclient/node";
import { aliveRequest } from "../shared/messages.ts";
import { createWatchdog, endProcess } from "./watchdog.ts";

export interface ServerWatch {
  /** Observes every message that the client sends. */
  readonly middleware: Pick<Middleware, "sendRequest" | "sendNotification">;
  /** URIs of the documents that a server hung on and that were not edited since. */
  leftAlone(): readonly string[];
  start(client: LanguageClient): vscode.Disposable;
}

export function watchServer(log: vscode.LogOutputChannel): ServerWatch {
  const leftAlone = new Set<string>();
  let client: LanguageClient | undefined;
  const watchdog = createWatchdog({
    ask: async () => client?.isRunning() === true && (await client.sendRequest<boolean>(aliveRequest)),
    hangs(uri) {
      if (uri !== undefined) leftAlone.add(uri);
      const file = uri === undefined ? "" : ` ${vscode.workspace.asRelativePath(vscode.Uri.parse(uri))} is skipped until you edit it.`;
      log.warn(`Checking took more than 10 seconds and was stopped.${file}`);
      endProcess(client?.serverProcess);
    },
  });

  /** Returns a message's document URI, unless the document is excluded after a hang. */
  function getDocumentUri(params: unknown): string | undefined {
    const uri = (params as { readonly textDocument?: { readonly uri?: string } } | undefined)?.textDocument?.uri;
    return uri === undefined || leftAlone.has(uri) ? undefined : uri;
  }

  return {
    middleware: {
      async sendRequest(type, params, token, next) {
        if (type === aliveRequest) return next(type, params, token);
        const answered = watchdog.sent(getDocumentUri(params));
        try {
          return await next(type, params, token);
        } finally {
          answered();
        }
      },
      sendNotification(type, next, params) {
        watchdog.sent(getDocumentUri(params));
        return next(type, params);
      },
    },
    leftAlone: () => [...leftAlone],
    start(started) {
      client = started;
      let server = client.serverProcess;
      process.once("exit", () => server?.kill());
      // Cluster data can also hang the server while the user is idle, so probe it regularly.
      const probeTimer = setInterval(() => watchdog.sent(undefined), 60_000);
      return vscode.Disposable.from(
        client.onDidChangeState(({ newState }) => {
          watchdog.reset();
          if (newState === State.Running) server = started.serverProcess;
        }),
        vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
          if (contentChanges.length > 0) leftAlone.delete(started.code2ProtocolConverter.asUri(document.uri));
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
