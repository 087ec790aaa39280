/**
 * "Preview Migration to Server-Side Apply": shows what the first server-side apply removes for an object, file, folder or workspace.
 * It opens a diff and offers commands for the user's terminal. Nothing is run.
 */
import path from "node:path";
import * as vscode from "vscode";
import { type DocumentPositionParams, migrateFilesRequest, migrationRequest } from "../shared/messages.ts";
import type { BeforeAfterView } from "./comparison.ts";
import { offerNextStep } from "./liveObjects.ts";
import { escapeUiText, notify, promptToOpenManifest } from "./plainText.ts";
import type { LanguageServerProxy } from "./server.ts";

export interface MigrationPreviews extends vscode.Disposable {
  /** Asks for the scope and previews it. `location` is the cursor position, if there is an editor. */
  preview(server: LanguageServerProxy, location: DocumentPositionParams | undefined): Promise<void>;
  /** Previews all manifests in these files and folders. */
  previewAll(server: LanguageServerProxy, selectedUris: readonly vscode.Uri[]): Promise<void>;
}

interface MigrationScopeItem extends vscode.QuickPickItem {
  readonly show: () => Promise<void>;
}

/** A cap on previewed files. Repositories of charts and fixtures can hold far more than a user would review. */
const maxFiles = 2_000;

export function createMigrationPreviews(comparison: BeforeAfterView): MigrationPreviews {
  /** The most recent preview and its migration commands. */
  let lastPreview: { readonly title: string; readonly showCommands: () => Promise<void> } | undefined;
  /**
   * Sets the context key that shows the migration commands button in the diff's title bar. The notification has one too, but disappears
   * quickly.
   */
  const updateContextKey = (): void => {
    const isPreviewActive =
      lastPreview !== undefined && vscode.window.tabGroups.activeTabGroup.activeTab?.label.startsWith(lastPreview.title) === true;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.showsMove", isPreviewActive);
  };

  const subscriptions = vscode.Disposable.from(
    vscode.window.tabGroups.onDidChangeTabs(updateContextKey),
    vscode.window.tabGroups.onDidChangeTabGroups(updateContextKey),
    vscode.commands.registerCommand("fieldOwnership.showMoveCommands", () => lastPreview?.showCommands()),
  );

  async function previewAll(server: LanguageServerProxy, selectedUris: readonly vscode.Uri[]): Promise<void> {
    const uris = (await Promise.all(selectedUris.map(findManifests))).flat();
    const [firstUri] = uris;
    const selectionLabel = selectedUris.map((uri) => vscode.workspace.asRelativePath(uri)).join(", ");
    if (firstUri === undefined) return void notify(`There is no YAML or JSON file in ${selectionLabel}.`);
    if (uris.length > maxFiles)
      return void notify(`${selectionLabel} has more than ${maxFiles} YAML and JSON files: choose a folder in it.`);
    const folder = (vscode.workspace.getWorkspaceFolder(firstUri)?.uri ?? vscode.Uri.joinPath(firstUri, "..")).toString();
    const requestMigration = (progressTitle: string, writesCommands: boolean) =>
      vscode.window.withProgress(
        { location: vscode.ProgressLocation.Notification, title: escapeUiText(progressTitle), cancellable: true },
        async (_, token) => {
          const answer = await server.request(migrateFilesRequest, { uris: uris.map(String), folder, writesCommands }, token);
          return token.isCancellationRequested ? undefined : answer;
        },
      );
    const showCommands = async (): Promise<void> => {
      const answer = await requestMigration("Writing the undo script", true);
      if (answer === undefined) return;
      if ("problem" in answer) void notify(`${answer.problem}.`);
      else if (answer.script !== undefined) await comparison.showScript(answer.script, "move-to-server-side-apply.sh");
    };

    const preview = await requestMigration(`Reading the live objects of ${selectionLabel}`, false);
    if (preview === undefined) return;
    if ("problem" in preview) {
      // The connect command needs an open file.
      if (preview.next !== undefined) await vscode.workspace.openTextDocument(firstUri);
      return void offerNextStep(preview, { uri: firstUri.toString(), position: { line: 0, character: 0 } });
    }
    const title = escapeUiText(`${selectionLabel}: before and after ${operationName}`);
    lastPreview = preview.hasCommands ? { title, showCommands } : undefined;
    if (preview.states.length > 0) await comparison.showAll(preview.states, title);
    updateContextKey();
    const notifyOptions = preview.hasCommands ? { button: "Show Commands" } : {};
    // Don't await the notification, or the command would run until it is dismissed.
    void notify(`${preview.summary}.`, notifyOptions).then((wasClicked) => (wasClicked ? showCommands() : undefined));
  }

  return {
    previewAll,
    async preview(server, location) {
      if (location === undefined) return promptToOpenManifest();
      const uri = vscode.Uri.parse(location.uri);
      const previewObject = async (): Promise<void> =>
        comparison.show(location, await server.request(migrationRequest, location), operationName);
      if (uri.scheme !== "file") return previewObject();
      const scopes: readonly MigrationScopeItem[] = [
        { label: "The object at the cursor", show: previewObject },
        ...listMigrationScopes(uri).map(({ scopeUri, ...item }) => ({ ...item, show: () => previewAll(server, [scopeUri]) })),
      ];
      const pickedScope = await vscode.window.showQuickPick(scopes, {
        title: "What do you want to migrate to server-side apply?",
        matchOnDescription: true,
      });
      await pickedScope?.show();
    },
    dispose: () => subscriptions.dispose(),
  };
}

const operationName = "the migration to server-side apply";

/** Lists the selectable scopes: the file, its folder and the workspace. */
function listMigrationScopes(file: vscode.Uri): readonly (vscode.QuickPickItem & { readonly scopeUri: vscode.Uri })[] {
  const folder = vscode.Uri.joinPath(file, "..");
  const workspace = vscode.workspace.getWorkspaceFolder(file);
  const isWorkspaceRoot = workspace?.uri.fsPath === folder.fsPath;
  return [
    { label: escapeUiText(path.basename(file.fsPath)), description: "all objects of this file", scopeUri: file },
    ...(isWorkspaceRoot
      ? []
      : [
          {
            label: escapeUiText(vscode.workspace.asRelativePath(folder, false)),
            description: "this folder and its subfolders",
            scopeUri: folder,
          },
        ]),
    ...(workspace === undefined
      ? []
      : [{ label: escapeUiText(workspace.name), description: "the whole workspace", scopeUri: workspace.uri }]),
  ];
}

async function findManifests(uri: vscode.Uri): Promise<readonly vscode.Uri[]> {
  const { type } = await vscode.workspace.fs.stat(uri);
  if ((type & vscode.FileType.Directory) === 0) return [uri];
  const files = await vscode.workspace.findFiles(new vscode.RelativePattern(uri, "**/*.{yaml,yml,json}"), undefined, maxFiles + 1);
  return files.sort((a, b) => (a.path < b.path ? -1 : 1));
}
