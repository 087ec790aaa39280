/** Preview Apply: opens previews, and keeps them up to date with typing and with the cluster. */
import * as vscode from "vscode";
import type { NoLiveObject } from "../../shared/messages.ts";
import {
  type ApplyPreview,
  type ObjectDiff,
  type PreviewApplyParams,
  type PreviewTarget,
  previewApplyCommand,
  previewRequest,
} from "../../shared/protocol/preview.ts";
import { debounce } from "../debounce.ts";
import { isServed } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { offerNextStep } from "../liveObjects.ts";
import { askForManifest } from "../plainText.ts";
import { type DiffTab, type DiffView, findEditorTabs } from "./diffView.ts";

export interface OpenPreview extends DiffTab {
  readonly target: PreviewTarget;
}

export interface Previews extends vscode.Disposable {
  /** The previews that have a tab. */
  list(): readonly OpenPreview[];
  find(id: string): OpenPreview | undefined;
  /** Updates the visible previews and their lenses now. */
  refresh(): Promise<void>;
  readonly onDidChange: vscode.Event<void>;
}

const delayMs = 150;

export function registerPreviews(host: FeatureHost, view: DiffView): Previews {
  const previews = new Map<string, OpenPreview>();
  const shownStates = new WeakMap<PreviewTarget, string>();
  const changed = new vscode.EventEmitter<void>();
  const list = (): readonly OpenPreview[] => [...previews.values()].filter((preview) => findEditorTabs(preview).length > 0);

  async function fetchPreview(params: PreviewApplyParams): Promise<ApplyPreview | NoLiveObject> {
    // The server follows open documents only. If the file is gone, its answer says that there is nothing to preview.
    const uri = vscode.Uri.parse(params.uri);
    if (uri.scheme === "file") await vscode.workspace.openTextDocument(uri).then(undefined, () => undefined);
    return host.request(previewRequest, { ...params, uri: uri.toString() });
  }

  async function show({ title, target, diffs }: ApplyPreview): Promise<void> {
    const preview = { id: JSON.stringify([target.uri, target.unit, target.object]), title: `Preview Apply: ${title}`, target, diffs };
    await vscode.window.tabGroups.close(findEditorTabs(preview));
    for (const old of previews.values()) if (findEditorTabs(old).length === 0) previews.delete(old.id);
    previews.set(preview.id, preview);
    await view.open(preview);
    changed.fire();
  }

  /** A title bar button passes the file's URI, the command palette nothing. */
  async function open(argument: PreviewApplyParams | vscode.Uri | undefined): Promise<void> {
    const editor = [vscode.window.activeTextEditor, ...vscode.window.visibleTextEditors].find(
      (candidate) => candidate && isServed(candidate.document),
    );
    const from = argument ?? editor?.document.uri;
    if (from === undefined) return void askForManifest();
    const params = from instanceof vscode.Uri ? { uri: from.toString() } : from;
    const answer = await fetchPreview(params);
    if ("problem" in answer) void offerNextStep(answer, { uri: params.uri, position: { line: 0, character: 0 } });
    else await show(answer);
  }

  async function refreshOne(preview: OpenPreview, isCurrent: () => boolean): Promise<void> {
    const shown = preview.diffs.map(({ id }) => id);
    const answer = await fetchPreview({ ...preview.target, shown });
    if (!isCurrent() || previews.get(preview.id)?.target !== preview.target) return;
    const fresh = "problem" in answer ? [] : answer.diffs;
    // An open diff cannot get more files. Reopening it takes the focus, so that waits until the user is in the preview.
    const hasMore = fresh.some(({ id }) => !shown.includes(id));
    if (hasMore && "diffs" in answer && isFocused(preview)) return show(answer);
    const reason = "problem" in answer ? answer.problem : "This object is no longer part of the apply";
    const diffs = preview.diffs
      .map(({ id, title }) => fresh.find((diff) => diff.id === id) ?? { id, title, before: "", after: `# ${reason}\n` })
      .map((diff) => (hasMore ? addNotice(diff, "⚠ More objects change now. Click here to show them") : diff));
    // VS Code loses a click on a lens that is being replaced, so lenses are replaced only when something changed.
    const state = JSON.stringify([diffs, vscode.workspace.textDocuments.flatMap(({ uri, isDirty }) => (isDirty ? uri.toString() : []))]);
    if (state === shownStates.get(preview.target)) return;
    shownStates.set(preview.target, state);
    previews.set(preview.id, { ...preview, diffs });
    view.update({ ...preview, diffs });
    changed.fire();
  }

  async function refresh(isCurrent: () => boolean = () => true): Promise<void> {
    for (const preview of list().filter(isVisible)) await refreshOne(preview, isCurrent);
  }

  const update = debounce(delayMs, refresh, host.logError);
  const updateFor = (document: vscode.TextDocument): void => (isServed(document) ? update.schedule() : undefined);
  const subscriptions = vscode.Disposable.from(
    changed,
    update,
    vscode.commands.registerCommand(previewApplyCommand, open),
    host.onDidChangeAnswers(update.schedule),
    vscode.window.tabGroups.onDidChangeTabs(update.schedule),
    vscode.window.tabGroups.onDidChangeTabGroups(update.schedule),
    vscode.workspace.onDidChangeTextDocument(({ document }) => updateFor(document)),
    vscode.workspace.onDidSaveTextDocument(updateFor),
    vscode.workspace.onDidCloseTextDocument(updateFor),
  );
  return {
    list,
    find: (id) => previews.get(id),
    refresh() {
      for (const { target } of previews.values()) shownStates.delete(target);
      return refresh();
    },
    onDidChange: changed.event,
    dispose: () => subscriptions.dispose(),
  };
}

export function isVisible(preview: OpenPreview): boolean {
  return findEditorTabs(preview).some(({ isActive }) => isActive);
}

export function isFocused(preview: OpenPreview): boolean {
  return findEditorTabs(preview).some(({ isActive, group }) => isActive && group.isActive);
}

function addNotice(diff: ObjectDiff, notice: string): ObjectDiff {
  const problems = (diff.problems ?? []).map((problem) => ({ ...problem, line: problem.line + 1 }));
  return { ...diff, after: `# ${notice}\n${diff.after}`, problems };
}
