/** Finds the conflicts that force must not settle, and keeps all advice from leading there: force takes every conflict of an apply. */
import { equalPaths, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { findInjectedPlaceholders, isFilledByClusterIfOmitted } from "../../../shared/ownership/fields/injectedFields.ts";
import { type Finding, rewordFinding } from "../../../shared/ownership/finding.ts";
import { findKnownManager, isManualClient } from "../../../shared/ownership/managers.ts";
import type { FieldConflict } from "../../../shared/ownership/predict.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatShortFieldPath } from "../../../shared/ownership/words.ts";
import { deletesClaims } from "./dataLoss.ts";
import { isEmptySecretValue, listFilledSecretKeys } from "./secrets.ts";

/** A value of an injector that is longer than this is a certificate or a key, rather than a setting. */
const maxSettingLength = 40;

/** Whether the cluster filled in the live value, and the file has a placeholder or an outdated copy. */
export function isInjectedValue(snapshot: Snapshot, { path, managers, live }: FieldConflict): boolean {
  return (
    isFilledByClusterIfOmitted(snapshot, path, managers) ||
    findInjectedPlaceholders(snapshot).some((placeholder) => equalPaths(placeholder.path, path)) ||
    (typeof live === "string" && live.length > maxSettingLength && managers.some((owner) => findKnownManager(owner)?.kind === "injector"))
  );
}

/** Describes the damage of forcing this conflict, to follow "force would"; undefined if force only replaces a setting. */
export function describeForceDamage(snapshot: Snapshot, conflict: FieldConflict): string | undefined {
  const { path, live, sent } = conflict;
  if (isInjectedValue(snapshot, conflict)) return `overwrite the injected ${formatShortFieldPath(path.slice(-1))}`;
  const filledKeys = listFilledSecretKeys(getUpToDateLiveObject(snapshot.live));
  const filled = filledKeys.find(({ key }) => equalPaths(path, fieldPath("data", key)));
  if (filled !== undefined && (isEmptySecretValue(sent) || !filled.owners.every(({ manager }) => isManualClient(manager))))
    return `overwrite ${filled.key}, which may have no other copy`;
  const cutsReplicas = printPath(path) === ".spec.replicas" && typeof live === "number" && typeof sent === "number" && sent < live;
  return cutsReplicas && deletesClaims(snapshot.object.value, "whenScaled") ? "cut replicas and delete claims" : undefined;
}

/** Whether the advice names a tool's way to force. */
export function advisesForce({ advice = "" }: Pick<Finding, "advice">): boolean {
  return /--force-conflicts|patchForce|force_conflicts|^Force /.test(advice);
}

/** Returns a function that replaces a finding's advice to force, if force would do damage at one of the apply's `findings`. */
export function createForceAdviceFilter(findings: readonly Pick<Finding, "forceDamage">[]): <F extends Finding>(finding: F) => F {
  const damage = findings.find(({ forceDamage }) => forceDamage !== undefined)?.forceDamage;
  return (finding) => {
    if (damage === undefined || finding.isForceLastResort || !advisesForce(finding)) return finding;
    const advice =
      finding.forceDamage === undefined
        ? `${finding.advice?.startsWith("Leave") ? "Leave the field out" : "Use the live value"}, or resolve the other conflict first: force would also ${damage}`
        : `Don't force it: that would ${finding.forceDamage}`;
    return rewordFinding(finding, { advice });
  };
}
