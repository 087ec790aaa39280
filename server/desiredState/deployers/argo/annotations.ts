/** The annotations of an Application that change how Argo CD treats it. */
import { lastAppliedAnnotation } from "../../../../shared/apply/lastApplied.ts";
import { listAt, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { DeployerConfig } from "../deployer.ts";

export const skipReconcileKey = "argocd.argoproj.io/skip-reconcile";
export const generatePathsKey = "argocd.argoproj.io/manifest-generate-paths";

/**
 * Reads an Application's annotation as it will be after the commit. An annotation that was added in the cluster
 * survives the apply, unless an ApplicationSet owns the Application and removes it.
 */
export function readApplicationAnnotation(
  { controller, liveController }: DeployerConfig,
  key: string,
): string | undefined {
  const wasApplied = stringAt(liveController, "metadata", "annotations", lastAppliedAnnotation)?.includes(key) === true;
  const isGenerated = listAt(liveController, "metadata", "ownerReferences").length > 0;
  const isOwnedByApply = listAt(liveController, "metadata", "managedFields").some(
    (entry) =>
      stringAt(entry, "operation") === "Apply" &&
      valueAt(entry, "fieldsV1", "f:metadata", "f:annotations", `f:${key}`) !== undefined,
  );
  const liveText =
    wasApplied || isGenerated || isOwnedByApply ? undefined : stringAt(liveController, "metadata", "annotations", key);
  return stringAt(controller?.value, "metadata", "annotations", key) || liveText;
}

export function skipsReconciliation(config: DeployerConfig): boolean {
  return /^(?:1|t|true)$/i.test(readApplicationAnnotation(config, skipReconcileKey) ?? "");
}
