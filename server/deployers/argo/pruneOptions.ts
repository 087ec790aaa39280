/** The options that decide whether a sync deletes an object that is no longer in the Application's sources. */
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../../shared/ownership/applyPolicy.ts";
import { type DeployerConfig, describeController } from "../deployer.ts";
import { readAppSyncOptions, readObjectSyncOptions, syncOptionsKey } from "./syncOptions.ts";
import { isVersionAtLeast } from "./version.ts";

export function hasAutomatedSync({ controller }: DeployerConfig): boolean {
  const automatedPolicy = valueAt(controller?.value, "spec", "syncPolicy", "automated") ?? null;
  return automatedPolicy !== null && valueAt(automatedPolicy, "enabled") !== false;
}

export function hasAutomatedOption(config: DeployerConfig, option: "prune" | "selfHeal" | "allowEmpty"): boolean {
  return hasAutomatedSync(config) && valueAt(config.controller?.value, "spec", "syncPolicy", "automated", option) === true;
}

/** The `Prune=…` option that certainly holds for a live object. The Application's counts only since Argo CD 3.4. */
export function findPruneOption(config: DeployerConfig, live: Value | undefined): string | undefined {
  const options = [...readObjectSyncOptions(live), ...(isVersionAtLeast(config, 3, 4) ? readAppSyncOptions(config) : [])];
  return options.find((option) => option.startsWith("Prune="));
}

export function getArgoPrunePolicy(config: DeployerConfig, live: Value): PrunePolicy {
  const option = findPruneOption(config, live);
  const appOption =
    option === undefined ? readAppSyncOptions(config).find((text) => text === "Prune=false" || text === "Prune=confirm") : undefined;
  const unit = describeController(config.controller);
  const versionNote = appOption && `Only Argo CD 3.4 and later follow ${appOption} in an Application`;
  const isVersionKnown = isVersionAtLeast(config, 3, 4) !== undefined;
  return {
    tool: "Argo CD",
    unit,
    notPrunedReason: findReasonNotExtra(config, live) ?? findReasonNotPruned(config, option),
    keepAnnotation: `${syncOptionsKey}: Prune=false`,
    sparedBy: "Application",
    ...(versionNote && (isVersionKnown ? { cause: `it is no longer part of ${unit}. ${versionNote}` } : { race: versionNote })),
  };
}

export function hasOwner(live: Value | undefined): boolean {
  return listAt(live, "metadata", "ownerReferences").length > 0;
}

/** Says why a tracked object without a manifest is neither pruned nor keeps the Application OutOfSync. */
export function findReasonNotExtra({ controller }: DeployerConfig, live: Value | undefined): string | undefined {
  if (hasOwner(live)) return "it has an owner reference, and goes only with its owner";
  const spec = valueAt(controller?.value, "spec");
  const isDestination =
    stringAt(live, "kind") === "Namespace" && stringAt(live, "metadata", "name") === stringAt(spec, "destination", "namespace");
  return isDestination && isMap(valueAt(spec, "syncPolicy", "managedNamespaceMetadata")) ? "managedNamespaceMetadata keeps it" : undefined;
}

function findReasonNotPruned(config: DeployerConfig, option: string | undefined): string | undefined {
  if (option === "Prune=false") return `the sync option ${option} keeps it`;
  if (option === "Prune=confirm") return `Argo CD asks first (${option})`;
  return hasAutomatedOption(config, "prune") ? undefined : "only a sync with prune does";
}
