/**
 * Applies kustomize patches to what a deployer has rendered, for Flux and for a release's post-renderer. Counterpart in
 * Go: helm-controller's internal/postrender.
 */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { createInMemoryManifestFile } from "../render/kustomize/generatedFile.ts";
import type { KustomizationFields } from "../render/kustomize/layerModel.ts";
import { assembleLocatedMap, getFields, type LocatedValue, locateGeneratedText } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import { findDoubtInChartOutput, throwRenderError, toRenderProblem, withDoubt } from "../render/refusals.ts";
import type { UnitWorkspace } from "./discovery.ts";
import { appendToListField, mergeImage, mergeListFieldByName } from "./kustomizationEdits.ts";
import { itemsAt } from "./locatedFields.ts";

/**
 * Adds the patches and images of `options`, a Kustomization's spec or a post-renderer, to a kustomization. Flux's beta
 * APIs hold patches as objects, which are converted to text.
 */
export function addPatchesAndImages(fields: KustomizationFields, options: LocatedValue): KustomizationFields {
  const toJsonText = (patch: LocatedValue): LocatedValue => ({
    value: printJson(patch.value),
    node: patch.node,
    key: patch.key,
    text: locateGeneratedText(patch),
  });
  const withPatchAsText = (entry: LocatedValue): LocatedValue =>
    assembleLocatedMap(
      new Map([...getFields(entry)].map(([name, field]) => [name, name === "patch" ? toJsonText(field) : field])),
      entry,
    );
  return new Map([
    ...fields,
    ...appendToListField(fields, "patches", itemsAt(options, "patches")),
    ...appendToListField(fields, "patchesStrategicMerge", itemsAt(options, "patchesStrategicMerge").map(toJsonText)),
    ...appendToListField(fields, "patchesJson6902", itemsAt(options, "patchesJson6902").map(withPatchAsText)),
    ...mergeListFieldByName(fields, "images", itemsAt(options, "images"), mergeImage),
  ]);
}

export interface PostRenderWorkspace extends Pick<UnitWorkspace, "buildKustomization"> {
  readonly repository: { readonly top: string };
}

/** Runs a kustomize post-renderer over a chart's objects. Unchanged fields keep their source locations. */
export async function runPostRenderer(
  rendering: Rendering,
  options: LocatedValue,
  workspace: PostRenderWorkspace,
): Promise<Rendering> {
  if (rendering.objects.length === 0) return rendering;
  const { top } = workspace.repository;
  const { file, text, restoreOriginalSources } = createInMemoryManifestFile(
    path.join(top, ".postRenderers", "the chart's output"),
    rendering.objects,
  );
  const postRendered = await workspace
    .buildKustomization(
      { folder: path.dirname(file), top },
      {
        declaration: options,
        editKustomization: (fields) => addPatchesAndImages(fields, options),
        listResources: async () => [path.basename(file)],
      },
      new Map([[file, text]]),
    )
    .catch((error: unknown) => {
      const problem = toRenderProblem(error);
      return throwRenderError(withDoubt(problem, findDoubtInChartOutput(rendering, problem)));
    });
  return { ...rendering, objects: postRendered.objects.map(restoreOriginalSources) };
}
