/**
 * Proposes the steps for each intent. This is cheap enough for a keystroke, and rules out only what needs no simulation.
 * Invariants: no step writes a Secret's value into a file, or removes a list that holds the user's own items.
 */

import { getOrCompute, memoize } from "../../../shared/fieldpath/collections.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { hasItemsToKeep, isNeededForCreation } from "../../../shared/ownership/controllers.ts";
import { findDroppedFields, isPartialManifest, keepsLiveValueIfOmitted } from "../../../shared/ownership/fields/droppedFields.ts";
import { findExclusiveFieldPairs } from "../../../shared/ownership/fields/excludedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/fields/injectedFields.ts";
import { getTypicalKind } from "../../../shared/ownership/managers.ts";
import { isApplyEntryOf } from "../../../shared/ownership/owners.ts";
import type { FieldConflict } from "../../../shared/ownership/predict.ts";
import { findContestedField, predict } from "../../../shared/ownership/predict.ts";
import { classifyManager, getManagerRole, hasDeployedManifest } from "../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { findInvalidFields } from "../../../shared/ownership/validation/invalidFields.ts";
import { findDefaultOfLiveField } from "../../../shared/ownership/writes/defaults.ts";
import { isStoredAs } from "../../../shared/ownership/writes/threeWayMerge.ts";
import { toWrittenPath } from "../fixes/keepLive/writeLiveValue.ts";
import { keepsLiveValue, withoutManifestFields } from "../fixes/leaveField.ts";
import { hasPendingEdit } from "../rules/advice/ignoreRule.ts";
import { findOptOutAnnotation } from "../rules/advice/platforms.ts";
import { getForceOption } from "../rules/advice/tool.ts";
import { isWithheld, planLeftoverRetirement } from "../rules/removals/leftBehind.ts";
import { planConflictRetirement } from "../rules/retirement/conflictAdvice.ts";
import { planLiveRemoval } from "../rules/retirement/liveRemoval.ts";
import { isAnonymous } from "../rules/retirement/planRetirement.ts";
import { describeRemovalHarm } from "../rules/retirement/protectedFields.ts";
import type { ApplyOption, Dispute, Proposal } from "./model.ts";
import { withApplyOptions } from "./steps.ts";

/** The proposals for one intent, best first. Memoized. */
export function listProposals(dispute: Dispute, intent: Intent): readonly Proposal[] {
  return getOrCompute(getProposalCache(dispute), intent, () => {
    const stepLists = proposersByKind[dispute.kind][intent]?.(dispute) ?? [];
    return stepLists.map((steps) => ({ ...steps, intent }));
  });
}

const getProposalCache = memoize((_: Dispute) => new Map<Intent, readonly Proposal[]>());

type Steps = Omit<Proposal, "intent">;
type Proposers = Readonly<Partial<Record<Intent, (dispute: Dispute) => readonly Steps[]>>>;

const valueProposers: Proposers = {
  "keep-mine": proposeKeepingMine,
  "take-theirs": proposeTakingTheirs,
  merge: proposeMerge,
  leave: proposeLeaving,
  "take-over": proposeTakeOver,
};

const extraFieldProposers: Proposers = {
  "keep-mine": proposeRemovingExtraFields,
  "take-theirs": ({ snapshot, leftovers }) =>
    snapshot.object.kind === "Secret" ? [] : [{ writes: leftovers.map(({ path, live }) => ({ path, value: live })) }],
  leave: ({ leftovers }) => (leftovers.every(({ fate }) => fate === "stays") ? [{}] : []),
  "take-over": proposeRetiringHolders,
};

const proposersByKind: Readonly<Record<Dispute["kind"], Proposers>> = {
  conflict: valueProposers,
  overwrite: valueProposers,
  extra: extraFieldProposers,
  "lost-item": { "keep-mine": proposeServerSideApply },
  "changed-key": { "keep-mine": ({ field: { path } }) => [{ liveChange: { kind: "restore-key", path } }] },
  excluded: { "keep-mine": proposeLiveRemoval, "take-over": proposeRetiringHolders },
};

const force: ApplyOption = { kind: "force" };

function proposeKeepingMine(dispute: Dispute): readonly Steps[] {
  const { snapshot, kind, field } = dispute;
  if (findForceObstacle(dispute) !== undefined) return [];
  const optOutAnnotation = findOptOutAnnotation(snapshot, field.managers);
  const steps = optOutAnnotation === undefined ? {} : { writes: [optOutAnnotation] };
  if (kind === "overwrite") return [steps];
  const formerName = findFormerManagerName(dispute);
  return [
    ...(getForceOption(snapshot) === undefined ? [] : [{ ...steps, options: [force] }]),
    ...(formerName === undefined ? [] : [{ options: [{ kind: "field-manager", manager: formerName } as const] }]),
  ];
}

/** Why force cannot get the file's value in. `invalid`: the server rejects it. `excluded`: a live field that stays excludes it. */
export function findForceObstacle({ snapshot, kind, field }: Dispute): "invalid" | "excluded" | undefined {
  if (kind !== "conflict") return undefined;
  if (findInvalidFields(snapshot).some(({ path }) => isAtOrBelow(path, field.path))) return "invalid";
  return findExclusiveFieldPairs(snapshot).some(({ path }) => isAtOrBelow(path, field.path)) ? "excluded" : undefined;
}

/** The name under which a known tool applied this same file, if the applier, whose unknown name may be that tool's new one, never has. */
export function findFormerManagerName({ snapshot, kind, field }: Dispute): string | undefined {
  const { applier, live } = snapshot;
  if (kind !== "conflict") return undefined;
  const [owner, otherOwner] = field.managers;
  if (owner === undefined || otherOwner !== undefined || owner.operation !== "Apply" || live.state !== "live") return undefined;
  // That deployer sent its own rendering, and taking its name would not make a chart's objects part of its state.
  if (getTypicalKind(owner) !== "release" || snapshot.rendered !== undefined) return undefined;
  if (!applier.decided || getTypicalKind({ ...owner, manager: applier.manager }) !== "program") return undefined;
  if (live.live.managedFields.some((entry) => isApplyEntryOf(applier.manager, entry))) return undefined;
  // Under that name, the apply would delete whatever else the tool applied.
  const renamed = withApplyOptions(snapshot, [{ kind: "field-manager", manager: owner.manager }]);
  const isSameFile = hasDeployedManifest(snapshot, owner) && !isPartialManifest(renamed) && findDroppedFields(renamed).removed.length === 0;
  return isSameFile ? owner.manager : undefined;
}

/** A server-side apply tells list items apart by all their keys. It may meet the old client-side entry, which takes force once. */
function proposeServerSideApply({ snapshot }: Dispute): readonly Steps[] {
  const serverSide: ApplyOption = { kind: "server-side" };
  const needsForce = predict(withApplyOptions(snapshot, [serverSide])).conflicts.length > 0;
  return [{ options: needsForce ? [serverSide, force] : [serverSide] }];
}

function proposeTakingTheirs({ snapshot, field }: Dispute): readonly Steps[] {
  const { path, live, sent, managers } = field;
  if (isFilledByClusterIfOmitted(snapshot, path, managers) || isAtOrBelow(path, fieldPath("status"))) return [];
  if (live === undefined) return isNeededForCreation(snapshot, path) ? [] : [{ leaving: "removal" }];
  if (live === null || sent === undefined || snapshot.object.kind === "Secret" || equalValues(live, sent)) return [];
  return [{ writes: [{ path, value: live }] }];
}

function proposeMerge(dispute: Dispute): readonly Steps[] {
  const { snapshot, kind, field, authorship } = dispute;
  const { path, live, sent, managers } = field;
  const { merged } = authorship;
  if (merged === undefined || live === undefined || sent === undefined) return [];
  if (snapshot.object.hasMaskedValues || isFilledByClusterIfOmitted(snapshot, path, managers)) return [];
  // A merge that only spells out the server's defaults takes nothing from anyone.
  if (isStoredAs(snapshot, path, sent, merged) || equalValues(merged, live)) return [];
  const writes = [{ path, value: merged }];
  return [kind === "conflict" ? { writes, options: [force] } : { writes }];
}

/** A client-side apply deletes what it sent before, even if another manager owns it now, and so does Helm 3. */
function proposeLeaving({ snapshot, field, habit }: Dispute): readonly Steps[] {
  const { applier, policy } = snapshot;
  const { path, managers, live } = field;
  if (live === undefined || !applier.decided) return [];
  // A restore's entry holds the field, but nothing behind it keeps the field up to date.
  // The same goes for an old entry of this very file.
  if (managers.every((owner) => isAnonymous(snapshot, owner) || getManagerRole(snapshot, owner) === "own")) return [];
  const isFilledIn = isFilledByClusterIfOmitted(snapshot, path, managers) || isAtOrBelow(path, fieldPath("status"));
  const isRemovable = isFilledIn || (!hasItemsToKeep(snapshot, path) && !isNeededForCreation(snapshot, path));
  if (isRemovable && keepsLiveValueWithout(snapshot, field)) return [{ leaving: "removal" }];
  if (policy?.advice?.ignoreField !== undefined) return hasPendingEdit(snapshot, path) ? [] : [{ leaving: "ignore-rule" }];
  if (!isRemovable) return [];
  if (applier.with === "client-side" && policy === undefined)
    return [{ leaving: "removal", liveChange: { kind: "forget", paths: [path] } }];
  // A caBundle under an unlisted name may have been patched in once, and then nothing would restore it.
  const mayHaveWrittenOnce = managers
    .map((owner) => classifyManager(snapshot, owner))
    .some(({ kind, evidence }) => kind === "injector" && evidence !== undefined);
  if (mayHaveWrittenOnce) return [];
  return habit === "rewrites" || habit === "controller" ? [{ leaving: "removal", resetsOnce: true }] : [];
}

function keepsLiveValueWithout(snapshot: Snapshot, field: FieldConflict): boolean {
  const writtenPath = toWrittenPath(snapshot, field.path);
  // One prediction answers for all contested fields of the object.
  if (findContestedField(snapshot, writtenPath) !== undefined) return keepsLiveValueIfOmitted(snapshot, field);
  return keepsLiveValue(withoutManifestFields(snapshot, [writtenPath]), field.path);
}

function proposeTakeOver({ snapshot, kind, field, habit }: Dispute): readonly Steps[] {
  const retirement = kind === "conflict" && habit === "former" ? planConflictRetirement(snapshot, field) : undefined;
  return retirement === undefined ? [] : [{ liveChange: { kind: "retire", entries: retirement.entries } }];
}

function proposeRemovingExtraFields(dispute: Dispute): readonly Steps[] {
  if (dispute.leftovers.every(({ fate }) => fate !== "stays")) return [{}];
  const defaultWrite = findDefaultToWrite(dispute);
  return [...(defaultWrite === undefined ? [] : [{ writes: [defaultWrite] }]), ...proposeLiveRemoval(dispute)];
}

function proposeLiveRemoval({ snapshot, leftovers }: Dispute): readonly Steps[] {
  return planLiveRemoval(snapshot, leftovers) === undefined ? [] : [{ liveChange: { kind: "remove", leftovers } }];
}

/** A written default undoes an edit by hand now, and after each repetition. An apply without force would conflict on it instead. */
function findDefaultToWrite({ snapshot, leftovers, habit, field: { path } }: Dispute): FieldValueWrite | undefined {
  const { applier } = snapshot;
  if (habit !== "hand" || leftovers.length > 1 || path.at(-1)?.kind !== "field") return undefined;
  if (!applier.decided || (applier.with === "server-side" && applier.force !== true)) return undefined;
  const fieldDefault = findDefaultOfLiveField(snapshot, path);
  if (typeof fieldDefault === "string" || isCollection(fieldDefault.value)) return undefined;
  return describeRemovalHarm(snapshot, path) === undefined ? { path, value: fieldDefault.value } : undefined;
}

function proposeRetiringHolders({ snapshot, leftovers }: Dispute): readonly Steps[] {
  if (leftovers.some(({ role, fate }) => role === "hand" || fate === "adopted")) return [];
  const retirement = planLeftoverRetirement(snapshot, leftovers);
  if (retirement.step === undefined || leftovers.every((leftover) => isWithheld(retirement, leftover))) return [];
  return [{ liveChange: { kind: "retire", entries: retirement.entries } }];
}
