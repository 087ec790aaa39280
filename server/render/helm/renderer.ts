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
import { listUsualEdits, type Manifest, renderManifest, withEdits } from "./manifest.ts";
import type { HelmInputs, HelmRun, TemplateEdits } from "./model.ts";
import type { Release } from "./release.ts";
import { runHelm } from "./runHelm.ts";
import { addStoredValues } from "./storedValues.ts";
import { traceFields } from "./trace.ts";
import { readValues } from "./values.ts";

export interface ChartOptions extends RenderContext, Omit<IsolationOptions, "signal"> {
  /** The repository's root, which the chart's links and dependencies may not leave. */
  readonly top: string;
  /** Nothing is run until the workspace is trusted. */
  readonly trusted: boolean;
}

const maxReleases = 64;
const maxFetchedCharts = 16;

export function createChartRenderer(): Renderer<Release, ChartOptions> {
  const fetched: LoadOptions["fetched"] = createLruCache(maxFetchedCharts);
  const manifests = createLruCache<string, CachedResult<Manifest>>(maxReleases);
  const traces = createLruCache<string, CachedResult<readonly RenderedObject[]>>(maxReleases);

  async function renderInputs(inputs: HelmInputs, options: ChartOptions): Promise<Omit<Rendering, "files">> {
    const { release, chart, layers } = inputs;
    const run: HelmRun = (changes) => runHelm(inputs, changes, options);
    const key = JSON.stringify([chart.location, release.namespace, release.name, layers.map(({ file }) => file)]);
    const digest = digestInputs(inputs);
    const rendering = reuse(manifests, key, digest, () => renderManifest(inputs, run));
    const locating =
      options.trace === "objects"
        ? rendering.then((manifest) => locateObjects(manifest, inputs, []))
        : reuse(traces, key, digest, () => traceObjects(rendering, inputs, run));
    const [manifest, objects] = await Promise.all([rendering, locating]);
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
    async render(release, options) {
      const declared = release.remote?.declaredAt;
      let files: Rendering["files"] = new Map(declared && [[declared.file, declared.text]]);
      try {
        const loading = { ...options, fetched, reader: createChartReader(options.open) };
        const chart = await loadChart(release, loading);
        const { layers, storedValues } = await addStoredValues(release, await readValues(release, chart, loading), options.readLastRelease);
        const read = { release, chart, templates: listFiles(chart, "templates/"), layers };
        files = collectTexts(read);
        const { file, range } = chart.declaredAt;
        if (!options.trusted) throw new Refused("kubectl", "a chart needs helm, which runs in trusted workspaces only", file, range);
        return {
          ...(await renderInputs({ ...read, capabilities: await resolveCapabilities(read, options.capabilities) }, options)),
          files,
          ...(storedValues && { storedValues }),
        };
      } catch (error) {
        if (options.signal?.aborted)
          return { objects: [], files, refusal: new Refused("kubectl", "it was cancelled", release.chart).refusal };
        if (error instanceof Refused) return { objects: [], files, refusal: error.refusal };
        throw error;
      }
    },
  };
}

/** The traced runs do not wait for the manifest: they assume that it needs only the usual edits, and are repeated if it needs more. */
async function traceObjects(rendering: Promise<Manifest>, inputs: HelmInputs, run: HelmRun): Promise<readonly RenderedObject[]> {
  const usualEdits = listUsualEdits(inputs);
  const output = rendering.then(({ output }) => output);
  const trace = (edits: TemplateEdits): ReturnType<typeof traceFields> => traceFields(output, inputs, withEdits(run, edits));
  const [manifest, traced] = await Promise.all([rendering, trace(usualEdits)]);
  return locateObjects(manifest, inputs, manifest.edits.length === usualEdits.length ? traced : await trace(manifest.edits));
}

/** An object that was not traced is located at its template. */
function locateObjects(manifest: Manifest, inputs: HelmInputs, traced: readonly RenderedObject["sources"][]): readonly RenderedObject[] {
  const getLocator = createLocator(inputs);
  return manifest.objects.map(({ template, ...object }, index) => ({
    ...object,
    sources: traced[index] ?? new Map([["", getLocator(template).locateLine()]]),
  }));
}

interface CachedResult<T> {
  readonly digest: string;
  readonly result: Promise<T>;
}

/** A failure is not shared: it may be another caller's abort. */
async function reuse<T>(cache: LruCache<string, CachedResult<T>>, key: string, digest: string, compute: () => Promise<T>): Promise<T> {
  const start = (): Promise<T> => {
    const result = compute();
    cache.set(key, { digest, result });
    return result;
  };
  const cached = cache.get(key);
  return cached?.digest === digest ? cached.result.catch(start) : start();
}

/** The texts that sources can refer to. */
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

/** Covers the positions of inline values too, since sources hold offsets. */
function digestInputs({ release, chart, layers, capabilities }: HelmInputs): string {
  const { deployer: _deployer, values, ...settings } = release;
  const inline = values.map((source) => (typeof source !== "string" && "part" in source ? listPositions(source.part) : source));
  const hash = createHash("sha256").update(JSON.stringify([settings, inline, capabilities]));
  for (const [name, file] of chart.files) hash.update(name).update(digestFile(file));
  for (const { name, content } of layers) if (!name.startsWith("chart/")) hash.update(`${content}\0`);
  return hash.digest("base64");
}

function listPositions(part: LocatedValue): readonly unknown[] {
  return [locateValue(part), ...[...getFields(part).values(), ...listItems(part)].map(listPositions)];
}
