/** What other groups may use of this folder: the resolutions of a finding, their simulation, and their wording. */

export { type Consequence, listConsequences } from "./consequences.ts";
export { summarizeConsequences } from "./consequenceText.ts";
