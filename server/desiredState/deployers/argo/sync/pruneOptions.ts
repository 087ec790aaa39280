/** The options that decide whether a sync deletes an object that is no longer in the Application's sources. */
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../../shared/manifest/objectKey.ts";
import type { Protection, PrunePolicy } from "../../../../../shared/ownership/model/applyPolicy.ts";
import { getApiGroup } from "../../../../../shared/schema/kindNames.ts";
import { type DeployerConfig, describeController } from "../../deployer.ts";
import { compareOptionsKey, readCompareOptions } from "../comparison.ts";
import { listExclusionWarnings } from "../settings.ts";
import { findLabelCopier, isUntrackedCrd, lacksTrackingId } from "../tracking.ts";
import { isVersionAtLeast } from "../version.ts";
import { readAppSyncOptions, readObjectSyncOptions, syncOptionsKey } from "./syncOptions.ts";

export function hasAutomatedSync({ controller }: DeployerConfig): boolean {
  const automatedPolicy = valueAt(controller?.value, "spec", "syncPolicy", "automated") ?? null;
  return automatedPolicy !== null && valueAt(automatedPolicy, "enabled") !== false;
}

export function hasAutomatedOption(config: DeployerConfig, option: "prune" | "selfHeal" | "allowEmpty"): boolean {
  return (
    hasAutomatedSync(config) && valueAt(config.controller?.value, "spec", "syncPolicy", "automated", option) === true
  );
}

/**
 * The `Prune=…` option that certainly applies to a live object. An option in the Application counts only if Argo CD is
 * known to be 3.4 or later.
 */
export function findPruneOption(config: DeployerConfig, live: Value | undefined): string | undefined {
  const appOptions = isVersionAtLeast(config, 3, 4) ? readAppSyncOptions(config) : [];
  return [...readObjectSyncOptions(live), ...appOptions].find((option) => option.startsWith("Prune="));
}

/**
 * The advice for keeping an object. `Prune=false` alone is not enough: the Application would stay OutOfSync, and
 * deleting the Application would still delete the object.
 */
const keepAdvice = `If this is a mistake, undo it. To keep an object without its file: undo this, annotate it with "${syncOptionsKey}: Prune=false,Delete=false" and "${compareOptionsKey}: IgnoreExtraneous", let Argo CD apply that, then remove it`;

export const argoProtection: Protection = {
  target: "object",
  action: "protect the data from pruning",
  fields: [
    { keys: ["metadata", "annotations", syncOptionsKey], options: ["Prune=false", "Delete=false"] },
    { keys: ["metadata", "annotations", compareOptionsKey], options: ["IgnoreExtraneous"] },
  ],
};

export function getArgoPrunePolicy(config: DeployerConfig, live: Value): PrunePolicy {
  const option = findPruneOption(config, live);
  const appOption =
    option === undefined
      ? readAppSyncOptions(config).find((text) => text === "Prune=false" || text === "Prune=confirm")
      : undefined;
  const unit = describeController(config.controller);
  const versionNote = appOption && `Only Argo CD 3.4 and later follow ${appOption} in an Application`;
  const isVersionKnown = isVersionAtLeast(config, 3, 4) !== undefined;
  const notExtraReason = findReasonNotExtra(config, live);
  const notPrunedReason = notExtraReason ?? findReasonNotPruned(config, option);
  const { apiVersion, kind } = readObjectKey(live);
  const [exclusion] = listExclusionWarnings(config, { group: getApiGroup(apiVersion), kind });
  const copier = findLabelCopier(live, config);
  const origin = copier && `never in Git (${copier} gave it the tracking label of ${unit})`;
  const isExtra =
    notPrunedReason !== undefined &&
    notExtraReason === undefined &&
    !readCompareOptions(live).includes("IgnoreExtraneous");
  const advice = copier ? `For Argo CD to leave it alone, ${trackByAnnotation}` : adviseOnExtraObject(config, option);
  return {
    tool: "Argo CD",
    unit,
    notPrunedReason,
    leftover:
      isExtra && option !== "Prune=confirm" ? { consequence: `That keeps ${unit} OutOfSync`, advice } : undefined,
    keepAnnotation: `${syncOptionsKey}: Prune=false`,
    preventPruneAdvice: keepAdvice,
    protection: argoProtection,
    sparedBy: "Application",
    ...(exclusion && { race: exclusion }),
    ...(versionNote &&
      (isVersionKnown ? { cause: `it is no longer part of ${unit}. ${versionNote}` } : { race: versionNote })),
    ...(origin && {
      origin,
      cause: `it was ${origin}`,
      keepsManualAnnotation: true,
      preventPruneAdvice: `To keep it, ${trackByAnnotation}. Until then, annotate the live object with "${syncOptionsKey}: Prune=false"`,
    }),
  };
}

const trackByAnnotation = "set application.resourceTrackingMethod: annotation in argocd-cm";

function adviseOnExtraObject(config: DeployerConfig, option: string | undefined): string {
  if (option === "Prune=false")
    return `Delete it by hand, or annotate the live object with "${compareOptionsKey}: IgnoreExtraneous"`;
  return hasAutomatedSync(config) ? "Sync once with prune, or set automated.prune: true" : "Sync with prune";
}

export function hasOwner(live: Value | undefined): boolean {
  return listAt(live, "metadata", "ownerReferences").length > 0;
}

/**
 * For an object that the Application tracks but has no manifest for, returns the reason why Argo CD neither prunes it
 * nor reports the Application as OutOfSync. Undefined if there is no such reason.
 */
export function findReasonNotExtra(config: DeployerConfig, live: Value | undefined): string | undefined {
  if (hasOwner(live)) return "it has an owner reference, and goes only with its owner";
  if (isUntrackedCrd(live, config)) return "Argo CD does not track CRDs";
  if (lacksTrackingId(live, config)) return "it lacks Argo CD's tracking annotation, so it stays behind";
  const spec = valueAt(config.controller?.value, "spec");
  const isDestination =
    stringAt(live, "kind") === "Namespace" &&
    stringAt(live, "metadata", "name") === stringAt(spec, "destination", "namespace");
  return isDestination && isMap(valueAt(spec, "syncPolicy", "managedNamespaceMetadata"))
    ? "managedNamespaceMetadata keeps it"
    : undefined;
}

function findReasonNotPruned(config: DeployerConfig, option: string | undefined): string | undefined {
  if (option === "Prune=false") return `the sync option ${option} keeps it`;
  if (option === "Prune=confirm") return `Argo CD asks first (${option})`;
  return hasAutomatedOption(config, "prune") ? undefined : "only a sync with prune does";
}
