/**
 * Shows the findings of whole apply units in the Problems panel. The language client itself shows diagnostics only for files open in a tab.
 */
import * as vscode from "vscode";
import type { ApplyUnitDiagnostic } from "../../shared/protocol/units.ts";
import { toRange } from "../documents.ts";

const vscodeSeverityNames = { error: "Error", warning: "Warning", information: "Information", hint: "Hint" } as const;

export function showProblems(collection: vscode.DiagnosticCollection, problems: readonly ApplyUnitDiagnostic[]): void {
  // One call replaces everything, so the panel does not flicker: an entry without diagnostics clears its file.
  const entries: [vscode.Uri, vscode.Diagnostic[] | undefined][] = [...collection].map(([uri]) => [uri, undefined]);
  for (const { uri, range, message, severity, code, page, related = [] } of problems) {
    const diagnostic = new vscode.Diagnostic(toRange(range), message, vscode.DiagnosticSeverity[vscodeSeverityNames[severity]]);
    diagnostic.source = "field-ownership";
    diagnostic.code = page === undefined ? code : { value: code, target: vscode.Uri.parse(page) };
    diagnostic.relatedInformation = related.map(
      (note) => new vscode.DiagnosticRelatedInformation(new vscode.Location(vscode.Uri.parse(note.uri), toRange(note.range)), note.message),
    );
    entries.push([vscode.Uri.parse(uri), [diagnostic]]);
  }
  collection.set(entries);
}
