import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { isList, valueAt } from "../../../../shared/fieldpath/value.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { mayDifferByAdmission } from "../../../../shared/ownership/prediction/admission/changes.ts";
import { maySendLiveValue } from "../../../../shared/ownership/prediction/placeholderValues.ts";
import { getSchemaErrorCertainty } from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { hasUnmodelledDeployerOptions } from "../../../../shared/ownership/refusals/outcome.ts";
import {
  findImmutableFieldChanges,
  type ImmutableFieldChange,
} from "../../../../shared/ownership/refusals/validation/immutable.ts";
import {
  compareCollections,
  describeValueChange,
  formatLiveAndFileValues,
} from "../../../../shared/ownership/wording/changeText.ts";
import { formatShortFieldPath, formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import { describeDataLostByRecreation, listExemptRecreation } from "../advice/dataLoss.ts";
import { adviseOnImmutableChange, findNewSelectorLabel } from "../advice/immutable.ts";
import type { PlainFinding, Rule } from "../rule.ts";

/**
 * The manifest changes or removes a field that cannot change once the object exists. The API server refuses the whole
 * apply, with and without force.
 *
 * For built-in kinds this was verified on a real server: selectors, `volumeClaimTemplates`, a Job's template,
 * `roleRef`, a Pod's containers, a StorageClass, a Secret's type, and the data of objects marked immutable. For custom
 * kinds it comes from validation rules of their CRD, such as `self == oldSelf`. Defaults and equivalent quantities
 * don't count as a change.
 *
 * The severity is only information where an annotation tells the tool to delete the object and create it again:
 * `kustomize.toolkit.fluxcd.io/force: enabled` for Flux, `argocd.argoproj.io/sync-options: Force=true,Replace=true` for
 * Argo CD, which also recreates a binding whose `roleRef` changes. It is a warning where that loses data, or depends on
 * the version of the controller. With `--base` it is also a warning for a Job that kubectl applies or that has a TTL,
 * since that may be gone.
 *
 * A value that [admission](../limits.md#admission-webhooks) changed at the last apply is no change. If that is in
 * doubt, the finding is a warning without a command.
 *
 * What to do: write the live value, or recreate the object as the message says. `kubectl delete --cascade=orphan` keeps
 * the pods of a workload running. Never delete a PVC, a volume or a CRD for this. After a volume claim template is
 * renamed or removed, a recreated StatefulSet no longer mounts the old PVCs: the finding then says "Data loss" and
 * gives no command.
 *
 * Your tool can own a field that was never in your files, such as a PVC's `volumeName`, after it took over older
 * managedFields entries. Its apply then unsets the field. For PVCs, volumes, Secrets, CRDs and custom kinds, the
 * finding's command takes the field out of that tool's entry, so the live value stays and the file needs no edit.
 */
export const immutableField: Rule = {
  code: "immutable-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { applier, live } = snapshot;
    if (!applier.decided || live.state !== "live" || live.stale !== undefined) return;
    for (const change of findImmutableFieldChanges(snapshot)) {
      if (maySendLiveValue(snapshot, change.path, change.live)) continue;
      const newSelectorLabel = findNewSelectorLabel(snapshot, change);
      report({
        path: change.path,
        involvedPaths: [change.path],
        ...(newSelectorLabel !== undefined && {
          causePath: fieldPath("spec", "selector", "matchLabels", newSelectorLabel),
        }),
        ...(change.isFromCrd && getSchemaErrorCertainty(snapshot)),
        ...describeImmutableChangeOutcome(snapshot, change),
      });
    }
  },
};

function describeImmutableChangeOutcome(snapshot: Snapshot, change: ImmutableFieldChange): Omit<PlainFinding, "path"> {
  const { recreation } = snapshot.policy ?? {};
  const reason = describeImmutableChange(snapshot, change);
  if (recreation === undefined && mayDifferByAdmission(snapshot, change.path))
    return {
      verdict: "possiblyFails",
      severity: "warning",
      detail: `${reason}. Admission may put the live value back, or it was written under your field manager's name`,
      advice: "A dry run (--verify) tells which",
    };
  if (recreation === undefined) {
    const failure = { detail: reason, ...adviseOnImmutableChange(snapshot, change) };
    if (mayBeDeletedJob(snapshot))
      return {
        ...failure,
        verdict: "fails",
        detail: `unless the Job is gone by now, ${reason}`,
        severity: "warning",
        needsJobToExist: true,
      };
    return hasUnmodelledDeployerOptions(snapshot)
      ? { ...failure, verdict: "mayFail", severity: "warning" }
      : { ...failure, verdict: "fails" };
  }
  const lostData = describeDataLostByRecreation(snapshot);
  const detail = `delete the object${lostData ?? ""} and create it again: ${reason}. ${recreation.because}`;
  if (lostData !== undefined)
    return {
      verdict: "losesData",
      detail,
      severity: "warning",
      advice: "Keep the live value, or back up the data first",
    };
  const statement = { verdict: "changes", detail, acceptedLosses: listExemptRecreation(snapshot) } as const;
  if (!recreation.dependsOnDeployerVersion)
    return findRowsOf(snapshot, [change]).some((row) => judgeRow(snapshot, row) === "undone")
      ? { ...statement, severity: "warning", advice: "To keep the live value, write it into the file" }
      : { ...statement, severity: "information" };
  return { ...statement, severity: "warning", advice: "If your version fails instead, delete the object first" };
}

/**
 * Whether a Job that exists only in the simulated base revision may be gone from the real cluster. That is common if it
 * has a TTL, or if no deployer would recreate it.
 */
function mayBeDeletedJob({ live, object, policy }: Snapshot): boolean {
  return (
    isSimulated(live) &&
    object.kind === "Job" &&
    (policy === undefined || valueAt(object.value, "spec", "ttlSecondsAfterFinished") !== undefined)
  );
}

/**
 * Describes the change, such as "image can't change once the object exists (live a, file b)". A CRD rule may add its
 * own message.
 */
function describeImmutableChange(snapshot: Snapshot, change: ImmutableFieldChange): string {
  const { path, reason, immutablePath, isFromCrd } = change;
  const partOfClause = changesImmutableFieldItself(change)
    ? ""
    : ` is part of ${immutablePath.replace(/^\.(?:spec\.)?/, "")}, which`;
  const reasonClause = isFromCrd ? `: ${reason}` : "";
  return `${formatShortFieldPath(path)}${partOfClause} can't change once the object exists (${describeLiveVersusFile(snapshot, change)})${reasonClause}`;
}

function describeLiveVersusFile(snapshot: Snapshot, { path, live, sent }: ImmutableFieldChange): string {
  if (sent === undefined) return `live ${formatShortValue(live, 40)}, not in the file`;
  if (live === null) return `new in the file: ${formatShortValue(sent, 40)}`;
  // If items were added or removed, report just the counts, because the items also differ by server defaults.
  if (isList(live) && isList(sent) && live.length !== sent.length)
    return `live ${formatCount(live.length, "item")}, file ${formatCount(sent.length, "item")}`;
  // Show the values even if they are equivalent: the server compares immutable fields literally and rejects those too.
  return compareCollections(live, sent) === undefined
    ? formatLiveAndFileValues(live, sent)
    : describeValueChange(snapshot, { path, live, sent });
}

/**
 * Whether the immutable field itself changes, rather than a field below it. List keys and indexes in the paths are
 * ignored.
 */
function changesImmutableFieldItself({ path, immutablePath }: ImmutableFieldChange): boolean {
  const withoutListKeys = (text: string): string => text.replaceAll(/\[[^[\]]*\]/g, "[]");
  return withoutListKeys(printPath(path)) === withoutListKeys(immutablePath);
}
