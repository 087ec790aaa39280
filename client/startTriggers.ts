/** Starts the language server once there is something to check: an open deployment file, or a changed one. */
import * as vscode from "vscode";
import { hasChangedDeploymentFiles } from "./changes/repositories.ts";
import { holdsManifest, isManifestDocument, isSyncedWithServer, mayBeHelmValues } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { isKustomizationPath } from "./fileNames.ts";

interface Starter {
  isStarting(): boolean;
  start(): void;
}

/** The delay before running Git after a file event, so that a checkout's many events cause one run. */
const gitDelayMs = 1_000;

export function registerStartTriggers(host: FeatureHost, starter: Starter): void {
  registerDocumentTriggers(host, starter);
  // Register the Git triggers after activation, so that activation neither runs nor watches Git. Skip them if an open
  // file is already starting the server.
  const timer = setTimeout(() => starter.isStarting() || registerGitTriggers(host, starter), 0);
  host.register({ dispose: () => clearTimeout(timer) });
}

function registerDocumentTriggers(host: FeatureHost, { isStarting, start }: Starter): void {
  // A kustomization starts the server only in a trusted workspace, since planning its changes runs Git.
  const isTrustedKustomization = (document: vscode.TextDocument): boolean =>
    vscode.workspace.isTrusted && isSyncedWithServer(document) && isKustomizationPath(document.uri.path);
  const startIfManifest = (document: vscode.TextDocument): void => {
    if (!isStarting() && (isManifestDocument(document) || isTrustedKustomization(document))) start();
  };
  const onDocumentOpened = (document: vscode.TextDocument): void => {
    startIfManifest(document);
    if (!isStarting()) void mayBeHelmValues(document).then((isValuesFile) => isValuesFile && start());
  };
  /** Deleting or renaming a manifest in the explorer is a change too, although no document need be open. */
  const startIfHoldsManifest = async (uris: readonly vscode.Uri[]): Promise<void> => {
    if (!isStarting() && (await holdsManifest(uris))) start();
  };
  host.register(
    vscode.workspace.onDidOpenTextDocument(onDocumentOpened),
    vscode.workspace.onWillDeleteFiles((event) => event.waitUntil(startIfHoldsManifest(event.files))),
    vscode.workspace.onWillRenameFiles((event) =>
      event.waitUntil(startIfHoldsManifest(event.files.map(({ oldUri }) => oldUri))),
    ),
    vscode.workspace.onDidChangeTextDocument(({ document }) => startIfManifest(document)),
    vscode.workspace.onDidGrantWorkspaceTrust(() => vscode.workspace.textDocuments.forEach(startIfManifest)),
  );
  vscode.workspace.textDocuments.forEach(onDocumentOpened);
}

/** Checks Git for changed deployment files, now and after each relevant event, until the server starts. */
function registerGitTriggers(host: FeatureHost, { isStarting, start }: Starter): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let lastCheck = Promise.resolve();

  async function check(): Promise<void> {
    timer = undefined;
    if (!isStarting() && (await hasChangedDeploymentFiles())) start();
    if (isStarting()) subscriptions.dispose();
  }
  function enqueueCheck(): void {
    lastCheck = lastCheck.then(check).catch(host.logError);
  }
  function scheduleCheck(): void {
    timer ??= setTimeout(enqueueCheck, gitDelayMs);
  }
  function onFileEvent({ path }: vscode.Uri): void {
    if (!path.includes("/node_modules/")) scheduleCheck();
  }

  const files = vscode.workspace.createFileSystemWatcher("**/{*.yaml,*.yml,*.tpl,*.env,Kustomization,.git/HEAD}");
  // When a folder is deleted or renamed, VS Code reports only the folder and none of its files. So watch all deletions
  // too.
  const deletions = vscode.workspace.createFileSystemWatcher("**/*", true, true);
  const subscriptions = vscode.Disposable.from(
    files,
    deletions,
    files.onDidCreate(onFileEvent),
    files.onDidChange(onFileEvent),
    files.onDidDelete(onFileEvent),
    deletions.onDidDelete((uri) => /\.\w+$|\/\.git\//.test(uri.path) || onFileEvent(uri)),
    vscode.workspace.onDidGrantWorkspaceTrust(scheduleCheck),
    vscode.workspace.onDidChangeWorkspaceFolders(scheduleCheck),
    vscode.workspace.onDidChangeConfiguration(
      (event) => event.affectsConfiguration("fieldOwnership.changes") && scheduleCheck(),
    ),
    { dispose: () => clearTimeout(timer) },
  );
  host.register(subscriptions);
  enqueueCheck();
}
