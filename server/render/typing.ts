/**
 * Patches the last rendering with an edit immediately, until the next render confirms it.
 * Invariant: nothing is guessed. An edit outside rendered values only shifts the source ranges after it.
 */
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { locateWholeFile, parseLocatedDocuments } from "./locatedValues.ts";
import { appendToPointer, Refused, type RenderedObject, type Rendering, type Source } from "./model.ts";

/** Updates a rendering for the new text of one input file. */
export function updateRendering(rendering: Rendering, file: string, text: string): Rendering {
  const before = rendering.files.get(file);
  if (before === undefined || before === text) return rendering;
  const change = diffTexts(before, text);
  const objects = rendering.objects.map((object) => applyEditToObject(object, file, text, change));
  return { ...rendering, objects, files: new Map([...rendering.files, [file, text]]), hasPendingEdits: true };
}

/** Where a range of a text lies after an edit. A range that the edit cut becomes the start of the edit. */
export function followEdit(range: Range, before: string, after: string): Range {
  if (before === after) return range;
  const change = diffTexts(before, after);
  return isCut(range, change) ? { start: change.start, end: change.start } : shiftRange(range, change);
}

/** The replaced range, and the shift of the text after it. */
interface Change extends Range {
  readonly delta: number;
  /** Inserted lines displace the existing value, whereas other inserted text extends it. */
  readonly hasLines: boolean;
}

function diffTexts(before: string, after: string): Change {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let same = 0;
  while (same < shorter - start && before[before.length - 1 - same] === after[after.length - 1 - same]) same++;
  const hasLines = after.slice(start, after.length - same).includes("\n");
  return { start, end: before.length - same, delta: after.length - before.length, hasLines };
}

function applyEditToObject(object: RenderedObject, file: string, text: string, change: Change): RenderedObject {
  const moved = new Map<string, Source>();
  const values = new Map<string, Value>();
  for (const [at, source] of object.sources) {
    const { writtenBy, ...setter } = source;
    if (writtenBy?.file === file && writtenBy.value.end >= change.start)
      moved.set(
        at,
        isCut(writtenBy.value, change) ? setter : { ...setter, writtenBy: { ...writtenBy, ...locateAfterEdit(writtenBy, change) } },
      );
    if (source.file !== file || source.value.end < change.start) continue;
    if (isCut(source.key, change) || isCut(source.value, change)) {
      moved.set(at, { ...source, file: "" });
      continue;
    }
    const next = { ...(moved.get(at) ?? source), ...locateAfterEdit(source, change) };
    moved.set(at, next);
    if (source.value.start > change.start || change.end > source.value.end) continue;
    const value = computeEditedValue(text, next);
    if (value !== undefined) values.set(at, value);
  }
  if (moved.size === 0) return object;
  const value = values.size === 0 ? object.value : replaceAtPointers(object.value, "", values);
  return { ...object, value, sources: new Map([...object.sources, ...moved]) };
}

function locateAfterEdit({ key, value }: Pick<Source, "key" | "value">, change: Change): Pick<Source, "key" | "value"> {
  return { value: shiftRange(value, change), key: key && shiftRange(key, change) };
}

/** Whether the change removes part of the range together with text outside it. */
function isCut(range: Range | undefined, { start, end }: Change): boolean {
  if (range === undefined || end <= range.start || start >= range.end) return false;
  return start < range.start || end > range.end;
}

function shiftRange({ start, end }: Range, { delta, hasLines, ...change }: Change): Range {
  const isBehind = start >= change.end && (start > change.start || hasLines);
  return { start: isBehind ? start + delta : start, end: end >= change.end ? end + delta : end };
}

/** Computes the rendered value for an edited source; undefined if it is unknown or not a scalar. */
function computeEditedValue(text: string, { value: { start, end }, around, isText }: Source): Value | undefined {
  if (around === undefined) return undefined;
  const written = text.slice(start, end);
  const value = isText ? written : parseScalar(written);
  if (around.before === "" && around.after === "") return value;
  return typeof value === "string" ? around.before + value + around.after : undefined;
}

function parseScalar(written: string): Value | undefined {
  // A block scalar can't be parsed without its indentation context.
  if (/^[|>]/.test(written)) return undefined;
  try {
    const [document] = parseLocatedDocuments(written, locateWholeFile("", written));
    return document === undefined || isMap(document.value) || isList(document.value) ? undefined : document.value;
  } catch (error) {
    if (error instanceof Refused) return undefined;
    throw error;
  }
}

/** Replaces the values at the given JSON pointers and shares the unchanged subtrees. */
function replaceAtPointers(value: Value, at: string, values: ReadonlyMap<string, Value>): Value {
  const own = values.get(at);
  if (own !== undefined && !isMap(value) && !isList(value)) return own;
  if (isList(value)) return value.map((item, index) => replaceAtPointers(item, `${at}/${index}`, values));
  if (isMap(value)) return new Map([...value].map(([name, below]) => [name, replaceAtPointers(below, appendToPointer(at, name), values)]));
  return value;
}
