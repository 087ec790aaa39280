/**
 * VS Code's diff editor for objects before and after a write. Previews, dry runs, migrations and explained writes all
 * use it.
 */

import * as vscode from "vscode";
import type { BeforeAfterPreview, DocumentPositionParams } from "../../shared/messages.ts";
import type { ObjectDiff } from "../../shared/protocol/preview.ts";
import type { FeatureHost } from "../feature.ts";
import { offerNextStep } from "../liveObjects.ts";
import { escapeUiText } from "../plainText.ts";

export const diffScheme = "field-ownership-after";
/**
 * The language ID of both diff sides. For it, package.json enables word wrap, code lenses and folding of unchanged
 * lines.
 */
const previewLanguageId = "kubernetes-apply-preview";

/** The contents of one diff editor tab. */
export interface DiffTab {
  readonly id: string;
  readonly title: string;
  readonly diffs: readonly ObjectDiff[];
  /** The line to show first, if that is not the top. */
  readonly firstLine?: number;
}

export interface DiffView {
  /** Opens a diff editor, or the multi-file diff for several objects. */
  open(tab: DiffTab): Promise<void>;
  /** Replaces the texts of a tab that is open. */
  update(tab: DiffTab): void;
}

export function createDiffView(host: FeatureHost): DiffView {
  const tabsById = new Map<string, DiffTab>();
  const contentChangeEmitter = host.register(new vscode.EventEmitter<vscode.Uri>());

  function provideTextDocumentContent(uri: vscode.Uri): string {
    const diffSide = parseDiffUri(uri);
    const diff = diffSide && tabsById.get(diffSide.tabId)?.diffs.find(({ id }) => id === diffSide.diffId);
    return diffSide && diff ? diff[diffSide.side] : "# This preview has expired. Open it again.\n";
  }

  function update(tab: DiffTab): void {
    tabsById.set(tab.id, tab);
    for (const diff of tab.diffs) for (const uri of toDiffUris(tab, diff)) contentChangeEmitter.fire(uri);
  }

  host.register(
    vscode.workspace.registerTextDocumentContentProvider(diffScheme, {
      onDidChange: contentChangeEmitter.event,
      provideTextDocumentContent,
    }),
  );
  return {
    update,
    async open(tab) {
      for (const knownTab of tabsById.values()) if (findEditorTabs(knownTab).length === 0) tabsById.delete(knownTab.id);
      update(tab);
      const uriPairs = tab.diffs.map((diff) => toDiffUris(tab, diff));
      await Promise.all(
        uriPairs
          .flat()
          .map(async (uri) =>
            vscode.languages.setTextDocumentLanguage(await vscode.workspace.openTextDocument(uri), previewLanguageId),
          ),
      );
      // Pin the source file's tab: it may be a preview tab, which the diff would replace.
      await vscode.commands.executeCommand("workbench.action.keepEditor");
      const title = escapeUiText(tab.title);
      // Select a line. Otherwise VS Code scrolls to the first change, which can hide the verdict at the top.
      const { firstLine = 0 } = tab;
      const options = { preview: false, selection: new vscode.Range(firstLine, 0, firstLine, 0) };
      const resources = uriPairs.map(([before, after]) => [after, before, after]);
      if (uriPairs.length === 1)
        await vscode.commands.executeCommand("vscode.diff", ...uriPairs.flat(), title, options);
      else await vscode.commands.executeCommand("vscode.changes", title, resources);
      await vscode.commands.executeCommand("workbench.action.keepEditor");
    },
  };
}

interface DiffSide {
  readonly tabId: string;
  readonly diffId: string;
  readonly side: "before" | "after";
}

/** Returns the URIs of a diff's before and after sides. They share one path, or VS Code would show a rename. */
export function toDiffUris(tab: Pick<DiffTab, "id">, diff: ObjectDiff): readonly [vscode.Uri, vscode.Uri] {
  const path = `/${escapeUiText(diff.title).replace(/^\/+/, "")}`;
  // The IDs are Base64-encoded so that URI encoding and decoding leave them intact.
  const toUri = (side: DiffSide["side"]): vscode.Uri =>
    vscode.Uri.from({
      scheme: diffScheme,
      path,
      query: [side, ...[tab.id, diff.id].map((id) => Buffer.from(id).toString("base64url"))].join("."),
    });
  return [toUri("before"), toUri("after")];
}

export function parseDiffUri({ scheme, query }: vscode.Uri): DiffSide | undefined {
  if (scheme !== diffScheme) return undefined;
  const [side, ...ids] = query.split(".");
  if (side !== "before" && side !== "after") return undefined;
  const [tabId = "", diffId = ""] = ids.map((id) => Buffer.from(id, "base64url").toString());
  return { tabId, diffId, side };
}

/**
 * Finds the editor tabs that show a diff. A multi-file diff is matched by its label (title and file count), since the
 * stable API exposes nothing else about it.
 */
export function findEditorTabs({ id, title }: DiffTab): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all
    .flatMap((group) => group.tabs)
    .filter(({ input, label }) =>
      input instanceof vscode.TabInputTextDiff
        ? parseDiffUri(input.modified)?.tabId === id
        : `${label} (`.startsWith(`${escapeUiText(title)} (`),
    );
}

/**
 * Opens a diff of an object before and after an operation, or tells the user why there is no diff. `location` is the
 * object's position in its manifest. `operation` is named in the diff's title.
 */
export async function showBeforeAndAfter(
  view: DiffView,
  location: DocumentPositionParams,
  states: BeforeAfterPreview,
  operation: string,
): Promise<void> {
  // Don't await the notification, or the command would run until it is dismissed.
  if ("problem" in states) return void offerNextStep(states, location);
  const title = `${states.title}: before and after ${operation}`;
  await view.open({ id: `${title} ${location.uri}`, title, diffs: [{ ...states, id: "" }] });
}
