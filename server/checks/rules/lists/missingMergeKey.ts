import { isMap } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  findValidationErrors,
  getValidationErrorPath,
  isServerSideOrUnknownApplier,
  qualifyBySchema,
} from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { formatShortFieldPath, getServerSideFailureVerdict } from "../../../../shared/ownership/wording/words.ts";
import { resolveSchemaType } from "../../../../shared/schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { ValidationError } from "../../../../shared/typed/validate.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * This list item has none of the merge keys that identify it. Server-side apply refuses the whole object.
 *
 * What to do: give the item its key.
 */
export const missingMergeKey: Rule = {
  code: "missing-merge-key",
  severity: "error",
  check(snapshot, _prediction, report) {
    if (!isServerSideOrUnknownApplier(snapshot)) return;
    for (const validationError of findValidationErrors(snapshot)) {
      if (validationError.kind !== "noElement") continue;
      report({
        path: getValidationErrorPath(validationError),
        verdict: getServerSideFailureVerdict(snapshot),
        advice: "Complete the item, or check its dash and indentation",
        ...qualifyBySchema(snapshot, validationError.kind, describeMissingKey(snapshot, validationError)),
      });
    }
  },
};

function describeMissingKey(snapshot: Snapshot, validationError: ValidationError): string {
  const { kind, object } = snapshot;
  const listType = typeAtPath(kind.type, validationError.path);
  const mergeKeys = (listType === undefined ? undefined : resolveSchemaType(listType)?.list?.keys) ?? [];
  const item = valueAtPath(object.value, getValidationErrorPath(validationError), kind.type);
  const listName = formatShortFieldPath(validationError.path);
  if (mergeKeys.length === 0) return `an item of ${listName} must be a single value`;
  return isMap(item)
    ? `this item of ${listName} has no ${formatList(mergeKeys)}, which the list uses as its merge key`
    : `this item of ${listName} must be a map with ${formatList(mergeKeys)}`;
}
