/** Puts the findings of whole units into the Problems panel. The language client shows only those of files that have a tab. */
import * as vscode from "vscode";
import type { UnitProblem } from "../../shared/protocol/units.ts";
import { toRange } from "../documents.ts";

const severities = { error: "Error", warning: "Warning", information: "Information", hint: "Hint" } as const;

export function showProblems(collection: vscode.DiagnosticCollection, problems: readonly UnitProblem[]): void {
  // One call replaces everything, so the panel does not flicker: an entry without diagnostics clears its file.
  const entries: [vscode.Uri, vscode.Diagnostic[] | undefined][] = [...collection].map(([uri]) => [uri, undefined]);
  for (const { uri, range, message, severity, code, page } of problems) {
    const diagnostic = new vscode.Diagnostic(toRange(range), message, vscode.DiagnosticSeverity[severities[severity]]);
    diagnostic.source = "field-ownership";
    diagnostic.code = page === undefined ? code : { value: code, target: vscode.Uri.parse(page) };
    entries.push([vscode.Uri.parse(uri), [diagnostic]]);
  }
  collection.set(entries);
}
