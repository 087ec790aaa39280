/** The settings of a Kustomization or HelmRelease that can stop or change an apply, and whose effect is not predicted. */
import { listAt, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { DeployerConfig } from "../deployer.ts";

export function listUnpredictedFluxSettings({ controller }: DeployerConfig): readonly string[] {
  const spec = valueAt(controller?.value, "spec");
  const account = stringAt(spec, "serviceAccountName");
  const sourceKind = stringAt(spec, "sourceRef", "kind") ?? "";
  const hasReadyExpr = listAt(spec, "dependsOn").some((dependency) => stringAt(dependency, "readyExpr"));
  return [
    Boolean(account) && `Flux applies with the permissions of ServiceAccount ${account}`,
    hasReadyExpr && "a readyExpr of dependsOn decides when Flux starts",
    ["OCIRepository", "Bucket"].includes(sourceKind) &&
      `${sourceKind} ${stringAt(spec, "sourceRef", "name")} may have other files than this folder`,
  ].filter((reason) => reason !== false);
}
