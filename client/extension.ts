/**
 * The extension's entry point, activated by the first YAML or JSON document. The language client is slow to load, so it is loaded
 * after activation and only when a document could be a manifest.
 */

import * as vscode from "vscode";
import { type CheckProgress, plannedLiveObjectRequest } from "../shared/protocol/units.ts";
import { registerCommands } from "./commands.ts";
import { openConnections } from "./connections.ts";
import { isManifest, mayBeValues } from "./documents.ts";
import { registerExplainError } from "./explain/applyError.ts";
import { registerNamedObjects } from "./explain/namedObject.ts";
import type { FeatureHost } from "./feature.ts";
import { registerFetchConsent } from "./fetchConsent.ts";
import { registerFixes } from "./fixes/removeUnowned.ts";
import { showLiveObjects } from "./liveObjects.ts";
import { createManagerColors } from "./owners/colors.ts";
import { registerOwnerDecorations } from "./owners/decorations.ts";
import { registerChoices } from "./preview/choices.ts";
import { createDiffView } from "./preview/diffView.ts";
import { isVisible, registerPreviews } from "./preview/previews.ts";
import { registerSample } from "./sample.ts";
import type { Server } from "./server.ts";
import { registerUnitView } from "./units/view.ts";

export function activate(context: vscode.ExtensionContext): void {
  const log = vscode.window.createOutputChannel("Field Ownership", { log: true });
  const connections = openConnections(context.globalState, context.workspaceState);
  let server: Server | undefined;
  const liveObjects = showLiveObjects((params) =>
    "id" in params || "position" in params ? server?.liveObject(params) : server?.request(plannedLiveObjectRequest, params),
  );
  const diffView = createDiffView();
  const commands = registerCommands({ log, connections, liveObjects, diffView, server: () => server });
  const fetchConsent = registerFetchConsent(context.workspaceState);
  context.subscriptions.push(log, fetchConsent, connections, liveObjects, diffView, commands, registerSample(context));

  const answersChanged = new vscode.EventEmitter<void>();
  const checkProgressed = new vscode.EventEmitter<CheckProgress>();
  const load = async (): Promise<Server> => {
    await new Promise((resolve) => setImmediate(resolve));
    const { startServer } = await import("./server.ts");
    server = startServer({
      module: context.asAbsolutePath("dist/server.cjs"),
      ruleDocs: vscode.Uri.joinPath(context.extensionUri, "docs/rules"),
      log,
      connections,
      onHostNeeded: fetchConsent.onHostNeeded,
      liveObjects,
      onAnswersChanged: () => answersChanged.fire(),
      onCheckProgress: (progress) => checkProgressed.fire(progress),
      listPreviewed: () =>
        previews
          .list()
          .filter(isVisible)
          .map(({ target }) => vscode.Uri.parse(target.uri)),
    });
    context.subscriptions.push(server);
    return server;
  };
  let started: Promise<Server> | undefined;
  const start = (): Promise<Server> => {
    started ??= load();
    return started;
  };
  const host: FeatureHost = {
    isStarted: () => server !== undefined,
    request: async (type, params, token) => (await start()).request(type, params, token),
    onDidChangeAnswers: answersChanged.event,
    onCheckProgress: checkProgressed.event,
    logError: (error) => log.warn("A view could not be updated.", String(error)),
  };
  const colors = createManagerColors(context.workspaceState);
  const previews = registerPreviews(host, diffView);
  context.subscriptions.push(
    answersChanged,
    checkProgressed,
    previews,
    registerChoices(host, previews),
    registerExplainError(host),
    registerNamedObjects(host, liveObjects),
    registerUnitView(host, { colors, previews, liveObjects, connections }),
    registerFixes(host),
    registerOwnerDecorations(host, colors),
  );

  const startOnce = (): void => void start().catch((error: unknown) => log.error("The language server did not start.", String(error)));
  const startFor = (document: vscode.TextDocument): void => {
    if (started === undefined && isManifest(document)) startOnce();
  };
  const opened = (document: vscode.TextDocument): void => {
    startFor(document);
    if (started === undefined) void mayBeValues(document).then((areValues) => areValues && startOnce());
  };
  context.subscriptions.push(
    vscode.workspace.onDidOpenTextDocument(opened),
    vscode.workspace.onDidChangeTextDocument(({ document }) => startFor(document)),
  );
  vscode.workspace.textDocuments.forEach(opened);
}
