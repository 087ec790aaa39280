/** Argo CD's sync options: a list in the Application, and a comma-separated annotation on each object. */
import { stringAt, stringsAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { ApplyRequest, DeployerConfig } from "../../deployer.ts";

export const syncOptionsKey = "argocd.argoproj.io/sync-options";

export function readAppSyncOptions({ controller }: DeployerConfig): readonly string[] {
  return stringsAt(controller?.value, "spec", "syncPolicy", "syncOptions");
}

export function readObjectSyncOptions(object: Value | undefined): readonly string[] {
  return splitOptions(stringAt(object, "metadata", "annotations", syncOptionsKey));
}

export function splitOptions(text = ""): readonly string[] {
  return text.split(",").flatMap((option) => option.trim() || []);
}

/** Whether the manifest or its Application has the option. */
export function hasSyncOption(request: ApplyRequest, option: string): boolean {
  return readObjectSyncOptions(request.manifest).includes(option) || readAppSyncOptions(request).includes(option);
}

export function findUnknownSyncOptions(request: ApplyRequest): readonly string[] {
  return [...readAppSyncOptions(request), ...readObjectSyncOptions(request.manifest)]
    .filter((option) => !knownSyncOptions.has(/^(\w+)=\w+$/.exec(option)?.[1]?.toLowerCase() ?? ""))
    .slice(0, 5)
    .map((option) => `the sync option ${option.slice(0, 60)} is not modelled`);
}

/**
 * The sync options of Argo CD 3.5, in lower case. Argo CD ignores an option with the wrong letter case, so it is not reported as
 * unmodelled.
 */
const knownSyncOptions: ReadonlySet<string> = new Set(
  [
    ...["ServerSideApply", "Replace", "Force", "Prune", "CreateNamespace", "RespectIgnoreDifferences", "ClientSideApplyMigration"],
    ...["FailOnSharedResource"],
    // These options do not affect the object that a sync stores.
    ...["Validate", "SkipDryRunOnMissingResource", "ApplyOutOfSyncOnly", "PruneLast", "PrunePropagationPolicy", "Delete"],
    // These settings belong elsewhere in an Application, and Argo CD ignores them as sync options.
    ...["ServerSideDiff", "SelfHeal"],
  ].map((name) => name.toLowerCase()),
);
