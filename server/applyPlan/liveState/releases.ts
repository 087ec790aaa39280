/**
 * The last release of a chart, which decides how the next upgrade applies and what it removes. It comes from the output
 * of `helm get manifest`, or from Helm's release Secret where the user allows reading that.
 * Invariant: no value of a Secret is kept.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import {
  type HelmRelease,
  isSecretOfRelease,
  readReleaseAnnotations,
  releaseSecretPrefix,
  toReleaseRevisions,
} from "../../../shared/manifest/helmMetadata.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { withoutReferences } from "../../../shared/masking/chartSecrets.ts";
import type { Secrets } from "../../../shared/masking/hiddenValues.ts";
import {
  getReleasedManifest,
  isReleaseInstalled,
  type ReleaseState,
} from "../../../shared/ownership/model/releaseState.ts";
import type { Applier, LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { InstalledRelease } from "../../../shared/ownership/owners/installedReleases.ts";
import { mayApplyManifests } from "../../../shared/ownership/owners/managers.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import {
  type DeployerConfig,
  findDeployer,
  findReleaseStorageNamespace,
  getObjectId,
  getToolProfile,
  helmCliDeployer,
  isSameTrackingOwner,
  type LastHelmRelease,
  type ObjectId,
  type TrackingOwner,
} from "../../desiredState/deployers/public.ts";
import { createDeadline } from "../../io/async/public.ts";
import { type Derived, isSameJson } from "../../io/caching/graph.ts";
import type {
  ClusterTarget,
  ListFailure,
  ObjectKey,
  ReleaseProblem,
  ReleaseRevision,
  StoredReleaseResult,
} from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { maskDocumentSecrets } from "../openFiles/documentCache.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { type ClusterObjectId, type ClusterObjectKey, getClusterObjectId, getTargetId } from "../openFiles/targets.ts";
import type { HelmReleaseStatus, ReadableHelmRelease } from "../types/plannedObject.ts";
import { connectOffMessage } from "./consent.ts";
import type { SessionEnvironment } from "./environment.ts";
import type { LiveObjectStore } from "./liveStore.ts";
import { summarizeRevisions } from "./releaseHistory.ts";
import { createReleaseApplierLookup } from "./releaseMethods.ts";

export interface HelmReleaseStore {
  /**
   * Returns a release's last manifest. Undefined if it was neither supplied by the user nor read from the cluster, or
   * if Helm has upgraded the release since.
   */
  findLast(target: ClusterTarget, release: TrackingOwner | undefined): LastHelmRelease | undefined;
  /**
   * Whether `manifest` is known to belong to `release`. If the user supplied the manifest, the Helm release annotations
   * on the live objects that it lists decide.
   */
  isManifestOf(target: ClusterTarget, release: TrackingOwner | undefined, manifest: LastHelmRelease): boolean;
  /**
   * Adds to the deployer configuration the upgrade flags, and what is known of the object's last release. `applier`
   * shows whether the helm command applies a file that is not rendered from a chart.
   */
  complete(config: DeployerConfig, file: OpenFile, key: ObjectKey, applier?: Applier): DeployerConfig;
  /**
   * Reads a release's Secret, unless the caller passes `knownAnswer`. Returns an error message if it cannot be read.
   */
  readReleaseSecret(
    target: ClusterTarget,
    release: ReadableHelmRelease,
    knownAnswer?: StoredReleaseResult,
  ): Promise<string | undefined>;
  /** Returns why the last attempt to read a release failed; undefined if it did not, or if there was none. */
  findProblem(target: ClusterTarget, release: TrackingOwner): ReleaseProblem | undefined;
  /** Returns a release's revisions as last listed, or else from its saved Secrets; undefined if neither shows them. */
  getRevisions(target: ClusterTarget, release: HelmRelease): readonly ReleaseRevision[] | undefined;
  /** What is known of a release without its manifest. The result keeps its identity while it is unchanged. */
  getUnreadState(target: ClusterTarget, release: HelmRelease): ReleaseState;
  /** Says why the last attempt to list the revisions in the cluster gave none. */
  findListingFailure(target: ClusterTarget, release: HelmRelease): Partial<ListFailure> | undefined;
  /** Lists the revisions again, from the metadata of the release's Secrets. */
  fetchRevisions(target: ClusterTarget, release: HelmRelease): Promise<void>;
  /**
   * Finds a release other than `release` whose manifest contains the object. Only the manifests that have already been
   * read are searched.
   */
  findOtherListingRelease(release: TrackingOwner, object: ClusterObjectKey): HelmRelease | undefined;
  /** Lists the Helm releases in the target's cluster; empty unless the user has connected to it and it answers. */
  listClusterReleases(target: ClusterTarget): Promise<readonly InstalledRelease[]>;
  /** Evicts the releases that contain none of the objects in `ids`. */
  evictAllExcept(ids: ReadonlySet<ClusterObjectId>): void;
}

/** A failure is empty if the user may not list Secrets, or if no cluster was asked. */
type RevisionListing = { readonly revisions?: readonly ReleaseRevision[]; readonly failure?: Partial<ListFailure> };

type ReleaseInCluster = HelmRelease & { readonly target: ClusterTarget };

interface LoadedRelease extends ReleaseInCluster {
  readonly releaseObjectKeys: readonly ClusterObjectKey[];
  /** The parsed release. It becomes undefined once Helm writes to one of the release's objects again. */
  readonly lastRelease: Derived<LastHelmRelease | undefined>;
}

export function createHelmReleaseStore(environment: SessionEnvironment, live: LiveObjectStore): HelmReleaseStore {
  const { graph, clusters, openFiles, options } = environment;
  const { released, upgradeFlags } = options;
  const givenRelease = released ? parseRelease(released, undefined) : undefined;
  const loadedReleases = graph.input<readonly LoadedRelease[]>([]);
  const revisionsByRelease = graph.createInputTable<RevisionListing>(isSameJson);
  const unreadReleases = graph.input<readonly (ReleaseInCluster & ReleaseProblem)[]>([], isSameJson);
  const statesByRelease = new Map<string, Derived<ReleaseState>>();

  function findLiveObject({ target, key }: ClusterObjectKey): LiveObject | undefined {
    const answer = live.answer(target, key);
    return "live" in answer ? answer.live : undefined;
  }

  const findLast: HelmReleaseStore["findLast"] = (target, release) =>
    loadedReleases
      .get()
      .find((loadedRelease) => isSameReleaseInCluster(loadedRelease, target, release))
      ?.lastRelease.get() ?? givenRelease;

  const findProblem: HelmReleaseStore["findProblem"] = (target, release) =>
    unreadReleases.get().find((unreadRelease) => isSameReleaseInCluster(unreadRelease, target, release));

  async function listRevisions(target: ClusterTarget, release: HelmRelease): Promise<RevisionListing> {
    const listing = await (await clusters.loadAllowed())?.listReleaseRevisions(target, release, createDeadline(10_000));
    return listing === undefined || "problem" in listing ? { failure: listing ?? {} } : { revisions: listing };
  }

  function getRevisions(target: ClusterTarget, release: HelmRelease): readonly ReleaseRevision[] | undefined {
    const listedRevisions = revisionsByRelease.get(getReleaseId(target, release))?.revisions;
    if (listedRevisions !== undefined) return listedRevisions;
    const keys = live.findSavedObjectKeys(target, releaseSecretPrefix + release.name, (object) =>
      isSecretOfRelease(object, release),
    );
    return keys.length === 0
      ? undefined
      : toReleaseRevisions(keys.flatMap((key) => findLiveObject({ target, key })?.object ?? []));
  }

  const findApplier = createReleaseApplierLookup(environment, live);

  return {
    findLast,
    findProblem,
    isManifestOf(target, release, { method, objectKeys }) {
      if (method !== undefined || release === undefined) return method !== undefined;
      const owners = objectKeys.flatMap((key) => readReleaseAnnotations(findLiveObject({ target, key })?.object) ?? []);
      return (
        owners.length > 0 && 2 * owners.filter((owner) => isSameTrackingOwner(owner, release)).length >= owners.length
      );
    },
    complete(baseConfig, file, key, applier) {
      const { target } = file;
      const config =
        upgradeFlags === undefined
          ? baseConfig
          : { ...baseConfig, upgradeFlags: { ...baseConfig.upgradeFlags, ...upgradeFlags } };
      const { controller } = config;
      const isHelmRelease =
        controller === undefined
          ? config.release !== undefined || (applier?.decided === true && applier.manager === helmCliDeployer.manager)
          : config.release !== undefined && file.unit !== undefined && getToolProfile(file.unit).charts.storesRelease;
      // Return early in the usual case of no known release, to avoid decoding the live object.
      if (!isHelmRelease && givenRelease === undefined && loadedReleases.get().length === 0) return config;
      const release = config.release ?? readReleaseAnnotations(findLiveObject({ target, key })?.object);
      const lastRelease = findLast(target, release);
      const { manager } = findDeployer(config) ?? helmCliDeployer;
      const releaseApplier = isHelmRelease && release ? findApplier(file, release, manager) : undefined;
      const releaseMethod = lastRelease?.newestMethod ?? releaseApplier?.method;
      return lastRelease === undefined && releaseMethod === undefined
        ? config
        : { ...config, lastRelease, releaseMethod, releaseManager: releaseApplier?.manager };
    },
    async readReleaseSecret(target, { name, namespace, storageNamespace, isOfController }, knownAnswer) {
      const query = { name, namespace: storageNamespace, ...(isOfController && { isOfController }) };
      const answer =
        knownAnswer ??
        (await (await clusters.loadAllowed())?.readStoredRelease(target, query, new AbortController().signal));
      if (answer === undefined) return connectOffMessage;
      const releaseIdentity = { name, namespace, target };
      unreadReleases.set([
        ...unreadReleases.get().filter((other) => !isSameReleaseInCluster(other, target, releaseIdentity)),
        ...("problem" in answer ? [{ ...releaseIdentity, ...answer }] : []),
      ]);
      if ("problem" in answer) {
        // Only a listing tells a release that is not installed from one that could not be read.
        const listing = await listRevisions(target, query);
        if (listing.revisions?.length === 0) revisionsByRelease.set(getReleaseId(target, { name, namespace }), listing);
        return answer.problem;
      }
      const parsedRelease = {
        ...parseRelease(answer.manifest, nameMethod(answer), answer.secrets),
        newestMethod: nameMethod(answer.laterRevision ?? answer),
        chartVersion: answer.chart?.version,
        run: answer.run,
        readAt: environment.now(),
      };
      // Fall back on the release's manifest, since a live object may have lost Helm's release annotations.
      const findOwner = (object: ClusterObjectKey): TrackingOwner | undefined =>
        readReleaseAnnotations(findLiveObject(object)?.object) ??
        (parsedRelease.findManifest(object.key) === undefined ? undefined : releaseIdentity);
      const members = openFiles
        .listObjectKeys()
        .filter((object) => isSameReleaseInCluster(releaseIdentity, object.target, findOwner(object)));
      // An object that is read only after the release has no earlier state to compare with.
      const lastWrites = members.flatMap((member) =>
        live.answer(member.target, member.key).state === "pending"
          ? []
          : { member, time: findLastWriteTime(findLiveObject(member)) },
      );
      const isUpgraded = (): boolean =>
        lastWrites.some(({ member, time }) => findLastWriteTime(findLiveObject(member)) > time);
      const current = graph.derived(() => (isUpgraded() ? undefined : parsedRelease));
      // No file has the objects of a release that is uninstalled, and it must stay loaded while those are read.
      const listed = parsedRelease.objectKeys.map((key) => ({
        target,
        key: { ...key, namespace: key.namespace ?? namespace },
      }));
      loadedReleases.set([
        ...loadedReleases
          .get()
          .filter((loadedRelease) => !isSameReleaseInCluster(loadedRelease, target, releaseIdentity)),
        { ...releaseIdentity, releaseObjectKeys: [...members, ...listed], lastRelease: current },
      ]);
      return undefined;
    },
    getRevisions,
    getUnreadState: (target, release) =>
      getOrCompute(statesByRelease, getReleaseId(target, release), () =>
        graph.derived(
          (): ReleaseState => ({
            state: findProblem(target, release) ? "unreadable" : "unread",
            history: summarizeRevisions(getRevisions(target, release)),
          }),
          isSameJson,
        ),
      ).get(),
    findListingFailure: (target, release) => revisionsByRelease.get(getReleaseId(target, release))?.failure,
    async fetchRevisions(target, { name, namespace }) {
      const listing = await listRevisions(target, { name, namespace });
      // After a failure, drop the earlier list of revisions: a pending state in it may be over within seconds.
      revisionsByRelease.set(getReleaseId(target, { name, namespace }), listing);
    },
    findOtherListingRelease: (release, { target, key }) =>
      loadedReleases.get().find((other) => {
        if (!isSameReleaseInCluster(other, target, other) || isSameTrackingOwner(other, release)) return false;
        const manifest = other.lastRelease.get()?.findManifest(key);
        const namespace = manifest && (readObjectKey(manifest).namespace ?? other.namespace);
        return namespace !== undefined && namespace === (key.namespace ?? release.namespace ?? namespace);
      }),
    // The timeout is short because a menu is waiting for the list.
    listClusterReleases: async (target) =>
      (await (await clusters.loadAllowed())?.listHelmReleases(target, createDeadline(3_000))) ?? [],
    evictAllExcept(ids) {
      statesByRelease.clear();
      if (ids.size === 0) unreadReleases.set([]);
      const keptReleases = loadedReleases
        .get()
        .filter(({ releaseObjectKeys }) =>
          releaseObjectKeys.some(({ target, key }) => ids.has(getClusterObjectId(target, key))),
        );
      if (keptReleases.length < loadedReleases.get().length) loadedReleases.set(keptReleases);
    },
  };
}

export function getReleaseId(target: ClusterTarget, { name, namespace }: TrackingOwner): string {
  return [getTargetId(target), namespace, name].join("\n");
}

/** Finds the Helm release whose last manifest determines what a client-side (Helm 3) upgrade does to the object. */
export function findHelm3ReleaseOfObject(snapshot: Snapshot): HelmReleaseStatus | undefined {
  const { applier, live } = snapshot;
  if (!applier.decided || applier.with !== "helm3" || live.state !== "live") return undefined;
  const release = readReleaseAnnotations(live.live.object);
  return release && { ...release, isKnown: getReleasedManifest(snapshot) !== undefined };
}

/**
 * Finds the Helm release that applies the object, client-side or server-side, and the namespace of its release Secret.
 */
export function findHelmReleaseOfObject(snapshot: Snapshot): ReadableHelmRelease | undefined {
  const { applier, live, policy } = snapshot;
  if (!applier.decided || !helmCliDeployer.matchesApplier(applier) || live.state !== "live") return undefined;
  const { object } = live.live;
  const owner = readReleaseAnnotations(object);
  const release =
    owner && isSameTrackingOwner(owner, policy?.release ?? owner) ? owner : findExistingReleaseOfUnit(snapshot);
  if (release === undefined) return undefined;
  return {
    ...release,
    storageNamespace: policy?.release?.storageNamespace ?? findReleaseStorageNamespace(object) ?? release.namespace,
    isKnown: getReleasedManifest(snapshot) !== undefined,
    ...(findReleaseStorageNamespace(object) !== undefined && { isOfController: true }),
  };
}

/**
 * Returns the unit's Helm release if that release exists, so that its manifest can be read. If an object lacks Helm's
 * release annotations, only the manifest shows whether the object belongs to the release.
 */
function findExistingReleaseOfUnit({ policy, release }: Snapshot): HelmRelease | undefined {
  const { name, namespace } = policy?.release ?? {};
  return !isReleaseInstalled(release?.history) || name === undefined || namespace === undefined
    ? undefined
    : { name, namespace };
}

function isSameReleaseInCluster(
  loadedRelease: ReleaseInCluster,
  target: ClusterTarget,
  release: TrackingOwner | undefined,
): boolean {
  const isSameCluster =
    loadedRelease.target.kubeconfig === target.kubeconfig && loadedRelease.target.context === target.context;
  return isSameCluster && release !== undefined && isSameTrackingOwner(loadedRelease, release);
}

/**
 * Returns the time of the newest managedFields entry that may be Helm's. Programs that embed Helm can use any field
 * manager name.
 */
function findLastWriteTime(live: LiveObject | undefined): string {
  const entries = (live?.managedFields ?? []).filter(
    ({ manager, subresource }) => subresource === "" && mayApplyManifests(manager),
  );
  return entries.reduce((newest, { time = "" }) => (time > newest ? time : newest), "");
}

function nameMethod({ isServerSide }: { readonly isServerSide?: boolean }): "server-side" | "helm3" {
  return isServerSide ? "server-side" : "helm3";
}

function parseRelease(manifest: string, method: LastHelmRelease["method"], secrets: Secrets = []): LastHelmRelease {
  const releaseObjects = splitDocuments(manifest).flatMap(({ text }) =>
    maskDocumentSecrets(parseDocument(text)).objects.map(({ value }) => value),
  );
  // Index the objects without API version and namespace. The API version may have changed since the release, and
  // `findManifest` matches the namespace separately.
  const getIdWithoutNamespace = (key: ObjectKey): ObjectId => getObjectId({ ...key, namespace: undefined });
  const objectsById = new Map<ObjectId, Map<string | undefined, Value>>();
  for (const value of releaseObjects) {
    const key = readObjectKey(value);
    getOrCompute(objectsById, getIdWithoutNamespace(key), () => new Map()).set(key.namespace, value);
  }
  return {
    method,
    secrets: withoutReferences(secrets, releaseObjects, hashWithProcessKey),
    objectKeys: releaseObjects.map(readObjectKey).filter(({ name }) => name !== ""),
    findManifest(key) {
      const objectsByNamespace = objectsById.get(getIdWithoutNamespace(key));
      // Either the release's manifest or the requested key may omit the release's own namespace.
      return (
        objectsByNamespace?.get(key.namespace) ??
        (key.namespace === undefined ? objectsByNamespace?.values().next().value : objectsByNamespace?.get(undefined))
      );
    },
  };
}
