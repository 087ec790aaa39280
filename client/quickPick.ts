/** A quick pick whose rows are actions. */
import * as vscode from "vscode";

export interface QuickPickRow extends vscode.QuickPickItem {
  readonly run?: () => unknown;
}

export function createSeparator(label: string): QuickPickRow {
  return { label, kind: vscode.QuickPickItemKind.Separator };
}

/** Shows a quick pick and runs the selected row's action. */
export async function pick(title: string, rows: readonly QuickPickRow[], active?: QuickPickRow): Promise<void> {
  const list = vscode.window.createQuickPick<QuickPickRow>();
  list.title = title;
  list.items = rows;
  list.matchOnDescription = true;
  if (active !== undefined) list.activeItems = [active];
  const chosen = await new Promise<QuickPickRow | undefined>((resolve) => {
    // Enter does nothing where no row matches what was typed.
    list.onDidAccept(() => list.selectedItems[0] && resolve(list.selectedItems[0]));
    list.onDidHide(() => resolve(undefined));
    list.show();
  });
  list.dispose();
  await chosen?.run?.();
}
