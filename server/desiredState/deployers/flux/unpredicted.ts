/** The settings of a Kustomization or HelmRelease that can stop or change an apply, and whose effect is not predicted. */
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import type { DeployerConfig } from "../deployer.ts";
import { type ApplyStep, mayStayUnhealthy } from "../unitRun.ts";
import { describeControllerFlags } from "./controllerFlags.ts";
import { findRemediation } from "./releaseRun.ts";

export function listUnpredictedFluxSettings(
  { controller }: DeployerConfig,
  steps: readonly ApplyStep[],
): readonly string[] {
  const spec = valueAt(controller?.value, "spec");
  const account = stringAt(spec, "serviceAccountName");
  const sourceKind = stringAt(spec, "sourceRef", "kind") ?? "";
  const hasReadyExpr = listAt(spec, "dependsOn").some((dependency) => stringAt(dependency, "readyExpr"));
  return [
    Boolean(account) && `Flux applies with the permissions of ServiceAccount ${account}`,
    hasReadyExpr && "a readyExpr of dependsOn decides when Flux starts",
    ["OCIRepository", "Bucket"].includes(sourceKind) &&
      `${sourceKind} ${stringAt(spec, "sourceRef", "name")} may have other files than this folder`,
    describeRemediation(controller?.value, steps),
    ...(controller === undefined ? [] : describeControllerFlags(controller, steps)),
  ].filter((reason) => typeof reason === "string");
}

/** Says what undoes an upgrade that fails while Flux waits for its objects, or on an object that the server refuses. */
function describeRemediation(release: Value | undefined, steps: readonly ApplyStep[]): string | undefined {
  const remediation = findRemediation(release);
  if (remediation === undefined || !steps.some(({ exists }) => exists)) return undefined;
  // An uninstall after a predicted failure has a finding.
  if (steps.some(({ action }) => action === "fail"))
    return remediation === "rollback" ? "Flux rolls the release back after the upgrade has failed" : undefined;
  const waits = valueAt(release, "spec", "upgrade", "disableWait") !== true;
  const awaited = steps.find((step) => (waits || step.role === "hook") && mayStayUnhealthy(step));
  const action = remediation === "rollback" ? "rolls the release back" : "uninstalls the release with its data";
  return awaited && `Flux ${action} unless ${formatObjectKey(awaited.object)} becomes ready`;
}
