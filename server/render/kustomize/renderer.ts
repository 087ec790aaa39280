/**
 * From a kustomization to the objects that are applied, and for each of their fields the place that sets it.
 * Invariants: kustomize never sees the user's folder, only copies of what we read and understood; it runs in trusted workspaces only, and not
 * where we know its answer.
 */
import { createHash } from "node:crypto";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { createLatestResultCache } from "../../common/lruCache.ts";
import { fieldsOf, itemsOf, type LocatedValue, placeOf } from "../locatedValues.ts";
import { type Refusal, Refused, type RenderedObject, type Rendering } from "../model.ts";
import type { RenderContext, Renderer } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { type Copy, comparedIn, copyOf } from "./copies.ts";
import { restoreFileNames } from "./errorText.ts";
import { definitionsIn, holdsDefinitions, renderInProcess } from "./inProcess.ts";
import { isLayer, type Layer, type ReadOptions } from "./layerModel.ts";
import { readLayers } from "./layers.ts";
import { type LocalPart, localPart } from "./localPart.ts";
import { withOrigins } from "./origins.ts";
import { createKustomize, type Kustomize } from "./runKustomize.ts";
import { createSentinels } from "./sentinels.ts";
import { type NamespaceSetting, withSources } from "./sources.ts";

export interface RenderOptions extends ReadOptions, RenderContext, Omit<IsolationOptions, "signal"> {
  /** Tells apart the builds of one folder with different overrides. */
  readonly cacheKey?: string;
  /** Until the workspace is trusted nothing is run. */
  readonly trusted: boolean;
}

/** Its source is the folder of a kustomization. */
export function createRenderer(): Renderer<string, RenderOptions> {
  const kept = createLatestResultCache<readonly RenderedObject[]>();
  return {
    async render(folder, options) {
      try {
        const { root, files, leftOut } = await readLayers(folder, options);
        const layers = [...layersFrom(root)];
        const asApplied = (objects: readonly RenderedObject[], more: readonly Refusal[] = []): Rendering => ({
          objects,
          files,
          ...(leftOut && { leftOut: [leftOut.refusal, ...more] }),
        });
        const plainly = renderInProcess(root);
        const local = leftOut === undefined || plainly !== undefined ? undefined : localPart(root, layers);
        if (leftOut !== undefined && (plainly ?? []).length === 0 && local === undefined) throw leftOut;
        if (plainly !== undefined) return asApplied(plainly);
        if (!options.trusted)
          throw new Refused("kubectl", "Not checked: this kustomization needs kubectl, which runs in trusted workspaces only", root.file);
        const built = local?.root ?? root;
        const name = [folder, options.cacheKey].join("\n");
        const known = kept(name, digestOf(layers, files), () =>
          build(built, [...layersFrom(built)], createKustomize(options), options.top),
        );
        if (local === undefined) return asApplied(await known);
        const objects = await known.catch((error: unknown) => {
          throw error instanceof Refused && error.refusal.code === "failed" ? leftOut : error;
        });
        const unsure = objects.flatMap((object) => unsureOf(object, local) ?? []);
        const sure = objects.filter((object) => unsureOf(object, local) === undefined);
        if (sure.length === 0) throw leftOut;
        return asApplied(sure, [...local.leftOut, ...unsure]);
      } catch (error) {
        if (error instanceof Refused) return { objects: [], files: new Map(), refusal: error.refusal };
        throw error;
      }
    },
  };
}

/** Whether something can be said of what is here without what lies elsewhere. */
export function standsAlone(root: Layer): boolean {
  return (renderInProcess(root) ?? []).length > 0 || localPart(root, [...layersFrom(root)]) !== undefined;
}

/** Why an object may not be what is applied, where another that lies elsewhere decides. */
function unsureOf({ value, sources }: RenderedObject, { namesElsewhere }: LocalPart): Refusal | undefined {
  const [name, source] = [namesElsewhere(value), sources.get("")];
  if (name === undefined) return undefined;
  const message = `Not checked: it names ${name}, which may come from elsewhere under another name`;
  return { code: "remote", message, file: source?.file ?? "", range: source?.value ?? { start: 0, end: 0 } };
}

async function build(root: Layer, layers: readonly Layer[], kustomize: Kustomize, top: string): Promise<readonly RenderedObject[]> {
  const definitions = definitionsIn(root, layers);
  const isLeftOut = definitions === undefined ? (): boolean => false : holdsDefinitions;
  const compared = comparedIn(layers);
  const markedWith = (keys: boolean): { sentinels: ReturnType<typeof createSentinels>; built: ReturnType<Kustomize["build"]> } => {
    const sentinels = createSentinels({ keys, ...compared });
    return { sentinels, built: kustomize.build(copyOf(root, isLeftOut, sentinels)) };
  };
  const first = markedWith(true);
  const [plain, marked] = await Promise.all([kustomize.build(copyOf(root, isLeftOut)), first.built]);
  if ("problem" in plain) {
    // The plain copy joins files, so only the other one tells which file is broken.
    const apart = /object\d+\.yaml/.test(plain.problem) ? await kustomize.build(copyOf(root, isLeftOut, "origins")) : plain;
    const cause = restoreFileNames(("problem" in apart ? apart : plain).problem, layers, top);
    const problem = root.isComponent && !plain.isMissing ? "no kustomization uses this component" : cause;
    throw new Refused(plain.isMissing ? "kubectl" : "failed", `Not checked: ${problem}`, root.file);
  }
  // Something may not like a key that it does not know.
  const { sentinels, built } = "objects" in marked ? first : markedWith(false);
  const twins = await built;
  const all = plain.objects;
  const objects =
    "objects" in twins
      ? withSources(all, twins.objects, sentinels, namespacesIn(layers))
      : await withOriginsBy(kustomize, copyOf(root, isLeftOut, "origins"), all, root);
  return [...(definitions ?? []), ...objects];
}

async function withOriginsBy(kustomize: Kustomize, copy: Copy, all: readonly Value[], root: Layer): Promise<readonly RenderedObject[]> {
  const built = await kustomize.build(copy);
  return withOrigins(all, "objects" in built ? built.objects : [], copy.originOf, root);
}

/** Equal for equal files, and equal edits of the deployer. */
function digestOf(layers: readonly Layer[], files: ReadonlyMap<string, string>): string {
  const hash = createHash("sha256");
  for (const [file, text] of [...files].sort(([a], [b]) => (a < b ? -1 : 1))) hash.update(`${file}\0${text.length}\0${text}`);
  // What is no text.
  for (const { inputs } of layers)
    for (const { file, content } of inputs.values()) hash.update(`${file}\0${content.length}\0`).update(content);
  const add = (part: LocatedValue): void => {
    const { file, value } = placeOf(part);
    hash.update(`${file}\0${value.start}\0${isMap(part.value) || isList(part.value) ? "" : printJson(part.value)}\0`);
    for (const [name, field] of fieldsOf(part)) {
      hash.update(`${name}\0`);
      add(field);
    }
    for (const item of itemsOf(part)) add(item);
  };
  for (const [name, part] of layers[0]?.fields ?? []) {
    hash.update(`${name}\0`);
    add(part);
  }
  return hash.digest("base64");
}

/** All layers, each once, the outermost first. */
function layersFrom(root: Layer): ReadonlySet<Layer> {
  const all = new Set([root]);
  for (const layer of all) for (const below of [...layer.resources, ...layer.components]) if (isLayer(below)) all.add(below);
  return all;
}

function namespacesIn(layers: readonly Layer[]): readonly NamespaceSetting[] {
  return layers.flatMap((layer) => {
    const part = layer.fields.get("namespace");
    if (part === undefined) return [];
    const below = [...layersFrom(layer)].flatMap(({ file, resources }) => [file, ...resources.map((one) => one.file)]);
    const files = new Set(below);
    // A component changes what others list.
    return [{ part, reaches: (file: string) => layer.isComponent || files.has(file) }];
  });
}
