import type { Value } from "../../../shared/fieldpath/value.ts";
import { maskError } from "../maskError.ts";
import { Refused, type RenderedObject } from "../model.ts";
import { collectComparedFields, createCopy } from "./copies.ts";
import { restoreFileNames } from "./errorText.ts";
import { containsOnlyCrds, renderCrdFiles } from "./inProcess.ts";
import { isLayer, type Layer } from "./layerModel.ts";
import { attachOrigins, matchOrigins } from "./origins.ts";
import type { Kustomize } from "./runKustomize.ts";
import { listPublicNames, listSecretTexts } from "./secretTexts.ts";
import { createSentinels } from "./sentinels.ts";
import { attachSources, type NamespaceSetting } from "./sources.ts";

export interface KustomizeBuild {
  /** Rejects with `Refused`, whose message names files relative to `repositoryRoot`. */
  runPlain(repositoryRoot: string): Promise<readonly Value[]>;
  /** Finds where each object begins without another run; undefined where their names do not tell. */
  locateObjects(plain: Promise<readonly Value[]>): Promise<readonly RenderedObject[] | undefined>;
  /** Finds where each field is written, by a copy with sentinels that is built beside the plain one. */
  locateFields(plain: Promise<readonly Value[]>): Promise<readonly RenderedObject[]>;
}

export function createBuild(root: Layer, kustomize: Kustomize): KustomizeBuild {
  const layers = [...listLayers(root)];
  const crds = renderCrdFiles(root, layers);
  const isLeftOut = crds === undefined ? (): boolean => false : containsOnlyCrds;

  async function runWithSentinels(keys: boolean) {
    const sentinels = createSentinels({ keys, ...collectComparedFields(layers) });
    return { sentinels, ...(await kustomize.build(createCopy(root, isLeftOut, sentinels))) };
  }

  async function locateByAnnotations(objects: readonly Value[]): Promise<readonly RenderedObject[]> {
    const copy = createCopy(root, isLeftOut, "origins");
    const built = await kustomize.build(copy);
    return attachOrigins(objects, "objects" in built ? built.objects : [], copy.findOriginal, root);
  }

  async function locateFields(plain: Promise<readonly Value[]>): Promise<readonly RenderedObject[]> {
    const [objects, first] = await Promise.all([plain, runWithSentinels(true)]);
    // Some transformers reject the extra keys.
    const traced = "objects" in first ? first : await runWithSentinels(false);
    const located =
      "objects" in traced
        ? attachSources(objects, traced.objects, traced.sentinels, namespacesIn(layers))
        : await locateByAnnotations(objects);
    return [...(crds ?? []), ...located];
  }

  return {
    async runPlain(repositoryRoot) {
      const plain = await kustomize.build(createCopy(root, isLeftOut));
      if ("objects" in plain) return plain.objects;
      // The plain copy joins files, so only the copy with origins shows which file is broken.
      const unjoined = /object\d+\.yaml/.test(plain.problem) ? await kustomize.build(createCopy(root, isLeftOut, "origins")) : plain;
      const masked = maskError(
        ("problem" in unjoined ? unjoined : plain).problem,
        plain.isMissing ? [] : listSecretTexts(layers),
        listPublicNames(layers),
      );
      const cause = restoreFileNames(masked, layers, repositoryRoot);
      const problem = root.isComponent && !plain.isMissing ? "no kustomization uses this component" : cause;
      throw new Refused(plain.isMissing ? "kubectl" : "failed", problem, root.file);
    },
    async locateObjects(plain) {
      const matched = matchOrigins(await plain, layers);
      return matched && [...(crds ?? []), ...matched];
    },
    locateFields,
  };
}

function namespacesIn(layers: readonly Layer[]): readonly NamespaceSetting[] {
  return layers.flatMap((layer) => {
    const part = layer.fields.get("namespace");
    if (part === undefined) return [];
    const below = [...listLayers(layer)].flatMap(({ file, resources }) => [file, ...resources.map((one) => one.file)]);
    const files = new Set(below);
    // A component also modifies resources that other layers list.
    return [{ part, reaches: (file: string) => layer.isComponent || files.has(file) }];
  });
}

/** All layers, each once, the outermost first. */
export function listLayers(root: Layer): ReadonlySet<Layer> {
  const all = new Set([root]);
  for (const layer of all) for (const below of [...layer.resources, ...layer.components]) if (isLayer(below)) all.add(below);
  return all;
}
