/** Builds a dispute's offers for the editor's lens, hover and quick fixes. This is cheap enough for a keystroke. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { type FieldOffers, type Intent, labelIntent, type Offer } from "../../../shared/intents.ts";
import { getUpToDateLiveObject, isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { describeReversion } from "../../../shared/ownership/wording/reversion.ts";
import { capitalize, formatCount, toSanitizedLine, truncate } from "../../../shared/util/text.ts";
import { findAdoption } from "./adoption.ts";
import { dropsOwnEdit, orderChoices } from "./dispute.ts";
import { getDisputeWords } from "./disputeWords.ts";
import { hiddenValueWarning } from "./hiddenWrites.ts";
import { droppedEditWords, getIntentWords } from "./intentWords.ts";
import { explainRemovalObstacle } from "./leaveProposals.ts";
import { findLiveOutcome } from "./liveOutcome.ts";
import type { Dispute, Proposal } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { findReasonToAsk } from "./reasonToAsk.ts";
import { findHarmlessForce } from "./recommendation.ts";
import { concernsRemoval, findCostOfProposal, isRemoval, noRemovalCost } from "./removal.ts";
import { splitsAlias } from "./sharedTexts.ts";
import { composeRemovalTitle, fitFieldIntoTitle } from "./titles.ts";
import { startsTickedInReview } from "./unasked.ts";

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

/** What the trials of a dispute's proposals have shown. */
export interface TrialFacts {
  readonly failures?: ReadonlyMap<Intent, string> | undefined;
  /** The proposals as they were written. An ignore rule may have taken the place of a removal. */
  readonly written?: ReadonlyMap<Intent, Proposal>;
  readonly isEditedInPlace?: boolean;
}

/**
 * Lists the editor's offers for a dispute, with the recommended one first. Returns undefined if the live object is
 * simulated from a base revision, since its managedFields then exist in no real cluster.
 */
export function describeContestedField(
  dispute: Dispute,
  recommended: Intent | undefined,
  { failures, written, isEditedInPlace = dispute.snapshot.rendered === undefined }: TrialFacts,
): FieldOffers | undefined {
  if (isSimulated(dispute.snapshot.live)) return undefined;
  const offers = orderChoices(dispute, recommended).flatMap((intent) => {
    if (failures?.has(intent)) return [];
    const proposal = written?.get(intent) ?? listProposals(dispute, intent)[0];
    return proposal === undefined ? [] : toOffer(dispute, proposal, intent === recommended, isEditedInPlace);
  });
  const { managers, owners } = getDisputeWords(dispute);
  const others = truncate(toSanitizedLine(managers ?? owners), maxNameLength);
  const adopter = findAdoption(dispute)?.certainAdopter;
  return {
    id: identifyDispute(dispute),
    others,
    hasValueInFile: dispute.field.sent !== undefined && dispute.kind !== "extra",
    isMerged: findHarmlessForce(dispute) === "includesTheirs",
    adopterName: adopter && truncate(toSanitizedLine(adopter.name), maxNameLength),
    applyEffect: describeApplyEffect(dispute, others),
    reversion: isDrift(dispute) ? describeReversion(dispute.snapshot, dispute.field.path) : undefined,
    offers,
    ...(!offers.some(({ isRemoval }) => isRemoval) && explainMissingRemoval(dispute, failures)),
  };
}

function toOffer(dispute: Dispute, proposal: Proposal, isRecommended: boolean, isEditedInPlace: boolean): Offer {
  const { intent } = proposal;
  const words = getDisputeWords(dispute);
  const dropsEdit = dropsOwnEdit(dispute, intent, isRecommended);
  const { short, long } = getIntentWords(dispute, proposal);
  const describeAction = (dropsEdit && short?.actionDroppingEdit) || short?.action;
  const cost = isRemoval(proposal) ? findCostOfProposal(dispute, proposal) : noRemovalCost;
  const { lack } = cost;
  const keeper = isRecommended || lack === undefined ? (words.managers ?? "them") : undefined;
  const outcome = findLiveOutcome(dispute, proposal);
  const title =
    describeAction === undefined
      ? composeRemovalTitle(proposal.removedPath ?? dispute.field.path, { keeper, cost, dropsEdit, outcome })
      : composeTitle(dispute, intent, (name) => describeAction(name, isEditedInPlace));
  const effects = [
    long.effect,
    ...(proposal.hiddenPaths ? [capitalize(hiddenValueWarning)] : []),
    ...(lack !== undefined && keeper === undefined ? [capitalize(lack)] : []),
    ...(dropsEdit ? [droppedEditWords.describeEffect(words)] : []),
  ];
  return {
    intent,
    title: toSanitizedLine(proposal.hiddenPaths ? `${title}, with a possible credential` : title),
    effect: toSanitizedLine(effects.join(". ")),
    isRecommended,
    dropsEdit,
    isRemoval: isRemoval(proposal) || undefined,
    startsTicked: (intent === "leave" && startsTickedInReview(dispute)) || undefined,
    isNoOp: hasNoSteps(proposal),
    needsReview:
      !onlyEditsFiles(proposal) ||
      splitsAlias(dispute.snapshot, proposal.writes ?? []) ||
      findReasonToAsk({ dispute, intent }, "click") !== undefined,
  };
}

/** Has no obstacle if a removal works, and only another way to leave the field is better. */
function explainMissingRemoval(
  dispute: Dispute,
  failures: TrialFacts["failures"],
): Pick<FieldOffers, "removalObstacle" | "hasRemovalFailed"> {
  if (!concernsRemoval(dispute)) return {};
  const wasTried = listProposals(dispute, "leave").some(isRemoval);
  const failure = wasTried ? failures?.get("leave") : undefined;
  if (failure !== undefined) return { removalObstacle: toSanitizedLine(failure), hasRemovalFailed: true };
  const obstacle = explainRemovalObstacle(dispute);
  return { removalObstacle: obstacle && toSanitizedLine(obstacle) };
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

/** `describeAction` is called with the name of the field. */
function composeTitle(dispute: Dispute, intent: Intent, describeAction: (name: string) => string): string {
  const { kind, field, leftovers } = dispute;
  const { managers } = getDisputeWords(dispute);
  const label = labelIntent(intent);
  if (intent === "take-over" && managers !== undefined) return `${label} from ${managers}: ${describeAction("")}`;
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
