/**
 * The extension's entry point, activated by a workspace with YAML files, or by the first YAML or JSON document. The
 * language client is slow to load, so it is loaded after activation, and only when there is something to check.
 */

import * as vscode from "vscode";
import { setShellForPlatform } from "../shared/util/shellQuoting.ts";
import { registerChooseBase } from "./changes/chooseBase.ts";
import { registerCommands } from "./commands.ts";
import { registerComparison } from "./comparison.ts";
import { openConnectionStore } from "./connections.ts";
import { registerExplainError } from "./explain/applyError.ts";
import { registerLiveObjectCommands } from "./explain/namedObject.ts";
import type { FeatureHost } from "./feature.ts";
import { registerFetchConsent } from "./fetchConsent.ts";
import { createEditsDiff } from "./fixes/editsDiff.ts";
import { registerFixPreviews } from "./fixes/fixPreview.ts";
import { createLiveObjectViewer } from "./liveObjects.ts";
import { registerMigrationPreviews } from "./migration.ts";
import { createManagerColors } from "./owners/colors.ts";
import { registerOwnerDecorations } from "./owners/decorations.ts";
import { registerConflictChoices } from "./preview/choices.ts";
import { createDiffView } from "./preview/diffView.ts";
import { registerApplyPreviews } from "./preview/previews.ts";
import { registerFieldCommands } from "./review/fieldCommands.ts";
import { registerReview } from "./review/review.ts";
import { registerSample } from "./sample.ts";
import type { LanguageServerProxy } from "./server.ts";
import { registerStartTriggers } from "./startTriggers.ts";
import { registerChangesView } from "./units/changesView.ts";
import { registerUnits } from "./units/view.ts";

export function activate(context: vscode.ExtensionContext): void {
  setShellForPlatform(process.platform, process.env);
  const log = vscode.window.createOutputChannel("Field Ownership", { log: true });
  const register: FeatureHost["register"] = (disposable, ...others) => {
    context.subscriptions.push(disposable, ...others);
    return disposable;
  };
  let server: LanguageServerProxy | undefined;
  let serverPromise: Promise<LanguageServerProxy> | undefined;
  const loadServer = async (): Promise<LanguageServerProxy> => {
    await new Promise((resolve) => setImmediate(resolve));
    const { startServer } = await import("./server.ts");
    server = register(startServer(context, host, liveObjects, previews.listVisibleSources));
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isServerStarted", true);
    return server;
  };
  const ensureServer = (): Promise<LanguageServerProxy> => (serverPromise ??= loadServer());
  const host: FeatureHost = {
    log: register(log),
    connections: register(openConnectionStore(context.globalState, context.workspaceState)),
    fetchConsent: register(registerFetchConsent(context.workspaceState)),
    isServerStarted: () => server !== undefined,
    request: async (type, params, token) => (await ensureServer()).request(type, params, token),
    refreshServer: () => server?.refresh(),
    serverResults: register(new vscode.EventEmitter()),
    pulledDiagnostics: register(new vscode.EventEmitter()),
    reviewFocus: register(new vscode.EventEmitter()),
    reviewShown: register(new vscode.EventEmitter()),
    checkProgress: register(new vscode.EventEmitter()),
    register,
    logError: (error) => log.warn("A view could not be updated.", String(error)),
  };

  const liveObjects = createLiveObjectViewer(host);
  const diffView = createDiffView(host);
  const editsDiff = createEditsDiff(host);
  const colors = createManagerColors(context.workspaceState);
  const previews = registerApplyPreviews(host, diffView);
  register(registerSample(context), registerChooseBase());
  registerCommands(host, liveObjects, diffView);
  registerMigrationPreviews(host, diffView);
  registerConflictChoices(host, previews);
  registerExplainError(host);
  registerLiveObjectCommands(host, liveObjects);
  registerChangesView(host, registerUnits(host, previews, liveObjects), colors);
  registerFixPreviews(host, editsDiff);
  registerReview(host, editsDiff, context.extensionUri);
  registerFieldCommands(host);
  registerComparison(host, diffView);
  registerOwnerDecorations(host, colors);

  registerStartTriggers(host, {
    isStarting: () => serverPromise !== undefined,
    start: () =>
      void ensureServer().catch((error: unknown) => log.error("The language server did not start.", String(error))),
  });
}
