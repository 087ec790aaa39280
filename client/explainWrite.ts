/**
 * "Explain a Write": predicts what a request from a controller or command would do to the live object at the cursor,
 * and shows a diff with field owners. Nothing is sent.
 */

import * as vscode from "vscode";
import { type DocumentPositionParams, type ExplainWriteParams, explainWriteRequest } from "../shared/messages.ts";
import type { FeatureHost } from "./feature.ts";
import { type DiffView, showBeforeAndAfter } from "./preview/diffView.ts";
import { pickYamlFile } from "./quickPick.ts";

/** A kind of write offered in the quick pick. */
interface WriteKindItem extends vscode.QuickPickItem, Pick<ExplainWriteParams, "how"> {
  readonly subresource?: string;
  readonly force?: boolean;
  /** The field manager that typically makes this write. */
  readonly manager: string;
  /** Prompts for the request body and returns undefined on cancel. If absent, the manifest's object is the body. */
  readonly promptForBody?: () => Promise<string | undefined>;
}

const writeKinds: readonly WriteKindItem[] = [
  {
    label: "Replace it with this object",
    description: "PUT, as most controllers do",
    how: "replace",
    manager: "my-controller",
  },
  { label: "Apply this object", description: "server-side", how: "apply", manager: "my-controller" },
  {
    label: "Apply this object by force",
    description: "as Flux and operators do",
    how: "apply",
    force: true,
    manager: "my-controller",
  },
  {
    label: "Merge patch from a file…",
    description: "",
    how: "merge",
    manager: "kubectl-patch",
    promptForBody: askForPatchFileText,
  },
  {
    label: "Strategic merge patch from a file…",
    description: "as kubectl patch and kubectl edit do",
    how: "strategic",
    manager: "kubectl-patch",
    promptForBody: askForPatchFileText,
  },
  {
    label: "JSON patch from a file…",
    description: "",
    how: "json",
    manager: "kubectl-patch",
    promptForBody: askForPatchFileText,
  },
  {
    label: "Status from a file…",
    description: "a merge patch",
    how: "merge",
    subresource: "status",
    manager: "my-controller",
    promptForBody: askForPatchFileText,
  },
  {
    label: "Scale to a number of replicas…",
    description: "as an HPA does",
    how: "merge",
    subresource: "scale",
    manager: "my-autoscaler",
    promptForBody: askForReplicasPatch,
  },
];

export async function showWriteExplanation(
  host: FeatureHost,
  location: DocumentPositionParams,
  diffView: DiffView,
): Promise<void> {
  const writeKind = await vscode.window.showQuickPick(writeKinds, {
    title: "What is written to the live object?",
    matchOnDescription: true,
  });
  const requestBody = await writeKind?.promptForBody?.();
  if (writeKind === undefined || (writeKind.promptForBody !== undefined && requestBody === undefined)) return;
  const manager = await vscode.window.showInputBox({
    title: "Who writes it? The name of the field manager",
    value: writeKind.manager,
  });
  if (manager === undefined) return;
  const { how, subresource = "", force = false } = writeKind;
  const params = {
    ...location,
    how,
    subresource,
    force,
    manager,
    ...(requestBody !== undefined && { text: requestBody }),
  };
  await showBeforeAndAfter(diffView, location, await host.request(explainWriteRequest, params), "the write");
}

async function askForPatchFileText(): Promise<string | undefined> {
  const file = await pickYamlFile({ title: "Choose the patch file" });
  return file && (await vscode.workspace.openTextDocument(file)).getText();
}

async function askForReplicasPatch(): Promise<string | undefined> {
  const validateInput = (text: string): string | undefined =>
    /^\d{1,9}$/.test(text) ? undefined : "A number of replicas";
  const replicas = await vscode.window.showInputBox({ title: "How many replicas?", validateInput });
  return replicas && `{"spec": {"replicas": ${replicas}}}`;
}
