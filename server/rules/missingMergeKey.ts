import { isMap } from "../../shared/fieldpath/value.ts";
import {
  describeSchemaSource,
  findValidationErrors,
  getSchemaCertainty,
  getValidationErrorPath,
  isServerSide,
} from "../../shared/ownership/schemaProblems.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatList, getServerSideVerdict, shortenPath } from "../../shared/ownership/words.ts";
import { resolve } from "../../shared/schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import type { ValidationError } from "../../shared/typed/validate.ts";
import type { Rule } from "./rule.ts";

/**
 * This list item has none of the merge keys that identify it. Server-side apply refuses the whole object.
 *
 * What to do: give the item its key.
 */
export const missingMergeKey: Rule = {
  code: "missing-merge-key",
  severity: "error",
  check(snapshot, _prediction, report) {
    if (!isServerSide(snapshot)) return;
    for (const validationError of findValidationErrors(snapshot)) {
      if (validationError.kind !== "noElement") continue;
      report({
        path: getValidationErrorPath(validationError),
        verdict: getServerSideVerdict(snapshot),
        detail: describe(snapshot, validationError),
        advice: "Complete the item, or check its dash and indentation",
        ...getSchemaCertainty(snapshot, validationError.kind),
      });
    }
  },
};

function describe(snapshot: Snapshot, validationError: ValidationError): string {
  const { kind, object } = snapshot;
  const type = typeAtPath(kind.type, validationError.path);
  const keys = (type === undefined ? undefined : resolve(type)?.list?.keys) ?? [];
  const item = valueAtPath(object.value, getValidationErrorPath(validationError), kind.type);
  const list = shortenPath(validationError.path);
  const reason =
    keys.length === 0
      ? `an item of ${list} must be a single value`
      : isMap(item)
        ? `this item of ${list} has no ${formatList(keys)}, which the list uses as its merge key`
        : `this item of ${list} must be a map with ${formatList(keys)}`;
  return `${reason}${describeSchemaSource(snapshot, validationError.kind)}`;
}
