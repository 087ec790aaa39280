import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { composeAdvice, warn } from "../../../../shared/ownership/model/finding.ts";
import {
  type CompetingUnit,
  getUpToDateLiveObject,
  type Snapshot,
} from "../../../../shared/ownership/model/snapshot.ts";
import { findHelmOwnershipMismatches } from "../../../../shared/ownership/owners/releaseOwnership.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import { adviseOnAdoptedRelease, isAdoptedRelease } from "../advice/adoptedRelease.ts";
import { listConsequences } from "../consequences/consequences.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * Another Application, Kustomization or release applies this object too. If both use the same tool, they share a field
 * manager, so no conflict stops them: each apply undoes the other's, and removing the object from one of them may
 * delete it.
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
    report({
      ...describeDoublyAppliedObject(object.kind, name),
      ...(release === "other" && {
        detail: `This ${object.kind} is also applied by ${name}: each upgrade takes it back, and dropping it from either release deletes it for both`,
      }),
      ...composeAdvice(
        adviseOnAdoptedRelease(snapshot),
        `To keep it only here, add "${keepAnnotation}" to it in both, apply both, then take it out of the other's files and apply this one again`,
        describeChangeOfKeeping(snapshot),
        warn(`Don't uninstall or delete ${name} for this`),
      ),
    });
  },
};

/** The other unit's version may be the one that runs, so keeping this one is a choice of values too. */
function describeChangeOfKeeping(snapshot: Snapshot): string | undefined {
  const objectAfter = predict(snapshot).result?.object;
  const changes = (objectAfter === undefined ? [] : listConsequences(snapshot, objectAfter)).filter(
    ({ category, change }) => change !== undefined && category !== "bookkeeping",
  );
  const [first] = changes;
  if (first === undefined) return undefined;
  return `This version ${first.text}${changes.length > 1 ? `, and ${formatCount(changes.length - 1, "more field")}` : ""}`;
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
