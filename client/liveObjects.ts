/**
 * "Open Live Object": shows the live object with its field owners in a read-only document that updates with the
 * cluster.
 */

import * as vscode from "vscode";
import {
  connectCommand,
  type DocumentPositionParams,
  type LiveObjectParams,
  type LiveObjectResponse,
  type LiveObjectUnavailable,
  liveObjectRequest,
  showStatusMenuCommand,
} from "../shared/messages.ts";
import { type TreeNodeLiveObjectParams, treeNodeLiveObjectRequest } from "../shared/protocol/units.ts";
import type { FeatureHost } from "./feature.ts";
import { notify } from "./plainText.ts";
import { createReadOnlyTextProvider } from "./readOnlyTexts.ts";

export const openByNameCommand = "fieldOwnership.openLiveObjectByName";

const scheme = "field-ownership";
const liveObjectLanguageId = "kubernetes-live-object";

export interface LiveObjectViewer {
  /** Refreshes the open live-object documents of these manifests. */
  refresh(manifests: readonly vscode.Uri[]): Promise<void>;
  /**
   * Opens the live object for a manifest position and reveals that field. `location` is undefined if there is no
   * editor.
   */
  open(location: DocumentPositionParams | undefined): Promise<void>;
  /** Like `open`, for an object of the Changes view, whose files may be closed. */
  openFromPlan(params: TreeNodeLiveObjectParams): Promise<void>;
  /**
   * Re-reads the live object that a live-object document shows. With `manager`, returns only that manager's fields as a
   * manifest. Undefined for other documents.
   */
  read(document: vscode.Uri, manager?: string): Promise<LiveObjectResponse> | undefined;
}

/** Identifies a live object. The URI of its document holds this, so that it can be refreshed. */
type LiveObjectQuery = LiveObjectParams | TreeNodeLiveObjectParams;

export function createLiveObjectViewer(host: FeatureHost): LiveObjectViewer {
  const contentProvider = createReadOnlyTextProvider(host, scheme);
  function requestLiveObject(query: LiveObjectQuery): Promise<LiveObjectResponse> | undefined {
    if (!host.isServerStarted()) return undefined;
    return "id" in query || "position" in query
      ? host.request(liveObjectRequest, query)
      : host.request(treeNodeLiveObjectRequest, query);
  }
  const read: LiveObjectViewer["read"] = (document, manager) =>
    findManifestOfLiveObject(document) && requestLiveObject({ ...JSON.parse(document.query), manager });
  const listOpenDocuments = (manifest: vscode.Uri): readonly vscode.Uri[] =>
    vscode.workspace.textDocuments
      .map(({ uri }) => uri)
      .filter((uri) => findManifestOfLiveObject(uri)?.toString() === manifest.toString());

  async function refresh(manifests: readonly vscode.Uri[]): Promise<void> {
    for (const documentUri of manifests.flatMap(listOpenDocuments)) {
      const answer = await read(documentUri);
      if (answer !== undefined)
        contentProvider.setText(documentUri, "problem" in answer ? `# ${answer.problem}\n` : answer.text);
    }
  }
  // The language server tracks live objects only for open manifests, so reopen a closed manifest whose live object is
  // still shown.
  const closeListener = vscode.workspace.onDidCloseTextDocument(({ uri }) => {
    if (uri.scheme !== "file" || listOpenDocuments(uri).length === 0) return;
    vscode.workspace.openTextDocument(uri).then(
      () => refresh([uri]),
      () => undefined, // The file is gone: what is shown stays.
    );
  });
  host.register(closeListener);

  async function showDocument(
    answer: Exclude<LiveObjectResponse, LiveObjectUnavailable>,
    query: LiveObjectQuery,
  ): Promise<void> {
    const uri = vscode.Uri.from({ scheme, path: `/${answer.title} (live)`, query: JSON.stringify(query) });
    contentProvider.setText(uri, answer.text);
    const document = await vscode.languages.setTextDocumentLanguage(
      await vscode.workspace.openTextDocument(uri),
      liveObjectLanguageId,
    );
    const editor = await vscode.window.showTextDocument(document);
    await vscode.commands.executeCommand("editor.fold", { selectionLines: answer.folded });
    // Scroll as little as possible, since the header explains the annotations.
    editor.selection = new vscode.Selection(answer.line, 0, answer.line, 0);
    editor.revealRange(editor.selection, vscode.TextEditorRevealType.Default);
  }

  return {
    refresh,
    read,
    async open(location) {
      const answer = location && (await requestLiveObject(location));
      if (location === undefined || answer === undefined) return vscode.commands.executeCommand(openByNameCommand);
      if ("problem" in answer) return offerNextStep(answer, location);
      await showDocument(answer, { uri: location.uri, id: answer.id });
    },
    async openFromPlan({ path = [], ...target }) {
      const answer = await requestLiveObject({ ...target, path });
      if (answer !== undefined)
        await ("problem" in answer ? notify(`${answer.problem}.`) : showDocument(answer, target));
    },
  };
}

/** Shows why there is no live object, with a button for the next step. */
export async function offerNextStep(
  { problem, next }: LiveObjectUnavailable,
  location: DocumentPositionParams,
): Promise<void> {
  const step = next && nextSteps[next];
  const wasClicked = await notify(`${problem}.`, step && { button: step.button });
  if (wasClicked && step) await vscode.commands.executeCommand(step.command, step.argument ?? location);
}

const nextSteps = {
  connect: { button: "Connect to Cluster", command: connectCommand, argument: undefined },
  menu: { button: "Show Options", command: showStatusMenuCommand, argument: undefined },
  chooseCluster: {
    button: "Choose Cluster",
    command: "workbench.action.openSettings",
    argument: "fieldOwnership.cluster",
  },
} as const;

/** The manifest whose live object a document shows; undefined for all other documents. */
export function findManifestOfLiveObject(document: vscode.Uri): vscode.Uri | undefined {
  return document.scheme === scheme
    ? vscode.Uri.parse((JSON.parse(document.query) as LiveObjectParams).uri)
    : undefined;
}
