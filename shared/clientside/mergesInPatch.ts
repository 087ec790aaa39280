import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { SchemaType } from "../schema/model.ts";
import { resolveSchemaType } from "../schema/resolve.ts";
import { typeAtPath } from "../typed/atPath.ts";

/** Whether a strategic merge patch merges the items of the list at this path, rather than replacing the list. */
export function isListMergedByPatch(type: SchemaType, path: FieldPath): boolean {
  const [parentType, lastElement] = [typeAtPath(type, path.slice(0, -1)), path.at(-1)];
  const listField =
    parentType && lastElement?.kind === "field" ? resolveSchemaType(parentType)?.map?.fields.get(lastElement.name) : undefined;
  return listField?.patch?.strategy?.includes("merge") === true;
}
