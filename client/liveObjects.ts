/** "Open Live Object": shows the live object with its field owners in a read-only document that updates with the cluster. */
import * as vscode from "vscode";
import { connectCommand, type LiveObjectAnswer, type LiveObjectParams, type NoLiveObject, type VerifyParams } from "../shared/messages.ts";
import type { PlannedLiveObjectParams } from "../shared/protocol/units.ts";
import { notify } from "./plainText.ts";
import { readOnlyTexts } from "./readOnlyTexts.ts";

export const openByNameCommand = "fieldOwnership.openLiveObjectByName";

const scheme = "field-ownership";
const language = "kubernetes-live-object";

export interface LiveObjects extends vscode.Disposable {
  /** Refreshes the open live-object documents of these manifests. */
  refresh(manifests: readonly vscode.Uri[]): Promise<void>;
  /** Opens the live object for a manifest position and reveals that field. `place` is undefined if there is no editor. */
  open(place: VerifyParams | undefined): Promise<void>;
  /** The same for an object of the Field Ownership view, whose files may be closed. */
  openPlanned(params: PlannedLiveObjectParams): Promise<void>;
  /** Reads the object of a live document again, or one manager's manifest of it. Undefined for other documents. */
  read(document: vscode.Uri, manager?: string): ReturnType<LiveObjectRequester>;
}

/** Requests a live object from the language server, if it is running. */
type LiveObjectRequester = (params: LiveObjectParams | PlannedLiveObjectParams) => Promise<LiveObjectAnswer> | undefined;

export function showLiveObjects(ask: LiveObjectRequester): LiveObjects {
  const texts = readOnlyTexts(scheme);
  const shownOf = (manifest: vscode.Uri): readonly vscode.Uri[] =>
    vscode.workspace.textDocuments.map(({ uri }) => uri).filter((uri) => findManifestOfLiveObject(uri)?.toString() === manifest.toString());

  async function refresh(manifests: readonly vscode.Uri[]): Promise<void> {
    for (const shown of manifests.flatMap(shownOf)) {
      const found = await ask(JSON.parse(shown.query) as Parameters<LiveObjectRequester>[0]);
      if (found !== undefined) texts.put(shown, "problem" in found ? `# ${found.problem}\n` : found.text);
    }
  }
  // The server follows the live objects of open manifests only.
  const reopening = vscode.workspace.onDidCloseTextDocument(({ uri }) => {
    if (uri.scheme !== "file" || shownOf(uri).length === 0) return;
    vscode.workspace.openTextDocument(uri).then(
      () => refresh([uri]),
      () => undefined, // The file is gone: what is shown stays.
    );
  });

  /** `params` ask for the same object again. */
  async function show(found: Exclude<LiveObjectAnswer, NoLiveObject>, params: Parameters<LiveObjectRequester>[0]): Promise<void> {
    const uri = vscode.Uri.from({ scheme, path: `/${found.title} (live)`, query: JSON.stringify(params) });
    texts.put(uri, found.text);
    const document = await vscode.languages.setTextDocumentLanguage(await vscode.workspace.openTextDocument(uri), language);
    const editor = await vscode.window.showTextDocument(document);
    await vscode.commands.executeCommand("editor.fold", { selectionLines: found.folded });
    // Scroll as little as possible, since the header explains the annotations.
    editor.selection = new vscode.Selection(found.line, 0, found.line, 0);
    editor.revealRange(editor.selection, vscode.TextEditorRevealType.Default);
  }

  return {
    refresh,
    read: (document, manager) =>
      findManifestOfLiveObject(document) &&
      ask({ ...(JSON.parse(document.query) as Parameters<LiveObjectRequester>[0]), ...(manager !== undefined && { manager }) }),
    async open(place) {
      const found = place && (await ask(place));
      if (place === undefined || found === undefined) return vscode.commands.executeCommand(openByNameCommand);
      if ("problem" in found) return offerNextStep(found, place);
      const params: LiveObjectParams = { uri: place.uri, id: found.id };
      await show(found, params);
    },
    async openPlanned({ path = [], ...target }) {
      const found = await ask({ ...target, path });
      if (found !== undefined) await ("problem" in found ? notify(`${found.problem}.`) : show(found, target));
    },
    dispose: () => vscode.Disposable.from(texts, reopening).dispose(),
  };
}

/** Shows why there is no live object, with a button for the next step. */
export async function offerNextStep({ problem, next }: NoLiveObject, place: VerifyParams): Promise<void> {
  const step = next && nextSteps[next];
  const clicked = await notify(`${problem}.`, step && { button: step.button });
  if (clicked && step) await vscode.commands.executeCommand(step.command, step.argument ?? place);
}

const nextSteps = {
  connect: { button: "Connect to Cluster", command: connectCommand, argument: undefined },
  chooseCluster: { button: "Choose Cluster", command: "workbench.action.openSettings", argument: "fieldOwnership.cluster" },
} as const;

/** The manifest whose live object a document shows; undefined for all other documents. */
export function findManifestOfLiveObject(document: vscode.Uri): vscode.Uri | undefined {
  return document.scheme === scheme ? vscode.Uri.parse((JSON.parse(document.query) as LiveObjectParams).uri) : undefined;
}
