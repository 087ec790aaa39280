/** Why Argo CD cannot compare an Application that renders here. It then applies nothing of it. */
import { stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../../shared/ownership/words.ts";
import { getGroupKind } from "../../../../shared/schema/kindNames.ts";
import { applyFails, buildFails } from "../../../checks/rules/public.ts";
import type { DeployerConfig } from "../deployer.ts";
import { indexObjectKeys } from "../inventory.ts";
import type { ApplyStep, UnitSteps } from "../unitRun.ts";
import { listStatusResources } from "./cascade.ts";
import { usesServerSideDiff } from "./comparison.ts";
import { enablesHelmInCluster } from "./sources/buildSettings.ts";
import { listSources } from "./sources/source.ts";
import { isGlob } from "./sources/valueFiles.ts";
import { readAppSyncOptions } from "./sync/syncOptions.ts";
import { block, type SyncOutcome } from "./sync/syncOutcome.ts";
import { isVersionAtLeast } from "./version.ts";

export function findComparisonError(config: DeployerConfig, unit: UnitSteps): SyncOutcome | undefined {
  const [reason, advice] = findMissingFeature(config, unit) ?? [];
  if (reason === undefined) return findFailingObject(config, unit.steps) ?? findUnservedVersion(config, unit.steps);
  return { ...block("comparison-error", reason), findings: [{ rule: buildFails, verdict: "fails", detail: reason, advice }] };
}

/** What the rendering here has assumed, and this installation of Argo CD lacks. */
function findMissingFeature(config: DeployerConfig, unit: UnitSteps): readonly [reason: string, advice: string] | undefined {
  const { controller, settings, liveController } = config;
  // A plugin that Argo CD selects by discovery has its own flags.
  if (settings === undefined || stringAt(liveController, "status", "sourceType") === "Plugin") return undefined;
  if (unit.assumesHelmEnabled && !enablesHelmInCluster(settings))
    return [
      "helmCharts needs --enable-helm, which kustomize.buildOptions of argocd-cm lacks",
      "Add it there first, or deploy the chart as a source",
    ];
  const sources = listSources(controller?.value ?? null);
  const isRegistered = (version: string): boolean =>
    /^$|[{$]/.test(version) || ["path", "version"].some((key) => valueAt(settings, "data", `kustomize.${key}.${version}`) !== undefined);
  if (!sources.every((source) => isRegistered(stringAt(source, "kustomize", "version") ?? "")))
    return ["argocd-cm does not register its kustomize.version", "Add kustomize.path.VERSION there first, or remove the version"];
  const needsPattern = (source: Value): boolean => hasValuesPattern(source) && valueAt(source, "helm", "ignoreMissingValueFiles") !== true;
  if (isVersionAtLeast(config, 3, 4) === false && sources.some(needsPattern))
    return ["Argo CD before 3.4 takes a pattern in valueFiles for a file name", "List the files"];
  return undefined;
}

/** An older Argo CD skips such a pattern as a missing file, so its values are not those that are rendered here. */
export function listSkippedPatternWarnings(config: DeployerConfig): readonly string[] {
  const skipsPattern = (source: Value): boolean => hasValuesPattern(source) && valueAt(source, "helm", "ignoreMissingValueFiles") === true;
  const isSkipped = isVersionAtLeast(config, 3, 4) === false && listSources(config.controller?.value ?? null).some(skipsPattern);
  return isSkipped ? ["Argo CD before 3.4 skips a pattern in valueFiles"] : [];
}

function hasValuesPattern(source: Value): boolean {
  return stringsAt(source, "helm", "valueFiles").some(isGlob);
}

/** A failed comparison leaves "no difference" in the cache. The next one reuses that, sees only the extra objects, and starts a sync. */
const cachedComparisonNote = "Argo CD may sync despite the error, since server-side diff caches a failed comparison";

/** Of the objects with a hook annotation, only an existing one with `Skip` is compared. */
export function failsComparison(config: DeployerConfig, { role, facts, object }: ApplyStep): boolean {
  if (facts?.state !== "fails") return false;
  return role === "member" || (comparesBySchema(config) && indexObjectKeys(listStatusResources(config.liveController ?? null)).has(object));
}

function comparesBySchema(config: DeployerConfig): boolean {
  return usesServerSideDiff(config) || readAppSyncOptions(config).includes("ServerSideApply=true");
}

function findFailingObject(config: DeployerConfig, steps: readonly ApplyStep[]): SyncOutcome | undefined {
  const step = steps.find((candidate) => failsComparison(config, candidate));
  if (step === undefined) return undefined;
  const error = step.action === "fail" ? undefined : step.facts?.error;
  return { ...blockAtObject(step, error), race: usesServerSideDiff(config) ? cachedComparisonNote : undefined };
}

/** An existing object moves to a version that its CRD gains in the same sync. Only the three-way comparison needs no schema for it. */
function findUnservedVersion(config: DeployerConfig, steps: readonly ApplyStep[]): SyncOutcome | undefined {
  const candidates = steps.filter(({ role, isKindMissing, action }) => role === "member" && isKindMissing && action === "notChecked");
  if (candidates.length === 0 || !comparesBySchema(config)) return undefined;
  const syncedKeys = indexObjectKeys(listStatusResources(config.liveController ?? null));
  const changedKinds = new Set(steps.map(({ action, facts }) => action === "update" && facts?.definedKind));
  const step = candidates.find(({ object }) => syncedKeys.has(object) && changedKinds.has(getGroupKind(object)));
  if (step === undefined) return undefined;
  const reason = `the cluster does not serve ${step.object.apiVersion} yet`;
  return blockAtObject(step, { reason, advice: "Push the change of the CRD first" });
}

function blockAtObject(step: ApplyStep, error: { readonly reason: string; readonly advice?: string | undefined } | undefined): SyncOutcome {
  const reason = `Argo CD cannot compare ${formatObjectKey(step.object)}`;
  const finding = { rule: applyFails, severity: "error", verdict: "fails", step } as const;
  const findings = error === undefined ? [] : [{ ...finding, detail: `${reason}: ${error.reason}`, advice: error.advice }];
  return { ...block("comparison-error", reason), findings };
}
