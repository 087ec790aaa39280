/** What other groups may use of this folder: the resolutions of a finding, their simulation, and their wording. */

export type { AdviceContext, AdvisedIntents } from "./advice.ts";
export { adviseOnDispute, selectAdvisedIntents } from "./advice.ts";
export { listConsequencesOfApply } from "./applyConsequences.ts";
export type { Consequence } from "./consequences.ts";
export { summarizeConsequences } from "./consequenceText.ts";
export { findDispute, mayBeDisputed, onlyAddsTo } from "./dispute.ts";
export type { ApplyOption, Dispute, LaterEdit, NextApply, Proposal } from "./model.ts";
export { describeContestedField, identifyDispute } from "./offers.ts";
export { listProposals } from "./proposals.ts";
export { orderIntents } from "./recommendation.ts";
export type { Outcome, SimulationFailure } from "./simulation.ts";
export { setConflictsAside, simulateResolution, withLiveValues } from "./simulation.ts";
export type { OptionText } from "./steps.ts";
export { describeOption, planCommands, withApplyOptions, withCommands } from "./steps.ts";
