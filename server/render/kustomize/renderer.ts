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
  /** Tells apart the builds of one folder with different overrides. */
  readonly cacheKey?: string;
  /** Until the workspace is trusted nothing is run. */
  readonly trusted: boolean;
}

/** Its source is the folder of a kustomization. */
export function createRenderer(): Renderer<string, RenderOptions> {
  const plainBuilds = createLatestResultCache<readonly Value[]>();
  const locatedBuilds = createLatestResultCache<readonly RenderedObject[]>();
  const helm = createChartRenderer();

  async function renderTree(folder: string, options: RenderOptions, external: ExternalInputs): Promise<Rendering> {
    const { root, files, leftOut } = await readLayers(folder, options, external);
    const layers = [...listLayers(root)];
    const asApplied = (objects: readonly RenderedObject[], more: readonly Refusal[] = []): Rendering => ({
      objects,
      files,
      // The next step that fetches the missing base also closes the gaps that follow from it.
      ...(leftOut && { leftOut: [leftOut.refusal, ...more.map((gap) => ({ ...leftOut.refusal, ...gap }))] }),
    });
    const inProcess = renderInProcess(root);
    const local = leftOut === undefined || inProcess !== undefined ? undefined : extractLocalPart(root, layers);
    if (leftOut !== undefined && (inProcess ?? []).length === 0 && local === undefined) throw leftOut;
    if (inProcess !== undefined) return asApplied(inProcess);
    if (!options.trusted)
      throw new Refused("kubectl", "this kustomization needs kubectl, which runs in trusted workspaces only", root.file);
    const built = local?.root ?? root;
    // Units that build a folder as it is written share one build.
    const name = root.isEdited ? `${folder}\n${options.cacheKey}` : folder;
    const { trace = "fields", top } = options;
    const digest = digestInputs(layers, files);
    const locate = (depth: typeof trace): Promise<readonly RenderedObject[]> =>
      locatedBuilds(`${name}\n${depth}`, digest, async () => {
        const build = createBuild(built, createKustomize(options));
        const plain = plainBuilds(name, digest, () => build.runPlain(top));
        return depth === "fields" ? build.locateFields(plain) : ((await build.locateObjects(plain)) ?? locate("fields"));
      });
    const locating = locate(trace);
    if (local === undefined) return asApplied(await locating);
    const objects = await locating.catch((error: unknown) => {
      throw error instanceof Refused && error.refusal.code === "failed" ? leftOut : error;
    });
    const unsure = objects.flatMap((object) => explainUncertainty(object, local) ?? []);
    const sure = objects.filter((object) => explainUncertainty(object, local) === undefined);
    if (sure.length === 0) throw leftOut;
    return asApplied(sure, [...local.leftOut, ...unsure]);
  }

  return {
    async render(folder, options) {
      const [remotes, charts] = [createRemoteEntries(options), createChartInflater(helm, options)];
      const refused = (error: unknown): Rendering => ({ objects: [], files: new Map(), refusal: toRefusal(error) });
      return remotes.relocate(await renderTree(folder, options, { remotes, charts }).then(charts.restore, refused));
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

/** Equal for equal files, and equal edits of the deployer. */
function digestInputs(layers: readonly Layer[], files: ReadonlyMap<string, string>): string {
  const hash = createHash("sha256");
  for (const [file, text] of [...files].sort(([a], [b]) => (a < b ? -1 : 1))) hash.update(`${file}\0${text.length}\0${text}`);
  // Hash the raw bytes too, since inputs may be binary.
  for (const { inputs } of layers)
    for (const { file, content } of inputs.values()) hash.update(`${file}\0${content.length}\0`).update(content);
  const add = (part: LocatedValue): void => {
    const { file, value } = locateValue(part);
    hash.update(`${file}\0${value.start}\0${isMap(part.value) || isList(part.value) ? "" : printJson(part.value)}\0`);
    for (const [name, field] of getFields(part)) {
      hash.update(`${name}\0`);
      add(field);
    }
    for (const item of listItems(part)) add(item);
  };
  for (const [name, part] of layers[0]?.fields ?? []) {
    hash.update(`${name}\0`);
    add(part);
  }
  return hash.digest("base64");
}
