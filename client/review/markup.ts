/**
 * Renders the review as HTML: the verdict, one row for each field, the consequences, and one button.
 * Invariant: text from files and clusters passes through `escapeHtml`.
 */

import {
  noChoice,
  type ReviewChoice,
  type ReviewRow,
  type ReviewStep,
  removeChoice,
  type VerdictAfterEdits,
} from "../../shared/protocol/review.ts";
import { groupBy } from "../../shared/util/collections.ts";
import { describeButton, listCopiedSteps, type ReviewAction, type ReviewState } from "./model.ts";

const symbolsByOutcome: Readonly<Record<VerdictAfterEdits["outcome"], string>> = {
  succeeds: "✓",
  losesData: "⚠",
  fails: "✗",
  notChecked: "?",
};

/** How many consequences are shown, most severe first. The rest are collapsed. */
const maxShownConsequences = 8;

export function renderReview(state: ReviewState): string {
  const { review, phase } = state;
  if (phase === "outdated") return renderVerdict(state) + renderFooter(state);
  const body = phase === "done" ? renderRemainingSteps(review.steps) : renderRows(review.rows);
  return `${renderVerdict(state)}${renderFolderWarning(state)}<div class="content">${body}${renderConsequences(state)}</div>${renderFooter(state)}`;
}

function renderVerdict({ review: { verdict }, phase, notice }: ReviewState): string {
  const toHeader = (style: string, html: string): string => `<header class="${style}" role="status">${html}</header>`;
  if (phase === "checking" || phase === "writing") return toHeader("notChecked", "Checking the apply…");
  if (phase === "outdated") return toHeader("notChecked", escapeHtml(notice ?? ""));
  const remark = notice === undefined ? "" : `<p class="notice">${escapeHtml(notice)}</p>`;
  return toHeader(
    verdict.outcome,
    `<span class="symbol">${symbolsByOutcome[verdict.outcome]}</span> ${renderWithFlags(verdict.text)}${remark}`,
  );
}

function renderFolderWarning({ review: { folderWarning }, phase }: ReviewState): string {
  if (folderWarning === undefined) return "";
  const link =
    phase === "done" ? "" : renderButton("link", "siblings", { kind: "includeSiblings" }, "Review the folder");
  return `<p class="warning">${escapeHtml(folderWarning)}. ${link}</p>`;
}

function renderRows(rows: readonly ReviewRow[]): string {
  const shownRows = rows.filter(({ group }) => group === undefined);
  const objects = [...groupBy(shownRows, ({ object }) => object)].map(
    ([object, objectRows]) =>
      `<h2>${escapeHtml(object)}</h2>${objectRows.map((row) => renderRow(row, row.name)).join("")}`,
  );
  const hasSeveralObjects = new Set(rows.map(({ object }) => object)).size > 1;
  const foldedRows = rows.filter(({ group }) => group !== undefined);
  const groups = [...groupBy(foldedRows, ({ group = "" }) => group)].map(([group, groupRows]) => {
    const html = groupRows
      .map((row) => renderRow(row, hasSeveralObjects ? `${row.object}: ${row.name}` : row.name))
      .join("");
    const removedCount = groupRows.filter(({ chosen }) => chosen === removeChoice).length;
    return renderFolded(
      group,
      `${group}: ${removedCount === 0 ? groupRows.length : `${removedCount} to remove`}`,
      html,
    );
  });
  return [...objects, ...groups].join("");
}

function renderRow(row: ReviewRow, name: string): string {
  const choices = row.choices.map((choice) => renderChoice(row, choice)).join("");
  const compare = row.isContested
    ? renderButton("link", `compare ${row.id}`, { kind: "compare", row: row.id }, "Compare")
    : "";
  const detail = row.detail === "" ? "" : `<p class="detail">${escapeHtml(row.detail)}</p>`;
  const remarks = row.remarks.length === 0 ? "" : `<p class="remark">${escapeHtml(row.remarks.join(". "))}</p>`;
  return `<section class="row${row.needsChoice ? " open" : ""}" aria-label="${escapeHtml(name)}">
<div class="name"><h3>${escapeHtml(name)}${row.needsChoice ? ' <span class="badge">choose one</span>' : ""}</h3>${compare}</div>${detail}
<div class="choices">${choices}</div>${remarks}</section>`;
}

/** Renders the button of one choice. In a contested field's row, clicking the selected choice deselects it. */
function renderChoice(row: ReviewRow, { id, label, title, effect, isRecommended }: ReviewChoice): string {
  const isChosen = id === row.chosen;
  const action: ReviewAction = { kind: "choose", row: row.id, choice: isChosen && row.isContested ? noChoice : id };
  const text = `${isChosen ? "●" : "○"} ${label}${isRecommended && row.isContested ? " (recommended)" : ""}`;
  const button = renderButton(
    "choice",
    `${id} ${row.id}`,
    action,
    text,
    `aria-pressed="${isChosen}" title="${escapeHtml(title)}"`,
  );
  return effect === undefined ? button : `<div class="option">${button}<span>${escapeHtml(effect)}</span></div>`;
}

function renderConsequences({ review: { consequences, rows } }: ReviewState): string {
  const hasOpenChoice = rows.some(({ needsChoice }) => needsChoice);
  const heading = `<h2>What the apply changes${hasOpenChoice ? ", apart from the open choices" : ""}</h2>`;
  if (consequences.length === 0) return "";
  const toList = (lines: readonly string[]): string =>
    `<ul>${lines.map((line) => `<li>${escapeHtml(line)}</li>`).join("")}</ul>`;
  const rest = consequences.slice(maxShownConsequences);
  const folded = rest.length === 0 ? "" : renderFolded("consequences", `${rest.length} more`, toList(rest));
  return heading + toList(consequences.slice(0, maxShownConsequences)) + folded;
}

function renderRemainingSteps(steps: readonly ReviewStep[]): string {
  const copiedSteps = listCopiedSteps(steps);
  const renderStep = (step: ReviewStep, index: number): string => {
    const { text, line } = step;
    if (line === undefined) return escapeHtml(text);
    const button = renderButton(
      "link",
      `copy ${index}`,
      { kind: "copy", step: index },
      copiedSteps.includes(step) ? "Copied" : "Copy",
    );
    return `${escapeHtml(text)} ${button}<pre>${renderWithFlags(line)}</pre>`;
  };
  const items = steps.map((step, index) => (step.kind === "undo" ? "" : `<li>${renderStep(step, index)}</li>`));
  const undos = steps
    .map((step, index) => (step.kind === "undo" ? `<div>${renderStep(step, index)}</div>` : ""))
    .join("");
  return `<h2>Left for you, in a terminal</h2><ol class="steps">${items.join("")}</ol>${undos === "" ? "" : renderFolded("undo", "Undo", undos)}`;
}

function renderFooter(state: ReviewState): string {
  const { review, phase } = state;
  const { label, action, isPrimary } = describeButton(state);
  const button = renderButton(
    isPrimary ? "main primary" : "main",
    "accept",
    { kind: "accept" },
    label,
    action === "none" ? "disabled" : "",
  );
  if (phase !== "open") return `<footer>${button}</footer>`;
  const diffLink = review.files.length === 0 ? "" : renderButton("link", "diff", { kind: "diff" }, "Show the edits");
  const steps = [...new Set(review.steps.map(({ text }) => text))].join(". ");
  const note = steps === "" ? "" : `<p class="remark">Then, in a terminal: ${renderWithFlags(steps)}.</p>`;
  return `<footer>${note}${button}${diffLink}</footer>`;
}

function renderFolded(key: string, summary: string, html: string): string {
  return `<details data-key="${escapeHtml(key)}"><summary>${escapeHtml(summary)}</summary>${html}</details>`;
}

/**
 * Renders a button. `key` identifies the button across renders, so that it keeps the focus when the markup is replaced.
 */
function renderButton(style: string, key: string, action: ReviewAction, text: string, attributes = ""): string {
  const data = `data-key="${escapeHtml(key)}" data-action="${escapeHtml(JSON.stringify(action))}"`;
  return `<button class="${style}" ${data} ${attributes}>${escapeHtml(text)}</button>`;
}

/** Escapes text, and wraps each `--flag` in a span so that the browser does not break the line after its dashes. */
function renderWithFlags(text: string): string {
  return escapeHtml(text).replace(/--[a-z-]+/g, '<span class="flag">$&</span>');
}

function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
