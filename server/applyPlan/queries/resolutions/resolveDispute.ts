/**
 * Simulates the possible resolutions of one disputed field. Invariants: a resolution that fails its simulation is
 * neither listed nor mentioned in the advice. Advice that points to a chart's values, or to an ignore rule in another
 * repository, is simulated on the object alone. A resolution is not recommended if it destroys another manager's data,
 * if its edit changes more than the disputed field, or if it pins a value with a patch.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { equalPaths, isAtOrBelow, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { type Intent, intents, labelIntent } from "../../../../shared/intents.ts";
import { rewordFinding, selectRequiredCommands } from "../../../../shared/ownership/model/finding.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findUnknownInputAffecting } from "../../../../shared/ownership/prediction/unknownInputs.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { isAddress } from "../../../../shared/util/address.ts";
import type { AdvisedIntents, Dispute, Proposal, SimulationFailure } from "../../../checks/resolutions/public.ts";
import {
  adviseOnDispute,
  describeContestedField,
  dropsOwnEdit,
  explainMergeObstacle,
  explainRefusedProposal,
  explainUnkeptExclusion,
  findAdoption,
  findCostOfProposal,
  findLiveOutcome,
  findReasonToAsk,
  isRemoval,
  listDisputeHunks,
  listProposals,
  looksLikeSingleWrite,
  mayDropUnknownEdit,
  mayRestoreRemovedPart,
  mayWidenAccess,
  orderChoices,
  planRestoration,
  selectAdvisedIntents,
  simulateOnObject,
} from "../../../checks/resolutions/public.ts";
import { adviseOnIgnoreRule, type Consequence } from "../../../checks/rules/public.ts";
import { findAdviceContext } from "../../builds/sourceLocations.ts";
import { findRefusedEffect, hasHazard, selectEffects } from "../../edits/judge/policy.ts";
import type { JudgedResult } from "../../edits/judge/result.ts";
import type { Trial, TriedChoice } from "../../edits/judge/trial.ts";
import { tryChoices } from "../../edits/judge/trial.ts";
import { hasUnitToEdit, isEditedInPlace } from "../../edits/scope.ts";
import type { Choice, UnitDispute, UnitObject } from "../../edits/unitObjects.ts";
import { deletesToo, findUndecidedConflict, listDisputes } from "../../edits/unitObjects.ts";
import type { Change } from "../../types/change.ts";
import type { ObjectFinding, PlanFinding } from "../../types/findings.ts";
import type { DisputeReport, Resolution, ResolutionRequest } from "../../types/resolutions.ts";
import { addressObstacle, describeFight } from "./fights.ts";
import { describeDeadEnd, findHandEdit } from "./handEdit.ts";
import type { JointTrialFinder, TriedResolution } from "./jointTrials.ts";
import { listNeedlessPatches, mentionOverride, writesPostRenderer } from "./overrideChoices.ts";
import { canAdviseValuesUntried } from "./valuesAdvice.ts";

export interface ResolvedDispute {
  readonly target: UnitDispute;
  /** The finding, with the report of its dispute. Its advice and offered resolutions reflect the simulations. */
  readonly finding: ObjectFinding<PlanFinding> & { readonly dispute: DisputeReport };
  readonly choice: TriedChoice | undefined;
}

export interface DisputeRequest extends ResolutionRequest {
  /** Set if the apply's other conflicts are decided, so that a harmless force can be chosen unasked. */
  readonly mayForceUnasked?: boolean;
  readonly findJointTrial?: JointTrialFinder;
}

/** Whether others have added fields that the apply leaves alone, so that nothing fails and no edit is lost. */
function isHarmlessAddition({ snapshot, kind, leftovers }: Dispute): boolean {
  return (
    kind === "extra" &&
    !snapshot.skippedMigration &&
    leftovers.every(({ outcome }) => outcome === "stays") &&
    findRowsOf(snapshot, leftovers).every((row) => !row.isChanged && judgeRow(snapshot, row) !== "not-arriving")
  );
}

/** Simulates the resolutions of one dispute, each on top of the `earlier` steps, and selects the requested one. */
export async function resolveDispute(
  objects: readonly UnitObject[],
  target: UnitDispute,
  request: DisputeRequest,
  earlier?: Change,
): Promise<ResolvedDispute> {
  const { dispute, finding } = target;
  const passed = new Map<Intent, TriedResolution>();
  const failures = new Map<Intent, string>();
  const isOpenToTrial = (intent: Intent): boolean =>
    !passed.has(intent) && !failures.has(intent) && listProposals(dispute, intent).length > 0;
  const wanted = request.choose(finding);
  const listRisky = (): readonly Intent[] =>
    [...passed].filter(([, { choice }]) => isRisky(choice)).map(([intent]) => intent);
  const prematureIntents: readonly Intent[] =
    finding.isForceHarmless && findUndecidedConflict(objects) !== undefined ? ["keep-mine"] : [];
  const advise = (): AdvisedIntents =>
    selectAdvisedIntents(dispute, { failures, risky: [...listRisky(), ...prematureIntents] });
  // Each trial of a chart's value runs Helm, so advice that only points to the values is given without one.
  const needsTrial = (intent: Intent): boolean =>
    intent !== "take-theirs" || intent === advise().recommended || !pointsToChartValues(target);
  const fallback = wanted === "recommended" && isHarmlessAddition(dispute) ? "leave" : undefined;
  const listNeededIntents = (): readonly Intent[] =>
    request.tries === "all"
      ? intents
      : [
          ...advise().intents.filter(needsTrial),
          ...intents.filter((intent) => intent === (fallback ?? wanted)),
          ...prematureIntents,
        ];
  // A failure may change what is advised, so the needed intents are listed again after each trial.
  for (
    let intent = listNeededIntents().find(isOpenToTrial);
    intent !== undefined;
    intent = listNeededIntents().find(isOpenToTrial)
  ) {
    const result =
      (await request.findJointTrial?.(dispute, intent)) ??
      (await tryIntent(objects, { ...target, policy: request.policy ?? "chosen" }, intent, earlier));
    if ("failure" in result) failures.set(intent, result.failure);
    else passed.set(intent, result);
  }
  const { recommended } = advise();
  const mayFollow = (intent: Intent): boolean => findReasonToAsk({ dispute, intent }, "recommendation") === undefined;
  const needsNoQuestion =
    finding.isForceHarmless === true &&
    mayFollow("keep-mine") &&
    selectAdvisedIntents(dispute, { failures, risky: listRisky() }).recommended === "keep-mine";
  const unasked = needsNoQuestion && request.mayForceUnasked ? "keep-mine" : undefined;
  const followed = recommended !== undefined && mayFollow(recommended) ? recommended : undefined;
  const chosen = (wanted === "recommended" ? (followed ?? fallback) : wanted) ?? unasked;
  const needless = listNeedlessPatches(passed).filter((intent) => intent !== recommended && intent !== chosen);
  const resolutions = orderChoices(dispute, recommended).flatMap((intent) => {
    const result = passed.get(intent);
    return result === undefined || needless.includes(intent)
      ? []
      : toResolution(objects, result, intent === recommended);
  });
  const tried = chosen && passed.get(chosen)?.choice;
  const choice = tried && isConsented(tried.proposal, finding, request) ? tried : undefined;
  const allFailures = new Map(failures);
  for (const intent of ["take-theirs", "leave"] as const) {
    const refusal = explainRefusedProposal(dispute, intent);
    if (refusal !== undefined) allFailures.set(intent, refusal);
  }
  const mergeObstacle = explainMergeObstacle(dispute) ?? explainRefusedProposal(dispute, "merge");
  if (mergeObstacle !== undefined) allFailures.set("merge", mergeObstacle);
  const exclusion = explainUnkeptExclusion(dispute);
  if (exclusion !== undefined) allFailures.set("keep-mine", exclusion);
  // Nobody looks after an edit by hand, so leaving the field to its manager does not keep it for a new cluster.
  const keepsTheirs =
    passed.has("take-theirs") || passed.has("merge") || (passed.has("leave") && dispute.behavior !== "hand");
  const isUnkept = request.tries === "all" && !keepsTheirs;
  const restoration = isUnkept ? planRestoration(dispute) : undefined;
  const handEdit = restoration || (isUnkept && failures.has("take-theirs")) ? findHandEdit(target) : undefined;
  const description = describeDispute(dispute);
  const report: DisputeReport = {
    ...description,
    hunks: listDisputeHunks(dispute),
    resolutions,
    failures: allFailures,
    needsNoQuestion,
    isRecommendationUnasked: followed !== undefined,
    fight: request.tries === "all" ? describeFight(target, resolutions) : undefined,
    restoration,
    handEdit,
    deadEnd: restoration && handEdit === undefined ? describeDeadEnd(target, description.subject) : undefined,
    chosen: choice?.proposal.intent,
  };
  const contested = describeContestedField(dispute, recommended, {
    failures,
    written: new Map([...passed].map(([intent, result]) => [intent, result.choice.proposal])),
    isEditedInPlace: isEditedInPlace(target.object.scope),
  });
  const offers = contested?.offers.flatMap((offer) => {
    const result = passed.get(offer.intent);
    if (needless.includes(offer.intent)) return [];
    return result === undefined
      ? offer
      : { ...mentionOverride(offer, result.choice), needsReview: needsReview(result) };
  });
  // A take-over can replace a premature force. Otherwise the advice stays, and `withSafeAdvice` says to wait.
  const risky = [...listRisky(), ...(recommended === undefined ? [] : prematureIntents)];
  const advised = adviseAgain(target, passed, judgeUnwrittenIntents(target, passed, { failures, risky }));
  return {
    target,
    finding: { ...advised, dispute: report, contested: contested && offers && { ...contested, offers } },
    choice,
  };
}

/** Opens a field again if the judge of the whole result has refused its choice. */
export function followRefusal<Resolved extends ResolvedDispute>(
  resolved: Resolved,
  { refusals }: JudgedResult,
): Resolved {
  const { target, choice, finding } = resolved;
  const reason = refusals.get(target.dispute);
  if (choice === undefined || reason === undefined) return resolved;
  const refusal = `${labelIntent(choice.proposal.intent)} is left out, since ${reason}`;
  const dispute = { ...finding.dispute, chosen: undefined, refusal };
  return { ...resolved, choice: undefined, finding: { ...finding, dispute } };
}

/** If a choice writes several fields, the user must have named each that has a hidden value. */
function isConsented(proposal: Proposal, finding: UnitDispute["finding"], { isNamed }: DisputeRequest): boolean {
  const { hiddenPaths, coupled = [], displaced } = proposal;
  if (hiddenPaths === undefined || isNamed === undefined) return true;
  // A value that displaces another is its other form, and goes by its name.
  const fields = [...(finding.fields ?? [finding.path]), ...(displaced ? [] : coupled)].filter((field) =>
    hiddenPaths.some((path) => pathsOverlap(path, field)),
  );
  return fields.length === 0 ? isNamed(finding) : fields.every((field) => isNamed({ ...finding, fields: [field] }));
}

/** A choice that the other manager's next write undoes again is not recommended either. */
function isRisky({ proposal, effects, nextApply }: TriedChoice): boolean {
  return (proposal.hiddenPaths ?? findRefusedEffect(effects, "recommended")) !== undefined || nextApply === "contested";
}

interface IntentLimits {
  readonly failures: ReadonlyMap<Intent, string>;
  readonly risky: readonly Intent[];
}

/** Adds the limits of the intents that the advice may name although no edit was written for them. */
function judgeUnwrittenIntents(
  target: UnitDispute,
  passed: ReadonlyMap<Intent, TriedResolution>,
  limits: IntentLimits,
): IntentLimits {
  const { dispute } = target;
  const failures = new Map(limits.failures);
  const risky = [...limits.risky];
  const unwritten: Intent[] = needsRuleElsewhere(target) ? ["leave"] : [];
  if (!passed.has("take-theirs") && !failures.has("take-theirs")) unwritten.push("take-theirs");
  for (const intent of unwritten) {
    failures.delete(intent);
    const [proposal] = listProposals(dispute, intent);
    if (proposal === undefined || !selectAdvisedIntents(dispute, { failures, risky }).intents.includes(intent))
      continue;
    const outcome = simulateOnObject(dispute, proposal);
    if ("failure" in outcome) failures.set(intent, outcome.failure);
    else if (outcome.failsDiffCheck) risky.push(intent);
  }
  return { failures, risky };
}

function pointsToChartValues({ object, dispute, finding }: UnitDispute): boolean {
  const { build } = object.scope;
  return (
    build !== undefined &&
    canAdviseValuesUntried(build, build.file.parts.indexOf(object.located.yamlDocument), dispute.snapshot, finding)
  );
}

/** Whether the field is left to its writer by an ignore rule in a Flux or Argo CD object that no file here declares. */
function needsRuleElsewhere({ object: { scope }, dispute }: UnitDispute): boolean {
  return listProposals(dispute, "leave")[0]?.leaving === "ignore-rule" && !hasUnitToEdit(scope);
}

/** Whether a resolution does more than to edit the files for its field. */
function needsReview({ choice, trial: { preview } }: TriedResolution): boolean {
  if (findReasonToAsk({ dispute: choice.dispute, intent: choice.proposal.intent }, "click") !== undefined) return true;
  if (preview.files.length === 0 || selectRequiredCommands(preview.commands).length + preview.options.length > 0)
    return true;
  const { resetsOnce, coupled, hiddenPaths } = choice.proposal;
  if (
    choice.effects.some(({ hazard }) => !["undoesChange", "overridesChart", "pinsInOverlay"].includes(hazard)) ||
    resetsOnce ||
    (coupled ?? hiddenPaths) !== undefined
  )
    return true;
  const { field, leftovers } = choice.dispute;
  const isFurtherChange = ({ category, change, path }: Consequence): boolean =>
    change !== undefined &&
    category !== "bookkeeping" &&
    ![field, ...leftovers].some((own) => isAtOrBelow(path, own.path));
  // The loss of another item of the list looks like a result of the choice, even if the apply has it anyway.
  const isLostSibling = ({ change, path }: Consequence): boolean =>
    change?.after === undefined &&
    path.at(-1)?.kind !== "field" &&
    equalPaths(path.slice(0, -1), field.path.slice(0, -1));
  return preview.effects.some(({ consequences, incidental }) =>
    consequences.some(
      (one) => one.isDestructive || (isFurtherChange(one) && (!incidental?.has(one) || isLostSibling(one))),
    ),
  );
}

/** Tries an intent's proposals until one passes without a post-renderer. Otherwise the first with one is taken. */
async function tryIntent(
  objects: readonly UnitObject[],
  target: UnitDispute & Pick<Choice, "policy">,
  intent: Intent,
  earlier: Change | undefined,
): Promise<TriedResolution | SimulationFailure> {
  let firstFailure: SimulationFailure | undefined;
  let firstPatch: TriedResolution | undefined;
  for (const proposal of listProposals(target.dispute, intent)) {
    if (intent === "leave" && needsRuleElsewhere(target)) return explainRuleElsewhere(target.dispute, proposal);
    const trial = await tryChoices(objects, [{ ...target, proposal }], false, earlier);
    if ("failure" in trial) firstFailure ??= trial;
    else if (trial.preview.files.some(({ path }) => isAddress(path))) firstFailure ??= { failure: addressObstacle };
    else if (lacksEdit(proposal, trial)) firstFailure ??= { failure: "it would change no file" };
    else if (trial.choices[0] === undefined) continue;
    else if (writesPostRenderer(trial.choices[0])) firstPatch ??= { choice: trial.choices[0], trial };
    else return { choice: trial.choices[0], trial };
  }
  return firstPatch ?? firstFailure ?? { failure: "the result of the apply is not known" };
}

/** An option may stand for the edit, as a `--set` flag does. */
function lacksEdit({ writes, leaving }: Proposal, { preview: { files, commands, options } }: Trial): boolean {
  const stepCount = files.length + selectRequiredCommands(commands).length + options.length;
  return (writes ?? leaving) !== undefined && stepCount === 0;
}

function explainRuleElsewhere(dispute: Dispute, proposal: Proposal): SimulationFailure {
  const outcome = simulateOnObject(dispute, proposal);
  if ("failure" in outcome) return outcome;
  const advice = adviseOnIgnoreRule(dispute.snapshot, dispute.field.path);
  return { failure: `the object that deploys it is not in this repository. ${advice}` };
}

function toResolution(
  objects: readonly UnitObject[],
  { choice, trial }: TriedResolution,
  isRecommended: boolean,
): Resolution {
  const { proposal, dispute, nextApply, laterEdit } = choice;
  const conflictCount = objects.reduce((sum, { planned }) => sum + (planned.extent?.conflicts ?? 0), 0);
  const otherConflicts = Math.max(0, conflictCount - Number(dispute.kind === "conflict"));
  const { intent, coupled: coupledPaths = [] } = proposal;
  const dropsEdit = dropsOwnEdit(dispute, intent, isRecommended);
  const others = intent === "take-over" ? listDisputes(choice.object) : [];
  const deletedPaths = others.filter((other) => deletesToo(choice, other)).map(({ finding }) => finding.path);
  return {
    ...trial.preview,
    intent,
    ...(isRemoval(proposal) && { isRemoval: true, removalCost: findCostOfProposal(dispute, proposal) }),
    mayWidenAccess: mayWidenAccess(dispute, intent),
    needsOwnQuestion: (proposal.hiddenPaths ?? findReasonToAsk({ dispute, intent }, "list")) !== undefined,
    liveOutcome: findLiveOutcome(dispute, proposal),
    isRecommended,
    dropsEdit,
    mayDropEdit: mayDropUnknownEdit(dispute, intent),
    isEditKnown: dispute.authorship.hasOwnEdit || !mayRestoreRemovedPart(dispute),
    pinsValue: hasHazard(choice.effects, "pinsValue"),
    chartCaveat: selectEffects(choice.effects, "overridesChart")[0]?.text,
    baseCaveat: selectEffects(choice.effects, "overridesBase", "pinsInOverlay")[0]?.text,
    ...(proposal.hiddenPaths && { writesHiddenValue: true }),
    sharedFileCaveat: selectEffects(choice.effects, "otherUnits")[0]?.text,
    coupledPaths,
    deletedPaths,
    nextApply,
    isAgainstSingleWrite: looksLikeSingleWrite(dispute),
    laterEdit,
    otherConflicts,
  };
}

function describeDispute(
  dispute: Dispute,
): Omit<
  DisputeReport,
  "hunks" | "resolutions" | "failures" | "needsNoQuestion" | "isRecommendationUnasked" | "chosen"
> {
  const { snapshot, kind, field, leftovers, authorship, behavior } = dispute;
  const { path, live = null, sent = null, managers } = field;
  // Leave out of the fingerprint a value that a controller keeps rewriting, and one that differs with each rendering.
  const stableValues = [
    behavior === "rewrites" ? null : live,
    findUnknownInputAffecting(snapshot, path) === undefined ? sent : null,
  ];
  return {
    kind,
    changedBy: authorship.changedBy,
    evidence: authorship.evidence,
    adoption: findAdoption(dispute),
    subject: formatFieldPaths(kind === "extra" ? leftovers : [field]),
    fingerprint: printJson([
      ...stableValues,
      ...leftovers.map((leftover) => leftover.live),
      ...managers.map(({ manager }) => manager),
    ]),
  };
}

/**
 * Rewords the advice if the trials found that a proposal fails or is risky, or found the edit that works for a chart
 * or a generated file.
 */
function adviseAgain(
  { object, dispute, finding }: UnitDispute,
  passed: ReadonlyMap<Intent, TriedResolution>,
  { failures, risky }: IntentLimits,
): ObjectFinding<PlanFinding> {
  const { build } = object.scope;
  const needsInstruction = build === undefined ? !isEditedInPlace(object.scope) : build.release !== undefined;
  const leaving = needsInstruction ? passed.get("leave")?.choice.instruction : undefined;
  if (!finding.isFromResolutions || (failures.size === 0 && risky.length === 0 && leaving === undefined))
    return finding;
  const context =
    build && findAdviceContext(build, build.file.parts.indexOf(object.located.yamlDocument), dispute.snapshot, finding);
  const allFailures = new Map([
    ...failures,
    ...[...(context?.failures ?? [])].filter(([intent]) => !passed.has(intent)),
  ]);
  return rewordFinding(finding, adviseOnDispute(dispute, { ...context, leaving, failures: allFailures, risky }));
}
