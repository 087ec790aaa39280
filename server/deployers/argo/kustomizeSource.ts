/** A kustomization as Argo CD builds it. Counterpart in Go: `Build` of util/kustomize. */
import { valueAt } from "../../../shared/fieldpath/value.ts";
import type { KustomizationFields } from "../../render/kustomize/layerModel.ts";
import { assembleMap, attachExpandedValues, getFields, type LocatedValue, sliceLocatedText } from "../../render/locatedValues.ts";
import type { Rendering } from "../../render/model.ts";
import type { SourceFolder } from "../discovery.ts";
import { addEntries, appendItems, listComponents, mergeImage, mergeItems, setField } from "../kustomizationEdits.ts";
import { fieldAt, itemsAt } from "../locatedFields.ts";
import { markUnknownStrings, refuseUnknownOptions } from "../uncertainty.ts";
import { findBuildFlags } from "./buildSettings.ts";
import { expandBuildVariables, type SourceRequest, unknownVariable, unknownVariableOrigin } from "./source.ts";

const knownOptions: readonly string[] = [
  ...["namePrefix", "nameSuffix", "namespace", "images", "replicas", "patches", "components", "ignoreMissingComponents", "version"],
  ...["commonLabels", "forceCommonLabels", "labelWithoutSelector", "labelIncludeTemplates"],
  ...["commonAnnotations", "forceCommonAnnotations", "commonAnnotationsEnvsubst"],
];

export async function renderKustomizeSource({ application, source, workspace }: SourceRequest, folder: SourceFolder): Promise<Rendering> {
  const options = fieldAt(source, "kustomize");
  refuseUnknownOptions(options, "source.kustomize", knownOptions);
  const isOn = (name: string): boolean => valueAt(options?.value, name) === true;
  const expand = (part: LocatedValue): LocatedValue =>
    attachExpandedValues(part, expandBuildVariables(String(part.value), source.value, application.value));
  const expandAll = (map: LocatedValue | undefined): LocatedValue | undefined =>
    map && assembleMap(new Map([...getFields(map)].map(([key, part]) => [key, expand(part)])), map);
  const [labels, annotations] = [expandAll(fieldAt(options, "commonLabels")), fieldAt(options, "commonAnnotations")];
  const labelEntry =
    labels && assembleMap(new Map([["pairs", labels], ...setField("includeTemplates", fieldAt(options, "labelIncludeTemplates"))]), labels);
  const components = await listComponents(options, folder);
  const edit = (fields: KustomizationFields): KustomizationFields =>
    new Map([
      ...fields,
      ...["namePrefix", "nameSuffix", "namespace"].flatMap((name) => setField(name, fieldAt(options, name))),
      ...appendItems(fields, "patches", itemsAt(options, "patches")),
      ...appendItems(fields, "components", components),
      ...mergeItems(fields, "images", itemsAt(options, "images").map(expand).map(parseImage), mergeImage),
      ...mergeItems(fields, "replicas", itemsAt(options, "replicas").map(withNumericCount), (_, replica) => replica),
      ...(labelEntry && isOn("labelWithoutSelector")
        ? appendItems(fields, "labels", [labelEntry])
        : addEntries(fields, "commonLabels", labels)),
      ...addEntries(fields, "commonAnnotations", isOn("commonAnnotationsEnvsubst") ? expandAll(annotations) : annotations),
    ]);
  const at = fieldAt(source, "path") ?? source;
  const rendering = await workspace.buildKustomization(folder, { ...findBuildFlags(workspace.repository), at, edit });
  return options === undefined ? rendering : markUnknownStrings(rendering, unknownVariableOrigin, (text) => text.includes(unknownVariable));
}

/** An Application may hold the count as a string. */
function withNumericCount(replica: LocatedValue): LocatedValue {
  const count = fieldAt(replica, "count");
  if (typeof count?.value !== "string" || !/^\d{1,9}$/.test(count.value)) return replica;
  return assembleMap(new Map([...getFields(replica), ["count", attachExpandedValues(count, Number(count.value))]]), replica);
}

/** Parses an image override: `name=other:tag`, `name:tag` or `name@digest`. */
function parseImage(part: LocatedValue): LocatedValue {
  const text = String(part.value);
  const start = text.indexOf("=") + 1;
  const lastName = Math.max(start, text.lastIndexOf("/"));
  const separator = text.slice(lastName).search(/[:@]/);
  const end = separator < 0 ? text.length : lastName + separator;
  const fields = new Map([["name", sliceLocatedText(part, 0, start === 0 ? end : start - 1)]]);
  if (start > 0) fields.set("newName", sliceLocatedText(part, start, end));
  if (separator >= 0) fields.set(text[end] === "@" ? "digest" : "newTag", sliceLocatedText(part, end + 1, text.length));
  return assembleMap(fields, part);
}
