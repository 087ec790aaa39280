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
  /** Runs kustomize without sentinels. Rejects with `Refused`, whose message names files relative to `repositoryRoot`. */
  runPlain(repositoryRoot: string): Promise<readonly Value[]>;
  /**
   * Finds where each object begins in the source files, without another run of kustomize. Undefined if the objects' names are ambiguous.
   */
  locateObjects(plainObjects: Promise<readonly Value[]>): Promise<readonly RenderedObject[] | undefined>;
  /** Finds where each field is written, by building a copy with sentinels in parallel with the plain build. */
  locateFields(plainObjects: Promise<readonly Value[]>): Promise<readonly RenderedObject[]>;
}

export function createBuild(root: Layer, kustomize: Kustomize): KustomizeBuild {
  const layers = [...listLayers(root)];
  const crds = renderCrdFiles(root, layers);
  const isLeftOut = crds === undefined ? (): boolean => false : containsOnlyCrds;

  async function runWithSentinels(addsSentinelKeys: boolean) {
    const sentinels = createSentinels({ keys: addsSentinelKeys, ...collectComparedFields(layers) });
    return { sentinels, ...(await kustomize.build(createCopy(root, isLeftOut, sentinels))) };
  }

  async function locateByAnnotations(objects: readonly Value[]): Promise<readonly RenderedObject[]> {
    const copy = createCopy(root, isLeftOut, "origins");
    const buildOutput = await kustomize.build(copy);
    return attachOrigins(objects, "objects" in buildOutput ? buildOutput.objects : [], copy.findOriginal, root);
  }

  async function locateFields(plainObjects: Promise<readonly Value[]>): Promise<readonly RenderedObject[]> {
    const [objects, firstAttempt] = await Promise.all([plainObjects, runWithSentinels(true)]);
    // Some transformers reject the sentinel keys added to maps, so retry without them.
    const tracedBuild = "objects" in firstAttempt ? firstAttempt : await runWithSentinels(false);
    const locatedObjects =
      "objects" in tracedBuild
        ? attachSources(objects, tracedBuild.objects, tracedBuild.sentinels, listNamespaceSettings(layers))
        : await locateByAnnotations(objects);
    return [...(crds ?? []), ...locatedObjects];
  }

  return {
    async runPlain(repositoryRoot) {
      const plainOutput = await kustomize.build(createCopy(root, isLeftOut));
      if ("objects" in plainOutput) return plainOutput.objects;
      // The plain copy concatenates files, so build the copy with origin annotations, which keeps them separate, to learn which file is
      // broken.
      const perFileOutput = /object\d+\.yaml/.test(plainOutput.problem)
        ? await kustomize.build(createCopy(root, isLeftOut, "origins"))
        : plainOutput;
      if (root.isComponent && !plainOutput.isToolUnavailable)
        throw new Refused("failed", "no kustomization uses this component", root.file);
      const { problem, shortProblem } = "problem" in perFileOutput ? perFileOutput : plainOutput;
      const maskedError = maskError(problem, plainOutput.isToolUnavailable ? [] : listSecretTexts(layers), listPublicNames(layers));
      const cause = restoreFileNames(maskedError, layers, repositoryRoot);
      throw new Refused(plainOutput.isToolUnavailable ? "kubectl" : "failed", cause, root.file, undefined, undefined, shortProblem);
    },
    async locateObjects(plainObjects) {
      const matchedObjects = matchOrigins(await plainObjects, layers);
      return matchedObjects && [...(crds ?? []), ...matchedObjects];
    },
    locateFields,
  };
}

function listNamespaceSettings(layers: readonly Layer[]): readonly NamespaceSetting[] {
  return layers.flatMap((layer) => {
    const namespaceField = layer.fields.get("namespace");
    if (namespaceField === undefined) return [];
    const descendantFiles = [...listLayers(layer)].flatMap(({ file, resources }) => [file, ...resources.map((resource) => resource.file)]);
    const files = new Set(descendantFiles);
    // A component also modifies resources that other layers list.
    return [{ namespaceField, appliesTo: (file: string) => layer.isComponent || files.has(file) }];
  });
}

/** All layers, each once, the outermost first. */
export function listLayers(root: Layer): ReadonlySet<Layer> {
  const layers = new Set([root]);
  for (const layer of layers) for (const child of [...layer.resources, ...layer.components]) if (isLayer(child)) layers.add(child);
  return layers;
}
