/**
 * What other groups may use of this folder: the resolutions of a finding, their simulation, and their wording.
 *
 * The terms, in the order in which they arise:
 * - A dispute is a field on which the file and another manager disagree.
 * - An intent is what the user wants for it, such as `keep-mine`.
 * - A proposal has the steps that carry out one intent. It has not been tried.
 * - An offer is a proposal in the words of the editor.
 * - A resolution is a proposal that has passed its simulation.
 * - A choice is the proposal that the user or a command has picked.
 * A fix (`checks/fixes`) is an edit or a command for any other finding, and advice is a finding's text on what to do.
 *
 * A dispute passes through these steps:
 * 1. What did the deployer last apply? `shared/ownership/prediction/history`. `applyPlan/liveState/commitStore.ts`
 *    reads Git for it, only for files with a dispute.
 * 2. Who changed the field? `shared/ownership/prediction/history/authorship.ts`.
 * 3. Which steps carry out each intent? `proposals.ts`.
 * 4. Does the evidence decide? `recommendation.ts`.
 * 5. Which edits of the user's files make those steps? `applyPlan/edits/writeChoices.ts`, which renders
 *    overlays and charts. `editGate.ts` refuses those that would write a secret or unknown value.
 * 6. Does the apply succeed, and the next one? `simulation.ts` for one object, and `applyPlan/edits/judge/trial.ts`
 *    for a whole apply.
 * 7. What differs afterwards? `checks/rules/consequences`.
 *
 * The first four are cheap enough for a keystroke, and give the advice. The others run only on request, and turn a
 * proposal into a resolution. `cli/resolve` asks the questions, and prints the combined result. `intentWords.ts` has
 * the words for each intent.
 *
 * In the editor, a finding carries its proposals as offers (`offers.ts`). `editor/lsp/contestedFields.ts` tries them
 * when typing pauses, and the squiggle, lens, hover and quick fixes are all printed from those that pass. `fixesAt`
 * computes no resolution.
 *
 * `removability.ts` alone says whether a field can be removed, and `reasonToAsk.ts` whether a choice needs a question
 * of its own. "Fix all", `fix`, `fix --unowned` and `fix --keep-live` name their intents in `unasked.ts`. `explain`
 * has its own advice where it has only an error text, and so nothing to simulate.
 */

export { type Adoption, findAdoption } from "./adoption.ts";
export type { AdviceContext, AdvisedIntents } from "./advice.ts";
export { adviseOnDispute, selectAdvisedIntents } from "./advice.ts";
export {
  listConsequencesOfApply,
  listPossibleConsequences,
  selectIncidentalConsequences,
} from "./applyConsequences.ts";
export { checkSnapshot } from "./checkSnapshot.ts";
export {
  dropsOwnEdit,
  findDispute,
  mayDropUnknownEdit,
  mayRestoreRemovedPart,
  onlyAddsTo,
  orderChoices,
} from "./dispute.ts";
export { buildDisputeDiff, listDisputeHunks } from "./disputeHunks.ts";
export { getDisputeWords } from "./disputeWords.ts";
export { findProposalRefusal } from "./editGate.ts";
export { hiddenValueWarning, markHiddenWrites } from "./hiddenWrites.ts";
export {
  describeOptionStep,
  droppedEditWords,
  getIntentWords,
  ignoredLaterEditWords,
} from "./intentWords.ts";
export {
  type FieldToLeave,
  findResetPrevention,
  getInitialReplicas,
  isControllersField,
  keepsLiveValue,
  listSameFields,
  mayBeControllersField,
  needsIgnoreRule,
} from "./leaveField.ts";
export { describeRemovalOutcome, findLiveOutcome, type LiveOutcome } from "./liveOutcome.ts";
export { explainMergeObstacle } from "./mergeObstacle.ts";
export type { ApplyOption, Dispute, DisputeChoice, LaterEdit, NextApply, PlannedCommand, Proposal } from "./model.ts";
export { type CommandRequest, planObjectCommands, planRemainingCommands } from "./objectCommands.ts";
export { collectObjectSecrets } from "./objectSecrets.ts";
export { simulateOnObject } from "./objectTrial.ts";
export { describeContestedField, identifyDispute } from "./offers.ts";
export { explainRefusedProposal, explainUnkeptExclusion, listProposals } from "./proposals.ts";
export { findReasonToAsk } from "./reasonToAsk.ts";
export { findHarmlessForce } from "./recommendation.ts";
export { judgeRemoval } from "./removability.ts";
export { findCostOfProposal, findRemovalCost, isRemoval, type RemovalCost } from "./removal.ts";
export { listRestoringOperations, planRestoration } from "./restoration.ts";
export { explainUneditableText } from "./sharedTexts.ts";
export { causesNewError, causesNewFailure, hasError, simulateEdits } from "./simulateEdits.ts";
export type { Outcome, SimulationFailure } from "./simulation.ts";
export { looksLikeSingleWrite, setConflictsAside, simulateResolution, withLiveValues } from "./simulation.ts";
export type { OptionText } from "./steps.ts";
export {
  describeOption,
  listLiveChanges,
  planCommands,
  withApplyOptions,
  withCommands,
} from "./steps.ts";
export { computeTextEdits } from "./textEdits.ts";
export {
  addRemarkToTitle,
  composeRemovalTitle,
  fitFieldIntoTitle,
  fitTextIntoTitle,
  maxTitleLength,
} from "./titles.ts";
export { chooseForUnowned, startsTickedInReview } from "./unasked.ts";
export { adviseOnUndoneRestart } from "./undoneRestart.ts";
export { mayWidenAccess } from "./widerAccess.ts";
export {
  buildLiveValueEdits,
  type FieldChange,
  hasLiveValue,
  listItemKeys,
  listWrittenChanges,
  toWrittenPath,
  withLiveValue,
} from "./writeLiveValue.ts";
