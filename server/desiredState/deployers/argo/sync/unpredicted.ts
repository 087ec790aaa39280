/** The settings that can stop or extend a sync, and whose effect is not predicted. */
import { hasChildren, stringsAt, valueAt } from "../../../../../shared/fieldpath/value.ts";
import type { DeployerConfig } from "../../deployer.ts";
import type { ApplyStep } from "../../unitRun.ts";
import { getProjectName, listProjects } from "../project.ts";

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
  ].filter((reason) => reason !== false);
}
