/**
 * Runs the language server on a connection. `initialize` is answered at once, and messages that arrive before the
 * session is open are queued in order.
 */

import {
  type Connection,
  type InitializeResult,
  TextDocumentSyncKind,
  type WorkspaceFolder,
} from "vscode-languageserver";
import { fetchHostNotAllowedNotification, releaseConsentNotification } from "../../../shared/messages.ts";
import type { SessionOptions } from "../../applyPlan/types/public.ts";
import type { Cluster, Log, SignInHost } from "../../io/cluster/ports.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import type { Session } from "../session/model.ts";
import { openSession } from "../session/openSession.ts";
import { type ClientAbilities, readClientAbilities } from "./abilities.ts";
import {
  listWorkspaceRoots,
  readSettings,
  requestSettings,
  shareSettingsAcrossFolders,
  type WindowAndFolderSettings,
} from "./editorSettings.ts";
import { watchFiles } from "./fileEvents.ts";
import { registerHandlers } from "./handlers.ts";
import { createConnectionLog } from "./log.ts";
import { codeActionKinds } from "./protocol.ts";
import { createEditorSignIn } from "./signIn.ts";

export interface ServerDependencies {
  readonly loadCluster: (log: Log, signInHost: SignInHost) => Promise<Cluster>;
  readonly now: () => number;
  /** Overridden only in tests. */
  readonly timing?: Pick<SessionOptions, "debounceMs" | "objectsPerFile">;
}

const settingsTimeoutMs = 2_000;

export function runLanguageServer(connection: Connection, ports: ServerDependencies): void {
  const log = createConnectionLog(connection);
  connection.onInitialize((params): InitializeResult => {
    const client = readClientAbilities(params);
    const whenInitialized = new Promise<void>((resolve) => {
      connection.onInitialized(() => {
        if (client.watchesFiles) watchFiles(connection, log);
        resolve();
      });
    });
    const sessionPromise = startSession(connection, client, params.workspaceFolders ?? [], ports, whenInitialized);
    registerHandlers(connection, client, sessionPromise, params.workspaceFolders ?? []);
    connection.onShutdown(async () => (await sessionPromise).dispose());
    return {
      serverInfo: { name: "kubernetes-field-ownership" },
      capabilities: {
        textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: { includeText: false } },
        hoverProvider: true,
        definitionProvider: true,
        referencesProvider: true,
        // Code lenses need the VS Code extension's commands. The extension draws owner notes itself, so only other
        // editors get inlay hints.
        ...(client.isOwnExtension ? { codeLensProvider: {} } : { inlayHintProvider: true }),
        codeActionProvider: { codeActionKinds: [...codeActionKinds] },
        workspace: { workspaceFolders: { supported: true, changeNotifications: true } },
        ...(client.pullsDiagnostics
          ? { diagnosticProvider: { interFileDependencies: false, workspaceDiagnostics: false } }
          : {}),
      },
    };
  });
}

/** Opens the session once the editor has sent its settings. */
async function startSession(
  connection: Connection,
  client: ClientAbilities,
  workspaceFolders: readonly WorkspaceFolder[],
  ports: ServerDependencies,
  whenInitialized: Promise<void>,
): Promise<Session> {
  const log = createConnectionLog(connection);
  const settingsPromise = whenInitialized.then(() =>
    client.supportsConfiguration ? requestInitialSettings(connection, workspaceFolders, log) : undefined,
  );
  const { trusted = false, connected, contexts, settings: initialSettings } = client.options;
  // Load folder settings before any cluster request, since a folder may target a different cluster than the window.
  const roots = listWorkspaceRoots(workspaceFolders);
  const { settings, folders } =
    (await settingsPromise) ?? shareSettingsAcrossFolders(readSettings(initialSettings), roots);
  const logFailure = (error: unknown): void => log("warn", formatStackWithoutMessage(error));
  const signInHost = createEditorSignIn(connection, client.isOwnExtension, () => session.refresh());
  const session = openSession({
    disk: {
      roots,
      liveGlobs: settings["live.files"],
      onUnread: (file, code) => log("info", `${file} cannot be read (${code})`),
    },
    settings,
    folders,
    trusted,
    ...(connected && { connected }),
    ...(contexts && { contexts }),
    cluster: () =>
      ports.loadCluster(log, signInHost).catch((error: unknown) => {
        log("error", `No cluster can be asked. ${formatStackWithoutMessage(error)}`);
        throw error;
      }),
    log,
    now: ports.now,
    keepsFresh: true,
    readsReleases: true,
    followsChanges: true,
    onHostNeeded(host) {
      if (client.isOwnExtension)
        connection.sendNotification(fetchHostNotAllowedNotification, { host }).catch(logFailure);
    },
    onReleaseConsentNeeded(identity) {
      connection.sendNotification(releaseConsentNotification, { identity }).catch(logFailure);
    },
    ...ports.timing,
  });
  return session;
}

/** Requests the settings with a timeout, after which those sent at initialization are used. */
function requestInitialSettings(
  connection: Connection,
  workspaceFolders: readonly WorkspaceFolder[],
  log: Log,
): Promise<WindowAndFolderSettings | undefined> {
  const settingsPromise = requestSettings(connection, workspaceFolders, log);
  const timeout = new Promise<undefined>((resolve) => {
    const onTimeout = (): void => {
      log(
        "warn",
        `The editor did not send its settings within ${settingsTimeoutMs / 1000} s: the initial ones are used`,
      );
      resolve(undefined);
    };
    const timer = setTimeout(onTimeout, settingsTimeoutMs).unref();
    void settingsPromise.finally(() => clearTimeout(timer));
  });
  return Promise.race([settingsPromise, timeout]);
}
