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
  type Hover,
  MarkupKind,
  type WorkspaceFolder,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import {
  type ApplyFixParams,
  aliveRequest,
  applyFixRequest,
  type ChosenContextsParams,
  type ComparedStates,
  type ConnectedParams,
  chosenContextsNotification,
  connectedNotification,
  type ExplainWriteParams,
  explainWriteRequest,
  helmReleasesRequest,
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
  type RuleEditsAnswer,
  type RuleEditsParams,
  readReleaseRequest,
  refreshNotification,
  ruleEditsRequest,
  type SeenHelmRelease,
  type StatusParams,
  statusNotification,
  type TargetAnswer,
  type TargetParams,
  targetRequest,
  trustedNotification,
  type VerifyAnswer,
  type VerifyParams,
  type VerifyPlanAnswer,
  type VerifySendParams,
  type VisibleParams,
  verifyPlanRequest,
  verifyRequest,
  visibleNotification,
} from "../../shared/messages.ts";
import { formatStackWithoutMessage } from "../common/safeStack.ts";
import type { Session } from "../model/session.ts";
import type { ClientAbilities } from "./abilities.ts";
import { handleCodeActions } from "./codeActions.ts";
import { createDisplay } from "./display.ts";
import { listWorkspaceRoots, readSettings, requestSettings, shareSettingsAcrossFolders, toFilePath } from "./editorSettings.ts";
import type { FeatureContext } from "./feature.ts";
import { formatHoverLinks } from "./hoverLinks.ts";
import { logTo } from "./log.ts";
import { handleOwners } from "./owners.ts";
import { toCodeAction, toComparedStates, toMenu, toProtocolRange, toRuleEdits, toVerifyAnswer, toVerifyPlanAnswer } from "./protocol.ts";
import { handleViews } from "./views.ts";

/** The message for a cancelled or failed request. */
const noAnswer = "The request was cancelled or failed";

export function handle(
  connection: Connection,
  client: ClientAbilities,
  starting: Promise<Session>,
  initialFolders: readonly WorkspaceFolder[],
): void {
  let folders = initialFolders;
  let { trusted } = client;
  const documents = new Map<string, TextDocument>();
  const display = createDisplay(connection, client, documents);
  const log = logTo(connection);

  /** Runs a request, returning `fallback` if it is cancelled or fails. */
  async function answer<T>(token: CancellationToken | undefined, fallback: T, work: (session: Session) => Promise<T>): Promise<T> {
    try {
      const session = await starting;
      return token?.isCancellationRequested ? fallback : await work(session);
    } catch (error) {
      log("error", formatStackWithoutMessage(error));
      return fallback;
    }
  }

  /** Notifications reach the session in the order in which they came. */
  const enqueue = (work: (session: Session) => void | Promise<void>): void =>
    void answer(undefined, undefined, async (session) => work(session));
  const show = (uris: readonly string[]): void => {
    for (const uri of uris) enqueue((session) => display.show(session, uri));
  };

  /** Documents for which the client shows live data: a live object, owners or a preview. */
  const followed = new Set<string>();
  /** The editor rejected a refresh request, so it won't fetch the new results. */
  const logRefreshFailure = (error: unknown): void =>
    log("warn", `The editor may show what is out of date. ${formatStackWithoutMessage(error)}`);
  enqueue((session) => {
    session.onRefresh((uris) => {
      if (client.pullsDiagnostics) {
        enqueue(async () => {
          if (await display.isOutdated(session, uris)) connection.languages.diagnostics.refresh().catch(logRefreshFailure);
        });
      }
      if (client.refreshesLenses) {
        enqueue(async () => {
          if (await display.areLensesOutdated(session, uris)) connection.sendRequest(CodeLensRefreshRequest.type).catch(logRefreshFailure);
        });
      }
      const read = uris.filter((uri) => followed.has(uri));
      if (read.length > 0) {
        void connection.sendNotification(liveObjectsNotification, { uris: read } satisfies LiveObjectsParams).catch(logRefreshFailure);
      }
      show(uris);
    });
  });

  const follow = (uri: string): void => void (documents.has(uri) && followed.add(uri));
  const features: FeatureContext = { connection, client, documents, answer, follow };
  handleCodeActions(features);
  handleOwners(features);
  const views = handleViews(features);

  // Document synchronization.
  const skippedUris = new Set(client.leftAlone);
  connection.onDidOpenTextDocument(({ textDocument: { uri, languageId, version, text } }) => {
    const document = TextDocument.create(uri, languageId, version, text);
    documents.set(uri, document);
    if (skippedUris.has(uri)) {
      const params: StatusParams = {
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
    show([uri]);
  });
  connection.onDidChangeTextDocument(({ textDocument: { uri, version }, contentChanges }) => {
    const document = documents.get(uri);
    if (document === undefined) return;
    const text = TextDocument.update(document, contentChanges, version).getText();
    enqueue((session) =>
      skippedUris.delete(uri) ? session.open({ uri, path: toFilePath(uri), text, version }) : session.change(uri, text, version),
    );
    show([uri]);
  });
  connection.onDidSaveTextDocument(({ textDocument: { uri } }) => enqueue((session) => session.save(uri)));
  connection.onDidCloseTextDocument(({ textDocument: { uri } }) => {
    documents.delete(uri);
    followed.delete(uri);
    enqueue((session) => {
      session.close(uri);
      return display.clear(uri);
    });
  });

  // Standard LSP requests.
  connection.onHover(({ textDocument: { uri }, position }, token) =>
    answer<Hover | null>(token, null, async (session) => {
      const requested = documents.get(uri);
      const found = requested && (await session.hoverAt(uri, requested.offsetAt(position)));
      const document = documents.get(uri);
      if (found === undefined || document === undefined) return null;
      const links = trusted
        ? formatHoverLinks(found, { uri, position: document.positionAt(found.linksAt) }, client.supportsCopy)
        : undefined;
      const value = [found.markdown, links ?? ""].filter((part) => part !== "").join("  \n");
      if (value === "") return null;
      const contents = { kind: MarkupKind.Markdown, value };
      return found.range === undefined ? { contents } : { contents, range: toProtocolRange(document, found.range) };
    }),
  );
  connection.languages.diagnostics.on(({ textDocument: { uri }, previousResultId }, token) =>
    answer<DocumentDiagnosticReport>(token, { kind: DocumentDiagnosticReportKind.Full, items: [] }, (session) =>
      display.report(session, uri, previousResultId),
    ),
  );
  connection.onCodeLens(({ textDocument: { uri } }, token) => answer<CodeLens[]>(token, [], (session) => display.lenses(session, uri)));

  // Custom requests and notifications from our extension.
  connection.onRequest(aliveRequest, () => inspectorUrl() !== undefined);
  const getOffset = ({ uri, position }: VerifyParams): number => documents.get(uri)?.offsetAt(position) ?? 0;
  connection.onRequest<VerifyPlanAnswer, void>(verifyPlanRequest, (params: VerifyParams, token: CancellationToken) =>
    answer<VerifyPlanAnswer>(token, { problem: noAnswer }, async (session) => {
      const offset = getOffset(params);
      const plan = await session.verifyPlanAt(params.uri, offset);
      const object = (await session.getObjects(params.uri)).findLast(({ range }) => range.start <= offset);
      return toVerifyPlanAnswer(plan, documents.get(params.uri)?.positionAt(object?.range.start ?? offset) ?? params.position);
    }),
  );
  connection.onRequest<VerifyAnswer, void>(verifyRequest, (params: VerifySendParams, token: CancellationToken) =>
    answer<VerifyAnswer>(token, { summary: noAnswer, details: [], severity: "warning" }, async (session) =>
      toVerifyAnswer(await session.verifyAt(params.uri, getOffset(params), params.agreed)),
    ),
  );
  connection.onRequest<LiveObjectAnswer, void>(liveObjectRequest, (params: LiveObjectParams, token: CancellationToken) =>
    answer<LiveObjectAnswer>(token, { problem: noAnswer }, (session) => {
      follow(params.uri);
      return session.getLiveObject(params.uri, "id" in params ? params.id : getOffset(params), params.manager);
    }),
  );
  connection.onRequest<ComparedStates, void>(migrationRequest, (params: VerifyParams, token: CancellationToken) =>
    answer<ComparedStates>(token, { problem: noAnswer }, (session) => session.migrationAt(params.uri, getOffset(params))),
  );
  connection.onRequest<MigrateFilesAnswer, void>(migrateFilesRequest, (params: MigrateFilesParams, token: CancellationToken) =>
    answer<MigrateFilesAnswer>(token, { problem: noAnswer }, async (session) =>
      (await import("./migration.ts")).migrateFiles(session, params, { token, log }),
    ),
  );
  connection.onRequest<readonly SeenHelmRelease[], void>(
    helmReleasesRequest,
    ({ uri }: { readonly uri: string }, token: CancellationToken) =>
      answer<readonly SeenHelmRelease[]>(token, [], async (session) =>
        (await session.listHelmReleases(uri)).map(({ chart, ...release }) => ({ ...release, ...(chart !== undefined && { chart }) })),
      ),
  );
  connection.onRequest<string | null, void>(readReleaseRequest, (params: VerifyParams, token: CancellationToken) =>
    answer<string | null>(token, noAnswer, async (session) => (await session.readReleaseAt(params.uri, getOffset(params))) ?? null),
  );
  connection.onRequest<ComparedStates, void>(explainWriteRequest, (params: ExplainWriteParams, token: CancellationToken) =>
    answer<ComparedStates>(token, { problem: noAnswer }, async (session) =>
      toComparedStates(await session.explainWriteAt(params.uri, getOffset(params), params)),
    ),
  );
  connection.onRequest<Menu | null, void>(menuRequest, (params: VerifyParams, token: CancellationToken) =>
    answer<Menu | null>(token, null, async (session) => {
      const menu = await session.menuAt(params.uri, getOffset(params));
      const document = documents.get(params.uri);
      return menu === undefined || document === undefined ? null : toMenu(document, menu);
    }),
  );
  connection.onRequest<RuleEditsAnswer, void>(ruleEditsRequest, (params: RuleEditsParams) => toRuleEdits(params));
  connection.onRequest<TargetAnswer, void>(targetRequest, ({ uri }: TargetParams, token: CancellationToken) =>
    answer<TargetAnswer>(token, { problem: noAnswer }, (session) => session.getTarget(uri)),
  );
  connection.onRequest<string | null, void>(applyFixRequest, ({ uri, position, title }: ApplyFixParams, token: CancellationToken) =>
    answer<string | null>(token, noAnswer, async (session) => {
      const gone = "The text or the live object has changed, so this fix is no longer offered";
      const offset = getOffset({ uri, position });
      const fix = (await session.fixesAt(uri, { start: offset, end: offset })).find((offered) => offered.title === title);
      const document = documents.get(uri);
      if (fix === undefined || document === undefined) return gone;
      const { edit = {} } = toCodeAction(document, fix, [], client.versionedEdits);
      const { applied, failureReason } = await connection.workspace.applyEdit({ label: title, edit });
      return applied ? null : (failureReason ?? gone);
    }),
  );
  connection.onNotification(connectedNotification, ({ identities }: ConnectedParams) => enqueue((session) => session.connect(identities)));
  connection.onNotification(chosenContextsNotification, ({ contexts }: ChosenContextsParams) =>
    enqueue((session) => session.chooseContexts(contexts)),
  );
  connection.onNotification(refreshNotification, () => enqueue((session) => session.refresh()));
  connection.onNotification(trustedNotification, () => {
    trusted = true;
    enqueue((session) => session.trust());
  });
  connection.onNotification(visibleNotification, ({ uris }: VisibleParams) => enqueue((session) => session.setVisible(uris)));

  // Workspace and configuration changes.
  connection.onDidChangeWatchedFiles(({ changes }) =>
    enqueue((session) => {
      const files = changes.flatMap((change) => toFilePath(change.uri) ?? []);
      session.filesChanged(files);
      return views.filesChanged(files);
    }),
  );
  connection.onDidChangeConfiguration(({ settings }) =>
    enqueue(async (session) => {
      const sent = (settings as { readonly fieldOwnership?: unknown } | null)?.fieldOwnership;
      const fetched = client.configuration ? await requestSettings(connection, folders, log) : undefined;
      if (fetched !== undefined) session.configure(fetched.settings, fetched.folders);
      // Use pushed settings only if the client can't be queried, since they don't reveal which values the workspace chose.
      else if (sent !== undefined && !client.configuration) {
        const { settings: own, folders: each } = shareSettingsAcrossFolders(readSettings(sent), listWorkspaceRoots(folders));
        session.configure(own, each);
      }
    }),
  );
  connection.onNotification(DidChangeWorkspaceFoldersNotification.type, ({ event: { added, removed } }) => {
    folders = [...folders.filter(({ uri }) => !removed.some((gone) => gone.uri === uri)), ...added];
    enqueue(async (session) => {
      const fetched = client.configuration ? await requestSettings(connection, folders, log) : undefined;
      session.setRoots(listWorkspaceRoots(folders));
      if (fetched !== undefined) session.configure(fetched.settings, fetched.folders);
    });
  });
}
