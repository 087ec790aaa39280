/**
 * Builds the `removes-field` and `takes-over` findings for Secret keys that an apply deletes or overwrites, and whose
 * values may exist only in the cluster.
 */

import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isPartialManifest } from "../../../../shared/ownership/prediction/completeness.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { dependsOnUnknownValue } from "../../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  getWrittenObject,
  listDiffRows,
  predictStoredResult,
} from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { getFinalApplyOutcome, isRecreatedByDeployer } from "../../../../shared/ownership/refusals/outcome.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { formatList } from "../../../../shared/util/text.ts";
import {
  type FilledSecretKey,
  isEmptySecretValue,
  listFilledSecretKeys,
  wasWrittenByPerson,
} from "../advice/secrets.ts";
import type { RowFinding } from "../rule.ts";
import { simulateKeepingFields } from "./keepingAdvice.ts";

export function describeDeletedSecretKeys(snapshot: Snapshot): readonly RowFinding[] {
  const keys = listChangedKeys(snapshot).filter(({ sent }) => sent === undefined);
  return keys.length === 0 || isPartialManifest(snapshot) ? [] : describeLoss(snapshot, keys, "delete");
}

/**
 * Reports the keys that the apply overwrites or empties. Overwriting a value that a person wrote is no loss of data,
 * since they had it before, and is reported like any other overwrite.
 */
export function describeOverwrittenSecretKeys(snapshot: Snapshot): readonly RowFinding[] {
  return listChangedKeys(snapshot).flatMap((changed) => {
    const isEmptied = isEmptySecretValue(changed.sent);
    if (changed.sent === undefined || (!isEmptied && wasWrittenByPerson(snapshot, changed.owners))) return [];
    return describeLoss(snapshot, [changed], isEmptied ? "empty" : "overwrite");
  });
}

interface ChangedKey extends FilledSecretKey {
  readonly row: DiffRow;
  readonly sent: Value | undefined;
  /**
   * The path at which the data loss is reported: the key's path, or `data` if the apply leaves no key. The ordinary
   * finding about the field has the same path, so the data-loss finding replaces it.
   */
  readonly path: FieldPath;
}

/** The rows of the keys that the apply deletes or overwrites, and whose live value may have no other copy. */
function listChangedKeys(snapshot: Snapshot): readonly ChangedKey[] {
  const { applier, object, kind, live } = snapshot;
  if (object.kind !== "Secret" || !applier.decided || kind.schemaSource === "deduced") return [];
  // A conflict on another field only delays the loss, until the user resolves it or forces the apply.
  const rows = listDiffRows(snapshot).filter(
    (row) => row.isChanged && findConflict(snapshot, row.path) === undefined && !dependsOnUnknownValue(snapshot, row),
  );
  if (rows.length === 0 || isRecreatedByDeployer(snapshot) || getFinalApplyOutcome(snapshot).verdict === "refused")
    return [];
  const filledKeys = new Map(
    listFilledSecretKeys(getUpToDateLiveObject(live)).map((filled) => [
      printPath(fieldPath("data", filled.key)),
      filled,
    ]),
  );
  const leavesNoKey =
    (valueAt(getWrittenObject(object), "data") ?? valueAt(predictStoredResult(snapshot), "data")) === undefined;
  return rows.flatMap((row) => {
    const filled = filledKeys.get(printPath(row.path));
    if (filled === undefined || filled.owners.some(({ manager }) => manager === applier.manager)) return [];
    const sent = valueAtPath(getWrittenObject(object), row.path, kind.type);
    return { ...filled, row, sent, path: leavesNoKey ? fieldPath("data") : row.path };
  });
}

function describeLoss(snapshot: Snapshot, keys: readonly ChangedKey[], verb: string): readonly RowFinding[] {
  const [first] = keys;
  if (first === undefined) return [];
  const managers = [...new Set(keys.flatMap(({ owners }) => owners))];
  const detail = `${verb} ${formatList(keys.map(({ key }) => key))}, which ${formatOwnerNames(snapshot, managers)} wrote into the Secret`;
  return [
    {
      path: first.path,
      severity: "warning",
      verdict: "losesData",
      detail,
      managers,
      rows: keys.map(({ row }) => row),
      ...(keys.length > 1 && { fields: keys.map(({ row }) => row.path) }),
      simulateAdvice: () =>
        simulateKeepingFields(
          snapshot,
          keys.map(({ row, value, owners }) => ({ path: row.path, live: value, becomes: "none", others: owners })),
        ),
    },
  ];
}
