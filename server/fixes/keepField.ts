import { equalPaths, type FieldPath, field } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { buildValueWriteEdits } from "../../shared/manifest/writeValues.ts";
import { findDroppedExceptRekeyed } from "../../shared/ownership/droppedFields.ts";
import { groupByExistingAncestor } from "../../shared/ownership/groupByAncestor.ts";
import { findFieldsLeftByEarlierApplies } from "../../shared/ownership/leftovers.ts";
import { findMissingIgnoredFields } from "../../shared/ownership/missingIgnoredFields.ts";
import { formatCount, formatShortValue } from "../../shared/ownership/words.ts";
import type { FindingToFix, Fix } from "./fix.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/** Adds missing live fields to the file, so that they are kept and owned. Never offered for Secrets. */
export const addLiveFieldsToFile: Fix = {
  id: "keep-field",
  findingCodes: ["ignored-field", "removes-field", "keeps-field", "left-behind"],
  propose(target) {
    const { snapshot, path, wantsPreferredOnly } = target;
    const missingFields = wantsPreferredOnly || snapshot.object.kind === "Secret" ? [] : listMissingFields(target);
    const writes = missingFields.map(({ path: missingPath, live }) => ({ path: missingPath, value: live }));
    const edits = writes.length === 0 ? undefined : buildValueWriteEdits(snapshot.object, writes, snapshot.kind.type);
    if (edits === undefined) return [];
    return { title: composeAddFieldsTitle(missingFields, path), link: "Add to file", edits };
  },
};

/** Builds a title such as "Add replicas: 5 to the file". */
export function composeAddFieldsTitle(fields: readonly FieldMissingFromFile[], path: FieldPath): string {
  const [{ path: missingPath, live } = { path, live: null }] = fields;
  if (fields.length > 1) return `Add ${formatCount(fields.length, "field")} to the file`;
  const valueSuffix = isList(live) || isMap(live) ? "" : `: ${formatShortValue(live, 20)}`;
  return fitFieldIntoTitle(missingPath, (name) => `Add ${name}${valueSuffix} to the file`);
}

interface FieldMissingFromFile {
  readonly path: FieldPath;
  readonly live: Value;
}

/** All missing fields that the finding covers. */
function listMissingFields({ snapshot, code, path }: FindingToFix): readonly FieldMissingFromFile[] {
  if (code === "ignored-field")
    return findMissingIgnoredFields(snapshot).filter(
      (missingField) => missingField.atomicAncestor === undefined && equalPaths(missingField.path, path),
    );
  const leftovers = findFieldsLeftByEarlierApplies(snapshot);
  const leftover = leftovers.find((missingField) => equalPaths(missingField.path, path));
  const { removed, keptByOtherOwners, defaultedFromSibling } = findDroppedExceptRekeyed(snapshot);
  // The server copies serviceAccountName back from its deprecated alias, serviceAccount, so only an explicit different value changes it.
  if (code === "keeps-field" && defaultedFromSibling.some((missingField) => equalPaths(missingField.path, path)))
    return [{ path: [...path.slice(0, -1), field("serviceAccountName")], live: "default" }];
  const candidates: readonly FieldMissingFromFile[] =
    code === "left-behind"
      ? leftovers.filter(({ isFromClientSide }) => isFromClientSide === leftover?.isFromClientSide)
      : code === "removes-field"
        ? removed
        : keptByOtherOwners;
  return (
    groupByExistingAncestor(snapshot, candidates).find((group) => group.some((missingField) => equalPaths(missingField.path, path))) ?? []
  );
}
