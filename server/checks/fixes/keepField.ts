import { equalPaths, type FieldPath, field } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { findDroppedExceptRekeyed } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findMissingIgnoredFields } from "../../../shared/ownership/prediction/fields/missingIgnoredFields.ts";
import { findAncestorGroup } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { fitFieldIntoTitle } from "../resolutions/titles.ts";
import { listRemovedFieldsAt } from "../rules/removals/removesField.ts";
import type { FindingToFix, FixProvider } from "./fix.ts";
import { useLiveValueName } from "./useLiveValue.ts";

/** Adds missing live fields to the file, so that they are kept and owned. Never offered for a dispute. */
export const addLiveFieldsToFile: FixProvider = {
  id: "keep-field",
  findingCodes: ["ignored-field", "removes-field", "keeps-field"],
  propose(target) {
    const { path, isDisputed, wantsPreferredOnly } = target;
    if (wantsPreferredOnly || isDisputed) return [];
    const missingFields = listMissingFields(target);
    const writes = missingFields.map(({ path: missingPath, live }) => ({ path: missingPath, value: live }));
    if (writes.length === 0) return [];
    // `serviceAccountName: "default"` is the only write that does not copy a live value. See `listMissingFields`.
    if (missingFields.some(({ isReplacement }) => isReplacement))
      return { title: defaultAccountTitle, link: defaultAccountTitle, writes };
    return {
      title: composeAddFieldsTitle(missingFields, path),
      bareTitle: missingFields.length > 1 ? `${useLiveValueName}s` : useLiveValueName,
      link: useLiveValueName,
      writes,
    };
  },
};

const defaultAccountTitle = 'Add serviceAccountName: "default" to the file';

/** Builds a title such as "Use the live value (adds replicas: 5)". */
function composeAddFieldsTitle(fields: readonly FieldMissingFromFile[], path: FieldPath): string {
  const missingPath = fields[0]?.path ?? path;
  const live = fields[0]?.live ?? null;
  if (fields.length > 1) return `${useLiveValueName}s (adds ${formatCount(fields.length, "field")})`;
  const valueSuffix = isList(live) || isMap(live) ? "" : `: ${formatShortValue(live, 14)}`;
  return fitFieldIntoTitle(missingPath, (name) => `${useLiveValueName} (adds ${name}${valueSuffix})`);
}

interface FieldMissingFromFile {
  readonly path: FieldPath;
  readonly live: Value;
  readonly isReplacement?: true;
}

/** All missing fields that the finding covers. */
function listMissingFields({ snapshot, code, path }: FindingToFix): readonly FieldMissingFromFile[] {
  if (code === "ignored-field")
    return findMissingIgnoredFields(snapshot).filter(
      (missingField) => missingField.atomicAncestor === undefined && equalPaths(missingField.path, path),
    );
  if (code === "removes-field") return listRemovedFieldsAt(snapshot, path);
  const { keptByOtherOwners, defaultedFromSibling } = findDroppedExceptRekeyed(snapshot);
  // The server copies serviceAccountName back from its deprecated alias, serviceAccount, so only an explicit different
  // value changes it.
  if (defaultedFromSibling.some((missingField) => equalPaths(missingField.path, path)))
    return [{ path: [...path.slice(0, -1), field("serviceAccountName")], live: "default", isReplacement: true }];
  return findAncestorGroup(snapshot, keptByOtherOwners, path);
}
