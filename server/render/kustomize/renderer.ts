/**
 * Renders a kustomization into objects, with the source location of each field.
 * Invariants: kustomize sees only sanitized copies, never the user's folder; it runs only in trusted workspaces, and only if
 * in-process rendering is not enough.
 */

import { createHash } from "node:crypto";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { createLatestResultCache } from "../../common/lruCache.ts";
import { createChartRenderer } from "../helm/renderer.ts";
import { getFields, type LocatedValue, listItems, locateValue } from "../locatedValues.ts";
import { type Refusal, Refused, type RenderedObject, type Rendering } from "../model.ts";
import { toRefusal } from "../refusals.ts";
import type { RenderContext, Renderer } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { createBuild, listLayers } from "./build.ts";
import { createChartInflater } from "./helmCharts.ts";
import { renderInProcess } from "./inProcess.ts";
import type { Layer, ReadOptions } from "./layerModel.ts";
import { type ExternalInputs, readLayers } from "./layers.ts";
import { extractLocalPart, type LocalPart } from "./localPart.ts";
import { createRemoteEntries } from "./remoteEntries.ts";
import { createKustomize } from "./runKustomize.ts";

export interface RenderOptions extends ReadOptions, RenderContext, Omit<IsolationOptions, "signal"> {
  /** Distinguishes cached builds of the same folder that use different overrides. */
  readonly cacheKey?: string;
  /** Whether the workspace is trusted. No program is run until it is. */
  readonly trusted: boolean;
}

/** Creates the kustomize renderer. The source that it renders is the path of a kustomization's folder. */
export function createRenderer(): Renderer<string, RenderOptions> {
  const getPlainBuild = createLatestResultCache<readonly Value[]>();
  const getLocatedBuild = createLatestResultCache<readonly RenderedObject[]>();
  const helm = createChartRenderer();

  async function renderTree(folder: string, options: RenderOptions, external: ExternalInputs): Promise<Rendering> {
    const { root, files, leftOut } = await readLayers(folder, options, external);
    const layers = [...listLayers(root)];
    const toRendering = (objects: readonly RenderedObject[], extraGaps: readonly Refusal[] = []): Rendering => ({
      objects,
      files,
      // Gaps caused by a missing remote base inherit its next step, since fetching the base resolves them too.
      ...(leftOut && { leftOut: [leftOut.refusal, ...extraGaps.map((gap) => ({ ...leftOut.refusal, ...gap }))] }),
    });
    const inProcessObjects = renderInProcess(root);
    const localPart = leftOut === undefined || inProcessObjects !== undefined ? undefined : extractLocalPart(root, layers);
    if (leftOut !== undefined && (inProcessObjects ?? []).length === 0 && localPart === undefined) throw leftOut;
    if (inProcessObjects !== undefined) return toRendering(inProcessObjects);
    if (!options.trusted)
      throw new Refused("kubectl", "this kustomization needs kubectl, which runs in trusted workspaces only", root.file);
    const rootToBuild = localPart?.root ?? root;
    // Units that build a folder without deployer edits share one cached build.
    const buildKey = root.isEdited ? `${folder}\n${options.cacheKey}` : folder;
    const { trace = "fields", top } = options;
    const digest = digestInputs(layers, files);
    const buildAndLocate = (depth: typeof trace): Promise<readonly RenderedObject[]> =>
      getLocatedBuild(`${buildKey}\n${depth}`, digest, async () => {
        const build = createBuild(rootToBuild, createKustomize(options));
        const plainObjects = getPlainBuild(buildKey, digest, () => build.runPlain(top));
        return depth === "fields"
          ? build.locateFields(plainObjects)
          : ((await build.locateObjects(plainObjects)) ?? buildAndLocate("fields"));
      });
    const objectsPromise = buildAndLocate(trace);
    if (localPart === undefined) return toRendering(await objectsPromise);
    const objects = await objectsPromise.catch((error: unknown) => {
      throw error instanceof Refused && error.refusal.code === "failed" ? leftOut : error;
    });
    const uncertaintyGaps = objects.flatMap((object) => explainUncertainty(object, localPart) ?? []);
    const certainObjects = objects.filter((object) => explainUncertainty(object, localPart) === undefined);
    if (certainObjects.length === 0) throw leftOut;
    return toRendering(certainObjects, [...localPart.leftOut, ...uncertaintyGaps]);
  }

  return {
    async render(folder, options) {
      const [remotes, charts] = [createRemoteEntries(options), createChartInflater(helm, options)];
      const toRefusedRendering = (error: unknown): Rendering => ({ objects: [], files: new Map(), refusal: toRefusal(error) });
      return remotes.relocate(await renderTree(folder, options, { remotes, charts }).then(charts.restore, toRefusedRendering));
    },
  };
}

/** Whether any local objects can be rendered without the remote resources. */
export function canRenderLocalPart(root: Layer): boolean {
  return (renderInProcess(root) ?? []).length > 0 || extractLocalPart(root, [...listLayers(root)]) !== undefined;
}

/** Explains why an object's rendering is uncertain, if it depends on a remote object. */
function explainUncertainty({ value, sources }: RenderedObject, { findExternalReference }: LocalPart): Refusal | undefined {
  const [name, source] = [findExternalReference(value), sources.get("")];
  if (name === undefined) return undefined;
  const message = `it names ${name}, which may come from elsewhere under another name`;
  return { code: "remote", message, file: source?.file ?? "", range: source?.value ?? { start: 0, end: 0 } };
}

/** Hashes everything that a build depends on: the input files and the deployer's edits to the root kustomization. */
function digestInputs(layers: readonly Layer[], files: ReadonlyMap<string, string>): string {
  const hash = createHash("sha256");
  for (const [file, text] of [...files].sort(([a], [b]) => (a < b ? -1 : 1))) hash.update(`${file}\0${text.length}\0${text}`);
  // Hash the raw bytes too, since inputs may be binary.
  for (const { inputs } of layers)
    for (const { file, content } of inputs.values()) hash.update(`${file}\0${content.length}\0`).update(content);
  const hashLocatedValue = (locatedValue: LocatedValue): void => {
    const { file, value } = locateValue(locatedValue);
    hash.update(
      `${file}\0${value.start}\0${isMap(locatedValue.value) || isList(locatedValue.value) ? "" : printJson(locatedValue.value)}\0`,
    );
    for (const [name, field] of getFields(locatedValue)) {
      hash.update(`${name}\0`);
      hashLocatedValue(field);
    }
    for (const item of listItems(locatedValue)) hashLocatedValue(item);
  };
  for (const [name, field] of layers[0]?.fields ?? []) {
    hash.update(`${name}\0`);
    hashLocatedValue(field);
  }
  return hash.digest("base64");
}
