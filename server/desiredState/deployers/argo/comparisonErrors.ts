/**
 * Finds the errors that stop Argo CD from comparing an Application, although it renders locally. Argo CD then applies
 * none of its objects.
 */
import { stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { getGroupKind } from "../../../../shared/schema/kindNames.ts";
import { applyFails, buildFails } from "../../../checks/rules/public.ts";
import type { DeployerConfig } from "../deployer.ts";
import { indexObjectKeys } from "../inventory.ts";
import type { ApplyStep, UnitSteps } from "../unitRun.ts";
import { listStatusResources } from "./cascade.ts";
import { hasStructuredMergeDiff, usesServerSideDiff } from "./comparison.ts";
import { enablesHelmInCluster } from "./sources/buildSettings.ts";
import { listSources } from "./sources/source.ts";
import { isGlob } from "./sources/valueFiles.ts";
import { readAppSyncOptions } from "./sync/syncOptions.ts";
import { block, type SyncOutcome } from "./sync/syncOutcome.ts";
import { isVersionAtLeast } from "./version.ts";

export function findComparisonFailure(config: DeployerConfig, unit: UnitSteps): SyncOutcome | undefined {
  const [reason, advice] = findMissingFeature(config, unit) ?? [];
  if (reason === undefined) return findFailingObject(config, unit.steps) ?? findUnservedVersion(config, unit.steps);
  return {
    ...block("comparison-error", reason),
    findings: [{ rule: buildFails, verdict: "fails", detail: reason, advice }],
  };
}

/**
 * Finds a feature that the local rendering used and this Argo CD installation lacks, such as `--enable-helm` or a
 * kustomize version.
 */
function findMissingFeature(
  config: DeployerConfig,
  unit: UnitSteps,
): readonly [reason: string, advice: string] | undefined {
  const { controller, settings, liveController } = config;
  // Skip a source that Argo CD renders with an auto-discovered plugin: argocd-cm's build options do not apply to it.
  if (settings === undefined || stringAt(liveController, "status", "sourceType") === "Plugin") return undefined;
  if (unit.assumesHelmEnabled && !enablesHelmInCluster(settings))
    return [
      "helmCharts needs --enable-helm, which kustomize.buildOptions of argocd-cm lacks",
      "Add it there first, or deploy the chart as a source",
    ];
  const sources = listSources(controller?.value ?? null);
  const isRegistered = (version: string): boolean =>
    /^$|[{$]/.test(version) ||
    ["path", "version"].some((key) => valueAt(settings, "data", `kustomize.${key}.${version}`) !== undefined);
  if (!sources.every((source) => isRegistered(stringAt(source, "kustomize", "version") ?? "")))
    return [
      "argocd-cm does not register its kustomize.version",
      "Add kustomize.path.VERSION there first, or remove the version",
    ];
  const needsPattern = (source: Value): boolean =>
    hasValuesPattern(source) && valueAt(source, "helm", "ignoreMissingValueFiles") !== true;
  if (isVersionAtLeast(config, 3, 4) === false && sources.some(needsPattern))
    return ["Argo CD before 3.4 takes a pattern in valueFiles for a file name", "List the files"];
  return undefined;
}

/**
 * Warns that Argo CD before 3.4 treats a glob in `valueFiles` as a missing file. With `ignoreMissingValueFiles` it
 * skips the glob, and so uses other values than the local rendering.
 */
export function listSkippedPatternWarnings(config: DeployerConfig): readonly string[] {
  const skipsPattern = (source: Value): boolean =>
    hasValuesPattern(source) && valueAt(source, "helm", "ignoreMissingValueFiles") === true;
  const isSkipped =
    isVersionAtLeast(config, 3, 4) === false && listSources(config.controller?.value ?? null).some(skipsPattern);
  return isSkipped ? ["Argo CD before 3.4 skips a pattern in valueFiles"] : [];
}

function hasValuesPattern(source: Value): boolean {
  return stringsAt(source, "helm", "valueFiles").some(isGlob);
}

/**
 * With server-side diff, Argo CD caches a failed comparison as "no difference". The next comparison reuses that, sees
 * only the objects to prune, and starts a sync.
 */
const cachedComparisonNote = "Argo CD may sync despite the error, since server-side diff caches a failed comparison";

/**
 * Whether Argo CD's comparison fails on this object. Hooks are not compared, except an existing object whose hook
 * annotation is `Skip`.
 */
export function failsComparison(config: DeployerConfig, { role, facts, object }: ApplyStep): boolean {
  if (facts?.state !== "fails") return false;
  return (
    role === "member" ||
    (comparesBySchema(config) && indexObjectKeys(listStatusResources(config.liveController ?? null)).has(object))
  );
}

function comparesBySchema(config: DeployerConfig): boolean {
  return (
    usesServerSideDiff(config) ||
    (hasStructuredMergeDiff(config) && readAppSyncOptions(config).includes("ServerSideApply=true"))
  );
}

function findFailingObject(config: DeployerConfig, steps: readonly ApplyStep[]): SyncOutcome | undefined {
  const step = steps.find((candidate) => failsComparison(config, candidate));
  if (step === undefined) return undefined;
  const error = step.action === "fail" ? undefined : step.facts?.error;
  return { ...blockAtObject(step, error), race: usesServerSideDiff(config) ? cachedComparisonNote : undefined };
}

/**
 * Finds an existing object that moves to an API version which its CRD gains in the same sync. The comparison then fails
 * for lack of a schema, unless it is the default three-way diff, which needs none.
 */
function findUnservedVersion(config: DeployerConfig, steps: readonly ApplyStep[]): SyncOutcome | undefined {
  const candidates = steps.filter(
    ({ role, isKindMissing, action }) => role === "member" && isKindMissing && action === "notChecked",
  );
  if (candidates.length === 0 || !comparesBySchema(config)) return undefined;
  const syncedKeys = indexObjectKeys(listStatusResources(config.liveController ?? null));
  const changedKinds = new Set(steps.map(({ action, facts }) => action === "update" && facts?.definedKind));
  const step = candidates.find(({ object }) => syncedKeys.has(object) && changedKinds.has(getGroupKind(object)));
  if (step === undefined) return undefined;
  const reason = `the cluster does not serve ${step.object.apiVersion} yet`;
  return blockAtObject(step, { reason, advice: "Push the change of the CRD first" });
}

function blockAtObject(
  step: ApplyStep,
  error: { readonly reason: string; readonly advice?: string | undefined } | undefined,
): SyncOutcome {
  const reason = `Argo CD cannot compare ${formatObjectKey(step.object)}`;
  const finding = { rule: applyFails, severity: "error", verdict: "fails", step } as const;
  const findings =
    error === undefined ? [] : [{ ...finding, detail: `${reason}: ${error.reason}`, advice: error.advice }];
  return { ...block("comparison-error", reason), findings };
}
