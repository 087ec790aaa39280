import type { Advice } from "../../../shared/ownership/finding.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { composeKubectlCommand, toAdvisedCommand } from "../../../shared/ownership/text/kubectlCommands.ts";

/** Advice for a custom resource that the cluster rejects because its CRD is older than the chart's. */
export function adviseApplyingChartCrds({ renderFacts, kind, live, keepsLiveCrd }: Snapshot): Advice | undefined {
  const crdUpgradePolicy = renderFacts?.crdOnUpgrade;
  if (crdUpgradePolicy === undefined || crdUpgradePolicy === "replace" || (kind.schemaSource !== "server" && live.state !== "noSuchKind"))
    return undefined;
  if (crdUpgradePolicy === "create" && !keepsLiveCrd) return undefined;
  const advice = "Helm does not upgrade the chart's crds/, so apply them first";
  if (!("source" in live)) return { advice };
  const apply = composeKubectlCommand({ source: live.source, namespace: undefined }, [
    "apply",
    "--server-side",
    "--force-conflicts",
    "-f",
    "-",
  ]);
  return { advice, command: toAdvisedCommand(live.source, "apply the CRDs (fill in CHART)", apply && `helm show crds CHART | ${apply}`) };
}
