/**
 * Decides whether an Application syncs, and how far the sync gets.
 * Counterparts in Go: `CompareAppState` and `autoSync` of the application controller, and `Sync` of gitops-engine.
 */

import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../../../shared/ownership/wording/words.ts";
import { getGroupKind } from "../../../../../shared/schema/kindNames.ts";
import { deferredApply, deployerOption, generateName } from "../../../../checks/rules/public.ts";
import type { DeployerConfig, UnitDecision, UnitRun } from "../../deployer.ts";
import { looksPinned } from "../../sourceFolders.ts";
import {
  type ApplyStep,
  type ApplyTiming,
  isCertainStepFailure,
  isChange,
  type StepFinding,
  type UnitSteps,
} from "../../unitRun.ts";
import { failsComparison, findComparisonFailure } from "../comparisonErrors.ts";
import { findApplicationRefusal, findObjectRefusal, findWindowRefusal } from "../project.ts";
import { isRegistrySource, listSources } from "../sources/source.ts";
import { predictArgoHook, readList, runsInSync } from "./hooks.ts";
import { findPruneOption, hasAutomatedOption, hasAutomatedSync } from "./pruneOptions.ts";
import { replaceSyncOption } from "./replaceOption.ts";
import { findClosedWindow, findSkippedReconciliation, findStuckSync, findUnwatchedEdits } from "./syncHolds.ts";
import { describeIgnoredSyncOptions, readAppSyncOptions, syncOptionsKey } from "./syncOptions.ts";
import { block, isRefused, type SyncOutcome, startNothing } from "./syncOutcome.ts";
import {
  describeExtraSteps,
  describeFinishedSync,
  isAdopted,
  isOutOfSync,
  isSyncCertain,
  isSynced,
  isTrackedByOther,
  listExtraSteps,
} from "./syncStatus.ts";
import { assignWaves, compareWaves, listPrunedUpTo } from "./waves.ts";

export function runSync(config: DeployerConfig, unit: UnitSteps): UnitRun {
  // A self-heal syncs only the objects that differ, and runs no hook.
  const isSelfHeal = hasAutomatedOption(config, "selfHeal") && findPhaseOfSameSync(config) === "Succeeded";
  const isSent = ({ role, facts }: ApplyStep): boolean =>
    role !== "hook" || (!isSelfHeal && runsInSync(facts?.annotations));
  // Two kinds of removed objects start no sync. One is a live object that the AppProject refuses, which Argo CD does
  // not see. The other is an object that moves to another Application, unless automated pruning is on.
  const isUnseen = (step: ApplyStep): boolean =>
    step.role === "removal" &&
    ((isAdopted(config, step) && !hasAutomatedOption(config, "prune")) ||
      findObjectRefusal(config, step)?.blocksSync === true);
  const tasks = unit.steps.filter((step) => (isSent(step) || failsComparison(config, step)) && !isUnseen(step));
  const { decision, runs, race, findings = [] } = predictOutcome(config, { ...unit, steps: tasks });
  const skipsEqualObjects = isSelfHeal || readAppSyncOptions(config).includes("ApplyOutOfSyncOnly=true");
  const isDue = (step: ApplyStep): boolean => !isSynced(step) || (runs(step) && !skipsEqualObjects);
  const stoppedSteps = new Set(tasks.filter((step) => !runs(step) && isDue(step) && step.role !== "hook"));
  const runningSteps = new Set(tasks.filter((step) => runs(step) && isDue(step)));
  const hookRuns = tasks.flatMap((step) =>
    step.role === "hook" ? { step, ...predictArgoHook(step, unit.dataKinds) } : [],
  );
  const racedSteps = new Set(
    race === undefined ? [] : tasks.filter(({ role, action }) => role === "removal" && action === "delete"),
  );
  function getTiming(step: ApplyStep): ApplyTiming | undefined {
    if (race !== undefined && racedSteps.has(step)) return { when: "maybe", cause: "race", condition: race };
    if (runningSteps.has(step)) return decision?.action === "sync" ? { when: "now", cause: "sync" } : undefined;
    return { when: "never", cause: stoppedSteps.has(step) || step.role === "removal" ? "sync-stopped" : "in-sync" };
  }
  const name = config.controller?.name ?? unit.name;
  const hookFindings = hookRuns.flatMap(({ step, finding }) =>
    finding && runningSteps.has(step) ? { ...finding, step } : [],
  );
  const hasStoppedChange = unit.steps.some((step) => isChange(step) && getTiming(step)?.cause === "sync-stopped");
  return {
    decision: decision && { ...decision, ...(!hasAutomatedSync(config) && { isManual: true }) },
    getTiming,
    hookActions: new Map(hookRuns.map(({ step, action }) => [step, action])),
    findings: [
      ...[...findings, ...hookFindings].map(
        (finding): StepFinding =>
          finding.verdict === "note" ? finding : { unitName: name, operation: "Sync", ...finding },
      ),
      ...(decision !== undefined && (hasStoppedChange || decision.nextStep !== undefined)
        ? [explainWaiting(name, decision)]
        : []),
      ...describeIgnoredSyncOptions(readAppSyncOptions(config)).map((note) => ({ ...note, rule: deployerOption })),
    ],
  };
}

/**
 * Creates the finding that explains why the changes are not applied yet. It is a warning if the decision has a
 * `nextStep` for the user, and otherwise a note.
 */
function explainWaiting(name: string, { action, reason, nextStep: advice }: UnitDecision): StepFinding {
  const subject =
    action === "sync"
      ? `The sync of ${name} stops`
      : action === "blocked"
        ? `${name} is blocked, and nothing of it is applied`
        : `No sync of ${name} starts`;
  return {
    rule: deferredApply,
    verdict: "note",
    detail: `${subject}: ${reason}`,
    advice,
    ...(advice && { severity: "warning" }),
  };
}

function predictOutcome(config: DeployerConfig, unit: UnitSteps): SyncOutcome {
  const { steps } = unit;
  if (unit.failsToBuild) return block("comparison-error", "its manifests cannot be generated");
  const skipped = findSkippedReconciliation(config);
  if (skipped !== undefined) return skipped;
  const applicationRefusal = findApplicationRefusal(config, unit);
  if (applicationRefusal?.blocksSync) {
    const { decision, runs } = block("project", applicationRefusal.reason);
    return {
      decision: { ...decision, refusesUnit: true },
      runs,
      findings: [applicationRefusal.finding],
      race: applicationRefusal.race,
    };
  }
  const refusals = steps.flatMap((step) => (step.role !== "removal" && findObjectRefusal(config, step)) || []);
  const warnings = applicationRefusal
    ? [applicationRefusal]
    : refusals.filter(({ blocksSync }) => !blocksSync).slice(0, maxRefusals);
  const certainRefusals = refusals.filter(({ blocksSync }) => blocksSync).slice(0, maxRefusals);
  // Argo CD sees an object that the AppProject refuses as missing, so that object alone starts a sync. A refused hook
  // starts none.
  const hasRefusedMember = certainRefusals.some(({ finding }) => finding.step?.role === "member");
  const outcome =
    findUnwatchedEdits(config, steps) ??
    findComparisonFailure(config, unit) ??
    (hasRefusedMember ? undefined : findReasonNotToSync(config, unit)) ??
    findClosedWindow(config, unit) ??
    findStuckSync(config, unit) ??
    (certainRefusals[0] && {
      ...block("project", certainRefusals[0].reason),
      findings: certainRefusals.map(({ finding }) => finding),
    }) ??
    findDryRunError(config, steps) ??
    runWaves(config, unit);
  // Warn if the commit makes a sync window invalid, even if this commit starts no sync: the window blocks later syncs
  // too.
  const windowRefusal = outcome.decision?.cause === "sync-window" ? undefined : findWindowRefusal(config);
  const allWarnings = windowRefusal?.isNew ? [...warnings, windowRefusal] : warnings;
  return { ...outcome, findings: [...(outcome.findings ?? []), ...allWarnings.map(({ finding }) => finding)] };
}

const maxRefusals = 20;

/**
 * Returns the outcome if no sync starts. Undefined if one starts, and also if that is unknown, in which case a sync is
 * predicted.
 */
function findReasonNotToSync(config: DeployerConfig, unit: UnitSteps): SyncOutcome | undefined {
  const { steps, hasAllObjects, hasGaps } = unit;
  const members = steps.filter(({ role }) => role === "member");
  const extraSteps = listExtraSteps(config, steps);
  const hasOutOfSyncMember = members.some(isOutOfSync);
  const isKnown = hasAllObjects && !hasGaps && config.liveController !== undefined && members.every(isSynced);
  if (!hasOutOfSyncMember && extraSteps.length === 0 && !hasChangedNamespaceMetadata(config))
    return isKnown
      ? {
          ...startNothing("unchanged", "no-sync", "Argo CD sees no difference"),
          findings: reportEditedHooks(config, unit),
        }
      : undefined;
  if (!hasAutomatedSync(config)) return undefined;
  if (!hasAutomatedOption(config, "prune") && isKnown) {
    const reason =
      extraSteps.length > 0
        ? describeExtraSteps(extraSteps)
        : "a change of managedNamespaceMetadata alone starts no sync";
    return startNothing(
      "prune-disabled",
      "stays-out-of-sync",
      reason,
      extraSteps.length > 0 ? undefined : "Start a sync by hand",
    );
  }
  const lastPhase = findPhaseOfSameSync(config);
  if (lastPhase === "Failed" || lastPhase === "Error")
    return block("retries-exhausted", "its last sync failed, and its source has not changed", "Start a sync by hand");
  if (lastPhase === "Succeeded" && !hasAutomatedOption(config, "selfHeal"))
    return startNothing("self-heal-disabled", "stays-out-of-sync", "its source has not changed, and selfHeal is off");
  const isGuarded = hasAutomatedOption(config, "prune") && !hasAutomatedOption(config, "allowEmpty");
  if (!isGuarded || !prunesEverything(config, unit)) return undefined;
  const nextStep = "To delete them all, sync by hand with prune, or set automated.allowEmpty";
  return block("would-empty", "automated sync refuses to delete all of its objects", nextStep);
}

/**
 * Whether Argo CD would prune every resource that it lists for the Application. It also lists an object that has only
 * copied another's tracking annotation, as operators' children often do. That one has no sync status, and is not pruned.
 */
function prunesEverything({ liveController }: DeployerConfig, { steps, hasAllObjects }: UnitSteps): boolean {
  const isPrunable = (resource: Value): boolean =>
    stringAt(resource, "status") !== undefined || valueAt(resource, "requiresPruning") === true;
  return (
    hasAllObjects &&
    steps.every(({ role }) => role !== "member") &&
    listAt(liveController, "status", "resources").every(isPrunable)
  );
}

/**
 * Warns of edited hooks, which start no automated sync because Argo CD does not compare them. Without automated sync
 * there is no warning, since every edit waits for a manual sync, which runs the hooks.
 */
function reportEditedHooks(config: DeployerConfig, { steps, editedHooks = [] }: UnitSteps): readonly StepFinding[] {
  if (!hasAutomatedSync(config)) return [];
  return steps
    .filter(({ role, object }) => role === "hook" && editedHooks.includes(`${object.kind} ${object.name}`))
    .map((step) => ({
      rule: deferredApply,
      step,
      severity: "warning",
      verdict: "note",
      detail: "This edit waits for the next sync: Argo CD does not compare hooks, and nothing else changes",
      advice: "To run it now, start a sync by hand",
    }));
}

/**
 * Finds the errors that stop a sync before its first wave. Argo CD's dry run is client-side, so it fails only if a
 * request cannot be built, as for an unknown kind.
 */
function findDryRunError(config: DeployerConfig, steps: readonly ApplyStep[]): SyncOutcome | undefined {
  if (!isSyncCertain(config, steps)) return undefined;
  const appOptions = readAppSyncOptions(config);
  const sharedStep = appOptions.includes("FailOnSharedResource=true") ? steps.find(isTrackedByOther) : undefined;
  if (sharedStep !== undefined)
    return block("shared-object", `${sharedStep.sharedWith} tracks ${formatObjectKey(sharedStep.object)}`);
  const hasOption = ({ facts }: ApplyStep, option: string): boolean =>
    [...appOptions, ...readList(facts?.annotations, syncOptionsKey)].includes(option);
  const unnamedStep = steps.find(
    (task) => task.role === "member" && task.object.name === "" && !hasOption(task, replaceSyncOption),
  );
  if (unnamedStep !== undefined) {
    const reason = `Argo CD cannot apply a ${unnamedStep.object.kind} with generateName`;
    const statement = {
      severity: "error",
      verdict: "fails",
      detail: reason,
      advice: "Give it a name, or make it a hook",
    } as const;
    return { ...block("apply-error", reason), findings: [{ rule: generateName, step: unnamedStep, ...statement }] };
  }
  const definedKinds = new Set(steps.map(({ facts }) => facts?.definedKind));
  const skipsDryRun = (task: ApplyStep): boolean =>
    definedKinds.has(getGroupKind(task.object)) || hasOption(task, "SkipDryRunOnMissingResource=true");
  const step = steps.find(
    (task) => isCertainStepFailure(task) && (task.facts?.isUnsendable || (task.isKindMissing && !skipsDryRun(task))),
  );
  return step && block("apply-error", `${formatObjectKey(step.object)} fails the dry run`);
}

function runWaves(config: DeployerConfig, unit: UnitSteps): SyncOutcome {
  const { steps, hasAllObjects } = unit;
  const appOptions = readAppSyncOptions(config);
  const isApplied = (step: ApplyStep): boolean => !(isSynced(step) && appOptions.includes("ApplyOutOfSyncOnly=true"));
  const needsConfirmation = (step: ApplyStep): boolean =>
    step.role === "removal" &&
    findPruneOption(config, step.getLiveObject()) === "Prune=confirm" &&
    !isAdopted(config, step);
  // Within a wave, Argo CD prunes before it applies. So a prune that needs confirmation is listed before a failing
  // apply of the same wave.
  const obstacles = [
    ...steps.filter(needsConfirmation),
    ...steps.filter((step) => isCertainStepFailure(step) && isApplied(step)),
  ];
  if (!isSyncCertain(config, steps) && !hasChangedNamespaceMetadata(config))
    return { decision: undefined, runs: () => true };
  if (obstacles.length === 0) {
    const isKnown = hasAllObjects && steps.every((step) => !step.isUncertain && step.action !== "notChecked");
    return { decision: undefined, ...(isKnown && describeFinishedSync(config, steps)), runs: () => true };
  }
  const prunesLast = appOptions.includes("PruneLast=true");
  const waves = assignWaves(steps, prunesLast);
  const compareSteps = (a: ApplyStep, b: ApplyStep): number =>
    compareWaves(waves.get(a) ?? firstWave, waves.get(b) ?? firstWave);
  const obstacle = obstacles.reduce((first, step) => (compareSteps(step, first) < 0 ? step : first));
  const name = formatObjectKey(obstacle.object);
  const started = { action: "sync", verdict: "blocked" } as const;
  if (obstacle.role !== "removal") {
    const prunedSteps = listPrunedUpTo(waves.get(obstacle) ?? firstWave, steps, prunesLast, countAttempts(config));
    return {
      decision: { ...started, cause: "apply-error", reason: `${name} fails` },
      runs: (step) => isRefused(step) || compareSteps(step, obstacle) <= 0 || prunedSteps.has(step),
    };
  }
  const nextStep = 'Confirm it in Argo CD, or with "argocd app confirm-deletion"';
  return {
    decision: {
      ...started,
      cause: "needs-confirmation",
      reason: `it waits for a confirmation to delete ${name}`,
      nextStep,
    },
    runs: (step) => isRefused(step) || compareSteps(step, obstacle) < 0,
  };
}

const firstWave = { phase: 0, number: 0 };
const maxAttempts = 100;

/** An automated sync is retried five times, unless `retry` says otherwise. A negative limit means no end. */
function countAttempts({ controller }: DeployerConfig): number {
  const retry = valueAt(controller?.value, "spec", "syncPolicy", "retry") ?? null;
  const limit = retry === null ? 5 : Number(valueAt(retry, "limit") ?? 0);
  return limit >= 0 ? Math.min(limit + 1, maxAttempts) : maxAttempts;
}

function hasChangedNamespaceMetadata({ controller, liveController }: DeployerConfig): boolean {
  const metadata = valueAt(controller?.value, "spec", "syncPolicy", "managedNamespaceMetadata") ?? null;
  const lastSync = valueAt(liveController, "status", "operationState", "syncResult");
  return (
    metadata !== null &&
    lastSync !== undefined &&
    !equalValues(metadata, valueAt(lastSync, "managedNamespaceMetadata") ?? null)
  );
}

/** The phase of the last sync, such as `Succeeded`. Undefined if the sources or their revisions have changed since. */
function findPhaseOfSameSync({ controller, commit, liveController }: DeployerConfig): string | undefined {
  const operation = valueAt(liveController, "status", "operationState");
  const sources = listSources(controller?.value ?? null);
  const multipleSources = listAt(operation, "syncResult", "sources");
  const lastSources =
    multipleSources.length > 0 ? multipleSources : [valueAt(operation, "syncResult", "source") ?? null];
  const isPinned = (source: Value): boolean =>
    isRegistrySource(source) || looksPinned(stringAt(source, "targetRevision") ?? "");
  // A version range or a moved tag may resolve to a newer revision than the last sync's. Argo CD does not sync such a
  // revision if its manifests are the same.
  const hasMoved = ["revision", "revisions"].some(
    (key) =>
      !equalValues(
        valueAt(liveController, "status", "sync", key) ?? null,
        valueAt(operation, "syncResult", key) ?? null,
      ),
  );
  const hasNewRevision = (hasMoved || !sources.every(isPinned)) && commit?.unwatchedEdits === undefined;
  return !hasNewRevision && equalValues(sources, lastSources) ? stringAt(operation, "phase") : undefined;
}
