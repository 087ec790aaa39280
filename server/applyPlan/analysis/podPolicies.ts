/**
 * Collects the Namespace, quotas and LimitRanges that a workload's pods must pass: from saved objects or the cluster,
 * and from the commit.
 */

import { decodeManagedFields } from "../../../shared/apply/managedFields.ts";
import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  findTemplateKeys,
  getPolicyName,
  isChargedToQuota,
  isPodPolicy,
  type PodPolicies,
  type PodPolicyChange,
  toPodPolicyChange,
} from "../../../shared/ownership/model/admission.ts";
import { getUpToDateLiveObject, isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { getTypicalKind, writesWholeObjects } from "../../../shared/ownership/owners/managers.ts";
import { ownsLastAppliedAnnotation } from "../../../shared/ownership/owners/owners.ts";
import { enforceLabel } from "../../../shared/ownership/refusals/admission/podSecurity.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import { resourcePolicyKinds } from "../liveState/resourcePolicies.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import { getNamespaceKey } from "../openFiles/targets.ts";
import type { PlacementResolver } from "./placements.ts";
import type { PruneAnalyzer } from "./pruning.ts";

export interface PodPolicySources extends SessionSources {
  readonly placements: PlacementResolver;
  readonly pruning: PruneAnalyzer;
}

/**
 * Returns the namespace in which an object starts pods or counts against a quota. Undefined if the object does neither,
 * or if its namespace is unknown.
 */
export function findPodNamespace(
  { live, placements }: PodPolicySources,
  file: OpenFile,
  { key, hook }: ObjectSummary,
): string | undefined {
  const isJudged = findTemplateKeys(key) !== undefined || isChargedToQuota(key);
  if (!isJudged || hook?.isNeverDeployed || placements.findOtherCluster(file) !== undefined) return undefined;
  const answer = live.stored(file.target, key);
  if (!("state" in answer)) return answer.namespace;
  return (
    ("source" in answer && answer.source.from === "cluster" && answer.source.namespace) ||
    (key.namespace ?? file.target.namespace)
  );
}

/**
 * Returns undefined if nothing restricts the object's pods. `declared` has the policies that are applied together with
 * it.
 */
export function collectPodPolicies(
  sources: PodPolicySources,
  file: OpenFile,
  summary: ObjectSummary,
  declared: readonly PodPolicyChange[],
): PodPolicies | undefined {
  const { live, namespaces, resourcePolicies, crds, pruning, options } = sources;
  const { target } = file;
  const namespace = findPodNamespace(sources, file, summary);
  if (namespace === undefined) return undefined;
  const ownAnswer = live.stored(target, summary.key);
  const isBase = "state" in ownAnswer && isSimulated(ownAnswer);
  const liveNamespace =
    getUpToDateLiveObject(live.answer(target, getNamespaceKey(namespace))) ??
    namespaces.findByName(target, namespace) ??
    (isBase ? crds.findNamespace(namespace) : undefined);
  const livePolicies = resourcePolicyKinds.flatMap(
    (kind) =>
      resourcePolicies.get(target, namespace, kind) ??
      live.listSavedObjects(target, kind).filter((policy) => stringAt(policy, "metadata", "namespace") === namespace),
  );
  const before = liveNamespace === undefined ? livePolicies : [liveNamespace, ...livePolicies];
  const removed = before.some((policy) => policy !== liveNamespace) ? pruning.listPruneCandidates(file) : [];
  const changes = [
    ...removed.flatMap(({ key }) => (isPodPolicy(key) ? toPodPolicyChange(key, namespace, undefined) : [])),
    ...(options.commit?.podPolicies ?? []),
    ...(options.podPolicies ?? []),
    ...declared,
  ].filter(
    (change) => (change.namespace ?? (summary.key.namespace === undefined ? namespace : undefined)) === namespace,
  );
  const policiesByName = new Map<string, Value | undefined>(before.map((policy) => [getPolicyName(policy), policy]));
  for (const { kind, name, value } of changes)
    if (kind !== "Namespace" || hasLevel(value) || !hasLevelSetByHand(liveNamespace))
      policiesByName.set(`${kind} ${name}`, value);
  const after = [...policiesByName.values()]
    .filter((policy) => policy !== undefined)
    .filter((policy) => stringAt(policy, "kind") !== "Namespace" || hasLevel(policy));
  // If listing LimitRanges failed, one may be missing. Without a cluster, assume that the saved files include them.
  const isFromCluster = "source" in ownAnswer && ownAnswer.source.from === "cluster";
  const knowsLimitRanges = !isFromCluster || resourcePolicies.get(target, namespace, "LimitRange") !== undefined;
  if (after.length === 0) return undefined;
  return { namespace, before, after, knowsLimitRanges, serverMinor: resourcePolicies.getServerMinor(target) };
}

export function isSamePodPolicies(a: PodPolicies | undefined, b: PodPolicies | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return (
    a.knowsLimitRanges === b.knowsLimitRanges &&
    a.serverMinor === b.serverMinor &&
    hasSameElements(a.before, b.before) &&
    hasSameElements(a.after, b.after)
  );
}

function hasLevel(namespace: Value | undefined): boolean {
  return stringAt(namespace, "metadata", "labels", enforceLabel) !== undefined;
}

/** Whether the Pod Security `enforce` label was set by hand. It then stays when the Namespace is applied without it. */
function hasLevelSetByHand(namespace: Value | undefined): boolean {
  const path = fieldPath("metadata", "labels", enforceLabel);
  return decodeManagedFields(namespace ?? null).entries.some(
    (entry) =>
      getTypicalKind(entry) === "hand" &&
      !writesWholeObjects(entry.manager) &&
      !ownsLastAppliedAnnotation(entry) &&
      has(entry.fields, path),
  );
}
