import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { field } from "../../../../shared/fieldpath/pathElement.ts";
import { emptySet, has } from "../../../../shared/fieldpath/set.ts";
import { findAppliersManagedFieldsEntry } from "../../../../shared/ownership/owners/owners.ts";
import { findBase } from "../../../../shared/ownership/prediction/history/base.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { listOmittedRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { isSecretData } from "../advice/secrets.ts";
import type { Rule } from "../rule.ts";

/**
 * An earlier apply set keys of this Secret in `stringData`, and the manifest lacks them now, but they stay in the live
 * object forever. The server moved them to `data`, where no apply removes them.
 *
 * What to do: nothing, if a program now writes the key. If nothing needs it, delete it in the cluster. Write keys in
 * `data`, from which an apply removes what the manifest drops.
 */
export const writeOnlyField: Rule = {
  code: "write-only-field",
  severity: "warning",
  check(snapshot, _prediction, report) {
    if (snapshot.object.kind !== "Secret") return;
    const applierEntry = findAppliersManagedFieldsEntry(snapshot);
    const toStringDataPath = ({ path }: DiffRow): FieldPath => [field("stringData"), ...path.slice(1)];
    const wasInStringData = (row: DiffRow): boolean =>
      has(applierEntry?.fields ?? emptySet, toStringDataPath(row)) ||
      valueAtPath(findBase(snapshot).record, toStringDataPath(row), snapshot.kind.type) !== undefined;
    const stayingRows = listOmittedRows(snapshot).filter(
      (row) => isSecretData(snapshot, row.path) && judgeRow(snapshot, row) === "not-arriving" && wasInStringData(row),
    );
    for (const [writerNames, rows] of groupBy(stayingRows, (row) =>
      formatOwnerNames(snapshot, listOtherHolders(snapshot, row)),
    )) {
      const keys = rows.map(({ path }) => formatShortFieldPath(path.slice(1)));
      const writers = listOtherHolders(snapshot, rows[0]);
      report({
        path: toStringDataPath(rows[0]),
        ...(rows.length > 1 && { fields: rows.map(toStringDataPath) }),
        rows,
        verdict: "keeps",
        detail: `delete ${formatList(keys, 5)}, which ${writers.length > 0 ? `${writerNames} wrote since` : "stringData wrote before"}`,
        managers: writers.length > 0 || applierEntry === undefined ? writers : [applierEntry],
      });
    }
  },
};
