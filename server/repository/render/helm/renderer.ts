/**
 * Renders a release: reads the chart and its values, runs Helm on copies of them, and locates the objects or all their
 * fields.
 */

import { createHash } from "node:crypto";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { hookAnnotation } from "../../../../shared/manifest/helmMetadata.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { createLatestResultCache, LRUCache } from "../../../io/caching/lruCache.ts";
import { toolPathEnvVariables } from "../../../io/files/public.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";
import { mapFieldSourcesAsWritten } from "../kustomize/sources.ts";
import { refuseLockedFile } from "../locatedValues.ts";
import { RenderError, type RenderedObject, type Rendering } from "../model.ts";
import { toRenderProblem, withoutCertainty } from "../refusals.ts";
import type { RenderContext, Renderer } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { resolveCapabilities } from "./capabilities.ts";
import { type ChartLoadOptions, findChartScopesOfFile, listChartFilesInFolder, loadChart } from "./chart.ts";
import { type ChartFile, createChartReader, getChartFileText } from "./chartFiles.ts";
import { readChartMetadata } from "./dependencies.ts";
import { listFieldSwitches } from "./fieldSwitches.ts";
import { chooseHelm, findHelmMajor } from "./helmVersion.ts";
import { dependsOnOperation } from "./inputTexts.ts";
import { createTemplateSourceLocator } from "./locator.ts";
import { type LookupReader, type LookupResolution, resolveLookups } from "./lookups.ts";
import { type ReleaseManifest, renderManifest, runAlongsideFirstHelmRun } from "./manifest.ts";
import type { HelmInputs, HelmRunner } from "./model.ts";
import { markNullDependentFields } from "./nullDefaults.ts";
import { isRepeatable } from "./probe.ts";
import type { Release } from "./release.ts";
import { findOversizedRelease } from "./releaseSize.ts";
import { runHelm } from "./runHelm.ts";
import { addStoredValues } from "./storedValues.ts";
import { traceFieldSources } from "./trace.ts";
import { disableFailCalls } from "./unknownInputs.ts";
import { readValuesLayers } from "./values.ts";
import { createValuesProbe } from "./valuesProbe.ts";
import { parseHelmOutput } from "./yaml.ts";

export interface ChartOptions
  extends RenderContext,
    Pick<ChartLoadOptions, "isHelmCommand">,
    Omit<IsolationOptions, "signal"> {
  /** The repository's root, which the chart's links and dependencies may not leave. */
  readonly top: string;
  /** Nothing is run until the workspace is trusted. */
  readonly trusted: boolean;
  /** Finds out whether the release exists. It is rendered as an upgrade unless the answer is false. */
  readonly hasRelease?: () => Promise<boolean | undefined>;
  /** Answers the chart's `lookup` calls. Without it, their results are unknown. */
  readonly readLookup?: LookupReader;
}

const maxCachedReleases = 64;
const maxFetchedCharts = 16;

export function createChartRenderer(): Renderer<Release, ChartOptions> {
  const fetchedChartCache: ChartLoadOptions["fetchedChartCache"] = new LRUCache({ max: maxFetchedCharts });
  const getManifest = createLatestResultCache<ReleaseManifest>(maxCachedReleases);
  const getTracedObjects = createLatestResultCache<readonly RenderedObject[]>(maxCachedReleases);
  const getOversizedRelease = createLatestResultCache<Rendering["oversizedRelease"]>(maxCachedReleases);
  const lookupCache = new LRUCache<string, { readonly digest: string; readonly resolution: LookupResolution }>({
    max: maxCachedReleases,
  });

  async function addLookups(
    inputs: HelmInputs,
    key: string,
    digest: string,
    options: ChartOptions,
  ): Promise<HelmInputs> {
    if (options.readLookup === undefined) return inputs;
    const cached = lookupCache.get(key);
    const previous = cached?.digest === digest ? cached.resolution : undefined;
    const resolution = await resolveLookups(
      inputs,
      options.readLookup,
      (...args) => runHelm(...args, options),
      previous,
    );
    if (resolution !== undefined) lookupCache.set(key, { digest, resolution });
    return { ...inputs, lookups: resolution?.lookups };
  }

  async function renderLoadedChart(
    offlineInputs: HelmInputs,
    options: ChartOptions,
  ): Promise<Omit<Rendering, "files">> {
    const { release, chart, layers } = offlineInputs;
    // The Helm program is part of the cache key, because the editor's setting can change it at any time.
    const program = options.env?.[toolPathEnvVariables.helm];
    const key = JSON.stringify([
      program,
      chart.location,
      release.namespace,
      release.name,
      layers.map(({ file }) => file),
    ]);
    const offlineDigest = hashHelmInputs(offlineInputs);
    const inputs = await addLookups(offlineInputs, key, offlineDigest, options);
    const digest = sha256(offlineDigest + JSON.stringify(inputs.lookups?.edits ?? []));
    // A search returns to edits that it has tried, so each version of a trial has a cache entry of its own.
    const resultKey = options.isTrial ? key + digest : key;
    const run: HelmRunner = (changes) =>
      runHelm(
        inputs,
        changes,
        options,
        options.sharedHelmRuns && isRepeatable(inputs) ? options.sharedHelmRuns : undefined,
      );
    const manifestPromise = getManifest(resultKey, digest, async () =>
      markNullDependentFields(await renderManifest(inputs, run), inputs, options),
    );
    const traceObjects = async (): Promise<readonly RenderedObject[]> => {
      const output = manifestPromise.then(({ output }) => output);
      const sources = await runAlongsideFirstHelmRun(inputs, manifestPromise, run, (runner) =>
        traceFieldSources(output, inputs, runner),
      );
      return locateObjects(await manifestPromise, inputs, sources);
    };
    const objectsPromise =
      options.trace === "objects"
        ? manifestPromise.then((manifest) => locateObjects(manifest, inputs, []))
        : getTracedObjects(resultKey, digest, traceObjects);
    const [manifest, objects] = await Promise.all([manifestPromise, objectsPromise]);
    const { errors, idleHooks, hookOutlines, crds = [] } = manifest;
    const isInSecret = release.deployer !== undefined || (options.env ?? process.env).HELM_DRIVER !== "sql";
    const oversizedRelease =
      isInSecret && (await getOversizedRelease(key, digest, () => findOversizedRelease(inputs, manifest.output)));
    const leftOut = [...chart.leftOut, ...manifest.leftOut];
    const notes = [...chart.notes, ...manifest.notes];
    const metadata = readChartMetadata(chart.files, "");
    return {
      objects,
      async renderDraft(values) {
        const edits = [...disableFailCalls(inputs), ...manifest.edits];
        const result = await run({ edits, extraValues: printJson(values) });
        if (!("output" in result)) return undefined;
        return parseHelmOutput(result.output).objects.map(({ locatedValue }) => locatedValue.value);
      },
      ...(metadata && { chart: { name: metadata.name, version: metadata.version } }),
      ...(leftOut.length > 0 && { leftOut }),
      ...(errors.length > 0 && { errors }),
      ...(notes.length > 0 && { notes }),
      ...(crds.length > 0 && { crds }),
      ...(hookOutlines.length > 0 && { hookOutlines }),
      ...(idleHooks.length > 0 && { idleHooks }),
      ...(oversizedRelease && { oversizedRelease }),
    };
  }

  return {
    async render(requestedRelease, options) {
      const remoteDeclaration = requestedRelease.remote?.declaredAt;
      let files: Rendering["files"] = new Map(remoteDeclaration && [[remoteDeclaration.file, remoteDeclaration.text]]);
      /**
       * Whether the real Helm may get another chart, other values or another operation, so that a failure here proves
       * nothing.
       */
      let hasGuessedInputs = false;
      let mayReuseValues = false;
      try {
        const loadOptions = {
          ...options,
          fetchedChartCache,
          reader: createChartReader(options.open, options.gitSource),
        };
        const chart = await loadChart(requestedRelease, loadOptions);
        const templates = listChartFilesInFolder(chart, "templates/");
        const givenLayers = await readValuesLayers(requestedRelease, chart, loadOptions);
        const mayBeInstall =
          requestedRelease.operation === undefined &&
          dependsOnOperation({ release: requestedRelease, templates, layers: givenLayers });
        const hasHooks =
          requestedRelease.operation === undefined &&
          [...templates.values()].some(({ content }) => content.includes(hookAnnotation));
        const hasRelease = mayBeInstall || hasHooks ? await options.hasRelease?.().catch(() => undefined) : undefined;
        const isInstall = hasRelease === false;
        const release: Release = isInstall ? { ...requestedRelease, operation: "install" } : requestedRelease;
        const { layers, ...storedValuesFacts } = await addStoredValues(release, givenLayers, options.readLastRelease);
        const loadedInputs = { release, chart, templates, layers };
        files = collectSourceFileTexts(loadedInputs);
        for (const template of templates.values()) refuseLockedFile(template.file, getChartFileText(template));
        hasGuessedInputs = (mayBeInstall && hasRelease === undefined) || chart.leftOut.length > 0;
        // Only the plain helm command reuses stored values: helmfile passes --reset-values.
        mayReuseValues = storedValuesFacts.storedValues === "unread" && options.isHelmCommand !== false;
        if (!options.trusted)
          throw new RenderError(
            "kubectl",
            "a chart needs helm, which runs in trusted workspaces only",
            chart.declaredAt,
          );
        const mayBeDeployed = release.deployer !== undefined || release.operation === "template";
        const target = mayBeDeployed ? await options.capabilities?.() : undefined;
        const helm = target?.helm && (await chooseHelm(target.helm, options));
        const capabilities = await resolveCapabilities(
          loadedInputs,
          target ? async () => target : options.capabilities,
        );
        const inputs = { ...loadedInputs, capabilities, release: { ...release, ...(helm && { helm }) } };
        const [rendering, helmMajor] = await Promise.all([
          renderLoadedChart(inputs, options),
          release.operation === "template" || helm !== undefined ? undefined : findHelmMajor(options),
        ]);
        return {
          ...rendering,
          files,
          ...storedValuesFacts,
          listFieldSwitches: (key, source) => listFieldSwitches(loadedInputs, key, source),
          probeValues: () => createValuesProbe(inputs, (changes) => runHelm(inputs, changes, options)),
          ...(helmMajor !== undefined && { helmMajor }),
        };
      } catch (error) {
        if (options.signal?.aborted)
          return {
            objects: [],
            files,
            refusal: new RenderError("kubectl", "it was cancelled", requestedRelease.chart).refusal,
          };
        const refusal = toRenderProblem(error);
        if (refusal.failure === undefined) return { objects: [], files, refusal };
        const reusesValues = mayReuseValues && (await options.hasRelease?.().catch(() => undefined)) !== false;
        return { objects: [], files, refusal: hasGuessedInputs || reusesValues ? withoutCertainty(refusal) : refusal };
      }
    },
  };
}

/** Attaches source locations to the objects. An object that was not traced is located at the start of its template. */
function locateObjects(
  manifest: ReleaseManifest,
  inputs: HelmInputs,
  tracedSources: readonly RenderedObject["sources"][],
): readonly RenderedObject[] {
  const getLocator = createTemplateSourceLocator(inputs);
  return manifest.objects.map(({ template, ...object }, index) => ({
    ...object,
    sources: tracedSources[index] ?? new Map([["", getLocator(template).locateLine()]]),
  }));
}

/** Collects the texts of the files that source locations can refer to. */
function collectSourceFileTexts({ chart, templates, layers }: Omit<HelmInputs, "capabilities">): Rendering["files"] {
  const texts = new Map([[chart.declaredAt.file, chart.declaredAt.text]]);
  for (const [name, file] of chart.files)
    if (!file.isPacked && (templates.has(name) || !findChartScopesOfFile(chart, name)[0]?.isReadOnly))
      texts.set(file.file, getChartFileText(file));
  for (const { file, text, scope } of layers) if (file !== "" && !scope?.isReadOnly) texts.set(file, text);
  return texts;
}

const hashChartFile: (file: ChartFile) => Buffer = memoize(({ file, content, hasLocalCrlf }) =>
  createHash("sha256").update(`${file}\0${hasLocalCrlf}\0`).update(content).digest(),
);

/**
 * Hashes everything that a rendering depends on. That includes the positions of inline values, since source locations
 * hold offsets.
 */
function hashHelmInputs({ release, chart, layers, capabilities }: HelmInputs): string {
  const { deployer: _deployer, entry: _entry, values, ...settings } = release;
  const valuesWithPositions = values.map((source) =>
    typeof source !== "string" && "part" in source ? [...mapFieldSourcesAsWritten(source.part)] : source,
  );
  const hash = createHash("sha256").update(JSON.stringify([settings, valuesWithPositions, capabilities]));
  for (const [name, file] of chart.files) hash.update(name).update(hashChartFile(file));
  for (const { name, content } of layers) if (!name.startsWith("chart/")) hash.update(`${content}\0`);
  return hash.digest("base64");
}
