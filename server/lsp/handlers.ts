/** The LSP handlers, with cancellation and error handling. Each queries the session and converts the result to protocol types. */

import { url as inspectorUrl } from "node:inspector";
import {
  type CancellationToken,
  type CodeLens,
  CodeLensRefreshRequest,
  type Connection,
  DidChangeWorkspaceFoldersNotification,
  type DocumentDiagnosticReport,
  DocumentDiagnosticReportKind,
  FileChangeType,
  type FileEvent,
  type Hover,
  MarkupKind,
  type WorkspaceFolder,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import {
  type ApplyFixParams,
  type ApprovedClustersParams,
  applyFixRequest,
  approvedClustersNotification,
  type BeforeAfterPreview,
  type ChosenContextsParams,
  type ClusterHelmRelease,
  chosenContextsNotification,
  type DocumentPositionParams,
  type DryRunParams,
  type DryRunPlanResponse,
  type DryRunResponse,
  dryRunPlanRequest,
  dryRunRequest,
  type ExplainWriteParams,
  explainWriteRequest,
  helmReleasesRequest,
  type LiveObjectParams,
  type LiveObjectResponse,
  type LiveObjectsStaleParams,
  livenessRequest,
  liveObjectRequest,
  liveObjectsStaleNotification,
  type MigrateFilesParams,
  type MigrateFilesResponse,
  migrateFilesRequest,
  migrationRequest,
  type ProjectConfigEditsParams,
  type ProjectConfigEditsResponse,
  projectConfigEditsRequest,
  readReleaseRequest,
  refreshNotification,
  type StatusBarParams,
  type StatusMenu,
  statusMenuRequest,
  statusNotification,
  type TargetClusterParams,
  type TargetClusterResponse,
  targetClusterRequest,
  type VisibleDocumentsParams,
  visibleDocumentsNotification,
  workspaceTrustedNotification,
} from "../../shared/messages.ts";
import { toSanitizedLine } from "../../shared/ownership/words.ts";
import { formatStackWithoutMessage } from "../common/safeStack.ts";
import type { Session } from "../model/session.ts";
import type { ClientAbilities } from "./abilities.ts";
import { handleCodeActions } from "./codeActions.ts";
import { createEditorResultPublisher } from "./display.ts";
import { listWorkspaceRoots, readSettings, requestSettings, shareSettingsAcrossFolders, toFilePath } from "./editorSettings.ts";
import type { LspHandlerContext } from "./feature.ts";
import { formatHoverLinks } from "./hoverLinks.ts";
import { createConnectionLog } from "./log.ts";
import { handleNavigation } from "./navigation.ts";
import { registerFieldOwnerHandlers } from "./owners.ts";
import {
  toBeforeAfterPreview,
  toCodeAction,
  toDryRunPlanResponse,
  toDryRunResponse,
  toProtocolRange,
  toRulesFileEdits,
  toStatusMenu,
} from "./protocol.ts";
import { registerViewHandlers } from "./views.ts";

/** The message for a cancelled or failed request. */
const requestFailedMessage = "The request was cancelled or failed";

export function registerHandlers(
  connection: Connection,
  client: ClientAbilities,
  sessionPromise: Promise<Session>,
  initialFolders: readonly WorkspaceFolder[],
): void {
  let folders = initialFolders;
  let { trusted } = client;
  const documents = new Map<string, TextDocument>();
  const display = createEditorResultPublisher(connection, client, documents);
  const log = createConnectionLog(connection);

  /** Runs a request, returning `fallback` if it is cancelled or fails. */
  async function runWithFallback<T>(token: CancellationToken | undefined, fallback: T, work: (session: Session) => Promise<T>): Promise<T> {
    try {
      const session = await sessionPromise;
      return token?.isCancellationRequested ? fallback : await work(session);
    } catch (error) {
      log("error", formatStackWithoutMessage(error));
      return fallback;
    }
  }

  /** Queues work on the session, so that notifications are processed in the order in which they arrived. */
  const enqueue = (work: (session: Session) => void | Promise<void>): void =>
    void runWithFallback(undefined, undefined, async (session) => work(session));
  const publishResults = (uris: readonly string[]): void => {
    for (const uri of uris) enqueue((session) => display.show(session, uri));
  };

  /** Documents for which the client shows live data: a live object, owners or a preview. */
  const liveViewUris = new Set<string>();
  /** Logs that the editor rejected a refresh request, and so will not fetch the new results. */
  const logRefreshFailure = (error: unknown): void =>
    log("warn", `The editor may show what is out of date. ${formatStackWithoutMessage(error)}`);
  enqueue((session) => {
    session.onRefresh((uris) => {
      if (client.pullsDiagnostics) {
        enqueue(async () => {
          if (await display.areDiagnosticsOutdated(session, uris)) connection.languages.diagnostics.refresh().catch(logRefreshFailure);
        });
      }
      if (client.supportsCodeLensRefresh) {
        enqueue(async () => {
          if (await display.areLensesOutdated(session, uris)) connection.sendRequest(CodeLensRefreshRequest.type).catch(logRefreshFailure);
        });
      }
      const changedLiveViewUris = uris.filter((uri) => liveViewUris.has(uri));
      if (changedLiveViewUris.length > 0) {
        void connection
          .sendNotification(liveObjectsStaleNotification, { uris: changedLiveViewUris } satisfies LiveObjectsStaleParams)
          .catch(logRefreshFailure);
      }
      publishResults(uris);
    });
  });

  const follow = (uri: string): void => void (documents.has(uri) && liveViewUris.add(uri));
  const featureContext: LspHandlerContext = {
    connection,
    clientAbilities: client,
    documents,
    answer: runWithFallback,
    subscribeToLiveChanges: follow,
  };
  handleCodeActions(featureContext);
  handleNavigation(featureContext, () => listWorkspaceRoots(folders));
  registerFieldOwnerHandlers(featureContext);
  const views = registerViewHandlers(featureContext);

  // Document synchronization.
  const skippedUris = new Set(client.skippedUris);
  connection.onDidOpenTextDocument(({ textDocument: { uri, languageId, version, text } }) => {
    const document = TextDocument.create(uri, languageId, version, text);
    documents.set(uri, document);
    if (skippedUris.has(uri)) {
      const params: StatusBarParams = {
        uri,
        status: {
          icon: "information",
          text: "not checked: this file took too long",
          tooltip: "Checking this file took more than 10 seconds. It is skipped until you edit it.",
        },
      };
      return enqueue(() => connection.sendNotification(statusNotification, params));
    }
    enqueue((session) => session.open({ uri, path: toFilePath(uri), text, version }));
    publishResults([uri]);
  });
  connection.onDidChangeTextDocument(({ textDocument: { uri, version }, contentChanges }) => {
    const document = documents.get(uri);
    if (document === undefined) return;
    const text = TextDocument.update(document, contentChanges, version).getText();
    enqueue((session) =>
      skippedUris.delete(uri) ? session.open({ uri, path: toFilePath(uri), text, version }) : session.change(uri, text, version),
    );
    publishResults([uri]);
  });
  connection.onDidSaveTextDocument(({ textDocument: { uri } }) => enqueue((session) => session.save(uri)));
  connection.onDidCloseTextDocument(({ textDocument: { uri } }) => {
    documents.delete(uri);
    liveViewUris.delete(uri);
    enqueue((session) => {
      session.close(uri);
      return display.clear(uri);
    });
  });

  // Standard LSP requests.
  connection.onHover(({ textDocument: { uri }, position }, token) =>
    runWithFallback<Hover | null>(token, null, async (session) => {
      const documentAtRequest = documents.get(uri);
      const hover = documentAtRequest && (await session.hoverAt(uri, documentAtRequest.offsetAt(position)));
      const document = documents.get(uri);
      if (hover === undefined || document === undefined) return null;
      const links = trusted
        ? formatHoverLinks(hover, { uri, position: document.positionAt(hover.fixLinksOffset) }, client.supportsCopyCommand)
        : undefined;
      const value = [hover.markdown, links ?? ""].filter((part) => part !== "").join("  \n");
      if (value === "") return null;
      const contents = { kind: MarkupKind.Markdown, value };
      return hover.range === undefined ? { contents } : { contents, range: toProtocolRange(document, hover.range) };
    }),
  );
  connection.languages.diagnostics.on(({ textDocument: { uri }, previousResultId }, token) =>
    runWithFallback<DocumentDiagnosticReport>(token, { kind: DocumentDiagnosticReportKind.Full, items: [] }, (session) =>
      display.getDiagnosticReport(session, uri, previousResultId),
    ),
  );
  connection.onCodeLens(({ textDocument: { uri } }, token) =>
    runWithFallback<CodeLens[]>(token, [], (session) => display.getCodeLenses(session, uri)),
  );

  // Custom requests and notifications from our extension.
  connection.onRequest(livenessRequest, () => inspectorUrl() !== undefined);
  const getOffset = ({ uri, position }: DocumentPositionParams): number => documents.get(uri)?.offsetAt(position) ?? 0;
  connection.onRequest<DryRunPlanResponse, void>(dryRunPlanRequest, (params: DocumentPositionParams, token: CancellationToken) =>
    runWithFallback<DryRunPlanResponse>(token, { problem: requestFailedMessage }, async (session) => {
      const offset = getOffset(params);
      const plan = await session.verifyPlanAt(params.uri, offset);
      const object = (await session.getObjects(params.uri)).findLast(({ range }) => range.start <= offset);
      return toDryRunPlanResponse(plan, documents.get(params.uri)?.positionAt(object?.range.start ?? offset) ?? params.position);
    }),
  );
  connection.onRequest<DryRunResponse, void>(dryRunRequest, (params: DryRunParams, token: CancellationToken) =>
    runWithFallback<DryRunResponse>(token, { summary: requestFailedMessage, details: [], severity: "warning" }, async (session) =>
      toDryRunResponse(await session.verifyAt(params.uri, getOffset(params), params.agreed)),
    ),
  );
  connection.onRequest<LiveObjectResponse, void>(liveObjectRequest, (params: LiveObjectParams, token: CancellationToken) =>
    runWithFallback<LiveObjectResponse>(token, { problem: requestFailedMessage }, (session) => {
      follow(params.uri);
      return session.getLiveObject(params.uri, "id" in params ? params.id : getOffset(params), params.manager);
    }),
  );
  connection.onRequest<BeforeAfterPreview, void>(migrationRequest, (params: DocumentPositionParams, token: CancellationToken) =>
    runWithFallback<BeforeAfterPreview>(token, { problem: requestFailedMessage }, (session) =>
      session.migrationAt(params.uri, getOffset(params)),
    ),
  );
  connection.onRequest<MigrateFilesResponse, void>(migrateFilesRequest, (params: MigrateFilesParams, token: CancellationToken) =>
    runWithFallback<MigrateFilesResponse>(token, { problem: requestFailedMessage }, async (session) =>
      (await import("./migration.ts")).migrateFiles(session, params, { token, log }),
    ),
  );
  connection.onRequest<readonly ClusterHelmRelease[], void>(
    helmReleasesRequest,
    ({ uri }: { readonly uri: string }, token: CancellationToken) =>
      runWithFallback<readonly ClusterHelmRelease[]>(token, [], async (session) =>
        (await session.listHelmReleases(uri)).map(({ chart, ...release }) => ({ ...release, ...(chart !== undefined && { chart }) })),
      ),
  );
  connection.onRequest<string | null, void>(readReleaseRequest, (params: DocumentPositionParams, token: CancellationToken) =>
    runWithFallback<string | null>(
      token,
      requestFailedMessage,
      async (session) => (await session.readReleaseAt(params.uri, getOffset(params))) ?? null,
    ),
  );
  connection.onRequest<BeforeAfterPreview, void>(explainWriteRequest, (params: ExplainWriteParams, token: CancellationToken) =>
    runWithFallback<BeforeAfterPreview>(token, { problem: requestFailedMessage }, async (session) =>
      toBeforeAfterPreview(await session.explainWriteAt(params.uri, getOffset(params), params)),
    ),
  );
  connection.onRequest<StatusMenu | null, void>(statusMenuRequest, (params: DocumentPositionParams, token: CancellationToken) =>
    runWithFallback<StatusMenu | null>(token, null, async (session) => {
      const menu = await session.menuAt(params.uri, getOffset(params));
      const document = documents.get(params.uri);
      return menu === undefined || document === undefined ? null : toStatusMenu(document, menu);
    }),
  );
  connection.onRequest<ProjectConfigEditsResponse, void>(projectConfigEditsRequest, (params: ProjectConfigEditsParams) =>
    toRulesFileEdits(params),
  );
  connection.onRequest<TargetClusterResponse, void>(targetClusterRequest, ({ uri }: TargetClusterParams, token: CancellationToken) =>
    runWithFallback<TargetClusterResponse>(token, { problem: requestFailedMessage }, (session) => session.getTarget(uri)),
  );
  connection.onRequest<string | null, void>(applyFixRequest, ({ uri, position, title }: ApplyFixParams, token: CancellationToken) =>
    runWithFallback<string | null>(token, requestFailedMessage, async (session) => {
      const fixOutdatedMessage = "The text or the live object has changed, so this fix is no longer offered";
      const offset = getOffset({ uri, position });
      const fix = (await session.fixesAt(uri, { start: offset, end: offset })).find(
        (offeredFix) => offeredFix.title === title || offeredFix.link === title,
      );
      const document = documents.get(uri);
      if (fix === undefined || document === undefined) return fixOutdatedMessage;
      if (fix.refusal !== undefined) return toSanitizedLine(fix.refusal);
      const { edit = {} } = toCodeAction(document, fix, [], client.supportsVersionedEdits);
      const { applied, failureReason } = await connection.workspace.applyEdit({ label: title, edit });
      if (!applied) return failureReason ?? fixOutdatedMessage;
      // A link cannot copy a command.
      return fix.copies === undefined ? null : "Before you apply, run the command that the remaining finding's first quick fix copies";
    }),
  );
  connection.onNotification(approvedClustersNotification, ({ identities }: ApprovedClustersParams) =>
    enqueue((session) => session.connect(identities)),
  );
  connection.onNotification(chosenContextsNotification, ({ contexts }: ChosenContextsParams) =>
    enqueue((session) => session.setContextOverrides(contexts)),
  );
  connection.onNotification(refreshNotification, () => enqueue((session) => session.refresh()));
  connection.onNotification(workspaceTrustedNotification, () => {
    trusted = true;
    enqueue((session) => session.markWorkspaceTrusted());
  });
  connection.onNotification(visibleDocumentsNotification, ({ uris }: VisibleDocumentsParams) =>
    enqueue((session) => session.setVisible(uris)),
  );

  // Workspace and configuration changes.
  connection.onDidChangeWatchedFiles(({ changes }) =>
    enqueue((session) => {
      const files = changes.flatMap((change) => toFilePath(change.uri) ?? []);
      const mayBeFolder = ({ type, uri }: FileEvent): boolean =>
        type === FileChangeType.Deleted && !/\.\w+$|\/(?:\.git|node_modules)\//.test(uri);
      session.filesChanged(changes.some(mayBeFolder) ? undefined : files);
      return views.filesChanged(files);
    }),
  );
  connection.onDidChangeConfiguration(({ settings }) =>
    enqueue(async (session) => {
      const pushedSettings = (settings as { readonly fieldOwnership?: unknown } | null)?.fieldOwnership;
      const pulledSettings = client.supportsConfiguration ? await requestSettings(connection, folders, log) : undefined;
      if (pulledSettings !== undefined) session.configure(pulledSettings.settings, pulledSettings.folders);
      // Use pushed settings only if the client can't be queried, since they don't reveal which values the workspace chose.
      else if (pushedSettings !== undefined && !client.supportsConfiguration) {
        const { settings: windowSettings, folders: folderSettings } = shareSettingsAcrossFolders(
          readSettings(pushedSettings),
          listWorkspaceRoots(folders),
        );
        session.configure(windowSettings, folderSettings);
      }
    }),
  );
  connection.onNotification(DidChangeWorkspaceFoldersNotification.type, ({ event: { added, removed } }) => {
    folders = [...folders.filter(({ uri }) => !removed.some((removedFolder) => removedFolder.uri === uri)), ...added];
    enqueue(async (session) => {
      const pulledSettings = client.supportsConfiguration ? await requestSettings(connection, folders, log) : undefined;
      session.setRoots(listWorkspaceRoots(folders));
      if (pulledSettings !== undefined) session.configure(pulledSettings.settings, pulledSettings.folders);
    });
  });
}
