import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { findHelmOwnershipMismatches } from "../../../shared/ownership/releaseOwnership.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/snapshot.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * Another Application, Kustomization or release applies this object too. Units of one tool share a field manager, so no conflict stops them:
 * each apply undoes the other's, and removing the object from one of them may delete it.
 *
 * The other unit is known from the live object's tracking labels and annotations, or because it is checked in the same run.
 *
 * What to do: protect the object from pruning in both, apply both, and only then take it out of one. With Helm, the annotation must be in the
 * chart: an uninstall ignores one on the live object. If the other unit serves another environment, you are comparing with the wrong cluster.
 */
export const sharedObject: Rule = {
  code: "shared-object",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { sharedWith, live, applier, object } = snapshot;
    if (sharedWith === undefined || !applier.decided || getUpToDateLiveObject(live) === undefined) return;
    if (findHelmOwnershipMismatches(snapshot).length > 0) return;
    const { name, keepAnnotation } = sharedWith;
    report({
      ...describeDoublyAppliedObject(object.kind, name),
      advice: `To keep it only here, add "${keepAnnotation}" to it in both, apply both, then take it out of the other's files and apply this one again. Don't uninstall or delete ${name} for this`,
    });
  },
};

export function describeDoublyAppliedObject(kind: string, otherUnit: string): Pick<RuleFinding, "path" | "verdict" | "detail" | "advice"> {
  return {
    path: fieldPath("kind"),
    verdict: "note",
    detail: `This ${kind} is also applied by ${otherUnit}, which may overwrite or delete it`,
    advice: "Before you apply, take it out of the files of one of them",
  };
}
