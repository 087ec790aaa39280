/**
 * Describes one difference between two versions of an object. For an atomic list or map, or a text of several lines,
 * it lists the hunks.
 */

import { lastAppliedPath } from "../../../../shared/apply/lastApplied.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { equalPaths } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isCollection } from "../../../../shared/fieldpath/value.ts";
import { type Hunk, listHunks } from "../../../../shared/hunks/hunks.ts";
import { describeHiddenValue, readMaskedByteLength } from "../../../../shared/masking/tokens.ts";
import type { DifferingField } from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { shortenDifferingValues } from "../../../../shared/ownership/wording/differingText.ts";
import { formatHunkPlace, formatLineNumbers, formatLines } from "../../../../shared/ownership/wording/hunkText.ts";
import { formatShortFieldPath, formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { truncateStart } from "../../../../shared/util/text.ts";

/** Such as "changes replicas from 5 to 3", or "changes backends: removes canary; stable.weight from 90 to 100". */
export function describeDifference({ path, before, after, isExtraCopy }: DifferingField): string {
  const name = isExtraCopy ? `a duplicate of ${nameField(path)}` : nameField(path);
  // Never show the value of the last-applied annotation, which is a whole manifest.
  const showsValues = !equalPaths(path, lastAppliedPath);
  const describeValue = (value: Value | undefined): string => {
    if (!showsValues || value === undefined || isCollection(value) || path.at(-1)?.kind !== "field") return "";
    const byteCount = typeof value === "string" ? readMaskedByteLength(value) : undefined;
    return byteCount === undefined ? ` (${formatShortValue(value, 40)})` : ` ${describeHiddenValue(byteCount)}`;
  };
  if (before === undefined) return `adds ${name}${describeValue(after)}`;
  if (after === undefined) return `deletes ${name}${describeValue(before)}`;
  const hunks = listHunks({ live: before, file: after });
  if (hunks.every((hunk) => hunk.kind === "value" && hunk.path.length === 0))
    return `changes ${name} ${describeReplacement(before, after)}`;
  const shownParts = selectShownHunks(hunks).map(describeHunk);
  const hiddenCount = hunks.length - shownParts.length;
  if (hiddenCount > 0) shownParts.push(`and ${hiddenCount} more`);
  return `changes ${name}: ${shownParts.join("; ")}`;
}

const maxInnerChanges = 6;
const maxDeepChanges = 2;

/** Changes deep inside a value, such as a CRD's schema, are long. Fewer of them are shown, and removals first. */
function selectShownHunks(hunks: readonly Hunk[]): readonly Hunk[] {
  const isRemoval = ({ kind, file }: Hunk): boolean => kind !== "order" && kind !== "lines" && file === undefined;
  const isShallow = (hunk: Hunk): boolean => formatHunkPlace(hunk).length <= maxPlaceLength;
  const deepHunks = hunks.filter((hunk) => !isShallow(hunk));
  if (deepHunks.length <= maxDeepChanges) return hunks.slice(0, maxInnerChanges);
  const shownDeepHunks = [...deepHunks.filter(isRemoval), ...deepHunks.filter((hunk) => !isRemoval(hunk))];
  return [
    ...hunks.filter(isShallow).slice(0, maxInnerChanges - maxDeepChanges),
    ...shownDeepHunks.slice(0, maxDeepChanges),
  ];
}

/**
 * Formats a field's short name. Prefixes "the template's" to a template's metadata, since a pod label would otherwise
 * read like a label of the object itself.
 */
export function nameField(path: FieldPath): string {
  const isTemplateMetadata = path.some((step, index) => index > 0 && step.kind === "field" && step.name === "metadata");
  return `${isTemplateMetadata ? "the template's " : ""}${formatShortFieldPath(path)}`;
}

function describeReplacement(before: Value, after: Value): string {
  const [beforeText, afterText] = shortenDifferingValues(before, after);
  return beforeText === afterText ? `to another value ${afterText}` : `from ${beforeText} to ${afterText}`;
}

/** A place inside a CRD's schema has hundreds of characters, and its end says most. */
const maxPlaceLength = 70;

/** The hunk's `live` side is the value before, and its `file` side the value after. */
function describeHunk(hunk: Hunk): string {
  const { kind, path, items, live: before, file: after } = hunk;
  const place = truncateStart(formatHunkPlace(hunk), maxPlaceLength);
  if (kind === "order") return `reorders ${place || "the items"}`;
  if (kind === "lines") {
    const lines = `${formatLineNumbers(hunk)}${place && ` of ${place}`}`;
    const [beforeText, afterText] = formatLines(hunk);
    if (before === undefined) return `adds ${lines} (${afterText})`;
    return after === undefined ? `removes ${lines} (${beforeText})` : `${lines} from ${beforeText} to ${afterText}`;
  }
  if (before === undefined) return `adds ${place}`;
  if (after === undefined) return `removes ${place}`;
  // The two values say which item of a list of scalars it is.
  const isItem = path.at(-1)?.kind === "index";
  const name = isItem ? formatHunkPlace({ path: path.slice(0, -1), items: items.slice(0, -1) }) : place;
  return `${name} ${describeReplacement(before, after)}`.trimStart();
}
