/** Collects the facts about one object for a deployer that diffs before it applies, such as Argo CD. */

import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../shared/fieldpath/set.ts";
import { isMap, stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { findMetadataTypeError } from "../../../shared/manifest/kubectlValues.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { compareAsDeployer } from "../../../shared/ownership/consequences/comparison/compareAsDeployer.ts";
import { findComparisonError } from "../../../shared/ownership/consequences/comparison/comparisonError.ts";
import {
  isDiscardedField,
  listRemainingDifferences,
} from "../../../shared/ownership/consequences/comparison/settling.ts";
import {
  findSettlingRisk,
  listComparedRandomFields,
} from "../../../shared/ownership/consequences/comparison/settlingRisk.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { describeHelmOrArgoHook } from "../../../shared/ownership/owners/deployers.ts";
import { findRemoval } from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { lacksRequiredNamespace } from "../../../shared/ownership/refusals/outcome.ts";
import { listIgnoredEdits } from "../../checks/rules/public.ts";
import {
  type ComparisonFacts,
  deployers,
  findDeployer,
  isProjectKind,
  toControllerObject,
} from "../../desiredState/deployers/public.ts";
import type { ObjectOutcome, PlanAction } from "../types/plannedObject.ts";

/**
 * Collects the facts on how the deployer's diff treats an object. Returns undefined unless the deployer diffs before it
 * applies, or the object is a hook or has no name.
 */
export function collectComparisonFacts(snapshot: Snapshot, action: PlanAction): ComparisonFacts | undefined {
  const { object, kind } = snapshot;
  const hasHookAnnotation = describeHelmOrArgoHook(object.value) !== undefined;
  // No live object ever matches a manifest without a name.
  const isUnnamed = object.name === undefined;
  if (!snapshot.policy?.comparison?.decidesApply && !hasHookAnnotation && !isUnnamed) return undefined;
  const isUnsendable = findMetadataTypeError(object.value) !== undefined || lacksRequiredNamespace(snapshot);
  const hasRejectedValues = (snapshot.renderFacts?.rejections ?? []).length > 0;
  const error = findComparisonError(snapshot);
  const differences = action === "fail" ? [] : listRemainingDifferences(snapshot);
  const group = stringAt(object.value, "spec", "group");
  const definedKind = stringAt(object.value, "spec", "names", "kind");
  return {
    state:
      isUnsendable || isUnnamed || hasRejectedValues
        ? "differs"
        : error !== undefined
          ? "fails"
          : chooseState(snapshot, action),
    ...(error && { error }),
    differsAfterApply: action !== "fail" && (isUnnamed || differences.length > 0),
    differsAfterOwnSync:
      action === "update" &&
      differences.length > 0 &&
      differences.every(({ path }) => isDiscardedField(snapshot, path)),
    settlingRisk: action === "fail" ? undefined : findSettlingRisk(snapshot)?.reason,
    hasHookAnnotation,
    hasIgnoredEdit: listIgnoredEdits(snapshot).length > 0 || (action === "update" && isStillHook(snapshot)),
    ...(isUnsendable && { isUnsendable }),
    ...(hasRejectedValues && { hasRejectedValues }),
    isNamespaced: kind.schemaSource === "deduced" ? undefined : kind.namespaced,
    annotations: valueAt(object.value, "metadata", "annotations"),
    ...(object.kind === "CustomResourceDefinition" && { definedKind: `${group}/${definedKind}` }),
  };
}

/**
 * Returns the `specs` of a deployer object or AppProject, or a ConfigMap's `storedData`. Objects with masked values are
 * skipped, since those must not reach a renderer.
 */
export function collectControllerSpecs(snapshot: Snapshot): Pick<ObjectOutcome, "specs" | "storedData"> {
  const { object, live } = snapshot;
  if (object.kind === "ConfigMap") return collectStoredData(snapshot);
  const declaresUnit = deployers.some(({ kind }) => kind === object.kind);
  const isProject = isProjectKind(object.kind);
  if (!(declaresUnit || isProject) || object.hasMaskedValues || containsPlaceholder(object)) return {};
  const after = valueAt(predict(snapshot).result?.object, "spec");
  const isCompared = findDeployer({ controller: toControllerObject(object.value) })?.decidesByComparison;
  if (isProject || isCompared) return { specs: { before: valueAt(getUpToDateLiveObject(live), "spec"), after } };
  // For other deployers, the unit is planned with the spec as written, even if that spec is applied only later. Add to
  // it only the fields of the live spec that stay because other field managers own them.
  const written = valueAt(object.value, "spec");
  const isKept = (key: string): boolean =>
    // Leave out `suspend`: `Deployer.decide` must tell a suspension in the cluster from one in the file.
    key !== "suspend" &&
    predict(snapshot).result?.managedFields.some(
      ({ manager, fields }) =>
        snapshot.applier.decided &&
        manager !== snapshot.applier.manager &&
        hasAtOrBelow(fields, fieldPath("spec", key)),
    ) === true;
  const keptFields = isMap(after) ? [...after].filter(([key]) => isKept(key)) : [];
  if (keptFields.length === 0 || !isMap(written)) return {};
  const spec = new Map([...written, ...keptFields]);
  return { specs: { before: spec, after: spec } };
}

/**
 * Returns a ConfigMap's data after the apply, if that differs from the manifest: it keeps other managers' keys, and all
 * of its live data if its deployer only creates it.
 */
function collectStoredData(snapshot: Snapshot): Pick<ObjectOutcome, "storedData"> {
  const { object, live, applier } = snapshot;
  const written = valueAt(object.value, "data");
  const liveData = valueAt(getUpToDateLiveObject(live), "data");
  if (!isMap(liveData) || object.hasMaskedValues) return {};
  if (!applier.decided) return applier.isExempt ? { storedData: liveData } : {};
  const keptEntries = [...liveData].filter(
    ([key]) =>
      valueAt(written, key) === undefined && valueAt(predict(snapshot).result?.object, "data", key) !== undefined,
  );
  return keptEntries.length === 0 ? {} : { storedData: new Map([...(isMap(written) ? written : []), ...keptEntries]) };
}

/** The deployer's report is about the last commit, so it says nothing of a field that has been removed since. */
function isReportedSame(snapshot: Snapshot): boolean {
  const comparison = compareAsDeployer(snapshot);
  const differences = comparison?.state === "differs" ? comparison.differences : [];
  return (
    snapshot.policy?.comparison?.reportedState === "same" &&
    !differences.some(({ path, expected }) => expected === undefined && findRemoval(snapshot, path) === "pending")
  );
}

/**
 * Combines the comparison with the predicted apply, which also accounts for unknown template inputs and for validation.
 */
function chooseState(snapshot: Snapshot, action: PlanAction): ComparisonFacts["state"] {
  const { applier, live, policy, renderFacts } = snapshot;
  const state = compareAsDeployer(snapshot)?.state ?? "unknown";
  if (live.state === "absent" || (live.state === "noSuchKind" && live.source.from === "cluster")) return "differs";
  const repeatsDryRun = policy?.comparison?.method === "dry-run" && applier.decided && applier.with === "server-side";
  if (action === "fail") return repeatsDryRun && live.state === "live" && state !== "same" ? "fails" : state;
  if (action === "notChecked") return "unknown";
  if (isStillHook(snapshot)) return "same";
  if (state === "same" || listRemainingDifferences(snapshot).length > 0) return state;
  if (action === "unchanged")
    return renderFacts?.unknownInputs !== undefined || isReportedSame(snapshot) ? "same" : state;
  return listComparedRandomFields(snapshot).length > 0 ? "differs" : state;
}

/**
 * Whether the live object is a hook. Argo CD leaves it out of its diff then, even if the manifest loses the annotation.
 */
function isStillHook({ live }: Snapshot): boolean {
  return live.state === "live" && describeHelmOrArgoHook(live.live.object) !== undefined;
}
