/**
 * The version of Argo CD that the cluster shows: in a label that its Helm chart puts on argocd-cm, or in the
 * controller's image.
 */
import { listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import type { DeployerConfig } from "../deployer.ts";

/** Whether the running Argo CD is at least this version; undefined if the cluster does not show that. */
export function isVersionAtLeast(
  { settings, workload }: DeployerConfig,
  major: number,
  minor: number,
  patch = 0,
): boolean | undefined {
  const imageTags = listAt(workload, "spec", "template", "spec", "containers").map(
    (container) => stringAt(container, "image")?.split("/argocd:")[1],
  );
  const texts = [...imageTags, stringAt(settings, "metadata", "labels", "app.kubernetes.io/version")];
  const match = texts
    .map((text = "") => /^v?(\d{1,3})\.(\d{1,3})\.(\d{0,3})/.exec(text))
    .find((parts) => parts !== null);
  return match && (Number(match[1]) - major || Number(match[2]) - minor || Number(match[3]) - patch) >= 0;
}
