/**
 * The LSP handlers, with cancellation and error handling. Each queries the session and converts the result to protocol
 * types.
 */

import { url as inspectorUrl } from "node:inspector";
import {
  type CancellationToken,
  type CodeLens,
  CodeLensRefreshRequest,
  type Connection,
  DidChangeWorkspaceFoldersNotification,
  type DocumentDiagnosticReport,
  DocumentDiagnosticReportKind,
  type Hover,
  type WorkspaceFolder,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import {
  applyFixRequest,
  approvedClustersNotification,
  chosenContextsNotification,
  type DocumentPositionParams,
  dryRunPlanRequest,
  dryRunRequest,
  explainWriteRequest,
  helmReleasesRequest,
  livenessRequest,
  liveObjectRequest,
  liveObjectsStaleNotification,
  migrateFilesRequest,
  migrationRequest,
  type NotificationType,
  pastedCommandRequest,
  projectConfigEditsRequest,
  readReleaseRequest,
  refreshNotification,
  type StatusBarState,
  statusMenuRequest,
  statusNotification,
  targetClusterRequest,
  visibleDocumentsNotification,
  windowFocusNotification,
  workspaceTrustedNotification,
} from "../../../shared/messages.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import type { Session } from "../session/model.ts";
import type { ClientAbilities } from "./abilities.ts";
import { handleCodeActions } from "./codeActions.ts";
import { createContestedFields } from "./contestedFields.ts";
import { createEditorResultPublisher } from "./display.ts";
import {
  listWorkspaceRoots,
  readSettings,
  requestSettings,
  shareSettingsAcrossFolders,
  toFilePath,
} from "./editorSettings.ts";
import { handleExplanations } from "./explain.ts";
import {
  getStore,
  handleRequest,
  type LspHandlerContext,
  notifyClient,
  requestFailed,
  toAbortSignal,
} from "./feature.ts";
import { listWatchedFiles, readFileEvents } from "./fileEvents.ts";
import { toCodeAction } from "./fixActions.ts";
import { answerHover } from "./hoverResponse.ts";
import { createConnectionLog } from "./log.ts";
import { migrateFiles } from "./migration.ts";
import { handleNavigation } from "./navigation.ts";
import { registerFieldOwnerHandlers } from "./owners.ts";
import { handlePreviews } from "./preview.ts";
import { toBeforeAfterPreview, toDryRunPlanResponse, toDryRunResponse, toRulesFileEdits } from "./protocol.ts";
import { handleReviews } from "./review.ts";
import { handleUnitViews } from "./units.ts";

const skippedStatus: StatusBarState = {
  icon: "information",
  text: "not checked: this file took too long",
  tooltip: "Checking this file took more than 10 seconds. It is skipped until you edit it.",
};

export function registerHandlers(
  connection: Connection,
  client: ClientAbilities,
  sessionPromise: Promise<Session>,
  initialFolders: readonly WorkspaceFolder[],
): void {
  let folders = initialFolders;
  let trusted = client.options.trusted === true;
  const documents = new Map<string, TextDocument>();
  const contestedFields = createContestedFields({
    enqueue: (work) => enqueue(work),
    getVersion: (uri) => documents.get(uri)?.version,
    onChange: (uri) => enqueue((session) => refreshResults(session, [uri])),
  });
  const display = createEditorResultPublisher(connection, client, documents, contestedFields);
  const log = createConnectionLog(connection);

  /** Runs a request, returning `fallback` if it is cancelled or fails. */
  async function runWithFallback<T>(
    token: CancellationToken | undefined,
    fallback: T,
    work: (session: Session) => Promise<T>,
  ): Promise<T> {
    try {
      const session = await sessionPromise;
      return token?.isCancellationRequested ? fallback : await work(session);
    } catch (error) {
      log("error", formatStackWithoutMessage(error));
      return fallback;
    }
  }

  const enqueue: LspHandlerContext["enqueue"] = (work) =>
    void runWithFallback(undefined, undefined, async (session) => work(session));
  const publishResults = (uris: readonly string[]): void => {
    for (const uri of uris) enqueue((session) => display.show(session, uri));
  };

  /** Documents for which the client shows live data: a live object, owners or a preview. */
  const liveViewUris = new Set<string>();
  /** Logs that the editor rejected a refresh request, and so will not fetch the new results. */
  const logRefreshFailure = (error: unknown): void =>
    log("warn", `The editor may show what is out of date. ${formatStackWithoutMessage(error)}`);
  function refreshResults(session: Session, uris: readonly string[]): void {
    if (client.pullsDiagnostics) {
      enqueue(async () => {
        if (await display.areDiagnosticsOutdated(session, uris))
          connection.languages.diagnostics.refresh().catch(logRefreshFailure);
      });
    }
    if (client.supportsCodeLensRefresh) {
      enqueue(async () => {
        if (await display.areLensesOutdated(session, uris))
          connection.sendRequest(CodeLensRefreshRequest.type).catch(logRefreshFailure);
      });
    }
    const changedLiveViewUris = uris.filter((uri) => liveViewUris.has(uri));
    if (changedLiveViewUris.length > 0)
      notifyClient(context, liveObjectsStaleNotification, { uris: changedLiveViewUris });
    publishResults(uris);
  }
  enqueue((session) => session.onRefresh((uris) => refreshResults(session, uris)));

  const subscribeToLiveChanges = (uri: string): void => void (documents.has(uri) && liveViewUris.add(uri));
  const context: LspHandlerContext = {
    connection,
    clientAbilities: client,
    contestedFields,
    documents,
    answer: runWithFallback,
    enqueue,
    subscribeToLiveChanges,
  };
  handleCodeActions(context);
  handleNavigation(context, () => listWorkspaceRoots(folders));
  registerFieldOwnerHandlers(context);
  handlePreviews(context);
  handleReviews(context, () => listWorkspaceRoots(folders));
  handleUnitViews(context);
  handleExplanations(context);

  // Document synchronization.
  const skippedUris = new Set(client.options.leftAlone);
  connection.onDidOpenTextDocument(({ textDocument: { uri, languageId, version, text } }) => {
    const document = TextDocument.create(uri, languageId, version, text);
    documents.set(uri, document);
    if (skippedUris.has(uri)) return notifyClient(context, statusNotification, { uri, status: skippedStatus });
    enqueue((session) => session.open({ uri, path: toFilePath(uri), text, version }));
    publishResults([uri]);
  });
  connection.onDidChangeTextDocument(({ textDocument: { uri, version }, contentChanges }) => {
    const document = documents.get(uri);
    if (document === undefined) return;
    const text = TextDocument.update(document, contentChanges, version).getText();
    enqueue((session) =>
      skippedUris.delete(uri)
        ? session.open({ uri, path: toFilePath(uri), text, version })
        : session.change(uri, text, version),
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
    runWithFallback<Hover | null>(token, null, (session) => answerHover(context, session, { uri, position }, trusted)),
  );
  connection.languages.diagnostics.on(({ textDocument: { uri }, previousResultId }, token) =>
    runWithFallback<DocumentDiagnosticReport>(
      token,
      { kind: DocumentDiagnosticReportKind.Full, items: [] },
      (session) => display.getDiagnosticReport(session, uri, previousResultId),
    ),
  );
  connection.onCodeLens(({ textDocument: { uri } }, token) =>
    runWithFallback<CodeLens[]>(token, [], (session) => display.getCodeLenses(session, uri)),
  );

  // Custom requests and notifications from our extension.
  connection.onRequest(livenessRequest, () => inspectorUrl() !== undefined);
  const getOffset = ({ uri, position }: DocumentPositionParams): number => documents.get(uri)?.offsetAt(position) ?? 0;
  handleRequest(context, dryRunPlanRequest, requestFailed, async (session, params) =>
    toDryRunPlanResponse(await session.verifyPlanAt(params.uri, getOffset(params))),
  );
  handleRequest(
    context,
    dryRunRequest,
    { summary: requestFailed.problem, details: [], severity: "warning" },
    async (session, params) => toDryRunResponse(await session.verifyAt(params.uri, getOffset(params), params.agreed)),
  );
  handleRequest(context, liveObjectRequest, requestFailed, (session, params) => {
    subscribeToLiveChanges(params.uri);
    return session.getLiveObject(params.uri, "id" in params ? params.id : getOffset(params), params.manager);
  });
  handleRequest(context, migrationRequest, requestFailed, (session, params) =>
    session.migrationAt(params.uri, getOffset(params)),
  );
  handleRequest(context, migrateFilesRequest, requestFailed, (session, params, token) =>
    migrateFiles(session, params, toAbortSignal(token), log),
  );
  handleRequest(context, helmReleasesRequest, [], async (session, { uri }) => session.listHelmReleases?.(uri) ?? []);
  handleRequest(context, readReleaseRequest, requestFailed.problem, async (session, params) => {
    return (await session.readReleaseAt(params.uri, getOffset(params))) ?? null;
  });
  handleRequest(context, explainWriteRequest, requestFailed, async (session, params) =>
    toBeforeAfterPreview(await session.explainWriteAt(params.uri, getOffset(params), params)),
  );
  handleRequest(
    context,
    statusMenuRequest,
    null,
    async (session, params) => (await session.menuAt(params.uri, getOffset(params))) ?? null,
  );
  connection.onRequest(projectConfigEditsRequest, toRulesFileEdits);
  handleRequest(
    context,
    pastedCommandRequest,
    requestFailed,
    async (session, { uri, text }) => (await session.readPastedCommand?.(uri, text)) ?? requestFailed,
  );
  handleRequest(context, targetClusterRequest, requestFailed, (session, { uri }) => session.getTarget(uri));
  handleRequest(context, applyFixRequest, requestFailed.problem, async (session, { uri, position, title }) => {
    const fixOutdatedMessage = "The text or the live object has changed, so this fix is no longer offered";
    const offset = getOffset({ uri, position });
    const fix = (await session.fixesAt(uri, { start: offset, end: offset })).find(
      (offeredFix) => offeredFix.title === title || offeredFix.link === title,
    );
    const document = documents.get(uri);
    if (fix === undefined || document === undefined) return fixOutdatedMessage;
    const { edit = {} } = toCodeAction(document, fix, [], client);
    const { applied, failureReason } = await connection.workspace.applyEdit({ label: title, edit });
    if (!applied) return failureReason ?? fixOutdatedMessage;
    // This fix also needs a shell command, which a hover link cannot copy to the clipboard. Tell the user where to get
    // it.
    return fix.copies === undefined
      ? null
      : "Before you apply, run the command that the remaining finding's first quick fix copies";
  });
  const handleNotification = <Params>(
    type: NotificationType<Params>,
    handler: (session: Session, params: Params) => void,
  ): void => void connection.onNotification(type, (params: Params) => enqueue((session) => handler(session, params)));
  handleNotification(approvedClustersNotification, (session, { identities }) => session.connect(identities));
  handleNotification(chosenContextsNotification, (session, { contexts }) => session.setContextOverrides(contexts));
  handleNotification(refreshNotification, (session) => session.refresh());
  handleNotification(workspaceTrustedNotification, (session) => {
    trusted = true;
    session.markWorkspaceTrusted();
  });
  handleNotification(visibleDocumentsNotification, (session, { uris }) => session.setVisible(uris));
  handleNotification(windowFocusNotification, (session, { isFocused }) => session.setFocused(isFocused));

  // Workspace and configuration changes.
  connection.onDidChangeWatchedFiles(async ({ changes }) => {
    const { files, mayHaveDeletedFolder, newFolders } = readFileEvents(changes);
    if (files.length > 0)
      enqueue((session) => {
        session.filesChanged(mayHaveDeletedFolder ? undefined : files);
        // If a folder may have been deleted, `filesChanged` was called without paths above. Check Workspace still needs
        // the changed paths, so pass them directly.
        if (mayHaveDeletedFolder) getStore(session).check.onDiskChange(files);
      });
    const newFiles = await listWatchedFiles(newFolders, listWorkspaceRoots(folders));
    if (newFiles.length > 0) enqueue((session) => session.filesChanged(newFiles));
  });
  const pullSettings = async () =>
    client.supportsConfiguration ? requestSettings(connection, folders, log) : undefined;
  connection.onDidChangeConfiguration(({ settings }) =>
    enqueue(async (session) => {
      const pushedSettings = (settings as { readonly fieldOwnership?: unknown } | null)?.fieldOwnership;
      // Use the settings in this notification only if the client does not support `workspace/configuration`. The
      // notification does not tell which values come from the workspace instead of the user.
      const usesPushed = pushedSettings !== undefined && !client.supportsConfiguration;
      const next = usesPushed
        ? shareSettingsAcrossFolders(readSettings(pushedSettings), listWorkspaceRoots(folders))
        : await pullSettings();
      if (next !== undefined) session.configure(next.settings, next.folders);
    }),
  );
  connection.onNotification(DidChangeWorkspaceFoldersNotification.type, ({ event: { added, removed } }) => {
    folders = [...folders.filter(({ uri }) => !removed.some((removedFolder) => removedFolder.uri === uri)), ...added];
    enqueue(async (session) => {
      const pulledSettings = await pullSettings();
      session.setRoots(listWorkspaceRoots(folders));
      if (pulledSettings !== undefined) session.configure(pulledSettings.settings, pulledSettings.folders);
    });
  });
}
