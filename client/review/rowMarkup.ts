/** Renders the review's rows: the lines that differ, with those that the choice loses struck through, and the choices. */

import { type DiffLine, formatDiffLinePrefix } from "../../shared/fieldDiff.ts";
import { noChoice, type ReviewChoice, type ReviewRow, removeChoice } from "../../shared/protocol/review.ts";
import { groupBy } from "../../shared/util/collections.ts";
import { formatAge, formatCount } from "../../shared/util/text.ts";
import { escapeHtml, renderButton, renderFold, renderList, renderSymbol, renderWithFlags } from "./html.ts";
import type { ReviewAction } from "./model.ts";

export function renderRows(rows: readonly ReviewRow[]): string {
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
    const summary = `${group}: ${removedCount === 0 ? groupRows.length : `${removedCount} to remove`}`;
    return renderFold({ style: "group", key: group, summary }, html);
  });
  return [...objects, ...groups].join("");
}

function renderRow(row: ReviewRow, name: string): string {
  if (row.tickChoice !== undefined) return renderCheckboxRow(row, name, row.tickChoice);
  const { id, chosen, needsChoice, settlement, writtenAt } = row;
  const writer = [row.writer, writtenAt && formatAge(writtenAt, Date.now())].filter(Boolean).join(" · ");
  const isUndecided = row.isContested && chosen === undefined && row.choices.length > 0;
  let style = "row";
  if (needsChoice) style += " open";
  else if (isUndecided) style += " undecided";
  const nameHtml = chosen === removeChoice ? `<del>${escapeHtml(name)}</del>` : escapeHtml(name);
  const compareLabel = row.hasHiddenValue ? "Show hidden value" : "Compare";
  const compareLink = row.isComparable
    ? renderButton("link", `compare ${id}`, { kind: "compare", row: id }, compareLabel, {
        "aria-label": row.hasHiddenValue ? `${compareLabel} of ${name}` : `${compareLabel} ${name}`,
      })
    : "";
  const count = row.count === undefined ? "" : `<span class="count">${escapeHtml(row.count)}</span>`;
  const title = `<div class="title"><h3>${nameHtml}</h3>${count}${compareLink}<span class="writer">${escapeHtml(writer)}</span></div>`;
  const question = renderLines(row) + renderAnswer(row, isUndecided) + renderRestorations(row);
  const body =
    settlement === undefined
      ? question
      : renderFold({ style: "settled", key: `settled ${id}`, summary: settlement }, question);
  const focus = `tabindex="-1" data-key="${escapeHtml(`row ${id}`)}"`;
  return `<section class="${style}" role="group" aria-label="${escapeHtml(name)}" ${focus}>${title}${body}</section>`;
}

export function renderRestorations({ id, name, restorations = [] }: ReviewRow): string {
  return restorations
    .map(({ text, line }, index) => {
      const action: ReviewAction = { kind: "copyRestoration", row: id, index };
      const button = renderButton("link", `restoration ${index} ${id}`, action, "Copy", {
        "aria-label": `Copy the command that restores ${name}`,
      });
      return `<p class="remark">${escapeHtml(text)}:</p>${renderRemedy(line, button)}`;
    })
    .join("");
}

/** A command line that restores a value, beside the button that copies it. */
export function renderRemedy(line: string, button: string): string {
  return `<div class="remedy"><pre>${renderWithFlags(line)}</pre>${button}</div>`;
}

function renderCheckboxRow(row: ReviewRow, name: string, tickChoice: string): string {
  const { id, chosen, writer = "" } = row;
  const isTicked = chosen === tickChoice;
  const action: ReviewAction = { kind: "choose", row: id, choice: isTicked ? noChoice : tickChoice };
  const label = `<span class="box" aria-hidden="true">${isTicked ? "✓" : ""}</span>${escapeHtml(name)}`;
  const checkbox = renderButton("choice tick", `tick ${id}`, action, label, {
    role: "checkbox",
    "aria-checked": String(isTicked),
  });
  const title = `<div class="title"><h3>${checkbox}</h3><span class="writer">${escapeHtml(writer)}</span></div>`;
  const answer = renderAnswer({ ...row, choices: [], obstacles: [] }, false);
  return `<section class="row" role="group" aria-label="${escapeHtml(name)}">${title}${answer}</section>`;
}

function renderLines({ diff: { lines, omittedCount }, chosen }: ReviewRow): string {
  if (lines.length === 0) return "";
  const rest = omittedCount === 0 ? "" : `<div class="rest">${formatCount(omittedCount, "more line")}</div>`;
  return `<div class="lines">${lines.map((line) => renderLine(line, chosen)).join("")}${rest}</div>`;
}

function renderLine(line: DiffLine, chosen: string | undefined): string {
  const { side, text, highlight, lostBy } = line;
  const { start, end } = highlight ?? { start: 0, end: 0 };
  const markedHtml = start === end ? "" : `<mark>${escapeHtml(text.slice(start, end))}</mark>`;
  const html = escapeHtml(formatDiffLinePrefix(line) + text.slice(0, start)) + markedHtml + escapeHtml(text.slice(end));
  const isLost = lostBy.some((intent) => intent === chosen);
  // Few screen readers announce <del>.
  const label = `<span class="side">${side}${isLost ? '<span class="unseen">, dropped</span>' : ""}</span>`;
  return `<div class="line ${side}">${label} <code>${isLost ? `<del>${html}</del>` : html}</code></div>`;
}

function renderAnswer(row: ReviewRow, isUndecided: boolean): string {
  const { id, choices, warnings, remarks, obstacles } = row;
  const buttons = choices.map((choice) => renderChoice(row, choice));
  const parts = [
    ...(buttons.length === 0 ? [] : [`<span class="choices">${buttons.join("")}</span>`]),
    ...(isUndecided ? ['<span class="badge">choose one</span>'] : []),
    ...warnings.map((text) => `<span class="harm">${renderSymbol("⚠\ufe0e", "Warning:")}${escapeHtml(text)}</span>`),
    ...remarks.map((text) => `<span class="remark">${escapeHtml(text)}</span>`),
  ];
  if (row.guide !== undefined)
    parts.push(
      renderButton("link", `guide ${id}`, { kind: "guide", row: id }, "Open the guide", {
        "aria-label": `Open the guide for ${row.name}`,
      }),
    );
  if (obstacles.length > 0) {
    const fold = { style: "obstacles", key: `obstacles ${id}`, summary: "Why other choices are not offered" };
    parts.push(renderFold({ ...fold, startsOpen: choices.length === 0 }, renderList(obstacles)));
  }
  return `<div class="answer">${parts.join(" ")}</div>`;
}

/** In a contested field's row, a click on the selected choice deselects it. */
function renderChoice(row: ReviewRow, { id, label, effect, isRecommended }: ReviewChoice): string {
  const isChosen = id === row.chosen;
  const action: ReviewAction = { kind: "choose", row: row.id, choice: isChosen && row.isContested ? noChoice : id };
  const hasStar = isRecommended && row.isContested;
  const html = `${hasStar ? renderSymbol("★") : ""}${escapeHtml(label)}`;
  return renderButton("choice", `${id} ${row.id}`, action, html, {
    "aria-pressed": String(isChosen),
    title: hasStar ? `Recommended. ${effect}` : effect,
  });
}
