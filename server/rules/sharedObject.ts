import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { findHelmOwnershipMismatches } from "../../shared/ownership/releaseOwnership.ts";
import { getUpToDateLiveObject } from "../../shared/ownership/snapshot.ts";
import type { Rule, RuleFinding } from "./rule.ts";

/**
 * Another Application, Kustomization or release applies this object too. Units of one tool share a field manager, so no conflict stops them:
 * each apply undoes the other's, and removing the object from one of them may delete it.
 *
 * The other unit is known from the live object's tracking labels and annotations, or because it is checked in the same run.
 *
 * What to do: keep the object in only one of them. If you are moving it, protect it from pruning in the old one first. If the other one
 * serves another environment, you are comparing with the wrong cluster.
 */
export const sharedObject: Rule = {
  code: "shared-object",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { sharedWith, live, applier, object } = snapshot;
    if (sharedWith === undefined || !applier.decided || getUpToDateLiveObject(live) === undefined) return;
    if (findHelmOwnershipMismatches(snapshot).length === 0) report(describeDoublyAppliedObject(object.kind, sharedWith));
  },
};

export function describeDoublyAppliedObject(kind: string, otherUnit: string): Pick<RuleFinding, "path" | "verdict" | "detail" | "advice"> {
  return {
    path: fieldPath("kind"),
    verdict: "note",
    detail: `This ${kind} is also applied by ${otherUnit}, which may overwrite or delete it`,
    advice: "Keep it in only one of them",
  };
}
