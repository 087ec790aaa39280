/**
 * The last release of a chart, which decides how the next upgrade applies and what it removes. It comes from the output of
 * `helm get manifest`, or from Helm's release Secret where the user allows reading that.
 * Invariant: no value of a Secret is kept.
 */

import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readReleaseAnnotations } from "../../shared/manifest/helmMetadata.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { mayApply } from "../../shared/ownership/managers.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterTarget, HelmRelease, ObjectKey, ReleaseAnswer, SeenRelease } from "../cluster/ports.ts";
import type { Derived, Graph } from "../common/graph.ts";
import { type DeployerConfig, isSameTracker, type LastRelease, type Tracker } from "../deployers/deployer.ts";
import { helmCommand } from "../deployers/helm/command.ts";
import { hideSecrets } from "../documents/documentCache.ts";
import { getTargetedObjectId, type TargetedKey } from "../documents/targets.ts";
import type { DecidingRelease, ReadableRelease } from "../model/plan.ts";
import type { UpgradeFlags } from "../render/helm/release.ts";
import { switchedOff } from "./consent.ts";
import { type LiveStore, readObjectKey } from "./liveStore.ts";

export interface Releases {
  /** Undefined where it was neither given nor read, or Helm has upgraded since. */
  findLast(target: ClusterTarget, release: Tracker | undefined): LastRelease | undefined;
  /** Adds what is known about the release of an object to its deployer's configuration. */
  complete(config: DeployerConfig, object: TargetedKey): DeployerConfig;
  /** Reads a release's Secret, unless the caller has its answer already. Returns the problem if it cannot be read. */
  read(target: ClusterTarget, release: ReadableRelease, knownAnswer?: ReleaseAnswer): Promise<string | undefined>;
  /** The releases in that cluster, if the user connected to it. */
  all(target: ClusterTarget): Promise<readonly SeenRelease[]>;
  /** Forgets the releases that none of these objects belongs to; see `getTargetedObjectId`. */
  keepOnly(ids: ReadonlySet<string>): void;
}

export interface ReleasesOptions {
  /** The output of `helm get manifest`. */
  readonly given: string;
  readonly upgradeFlags: UpgradeFlags | undefined;
  readonly live: Pick<LiveStore, "answer">;
  readonly cluster: () => Promise<Cluster> | undefined;
  /** The objects of all open files. */
  readonly objects: () => readonly TargetedKey[];
}

interface ReadRelease extends HelmRelease {
  readonly target: ClusterTarget;
  readonly members: readonly TargetedKey[];
  /** Becomes undefined once Helm writes to a member again. */
  readonly current: Derived<LastRelease | undefined>;
}

export function createReleases(graph: Graph, { given, upgradeFlags, live, cluster, objects }: ReleasesOptions): Releases {
  const givenRelease = given === "" ? undefined : parseRelease(given, undefined);
  const read = graph.input<readonly ReadRelease[]>([]);

  function findLiveObject({ target, key }: TargetedKey): LiveObject | undefined {
    const answer = live.answer(target, key);
    return "live" in answer ? answer.live : undefined;
  }

  const findLast: Releases["findLast"] = (target, release) =>
    read
      .get()
      .find((one) => isReadAs(one, target, release))
      ?.current.get() ?? givenRelease;

  return {
    findLast,
    complete(own, object) {
      const config = upgradeFlags === undefined ? own : { ...own, upgradeFlags: { ...own.upgradeFlags, ...upgradeFlags } };
      // Saves decoding the live object in the usual case.
      if (givenRelease === undefined && read.get().length === 0) return config;
      return {
        ...config,
        lastRelease: findLast(object.target, config.release ?? readReleaseAnnotations(findLiveObject(object)?.object)),
      };
    },
    async read(target, { name, namespace, storageNamespace }, knownAnswer) {
      const query = { name, namespace: storageNamespace };
      const answer = knownAnswer ?? (await (await cluster())?.releasedManifest(target, query, new AbortController().signal));
      if (answer === undefined) return switchedOff;
      if ("problem" in answer) return answer.problem;
      const identity = { name, namespace, target };
      const last = parseRelease(answer.manifest, answer.isServerSide ? "server-side" : "helm3");
      const members = objects().filter((object) =>
        isReadAs(identity, object.target, readReleaseAnnotations(findLiveObject(object)?.object)),
      );
      const lastWrites = members.map((member) => findLastWrite(findLiveObject(member)));
      const isUpgraded = (): boolean => members.some((member, index) => findLastWrite(findLiveObject(member)) > (lastWrites[index] ?? ""));
      const current = graph.derived(() => (isUpgraded() ? undefined : last));
      read.set([...read.get().filter((one) => !isReadAs(one, target, identity)), { ...identity, members, current }]);
      return undefined;
    },
    // The timeout is short because a menu is waiting for the list.
    all: async (target) => (await (await cluster())?.helmReleases(target, AbortSignal.timeout(3_000))) ?? [],
    keepOnly(ids) {
      const kept = read.get().filter(({ members }) => members.some(({ target, key }) => ids.has(getTargetedObjectId(target, key))));
      if (kept.length < read.get().length) read.set(kept);
    },
  };
}

export function describeRelease(name: string, context: string, namespace: string): string {
  return `release ${name} (context ${context}, namespace ${namespace})`;
}

/** The release whose last manifest decides what a client-side upgrade does to the object. */
export function findDecidingRelease({ applier, live, released }: Snapshot): DecidingRelease | undefined {
  if (!applier.decided || applier.with !== "helm3" || live.state !== "live") return undefined;
  const release = readReleaseAnnotations(live.live.object);
  return release && { ...release, isKnown: released !== undefined };
}

/** The release that applies the object, by either method, and the namespace of its Secret. */
export function findReadableRelease({ applier, live, policy, released }: Snapshot): ReadableRelease | undefined {
  if (!applier.decided || !helmCommand.isApplier(applier) || live.state !== "live") return undefined;
  const { object } = live.live;
  const release = readReleaseAnnotations(object);
  if (release === undefined || !isSameTracker(release, policy?.release ?? release)) return undefined;
  const ofHelmRelease = stringAt(object, "metadata", "labels", "helm.toolkit.fluxcd.io/namespace");
  return {
    ...release,
    storageNamespace: policy?.release?.storageNamespace ?? ofHelmRelease ?? release.namespace,
    isKnown: released !== undefined,
  };
}

function isReadAs(read: HelmRelease & { readonly target: ClusterTarget }, target: ClusterTarget, release: Tracker | undefined): boolean {
  const isSameCluster = read.target.kubeconfig === target.kubeconfig && read.target.context === target.context;
  return isSameCluster && release !== undefined && isSameTracker(read, release);
}

/** The time of the newest write that may be Helm's. Programs that embed Helm write under any name. */
function findLastWrite(live: LiveObject | undefined): string {
  const entries = (live?.managedFields ?? []).filter(({ manager, subresource }) => subresource === "" && mayApply(manager));
  return entries.reduce((newest, { time = "" }) => (time > newest ? time : newest), "");
}

function parseRelease(manifest: string, method: LastRelease["method"]): LastRelease {
  const values = splitDocuments(manifest).flatMap(({ text }) => hideSecrets(parseDocument(text)).objects.map(({ value }) => value));
  // The API version may have changed since.
  const getId = ({ apiVersion, kind, name }: ObjectKey): string =>
    [apiVersion.slice(0, apiVersion.indexOf("/") + 1), kind, name].join("\n");
  const byId = new Map<string, Map<string | undefined, Value>>();
  for (const value of values) {
    const key = readObjectKey(value);
    byId.set(getId(key), (byId.get(getId(key)) ?? new Map<string | undefined, Value>()).set(key.namespace, value));
  }
  return {
    method,
    keys: values.map(readObjectKey).filter(({ name }) => name !== ""),
    find(key) {
      const byNamespace = byId.get(getId(key));
      // The release's own namespace need not be written on either side.
      return (
        byNamespace?.get(key.namespace) ?? (key.namespace === undefined ? byNamespace?.values().next().value : byNamespace?.get(undefined))
      );
    },
  };
}
