/** Hides in kustomize's errors the inputs of a kustomization that may end up in a Secret. */

import { isList, listAt, listScalarTexts, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../manifest/kubectlValues.ts";
import { hasSecretKind } from "./maskSecret.ts";
import { maskSecretsInError } from "./toolErrors.ts";

const patchFieldNames = ["patches", "patchesStrategicMerge", "patchesJson6902"];

interface Parsed {
  readonly value: Value;
}

/** What one kustomization reads. */
interface LayerInputs {
  readonly fields: ReadonlyMap<string, Parsed>;
  /** The documents of its manifest files. */
  readonly resources: readonly Parsed[];
  /** Patches, generator sources and other inputs, keyed by the path as written. */
  readonly inputs: ReadonlyMap<string, { readonly text: string; readonly documents: readonly Parsed[] }>;
}

export function maskKustomizeError(message: string, layers: readonly LayerInputs[]): string {
  return maskSecretsInError(message, listSecretTexts(layers), listNonSecretObjectNames(layers));
}

function listSecretTexts(layers: readonly LayerInputs[]): readonly string[] {
  return layers.flatMap(({ fields, resources, inputs }) => {
    const secrets = resources.map(({ value }) => value).filter(hasSecretKind);
    const inlinePatches = patchFieldNames
      .flatMap((fieldName) => listScalarTexts(fields.get(fieldName)?.value))
      .flatMap((text) => readDocumentsAsKubectl(text).documents);
    const patches = [...inlinePatches, ...listInputDocuments(inputs).map(({ value }) => value)];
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
function listNonSecretObjectNames(layers: readonly LayerInputs[]): readonly string[] {
  const objects = layers.flatMap(({ resources, inputs }) => [...resources, ...listInputDocuments(inputs)]);
  const namePaths = [["kind"], ["metadata", "name"], ["metadata", "namespace"]];
  return objects.flatMap(({ value }) => namePaths.flatMap((keys) => stringAt(value, ...keys) ?? []));
}

function listInputDocuments(inputs: LayerInputs["inputs"]): readonly Parsed[] {
  return [...inputs.values()].flatMap(({ documents }) => documents);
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
