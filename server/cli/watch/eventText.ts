/** Words a watch event as one line. Managers have their exact names, as in `blame`. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { isCollection, type Value } from "../../../shared/fieldpath/value.ts";
import { describeMaskedSecrets } from "../../../shared/masking/tokens.ts";
import { describeWriteMethod, formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { Manager, OwnerChange, WatchedValueChange } from "./attribution.ts";
import type { Fight } from "./fights.ts";
import type { WatchEvent } from "./objectEvents.ts";
import type { FoldedStatus } from "./statusFolding.ts";

export function describeWatchEvent(event: WatchEvent | FoldedStatus): string {
  switch (event.type) {
    case "change":
      return `${printPath(event.path)}: ${describeValues(event)}, ${describeWriter(event)}`;
    case "ownership":
      return describeOwnerChange(event);
    case "fight":
      return `fight: ${describeFight(event)}`;
    case "foldedStatus":
      return `the status was updated by ${formatManagers(event.writers) || "unknown"}; add --show-status to see each update`;
    case "gap":
      return "changes may have been missed while the watch was broken: the next lines show only their sum";
    case "deleted":
      return "the object was deleted by unknown (a deletion leaves no record)";
    case "created":
      return `the object was created again, with the fields of ${formatManagers(event.managers) || "unknown"}`;
  }
}

const maxValueLength = 80;
/** When two long values start alike, this many characters are shown before their first difference. */
const contextLength = 20;

/** Two long values are shown from where they begin to differ. */
function describeValues({ before, after }: WatchedValueChange): string {
  const textBefore = printValue(before);
  const textAfter = printValue(after);
  let commonLength = 0;
  while (commonLength < textBefore.length && textBefore[commonLength] === textAfter[commonLength]) commonLength++;
  const isLong = Math.max(textBefore.length, textAfter.length) > maxValueLength;
  const start = isLong && textBefore !== textAfter ? Math.max(0, commonLength - contextLength) : 0;
  const clip = (text: string): string =>
    `${start > 0 ? "…" : ""}${text.slice(start, start + maxValueLength)}${text.length > start + maxValueLength ? "…" : ""}`;
  return `${clip(textBefore)} → ${clip(textAfter)}`;
}

/** Larger than any stored object, so that `formatShortValue` cuts nothing off. */
const maxPrintedLength = 4 * 1024 * 1024;

function printValue(value: Value | undefined): string {
  if (value === undefined) return "(none)";
  const isTextWithMasks = typeof value === "string" && value.startsWith("{");
  const text = formatShortValue(isTextWithMasks ? describeMaskedSecrets(value) : value, maxPrintedLength);
  return isCollection(value) ? describeMaskedSecrets(text) : text;
}

function describeWriter({ after, by, takenFrom }: WatchedValueChange): string {
  const formerOwners = takenFrom.length === 0 ? "" : ` from ${formatManagers(takenFrom)}`;
  if (after === undefined)
    return by === undefined ? `removed${formerOwners} by unknown` : `removed by ${formatManagers([by])}`;
  if (by === undefined) return `${takenFrom.length === 0 ? "set" : `taken${formerOwners}`} by unknown`;
  return takenFrom.length === 0 ? `set by ${formatManagers([by])}` : `${formatManagers([by])} took it${formerOwners}`;
}

function describeOwnerChange({ manager, gained, lost }: OwnerChange): string {
  const describe = (verb: string, paths: readonly FieldPath[]): readonly string[] =>
    paths.length === 0 ? [] : [`${verb} ${formatList(paths.map(printPath))}`];
  return `${formatManagers([manager])} ${[...describe("now owns", gained), ...describe("no longer owns", lost)].join(", and ")}, with no change of value`;
}

function describeFight({ path, changeCount, between, unknown }: Fight): string {
  const field = printPath(path);
  const managers = formatManagers(between);
  const count = `(${changeCount} times so far)`;
  switch (unknown) {
    case "removal":
      return `${field} keeps being set by ${managers || "unknown"} and removed by unknown ${count}`;
    case "same-name": {
      const advice =
        between[0]?.operation === "Apply"
          ? ". Applies under one name undo each other: give each writer its own field manager"
          : "";
      return `${field} goes back and forth under the one name ${managers} ${count}; whether that is one writer or several is unknown${advice}`;
    }
    case "no-owner":
      return `${field} goes back and forth ${count}; its writers are unknown`;
    default:
      return `${managers} keep overwriting each other's ${field} ${count}`;
  }
}

function formatManagers(managers: readonly Manager[]): string {
  return formatList(
    managers.map((entry) => `"${entry.manager}" (${describeWriteMethod(entry)})`),
    4,
  );
}
