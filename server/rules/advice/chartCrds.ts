import type { Snapshot } from "../../../shared/ownership/snapshot.ts";

/** Advice for a custom resource that the cluster rejects because its CRD is older than the chart's. */
export function adviseApplyingChartCrds({ renderFacts, kind, live }: Snapshot): string | undefined {
  const crdUpgradePolicy = renderFacts?.crdOnUpgrade;
  if (crdUpgradePolicy === undefined || crdUpgradePolicy === "replace" || (kind.schemaSource !== "server" && live.state !== "noSuchKind"))
    return undefined;
  return "Helm does not upgrade the chart's crds/, so apply them first: `helm show crds CHART | kubectl apply --server-side --force-conflicts -f -`";
}
