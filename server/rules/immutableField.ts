import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { isList } from "../../shared/fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../shared/manifest/placeholders.ts";
import { compareCollections, describeChange, formatLiveAndFile } from "../../shared/ownership/changeText.ts";
import { findImmutableChanges, type ImmutableChange } from "../../shared/ownership/immutable.ts";
import { isPartlyModelled } from "../../shared/ownership/outcome.ts";
import { getSchemaCertainty } from "../../shared/ownership/schemaProblems.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatCount, shortenPath, shortenValue } from "../../shared/ownership/words.ts";
import { adviseOnImmutable, findNewSelectorLabel } from "./advice/immutable.ts";
import type { Rule, RuleFinding } from "./rule.ts";

/**
 * The manifest changes or removes a field that cannot change once the object exists. The API server refuses the whole apply, with and
 * without force.
 *
 * For built-in kinds this was verified on a real server: selectors, `volumeClaimTemplates`, a Job's template, `roleRef`, a Pod's
 * containers, a StorageClass, a Secret's type, and the data of objects marked immutable. For custom kinds it comes from validation rules of
 * their CRD, such as `self == oldSelf`. Defaults and equivalent quantities don't count as a change.
 *
 * The severity is only information where an annotation tells the deployer to delete the object and create it again:
 * `kustomize.toolkit.fluxcd.io/force: enabled` for Flux, `argocd.argoproj.io/sync-options: Force=true,Replace=true` for Argo CD, which also
 * recreates a binding whose `roleRef` changes. It is a warning where that depends on the version of the controller.
 *
 * What to do: write the live value, or recreate the object as the message says. `kubectl delete --cascade=orphan` keeps the pods of a
 * workload running. Never delete a claim, a volume or a CRD for this.
 */
export const immutableField: Rule = {
  code: "immutable-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { applier, live, object, kind } = snapshot;
    if (!applier.decided || live.state !== "live" || live.stale !== undefined) return;
    for (const change of findImmutableChanges(snapshot)) {
      if (mayResolveToLiveValue(object, change.path, kind.type, change.live)) continue;
      const newSelectorLabel = findNewSelectorLabel(snapshot, change);
      report({
        path: change.path,
        ...(newSelectorLabel !== undefined && { causePath: fieldPath("spec", "selector", "matchLabels", newSelectorLabel) }),
        ...(change.isFromCrd && getSchemaCertainty(snapshot)),
        ...describeOutcome(snapshot, change),
      });
    }
  },
};

function describeOutcome(snapshot: Snapshot, change: ImmutableChange): Omit<RuleFinding, "path"> {
  const { recreation } = snapshot.policy ?? {};
  const reason = describeImmutableChange(snapshot, change);
  if (recreation === undefined) {
    const failure = { detail: reason, advice: adviseOnImmutable(snapshot, change) };
    return isPartlyModelled(snapshot) ? { ...failure, verdict: "mayFail", severity: "warning" } : { ...failure, verdict: "fails" };
  }
  const detail = `delete the object and create it again: ${reason}. ${recreation.because}`;
  if (!recreation.dependsOnVersion) return { verdict: "changes", detail, severity: "information" };
  return { verdict: "changes", detail, severity: "warning", advice: "If your version fails instead, delete the object first" };
}

/** Describes the change, such as "image can't change once the object exists (live a, file b)". A CRD rule may add its own message. */
function describeImmutableChange(snapshot: Snapshot, change: ImmutableChange): string {
  const { path, reason, immutablePath, isFromCrd } = change;
  const partOfClause = changesWholeField(change) ? "" : ` is part of ${immutablePath.replace(/^\.(?:spec\.)?/, "")}, which`;
  const reasonClause = isFromCrd ? `: ${reason}` : "";
  return `${shortenPath(path)}${partOfClause} can't change once the object exists (${describeDifference(snapshot, change)})${reasonClause}`;
}

function describeDifference(snapshot: Snapshot, { path, live, sent }: ImmutableChange): string {
  if (sent === undefined) return `live ${shortenValue(live, 40)}, no longer in the file`;
  if (live === null) return `new in the file: ${shortenValue(sent, 40)}`;
  // If items were added or removed, report just the counts, because the items also differ by server defaults.
  if (isList(live) && isList(sent) && live.length !== sent.length)
    return `live ${formatCount(live.length, "item")}, file ${formatCount(sent.length, "item")}`;
  // Show the values even if they are equivalent: the server compares immutable fields literally and rejects those too.
  return compareCollections(live, sent) === undefined ? formatLiveAndFile(live, sent) : describeChange(snapshot, { path, live, sent });
}

/** Whether the immutable field itself changes, rather than a field below it. List keys and indexes in the paths are ignored. */
function changesWholeField({ path, immutablePath }: ImmutableChange): boolean {
  const [changedPattern, immutablePattern] = [printPath(path), immutablePath].map((text) => text.replaceAll(/\[[^[\]]*\]/g, "[]"));
  return changedPattern === immutablePattern;
}
