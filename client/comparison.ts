/** Compare: one diff of a contested field's two sides, with the choices in a lens above the first difference. */

import * as vscode from "vscode";
import {
  compareFieldCommand,
  compareFieldRequest,
  type FieldComparison,
  type FieldParams,
} from "../shared/protocol/review.ts";
import type { FeatureHost } from "./feature.ts";
import { notify } from "./plainText.ts";
import { type DiffTab, type DiffView, diffScheme, findEditorTabs, parseDiffUri } from "./preview/diffView.ts";

const chooseCommand = "fieldOwnership.chooseInComparison";
const tabIdPrefix = "compare ";

interface OpenComparison extends FieldComparison {
  readonly tab: DiffTab;
}

export function registerComparison(host: FeatureHost, diffView: DiffView): void {
  const comparisonsByTab = new Map<string, OpenComparison>();
  const lensChanges = new vscode.EventEmitter<void>();

  async function compareField(params: FieldParams): Promise<void> {
    const comparison = await host.request(compareFieldRequest, params);
    if (comparison === null) return void notify("This field no longer conflicts.");
    const { title, theirs, mine } = comparison;
    const tab = {
      id: tabIdPrefix + JSON.stringify(params),
      title,
      diffs: [{ id: "", title, before: theirs, after: mine }],
    };
    for (const [id, known] of comparisonsByTab) if (findEditorTabs(known.tab).length === 0) comparisonsByTab.delete(id);
    comparisonsByTab.set(tab.id, { ...comparison, tab });
    lensChanges.fire();
    await diffView.open({ ...tab, firstLine: findFirstDifference(comparison) });
  }

  function provideCodeLenses({ uri }: vscode.TextDocument): vscode.CodeLens[] {
    const diffSide = parseDiffUri(uri);
    const comparison = diffSide && comparisonsByTab.get(diffSide.tabId);
    if (diffSide === undefined || comparison === undefined) return [];
    const line = findFirstDifference(comparison);
    const choices = comparison.choices.map((choice) => ({
      title: choice.title,
      tooltip: choice.tooltip ?? "",
      command: chooseCommand,
      arguments: [diffSide.tabId, choice],
    }));
    const toLabels = (...titles: readonly (string | undefined)[]): vscode.Command[] =>
      titles.flatMap((title) => (title === undefined ? [] : { title, command: "" }));
    const commands =
      diffSide.side === "before" ? toLabels("Theirs", comparison.outcome) : [...toLabels("Mine"), ...choices];
    return commands.map((command) => new vscode.CodeLens(new vscode.Range(line, 0, line, 0), command));
  }

  async function choose(tabId: string, { command, arguments: args = [] }: FieldComparison["choices"][number]) {
    const comparison = comparisonsByTab.get(tabId);
    if (comparison !== undefined) await vscode.window.tabGroups.close([...findEditorTabs(comparison.tab)]);
    await vscode.commands.executeCommand(command, ...args);
  }

  host.register(
    lensChanges,
    vscode.commands.registerCommand(compareFieldCommand, compareField),
    vscode.commands.registerCommand(chooseCommand, choose),
    vscode.languages.registerCodeLensProvider(
      { scheme: diffScheme },
      { provideCodeLenses, onDidChangeCodeLenses: lensChanges.event },
    ),
  );
}

/** The URI of the manifest that one side of a comparison was made from. Undefined for any other document. */
export function findComparedUri(uri: vscode.Uri): string | undefined {
  const tabId = parseDiffUri(uri)?.tabId;
  return tabId?.startsWith(tabIdPrefix) ? (JSON.parse(tabId.slice(tabIdPrefix.length)) as FieldParams).uri : undefined;
}

function findFirstDifference({ theirs, mine }: FieldComparison): number {
  const theirLines = theirs.split("\n");
  return Math.max(
    0,
    mine.split("\n").findIndex((line, index) => line !== theirLines[index]),
  );
}
