/** Adds to a finding what follows from its rows, whichever rule has worded it. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { equalPaths } from "../../../../shared/fieldpath/pathElement.ts";
import type { DetailText } from "../../../../shared/ownership/model/finding.ts";
import { extendDetail, verdictsOfChanges } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isSimulated } from "../../../../shared/ownership/model/snapshot.ts";
import { restartAnnotationPath } from "../../../../shared/ownership/owners/deployers.ts";
import { ownsLastAppliedAnnotation } from "../../../../shared/ownership/owners/owners.ts";
import { classifyManager, hasDeployedManifest } from "../../../../shared/ownership/owners/roles.ts";
import {
  podTemplatePath,
  rollsOutTemplateChanges,
} from "../../../../shared/ownership/prediction/fields/changedFields.ts";
import { isNewerThanLastApply } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { readEntryTime } from "../../../../shared/ownership/prediction/history/lastWrite.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { predictObjectAfterApply } from "../../../../shared/ownership/prediction/predict.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { admissionDoubt } from "../../../../shared/ownership/wording/admissionText.ts";
import { compareCollections } from "../../../../shared/ownership/wording/changeText.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { nameFormerDeployer } from "../retirement/retirementText.ts";
import type { RowFinding } from "../rule.ts";
import { isAdmissionInDoubt, leavesOwnItems, listOwnValues } from "./severity.ts";

export function addRowRemarks(
  snapshot: Snapshot,
  { detail, briefDetail, holdsValues, rows, verdict }: RowFinding,
): DetailText {
  const remarks = describeSecondDeployers(snapshot, rows);
  if (verdictsOfChanges.includes(verdict) && rows.some((row) => restartsPodsAgain(snapshot, row)))
    remarks.push("That restarts the pods again");
  if (verdictsOfChanges.includes(verdict) && rows.some((row) => isAdmissionInDoubt(snapshot, row)))
    remarks.push(admissionDoubt);
  if (verdict === "keeps") remarks.push(...describeOwnItems(snapshot, rows));
  return remarks.reduce(extendDetail, { detail, briefDetail, holdsValues });
}

/** Names the user's items that stay in a removed list or map, since another manager owns it as a whole. */
function describeOwnItems(snapshot: Snapshot, rows: readonly DiffRow[]): string[] {
  const keptRows = rows.filter((row) => leavesOwnItems(snapshot, row));
  if (keptRows.length === 0) return [];
  const names = keptRows.flatMap(({ path, theirs }) =>
    listOwnValues(snapshot, path).flatMap((base) => {
      const removedNames = new Set(compareCollections(base, theirs)?.lacks);
      return (compareCollections(base, null)?.lacks ?? []).filter((name) => !removedNames.has(name));
    }),
  );
  const ownNames = [...new Set(names)];
  if (ownNames.length === 0) return ["Your own values stay too"];
  return [`Your ${formatList(ownNames, 2)} ${pluralize(ownNames.length, "stays", "stay")} too`];
}

/** Names the holders that have applied their own version of the manifest since this deployer last did. */
function describeSecondDeployers(snapshot: Snapshot, rows: readonly DiffRow[]): string[] {
  return [...new Set(rows.flatMap((row) => listOtherHolders(snapshot, row)))].flatMap((entry) => {
    const time = isSecondDeployer(snapshot, entry) ? readEntryTime(entry) : undefined;
    if (time === undefined) return [];
    const minute = new Date(time).toISOString().slice(0, 16).replace("T", " ");
    return `A second tool, ${nameFormerDeployer(snapshot, entry)}, applied this object on ${minute} UTC, and may again until it is stopped`;
  });
}

export function isSecondDeployer(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  if (isSimulated(snapshot.live) || !isNewerThanLastApply(snapshot, entry)) return false;
  const { role, isGuess } = classifyManager(snapshot, entry);
  return role === "deployer" && !isGuess && (ownsLastAppliedAnnotation(entry) || hasDeployedManifest(snapshot, entry));
}

/** Whether undoing `kubectl rollout restart` is the only reason why the apply restarts the pods. */
function restartsPodsAgain(snapshot: Snapshot, row: DiffRow): boolean {
  if (!row.isChanged || !equalPaths(row.path, restartAnnotationPath)) return false;
  const templateRows = findRowsOf(snapshot, [{ path: podTemplatePath }]);
  return (
    rollsOutTemplateChanges(predictObjectAfterApply(snapshot) ?? null) &&
    templateRows.every((other) => other === row || !other.isChanged)
  );
}
