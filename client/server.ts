/** The language server as the rest of the extension sees it. What goes wrong is in the log; nothing pops up. */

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
  serverVariables,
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
import { type LiveObjects, manifestOf } from "./liveObjects.ts";
import { traceOfNames } from "./plainText.ts";
import { showStatus } from "./statusBar.ts";
import { watchServer } from "./watchServer.ts";

export interface Server extends vscode.Disposable, Pick<FeatureHost, "request"> {
  /** The cluster that a document is compared with. */
  targetOf(uri: vscode.Uri): Promise<TargetAnswer>;
  /** What the status item's menu offers; null where the document is none of ours. */
  menuOf(params: VerifyParams): Promise<Menu | null>;
  /** The edits that write into a `.field-ownership.yaml` who applies something. */
  ruleEdits(params: RuleEditsParams): Promise<RuleEditsAnswer>;
  /** What is remembered of live objects, kinds and files is read again. */
  refresh(): void;
  liveObject(params: LiveObjectParams): Promise<LiveObjectAnswer>;
  /** What the move to server-side apply does to an object. */
  move(params: VerifyParams): Promise<ComparedStates>;
  /** The same for all objects of many files. */
  migrateFiles(params: MigrateFilesParams, token: vscode.CancellationToken): Promise<MigrateFilesAnswer>;
  /** The releases of Helm in the cluster of a document. */
  helmReleases(params: { readonly uri: string }): Promise<readonly SeenHelmRelease[]>;
  /** Reads Helm's last release of an object. Why it can't be read, or null. */
  readRelease(params: VerifyParams): Promise<string | null>;
  /** What a write to an object would do. */
  explainWrite(params: ExplainWriteParams): Promise<ComparedStates>;
  /** What a dry run of an object would send where. */
  planDryRun(params: VerifyParams): Promise<VerifyPlanAnswer>;
  sendDryRun(params: VerifySendParams): Promise<VerifyAnswer>;
  /** Why the fix could not be made, or null. */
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
  // Asked at every start: much may have changed when a server that crashed is started anew.
  const initializationOptions = (): InitializationOptions => ({
    trusted: vscode.workspace.isTrusted,
    connected: identities(),
    contexts: connections.contexts(),
    settings: withChoice(vscode.workspace.getConfiguration(section), undefined),
    ruleDocs: ruleDocs.toString(),
    leftAlone: watch.leftAlone(),
  });
  const client: LanguageClient = new LanguageClient(
    "fieldOwnership",
    "Field Ownership",
    {
      run: { module, transport: TransportKind.ipc, options: { execArgv: [...serverFlags], env: serverVariables(module) } },
      // Where the extension itself is debugged; .vscode/launch.json attaches there.
      debug: { module, transport: TransportKind.ipc, options: { execArgv: [...serverFlags, "--inspect=6009"] } },
    },
    {
      documentSelector: languages.flatMap((language) => ["file", "untitled"].map((scheme) => ({ language, scheme }))),
      initializationOptions,
      outputChannel: log,
      traceOutputChannel: traceOfNames(log),
      revealOutputChannelOn: RevealOutputChannelOn.Never,
      synchronize: { configurationSection: section },
      middleware: {
        ...watch.middleware,
        workspace: {
          handleApplyEdit: async (params, next) =>
            (await editAsTyped(client, params)) ?? next(params, new vscode.CancellationTokenSource().token),
          async configuration({ items }, token, next) {
            const found = await next({ items }, token);
            if (!Array.isArray(found)) return found;
            return found.map((settings: unknown, index) => {
              const item = items[index];
              const scope = item?.scopeUri === undefined ? undefined : client.protocol2CodeConverter.asUri(item.scopeUri);
              return item?.section === section ? withChoice(settings, scope) : settings;
            });
          },
        },
      },
      markdown: { isTrusted: { enabledCommands: [openLiveObjectCommand, applyFixCommand, verifyCommand, refreshCommand, connectCommand] } },
    },
  );

  /** A server that is not running misses nothing: it is given all of this when it is started again. */
  const tell = (notification: string, params?: object): void =>
    void client.sendNotification(notification, params).catch((error: unknown) => log.debug(`${notification} was not sent:`, String(error)));
  const tellVisible = (): void => {
    const shown = vscode.window.visibleTextEditors.map(({ document: { uri } }) => manifestOf(uri) ?? uri);
    const uris = [...shown, ...listPreviewed()].map((uri) => client.code2ProtocolConverter.asUri(uri));
    tell(visibleNotification, { uris: [...new Set(uris)] } satisfies VisibleParams);
  };
  const listening = vscode.Disposable.from(
    showStatus(client),
    watch.start(client),
    client.onNotification(checkProgressNotification, onCheckProgress),
    vscode.window.tabGroups.onDidChangeTabs(() => {
      if (client.isRunning() && listPreviewed().length > 0) tellVisible();
    }),
    client.onNotification(hostNeededNotification, ({ host }: HostNeededParams) => onHostNeeded(host)),
    client.onNotification(liveObjectsNotification, ({ uris }: LiveObjectsParams) => {
      onAnswersChanged();
      return liveObjects.refresh(uris.map((uri) => client.protocol2CodeConverter.asUri(uri)));
    }),
    connections.onChange(() => tell(connectedNotification, { identities: identities() } satisfies ConnectedParams)),
    connections.onChoose(() => tell(chosenContextsNotification, { contexts: connections.contexts() } satisfies ChosenContextsParams)),
    vscode.workspace.onDidGrantWorkspaceTrust(() => tell(trustedNotification)),
    vscode.window.onDidChangeVisibleTextEditors(() => {
      if (client.isRunning()) tellVisible();
    }),
    client.onDidChangeState(({ newState }) => {
      if (newState !== State.Running) return;
      tellVisible();
      onAnswersChanged();
    }),
  );
  client.start().catch((error: unknown) => log.error("The language server did not start.", String(error)));

  return {
    request: ({ method }, params, token) => (token ? client.sendRequest(method, params, token) : client.sendRequest(method, params)),
    targetOf(uri) {
      const params: TargetParams = { uri: client.code2ProtocolConverter.asUri(uri) };
      return client.sendRequest(targetRequest, params);
    },
    menuOf: (params) => client.sendRequest(menuRequest, params),
    ruleEdits: (params) => client.sendRequest(ruleEditsRequest, params),
    refresh: () => tell(refreshNotification),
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
      listening.dispose();
      return client.dispose();
    },
  };
}

/** The settings, and which choice of a cluster is not the user's but came with the workspace: that one is asked for separately. */
function withChoice(settings: unknown, scope: vscode.Uri | undefined): unknown {
  if (typeof settings !== "object" || settings === null) return settings;
  const configuration = vscode.workspace.getConfiguration(section, scope);
  const chosenByWorkspace = (["kubeconfig", "context"] as const).find((name) => {
    const known = configuration.inspect<string>(`cluster.${name}`);
    return configuration.get(`cluster.${name}`) !== (known?.globalValue ?? known?.defaultValue);
  });
  return { ...settings, cluster: { ...configuration.get<object>("cluster"), chosenByWorkspace } };
}

/**
 * Makes an edit through the file's editor, which refuses it where the user can't type either. VS Code offers no fixes in a read-only file, but
 * the links in our hovers are there, and an edit that goes past the editor would change the text. Undefined where no editor shows the file.
 */
async function editAsTyped(client: LanguageClient, { edit }: ApplyWorkspaceEditParams): Promise<ApplyWorkspaceEditResult | undefined> {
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
