/** A fix of a rendered object as changes of its values, which the other modules here write into the user's files. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { Keys } from "../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { Analysis } from "../../analysis/analysis.ts";
import { shiftRange } from "../../analysis/locations.ts";
import { appendToPointer, type RenderedObject, type Source } from "../../render/model.ts";
import type { Build } from "../builds.ts";
import { toFieldPath } from "../sourceLocations.ts";

export interface RenderedFix {
  readonly analysis: Analysis;
  readonly build: Build;
  readonly object: RenderedObject;
  readonly snapshot: Snapshot;
  /** The object after the fix. */
  readonly fixed: Value;
  readonly changes: readonly ValueChange[];
}

export interface ValueChange {
  readonly keys: Keys;
  /** The same as a JSON pointer. */
  readonly at: string;
  /** Undefined if the field is removed. */
  readonly value: Value | undefined;
  /** True if the field is added or a list or map is replaced, so that there is no scalar to edit. */
  readonly isNew: boolean;
}

/** A fix that is made in a patch or in chart values instead of where the field is written. */
export interface Override {
  readonly title: string;
  readonly file: string;
  /** The whole new text of the file. */
  readonly text: string;
  /** The other units that the edit changes too, although it was simulated for one only. */
  readonly alsoFor?: readonly string[];
}

/** `edits` change the rendered text, within this one of its documents. */
export function readRenderedFix(analysis: Analysis, build: Build, document: number, edits: readonly TextEdit[]): RenderedFix | undefined {
  const [part, object] = [build.file.parts[document], build.rendering.objects[document]];
  const snapshot = part && analysis.snapshots(build.file, part)[0];
  if (part === undefined || object === undefined || snapshot === undefined) return undefined;
  const within = edits.map(({ range, newText }) => ({ range: shiftRange(range, -part.start), newText }));
  const fixed = parseDocument(applyEdits(part.text, within)).objects[0]?.value;
  return fixed === undefined ? undefined : { analysis, build, object, snapshot, fixed, changes: listChanges(object.value, fixed, []) };
}

export function toPointer(keys: Keys): string {
  return keys.map(String).reduce((at, key) => appendToPointer(at, key), "");
}

function listChanges(before: Value | undefined, after: Value | undefined, keys: Keys): readonly ValueChange[] {
  const change = (isNew: boolean): readonly ValueChange[] => [{ keys, at: toPointer(keys), value: after, isNew }];
  if (before === undefined || after === undefined) return change(before === undefined);
  if (equalValues(before, after)) return [];
  if (isMap(before) && isMap(after))
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) => listChanges(before.get(key), after.get(key), [...keys, key]));
  if (isList(before) && isList(after) && before.length === after.length)
    return before.flatMap((value, index) => listChanges(value, after[index], [...keys, index]));
  return change([before, after].some((value) => isMap(value) || isList(value)));
}

/** The value to write so that it is rendered as `value`: of an image, for example, only the tag. */
export function stripAround(value: Value, around: Source["around"]): Value | undefined {
  if (around === undefined) return undefined;
  const { before, after } = around;
  if (before === "" && after === "") return value;
  if (typeof value !== "string" || !value.startsWith(before) || !value.endsWith(after)) return undefined;
  return value.slice(before.length, value.length - after.length);
}

/**
 * One label or image tag can feed many fields, but the fix was simulated for only one. Returns whether all of them
 * would get their live values. `isFed` picks their sources among scalars, or among lists and maps if that is what is
 * written.
 */
export function suitsAllUses(
  { analysis, build }: RenderedFix,
  written: Value,
  isFed: (source: Source, object: RenderedObject) => boolean,
): boolean {
  const isCollection = (value: Value): boolean => isMap(value) || isList(value);
  const uses = build.rendering.objects.flatMap((object, index) =>
    listFields(object.value, "").flatMap(([at, value]) => {
      const source = object.sources.get(at);
      return source !== undefined && isFed(source, object) && isCollection(value) === isCollection(written)
        ? [{ object, index, at, source }]
        : [];
    }),
  );
  if (uses.length <= 1) return true;
  return uses.every(({ object, index, at, source }) => {
    const part = build.file.parts[index];
    const { live, kind } = (part && analysis.snapshots(build.file, part)[0]) ?? {};
    const around = source.around ?? source.chartValue?.around;
    if (around === undefined || kind === undefined || live?.state !== "live") return false;
    const current = valueAtPath(live.live.object, toFieldPath(object.value, at, kind.type), kind.type);
    const isPart = around.before + around.after !== "";
    return current !== undefined && equalValues(current, isPart ? `${around.before}${String(written)}${around.after}` : written);
  });
}

function listFields(value: Value, at: string): readonly (readonly [at: string, value: Value])[] {
  const children = isMap(value) || isList(value) ? [...value.entries()] : [];
  return [[at, value], ...children.flatMap(([key, child]) => listFields(child, appendToPointer(at, String(key))))];
}
