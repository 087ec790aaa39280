/**
 * Records what a cluster answers while a plan is made. Secret values are masked before they are kept, and their digests
 * left out.
 */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { Atom, SchemaType, TypeRef } from "../../../shared/schema/model.ts";
import type { Cluster, ClusterTarget } from "../../io/cluster/ports.ts";
import { createEmptySavedCluster, type SavedCluster, toListId, toRequestId } from "./format.ts";

export interface ClusterResponseRecorder {
  readonly saved: SavedCluster;
  /** The kubeconfig contexts that were queried. A saved file can hold only one. */
  readonly contexts: ReadonlySet<string>;
  wrap(cluster: Cluster): Cluster;
}

const maskWithoutDigest = (object: Value): Value => maskSecret(object, () => "");

/** Creates a recorder of cluster responses. `namespace` is the value of `--namespace`. */
export function createClusterResponseRecorder(namespace: string | undefined): ClusterResponseRecorder {
  const saved = createEmptySavedCluster("");
  const contexts = new Set<string>();

  function recordContext(cluster: Cluster, target: ClusterTarget): void {
    const targetDescription = cluster.describe({ ...target, namespace });
    if ("problem" in targetDescription) return;
    contexts.add(targetDescription.context);
    Object.assign(saved, { context: targetDescription.context, namespace: targetDescription.namespace });
  }

  const wrap = (cluster: Cluster): Cluster => ({
    ...cluster,
    async get(target, key, signal) {
      recordContext(cluster, target);
      const answer = await cluster.get(target, key, signal);
      const id = toRequestId(key.apiVersion, key.kind, key.namespace ?? target.namespace ?? saved.namespace, key.name);
      if (signal.aborted || saved.objects.has(id)) return answer;
      if (answer.state === "live") {
        const { object, ...answerMetadata } = answer;
        const maskedObject = maskWithoutDigest(object);
        saved.objects.set(
          id,
          maskedObject === object
            ? { ...answerMetadata, item: saved.items.push(object) - 1 }
            : { ...answerMetadata, masked: maskedObject },
        );
      } else saved.objects.set(id, answer);
      return answer;
    },
    async kind(target, apiVersion, kind, signal) {
      const clusterKind = await cluster.kind(target, apiVersion, kind, signal);
      const id = toRequestId(apiVersion, kind);
      if (clusterKind === undefined || saved.kinds.has(id)) return clusterKind;
      const type =
        clusterKind.type &&
        (clusterKind.type === findBundledKind(apiVersion, kind)?.type
          ? "bundled"
          : keepReferencedTypes(clusterKind.type));
      saved.kinds.set(id, { ...clusterKind, type });
      return clusterKind;
    },
    async getCapabilities(target, signal) {
      saved.capabilities = await cluster.getCapabilities(target, signal);
      return saved.capabilities;
    },
    async findReleaseObjects(target, release, search, signal) {
      const releaseObjects = await cluster.findReleaseObjects(target, release, search, signal);
      const id = toRequestId(release.namespace, release.name);
      // Only the search for deletions covers the chart's own kinds.
      if (search.purpose === "deletions" || !saved.releases.has(id)) saved.releases.set(id, releaseObjects);
      return releaseObjects;
    },
    async hasRelease(target, release, signal) {
      const exists = await cluster.hasRelease(target, release, signal);
      if (exists !== undefined) saved.releaseExistence.set(toRequestId(release.namespace, release.name), exists);
      return exists;
    },
    async listReleaseRevisions(target, release, signal) {
      const revisions = await cluster.listReleaseRevisions(target, release, signal);
      if (revisions !== undefined && !("problem" in revisions))
        saved.releaseRevisions.set(toRequestId(release.namespace, release.name), revisions);
      return revisions;
    },
    async listObjects(target, resource, listedNamespace, signal) {
      const list = await cluster.listObjects(target, resource, listedNamespace, signal);
      if (resource.isProbe) return list;
      const id = toListId(resource, listedNamespace);
      if ("problem" in list) saved.listFailures.set(id, list);
      else saved.lists.set(id, list.objects.map(maskWithoutDigest));
      return list;
    },
  });
  return { saved, contexts, wrap };
}

/** A kind's schema holds all types of its API group; only those that it refers to are saved. */
function keepReferencedTypes({ schema, type }: SchemaType): SchemaType {
  const referencedTypes = new Map<string, Atom>();
  const pendingRefs: (TypeRef | undefined)[] = [type];
  for (const reference of pendingRefs) {
    const { named, inlined } = reference ?? {};
    const atom = named === undefined ? inlined : referencedTypes.has(named) ? undefined : schema.types.get(named);
    if (atom === undefined) continue;
    if (named !== undefined) referencedTypes.set(named, atom);
    pendingRefs.push(
      atom.list?.element,
      atom.map?.element,
      ...Array.from(atom.map?.fields.values() ?? [], (field) => field.type),
    );
  }
  return { schema: { types: referencedTypes }, type };
}
