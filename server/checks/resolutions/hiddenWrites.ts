/**
 * Keeps the cluster's hidden values out of the user's files. In a list or a text, the file's own item or line stays in
 * the place of each, whatever marker it has, and the rest is taken.
 *
 * Invariant: only a proposal for one single value writes a hidden one, and `reasonToAsk.ts` lets no command choose it
 * for a field that the user has not named.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isCollection, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../shared/hunks/lines.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { decideMasking } from "../../../shared/masking/hiddenValues.ts";
import { replaceNewSecrets } from "../../../shared/masking/newSecrets.ts";
import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import { containsMaskToken } from "../../../shared/masking/tokens.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { Dispute, Proposal } from "./model.ts";
import { collectObjectSecrets } from "./objectSecrets.ts";

/** A proposal that has nothing left to write stays as it is, and `editGate.ts` refuses it. */
export function withoutHiddenValues(snapshot: Snapshot, proposal: Proposal): Proposal {
  const [write, otherWrite] = proposal.writes ?? [];
  if (write !== undefined && otherWrite === undefined && isOneValue(write.value) && addsHiddenValue(snapshot, write))
    return { ...proposal, writesHiddenValue: true };
  return withholdSecrets(snapshot, proposal) ?? proposal;
}

/**
 * Leaves out the hidden values, also those that `searchUnit` finds: a snapshot does not know the secrets of the unit's
 * other objects. Undefined if nothing is left to write.
 */
export function withholdSecrets(
  snapshot: Snapshot,
  proposal: Proposal,
  searchUnit?: SecretSearch,
): Proposal | undefined {
  const { writes = [], withheld: earlier = [] } = proposal;
  const withheld = writes.filter((write) => addsHiddenValue(snapshot, write, searchUnit));
  if (withheld.length === 0 || proposal.writesHiddenValue) return proposal;
  const remaining = writes.flatMap((write) => {
    if (!withheld.includes(write)) return write;
    const own = valueAtPath(snapshot.object.value, write.path, snapshot.kind.type);
    const value = keepOwnParts(snapshot, write, searchUnit);
    return value === undefined || equalValues(value, own ?? []) ? [] : { ...write, value };
  });
  return remaining.length === 0 ? undefined : { ...proposal, writes: remaining, withheld: [...withheld, ...earlier] };
}

/** Phrased to end a sentence. */
export const hiddenValueRefusal = "their change is in a hidden value, which may be a credential. Copy it yourself";

export const hiddenValueWarning = "writes a hidden value into a file, in plain text";

/** What a proposal with `withheld` values leaves to the apply, phrased to end a sentence. */
export function describeWithheldValues({ kind }: Dispute, { options = [] }: Proposal): string {
  if (kind === "extra") return "leaves out their hidden value, which stays only in the cluster";
  const outcome = kind === "conflict" && options.length === 0 ? "still conflicts" : "overwrites it";
  return `leaves out their hidden value, so the apply ${outcome} unless your pipeline fills in the same`;
}

/** Whether a write brings a hidden value into a manifest that lacks it. The gate has other words for a masked value. */
export function addsHiddenValue(snapshot: Snapshot, write: FieldValueWrite, searchUnit?: SecretSearch): boolean {
  return searchUnit === undefined ? getWriteJudge(snapshot)(write) : judgeWrite(snapshot, write, searchUnit);
}

/** Memoized, since each write is judged here and again by the gate, and its value may be most of a large object. */
const getWriteJudge = memoize((snapshot: Snapshot) => memoize((write: FieldValueWrite) => judgeWrite(snapshot, write)));

function judgeWrite(snapshot: Snapshot, write: FieldValueWrite, searchUnit?: SecretSearch): boolean {
  if (containsMaskToken(write.value)) return false;
  const kept = keepOwnParts(snapshot, write, searchUnit);
  return kept === undefined || !equalValues(kept, write.value);
}

/** A scalar of one line, or a variable with such a value. */
function isOneValue(value: Value): boolean {
  if (!isMap(value)) return !isCollection(value) && !isMultiLineText(value);
  return value.size === 2 && value.has("name") && isOneValue(value.get("value") ?? []);
}

/** The value to write, with the file's own parts in place of the hidden ones. Undefined if it is left out. */
function keepOwnParts(
  snapshot: Snapshot,
  { path, value }: FieldValueWrite,
  searchUnit?: SecretSearch,
): Value | undefined {
  const { written, live } = decideMaskingOf(snapshot);
  const own = valueAtPath(snapshot.object.value, path, snapshot.kind.type);
  const searchLive: SecretSearch = (text) => [...live.search(text), ...(searchUnit?.(text) ?? [])];
  return replaceNewSecrets(
    path,
    { value, search: searchLive },
    { value: own, search: written.search },
    hashWithProcessKey,
  );
}

const decideMaskingOf = memoize((snapshot: Snapshot) => {
  const secrets = collectObjectSecrets(snapshot, false);
  return decideMasking(secrets, hashWithProcessKey, { publicTexts: new Set(secrets.liveNames) });
});
