/**
 * Provides the inputs for rendering a unit's Helm charts: capabilities, namespace, stored values and whether the release exists. They come
 * from flags, saved files or the unit's cluster.
 */
import { isList, stringAt, stringsAt, valueAt } from "../../shared/fieldpath/value.ts";
import {
  isSecretOfRelease,
  readReleaseAnnotations,
  releaseNameAnnotation,
  releaseSecretPrefix,
} from "../../shared/manifest/helmMetadata.ts";
import type { ChartClusterLookup } from "../catalog/renderings.ts";
import { getUnitEntryFile } from "../catalog/units.ts";
import type { ClusterTarget, HelmCapabilities, HelmRelease, StoredRelease, StoredReleaseResult } from "../cluster/ports.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { TargetResolver } from "../documents/targets.ts";
import type { WorkspaceFiles } from "../files/files.ts";
import { decodeReleaseSecret, findNewestRevision, releaseStatuses } from "../files/releaseSecret.ts";
import { unservedApiAnswer } from "../render/helm/lookups.ts";
import { isUnserved, readLookup } from "./chartLookups.ts";
import type { ClusterAccess } from "./clusters.ts";
import { createDeployersHelmFinder } from "./deployersHelm.ts";
import { belongsToRelease } from "./inventories.ts";
import { describeRelease } from "./releases.ts";

interface ChartTargetsOptions {
  readonly files: Pick<WorkspaceFiles, "getRules" | "findSavedMentioning" | "findSavedLiveObject">;
  readonly targets: Pick<TargetResolver, "resolve">;
  readonly clusters: Pick<ClusterAccess, "loadAllowed">;
  /** The values of `--kube-version` and `--api-versions`. As in Helm, `--api-versions` adds to the detected versions. */
  readonly given?: HelmCapabilities | undefined;
}

export interface ReleaseReadResult {
  /** The release's display name, as formatted by `describeRelease`; undefined if its Secret is among the saved objects. */
  readonly name: string | undefined;
  readonly answer: StoredReleaseResult;
}

export interface LastReleaseReader {
  /**
   * Reads a release's Secret, including its values, from the saved objects or else the cluster. The cluster is asked only after a call of
   * `announce`, and not at all without one.
   */
  readLastRelease(
    unit: ApplyUnit,
    release: HelmRelease,
    announce: ((release: string) => void) | undefined,
  ): Promise<ReleaseReadResult | undefined>;
}

export interface ReleasePrefetcher {
  /** Starts the reads of the common schemas and the cluster-wide search for a release's live objects, whose responses the cluster client caches. */
  prefetchRelease(unit: ApplyUnit, release: string, signal: AbortSignal): Promise<void>;
}

/** The timeout for the reads that a rendering waits for, so that an unresponsive cluster does not delay rendering for long. */
const capabilitiesTimeoutMs = 10_000;

export function createChartTargets({
  files,
  targets,
  clusters,
  given,
}: ChartTargetsOptions): ChartClusterLookup & LastReleaseReader & ReleasePrefetcher {
  const findHelm = createDeployersHelmFinder(files);

  function resolveTarget(unit: ApplyUnit): { readonly target: ClusterTarget; loadCluster: ClusterAccess["loadAllowed"] } {
    const entryPath = getUnitEntryFile(unit);
    const rules = (unit.source.kind === "chart" ? unit.source.release.rules : undefined) ?? files.getRules(entryPath);
    // Do not contact a cluster if `.field-ownership.yaml` is invalid, since it may have named a different cluster.
    return {
      target: targets.resolve(entryPath, rules),
      loadCluster: () => (rules?.error === undefined ? clusters.loadAllowed() : undefined),
    };
  }

  async function findCapabilities(unit: ApplyUnit): Promise<HelmCapabilities> {
    const { target, loadCluster } = resolveTarget(unit);
    const savedCapabilities = target.insteadOf === undefined ? readSavedCapabilities(files) : {};
    const cluster = Object.keys(savedCapabilities).length > 0 ? undefined : await loadCluster();
    const capabilities = (await cluster?.getCapabilities(target, AbortSignal.timeout(capabilitiesTimeoutMs))) ?? savedCapabilities;
    return {
      ...capabilities,
      ...given,
      ...(unit.deployer && { helm: await findHelm(unit.deployer, target, await loadCluster()) }),
      ...(given?.apiVersions && { apiVersions: [...(capabilities.apiVersions ?? []), ...given.apiVersions] }),
    };
  }

  return {
    findCapabilities,
    async findNamespace(unit, release) {
      const { target, loadCluster } = resolveTarget(unit);
      if (target.namespace !== undefined) return target.namespace;
      const savedReleases =
        target.insteadOf === undefined ? files.findSavedMentioning(releaseNameAnnotation).map(readReleaseAnnotations) : [];
      const [firstNamespace, secondNamespace] = new Set(
        savedReleases.flatMap((savedRelease) => (savedRelease?.name === release ? savedRelease.namespace : [])),
      );
      if (firstNamespace !== undefined && secondNamespace === undefined) return firstNamespace;
      const description = (await loadCluster())?.describe(target);
      return description === undefined || "problem" in description ? undefined : description.namespace;
    },
    async hasRelease(unit, { name, namespace }) {
      const { target, loadCluster } = resolveTarget(unit);
      const savedObjects = target.insteadOf === undefined ? files.findSavedMentioning(releaseNameAnnotation) : [];
      if (savedObjects.some((object) => belongsToRelease({ name, namespace }, object))) return true;
      return (await loadCluster())?.hasRelease(target, { name, namespace }, AbortSignal.timeout(capabilitiesTimeoutMs));
    },
    async readLookup(unit, release, request) {
      const { target, loadCluster } = resolveTarget(unit);
      const answer = await readLookup(request, {
        findSaved: (query) => (target.insteadOf === undefined ? files.findSavedLiveObject(query) : undefined),
        cluster: await loadCluster(),
        target,
        releaseNamespace: release.namespace,
        signal: AbortSignal.timeout(capabilitiesTimeoutMs),
      });
      return answer ?? (isUnserved(request, await findCapabilities(unit)) ? unservedApiAnswer : undefined);
    },
    async prefetchRelease(unit, name, signal) {
      const { target, loadCluster } = resolveTarget(unit);
      const cluster = await loadCluster();
      const description = cluster?.describe(target);
      if (description === undefined || "problem" in description) return;
      await Promise.all([
        // Nearly every chart has these kinds, and their OpenAPI documents are the largest.
        cluster?.kind(target, "v1", "Service", signal),
        cluster?.kind(target, "apps/v1", "Deployment", signal),
        cluster?.findReleaseObjects(target, { name, namespace: description.namespace }, { purpose: "prefetch" }, signal),
      ]);
    },
    async readLastRelease(unit, { name, namespace }, announce) {
      const { target, loadCluster } = resolveTarget(unit);
      const savedRelease = target.insteadOf === undefined ? await readSavedRelease(files, { name, namespace }) : undefined;
      if (savedRelease !== undefined) return { name: undefined, answer: savedRelease };
      if (announce === undefined) return undefined;
      const cluster = await loadCluster();
      const description = cluster?.describe(target);
      if (cluster === undefined || description === undefined || "problem" in description) return undefined;
      const releaseLabel = describeRelease(name, description.context, namespace);
      announce(releaseLabel);
      const answer = await cluster.readStoredRelease(target, { name, namespace, withValues: true }, new AbortController().signal);
      return { name: releaseLabel, answer };
    },
  };
}

const savedReleaseLimit = { bytes: 32 * 1024 * 1024, values: 1_000_000 };

async function readSavedRelease(files: ChartTargetsOptions["files"], release: HelmRelease): Promise<StoredRelease | undefined> {
  const secrets = files.findSavedMentioning(releaseSecretPrefix + release.name).filter((object) => isSecretOfRelease(object, release));
  const [secret] = releaseStatuses.flatMap(
    (status) => findNewestRevision(secrets.filter((candidate) => stringAt(candidate, "metadata", "labels", "status") === status)) ?? [],
  );
  return secret === undefined ? undefined : decodeReleaseSecret(secret, savedReleaseLimit, true);
}

/**
 * Reads capabilities from a saved `{kind: Capabilities, kubeVersion, apiVersions}` document, or from saved output of `kubectl version -o
 * yaml`.
 */
function readSavedCapabilities(files: ChartTargetsOptions["files"]): HelmCapabilities {
  const document = files.findSavedMentioning("Capabilities").find((object) => stringAt(object, "kind") === "Capabilities") ?? null;
  const [serverVersion] = files
    .findSavedMentioning("serverVersion")
    .flatMap((object) => stringAt(object, "serverVersion", "gitVersion") ?? []);
  const kubeVersion = stringAt(document, "kubeVersion") ?? serverVersion;
  return {
    ...(kubeVersion !== undefined && { kubeVersion }),
    ...(isList(valueAt(document, "apiVersions")) && { apiVersions: stringsAt(document, "apiVersions") }),
  };
}
