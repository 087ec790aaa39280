import { equalPaths, type FieldPath, field } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import { droppedForGood } from "../../shared/ownership/droppedFields.ts";
import { byAncestor } from "../../shared/ownership/groupByAncestor.ts";
import { leftoversOf } from "../../shared/ownership/leftovers.ts";
import { unkeptFields } from "../../shared/ownership/unkeptFields.ts";
import { counted, shortValue } from "../../shared/ownership/words.ts";
import type { Fix, FixTarget } from "./fix.ts";
import { withField } from "./titles.ts";

/** Adds missing live fields to the file, so that they are kept and owned. Never offered for Secrets. */
export const keepField: Fix = {
  id: "keep-field",
  codes: ["ignored-field", "removes-field", "keeps-field", "left-behind"],
  offer(target) {
    const { snapshot, path, preferredOnly } = target;
    const fields = preferredOnly || snapshot.object.kind === "Secret" ? [] : missing(target);
    const writings = fields.map(({ path: at, live }) => ({ path: at, value: live }));
    const edits = writings.length === 0 ? undefined : writeValues(snapshot.object, writings, snapshot.kind.type);
    if (edits === undefined) return [];
    return { title: additionTitle(fields, path), link: "Add to file", edits };
  },
};

/** "Add replicas: 5 to the file" */
export function additionTitle(fields: readonly Missing[], path: FieldPath): string {
  const [{ path: at, live } = { path, live: null }] = fields;
  if (fields.length > 1) return `Add ${counted(fields.length, "field")} to the file`;
  const value = isList(live) || isMap(live) ? "" : `: ${shortValue(live, 20)}`;
  return withField(at, (name) => `Add ${name}${value} to the file`);
}

interface Missing {
  readonly path: FieldPath;
  readonly live: Value;
}

/** All missing fields that the finding covers. */
function missing({ snapshot, code, path }: FixTarget): readonly Missing[] {
  if (code === "ignored-field") return unkeptFields(snapshot).filter((one) => one.whole === undefined && equalPaths(one.path, path));
  const leftovers = leftoversOf(snapshot);
  const own = leftovers.find((one) => equalPaths(one.path, path));
  const { removed, kept, copied } = droppedForGood(snapshot);
  // The server copies the value back from the field's older name, serviceAccount: only another value changes it.
  if (code === "keeps-field" && copied.some((one) => equalPaths(one.path, path)))
    return [{ path: [...path.slice(0, -1), field("serviceAccountName")], live: "default" }];
  const all: readonly Missing[] =
    code === "left-behind"
      ? leftovers.filter(({ clientSide }) => clientSide === own?.clientSide)
      : code === "removes-field"
        ? removed
        : kept;
  return byAncestor(snapshot, all).find((group) => group.some((one) => equalPaths(one.path, path))) ?? [];
}
