/**
 * The "Check Workspace" command: asks the language server to plan every apply unit, with progress and a cancel button.
 */
import * as vscode from "vscode";
import { checkWorkspaceRequest } from "../../shared/protocol/units.ts";
import type { FeatureHost } from "../feature.ts";

const maxFiles = 20_000;

/** The URIs of all files that may be part of a unit. */
export async function findWorkspaceFiles(token: vscode.CancellationToken): Promise<readonly string[]> {
  const files = await vscode.workspace.findFiles(
    "**/{*.yaml,*.yml,*.json,*.gotmpl,*.jsonnet,Kustomization}",
    "**/{node_modules,vendor,.git,.vscode}/**",
    maxFiles,
    token,
  );
  return files.map(String).sort();
}

/** Checks the workspace and returns a summary text. `onPlanned` is called as units are planned. */
export async function checkWorkspace(host: FeatureHost, onPlanned: () => void): Promise<string> {
  const options = {
    location: vscode.ProgressLocation.Notification,
    title: "Checking the workspace",
    cancellable: true,
  };
  return vscode.window.withProgress(options, async (progress, token) => {
    let reportedPercent = 0;
    const subscription = host.checkProgress.event(({ done, total }) => {
      const increment = Math.max(0, (100 * done) / total - reportedPercent);
      reportedPercent += increment;
      progress.report({ increment, message: `${done} of ${total}` });
      onPlanned();
    });
    try {
      const files = await findWorkspaceFiles(token);
      if (token.isCancellationRequested) return "cancelled";
      const summary = await host.request(checkWorkspaceRequest, { uris: files }, token);
      return files.length < maxFiles ? summary : `${summary}. Only the first ${maxFiles} files were read`;
    } finally {
      subscription.dispose();
    }
  });
}
