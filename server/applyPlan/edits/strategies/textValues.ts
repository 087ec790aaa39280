/**
 * Guesses the scalars and texts of the values that end up inside a text or a list, such as a port in a script. Tracing does
 * not follow a value there, so each line that differs is matched against the values that the release has.
 */

import { isCollection, listScalarTexts, type Value } from "../../../../shared/fieldpath/value.ts";
import { listHunks } from "../../../../shared/hunks/hunks.ts";
import { isMultiLineText, listLineChanges } from "../../../../shared/hunks/lines.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { FieldChange } from "../../../checks/resolutions/public.ts";
import { deriveValue, type KnownValues } from "./knownValues.ts";
import { type ChartObject, type Guess, renderDraft, type ValueKeys, type ValueWrite } from "./valueSlots.ts";

interface TextField extends ChartObject {
  readonly change: FieldChange;
  readonly known: KnownValues;
}

/** A line that differs. `rendered` is undefined for a new line, and `wanted` for one that goes. */
interface LineEdit {
  readonly rendered: string | undefined;
  readonly wanted: string | undefined;
  /** The whole rendered text. */
  readonly lines: readonly string[];
  /** The index of the rendered line, or of the one after a new line. */
  readonly position: number;
}

/** One way to make a line's edit. Several lines may come from one value, so it takes that value as edited so far. */
interface LineSource {
  readonly keys: ValueKeys;
  readonly rewrite: (current: Value | undefined) => Value | undefined;
}

const maxLineEdits = 8;
const contextLines = 20;
/** Limits the values that are tried for one line, since each takes a run of Helm. */
const maxSourcesPerLine = 4;

export async function* guessWritesIntoText(field: TextField): AsyncGenerator<Guess> {
  const { object, change, type, known } = field;
  const edits = listLineEdits(valueAtPath(object.value, change.path, type), change.live);
  // Charts often pass a value to `tpl`, and a live value must never become template code.
  if (edits.length > maxLineEdits || edits.some(({ wanted }) => wanted?.includes("{{"))) return;
  const choices = edits.map((edit) => ({ edit, sources: listLineSources(known, edit).slice(0, maxSourcesPerLine) }));
  const [first, second] = choices;
  if (first === undefined || choices.some(({ sources }) => sources.length === 0)) return;
  if (second === undefined) {
    yield* first.sources.map((source) => combineSources(known, [source]));
    return;
  }
  const selected: LineSource[] = [];
  for (const { edit, sources } of choices) {
    const source = sources.length === 1 ? sources[0] : await findWorkingSource(field, edit, sources);
    if (source === undefined) return;
    selected.push(source);
  }
  yield combineSources(known, selected);
}

/** Empty unless the two values differ only in lines and scalars. */
function listLineEdits(rendered: Value | undefined, wanted: Value | undefined): readonly LineEdit[] {
  if (rendered === undefined || wanted === undefined) return [];
  if (typeof rendered === "string" && typeof wanted === "string" && [rendered, wanted].some(isMultiLineText))
    return compareTexts(rendered, wanted);
  const hunks = listHunks({ file: rendered, live: wanted }, { fallsBackToPosition: true });
  const isScalar = (value: Value | undefined): boolean => value !== undefined && !isCollection(value);
  if (!hunks.every(({ file, live }) => isScalar(file) && isScalar(live))) return [];
  return hunks.flatMap(({ file, live }) => compareTexts(String(file), String(live)));
}

function compareTexts(rendered: string, wanted: string): readonly LineEdit[] {
  const lines = rendered.split("\n");
  const withoutBreak = (line: string | undefined): string | undefined => line?.replace(/\r?\n$/, "");
  return listLineChanges(rendered, wanted).flatMap(({ before, after }) => {
    return Array.from({ length: Math.max(before.lines.length, after.lines.length) }, (_, index) => ({
      rendered: withoutBreak(before.lines[index]),
      wanted: withoutBreak(after.lines[index]),
      lines,
      position: before.start + Math.min(index, before.lines.length),
    }));
  });
}

/** Lists the values that may print the line, those that the user already sets first. */
function listLineSources(known: KnownValues, edit: LineEdit): readonly LineSource[] {
  const { rendered, lines, position } = edit;
  const neighbours = lines.slice(Math.max(0, position - 1), position + 1);
  const anchors = (rendered === undefined ? neighbours : [rendered]).filter((line) => line.trim());
  return anchors
    .flatMap((anchor) => {
      const isNamed = (keys: ValueKeys): boolean => simplify(anchor).includes(simplify(keys.at(-1) ?? ""));
      return known
        .listKeys((_, value) => appearsIn(anchor, value) || findScalarLines(value, anchor).length > 0)
        .flatMap((keys) => {
          const value = known.get(keys) ?? null;
          const sources = appearsIn(anchor, value)
            ? (toLineSource(keys, value, anchor, edit) ?? [])
            : listScalarSources(keys, value, edit);
          // A boolean or a short number appears in many lines by chance.
          const isTelling = isNamed(keys) || String(known.get(keys)).length > 4;
          const rank = 4 * Number(!isTelling) + 2 * Number(!known.isGiven(keys)) + Number(!isNamed(keys));
          return [sources].flat().map((source) => ({ source, rank }));
        });
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ source }) => source);
}

function simplify(text: string): string {
  return text.toLowerCase().replace(/[-_.]/g, "");
}

function appearsIn(line: string, value: Value): boolean {
  if (value === null || value === "" || isCollection(value)) return false;
  return isMultiLineText(value)
    ? value.split("\n").some((own) => own.trim() === line.trim())
    : line.includes(String(value));
}

function toLineSource(keys: ValueKeys, value: Value, anchor: string, edit: LineEdit): LineSource | undefined {
  const { rendered, wanted } = edit;
  if (isMultiLineText(value)) return { keys, rewrite: (current) => editOwnLine(String(current), anchor, edit) };
  if (rendered === undefined || wanted === undefined) return undefined;
  const derived = deriveValue(value, rendered, wanted);
  return derived === undefined ? undefined : { keys, rewrite: () => derived };
}

/** Finds the lines of a YAML text, such as `extraEnv: |`, whose whole value is this scalar. */
function findScalarLines(value: Value, scalar: string): readonly number[] {
  if (!isMultiLineText(value)) return [];
  const endings = [": ", "- "].flatMap((lead) => ["", '"', "'"].map((quote) => lead + quote + scalar + quote));
  return value
    .split("\n")
    .flatMap((line, index) => (endings.some((ending) => line.trimEnd().endsWith(ending)) ? index : []));
}

/** Several lines may have the same scalar, so each is tried. */
function listScalarSources(keys: ValueKeys, value: Value, { rendered, wanted }: LineEdit): readonly LineSource[] {
  if (rendered === undefined || wanted === undefined) return [];
  return findScalarLines(value, rendered).map((index) => ({
    keys,
    rewrite(current) {
      const lines = String(current).split("\n");
      const line = lines[index] ?? "";
      const start = line.lastIndexOf(rendered);
      return lines.with(index, line.slice(0, start) + wanted + line.slice(start + rendered.length)).join("\n");
    },
  }));
}

/** Edits a value of several lines, which the template has indented into a larger text. */
function editOwnLine(text: string, anchor: string, edit: LineEdit): string {
  const { rendered, wanted, position } = edit;
  const lines = text.split("\n");
  const followsAnchor = rendered === undefined && anchor === edit.lines[position - 1];
  const index = findSameLine(lines, edit.lines, position - Number(followsAnchor));
  if (index === undefined) return text;
  const addedIndent = Math.max(0, anchor.search(/\S/) - (lines[index] ?? "").search(/\S/));
  const newLines = wanted === undefined ? [] : [wanted.slice(Math.min(addedIndent, Math.max(0, wanted.search(/\S/))))];
  if (rendered !== undefined) return lines.toSpliced(index, 1, ...newLines).join("\n");
  return lines.toSpliced(index + Number(followsAnchor), 0, ...newLines).join("\n");
}

/** Finds a rendered line in a value. If the value repeats it, the lines around it decide. */
function findSameLine(own: readonly string[], rendered: readonly string[], position: number): number | undefined {
  const isAlike = (index: number, distance: number): boolean =>
    own[index + distance] !== undefined && own[index + distance]?.trim() === rendered[position + distance]?.trim();
  const distances = Array.from({ length: 2 * contextLines + 1 }, (_, index) => index - contextLines);
  return [...own.keys()]
    .filter((index) => isAlike(index, 0))
    .map((index) => ({ index, likeness: distances.filter((distance) => isAlike(index, distance)).length }))
    .sort((a, b) => b.likeness - a.likeness)[0]?.index;
}

function combineSources(known: KnownValues, sources: readonly LineSource[]): Guess {
  const writesByKey = new Map<string, ValueWrite>();
  for (const { keys, rewrite } of sources) {
    const id = keys.join("\n");
    writesByKey.set(id, { keys, value: rewrite(writesByKey.get(id)?.value ?? known.get(keys)) });
  }
  return [...writesByKey.values()];
}

async function findWorkingSource(
  field: TextField,
  { rendered, wanted }: LineEdit,
  sources: readonly LineSource[],
): Promise<LineSource | undefined> {
  const countLines = (object: Value, line: string | undefined): number =>
    listScalarTexts(valueAtPath(object, field.change.path, field.type))
      .flatMap((text) => text.split("\n"))
      .filter((other) => other === line).length;
  for (const source of sources) {
    const draft = await renderDraft(field, combineSources(field.known, [source]));
    if (draft === undefined) continue;
    const countAdded = (line: string | undefined): number =>
      countLines(draft.object, line) - countLines(field.object.value, line);
    if (wanted === undefined ? countAdded(rendered) < 0 : countAdded(wanted) > 0) return source;
  }
  return undefined;
}
