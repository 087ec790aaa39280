import type { Value } from "../../../../shared/fieldpath/value.ts";
import { maskKustomizeError } from "../../../../shared/masking/kustomizeErrors.ts";
import { RenderError, type RenderedObject } from "../model.ts";
import { throwRenderError, withDoubt } from "../refusals.ts";
import type { RenderContext } from "../renderer.ts";
import type { QueueBuild } from "./buildQueue.ts";
import { explainKustomizeError, findKustomizeDoubt, locateQuotedInput } from "./certainFailures.ts";
import { collectFieldsUsedInSelectors, createSanitizedTree, type KustomizeFiles } from "./copies.ts";
import { restoreFileNames } from "./errorText.ts";
import { containsOnlyCrds, renderCrdFiles } from "./inProcess.ts";
import { type KustomizeLayer, type KustomizeReadOptions, listDocuments, listKustomizeLayers } from "./layerModel.ts";
import { countMergeableObjects } from "./mergedTrees.ts";
import { locateByOriginAnnotation, locateObjectsByKindAndName } from "./origins.ts";
import type { KustomizeOutput, KustomizeRunOptions } from "./runKustomize.ts";
import { createSentinels } from "./sentinels.ts";
import { reuseOrBuild } from "./sharedOutputs.ts";
import { attachFieldSources } from "./sources.ts";

export interface KustomizeBuild {
  /**
   * Runs kustomize without sentinels. Rejects with `RenderError`, whose message names files relative to
   * `repositoryRoot`.
   */
  runWithoutSentinels(repositoryRoot: string): Promise<readonly Value[]>;
  /**
   * Finds where each object begins in the source files, without another run of kustomize. Undefined if the objects'
   * names are ambiguous.
   */
  locateObjects(plainObjects: Promise<readonly Value[]>): Promise<readonly RenderedObject[] | undefined>;
  /** Finds where each field is written, by building a copy with sentinels in parallel with the plain build. */
  locateFields(plainObjects: Promise<readonly Value[]>): Promise<readonly RenderedObject[]>;
}

/** `digest` identifies all inputs of the tree, independently of the repository's location on disk. */
export function createKustomizeBuild(
  root: KustomizeLayer,
  queueBuild: QueueBuild,
  options: KustomizeRunOptions &
    Pick<RenderContext, "sharedOutputs" | "trace" | "isTrial" | "isBuiltByKubectl"> &
    Pick<KustomizeReadOptions, "overrides">,
  digest: string,
): KustomizeBuild {
  const layers = [...listKustomizeLayers(root)];
  const crds = renderCrdFiles(root, options.trace === undefined);
  const isOmittedFromCopy = crds === undefined ? (): boolean => false : containsOnlyCrds;
  const objectCount = countMergeableObjects(layers, isOmittedFromCopy);

  const build = (variant: string, copy: KustomizeFiles): Promise<KustomizeOutput> =>
    reuseOrBuild(options.sharedOutputs, `${digest} ${variant}`, options.isTrial === true, () =>
      queueBuild(copy, objectCount, options),
    );

  async function runWithSentinels(addsSentinelKeys: boolean) {
    const sentinels = createSentinels({ addsSentinelKeys, ...collectFieldsUsedInSelectors(layers) });
    return {
      sentinels,
      ...(await build(`traced ${addsSentinelKeys}`, createSanitizedTree(root, isOmittedFromCopy, sentinels))),
    };
  }

  async function runWithOrigins() {
    const copy = createSanitizedTree(root, isOmittedFromCopy, "origins");
    return { findOriginal: copy.findOriginal, ...(await queueBuild(copy, undefined, options)) };
  }

  async function locateFields(plainObjects: Promise<readonly Value[]>): Promise<readonly RenderedObject[]> {
    const [objects, firstAttempt] = await Promise.all([plainObjects, runWithSentinels(true)]);
    // Some transformers reject the sentinel keys added to maps, so retry without them.
    const tracedBuild = "objects" in firstAttempt ? firstAttempt : await runWithSentinels(false);
    if ("objects" in tracedBuild)
      return attachFieldSources(objects, tracedBuild.objects, tracedBuild.sentinels, layers);
    const annotated = await runWithOrigins();
    return locateByOriginAnnotation(
      objects,
      "objects" in annotated ? annotated.objects : [],
      annotated.findOriginal,
      root,
    );
  }

  return {
    async runWithoutSentinels(repositoryRoot) {
      const plainOutput = await build("plain", createSanitizedTree(root, isOmittedFromCopy));
      if ("objects" in plainOutput) return plainOutput.objects;
      // The plain copy concatenates manifest files, so its error does not show which file is broken. To find that file,
      // build the copy with origin annotations, which keeps the files separate.
      const perFileOutput = /object\d+\.yaml/.test(plainOutput.problem) ? await runWithOrigins() : plainOutput;
      if (root.isComponent && !plainOutput.isToolUnavailable && !options.overrides && !options.isBuiltByKubectl)
        throw new RenderError("failed", "no kustomization uses this component", root.file);
      const { problem, shortProblem } = "problem" in perFileOutput ? perFileOutput : plainOutput;
      const layerInputs = layers.map((layer) => ({ ...layer, resources: listDocuments(layer.resources) }));
      const maskedError = maskKustomizeError(problem, plainOutput.isToolUnavailable ? [] : layerInputs);
      const code = plainOutput.isAtLimit ? "tooLarge" : plainOutput.isToolUnavailable ? "kubectl" : "failed";
      const message = restoreFileNames(maskedError, layers, repositoryRoot);
      const { refusal } = new RenderError(code, message, root.file, { shortMessage: shortProblem });
      if (plainOutput.isToolUnavailable) return throwRenderError(refusal);
      const failure = {
        ...refusal,
        failure: {},
        ...locateQuotedInput(problem, layers),
        ...explainKustomizeError(maskedError, layers),
      };
      const doubt = findKustomizeDoubt({ ...plainOutput, problem }, layers, options.overrides);
      return throwRenderError(withDoubt(failure, doubt));
    },
    async locateObjects(plainObjects) {
      const matchedObjects = locateObjectsByKindAndName(await plainObjects, layers);
      return matchedObjects && [...(crds ?? []), ...matchedObjects];
    },
    locateFields: async (plainObjects) => [...(crds ?? []), ...(await locateFields(plainObjects))],
  };
}
