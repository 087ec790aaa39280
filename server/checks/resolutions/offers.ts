/** Words a dispute's proposals for the editor's lens, hover and quick fixes. This is cheap enough for a keystroke. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { isCollection, stringAt } from "../../../shared/fieldpath/value.ts";
import { type FieldResolutions, type Intent, labelIntent, type Offer } from "../../../shared/intents.ts";
import { hasSecretValues } from "../../../shared/masking/writtenText.ts";
import { getUpToDateLiveObject, isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerRole } from "../../../shared/ownership/owners/roles.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { formatCount, toSanitizedLine, truncate } from "../../../shared/util/text.ts";
import { isInjectedValue } from "../rules/advice/force.ts";
import { dropsOwnEdit, findUnownedWriterName } from "./dispute.ts";
import type { Dispute, Proposal } from "./model.ts";
import { type DisputeWords, describeApplyEffect, describeOfferEffect } from "./offerEffects.ts";
import { listProposals } from "./proposals.ts";
import { orderIntents } from "./recommendation.ts";
import { fitFieldIntoTitle, fitTextIntoTitle } from "./titles.ts";

const maxValueLength = 14;
const maxNameLength = 32;

/**
 * Builds a dispute's id. It uses the live object's namespace, since a manifest may omit its own and leave that to the
 * deployer.
 */
export function identifyDispute({ snapshot: { object, live }, field }: Dispute): string {
  const namespace = stringAt(getUpToDateLiveObject(live), "metadata", "namespace") ?? "";
  return `${object.kind}/${namespace}/${object.name}:${printPath(field.path)}`;
}

/**
 * Lists the resolutions that the editor offers for a dispute, with the recommended resolution first. Returns undefined
 * if the live object is simulated from a base revision, since its managedFields then exist in no real cluster.
 */
export function describeContestedField(
  dispute: Dispute,
  recommended: Intent | undefined,
  failures?: ReadonlyMap<Intent, string>,
  isEditedInPlace: boolean = dispute.snapshot.rendered === undefined,
): FieldResolutions | undefined {
  if (isSimulated(dispute.snapshot.live)) return undefined;
  const words = { ...chooseWords(dispute), isEditedInPlace };
  const offers: Offer[] = [];
  for (const intent of new Set([recommended, ...orderIntents(dispute)])) {
    if (intent === undefined || failures?.has(intent)) continue;
    const [proposal] = listProposals(dispute, intent);
    if (proposal === undefined) continue;
    const isRecommended = intent === recommended;
    const dropsEdit = dropsOwnEdit(dispute, intent, isRecommended);
    const { hint, effect } = describeOfferEffect(dispute, proposal, words, dropsEdit);
    offers.push({
      intent,
      title: composeTitle(dispute, proposal, words, dropsEdit),
      hint: toSanitizedLine(hint),
      effect: toSanitizedLine(effect),
      isRecommended,
      needsReview: !onlyEditsFiles(proposal),
    });
  }
  return { id: identifyDispute(dispute), applyEffect: describeApplyEffect(dispute, words), offers };
}

function chooseWords(dispute: Dispute): Omit<DisputeWords, "isEditedInPlace"> {
  const { snapshot, field, leftovers } = dispute;
  const others = field.managers.filter((owner) => getManagerRole(snapshot, owner) !== "own");
  const names = others.length === 0 ? findUnownedWriterName(snapshot, field) : formatOwnerNames(snapshot, others);
  return {
    managers: names && truncate(names, maxNameLength),
    values: formatValues(dispute),
    fields:
      leftovers.length > 1
        ? formatCount(leftovers.length, "field")
        : truncate(formatShortFieldPath((leftovers[0] ?? field).path), maxNameLength),
  };
}

function onlyEditsFiles({ writes, leaving, liveChange, options, resetsOnce }: Proposal): boolean {
  return (writes ?? leaving) !== undefined && (liveChange ?? options ?? resetsOnce) === undefined;
}

function composeTitle(dispute: Dispute, proposal: Proposal, words: DisputeWords, dropsEdit: boolean): string {
  const { field, leftovers } = dispute;
  const label = labelIntent(proposal.intent);
  if (proposal.intent === "take-over")
    return words.managers === undefined
      ? `${label}: merge this file's old entry`
      : fitTextIntoTitle(words.managers, (names) => `${label} from ${names}: all its fields`);
  const compose = (name: string): string => `${label}: ${describeStep(dispute, proposal, name, words, dropsEdit)}`;
  if (dispute.kind === "extra" && leftovers.length > 1) return compose(formatCount(leftovers.length, "field"));
  return fitFieldIntoTitle(dispute.kind === "excluded" ? (leftovers[0] ?? field).path : field.path, compose);
}

function describeStep(
  dispute: Dispute,
  proposal: Proposal,
  name: string,
  { values, isEditedInPlace }: DisputeWords,
  dropsEdit: boolean,
): string {
  const { kind } = dispute;
  const { intent, leaving } = proposal;
  if (intent === "keep-mine") return describeKeepingMine(dispute, proposal, name, values);
  if (intent === "merge") return `keep both changes to ${name}`;
  if (kind === "extra") return intent === "leave" ? `keep ${name} out of the file` : `add ${name} to the file`;
  if (leaving === "lookup") return `${dropsEdit ? "drop your edit, " : ""}look up ${name}`;
  if (dropsEdit && intent === "leave")
    return `drop your edit, ${leaving === "ignore-rule" ? "ignore" : "omit"} ${name}`;
  if (dropsEdit) return `drop your edit of ${name}${values === undefined ? "" : ` for ${values.live}`}`;
  if (leaving === "ignore-rule") return `ignore ${name}`;
  if (leaving === "removal") return isEditedInPlace ? `remove ${name} from the file` : `stop setting ${name}`;
  return values === undefined ? `copy the live ${name}` : `set ${name} to ${values.live}${describeDuration(dispute)}`;
}

function describeKeepingMine(
  dispute: Dispute,
  { options = [] }: Proposal,
  name: string,
  values: DisputeWords["values"],
): string {
  const { kind } = dispute;
  if (kind === "extra" || kind === "excluded") return `remove ${name} from the cluster`;
  if (kind === "lost-item") return "apply server-side";
  if (kind === "changed-key") return `restore ${name}`;
  if (options.some((option) => option.kind === "field-manager")) return "apply under the former manager name";
  const action = values === undefined ? `overwrite the live ${name}` : `overwrite ${name} with ${values.sent}`;
  return action + describeDuration(dispute);
}

/**
 * Returns ", for now" if the other manager keeps rewriting the field, since neither a copied nor a forced value then
 * lasts.
 */
function describeDuration({ habit }: Dispute): string {
  return habit === "rewrites" ? ", for now" : "";
}

function formatValues({ snapshot, field }: Dispute): DisputeWords["values"] {
  const { object } = snapshot;
  const { live, sent } = field;
  if (live === undefined || sent === undefined || isCollection(live) || isCollection(sent)) return undefined;
  if (hasSecretValues(object) || isInjectedValue(snapshot, field)) return undefined;
  const [liveText, sentText] = shortenDifferingValues(live, sent, maxValueLength);
  return { live: liveText, sent: sentText };
}
