/** Open Live Object by kind and name, and Extract Manager's Fields from any live object. */
import * as vscode from "vscode";
import { connectCommand } from "../../shared/messages.ts";
import { namedObjectRequest } from "../../shared/protocol/explain.ts";
import type { FeatureHost } from "../feature.ts";
import { type LiveObjects, openByNameCommand } from "../liveObjects.ts";
import { escapeUiText, notify } from "../plainText.ts";

const referencePattern = /^([\w.-]+)[/ ]([^\s/]+)(?: (?:-n|--namespace)[ =]([\w-]+))?$/;

export function registerNamedObjects(host: FeatureHost, liveObjects: LiveObjects): vscode.Disposable {
  async function openByName(): Promise<void> {
    const reference = await vscode.window.showInputBox({
      title: "Open Live Object",
      prompt: "Kind and name, as for kubectl get",
      placeHolder: "deployment/web -n shop",
      validateInput: (text) => (referencePattern.test(text.trim()) ? undefined : "Enter TYPE/NAME, optionally followed by -n NAMESPACE"),
    });
    const [match, type = "", name = "", namespace] = referencePattern.exec(reference?.trim() ?? "") ?? [];
    if (match === undefined) return;
    const uri = vscode.Uri.from({ scheme: "field-ownership-object", path: `/${type}/${namespace ?? "-"}/${name}` }).toString();
    const location = { uri, position: { line: 0, character: 0 } };
    const read = () => host.request(namedObjectRequest, { uri, type, name, namespace });
    let answer = await read();
    if ("problem" in answer && answer.next === "connect") {
      await vscode.commands.executeCommand(connectCommand, location);
      answer = await read();
    }
    if ("problem" in answer) void notify(`${answer.problem}.`);
    else await liveObjects.open(location);
  }

  async function extract(): Promise<void> {
    const uri = vscode.window.activeTextEditor?.document.uri;
    const live = uri && (await liveObjects.read(uri));
    if (uri === undefined || live === undefined) return void notify('Run "Open Live Object" first.');
    if ("problem" in live) return void notify(`${live.problem}.`);
    const rows = (live.managers ?? []).map((manager) => ({ label: escapeUiText(manager), manager }));
    if (rows.length === 0) return void notify("There are no fields to extract here.");
    const picked = await vscode.window.showQuickPick(rows, { title: "Extract the fields of which manager?" });
    const manifest = picked && (await liveObjects.read(uri, picked.manager));
    if (manifest === undefined) return;
    if ("problem" in manifest) return void notify(`${manifest.problem}.`);
    await vscode.window.showTextDocument(await vscode.workspace.openTextDocument({ language: "yaml", content: manifest.text }));
  }

  return vscode.Disposable.from(
    vscode.commands.registerCommand(openByNameCommand, openByName),
    vscode.commands.registerCommand("fieldOwnership.extractFields", extract),
  );
}
