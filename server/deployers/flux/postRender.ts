/** The patches and metadata that Flux adds to what it renders. Counterpart in Go: helm-controller's internal/postrender. */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import type { KustomizationFields } from "../../render/kustomize/layerModel.ts";
import { locateFields } from "../../render/kustomize/sources.ts";
import { documentsIn, fieldsAt, fieldsOf, inPlaceOf, type LocatedValue, mapOf, wholeFile } from "../../render/locatedValues.ts";
import type { RenderedObject, Rendering, Source } from "../../render/model.ts";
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
    text: inPlaceOf(part),
  });
  const withPatchAsText = (entry: LocatedValue): LocatedValue =>
    mapOf(new Map([...fieldsOf(entry)].map(([name, part]) => [name, name === "patch" ? asText(part) : part])), entry);
  return new Map([
    ...fields,
    ...appendItems(fields, "patches", itemsAt(options, "patches")),
    ...appendItems(fields, "patchesStrategicMerge", itemsAt(options, "patchesStrategicMerge").map(asText)),
    ...appendItems(fields, "patchesJson6902", itemsAt(options, "patchesJson6902").map(withPatchAsText)),
    ...mergeItems(fields, "images", itemsAt(options, "images"), mergeImage),
  ]);
}

export function commonMetadataEdits(spec: LocatedValue): readonly FieldEdit[] {
  return ["labels", "annotations"].flatMap((name) =>
    [...fieldsAt(spec, "commonMetadata", name)].map(([key, part]) => ({ path: ["metadata", name, key], part })),
  );
}

/** Runs kustomize over a chart's objects. A field that it leaves alone keeps its source. */
export async function runPostRenderer(rendering: Rendering, options: LocatedValue, workspace: UnitWorkspace): Promise<Rendering> {
  if (rendering.objects.length === 0) return rendering;
  const { top } = workspace.repository;
  const file = path.join(top, ".postRenderers", "the chart's output");
  const text = rendering.objects.map(({ value }) => `${printJson(value)}\n`).join("---\n");
  const built = await workspace.buildKustomization(
    { folder: path.dirname(file), top },
    { at: options, edit: (fields) => addPatchesAndImages(fields, options), listResources: async () => [path.basename(file)] },
    new Map([[file, text]]),
  );
  // In JSON no two values start at the same offset.
  const origins = new Map<number, Origin>();
  for (const [index, document] of documentsIn(text, wholeFile(file, text)).entries()) {
    for (const [field, { value }] of locateFields(document)) origins.set(value.start, { object: rendering.objects[index], field });
  }
  return { ...rendering, objects: built.objects.map((object) => restoreSources(object, file, origins)) };
}

/** A field of an object before post-rendering. */
interface Origin {
  readonly object: RenderedObject | undefined;
  readonly field: string;
}

function restoreSources({ value, sources }: RenderedObject, file: string, origins: ReadonlyMap<number, Origin>): RenderedObject {
  const restored = new Map<string, Source>();
  const movedTo = new Map<string, string>();
  let original: RenderedObject | undefined;
  for (const [field, source] of sources) {
    const origin = source.file === file ? origins.get(source.value.start) : undefined;
    const before = source.file === file ? origin?.object?.sources.get(origin.field) : source;
    if (before !== undefined) restored.set(field, source.around === undefined ? { ...before, around: undefined } : before);
    if (origin !== undefined) movedTo.set(origin.field, field);
    original ??= origin?.object;
  }
  const move = (field: string): string => movedTo.get(field) ?? field;
  const unknownInputs = original?.unknownInputs?.map((input) => ({
    ...input,
    fields: input.fields.map(move),
    incomplete: input.incomplete.map(move),
  }));
  return { ...original, value, sources: restored, ...(unknownInputs && { unknownInputs }) };
}
