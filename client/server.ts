/** The extension's interface to the language server. Errors are logged, not shown as notifications. */

import * as vscode from "vscode";
import {
  type ApplyWorkspaceEditParams,
  type ApplyWorkspaceEditResult,
  LanguageClient,
  RevealOutputChannelOn,
  State,
  TextDocumentEdit,
  TextEdit,
  TransportKind,
} from "vscode-languageclient/node";
import {
  type ApplyFixParams,
  type ApprovedClustersParams,
  applyFixCommand,
  applyFixRequest,
  approvedClustersNotification,
  type BeforeAfterPreview,
  type ChosenContextsParams,
  type ClusterHelmRelease,
  chosenContextsNotification,
  connectCommand,
  type DocumentPositionParams,
  type DryRunParams,
  type DryRunPlanResponse,
  type DryRunResponse,
  dryRunCommand,
  dryRunPlanRequest,
  dryRunRequest,
  type ExplainWriteParams,
  explainWriteRequest,
  getServerEnvironment,
  helmReleasesRequest,
  type InitializationOptions,
  type LiveObjectParams,
  type LiveObjectResponse,
  type LiveObjectsStaleParams,
  liveObjectRequest,
  liveObjectsStaleNotification,
  type MigrateFilesParams,
  type MigrateFilesResponse,
  migrateFilesRequest,
  migrationRequest,
  openLiveObjectCommand,
  type ProjectConfigEditsParams,
  type ProjectConfigEditsResponse,
  projectConfigEditsRequest,
  readReleaseRequest,
  refreshCommand,
  refreshNotification,
  type StatusMenu,
  serverNodeFlags,
  statusMenuRequest,
  type TargetClusterParams,
  type TargetClusterResponse,
  targetClusterRequest,
  type VisibleDocumentsParams,
  visibleDocumentsNotification,
  workspaceTrustedNotification,
} from "../shared/messages.ts";
import { type FetchHostNotAllowedParams, fetchHostNotAllowedNotification } from "../shared/protocol/fetch.ts";
import { checkProgressNotification, type WorkspaceCheckProgress } from "../shared/protocol/units.ts";
import type { ConnectionStore } from "./connections.ts";
import { supportedLanguageIds } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { findManifestOfLiveObject, type LiveObjectViewer } from "./liveObjects.ts";
import { createRedactedTraceChannel } from "./plainText.ts";
import { registerStatusBarItem } from "./statusBar.ts";
import { createServerHangMonitor } from "./watchServer.ts";

export interface LanguageServerProxy extends vscode.Disposable, Pick<FeatureHost, "request"> {
  /** The cluster that a document is compared with. */
  getTarget(uri: vscode.Uri): Promise<TargetClusterResponse>;
  /** Returns the status item's menu; null if the server doesn't handle the document. */
  getStatusMenu(params: DocumentPositionParams): Promise<StatusMenu | null>;
  /** Returns the edits that save an applier choice in `.field-ownership.yaml`. */
  getProjectConfigEdits(params: ProjectConfigEditsParams): Promise<ProjectConfigEditsResponse>;
  /** Reloads cached live objects, schemas and files. */
  refresh(): void;
  getLiveObject(params: LiveObjectParams): Promise<LiveObjectResponse>;
  /** Previews an object's migration to server-side apply. */
  previewMigration(params: DocumentPositionParams): Promise<BeforeAfterPreview>;
  /** Previews the migration of all objects in the given files. */
  migrateFiles(params: MigrateFilesParams, token: vscode.CancellationToken): Promise<MigrateFilesResponse>;
  /** Lists the Helm releases in a document's target cluster. */
  listHelmReleases(params: { readonly uri: string }): Promise<readonly ClusterHelmRelease[]>;
  /** Reads an object's last Helm release. Returns an error message, or null on success. */
  readRelease(params: DocumentPositionParams): Promise<string | null>;
  /** Predicts the live object before and after a write request, without sending it. */
  explainWrite(params: ExplainWriteParams): Promise<BeforeAfterPreview>;
  /** Describes an object's dry run and its destination without sending it. */
  planDryRun(params: DocumentPositionParams): Promise<DryRunPlanResponse>;
  sendDryRun(params: DryRunParams): Promise<DryRunResponse>;
  /** Applies a fix. Returns an error message, or null on success. */
  applyFix(params: ApplyFixParams): Promise<string | null>;
}

export interface ServerOptions {
  /** The path of the language server's bundled script. */
  readonly serverModulePath: string;
  /** The folder with a page for each rule. */
  readonly ruleDocs: vscode.Uri;
  readonly log: vscode.LogOutputChannel;
  readonly onHostNeeded: (host: string) => void;
  readonly connections: ConnectionStore;
  readonly liveObjects: LiveObjectViewer;
  readonly onServerResultsChanged: () => void;
  readonly onCheckProgress: (progress: WorkspaceCheckProgress) => void;
  /** Returns the source files of the visible previews. The server tracks their live objects as it does for visible files. */
  readonly listPreviewedFiles: () => readonly vscode.Uri[];
}

const settingsSection = "fieldOwnership";

/** Starts the language server, and stops it when disposed. */
export function startServer({
  serverModulePath,
  ruleDocs,
  log,
  connections,
  liveObjects,
  onServerResultsChanged,
  onHostNeeded,
  onCheckProgress,
  listPreviewedFiles,
}: ServerOptions): LanguageServerProxy {
  const serverWatch = createServerHangMonitor(log);
  const listClusterIdentities = (): readonly string[] => connections.list().map(({ identity }) => identity);
  // Evaluated on every start, since the state may have changed before a crashed server restarts.
  const initializationOptions = (): InitializationOptions => ({
    trusted: vscode.workspace.isTrusted,
    connected: listClusterIdentities(),
    contexts: connections.getContextOverrides(),
    settings: markWorkspaceClusterOverride(vscode.workspace.getConfiguration(settingsSection), undefined),
    ruleDocs: ruleDocs.toString(),
    leftAlone: serverWatch.listSkippedUris(),
  });
  const client: LanguageClient = new LanguageClient(
    "fieldOwnership",
    "Field Ownership",
    {
      run: {
        module: serverModulePath,
        transport: TransportKind.ipc,
        options: { execArgv: [...serverNodeFlags], env: getServerEnvironment(serverModulePath) },
      },
      // Used when debugging the extension; .vscode/launch.json attaches to this port.
      debug: { module: serverModulePath, transport: TransportKind.ipc, options: { execArgv: [...serverNodeFlags, "--inspect=6009"] } },
    },
    {
      documentSelector: supportedLanguageIds.flatMap((language) => ["file", "untitled"].map((scheme) => ({ language, scheme }))),
      initializationOptions,
      outputChannel: log,
      traceOutputChannel: createRedactedTraceChannel(log),
      revealOutputChannelOn: RevealOutputChannelOn.Never,
      synchronize: { configurationSection: settingsSection },
      middleware: {
        ...serverWatch.middleware,
        workspace: {
          handleApplyEdit: async (params, next) =>
            (await applyEditInEditor(client, params)) ?? next(params, new vscode.CancellationTokenSource().token),
          async configuration({ items }, token, next) {
            const sections = await next({ items }, token);
            if (!Array.isArray(sections)) return sections;
            return sections.map((settings: unknown, index) => {
              const item = items[index];
              const scope = item?.scopeUri === undefined ? undefined : client.protocol2CodeConverter.asUri(item.scopeUri);
              return item?.section === settingsSection ? markWorkspaceClusterOverride(settings, scope) : settings;
            });
          },
        },
      },
      markdown: { isTrusted: { enabledCommands: [openLiveObjectCommand, applyFixCommand, dryRunCommand, refreshCommand, connectCommand] } },
    },
  );

  /** A failed notification is harmless: the server receives the full state when it restarts. */
  const sendNotification = (notification: string, params?: object): void =>
    void client.sendNotification(notification, params).catch((error: unknown) => log.debug(`${notification} was not sent:`, String(error)));
  const sendVisibleFiles = (): void => {
    const visibleUris = vscode.window.visibleTextEditors.map(({ document: { uri } }) => findManifestOfLiveObject(uri) ?? uri);
    const uris = [...visibleUris, ...listPreviewedFiles()].map((uri) => client.code2ProtocolConverter.asUri(uri));
    sendNotification(visibleDocumentsNotification, { uris: [...new Set(uris)] } satisfies VisibleDocumentsParams);
  };
  const subscriptions = vscode.Disposable.from(
    registerStatusBarItem(client),
    serverWatch.start(client),
    client.onNotification(checkProgressNotification, onCheckProgress),
    vscode.window.tabGroups.onDidChangeTabs(() => {
      if (client.isRunning() && listPreviewedFiles().length > 0) sendVisibleFiles();
    }),
    client.onNotification(fetchHostNotAllowedNotification, ({ host }: FetchHostNotAllowedParams) => onHostNeeded(host)),
    client.onNotification(liveObjectsStaleNotification, ({ uris }: LiveObjectsStaleParams) => {
      onServerResultsChanged();
      return liveObjects.refresh(uris.map((uri) => client.protocol2CodeConverter.asUri(uri)));
    }),
    connections.onChange(() =>
      sendNotification(approvedClustersNotification, { identities: listClusterIdentities() } satisfies ApprovedClustersParams),
    ),
    connections.onContextChange(() =>
      sendNotification(chosenContextsNotification, { contexts: connections.getContextOverrides() } satisfies ChosenContextsParams),
    ),
    vscode.workspace.onDidGrantWorkspaceTrust(() => sendNotification(workspaceTrustedNotification)),
    vscode.window.onDidChangeVisibleTextEditors(() => {
      if (client.isRunning()) sendVisibleFiles();
    }),
    client.onDidChangeState(({ newState }) => {
      if (newState !== State.Running) return;
      sendVisibleFiles();
      onServerResultsChanged();
    }),
  );
  client.start().catch((error: unknown) => log.error("The language server did not start.", String(error)));

  return {
    request: ({ method }, params, token) => (token ? client.sendRequest(method, params, token) : client.sendRequest(method, params)),
    getTarget(uri) {
      const params: TargetClusterParams = { uri: client.code2ProtocolConverter.asUri(uri) };
      return client.sendRequest(targetClusterRequest, params);
    },
    getStatusMenu: (params) => client.sendRequest(statusMenuRequest, params),
    getProjectConfigEdits: (params) => client.sendRequest(projectConfigEditsRequest, params),
    refresh: () => sendNotification(refreshNotification),
    getLiveObject: (params) => client.sendRequest(liveObjectRequest, params),
    previewMigration: (params) => client.sendRequest(migrationRequest, params),
    migrateFiles: (params, token) => client.sendRequest(migrateFilesRequest, params, token),
    listHelmReleases: (params) => client.sendRequest(helmReleasesRequest, params),
    readRelease: (params) => client.sendRequest(readReleaseRequest, params),
    explainWrite: (params) => client.sendRequest(explainWriteRequest, params),
    planDryRun: (params) => client.sendRequest(dryRunPlanRequest, params),
    sendDryRun: (params) => client.sendRequest(dryRunRequest, params),
    applyFix: (params) => client.sendRequest(applyFixRequest, params),
    dispose() {
      subscriptions.dispose();
      return client.dispose();
    },
  };
}

/**
 * Adds `cluster.chosenByWorkspace` to the settings: which of kubeconfig and context the workspace overrides, since that needs separate
 * consent.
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
 * Applies an edit through the file's editor, so that read-only files are respected. VS Code hides quick fixes in such files but
 * not our hover links, and a workspace edit would bypass the protection. Returns undefined if no editor shows the file.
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
  return editor.document.version === version ? { applied: false, failureReason: "This file is read-only" } : { applied: true };
}
