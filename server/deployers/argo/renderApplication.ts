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
import { fieldAt, itemsAt, mergeLocated, parseObjects } from "../locatedFields.ts";
import { setFields } from "../objectEdits.ts";
import { relocateFetched } from "../sourceFolders.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { findPluginFlags } from "./buildSettings.ts";
import { renderDirectorySource } from "./directorySource.ts";
import { renderHelmSource } from "./helmSource.ts";
import { renderKustomizeSource } from "./kustomizeSource.ts";
import { detectSourceType, isRegistrySource, locateRevision, openRepository, type SourceRequest } from "./source.ts";

const sourceOptions: readonly string[] = [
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
const checkOutput = 'Check the output of "argocd app manifests" with -f -';

export async function renderApplication(application: LocatedValue, workspace: UnitWorkspace): Promise<DeployedRendering> {
  const hydrator = fieldAt(application, "spec", "sourceHydrator");
  if (hydrator !== undefined) refuseAt(hydrator, "sourceHydrator is not modelled", checkOutput);
  const multiSources = itemsAt(application, "spec", "sources");
  const sources = multiSources.length > 0 ? multiSources : [fieldAt(application, "spec", "source") ?? []].flat();
  const rendered: DeployedRendering[] = [];
  const gaps: Refusal[] = [];
  for (const source of sources) {
    const isOnlyReference = multiSources.length > 0 && !stringAt(source.value, "path") && !isRegistrySource(source.value);
    if (isOnlyReference) continue;
    try {
      rendered.push(await renderSource({ application, source, workspace }));
    } catch (error) {
      gaps.push(toRefusal(error));
    }
  }
  if (rendered.length === 0)
    return gaps[0] ? throwRefusal(gaps[0]) : refuseAt(application, "it has no source with a path or chart", "Add spec.source");
  const rendering = addGaps(rendered.map((result) => result.rendering).reduce(joinRenderings), gaps);
  const release = rendered.find((result) => result.release !== undefined)?.release;
  const objects = withDestination(rendering.objects, fieldAt(application, "spec", "destination", "namespace"));
  return { rendering: { ...rendering, objects }, ...(release && { release }) };
}

async function renderSource(written: SourceRequest): Promise<DeployedRendering> {
  const { source, workspace } = written;
  const plugin = fieldAt(source, "plugin");
  const pluginFlags = findPluginFlags(plugin?.value, workspace.repository);
  if (plugin?.value && (pluginFlags === undefined || isRegistrySource(source.value)))
    refuseAt(plugin, "config management plugins are never run", checkOutput, "plugin");
  refuseUnknownOptions(source, "source", sourceOptions);
  if (isRegistrySource(source.value)) return renderHelmSource(written, undefined);
  const pathField = fieldAt(source, "path") ?? refuseAt(source, "its source has no path or chart", "Add one of them");
  const folder = await openRepository(source.value, String(pathField.value), pathField, workspace);
  const request = { ...written, source: await applyOverrideFiles(written, folder) };
  const type = await detectSourceType(request.source.value, folder.folder, pathExists);
  if (type === "plugin") {
    const flags = findPluginFlags(valueAt(request.source.value, "plugin"), workspace.repository);
    if (flags === undefined) refuseAt(pathField, "config management plugins are never run", checkOutput, "plugin");
    const built = await workspace.buildKustomization(folder, { ...flags, at: pathField, edit: (fields) => fields });
    return { rendering: relocateFetched(built, folder, locateRevision(source)) };
  }
  if (type === "helm") return renderHelmSource(request, folder);
  const rendering = await (type === "kustomize" ? renderKustomizeSource : renderDirectorySource)(request, folder);
  return { rendering: relocateFetched(rendering, folder, locateRevision(source)) };
}

/** Files in the source's folder win over the Application; Argo CD Image Updater writes them. */
async function applyOverrideFiles({ source, application, workspace }: SourceRequest, { folder, top }: SourceFolder): Promise<LocatedValue> {
  let merged = source;
  for (const name of [".argocd-source.yaml", `.argocd-source-${stringAt(application.value, "metadata", "name")}.yaml`]) {
    const file = path.join(folder, name);
    const [patch] = path.basename(file) === name ? parseObjects(file, (await workspace.readText(file, top)) ?? "") : [];
    if (patch !== undefined) merged = mergeLocated(merged, patch);
  }
  return merged;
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

/** Sets the destination namespace. Of an object that occurs twice, Argo CD applies the last. */
function withDestination(objects: readonly RenderedObject[], namespace: LocatedValue | undefined): readonly RenderedObject[] {
  const edits = namespace?.value ? [{ path: ["metadata", "namespace"], part: namespace }] : [];
  const namespaced = objects.map((object) => (lacksNamespace(object.value) ? setFields(object, edits) : object));
  const identify = ({ value }: RenderedObject, index: number): string | number =>
    stringAt(value, "metadata", "name") ? `${path.posix.dirname(stringAt(value, "apiVersion") ?? "")} ${getIndexKey(value)}` : index;
  return [...new Map(namespaced.map((object, index) => [identify(object, index), object])).values()];
}

function lacksNamespace(object: Value): boolean {
  const kind = findBundledKind(stringAt(object, "apiVersion") ?? "", stringAt(object, "kind") ?? "");
  return !stringAt(object, "metadata", "namespace") && kind?.namespaced !== false;
}
