/** The "Preview Apply" command: opens diff previews and refreshes them when the source or the cluster changes. */
import * as vscode from "vscode";
import type { LiveObjectUnavailable } from "../../shared/messages.ts";
import {
  type ApplyPreview,
  type ObjectDiff,
  type PreviewApplyParams,
  type PreviewTarget,
  previewApplyCommand,
  previewApplyRequest,
} from "../../shared/protocol/preview.ts";
import { debounce } from "../debounce.ts";
import { isSyncedWithServer } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { offerNextStep } from "../liveObjects.ts";
import { promptToOpenManifest } from "../plainText.ts";
import { type DiffTab, type DiffView, findEditorTabs } from "./diffView.ts";

export interface OpenPreview extends DiffTab {
  readonly target: PreviewTarget;
}

export interface ApplyPreviews {
  /** Returns the previews that are still open in an editor tab. */
  list(): readonly OpenPreview[];
  /** The source files of the previews that are on screen. */
  listVisibleSources(): readonly vscode.Uri[];
  find(id: string): OpenPreview | undefined;
  readonly onDidChange: vscode.Event<void>;
}

const debounceMs = 150;

export function registerApplyPreviews(host: FeatureHost, view: DiffView): ApplyPreviews {
  const previewsById = new Map<string, OpenPreview>();
  const shownStateByTarget = new WeakMap<PreviewTarget, string>();
  const changeEmitter = host.register(new vscode.EventEmitter<void>());
  const list = (): readonly OpenPreview[] =>
    [...previewsById.values()].filter((preview) => findEditorTabs(preview).length > 0);

  async function fetchPreview(params: PreviewApplyParams): Promise<ApplyPreview | LiveObjectUnavailable> {
    // The language server tracks only open documents, so open the file first. If it was deleted, the server answers
    // that there is nothing to preview.
    const uri = vscode.Uri.parse(params.uri);
    if (uri.scheme === "file") await vscode.workspace.openTextDocument(uri).then(undefined, () => undefined);
    return host.request(previewApplyRequest, { ...params, uri: uri.toString() });
  }

  async function showPreview({ title, target, diffs }: ApplyPreview): Promise<void> {
    const preview = {
      id: JSON.stringify([target.uri, target.unit, target.object]),
      title: `Preview Apply: ${title}`,
      target,
      diffs,
    };
    await vscode.window.tabGroups.close(findEditorTabs(preview));
    for (const knownPreview of previewsById.values())
      if (findEditorTabs(knownPreview).length === 0) previewsById.delete(knownPreview.id);
    previewsById.set(preview.id, preview);
    await view.open(preview);
    changeEmitter.fire();
  }

  /**
   * Opens a preview. The title bar button passes the file's URI; from the command palette, the active or a visible
   * editor is used.
   */
  async function openPreview(argument: PreviewApplyParams | vscode.Uri | undefined): Promise<void> {
    const editor = [vscode.window.activeTextEditor, ...vscode.window.visibleTextEditors].find(
      (candidate) => candidate && isSyncedWithServer(candidate.document),
    );
    const origin = argument ?? editor?.document.uri;
    if (origin === undefined) return void promptToOpenManifest();
    const params = origin instanceof vscode.Uri ? { uri: origin.toString() } : origin;
    const answer = await fetchPreview(params);
    if ("problem" in answer) void offerNextStep(answer, { uri: params.uri, position: { line: 0, character: 0 } });
    else await showPreview(answer);
  }

  async function refreshPreview(preview: OpenPreview, isCurrent: () => boolean): Promise<void> {
    const shownDiffIds = preview.diffs.map(({ id }) => id);
    const answer = await fetchPreview({ ...preview.target, shown: shownDiffIds });
    if (!isCurrent() || previewsById.get(preview.id)?.target !== preview.target) return;
    const freshDiffs = "problem" in answer ? [] : answer.diffs;
    // Files cannot be added to an open diff editor. Reopening it steals the focus, so do that only when the preview is
    // already focused.
    const hasNewDiffs = freshDiffs.some(({ id }) => !shownDiffIds.includes(id));
    if (hasNewDiffs && "diffs" in answer && isPreviewFocused(preview)) return showPreview(answer);
    const reason = "problem" in answer ? answer.problem : "This object is no longer part of the apply";
    const diffs = preview.diffs
      .map(
        ({ id, title }) =>
          freshDiffs.find((diff) => diff.id === id) ?? { id, title, before: "", after: `# ${reason}\n` },
      )
      .map((diff) =>
        hasNewDiffs ? prependNoticeComment(diff, "⚠ More objects change now. Click here to show them") : diff,
      );
    // VS Code loses a click on a lens that is being replaced, so lenses are replaced only when something changed.
    const serializedState = JSON.stringify([
      diffs,
      vscode.workspace.textDocuments.filter(({ isDirty }) => isDirty).map(({ uri }) => uri.toString()),
    ]);
    if (serializedState === shownStateByTarget.get(preview.target)) return;
    shownStateByTarget.set(preview.target, serializedState);
    previewsById.set(preview.id, { ...preview, diffs });
    view.update({ ...preview, diffs });
    changeEmitter.fire();
  }

  async function refresh(isCurrent: () => boolean): Promise<void> {
    for (const preview of list().filter(isPreviewVisible)) await refreshPreview(preview, isCurrent);
  }

  const debouncedRefresh = debounce(host, debounceMs, refresh);
  host.register(
    vscode.commands.registerCommand(previewApplyCommand, openPreview),
    host.serverResults.event(debouncedRefresh.schedule),
    vscode.window.tabGroups.onDidChangeTabs(debouncedRefresh.schedule),
    vscode.window.tabGroups.onDidChangeTabGroups(debouncedRefresh.schedule),
    vscode.workspace.onDidChangeTextDocument(({ document }) => debouncedRefresh.scheduleFor(document)),
    vscode.workspace.onDidSaveTextDocument(debouncedRefresh.scheduleFor),
    vscode.workspace.onDidCloseTextDocument(debouncedRefresh.scheduleFor),
  );
  return {
    list,
    listVisibleSources: () =>
      list()
        .filter(isPreviewVisible)
        .map(({ target }) => vscode.Uri.parse(target.uri)),
    find: (id) => previewsById.get(id),
    onDidChange: changeEmitter.event,
  };
}

function isPreviewVisible(preview: OpenPreview): boolean {
  return findEditorTabs(preview).some(({ isActive }) => isActive);
}

export function isPreviewFocused(preview: OpenPreview): boolean {
  return findEditorTabs(preview).some(({ isActive, group }) => isActive && group.isActive);
}

function prependNoticeComment(diff: ObjectDiff, notice: string): ObjectDiff {
  const problems = (diff.problems ?? []).map((problem) => ({ ...problem, line: problem.line + 1 }));
  return { ...diff, after: `# ${notice}\n${diff.after}`, problems };
}
