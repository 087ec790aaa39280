/**
 * Lists the edits between two versions of a file. YAML is compared by value, so comments, order and formatting are no
 * edits.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, listScalars, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { endOfLine, startOfLine } from "../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import { fieldAt, parseLocatedObjects } from "../../desiredState/deployers/public.ts";
import {
  getFields,
  type LocatedValue,
  listItems,
  locateValue,
  parseIfValid,
} from "../../desiredState/render/public.ts";

/** A value that was added, changed or removed. Its values may be secret: they are compared, and never shown. */
export interface Edit {
  readonly file: string;
  /**
   * The changed line, or for a removal the line that is now at its position. Undefined if the edit cannot be narrowed
   * to one line.
   */
  readonly range: Range | undefined;
  /**
   * The map keys that lead to the value, without list indexes. Empty for a whole document, and for a text that is no
   * YAML.
   */
  readonly keys: readonly string[];
  /**
   * Where the value is or would be in the two versions, starting with the index of its document. Empty for a text that
   * is no YAML.
   */
  readonly formerPath: KeyPath;
  readonly path: KeyPath;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  /** The YAML document that contains the value: its former version, or the new one if the document was added. */
  readonly document: Value | undefined;
  /** The range of `document` in the current text. */
  readonly documentRange: Range | undefined;
}

type Scope = Pick<Edit, "file" | "keys" | "formerPath" | "path" | "document" | "documentRange"> & {
  readonly text: string;
};

/** Limits the length of a located range, because a whole file may be on one line, as minified JSON is. */
const maxRangeLength = 200;

/** A text is undefined where the file does not exist. */
export function listEdits(file: string, formerText: string | undefined, text: string | undefined): readonly Edit[] {
  const scope = {
    file,
    text: text ?? "",
    keys: [],
    formerPath: [],
    path: [],
    document: undefined,
    documentRange: undefined,
  };
  const before = parseDocuments(file, formerText ?? "")?.map(({ value }) => value);
  const after = parseDocuments(file, scope.text);
  const edits =
    before && after
      ? compareItems(scope, before, after, undefined)
      : [{ ...scope, range: locateChangedText(scope.text, formerText ?? ""), before: undefined, after: undefined }];
  return text === undefined ? edits.map((edit) => ({ ...edit, range: undefined })) : edits;
}

/**
 * Lists the edits that turn an object's live spec into the spec of the document at `offset`. Fields that the API server
 * fills in are not in the document, so they are listed as removals.
 */
export function listSpecEdits(file: string, text: string, offset: number, liveSpec: Value): readonly Edit[] {
  const document = findDocument(file, text, offset);
  const spec = fieldAt(document, "spec");
  if (document === undefined || spec === undefined) return [];
  return compareValues(
    {
      file,
      text,
      keys: ["spec"],
      formerPath: [],
      path: [],
      document: document.value,
      documentRange: locateValue(document).value,
    },
    liveSpec,
    spec,
  );
}

/** Locates the folder that the deployer object at `offset` applies. */
export function locateSourcePath(file: string, text: string, offset: number): Range | undefined {
  const spec = fieldAt(findDocument(file, text, offset), "spec");
  const field = fieldAt(spec, "path") ?? fieldAt(spec, "source", "path") ?? fieldAt(spec, "sources");
  return field && locateChange(text, undefined, field);
}

function findDocument(file: string, text: string, offset: number): LocatedValue | undefined {
  return parseDocuments(file, text)?.find((document) => locateValue(document).value.end > offset);
}

/** Undefined if the text is no YAML. */
export function parseDocuments(file: string, text: string): readonly LocatedValue[] | undefined {
  // Skip Helm templates: one with `{{ }}` actions may parse as YAML, but with the wrong meaning.
  if (!/\.(?:ya?ml|json)$|Kustomization$/.test(file) || (/[\\/]templates[\\/]/.test(file) && text.includes("{{")))
    return undefined;
  return parseIfValid(() => parseLocatedObjects(file, text));
}

function compareValues(scope: Scope, before: Value | undefined, after: LocatedValue): readonly Edit[] {
  if (before !== undefined && equalValues(before, after.value)) return [];
  if (isList(before) && (isList(after.value) || after.value === null))
    return compareItems(scope, before, listItems(after), after);
  if (
    isMap(before)
      ? isMap(after.value) || after.value === null
      : before === undefined && isMap(after.value) && after.value.size > 0
  ) {
    const formerFields = isMap(before) ? before : new Map<string, Value>();
    const fields = getFields(after);
    const enter = (name: string): Scope => ({ ...descend(scope, name, name), keys: [...scope.keys, name] });
    const locateRemoval = createGapLocator(scope.text, after);
    let previous: LocatedValue | undefined;
    const removals = [...formerFields].flatMap(([name, value]) => {
      previous = fields.get(name) ?? previous;
      return fields.has(name)
        ? []
        : { ...enter(name), range: locateRemoval(previous), before: value, after: undefined };
    });
    return [
      ...removals,
      ...[...fields].flatMap(([name, field]) => compareValues(enter(name), formerFields.get(name), field)),
    ];
  }
  return [{ ...scope, range: locateChange(scope.text, before, after), before, after: after.value }];
}

/** Compares the items of `list`, or without one the documents of a file. */
function compareItems(
  scope: Scope,
  before: readonly Value[],
  after: readonly LocatedValue[],
  list: LocatedValue | undefined,
): readonly Edit[] {
  const partners = new Map<number, LocatedValue>();
  const added = new Set(after);
  const getKind = (value: Value): string => stringAt(value, "kind") ?? typeof value;
  const getName = (value: Value): string =>
    `${getKind(value)} ${stringAt(value, "metadata", "name") ?? stringAt(value, "name") ?? getText(value)}`;
  const getText = (value: Value): string => listScalars(value).join("\n");
  for (const getKey of [getText, getName, getKind]) {
    const itemsByKey = groupBy(added, ({ value }) => getKey(value));
    const unpaired = [...before.keys()].filter((index) => !partners.has(index));
    for (const [key, indexes] of groupBy(unpaired, (index) => getKey(before[index] ?? null))) {
      const items = itemsByKey.get(key) ?? [];
      // If the two versions have different numbers of items with this key, it is not known which became which.
      if (getKey !== getText && items.length !== indexes.length) continue;
      for (const [position, index] of indexes.entries()) {
        const item = items[position];
        if (item !== undefined && added.delete(item)) partners.set(index, item);
      }
    }
  }
  const indexesByItem = new Map<LocatedValue | undefined, number>(after.map((item, index) => [item, index]));
  let previous: LocatedValue | undefined;
  function enter(document: Value, item: LocatedValue | undefined, formerIndex: number): Scope {
    const itemScope = descend(scope, formerIndex, indexesByItem.get(item) ?? (indexesByItem.get(previous) ?? -1) + 1);
    return list ? itemScope : { ...itemScope, document, documentRange: item && locateValue(item).value };
  }
  const locateRemoval = createGapLocator(scope.text, list);
  const changes = before.flatMap((value, index) => {
    const item = partners.get(index);
    previous = item ?? previous;
    return item === undefined
      ? { ...enter(value, item, index), range: locateRemoval(previous), before: value, after: undefined }
      : compareValues(enter(value, item, index), value, item);
  });
  const additions = [...added].map((item) => ({
    ...enter(item.value, item, before.length),
    range: locateChange(scope.text, undefined, item),
    before: undefined,
    after: item.value,
  }));
  return [...changes, ...additions];
}

function descend(scope: Scope, formerKey: string | number, key: string | number): Scope {
  return { ...scope, formerPath: [...scope.formerPath, formerKey], path: [...scope.path, key] };
}

/**
 * Returns the range of a changed value, including its key. For a literal block scalar, such as embedded Helm values, it
 * returns only the changed line.
 */
function locateChange(text: string, before: Value | undefined, after: LocatedValue): Range {
  const { key, value } = locateValue(after);
  const start = (key ?? value).start;
  if (
    typeof before === "string" &&
    typeof after.value === "string" &&
    after.node.kind === "scalar" &&
    after.node.style === "literal"
  ) {
    const lineCount = after.value.slice(0, computeSpanningEdit(before, after.value).range.start).split("\n").length;
    const linesAbove = text.slice(value.start, value.end).split("\n").slice(0, lineCount).join("\n");
    return locateLine(text, Math.min(value.start + linesAbove.length + 1, value.end - 1));
  }
  return {
    start,
    end: start + endOfLine(text.slice(start, Math.min(Math.max(value.end, key?.end ?? 0), start + maxRangeLength)), 0),
  };
}

/** Caches `locateGap`, since many removed entries may follow the same remaining entry. */
function createGapLocator(
  text: string,
  parent: LocatedValue | undefined,
): (previous: LocatedValue | undefined) => Range {
  const ranges = new Map<LocatedValue | undefined, Range>();
  return (previous) => getOrCompute(ranges, previous, () => locateGap(text, previous, parent));
}

/**
 * Locates the line that follows `previous`, the entry before a removed one. If the entry was commented out, this finds
 * that comment.
 */
function locateGap(text: string, previous: LocatedValue | undefined, parent: LocatedValue | undefined): Range {
  const isFlow = parent !== undefined && "flow" in parent.node && parent.node.flow;
  if (parent !== undefined && (isFlow || (previous ?? parent.key) === undefined))
    return locateChange(text, undefined, parent);
  const last = previous ? locateValue(previous).value.end - 1 : parent && locateValue(parent).key?.start;
  const from = last === undefined ? 0 : endOfLine(text, Math.max(0, last));
  const next = text.slice(from).search(/\S/);
  const isAtEnd = next < 0 || (parent !== undefined && text.startsWith("---", from + next));
  return locateLine(text, isAtEnd ? Math.max(0, last ?? 0) : from + next);
}

/** Locates the changed line of a text. Undefined if the change spans several lines, and so may be several edits. */
function locateChangedText(text: string, formerText: string): Range | undefined {
  const { range, newText } = computeSpanningEdit(formerText, text);
  return newText.includes("\n") && formerText.slice(range.start, range.end).includes("\n")
    ? undefined
    : locateLine(text, range.start);
}

function locateLine(text: string, offset: number): Range {
  const start = startOfLine(text, offset);
  const end = endOfLine(text, offset);
  return { start: start + Math.max(0, text.slice(start, end).search(/\S/)), end };
}
