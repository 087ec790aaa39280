/**
 * Words the effect of a resolution with the actual values and manager, such as "Overwrites the live 5 with your 3", so
 * that a reader need not know the intents' names. The texts omit the disputed field's name, because the editor shows
 * them next to that field.
 */

import type { Offer } from "../../../shared/intents.ts";
import type { Dispute, Proposal } from "./model.ts";

/** The formatted managers, values and field names that all offers of one dispute use in their texts. */
export interface DisputeWords {
  /** The other managers. Undefined if the field's only other owners are old entries of the file's own applier. */
  readonly managers: string | undefined;
  /** Undefined unless both values are scalars that may be shown. */
  readonly values: { readonly live: string; readonly sent: string } | undefined;
  /** The live fields that the file lacks, or else the disputed field. */
  readonly fields: string;
  /** False if a patch or a value changes the field, as for a rendered or generated manifest. */
  readonly isEditedInPlace: boolean;
}

type OfferEffect = Pick<Offer, "hint" | "effect">;

export function describeOfferEffect(
  dispute: Dispute,
  proposal: Proposal,
  words: DisputeWords,
  dropsEdit: boolean,
): OfferEffect {
  const addLoss = (offer: OfferEffect): OfferEffect =>
    dropsEdit ? { hint: "drop my edit", effect: `${offer.effect}. Your edit is dropped` } : offer;
  switch (proposal.intent) {
    case "keep-mine":
      return describeKeepingMine(dispute, proposal, words);
    case "take-theirs":
      return addLoss(describeTakingTheirs(dispute, proposal, words));
    case "merge":
      return { hint: "keep both", effect: "Writes their changes and yours into your files" };
    case "leave":
      return addLoss(describeLeaving(dispute, proposal, words));
    case "take-over":
      return describeTakingOver(dispute, words);
  }
}

function describeKeepingMine(dispute: Dispute, { options = [] }: Proposal, words: DisputeWords): OfferEffect {
  const { kind } = dispute;
  const { values, fields } = words;
  if (kind === "extra" || kind === "excluded")
    return { hint: "remove from cluster", effect: `Removes ${fields} from the cluster` };
  if (kind === "lost-item") return { hint: "apply server-side", effect: "Keeps the item, by a server-side apply" };
  if (kind === "changed-key")
    return { hint: "restore in cluster", effect: "Changes it back in the cluster, by a command" };
  if (options.some((option) => option.kind === "field-manager"))
    return { hint: "use former name", effect: "Applies your value under the former manager name" };
  const change = values === undefined ? "value with yours" : `${values.live} with your ${values.sent}`;
  return {
    hint: values?.sent ?? "overwrite theirs",
    effect: `Overwrites the live ${change}${describeDuration(dispute, words)}`,
  };
}

function describeTakingTheirs(dispute: Dispute, { leaving }: Proposal, words: DisputeWords): OfferEffect {
  const { values, fields } = words;
  if (dispute.kind === "extra") return { hint: "add to file", effect: `Copies ${fields} into your files` };
  if (leaving !== undefined) return { hint: "stop setting it", effect: "Leaves it unset, as in the cluster" };
  return {
    hint: values?.live ?? "copy to file",
    effect: `Copies the live ${values?.live ?? "value"} into your files${describeDuration(dispute, words)}`,
  };
}

function describeLeaving(
  { kind }: Dispute,
  { leaving, liveChange, resetsOnce }: Proposal,
  { managers, fields }: DisputeWords,
): OfferEffect {
  if (kind === "extra" && liveChange !== undefined)
    return { hint: "keep in cluster", effect: `Keeps ${fields} in the cluster, by a command` };
  if (kind === "extra") return { hint: "no change", effect: `Leaves ${fields} in the cluster, and out of your files` };
  const owner = managers ?? "them";
  const reset = resetsOnce ? ", after one reset" : "";
  if (leaving === "lookup")
    return { hint: "use lookup", effect: `Your template reads it from the cluster, and leaves it to ${owner}` };
  return leaving === "ignore-rule"
    ? { hint: "add an ignore rule", effect: `Adds an ignore rule, which leaves it to ${owner}` }
    : { hint: "stop setting it", effect: `Your files stop setting it, and leave it to ${owner}${reset}` };
}

function describeTakingOver({ kind }: Dispute, { managers, values, fields }: DisputeWords): OfferEffect {
  const handOver = `all fields of ${managers ?? "this file's old entry"} yours`;
  return {
    hint: managers === undefined ? "merge old entry" : `all fields of ${managers}`,
    effect:
      kind === "conflict"
        ? `Keeps your ${values?.sent ?? "value"}, and makes ${handOver}`
        : `Makes ${handOver}, so that the apply can remove ${fields}`,
  };
}

function describeDuration({ habit }: Dispute, { managers }: DisputeWords): string {
  return habit === "rewrites" ? `, until the next write by ${managers ?? "them"}` : "";
}

/**
 * Describes what an apply of the unchanged files would do to the field, phrased to follow "Apply will": "overwrite
 * their 5". Undefined unless the apply overwrites or removes something.
 */
export function describeApplyEffect({ kind }: Dispute, { values, fields }: DisputeWords): string | undefined {
  if (kind === "extra") return `remove ${fields}`;
  if (kind === "lost-item") return "lose an item";
  return kind === "overwrite" ? `overwrite ${values === undefined ? "theirs" : `their ${values.live}`}` : undefined;
}
