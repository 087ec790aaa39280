/** Reads the objects of a dump. Tools save them in more forms than kubectl reads, beside files of other content. */

import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { listDocumentObjects, readDocumentValues } from "./kubectlValues.ts";

export interface SavedDocuments {
  /** The objects that are readable, also after an error. */
  readonly objects: readonly Value[];
  /** The documents that tell a chart about the server: `kind: Capabilities`, or the output of `kubectl version`. */
  readonly capabilities: readonly Value[];
  /** The number of other documents and items, which lack an apiVersion, a kind or a name. */
  readonly otherCount: number;
  readonly syntaxError: string | undefined;
}

/** Reads YAML documents or a stream of JSON values, each of which is an object, a List or a bare array of those. */
export function readSavedDocuments(text: string): SavedDocuments {
  const errors: string[] = [];
  const values = [...readDocumentValues(text, (message) => errors.push(message))];
  const candidates = values.flatMap((value) => (isList(value) ? value : [value])).flatMap(listItems);
  const objects = candidates.filter(isNamedObject);
  const capabilities = candidates.filter((value) => describesServer(value) && !isNamedObject(value));
  return {
    objects,
    capabilities,
    otherCount: candidates.length - objects.length - capabilities.length,
    syntaxError: errors[0],
  };
}

/** A List whose items cannot all be read also counts as a document of other content. */
function listItems(value: Value): readonly Value[] {
  if (value === null) return [];
  const { objects, error } = listDocumentObjects(value);
  return error === undefined || objects.includes(value) ? objects : [...objects, null];
}

function isNamedObject(value: Value): boolean {
  return [["apiVersion"], ["kind"], ["metadata", "name"]].every((keys) => stringAt(value, ...keys));
}

function describesServer(value: Value): boolean {
  return stringAt(value, "kind") === "Capabilities" || valueAt(value, "serverVersion") !== undefined;
}

/** Whether an object has metadata that only a server sets, which tells it from a manifest. */
export function hasServerMetadata(object: Value): boolean {
  return ["uid", "resourceVersion", "creationTimestamp", "managedFields"].some((name) =>
    Boolean(valueAt(object, "metadata", name)),
  );
}

export function hasManagedFields(object: Value): boolean {
  return isList(valueAt(object, "metadata", "managedFields"));
}

/** Whether an object has a status and managedFields, as in the output of `kubectl get --show-managed-fields`. */
export function isLiveDump(object: Value): boolean {
  return isMap(valueAt(object, "status")) && hasManagedFields(object);
}
