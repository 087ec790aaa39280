/** How `helm upgrade --install` applies a release, and programs that embed Helm. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { PrunePolicy } from "../../../shared/ownership/applyPolicy.ts";
import type { ApplyWith, LiveObject } from "../../../shared/ownership/snapshot.ts";
import type { Deployer } from "../deployer.ts";

export const helmCommand: Deployer = {
  kind: undefined,
  manager: "helm",
  isApplier: ({ manager, with: method }) => method === "helm3" || isHelmManager(manager),
  chooseMethod: ({ live }, inferred) => inferred ?? findLastHelmMethod(live) ?? "server-side",
  policy: ({ release }) => ({
    tool: "Helm",
    release: release && { name: release.name, namespace: release.namespace, storageNamespace: release.namespace, takesOwnership: false },
  }),
  prunePolicy: ({ release }, live) => ({ tool: "Helm", unit: `release ${release?.name ?? ""}`, ...readResourcePolicy(live) }),
  findTracker(live) {
    const [name, namespace] = ["name", "namespace"].map((key) => stringAt(live, "metadata", "annotations", `meta.helm.sh/release-${key}`));
    return name === undefined ? undefined : { name, namespace };
  },
};

function isHelmManager(manager: string): boolean {
  return /helm/i.test(manager);
}

/** The method of Helm's newest write to the object. An upgrade keeps the method of the last release by default. */
export function findLastHelmMethod(live: LiveObject | undefined): ApplyWith | undefined {
  const entries = (live?.managedFields ?? []).filter(({ manager, subresource }) => subresource === "" && isHelmManager(manager));
  const [newest] = entries.toSorted((a, b) => (b.time ?? "").localeCompare(a.time ?? ""));
  return newest && (newest.operation === "Apply" ? "server-side" : "helm3");
}

export function readResourcePolicy(live: Value): Pick<PrunePolicy, "keptBecause" | "keepAnnotation"> {
  const keepAnnotation = "helm.sh/resource-policy: keep";
  const isKept = stringAt(live, "metadata", "annotations", "helm.sh/resource-policy") === "keep";
  return { keptBecause: isKept ? `it has ${keepAnnotation}` : undefined, keepAnnotation };
}
