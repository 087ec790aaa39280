/** The texts among a kustomization's inputs that may end up in a Secret. */

import { isList, listAt, listScalars, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { hasSecretKind } from "../../../shared/ownership/secrets.ts";
import { isLayer, type Layer } from "./layerModel.ts";

const patchLists = ["patches", "patchesStrategicMerge", "patchesJson6902"];

export function listSecretTexts(layers: readonly Layer[]): readonly string[] {
  return layers.flatMap(({ fields, resources, inputs }) => {
    const secrets = listDocuments(resources).filter(hasSecretKind);
    const inline = patchLists
      .flatMap((list) => listTexts(fields.get(list)?.value))
      .flatMap((text) => readDocumentsAsKubectl(text).documents);
    const patches = [...inline, ...listDocuments([...inputs.values()])];
    const generators = listAt(fields.get("secretGenerator")?.value ?? null);
    const namedFiles = generators.flatMap((generator) => ["files", "envs", "env"].flatMap((key) => listTexts(valueAt(generator, key))));
    return [
      ...[...secrets, ...patches].flatMap(listDataTexts),
      ...generators.flatMap((generator) => listTexts(valueAt(generator, "literals")).map(dropKey)),
      ...namedFiles.flatMap((name) => inputs.get(dropKey(name))?.text ?? []),
    ];
  });
}

/** The names by which kustomize's errors refer to objects. */
export function listPublicNames(layers: readonly Layer[]): readonly string[] {
  const objects = layers.flatMap(({ resources, inputs }) => listDocuments([...resources, ...inputs.values()]));
  return objects.flatMap((object) =>
    [stringAt(object, "kind"), stringAt(object, "metadata", "name"), stringAt(object, "metadata", "namespace")].flatMap(
      (name) => name ?? [],
    ),
  );
}

/** The documents of the files among these entries. */
function listDocuments(entries: Layer["resources"]): readonly Value[] {
  return entries.flatMap((entry) => (isLayer(entry) ? [] : entry.documents.map(({ value }) => value)));
}

/** The data of an object or a merge patch, or the values of a JSON patch. A patch need not say which kind it is for. */
function listDataTexts(document: Value): readonly string[] {
  if (isList(document)) return document.flatMap((operation) => listTexts(valueAt(operation, "value")));
  return ["data", "stringData"].flatMap((key) => listTexts(valueAt(document, key)));
}

/** The part of `key=value` after the key. Without a key it is all value. */
function dropKey(entry: string): string {
  return entry.slice(entry.indexOf("=") + 1);
}

function listTexts(value: Value | undefined): readonly string[] {
  return listScalars(value).map(String);
}
