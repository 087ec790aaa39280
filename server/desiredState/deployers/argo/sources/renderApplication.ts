/** Renders all sources of an Application into the one set of objects that a sync applies. */
import path from "node:path";
import { stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../../../shared/schema/bundled.ts";
import { formatKindNamespaceName } from "../../../../io/files/public.ts";
import type { LocatedValue } from "../../../render/locatedValues.ts";
import type { RenderedObject, Rendering, RenderProblem } from "../../../render/model.ts";
import {
  addRenderOmissions,
  throwFailureAt,
  throwRenderErrorAt,
  toRenderProblem,
  withDoubt,
} from "../../../render/refusals.ts";
import type { RenderingWithRelease, SourceFolder, UnitWorkspace } from "../../discovery.ts";
import { fieldAt, itemsAt, mergeLocatedValues, parseLocatedObjects, setFields } from "../../locatedFields.ts";
import { relocateToDeclaringField } from "../../sourceFolders.ts";
import { refuseUnknownOptions } from "../../uncertainty.ts";
import {
  refuseFileAsFolder,
  refuseIncompleteObject,
  refuseIncompleteSource,
  refuseInvalidDestination,
  refuseInvalidRefs,
  refuseSeveralTypes,
  requireChart,
} from "../invalidSpec.ts";
import { findPluginKustomizeFlags } from "./buildSettings.ts";
import { renderDirectorySource } from "./directorySource.ts";
import { renderHelmSource } from "./helmSource.ts";
import { renderKustomizeSource } from "./kustomizeSource.ts";
import {
  detectSourceType,
  findRevisionField,
  isRegistrySource,
  openArgoSourceFolder,
  type SourceRenderRequest,
} from "./source.ts";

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

export async function renderApplication(
  application: LocatedValue,
  workspace: UnitWorkspace,
): Promise<RenderingWithRelease> {
  const hydrator = fieldAt(application, "spec", "sourceHydrator");
  if (hydrator !== undefined)
    throwRenderErrorAt(hydrator, "sourceHydrator is not modelled", checkOutputAdvice, "plugin");
  refuseInvalidDestination(application);
  const multiSources = itemsAt(application, "spec", "sources");
  refuseInvalidRefs(multiSources);
  const singleSource = multiSources.length > 0 ? undefined : fieldAt(application, "spec", "source");
  const sources = singleSource === undefined ? multiSources : [singleSource];
  const sourceRenderings: RenderingWithRelease[] = [];
  const problems: RenderProblem[] = [];
  const doubtsBySource = new Map<LocatedValue, string>();
  for (const source of sources) {
    const rendersNothing = !stringAt(source.value, "path") && !isRegistrySource(source.value);
    if (rendersNothing && multiSources.length > 0 && valueAt(source.value, "ref")) continue;
    try {
      const markSourceUncertain = (doubt: string): void => void doubtsBySource.set(source, doubt);
      sourceRenderings.push(
        await renderSource({ application, source, workspace: { ...workspace, markSourceUncertain } }),
      );
    } catch (error) {
      problems.push(withDoubt(toRenderProblem(error), doubtsBySource.get(source)));
    }
  }
  // One source that fails stops the sync, whatever is unknown about the others.
  const failure = problems.find((problem) => problem.failure !== undefined);
  const [doubt] = doubtsBySource.values();
  if (failure === undefined && doubt !== undefined) workspace.markSourceUncertain(doubt);
  if (sourceRenderings.length === 0) {
    const refusal =
      failure ??
      problems[0] ??
      throwRenderErrorAt(application, "it has no source with a path or chart", "Add spec.source");
    const otherProblems = problems.filter((problem) => problem !== refusal);
    return { rendering: addRenderOmissions({ objects: [], files: new Map(), refusal }, otherProblems) };
  }
  const rendering = addRenderOmissions(
    sourceRenderings.map((result) => result.rendering).reduce(joinRenderings),
    problems,
  );
  refuseIncompleteObject(rendering);
  const release = sourceRenderings.find((result) => result.release !== undefined)?.release;
  const objects = applyDestinationNamespace(
    rendering.objects,
    fieldAt(application, "spec", "destination", "namespace"),
  );
  // Without a remote to compare the URLs with, a folder is only assumed to be the source.
  const hasKnownSource =
    workspace.repository.remoteUrls.length > 0 &&
    sources.every(({ value }) => stringAt(value, "repoURL")?.includes("${") === false);
  return { rendering: { ...rendering, objects, hasKnownSource }, ...(release && { release }) };
}

async function renderSource(originalRequest: SourceRenderRequest): Promise<RenderingWithRelease> {
  const { source, workspace } = originalRequest;
  refuseIncompleteSource(source);
  refuseSeveralTypes(source);
  const plugin = fieldAt(source, "plugin");
  const pluginFlags = findPluginKustomizeFlags(plugin?.value, workspace.repository);
  if (plugin?.value && (pluginFlags === undefined || isRegistrySource(source.value)))
    throwRenderErrorAt(plugin, "config management plugins are never run", checkOutputAdvice, "plugin");
  refuseUnknownOptions(source, "source", knownSourceOptions);
  if (isRegistrySource(source.value)) return renderHelmSource(originalRequest, undefined);
  const pathField = fieldAt(source, "path");
  if (!pathField?.value)
    throwFailureAt(pathField ?? source, "its source has no path or chart", 'Add one of them. The root is "."');
  const folder = await openArgoSourceFolder(source.value, String(pathField.value), pathField, workspace);
  await refuseFileAsFolder(folder, pathField);
  const request = { ...originalRequest, source: await mergeArgocdSourceFiles(originalRequest, folder) };
  refuseSeveralTypes(request.source);
  const sourceType = await detectSourceType(request.source.value, folder.folder, workspace.exists);
  if (sourceType === "plugin") {
    const flags = findPluginKustomizeFlags(valueAt(request.source.value, "plugin"), workspace.repository);
    if (flags === undefined)
      throwRenderErrorAt(pathField, "config management plugins are never run", checkOutputAdvice, "plugin");
    const builtRendering = await workspace.buildKustomization(folder, {
      ...flags,
      declaration: pathField,
      editKustomization: (fields) => fields,
    });
    return { rendering: relocateToDeclaringField(builtRendering, folder, findRevisionField(source)) };
  }
  if (sourceType === "helm") {
    await requireChart(folder, pathField, workspace);
    return renderHelmSource(request, folder);
  }
  const rendering = await (sourceType === "kustomize" ? renderKustomizeSource : renderDirectorySource)(request, folder);
  return { rendering: relocateToDeclaringField(rendering, folder, findRevisionField(source)) };
}

/**
 * Merges the `.argocd-source*.yaml` files in the source's folder over the Application's source. Argo CD Image Updater
 * writes these files.
 */
async function mergeArgocdSourceFiles(
  { source, application, workspace }: SourceRenderRequest,
  { folder, top }: SourceFolder,
): Promise<LocatedValue> {
  let mergedSource = source;
  for (const name of [
    ".argocd-source.yaml",
    `.argocd-source-${stringAt(application.value, "metadata", "name")}.yaml`,
  ]) {
    const file = path.join(folder, name);
    if (path.basename(file) !== name) continue;
    const text = await workspace.readText(file, top);
    if (text === undefined) continue;
    const [patch] = parseLocatedObjects(file, text);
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
    isFullyTraced: a.isFullyTraced === true && b.isFullyTraced === true,
    ...(a.leftOut && b.leftOut && { leftOut: [...a.leftOut, ...b.leftOut] }),
    ...(a.possibleFailures &&
      b.possibleFailures && { possibleFailures: [...a.possibleFailures, ...b.possibleFailures] }),
    ...(a.errors && b.errors && { errors: [...a.errors, ...b.errors] }),
    ...(a.crds && b.crds && { crds: [...a.crds, ...b.crds] }),
    ...(a.notes && b.notes && { notes: [...a.notes, ...b.notes] }),
  };
}

/**
 * Sets the destination namespace on objects that lack one, and keeps only the last of duplicate objects, as Argo CD
 * does.
 */
function applyDestinationNamespace(
  objects: readonly RenderedObject[],
  namespace: LocatedValue | undefined,
): readonly RenderedObject[] {
  const edits = namespace?.value ? [{ path: ["metadata", "namespace"], newValue: namespace }] : [];
  const objectsWithNamespace = objects.map((object) =>
    lacksNamespace(object.value) ? setFields(object, edits) : object,
  );
  const getDeduplicationKey = ({ value }: RenderedObject, index: number): string | number =>
    stringAt(value, "metadata", "name")
      ? `${path.posix.dirname(stringAt(value, "apiVersion") ?? "")} ${formatKindNamespaceName(value)}`
      : index;
  return [
    ...new Map(objectsWithNamespace.map((object, index) => [getDeduplicationKey(object, index), object])).values(),
  ];
}

function lacksNamespace(object: Value): boolean {
  const bundledKind = findBundledKind(stringAt(object, "apiVersion") ?? "", stringAt(object, "kind") ?? "");
  return !stringAt(object, "metadata", "namespace") && bundledKind?.namespaced !== false;
}
