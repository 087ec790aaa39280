/**
 * Renders a kustomization into objects, with the source location of each field.
 * Invariants: kustomize sees only sanitized copies, never the user's folder; it runs only in trusted workspaces, and
 * only if in-process rendering is not enough.
 */

import { createHash } from "node:crypto";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { createLatestResultCache } from "../../../io/caching/lruCache.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import { createChartRenderer } from "../helm/renderer.ts";
import { RenderError, type RenderedObject, type Rendering, type RenderProblem } from "../model.ts";
import { addRenderOmissions, throwRenderError, toRenderProblem, withDoubt } from "../refusals.ts";
import type { RenderContext, Renderer } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { createKustomizeBuild } from "./build.ts";
import { createBuildQueue } from "./buildQueue.ts";
import { markGeneratedReferences } from "./generators.ts";
import { createChartInflater } from "./helmCharts.ts";
import { renderWithoutKustomize } from "./inProcess.ts";
import { type KustomizeLayer, type KustomizeReadOptions, listKustomizeLayers } from "./layerModel.ts";
import { type KustomizationTree, readKustomizationTree } from "./layers.ts";
import { extractTreeWithoutRemotes, listExternalReferences } from "./localPart.ts";
import { withOverrides } from "./overrides.ts";
import { createRemoteResourceResolver } from "./remoteEntries.ts";
import { withUnknownSecretValues } from "./secretInputs.ts";
import { mapFieldSourcesAsWritten } from "./sources.ts";

export interface KustomizeRenderOptions extends KustomizeReadOptions, RenderContext, Omit<IsolationOptions, "signal"> {
  /** Distinguishes cached builds of the same folder that use different overrides. */
  readonly cacheKey?: string;
  /** Set for the build without the overlay's overrides, which is cached beside the real one. */
  readonly omitsOverrides?: true;
  /** Whether the workspace is trusted. No program is run until it is. */
  readonly trusted: boolean;
}

type LocatedObjects = Required<Pick<Rendering, "objects" | "isFullyTraced">>;

/** Creates the kustomize renderer. The source that it renders is the path of a kustomization's folder. */
export function createKustomizeRenderer(): Renderer<string, KustomizeRenderOptions> {
  const getPlainBuild = createLatestResultCache<readonly Value[]>();
  const getLocatedBuild = createLatestResultCache<LocatedObjects>();
  const helm = createChartRenderer();
  let renderCount = 0;
  let peakRenderCount = 0;
  const queueBuild = createBuildQueue(() => peakRenderCount);

  async function renderTree(
    folder: string,
    options: KustomizeRenderOptions,
    tree: KustomizationTree,
  ): Promise<Rendering> {
    const { generatorGaps, unreadSecretInputs } = tree;
    const firstGap = generatorGaps[0] ?? unreadSecretInputs[0]?.problem;
    if (firstGap === undefined) return buildTree(folder, options, tree);
    // A patch or replacement may refer to a generated object or key that is missing here. The real build would not fail
    // on that, so report the gap instead of kustomize's error.
    const builtRendering = await buildTree(folder, options, tree).catch((error: unknown) => {
      if (!(error instanceof RenderError) || error.refusal.code !== "failed") throw error;
      if (generatorGaps.length > 0 || hasReplacements(tree.root)) throwRenderError(firstGap);
      throw error;
    });
    const rendering =
      unreadSecretInputs.length === 0 ? builtRendering : withUnknownSecretValues(builtRendering, unreadSecretInputs);
    if (generatorGaps.length === 0) return rendering;
    return addRenderOmissions({ ...rendering, objects: markGeneratedReferences(rendering.objects) }, generatorGaps);
  }

  async function buildTree(
    folder: string,
    options: KustomizeRenderOptions,
    { root, files, leftOut }: KustomizationTree,
  ): Promise<Rendering> {
    const toRendering = (located: LocatedObjects, extraGaps: readonly RenderProblem[] = []): Rendering => ({
      ...located,
      files,
      // Gaps caused by a missing remote base inherit its next step, since fetching the base resolves them too.
      ...(leftOut && {
        leftOut: [
          leftOut.refusal,
          ...extraGaps.map((gap) => ({ ...leftOut.refusal, ...gap, code: leftOut.refusal.code })),
        ],
      }),
    });
    const inProcessObjects = renderWithoutKustomize(root, options.trace === undefined);
    const treeWithoutRemotes =
      leftOut === undefined || inProcessObjects !== undefined ? undefined : extractTreeWithoutRemotes(root);
    if (leftOut !== undefined && (inProcessObjects ?? []).length === 0 && treeWithoutRemotes === undefined)
      throw leftOut;
    if (inProcessObjects !== undefined) return toRendering({ objects: inProcessObjects, isFullyTraced: true });
    if (!options.trusted)
      throw new RenderError(
        "kubectl",
        "this kustomization needs kubectl, which runs in trusted workspaces only",
        root.file,
      );
    const rootToBuild = treeWithoutRemotes?.root ?? root;
    // Units that build a folder without deployer edits share one cached build.
    const buildKey = [folder, root.isEditedByDeployer && options.cacheKey, options.omitsOverrides].join("\n");
    const { trace = "fields", top } = options;
    const digest = hashBuildInputs([...listKustomizeLayers(root)], files, top);
    const buildAndLocate = (depth: typeof trace): Promise<LocatedObjects> =>
      getLocatedBuild(`${buildKey}\n${depth}`, digest, async () => {
        const build = createKustomizeBuild(rootToBuild, queueBuild, options, digest);
        const plainObjects = getPlainBuild(buildKey, digest, () => build.runWithoutSentinels(top));
        if (depth === "fields") return { objects: await build.locateFields(plainObjects), isFullyTraced: true };
        const objects = await build.locateObjects(plainObjects);
        return objects === undefined ? buildAndLocate("fields") : { objects, isFullyTraced: false };
      });
    const locating = buildAndLocate(trace);
    if (treeWithoutRemotes === undefined) return toRendering(await locating);
    const { objects, isFullyTraced } = await locating.catch((error: unknown) => {
      throw error instanceof RenderError && error.refusal.code === "failed" ? leftOut : error;
    });
    // Use the names from the build's output, since references there have the same prefixes and hash suffixes.
    const localNames = new Set(objects.map(({ value }) => formatKindAndName(value)));
    const gaps = objects.map((object) => explainRemoteDependency(object, localNames));
    const certainObjects = objects.filter((_, index) => gaps[index] === undefined);
    if (certainObjects.length === 0) throw leftOut;
    return toRendering({ objects: certainObjects, isFullyTraced }, [
      ...treeWithoutRemotes.leftOut,
      ...gaps.filter((gap) => gap !== undefined),
    ]);
  }

  async function render(folder: string, options: KustomizeRenderOptions): Promise<Rendering> {
    const remotes = createRemoteResourceResolver(options);
    const charts = createChartInflater(helm, options);
    const toRefusedRendering = (error: unknown): Rendering => {
      const problem = toRenderProblem(error);
      const doubt = problem.code === "failed" ? charts.findDoubt(problem) : undefined;
      return { objects: [], files: new Map(), refusal: withDoubt(problem, doubt) };
    };
    peakRenderCount = Math.max(peakRenderCount, ++renderCount);
    const reading = readKustomizationTree(folder, options, { remoteResolver: remotes, charts });
    const built = await reading
      .then((tree) => renderTree(folder, options, tree))
      .finally(() => renderCount--)
      .then(charts.restoreChartSources, toRefusedRendering);
    // Helm traces an inflated chart only as far as was asked.
    const rendering = await remotes.relocateFetchedSources(
      charts.hasInflated() ? { ...built, isFullyTraced: false } : built,
    );
    const tree = options.isTrial || options.omitsOverrides ? undefined : await reading.catch(() => undefined);
    if (tree === undefined) return rendering;
    return withOverrides(rendering, tree, (texts) =>
      render(folder, {
        ...options,
        open: new Map([...(options.open ?? []), ...texts]),
        trace: "fields",
        omitsOverrides: true,
      }),
    );
  }

  return { render };
}

function hasReplacements(root: KustomizeLayer): boolean {
  return [...listKustomizeLayers(root)].some(({ fields }) => fields.has("replacements") || fields.has("vars"));
}

/** Whether any local objects can be rendered without the remote resources. */
export function canRenderWithoutRemotes(root: KustomizeLayer): boolean {
  return (renderWithoutKustomize(root) ?? []).length > 0 || extractTreeWithoutRemotes(root) !== undefined;
}

/** Explains why an object's rendering is uncertain, if it depends on a remote object. */
function explainRemoteDependency(
  { value, sources }: RenderedObject,
  localNames: ReadonlySet<string>,
): RenderProblem | undefined {
  const name = listExternalReferences(value, localNames)[0]?.name;
  const source = sources.get("");
  if (name === undefined) return undefined;
  // Omit the referenced object's name, so that reports can group the many objects with this gap under one message.
  const message = `it names a ${name.split(" ")[0]} that may come from elsewhere under another name`;
  return { code: "remote", message, file: source?.file ?? "", range: source?.value ?? { start: 0, end: 0 } };
}

/**
 * Hashes everything that a build depends on: the input files and the deployer's edits to the root kustomization. Paths
 * count from `top`, so that the digest is the same in another revision's folder.
 */
function hashBuildInputs(layers: readonly KustomizeLayer[], files: ReadonlyMap<string, string>, top: string): string {
  const shorten = (file: string): string => (file.startsWith(top) ? `.${file.slice(top.length)}` : file);
  const hash = createHash("sha256");
  // Hash which files each kustomization uses. Changing a symbolic link can alter that, even though the same set of
  // files is read overall.
  for (const { file, resources, components, inputs } of layers)
    hash.update(
      JSON.stringify([{ file }, ...resources, ...components, ...inputs.values()].map((part) => shorten(part.file))),
    );
  for (const [file, text] of [...files].sort(([a], [b]) => (a < b ? -1 : 1)))
    hash.update(`${shorten(file)}\0${text.length}\0${text}`);
  // Hash the raw bytes too, since inputs may be binary.
  for (const { inputs } of layers)
    for (const { file, content } of inputs.values())
      hash.update(`${shorten(file)}\0${content.length}\0`).update(content);
  for (const [name, field] of layers[0]?.fields ?? []) {
    const positions = Array.from(mapFieldSourcesAsWritten(field).values(), ({ file, value }) => [
      shorten(file),
      value.start,
    ]);
    hash.update(JSON.stringify([name, printJson(field.value), positions]));
  }
  return hash.digest("base64");
}
