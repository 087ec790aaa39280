/**
 * Looks for a second owner of a file's objects by reading related objects: the Secret that an ExternalSecret takes
 * over, the ExternalSecret that writes a Secret, a release's HelmRelease, and the manifests of other releases.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import {
  findNewlyReplacedSecretName,
  findOwningExternalSecret,
  isExternalSecret,
  listWritingExternalSecrets,
} from "../../../shared/ownership/consequences/externalSecrets.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import {
  type DeployerConfig,
  findLabelledHelmRelease,
  isStillUpgrading,
  readDeployerConfig,
  type TrackingOwner,
  type VersionedId,
} from "../../desiredState/deployers/public.ts";
import { type Derived, isSameJson } from "../../io/caching/graph.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { belongsToRelease } from "../liveState/inventories.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";

/** Lists the objects that may reveal a second owner. Call it after the file's own live objects have been read. */
export function listSecondOwnerReads(sources: SessionSources, file: OpenFile): readonly ObjectKey[] {
  const externalSecrets = file.text.includes("ExternalSecret")
    ? sources.documentCache.findManifests(file, isExternalSecret)
    : [];
  const secretKeys = externalSecrets.flatMap(
    ({ key, value }) => findReplacedSecretKey(sources, file, key, value) ?? [],
  );
  const objects = file.text.includes("Secret")
    ? file.parts.flatMap((part) => sources.documentCache.summary(part).objects)
    : [];
  const externalSecretKeys = objects.flatMap(({ key }) => findWritingExternalSecretKey(sources, file, key) ?? []);
  const trace = findHelmReleaseTrace(sources, file);
  const keys = [...secretKeys, ...externalSecretKeys];
  if (trace !== undefined) keys.push(trace.helmReleaseKey);
  return keys;
}

/** Returns the key of the Secret that an ExternalSecret newly takes over. One that it already writes is not read. */
function findReplacedSecretKey(
  { live }: SessionSources,
  file: OpenFile,
  key: ObjectKey,
  manifest: Value | undefined,
): ObjectKey | undefined {
  const name = findNewlyReplacedSecretName(manifest, getUpToDateLiveObject(live.answer(file.target, key)));
  return name && objectNamePattern.test(name)
    ? { apiVersion: "v1", kind: "Secret", namespace: key.namespace, name }
    : undefined;
}

/**
 * Returns the key of the only ExternalSecret that writes a Secret, to read its creation policy. That is not needed if
 * the Secret has an owner reference to it, or if several write the Secret, which they can do only by merging.
 */
function findWritingExternalSecretKey({ live }: SessionSources, file: OpenFile, key: ObjectKey): ObjectKey | undefined {
  const answer = key.kind === "Secret" && key.apiVersion === "v1" ? live.answer(file.target, key) : undefined;
  if (answer?.state !== "live" || findOwningExternalSecret(answer.live.object) !== undefined) return undefined;
  const [name, otherName] = listWritingExternalSecrets(answer.live.managedFields);
  if (name === undefined || otherName !== undefined || !objectNamePattern.test(name)) return undefined;
  return { apiVersion: "external-secrets.io/v1", kind: "ExternalSecret", namespace: key.namespace, name };
}

const objectNamePattern = /^[a-z0-9][a-z0-9.-]*$/;

export type SecondOwnerFacts = Pick<
  Snapshot,
  "replacedSecret" | "writingExternalSecret" | "upgradingHelmRelease" | "otherListingRelease"
>;

export function collectSecondOwners(
  sources: SessionSources,
  object: LocatedObject,
  { release }: DeployerConfig,
): SecondOwnerFacts {
  const { file, summary } = object;
  const externalSecretKey = findWritingExternalSecretKey(sources, file, summary.key);
  return {
    replacedSecret: findReplacedSecret(sources, object),
    writingExternalSecret: externalSecretKey && sources.live.answer(file.target, externalSecretKey),
    upgradingHelmRelease: findUpgradingHelmRelease(sources, object),
    otherListingRelease:
      release && sources.releases.findOtherListingRelease(release, { target: file.target, key: summary.key })?.name,
  };
}

function findReplacedSecret(sources: SessionSources, object: LocatedObject): Snapshot["replacedSecret"] {
  const { file, yamlDocument, objectIndex, summary } = object;
  if (!isExternalSecret(summary.key)) return undefined;
  const key = findReplacedSecretKey(
    sources,
    file,
    summary.key,
    sources.documentCache.document(yamlDocument).objects[objectIndex]?.value,
  );
  return key && sources.live.answer(file.target, key);
}

/**
 * Names the Flux HelmRelease that upgrades the same release as the helm command, if there is one. The name is returned
 * for only one object of the release, so that the finding is reported once.
 */
function findUpgradingHelmRelease(sources: SessionSources, { file, summary }: LocatedObject): string | undefined {
  const trace = findHelmReleaseTrace(sources, file);
  if (trace?.objectId !== summary.id) return undefined;
  const { helmReleaseKey, release } = trace;
  const answer = sources.live.answer(file.target, helmReleaseKey);
  const liveObject = sources.live.answer(file.target, summary.key);
  const isActive = "live" in liveObject && isStillUpgrading(answer, release, liveObject.live);
  return isActive ? `HelmRelease ${helmReleaseKey.namespace}/${helmReleaseKey.name}` : undefined;
}

/** An object of a release that has the labels of a HelmRelease. */
interface HelmReleaseTrace {
  readonly objectId: VersionedId;
  readonly release: TrackingOwner;
  readonly helmReleaseKey: ObjectKey;
}

const tracesByFile = new WeakMap<OpenFile, Derived<HelmReleaseTrace | undefined>>();

function findHelmReleaseTrace(sources: SessionSources, file: OpenFile): HelmReleaseTrace | undefined {
  if (file.unit?.source.kind !== "chart" || file.deployers.length > 0) return undefined;
  return getOrCompute(tracesByFile, file, () =>
    sources.graph.derived(() => searchHelmReleaseTrace(sources, file), isSameJson),
  ).get();
}

/** Looks for a HelmRelease's labels on the release's first live object, which is enough since Flux labels them all. */
function searchHelmReleaseTrace({ live, documentCache }: SessionSources, file: OpenFile): HelmReleaseTrace | undefined {
  const { release } = readDeployerConfig(live, file, undefined);
  if (release === undefined) return undefined;
  for (const part of file.parts)
    for (const { id, key, hook } of documentCache.summary(part).objects) {
      const liveObject = hook === undefined ? getUpToDateLiveObject(live.answer(file.target, key)) : undefined;
      if (liveObject === undefined || !belongsToRelease(release, liveObject)) continue;
      const helmReleaseKey = findLabelledHelmRelease(liveObject);
      return helmReleaseKey && { objectId: id, release, helmReleaseKey };
    }
  return undefined;
}
