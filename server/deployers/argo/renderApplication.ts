/** Renders all sources of an Application into the one set of objects that a sync applies. */
import path from "node:path";
import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { getIndexKey } from "../../files/indexedFile.ts";
import { pathExists } from "../../files/repository.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import type { Refusal, RenderedObject, Rendering } from "../../render/model.ts";
import { addGaps, refuseAt, throwRefusal, toRefusal } from "../../render/refusals.ts";
import type { DeployedRendering, SourceFolder, UnitWorkspace } from "../discovery.ts";
import { fieldAt, itemsAt, mergeLocatedValues, parseObjects } from "../locatedFields.ts";
import { setFields } from "../objectEdits.ts";
import { relocateFetchedSources } from "../sourceFolders.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { findPluginFlags } from "./buildSettings.ts";
import { renderDirectorySource } from "./directorySource.ts";
import { renderHelmSource } from "./helmSource.ts";
import { renderKustomizeSource } from "./kustomizeSource.ts";
import { detectSourceType, isRegistrySource, locateRevision, openRepository, type SourceRequest } from "./source.ts";

const knownSourceOptions: readonly string[] = [
  "repoURL",
  "path",
  "targetRevision",
  "chart",
  "ref",
  "name",
  "helm",
  "kustomize",
  "directory",
  "plugin",
];
const checkOutputAdvice = 'Check the output of "argocd app manifests" with -f -';

export async function renderApplication(application: LocatedValue, workspace: UnitWorkspace): Promise<DeployedRendering> {
  const hydrator = fieldAt(application, "spec", "sourceHydrator");
  if (hydrator !== undefined) refuseAt(hydrator, "sourceHydrator is not modelled", checkOutputAdvice);
  const multiSources = itemsAt(application, "spec", "sources");
  const sources = multiSources.length > 0 ? multiSources : [fieldAt(application, "spec", "source") ?? []].flat();
  const sourceRenderings: DeployedRendering[] = [];
  const gaps: Refusal[] = [];
  for (const source of sources) {
    const isOnlyReference = multiSources.length > 0 && !stringAt(source.value, "path") && !isRegistrySource(source.value);
    if (isOnlyReference) continue;
    try {
      sourceRenderings.push(await renderSource({ application, source, workspace }));
    } catch (error) {
      gaps.push(toRefusal(error));
    }
  }
  if (sourceRenderings.length === 0)
    return gaps[0] ? throwRefusal(gaps[0]) : refuseAt(application, "it has no source with a path or chart", "Add spec.source");
  const rendering = addGaps(sourceRenderings.map((result) => result.rendering).reduce(joinRenderings), gaps);
  const release = sourceRenderings.find((result) => result.release !== undefined)?.release;
  const objects = applyDestinationNamespace(rendering.objects, fieldAt(application, "spec", "destination", "namespace"));
  return { rendering: { ...rendering, objects }, ...(release && { release }) };
}

async function renderSource(originalRequest: SourceRequest): Promise<DeployedRendering> {
  const { source, workspace } = originalRequest;
  const plugin = fieldAt(source, "plugin");
  const pluginFlags = findPluginFlags(plugin?.value, workspace.repository);
  if (plugin?.value && (pluginFlags === undefined || isRegistrySource(source.value)))
    refuseAt(plugin, "config management plugins are never run", checkOutputAdvice, "plugin");
  refuseUnknownOptions(source, "source", knownSourceOptions);
  if (isRegistrySource(source.value)) return renderHelmSource(originalRequest, undefined);
  const pathField = fieldAt(source, "path") ?? refuseAt(source, "its source has no path or chart", "Add one of them");
  const folder = await openRepository(source.value, String(pathField.value), pathField, workspace);
  const request = { ...originalRequest, source: await applyOverrideFiles(originalRequest, folder) };
  const sourceType = await detectSourceType(request.source.value, folder.folder, pathExists);
  if (sourceType === "plugin") {
    const flags = findPluginFlags(valueAt(request.source.value, "plugin"), workspace.repository);
    if (flags === undefined) refuseAt(pathField, "config management plugins are never run", checkOutputAdvice, "plugin");
    const builtRendering = await workspace.buildKustomization(folder, { ...flags, declaration: pathField, edit: (fields) => fields });
    return { rendering: relocateFetchedSources(builtRendering, folder, locateRevision(source)) };
  }
  if (sourceType === "helm") return renderHelmSource(request, folder);
  const rendering = await (sourceType === "kustomize" ? renderKustomizeSource : renderDirectorySource)(request, folder);
  return { rendering: relocateFetchedSources(rendering, folder, locateRevision(source)) };
}

/**
 * Merges the `.argocd-source*.yaml` files in the source's folder over the Application's source. Argo CD Image Updater writes these files.
 */
async function applyOverrideFiles({ source, application, workspace }: SourceRequest, { folder, top }: SourceFolder): Promise<LocatedValue> {
  let mergedSource = source;
  for (const name of [".argocd-source.yaml", `.argocd-source-${stringAt(application.value, "metadata", "name")}.yaml`]) {
    const file = path.join(folder, name);
    const [patch] = path.basename(file) === name ? parseObjects(file, (await workspace.readText(file, top)) ?? "") : [];
    if (patch !== undefined) mergedSource = mergeLocatedValues(mergedSource, patch);
  }
  return mergedSource;
}

function joinRenderings(a: Rendering, b: Rendering): Rendering {
  return {
    ...a,
    ...b,
    objects: [...a.objects, ...b.objects],
    files: new Map([...a.files, ...b.files]),
    ...(a.leftOut && b.leftOut && { leftOut: [...a.leftOut, ...b.leftOut] }),
    ...(a.errors && b.errors && { errors: [...a.errors, ...b.errors] }),
    ...(a.crds && b.crds && { crds: [...a.crds, ...b.crds] }),
    ...(a.notes && b.notes && { notes: [...a.notes, ...b.notes] }),
  };
}

/** Sets the destination namespace on objects that lack one, and keeps only the last of duplicate objects, as Argo CD does. */
function applyDestinationNamespace(objects: readonly RenderedObject[], namespace: LocatedValue | undefined): readonly RenderedObject[] {
  const edits = namespace?.value ? [{ path: ["metadata", "namespace"], newValue: namespace }] : [];
  const objectsWithNamespace = objects.map((object) => (lacksNamespace(object.value) ? setFields(object, edits) : object));
  const getDeduplicationKey = ({ value }: RenderedObject, index: number): string | number =>
    stringAt(value, "metadata", "name") ? `${path.posix.dirname(stringAt(value, "apiVersion") ?? "")} ${getIndexKey(value)}` : index;
  return [...new Map(objectsWithNamespace.map((object, index) => [getDeduplicationKey(object, index), object])).values()];
}

function lacksNamespace(object: Value): boolean {
  const bundledKind = findBundledKind(stringAt(object, "apiVersion") ?? "", stringAt(object, "kind") ?? "");
  return !stringAt(object, "metadata", "namespace") && bundledKind?.namespaced !== false;
}
