/**
 * Applies a text edit to the last rendering, to give immediate results until the next render finishes.
 * Invariant: nothing is guessed. An edit outside rendered values only shifts the source ranges after it.
 */
import { splitJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, mapItems, mapValues, type Value } from "../../../shared/fieldpath/value.ts";
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { parseDocumentsIfValid } from "./locatedValues.ts";
import type { FieldSource, RenderedObject, Rendering } from "./model.ts";

/** Updates a rendering for the new text of one input file. */
export function applyEditToRendering(rendering: Rendering, file: string, text: string): Rendering {
  const oldText = rendering.files.get(file);
  if (oldText === undefined || oldText === text) return rendering;
  const change = diffTexts(oldText, text);
  const objects = rendering.objects.map((object) => applyEditToObject(object, file, text, change));
  return { ...rendering, objects, files: new Map([...rendering.files, [file, text]]), hasPendingEdits: true };
}

/**
 * Maps a range in the old text to the new text. If the edit overlaps a boundary of the range, returns an empty range at
 * the start of the edit.
 */
export function mapRangeThroughEdit(range: Range, oldText: string, newText: string): Range {
  if (oldText === newText) return range;
  const change = diffTexts(oldText, newText);
  return doesEditCrossRangeBoundary(range, change)
    ? { start: change.start, end: change.start }
    : shiftRange(range, change);
}

/** A text edit: the replaced range in the old text, and the change in text length. */
interface TextChange extends Range {
  readonly lengthDelta: number;
  /**
   * Whether the inserted text has a line break. Text that is inserted at the start of a value shifts the value if it
   * has a line break, and otherwise becomes part of the value.
   */
  readonly insertsNewline: boolean;
}

function diffTexts(oldText: string, newText: string): TextChange {
  const edit = computeSpanningEdit(oldText, newText);
  return { ...edit.range, lengthDelta: newText.length - oldText.length, insertsNewline: edit.newText.includes("\n") };
}

function applyEditToObject(object: RenderedObject, file: string, text: string, change: TextChange): RenderedObject {
  const newSourcesByPointer = new Map<string, FieldSource>();
  let { value } = object;
  for (const [pointer, oldSource] of object.sources) {
    const source = shiftValuesInText(oldSource, file, change);
    if (source !== oldSource) newSourcesByPointer.set(pointer, source);
    const { writtenBy, ...sourceWithoutWriter } = source;
    if (writtenBy?.file === file && writtenBy.value.end >= change.start)
      newSourcesByPointer.set(
        pointer,
        doesEditCrossRangeBoundary(writtenBy.value, change)
          ? sourceWithoutWriter
          : { ...sourceWithoutWriter, writtenBy: { ...writtenBy, ...locateAfterEdit(writtenBy, change) } },
      );
    if (source.file !== file || source.value.end < change.start) continue;
    if (doesEditCrossRangeBoundary(source.key, change) || doesEditCrossRangeBoundary(source.value, change)) {
      newSourcesByPointer.set(pointer, { ...source, file: "" });
      continue;
    }
    const shiftedSource = { ...(newSourcesByPointer.get(pointer) ?? source), ...locateAfterEdit(source, change) };
    newSourcesByPointer.set(pointer, shiftedSource);
    if (source.value.start > change.start || change.end > source.value.end) continue;
    value = replaceScalar(value, splitJsonPointer(pointer), () => computeEditedValue(text, shiftedSource));
  }
  if (newSourcesByPointer.size === 0) return object;
  return { ...object, value, sources: new Map([...object.sources, ...newSourcesByPointer]) };
}

function shiftValuesInText(source: FieldSource, file: string, change: TextChange): FieldSource {
  if (!source.valuesInText?.some((part) => part.file === file)) return source;
  const valuesInText = source.valuesInText.flatMap((part) => {
    if (part.file !== file) return part;
    const isCut = [part.key, part.value].some((range) => doesEditCrossRangeBoundary(range, change));
    return isCut ? [] : { ...part, ...locateAfterEdit(part, change) };
  });
  return { ...source, valuesInText };
}

function locateAfterEdit(
  { key, value }: Pick<FieldSource, "key" | "value">,
  change: TextChange,
): Pick<FieldSource, "key" | "value"> {
  return { value: shiftRange(value, change), key: key && shiftRange(key, change) };
}

/** Whether the change removes part of the range together with text outside it. */
function doesEditCrossRangeBoundary(range: Range | undefined, { start, end }: TextChange): boolean {
  if (range === undefined || end <= range.start || start >= range.end) return false;
  return start < range.start || end > range.end;
}

function shiftRange({ start, end }: Range, { lengthDelta, insertsNewline, ...change }: TextChange): Range {
  const startsAfterChange = start >= change.end && (start > change.start || insertsNewline);
  return { start: startsAfterChange ? start + lengthDelta : start, end: end >= change.end ? end + lengthDelta : end };
}

/** Computes the rendered value for an edited source; undefined if it is unknown or not a scalar. */
function computeEditedValue(text: string, { value: { start, end }, around, isText }: FieldSource): Value | undefined {
  if (around === undefined) return undefined;
  const sourceText = text.slice(start, end);
  const value = isText ? sourceText : parseScalar(sourceText);
  if (around.before === "" && around.after === "") return value;
  return typeof value === "string" ? around.before + value + around.after : undefined;
}

function parseScalar(yamlText: string): Value | undefined {
  // A block scalar can't be parsed without its indentation context.
  if (/^[|>]/.test(yamlText)) return undefined;
  const [document] = parseDocumentsIfValid("", yamlText);
  return isCollection(document?.value) ? undefined : document?.value;
}

/**
 * Replaces the scalar at a JSON pointer's segments. A map or list is returned unchanged without calling `compute`: the
 * maps that enclose an edited scalar also contain the edit, and need not be parsed again.
 */
function replaceScalar(value: Value, [key, ...rest]: readonly string[], compute: () => Value | undefined): Value {
  if (key === undefined) return isCollection(value) ? value : (compute() ?? value);
  const visit = (child: Value, name: string | number): Value =>
    String(name) === key ? replaceScalar(child, rest, compute) : child;
  if (isList(value)) return mapItems(value, visit);
  return isMap(value) ? mapValues(value, visit) : value;
}
