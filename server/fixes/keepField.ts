import { equalPaths, type FieldPath, field } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import { findDroppedExceptRekeyed } from "../../shared/ownership/droppedFields.ts";
import { groupByAncestor } from "../../shared/ownership/groupByAncestor.ts";
import { findLeftovers } from "../../shared/ownership/leftovers.ts";
import { findMissingIgnoredFields } from "../../shared/ownership/missingIgnoredFields.ts";
import { formatCount, shortenValue } from "../../shared/ownership/words.ts";
import type { Fix, FixTarget } from "./fix.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/** Adds missing live fields to the file, so that they are kept and owned. Never offered for Secrets. */
export const keepField: Fix = {
  id: "keep-field",
  codes: ["ignored-field", "removes-field", "keeps-field", "left-behind"],
  offer(target) {
    const { snapshot, path, preferredOnly } = target;
    const missingFields = preferredOnly || snapshot.object.kind === "Secret" ? [] : listMissingFields(target);
    const writes = missingFields.map(({ path: missingPath, live }) => ({ path: missingPath, value: live }));
    const edits = writes.length === 0 ? undefined : writeValues(snapshot.object, writes, snapshot.kind.type);
    if (edits === undefined) return [];
    return { title: composeAdditionTitle(missingFields, path), link: "Add to file", edits };
  },
};

/** Builds a title such as "Add replicas: 5 to the file". */
export function composeAdditionTitle(fields: readonly MissingField[], path: FieldPath): string {
  const [{ path: missingPath, live } = { path, live: null }] = fields;
  if (fields.length > 1) return `Add ${formatCount(fields.length, "field")} to the file`;
  const valueSuffix = isList(live) || isMap(live) ? "" : `: ${shortenValue(live, 20)}`;
  return fitFieldIntoTitle(missingPath, (name) => `Add ${name}${valueSuffix} to the file`);
}

interface MissingField {
  readonly path: FieldPath;
  readonly live: Value;
}

/** All missing fields that the finding covers. */
function listMissingFields({ snapshot, code, path }: FixTarget): readonly MissingField[] {
  if (code === "ignored-field")
    return findMissingIgnoredFields(snapshot).filter(
      (missingField) => missingField.atomicAncestor === undefined && equalPaths(missingField.path, path),
    );
  const leftovers = findLeftovers(snapshot);
  const leftover = leftovers.find((missingField) => equalPaths(missingField.path, path));
  const { removed, kept, copied } = findDroppedExceptRekeyed(snapshot);
  // The server copies serviceAccountName back from its deprecated alias, serviceAccount, so only an explicit different value changes it.
  if (code === "keeps-field" && copied.some((missingField) => equalPaths(missingField.path, path)))
    return [{ path: [...path.slice(0, -1), field("serviceAccountName")], live: "default" }];
  const candidates: readonly MissingField[] =
    code === "left-behind"
      ? leftovers.filter(({ isFromClientSide }) => isFromClientSide === leftover?.isFromClientSide)
      : code === "removes-field"
        ? removed
        : kept;
  return groupByAncestor(snapshot, candidates).find((group) => group.some((missingField) => equalPaths(missingField.path, path))) ?? [];
}
