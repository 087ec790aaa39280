/**
 * Takes the hidden values out of sentences. It visits every sentence of what it is given, so a rule cannot leak a value
 * however it words a finding, and a new field needs no entry here.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { isList, isMap, listScalarTexts, type Value } from "../../../shared/fieldpath/value.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import { createCutWordSearch, createQuoteSearch, replaceQuotedValues } from "../../../shared/masking/quotedValues.ts";
import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import { isPlainText } from "../../../shared/masking/settingValues.ts";
import type { AdvisedCommand, PatchCommand } from "../../../shared/ownership/model/finding.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

/** The hidden texts of the fields that some sentences are about, by the side that has them. */
export interface FieldTexts extends Readonly<Record<"written" | "live", readonly string[]>> {
  /** The rest of the live values, which anybody may read. */
  readonly shown?: readonly string[];
}

export const noFieldTexts: FieldTexts = { written: [], live: [] };

/** What the sentences about one object may quote. */
export interface ObjectQuotes {
  listFieldTexts(paths: readonly FieldPath[]): FieldTexts;
  /** Whether the manifest and the cluster differ in a part of these fields that `showsHidden` would show. */
  differsInSuspectedValue(paths: readonly FieldPath[]): boolean;
  /** Finds the hidden texts of any field, except what the manifest shows: that may be a stranger's guess. */
  readonly search: SecretSearch;
  /** Whether the object has no hidden text. */
  readonly isEmpty: boolean;
}

export function createObjectQuotes(
  masking: Masking,
  { secrets, rows = [] }: Pick<PlannedObject, "secrets" | "rows">,
): ObjectQuotes {
  if (secrets?.versions === undefined)
    return {
      listFieldTexts: () => noFieldTexts,
      differsInSuspectedValue: () => false,
      search: masking.written.search,
      isEmpty: true,
    };
  const { written, stored, type } = secrets.versions;
  const baseTextsByPath = new Map(
    rows.flatMap(({ path, base }) => (base === undefined ? [] : [[printPath(path), masking.live.list(base, path)]])),
  );
  const allTexts = [
    ...masking.written.list(written, []),
    ...stored.flatMap((value) => masking.live.list(value, [])),
    ...[...baseTextsByPath.values()].flat(),
  ];
  const searchAll = createQuoteSearch(allTexts.filter((text) => !isPlainText(text)));
  let shownText: string | undefined;
  const isShown = (text: string): boolean => {
    shownText ??= listTextsAndKeys(masking.written.mask(written, [])).join("\n");
    return shownText.includes(text);
  };
  return {
    isEmpty: allTexts.length === 0,
    search: (text) => [
      ...masking.written.search(text),
      ...searchAll(text).filter(({ start, end }) => !isShown(text.slice(start, end))),
    ],
    differsInSuspectedValue: (paths) =>
      allTexts.length > 0 &&
      paths.some((path) => {
        const mine = { hider: masking.written, value: valueAtPath(written, path, type) };
        const theirs = { hider: masking.live, value: valueAtPath(stored[0], path, type) };
        function hasOwnText(side: typeof mine, other: typeof mine): boolean {
          const otherTexts = new Set(other.hider.list(other.value, path));
          return side.hider.listSuspected(side.value, path).some((text) => !otherTexts.has(text));
        }
        return hasOwnText(mine, theirs) || hasOwnText(theirs, mine);
      }),
    listFieldTexts(paths) {
      const fields = allTexts.length === 0 ? [] : paths.filter((path) => path.length > 0);
      return {
        shown: fields.flatMap((path) =>
          listScalarTexts(masking.live.mask(valueAtPath(stored[0], path, type) ?? null, path)),
        ),
        written: fields.flatMap((path) => masking.written.list(valueAtPath(written, path, type), path)),
        live: fields.flatMap((path) => [
          ...stored.flatMap((value) => masking.live.list(valueAtPath(value, path, type), path)),
          ...(baseTextsByPath.get(printPath(path)) ?? []),
        ]),
      };
    },
  };
}

function listTextsAndKeys(value: Value): readonly string[] {
  if (isMap(value)) return [...value].flatMap(([key, child]) => [key, ...listTextsAndKeys(child)]);
  return isList(value) ? value.flatMap(listTextsAndKeys) : listScalarTexts(value);
}

export interface SentenceRedactor {
  (sentence: string): string;
  readonly searchOthers: SecretSearch;
}

/** `searchOthers` finds the hidden texts of the other fields. */
export function createSentenceRedactor(
  { written, live, shown = [] }: FieldTexts,
  searchOthers: SecretSearch,
): SentenceRedactor {
  const ownTexts = [...written, ...live];
  const searches =
    ownTexts.length === 0 ? [searchOthers] : [searchOthers, createQuoteSearch(ownTexts), createCutWordSearch(shown)];
  function redact(sentence: string): string {
    const ranges = searches.flatMap((search) => search(sentence));
    return ranges.length === 0 ? sentence : replaceQuotedValues(sentence, ranges);
  }
  return Object.assign(redact, { searchOthers });
}

/** The keys whose values are names, are never printed, or are hidden as values and not as sentences. */
const keysWithoutSentences: ReadonlySet<string> = new Set([
  ...["object", "unit", "file", "path", "fields", "range", "managers", "manager", "chart", "release"],
  ...["snapshot", "secrets", "patch", "fingerprint", "identity", "causeTexts", "specs", "comparison"],
  ...["objects", "findings", "rows", "states", "texts", "inputChanges", "diff", "hunks", "files", "effects"],
  ...["resolutions", "recipe", "rewrites", "arguments", "edit"],
]);

/** Redacts each text of several words, at any depth. Returns the same instance if nothing changes. */
export function redactSentences<Node>(node: Node, redact: SentenceRedactor): Node {
  return visit(node, redact) as Node;
}

function visit(node: unknown, redact: SentenceRedactor): unknown {
  // Codes, verdicts and ids are single words.
  if (typeof node === "string") return node.includes(" ") ? redact(node) : node;
  if (typeof node !== "object" || node === null) return node;
  if (Array.isArray(node)) {
    const items = node.map((item) => visit(item, redact));
    return items.every((item, index) => item === node[index]) ? node : items;
  }
  const entries: readonly (readonly [string, unknown])[] = node instanceof Map ? [...node] : Object.entries(node);
  function redactEntry(key: string, child: unknown): unknown {
    if (isCommand(node) && key === "patch") return node.patch && withoutHiddenBodies(node.patch, redact.searchOthers);
    return keysWithoutSentences.has(key) || (isCommand(node) && key === "effect") ? child : visit(child, redact);
  }
  const changes = entries.flatMap(([key, child]) => {
    const redacted = redactEntry(key, child);
    return redacted === child ? [] : [[key, redacted] as const];
  });
  if (changes.length === 0) return node;
  if (node instanceof Map) return new Map([...entries, ...changes]);
  const redactedNode = { ...node, ...Object.fromEntries(changes) };
  return isCommand(redactedNode) && changes.some(([key]) => key === "line")
    ? { ...redactedNode, line: markIncomplete(redactedNode.line), hasHiddenValues: true }
    : redactedNode;
}

function isCommand(node: unknown): node is AdvisedCommand {
  return typeof node === "object" && node !== null && "line" in node && "effect" in node;
}

/**
 * A patch and its undo are written to files, so one that holds a hidden text is left out. The rule that built them knew
 * only its own object, and not the value of a Secret beside it.
 */
export function withoutHiddenBodies(patch: PatchCommand, search: SecretSearch): PatchCommand | undefined {
  const { body, undoBody } = patch;
  if (search(body).length > 0) return undefined;
  return undoBody === undefined || search(undoBody).length === 0 ? patch : { ...patch, undoBody: undefined };
}

/** A shell refuses the line, in place of sending a placeholder to the cluster. */
export function markIncomplete(line: string): string {
  return `(fill in the hidden values) ${line}`;
}
