import type { Advice } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";

/**
 * Whether the object is rendered from a Helm release's chart, so that advice must refer to values rather than to "the
 * file".
 */
export function isFromChart({ rendered, policy }: Snapshot): boolean {
  return rendered !== undefined && policy?.release !== undefined;
}

/** How to keep a field that the apply does not send, such as "add it to the file". */
export function adviseAddingField(snapshot: Snapshot, pronoun: string): string {
  return isFromChart(snapshot) ? `set ${pronoun} in your values if the chart allows` : `add ${pronoun} to the file`;
}

/**
 * Advises applying the chart's CRDs first, for a custom resource that the cluster rejects because the cluster's CRD is
 * older than the chart's. The advice includes no command. The `skipped-crds` finding offers the command, because that
 * rule can compare both versions of the CRD to see whether applying it is safe.
 */
export function adviseApplyingChartCrds({ renderFacts, kind, live, keepsLiveCrd }: Snapshot): Advice | undefined {
  const crdUpgradePolicy = renderFacts?.crdOnUpgrade;
  if (
    crdUpgradePolicy === undefined ||
    crdUpgradePolicy === "replace" ||
    (kind.schemaSource !== "server" && live.state !== "noSuchKind")
  )
    return undefined;
  if (crdUpgradePolicy === "create" && !keepsLiveCrd) return undefined;
  return { advice: "Helm does not upgrade the chart's crds/, so apply them first" };
}
