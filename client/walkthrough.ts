/**
 * Marks a walkthrough step as done. Steps complete on a context key and not on a command, which may fail or be
 * cancelled.
 */
import * as vscode from "vscode";

export function completeWalkthroughStep(step: "sample" | "why" | "owners" | "connect"): void {
  void vscode.commands.executeCommand("setContext", `fieldOwnership.walkthrough.${step}`, true);
}
