/** Finds and builds Flux Kustomizations. Counterpart in Go: `Generator` of Flux's pkg/kustomize. */
import path from "node:path";
import { isMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { KustomizationFields } from "../../render/kustomize/layerModel.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { throwFailureAt, throwRenderErrorAt } from "../../render/refusals.ts";
import type { SourceFolder, UnitDiscovery, UnitWorkspace } from "../discovery.ts";
import { appendToListField, listComponents, setKustomizationField } from "../kustomizationEdits.ts";
import { fieldAt, isKind, setFields } from "../locatedFields.ts";
import { addPatchesAndImages } from "../postRender.ts";
import { hasKustomization, relocateToDeclaringField, walkFolder } from "../sourceFolders.ts";
import { listCommonMetadataEdits } from "./commonMetadata.ts";
import { findWrittenFlags, readControllerFlags } from "./controllerFlags.ts";
import { createIgnoreMatcher } from "./sourceIgnore.ts";
import { findFluxSourceObject, findLocalFolder, mentionsFlux, openSourceFolder } from "./sources.ts";
import { substituteVariables } from "./substitution.ts";

const fieldChangingOptions: readonly string[] = [
  ...[
    "namePrefix",
    "nameSuffix",
    "patches",
    "patchesStrategicMerge",
    "patchesJson6902",
    "images",
    "components",
    "commonMetadata",
  ],
  ...["postBuild", "buildMetadata"],
];

const isKustomization = (object: Value): boolean => isKind(object, "kustomize.toolkit.fluxcd.io", "Kustomization");

export const kustomizationDiscovery: UnitDiscovery = {
  mayDeclareApplies: mentionsFlux,
  needsBuild: (text) =>
    /path["']?: ?["']?\/spec\/(?:path|components)\b/.test(text) ||
    (/ apiVersion: kustomize\.toolkit/.test(text) && / {6}path:/.test(text)),
  readSettings: readControllerFlags,
  isSettingsFile: (name) => name === ".sourceignore",
  // If a folder has no kustomization.yaml, Flux treats every YAML file below it as a manifest.
  canRender: ({ value }) => isKustomization(value),

  async readDeclaredApplies(value, _file, repository) {
    const name = stringAt(value, "metadata", "name");
    const spec = valueAt(value, "spec");
    if (!isKustomization(value) || name === undefined || !isMap(spec)) return [];
    const specPath = stringAt(spec, "path");
    // A Kustomization with neither `path` nor `sourceRef` is a fragment, such as a patch, and does not refer to the
    // repository root.
    const isFragment = specPath === undefined && !spec.has("sourceRef");
    const folder = isFragment ? undefined : await findLocalFolder(spec.get("sourceRef"), specPath ?? "", repository);
    const componentFolders =
      folder === undefined ? [] : stringsAt(spec, "components").map((component) => path.resolve(folder, component));
    const changesFields = fieldChangingOptions.some((option) => spec.has(option));
    const patchesPostBuild = listAt(spec, "patches").some((patch) => stringAt(patch, "patch")?.includes("postBuild"));
    return [
      {
        tool: "flux",
        name,
        value,
        deployer: {
          tool: "flux",
          name,
          namespace: stringAt(value, "metadata", "namespace"),
          value,
          folder: folder ?? "",
          ...findWrittenFlags(repository),
        },
        sources: [{ folder, readMode: "nested", inputs: componentFolders }],
        changes: changesFields ? "fields" : spec.has("targetNamespace") ? "namespace" : "nothing",
        substitutesVariables: isMap(spec.get("postBuild")) || patchesPostBuild,
        isIncomplete: specPath === undefined || specPath.includes("${"),
      },
    ];
  },

  async render({ deployer }, object, workspace) {
    const spec = fieldAt(object, "spec") ?? object;
    const pathField =
      fieldAt(spec, "path") ??
      fieldAt(spec, "sourceRef") ??
      throwRenderErrorAt(spec, "it has no sourceRef and no path", "Add them, or list the file as a patch");
    const source = await findFluxSourceObject(fieldAt(spec, "sourceRef"), deployer?.namespace, workspace);
    const folder = await openSourceFolder(spec, "path", source, workspace);
    const isGitSource = stringAt(source?.value, "kind") === "GitRepository";
    const hasKnownSource = isGitSource || stringAt(spec.value, "sourceRef", "name") === "flux-system";
    const specIgnore = stringAt(source?.value, "spec", "ignore") ?? "";
    const { isIgnored, exclusion } = createIgnoreMatcher(folder.top, specIgnore, pathField, workspace);
    // An unknown source may have patterns that take a file back in.
    if (hasKnownSource) workspace.excludeFromSource(exclusion);
    const components = await listComponents(spec, folder, workspace);
    const applySpecOptions = (fields: KustomizationFields): KustomizationFields =>
      new Map([
        ...addPatchesAndImages(fields, spec),
        ...setKustomizationField("namespace", fieldAt(spec, "targetNamespace")),
        ...["namePrefix", "nameSuffix", "buildMetadata"].flatMap((name) =>
          setKustomizationField(name, fieldAt(spec, name)),
        ),
        ...appendToListField(fields, "components", components),
      ]);
    const listResources = (): Promise<readonly string[]> => scanManifests(folder, isIgnored, pathField, workspace);
    const builtRendering = await workspace.buildKustomization(folder, {
      declaration: pathField,
      editKustomization: applySpecOptions,
      listResources,
      loadsOutsideRoot: true,
      toolWithoutPlugins: {
        name: "Flux",
        decryptionAdvice:
          "List the encrypted files under resources or secretGenerator, and set spec.decryption in the Flux Kustomization",
      },
      rewritesKustomization: true,
    });
    const rendering = await substituteVariables(
      relocateToDeclaringField(builtRendering, folder, pathField),
      spec,
      deployer?.namespace,
      workspace,
    );
    const edits = listCommonMetadataEdits(spec);
    return {
      rendering: { ...rendering, hasKnownSource, objects: rendering.objects.map((item) => setFields(item, edits)) },
    };
  },
};

/**
 * Lists the resources of the kustomization that Flux generates for a folder without one. Symbolic links are skipped,
 * since Flux artifacts contain none.
 */
async function scanManifests(
  { folder, top }: SourceFolder,
  isIgnored: (file: string) => Promise<boolean>,
  errorLocation: LocatedValue,
  workspace: UnitWorkspace,
): Promise<readonly string[]> {
  const isInArtifact = async (file: string): Promise<boolean> =>
    (await workspace.exists(file)) && !(await isIgnored(file));
  const resources: string[] = [];
  const files: string[] = [];
  await walkFolder(folder, errorLocation, workspace.unsavedTexts, async ({ file, name, type }) => {
    if (type === "file") files.push(file);
    const isManifest = type === "file" && /\.ya?ml$/.test(name) && (await isInArtifact(file));
    const isResource = isManifest || (type === "folder" && (await hasKustomization(file, isInArtifact)));
    if (isResource) resources.push(`./${name}`);
    return !isResource;
  });
  // An artifact holds only files, so it lacks a folder whose files are all excluded. Its root always exists.
  const mayBeMissing = resources.length === 0 && files.length > 0 && folder !== top;
  if (mayBeMissing && (await Promise.all(files.map(isIgnored))).every(Boolean))
    throwFailureAt(
      errorLocation,
      `every file of ${path.basename(folder)} is excluded by the source's ignore patterns, so Flux does not find the path`,
      "Correct the patterns in .sourceignore or in the source's ignore",
    );
  return resources;
}
