/**
 * Provides the inputs for rendering a unit's Helm charts: capabilities, namespace, stored values and whether the
 * release exists. They come from flags, saved files or the unit's cluster.
 */

import { isList, stringAt, stringsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import {
  type HelmRelease,
  isSecretOfRelease,
  type ReleaseRevision,
  readReleaseAnnotations,
  releaseNameAnnotation,
  releaseSecretPrefix,
} from "../../../shared/manifest/helmMetadata.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { toInstalledReleases, toReleaseMember } from "../../../shared/ownership/owners/installedReleases.ts";
import { type ChartClusterLookup, getUnitEntryFile } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { unservedApiAnswer } from "../../desiredState/render/public.ts";
import { createDeadline } from "../../io/async/public.ts";
import type { HelmCapabilities, ReleaseQuery, StoredRelease, StoredReleaseResult } from "../../io/cluster/ports.ts";
import {
  decodeReleaseSecret,
  decodeUpgradeSecrets,
  selectUpgradeSecrets,
  type WorkspaceFiles,
} from "../../io/files/public.ts";
import { isUnserved, readLookup } from "./chartLookups.ts";
import { createDeployersHelmFinder } from "./deployersHelm.ts";
import type { SessionEnvironment } from "./environment.ts";
import { belongsToRelease } from "./inventories.ts";

export interface ReleaseReadResult {
  /**
   * The other deployed releases in the same namespace whose release Secrets are among the saved objects. The Secrets of
   * other releases are never read from the cluster.
   */
  readonly neighbours?: readonly { readonly release: HelmRelease; readonly answer: StoredRelease }[];
  /** Whether the user has supplied the release, so that no cluster was asked. */
  readonly isSaved: boolean;
  /** Undefined if reading it from the cluster was not allowed. */
  readonly answer: StoredReleaseResult | undefined;
}

export interface LastReleaseReader {
  /** See `SessionOptions.readsReleases`. */
  readonly readsReleases?: boolean | undefined;
  /**
   * Reads a release's Secret, including its values, from the saved objects or else from the cluster. Undefined if the
   * Secret is not saved and the unit is not compared with a cluster.
   */
  readLastRelease(
    unit: ApplyUnit,
    release: HelmRelease,
    mayAskCluster: boolean,
  ): Promise<ReleaseReadResult | undefined>;
}

interface RevisionLister {
  /** Undefined if the cluster does not list them, or if the unit is compared with saved objects. */
  listRevisions(unit: ApplyUnit, release: HelmRelease): Promise<readonly ReleaseRevision[] | undefined>;
}

export interface ReleasePrefetcher {
  /**
   * Starts the reads of the common schemas, whose responses the cluster client caches. `searchesObjects` adds the search
   * for the release's live objects, which takes one LIST per kind and is needed only without its manifest.
   */
  prefetchRelease(
    unit: ApplyUnit,
    release: { readonly name: string; readonly searchesObjects: boolean },
    signal: AbortSignal,
  ): Promise<void>;
}

/**
 * The timeout for the reads that a rendering waits for, so that an unresponsive cluster does not delay rendering for
 * long.
 */
const capabilitiesTimeoutMs = 10_000;

export function createChartTargets(
  environment: SessionEnvironment,
): ChartClusterLookup & LastReleaseReader & ReleasePrefetcher & RevisionLister {
  const { files, targets, clusters, options } = environment;
  const findHelm = createDeployersHelmFinder(files);

  function resolveTarget(unit: ApplyUnit) {
    const entryPath = getUnitEntryFile(unit);
    const rules = (unit.source.kind === "chart" ? unit.source.release.rules : undefined) ?? files.getRules(entryPath);
    const configuredTarget = targets.resolve(entryPath, rules);
    const release = unit.source.kind === "chart" ? unit.source.release : undefined;
    const target = release?.isOnlyInCluster ? { ...configuredTarget, namespace: release.namespace } : configuredTarget;
    return {
      target,
      // A cluster chosen explicitly in the editor overrides saved objects.
      saved: target.insteadOf === undefined ? files : undefined,
      // Do not contact a cluster if `.field-ownership.yaml` is invalid, since it may have named a different cluster.
      access: rules?.error === undefined ? clusters : undefined,
    };
  }

  async function findCapabilities(unit: ApplyUnit): Promise<HelmCapabilities> {
    const { target, saved, access } = resolveTarget(unit);
    const savedCapabilities = saved ? readSavedCapabilities(saved) : {};
    const cluster = Object.keys(savedCapabilities).length > 0 ? undefined : await access?.loadAllowed();
    const capabilities =
      (await cluster?.getCapabilities(target, createDeadline(capabilitiesTimeoutMs))) ?? savedCapabilities;
    // As in Helm, `--api-versions` adds to the detected versions.
    const { capabilities: given } = options;
    return {
      ...capabilities,
      ...given,
      ...(unit.deployer && { helm: await findHelm(unit.deployer, target, await access?.loadAllowed()) }),
      ...(given?.apiVersions && { apiVersions: [...(capabilities.apiVersions ?? []), ...given.apiVersions] }),
    };
  }

  return {
    findCapabilities,
    async findNamespace(unit, release) {
      const { target, saved, access } = resolveTarget(unit);
      if (target.namespace !== undefined) return target.namespace;
      const savedReleases = saved?.findSavedMentioning(releaseNameAnnotation).map(readReleaseAnnotations) ?? [];
      const [firstNamespace, secondNamespace] = new Set(
        savedReleases.flatMap((savedRelease) => (savedRelease?.name === release ? savedRelease.namespace : [])),
      );
      if (firstNamespace !== undefined && secondNamespace === undefined) return firstNamespace;
      return (await access?.openTarget(target))?.namespace;
    },
    async listReleases(unit) {
      const { target, saved, access } = resolveTarget(unit);
      const savedObjects = saved?.findSavedMentioning(releaseNameAnnotation) ?? [];
      const cluster = savedObjects.length > 0 ? undefined : await access?.loadAllowed();
      const releases =
        cluster === undefined
          ? toInstalledReleases(savedObjects.flatMap((object) => toReleaseMember(readObjectKey(object), object) ?? []))
          : await cluster.listHelmReleases(target, createDeadline(capabilitiesTimeoutMs));
      return releases?.filter(({ namespace }) => namespace === (target.namespace ?? namespace));
    },
    async hasRelease(unit, { name, namespace }) {
      const { target, saved, access } = resolveTarget(unit);
      if (hasSavedObjects(saved, { name, namespace })) return true;
      return (await access?.loadAllowed())?.hasRelease(
        target,
        toQuery(unit, { name, namespace }),
        createDeadline(capabilitiesTimeoutMs),
      );
    },
    async readLookup(unit, release, request) {
      const { target, saved, access } = resolveTarget(unit);
      const answer = await readLookup(request, {
        findSaved: (query) => saved?.findSavedLiveObject(query),
        cluster: await access?.loadAllowed(),
        target,
        releaseNamespace: release.namespace,
        signal: createDeadline(capabilitiesTimeoutMs),
      });
      return answer ?? (isUnserved(request, await findCapabilities(unit)) ? unservedApiAnswer : undefined);
    },
    async prefetchRelease(unit, { name, searchesObjects }, signal) {
      const { target, access } = resolveTarget(unit);
      const connection = await access?.openTarget(target);
      if (connection === undefined) return;
      const { client, namespace } = connection;
      await Promise.all([
        // Nearly every chart has these kinds, and their OpenAPI documents are the largest.
        client.kind(target, "v1", "Service", signal),
        client.kind(target, "apps/v1", "Deployment", signal),
        searchesObjects && client.findReleaseObjects(target, { name, namespace }, { purpose: "prefetch" }, signal),
      ]);
    },
    async listRevisions(unit, { name, namespace }) {
      const { target, saved, access } = resolveTarget(unit);
      const cluster = hasSavedObjects(saved, { name, namespace }) ? undefined : await access?.loadAllowed();
      const listing = await cluster?.listReleaseRevisions(
        target,
        toQuery(unit, { name, namespace }),
        createDeadline(capabilitiesTimeoutMs),
      );
      return listing && "problem" in listing ? undefined : listing;
    },
    async readLastRelease(unit, { name, namespace }, mayAskCluster) {
      const { target, saved, access } = resolveTarget(unit);
      const savedRelease = saved && (await readSavedRelease(saved, { name, namespace }));
      if (saved && savedRelease !== undefined)
        return {
          isSaved: true,
          answer: savedRelease,
          neighbours: await readSavedNeighbours(saved, { name, namespace }),
        };
      if (hasSavedObjects(saved, { name, namespace })) return undefined;
      const connection = await access?.openTarget(target);
      if (connection === undefined) return undefined;
      if (!mayAskCluster) return { isSaved: false, answer: undefined };
      const answer = await connection.client.readStoredRelease(
        target,
        { ...toQuery(unit, { name, namespace }), withValues: true },
        new AbortController().signal,
      );
      return { isSaved: false, answer };
    },
  };
}

function toQuery({ deployer }: ApplyUnit, release: HelmRelease): ReleaseQuery {
  return { ...release, ...(deployer && { isOfController: true }) };
}

function hasSavedObjects(files: WorkspaceFiles | undefined, release: HelmRelease): boolean {
  return files?.findSavedMentioning(releaseNameAnnotation).some((object) => belongsToRelease(release, object)) === true;
}

const savedReleaseLimit = { bytes: 32 * 1024 * 1024, values: 1_000_000 };

async function readSavedRelease(files: WorkspaceFiles, release: HelmRelease): Promise<StoredRelease | undefined> {
  const secrets = files
    .findSavedMentioning(releaseSecretPrefix + release.name)
    .filter((object) => isSecretOfRelease(object, release));
  const upgradeSecrets = selectUpgradeSecrets(secrets);
  return upgradeSecrets && decodeUpgradeSecrets(upgradeSecrets, savedReleaseLimit, true);
}

const maxNeighbours = 20;

async function readSavedNeighbours(
  files: WorkspaceFiles,
  { name: ownName, namespace }: HelmRelease,
): Promise<NonNullable<ReleaseReadResult["neighbours"]>> {
  const secretsByName = new Map<string, Value>();
  for (const secret of files.findSavedMentioning(releaseSecretPrefix)) {
    const name = stringAt(secret, "metadata", "labels", "name") ?? ownName;
    const status = stringAt(secret, "metadata", "labels", "status");
    if (name !== ownName && status === "deployed" && isSecretOfRelease(secret, { name, namespace }))
      secretsByName.set(name, secret);
  }
  const neighbours = [];
  for (const [name, secret] of [...secretsByName].slice(0, maxNeighbours)) {
    const answer = await decodeReleaseSecret(secret, savedReleaseLimit, false);
    if (answer !== undefined) neighbours.push({ release: { name, namespace }, answer });
  }
  return neighbours;
}

/**
 * Reads capabilities from a saved `{kind: Capabilities, kubeVersion, apiVersions}` document, or from saved output of
 * `kubectl version -o yaml`.
 */
function readSavedCapabilities(files: WorkspaceFiles): HelmCapabilities {
  const document =
    files.findSavedMentioning("Capabilities").find((object) => stringAt(object, "kind") === "Capabilities") ?? null;
  const [serverVersion] = files
    .findSavedMentioning("serverVersion")
    .flatMap((object) => stringAt(object, "serverVersion", "gitVersion") ?? []);
  const kubeVersion = stringAt(document, "kubeVersion") ?? serverVersion;
  return {
    ...(kubeVersion !== undefined && { kubeVersion }),
    ...(isList(valueAt(document, "apiVersions")) && { apiVersions: stringsAt(document, "apiVersions") }),
  };
}
