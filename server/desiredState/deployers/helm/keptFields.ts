/**
 * Keeps stored credentials from a post-renderer's patches, which are the workspace's and could copy one to a field that
 * reports show. The patches get a marker for each kept field, and only a marker that stays in its place gets its value.
 */

import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { storedCredentialInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import { unknownValuePlaceholder } from "../../render/helm/values.ts";
import type { RenderedObject } from "../../render/model.ts";

type Patch = (objects: readonly RenderedObject[]) => Promise<readonly RenderedObject[]>;

export async function patchWithoutKeptFields(objects: readonly RenderedObject[], patch: Patch): ReturnType<Patch> {
  const fieldsByMarker = new Map<Value, { readonly place: string; readonly value: Value }>();
  const markedObjects = objects.map((object) => {
    const value = (object.keptFields ?? []).reduce((marked: Value, keys) => {
      // A Secret's data must be valid base64.
      const marker = btoa(`kept field ${fieldsByMarker.size}`);
      fieldsByMarker.set(marker, {
        place: describePlace(object.value, keys),
        value: valueAtKeyPath(marked, keys) ?? null,
      });
      return withValueAtKeyPath(marked, keys, marker);
    }, object.value);
    return value === object.value ? object : { ...object, value };
  });
  const patchedObjects = await patch(markedObjects);
  if (fieldsByMarker.size === 0) return patchedObjects;

  function listMarkers(value: Value, keys: KeyPath): readonly KeyPath[] {
    if (isCollection(value)) return [...value.entries()].flatMap(([key, child]) => listMarkers(child, [...keys, key]));
    return fieldsByMarker.has(value) ? [keys] : [];
  }

  return patchedObjects.map((object) => {
    let { value } = object;
    const keptFields: KeyPath[] = [];
    const fields: string[] = [];
    for (const keys of listMarkers(object.value, [])) {
      const field = fieldsByMarker.get(valueAtKeyPath(value, keys) ?? null);
      const isInPlace = field?.place === describePlace(object.value, keys);
      value = withValueAtKeyPath(value, keys, isInPlace ? field.value : unknownValuePlaceholder);
      if (isInPlace) keptFields.push(keys);
      else fields.push(toJsonPointer(keys));
    }
    const input = { name: storedCredentialInputName, fields, incomplete: [] };
    const unknownInputs = [...(object.unknownInputs ?? []), input];
    return { ...object, value, keptFields, ...(fields.length > 0 && { unknownInputs }) };
  });
}

/** Names a list's item by its name, since a patch may insert another before it. */
function describePlace(object: Value, keys: KeyPath): string {
  const steps = keys.map((key, index) =>
    typeof key === "number" ? (stringAt(valueAtKeyPath(object, keys.slice(0, index + 1)), "name") ?? key) : key,
  );
  return JSON.stringify([stringAt(object, "apiVersion"), formatKindAndName(object), ...steps]);
}
