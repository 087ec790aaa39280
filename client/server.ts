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
  applyFixCommand,
  applyFixRequest,
  type ChosenContextsParams,
  type ComparedStates,
  type ConnectedParams,
  chosenContextsNotification,
  connectCommand,
  connectedNotification,
  type ExplainWriteParams,
  explainWriteRequest,
  getServerEnvironment,
  helmReleasesRequest,
  type InitializationOptions,
  type LiveObjectAnswer,
  type LiveObjectParams,
  type LiveObjectsParams,
  liveObjectRequest,
  liveObjectsNotification,
  type Menu,
  type MigrateFilesAnswer,
  type MigrateFilesParams,
  menuRequest,
  migrateFilesRequest,
  migrationRequest,
  openLiveObjectCommand,
  type RuleEditsAnswer,
  type RuleEditsParams,
  readReleaseRequest,
  refreshCommand,
  refreshNotification,
  ruleEditsRequest,
  type SeenHelmRelease,
  serverFlags,
  type TargetAnswer,
  type TargetParams,
  targetRequest,
  trustedNotification,
  type VerifyAnswer,
  type VerifyParams,
  type VerifyPlanAnswer,
  type VerifySendParams,
  type VisibleParams,
  verifyCommand,
  verifyPlanRequest,
  verifyRequest,
  visibleNotification,
} from "../shared/messages.ts";
import { type HostNeededParams, hostNeededNotification } from "../shared/protocol/fetch.ts";
import { type CheckProgress, checkProgressNotification } from "../shared/protocol/units.ts";
import type { Connections } from "./connections.ts";
import { languages } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { findManifestOfLiveObject, type LiveObjects } from "./liveObjects.ts";
import { createNameOnlyTrace } from "./plainText.ts";
import { showStatus } from "./statusBar.ts";
import { watchServer } from "./watchServer.ts";

export interface Server extends vscode.Disposable, Pick<FeatureHost, "request"> {
  /** The cluster that a document is compared with. */
  getTarget(uri: vscode.Uri): Promise<TargetAnswer>;
  /** Returns the status item's menu; null if the server doesn't handle the document. */
  getMenu(params: VerifyParams): Promise<Menu | null>;
  /** Returns the edits that save an applier choice in `.field-ownership.yaml`. */
  ruleEdits(params: RuleEditsParams): Promise<RuleEditsAnswer>;
  /** Reloads cached live objects, schemas and files. */
  refresh(): void;
  liveObject(params: LiveObjectParams): Promise<LiveObjectAnswer>;
  /** Previews an object's migration to server-side apply. */
  move(params: VerifyParams): Promise<ComparedStates>;
  /** Previews the migration of all objects in the given files. */
  migrateFiles(params: MigrateFilesParams, token: vscode.CancellationToken): Promise<MigrateFilesAnswer>;
  /** Lists the Helm releases in a document's target cluster. */
  helmReleases(params: { readonly uri: string }): Promise<readonly SeenHelmRelease[]>;
  /** Reads an object's last Helm release. Returns an error message, or null on success. */
  readRelease(params: VerifyParams): Promise<string | null>;
  /** What a write to an object would do. */
  explainWrite(params: ExplainWriteParams): Promise<ComparedStates>;
  /** Describes an object's dry run and its destination without sending it. */
  planDryRun(params: VerifyParams): Promise<VerifyPlanAnswer>;
  sendDryRun(params: VerifySendParams): Promise<VerifyAnswer>;
  /** Applies a fix. Returns an error message, or null on success. */
  applyFix(params: ApplyFixParams): Promise<string | null>;
}

export interface ServerOptions {
  /** The server's bundle. */
  readonly module: string;
  /** The folder with a page for each rule. */
  readonly ruleDocs: vscode.Uri;
  readonly log: vscode.LogOutputChannel;
  readonly onHostNeeded: (host: string) => void;
  readonly connections: Connections;
  readonly liveObjects: LiveObjects;
  readonly onAnswersChanged: () => void;
  readonly onCheckProgress: (progress: CheckProgress) => void;
  /** The source files of the visible previews. Their live objects are followed like those of visible files. */
  readonly listPreviewed: () => readonly vscode.Uri[];
}

const section = "fieldOwnership";

/** Starts the language server, and stops it when disposed. */
export function startServer({
  module,
  ruleDocs,
  log,
  connections,
  liveObjects,
  onAnswersChanged,
  onHostNeeded,
  onCheckProgress,
  listPreviewed,
}: ServerOptions): Server {
  const watch = watchServer(log);
  const identities = (): readonly string[] => connections.list().map(({ identity }) => identity);
  // Evaluated on every start, since the state may have changed before a crashed server restarts.
  const initializationOptions = (): InitializationOptions => ({
    trusted: vscode.workspace.isTrusted,
    connected: identities(),
    contexts: connections.contexts(),
    settings: annotateClusterChoice(vscode.workspace.getConfiguration(section), undefined),
    ruleDocs: ruleDocs.toString(),
    leftAlone: watch.leftAlone(),
  });
  const client: LanguageClient = new LanguageClient(
    "fieldOwnership",
    "Field Ownership",
    {
      run: { module, transport: TransportKind.ipc, options: { execArgv: [...serverFlags], env: getServerEnvironment(module) } },
      // Used when debugging the extension; .vscode/launch.json attaches to this port.
      debug: { module, transport: TransportKind.ipc, options: { execArgv: [...serverFlags, "--inspect=6009"] } },
    },
    {
      documentSelector: languages.flatMap((language) => ["file", "untitled"].map((scheme) => ({ language, scheme }))),
      initializationOptions,
      outputChannel: log,
      traceOutputChannel: createNameOnlyTrace(log),
      revealOutputChannelOn: RevealOutputChannelOn.Never,
      synchronize: { configurationSection: section },
      middleware: {
        ...watch.middleware,
        workspace: {
          handleApplyEdit: async (params, next) =>
            (await applyEditInEditor(client, params)) ?? next(params, new vscode.CancellationTokenSource().token),
          async configuration({ items }, token, next) {
            const sections = await next({ items }, token);
            if (!Array.isArray(sections)) return sections;
            return sections.map((settings: unknown, index) => {
              const item = items[index];
              const scope = item?.scopeUri === undefined ? undefined : client.protocol2CodeConverter.asUri(item.scopeUri);
              return item?.section === section ? annotateClusterChoice(settings, scope) : settings;
            });
          },
        },
      },
      markdown: { isTrusted: { enabledCommands: [openLiveObjectCommand, applyFixCommand, verifyCommand, refreshCommand, connectCommand] } },
    },
  );

  /** A failed notification is harmless: the server receives the full state when it restarts. */
  const sendNotification = (notification: string, params?: object): void =>
    void client.sendNotification(notification, params).catch((error: unknown) => log.debug(`${notification} was not sent:`, String(error)));
  const sendVisibleFiles = (): void => {
    const shown = vscode.window.visibleTextEditors.map(({ document: { uri } }) => findManifestOfLiveObject(uri) ?? uri);
    const uris = [...shown, ...listPreviewed()].map((uri) => client.code2ProtocolConverter.asUri(uri));
    sendNotification(visibleNotification, { uris: [...new Set(uris)] } satisfies VisibleParams);
  };
  const subscriptions = vscode.Disposable.from(
    showStatus(client),
    watch.start(client),
    client.onNotification(checkProgressNotification, onCheckProgress),
    vscode.window.tabGroups.onDidChangeTabs(() => {
      if (client.isRunning() && listPreviewed().length > 0) sendVisibleFiles();
    }),
    client.onNotification(hostNeededNotification, ({ host }: HostNeededParams) => onHostNeeded(host)),
    client.onNotification(liveObjectsNotification, ({ uris }: LiveObjectsParams) => {
      onAnswersChanged();
      return liveObjects.refresh(uris.map((uri) => client.protocol2CodeConverter.asUri(uri)));
    }),
    connections.onChange(() => sendNotification(connectedNotification, { identities: identities() } satisfies ConnectedParams)),
    connections.onChoose(() =>
      sendNotification(chosenContextsNotification, { contexts: connections.contexts() } satisfies ChosenContextsParams),
    ),
    vscode.workspace.onDidGrantWorkspaceTrust(() => sendNotification(trustedNotification)),
    vscode.window.onDidChangeVisibleTextEditors(() => {
      if (client.isRunning()) sendVisibleFiles();
    }),
    client.onDidChangeState(({ newState }) => {
      if (newState !== State.Running) return;
      sendVisibleFiles();
      onAnswersChanged();
    }),
  );
  client.start().catch((error: unknown) => log.error("The language server did not start.", String(error)));

  return {
    request: ({ method }, params, token) => (token ? client.sendRequest(method, params, token) : client.sendRequest(method, params)),
    getTarget(uri) {
      const params: TargetParams = { uri: client.code2ProtocolConverter.asUri(uri) };
      return client.sendRequest(targetRequest, params);
    },
    getMenu: (params) => client.sendRequest(menuRequest, params),
    ruleEdits: (params) => client.sendRequest(ruleEditsRequest, params),
    refresh: () => sendNotification(refreshNotification),
    liveObject: (params) => client.sendRequest(liveObjectRequest, params),
    move: (params) => client.sendRequest(migrationRequest, params),
    migrateFiles: (params, token) => client.sendRequest(migrateFilesRequest, params, token),
    helmReleases: (params) => client.sendRequest(helmReleasesRequest, params),
    readRelease: (params) => client.sendRequest(readReleaseRequest, params),
    explainWrite: (params) => client.sendRequest(explainWriteRequest, params),
    planDryRun: (params) => client.sendRequest(verifyPlanRequest, params),
    sendDryRun: (params) => client.sendRequest(verifyRequest, params),
    applyFix: (params) => client.sendRequest(applyFixRequest, params),
    dispose() {
      subscriptions.dispose();
      return client.dispose();
    },
  };
}

/** Annotates the settings with which cluster choice comes from the workspace, since that needs separate consent. */
function annotateClusterChoice(settings: unknown, scope: vscode.Uri | undefined): unknown {
  if (typeof settings !== "object" || settings === null) return settings;
  const configuration = vscode.workspace.getConfiguration(section, scope);
  const chosenByWorkspace = (["kubeconfig", "context"] as const).find((name) => {
    const inspected = configuration.inspect<string>(`cluster.${name}`);
    return configuration.get(`cluster.${name}`) !== (inspected?.globalValue ?? inspected?.defaultValue);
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
  const [change, ...others] = edit.documentChanges ?? [];
  if (change === undefined || !TextDocumentEdit.is(change) || others.length > 0) return undefined;
  const { uri, version } = change.textDocument;
  const shown = client.protocol2CodeConverter.asUri(uri).toString();
  const editor = vscode.window.visibleTextEditors.find(({ document }) => document.uri.toString() === shown);
  if (editor?.document.version !== version) return undefined;
  const edits = await client.protocol2CodeConverter.asTextEdits(change.edits.filter(TextEdit.is));
  await editor.edit((builder) => {
    for (const { range, newText } of edits) builder.replace(range, newText);
  });
  return editor.document.version === version ? { applied: false, failureReason: "This file is read-only" } : { applied: true };
}
