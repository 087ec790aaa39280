/** A quick pick whose rows are actions. */
import * as vscode from "vscode";

export interface Row extends vscode.QuickPickItem {
  readonly run?: () => unknown;
}

export function heading(label: string): Row {
  return { label, kind: vscode.QuickPickItemKind.Separator };
}

/** Shows a quick pick and runs the selected row's action. */
export async function pick(title: string, rows: readonly Row[], active?: Row): Promise<void> {
  const list = vscode.window.createQuickPick<Row>();
  list.title = title;
  list.items = rows;
  list.matchOnDescription = true;
  if (active !== undefined) list.activeItems = [active];
  const chosen = await new Promise<Row | undefined>((resolve) => {
    // Enter does nothing where no row matches what was typed.
    list.onDidAccept(() => list.selectedItems[0] && resolve(list.selectedItems[0]));
    list.onDidHide(() => resolve(undefined));
    list.show();
  });
  list.dispose();
  await chosen?.run?.();
}
