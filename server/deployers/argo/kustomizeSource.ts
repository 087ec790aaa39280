/**
 * Builds a Kustomize source the way Argo CD does.
 * Counterpart in Go: `Build` of util/kustomize.
 */
import { valueAt } from "../../../shared/fieldpath/value.ts";
import type { KustomizationFields } from "../../render/kustomize/layerModel.ts";
import { assembleMap, attachExpandedValues, getFields, type LocatedValue, sliceLocatedText } from "../../render/locatedValues.ts";
import type { Rendering } from "../../render/model.ts";
import type { SourceFolder } from "../discovery.ts";
import { addEntries, appendItems, listComponents, mergeImage, mergeItems, setField } from "../kustomizationEdits.ts";
import { fieldAt, itemsAt } from "../locatedFields.ts";
import { markUnknownStrings, refuseUnknownOptions } from "../uncertainty.ts";
import { findBuildFlags } from "./buildSettings.ts";
import { expandBuildVariables, type SourceRequest, unknownVariableOrigin, unknownVariableSentinel } from "./source.ts";

const knownKustomizeOptions: readonly string[] = [
  ...["namePrefix", "nameSuffix", "namespace", "images", "replicas", "patches", "components", "ignoreMissingComponents", "version"],
  ...["commonLabels", "forceCommonLabels", "labelWithoutSelector", "labelIncludeTemplates"],
  ...["commonAnnotations", "forceCommonAnnotations", "commonAnnotationsEnvsubst"],
];

export async function renderKustomizeSource({ application, source, workspace }: SourceRequest, folder: SourceFolder): Promise<Rendering> {
  const options = fieldAt(source, "kustomize");
  refuseUnknownOptions(options, "source.kustomize", knownKustomizeOptions);
  const isOptionEnabled = (name: string): boolean => valueAt(options?.value, name) === true;
  const expandVariables = (field: LocatedValue): LocatedValue =>
    attachExpandedValues(field, expandBuildVariables(String(field.value), source.value, application.value));
  const expandMapValues = (map: LocatedValue | undefined): LocatedValue | undefined =>
    map && assembleMap(new Map([...getFields(map)].map(([key, field]) => [key, expandVariables(field)])), map);
  const [labels, annotations] = [expandMapValues(fieldAt(options, "commonLabels")), fieldAt(options, "commonAnnotations")];
  const labelEntry =
    labels && assembleMap(new Map([["pairs", labels], ...setField("includeTemplates", fieldAt(options, "labelIncludeTemplates"))]), labels);
  const components = await listComponents(options, folder);
  const applySourceOptions = (fields: KustomizationFields): KustomizationFields =>
    new Map([
      ...fields,
      ...["namePrefix", "nameSuffix", "namespace"].flatMap((name) => setField(name, fieldAt(options, name))),
      ...appendItems(fields, "patches", itemsAt(options, "patches")),
      ...appendItems(fields, "components", components),
      ...mergeItems(fields, "images", itemsAt(options, "images").map(expandVariables).map(parseImage), mergeImage),
      ...mergeItems(fields, "replicas", itemsAt(options, "replicas").map(withNumericCount), (_, replica) => replica),
      ...(labelEntry && isOptionEnabled("labelWithoutSelector")
        ? appendItems(fields, "labels", [labelEntry])
        : addEntries(fields, "commonLabels", labels)),
      ...addEntries(fields, "commonAnnotations", isOptionEnabled("commonAnnotationsEnvsubst") ? expandMapValues(annotations) : annotations),
    ]);
  const pathField = fieldAt(source, "path") ?? source;
  const rendering = await workspace.buildKustomization(folder, {
    ...findBuildFlags(workspace.repository),
    declaration: pathField,
    edit: applySourceOptions,
  });
  return options === undefined
    ? rendering
    : markUnknownStrings(rendering, unknownVariableOrigin, (text) => text.includes(unknownVariableSentinel));
}

/** Converts a replica override's `count` to a number, since an Application may hold it as a string. */
function withNumericCount(replica: LocatedValue): LocatedValue {
  const count = fieldAt(replica, "count");
  if (typeof count?.value !== "string" || !/^\d{1,9}$/.test(count.value)) return replica;
  return assembleMap(new Map([...getFields(replica), ["count", attachExpandedValues(count, Number(count.value))]]), replica);
}

/** Parses an image override: `name=other:tag`, `name:tag` or `name@digest`. */
function parseImage(imageField: LocatedValue): LocatedValue {
  const text = String(imageField.value);
  const newNameStart = text.indexOf("=") + 1;
  const lastSegmentStart = Math.max(newNameStart, text.lastIndexOf("/"));
  const separatorOffset = text.slice(lastSegmentStart).search(/[:@]/);
  const nameEnd = separatorOffset < 0 ? text.length : lastSegmentStart + separatorOffset;
  const fields = new Map([["name", sliceLocatedText(imageField, 0, newNameStart === 0 ? nameEnd : newNameStart - 1)]]);
  if (newNameStart > 0) fields.set("newName", sliceLocatedText(imageField, newNameStart, nameEnd));
  if (separatorOffset >= 0) fields.set(text[nameEnd] === "@" ? "digest" : "newTag", sliceLocatedText(imageField, nameEnd + 1, text.length));
  return assembleMap(fields, imageField);
}
