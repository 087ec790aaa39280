/** Formats the managers, values and hunks of a dispute, which the table in `intentWords.ts` fills in. */

import { isCollection } from "../../../shared/fieldpath/value.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import { isMultiLineText } from "../../../shared/hunks/lines.ts";
import { hasSecretValues } from "../../../shared/masking/writtenText.ts";
import { isEntryOfApplier } from "../../../shared/ownership/owners/owners.ts";
import { getManagerRole } from "../../../shared/ownership/owners/roles.ts";
import { listFieldHunks } from "../../../shared/ownership/prediction/history/fieldHunks.ts";
import { attributeCollectionChanges } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { compareCollections, describeItemsOrKeys } from "../../../shared/ownership/wording/changeText.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import { formatLineNumbers, formatLines } from "../../../shared/ownership/wording/hunkText.ts";
import { formatOwnerNames, formatShortFieldPath, formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { formatCount, formatList, truncate } from "../../../shared/util/text.ts";
import { isInjectedValue } from "../rules/advice/force.ts";
import { findUnownedWriterName } from "./dispute.ts";
import type { Dispute } from "./model.ts";

export interface DisputeWords {
  /** The other managers, shortened. Undefined if the field's only other owners are old entries of its own applier. */
  readonly managers: string | undefined;
  /** The other managers in full, or else those old entries. */
  readonly owners: string;
  /** The live fields that the file lacks, or else the disputed field. */
  readonly fields: string;
  /** Undefined unless both values are scalars of one line that may be shown. */
  readonly values: { readonly live: string; readonly sent: string } | undefined;
  /** Like `values`, but without one that is cut short. A title leaves such a value out. */
  readonly titleValues: { readonly live?: string; readonly sent?: string };
  /** Undefined unless the values are texts that may be shown. */
  readonly lines: LineWords | undefined;
  /** The items or keys that only the live value has: `/api`, and `the path "/api" of shop.example.com`. */
  readonly lostItems: { readonly short: string; readonly long: string } | undefined;
  /** Says which items force would remove from or add to a list or map: ", which removes …". May be empty. */
  readonly itemEffects: string;
  /** The items that a merge adds to the file, if that is all it does. */
  readonly mergedItems: string | undefined;
  /** The first value that the other manager has only respelled, and how many follow: `cpu as "1"`. */
  readonly respelled: string | undefined;
  /** These two end a short and a long form. They are empty unless the other manager keeps rewriting the field. */
  readonly forNow: string;
  readonly untilNextWrite: string;
}

interface LineWords {
  /** The lines that differ, apart from those that only the user changed, if there are others: "line 2". */
  readonly theirs: string;
  /** The same with the live text, if it is one run: `line 2 ("size=40")`. */
  readonly theirsQuoted: string;
  /** The lines that the user is known to have changed. */
  readonly mine: string | undefined;
}

const maxValueLength = 14;
const maxNameLength = 32;

/** Memoized, since the advice and every offer of a dispute need them. */
export const getDisputeWords: (dispute: Dispute) => DisputeWords = memoize((dispute) => {
  const { snapshot, field, leftovers, behavior } = dispute;
  const others = field.managers.filter((owner) => getManagerRole(snapshot, owner) !== "own");
  const names = others.length === 0 ? findUnownedWriterName(snapshot, field) : formatOwnerNames(snapshot, others);
  const managers = names && truncate(names, maxNameLength);
  return {
    managers,
    owners: nameOwners(dispute),
    fields:
      leftovers.length > 1
        ? formatCount(leftovers.length, "field")
        : formatShortFieldPath((leftovers[0] ?? field).path),
    ...formatScalars(dispute),
    ...formatItems(dispute),
    respelled: nameRespellings(dispute),
    forNow: behavior === "rewrites" ? ", for now" : "",
    untilNextWrite: behavior === "rewrites" ? `, until the next write by ${managers ?? "them"}` : "",
  };
});

function nameRespellings({ respellings: [first, ...others] }: Dispute): string | undefined {
  if (first === undefined) return undefined;
  const name = formatShortFieldPath(first.path.slice(-1));
  const rest = others.length === 0 ? "" : ` and ${formatCount(others.length, "more value")} in their notation`;
  return `${name} as ${formatShortValue(first.live ?? null, maxValueLength)}${rest}`;
}

function nameOwners({ snapshot, field }: Dispute): string {
  if (field.managers.length === 0) return findUnownedWriterName(snapshot, field) ?? "an unknown writer";
  const others = field.managers.filter((owner) => !isEntryOfApplier(snapshot, owner));
  return formatOwnerNames(snapshot, others.length > 0 ? others : field.managers);
}

function formatScalars({ snapshot, field }: Dispute): Pick<DisputeWords, "values" | "titleValues" | "lines"> {
  const { live, sent } = field;
  const nothing = { values: undefined, titleValues: {}, lines: undefined };
  if (live === undefined || sent === undefined || isCollection(live) || isCollection(sent)) return nothing;
  if (hasSecretValues(snapshot.object) || isInjectedValue(snapshot, field)) return nothing;
  if ([live, sent].some(isMultiLineText)) return { ...nothing, lines: nameLines(listFieldHunks(snapshot, field)) };
  const [liveText, sentText] = shortenDifferingValues(live, sent, maxValueLength);
  const values = { live: liveText, sent: sentText };
  const titleValues = Object.fromEntries(Object.entries(values).filter(([, text]) => !/…"?$/.test(text)));
  return { ...nothing, values, titleValues };
}

/** Undefined for a text that is too large to split. */
function nameLines(hunks: readonly Hunk[]): LineWords | undefined {
  if (hunks[0]?.kind !== "lines") return undefined;
  const otherHunks = hunks.filter(({ changedBy }) => changedBy !== "me");
  const theirHunks = otherHunks.length > 0 ? otherHunks : hunks;
  const ownHunks = hunks.filter(({ changedBy }) => changedBy === "me" || changedBy === "both");
  const theirs = formatRuns(theirHunks);
  const [hunk] = theirHunks;
  return {
    theirs,
    theirsQuoted: theirHunks.length === 1 && hunk?.live !== undefined ? `${theirs} (${formatLines(hunk)[0]})` : theirs,
    mine: ownHunks.length === 0 ? undefined : formatRuns(ownHunks),
  };
}

function formatRuns(hunks: readonly Hunk[]): string {
  return hunks.length > 2 ? `lines in ${hunks.length} places` : formatList(hunks.map(formatLineNumbers));
}

function formatItems(dispute: Dispute): Pick<DisputeWords, "lostItems" | "itemEffects" | "mergedItems"> {
  const { snapshot, field, authorship } = dispute;
  const noItems = { lostItems: undefined, itemEffects: "", mergedItems: undefined };
  if (field.hasCopies) return { ...noItems, itemEffects: ", which deletes the duplicate" };
  const changes = attributeCollectionChanges(snapshot, field);
  if (changes === undefined) return noItems;
  const { lacks, addedNames, nestedItems, noun } = changes;
  const [lostName] = lacks;
  const lostItems =
    lostName === undefined
      ? undefined
      : {
          short: lacks.length > 1 ? formatCount(lacks.length, noun) : (nestedItems?.get(lostName)?.ownName ?? lostName),
          long: describeItemsOrKeys(changes, lacks),
        };
  const effects = lostItems === undefined ? [] : [`removes ${lostItems.long}`];
  if (addedNames.length > 0 && !authorship.hasOwnEdit)
    effects.push(`puts ${authorship.changedBy === "them" ? "back" : "in"} ${describeItemsOrKeys(changes, addedNames)}`);
  return {
    lostItems,
    itemEffects: effects.length === 0 ? "" : `, which ${formatList(effects)}`,
    mergedItems: nameMergedItems(dispute),
  };
}

function nameMergedItems({ field, authorship }: Dispute): string | undefined {
  const changes = compareCollections(authorship.merged, field.sent);
  const onlyAdds = changes?.lacks.length && changes.addedNames.length + changes.changeDescriptions.length === 0;
  return onlyAdds ? describeItemsOrKeys(changes, changes.lacks) : undefined;
}
