import { type FieldPath, fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow, iteratePaths, recursiveDifference } from "../../shared/fieldpath/set.ts";
import { isDeployerMetadata } from "../../shared/ownership/deployers.ts";
import { formatPaths } from "../../shared/ownership/groupByAncestor.ts";
import { listAppliedLeaves } from "../../shared/ownership/owners.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { pluralize } from "../../shared/ownership/words.ts";
import type { Rule } from "./rule.ts";

/**
 * The same object is declared more than once in one apply: in one file, in the files of one kustomization, or in those of one command. The
 * documents are applied one after the other. The later one deletes what only the earlier one sets, and at the next run the earlier one
 * brings it back for a moment.
 *
 * Reported at each document but the first.
 *
 * What to do: put them together in one document, or give one of the objects another name.
 */
export const sameObjectTwice: Rule = {
  code: "same-object-twice",
  severity: "warning",
  check(snapshot, _prediction, report) {
    if (snapshot.duplicates?.before === undefined) return;
    const { beforeIn } = snapshot.duplicates;
    const lostFields = listLostFields(snapshot);
    const detail =
      lostFields.length === 0
        ? `write this object twice: ${beforeIn ?? "this file"} defines it earlier, and this one wins`
        : `delete ${formatPaths(lostFields)}: only ${beforeIn === undefined ? "the same object above" : `the same object in ${beforeIn}`} has ${pluralize(lostFields.length, "it", "them")}`;
    report({
      path: fieldPath("metadata", "name"),
      verdict: "changes",
      detail,
      advice: "Merge the two documents, or rename one object",
    });
  },
};

/** Lists the fields that the earlier manifest of the same object sets and this manifest lacks. Empty if the schema is deduced. */
function listLostFields({ duplicates, object, kind }: Snapshot): readonly { readonly path: FieldPath }[] {
  const earlierManifest = duplicates?.before;
  if (earlierManifest === undefined || kind.schemaSource === "deduced") return [];
  const currentFields = listAppliedLeaves([object.value], kind);
  return [...iteratePaths(recursiveDifference(listAppliedLeaves([earlierManifest], kind), currentFields))]
    .filter((path) => !isDeployerMetadata(path) && !hasAtOrBelow(currentFields, path))
    .map((path) => ({ path }));
}
