/** Finds the line of a template that prints a field. */

import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { endOfLine, startOfLine } from "../../../../shared/manifest/lineIndex.ts";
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
  unit: RenderedUnit,
  object: RenderedObject,
  source: FieldSource | undefined,
  name: string,
): OwnTemplateLine | undefined {
  const line = source?.writtenBy ?? source;
  const text = line && unit.rendering.files.get(line.file);
  if (line?.key === undefined || text === undefined || findOwnTemplate(unit, object) === undefined) return undefined;
  if (!isWithin(line.file, unit.release?.chart ?? "")) return undefined;
  const isOwnLine = [name, `"${name}"`, `'${name}'`].includes(text.slice(line.key.start, line.key.end));
  return isOwnLine ? { file: line.file, text, key: line.key, value: line.value } : undefined;
}

/** Like `findOwnTemplateLine`, for the field at `keys`. */
export function findLineAt(unit: RenderedUnit, object: RenderedObject, keys: KeyPath): OwnTemplateLine | undefined {
  return findOwnTemplateLine(unit, object, object.sources.get(toJsonPointer(keys)), String(keys.at(-1)));
}

/**
 * The template that prints the object, unless its chart is fetched or packed. The object's own source does not tell
 * that, since it may be the value that switches the object on.
 */
export function findOwnTemplate({ release }: RenderedUnit, { sources }: RenderedObject): string | undefined {
  if (release === undefined || release.remote !== undefined) return undefined;
  return ["/kind", "/apiVersion", ""]
    .flatMap((pointer) => sources.get(pointer) ?? [])
    .find(
      ({ file, isDeclaration, writtenBy, packedLine }) =>
        !isDeclaration && (writtenBy ?? packedLine) === undefined && isWithin(file, release.chart),
    )?.file;
}

/**
 * Whether the object's template is the place for an edit: it is the user's, no generator overwrites it, and its deployer
 * does not wait for a new version of the chart.
 */
export function hasOwnTemplate(unit: RenderedUnit, object: RenderedObject): boolean {
  const file = findOwnTemplate(unit, object);
  const { identity } = unit.release ?? {};
  const waitsForVersion = identity !== undefined && identity.versionSuffix !== "revision";
  return file !== undefined && !isGeneratedFile(unit.rendering.files.get(file)) && !waitsForVersion;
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

/** The offset of the dash that starts a list item, if the template of its `list` has it. */
export function findItemDash({ sources }: RenderedObject, keys: KeyPath, list: OwnTemplateLine): number | undefined {
  const source = sources.get(toJsonPointer(keys));
  const { file, value } = source?.writtenBy ?? source ?? {};
  if (value === undefined || file !== list.file) return undefined;
  const start = startOfLine(list.text, value.start);
  const indent = /^ *(?=- )/.exec(list.text.slice(start, endOfLine(list.text, start)))?.[0];
  return indent === undefined || start < list.key.start ? undefined : start + indent.length;
}
