import { normalizeAsServerStores } from "../../../../shared/apply/asStored.ts";
import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow, iteratePaths, recursiveDifference } from "../../../../shared/fieldpath/set.ts";
import { isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow, nameContainsPlaceholder } from "../../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { convertMaskedStringData } from "../../../../shared/ownership/model/stringData.ts";
import { isDeployerMetadata } from "../../../../shared/ownership/owners/deployers.ts";
import { computeAppliedLeafFields } from "../../../../shared/ownership/owners/owners.ts";
import { findImmutableFieldChanges } from "../../../../shared/ownership/refusals/validation/immutable.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * The same object is declared more than once in one apply: in one file, in the files of one kustomization, or in those
 * of one command. The documents are applied one after the other. The later one deletes what only the earlier one sets,
 * and at the next run the earlier one brings it back for a moment.
 *
 * Reported at each document but the first. An error if kubectl creates the object from the earlier document, and the
 * later one gives an immutable field another value.
 *
 * What to do: put them together in one document, or give one of the objects another name. If two writers each apply a
 * part of the object server-side, give each its own field manager.
 */
export const sameObjectTwice: Rule = {
  code: "same-object-twice",
  severity: "warning",
  check(snapshot, _prediction, report) {
    if (snapshot.duplicates?.before === undefined) return;
    const { beforeIn } = snapshot.duplicates;
    const earlierSource = beforeIn ?? (snapshot.rendered === undefined ? "this file" : "the rendered output");
    const finding = { path: fieldPath("metadata", "name"), advice: "Merge the two documents, or rename one object" };
    const [immutablePath] = listRefusedRedefinitions(snapshot);
    if (immutablePath !== undefined) {
      const detail = `${beforeIn ?? "an earlier document"} creates this object first, and ${formatShortFieldPath(immutablePath)} can't change after that`;
      report({ ...finding, severity: "error", verdict: "fails", detail });
      return;
    }
    const lostFields = listFieldsOnlyInEarlierCopy(snapshot);
    const placeInSameSource = snapshot.rendered === undefined ? "above" : "rendered earlier";
    const earlierPlace = beforeIn === undefined ? placeInSameSource : `in ${beforeIn}`;
    const detail =
      lostFields.length === 0
        ? `write this object twice: ${earlierSource} defines it earlier, and this one wins`
        : `delete ${formatFieldPaths(lostFields)}: only the same object ${earlierPlace} has ${pluralize(lostFields.length, "it", "them")}`;
    // Two files that kubectl applies server-side can each own a part of the object, under different field managers. A
    // deployer cannot do that, since it applies all its files as one manager.
    const { applier, policy, rendered } = snapshot;
    const isServerSideCommand =
      applier.decided && applier.with === "server-side" && policy === undefined && rendered === undefined;
    const maySplit = isServerSideCommand && beforeIn !== undefined && lostFields.length > 0;
    const advice = maySplit
      ? `${finding.advice}. If two writers share the object, give each its own field manager`
      : finding.advice;
    report({ ...finding, verdict: "changes", detail, advice });
  },
};

/**
 * Lists the immutable fields to which two manifests of a new object give different values. Only for kubectl, which
 * sends both. A field that one of them omits does not count, since its default may equal the other's value.
 */
export function listRefusedRedefinitions(snapshot: Snapshot): readonly FieldPath[] {
  const { duplicates, live, policy, applier, object, kind } = snapshot;
  if (duplicates?.before === undefined || live.state !== "absent" || policy !== undefined || !applier.decided)
    return [];
  const createdObject = {
    object: normalizeAsServerStores(convertMaskedStringData(duplicates.before), null, kind.type),
    managedFields: [],
    problems: [],
  };
  return findImmutableFieldChanges({
    ...snapshot,
    live: { state: "live", source: live.source, live: createdObject, readAt: snapshot.now },
  })
    .filter(
      ({ path, live: earlierValue, sent }) =>
        hasConflictingText(earlierValue, sent) && !hasPlaceholderAtOrBelow(object, path, kind.type),
    )
    .map(({ path }) => path);
}

/**
 * Whether two values have different strings in the same place. A placeholder does not count, since it may turn out
 * equal.
 */
function hasConflictingText(a: Value | undefined, b: Value | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  if (isMap(a) && isMap(b)) return [...a].some(([key, value]) => hasConflictingText(value, b.get(key)));
  return (
    typeof a === "string" &&
    typeof b === "string" &&
    a !== b &&
    !nameContainsPlaceholder(a) &&
    !nameContainsPlaceholder(b)
  );
}

/**
 * Lists the fields that the earlier manifest of the same object sets and this manifest lacks. Empty if the schema is
 * deduced.
 */
function listFieldsOnlyInEarlierCopy({ duplicates, object, kind }: Snapshot): readonly { readonly path: FieldPath }[] {
  const earlierManifest = duplicates?.before;
  if (earlierManifest === undefined || kind.schemaSource === "deduced") return [];
  const currentFields = computeAppliedLeafFields([object.value], kind);
  return [...iteratePaths(recursiveDifference(computeAppliedLeafFields([earlierManifest], kind), currentFields))]
    .filter((path) => !isDeployerMetadata(path) && !hasAtOrBelow(currentFields, path))
    .map((path) => ({ path }));
}
