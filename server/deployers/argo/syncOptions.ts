/** Argo CD's sync options: a list in the Application, and a comma-separated annotation on each object. */
import { stringAt, textsAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { ApplyRequest, DeployerConfig } from "../deployer.ts";

export const syncOptionsKey = "argocd.argoproj.io/sync-options";

export function readApplicationOptions({ controller }: DeployerConfig): readonly string[] {
  return textsAt(controller?.value, "spec", "syncPolicy", "syncOptions");
}

export function readObjectOptions(object: Value | undefined): readonly string[] {
  return (stringAt(object, "metadata", "annotations", syncOptionsKey) ?? "").split(",").flatMap((text) => text.trim() || []);
}

/** Whether the manifest or its Application has the option. */
export function hasOption(request: ApplyRequest, option: string): boolean {
  return readObjectOptions(request.manifest).includes(option) || readApplicationOptions(request).includes(option);
}

export function findUnknownOptions(request: ApplyRequest): readonly string[] {
  return [...readApplicationOptions(request), ...readObjectOptions(request.manifest)]
    .filter((option) => !knownOptions.has(/^(\w+)=\w+$/.exec(option)?.[1]?.toLowerCase() ?? ""))
    .slice(0, 5)
    .map((option) => `the sync option ${option.slice(0, 60)} is not modelled`);
}

/** The options of Argo CD 3.5. Argo CD ignores one in the wrong letter case, so that is not reported as unmodelled. */
const knownOptions: ReadonlySet<string> = new Set(
  [
    ...["ServerSideApply", "Replace", "Force", "Prune", "CreateNamespace", "RespectIgnoreDifferences", "ClientSideApplyMigration"],
    ...["FailOnSharedResource"],
    // These do not change what the sync of an object stores.
    ...["Validate", "SkipDryRunOnMissingResource", "ApplyOutOfSyncOnly", "PruneLast", "PrunePropagationPolicy", "Delete"],
    // These belong elsewhere in an Application, and Argo CD ignores them here.
    ...["ServerSideDiff", "SelfHeal"],
  ].map((name) => name.toLowerCase()),
);
