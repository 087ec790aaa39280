/** A quick pick whose rows are actions. */
import * as vscode from "vscode";

export interface QuickPickRow extends vscode.QuickPickItem {
  readonly run?: () => unknown;
}

export function createSeparator(label: string): QuickPickRow {
  return { label, kind: vscode.QuickPickItemKind.Separator };
}

/** Shows a quick pick and runs the selected row's action. */
export async function pickAndRun(
  title: string,
  rows: readonly QuickPickRow[],
  activeRow?: QuickPickRow,
): Promise<void> {
  const quickPick = vscode.window.createQuickPick<QuickPickRow>();
  quickPick.title = title;
  quickPick.items = rows;
  quickPick.matchOnDescription = true;
  if (activeRow !== undefined) quickPick.activeItems = [activeRow];
  const pickedRow = await new Promise<QuickPickRow | undefined>((resolve) => {
    // Ignore Enter when no row matches the typed filter.
    quickPick.onDidAccept(() => quickPick.selectedItems[0] && resolve(quickPick.selectedItems[0]));
    quickPick.onDidHide(() => resolve(undefined));
    quickPick.show();
  });
  quickPick.dispose();
  await pickedRow?.run?.();
}

export async function pickYamlFile(options: vscode.OpenDialogOptions): Promise<vscode.Uri | undefined> {
  return (
    await vscode.window.showOpenDialog({ ...options, filters: { "YAML and JSON": ["yaml", "yml", "json"] } })
  )?.[0];
}

/** A row that runs a command. */
export function createCommandRow(label: string, command: string, description = "", ...args: unknown[]): QuickPickRow {
  return { label, description, run: () => vscode.commands.executeCommand(command, ...args) };
}
