/**
 * Builds a Kustomize source the way Argo CD does.
 * Counterpart in Go: `Build` of util/kustomize.
 */
import { hasChildren, valueAt } from "../../../../../shared/fieldpath/value.ts";
import type { KustomizationFields } from "../../../render/kustomize/layerModel.ts";
import {
  assembleLocatedMap,
  attachTemplateLocations,
  getFields,
  type LocatedValue,
  sliceLocatedText,
} from "../../../render/locatedValues.ts";
import type { Rendering } from "../../../render/model.ts";
import { throwFailureAt } from "../../../render/refusals.ts";
import type { SourceFolder } from "../../discovery.ts";
import {
  addToMapField,
  appendToListField,
  listComponents,
  mergeImage,
  mergeListFieldByName,
  setKustomizationField,
} from "../../kustomizationEdits.ts";
import { fieldAt, itemsAt } from "../../locatedFields.ts";
import { markUnknownStrings, refuseUnknownOptions } from "../../uncertainty.ts";
import { enablesHelmInRepository, findKustomizeBuildFlags } from "./buildSettings.ts";
import {
  expandBuildVariables,
  type SourceRenderRequest,
  unknownVariableOrigin,
  unknownVariableSentinel,
} from "./source.ts";

const knownKustomizeOptions: readonly string[] = [
  ...[
    "namePrefix",
    "nameSuffix",
    "namespace",
    "images",
    "replicas",
    "patches",
    "components",
    "ignoreMissingComponents",
    "version",
  ],
  ...["commonLabels", "forceCommonLabels", "labelWithoutSelector", "labelIncludeTemplates"],
  ...["commonAnnotations", "forceCommonAnnotations", "commonAnnotationsEnvsubst"],
];

export async function renderKustomizeSource(
  { application, source, workspace }: SourceRenderRequest,
  folder: SourceFolder,
): Promise<Rendering> {
  const options = fieldAt(source, "kustomize");
  refuseUnknownOptions(options, "source.kustomize", knownKustomizeOptions);
  const isOptionEnabled = (name: string): boolean => valueAt(options?.value, name) === true;
  const expandVariables = (field: LocatedValue): LocatedValue =>
    attachTemplateLocations(field, expandBuildVariables(String(field.value), source.value, application.value));
  const expandMapValues = (map: LocatedValue | undefined): LocatedValue | undefined =>
    map && assembleLocatedMap(new Map([...getFields(map)].map(([key, field]) => [key, expandVariables(field)])), map);
  const labels = expandMapValues(fieldAt(options, "commonLabels"));
  const annotations = fieldAt(options, "commonAnnotations");
  const labelEntry =
    labels &&
    assembleLocatedMap(
      new Map([
        ["pairs", labels],
        ...setKustomizationField("includeTemplates", fieldAt(options, "labelIncludeTemplates")),
      ]),
      labels,
    );
  const components = await listComponents(options, folder, workspace);
  const applySourceOptions = (fields: KustomizationFields): KustomizationFields =>
    new Map([
      ...fields,
      ...["namePrefix", "nameSuffix", "namespace"].flatMap((name) =>
        setKustomizationField(name, fieldAt(options, name)),
      ),
      ...appendToListField(fields, "patches", itemsAt(options, "patches")),
      ...appendToListField(fields, "components", components),
      ...mergeListFieldByName(
        fields,
        "images",
        itemsAt(options, "images").map(expandVariables).map(parseImageOverride),
        mergeImage,
      ),
      ...mergeListFieldByName(
        fields,
        "replicas",
        itemsAt(options, "replicas").map(withNumericCount),
        (_, replica) => replica,
      ),
      ...(labelEntry && isOptionEnabled("labelWithoutSelector")
        ? appendToListField(fields, "labels", [labelEntry])
        : addToMapField(fields, "commonLabels", labels)),
      ...addToMapField(
        fields,
        "commonAnnotations",
        isOptionEnabled("commonAnnotationsEnvsubst") ? expandMapValues(annotations) : annotations,
      ),
    ]);
  const pathField = fieldAt(source, "path") ?? source;
  const built = await workspace.buildKustomization(folder, {
    ...findKustomizeBuildFlags(workspace.repository),
    declaration: pathField,
    editKustomization(fields) {
      refuseFailingEdits(options, fields);
      return applySourceOptions(fields);
    },
  });
  const assumesHelmEnabled =
    built.objects.some(({ chartEntry }) => chartEntry) && !enablesHelmInRepository(workspace.repository);
  const rendering = { ...built, ...(assumesHelmEnabled && { assumesHelmEnabled }) };
  return options === undefined
    ? rendering
    : markUnknownStrings(rendering, unknownVariableOrigin, (text) => text.includes(unknownVariableSentinel));
}

/**
 * Argo CD adds labels and annotations by `kustomize edit add`, which refuses a key that the kustomization has, even
 * with the same value.
 */
function refuseFailingEdits(options: LocatedValue | undefined, fields: KustomizationFields): void {
  const isSet = (field: LocatedValue | undefined, name: string): boolean => valueAt(field?.value, name) === true;
  const templatesOption = hasChildren(valueAt(options?.value, "commonLabels"))
    ? fieldAt(options, "labelIncludeTemplates")
    : undefined;
  if (templatesOption?.value === true && !isSet(options, "labelWithoutSelector"))
    throwFailureAt(
      templatesOption,
      "labelIncludeTemplates needs labelWithoutSelector",
      "Set labelWithoutSelector: true",
    );
  const labelEntry = itemsAt(fields.get("labels")).find(
    (entry) =>
      !isSet(entry, "includeSelectors") && isSet(entry, "includeTemplates") === isSet(options, "labelIncludeTemplates"),
  );
  const labels = isSet(options, "labelWithoutSelector") ? fieldAt(labelEntry, "pairs") : fields.get("commonLabels");
  for (const [name, forceOption, existing] of [
    ["commonLabels", "forceCommonLabels", labels],
    ["commonAnnotations", "forceCommonAnnotations", fields.get("commonAnnotations")],
  ] as const) {
    const added = isSet(options, forceOption) ? undefined : fieldAt(options, name);
    if (added === undefined) continue;
    for (const [key, field] of getFields(added))
      if (fieldAt(existing, key))
        throwFailureAt(
          field,
          `the kustomization already sets ${key}`,
          `Remove one of them, or set ${forceOption}: true`,
        );
  }
}

/** Converts a replica override's `count` to a number, since an Application may hold it as a string. */
function withNumericCount(replica: LocatedValue): LocatedValue {
  const count = fieldAt(replica, "count");
  if (typeof count?.value !== "string" || !/^\d{1,9}$/.test(count.value)) return replica;
  return assembleLocatedMap(
    new Map([...getFields(replica), ["count", attachTemplateLocations(count, Number(count.value))]]),
    replica,
  );
}

/** Parses an image override: `name=other:tag`, `name:tag` or `name@digest`. */
function parseImageOverride(imageField: LocatedValue): LocatedValue {
  const text = String(imageField.value);
  const newNameStart = text.indexOf("=") + 1;
  const lastSegmentStart = Math.max(newNameStart, text.lastIndexOf("/"));
  const separatorOffset = text.slice(lastSegmentStart).search(/[:@]/);
  const nameEnd = separatorOffset < 0 ? text.length : lastSegmentStart + separatorOffset;
  const fields = new Map([["name", sliceLocatedText(imageField, 0, newNameStart === 0 ? nameEnd : newNameStart - 1)]]);
  if (newNameStart > 0) fields.set("newName", sliceLocatedText(imageField, newNameStart, nameEnd));
  if (separatorOffset >= 0)
    fields.set(text[nameEnd] === "@" ? "digest" : "newTag", sliceLocatedText(imageField, nameEnd + 1, text.length));
  return assembleLocatedMap(fields, imageField);
}
