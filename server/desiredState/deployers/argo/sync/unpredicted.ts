/** The settings that can stop or extend a sync, and whose effect is not predicted. */
import { hasChildren, stringsAt, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../../../shared/ownership/wording/words.ts";
import type { DeployerConfig } from "../../deployer.ts";
import { type ApplyStep, isChange, mayStayUnhealthy } from "../../unitRun.ts";
import { getProjectName, listProjects } from "../project.ts";
import { findHookPhase } from "./hooks.ts";
import { readAppSyncOptions } from "./syncOptions.ts";
import { assignWaves, compareWaves } from "./waves.ts";

export function listUnpredictedSyncSettings(config: DeployerConfig, steps: readonly ApplyStep[]): readonly string[] {
  const project = `AppProject ${getProjectName(config.controller?.value)}`;
  const hasInProject = (key: string): boolean =>
    listProjects(config).some((one) => hasChildren(valueAt(one, "spec", key) ?? null));
  // Argo CD gives an Application these finalizers while its sources have such hooks.
  const runsDeleteHooks = ({ action, object, getLiveObject }: ApplyStep): boolean =>
    action === "delete" &&
    object.kind === "Application" &&
    stringsAt(getLiveObject(), "metadata", "finalizers").some((name) => /^(?:pre|post)-delete-finalizer\./.test(name));
  return [
    hasInProject("signatureKeys") && `${project} accepts only signed commits`,
    hasInProject("destinationServiceAccounts") &&
      `${project} may limit the sync to the permissions of a service account`,
    Boolean(valueAt(config.settings ?? config.controller?.writtenSettings, "data", "globalProjects")) &&
      `globalProjects of argocd-cm may add limits to ${project}`,
    ...steps.filter(runsDeleteHooks).map(({ object }) => `Application ${object.name} runs hooks when it is deleted`),
    ...describeFailureHooks(steps),
    describeAwaitedHealth(config, steps),
  ].filter((reason) => typeof reason === "string");
}

function describeFailureHooks(steps: readonly ApplyStep[]): readonly string[] {
  if (!steps.some(({ action }) => action === "fail")) return [];
  return steps
    .filter(({ role, facts }) => role === "hook" && findHookPhase(facts?.annotations) === "SyncFail")
    .map(({ object }) => `the SyncFail hook ${formatObjectKey(object)} may run after the failure`);
}

/** A wave starts only once the earlier ones are healthy. The health of the last wave that changes holds nothing up. */
function describeAwaitedHealth(config: DeployerConfig, steps: readonly ApplyStep[]): string | undefined {
  const prunesLast = readAppSyncOptions(config).includes("PruneLast=true");
  const changes = [...assignWaves(steps, prunesLast)]
    .filter(([step]) => step.role !== "hook" && isChange(step))
    .sort(([, a], [, b]) => compareWaves(a, b));
  const awaited = changes.find(([step]) => mayStayUnhealthy(step));
  const waiting = awaited && changes.find(([, wave]) => compareWaves(wave, awaited[1]) > 0);
  if (awaited === undefined || waiting === undefined) return undefined;
  return `the sync reaches ${formatObjectKey(waiting[0].object)} only if ${formatObjectKey(awaited[0].object)} becomes healthy`;
}
