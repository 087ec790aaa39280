/** What an editor feature gets from the extension. The language server starts lazily, so features are registered before it exists. */
import type * as vscode from "vscode";
import type { RequestType } from "../shared/messages.ts";
import type { WorkspaceCheckProgress } from "../shared/protocol/units.ts";

export interface FeatureHost {
  isServerStarted(): boolean;
  /** Sends a request to the language server, starting the server first if needed. */
  request<Params, Result>(type: RequestType<Params, Result>, params: Params, token?: vscode.CancellationToken): Promise<Result>;
  /** Fires when the language server has started, and when its results change without a document edit. */
  readonly onDidChangeServerResults: vscode.Event<void>;
  readonly onCheckProgress: vscode.Event<WorkspaceCheckProgress>;
  /** Logs a failure of background work. */
  logError(error: unknown): void;
}
