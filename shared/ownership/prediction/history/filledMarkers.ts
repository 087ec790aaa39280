/**
 * Finds a file's markers by what the last apply left in their place. That is known from the tool's record, from the
 * revision of a pod template, and for any field that the applier still owns. Git tells a marker from an edit.
 */

import { isSubsetOf } from "../../../fieldpath/compare.ts";
import { type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import {
  isCollection,
  isList,
  isMap,
  listScalarTexts,
  mapItems,
  mapValues,
  someString,
  type Value,
} from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { pairItems } from "../../../hunks/pairItems.ts";
import {
  type DifferingRun,
  isFilledMarker,
  isFilledWord,
  listConstantNames,
  listMarkedNames,
  listReplacements,
  mayHaveMarker,
  pairChangedLines,
} from "../../../manifest/markerLines.ts";
import { withoutKeyPath } from "../../../manifest/setValue.ts";
import { getChildValue, listValueChildren, typeAtPath } from "../../../typed/atPath.ts";
import type { LastFill } from "../../model/history.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../owners/owners.ts";
import { findBase } from "./base.ts";
import { listValuesAtLastWrite, someKnownValue } from "./earlierVersions.ts";

export interface FilledMarkers extends Pick<LastFill, "manifest"> {
  /** What each line or list item with a marker has become. It may be secret, and is not for output. */
  readonly lines: ReadonlyMap<string, string>;
  readonly filled: ReadonlySet<string>;
  /** The markers of fields that others have taken, and of which no record exists. They may be sent as written. */
  readonly possible: ReadonlySet<string>;
}

interface Trace {
  readonly snapshot: Snapshot;
  /** Whether a field of the compared object is as the last apply left it. */
  readonly isApplied: (path: FieldPath) => boolean;
  readonly filled: Set<string>;
  readonly possible: Set<string>;
  readonly lines: Map<string, string>;
}

const maxMarkers = 500;

export function findFilledMarkers(snapshot: Snapshot, live: LiveObject): FilledMarkers {
  const { record, revision } = findBase(snapshot);
  const found = { filled: new Set<string>(), possible: new Set<string>(), lines: new Map<string, string>() };
  const recorded = record ?? revision?.manifest;
  const manifest =
    recorded && traceFields({ ...found, snapshot, isApplied: () => true }, [], snapshot.object.value, recorded);
  const entry = findAppliersManagedFieldsEntry(snapshot);
  if (record === undefined)
    traceFields(
      { ...found, snapshot, isApplied: (path) => entry !== undefined && has(entry.fields, path) },
      [],
      revision === undefined ? snapshot.object.value : withoutKeyPath(snapshot.object.value, ["spec", "template"]),
      live.object,
    );
  return { ...found, manifest };
}

/** Descends to the fields that have one owner. Like each step below, it returns `applied` with the file's markers. */
function traceFields(trace: Trace, path: FieldPath, written: Value | undefined, applied: Value): Value {
  if (written === undefined || isSubsetOf(written, applied)) return applied;
  if (isMap(written) && isMap(applied))
    return mapValues(applied, (child, key) => traceFields(trace, [...path, field(key)], written.get(key), child));
  const type = typeAtPath(trace.snapshot.kind.type, path);
  const items = isList(applied) ? listValueChildren(applied, type) : [];
  if (!isList(written) || !isList(applied) || items[0]?.element.kind !== "key") {
    if (isTooLargeToMerge(written) || !someString(written, mayHaveMarker)) return applied;
    if (!trace.isApplied(path)) addPossibleMarkers(trace, listScalarTexts(written).flatMap(listMarkedNames));
    return traceValue(trace, path, written, applied);
  }
  return mapItems(applied, (item, index) => {
    const element = items[index]?.element;
    if (element === undefined) return item;
    // An item whose key is a marker is found by its place.
    const counterpart =
      getChildValue(written, element, type) ?? (written.length === applied.length ? written[index] : undefined);
    return traceFields(trace, [...path, element], counterpart, item);
  });
}

function traceValue(trace: Trace, path: FieldPath, written: Value | undefined, applied: Value): Value {
  if (written === applied) return applied;
  if (isMap(written) && isMap(applied))
    return mapValues(applied, (child, key) => traceValue(trace, path, written.get(key), child));
  if (isList(written) && isList(applied)) {
    const pairs =
      written.every(isText) && applied.every(isText)
        ? pairChangedLines(written, applied)
        : pairItems(written, applied, { fallsBackToPosition: true });
    const writtenByIndex = new Map([...pairs].map(([index, appliedIndex]) => [appliedIndex, written[index]]));
    return mapItems(applied, (item, index) => traceValue(trace, path, writtenByIndex.get(index), item));
  }
  if (!isText(written) || isCollection(applied) || applied === null) return applied;
  const writtenLines = written.split("\n");
  const lines = String(applied).split("\n");
  const pairs = [...pairChangedLines(writtenLines, lines)];
  const restored = pairs.filter(([index, appliedIndex]) => {
    const line = traceLine(trace, path, writtenLines[index] ?? "", lines[appliedIndex] ?? "", !isText(applied));
    const isRestored = line !== lines[appliedIndex];
    lines[appliedIndex] = line;
    return isRestored;
  });
  return restored.length === 0 ? applied : lines.join("\n");
}

function isText(value: Value | undefined): value is string {
  return typeof value === "string";
}

function traceLine(trace: Trace, path: FieldPath, written: string, applied: string, isNoText: boolean): string {
  if (trace.filled.size >= maxMarkers) return applied;
  const replacements = listReplacements(written, applied);
  if (!trace.isApplied(path)) {
    for (const replacement of replacements)
      addPossibleMarkers(
        trace,
        isFilledMarker(replacement) ? [replacement.written] : listConstantNames(replacement.written),
      );
    return applied;
  }
  const markers = replacements.filter((replacement) => isMarker(trace.snapshot, path, replacement, isNoText));
  for (const marker of markers) trace.filled.add(marker.written);
  if (markers.length === 0 || markers.length < replacements.length) return applied;
  trace.lines.set(written, applied);
  return written;
}

function addPossibleMarkers({ snapshot, possible }: Trace, markers: readonly string[]): void {
  for (const marker of markers.slice(0, Math.max(maxMarkers - possible.size, 0)))
    if (!isExpandedByKubernetes(snapshot, marker)) possible.add(marker);
}

/** Whether the text is `$(NAME)` for a variable that the object declares. */
function isExpandedByKubernetes({ object }: Snapshot, text: string): boolean {
  return text.startsWith("$(") && someString(object.value, (name) => text === `$(${name})`);
}

function isMarker(snapshot: Snapshot, path: FieldPath, replacement: DifferingRun, isNoText: boolean): boolean {
  if (!isFilledMarker(replacement) && !isFilledWord(replacement)) return false;
  const hasMarker = (value: Value): boolean => someString(value, (text) => text.includes(replacement.written));
  const valuesAtLastWrite = listValuesAtLastWrite(snapshot, path);
  // The files had it when they were applied, and it did not arrive.
  if (valuesAtLastWrite.length > 0 && valuesAtLastWrite.every(hasMarker)) return true;
  // A chart's new version changes many texts, and no version of the user's files shows that.
  if (snapshot.policy?.release !== undefined || isExpandedByKubernetes(snapshot, replacement.written)) return false;
  const hadAppliedText = (value: Value): boolean =>
    String(value) === replacement.applied || someString(value, (text) => text.includes(replacement.applied));
  const isEdit = someKnownValue(snapshot, path, (value) => !hasMarker(value) && hadAppliedText(value));
  return !isEdit && (isFilledMarker(replacement) || isNoText);
}
