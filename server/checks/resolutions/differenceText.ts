/**
 * Describes one difference between two versions of an object. For an atomic list or map it lists the inner changes, and
 * for a long text it shows the part that differs.
 */

import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { isCollection, isList, isMap } from "../../../shared/fieldpath/value.ts";
import type { DifferingField } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { maxPairedItems, pairItems } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { getItemDisplayName } from "../../../shared/ownership/wording/changeText.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import { formatShortFieldPath, formatShortValue } from "../../../shared/ownership/wording/words.ts";

/** Such as "changes replicas from 5 to 3", or "changes backends: removes canary; stable.weight from 90 to 100". */
export function describeDifference({ path, before, after }: DifferingField): string {
  const name = nameField(path);
  // Never show the value of the last-applied annotation, which is a whole manifest.
  const showsValues = !equalPaths(path, lastAppliedPath);
  const describeValue = (value: Value | undefined): string =>
    showsValues && value !== undefined && !isCollection(value) && path.at(-1)?.kind === "field"
      ? ` (${formatShortValue(value, 40)})`
      : "";
  if (before === undefined) return `adds ${name}${describeValue(after)}`;
  if (after === undefined) return `deletes ${name}${describeValue(before)}`;
  if (!showsValues) return `updates ${name}`;
  if (!isCollection(before) || !isCollection(after)) return `changes ${name} ${describeReplacement(before, after)}`;
  const parts = listInnerChanges("", before, after);
  const hiddenCount = parts.length - maxInnerChanges;
  const shownParts = parts.slice(0, maxInnerChanges);
  if (hiddenCount > 0) shownParts.push(`and ${hiddenCount} more`);
  return `changes ${name}: ${shownParts.join("; ")}`;
}

const maxInnerChanges = 6;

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

function listInnerChanges(name: string, before: Value | undefined, after: Value | undefined): readonly string[] {
  if (before === undefined) return [`adds ${name}`];
  if (after === undefined) return [`removes ${name}`];
  if (equalValues(before, after)) return [];
  const nameChild = (key: string): string => (name === "" ? key : `${name}.${key}`);
  if (isMap(before) && isMap(after))
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
      listInnerChanges(nameChild(key), before.get(key), after.get(key)),
    );
  if (!isList(before) || !isList(after) || Math.max(before.length, after.length) > maxPairedItems)
    return [`${name} ${describeReplacement(before, after)}`.trimStart()];
  const indexesBefore = pairItems(after, before);
  const keptIndexes = new Set(indexesBefore.values());
  const changes = [
    ...before
      .filter((_, index) => !keptIndexes.has(index))
      .map((item) => `removes ${nameChild(getItemDisplayName(item))}`),
    ...after.flatMap((item, index) => {
      const itemBefore = before[indexesBefore.get(index) ?? -1];
      return listInnerChanges(
        isCollection(item) || itemBefore === undefined ? nameChild(getItemDisplayName(item)) : name,
        itemBefore,
        item,
      );
    }),
  ];
  return changes.length > 0 ? changes : [`reorders ${name === "" ? "the items" : name}`];
}
