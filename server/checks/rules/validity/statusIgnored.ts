import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { ignoredStatusStatement } from "../../../../shared/ownership/wording/words.ts";
import type { Rule } from "../rule.ts";

/**
 * An apply ignores the status of this object: controllers write it separately. Nothing conflicts and nothing changes.
 * Exports contain a status. An empty one, as generators write it, is not reported.
 *
 * What to do: remove it.
 */
export const statusIgnored: Rule = {
  code: "status-ignored",
  severity: "hint",
  check(snapshot, _prediction, report) {
    const { object, kind } = snapshot;
    const status = valueAt(object.value, "status");
    const path = fieldPath("status");
    if (
      status === undefined ||
      isZeroValue(status, object) ||
      kind.schemaSource === "deduced" ||
      !has(kind.resetFields, path)
    )
      return;
    report({
      path,
      ...ignoredStatusStatement,
    });
  },
};

/**
 * Whether a value holds only empty maps and Go zero values. Empty lists count only in a CRD, where controller-gen emits
 * them.
 */
function isZeroValue(value: Value, object: Snapshot["object"]): boolean {
  if (isMap(value)) return [...value.values()].every((child) => isZeroValue(child, object));
  return isList(value) ? value.length === 0 && object.kind === "CustomResourceDefinition" : !value;
}
