/** Words one row of a plan: on its own line if the values fit, and otherwise as a diff. Hidden values must be tokens. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { findDifferingTags, parseImageReference } from "../../../../shared/manifest/imageReference.ts";
import { containsMaskToken, describeMaskedSecrets } from "../../../../shared/masking/tokens.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { toSanitizedLine } from "../../../../shared/util/text.ts";
import { isContestedRow, type PlanRow, staysAsLive } from "../../rules/threeWayDiff/planRows.ts";
import { type DiffDraft, finishDiff, noDiff, type RowDiff } from "./rowDiff.ts";
import { draftDiff } from "./valueDiff.ts";
import { printFlow } from "./valueYaml.ts";

export interface RowText extends RowDiff {
  readonly sign: "+" | "-" | "~" | "=";
  /** Such as "6 → 2". */
  readonly text: string;
}

/** How much of a plan is printed. */
export interface RowDetail {
  readonly isVerbose?: boolean | undefined;
}

/** How many characters of values a row holds. */
const maxValueLength = 56;
const equalRemark = "(equal)";

/** Says whose change a row is. Empty for the user's own. */
export function describeEffect({ effect, author }: PlanRow): string {
  switch (effect) {
    case "conflicts":
      return `conflicts with ${author ?? "an earlier write"}`;
    case "undoes":
      return `undoes ${author ?? "a change in the cluster"}`;
    case "overwrites":
      return `overwrites ${author ?? "the live value"}`;
    case "not-arriving":
      return `your edit does not arrive${author === undefined ? "" : `: ${author} holds it`}`;
    case "stays":
      return author === undefined ? "stays" : `stays, from ${author}`;
    case "may-change":
      return "may change";
    case "changes":
      return "";
  }
}

function getRowSign(row: PlanRow): RowText["sign"] {
  if (staysAsLive(row)) return "=";
  if ((row.before === undefined) === (row.after === undefined) || isValueOfItem(row.path)) return "~";
  return row.before === undefined ? "+" : "-";
}

export function describeValues(
  row: PlanRow & { readonly isWhole?: boolean | undefined },
  { isVerbose = false }: RowDetail = {},
): RowText {
  const sign = getRowSign(row);
  if (row.summary !== undefined) return { ...noDiff, sign, text: row.summary };
  const tags = isVerbose || sign === "=" ? undefined : describeTags(row);
  if (tags !== undefined) return { ...noDiff, sign, ...tags };
  const text = describeInRow(row);
  if (text !== undefined) return { ...noDiff, sign, text };
  const diff = finishDiff(getDraft(row), isVerbose || row.isWhole === true);
  const lines = sign === "=" ? diff.lines.map((line) => ({ ...line, sign: " " as const })) : diff.lines;
  return { ...diff, lines, sign, text: row.isSameValue ? equalRemark : "" };
}

/** Shows only the tags of two images from one repository. Their digests count as folded. */
export function describeTags(row: PlanRow): Pick<RowText, "text" | "foldedCount"> | undefined {
  const { path, before = null, after = null } = row;
  const tags = containsMaskToken([before, after]) ? undefined : findDifferingTags(path, before, after);
  if (tags === undefined || tags.join("").length > maxValueLength) return undefined;
  const hasDigest = [before, after].some((image) => parseImageReference(String(image)).digest !== undefined);
  return { text: tags.join(" → "), foldedCount: Number(hasDigest) };
}

function listSides(row: PlanRow): Record<"before" | "after", Value | undefined> {
  const trim = (value: Value | undefined): Value | undefined =>
    value === undefined ? undefined : withoutItemKeys(value, row.path);
  return { before: trim(row.before), after: staysAsLive(row) ? undefined : trim(row.after) };
}

/** Undefined if the values need lines of their own. */
function describeInRow(row: PlanRow): string | undefined {
  const { before, after } = listSides(row);
  if (before !== undefined && after !== undefined) return describeReplacement(before, after, row.isSameValue === true);
  const text = printValue(before ?? after ?? "(none)");
  const isOfItem = isValueOfItem(row.path) && !staysAsLive(row);
  if (text === undefined || !(isContestedRow(row) || isOfItem)) return text;
  const none = isOfItem ? "(no value)" : "(none)";
  return before === undefined ? `${none} → ${text}` : `${text} → ${none}`;
}

/** Such a row has the name of its item, as in `env[QUEUE]`, although the item neither comes nor goes. */
function isValueOfItem(path: FieldPath): boolean {
  const last = path.at(-1);
  return last?.kind === "field" && last.name === "value" && path.at(-2)?.kind === "key";
}

function describeReplacement(before: Value, after: Value, isSameValue: boolean): string | undefined {
  if (equalValues(before, after)) return [printValue(after), equalRemark].filter(Boolean).join(" ");
  if (isCollection(before) && isCollection(after)) return undefined;
  const plainTexts = [before, after].map(printValue);
  const isHidden = containsMaskToken([before, after]);
  const needsQuotes = plainTexts[0] === plainTexts[1] && !isHidden;
  const [beforeText, afterText] = needsQuotes
    ? [before, after].map((one) => printFlow(one, maxValueLength))
    : plainTexts;
  if (beforeText === undefined || afterText === undefined) return undefined;
  if (toSanitizedLine(beforeText) === toSanitizedLine(afterText)) return isHidden ? `${afterText}, changed` : undefined;
  if (beforeText.length + afterText.length > maxValueLength) return undefined;
  return `${beforeText} → ${afterText}${isSameValue ? ` ${equalRemark}` : ""}`;
}

/** A string that stands alone needs no quotes, even if it looks like a number. */
function printValue(value: Value): string | undefined {
  const trimmedText = typeof value === "string" ? value.trim() : "";
  const text = trimmedText === "" || trimmedText.includes("\n") ? printFlow(value, maxValueLength) : trimmedText;
  const readableText = text && describeMaskedSecrets(text);
  return readableText !== undefined && readableText.length <= maxValueLength ? readableText : undefined;
}

/** Memoized, since a row's lines are counted before they are printed. */
const getDraft = memoize((row: PlanRow): DiffDraft => {
  const sides = listSides(row);
  if (!isContestedRow(row)) return draftDiff({ ...sides, base: undefined });
  if (row.base !== undefined) return draftDiff({ ...sides, base: withoutItemKeys(row.base, row.path) });
  // Without the last applied value, only a single difference is certain to be the contested one.
  const { lines, steps } = draftDiff({ ...sides, base: undefined });
  return { lines, steps: steps.map((step) => ({ ...step, isTheirs: steps.length === 1 && step.removed.length > 0 })) };
});

/** The row's name already has an item's keys. */
function withoutItemKeys(value: Value, path: FieldPath): Value {
  const last = path.at(-1);
  if (last?.kind !== "key" || !isMap(value)) return value;
  const rest = new Map([...value].filter(([name]) => last.keys.every((key) => key.name !== name)));
  return rest.size === 1 ? (rest.get("value") ?? rest) : rest;
}
