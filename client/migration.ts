/**
 * "Preview Move to Server-Side Apply": what goes when the object at the cursor, a file, a folder or the workspace is first applied server-side. The
 * answer is VS Code's diff of the live objects, then the commands for the user's own terminal. Nothing is run.
 */
import path from "node:path";
import * as vscode from "vscode";
import type { VerifyParams } from "../shared/messages.ts";
import type { Comparison } from "./comparison.ts";
import { offerNextStep } from "./liveObjects.ts";
import { askForManifest, notify, plainText } from "./plainText.ts";
import type { Server } from "./server.ts";

export interface Moves extends vscode.Disposable {
  /** Asks how much is meant. `place`: the cursor's; undefined where there is no editor. */
  preview(server: Server, place: VerifyParams | undefined): Promise<void>;
  /** Of all manifests in these files and folders. */
  previewAll(server: Server, chosen: readonly vscode.Uri[]): Promise<void>;
}

interface Scope extends vscode.QuickPickItem {
  readonly show: () => Promise<void>;
}

/** More files than one looks through; whole repositories of charts and fixtures have them. */
const maxFiles = 2_000;

export function createMigrations(comparison: Comparison): Moves {
  /** What is shown last, with the commands that do it. */
  let last: { readonly title: string; readonly showCommands: () => Promise<void> } | undefined;
  /** The button for the commands stands above that diff, since a notification is soon gone. */
  const follow = (): void => {
    const isShown = last !== undefined && vscode.window.tabGroups.activeTabGroup.activeTab?.label.startsWith(last.title) === true;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.showsMove", isShown);
  };

  const listening = vscode.Disposable.from(
    vscode.window.tabGroups.onDidChangeTabs(follow),
    vscode.window.tabGroups.onDidChangeTabGroups(follow),
    vscode.commands.registerCommand("fieldOwnership.showMoveCommands", () => last?.showCommands()),
  );

  async function previewAll(server: Server, chosen: readonly vscode.Uri[]): Promise<void> {
    const uris = (await Promise.all(chosen.map(manifestsIn))).flat();
    const [first] = uris;
    const name = chosen.map((uri) => vscode.workspace.asRelativePath(uri)).join(", ");
    if (first === undefined) return void notify(`There is no YAML or JSON file in ${name}.`);
    if (uris.length > maxFiles) return void notify(`${name} has more than ${maxFiles} YAML and JSON files: choose a folder in it.`);
    const folder = (vscode.workspace.getWorkspaceFolder(first)?.uri ?? vscode.Uri.joinPath(first, "..")).toString();
    const ask = (what: string, writesCommands: boolean) =>
      vscode.window.withProgress(
        { location: vscode.ProgressLocation.Notification, title: plainText(what), cancellable: true },
        async (_, stop) => {
          const answer = await server.migrateFiles({ uris: uris.map(String), folder, writesCommands }, stop);
          return stop.isCancellationRequested ? undefined : answer;
        },
      );
    const showCommands = async (): Promise<void> => {
      const answer = await ask("Writing the undo script", true);
      if (answer === undefined) return;
      if ("problem" in answer) void notify(`${answer.problem}.`);
      else if (answer.script !== undefined) await comparison.showScript(answer.script, "move-to-server-side-apply.sh");
    };

    const found = await ask(`Reading the live objects of ${name}`, false);
    if (found === undefined) return;
    if ("problem" in found) {
      // Connecting is about a file that is open.
      if (found.next !== undefined) await vscode.workspace.openTextDocument(first);
      return void offerNextStep(found, { uri: first.toString(), position: { line: 0, character: 0 } });
    }
    const title = plainText(`${name}: before and after ${move}`);
    last = found.hasCommands ? { title, showCommands } : undefined;
    if (found.states.length > 0) await comparison.showAll(found.states, title);
    follow();
    const button = found.hasCommands ? { button: "Show Commands" } : {};
    // The command is done, however long the notification stays.
    void notify(`${found.summary}.`, button).then((clicked) => (clicked ? showCommands() : undefined));
  }

  return {
    previewAll,
    async preview(server, place) {
      if (place === undefined) return askForManifest();
      const uri = vscode.Uri.parse(place.uri);
      const previewObject = async (): Promise<void> => comparison.show(place, await server.move(place), move);
      if (uri.scheme !== "file") return previewObject();
      const scopes: readonly Scope[] = [
        { label: "The object at the cursor", show: previewObject },
        ...scopesAround(uri).map(({ of, ...item }) => ({ ...item, show: () => previewAll(server, [of]) })),
      ];
      const chosen = await vscode.window.showQuickPick(scopes, { title: "What moves to server-side apply?", matchOnDescription: true });
      await chosen?.show();
    },
    dispose: () => listening.dispose(),
  };
}

const move = "the move to server-side apply";

/** The file itself, its folder and the workspace. */
function scopesAround(file: vscode.Uri): readonly (vscode.QuickPickItem & { readonly of: vscode.Uri })[] {
  const folder = vscode.Uri.joinPath(file, "..");
  const workspace = vscode.workspace.getWorkspaceFolder(file);
  const isTop = workspace?.uri.fsPath === folder.fsPath;
  return [
    { label: plainText(path.basename(file.fsPath)), description: "all objects of this file", of: file },
    ...(isTop
      ? []
      : [{ label: plainText(vscode.workspace.asRelativePath(folder, false)), description: "this folder and its subfolders", of: folder }]),
    ...(workspace === undefined ? [] : [{ label: plainText(workspace.name), description: "the whole workspace", of: workspace.uri }]),
  ];
}

async function manifestsIn(uri: vscode.Uri): Promise<readonly vscode.Uri[]> {
  const { type } = await vscode.workspace.fs.stat(uri);
  if ((type & vscode.FileType.Directory) === 0) return [uri];
  const found = await vscode.workspace.findFiles(new vscode.RelativePattern(uri, "**/*.{yaml,yml,json}"), undefined, maxFiles + 1);
  return found.sort((a, b) => (a.path < b.path ? -1 : 1));
}
