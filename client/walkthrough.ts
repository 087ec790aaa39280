/**
 * Marks a walkthrough step as done by setting a context key. Running the step's command does not complete the step,
 * because the command may fail or be cancelled.
 */
import * as vscode from "vscode";

export function completeWalkthroughStep(step: "sample" | "why" | "owners" | "connect"): void {
  void vscode.commands.executeCommand("setContext", `fieldOwnership.walkthrough.${step}`, true);
}
