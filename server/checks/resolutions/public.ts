/** What other groups may use of this folder: the resolutions of a finding, their simulation, and their wording. */

export type { AdviceContext } from "./advice.ts";
export { adviseOnDispute, listAdvisedIntents } from "./advice.ts";
export { type Consequence, listConsequences } from "./consequences.ts";
export { summarizeConsequences } from "./consequenceText.ts";
export { findDispute, mayBeDisputed, onlyAddsTo } from "./dispute.ts";
export type { ApplyOption, Dispute, Intent, LaterEdit, NextApply, Proposal } from "./model.ts";
export { intents } from "./model.ts";
export { listProposals } from "./proposals.ts";
export { orderIntents, recommendIntent } from "./recommendation.ts";
export type { Outcome, SimulationFailure } from "./simulation.ts";
export { predictResolvedState, setConflictsAside, simulateResolution, withLiveValues } from "./simulation.ts";
export type { OptionText } from "./steps.ts";
export { describeOption, planCommands, withApplyOptions, withCommands } from "./steps.ts";
