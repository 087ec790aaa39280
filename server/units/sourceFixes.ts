/**
 * From the fixes of what a kustomization or a chart makes to edits of the file in which it is written.
 * Invariant: a fix is offered only where an edit of that one file makes the same of the object.
 */

import { equalValues } from "../../shared/fieldpath/compare.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { dropFields } from "../../shared/manifest/dropFields.ts";
import { pathAt } from "../../shared/manifest/locate.ts";
import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { printFlow } from "../../shared/manifest/printYaml.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import { counted } from "../../shared/ownership/words.ts";
import { deducedType } from "../../shared/schema/deduced.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { moved, touches } from "../analysis/locations.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import { type OpenFile, partAt } from "../documents/openFile.ts";
import { maxTitle } from "../fixes/titles.ts";
import type { LocatedFinding, LocatedFix } from "../model/session.ts";
import { pointer, type RenderedObject, type Source } from "../render/model.ts";
import type { Build } from "./builds.ts";
import { isOwn, objectsIn, pairsFrom, pathOf, writtenIn } from "./sourceLocations.ts";
import { writeNull } from "./sourceRemovals.ts";

/**
 * The fixes of what was found in a build and is written in this range of a file, as edits of the file: of the values that it sets, and of fields that
 * it can take away. `fixesIn`: those in the text of the build.
 */
export function fixesFrom(
  analysis: Analysis,
  documentCache: Pick<DocumentCache, "document">,
  build: Build,
  file: OpenFile,
  range: Range,
  fixesIn: (range: Range) => readonly LocatedFix[],
): readonly LocatedFix[] {
  const found = pairsFrom(analysis, build, file).filter(({ here }) => touches(here.range, range));
  return found.flatMap(({ built, here }) =>
    fixesIn(built.range).flatMap((fix) => {
      const written = fix.edits.length === 0 ? unwritten : editsFrom(analysis, documentCache, build, file, built.document, fix.edits);
      if (written === undefined) return [];
      const { edits, isNull } = written;
      // Nobody writes null by hand but to keep out of the way of somebody who sets the field everywhere.
      if (isNull && !fix.preferred) return [];
      const said = isNull ? fix.title.replace(/^Remove (.*?) from the file/, "Write null for $1") : fix.title;
      const title = edits.length === 0 ? said : titleOf(said, build);
      const link = isNull ? { link: "Write null" } : {};
      return [
        { ...fix, ...link, title, edits, findings: [here], preferred: fix.preferred && build.alsoIn.length === 0, version: file.version },
      ];
    }),
  );
}

/** All that is safe to fix in a file, as one; undefined where there is nothing. `safeIn`: the same in a document of the build, of these findings. */
export function fixAllFrom(
  analysis: Analysis,
  documentCache: Pick<DocumentCache, "document">,
  build: Build,
  file: OpenFile,
  safeIn: (document: number, findings: readonly LocatedFinding[]) => LocatedFix | undefined,
): readonly LocatedFix[] {
  // What others are made of too is for somebody to decide.
  if (build.alsoIn.length > 0) return [];
  const pairs = pairsFrom(analysis, build, file);
  const done = new Set<string>();
  return build.file.parts.flatMap((_, document) => {
    const found = pairs.filter(({ built }) => built.document === document);
    const fix = safeIn(
      document,
      found.map(({ built }) => built),
    );
    const written = fix && editsFrom(analysis, documentCache, build, file, document, fix.edits);
    if (fix === undefined || written === undefined) return [];
    const edits = written.edits.filter((edit) => !done.has(JSON.stringify(edit)));
    for (const edit of edits) done.add(JSON.stringify(edit));
    const findings = found.flatMap(({ built, here }) => (fix.findings.includes(built) ? [here] : []));
    return [{ ...fix, edits, findings, version: file.version }];
  });
}

/** Edits of a file that make the same of it as others make of a build. `isNull`: they take fields away that others set too. */
interface Written {
  readonly edits: readonly TextEdit[];
  readonly isNull: boolean;
}

const unwritten: Written = { edits: [], isNull: false };

/** Undefined where that can't be done in this file alone. */
function editsFrom(
  analysis: Analysis,
  documentCache: Pick<DocumentCache, "document">,
  build: Build,
  file: OpenFile,
  document: number,
  edits: readonly TextEdit[],
): Written | undefined {
  const [part, object] = [build.file.parts[document], build.rendering.objects[document]];
  if (part === undefined || object === undefined) return undefined;
  const after = edits
    .toSorted((a, b) => b.range.start - a.range.start)
    .reduce(
      (text, { range, newText }) => text.slice(0, range.start - part.start) + newText + text.slice(range.end - part.start),
      part.text,
    );
  const fixed = parseDocument(after).objects[0]?.value;
  const changes = changesBetween(object.value, fixed, "");
  if (changes.some(({ isNew }) => isNew)) {
    const type = analysis.snapshots(build.file, part)[0]?.kind.type;
    // One patch may be for many objects.
    const isAlone = objectsIn(build, file, writtenIn(file, object)?.part).length === 1;
    const added = type && fixed !== undefined && isAlone ? additions(file, object, fixed, changes, type) : undefined;
    return added && { edits: added, isNull: false };
  }
  const own = changes.map(({ at, value }): readonly TextEdit[] | undefined => {
    const source = object.sources.get(at);
    if (source === undefined || source.file !== file.path) return undefined;
    if (value === undefined && source.isMerged) return writeNull(source);
    if (value === undefined) return isWrittenIn(file, object, at) ? removal(documentCache, file, object, source) : undefined;
    const written = source.around && withoutAround(value, source.around);
    if (written === undefined || !isWantedEverywhere(analysis, build, source, written)) return undefined;
    const { start, end } = source.value;
    const isQuoted = typeof written === "string" && file.text[start] === '"';
    const newText = isQuoted ? JSON.stringify(written) : source.isText ? String(written) : printFlow(written);
    return file.text.slice(start, end).includes("\n") ? undefined : [{ range: source.value, newText }];
  });
  const all = whole(own);
  const isNull = changes.some(({ at, value }) => value === undefined && object.sources.get(at)?.isMerged === true);
  return all && { edits: all, isNull };
}

/** What has no place yet is written into the object or its patch, where that says just what was built there: then nobody else has a hand in it. */
function additions(
  file: OpenFile,
  object: RenderedObject,
  fixed: Value,
  changes: readonly ValueChange[],
  type: SchemaType,
): readonly TextEdit[] | undefined {
  const { written, part } = writtenIn(file, object) ?? {};
  if (written === undefined || part === undefined) return undefined;
  const writings = whole(
    changes.map(({ at, value }) => {
      const path = pathOf(fixed, at, type);
      const [here = null, built = null] = [written.value, object.value].map((one) => valueAtPath(one, path, type));
      // Left out of a patch, an item comes back from the base.
      const losesItems = isList(built) && isList(value) && value.length < built.length && object.sources.get("")?.file !== file.path;
      return value !== undefined && equalValues(here, built) && !losesItems ? [{ path, value }] : undefined;
    }),
  );
  return writings && writeValues(written, writings, type)?.map(({ range, newText }) => ({ range: moved(range, part.start), newText }));
}

/** Whether all that a place sets becomes what it is in the cluster: a label, or the tag of an image, may be that of many objects. */
function isWantedEverywhere(analysis: Analysis, build: Build, { file, value: { start } }: Source, written: Value): boolean {
  const fields = build.rendering.objects.flatMap((object, index) =>
    scalarsIn(object.value, "").flatMap((at) => {
      const source = object.sources.get(at);
      return source?.file === file && source.value.start === start ? [{ object, index, at, source }] : [];
    }),
  );
  return (
    fields.length === 1 ||
    fields.every(({ object, index, at, source: { around } }) => {
      const part = build.file.parts[index];
      const { live, kind } = (part && analysis.snapshots(build.file, part)[0]) ?? {};
      if (around === undefined || kind === undefined || live?.state !== "live") return false;
      const there = valueAtPath(live.live.object, pathOf(object.value, at, kind.type), kind.type);
      const isText = around.before + around.after !== "";
      return there !== undefined && equalValues(there, isText ? `${around.before}${String(written)}${around.after}` : written);
    })
  );
}

/** The places of all that holds no other values. */
function scalarsIn(value: Value, at: string): readonly string[] {
  if (isMap(value)) return [...value].flatMap(([name, below]) => scalarsIn(below, pointer(at, name)));
  return isList(value) ? value.flatMap((item, index) => scalarsIn(item, `${at}/${index}`)) : [at];
}

/** Whether nobody else sets something below it: it would stay, or a replacement would miss its place, and nothing could be built. */
function isWrittenIn({ path }: OpenFile, { sources }: RenderedObject, at: string): boolean {
  return [...sources].every(([below, source]) => !below.startsWith(`${at}/`) || (source.writtenBy ?? source).file === path);
}

/** A field goes only from the file that the object comes from: what another adds may be there without it too. */
function removal(
  documentCache: Pick<DocumentCache, "document">,
  file: OpenFile,
  object: RenderedObject,
  source: Source,
): readonly TextEdit[] | undefined {
  const start = source.around === undefined ? undefined : source.key?.start;
  const part = start === undefined || !isOwn(object, source) ? undefined : partAt(file, start);
  if (start === undefined || part === undefined) return undefined;
  const within = start - part.start;
  const written = documentCache.document(part).objects.find(({ range }) => range.start <= within && within <= range.end);
  const path = written && pathAt(written, within, deducedType)?.path;
  if (written === undefined || path === undefined) return undefined;
  const { edits, refused } = dropFields(written, [path], deducedType);
  return refused.length > 0 ? undefined : edits.map(({ range, newText }) => ({ range: moved(range, part.start), newText }));
}

interface ValueChange {
  /** JSON pointer. */
  readonly at: string;
  /** Undefined: it goes. */
  readonly value: Value | undefined;
  /** It is added, or becomes another kind of thing: no single place can be edited for it. */
  readonly isNew?: boolean;
}

function changesBetween(before: Value | undefined, after: Value | undefined, at: string): readonly ValueChange[] {
  if (before === undefined || after === undefined) return [{ at, value: after, isNew: before === undefined }];
  if (equalValues(before, after)) return [];
  if (isMap(before) && isMap(after))
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
      changesBetween(before.get(key), after.get(key), pointer(at, key)),
    );
  if (isList(before) && isList(after) && before.length === after.length)
    return before.flatMap((value, index) => changesBetween(value, after[index], `${at}/${index}`));
  return [{ at, value: after, isNew: [before, after].some((value) => isMap(value) || isList(value)) }];
}

function whole<T>(lists: readonly (readonly T[] | undefined)[]): readonly T[] | undefined {
  return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
}

/** What to write, so that the kustomization makes this value of it. */
function withoutAround(value: Value, { before, after }: NonNullable<Source["around"]>): Value | undefined {
  if (before === "" && after === "") return value;
  if (typeof value !== "string" || !value.startsWith(before) || !value.endsWith(after)) return undefined;
  return value.slice(before.length, value.length - after.length);
}

/** The same in a menu. */
function titleOf(title: string, { alsoIn }: Build): string {
  const [first, ...more] = alsoIn;
  if (first === undefined) return title;
  const others = more.length === 0 ? first : counted(alsoIn.length, "other");
  const whole = `${title}, also for ${others}`;
  return whole.length <= maxTitle ? whole : `${title.replace(/ \([^()]*\)$/, "")}, also for ${others}`;
}
