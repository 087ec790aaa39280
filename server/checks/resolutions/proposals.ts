/**
 * Proposes the steps for each intent. This is cheap enough for a keystroke, and rules out only what needs no
 * simulation. Invariants: no proposal is listed whose values `editGate.ts` refuses, and only a last resort removes a
 * list that holds the user's own items.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { findDefaultOfLiveField } from "../../../shared/ownership/model/defaults.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getTypicalKind } from "../../../shared/ownership/owners/managers.ts";
import { isApplyEntryOf } from "../../../shared/ownership/owners/owners.ts";
import { isHelmReleaseMetadata } from "../../../shared/ownership/owners/releaseOwnership.ts";
import { hasDeployedManifest } from "../../../shared/ownership/owners/roles.ts";
import { isPartialManifest } from "../../../shared/ownership/prediction/completeness.ts";
import { findDroppedFields } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { isInjectedCertificate } from "../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { getValueToKeep } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { findFieldBase } from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { mayReplaceMarker } from "../../../shared/ownership/prediction/history/unchangedWords.ts";
import { hasUnpassedPatch } from "../../../shared/ownership/prediction/patchedFields.ts";
import { maySendLiveValue } from "../../../shared/ownership/prediction/placeholderValues.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import {
  findExclusiveFieldPair,
  findExclusiveFieldPairs,
  findReplacement,
} from "../../../shared/ownership/refusals/excludedFields.ts";
import { findInvalidFields } from "../../../shared/ownership/refusals/validation/invalidFields.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { nameGuide } from "../rules/advice/guides.ts";
import { findOptOutAnnotation } from "../rules/advice/platforms.ts";
import { getForceOption } from "../rules/advice/tool.ts";
import { listLostFields } from "../rules/lists/rekeyedFields.ts";
import { isWithheld, planLeftoverRetirement } from "../rules/removals/leftBehind.ts";
import { planConflictRetirement } from "../rules/retirement/conflictAdvice.ts";
import { isKeptHotfix, planFreeing } from "../rules/retirement/disownFields.ts";
import { planFieldExchange } from "../rules/retirement/fieldExchange.ts";
import { planLiveRemoval } from "../rules/retirement/liveRemoval.ts";
import { planMapReplacement } from "../rules/retirement/mapReplacement.ts";
import { describeRemovalHarm } from "../rules/retirement/protectedFields.ts";
import { groupSideEffectRemovals } from "../rules/threeWayDiff/uncoveredRows.ts";
import { findDisputedKey, getItemToKeep } from "../rules/validity/changedKeys.ts";
import { listCoupledWrites, listPartnersOfLiveValue } from "./coupledFields.ts";
import { findProposalRefusal } from "./editGate.ts";
import { markHiddenWrites } from "./hiddenWrites.ts";
import { isSuppliedByCluster } from "./leaveField.ts";
import {
  explainRemovalObstacle,
  isProgramBehavior,
  judgeDisputedRemoval,
  proposeLeavingExtraFields,
  proposeLeavingValue,
} from "./leaveProposals.ts";
import type { ApplyOption, Dispute, Proposal, Steps } from "./model.ts";
import { keepPolicyInstruction } from "./secretPlaceholders.ts";
import { listAnchorPartners } from "./sharedTexts.ts";
import { withApplyOptions } from "./steps.ts";
import { listFieldsSwappedIn } from "./swappedFields.ts";
import { adviseOnUndoneRestart } from "./undoneRestart.ts";
import { withoutDefaults } from "./withoutDefaults.ts";

/** The proposals for one intent, best first. Memoized. */
export function listProposals(dispute: Dispute, intent: Intent): readonly Proposal[] {
  return judgeProposals(dispute, intent).proposals;
}

/** Why the gate leaves an intent without a proposal, phrased to end a sentence. */
export function explainRefusedProposal(dispute: Dispute, intent: Intent): string | undefined {
  const { proposals, refusal } = judgeProposals(dispute, intent);
  return proposals.length === 0 ? refusal : undefined;
}

interface JudgedProposals {
  readonly proposals: readonly Proposal[];
  readonly refusal?: string | undefined;
}

function judgeProposals(dispute: Dispute, intent: Intent): JudgedProposals {
  const { snapshot, kind, field } = dispute;
  return getOrCompute(getProposalCache(dispute), intent, () => {
    if (editsChartValue(intent) && isHelmReleaseMetadata(snapshot, field.path))
      return { proposals: [], refusal: intent === "leave" ? explainHelmMetadata(dispute) : undefined };
    if (hasUnpassedPatch(snapshot, field.path))
      return { proposals: intent === "take-theirs" ? [{ intent, options: [{ kind: "post-renderer" }] }] : [] };
    const proposals = (proposersByKind[kind][intent]?.(dispute) ?? [])
      .map((steps) => ({ ...(intent === "take-theirs" ? withAnchorPartners(snapshot, steps) : steps), intent }))
      .map((proposal) => markHiddenWrites(snapshot, proposal))
      .filter((proposal) => dispute.possibleSnapshots === undefined || isSameForEveryTool(dispute, proposal));
    if (snapshot.renderFacts?.unpassedPatches && proposals.some(({ options }) => options?.includes(force)))
      return {
        proposals: [],
        refusal: "force would also undo the post-renderer's patches, whose flags the upgrade lacks",
      };
    const refusals = proposals.map(
      (proposal) => findProposalRefusal(dispute, proposal) ?? explainUntakenChange(dispute, proposal),
    );
    return { proposals: proposals.filter((_, index) => refusals[index] === undefined), refusal: refusals[0] };
  });
}

/** Take theirs may drop an edit of the user's, but not a text that may as well be a marker. */
function explainUntakenChange({ snapshot, field }: Dispute, { intent, writes }: Proposal): string | undefined {
  return intent === "take-theirs" && writes !== undefined && mayReplaceMarker(snapshot, field)
    ? "it would also replace a text that they did not change, and that your pipeline may fill in"
    : undefined;
}

/** Undefined unless a program has taken the field, since force ends any other conflict over it. */
function explainHelmMetadata({ snapshot, behavior }: Dispute): string | undefined {
  if (!isProgramBehavior(behavior)) return undefined;
  return `Helm always sets it, so one of the two must give up this ${snapshot.object.kind}: ${keepPolicyInstruction}, then take it out of the chart`;
}

/** Whether a proposal only writes values, or is a removal that works with each tool. Any other step depends on the tool. */
function isSameForEveryTool(
  dispute: Dispute,
  { writes, leaving, liveChange, options, removedPath }: Proposal,
): boolean {
  if ((liveChange ?? options ?? removedPath) !== undefined) return false;
  return leaving === undefined
    ? writes !== undefined
    : leaving === "removal" && explainRemovalObstacle(dispute) === undefined;
}

function editsChartValue(intent: Intent): boolean {
  return intent === "leave" || intent === "take-theirs" || intent === "merge";
}

const getProposalCache = memoize((_: Dispute) => new Map<Intent, JudgedProposals>());

type Proposers = Readonly<Partial<Record<Intent, (dispute: Dispute) => readonly Steps[]>>>;

const valueProposers: Proposers = {
  "keep-mine": proposeKeepingMine,
  "take-theirs": proposeTakingTheirs,
  merge: proposeMerge,
  leave: proposeLeavingValue,
  "take-over": proposeTakeOver,
};

const extraFieldProposers: Proposers = {
  "keep-mine": proposeRemovingExtraFields,
  "take-theirs": proposeAddingExtraFields,
  leave: proposeLeavingExtraFields,
  "take-over": proposeRetiringHolders,
};

const proposersByKind: Readonly<Record<Dispute["kind"], Proposers>> = {
  conflict: valueProposers,
  overwrite: valueProposers,
  extra: extraFieldProposers,
  "lost-item": { "keep-mine": proposeServerSideApply },
  "changed-key": {
    "keep-mine": ({ snapshot, field: { path } }) =>
      findDisputedKey(snapshot, path)?.isReplaced ? [{}] : [{ liveChange: { kind: "restore-key", path } }],
    merge: proposeCarryingFields,
    "take-theirs": proposeLiveKey,
  },
  excluded: {
    "keep-mine": (dispute) =>
      findExclusiveFieldPair(dispute.snapshot, dispute.field.path) === undefined
        ? proposeLiveRemoval(dispute)
        : proposeExchange(dispute),
    "take-theirs": proposeReplacement,
    "take-over": proposeRetiringHolders,
  },
};

const force: ApplyOption = { kind: "force" };

function proposeKeepingMine(dispute: Dispute): readonly Steps[] {
  const { snapshot, kind, field } = dispute;
  const obstacle = findForceObstacle(dispute);
  if (obstacle !== undefined) return obstacle === "excluded" ? proposeExchange(dispute) : [];
  const optOutAnnotation = findOptOutAnnotation(snapshot, field.managers);
  const steps = optOutAnnotation === undefined ? {} : { writes: [optOutAnnotation] };
  if (kind === "overwrite" && planMapReplacement(snapshot, field.path) !== undefined)
    return [{ ...steps, liveChange: { kind: "replace-map", path: field.path } }];
  const mayBeSkipped = snapshot.policy?.advice?.undoDrift !== undefined && !dispute.authorship.hasOwnEdit;
  if (kind === "overwrite") return [mayBeSkipped ? { ...steps, options: [{ kind: "undo-drift" }] } : steps];
  const formerName = findFormerManagerName(dispute);
  const alternatives: Steps[] = [];
  if (isKeptHotfix(snapshot, field) && planFreeing(snapshot, [field.path]) !== undefined)
    alternatives.push({ liveChange: { kind: "free", path: field.path } });
  if (getForceOption(snapshot) !== undefined) alternatives.push({ ...steps, options: [force] });
  if (formerName !== undefined) alternatives.push({ options: [{ kind: "field-manager", manager: formerName }] });
  return alternatives;
}

/**
 * Returns why even a forced apply cannot set the file's value. `invalid`: the API server rejects the value. `excluded`:
 * it cannot be combined with a live field that the apply does not remove.
 */
export function findForceObstacle({ snapshot, kind, field }: Dispute): "invalid" | "excluded" | undefined {
  if (kind !== "conflict" && kind !== "overwrite") return undefined;
  if (findInvalidFields(snapshot).some(({ path }) => isAtOrBelow(path, field.path))) return "invalid";
  if (kind === "overwrite") return undefined;
  return findExclusiveFieldPairs(snapshot).some(({ path }) => isAtOrBelow(path, field.path)) ? "excluded" : undefined;
}

function proposeExchange({ snapshot, field: { path } }: Dispute): readonly Steps[] {
  return planFieldExchange(snapshot, [path]) === undefined ? [] : [{ liveChange: { kind: "exchange", path } }];
}

/** Why a live field that excludes the file's rules out `keep-mine`, phrased to end a sentence. */
export function explainUnkeptExclusion(dispute: Dispute): string | undefined {
  if (dispute.kind !== "excluded" && findForceObstacle(dispute) !== "excluded") return undefined;
  const pair = findExclusiveFieldPairs(dispute.snapshot).find(({ path }) => isAtOrBelow(path, dispute.field.path));
  if (pair === undefined || listProposals(dispute, "keep-mine").length > 0) return undefined;
  return `this apply does not remove the live ${formatShortFieldPath(pair.stays)}. ${nameGuide("rules/excluded-field")}`;
}

/**
 * Detects that the applying tool's field manager was renamed, and returns the old name. A rename is assumed if the
 * conflict is with a known release tool that applied this same file, while the current field manager has an
 * unrecognized name and has never applied the object.
 */
export function findFormerManagerName({ snapshot, kind, field }: Dispute): string | undefined {
  const { applier, live } = snapshot;
  if (kind !== "conflict") return undefined;
  const [owner, otherOwner] = field.managers;
  if (owner === undefined || otherOwner !== undefined || owner.operation !== "Apply" || live.state !== "live")
    return undefined;
  // Skip objects that are rendered from a chart or an overlay. The other tool applied its own rendering, and applying
  // under its manager name would not add the objects rendered here to that tool's state.
  if (getTypicalKind(owner) !== "release" || snapshot.rendered !== undefined) return undefined;
  if (!applier.decided || getTypicalKind({ ...owner, manager: applier.manager }) !== "program") return undefined;
  if (live.live.managedFields.some((entry) => isApplyEntryOf(applier.manager, entry))) return undefined;
  // Applying under the old name deletes every field that the tool applied and this file lacks, so there must be none.
  const renamed = withApplyOptions(snapshot, [{ kind: "field-manager", manager: owner.manager }]);
  const isSameFile =
    hasDeployedManifest(snapshot, owner) &&
    !isPartialManifest(renamed) &&
    findDroppedFields(renamed).removed.length === 0;
  return isSameFile ? owner.manager : undefined;
}

/**
 * Proposes switching to server-side apply, which identifies list items by all their merge keys and so loses no item.
 * Adds force if the first server-side apply would conflict, as it can with the old client-side managedFields entry.
 */
function proposeServerSideApply({ snapshot }: Dispute): readonly Steps[] {
  const serverSide: ApplyOption = { kind: "server-side" };
  const needsForce = predict(withApplyOptions(snapshot, [serverSide])).conflicts.length > 0;
  return [{ options: needsForce ? [serverSide, force] : [serverSide] }];
}

function proposeTakingTheirs(dispute: Dispute): readonly Steps[] {
  const replacements = proposeReplacement(dispute);
  if (replacements.length > 0) return replacements;
  const { snapshot, field } = dispute;
  const { path, live, sent } = field;
  if (isSuppliedByCluster(snapshot, field) || isInjectedCertificate(snapshot, path)) return [];
  if (live === undefined) return judgeDisputedRemoval(dispute).need === undefined ? [proposeTheirRemoval(dispute)] : [];
  if (live === null || sent === undefined || equalValues(live, sent)) return [];
  return [
    withCoupledWrites(
      { path, value: withoutDefaults(snapshot, { path, value: live }) },
      listPartnersOfLiveValue(dispute),
    ),
  ];
}

/** What they put in a removed field's place goes with the removal, or the file would end with neither. */
function proposeTheirRemoval({ snapshot, field }: Dispute): Steps {
  const additions = listFieldsSwappedIn(snapshot, field.path);
  if (additions.length === 0) return { leaving: "removal" };
  const writes = additions.map((addition) => ({ path: addition.path, value: getValueToKeep(snapshot, addition) }));
  return { writes, displaced: [field.path], coupled: writes.map(({ path }) => path) };
}

function withAnchorPartners(snapshot: Snapshot, steps: Steps): Steps {
  const { writes = [], coupled = [] } = steps;
  const partners = listAnchorPartners(snapshot, writes);
  return partners.length === 0
    ? steps
    : { ...steps, writes: [...writes, ...partners], coupled: [...coupled, ...partners.map(({ path }) => path)] };
}

function withCoupledWrites(write: FieldValueWrite, partners: readonly FieldValueWrite[]): Steps {
  return { writes: [write, ...partners], ...(partners.length > 0 && { coupled: partners.map(({ path }) => path) }) };
}

/** If the apply deletes the live half of a replacement, both halves have a finding, and either choice decides both. */
function proposeReplacement({ snapshot, field: { path } }: Dispute): readonly Steps[] {
  const replacement = findReplacement(snapshot, path);
  if (replacement === undefined) return [];
  const { added, removed } = replacement;
  const deletedPaths = groupSideEffectRemovals(snapshot)
    .map(([first]) => first.path)
    .filter((deleted) => added.some((write) => isAtOrBelow(deleted, write.path)));
  const coupled = [...removed, ...deletedPaths].filter((other) => !equalPaths(other, path));
  return [{ writes: added, displaced: removed, ...(deletedPaths.length > 0 && { coupled }) }];
}

function proposeLiveKey({ snapshot, field: { path } }: Dispute): readonly Steps[] {
  const change = findDisputedKey(snapshot, path);
  return change === undefined ? [] : [{ writes: [{ path, value: getItemToKeep(snapshot, change) }] }];
}

/** Keeps the user's new merge key, and copies what other managers have set in the old item. */
function proposeCarryingFields({ snapshot, field }: Dispute): readonly Steps[] {
  const change = findDisputedKey(snapshot, field.path);
  if (!change?.isReplaced) return [];
  const lostFields = listLostFields(snapshot, change.liveItem.path, field.path);
  // A value in the new item must be known to be the last applied one, or the copy could replace an edit.
  const isUnedited = lostFields.every(({ path, newPath }) => {
    const written = valueAtPath(snapshot.object.value, newPath, snapshot.kind.type) ?? null;
    const base = findFieldBase(snapshot, path);
    return base.kind === "proven" ? equalValues(base.value, written) : written === null;
  });
  const writes = lostFields.map(({ newPath, live }) => ({ path: newPath, value: live }));
  return isUnedited ? [{ writes }] : [];
}

function proposeMerge(dispute: Dispute): readonly Steps[] {
  const { snapshot, kind, field, authorship } = dispute;
  const { path, live, sent, managers } = field;
  const { merged } = authorship;
  if (merged === undefined || live === undefined || sent === undefined) return [];
  if (isFilledByClusterIfOmitted(snapshot, path, managers) || maySendLiveValue(snapshot, path, live)) return [];
  // Skip a merge that combines nothing: the merged value equals either the live value, or the file's value plus the
  // server's defaults.
  const addsNothing = dispute.respellings.length === 0 && isStoredAs(snapshot, path, sent, merged);
  if (addsNothing || equalValues(merged, live)) return [];
  const write = { path, value: merged };
  const steps = withCoupledWrites(write, listCoupledWrites(dispute, "merge", write));
  return [kind === "conflict" ? { ...steps, options: [force] } : steps];
}

function proposeTakeOver({ snapshot, kind, field, behavior }: Dispute): readonly Steps[] {
  const retirement = kind === "conflict" && behavior === "former" ? planConflictRetirement(snapshot, field) : undefined;
  return retirement === undefined ? [] : [{ liveChange: { kind: "retire", entries: retirement.entries } }];
}

function proposeAddingExtraFields(dispute: Dispute): readonly Steps[] {
  const { snapshot, leftovers } = dispute;
  if (leftovers.some(({ path }) => isInjectedCertificate(snapshot, path))) return [];
  if (adviseOnUndoneRestart(dispute) !== undefined) return [];
  const replacements = proposeReplacement(dispute).filter(({ writes = [] }) =>
    leftovers.every(({ path }) => writes.some((write) => isAtOrBelow(path, write.path))),
  );
  if (replacements.length > 0) return replacements;
  return [
    { writes: leftovers.map((leftover) => ({ path: leftover.path, value: getValueToKeep(snapshot, leftover) })) },
  ];
}

function proposeRemovingExtraFields(dispute: Dispute): readonly Steps[] {
  if (dispute.leftovers.every(({ outcome }) => outcome !== "stays")) return [{}];
  const defaultWrite = findDefaultToWrite(dispute);
  return [...(defaultWrite === undefined ? [] : [{ writes: [defaultWrite] }]), ...proposeLiveRemoval(dispute)];
}

function proposeLiveRemoval({ snapshot, leftovers }: Dispute): readonly Steps[] {
  return planLiveRemoval(snapshot, leftovers) === undefined ? [] : [{ liveChange: { kind: "remove", leftovers } }];
}

/**
 * Finds the default value to write into the file for a field that was set by hand in the cluster. Every apply then
 * undoes that edit, even if someone repeats it. Returns undefined for a server-side apply without force, which would
 * conflict on the field instead.
 */
function findDefaultToWrite({ snapshot, leftovers, behavior, field: { path } }: Dispute): FieldValueWrite | undefined {
  const { applier } = snapshot;
  if (behavior !== "hand" || leftovers.length > 1 || path.at(-1)?.kind !== "field") return undefined;
  if (!applier.decided || (applier.with === "server-side" && applier.force !== true)) return undefined;
  const fieldDefault = findDefaultOfLiveField(snapshot, path);
  if (typeof fieldDefault === "string" || isCollection(fieldDefault.value)) return undefined;
  return describeRemovalHarm(snapshot, path) === undefined ? { path, value: fieldDefault.value } : undefined;
}

function proposeRetiringHolders({ snapshot, leftovers }: Dispute): readonly Steps[] {
  if (
    leftovers.some(
      ({ role, outcome }) => (role !== "own" && role !== "deployer") || outcome === "adopted" || outcome === "dropped",
    )
  )
    return [];
  const retirement = planLeftoverRetirement(snapshot, leftovers);
  if (retirement.step === undefined || leftovers.every((leftover) => isWithheld(retirement, leftover))) return [];
  return [{ liveChange: { kind: "retire", entries: retirement.entries } }];
}
