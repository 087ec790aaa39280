import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { composeAdvice, warn } from "../../../../shared/ownership/model/finding.ts";
import {
  type CompetingUnit,
  getUpToDateLiveObject,
  type Snapshot,
} from "../../../../shared/ownership/model/snapshot.ts";
import { ownsLastAppliedAnnotation, readLastAppliedObject } from "../../../../shared/ownership/owners/owners.ts";
import { findHelmOwnershipMismatches } from "../../../../shared/ownership/owners/releaseOwnership.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { predictStoredResult } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { adviseOnAdoptedRelease, isAdoptedRelease } from "../advice/adoptedRelease.ts";
import { listConsequences } from "../consequences/consequences.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * Another Application, Kustomization or release applies this object too. If both use the same tool, they share a field
 * manager, so no conflict stops them: each apply undoes the other's, and removing the object from one of them may
 * delete it. The finding names the fields on which the two disagree.
 *
 * The other one is known from the live object's tracking labels and annotations, or because it is checked in the same
 * run. A Helm release that has lost an object to another one still lists it. The release that adopted it sees that only
 * if the Secrets of both releases are among the saved live objects, so check both.
 *
 * Two tools can also deploy one release. A check with `--helm` names a Flux HelmRelease that upgrades the same release,
 * unless that is suspended. A check of the HelmRelease names an object that the helm command has written since.
 *
 * If Argo CD or Flux has adopted a release that Helm installed, stop upgrading it with Helm, and don't uninstall it.
 * Make your change in the files that the new tool reads.
 *
 * What to do: protect the object from pruning in both, apply both, and only then take it out of one. With Helm, the
 * annotation must be in the chart: an uninstall ignores one on the live object. If the other one serves another
 * environment, you are comparing with the wrong cluster.
 */
export const sharedObject: Rule = {
  code: "shared-object",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { upgradingHelmRelease, live, applier, object } = snapshot;
    if (!applier.decided || getUpToDateLiveObject(live) === undefined) return;
    const note = { path: fieldPath("kind"), verdict: "note" } as const;
    if (upgradingHelmRelease !== undefined)
      return report({
        ...note,
        detail: `${upgradingHelmRelease} also upgrades this release, and Flux will undo an upgrade with the helm command`,
        ...composeAdvice(
          "Stop upgrading it with Helm: make the change in the HelmRelease, or suspend that first",
          warn("Don't delete it while it is active: that uninstalls the release"),
        ),
      });
    const sharedWith = snapshot.sharedWith ?? findListingRelease(snapshot);
    if (sharedWith === undefined || findHelmOwnershipMismatches(snapshot).length > 0) return;
    const { name, keepAnnotation, release } = sharedWith;
    if (release === "same")
      return report({
        ...note,
        detail: `The helm command also upgrades this release: it changed this ${object.kind} after Flux did, and Flux will undo that`,
        advice: "Put that change into the HelmRelease, and stop upgrading the release with the helm command",
      });
    if (isAdoptedRelease(snapshot))
      return report({
        ...describeDoublyAppliedObject(object.kind, name),
        ...composeAdvice(
          adviseOnAdoptedRelease(snapshot),
          warn("Don't uninstall the release: that deletes its objects"),
        ),
      });
    const sharing =
      release === "other"
        ? `This ${object.kind} is also applied by ${name}: each upgrade takes it back, and dropping it from either release deletes it for both`
        : describeDoublyAppliedObject(object.kind, name).detail;
    report({
      ...note,
      detail: sharing + describeDisagreement(snapshot, name),
      ...composeAdvice(
        adviseOnAdoptedRelease(snapshot),
        `To keep it only here, add "${keepAnnotation}" to it in both, apply both, then take it out of the other's files and apply this one again`,
        warn(`Don't uninstall or delete ${name} for this`),
      ),
    });
  },
};

const maxListedFields = 20;

/** Names the live values that this apply changes, forced if need be, and that the other unit has applied. */
function describeDisagreement(snapshot: Snapshot, otherUnit: string): string {
  const { live, applier, kind } = snapshot;
  const result = predictStoredResult(snapshot);
  if (live.state !== "live" || result === undefined || !applier.decided) return "";
  const otherDeployers = live.live.managedFields.filter((entry) => getManagerRole(snapshot, entry) === "deployer");
  // A client-side apply owns only the values that it has changed, but its annotation lists all.
  const record = otherDeployers.some(ownsLastAppliedAnnotation) ? readLastAppliedObject(live.live) : undefined;
  const isTheirs = (path: FieldPath): boolean =>
    otherDeployers.some(({ fields }) => hasAtOrBelow(fields, path)) ||
    valueAtPath(record, path, kind.type) !== undefined;
  const names = listConsequences(snapshot, result)
    .filter(({ category, change }) => change?.before !== undefined && category !== "bookkeeping")
    // Units of one tool share a field manager.
    .filter(({ path }) => otherDeployers.length === 0 || isTheirs(path))
    .map(({ path }) => formatShortFieldPath(path));
  if (names.length === 0) return "";
  const fields = formatList(names, maxListedFields);
  if (otherDeployers.length === 0) return `. This version changes ${fields}`;
  const blocks = applier.with === "server-side" && applier.force === false ? ", which then blocks yours" : "";
  return `. The two disagree on ${fields}: the next apply by ${otherUnit} sets ${pluralize(names.length, "it", "them")} back${blocks}`;
}

function findListingRelease({ otherListingRelease: name }: Snapshot): CompetingUnit | undefined {
  return name === undefined
    ? undefined
    : { name: `release ${name}`, keepAnnotation: "helm.sh/resource-policy: keep", release: "other" };
}

export function describeDoublyAppliedObject(
  kind: string,
  otherUnit: string,
): Pick<RuleFinding, "path" | "verdict" | "detail" | "advice"> {
  return {
    path: fieldPath("kind"),
    verdict: "note",
    detail: `This ${kind} is also applied by ${otherUnit}, which may overwrite or delete it`,
    advice: "Before you apply, take it out of the files of one of them",
  };
}
