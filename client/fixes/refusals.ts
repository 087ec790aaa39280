/**
 * Shows why a field cannot be removed. The server sends that as a disabled quick fix, and VS Code's light bulb leaves
 * those out. So it becomes a row that does nothing, under a title that promises nothing.
 */

import * as vscode from "vscode";
import type { RefusedFixData } from "../../shared/protocol/review.ts";

type Action = vscode.CodeAction | vscode.Command;

export function revealRefusal(action: Action): Action {
  const { refusal } = (action as { readonly data?: Partial<RefusedFixData> }).data ?? {};
  return refusal === undefined ? action : new vscode.CodeAction(refusal, vscode.CodeActionKind.QuickFix);
}
