/** Names list items and hunks for messages: the route, the peer, the line. */

import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { ValueList, ValueMap } from "../../fieldpath/value.ts";
import { isCollection, isList, isMap, listScalars, stringAt, type Value } from "../../fieldpath/value.ts";
import type { Hunk } from "../../hunks/hunks.ts";
import { findIdentity, listIdentityValues } from "../../hunks/itemIdentity.ts";
import { lowerFirst } from "../../util/text.ts";
import { shortenDifferingValues } from "./differingText.ts";
import { formatShortValue, maxItemNameLength } from "./words.ts";

const maxNameLength = 40;

/**
 * A list item's display name: its name or key, a rule's subject, or else its first value, a nested one last. If one of
 * `siblings` has the same name, a value that tells them apart is added.
 */
export function getItemDisplayName(item: Value, siblings: ValueList = []): string {
  const name = nameItemAlone(item);
  const namesakes =
    siblings.length > maxComparedSiblings || !isMap(item)
      ? []
      : siblings.filter((other) => other !== item && nameItemAlone(other) === name);
  if (namesakes.length === 0) return name;
  const taken = new Set<Value>(namesakes.flatMap(listScalars));
  const own = [...listIdentityValues(item).map(({ value }) => value), ...listScalars(item)].filter(
    (value) => !taken.has(value),
  );
  const mark = own.find((value) => typeof value === "string") ?? own[0];
  if (mark === undefined) return name;
  return findIdentity(item) === undefined ? nameItemAlone(mark) : `${name} ${nameItemAlone(mark)}`;
}

/** Each changed item is compared with all others. */
const maxComparedSiblings = 50;

/** The name in the member of a union that its `type` selects, such as the `resource` of an HPA's metric. */
function findUnionMemberName(item: ValueMap): string | undefined {
  const member = item.get(lowerFirst(stringAt(item, "type") ?? ""));
  return stringAt(member, "name") ?? stringAt(member, "metric", "name");
}

function nameItemAlone(item: Value): string {
  const identity = isMap(item) ? findIdentity(item) : undefined;
  const memberName = isMap(item) && identity?.key === "type" ? findUnionMemberName(item) : undefined;
  const subject = isMap(item) ? (identity === undefined ? selectOwnValues(item) : item.get(identity.key)) : item;
  const name =
    memberName ??
    (isList(subject) && !subject.some(isCollection)
      ? subject.join(", ")
      : String(listIdentityValues(subject)[0]?.value ?? listScalars(item)[0] ?? ""));
  if (name.length <= maxItemNameLength && /^[\w./:, -]+$/.test(name)) return name;
  // Of a long flag, only the value is cut.
  const flagLength = isCollection(item) ? 0 : name.slice(0, maxItemNameLength).indexOf("=") + 1;
  return formatShortValue(item, Math.max(maxNameLength, flagLength + '"…"'.length));
}

/** The item's scalars, if it has any. A nested value, such as a container's first variable, names only a part. */
function selectOwnValues(item: ValueMap): ValueMap {
  const scalars = new Map([...item].filter(([, value]) => !isCollection(value)));
  return listIdentityValues(scalars).length > 0 ? scalars : item;
}

/** Quotes a name unless it has several words or quotes of its own. */
export function quoteName(name: string): string {
  return /^[\w./:-]+$/.test(name) ? `"${name}"` : name;
}

/** What an item of a nested list is called, by the list's key. Each noun has a regular plural. */
const nounsByListKey: ReadonlyMap<string, string> = new Map(
  Object.entries({
    path: ["paths"],
    peer: ["from", "to"],
    port: ["ports"],
    verb: ["verbs"],
    resource: ["resources"],
    name: ["resourceNames"],
    group: ["apiGroups"],
    host: ["hosts", "hostnames"],
    backend: ["backendRefs"],
    route: ["route", "routes", "match", "matches"],
    rule: ["rules"],
    value: ["values"],
  }).flatMap(([noun, keys]) => keys.map((key) => [key, noun] as const)),
);

export interface NestedItemName {
  readonly noun: string;
  /** Such as `"/webhooks" of shop.example.com`. */
  readonly name: string;
  /** The name without its place, such as `/webhooks`. */
  readonly ownName: string;
}

/** Names the innermost item of a hunk that lies within `outerItem`. Undefined if the hunk is in no nested list. */
export function nameNestedItem(outerItem: Value, { path, items }: Hunk): NestedItemName | undefined {
  const item = items.at(-1);
  if (item === undefined) return undefined;
  const listKey = findLastKey(
    path.slice(
      0,
      path.findLastIndex(({ kind }) => kind === "index"),
    ),
  );
  const noun = nounsByListKey.get(listKey ?? "");
  const owner = getItemDisplayName(items.at(-2) ?? outerItem);
  const place = noun !== undefined || listKey === undefined ? owner : `${owner}.${listKey}`;
  const name = getItemDisplayName(item);
  // A rule without a name of its own goes by its first peer or port.
  return {
    noun: noun ?? "item",
    name: name === place ? quoteName(name) : `${quoteName(name)} of ${place}`,
    ownName: name,
  };
}

function findLastKey(path: FieldPath): string | undefined {
  const step = path.findLast(({ kind }) => kind === "field");
  return step?.kind === "field" ? step.name : undefined;
}

/** Names a hunk's place in its field, with each list item by its name: "shop.example.com.http.paths./api". */
export function formatHunkPlace({ path, items }: Pick<Hunk, "path" | "items">): string {
  const itemNames = items.map(nameItemAlone);
  return path.map((step) => (step.kind === "field" ? step.name : itemNames.shift())).join(".");
}

/** Such as "line 3" or "lines 3 to 5", counted in the file's text, or in the live text if only that has the lines. */
export function formatLineNumbers({ file, live, line }: Hunk): string {
  const start = (file === undefined ? line?.live : line?.file) ?? 1;
  const lineCount = String(file ?? live)
    .replace(/\n$/, "")
    .split("\n").length;
  return lineCount === 1 ? `line ${start}` : `lines ${start} to ${start + lineCount - 1}`;
}

/** Shortens the live lines of a hunk and those of the file. A side without lines is "none". */
export function formatLines({ live, file }: Hunk): readonly [string, string] {
  const liveText = String(live ?? "");
  const fileText = String(file ?? "");
  const format = (text: string): string => formatShortValue(text.trim(), maxNameLength);
  if (live === undefined) return ["none", format(fileText)];
  if (file === undefined) return [format(liveText), "none"];
  const isToldApart = format(liveText) !== format(fileText);
  return isToldApart ? [format(liveText), format(fileText)] : shortenDifferingValues(liveText, fileText);
}

const maxNamedLineHunks = 2;

/** Such as `line 2 of the text: live "size=40", file "size=10"`. Undefined unless the hunks are those of one text. */
export function describeDifferingLines(hunks: readonly Hunk[]): string | undefined {
  if (hunks[0]?.kind !== "lines" || hunks[0].path.length > 0) return undefined;
  const phrases = hunks.slice(0, maxNamedLineHunks).map((hunk, index) => {
    const [liveText, fileText] = formatLines(hunk);
    return `${formatLineNumbers(hunk)}${index === 0 ? " of the text" : ""}: live ${liveText}, file ${fileText}`;
  });
  if (hunks.length > phrases.length) phrases.push(`and ${hunks.length - phrases.length} more`);
  return phrases.join("; ");
}
