/**
 * Chooses the resolutions of a review's disputes. Fields whose live values are valid only together, such as a request
 * and its limit, are one change with one choice. Invariant: only a recommended resolution or a safe removal is chosen
 * for the user, or a force that takes nothing from anybody. `unitRemoval.ts` withholds that force while another conflict
 * is open.
 */

import { type Intent, intents } from "../../../../shared/intents.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { listPossibleAppliers } from "../../../checks/fixes/public.ts";
import { identifyDispute, listProposals } from "../../../checks/resolutions/public.ts";
import { decidesToo, getCoupledIntent, type UnitDispute, type UnitObject } from "../../edits/unitObjects.ts";
import type { Change } from "../../types/change.ts";
import type { ReviewRequest } from "../../types/review.ts";
import { type ResolvedDispute, resolveDispute } from "../resolutions/resolveDispute.ts";
import { isInScope } from "./disputeChoices.ts";
import type { LineRemovalOptions } from "./lineRemovals.ts";

export interface ChosenDispute extends ResolvedDispute {
  /** The ID of the field whose choice decides this one too. */
  readonly leadId?: string;
}

export async function chooseInReview(
  unitObjects: readonly UnitObject[],
  targets: readonly UnitDispute[],
  earlier: Change,
  options: LineRemovalOptions & { readonly review: ReviewRequest },
  preselect: (target: UnitDispute) => Intent | "recommended" | undefined,
): Promise<readonly ChosenDispute[]> {
  const resolve = (target: UnitDispute, wanted: Intent | "recommended" | undefined): Promise<ResolvedDispute> =>
    resolveDispute(unitObjects, target, { tries: "all", choose: () => wanted, mayForceUnasked: true }, earlier);
  const getChoice = ({ dispute }: UnitDispute): string | undefined =>
    options.review.choices.get(identifyDispute(dispute));
  const toIntent = (choice: string): Intent | undefined => intents.find((intent) => intent === choice);
  const getPossibleAppliers = memoize(listPossibleAppliers);
  const resultsByTarget = new Map<UnitDispute, ChosenDispute>();
  for (const [lead, partners] of groupCoupledDisputes(targets)) {
    const choice = [lead, ...partners].map(getChoice).find((candidate) => candidate !== undefined);
    // While the review asks who applies the object, the other manager may be the user.
    const initial =
      isInScope(lead, options) && getPossibleAppliers(lead.dispute.snapshot).length === 0 ? preselect(lead) : undefined;
    const leadResult = await resolve(lead, choice === undefined ? initial : toIntent(choice));
    resultsByTarget.set(lead, leadResult);
    const leadProposal = leadResult.choice?.proposal;
    for (const partner of partners) {
      const isWrittenByLead = leadResult.choice !== undefined && decidesToo(leadResult.choice, partner);
      const implied = leadProposal && (isWrittenByLead ? getCoupledIntent(leadProposal) : leadProposal.intent);
      const ownChoice = getChoice(partner);
      const wanted = ownChoice === undefined ? implied : toIntent(ownChoice);
      const result = await resolve(partner, wanted);
      // A partner that cannot follow, or that has another choice of its own, is asked about separately.
      const follows = wanted === implied && (isWrittenByLead || result.choice?.proposal.intent === implied);
      resultsByTarget.set(partner, follows ? { ...result, leadId: identifyDispute(lead.dispute) } : result);
    }
  }
  return targets.flatMap((target) => resultsByTarget.get(target) ?? []);
}

/** Maps each dispute that is no partner to the disputes that its choice decides too. */
function groupCoupledDisputes(targets: readonly UnitDispute[]): ReadonlyMap<UnitDispute, readonly UnitDispute[]> {
  const partnersByLead = new Map<UnitDispute, readonly UnitDispute[]>();
  const grouped = new Set<UnitDispute>();
  for (const lead of targets) {
    if (grouped.has(lead)) continue;
    const proposals = (["take-theirs", "merge", "leave"] as const).flatMap((intent) =>
      listProposals(lead.dispute, intent),
    );
    const partners = targets.filter(
      (other) => !grouped.has(other) && proposals.some((proposal) => decidesToo({ ...lead, proposal }, other)),
    );
    partnersByLead.set(lead, partners);
    for (const partner of partners) {
      partnersByLead.delete(partner);
      grouped.add(partner).add(lead);
    }
  }
  return partnersByLead;
}
