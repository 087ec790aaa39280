/**
 * Renders a release: reads the chart and its values, runs Helm on copies of them, and locates the objects or all their
 * fields.
 */

import { hookAnnotation } from "../../../../shared/manifest/helmMetadata.ts";
import { parseYamlDocumentAt } from "../../../../shared/manifest/setValue.ts";
import { LRUCache } from "../../../io/caching/lruCache.ts";
import { refuseLockedFile } from "../locatedValues.ts";
import { RenderError, type RenderedObject, type Rendering } from "../model.ts";
import { toRenderProblem, withDoubt } from "../refusals.ts";
import { flagValuesName, type RenderContext, type Renderer } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { resolveCapabilities } from "./capabilities.ts";
import { hasOtherHelm } from "./certainFailures.ts";
import { type ChartLoadOptions, findChartScopesOfFile, listChartFilesInFolder, loadChart } from "./chart.ts";
import { createChartReader, getChartFileText, isInChartFile } from "./chartFiles.ts";
import { findChartSecrets, listValuesWithoutSecret } from "./chartSecrets.ts";
import { readChartMetadata } from "./dependencies.ts";
import { runDraft } from "./drafts.ts";
import { throwDuplicateKeyError } from "./duplicateKey.ts";
import { listFieldSwitches } from "./fieldSwitches.ts";
import { chooseHelm, findHelmMajor } from "./helmVersion.ts";
import { dependsOnOperation } from "./inputTexts.ts";
import { createTemplateSourceLocator } from "./locator.ts";
import { markOverriddenValues } from "./lookedUpFields.ts";
import { resolveLookups } from "./lookups.ts";
import { type ReleaseManifest, renderManifest, runAlongsideFirstHelmRun } from "./manifest.ts";
import type { HelmInputs, HelmResult, HelmRunChanges, HelmRunner, LookupReader } from "./model.ts";
import { markNullDependentFields } from "./nullDefaults.ts";
import { markPassedValues } from "./passedValues.ts";
import { readPrintedField } from "./printedFields.ts";
import { isRepeatable } from "./probe.ts";
import type { Release } from "./release.ts";
import { findOversizedRelease } from "./releaseSize.ts";
import { createCacheSelector, toBaseline } from "./resultCaches.ts";
import { findNextRevision } from "./revision.ts";
import { runHelm } from "./runHelm.ts";
import { resolveChecksums } from "./secretChecksums.ts";
import { addStoredValues, type StoredValuesContext } from "./storedValues.ts";
import { traceFieldSources } from "./trace.ts";
import { composeValueFlags, joinValueFlag } from "./valueFlags.ts";
import { readValuesLayers } from "./values.ts";
import { createValuesProbe } from "./valuesProbe.ts";

export interface ChartOptions
  extends RenderContext,
    StoredValuesContext,
    Pick<ChartLoadOptions, "isHelmCommand">,
    Omit<IsolationOptions, "signal"> {
  /** The repository's root, which the chart's links and dependencies may not leave. */
  readonly top: string;
  /** Nothing is run until the workspace is trusted. */
  readonly trusted: boolean;
  /** Answers the chart's `lookup` calls. Without it, their results are unknown. */
  readonly readLookup?: LookupReader;
}

const maxFetchedCharts = 16;

export type ChartRenderer = Renderer<Release, ChartOptions>;

export function createChartRenderer(): ChartRenderer {
  const fetchedChartCache: ChartLoadOptions["fetchedChartCache"] = new LRUCache({ max: maxFetchedCharts });
  const selectCaches = createCacheSelector();

  async function renderLoadedChart(
    offlineInputs: HelmInputs,
    options: ChartOptions,
  ): Promise<Omit<Rendering, "files">> {
    const { release, chart } = offlineInputs;
    const caches = selectCaches(offlineInputs, options);
    const runWith = (runInputs: HelmInputs, changes: HelmRunChanges): Promise<HelmResult> =>
      runHelm(
        runInputs,
        changes,
        options,
        options.sharedHelmRuns && isRepeatable(runInputs) ? options.sharedHelmRuns : undefined,
      );
    const { readLookup } = options;
    const readLastManifest = async (): Promise<string | undefined> => {
      const answer = (await options.readLastRelease?.(release))?.answer;
      return answer === undefined || "problem" in answer ? undefined : answer.manifest;
    };
    const resolved =
      readLookup &&
      (await caches.updateLookups((previous) =>
        resolveLookups(offlineInputs, readLookup, runWith, previous, readLastManifest, caches.baseline),
      ));
    const inputs = resolved?.inputs ?? offlineInputs;
    const run: HelmRunner = (changes) => runWith(inputs, changes);
    const manifestPromise = caches
      .getManifest(inputs, async () => {
        const manifest = await renderManifest(inputs, run, resolved?.firstResult, caches.baseline);
        return markOverriddenValues(await markNullDependentFields(manifest, inputs, options), inputs, runWith);
      })
      .then((manifest) =>
        release.refusesDuplicateKeys && manifest.duplicateKeys[0]
          ? throwDuplicateKeyError(manifest.duplicateKeys[0], inputs)
          : manifest,
      );
    const traceObjects = async (): Promise<readonly RenderedObject[]> => {
      const output = manifestPromise.then(({ output }) => output);
      const sources = await runAlongsideFirstHelmRun(inputs, manifestPromise, run, (runner) =>
        traceFieldSources(output, inputs, runner, options.tracedText),
      );
      return locateObjects(await manifestPromise, inputs, sources);
    };
    const objectsPromise =
      options.trace === "objects"
        ? manifestPromise.then((manifest) => locateObjects(manifest, inputs, []))
        : options.tracedText === undefined
          ? caches.getTracedObjects(inputs, traceObjects)
          : traceObjects();
    const [manifest, objects] = await Promise.all([manifestPromise, objectsPromise]);
    caches.keepBaseline(toBaseline(manifest, resolved?.resolution));
    const { errors, possibleFailures, idleHooks, hookOutlines, duplicateKeys, crds = [] } = manifest;
    const driver = release.deployer === undefined ? (options.env ?? process.env).HELM_DRIVER : undefined;
    const oversizedRelease =
      driver !== "sql" &&
      (await caches.getOversizedRelease(inputs, () => findOversizedRelease(inputs, manifest.output)));
    const leftOut = [...chart.leftOut, ...manifest.leftOut];
    const notes = [...chart.notes, ...manifest.notes];
    const metadata = readChartMetadata(chart.files, "");
    return {
      objects: await resolveChecksums(
        objects,
        manifest.checksumsPerObject,
        inputs,
        readLookup ?? (async () => undefined),
      ),
      renderDraft: (values, wantedKind) => runDraft({ inputs, manifest }, run, values, wantedKind),
      ...(metadata && { chart: { name: metadata.name, version: metadata.version } }),
      ...(driver && { hasNamedDriver: true }),
      ...(leftOut.length > 0 && { leftOut }),
      ...(possibleFailures.length > 0 && { possibleFailures }),
      ...(errors.length > 0 && { errors }),
      ...(notes.length > 0 && { notes }),
      ...(crds.length > 0 && { crds }),
      ...(hookOutlines.length > 0 && { hookOutlines }),
      ...(idleHooks.length > 0 && { idleHooks }),
      ...(oversizedRelease && { oversizedRelease }),
      ...(duplicateKeys.length > 0 && { duplicateKeyCount: duplicateKeys.length }),
    };
  }

  async function renderRelease(requestedRelease: Release, options: ChartOptions): Promise<Rendering> {
    const remoteDeclaration = requestedRelease.remote?.declaredAt;
    let files: Rendering["files"] = new Map(remoteDeclaration && [[remoteDeclaration.file, remoteDeclaration.text]]);
    /** How the real Helm's chart may differ from this one, so that a failure here proves nothing. */
    let chartDoubt: string | undefined;
    let isOperationGuessed = false;
    let mayReuseValues = false;
    try {
      const loadOptions = {
        ...options,
        fetchedChartCache,
        reader: createChartReader(options.open, options.gitSource, options.restoredFiles),
      };
      const chart = await loadChart(requestedRelease, loadOptions);
      const templates = listChartFilesInFolder(chart, "templates/");
      const givenLayers = await readValuesLayers(requestedRelease, chart, loadOptions);
      const mayBeInstall =
        requestedRelease.operation === undefined &&
        dependsOnOperation({ release: requestedRelease, templates, layers: givenLayers });
      const hasHooks =
        requestedRelease.operation === undefined &&
        [...templates.values()].some((file) => isInChartFile(file, hookAnnotation));
      const hasRelease = mayBeInstall || hasHooks ? await options.hasRelease?.().catch(() => undefined) : undefined;
      const isInstall = hasRelease === false;
      const flagValues = options.isTrial ? options.open?.get(flagValuesName) : undefined;
      const valueFlags = composeValueFlags(parseYamlDocumentAt(flagValues ?? "", 0)?.value, requestedRelease.flags);
      const givenRelease: Release = {
        ...requestedRelease,
        flags: [...requestedRelease.flags, ...valueFlags.map(joinValueFlag)],
        ...(isInstall && { operation: "install" }),
      };
      const givenInputs = { release: givenRelease, chart, templates, layers: givenLayers };
      const {
        layers,
        flags = givenRelease.flags,
        needsReuseFlag = false,
        withheld,
        ...storedValuesFacts
      } = await addStoredValues(givenInputs, options);
      const revision = await findNextRevision(givenInputs, options);
      const release: Release = { ...givenRelease, flags, ...(revision !== undefined && { revision }) };
      const loadedInputs = { release, chart, templates, layers, withheld };
      files = collectSourceFileTexts(loadedInputs);
      if (flagValues !== undefined) files = new Map(files).set(flagValuesName, flagValues);
      for (const template of templates.values()) refuseLockedFile(template.file, getChartFileText(template));
      isOperationGuessed = mayBeInstall && hasRelease === undefined;
      if (chart.leftOut[0] !== undefined) chartDoubt = `that ${chart.leftOut[0].message}`;
      if (release.remote?.source.kind === "installed") chartDoubt = "a library chart that the release does not hold";
      // Only the plain helm command reuses stored values: helmfile passes --reset-values.
      mayReuseValues = storedValuesFacts.storedValues === "unread" && options.isHelmCommand !== false;
      if (!options.trusted)
        throw new RenderError("kubectl", "a chart needs helm, which runs in trusted workspaces only", chart.declaredAt);
      const target = hasOtherHelm(release) ? await options.capabilities?.() : undefined;
      const helm = target?.helm && (await chooseHelm(target.helm, options));
      const capabilities = await resolveCapabilities(loadedInputs, target ? async () => target : options.capabilities);
      const inputs = { ...loadedInputs, capabilities, release: { ...release, ...(helm && { helm }) } };
      const [rendering, helmMajor] = await Promise.all([
        renderLoadedChart(inputs, options),
        release.operation === "template" || helm !== undefined ? undefined : findHelmMajor(options),
      ]);
      const passedValues = markPassedValues(inputs, rendering.objects);
      const chartSecrets = findChartSecrets(inputs, rendering.objects);
      const needsFlags = needsReuseFlag || valueFlags.length > 0;
      return {
        ...rendering,
        files,
        ...(passedValues && { passedValues }),
        ...(chartSecrets.length > 0 && { chartSecrets }),
        ...(needsFlags && { neededFlags: { values: valueFlags, keepsStoredValues: needsReuseFlag } }),
        ...storedValuesFacts,
        ...(layers.some(({ hasCredentials }) => hasCredentials) && { hasStoredCredentials: true }),
        listValuesWithoutSecret: () => listValuesWithoutSecret(inputs),
        listFieldSwitches: (key, source) => listFieldSwitches(loadedInputs, key, source),
        readPrintedField: (key, source) => readPrintedField(loadedInputs, key, source),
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
      if (refusal.failure === undefined || refusal.failure.precedesValues || chartDoubt !== undefined)
        return { objects: [], files, refusal: withDoubt(refusal, chartDoubt) };
      const reusesValues = mayReuseValues && (await options.hasRelease?.().catch(() => undefined)) !== false;
      const operationDoubt = isOperationGuessed
        ? "that it was rendered as an upgrade, and may be an install"
        : undefined;
      const doubt = reusesValues ? "the stored values, which were not read" : operationDoubt;
      return { objects: [], files, refusal: withDoubt(refusal, doubt) };
    }
  }

  return {
    async render(release, options) {
      const rendering = await renderRelease(release, options);
      const { refusal } = rendering;
      if (refusal?.failure === undefined || release.valuesPolicy !== "reuse" || options.isTrial) return rendering;
      const withNewDefaults = await renderRelease(
        { ...release, valuesPolicy: "reset-then-reuse" },
        { ...options, trace: "objects", isTrial: true },
      );
      if (withNewDefaults.refusal !== undefined || withNewDefaults.errors !== undefined) return rendering;
      const nextStep = "Pass --reset-then-reuse-values in place of --reuse-values, to add the chart's new defaults";
      return { ...rendering, refusal: { ...refusal, nextStep } };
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
