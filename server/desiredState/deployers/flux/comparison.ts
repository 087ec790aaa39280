/**
 * How Flux looks for drift: by a server-side dry run. Counterparts in Go: `hasDrifted` of fluxcd/pkg/ssa, and
 * helm-controller's `action.Diff`.
 */

import { stringAt } from "../../../../shared/fieldpath/value.ts";
import type { ComparisonPolicy } from "../../../../shared/ownership/model/comparison.ts";
import { fluxManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { type ApplyRequest, describeController } from "../deployer.ts";
import { hasLabelOrAnnotation } from "./controller.ts";
import { selectIgnoredFields } from "./ignoreRules.ts";

export function getKustomizationComparison(request: ApplyRequest): ComparisonPolicy | undefined {
  return request.controller && compareByDryRun(request, fluxManager, ["spec", "ignore"], "will keep correcting drift");
}

/**
 * Returns how helm-controller compares the object to detect drift. Undefined unless drift detection is on for the
 * object, since helm-controller otherwise never compares live objects.
 */
export function getHelmReleaseComparison(request: ApplyRequest): ComparisonPolicy | undefined {
  const { controller, manifest, live } = request;
  const mode = stringAt(controller?.value, "spec", "driftDetection", "mode");
  if (mode !== "enabled" && mode !== "warn") return undefined;
  if (hasLabelOrAnnotation("helm.toolkit.fluxcd.io/driftDetection", "disabled", manifest, live?.object))
    return undefined;
  const outcome = mode === "warn" ? "will keep reporting drift" : "will keep correcting drift";
  return compareByDryRun(request, "helm-controller", ["spec", "driftDetection", "ignore"], outcome);
}

function compareByDryRun(
  request: ApplyRequest,
  manager: string,
  keys: readonly string[],
  outcome: string,
): ComparisonPolicy | undefined {
  const label = describeController(request.controller);
  const { selectors, ignoresWholeObject, areAllRulesEvaluated } = selectIgnoredFields(request, ...keys);
  if (ignoresWholeObject) return undefined;
  return {
    method: "dry-run",
    manager,
    consequence: `${label} ${outcome}`,
    // Of the metadata, only labels and annotations are compared.
    ignoredFields: [...selectors, ["status"], ["metadata", "finalizers"], ["metadata", "ownerReferences"]],
    ignoredManagers: [],
    unmodelled: areAllRulesEvaluated ? undefined : `an ignore rule of ${label} is not modelled`,
  };
}
