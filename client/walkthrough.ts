/** Ticks the walkthrough's steps. Each waits for a context key, since a command may have run without doing its job. */
import * as vscode from "vscode";

export function completeWalkthroughStep(step: "sample" | "why" | "owners" | "connect"): void {
  void vscode.commands.executeCommand("setContext", `fieldOwnership.walkthrough.${step}`, true);
}
