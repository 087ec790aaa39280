/** Words what the cluster gains and loses if an apply overwrites a field that is no short scalar, for a title. */

import { listHunks } from "../../../shared/hunks/hunks.ts";
import { isMultiLineText } from "../../../shared/hunks/lines.ts";
import { listFieldHunks } from "../../../shared/ownership/prediction/history/fieldHunks.ts";
import {
  attributeCollectionChanges,
  mergeWithLiveValue,
} from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { getDisputeWords } from "./disputeWords.ts";
import type { Dispute } from "./model.ts";

/** Follows "the cluster". It names one change, and counts the others that are not the user's own. */
export function describeOverwrite(dispute: Dispute, name: string): string {
  const { snapshot, field, authorship } = dispute;
  const { lostItems, lines } = getDisputeWords(dispute);
  if (field.hasCopies) return `loses the duplicate of ${name}`;
  const back = authorship.changedBy === "them" ? " back" : "";
  if (authorship.changedBy === "me" && lostItems === undefined) return `gets your ${name}`;
  if (field.live === undefined) return `gets ${name}${back}`;
  const changes = attributeCollectionChanges(snapshot, field);
  const canMerge =
    authorship.changedBy === "both-apart" || (changes?.isProven === true && authorship.changedBy !== "them");
  const merged = canMerge ? mergeWithLiveValue(snapshot, field) : undefined;
  const hunks =
    merged === undefined
      ? listFieldHunks(snapshot, field).filter(({ changedBy }) => changedBy !== "me")
      : listHunks({ file: field.sent, live: merged });
  const onlyAdds = hunks.length > 0 && hunks.every(({ live }) => live === undefined);
  if (isMultiLineText(field.live) && lines !== undefined)
    return onlyAdds ? `gets ${lines.theirs} of ${name}${back}` : `loses their ${lines.theirs} of ${name}`;
  if (changes === undefined) return `loses its ${name}`;
  if (lostItems !== undefined) {
    const otherCount = hunks.length - changes.lacks.length;
    if (otherCount > 0) return `loses ${lostItems.short} and ${formatCount(otherCount, "more change")} to ${name}`;
    return `loses ${lostItems.short}${changes.lacks.length > 1 ? ` of ${name}` : ""}`;
  }
  if (!onlyAdds) return `loses ${hunks.length > 1 ? `${hunks.length} changes` : "their change"} to ${name}`;
  const [added] = changes.addedNames;
  const gained =
    hunks.length === 1 && added !== undefined && changes.addedNames.length === 1
      ? (changes.nestedItems?.get(added)?.ownName ?? added)
      : formatCount(hunks.length, changes.addedNames.length === hunks.length ? changes.noun : "more field");
  return `gets ${gained}${back} in ${name}`;
}
