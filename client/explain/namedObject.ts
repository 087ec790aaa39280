/** Two commands: "Open Live Object" by kind and name, and "Extract Manager's Fields" from an open live object. */
import * as vscode from "vscode";
import { connectCommand } from "../../shared/messages.ts";
import { liveObjectByNameRequest } from "../../shared/protocol/explain.ts";
import type { FeatureHost } from "../feature.ts";
import { type LiveObjectViewer, openByNameCommand } from "../liveObjects.ts";
import { escapeUiText, notify } from "../plainText.ts";

const objectReferencePattern = /^([\w.-]+)[/ ]([^\s/]+)(?: (?:-n|--namespace)[ =]([\w-]+))?$/;

export function registerLiveObjectCommands(host: FeatureHost, liveObjects: LiveObjectViewer): void {
  async function openLiveObjectByName(): Promise<void> {
    const reference = await vscode.window.showInputBox({
      title: "Open Live Object",
      prompt: "Kind and name, as for kubectl get",
      placeHolder: "deployment/web -n shop",
      validateInput: (text) =>
        objectReferencePattern.test(text.trim()) ? undefined : "Enter TYPE/NAME, optionally followed by -n NAMESPACE",
    });
    const [match, type = "", name = "", namespace] = objectReferencePattern.exec(reference?.trim() ?? "") ?? [];
    if (match === undefined) return;
    const uri = vscode.Uri.from({
      scheme: "field-ownership-object",
      path: `/${type}/${namespace ?? "-"}/${name}`,
    }).toString();
    const location = { uri, position: { line: 0, character: 0 } };
    const requestObject = () => host.request(liveObjectByNameRequest, { uri, type, name, namespace });
    let answer = await requestObject();
    if ("problem" in answer && answer.next === "connect") {
      await vscode.commands.executeCommand(connectCommand, location);
      answer = await requestObject();
    }
    if ("problem" in answer) void notify(`${answer.problem}.`);
    else await liveObjects.open(location);
  }

  async function extractManagerFields(): Promise<void> {
    const uri = vscode.window.activeTextEditor?.document.uri;
    const liveAnswer = uri && (await liveObjects.read(uri));
    if (uri === undefined || liveAnswer === undefined) return void notify('Run "Open Live Object" first.');
    if ("problem" in liveAnswer) return void notify(`${liveAnswer.problem}.`);
    const rows = (liveAnswer.managers ?? []).map((manager) => ({ label: escapeUiText(manager), manager }));
    if (rows.length === 0) return void notify("There are no fields to extract here.");
    const pickedRow = await vscode.window.showQuickPick(rows, { title: "Extract the fields of which manager?" });
    const manifest = pickedRow && (await liveObjects.read(uri, pickedRow.manager));
    if (manifest === undefined) return;
    if ("problem" in manifest) return void notify(`${manifest.problem}.`);
    await vscode.window.showTextDocument(
      await vscode.workspace.openTextDocument({ language: "yaml", content: manifest.text }),
    );
  }

  host.register(
    vscode.commands.registerCommand(openByNameCommand, openLiveObjectByName),
    vscode.commands.registerCommand("fieldOwnership.extractFields", extractManagerFields),
  );
}
