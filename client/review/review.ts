/**
 * Runs the review panel. Opens it beside the file, refreshes it when the user's choices, the text or the cluster
 * change, and writes the edits when the user accepts. It then shows the remaining steps for as long as they hold.
 *
 * Invariant: nothing is written or copied unless the server, asked again, confirms the review that is on screen.
 */

import path from "node:path";
import * as vscode from "vscode";
import {
  type ApplierQuestion,
  acceptReviewRequest,
  compareFieldCommand,
  type FieldParams,
  noChoice,
  type Review,
  type ReviewProgress,
  type ReviewScope,
  type ReviewStatus,
  reviewCommand,
  reviewProgressRequest,
  reviewRequest,
  type UnitChoice,
} from "../../shared/protocol/review.ts";
import { debounce } from "../debounce.ts";
import { getParamsAtCursor } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { editFiles, listUnsavedDocuments, openDocument, revealEdits, saveFiles } from "../fixes/editedFiles.ts";
import type { EditsDiff } from "../fixes/editsDiff.ts";
import { chooseWhoseFieldsToKeep } from "../menu.ts";
import { escapeUiText, notify, promptToOpenManifest } from "../plainText.ts";
import { describeButton, joinLinesToCopy, type ReviewAction, type ReviewState } from "./model.ts";
import { openReviewPanel, type ReviewPanel } from "./panel.ts";

interface OpenReview {
  scope: ReviewScope;
  state: ReviewState;
  /** Counts the requests, so that the answer to an earlier one does not undo a later choice. */
  requestCount: number;
  readonly panel: ReviewPanel;
  /** The editor group of the source file, where diffs open. */
  readonly column: vscode.ViewColumn;
}

const diffTitle = "Proposed edits";
const debounceMs = 300;
/** While this context key is set, package.json offers the review's commands. */
const contextKey = "fieldOwnership.choosesFields";

export function registerReview(host: FeatureHost, diff: EditsDiff, extensionUri: vscode.Uri): void {
  let current: OpenReview | undefined;
  let isVisible = false;

  async function start(scope: ReviewScope | undefined): Promise<void> {
    if (scope === undefined) return void promptToOpenManifest();
    const progress = { location: vscode.ProgressLocation.Window, title: "Trying the resolutions" };
    const answer = await vscode.window.withProgress(progress, () => host.request(reviewRequest, scope));
    if ("problem" in answer && answer.choices === undefined) {
      void notify(`${answer.problem}.`);
      return askForApplier(scope, answer.applierQuestion);
    }
    if ("problem" in answer) {
      const unit = await askForUnit(answer.choices ?? []);
      return unit === undefined ? undefined : start({ ...scope, unit });
    }
    current?.panel.close();
    // Open the file in a pinned tab. The server tracks only open files, and a preview tab would close when a diff
    // opens.
    const { viewColumn: column = vscode.ViewColumn.One } = await vscode.window.showTextDocument(
      await openDocument(scope.uri),
      {
        preview: false,
      },
    );
    const panel = openReviewPanel(answer.title, {
      onAction: (action) => void act(action).catch(host.logError),
      onViewChange({ active, visible }) {
        host.reviewFocus.fire(active ? scope.uri : undefined);
        // The cluster is not watched for a hidden review.
        if (visible && !isVisible && current?.state.phase === "done") debouncedRefresh.schedule();
        isVisible = visible;
        announceView(scope);
      },
      onClose: () => end(panel),
    });
    current = { scope: { ...scope, unit: answer.unit }, state: toState(answer), requestCount: 0, panel, column };
    panel.show(current.state);
    await vscode.commands.executeCommand("setContext", contextKey, true);
  }

  function announceView({ uri }: ReviewScope): void {
    const { progress = "pending" } = current?.state ?? {};
    host.reviewShown.fire(isVisible ? { uri, isCurrent: progress === "pending" } : undefined);
  }

  /** Saving the answer changes the server's results, which refreshes an open review. */
  async function askForApplier({ uri }: ReviewScope, question: ApplierQuestion | undefined): Promise<void> {
    if (question !== undefined) await chooseWhoseFieldsToKeep(host, uri, question.choices);
  }

  function end(panel: ReviewPanel): void {
    if (current?.panel !== panel) return;
    current = undefined;
    void vscode.commands.executeCommand("setContext", contextKey, false);
    void diff.close();
  }

  function show(open: OpenReview, state: ReviewState): void {
    open.state = state;
    open.panel.show(state);
  }

  async function refresh(open: OpenReview): Promise<void> {
    const requestCount = ++open.requestCount;
    const answer = await host.request(reviewRequest, open.scope);
    if (current !== open || open.requestCount !== requestCount) return;
    show(open, "problem" in answer ? { ...open.state, phase: "outdated", notice: answer.problem } : toState(answer));
    if ("problem" in answer || !diff.shows(diffTitle, answer.files)) await diff.close();
    else await diff.show(diffTitle, answer.files);
  }

  async function refreshProgress(open: OpenReview): Promise<ReviewProgress> {
    const requestCount = ++open.requestCount;
    const { fingerprint } = open.state.review;
    const {
      progress,
      differences = [],
      steps,
    } = await host.request(reviewProgressRequest, { fingerprint }).catch((error: unknown): ReviewStatus => {
      host.logError(error);
      return { progress: "unknown" };
    });
    if (current !== open || open.requestCount !== requestCount) return progress;
    const hasProgressed = open.state.progress !== progress;
    const { review } = open.state;
    show(open, { ...open.state, progress, differences, review: { ...review, steps: steps ?? review.steps } });
    if (hasProgressed) announceView(open.scope);
    return progress;
  }

  /** The undo of a step can be copied in any case, since it restores the state that the user has reviewed. */
  async function copyStep(open: OpenReview, index: number): Promise<void> {
    const step = open.state.review.steps[index];
    const progress = await refreshProgress(open);
    if (step?.kind === "undo") return copyLine(step.line);
    // The step's patch may have been planned anew since it was shown.
    if (progress === "pending") await copyLine(open.state.review.steps.find(({ text }) => text === step?.text)?.line);
  }

  async function choose(open: OpenReview, choicesByRowId: ReadonlyMap<string, string>): Promise<void> {
    if (!takesChoices(open)) return;
    const { state, scope } = open;
    const coupledIds = state.review.rows.flatMap((row) => (choicesByRowId.has(row.id) ? row.coupledIds : []));
    const otherChoices = Object.entries(scope.choices ?? {}).filter(([id]) => !coupledIds.includes(id));
    open.scope = { ...scope, choices: Object.fromEntries([...otherChoices, ...choicesByRowId]) };
    const rows = state.review.rows.map((row) => {
      const chosen = choicesByRowId.get(row.id);
      return chosen === undefined ? row : { ...row, chosen, warnings: [], remarks: [], settlement: undefined };
    });
    show(open, { ...state, phase: "checking", review: { ...state.review, rows } });
    await refresh(open);
  }

  async function widen(open: OpenReview, change: Partial<ReviewScope>): Promise<void> {
    if (!takesChoices(open)) return;
    open.scope = { ...open.scope, ...change };
    show(open, { ...open.state, phase: "checking" });
    await refresh(open);
  }

  /** The old choices were made for other values, so the new review starts without them. */
  async function restart({ scope: { uri, includesSiblings }, state, column }: OpenReview): Promise<void> {
    await vscode.window.showTextDocument(await openDocument(uri), { viewColumn: column, preview: false });
    await start({ uri, unit: state.review.unit, ...(includesSiblings && { includesSiblings }) });
  }

  async function accept(open: OpenReview): Promise<void> {
    const { state, scope, panel } = open;
    const { action } = describeButton(state);
    if (action === "close") panel.close();
    if (action === "restart") return restart(open);
    if (action !== "accept") return;
    open.requestCount++;
    show(open, { ...state, phase: "writing" });
    const answer = await host
      .request(acceptReviewRequest, { ...scope, fingerprint: state.review.fingerprint })
      .catch(reportFailure);
    if (current !== open) return;
    if ("problem" in answer) return show(open, { ...state, phase: "outdated", notice: answer.problem });
    if (answer.fingerprint !== state.review.fingerprint)
      return show(open, {
        ...toState(answer),
        notice: "A file or the cluster has changed, so nothing was written. Check the review again",
      });
    await diff.close();
    if (!(await editFiles(answer.files))) return refresh(open);
    const editedUris = answer.files.map(({ uri }) => uri);
    await revealEdits(editedUris, open.column);
    if (!(await saveFiles(listFileUris(answer)))) return refresh(open);
    if (answer.steps.length === 0) return panel.close();
    const copiedText = joinLinesToCopy(answer.steps);
    await vscode.env.clipboard.writeText(copiedText);
    show(open, { review: answer, fileNames: state.fileNames, phase: "done", copiedText });
    await refreshProgress(open);
  }

  function reportFailure(error: unknown): { readonly problem: string } {
    host.logError(error);
    return { problem: "The language server did not answer, so nothing was written" };
  }

  async function act(action: ReviewAction): Promise<void> {
    const open = current;
    if (open === undefined) return;
    const { scope, state, column } = open;
    if (action.kind === "accept") return accept(open);
    if (action.kind === "choose") return choose(open, new Map([[action.row, action.choice]]));
    if (action.kind === "tickAll") return choose(open, tickAll(state.review, action.isTicked));
    if (action.kind === "includeSiblings") return widen(open, { includesSiblings: true });
    if (action.kind === "showAllChoices") return widen(open, { removal: undefined, choices: listTicks(open) });
    if (action.kind === "chooseApplier") return askForApplier(scope, state.review.applierQuestion);
    if (action.kind === "copy") return copyStep(open, action.step);
    if (action.kind === "copyRestoration")
      return copyLine(state.review.rows.find(({ id }) => id === action.row)?.restorations?.[action.index]?.line);
    if (action.kind === "copyRestore") return copyLine(state.differences?.[action.difference]?.line);
    await vscode.window.showTextDocument(await openDocument(scope.uri), { viewColumn: column, preview: false });
    if (action.kind === "guide") return openGuide(state.review.rows.find(({ id }) => id === action.row)?.guide);
    if (action.kind === "diff") {
      await diff.close();
      return diff.show(diffTitle, state.review.files);
    }
    const params: FieldParams = { uri: scope.uri, unitName: state.review.unitName, field: action.row };
    await vscode.commands.executeCommand(compareFieldCommand, params);
  }

  async function openGuide(page: string | undefined): Promise<void> {
    if (page === undefined) return;
    const uri = vscode.Uri.joinPath(extensionUri, "docs", `${page}.md`);
    await vscode.commands.executeCommand("markdown.showPreview", uri);
  }

  const debouncedRefresh = debounce(host, debounceMs, async () => {
    if (current?.state.phase === "done") await refreshProgress(current);
    else if (current !== undefined && takesChoices(current)) await refresh(current);
  });
  const { registerCommand } = vscode.commands;
  host.register(
    // An editor's context menu passes the URI of its file.
    registerCommand(reviewCommand, (origin?: ReviewScope | vscode.Uri) => {
      const target = origin ?? vscode.window.activeTextEditor?.document.uri;
      return start(target instanceof vscode.Uri ? toRemovalScope({ uri: target.toString() }) : target);
    }),
    registerCommand("fieldOwnership.removeUnownedFieldsOfObject", () => start(toRemovalScope(getParamsAtCursor()))),
    registerCommand("fieldOwnership.writeChosenFields", () => act({ kind: "accept" })),
    registerCommand("fieldOwnership.writeChosenFieldsByKey", () => act({ kind: "accept" })),
    registerCommand("fieldOwnership.discardChosenFields", () => current?.panel.close()),
    host.serverResults.event(debouncedRefresh.schedule),
    vscode.workspace.onDidChangeTextDocument(({ document }) => debouncedRefresh.scheduleFor(document)),
    vscode.workspace.onDidCloseTextDocument(debouncedRefresh.scheduleFor),
    { dispose: () => current?.panel.close() },
  );
}

function toRemovalScope(scope: ReviewScope | undefined): ReviewScope | undefined {
  return scope && { ...scope, removal: { clickedIds: [] } };
}

function tickAll({ rows }: Review, isTicked: boolean): ReadonlyMap<string, string> {
  return new Map(rows.map(({ id, tickChoice = noChoice }) => [id, isTicked ? tickChoice : noChoice]));
}

/** The whole review preselects less than the list of removals, so the ticks become choices. */
function listTicks({ scope, state }: OpenReview): Readonly<Record<string, string>> {
  const ticks = state.review.rows.flatMap(({ id, chosen }) => (chosen === undefined ? [] : [[id, chosen] as const]));
  return { ...scope.choices, ...Object.fromEntries(ticks) };
}

/** Whether the review still takes choices, and is planned anew after edits. */
function takesChoices({ state: { phase } }: OpenReview): boolean {
  return phase !== "writing" && phase !== "done";
}

function listFileUris({ files, sourceUris }: Review): readonly string[] {
  return [...files.map(({ uri }) => uri), ...sourceUris];
}

function toState(review: Review): ReviewState {
  const uris = [
    ...review.files.map(({ uri }) => vscode.Uri.parse(uri)),
    ...listUnsavedDocuments(review.sourceUris).map(({ uri }) => uri),
  ];
  return {
    review,
    phase: "open",
    fileNames: [...new Set(uris.map((uri) => uri.path))].map((file) => path.posix.basename(file)),
    isUntitled: uris.every(({ scheme }) => scheme === "untitled"),
  };
}

async function askForUnit(choices: readonly UnitChoice[]): Promise<string | undefined> {
  const rows = choices.map(({ unit, name, description }) => ({
    unit,
    label: escapeUiText(name),
    description: escapeUiText(description),
  }));
  const placeHolder = "This file is part of several overlays or releases. Which one do you want to fix?";
  return (await vscode.window.showQuickPick(rows, { placeHolder }))?.unit;
}

async function copyLine(line: string | undefined): Promise<void> {
  if (line === undefined) return;
  await vscode.env.clipboard.writeText(line);
  vscode.window.setStatusBarMessage("Copied", 5_000);
}
