/** The patches and metadata that Flux adds to what it renders. Counterpart in Go: helm-controller's internal/postrender. */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { createGeneratedFile } from "../../render/kustomize/generatedFile.ts";
import type { KustomizationFields } from "../../render/kustomize/layerModel.ts";
import { assembleMap, getFields, type LocatedValue, listFieldsAt, locateGeneratedText } from "../../render/locatedValues.ts";
import type { Rendering } from "../../render/model.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { appendItems, mergeImage, mergeItems } from "../kustomizationEdits.ts";
import { itemsAt } from "../locatedFields.ts";
import type { FieldEdit } from "../objectEdits.ts";

/** `options`: a Kustomization's spec or a post-renderer. Their beta versions hold patches as objects. */
export function addPatchesAndImages(fields: KustomizationFields, options: LocatedValue): KustomizationFields {
  const asText = (part: LocatedValue): LocatedValue => ({
    value: printJson(part.value),
    node: part.node,
    key: part.key,
    text: locateGeneratedText(part),
  });
  const withPatchAsText = (entry: LocatedValue): LocatedValue =>
    assembleMap(new Map([...getFields(entry)].map(([name, part]) => [name, name === "patch" ? asText(part) : part])), entry);
  return new Map([
    ...fields,
    ...appendItems(fields, "patches", itemsAt(options, "patches")),
    ...appendItems(fields, "patchesStrategicMerge", itemsAt(options, "patchesStrategicMerge").map(asText)),
    ...appendItems(fields, "patchesJson6902", itemsAt(options, "patchesJson6902").map(withPatchAsText)),
    ...mergeItems(fields, "images", itemsAt(options, "images"), mergeImage),
  ]);
}

export function listCommonMetadataEdits(spec: LocatedValue): readonly FieldEdit[] {
  return ["labels", "annotations"].flatMap((name) =>
    [...listFieldsAt(spec, "commonMetadata", name)].map(([key, part]) => ({ path: ["metadata", name, key], part })),
  );
}

/** Runs kustomize over a chart's objects. A field that it leaves alone keeps its source. */
export async function runPostRenderer(rendering: Rendering, options: LocatedValue, workspace: UnitWorkspace): Promise<Rendering> {
  if (rendering.objects.length === 0) return rendering;
  const { top } = workspace.repository;
  const { file, text, restore } = createGeneratedFile(path.join(top, ".postRenderers", "the chart's output"), rendering.objects);
  const built = await workspace.buildKustomization(
    { folder: path.dirname(file), top },
    { at: options, edit: (fields) => addPatchesAndImages(fields, options), listResources: async () => [path.basename(file)] },
    new Map([[file, text]]),
  );
  return { ...rendering, objects: built.objects.map(restore) };
}
