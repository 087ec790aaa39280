/** Reads the objects of a dump. Tools save them in more forms than kubectl reads, beside files of other content. */

import { isList, stringAt, type Value } from "../fieldpath/value.ts";
import { YamlError } from "../yaml/node.ts";
import { evaluateTrees } from "./documents.ts";
import { listDocumentObjects, parseYamlOrJsonStream } from "./kubectlValues.ts";

export interface SavedDocuments {
  /** The objects that are readable, also after an error. */
  readonly objects: readonly Value[];
  /** The number of documents and items that are no object with an apiVersion, a kind and a name. */
  readonly otherCount: number;
  readonly syntaxError: string | undefined;
}

/** Reads YAML documents or a stream of JSON values, each of which is an object, a List or a bare array of those. */
export function readSavedDocuments(text: string): SavedDocuments {
  const values: Value[] = [];
  let syntaxError: string | undefined;
  for (const { roots, error } of parseYamlOrJsonStream(text)) {
    for (const root of roots) {
      const trees = evaluateTrees({ roots: [root], error: undefined });
      if (trees instanceof YamlError) syntaxError ??= trees.message;
      else values.push(trees[0]?.value ?? null);
    }
    syntaxError ??= error?.message;
  }
  const candidates = values.flatMap((value) => (isList(value) ? value : [value])).flatMap(listItems);
  const objects = candidates.filter(isNamedObject);
  return { objects, otherCount: candidates.length - objects.length, syntaxError };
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
