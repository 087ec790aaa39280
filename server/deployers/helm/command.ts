/** How `helm upgrade --install` applies a release, and programs that embed Helm. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { isHelmManager, readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import type { Adoption, ApplyPolicy, PrunePolicy } from "../../../shared/ownership/applyPolicy.ts";
import type { ApplyWith, LiveObject } from "../../../shared/ownership/snapshot.ts";
import type { ApplyRequest, Deployer } from "../deployer.ts";

export const helmCommand: Deployer = {
  kind: undefined,
  manager: "helm",
  isApplier: ({ manager, with: method }) => method === "helm3" || isHelmManager(manager),
  chooseMethod: ({ live, lastRelease }, inferred) =>
    lastRelease?.method ?? inferred ?? findLastHelmMethod(live) ?? (lastRelease === undefined ? "server-side" : "helm3"),
  isForced: ({ upgradeFlags }) => upgradeFlags?.forceConflicts === true,
  policy: createPolicy,
  prunePolicy: ({ release }, live) => ({ tool: "Helm", unit: `release ${release?.name ?? ""}`, ...readResourcePolicy(live) }),
  findTracker(live) {
    const [name, namespace] = ["name", "namespace"].map((key) => stringAt(live, "metadata", "annotations", `meta.helm.sh/release-${key}`));
    return name === undefined ? undefined : { name, namespace };
  },
};

function createPolicy({ release, lastRelease, upgradeFlags, live }: ApplyRequest, method: ApplyWith): ApplyPolicy {
  const migrates = method === "server-side" && (lastRelease?.method ?? findLastHelmMethod(live)) === "helm3";
  return {
    tool: "Helm",
    release: release && { ...release, storageNamespace: release.namespace, takesOwnership: upgradeFlags?.takeOwnership === true },
    createdNamespace: upgradeFlags?.createNamespace ? release?.namespace : undefined,
    adoption: migrates && readReleaseAnnotations(live?.object) !== undefined ? clientSideUpgrade : undefined,
    advice: { takeOwnership: "Pass --take-ownership", createNamespace: "Pass --create-namespace, or correct its name" },
  };
}

/** Counterpart in Go: `upgradeClientSideFieldManager`. */
const clientSideUpgrade: Adoption = {
  entries: [{ manager: "helm", operation: "Update" }],
  isUnforced: true,
  because: "Helm migrates the release to server-side apply",
};

/** The method of Helm's newest write to the object. An upgrade keeps the method of the last release by default. */
export function findLastHelmMethod(live: LiveObject | undefined): ApplyWith | undefined {
  const entries = (live?.managedFields ?? []).filter(({ manager, subresource }) => subresource === "" && isHelmManager(manager));
  const [newest] = entries.toSorted((a, b) => (b.time ?? "").localeCompare(a.time ?? ""));
  return newest && (newest.operation === "Apply" ? "server-side" : "helm3");
}

export function readResourcePolicy(live: Value): Omit<PrunePolicy, "tool" | "unit"> {
  const keepAnnotation = "helm.sh/resource-policy: keep";
  const isKept = stringAt(live, "metadata", "annotations", "helm.sh/resource-policy") === "keep";
  return { keptBecause: isKept ? `it has ${keepAnnotation}` : undefined, keepAnnotation, keepsManualAnnotation: true };
}
