/** The extension's interface to the language server. Errors are logged, not shown as notifications. */

import * as vscode from "vscode";
import {
  type ApplyWorkspaceEditParams,
  type ApplyWorkspaceEditResult,
  CodeLensRequest,
  LanguageClient,
  RevealOutputChannelOn,
  State,
  TextDocumentEdit,
  TextEdit,
  TransportKind,
} from "vscode-languageclient/node";
import {
  applyFixCommand,
  approvedClustersNotification,
  chosenContextsNotification,
  connectCommand,
  dryRunCommand,
  fetchHostNotAllowedNotification,
  type InitializationOptions,
  liveObjectsStaleNotification,
  type NotificationType,
  openLiveObjectCommand,
  refreshCommand,
  refreshNotification,
  releaseConsentNotification,
  serverHeapLimits,
  useProposalCommand,
  visibleDocumentsNotification,
  windowFocusNotification,
  workspaceTrustedNotification,
} from "../shared/messages.ts";
import { compareFieldCommand, resolveFieldCommand, reviewCommand } from "../shared/protocol/review.ts";
import {
  cancelSignInNotification,
  signInEndedNotification,
  signInFailedNotification,
  signInWaitsNotification,
} from "../shared/protocol/signIn.ts";
import { checkProgressNotification } from "../shared/protocol/units.ts";
import { listApprovedIdentities } from "./connections.ts";
import { supportedLanguageIds } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { revealAndSaveEdits } from "./fixes/editedFiles.ts";
import { revealRefusal } from "./fixes/refusals.ts";
import { findManifestOfLiveObject, type LiveObjectViewer } from "./liveObjects.ts";
import { createRedactedTraceChannel } from "./plainText.ts";
import { askToReadReleases } from "./releaseConsent.ts";
import { createLensShortener } from "./review/shortLenses.ts";
import { registerSignInNotices, showSignInFailure } from "./signIn.ts";
import { registerStatusBarItem } from "./statusBar.ts";
import { completeWalkthroughStep } from "./walkthrough.ts";
import { createServerHangMonitor } from "./watchServer.ts";

export interface LanguageServerProxy extends vscode.Disposable, Pick<FeatureHost, "request"> {
  /** Reloads cached live objects, schemas and files. */
  refresh(): void;
}

const settingsSection = "fieldOwnership";

/**
 * Starts the language server, and returns a proxy that stops the server when disposed. The server tracks the live
 * objects of the files from `listPreviewedFiles`, as it does for visible files.
 */
export function startServer(
  context: vscode.ExtensionContext,
  {
    log,
    connections,
    fetchConsent,
    serverResults,
    pulledDiagnostics,
    reviewFocus,
    reviewShown,
    checkProgress,
  }: FeatureHost,
  liveObjects: LiveObjectViewer,
  listPreviewedFiles: () => readonly vscode.Uri[],
): LanguageServerProxy {
  const serverModulePath = context.asAbsolutePath("dist/server.cjs");
  const serverWatch = createServerHangMonitor(log);
  // Evaluated on every start, since the state may have changed before a crashed server restarts.
  const initializationOptions = (): InitializationOptions => ({
    trusted: vscode.workspace.isTrusted,
    connected: listApprovedIdentities(connections),
    contexts: connections.getContextOverrides(),
    settings: markWorkspaceClusterOverride(vscode.workspace.getConfiguration(settingsSection), undefined),
    ruleDocs: vscode.Uri.joinPath(context.extensionUri, "docs/rules").toString(),
    leftAlone: serverWatch.listSkippedUris(),
  });
  const lensShortener = createLensShortener(reviewShown.event, () => {
    for (const { document } of vscode.window.visibleTextEditors)
      client.getFeature(CodeLensRequest.method).getProvider(document)?.onDidChangeCodeLensEmitter.fire();
  });
  context.subscriptions.push(lensShortener);
  const client: LanguageClient = new LanguageClient(
    "fieldOwnership",
    "Field Ownership",
    {
      run: {
        module: serverModulePath,
        transport: TransportKind.ipc,
        options: { execArgv: [...serverHeapLimits] },
      },
      // Used when debugging the extension; .vscode/launch.json attaches to this port.
      debug: {
        module: serverModulePath,
        transport: TransportKind.ipc,
        options: { execArgv: [...serverHeapLimits, "--inspect=6009"] },
      },
    },
    {
      documentSelector: supportedLanguageIds.flatMap((language) =>
        ["file", "untitled"].map((scheme) => ({ language, scheme })),
      ),
      initializationOptions,
      outputChannel: log,
      traceOutputChannel: createRedactedTraceChannel(log),
      revealOutputChannelOn: RevealOutputChannelOn.Never,
      synchronize: { configurationSection: settingsSection },
      middleware: {
        async provideHover(document, position, token, next) {
          const hover = await next(document, position, token);
          if (hover) completeWalkthroughStep("why");
          return hover;
        },
        provideCodeLenses: async (document, token, next) =>
          lensShortener.select(document, (await next(document, token)) ?? []),
        provideCodeActions: async (document, range, context, token, next) =>
          (await next(document, range, context, token))?.map(revealRefusal),
        ...serverWatch.middleware,
        async provideDiagnostics(document, previousResultId, token, next) {
          const report = await next(document, previousResultId, token);
          if (report?.kind === "full" && report.items.length > 0)
            pulledDiagnostics.fire("uri" in document ? document.uri : document);
          return report;
        },
        workspace: {
          async handleApplyEdit(params, next) {
            const result =
              (await applyEditInEditor(client, params)) ??
              (await next(params, new vscode.CancellationTokenSource().token));
            const changes = params.edit.documentChanges?.filter(TextDocumentEdit.is) ?? [];
            if ("applied" in result && result.applied)
              await revealAndSaveEdits(changes.map(({ textDocument }) => textDocument.uri));
            return result;
          },
          async configuration({ items }, token, next) {
            const sections = await next({ items }, token);
            if (!Array.isArray(sections)) return sections;
            return sections.map((settings: unknown, index) => {
              const item = items[index];
              const scope =
                item?.scopeUri === undefined ? undefined : client.protocol2CodeConverter.asUri(item.scopeUri);
              return item?.section === settingsSection ? markWorkspaceClusterOverride(settings, scope) : settings;
            });
          },
        },
      },
      markdown: {
        isTrusted: {
          enabledCommands: [
            openLiveObjectCommand,
            applyFixCommand,
            dryRunCommand,
            refreshCommand,
            connectCommand,
            resolveFieldCommand,
            compareFieldCommand,
            reviewCommand,
            useProposalCommand,
          ],
        },
      },
    },
  );

  /** A failed notification is harmless: the server receives the full state when it restarts. */
  const sendNotification = <Params>(notification: NotificationType<Params>, params?: NoInfer<Params>): void =>
    void client
      .sendNotification(notification, params)
      .catch((error: unknown) => log.debug(`${notification} was not sent:`, String(error)));
  const onNotification = <Params>(type: NotificationType<Params>, handler: (params: Params) => void) =>
    client.onNotification(type, handler);
  /** The review follows the cluster also while another editor hides its file. */
  let reviewedFiles: readonly vscode.Uri[] = [];
  const sendVisibleFiles = (): void => {
    if (!client.isRunning()) return;
    const visibleUris = vscode.window.visibleTextEditors.map(
      ({ document: { uri } }) => findManifestOfLiveObject(uri) ?? uri,
    );
    const uris = [...visibleUris, ...listPreviewedFiles(), ...reviewedFiles].map((uri) =>
      client.code2ProtocolConverter.asUri(uri),
    );
    sendNotification(visibleDocumentsNotification, { uris: [...new Set(uris)] });
  };
  const sendFocus = (): void => {
    if (client.isRunning()) sendNotification(windowFocusNotification, { isFocused: vscode.window.state.focused });
  };
  const signIns = registerSignInNotices((id) => sendNotification(cancelSignInNotification, { id }));
  const subscriptions = vscode.Disposable.from(
    signIns,
    onNotification(signInWaitsNotification, signIns.show),
    onNotification(signInEndedNotification, ({ id }) => signIns.close(id)),
    onNotification(signInFailedNotification, showSignInFailure),
    registerStatusBarItem(client, reviewFocus.event),
    serverWatch.start(client),
    onNotification(checkProgressNotification, (progress) => checkProgress.fire(progress)),
    vscode.window.tabGroups.onDidChangeTabs(() => {
      if (listPreviewedFiles().length > 0) sendVisibleFiles();
    }),
    onNotification(fetchHostNotAllowedNotification, ({ host }) => fetchConsent.onHostNeeded(host)),
    onNotification(releaseConsentNotification, ({ identity }) => askToReadReleases(connections, identity)),
    onNotification(liveObjectsStaleNotification, ({ uris }) => {
      serverResults.fire();
      return liveObjects.refresh(uris.map((uri) => client.protocol2CodeConverter.asUri(uri)));
    }),
    connections.onChange(() =>
      sendNotification(approvedClustersNotification, { identities: listApprovedIdentities(connections) }),
    ),
    connections.onContextChange(() =>
      sendNotification(chosenContextsNotification, { contexts: connections.getContextOverrides() }),
    ),
    vscode.workspace.onDidGrantWorkspaceTrust(() => sendNotification(workspaceTrustedNotification)),
    vscode.window.onDidChangeVisibleTextEditors(sendVisibleFiles),
    vscode.window.onDidChangeWindowState(sendFocus),
    reviewShown.event((review) => {
      reviewedFiles = review === undefined ? [] : [vscode.Uri.parse(review.uri)];
      sendVisibleFiles();
    }),
    client.onDidChangeState(({ newState }) => {
      if (newState !== State.Running) return signIns.closeAll();
      sendVisibleFiles();
      sendFocus();
      serverResults.fire();
    }),
  );
  client.start().catch((error: unknown) => log.error("The language server did not start.", String(error)));

  return {
    request: (method, params, token) =>
      token ? client.sendRequest(method, params, token) : client.sendRequest(method, params),
    refresh: () => sendNotification(refreshNotification),
    dispose() {
      subscriptions.dispose();
      return client.dispose();
    },
  };
}

/**
 * Adds `cluster.chosenByWorkspace` to the settings: which of kubeconfig and context the workspace overrides, since that
 * needs separate consent.
 */
function markWorkspaceClusterOverride(settings: unknown, scope: vscode.Uri | undefined): unknown {
  if (typeof settings !== "object" || settings === null) return settings;
  const configuration = vscode.workspace.getConfiguration(settingsSection, scope);
  const chosenByWorkspace = (["kubeconfig", "context"] as const).find((name) => {
    const settingScopes = configuration.inspect<string>(`cluster.${name}`);
    return configuration.get(`cluster.${name}`) !== (settingScopes?.globalValue ?? settingScopes?.defaultValue);
  });
  return { ...settings, cluster: { ...configuration.get<object>("cluster"), chosenByWorkspace } };
}

/**
 * Applies an edit through the file's editor, so that read-only files are respected. VS Code hides quick fixes in such
 * files but not our hover links, and a workspace edit would bypass the protection. Returns undefined if no editor shows
 * the file.
 */
async function applyEditInEditor(
  client: LanguageClient,
  { edit }: ApplyWorkspaceEditParams,
): Promise<ApplyWorkspaceEditResult | undefined> {
  const [change, ...otherChanges] = edit.documentChanges ?? [];
  if (change === undefined || !TextDocumentEdit.is(change) || otherChanges.length > 0) return undefined;
  const { uri, version } = change.textDocument;
  const editorUri = client.protocol2CodeConverter.asUri(uri).toString();
  const editor = vscode.window.visibleTextEditors.find(({ document }) => document.uri.toString() === editorUri);
  if (editor?.document.version !== version) return undefined;
  const edits = await client.protocol2CodeConverter.asTextEdits(change.edits.filter(TextEdit.is));
  await editor.edit((builder) => {
    for (const { range, newText } of edits) builder.replace(range, newText);
  });
  return editor.document.version === version
    ? { applied: false, failureReason: "This file is read-only" }
    : { applied: true };
}
