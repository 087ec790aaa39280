/**
 * "Preview Migration to Server-Side Apply": shows what the first server-side apply removes for an object, file, folder
 * or workspace. It opens a diff and offers commands for the user's terminal. Nothing is run.
 */

import path from "node:path";
import * as vscode from "vscode";
import {
  type DocumentPositionParams,
  migrateFilesRequest,
  migrationRequest,
  previewMigrationCommand,
} from "../shared/messages.ts";
import { type FeatureHost, runAtObject } from "./feature.ts";
import { offerNextStep } from "./liveObjects.ts";
import { escapeUiText, notify, promptToOpenManifest } from "./plainText.ts";
import { type DiffView, showBeforeAndAfter } from "./preview/diffView.ts";
import { pickAndRun, type QuickPickRow } from "./quickPick.ts";
import { createReadOnlyTextProvider } from "./readOnlyTexts.ts";

/** A cap on previewed files. Repositories of charts and fixtures can hold far more than a user would review. */
const maxFiles = 2_000;

const scriptUri = vscode.Uri.from({ scheme: "field-ownership-script", path: "/move-to-server-side-apply.sh" });

export function registerMigrationPreviews(host: FeatureHost, diffView: DiffView): void {
  const scriptProvider = createReadOnlyTextProvider(host, scriptUri.scheme);
  /** The most recent preview and its migration commands. */
  let lastPreview: { readonly title: string; readonly showCommands: () => Promise<void> } | undefined;
  /**
   * Sets the context key that shows the migration commands button in the diff's title bar. The notification has one
   * too, but disappears quickly.
   */
  const updateContextKey = (): void => {
    const isPreviewActive =
      lastPreview !== undefined &&
      vscode.window.tabGroups.activeTabGroup.activeTab?.label.startsWith(lastPreview.title) === true;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.showsMove", isPreviewActive);
  };

  /** Previews all manifests in these files and folders. */
  async function previewAll(selectedUris: readonly vscode.Uri[]): Promise<void> {
    if (!host.isServerStarted()) return void promptToOpenManifest();
    const uris = (await Promise.all(selectedUris.map(findManifests))).flat();
    const [firstUri] = uris;
    const selectionLabel = selectedUris.map((uri) => vscode.workspace.asRelativePath(uri)).join(", ");
    if (firstUri === undefined) return void notify(`There is no YAML or JSON file in ${selectionLabel}.`);
    if (uris.length > maxFiles)
      return void notify(`${selectionLabel} has more than ${maxFiles} YAML and JSON files: choose a folder in it.`);
    const folder = (
      vscode.workspace.getWorkspaceFolder(firstUri)?.uri ?? vscode.Uri.joinPath(firstUri, "..")
    ).toString();
    const requestMigration = (progressTitle: string, writesCommands: boolean) =>
      vscode.window.withProgress(
        { location: vscode.ProgressLocation.Notification, title: escapeUiText(progressTitle), cancellable: true },
        async (_, token) => {
          const answer = await host.request(
            migrateFilesRequest,
            { uris: uris.map(String), folder, writesCommands },
            token,
          );
          return token.isCancellationRequested ? undefined : answer;
        },
      );
    const showCommands = async (): Promise<void> => {
      const answer = await requestMigration("Writing the undo script", true);
      if (answer === undefined) return;
      if ("problem" in answer) return void notify(`${answer.problem}.`);
      if (answer.script === undefined) return;
      scriptProvider.setText(scriptUri, answer.script);
      await vscode.window.showTextDocument(scriptUri, { preview: false });
    };

    const preview = await requestMigration(`Reading the live objects of ${selectionLabel}`, false);
    if (preview === undefined) return;
    if ("problem" in preview) {
      // The next step that is offered may be the connect command, which needs an open file. So open the first manifest.
      if (preview.next !== undefined) await vscode.workspace.openTextDocument(firstUri);
      return void offerNextStep(preview, { uri: firstUri.toString(), position: { line: 0, character: 0 } });
    }
    const title = escapeUiText(`${selectionLabel}: before and after ${operationName}`);
    lastPreview = preview.hasCommands ? { title, showCommands } : undefined;
    const diffs = preview.states.map((states, index) => ({
      ...states,
      id: String(index),
      title: `${states.file}/${states.title}`,
    }));
    if (diffs.length > 0) await diffView.open({ id: title, title, diffs });
    updateContextKey();
    const notifyOptions = preview.hasCommands ? { button: "Show Commands" } : {};
    // Don't await the notification, or the command would run until it is dismissed.
    void notify(`${preview.summary}.`, notifyOptions).then((wasClicked) => (wasClicked ? showCommands() : undefined));
  }

  /** Asks for the scope and previews it. */
  async function chooseScope(location: DocumentPositionParams): Promise<void> {
    const file = vscode.Uri.parse(location.uri);
    const previewObject = async (): Promise<void> =>
      showBeforeAndAfter(diffView, location, await host.request(migrationRequest, location), operationName);
    if (file.scheme !== "file") return previewObject();
    const folder = vscode.Uri.joinPath(file, "..");
    const workspace = vscode.workspace.getWorkspaceFolder(file);
    const createRow = (label: string, description: string, scope: vscode.Uri): QuickPickRow => ({
      label: escapeUiText(label),
      description,
      run: () => previewAll([scope]),
    });
    const isWorkspaceRoot = workspace?.uri.fsPath === folder.fsPath;
    const rows: QuickPickRow[] = [
      { label: "The object at the cursor", run: previewObject },
      createRow(path.basename(file.fsPath), "all objects of this file", file),
    ];
    if (!isWorkspaceRoot)
      rows.push(createRow(vscode.workspace.asRelativePath(folder, false), "this folder and its subfolders", folder));
    if (workspace !== undefined) rows.push(createRow(workspace.name, "the whole workspace", workspace.uri));
    await pickAndRun("What do you want to migrate to server-side apply?", rows);
  }

  host.register(
    vscode.window.tabGroups.onDidChangeTabs(updateContextKey),
    vscode.window.tabGroups.onDidChangeTabGroups(updateContextKey),
    vscode.commands.registerCommand("fieldOwnership.showMoveCommands", () => lastPreview?.showCommands()),
    // The Explorer passes the clicked item and its selection.
    vscode.commands.registerCommand(
      previewMigrationCommand,
      (origin?: DocumentPositionParams | vscode.Uri, selected: vscode.Uri[] = []) =>
        origin instanceof vscode.Uri
          ? previewAll(selected.length > 0 ? selected : [origin])
          : runAtObject(host, origin, chooseScope),
    ),
  );
}

const operationName = "the migration to server-side apply";

async function findManifests(uri: vscode.Uri): Promise<readonly vscode.Uri[]> {
  const { type } = await vscode.workspace.fs.stat(uri);
  if ((type & vscode.FileType.Directory) === 0) return [uri];
  const files = await vscode.workspace.findFiles(
    new vscode.RelativePattern(uri, "**/*.{yaml,yml,json}"),
    undefined,
    maxFiles + 1,
  );
  return files.sort((a, b) => (a.path < b.path ? -1 : 1));
}
