/**
 * A pull request comment. Text from files and clusters appears only in code spans and blocks, where it cannot become
 * markup or a mention.
 */
import { formatCount } from "../../../shared/ownership/words.ts";
import { countActions, describeActions } from "../../plan/summary.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../printable.ts";
import { type Annotation, listAnnotations, notCheckedCode } from "./annotations.ts";
import type { ObjectDiff } from "./objectDiffs.ts";

/** GitHub takes 65,536 characters. The rest is left for headings and the notes on what was cut. */
const maxBytes = 64_000;
const maxMessageLength = 1_000;

export function printMarkdown(run: PlanRun, diffs: readonly ObjectDiff[]): string {
  const annotations = listAnnotations(run);
  const listItems = (title: string): readonly string[] => annotations.filter((one) => chooseSection(one) === title).map(printItem);
  const sections = [
    ...["Errors", "Deletions", "Warnings", "Not checked", "Notes"].map((title) => ({ title, items: listItems(title) })),
    { title: "Changes", items: diffs.map(printFoldedDiff) },
  ].filter(({ items }) => items.length > 0);
  let remainingBytes = maxBytes;
  const printed = sections.map(({ title, items }, index) => {
    // A long section leaves room for those after it.
    const reserved = 4_000 * (sections.length - 1 - index);
    const fitting = items.filter((item) => {
      const size = Buffer.byteLength(item) + 1;
      if (size > remainingBytes - reserved) return false;
      remainingBytes -= size;
      return true;
    });
    const cut = items.length - fitting.length;
    return [`#### ${title}`, "", ...fitting, ...(cut > 0 ? ["", `${cut} more did not fit into a comment.`] : [])].join("\n");
  });
  return `${[printHeadline(run), ...printed].join("\n\n")}\n`;
}

function printHeadline({ plans, isComplete }: PlanRun): string {
  const counts = countActions(plans);
  const others = describeActions({ ...counts, fail: 0 });
  const outcome =
    counts.fail > 0
      ? `Apply will fail for ${formatCount(counts.fail, "object")}${others && `; ${others}`}`
      : `Apply plan: ${others || "nothing was checked"}`;
  return `### ${outcome}${isComplete ? "" : "; some inputs could not be read"}`;
}

function chooseSection({ severity, isDeletion, code }: Annotation): string {
  if (severity === "error") return "Errors";
  if (isDeletion) return "Deletions";
  return code === notCheckedCode ? "Not checked" : severity === "warning" ? "Warnings" : "Notes";
}

function printItem({ file, start, message }: Annotation): string {
  const shown = message.length > maxMessageLength ? `${message.slice(0, maxMessageLength)}…` : message;
  return `- ${toCodeSpan(`${file}:${start.line}`)} ${toCodeSpan(shown)}`;
}

function printFoldedDiff({ action, title, text }: ObjectDiff): string {
  const fence = chooseFence(text, 3);
  const escaped = title.replace(/[^\w ./-]/gu, (character) => `&#${character.codePointAt(0)};`);
  const label = action === "notChecked" ? "not checked" : action;
  return `<details><summary>${label}: <code>${escaped}</code></summary>\n\n${fence}diff\n${text}${fence}\n\n</details>\n`;
}

function toCodeSpan(text: string): string {
  const fence = chooseFence(text, 1);
  return `${fence} ${sanitizeLine(text)} ${fence}`;
}

/** Longer than any run of backticks in the text. */
function chooseFence(text: string, shortest: number): string {
  return "`".repeat([...text.matchAll(/`+/g)].reduce((length, [run]) => Math.max(length, run.length + 1), shortest));
}
