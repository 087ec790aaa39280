import { field } from "../../../shared/fieldpath/pathElement.ts";
import { findAliasUsesAt, findFieldLocations } from "../../../shared/manifest/locate.ts";
import { suggestFieldName } from "../../../shared/ownership/prediction/schemaProblems.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { validate } from "../../../shared/typed/validate.ts";
import type { FindingToFix, FixProvider } from "./fix.ts";

/**
 * Renames an unknown field to a similar name from the schema, keeping the key's quotes. Preferred only if the value
 * fits that field and the schema came from the cluster, since a newer cluster may know the original name. The new name
 * is a guess, so the fix is never applied automatically.
 */
export const renameField: FixProvider = {
  id: "rename-field",
  findingCodes: ["unknown-field"],
  propose(target) {
    const { snapshot, path, ordinal } = target;
    const { object, kind } = snapshot;
    const suggestion = suggestFieldName(snapshot, path);
    const keyRange = findFieldLocations(object, path, kind.type).find((location) => location.ordinal === ordinal)?.key;
    if (suggestion === undefined || keyRange === undefined) return [];
    const [quote = ""] = /^["']?/.exec(object.source.text.slice(keyRange.start, keyRange.end)) ?? [];
    const edits = [{ range: keyRange, newText: `${quote}${suggestion}${quote}` }];
    const isUsedElsewhere = findAliasUsesAt(object, keyRange.start, path, kind.type).length > 0;
    const preferred = kind.schemaSource === "server" && !isUsedElsewhere && isValueValidForField(target, suggestion);
    return {
      title: `Rename it to ${suggestion} in the file`,
      link: `Rename to ${suggestion}`,
      preferred,
      isSkippedOnSave: true,
      edits,
    };
  },
};

function isValueValidForField({ snapshot: { object, kind }, path }: FindingToFix, suggestion: string): boolean {
  const type = typeAtPath(kind.type, [...path.slice(0, -1), field(suggestion)]);
  const value = valueAtPath(object.value, path, kind.type);
  return type !== undefined && value !== undefined && validate(value, type, { allowDuplicates: false }).length === 0;
}
