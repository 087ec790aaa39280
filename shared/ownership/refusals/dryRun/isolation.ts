/**
 * A dry run is one request by the user, against the cluster as it is now. The real apply may follow other objects and
 * the deployer's own steps, and run under another account. This file finds where that makes an answer worthless.
 */

import type { DryRunOutcome, DryRunRefusal } from "../../../apply/dryRunOutcome.ts";
import { withoutLastApplied } from "../../../apply/lastApplied.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { withDefaults } from "../../model/defaults.ts";
import { isPatchedFromUnreadRelease } from "../../model/releaseState.ts";
import { chartDigestInputName, kubePatchInputName } from "../../model/renderFacts.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { isEntryAdoptedByApplier } from "../../owners/deployers.ts";
import { hasSecondApply } from "../../prediction/kubectlMigration.ts";
import { predict, predictWithoutDeployerSteps } from "../../prediction/predict.ts";
import { findDeployerVersionCaveat, findPendingCrdCaveat, getFinalApplyOutcome } from "../outcome.ts";

/** Says in a clause why the real apply may get another answer. Undefined if the dry run's answer holds. */
export function findDoubtAboutAnswer(snapshot: Snapshot, outcome: DryRunOutcome): string | undefined {
  const { kind, policy, renderFacts } = snapshot;
  const changesCrd =
    kind.typeBeforeApply !== undefined ||
    renderFacts?.crdOnUpgrade === "replace" ||
    findPendingCrdCaveat(snapshot) !== undefined;
  const isRefused = outcome.kind === "refused";
  if (isRefused && isRefusalPredicted(snapshot, outcome)) return undefined;
  if (changesCrd && !(isRefused && outcome.origin === "policy")) return "its CRD may change first";
  // Flux starts with the same dry run, and stops if that is refused.
  if (!(isRefused && policy?.managerAdoption?.followsDryRun) && dependsOnAdoption(snapshot))
    return `${policy?.tool} first takes over the fields of other managers`;
  if (!isRefused && hasSecondApply(snapshot) && dependsOnDeployerSteps(snapshot))
    return `${policy?.tool ?? "kubectl"} then removes fields of its client-side apply, in a second request`;
  return isRefused ? (findDoubtAboutRefusal(snapshot, outcome) ?? findGuessInRequest(snapshot, outcome)) : undefined;
}

/** Whether the rules explain this refusal already. */
export function isRefusalPredicted(snapshot: Snapshot, { code, origin }: DryRunRefusal): boolean {
  if (origin !== undefined && origin !== "missingObject") return false;
  const { verdict, uncertain } = getFinalApplyOutcome(snapshot);
  return verdict === "conflict" ? code === 409 : verdict === "refused" && uncertain.length === 0;
}

function dependsOnAdoption(snapshot: Snapshot): boolean {
  const { live } = snapshot;
  const adopts =
    live.state === "live" && live.live.managedFields.some((entry) => isEntryAdoptedByApplier(snapshot, entry));
  return adopts && dependsOnDeployerSteps(snapshot);
}

function dependsOnDeployerSteps(snapshot: Snapshot): boolean {
  const whole = predict(snapshot).result;
  const alone = predictWithoutDeployerSteps(snapshot).result;
  const toStored = (object: Value): Value =>
    withoutLastApplied(withDefaults(snapshot, [], object, getUpToDateLiveObject(snapshot.live)).value);
  return !whole || !alone || !equalValues(toStored(whole.object), toStored(alone.object));
}

function findDoubtAboutRefusal(snapshot: Snapshot, { code, origin, message }: DryRunRefusal): string | undefined {
  const { policy, live, applier, storageClass, precedesNamespace } = snapshot;
  if (origin === "unanswered") return "the cluster could not finish its checks";
  if (origin === "sideEffects") return "a webhook takes no dry runs";
  if (origin === "permission") return `${policy?.tool ?? "your pipeline"} may have a permission that you lack`;
  if (origin === "missingObject" && !precedesNamespace) return "it needs an object that the apply may create first";
  // Counterpart in Go: `IsImmutableError` of Flux's pkg/ssa.
  if ("live" in live && policy?.recreation !== undefined && (code === 422 || message.includes("immutable")))
    return `${policy.tool} may delete it and create it again`;
  if (origin === "policy") return undefined;
  if (code === 403 && storageClass === "pending") return "its StorageClass may change first";
  // Only a server-side apply refuses duplicate list keys, for example.
  if (live.state === "absent" && applier.decided && applier.with !== "server-side" && code !== 403 && code !== 422)
    return "its creation was tried as a server-side apply, which is stricter";
  return findDeployerVersionCaveat(snapshot);
}

function findGuessInRequest(snapshot: Snapshot, { origin }: DryRunRefusal): string | undefined {
  const { renderFacts, policy } = snapshot;
  // These two only complete a version number.
  const input = renderFacts?.unknownInputs?.find(
    ({ name }) => name !== chartDigestInputName && name !== kubePatchInputName,
  );
  if (input !== undefined) return `it depends on ${input.name}`;
  if (origin === "policy") return undefined;
  return isPatchedFromUnreadRelease(snapshot) && getFinalApplyOutcome(snapshot).verdict === "undecided"
    ? "its patch depends on Helm's last release, which was not read"
    : policy?.unmodelled?.[0];
}
