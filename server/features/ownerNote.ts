/** What the editor shows beside one line of a manifest: its field managers, and a note if others set it. */
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { type FieldPath, field, fieldPath, isAtOrBelow } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { nameManager } from "../../shared/ownership/managers.ts";
import { findAtomicAncestor, isOwnEntry } from "../../shared/ownership/owners.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatList, pluralize, shortenValue, toOneLine } from "../../shared/ownership/words.ts";
import type { FieldOwners } from "../../shared/protocol/owners.ts";
import { listFieldOwners } from "./fieldOwners.ts";

const maxNoteLength = 60;

/** `isBlock`: the value continues on later lines. Such a parent line has owners only if all its fields have the same one. */
export function describeOwners(snapshot: Snapshot, written: FieldPath, isBlock: boolean): FieldOwners | undefined {
  const { live, kind, object, names } = snapshot;
  if (live.state !== "live") return undefined;
  const isStringData = object.kind === "Secret" && isAtOrBelow(written, fieldPath("stringData"));
  const path = isStringData ? [field("data"), ...written.slice(1)] : (findAtomicAncestor(kind.type, written) ?? written);
  const entries = new Set<ManagedFieldsEntry>();
  let value: Value | undefined;
  for (const owned of listFieldOwners(live.live, kind.type, path)) {
    for (const entry of owned.managers) entries.add(entry);
    if (owned.path.length === path.length) value = owned.value;
    else if (isBlock && entries.size > 1) return undefined;
  }
  if (entries.size === 0) return undefined;
  const foreign = [...entries].filter((entry) => !isOwnEntry(snapshot, entry));
  const others = [...new Set(foreign.map((entry) => toOneLine(nameManager(entry, names))))];
  const isOwn = foreign.length < entries.size;
  const owners = { others, isOwn, isRepeated: path.length < written.length || (isBlock && value === undefined) };
  if (others.length === 0) return owners;
  const target = value === undefined && entries.size > 1 ? "part of this" : `this${isOwn ? " too" : ""}`;
  const claim = `${truncate(formatList(others, 2), 38)} ${pluralize(others.length, "sets", "set")} ${target}`;
  return { ...owners, note: isOwn || live.stale !== undefined ? claim : withLiveValue(claim, value) };
}

/** A long value keeps its end, where image tags and versions differ. */
function withLiveValue(claim: string, value: Value | undefined): string {
  if (value === undefined || isMap(value) || isList(value)) return claim;
  const start = `${claim} · live `;
  const [text, space] = [toOneLine(shortenValue(value, 200)), maxNoteLength - start.length];
  if (text.length <= space) return start + text;
  return space < 10 || text.length >= 200
    ? claim
    : `${start}…${text
        .replace(/"$/, "")
        .slice(1 - space)
        .replace(/^.*\//, "/")}`;
}

function truncate(text: string, max: number): string {
  return text.length <= max ? text : `${text.slice(0, max - 1)}…`;
}
