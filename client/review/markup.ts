/**
 * Renders the review as HTML: how much is open, the rows, and a footer with the verdict, the consequences, the commands
 * and one button. Invariant: text from files and clusters passes through `escapeHtml`.
 */

import type {
  ConsequenceGroup,
  Review,
  ReviewDifference,
  ReviewProgress,
  ReviewStep,
  VerdictAfterEdits,
} from "../../shared/protocol/review.ts";
import { lowerFirst } from "../../shared/util/text.ts";
import { escapeHtml, renderButton, renderFold, renderList, renderSymbol, renderWithFlags } from "./html.ts";
import { describeButton, isFinished, isOvertaken, type ReviewState } from "./model.ts";
import { renderRemedy, renderRestorations, renderRows } from "./rowMarkup.ts";

const symbolsByOutcome: Readonly<Record<VerdictAfterEdits["outcome"], string>> = {
  succeeds: "✓",
  losesData: "⚠\ufe0e",
  fails: "✗",
  notChecked: "?",
};

/** With more rows and steps than this, the consequences start folded to their summary. */
const maxRowsBesideConsequences = 3;

const headingsByProgress: Readonly<Record<ReviewProgress, string>> = {
  pending: "Left for you, in a terminal",
  applied: "Applied",
  editedAfterApply: "Applied",
  differs: "Not as you chose",
  filesChanged: "Out of date",
  clusterChanged: "Out of date",
  unknown: "Not checked",
};

/** These replace the verdict of an accepted review. */
const verdictsByProgress: Readonly<Record<Exclude<ReviewProgress, "pending" | "differs">, string>> = {
  applied: "The cluster has what you chose",
  editedAfterApply: "This review is finished. It does not cover your later edits",
  filesChanged: "Your files or settings have changed since this review. Do not run its command",
  clusterChanged: "The cluster has changed since this review. Do not run its command",
  unknown: "This review cannot be checked while its file is closed or the cluster does not answer",
};

export function renderReview(state: ReviewState): string {
  const { review, phase, progress = "pending" } = state;
  const heading = phase === "done" ? headingsByProgress[progress] : review.heading;
  const header = `<header><h1>${escapeHtml(heading)}</h1> <span>${escapeHtml(review.subject)}</span></header>`;
  if (phase === "outdated") return renderFooter(state);
  if (progress === "differs") return header + renderLosses(state);
  // A lost change can be restored only after the apply, so its command outlasts the steps.
  const restorations = review.rows.map(renderRestorations).join("");
  if (isFinished(state) && restorations !== "") return header + renderContent(restorations) + renderFooter(state);
  // No empty space above the footer, which has all that is left to say.
  if (progress !== "pending") return header + renderFooter(state);
  const body =
    phase === "done"
      ? renderRemainingSteps(state) + restorations + renderUndo(review)
      : renderRows(review.rows) + renderRemovalLinks(review);
  const warnings = renderFolderWarning(state) + renderKeptValuesWarning(state);
  return header + warnings + renderApplierQuestion(state) + renderContent(body) + renderFooter(state);
}

function renderContent(html: string): string {
  return `<div class="content" data-key="content" tabindex="-1">${html}</div>`;
}

/** The lost values take the place of the verdict, each with the command that restores it. */
function renderLosses(state: ReviewState): string {
  const losses = (state.differences ?? []).map(renderLoss).join("");
  const restorations = state.review.rows.map(renderRestorations).join("");
  const actions = `<div class="actions">${renderMainButton(state)}</div>`;
  return `<footer class="losses"><div class="outlook" data-key="outlook">${losses}${restorations}</div>${actions}</footer>`;
}

function renderLoss({ text, line, note }: ReviewDifference, index: number): string {
  const verdict = `<div class="verdict fails">${renderSymbol("✗")}<span class="text">${escapeHtml(text)}</span></div>`;
  if (line === undefined) return `${verdict}<p class="remedy remark">${escapeHtml(note ?? "")}</p>`;
  const button = renderButton("link", `restore ${index}`, { kind: "copyRestore", difference: index }, "Copy");
  return verdict + renderRemedy(line, button);
}

/** What other managers have made of the values that were left to them. */
function renderLaterChanges({ differences = [] }: ReviewState): string {
  return differences
    .map(({ text, note }) => `<p class="remark">${escapeHtml(note === undefined ? text : `${text}. ${note}`)}</p>`)
    .join("");
}

function renderRemovalLinks({ removal, rows }: Review): string {
  if (removal === undefined) return "";
  const { rest } = removal;
  const renderTickLink = (label: string, isTicked: boolean): string =>
    renderButton("link", `tickAll ${isTicked}`, { kind: "tickAll", isTicked }, label, {
      "aria-label": isTicked ? "Tick all fields" : "Untick all fields",
    });
  const tickLinks = rows.length < 2 ? "" : `${renderTickLink("All", true)} · ${renderTickLink("None", false)}`;
  const linkText = escapeHtml(rest?.linkText ?? "Show the other choices");
  const link = renderButton("link", "all", { kind: "showAllChoices" }, linkText);
  const others = rest === undefined ? link : `${escapeHtml(rest.text)} · ${link}`;
  return `<p class="remark removal-links"><span>${tickLinks}</span> <span>${others}</span></p>`;
}

function renderKeptValuesWarning({ review: { keptValuesWarning } }: ReviewState): string {
  return keptValuesWarning === undefined ? "" : `<p class="warning">${escapeHtml(keptValuesWarning)}.</p>`;
}

function renderFolderWarning({ review: { folderWarning }, phase }: ReviewState): string {
  if (folderWarning === undefined) return "";
  const link =
    phase === "done" ? "" : renderButton("link", "siblings", { kind: "includeSiblings" }, "Review the folder");
  return `<p class="warning">${escapeHtml(folderWarning)}. ${link}</p>`;
}

function renderApplierQuestion({ review: { applierQuestion }, phase }: ReviewState): string {
  if (applierQuestion === undefined || phase === "done") return "";
  const link = renderButton("link", "applier", { kind: "chooseApplier" }, "Choose whose fields to keep");
  return `<p class="warning">${escapeHtml(applierQuestion.text)}. ${link}</p>`;
}

function renderRemainingSteps({ review: { steps, commandFolder }, copiedText }: ReviewState): string {
  const isCopied = ({ line }: ReviewStep): boolean => line !== undefined && copiedText?.includes(line) === true;
  const items = steps.map((step, index) =>
    step.kind === "undo" ? "" : `<li>${renderStep(step, index, isCopied(step) ? "Copied" : "Copy")}</li>`,
  );
  const folderHtml =
    commandFolder !== undefined && steps.some(({ kind }) => kind === "command")
      ? `<p class="remark">Run in the workspace folder (${escapeHtml(commandFolder)})</p>`
      : "";
  return `<ol class="steps">${items.join("")}</ol>${folderHtml}`;
}

function renderUndo({ steps }: Review): string {
  const undos = steps
    .map((step, index) => (step.kind === "undo" ? `<div>${renderStep(step, index, "Copy")}</div>` : ""))
    .join("");
  return undos === "" ? "" : renderFold({ style: "group", key: "undo", summary: "Undo" }, undos);
}

function renderStep(step: ReviewStep, index: number, copyLabel: string): string {
  if (step.line === undefined) return renderWithFlags(step.text);
  const button = renderButton("link", `copy ${index}`, { kind: "copy", step: index }, copyLabel);
  return `${renderWithFlags(step.text)} ${button}${renderCommand(step)}`;
}

function renderCommand({ line, note }: ReviewStep): string {
  if (line === undefined) return "";
  return `<pre>${renderWithFlags(line)}</pre>${note === undefined ? "" : `<p class="remark">${escapeHtml(note)}</p>`}`;
}

function renderMainButton(state: ReviewState): string {
  const { label, action, isPrimary } = describeButton(state);
  // A button with the `disabled` attribute would lose the focus while a choice is checked.
  return renderButton(isPrimary ? "main primary" : "main", "accept", { kind: "accept" }, escapeHtml(label), {
    "aria-disabled": String(action === "none"),
  });
}

function renderFooter(state: ReviewState): string {
  const { review, phase, progress = "pending" } = state;
  const button = renderMainButton(state);
  const hasEdits = phase === "open" && review.files.length > 0;
  const diffLink = hasEdits ? renderButton("link", "diff", { kind: "diff" }, "Show the edits") : "";
  const consequences =
    (phase === "open" || phase === "done") && progress === "pending" ? renderConsequences(review) : "";
  // The user may have run the first step already, and must still be able to take it back.
  const undo = isOvertaken(state) ? renderUndo(review) : "";
  const steps = phase === "open" ? renderComingSteps(review) : "";
  const outlook = `<div class="outlook" data-key="outlook">${consequences}${steps}${undo}${renderLaterChanges(state)}</div>`;
  return `<footer>${renderVerdict(state)}${outlook}<div class="actions">${button}${diffLink}</div></footer>`;
}

function renderVerdict(state: ReviewState): string {
  const { review, phase, notice, progress = "pending", differences = [] } = state;
  const { verdict, caution } = review;
  const render = (style: string, symbol: string, html: string): string =>
    `<div class="verdict ${style}">${symbol}<span class="text">${html}</span></div>`;
  if (phase === "checking" || phase === "writing") return render("notChecked", "", "Checking the apply…");
  if (phase === "outdated") return render("notChecked", "", escapeHtml(notice ?? ""));
  // A hidden review is not watched, so another manager's value may also be what followed a loss.
  if (progress === "applied" && differences.length > 0)
    return render("caution", renderSymbol("⚠\ufe0e"), "Applied, but not every value is the one that you chose");
  if (progress === "applied") return render("succeeds", renderSymbol("✓"), verdictsByProgress[progress]);
  if (progress === "editedAfterApply") return render("notChecked", "", verdictsByProgress[progress]);
  if (progress !== "pending" && progress !== "differs")
    return render("caution", renderSymbol("⚠\ufe0e"), verdictsByProgress[progress]);
  const noticeHtml = notice === undefined ? "" : ` <span class="notice">${escapeHtml(notice)}</span>`;
  const { outcome, text } = verdict;
  if (caution !== undefined)
    return render("caution", renderSymbol("⚠\ufe0e"), `${renderWithFlags(text)}. ${escapeHtml(caution)}${noticeHtml}`);
  return render(outcome, renderSymbol(symbolsByOutcome[outcome]), renderWithFlags(text) + noticeHtml);
}

function renderConsequences({ consequences, consequenceSummary, rows, steps, verdict }: Review): string {
  if (consequenceSummary === "") return "";
  const isPartial = rows.some(({ needsChoice }) => needsChoice);
  const summary = isPartial ? `As selected so far: ${lowerFirst(consequenceSummary)}` : consequenceSummary;
  if (consequences.length === 0) return `<p class="consequences">${escapeHtml(summary)}</p>`;
  const shownRowCount = rows.filter(({ group }) => group === undefined).length;
  const startsOpen = shownRowCount + steps.length <= maxRowsBesideConsequences || verdict.outcome === "losesData";
  const html = consequences.map(renderConsequenceGroup).join("");
  return renderFold({ style: "consequences", key: "consequences", summary, startsOpen }, html);
}

function renderConsequenceGroup({ objects, lines }: ConsequenceGroup): string {
  return (objects === undefined ? "" : `<p>${escapeHtml(objects)}</p>`) + renderList(lines);
}

function renderComingSteps({ steps }: Review): string {
  const items = steps.map((step) => `<li>${renderWithFlags(step.text)}${renderCommand(step)}</li>`);
  return items.length === 0 ? "" : `<ol class="steps" aria-label="Then, in a terminal">${items.join("")}</ol>`;
}
