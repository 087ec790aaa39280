/**
 * Builds a finding's advice from the proposed resolutions of its dispute. If a proposal is recommended, the advice
 * names only that proposal. Otherwise it names each choice and what that choice overwrites.
 *
 * Invariants: the advice says "your change" only if the user changed the field. It says that a manager "writes it
 * again" only if there is evidence for that.
 */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { hasChildren } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import { areControllers } from "../../../shared/ownership/consequences/controllers.ts";
import { type Advice, type AdviceText, composeAdvice, warn } from "../../../shared/ownership/model/finding.ts";
import { isAppliersSecondaryEntry } from "../../../shared/ownership/owners/owners.ts";
import { classifyManager, listUnknownManagers } from "../../../shared/ownership/owners/roles.ts";
import { findExclusiveFieldPair } from "../../../shared/ownership/refusals/excludedFields.ts";
import { explainEquivalentValues } from "../../../shared/ownership/wording/changeText.ts";
import { capitalize } from "../../../shared/util/text.ts";
import { explainChartCrd } from "../rules/advice/chartCrds.ts";
import { isRuntimePlaceholder } from "../rules/advice/filledFields.ts";
import { describeForceDamage } from "../rules/advice/force.ts";
import { pointToGuide } from "../rules/advice/guides.ts";
import { adviseNarrowingIgnoreRule, adviseOnIgnoreRule, hasPendingEdit } from "../rules/advice/ignoreRule.ts";
import { advisePlatformOptOut } from "../rules/advice/platforms.ts";
import { isSecretData } from "../rules/advice/secrets.ts";
import { planRetirement } from "../rules/retirement/planRetirement.ts";
import { adviseRetirement } from "../rules/retirement/retirementText.ts";
import { findAdoption } from "./adoption.ts";
import { dropsOwnEdit, mayBeWrittenByJob, mergesOnlyNotation, orderChoices } from "./dispute.ts";
import { getDisputeWords } from "./disputeWords.ts";
import { adviseOnExtraFields } from "./extraFieldAdvice.ts";
import { adviseHarmlessForce } from "./harmlessForceAdvice.ts";
import { describeOptionStep, droppedEditWords, getIntentWords } from "./intentWords.ts";
import { judgeDisputedRemoval } from "./leaveProposals.ts";
import { explainMergeObstacle } from "./mergeObstacle.ts";
import type { ApplyOption, Dispute, Proposal } from "./model.ts";
import { describeContestedField } from "./offers.ts";
import { explainRefusedProposal, findForceObstacle, findFormerManagerName, listProposals } from "./proposals.ts";
import { findHarmlessForce, isLastResort, isSpecificToLiveObject, recommendIntent } from "./recommendation.ts";
import { isImageSetAtRelease } from "./releasedImages.ts";
import { isRemoval } from "./removal.ts";
import { keepPolicyInstruction } from "./secretPlaceholders.ts";
import { describeOption, planCommands } from "./steps.ts";
import { mayWidenAccess } from "./widerAccess.ts";

/**
 * Adapts the advice to where the field is set, such as a patch or a chart's values, and to the results of trying the
 * proposals.
 */
export interface AdviceContext {
  /** The instruction to use in place of "remove the line", where deleting a line does not remove the field. */
  readonly removal?: string | undefined;
  /**
   * The instruction to use in place of "copy it into the file", where the value is set in a patch or in chart values.
   */
  readonly writing?: string | undefined;
  /**
   * Describes the edit of the overlay or chart that leaves the field to its owner. Set only if a trial render found
   * such an edit.
   */
  readonly leaving?: string | undefined;
  /** The intents that cannot be carried out, each with the reason, phrased to end a sentence. */
  readonly failures?: ReadonlyMap<Intent, string> | undefined;
  /** The intents that work, but have too many side effects to be recommended. */
  readonly risky?: readonly Intent[] | undefined;
}

export interface AdvisedIntents {
  readonly recommended: Intent | undefined;
  /**
   * The intents that the advice names: only the recommended intent if there is one, and otherwise the user's choices.
   * The `resolve` command also lists the intents that are left out here.
   */
  readonly intents: readonly Intent[];
}

export function selectAdvisedIntents(dispute: Dispute, { failures, risky }: AdviceContext = {}): AdvisedIntents {
  const isAvailable = (intent: Intent): boolean => !failures?.has(intent) && listProposals(dispute, intent).length > 0;
  const recommended = recommendIntent(dispute, (intent) => !risky?.includes(intent) && isAvailable(intent));
  return { recommended, intents: recommended === undefined ? listChoices(dispute, isAvailable) : [recommended] };
}

export function adviseOnDispute(dispute: Dispute, context: AdviceContext = {}): Advice {
  const { recommended, intents } = selectAdvisedIntents(dispute, context);
  const proposals = intents.flatMap((intent) => listProposals(dispute, intent).slice(0, 1));
  const unknownManagers =
    recommended === undefined ? listUnknownManagers(dispute.snapshot, dispute.field.managers) : [];
  const harmlessForce = findHarmlessForce(dispute);
  const origin: Advice = {
    // Such a conflict does not hold up a force that is chosen for another field.
    isForceHarmless: harmlessForce === undefined || mayWidenAccess(dispute, "keep-mine") ? undefined : true,
    isFromResolutions: true,
    contested: describeContestedField(dispute, recommended, { failures: context.failures }),
    unknownManagers: unknownManagers.length > 0 ? unknownManagers : undefined,
  };
  const adoption = recommended === undefined ? findAdoption(dispute) : undefined;
  if (adoption?.certainAdopter !== undefined)
    return { ...adoption.text, adviceWithoutForce: undefined, removalResult: undefined, command: undefined, ...origin };
  if (dispute.kind === "extra") return { ...adviseOnExtraFields(dispute, proposals), ...origin };
  if (harmlessForce !== undefined && recommended === "keep-mine")
    return { ...adviseHarmlessForce(dispute, harmlessForce, !context.failures?.has("take-over")), ...origin };
  const speech: Speech = { ...context, dispute, isRecommended: recommended !== undefined };
  // A finding prints one command, which must not pass for that of another choice. `resolve` has them all.
  const firstWithCommand = proposals.find(({ liveChange }) => liveChange !== undefined);
  const stated = proposals.filter((proposal) => proposal === firstWithCommand || proposal.liveChange === undefined);
  const statedIntents = stated.map(({ intent }) => intent);
  const obstacles = [
    ...(speech.isRecommended ? [] : describeObstacles(speech, statedIntents)),
    ...(speech.isRecommended ? [] : mentionMergeObstacle(dispute)),
    ...mentionOwnOldEntry(dispute),
    ...mentionChartCrd(dispute),
    ...mentionDriftCorrection(dispute, proposals),
  ];
  const describeChoices = (namesForceOption: boolean): readonly Advice[] =>
    stated.map((proposal) => describeProposal({ ...speech, namesForceOption }, proposal));
  // If forcing is the only remaining choice, first say why the others are unavailable, so that force does not read like
  // a recommendation.
  const isForceOnly = !speech.isRecommended && intents.every((intent) => intent === "keep-mine");
  const joinSentences = (selected: readonly Advice[]): AdviceText => {
    // A harmful choice is listed last in menus, but the warning against it is read first.
    const sentences = selected.toSorted((a, b) => Number(a.warnings === undefined) - Number(b.warnings === undefined));
    const orderedSentences = isForceOnly ? [...obstacles, ...sentences] : [...sentences, ...obstacles];
    return composeAdvice(adoption?.text, ...mentionFormerName(dispute), ...orderedSentences);
  };
  const choices = describeChoices(true);
  const text = joinSentences(choices);
  return {
    ...(text.advice === undefined ? composeAdvice(describeDoingNothing(dispute)) : text),
    adviceWithoutForce: proposals.some(needsForce) ? joinSentences(describeChoices(false)).advice : undefined,
    removalResult: speech.isRecommended ? choices[0]?.removalResult : undefined,
    command: choices.find(({ command }) => command !== undefined)?.command,
    ...origin,
  };
}

type Sentence = string | AdviceText;

interface Speech extends AdviceContext {
  readonly dispute: Dispute;
  readonly isRecommended: boolean;
  /**
   * If false, the advice says "force" instead of the actual flag. That version is shown when forcing the apply would
   * damage another field, so that the user has no flag to paste.
   */
  readonly namesForceOption?: boolean;
}

function needsForce({ options }: Proposal): boolean {
  return options?.some(({ kind }) => kind === "force") === true;
}

function listChoices(dispute: Dispute, isAvailable: (intent: Intent) => boolean): readonly Intent[] {
  const { kind, behavior, field, authorship } = dispute;
  return orderChoices(dispute).filter((intent) => {
    if (kind === "extra") return isAvailable(intent);
    if (isLastResort(dispute, intent)) return false;
    // A `lookup` is proposed for a patch by hand only if a script may well repeat that patch, as after a failover.
    if (intent === "leave" && listProposals(dispute, intent)[0]?.leaving === "lookup") return isAvailable(intent);
    // Prefer copying the live value to leaving the field to a person or another deployer, who will not keep it up to
    // date.
    if (intent === "leave" && ["hand", "former", "deployer"].includes(behavior) && isAvailable("take-theirs"))
      return false;
    // Do not advise removing a field that was edited by hand, even if the attempt to copy its live value failed. If a
    // chart has no Helm value that sets the field, it has no Helm value that removes the field either.
    const removes = listProposals(dispute, intent).slice(0, 1).some(isRemoval);
    if (removes && behavior === "hand" && listProposals(dispute, "take-theirs").length > 0) return false;
    // A merge that only respells keeps all of the user's values, as force does, and lasts. So it takes force's place.
    if (mergesOnlyNotation(dispute) && isAvailable("merge")) return intent !== "keep-mine" && isAvailable(intent);
    if (intent === "take-theirs" && (keepsMoving(dispute) || isAvailable("merge"))) return false;
    // If the user has already merged the live changes into the file's list, copying the live list would undo all of the
    // user's edits to it.
    const isMerged =
      authorship.hasOwnEdit && hasChildren(field.sent) && equalValues(authorship.merged ?? null, field.sent ?? null);
    return !(intent === "take-theirs" && kind === "overwrite" && isMerged) && isAvailable(intent);
  });
}

/** Whether a copy of the live value is out of date at its manager's next write. */
function keepsMoving(dispute: Dispute): boolean {
  const { behavior, field } = dispute;
  return behavior === "rewrites" && (!hasChildren(field.sent) || isSpecificToLiveObject(dispute));
}

function describeProposal(speech: Speech, proposal: Proposal): Advice {
  switch (proposal.intent) {
    case "keep-mine":
      return {
        ...composeAdvice(describeKeepingMine(speech, proposal)),
        ...(proposal.liveChange !== undefined && {
          command: planCommands(speech.dispute.snapshot, [proposal.liveChange])?.[0],
        }),
      };
    case "take-theirs":
      return { advice: describeTakingTheirs(speech, proposal) };
    case "merge":
      return { advice: describeMerge(speech, proposal) };
    case "leave":
      return adviseLeaving(speech, proposal);
    case "take-over":
      return adviseTakeOver(speech, proposal);
  }
}

function nameOptions({ dispute, namesForceOption }: Speech, { options = [] }: Proposal): string {
  const nameOption = (option: ApplyOption): string =>
    option.kind === "force" && !namesForceOption ? "force" : describeOption(dispute.snapshot, option, options).text;
  return options.map(nameOption).join(", once with ");
}

/** Words the `keep-mine` proposal. Undefined if the apply keeps the file's value without any step. */
function describeKeepingMine(speech: Speech, proposal: Proposal): string | AdviceText | undefined {
  const { dispute } = speech;
  const { snapshot, kind, field, authorship } = dispute;
  const { purpose, advice } = getIntentWords(dispute, proposal).long;
  const wholeAdvice = advice?.(nameOptions(speech, proposal));
  if (kind === "lost-item" || proposal.liveChange !== undefined) return wholeAdvice;
  const optOut = advisePlatformOptOut(snapshot, field.managers);
  const undoDrift =
    proposal.options?.some((option) => option.kind === "undo-drift") && snapshot.policy?.advice?.undoDrift;
  if (undoDrift && optOut === undefined) return `To ${purpose}, use ${undoDrift.command}: ${undoDrift.reason}`;
  if (optOut !== undefined || kind === "overwrite" || kind === "changed-key")
    return speech.namesForceOption ? optOut : (optOut?.adviceWithoutForce ?? optOut);
  const damage = describeForceDamage(snapshot, field);
  if (damage !== undefined) return warn(`Don't force it: that would ${damage}`);
  const itemEffects = authorship.changedBy === "me" ? "" : getDisputeWords(dispute).itemEffects;
  return wholeAdvice ?? `To ${purpose}, ${describeSingleApply(speech, proposal)}${itemEffects}`;
}

function describeSingleApply(speech: Speech, proposal: Proposal): string {
  return describeOptionStep({ text: nameOptions(speech, proposal), isPermanent: false });
}

function remarkOnDroppedEdit({ dispute, isRecommended }: Speech, intent: Intent): string {
  return dropsOwnEdit(dispute, intent, isRecommended) ? ` (${droppedEditWords.remark})` : "";
}

function describeTakingTheirs(speech: Speech, proposal: Proposal): string {
  const { dispute, writing, removal, isRecommended } = speech;
  const { snapshot, field } = dispute;
  const wholeAdvice = getIntentWords(dispute, proposal).long.advice?.(nameOptions(speech, proposal));
  if (wholeAdvice !== undefined) return wholeAdvice;
  const equivalence = explainEquivalentValues(snapshot, field)?.advice;
  if (equivalence !== undefined) return equivalence;
  const remark = remarkOnDroppedEdit(speech, proposal.intent);
  const { purpose, purposeBesideLeaving = purpose, instruction } = getIntentWords(dispute, proposal).long;
  if (proposal.leaving !== undefined) return `To ${purpose}, ${removal ?? instruction}${remark}`;
  return `To ${isRecommended ? purpose : purposeBesideLeaving}, ${writing ?? instruction}${remark}`;
}

function describeMerge(speech: Speech, proposal: Proposal): string {
  const { dispute, writing } = speech;
  const { purpose, instruction } = getIntentWords(dispute, proposal).long;
  const forceStep = needsForce(proposal) ? `, then ${describeSingleApply(speech, proposal)}` : "";
  const isPlain = writing === undefined || mergesOnlyNotation(dispute);
  return `To ${purpose}, ${isPlain ? instruction : `${writing} with the live changes`}${forceStep}`;
}

function adviseLeaving(speech: Speech, proposal: Proposal): Advice {
  const { dispute, isRecommended, removal, leaving } = speech;
  const { snapshot } = dispute;
  const { path } = dispute.field;
  const words = getIntentWords(dispute, proposal).long;
  const { purpose, instruction: plainInstruction = "", cost = "" } = words;
  const remark = remarkOnDroppedEdit(speech, proposal.intent);
  if (proposal.leaving === "object") {
    const command = proposal.liveChange && planCommands(snapshot, [proposal.liveChange])?.[0];
    return { advice: `To ${purpose}, ${keepPolicyInstruction}, then ${leaving ?? plainInstruction}`, command };
  }
  if (leaving !== undefined || (proposal.leaving !== "removal" && proposal.leaving !== "ignore-rule"))
    return { advice: `To ${purpose}, ${leaving ?? plainInstruction}${cost}${remark}` };
  if (proposal.leaving === "ignore-rule") {
    return composeAdvice(adviseNarrowingIgnoreRule(snapshot, path) ?? adviseOnIgnoreRule(snapshot, path));
  }
  if (words.advice !== undefined) return { advice: words.advice(""), removalResult: words.goal };
  const { goal = "", conditions = "" } = words;
  const instruction = removal ?? plainInstruction;
  const command = proposal.liveChange && planCommands(snapshot, [proposal.liveChange])?.[0];
  if (!isRecommended) return { advice: `To ${purpose}, ${instruction}${conditions}${remark}`, command };
  return { advice: `${capitalize(instruction)}${goal}${conditions}`, removalResult: goal + conditions, command };
}

function adviseTakeOver({ dispute: { snapshot, kind }, isRecommended }: Speech, { liveChange }: Proposal): Advice {
  const lastingAdvice =
    liveChange?.kind === "retire"
      ? adviseRetirement(snapshot, planRetirement(snapshot, liveChange.entries))
      : undefined;
  return isRecommended && kind === "conflict"
    ? { ...lastingAdvice, advice: `${lastingAdvice?.advice}. Force would settle only this apply` }
    : { ...lastingAdvice };
}

/**
 * Explains why an expected resolution, such as forcing or leaving the field, is unavailable. What remains cannot be
 * simulated, so it is left to a guide. `stated` holds the intents that the advice already names.
 */
function describeObstacles({ dispute, failures }: Speech, stated: readonly Intent[]): readonly Sentence[] {
  const { snapshot, kind, field, behavior } = dispute;
  // No field is left to its writer here, so nothing needs to explain why it cannot be.
  if (kind === "excluded") return [];
  const ownerNames = getDisputeWords(dispute).owners;
  const forceObstacle = findForceObstacle(dispute);
  if (forceObstacle === "invalid") return ["The server rejects the file's value even with force"];
  if (forceObstacle === "excluded")
    return stated.includes("keep-mine")
      ? []
      : ["Force would leave a field that the file's value excludes", pointToGuide("rules/excluded-field")];
  if (advisePlatformOptOut(snapshot, field.managers) !== undefined) return [];
  const leavingRefusal = explainRefusedProposal(dispute, "leave");
  if (leavingRefusal !== undefined) return [leavingRefusal];
  const guide = pointToGuide("field-keeps-changing");
  const reconfiguration = composeAdvice(`It changes back if ${ownerNames} writes it again`, guide);
  // Both intents, copying the live value and leaving the field to the controller, would drop the user's edit. So also
  // point to the guide on reconfiguring the controller.
  const mayWriteAgain = behavior === "unknown" && areControllers(snapshot, field.managers);
  const dropsEdit = kind === "overwrite" && mayWriteAgain && dispute.authorship.hasOwnEdit;
  if (stated.includes("leave") && behavior === "unknown" && mayBeWrittenByJob(snapshot, field))
    return ["If a Job writes it, such as a hook of the chart, only leaving it ends the conflict"];
  if (stated.includes("leave")) return dropsEdit ? [reconfiguration] : [];
  if (kind === "overwrite" && isSecretData(snapshot, field.path)) return [pointToGuide("rules/takes-over")];
  const isDeployer = (owner: ManagedFieldsEntry): boolean => classifyManager(snapshot, owner).kind === "deployer";
  if (kind === "overwrite" && field.managers.length > 0 && field.managers.every(isDeployer))
    return [pointToGuide("move-between-tools")];
  const narrowingAdvice = adviseNarrowingIgnoreRule(snapshot, field.path);
  if (narrowingAdvice !== undefined) return [narrowingAdvice];
  // That a Secret's value is not copied needs no mention.
  const refusal = snapshot.object.kind === "Secret" ? undefined : explainRefusedProposal(dispute, "take-theirs");
  const writingFailure = failures?.get("take-theirs") ?? refusal;
  if (behavior !== "rewrites" && writingFailure !== undefined)
    return [`No safe edit was found to keep the live value: ${writingFailure}`];
  if (mayWriteAgain && !hasChildren(field.sent)) return [reconfiguration];
  // A copy of a released image is stale at the next release, and would then roll that one back.
  if (stated.includes("take-theirs") && !dispute.authorship.hasOwnEdit && isImageSetAtRelease(field))
    return ["If a pipeline sets it, copy it before each apply, with kubectl ownership fix --keep-live image --write"];
  if (behavior !== "rewrites") return [];
  const leavingFailure = failures?.get("leave");
  if (isRuntimePlaceholder(snapshot, field) && snapshot.policy?.release && judgeDisputedRemoval(dispute).need)
    return [`The ${snapshot.object.kind} can't be created without this placeholder`, guide];
  if (leavingFailure !== undefined) return [`No edit leaves it to ${ownerNames}: ${leavingFailure}`, guide];
  const { advice, lacksIgnoreRules, correctsDrift, tool } = snapshot.policy ?? {};
  if (lacksIgnoreRules && !stated.includes("merge")) return [`This version of ${tool} has no ignore rules`, guide];
  if (advice?.ignoreField !== undefined && hasPendingEdit(snapshot, field.path))
    return stated.includes("merge") ? [] : ["An ignore rule would stop your edit too", guide];
  if (!correctsDrift && hasChildren(field.sent) && stated.length > Number(stated.includes("keep-mine"))) return [];
  return isLastResort(dispute, "leave") ? [reconfiguration] : [`The file can't leave it to ${ownerNames}`, guide];
}

/** Flux corrects a HelmRelease's drift against the last release, and an edit of the chart alone makes no new one. */
function mentionDriftCorrection({ snapshot }: Dispute, proposals: readonly Proposal[]): readonly Sentence[] {
  const leavesByRemoval = proposals.some(isRemoval);
  return leavesByRemoval && snapshot.policy?.correctsDrift
    ? ["Until the next upgrade, drift correction still resets it", pointToGuide("field-keeps-changing")]
    : [];
}

function mentionChartCrd({ snapshot, kind, field }: Dispute): readonly Sentence[] {
  const explanation = kind === "conflict" ? explainChartCrd(snapshot, field.managers) : undefined;
  return explanation === undefined ? [] : [explanation];
}

function mentionMergeObstacle(dispute: Dispute): readonly string[] {
  const reason = explainMergeObstacle(dispute);
  return reason === undefined ? [] : [`No merge is offered: ${reason}`];
}

/**
 * Advises applying under the former field manager name, if the conflict is only with the same tool's entry from before
 * a rename.
 */
function mentionFormerName(dispute: Dispute): readonly string[] {
  const { applier } = dispute.snapshot;
  const name = findFormerManagerName(dispute);
  if (name === undefined || !applier.decided) return [];
  return [
    `This file was applied as ${name} before, and never as ${applier.manager}: apply it as ${name}, unless you mean to move it`,
  ];
}

/**
 * Mentions that an older entry of the file's own applier also owns the field, because the server's conflict error then
 * lists that manager too.
 */
function mentionOwnOldEntry({ snapshot, kind, field, behavior }: Dispute): readonly string[] {
  const isShared =
    kind === "conflict" &&
    behavior !== "former" &&
    field.managers.some((owner) => isAppliersSecondaryEntry(snapshot, owner));
  return isShared ? ["An older managedFields entry of this file owns it too"] : [];
}

function describeDoingNothing({ snapshot, kind, field, authorship }: Dispute): Sentence {
  if (kind === "excluded")
    return pointToGuide(findExclusiveFieldPair(snapshot, field.path) ? "rules/excluded-field" : "rules/invalid-field");
  return authorship.changedBy === "me"
    ? "The change is yours, so the apply needs nothing more"
    : pointToGuide(kind === "conflict" ? "rules/apply-conflict" : "rules/takes-over");
}
