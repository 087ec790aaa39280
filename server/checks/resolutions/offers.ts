/** Builds a dispute's offers for the editor's lens, hover and quick fixes. This is cheap enough for a keystroke. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { type FieldOffers, type Intent, labelIntent, type Offer } from "../../../shared/intents.ts";
import { getUpToDateLiveObject, isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { describeReversion } from "../../../shared/ownership/wording/reversion.ts";
import { formatCount, toSanitizedLine, truncate } from "../../../shared/util/text.ts";
import { findAdoption } from "./adoption.ts";
import { dropsOwnEdit } from "./dispute.ts";
import { getDisputeWords } from "./disputeWords.ts";
import { droppedEditWords, getIntentWords } from "./intentWords.ts";
import type { Dispute, Proposal } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { findHarmlessForce, orderIntents } from "./recommendation.ts";
import { fitFieldIntoTitle, fitTextIntoTitle } from "./titles.ts";

/** A lens has about 70 characters, for the managers and three offers. */
const maxNameLength = 24;

/**
 * Builds a dispute's id. It uses the live object's namespace, since a manifest may omit its own and leave that to the
 * deployer.
 */
export function identifyDispute({ snapshot: { object, live }, field }: Dispute): string {
  const namespace = stringAt(getUpToDateLiveObject(live), "metadata", "namespace") ?? "";
  return `${object.kind}/${namespace}/${object.name}:${printPath(field.path)}`;
}

/**
 * Lists the editor's offers for a dispute, with the recommended one first. Returns undefined if the live object is
 * simulated from a base revision, since its managedFields then exist in no real cluster.
 */
export function describeContestedField(
  dispute: Dispute,
  recommended: Intent | undefined,
  failures?: ReadonlyMap<Intent, string>,
  isEditedInPlace: boolean = dispute.snapshot.rendered === undefined,
): FieldOffers | undefined {
  if (isSimulated(dispute.snapshot.live)) return undefined;
  const offers: Offer[] = [];
  for (const intent of new Set([recommended, ...orderIntents(dispute)])) {
    if (intent === undefined || failures?.has(intent)) continue;
    const [proposal] = listProposals(dispute, intent);
    if (proposal === undefined) continue;
    const isRecommended = intent === recommended;
    const dropsEdit = dropsOwnEdit(dispute, intent, isRecommended);
    const { short, long } = getIntentWords(dispute, proposal);
    const describeAction = (dropsEdit && short.actionDroppingEdit) || short.action;
    const describe = (name: string): string => describeAction(name, isEditedInPlace);
    const loss = dropsEdit ? `. ${droppedEditWords.describeEffect(getDisputeWords(dispute))}` : "";
    offers.push({
      intent,
      title: toSanitizedLine(
        short.isRemoval ? fitFieldIntoTitle(dispute.field.path, describe) : composeTitle(dispute, intent, describe),
      ),
      effect: toSanitizedLine(long.effect + loss),
      isRecommended,
      dropsEdit,
      isRemoval: short.isRemoval,
      isNoOp: hasNoSteps(proposal),
      needsReview: !onlyEditsFiles(proposal),
    });
  }
  const { managers, owners } = getDisputeWords(dispute);
  const others = truncate(toSanitizedLine(managers ?? owners), maxNameLength);
  const adopter = findAdoption(dispute)?.certainAdopter;
  return {
    id: identifyDispute(dispute),
    others,
    isEditByHand: dispute.habit === "hand",
    isMerged: findHarmlessForce(dispute) === "includesTheirs",
    adopterName: adopter && truncate(toSanitizedLine(adopter.name), maxNameLength),
    applyEffect: describeApplyEffect(dispute, others),
    reversion: isDrift(dispute) ? describeReversion(dispute.snapshot, dispute.field.path) : undefined,
    offers,
  };
}

/** A field that only the user has changed stays as it is until they push. */
function isDrift({ kind, authorship }: Dispute): boolean {
  return kind === "extra" || (kind === "overwrite" && authorship.changedBy !== "me");
}

function hasNoSteps({ intent, writes, liveChange, options }: Proposal): boolean {
  return intent === "keep-mine" && (writes ?? liveChange ?? options) === undefined;
}

function onlyEditsFiles({ writes, leaving, liveChange, options, resetsOnce }: Proposal): boolean {
  return (writes ?? leaving) !== undefined && (liveChange ?? options ?? resetsOnce) === undefined;
}

/** Builds a title that fits a menu. `describeAction` is called with ever shorter names of the field. */
function composeTitle(dispute: Dispute, intent: Intent, describeAction: (name: string) => string): string {
  const { kind, field, leftovers } = dispute;
  const { managers } = getDisputeWords(dispute);
  const label = labelIntent(intent);
  if (intent === "take-over" && managers !== undefined)
    return fitTextIntoTitle(managers, (names) => `${label} from ${names}: ${describeAction("")}`);
  const compose = (name: string): string => `${label}: ${describeAction(name)}`;
  if (kind === "extra" && leftovers.length > 1) return compose(formatCount(leftovers.length, "field"));
  const removesLeftover = kind === "excluded" && listProposals(dispute, intent)[0]?.liveChange?.kind !== "exchange";
  return fitFieldIntoTitle(removesLeftover ? (leftovers[0] ?? field).path : field.path, compose);
}

/**
 * Describes what an apply of the unchanged files would do to the field, phrased to follow "Apply will": "overwrite
 * a change by kubectl edit". Undefined unless the apply overwrites or removes something.
 */
function describeApplyEffect({ kind }: Dispute, others: string): string | undefined {
  if (kind === "extra") return `remove fields of ${others}`;
  if (kind === "lost-item") return "lose an item";
  return kind === "overwrite" ? `overwrite a change by ${others}` : undefined;
}
