/** The texts among a kustomization's inputs that may end up in a Secret. */

import { isList, listAt, listScalarTexts, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { hasSecretKind } from "../../../shared/masking/maskSecret.ts";
import { type KustomizeLayer, listDocuments } from "../render/kustomize/layerModel.ts";

const patchFieldNames = ["patches", "patchesStrategicMerge", "patchesJson6902"];

export function listSecretTexts(layers: readonly KustomizeLayer[]): readonly string[] {
  return layers.flatMap(({ fields, resources, inputs }) => {
    const secrets = listDocuments(resources).flatMap(({ value }) => (hasSecretKind(value) ? [value] : []));
    const inlinePatches = patchFieldNames
      .flatMap((fieldName) => listScalarTexts(fields.get(fieldName)?.value))
      .flatMap((text) => readDocumentsAsKubectl(text).documents);
    const patches = [...inlinePatches, ...listDocuments(inputs.values()).map(({ value }) => value)];
    const generators = listAt(fields.get("secretGenerator")?.value ?? null);
    const generatorFiles = generators.flatMap((generator) =>
      ["files", "envs", "env"].flatMap((key) => listScalarTexts(valueAt(generator, key))),
    );
    return [
      ...[...secrets, ...patches].flatMap(listPossibleSecretData),
      ...generators.flatMap((generator) => listScalarTexts(valueAt(generator, "literals")).map(stripKeyPrefix)),
      ...generatorFiles.flatMap((name) => inputs.get(stripKeyPrefix(name))?.text ?? []),
    ];
  });
}

/** The names by which kustomize's errors refer to objects. */
export function listNonSecretObjectNames(layers: readonly KustomizeLayer[]): readonly string[] {
  const objects = layers.flatMap(({ resources, inputs }) => listDocuments([...resources, ...inputs.values()]));
  const namePaths = [["kind"], ["metadata", "name"], ["metadata", "namespace"]];
  return objects.flatMap(({ value }) => namePaths.flatMap((keys) => stringAt(value, ...keys) ?? []));
}

/**
 * Lists the `data` and `stringData` values of an object or merge patch, or the values of a JSON patch. The kind is
 * ignored, since a patch need not state it.
 */
function listPossibleSecretData(document: Value): readonly string[] {
  if (isList(document)) return document.flatMap((operation) => listScalarTexts(valueAt(operation, "value")));
  return ["data", "stringData"].flatMap((key) => listScalarTexts(valueAt(document, key)));
}

/** Returns the value of a `key=value` entry, or the whole entry if it has no key. */
function stripKeyPrefix(entry: string): string {
  return entry.slice(entry.indexOf("=") + 1);
}
