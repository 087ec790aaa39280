/**
 * Caches what Helm's runs have shown about a release. Invariant: the trial of an edit never displaces the results for
 * the real files, but shares them if it gives Helm the same inputs.
 */

import { createHash } from "node:crypto";
import { memoize } from "../../../../shared/util/collections.ts";
import { createLatestResultCache, LRUCache } from "../../../io/caching/lruCache.ts";
import { toolPathEnvVariables } from "../../../io/files/public.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";
import { mapFieldSourcesAsWritten } from "../kustomize/sources.ts";
import type { RenderedObject, Rendering } from "../model.ts";
import type { RenderContext } from "../renderer.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import type { RenderingBaseline } from "./baseline.ts";
import type { ChartFile } from "./chartFiles.ts";
import type { LookupResolution, ResolvedLookups } from "./lookups.ts";
import type { ReleaseManifest } from "./manifest.ts";
import type { HelmInputs } from "./model.ts";

/** Returns the cached result for the inputs with their answers to `lookup`, or computes it. */
type ResultCache<T> = (inputs: HelmInputs, compute: () => Promise<T>) => Promise<T>;

/** The caches for one version of a release's chart and values. */
export interface ReleaseCaches {
  readonly getManifest: ResultCache<ReleaseManifest>;
  readonly getTracedObjects: ResultCache<readonly RenderedObject[]>;
  readonly getOversizedRelease: ResultCache<Rendering["oversizedRelease"]>;
  /** Set for the trial of an edit, if the real files were rendered before. */
  readonly baseline: RenderingBaseline | undefined;
  /** Stores what a rendering has shown, unless it is a trial. */
  keepBaseline(baseline: RenderingBaseline | undefined): void;
  /** Calls `resolve` with the last answers to `lookup`, and stores the new ones. */
  updateLookups(
    resolve: (previous: LookupResolution | undefined) => Promise<ResolvedLookups | undefined>,
  ): Promise<ResolvedLookups | undefined>;
}

type CacheOptions = Pick<RenderContext, "isTrial"> & Pick<IsolationOptions, "env">;

const maxCachedReleases = 64;

export function createCacheSelector(): (offlineInputs: HelmInputs, options: CacheOptions) => ReleaseCaches {
  const selectRealCaches = createCaches();
  const selectTrialCaches = createCaches();
  const realDigestsByKey = new LRUCache<string, string>({ max: maxCachedReleases });
  const baselinesByKey = new LRUCache<string, { readonly baseline: RenderingBaseline | undefined }>({
    max: maxCachedReleases,
  });
  return (offlineInputs, { env, isTrial }) => {
    const { release, chart, layers } = offlineInputs;
    // The Helm program is part of the key, because the editor's setting can change it at any time.
    const key = JSON.stringify([
      env?.[toolPathEnvVariables.helm],
      chart.location,
      release.namespace,
      release.name,
      layers.map(({ file }) => file),
    ]);
    const digest = hashHelmInputs(offlineInputs);
    if (!isTrial) realDigestsByKey.set(key, digest);
    // A search returns to edits that it has tried, so each version of a trial has an entry of its own.
    return realDigestsByKey.get(key) === digest
      ? {
          ...selectRealCaches(key, digest),
          baseline: undefined,
          keepBaseline: (baseline) => baselinesByKey.set(key, { baseline }),
        }
      : {
          ...selectTrialCaches(key + digest, digest),
          baseline: baselinesByKey.get(key)?.baseline,
          keepBaseline: () => undefined,
        };
  };
}

/** Creates caches that hold the latest results for each key. */
function createCaches(): (key: string, offlineDigest: string) => Omit<ReleaseCaches, "baseline" | "keepBaseline"> {
  const manifests = createLatestResultCache<ReleaseManifest>(maxCachedReleases);
  const tracedObjects = createLatestResultCache<readonly RenderedObject[]>(maxCachedReleases);
  const oversizedReleases = createLatestResultCache<Rendering["oversizedRelease"]>(maxCachedReleases);
  const lookupsByKey = new LRUCache<
    string,
    { readonly digest: string; readonly resolution: Promise<LookupResolution | undefined> }
  >({ max: maxCachedReleases });
  return (key, offlineDigest) => {
    const hashWithLookups = ({ lookups }: HelmInputs): string =>
      sha256(offlineDigest + JSON.stringify(lookups?.edits ?? []));
    return {
      getManifest: (inputs, compute) => manifests(key, hashWithLookups(inputs), compute),
      getTracedObjects: (inputs, compute) => tracedObjects(key, hashWithLookups(inputs), compute),
      getOversizedRelease: (inputs, compute) => oversizedReleases(key, hashWithLookups(inputs), compute),
      updateLookups(resolve) {
        const cached = lookupsByKey.get(key);
        // A rendering that starts while another is resolving the same calls waits for its answers.
        const resolved = cached?.digest === offlineDigest ? cached.resolution.then(resolve) : resolve(undefined);
        const resolution = resolved.then(
          (result) => result?.resolution,
          () => undefined,
        );
        lookupsByKey.set(key, { digest: offlineDigest, resolution });
        return resolved;
      },
    };
  };
}

const hashChartFile: (file: ChartFile) => Buffer = memoize(({ file, content, hasLocalCrlf }) =>
  createHash("sha256").update(`${file}\0${hasLocalCrlf}\0`).update(content).digest(),
);

/**
 * Hashes everything that a rendering depends on. That includes the positions of inline values, since source locations
 * hold offsets.
 */
function hashHelmInputs({ release, chart, layers, capabilities, withheld }: HelmInputs): string {
  const { deployer: _deployer, entry: _entry, refusesDuplicateKeys: _refuses, values, ...settings } = release;
  const valuesWithPositions = values.map((source) =>
    typeof source !== "string" && "part" in source ? [...mapFieldSourcesAsWritten(source.part)] : source,
  );
  const hash = createHash("sha256").update(JSON.stringify([settings, valuesWithPositions, capabilities]));
  for (const [name, file] of chart.files) hash.update(name).update(hashChartFile(file));
  for (const { name, content, bytes } of layers)
    if (!name.startsWith("chart/")) hash.update(bytes ?? content).update("\0");
  // Stand-ins are the same in every revision, and the fields that they keep are not.
  if (withheld !== undefined)
    hash.update(JSON.stringify([...withheld.realTexts])).update(withheld.lastRelease.manifest);
  return hash.digest("base64");
}

/** Undefined if Helm rendered the chart only with some of its checks disabled. */
export function toBaseline(
  manifest: ReleaseManifest,
  resolution: LookupResolution | undefined,
): RenderingBaseline | undefined {
  if (manifest.edits.length + manifest.errors.length > 0) return undefined;
  return {
    output: manifest.output,
    hasUnknownFields: manifest.objects.some(({ unknownInputs }) => unknownInputs !== undefined),
    lookupAnswers: resolution?.answers ?? [],
  };
}
