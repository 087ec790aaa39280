/** The words for a value that was changed on its way into the cluster. */

import { isCollection, type Value } from "../../fieldpath/value.ts";
import type { AdmissionChange } from "../model/admissionChange.ts";
import { shortenDifferingValues } from "./differingText.ts";
import { formatShortValue } from "./words.ts";

/** "You sent 100m, and the cluster stored 250m, probably by an admission policy". */
export function describeAdmissionChange(change: AdmissionChange): string {
  const cause = change.recurs
    ? "probably by an admission policy"
    : "by an admission policy or by another write under your field manager's name";
  return `${describeSentAndStored(change)}, ${cause}`;
}

function describeSentAndStored({ sent, stored, evidence, recurs }: AdmissionChange): string {
  const subject = evidence === "assumed" && !recurs ? "The file has" : "You sent";
  if (stored === undefined) return `${subject} ${formatShortValue(sent, 40)}, and the cluster stored nothing`;
  if (isCollection(sent) || isCollection(stored)) return `${subject} other content than the cluster stored`;
  const [sentText, storedText] = [sent, stored].every(isQuantityLike)
    ? [sent, stored]
    : shortenDifferingValues(sent, stored);
  return `${subject} ${sentText}, and the cluster stored ${storedText}`;
}

/** A quantity needs no quotes to stand out from the sentence. */
function isQuantityLike(value: Value): boolean {
  return typeof value === "string" && /^[\d.]{1,12}[a-zA-Z]{0,2}$/.test(value);
}

export const admissionDoubt =
  "It came from admission, or from a write under your field manager's name. A dry run (--verify) tells which";

export const admissionNote =
  "admission seems to have changed values at the last apply, and is expected to do so again. --verbose names them, and --verify asks the cluster";
