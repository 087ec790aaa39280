/** "Open Live Object": shows the live object with its field owners in a read-only document that updates with the cluster. */
import * as vscode from "vscode";
import {
  connectCommand,
  type DocumentPositionParams,
  type LiveObjectParams,
  type LiveObjectResponse,
  type LiveObjectUnavailable,
} from "../shared/messages.ts";
import type { TreeNodeLiveObjectParams } from "../shared/protocol/units.ts";
import { notify } from "./plainText.ts";
import { createReadOnlyTextProvider } from "./readOnlyTexts.ts";

export const openByNameCommand = "fieldOwnership.openLiveObjectByName";

const scheme = "field-ownership";
const liveObjectLanguageId = "kubernetes-live-object";

export interface LiveObjectViewer extends vscode.Disposable {
  /** Refreshes the open live-object documents of these manifests. */
  refresh(manifests: readonly vscode.Uri[]): Promise<void>;
  /** Opens the live object for a manifest position and reveals that field. `location` is undefined if there is no editor. */
  open(location: DocumentPositionParams | undefined): Promise<void>;
  /** Like `open`, for an object of the Field Ownership view, whose files may be closed. */
  openFromPlan(params: TreeNodeLiveObjectParams): Promise<void>;
  /**
   * Re-reads the live object that a live-object document shows. With `manager`, returns only that manager's fields as a manifest. Undefined
   * for other documents.
   */
  read(document: vscode.Uri, manager?: string): ReturnType<LiveObjectRequester>;
}

/** Requests a live object from the language server, if it is running. */
type LiveObjectRequester = (params: LiveObjectParams | TreeNodeLiveObjectParams) => Promise<LiveObjectResponse> | undefined;

export function createLiveObjectViewer(requestLiveObject: LiveObjectRequester): LiveObjectViewer {
  const contentProvider = createReadOnlyTextProvider(scheme);
  const listOpenDocuments = (manifest: vscode.Uri): readonly vscode.Uri[] =>
    vscode.workspace.textDocuments.map(({ uri }) => uri).filter((uri) => findManifestOfLiveObject(uri)?.toString() === manifest.toString());

  async function refresh(manifests: readonly vscode.Uri[]): Promise<void> {
    for (const documentUri of manifests.flatMap(listOpenDocuments)) {
      const answer = await requestLiveObject(JSON.parse(documentUri.query) as Parameters<LiveObjectRequester>[0]);
      if (answer !== undefined) contentProvider.setText(documentUri, "problem" in answer ? `# ${answer.problem}\n` : answer.text);
    }
  }
  // The language server tracks live objects only for open manifests, so reopen a closed manifest whose live object is still shown.
  const closeListener = vscode.workspace.onDidCloseTextDocument(({ uri }) => {
    if (uri.scheme !== "file" || listOpenDocuments(uri).length === 0) return;
    vscode.workspace.openTextDocument(uri).then(
      () => refresh([uri]),
      () => undefined, // The file is gone: what is shown stays.
    );
  });

  /** Opens the read-only document for a live object. `params` are stored in its URI, so that it can be refreshed. */
  async function showDocument(
    answer: Exclude<LiveObjectResponse, LiveObjectUnavailable>,
    params: Parameters<LiveObjectRequester>[0],
  ): Promise<void> {
    const uri = vscode.Uri.from({ scheme, path: `/${answer.title} (live)`, query: JSON.stringify(params) });
    contentProvider.setText(uri, answer.text);
    const document = await vscode.languages.setTextDocumentLanguage(await vscode.workspace.openTextDocument(uri), liveObjectLanguageId);
    const editor = await vscode.window.showTextDocument(document);
    await vscode.commands.executeCommand("editor.fold", { selectionLines: answer.folded });
    // Scroll as little as possible, since the header explains the annotations.
    editor.selection = new vscode.Selection(answer.line, 0, answer.line, 0);
    editor.revealRange(editor.selection, vscode.TextEditorRevealType.Default);
  }

  return {
    refresh,
    read: (document, manager) =>
      findManifestOfLiveObject(document) &&
      requestLiveObject({
        ...(JSON.parse(document.query) as Parameters<LiveObjectRequester>[0]),
        ...(manager !== undefined && { manager }),
      }),
    async open(location) {
      const answer = location && (await requestLiveObject(location));
      if (location === undefined || answer === undefined) return vscode.commands.executeCommand(openByNameCommand);
      if ("problem" in answer) return offerNextStep(answer, location);
      const params: LiveObjectParams = { uri: location.uri, id: answer.id };
      await showDocument(answer, params);
    },
    async openFromPlan({ path = [], ...target }) {
      const answer = await requestLiveObject({ ...target, path });
      if (answer !== undefined) await ("problem" in answer ? notify(`${answer.problem}.`) : showDocument(answer, target));
    },
    dispose: () => vscode.Disposable.from(contentProvider, closeListener).dispose(),
  };
}

/** Shows why there is no live object, with a button for the next step. */
export async function offerNextStep({ problem, next }: LiveObjectUnavailable, location: DocumentPositionParams): Promise<void> {
  const step = next && nextSteps[next];
  const wasClicked = await notify(`${problem}.`, step && { button: step.button });
  if (wasClicked && step) await vscode.commands.executeCommand(step.command, step.argument ?? location);
}

const nextSteps = {
  connect: { button: "Connect to Cluster", command: connectCommand, argument: undefined },
  chooseCluster: { button: "Choose Cluster", command: "workbench.action.openSettings", argument: "fieldOwnership.cluster" },
} as const;

/** The manifest whose live object a document shows; undefined for all other documents. */
export function findManifestOfLiveObject(document: vscode.Uri): vscode.Uri | undefined {
  return document.scheme === scheme ? vscode.Uri.parse((JSON.parse(document.query) as LiveObjectParams).uri) : undefined;
}
