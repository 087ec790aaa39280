/** Renders a release: reads the chart and its values, runs Helm on copies of them, and locates the objects or all their fields. */
import { createHash } from "node:crypto";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { createLruCache, type LruCache } from "../../common/lruCache.ts";
import { getFields, type LocatedValue, listItems, locateValue } from "../locatedValues.ts";
import { Refused, type RenderedObject, type Rendering } from "../model.ts";
import type { RenderContext, Renderer } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { resolveCapabilities } from "./capabilities.ts";
import { findScopes, type LoadOptions, listFiles, loadChart } from "./chart.ts";
import { type ChartFile, createChartReader, getText } from "./chartFiles.ts";
import { createLocator } from "./locator.ts";
import { type Manifest, renderManifest, runBesideFirstRun } from "./manifest.ts";
import type { HelmInputs, HelmRun } from "./model.ts";
import { dependsOnOperation } from "./operation.ts";
import type { Release } from "./release.ts";
import { runHelm } from "./runHelm.ts";
import { addStoredValues } from "./storedValues.ts";
import { traceFields } from "./trace.ts";
import { readValues } from "./values.ts";

export interface ChartOptions extends RenderContext, Pick<LoadOptions, "isHelmCommand">, Omit<IsolationOptions, "signal"> {
  /** The repository's root, which the chart's links and dependencies may not leave. */
  readonly top: string;
  /** Nothing is run until the workspace is trusted. */
  readonly trusted: boolean;
  /** Finds out whether the release exists. It is rendered as an upgrade unless the answer is false. */
  readonly hasRelease?: () => Promise<boolean | undefined>;
}

const maxCachedReleases = 64;
const maxFetchedCharts = 16;

export function createChartRenderer(): Renderer<Release, ChartOptions> {
  const fetchedChartCache: LoadOptions["fetchedChartCache"] = createLruCache(maxFetchedCharts);
  const manifestCache = createLruCache<string, CachedResult<Manifest>>(maxCachedReleases);
  const traceCache = createLruCache<string, CachedResult<readonly RenderedObject[]>>(maxCachedReleases);

  async function renderInputs(inputs: HelmInputs, options: ChartOptions): Promise<Omit<Rendering, "files">> {
    const { release, chart, layers } = inputs;
    const run: HelmRun = (changes) => runHelm(inputs, changes, options);
    const key = JSON.stringify([chart.location, release.namespace, release.name, layers.map(({ file }) => file)]);
    const digest = digestInputs(inputs);
    const manifestPromise = getOrComputeByDigest(manifestCache, key, digest, () => renderManifest(inputs, run));
    const objectsPromise =
      options.trace === "objects"
        ? manifestPromise.then((manifest) => locateObjects(manifest, inputs, []))
        : getOrComputeByDigest(traceCache, key, digest, () => traceObjects(manifestPromise, inputs, run));
    const [manifest, objects] = await Promise.all([manifestPromise, objectsPromise]);
    const { errors, crds = [] } = manifest;
    const leftOut = [...chart.leftOut, ...manifest.leftOut];
    const notes = [...chart.notes, ...manifest.notes];
    return {
      objects,
      ...(leftOut.length > 0 && { leftOut }),
      ...(errors.length > 0 && { errors }),
      ...(notes.length > 0 && { notes }),
      ...(crds.length > 0 && { crds }),
    };
  }

  return {
    async render(requestedRelease, options) {
      const remoteDeclaration = requestedRelease.remote?.declaredAt;
      let files: Rendering["files"] = new Map(remoteDeclaration && [[remoteDeclaration.file, remoteDeclaration.text]]);
      try {
        const loadOptions = { ...options, fetchedChartCache, reader: createChartReader(options.open) };
        const chart = await loadChart(requestedRelease, loadOptions);
        const [templates, givenLayers] = [listFiles(chart, "templates/"), await readValues(requestedRelease, chart, loadOptions)];
        const mayBeInstall =
          requestedRelease.operation === undefined && dependsOnOperation({ release: requestedRelease, templates, layers: givenLayers });
        const isInstall = mayBeInstall && (await options.hasRelease?.().catch(() => undefined)) === false;
        const release: Release = isInstall ? { ...requestedRelease, operation: "install" } : requestedRelease;
        const { layers, storedValues } = await addStoredValues(release, givenLayers, options.readLastRelease);
        const loadedInputs = { release, chart, templates, layers };
        files = collectTexts(loadedInputs);
        const { file, range } = chart.declaredAt;
        if (!options.trusted) throw new Refused("kubectl", "a chart needs helm, which runs in trusted workspaces only", file, range);
        const capabilities = await resolveCapabilities(loadedInputs, options.capabilities);
        const rendering = await renderInputs({ ...loadedInputs, capabilities }, options);
        return {
          ...rendering,
          files,
          ...(storedValues && { storedValues }),
        };
      } catch (error) {
        if (options.signal?.aborted)
          return { objects: [], files, refusal: new Refused("kubectl", "it was cancelled", requestedRelease.chart).refusal };
        if (error instanceof Refused) return { objects: [], files, refusal: error.refusal };
        throw error;
      }
    },
  };
}

async function traceObjects(manifestPromise: Promise<Manifest>, inputs: HelmInputs, plainRun: HelmRun): Promise<readonly RenderedObject[]> {
  const output = manifestPromise.then(({ output }) => output);
  const tracedSources = await runBesideFirstRun(inputs, manifestPromise, plainRun, (run) => traceFields(output, inputs, run));
  return locateObjects(await manifestPromise, inputs, tracedSources);
}

/** Attaches source locations to the objects. An object that was not traced is located at the start of its template. */
function locateObjects(
  manifest: Manifest,
  inputs: HelmInputs,
  tracedSources: readonly RenderedObject["sources"][],
): readonly RenderedObject[] {
  const getLocator = createLocator(inputs);
  return manifest.objects.map(({ template, ...object }, index) => ({
    ...object,
    sources: tracedSources[index] ?? new Map([["", getLocator(template).locateLine()]]),
  }));
}

interface CachedResult<T> {
  readonly digest: string;
  readonly result: Promise<T>;
}

/**
 * Returns the cached result if its digest matches, and otherwise computes it. A cached failure is retried, since it may come from another
 * caller's abort.
 */
async function getOrComputeByDigest<T>(
  cache: LruCache<string, CachedResult<T>>,
  key: string,
  digest: string,
  compute: () => Promise<T>,
): Promise<T> {
  const computeAndCache = (): Promise<T> => {
    const result = compute();
    cache.set(key, { digest, result });
    return result;
  };
  const cachedEntry = cache.get(key);
  return cachedEntry?.digest === digest ? cachedEntry.result.catch(computeAndCache) : computeAndCache();
}

/** Collects the texts of the files that source locations can refer to. */
function collectTexts({ chart, templates, layers }: Omit<HelmInputs, "capabilities">): Rendering["files"] {
  const texts = new Map([[chart.declaredAt.file, chart.declaredAt.text]]);
  for (const [name, file] of chart.files)
    if (!file.isPacked && (templates.has(name) || !findScopes(chart, name)[0]?.isReadOnly)) texts.set(file.file, getText(file));
  for (const { file, text, scope } of layers) if (file !== "" && !scope?.isReadOnly) texts.set(file, text);
  return texts;
}

const digestFile: (file: ChartFile) => Buffer = memoize(({ file, content }) =>
  createHash("sha256").update(`${file}\0`).update(content).digest(),
);

/** Hashes everything that a rendering depends on. That includes the positions of inline values, since source locations hold offsets. */
function digestInputs({ release, chart, layers, capabilities }: HelmInputs): string {
  const { deployer: _deployer, values, ...settings } = release;
  const valuesWithPositions = values.map((source) =>
    typeof source !== "string" && "part" in source ? listPositions(source.part) : source,
  );
  const hash = createHash("sha256").update(JSON.stringify([settings, valuesWithPositions, capabilities]));
  for (const [name, file] of chart.files) hash.update(name).update(digestFile(file));
  for (const { name, content } of layers) if (!name.startsWith("chart/")) hash.update(`${content}\0`);
  return hash.digest("base64");
}

function listPositions(locatedValue: LocatedValue): readonly unknown[] {
  return [locateValue(locatedValue), ...[...getFields(locatedValue).values(), ...listItems(locatedValue)].map(listPositions)];
}
