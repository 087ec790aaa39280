/** Words a field's last change: "was 1.27 until 3 hours ago". Invariant: a former value is hidden as a live one is. */

import { isCollection, isList, type Value } from "../../../shared/fieldpath/value.ts";
import { listHunks } from "../../../shared/hunks/hunks.ts";
import { maskLikelySecrets } from "../../../shared/masking/likelySecrets.ts";
import { containsMaskToken } from "../../../shared/masking/tokens.ts";
import type { LastChange } from "../../../shared/ownership/owners/rollouts/lastChange.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import { printFlowValue } from "../../../shared/ownership/wording/diffText.ts";
import { formatHunkPlace } from "../../../shared/ownership/wording/hunkText.ts";
import { truncate } from "../../../shared/util/text.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";

const maxValueLength = 40;
const unnamedValue = "had another value";

export function maskLastChange(change: LastChange): LastChange {
  const mask = (value: Value): Value => maskLikelySecrets(value, change.path, hashWithProcessKey);
  const { value, formerValue } = change;
  return { ...change, value: mask(value), formerValue: formerValue === undefined ? undefined : mask(formerValue) };
}

/** `formatTime` words a timestamp, as an age or a date. */
export function describeLastChange(change: LastChange, formatTime: (time: string) => string): string {
  const { formerValue, changedAt, isRollback } = change;
  if (changedAt !== undefined && formerValue === undefined) return `added ${formatTime(changedAt)}`;
  const formerState = describeFormerState(maskLastChange(change));
  if (changedAt !== undefined) return `${formerState} until ${formatTime(changedAt)}`;
  return isRollback ? `${formerState} before a rollback` : `${formerState} before`;
}

function describeFormerState({ path, value, formerValue }: LastChange): string {
  if (formerValue === undefined) return "was not set";
  if (isCollection(formerValue) && isCollection(value)) return describeFormerCollection(formerValue, value);
  if (containsMaskToken([formerValue, value])) return unnamedValue;
  const last = path.at(-1);
  const isImage = last?.kind === "field" && last.name === "image";
  const tag = isImage ? findFormerTag(String(formerValue), String(value)) : undefined;
  return `was ${tag ?? printFormerValue(formerValue, value)}`;
}

/** Names the difference if there is only one. */
function describeFormerCollection(formerValue: Value, value: Value): string {
  const [hunk, ...otherHunks] = listHunks({ live: formerValue, file: value });
  if (hunk === undefined || otherHunks.length > 0) {
    const text = printFlowValue(formerValue);
    return text.length > maxValueLength || containsMaskToken([formerValue, value]) ? unnamedValue : `was ${text}`;
  }
  if (hunk.kind === "order") return "had another order";
  const { live: formerPart, file: part } = hunk;
  if (containsMaskToken([formerPart ?? null, part ?? null])) return unnamedValue;
  const isWholeItem = isList(value) && hunk.path.length === 1;
  const place = isWholeItem ? "" : `${truncate(formatHunkPlace(hunk), maxValueLength)}: `;
  return formerPart === undefined
    ? `lacked ${place}${truncate(printFlowValue(part ?? null), maxValueLength)}`
    : `had ${place}${printFormerValue(formerPart, part)}`;
}

/** A long value is cut to the part that differs. */
function printFormerValue(formerValue: Value, value: Value | undefined): string {
  const text = printFlowValue(formerValue);
  if (value === undefined || isCollection(formerValue)) return truncate(text, maxValueLength);
  const isWhole = text.length <= maxValueLength && text !== printFlowValue(value);
  return isWhole ? text : shortenDifferingValues(formerValue, value, maxValueLength)[0];
}

/** Undefined unless both images are of one repository, and their tags differ. */
function findFormerTag(formerImage: string, image: string): string | undefined {
  const [former = "", current = ""] = [formerImage, image].map((reference) => reference.split("@", 1)[0]);
  const tagStart = former.lastIndexOf(":") + 1;
  const isTag = tagStart > 0 && !former.includes("/", tagStart);
  const hasOtherTag = isTag && former !== current && current.startsWith(former.slice(0, tagStart));
  return hasOtherTag ? truncate(former.slice(tagStart), maxValueLength) : undefined;
}
