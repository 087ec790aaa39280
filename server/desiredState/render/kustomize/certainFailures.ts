/**
 * Recognizes the errors that every version of kustomize reports for the user's own files, and finds the line that
 * causes them.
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
import type { RenderProblem } from "../model.ts";
import { listDuplicateKeys } from "./duplicateKeys.ts";
import { type KustomizeLayer, listDocuments, listEntries } from "./layerModel.ts";

/**
 * If every version of kustomize reports this error, returns the detail, next step and location to add to the render
 * problem. `problem` is kustomize's error text with Secret values masked. Its file names are still those of the
 * sanitized copy.
 */
export function explainCertainFailure(
  problem: string,
  layers: readonly KustomizeLayer[],
): Partial<RenderProblem> | undefined {
  const documents = layers.flatMap(({ resources }) => listDocuments(resources));
  const patches = layers.flatMap(listPatches);
  const explain = (detail: string, nextStep: string, cause: LocatedValue | undefined) => {
    // If the cause is a SOPS-encrypted document, the failure is uncertain: the fields that kustomize misses may be
    // encrypted.
    if (getFields(cause).has("sops")) return undefined;
    return { failure: { detail }, nextStep, ...(cause && locateKey(cause)) };
  };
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
    if (stray === undefined || getFields(stray).has("sops")) return undefined;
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
  const [, pointer] = /(?:doc is missing path:|error in remove for path:) ["']?(\/[^\s"':]*)/.exec(problem) ?? [];
  if (pointer !== undefined) {
    const pathFields = patches.flatMap((patch) =>
      typeof patch.value === "string" ? patch : listItems(patch).flatMap((item) => getFields(item).get("path") ?? []),
    );
    const cause = pathFields.find(({ value }) => String(value).includes(pointer));
    return explain(
      `a patch changes ${pointer}, which its target does not have`,
      "Correct the path, or remove the operation",
      cause,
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

/** Lists the documents of a layer's patch files, and the texts of its inline patches. */
function listPatches({ fields, inputs }: KustomizeLayer): readonly LocatedValue[] {
  const entries = listEntries(fields, "patches", "patchesJson6902", "patchesStrategicMerge");
  return [...listDocuments(inputs.values()), ...entries.map((entry) => getFields(entry).get("patch") ?? entry)];
}
