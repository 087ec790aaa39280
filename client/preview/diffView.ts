/** VS Code's diff editor for objects before and after a write. Previews, dry runs, migrations and explained writes all use it. */
import * as vscode from "vscode";
import type { ObjectDiff } from "../../shared/protocol/preview.ts";
import { escapeUiText } from "../plainText.ts";

export const diffScheme = "field-ownership-after";
/** package.json gives this language word wrap, lenses and folding of unchanged lines in diffs. */
const language = "kubernetes-apply-preview";

/** The contents of one diff editor tab. */
export interface DiffTab {
  readonly id: string;
  readonly title: string;
  readonly diffs: readonly ObjectDiff[];
}

export interface DiffView extends vscode.Disposable {
  /** Opens a diff editor, or the multi-file diff for several objects. */
  open(tab: DiffTab): Promise<void>;
  /** Replaces the texts of a tab that is open. */
  update(tab: DiffTab): void;
}

export function createDiffView(): DiffView {
  const tabs = new Map<string, DiffTab>();
  const changed = new vscode.EventEmitter<vscode.Uri>();

  function provideTextDocumentContent(uri: vscode.Uri): string {
    const diffSide = parseDiffUri(uri);
    const diff = diffSide && tabs.get(diffSide.tab)?.diffs.find(({ id }) => id === diffSide.diff);
    return diffSide && diff ? diff[diffSide.side] : "# This preview has expired. Open it again.\n";
  }

  function update(tab: DiffTab): void {
    tabs.set(tab.id, tab);
    for (const diff of tab.diffs) for (const uri of toDiffUris(tab, diff)) changed.fire(uri);
  }

  const subscriptions = vscode.Disposable.from(
    changed,
    vscode.workspace.registerTextDocumentContentProvider(diffScheme, { onDidChange: changed.event, provideTextDocumentContent }),
  );
  return {
    update,
    async open(tab) {
      for (const old of tabs.values()) if (findEditorTabs(old).length === 0) tabs.delete(old.id);
      update(tab);
      const pairs = tab.diffs.map((diff) => toDiffUris(tab, diff));
      await Promise.all(
        pairs.flat().map(async (uri) => vscode.languages.setTextDocumentLanguage(await vscode.workspace.openTextDocument(uri), language)),
      );
      // The diff must not replace the source's tab, which may be a preview tab itself.
      await vscode.commands.executeCommand("workbench.action.keepEditor");
      const title = escapeUiText(tab.title);
      // Without a selection, a long first change scrolls the verdict out of sight.
      const options = { preview: false, selection: new vscode.Range(0, 0, 0, 0) };
      if (pairs.length === 1) await vscode.commands.executeCommand("vscode.diff", ...pairs.flat(), title, options);
      else
        await vscode.commands.executeCommand(
          "vscode.changes",
          title,
          pairs.map(([before, after]) => [after, before, after]),
        );
      await vscode.commands.executeCommand("workbench.action.keepEditor");
    },
    dispose: () => subscriptions.dispose(),
  };
}

interface DiffSide {
  readonly tab: string;
  readonly diff: string;
  readonly side: "before" | "after";
}

/** Both sides have the same path, or VS Code would show a rename. */
export function toDiffUris(tab: Pick<DiffTab, "id">, diff: ObjectDiff): readonly [vscode.Uri, vscode.Uri] {
  const path = `/${escapeUiText(diff.title).replace(/^\/+/, "")}`;
  // Base64 survives the encoding and decoding that a URI goes through.
  const toUri = (side: DiffSide["side"]): vscode.Uri =>
    vscode.Uri.from({
      scheme: diffScheme,
      path,
      query: [side, ...[tab.id, diff.id].map((id) => Buffer.from(id).toString("base64url"))].join("."),
    });
  return [toUri("before"), toUri("after")];
}

export function parseDiffUri({ scheme, query }: vscode.Uri): DiffSide | undefined {
  const [side, ...ids] = query.split(".");
  if (scheme !== diffScheme || (side !== "before" && side !== "after")) return undefined;
  const [tab = "", diff = ""] = ids.map((id) => Buffer.from(id, "base64url").toString());
  return { tab, diff, side };
}

/** The stable API tells nothing about a multi-file diff but its label: the title and the number of files. */
export function findEditorTabs({ id, title }: DiffTab): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all
    .flatMap((group) => group.tabs)
    .filter(({ input, label }) =>
      input instanceof vscode.TabInputTextDiff
        ? parseDiffUri(input.modified)?.tab === id
        : `${label} (`.startsWith(`${escapeUiText(title)} (`),
    );
}
