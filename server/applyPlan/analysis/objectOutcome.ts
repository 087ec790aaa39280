/** What an apply does to one object, in a form small enough to keep for every object after its snapshot is dropped. */

import { type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { difference, intersection, isEmpty, iteratePaths } from "../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { areControllers } from "../../../shared/ownership/consequences/controllers.ts";
import { isK3sChart, runsK3sChart } from "../../../shared/ownership/consequences/data/k3sCharts.ts";
import { failsDriftCheck, hasCorrectedDrift } from "../../../shared/ownership/consequences/driftCorrection.ts";
import { findReplacedSecretName } from "../../../shared/ownership/consequences/externalSecrets.ts";
import { isAppliedClientSide } from "../../../shared/ownership/consequences/migration.ts";
import { adviseOnLastManifest, describeScopeFlag, type NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { isReleaseMissing } from "../../../shared/ownership/model/releaseState.ts";
import { getServerAnswer } from "../../../shared/ownership/model/serverAnswer.ts";
import type { LiveLookupResult, LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import { computeAppliedLeafFields, findAppliersManagedFieldsEntry } from "../../../shared/ownership/owners/owners.ts";
import { unknownMembershipCaveat } from "../../../shared/ownership/owners/releaseOwnership.ts";
import { isPartialManifest } from "../../../shared/ownership/prediction/completeness.ts";
import { listOverwrittenFields } from "../../../shared/ownership/prediction/contestedFields.ts";
import {
  measureChangeExtent,
  podTemplatePath,
  rollsOutTemplateChanges,
} from "../../../shared/ownership/prediction/fields/changedFields.ts";
import {
  describeRemovals,
  findPossibleHelm3ReplicaResets,
} from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { listDiffRows } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  findUnservedVersionOfRelease,
  listFieldsHelm3MayRemove,
  unknownLastReleaseCaveat,
} from "../../../shared/ownership/prediction/unreadRelease.ts";
import { alternativeCondition, tryAlternative } from "../../../shared/ownership/refusals/alternativeTrial.ts";
import { withoutRefusedMigration } from "../../../shared/ownership/refusals/decisiveWrite.ts";
import { unknownRemovalCaveat } from "../../../shared/ownership/refusals/excludedFields.ts";
import {
  type FinalApplyOutcome,
  findOutdatedCrdCaveat,
  findPendingCrdCaveat,
  getFinalApplyOutcome,
  isRecreatedByDeployer,
  listRefusedFields,
  pendingCrdAdvice,
  unknownAdmissionCaveat,
  unknownMethodCaveat,
} from "../../../shared/ownership/refusals/outcome.ts";
import { succeedsWithAnyValues } from "../../../shared/ownership/refusals/unknownValueTrial.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatList } from "../../../shared/util/text.ts";
import { describeApplierOfObject } from "../../checks/printers/public.ts";
import {
  doesAnyRuleReportFailure,
  findReleaseAdopter,
  findUndeployedReason,
  listPlanRows,
  listRefusedRedefinitions,
  type PlanRow,
  staysAsLive,
} from "../../checks/rules/public.ts";
import { adviseOnOtherCluster, type NotCheckedReason } from "../../desiredState/deployers/public.ts";
import { deniedSecretInputName } from "../../desiredState/render/public.ts";
import { getGapCauseOfRead } from "../liveState/liveAnswers.ts";
import { findHelm3ReleaseOfObject, findHelmReleaseOfObject } from "../liveState/releases.ts";
import type { ApplyExtent, LiveStatus, ObjectOutcome, PlanAction } from "../types/plannedObject.ts";
import { collectComparisonFacts, collectControllerSpecs } from "./comparisonFacts.ts";

/**
 * Summarizes what an apply does to one object. `isFullyParsed` is false if syntax errors made the parser skip parts of
 * the document.
 */
export function summarizeOutcome(snapshot: Snapshot, isFullyParsed: boolean, hasError: boolean): ObjectOutcome {
  const { applier, live, kind } = snapshot;
  const isRedefinitionRefused = listRefusedRedefinitions(snapshot).length > 0;
  const outcome: FinalApplyOutcome = isRedefinitionRefused
    ? { verdict: "refused", serverMessage: undefined, uncertain: [] }
    : getFinalApplyOutcome(snapshot);
  // Without a live object to compare with, the only verdict that can be predicted is that the API server rejects the
  // manifest.
  const isVerdictKnown = outcome.verdict === "refused" || live.state === "live" || live.state === "absent";
  const verdict = isVerdictKnown && isFullyParsed ? outcome.verdict : undefined;
  const undeployed = verdict === "refused" ? undefined : findUndeployedReason(snapshot);
  const action = undeployed === undefined ? choosePlanAction(snapshot, verdict) : "outOfScope";
  const release = findHelm3ReleaseOfObject(snapshot);
  const readableRelease = findHelmReleaseOfObject(snapshot);
  const adopter = findReleaseAdopter(snapshot);
  const admittedPaths = listDiffRows(snapshot).flatMap(({ path, admission }) => (admission?.recurs ? [path] : []));
  const applied = withoutRefusedMigration(snapshot);
  const rows = listPlanRows(applied);
  const possibleReset =
    release === undefined ? undefined : describeRemovals(snapshot, findPossibleHelm3ReplicaResets(snapshot))[0];
  return {
    action,
    ...(action === "fail" && !hasError && doesAnyRuleReportFailure(snapshot) && { isFailureWaived: true }),
    verdict,
    ...(action === "fail" &&
      isRecreatedByDeployer(snapshot) &&
      predict(snapshot).verdict !== "refused" && { isDeletedFirst: true }),
    // List the objects that a reinstall deletes. Skip this if the release moves to another namespace, since only the
    // rendered chart shows what is deleted then.
    ...(snapshot.reinstall &&
      snapshot.reinstall.newNamespace === undefined && {
        uninstalledKeys: snapshot.reinstall.deletedObjects.flatMap(({ key, live }) => (live ? key : [])),
      }),
    ...((action === "update" ? hasCorrectedDrift(snapshot) : action === "fail" && failsDriftCheck(snapshot)) && {
      hasCorrectedDrift: true,
    }),
    ...(action === "update" && snapshot.policy?.pauseReason === "no upgrade" && nameOverwrittenControllers(snapshot)),
    ...(action === "fail" && !isRedefinitionRefused && canBeCreatedAnew(snapshot) && { failsOnlyWhileLive: true }),
    rows,
    ...measureExtent(applied, action, rows),
    ...(admittedPaths.length > 0 && { admittedPaths }),
    comparison: collectComparisonFacts(snapshot, action),
    ...collectControllerSpecs(snapshot),
    ...(isReleaseMissing(snapshot) && { isReleaseMissing: true }),
    ...(adopter && { adopter }),
    ...(snapshot.sharedWith && { sharedWith: snapshot.sharedWith.name }),
    caveats: action === "fail" || action === "notChecked" ? [] : listCaveats(snapshot, action, possibleReset),
    applier,
    appliedBy: describeApplierOfObject(snapshot),
    canMigrate: live.state === "live" && isAppliedClientSide(live.live),
    live: toLiveStatus(live),
    readableRelease,
    ...(readableRelease && { otherWrites: classifyNonHelmWrites(snapshot) }),
    schemaSource: kind.schemaSource,
    serverMessage: outcome.serverMessage,
    notJudged: action === "notChecked" ? listReasonsNotJudged(snapshot, outcome) : [],
    ...(action === "notChecked" && {
      notChecked: isFullyParsed ? explainNotChecked(snapshot, outcome) : unparsedReason,
    }),
    ...(action === "notChecked" && isFullyParsed && succeedsWithAnyValues(snapshot) && { succeedsAnyway: true }),
    ...(undeployed && { notChecked: { cause: "undeployed", reason: undeployed.reason, nextStep: undeployed.advice } }),
    ...(release && { release: { ...release, ...(possibleReset !== undefined && { mayReset: possibleReset }) } }),
  };
}

/**
 * Whether the apply would succeed without the live object. Checked only for a deployer's objects, since only there can
 * another unit of the commit delete the live object first.
 */
function canBeCreatedAnew(snapshot: Snapshot): boolean {
  const { live, policy } = snapshot;
  if (live.state !== "live" || policy === undefined) return false;
  const answer = getServerAnswer(snapshot);
  if (answer?.kind === "refused" && answer.isByPolicy) return false;
  return getFinalApplyOutcome({ ...snapshot, live: { state: "absent", source: live.source } }).verdict === "creates";
}

const unparsedReason: NotCheckedReason = {
  cause: "invalid-input",
  reason: "its text does not parse",
  nextStep: "Correct its syntax",
};
const noExtent: ApplyExtent = { conflicts: 0, errors: 0, fields: 0 };

function measureExtent(
  snapshot: Snapshot,
  action: PlanAction,
  rows: readonly PlanRow[] = [],
): Pick<ObjectOutcome, "extent" | "conflictPaths" | "restartsPods" | "mayRestartPods"> {
  if (action === "fail") {
    const errors = getFinalApplyOutcome(snapshot).verdict === "refused" ? listRefusedFields(snapshot).length : 0;
    const conflictPaths = predict(snapshot).conflicts.map(({ path }) => path);
    const changesPods = (row: PlanRow): boolean =>
      isAtOrBelow(row.path, podTemplatePath) && !staysAsLive(row) && !row.isSameValue && row.effect !== "may-change";
    const rollsOut =
      conflictPaths.length > 0 && rollsOutTemplateChanges(snapshot.object.value) && rows.some(changesPods);
    return {
      extent: { ...noExtent, errors, conflicts: conflictPaths.length },
      conflictPaths,
      ...(rollsOut && { restartsPods: true }),
    };
  }
  // If the manifest is only part of the object, skip the count: fields declared elsewhere would wrongly count as
  // removed.
  const change = action !== "update" || isPartialManifest(snapshot) ? undefined : measureChangeExtent(snapshot);
  return change === undefined
    ? { extent: noExtent }
    : {
        extent: { ...noExtent, fields: change.fields },
        ...(change.rollsOut && { restartsPods: true }),
        ...(change.mayRollOut && { mayRestartPods: true }),
      };
}

function adviseOnUnreadRelease(snapshot: Snapshot): NextStep {
  return isReleaseMissing(snapshot)
    ? "The cluster has no Secret of that release. If Helm keeps it elsewhere, give it with --released FILE"
    : adviseOnLastManifest(snapshot.release?.state === "unreadable");
}

function listCaveats(
  snapshot: Snapshot,
  action: PlanAction,
  possibleReset: string | undefined,
): readonly NotCheckedReason[] {
  const caveats: NotCheckedReason[] = [];
  const { kind, live, object } = snapshot;
  if (snapshot.unsavedValueNames !== undefined)
    caveats.push({
      cause: "no-live-object",
      reason: `the saved file hides ${formatList(snapshot.unsavedValueNames)}`,
      nextStep: "Check it against the cluster, or save it with --show-hidden",
    });
  if (possibleReset !== undefined)
    caveats.push({
      cause: "unknown-input",
      reason: `Helm 3 may also ${possibleReset}, if its last release set them`,
      nextStep: adviseOnUnreadRelease(snapshot),
    });
  const [removablePath] = listFieldsHelm3MayRemove(snapshot, action === "update");
  const unservedVersion = findUnservedVersionOfRelease(snapshot);
  const releaseQuestions: string[] = [];
  if (removablePath !== undefined)
    releaseQuestions.push(`Helm 3 deletes ${formatShortFieldPath(removablePath)} if its last release had it`);
  if (unservedVersion !== undefined)
    releaseQuestions.push(`the upgrade fails if Helm's last release still has ${unservedVersion}`);
  for (const question of releaseQuestions)
    caveats.push({
      cause: "unknown-input",
      reason: `${question}, and that release was not read`,
      nextStep: adviseOnUnreadRelease(snapshot),
    });
  // Without a schema, a conflict inside a list cannot be detected. Such a conflict is possible only if the apply
  // changes the object, and another manager owns items in one of its lists.
  if (
    action === "update" &&
    kind.schemaSource === "deduced" &&
    live.state === "live" &&
    hasForeignListItems(snapshot, live.live)
  )
    caveats.push({
      cause: "no-schema",
      reason: `its lists may conflict: no schema found for ${object.kind}`,
      nextStep: "Provide its CustomResourceDefinition",
    });
  return [
    ...caveats,
    ...describeDecisiveGuess(snapshot),
    ...describeUnreadSecret(snapshot),
    ...describeUnrenderedChart(snapshot),
  ];
}

/** A caveat keeps every summary from an all-clear, also if the finding about the guess is suppressed. */
function describeDecisiveGuess(snapshot: Snapshot): readonly NotCheckedReason[] {
  const harm = tryAlternative(snapshot);
  if (harm === undefined) return [];
  const effect = harm.kind === "fails" ? "the apply fails" : "the apply overwrites another manager's value";
  return [
    {
      cause: "unknown-applier",
      reason: `${effect} ${alternativeCondition}`,
      nextStep: "Name the field manager that applies it",
    },
  ];
}

function describeUnrenderedChart(snapshot: Snapshot): readonly NotCheckedReason[] {
  const result = isK3sChart(snapshot.object.value) ? predict(snapshot).result?.object : undefined;
  if (!runsK3sChart(getUpToDateLiveObject(snapshot.live), result)) return [];
  const abortAdvice = ", and set failurePolicy: abort if it has data, since a failed upgrade reinstalls it";
  return [
    {
      cause: "not-fetched",
      reason: "k3s or RKE2 runs Helm for it, and its chart is not rendered",
      nextStep: `Check the chart itself with --helm${stringAt(result, "spec", "failurePolicy") === "abort" ? "" : abortAdvice}`,
    },
  ];
}

function describeUnreadSecret({ replacedSecret, object }: Snapshot): readonly NotCheckedReason[] {
  if (
    replacedSecret === undefined ||
    replacedSecret.state === "absent" ||
    getUpToDateLiveObject(replacedSecret) !== undefined
  )
    return [];
  return [
    {
      cause: getGapCauseOfRead(replacedSecret),
      kinds: ["Secret"],
      reason: `it deletes any other keys of Secret ${findReplacedSecretName(object.value)}, which could not be read`,
      nextStep: `Check that this Secret is new, or accept this with ${describeScopeFlag("Secret")}`,
    },
  ];
}

/** Names the controllers whose values the apply overwrites. */
function nameOverwrittenControllers(snapshot: Snapshot): Pick<ObjectOutcome, "overwrittenControllers"> {
  const managers = listOverwrittenFields(snapshot).flatMap((field) =>
    areControllers(snapshot, field.managers) ? field.managers : [],
  );
  return managers.length === 0 ? {} : { overwrittenControllers: formatOwnerNames(snapshot, managers) };
}

function hasForeignListItems(snapshot: Snapshot, { managedFields }: LiveObject): boolean {
  const ownEntry = findAppliersManagedFieldsEntry(snapshot);
  const isInSentList = (path: FieldPath): boolean => {
    const itemIndex = path.findIndex(({ kind }) => kind !== "field");
    return (
      itemIndex >= 0 && valueAtPath(snapshot.object.value, path.slice(0, itemIndex), snapshot.kind.type) !== undefined
    );
  };
  return managedFields.some(
    (entry) =>
      entry !== ownEntry && entry.subresource !== "status" && [...iteratePaths(entry.fields)].some(isInSentList),
  );
}

function classifyNonHelmWrites(snapshot: Snapshot): ObjectOutcome["otherWrites"] {
  const { live, applier, object, kind } = snapshot;
  const entries = live.state === "live" ? live.live.managedFields : [];
  const otherEntries = entries.filter((entry) => entry.subresource !== "status" && !isHelmManager(entry.manager));
  if (otherEntries.length === 0) return undefined;
  // Look for fields that Helm sends but no longer owns. That works only for server-side apply, since no other method
  // records every field that it sends in managedFields.
  const ownEntry =
    applier.decided && applier.with === "server-side" ? findAppliersManagedFieldsEntry(snapshot) : undefined;
  const lostFields = ownEntry && difference(computeAppliedLeafFields([object.value], kind), ownEntry.fields);
  return lostFields && otherEntries.some(({ fields }) => !isEmpty(intersection(lostFields, fields)))
    ? "displaced"
    : "elsewhere";
}

function toLiveStatus(answer: LiveLookupResult): LiveStatus {
  if (!("live" in answer)) return answer;
  return {
    state: answer.state,
    source: answer.source,
    ...(answer.state === "live" && answer.stale && { stale: answer.stale }),
  };
}

function choosePlanAction(snapshot: Snapshot, verdict: ObjectOutcome["verdict"]): PlanAction {
  if (verdict === "conflict" || verdict === "refused") return "fail";
  if (verdict === "creates") return "create";
  if (verdict !== "changes" && verdict !== "unchanged") return "notChecked";
  if (isRecreatedByDeployer(snapshot)) return "replace";
  return verdict === "changes" ? "update" : "unchanged";
}

/** The prediction knows only that a live object is missing, and the read knows why. */
function listReasonsNotJudged({ live }: Snapshot, { uncertain }: FinalApplyOutcome): readonly string[] {
  const hasFailed = live.state === "off" ? live.nextStep !== undefined : "source" in live;
  return hasFailed && "message" in live ? [live.message] : uncertain;
}

/** The next step after a failed read that names none of its own. */
const nextStepsByState = {
  denied: "Ask for permission to get this object",
  signedOut: "Sign in, and check again",
  unreachable: "Check that kubectl can get this object",
  slow: "Check that kubectl can get this object",
  noSuchKind: "Correct its apiVersion and kind, or install its CustomResourceDefinition",
  ownersNotTracked: "Compare with kubectl diff",
} as const;

function explainNotChecked(snapshot: Snapshot, { uncertain, unknownInput }: FinalApplyOutcome): NotCheckedReason {
  const { live, applier, kind, object, policy, renderFacts } = snapshot;
  const reason = uncertain[0] ?? "the result cannot be predicted";
  const cause = getGapCauseOfRead(live);
  if (!applier.decided && applier.isForOtherCluster)
    return {
      cause: "other-target",
      reason: applier.evidence,
      nextStep: adviseOnOtherCluster({ evidence: "destination" }),
    };
  if (live.state === "ownersUnknown")
    return { cause, reason, nextStep: "Save the live object again with --show-managed-fields" };
  if (live.state === "off" && live.nextStep !== undefined)
    return { cause, reason: live.message, nextStep: live.nextStep };
  if (live.state === "off" || live.state === "untrusted")
    return { cause, reason, nextStep: "Connect to its cluster, or save its live object" };
  if (live.state === "pending")
    return { cause, reason: "its live object has not been read yet", nextStep: "Check it again" };
  if ("message" in live)
    return { cause, reason: live.message, nextStep: live.nextStep ?? nextStepsByState[live.state] };
  if (findPendingCrdCaveat(snapshot) !== undefined) return { cause: "other-files", reason, nextStep: pendingCrdAdvice };
  if (findOutdatedCrdCaveat(snapshot) !== undefined)
    return {
      cause: "no-schema",
      reason,
      nextStep: `Check again once "kubectl explain ${object.kind} --api-version ${object.apiVersion}" works`,
    };
  if ([unknownLastReleaseCaveat, unknownRemovalCaveat, unknownMembershipCaveat, unknownMethodCaveat].includes(reason))
    return { cause: "unknown-input", reason, nextStep: adviseOnUnreadRelease(snapshot) };
  if (reason === unknownAdmissionCaveat)
    return { cause: "unknown-input", reason, nextStep: "Run a dry run (--verify)" };
  if (!applier.decided) return { cause: "unknown-applier", reason, nextStep: "Name the field manager that applies it" };
  if (policy?.unmodelled?.[0] !== undefined)
    return { cause: "unsupported", reason: policy.unmodelled[0], nextStep: `Preview the change with ${policy.tool}` };
  if (kind.schemaSource === "deduced")
    return { cause: "no-schema", reason, nextStep: "Provide its CustomResourceDefinition" };
  const input = renderFacts?.unknownInputs?.find(({ name }) => name === unknownInput);
  if (input?.name === deniedSecretInputName && !input.decidesExistence)
    return {
      cause: "unknown-input",
      kinds: ["Secret"],
      reason,
      nextStep: `Ask for permission to get Secrets, or accept this with ${describeScopeFlag("Secret")}`,
    };
  if (input?.nextStep !== undefined) return { cause: "unknown-input", reason, nextStep: input.nextStep };
  // Suggest the deployer's own dry run. A dry run by this tool would not help, since it would send the same rendering
  // with the same unknown fields.
  if (policy?.advice?.dryRunCommand !== undefined && renderFacts?.unknownInputs)
    return { cause: "unknown-input", reason, nextStep: `Compare with ${policy.advice.dryRunCommand}` };
  const isStale = live.state === "live" && live.stale !== undefined;
  // A dry run would send the placeholders as they are.
  if (!isStale && renderFacts?.unknownInputs === undefined && containsPlaceholder(object))
    return { cause: "unknown-input", reason, nextStep: "Check it after its placeholders are filled in" };
  return {
    cause: isStale ? "stale" : "unknown-input",
    reason,
    nextStep: "Run a server-side dry run",
  };
}
