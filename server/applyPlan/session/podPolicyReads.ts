import { stringAt } from "../../../shared/fieldpath/value.ts";
import { findTemplateKeys, getPodField } from "../../../shared/ownership/model/admission.ts";
import { isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { findWorkloadWithNewPods } from "../../../shared/ownership/refusals/admission/newPods.ts";
import { listRaisedCharges } from "../../../shared/ownership/refusals/admission/objectQuotas.ts";
import {
  dependsOnServerVersion,
  mayDependOnServerVersion,
} from "../../../shared/ownership/refusals/admission/podSecurity.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import type { Cluster, ObjectList, ObjectReadResult } from "../../io/cluster/ports.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { findPodNamespace } from "../analysis/podPolicies.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import { resourcePolicyKinds } from "../liveState/resourcePolicies.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getTargetId } from "../openFiles/targets.ts";

/** The namespaces whose policies a session has requested, each with its cluster. */
const getRequestedNamespaceIds = memoize((_: SnapshotDependencies) => new Set<string>());

/** Reads the policies of the namespaces in which the file starts new pods, or takes more of a quota. */
export async function fetchPodPolicies(
  sources: SnapshotDependencies,
  analysis: FileAnalyzer,
  file: OpenFile,
  maxAgeMs: number,
): Promise<void> {
  const { documentCache, live, namespaces, resourcePolicies, crds } = sources;
  const names = new Set<string>();
  const requestedIds = getRequestedNamespaceIds(sources);
  const toNamespaceId = (name: string): string => `${getTargetId(file.target)}\n${name}`;
  let isBase = false;
  let needsServerVersion = false;
  for (const document of file.parts)
    for (const [index, summary] of documentCache.summary(document).objects.entries()) {
      const name = findPodNamespace(sources, file, summary);
      if (name === undefined) continue;
      // A batch run reads a namespace's policies once. If they have already been requested, just wait for them.
      // Checking whether this file needs the policies would analyze the file before they arrive.
      if (sources.isBatch && requestedIds.has(toNamespaceId(name))) names.add(name);
      if (names.has(name) && !mayDependOnServerVersion(document.text)) continue;
      // Skip an object whose lookup reached no cluster, since cluster access may be off. Do not skip hooks, which are
      // never looked up in the first place.
      const answer = live.stored(file.target, summary.key);
      if (!("source" in answer || ("state" in answer && summary.hook !== undefined))) continue;
      if (file.parts.length > 1) await analysis.yieldIfDue(file);
      if (analysis.getDocumentAnalysis(file, document).outcomes[index]?.verdict === "unchanged") continue;
      const snapshot = analysis.getSnapshots(file, document)[index];
      const workload = snapshot && findWorkloadWithNewPods(snapshot);
      if (snapshot === undefined || (workload === undefined && listRaisedCharges(snapshot).length === 0)) continue;
      const root = { path: [], value: workload, type: snapshot.kind.type };
      needsServerVersion ||= dependsOnServerVersion(getPodField(root, ...(findTemplateKeys(summary.key) ?? [])));
      names.add(name);
      requestedIds.add(toNamespaceId(name));
      isBase ||= isSimulated(snapshot.live);
    }
  await Promise.all([
    isBase && crds.scanWorkspace(),
    needsServerVersion && resourcePolicies.fetchServerMinor(file.target),
    ...[...names].flatMap((name) => [
      namespaces.fetchByName(file.target, name, maxAgeMs),
      resourcePolicies.fetch(file.target, name, maxAgeMs),
    ]),
  ]);
}

/** Stop listing after this many denials: each is an entry in the audit log, and the lists are optional. */
const maxRefusals = 2;

/**
 * Lets the units of one run share their reads of Namespaces, ResourceQuotas and LimitRanges. Each Namespace is read
 * once, and after the first namespace, one cluster-wide list replaces the lists per namespace.
 */
export function sharePodPolicyReads(cluster: Cluster): Cluster {
  const namespacesById = new Map<string, Promise<ObjectReadResult>>();
  const listsByKindId = new Map<string, Map<string | undefined, Promise<ObjectList>>>();
  const isRefused = (list: ObjectList): boolean => "problem" in list && list.isDenied === true;
  return {
    ...cluster,
    async get(target, key, signal) {
      if (key.kind !== "Namespace" || key.apiVersion !== "v1") return cluster.get(target, key, signal);
      // A Namespace is cluster-scoped, but the cache key still includes the namespace of the request, because `save`
      // stores even a cluster-scoped object under that namespace.
      const id = JSON.stringify([target.kubeconfig, target.context, key.namespace ?? target.namespace, key.name]);
      const earlier = await namespacesById.get(id);
      if (earlier?.state === "live") return earlier;
      const answer = cluster.get(target, key, signal);
      namespacesById.set(id, answer);
      return answer;
    },
    async listObjects(target, resource, namespace, signal) {
      if (!resourcePolicyKinds.some((kind) => kind === resource.kind))
        return cluster.listObjects(target, resource, namespace, signal);
      const kindId = JSON.stringify([target.kubeconfig, target.context, resource.kind]);
      const lists = getOrCompute(listsByKindId, kindId, () => new Map<string | undefined, Promise<ObjectList>>());
      const listIn = (scope: string | undefined): Promise<ObjectList> =>
        getOrCompute(lists, scope, async () => {
          const refusals = (await Promise.all(lists.values())).filter(isRefused);
          return (
            refusals[maxRefusals - 1] ??
            cluster.listObjects(target, { ...resource, ...(!scope && { isWhole: true }) }, scope, signal)
          );
        });
      const own = lists.size === 0 || lists.has(namespace) ? await listIn(namespace) : undefined;
      if (own !== undefined && ("objects" in own || isRefused(own))) return own;
      const all = await listIn(undefined);
      if ("problem" in all) return listIn(namespace);
      return { objects: all.objects.filter((policy) => stringAt(policy, "metadata", "namespace") === namespace) };
    },
  };
}
