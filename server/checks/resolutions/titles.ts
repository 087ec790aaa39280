/**
 * Shortens field names and values for fix titles. A menu shows about 60 characters, and the diagnostic already marks
 * the field. A name is never cut, so a long one makes a longer title.
 */

import { type FieldPath, getFieldName } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { removalLabel } from "../../../shared/intents.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import {
  formatItemName,
  formatShortFieldPath,
  formatShortPathElement,
  formatShortValue,
  shortenFieldPath,
} from "../../../shared/ownership/wording/words.ts";
import { truncate } from "../../../shared/util/text.ts";
import { describeRemovalOutcome, type LiveOutcome } from "./liveOutcome.ts";
import type { RemovalCost } from "./removal.ts";

export const maxTitleLength = 60;

/**
 * Builds a title that names a field. If the name is too long, its longest suffix that fits is used, such as
 * "livenessProbe.initialDelaySeconds". If the full name fits, `remarks` follow in parentheses. Remarks are dropped from
 * the start of that list until the rest fit.
 */
export function fitFieldIntoTitle(
  path: FieldPath,
  composeTitle: (name: string) => string,
  remarks: readonly string[] = [],
): string {
  const fullTitle = composeTitle(formatFieldName(path));
  const titleWithRemarks = remarks
    .map((_, startIndex) => `${fullTitle} (${remarks.slice(startIndex).join("; ")})`)
    .find(({ length }) => length <= maxTitleLength);
  if (titleWithRemarks !== undefined) return titleWithRemarks;
  if (fullTitle.length <= maxTitleLength) return fullTitle;
  return composeTitle(fitFieldName(path, maxTitleLength - composeTitle("").length));
}

export interface RemovalTitleFacts {
  /** The managers that look after the field from then on, if that is all there is to say. */
  readonly keeper: string | undefined;
  readonly cost: RemovalCost;
  readonly dropsEdit: boolean;
  readonly outcome: LiveOutcome;
}

/** A longer path is named by its end, so that a menu still shows what becomes of the value. */
const maxRemovedNameLength = 32;

/** Builds the title of a field's removal: what becomes of the live value, and who keeps it or what a new cluster lacks. */
export function composeRemovalTitle(path: FieldPath, { keeper, cost, dropsEdit, outcome }: RemovalTitleFacts): string {
  const result =
    keeper === undefined || dropsEdit
      ? describeRemovalOutcome(outcome, cost.lack)
      : `${describeRemovalOutcome(outcome, undefined)}, left to ${keeper}`;
  return `${removalLabel} ${fitFieldName(path, maxRemovedNameLength)}${dropsEdit ? " and your edit" : ""}: ${result}`;
}

/** The longest suffix of a field's name that fits, or else its last step. */
function fitFieldName(path: FieldPath, maxLength: number): string {
  // The `value` of a named item, such as a variable, goes by that name.
  const lastStart = path.length - (getFieldName(path.at(-1)) === "value" && path.at(-2)?.kind === "key" ? 2 : 1);
  const nameSuffixes = path.flatMap((step, startIndex) =>
    startIndex === 0 || (step.kind === "field" && startIndex <= lastStart)
      ? [formatFieldName(path.slice(startIndex))]
      : [],
  );
  return nameSuffixes.find((name) => name.length <= maxLength) ?? formatFieldName(path.slice(lastStart));
}

/** Formats a field's name for a title. A leading list item is named by its bare key: `LOG_LEVEL`, not `[LOG_LEVEL]`. */
function formatFieldName(path: FieldPath): string {
  const [first, ...rest] = shortenFieldPath(path);
  if (first === undefined || first.kind === "field") return formatShortFieldPath(path);
  return formatItemName(first) + rest.map(formatShortPathElement).join("");
}

/** Builds a title with the longest prefix of the text that fits. */
export function fitTextIntoTitle(text: string, composeTitle: (text: string) => string): string {
  return composeTitle(truncate(text, maxTitleLength - composeTitle("").length));
}

/** Builds a title with a value. A long string is cut to the part that differs from the other value: "…:1.5.0". */
export function fitValueIntoTitle(
  value: Value,
  otherValue: Value | undefined,
  composeTitle: (value: string) => string,
): string {
  const availableLength = maxTitleLength - composeTitle("").length;
  // Reserve two characters for the quotes or ellipses.
  const text =
    otherValue === undefined
      ? formatShortValue(value, availableLength)
      : shortenDifferingValues(value, otherValue, availableLength - 2)[0];
  return fitTextIntoTitle(text, composeTitle);
}

/** Appends `remark` in parentheses. Uses the first of `titles` that leaves room for it, or else the last. */
export function addRemarkToTitle(titles: readonly string[], remark: string): string {
  const composeTitle = (text: string): string => `${text} (${remark})`;
  return composeTitle(titles.find((title) => composeTitle(title).length <= maxTitleLength) ?? titles.at(-1) ?? "");
}
