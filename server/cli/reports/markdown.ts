/**
 * Formats a run as a Markdown pull request comment. Text from files and clusters appears only in code spans and blocks, where it cannot
 * become markup or a mention.
 */

import { formatCount } from "../../../shared/ownership/words.ts";
import { countActions, describeDeferredChanges, formatActionCounts } from "../../plan/summary.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../printable.ts";
import { describeFailures } from "../textReport.ts";
import { type CiAnnotation, listAnnotations, notCheckedCode } from "./annotations.ts";
import type { ObjectDiff } from "./objectDiffs.ts";

/** GitHub limits a comment to 65,536 characters. The difference is left for headings and the notes about omitted items. */
const maxCommentBytes = 64_000;
const maxMessageLength = 1_000;

export function printMarkdown(run: PlanRun, diffs: readonly ObjectDiff[]): string {
  const annotations = listAnnotations(run);
  const listItems = (title: string): readonly string[] =>
    annotations.filter((annotation) => chooseSection(annotation) === title).map(printAnnotationItem);
  const sections = [
    ...["Errors", "Deletions", "Warnings", "Not checked", "Notes"].map((title) => ({ title, items: listItems(title) })),
    { title: "Changes", items: diffs.map(printFoldedDiff) },
  ].filter(({ items }) => items.length > 0);
  let remainingBytes = maxCommentBytes;
  const sectionTexts = sections.map(({ title, items }, index) => {
    // Reserve space for each later section, so that a long one cannot crowd them out.
    const reservedBytes = 4_000 * (sections.length - 1 - index);
    const includedItems = items.filter((item) => {
      const size = Buffer.byteLength(item) + 1;
      if (size > remainingBytes - reservedBytes) return false;
      remainingBytes -= size;
      return true;
    });
    const omittedCount = items.length - includedItems.length;
    return [
      `#### ${title}`,
      "",
      ...includedItems,
      ...(omittedCount > 0 ? ["", `${omittedCount} more did not fit into a comment.`] : []),
    ].join("\n");
  });
  return `${[printHeadline(run), ...sectionTexts].join("\n\n")}\n`;
}

function printHeadline({ plans, isComplete }: PlanRun): string {
  const counts = countActions(plans);
  const otherActionsText = [formatActionCounts({ ...counts, fail: 0 }), describeDeferredChanges(plans)].filter(Boolean).join("; ");
  const outcome =
    counts.fail > 0
      ? `${describeFailures(plans, (count) => formatCount(count, "object"))}${otherActionsText && `; ${otherActionsText}`}`
      : `Apply plan: ${otherActionsText || "nothing was checked"}`;
  return `### ${outcome}${isComplete ? "" : "; some inputs could not be read"}`;
}

function chooseSection({ severity, isDeletion, code }: CiAnnotation): string {
  if (severity === "error") return "Errors";
  if (isDeletion) return "Deletions";
  return code === notCheckedCode ? "Not checked" : severity === "warning" ? "Warnings" : "Notes";
}

function printAnnotationItem({ file, start, message }: CiAnnotation): string {
  const truncatedMessage = message.length > maxMessageLength ? `${message.slice(0, maxMessageLength)}…` : message;
  return `- ${toCodeSpan(`${file}:${start.line}`)} ${toCodeSpan(truncatedMessage)}`;
}

function printFoldedDiff({ action, title, text }: ObjectDiff): string {
  const fence = chooseCodeFence(text, 3);
  const escapedTitle = title.replace(/[^\w ./-]/gu, (character) => `&#${character.codePointAt(0)};`);
  const label = action === "notChecked" ? "not checked" : action;
  return `<details><summary>${label}: <code>${escapedTitle}</code></summary>\n\n${fence}diff\n${text}${fence}\n\n</details>\n`;
}

function toCodeSpan(text: string): string {
  const fence = chooseCodeFence(text, 1);
  return `${fence} ${sanitizeLine(text)} ${fence}`;
}

/** Returns a code fence that is longer than any run of backticks in the text. */
function chooseCodeFence(text: string, minLength: number): string {
  return "`".repeat([...text.matchAll(/`+/g)].reduce((length, [backtickRun]) => Math.max(length, backtickRun.length + 1), minLength));
}
