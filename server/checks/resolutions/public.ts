/** What other groups may use of this folder: the resolutions of a finding, their simulation, and their wording. */

export type { AdviceContext } from "./advice.ts";
export { adviseOnDispute } from "./advice.ts";
export { type Consequence, listConsequences } from "./consequences.ts";
export { summarizeConsequences } from "./consequenceText.ts";
export { disputeCodes, findDispute, onlyAddsTo } from "./dispute.ts";
export { listProposals } from "./proposals.ts";
export { recommendIntent } from "./recommendation.ts";
