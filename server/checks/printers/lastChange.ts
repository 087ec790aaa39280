/** Words a field's last change: "was 1.27 until 3 hours ago". Its hidden values must be tokens already. */

import { isCollection, isMap } from "../../../shared/fieldpath/value.ts";
import { type Hunk, listHunks } from "../../../shared/hunks/hunks.ts";
import { containsMaskToken } from "../../../shared/masking/tokens.ts";
import type { LastChange } from "../../../shared/ownership/owners/rollouts/lastChange.ts";
import { formatHunkPlace, getItemDisplayName, quoteName } from "../../../shared/ownership/wording/hunkText.ts";
import { formatOtherValue } from "../../../shared/ownership/wording/otherValueText.ts";
import { truncateStart } from "../../../shared/util/text.ts";

const maxNameLength = 40;

/** `formatTime` words a timestamp, as an age or a date. With `isPrivate`, the former value is left out. */
export function describeLastChange(
  change: LastChange,
  formatTime: (time: string) => string,
  isPrivate = false,
): string {
  const { formerValue, changedAt, isRollback } = change;
  if (changedAt !== undefined && formerValue === undefined) return `added ${formatTime(changedAt)}`;
  const formerState = (isPrivate ? undefined : describeFormerState(change)) ?? "had another value";
  if (changedAt !== undefined) return `${formerState} until ${formatTime(changedAt)}`;
  return isRollback ? `${formerState} before a rollback` : `${formerState} before`;
}

/** Undefined if the former value is hidden or too long. Of a list or map, a single difference is named. */
function describeFormerState({ path, value, formerValue }: LastChange): string | undefined {
  if (formerValue === undefined) return "was not set";
  const [hunk, ...otherHunks] = isCollection(value) ? listHunks({ live: formerValue, file: value }) : [];
  if (hunk !== undefined && otherHunks.length === 0) return describeHunk(hunk);
  const text = formatOtherValue(path, formerValue, value);
  return text && `was ${text}`;
}

function describeHunk(hunk: Hunk): string | undefined {
  const { kind, path, live: formerPart, file: part } = hunk;
  if (kind === "order") return "had another order";
  if (kind === "lines" || containsMaskToken([formerPart ?? null, part ?? null])) return undefined;
  const shownPart = formerPart ?? part ?? null;
  const text =
    kind === "item" && isMap(shownPart)
      ? quoteName(getItemDisplayName(shownPart))
      : formatOtherValue([], shownPart, part ?? null);
  const place = path.at(-1)?.kind === "field" ? `${truncateStart(formatHunkPlace(hunk), maxNameLength)}: ` : "";
  return text && `${formerPart === undefined ? "lacked" : "had"} ${place}${text}`;
}
