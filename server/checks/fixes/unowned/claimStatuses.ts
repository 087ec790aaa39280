/**
 * The status that the server gives to each claim template of a StatefulSet. The list of templates is owned as a whole,
 * so managedFields do not tell it from what the user wrote.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { listAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { findGuess } from "../../../../shared/ownership/model/confidence.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { isServerSideOrUnknownApplier } from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { findLastAppliedValue, isExportedFromCluster } from "./usersContent.ts";

const templatesPath = fieldPath("spec", "volumeClaimTemplates");
const defaultClaimStatus: Value = new Map([["phase", "Pending"]]);

export function listClaimStatusPaths(snapshot: Snapshot): readonly FieldPath[] {
  const { object, live } = snapshot;
  if (object.kind !== "StatefulSet" || live.state !== "live" || !isExportedFromCluster(snapshot)) return [];
  return listAt(object.value, "spec", "volumeClaimTemplates").flatMap((template, index) => {
    const path: FieldPath = [...templatesPath, { kind: "index", index }, field("status")];
    const isDefault = equalValues(valueAt(template, "status") ?? null, defaultClaimStatus);
    return isDefault && findLastAppliedValue(snapshot, path) === undefined ? [path] : [];
  });
}

/**
 * Explains why a claim template's status must stay. Server-side apply compares the list before it fills in defaults, so
 * without the status it conflicts with any other owner.
 */
export function explainNeededClaimStatus(snapshot: Snapshot): string | undefined {
  const { applier, live } = snapshot;
  const mayApplyServerSide =
    isServerSideOrUnknownApplier(snapshot) || (applier.decided && findGuess(applier.confidence.deployer) !== undefined);
  if (live.state !== "live" || !mayApplyServerSide) return undefined;
  const hasOtherOwner = live.live.managedFields.some(
    (entry) => has(entry.fields, templatesPath) && !(applier.decided && isApplyEntryOf(applier.manager, entry)),
  );
  return hasOtherOwner ? "without it, server-side apply conflicts with the owner of the list" : undefined;
}
