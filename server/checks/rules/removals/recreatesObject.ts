import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listInvalidPaths } from "../../../../shared/ownership/refusals/decisiveWrite.ts";
import {
  getFinalApplyOutcome,
  listEntriesAdoptedAfterDeletion,
} from "../../../../shared/ownership/refusals/outcome.ts";
import { findInvalidFields } from "../../../../shared/ownership/refusals/validation/invalidFields.ts";
import { formatOwnerNames, formatShortFieldPath, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { describeDataLostByDeletion, getDataEvidence, listExemptLosses } from "../advice/dataLoss.ts";
import type { Rule } from "../rule.ts";
import { explainInvalidField } from "../validity/invalidField.ts";

/**
 * Flux deletes this object and creates it again. A Kustomization with `force: true` does so whenever the API server
 * calls the change invalid, not only for an immutable field: a smaller PVC is enough. If the manifest is invalid by
 * itself, the object is deleted and not created again. A HelmRelease does so with each object when it [reinstalls its
 * release](reinstalls-release.md).
 *
 * If kubectl has written to the object, the Kustomization fails between the deletion and the creation. That is an
 * error, because the object is missing until the next retry.
 *
 * The message starts with "Data loss" for [an object that holds data](../limits.md#what-counts-as-data-loss). In a
 * reinstall, other objects are information.
 *
 * What to do: correct the value, or remove `force` so that the apply fails and the object stays.
 */
export const recreatesObject: Rule = {
  code: "recreates-object",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const adoptedEntries = listEntriesAdoptedAfterDeletion(snapshot);
    if (adoptedEntries.length > 0)
      report({
        path: fieldPath("metadata", "name"),
        severity: "error",
        verdict: "fails",
        detail: `${snapshot.policy?.tool} deletes the object and then tries to take over what ${withVerbSet(formatOwnerNames(snapshot, adoptedEntries))} in it. Only its next retry creates it again`,
        advice: "To shorten the time without it, run flux reconcile kustomization after the failure",
      });
    if (snapshot.deletedFirst === undefined) return;
    const { live, because, refusedSnapshot } = snapshot.deletedFirst;
    const losesData = describeDataLostByDeletion(live, getDataEvidence(snapshot)) !== undefined;
    const failsToCreate = getFinalApplyOutcome(snapshot).verdict === "refused";
    const effect = `delete ${losesData ? `this ${snapshot.object.kind}` : "the object"} and ${failsToCreate ? "fail to create it" : "create it again"}`;
    const verdict = losesData ? "losesData" : "changes";
    const lostObjects = [readObjectKey(live)];
    const acceptedLosses = listExemptLosses([live], getDataEvidence(snapshot));
    if (refusedSnapshot === undefined) {
      const releases = [readReleaseAnnotations(live), snapshot.policy?.release];
      const causeTexts = releases.flatMap((release) => [release?.name ?? "", release?.namespace ?? ""]);
      const statement = {
        path: fieldPath("kind"),
        verdict,
        lostObjects,
        acceptedLosses,
        causeTexts,
        detail: `${effect}: ${because}`,
      } as const;
      report(
        losesData
          ? { ...statement, advice: "Undo that change, or back up the data first" }
          : { ...statement, severity: "information" },
      );
      return;
    }
    const [invalidPath = fieldPath("kind")] = listInvalidPaths(refusedSnapshot);
    report({
      // If recreating the object fails too, report on `kind`. The invalid field then already has an error, and a field
      // can have only one finding.
      path: failsToCreate ? fieldPath("kind") : invalidPath,
      verdict,
      lostObjects,
      acceptedLosses,
      detail: `${effect}: ${describeRefusal(refusedSnapshot)}. ${because}`,
      advice: "To keep it, correct the value or remove force",
    });
  },
};

function describeRefusal(snapshot: Snapshot): string {
  const [invalidField] = findInvalidFields(snapshot);
  if (invalidField !== undefined) return explainInvalidField(snapshot, invalidField).detail;
  return `${formatShortFieldPath(listInvalidPaths(snapshot)[0] ?? [])} can't be combined with a field that stays in the cluster`;
}
