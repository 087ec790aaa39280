/** The texts among a kustomization's inputs that may end up in a Secret. */
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { isLayer, type Layer } from "./layerModel.ts";

const patchLists = ["patches", "patchesStrategicMerge", "patchesJson6902"];

export function listSecretTexts(layers: readonly Layer[]): readonly string[] {
  return layers.flatMap(({ fields, resources, inputs }) => {
    const files = resources.flatMap((resource) => (isLayer(resource) ? [] : [resource]));
    const secrets = files.flatMap(({ documents }) => documents.map(({ value }) => value).filter(isSecret));
    const inline = patchLists
      .flatMap((list) => listTexts(fields.get(list)?.value))
      .flatMap((text) => readDocumentsAsKubectl(text).documents);
    const patches = [...inline, ...[...inputs.values()].flatMap(({ documents }) => documents.map(({ value }) => value))];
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
  const files = layers.flatMap(({ resources, inputs }) => [...resources.flatMap((one) => (isLayer(one) ? [] : [one])), ...inputs.values()]);
  const objects = files.flatMap(({ documents }) => documents.map(({ value }) => value));
  return objects.flatMap((object) =>
    [stringAt(object, "kind"), stringAt(object, "metadata", "name"), stringAt(object, "metadata", "namespace")].flatMap(
      (name) => name ?? [],
    ),
  );
}

/** The data of an object or a merge patch, or the values of a JSON patch. A patch need not say which kind it is for. */
function listDataTexts(document: Value): readonly string[] {
  if (isList(document)) return document.flatMap((operation) => listTexts(valueAt(operation, "value")));
  return ["data", "stringData"].flatMap((key) => listTexts(valueAt(document, key)));
}

function isSecret(object: Value): boolean {
  return stringAt(object, "kind") === "Secret";
}

/** The part of `key=value` after the key. Without a key it is all value. */
function dropKey(entry: string): string {
  return entry.slice(entry.indexOf("=") + 1);
}

function listTexts(value: Value | undefined): readonly string[] {
  if (isMap(value) || isList(value)) return [...value.values()].flatMap(listTexts);
  return value === undefined || value === null ? [] : [String(value)];
}
