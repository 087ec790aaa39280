/**
 * Judges kustomize's refusal of a sanitized copy. Invariant: the real build fails too, whatever the error says, unless
 * `findKustomizeDoubt` names another possible cause. Known errors only get a better message and place.
 */
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import {
  getFields,
  type LocatedValue,
  listFieldsAt,
  listItems,
  locateKey,
  parseInlineDocuments,
} from "../locatedValues.ts";
import type { FileRange, RenderProblem } from "../model.ts";
import { listDuplicateKeys } from "./duplicateKeys.ts";
import { rewrittenFileDoubt } from "./kustomizationFields.ts";
import {
  type DeployerBuildOptions,
  isLayer,
  type KustomizeLayer,
  listDocuments,
  listEntries,
  listTreePaths,
  type ReferencedFile,
} from "./layerModel.ts";

/** Names what the real build gets in another form than ours, if that may be the cause. `problem` is not masked. */
export function findKustomizeDoubt(
  { problem, hasCrashed }: { readonly problem: string; readonly hasCrashed?: boolean },
  layers: readonly KustomizeLayer[],
  overrides: DeployerBuildOptions | undefined,
): string | undefined {
  if (hasCrashed && overrides !== undefined) return "a bug in this version of kustomize";
  if (overrides?.rewritesKustomization && problem.includes(" says: invalid Kustomization")) return rewrittenFileDoubt;
  const paths = listTreePaths(layers);
  const hasEncryptedIdentity = ({ value }: LocatedValue): boolean =>
    [["apiVersion"], ["kind"], ["metadata", "name"]].some((keys) =>
      /^(?:$|ENC\[)/.test(stringAt(value, ...keys) ?? ""),
    );
  const mayBeCause = ({ file, text, documents }: ReferencedFile): boolean =>
    text.includes("ENC[AES256_GCM") &&
    (problem.includes("ENC[") ||
      documents.some(hasEncryptedIdentity) ||
      new RegExp(`[a-z]${paths.indexOf(file)}\\.yaml`).test(problem));
  const parts = layers.flatMap(({ resources, inputs }) => [...resources, ...inputs.values()]);
  return parts.some((part) => !isLayer(part) && mayBeCause(part)) ? "a file that is encrypted with SOPS" : undefined;
}

/**
 * Returns the detail, next step and location to add to the render problem, as far as the error tells them. `problem` is
 * kustomize's error text with Secret values masked. Its file names are still those of the sanitized copy.
 */
export function explainKustomizeError(
  problem: string,
  layers: readonly KustomizeLayer[],
): Partial<RenderProblem> | undefined {
  const documents = layers.flatMap(({ resources }) => listDocuments(resources));
  const patches = layers.flatMap(listPatches);
  const explain = (detail: string, nextStep: string, cause: LocatedValue | undefined, pointer?: string) => ({
    failure: { detail, ...(pointer !== undefined && { pointer }) },
    nextStep,
    ...(cause && locateKey(cause)),
  });
  const [, kind = "", name = ""] =
    /(?:id:|Id|patch) (\w{1,99})\.[^\s/]{1,300}\/(\S{1,300})\.[^\s.]+/.exec(problem) ?? [];
  const findName = (candidates: readonly LocatedValue[]): LocatedValue | undefined => {
    const object = candidates.findLast(
      ({ value }) => stringAt(value, "kind") === kind && stringAt(value, "metadata", "name") === name,
    );
    return object && listFieldsAt(object, "metadata").get("name");
  };
  const findEntryName = (entryName: string, ...fieldNames: readonly string[]): LocatedValue | undefined =>
    layers
      .flatMap(({ fields }) => listEntries(fields, ...fieldNames))
      .map((entry) => getFields(entry).get("name"))
      .find((nameField) => nameField?.value === entryName);

  if (/mapping key .{1,300} already defined/.test(problem)) {
    const patchDocuments = patches.flatMap((patch) =>
      typeof patch.value === "string" ? parseInlineDocuments(patch) : patch,
    );
    const duplicates = [...documents, ...patchDocuments].flatMap(listDuplicateKeys);
    const named = duplicates.filter((duplicate) => problem.includes(`"${duplicate.name}"`));
    const cause = named.find(({ isRefused }) => isRefused) ?? named[0] ?? duplicates.find(({ isRefused }) => isRefused);
    return cause && { ...cause.problem, failure: { detail: cause.problem.message } };
  }
  if (problem.includes("already registered id") && name !== "")
    return explain(`${kind} ${name} is included twice`, "Remove or rename one of them", findName(documents));
  if (/missing (?:Resource metadata|metadata\.name|kind)/.test(problem)) {
    const stray = documents.find(
      ({ value }) =>
        !stringAt(value, "kind") || !(stringAt(value, "metadata", "name") || stringAt(value, "kind")?.endsWith("List")),
    );
    if (stray === undefined) return undefined;
    const detail = stringAt(stray.value, "kind")
      ? "this object has no metadata.name"
      : "this document is not a Kubernetes object";
    return explain(
      detail,
      "Complete it, or keep the file out of the build",
      [...getFields(stray).values()][0] ?? stray,
    );
  }
  if (
    problem.includes("failed to find unique target for patch") &&
    problem.includes("no matches for Id") &&
    name !== ""
  ) {
    const cause = findName(patches) ?? patches.find(({ value }) => typeof value === "string" && value.includes(name));
    return explain(
      `a patch is for ${kind} ${name}, which the build does not have`,
      "Correct its name and namespace, or remove the patch",
      cause,
    );
  }
  const [, operation = "", pointer] =
    /(doc is missing path:|error in (?:remove|test) for path:|testing value) ["']?(\/[^\s"':]*)/.exec(problem) ?? [];
  if (pointer !== undefined) {
    const pathFields = patches.flatMap((patch) =>
      typeof patch.value === "string" ? patch : listItems(patch).flatMap((item) => getFields(item).get("path") ?? []),
    );
    const cause = pathFields.find(({ value }) => String(value).includes(pointer));
    return explain(
      operation.includes("test")
        ? `a patch tests ${pointer}, where its target has something else`
        : `a patch changes ${pointer}, which its target does not have`,
      "Correct the path, or remove the operation",
      cause,
      pointer,
    );
  }
  const [, generated, complaint] =
    /Name:"([^"]{1,300})".{0,400}(cannot merge or replace|behavior must be merge or replace)/.exec(problem) ?? [];
  if (generated !== undefined) {
    const cause = findEntryName(generated, "configMapGenerator", "secretGenerator");
    return complaint === "cannot merge or replace"
      ? explain(
          `no base has ${generated} to merge or replace`,
          "Correct the name and namespace, or remove behavior",
          cause,
        )
      : explain(`${generated} is generated, and exists already`, "Set behavior to merge or replace", cause);
  }
  const [, scaled] = /resource with name (\S{1,300}) does not match a config/.exec(problem) ?? [];
  if (scaled === undefined) return undefined;
  return explain(
    `replicas names ${scaled}, which the build does not have`,
    "Correct the name",
    findEntryName(scaled, "replicas"),
  );
}

/** Locates the first word that an error quotes in the kustomizations and their inputs, or else the file that it names. */
export function locateQuotedInput(problem: string, layers: readonly KustomizeLayer[]): FileRange | undefined {
  const listParts = (part: LocatedValue): readonly LocatedValue[] => [
    part,
    ...[...getFields(part).values(), ...listItems(part)].flatMap(listParts),
  ];
  const parts = layers
    .flatMap(({ fields, inputs }) => [...fields.values(), ...listDocuments(inputs.values())])
    .flatMap(listParts);
  for (const [, word = ""] of problem.matchAll(/["'`]([^\s"'`]{2,300})["'`]/g)) {
    const part = parts.find(({ value }) => value === word) ?? parts.flatMap((map) => getFields(map).get(word) ?? [])[0];
    if (part !== undefined) return locateKey(part);
  }
  const file = listTreePaths(layers)[Number(/(?:object|patch|other|transformer)(\d+)\.yaml/.exec(problem)?.[1])];
  return file === undefined ? undefined : { file, range: { start: 0, end: 0 } };
}

/** Lists the documents of a layer's patch files, and the texts of its inline patches. */
function listPatches({ fields, inputs }: KustomizeLayer): readonly LocatedValue[] {
  const entries = listEntries(fields, "patches", "patchesJson6902", "patchesStrategicMerge");
  return [...listDocuments(inputs.values()), ...entries.map((entry) => getFields(entry).get("patch") ?? entry)];
}
