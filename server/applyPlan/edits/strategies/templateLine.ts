/** Finds the line of a template that prints a field. */

import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { FieldSource, PrintedField, RenderedObject } from "../../../desiredState/render/public.ts";
import { isWithin } from "../../../io/files/public.ts";

export interface OwnTemplateLine {
  readonly file: string;
  /** The text of the whole template. */
  readonly text: string;
  readonly key: Range;
  /** The rest of the line after the key. */
  readonly value: Range;
}

/**
 * Returns undefined if the user cannot edit the template, or if the field has no line of its own, as in the output of
 * `toYaml`.
 */
export function findOwnTemplateLine(
  { release, rendering }: RenderedUnit,
  object: RenderedObject,
  source: FieldSource | undefined,
  name: string,
): OwnTemplateLine | undefined {
  const line = source?.writtenBy ?? source;
  const text = line && rendering.files.get(line.file);
  if (line?.key === undefined || text === undefined || release === undefined) return undefined;
  if (release.remote !== undefined || object.sources.get("")?.isDeclaration || !isWithin(line.file, release.chart))
    return undefined;
  const isOwnLine = [name, `"${name}"`, `'${name}'`].includes(text.slice(line.key.start, line.key.end));
  return isOwnLine ? { file: line.file, text, key: line.key, value: line.value } : undefined;
}

/** A line's value without its quotes and its comment. `start` is its offset in the template. */
export function readTemplateValue({ text, value }: OwnTemplateLine): { readonly start: number; readonly code: string } {
  const written = text.slice(value.start, value.end);
  const commentStart = written.indexOf(" #", Math.max(written.lastIndexOf("}}"), 0));
  const code = commentStart < 0 ? written : written.slice(0, commentStart).trimEnd();
  const isQuoted = code.length > 1 && /^["']/.test(code) && code.endsWith(code.charAt(0));
  return isQuoted ? { start: value.start + 1, code: code.slice(1, -1) } : { start: value.start, code };
}

/** What the template prints at `keys`. A field without a line of its own has the facts of the nearest field around it. */
export function findPrintedField(
  { rendering }: RenderedUnit,
  object: RenderedObject,
  keys: KeyPath,
): PrintedField | undefined {
  for (let depth = keys.length; depth > 0; depth--) {
    const source = object.sources.get(toJsonPointer(keys.slice(0, depth)));
    const printed = source && rendering.readPrintedField?.(String(keys[depth - 1]), source);
    if (printed !== undefined) return depth === keys.length ? printed : { ...printed, fixedItems: [] };
  }
  return undefined;
}
