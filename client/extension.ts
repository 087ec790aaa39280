/**
 * The extension's entry point, activated by a workspace with YAML files, or by the first YAML or JSON document. The language client is slow to load, so it is loaded
 * after activation and only when a document could be a manifest.
 */

import * as vscode from "vscode";
import { liveObjectRequest } from "../shared/messages.ts";
import { treeNodeLiveObjectRequest, type WorkspaceCheckProgress } from "../shared/protocol/units.ts";
import { registerCommands } from "./commands.ts";
import { openConnectionStore } from "./connections.ts";
import { holdsManifest, isManifest, mayBeHelmValues } from "./documents.ts";
import { registerExplainError } from "./explain/applyError.ts";
import { registerLiveObjectCommands } from "./explain/namedObject.ts";
import type { FeatureHost } from "./feature.ts";
import { registerFetchConsent } from "./fetchConsent.ts";
import { registerFixCommands } from "./fixes/removeUnowned.ts";
import { createLiveObjectViewer } from "./liveObjects.ts";
import { createManagerColors } from "./owners/colors.ts";
import { registerOwnerDecorations } from "./owners/decorations.ts";
import { registerConflictChoices } from "./preview/choices.ts";
import { createDiffView } from "./preview/diffView.ts";
import { isPreviewVisible, registerApplyPreviews } from "./preview/previews.ts";
import { registerSample } from "./sample.ts";
import type { LanguageServerProxy } from "./server.ts";
import { registerChangesView } from "./units/changesView.ts";
import { registerUnitView } from "./units/view.ts";

export function activate(context: vscode.ExtensionContext): void {
  const log = vscode.window.createOutputChannel("Field Ownership", { log: true });
  const connections = openConnectionStore(context.globalState, context.workspaceState);
  let server: LanguageServerProxy | undefined;
  const liveObjects = createLiveObjectViewer((params) =>
    "id" in params || "position" in params
      ? server?.request(liveObjectRequest, params)
      : server?.request(treeNodeLiveObjectRequest, params),
  );
  const diffView = createDiffView();
  const fetchConsent = registerFetchConsent(context.workspaceState);
  const commands = registerCommands({ log, connections, fetchConsent, liveObjects, diffView, getServer: () => server });
  context.subscriptions.push(log, fetchConsent, connections, liveObjects, diffView, commands, registerSample(context));

  const answersChangedEmitter = new vscode.EventEmitter<void>();
  const checkProgressEmitter = new vscode.EventEmitter<WorkspaceCheckProgress>();
  const loadServer = async (): Promise<LanguageServerProxy> => {
    await new Promise((resolve) => setImmediate(resolve));
    const { startServer } = await import("./server.ts");
    server = startServer({
      serverModulePath: context.asAbsolutePath("dist/server.cjs"),
      ruleDocs: vscode.Uri.joinPath(context.extensionUri, "docs/rules"),
      log,
      connections,
      onHostNeeded: fetchConsent.onHostNeeded,
      liveObjects,
      onServerResultsChanged: () => answersChangedEmitter.fire(),
      onCheckProgress: (progress) => checkProgressEmitter.fire(progress),
      listPreviewedFiles: () =>
        previews
          .list()
          .filter(isPreviewVisible)
          .map(({ target }) => vscode.Uri.parse(target.uri)),
    });
    context.subscriptions.push(server);
    return server;
  };
  let serverPromise: Promise<LanguageServerProxy> | undefined;
  const ensureServer = (): Promise<LanguageServerProxy> => {
    serverPromise ??= loadServer();
    return serverPromise;
  };
  const host: FeatureHost = {
    isServerStarted: () => server !== undefined,
    request: async (type, params, token) => (await ensureServer()).request(type, params, token),
    onDidChangeServerResults: answersChangedEmitter.event,
    onCheckProgress: checkProgressEmitter.event,
    logError: (error) => log.warn("A view could not be updated.", String(error)),
  };
  const colors = createManagerColors(context.workspaceState);
  const previews = registerApplyPreviews(host, diffView);
  context.subscriptions.push(
    answersChangedEmitter,
    checkProgressEmitter,
    previews,
    registerConflictChoices(host, previews),
    registerExplainError(host),
    registerLiveObjectCommands(host, liveObjects),
    registerUnitView(host, { getManagerColor: colors, previews, liveObjects, connections }),
    registerChangesView(host),
    registerFixCommands(host),
    registerOwnerDecorations(host, colors),
  );

  const startInBackground = (): void =>
    void ensureServer().catch((error: unknown) => log.error("The language server did not start.", String(error)));
  const startIfManifest = (document: vscode.TextDocument): void => {
    if (serverPromise === undefined && isManifest(document)) startInBackground();
  };
  const onDocumentOpened = (document: vscode.TextDocument): void => {
    startIfManifest(document);
    if (serverPromise === undefined) void mayBeHelmValues(document).then((isValuesFile) => isValuesFile && startInBackground());
  };
  /** Deleting or renaming a manifest in the explorer is a change too, although no document need be open. */
  const startIfHoldsManifest = async (uris: readonly vscode.Uri[]): Promise<void> => {
    if (serverPromise === undefined && (await holdsManifest(uris))) startInBackground();
  };
  context.subscriptions.push(
    vscode.workspace.onDidOpenTextDocument(onDocumentOpened),
    vscode.workspace.onWillDeleteFiles((event) => event.waitUntil(startIfHoldsManifest(event.files))),
    vscode.workspace.onWillRenameFiles((event) => event.waitUntil(startIfHoldsManifest(event.files.map(({ oldUri }) => oldUri)))),
    vscode.workspace.onDidChangeTextDocument(({ document }) => startIfManifest(document)),
  );
  vscode.workspace.textDocuments.forEach(onDocumentOpened);
}
