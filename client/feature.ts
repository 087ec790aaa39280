/** What an editor feature gets from the extension. The language server starts lazily, so features are registered before it exists. */
import type * as vscode from "vscode";
import type { RequestType } from "../shared/protocol/request.ts";
import type { CheckProgress } from "../shared/protocol/units.ts";

export interface FeatureHost {
  isStarted(): boolean;
  /** Starts the language server if it is not running. */
  request<Params, Result>(type: RequestType<Params, Result>, params: Params, token?: vscode.CancellationToken): Promise<Result>;
  /** Fires when the server has started, and when its answers change without an edit. */
  readonly onDidChangeAnswers: vscode.Event<void>;
  readonly onCheckProgress: vscode.Event<CheckProgress>;
  /** Logs a failure of background work. */
  logError(error: unknown): void;
}
