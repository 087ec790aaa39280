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

export interface CheckSummary {
  readonly counts: string;
  /** Follows the counts if files were left out, and is empty otherwise. */
  readonly remark: string;
}

/** `onPlanned` is called as units are planned. Undefined if the check was cancelled before it started. */
export async function checkWorkspace(host: FeatureHost, onPlanned: () => void): Promise<CheckSummary | undefined> {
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
      if (token.isCancellationRequested) return undefined;
      const counts = await host.request(checkWorkspaceRequest, { uris: files }, token);
      return { counts, remark: files.length < maxFiles ? "" : `. Only the first ${maxFiles} files were read` };
    } finally {
      subscription.dispose();
    }
  });
}
