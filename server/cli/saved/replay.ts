/** A `Cluster` that replays the responses recorded by `save`, so that the same code produces the same plan offline. */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { controlledObject } from "../../checks/rules/public.ts";
import type { Cluster, ListableCustomResource, ObjectList } from "../../io/cluster/ports.ts";
import { createUnknownCluster } from "../../repositoryPlan/simulation/unknownCluster.ts";
import { type SavedCluster, toListId, toRequestId } from "./format.ts";

export function createReplayCluster(savedCluster: SavedCluster, file: string): Cluster {
  const { context } = savedCluster;
  const notSavedMessage = `it is not saved in ${file}: run save again with these inputs`;
  const reach = { proxy: undefined, checksCertificate: true, runs: undefined, reads: [], kubeconfigs: [] };
  return {
    ...createUnknownCluster(context),
    describe: ({ context: requestedContext = context, namespace = savedCluster.namespace }) =>
      requestedContext === context
        ? {
            context,
            cluster: context,
            server: file,
            namespace,
            namespaceFrom: "context",
            contexts: 1,
            reach,
            identity: file,
          }
        : {
            problem: `it belongs to ${requestedContext}, and ${file} was saved from ${context}`,
            nextStep: `Run save for context ${requestedContext}`,
          },
    async get(target, { apiVersion, kind, namespace = target.namespace ?? savedCluster.namespace, name }) {
      const answer = savedCluster.objects.get(toRequestId(apiVersion, kind, namespace, name)) ?? {
        state: "off",
        message: notSavedMessage,
      };
      return answer.state === "live"
        ? { ...answer, object: "masked" in answer ? answer.masked : (savedCluster.items[answer.item] ?? null) }
        : answer;
    },
    async kind(_target, apiVersion, kind) {
      const savedKind = savedCluster.kinds.get(toRequestId(apiVersion, kind));
      return (
        savedKind && {
          ...savedKind,
          type: savedKind.type === "bundled" ? findBundledKind(apiVersion, kind)?.type : savedKind.type,
        }
      );
    },
    getCapabilities: async () => savedCluster.capabilities,
    findReleaseObjects: async (_target, { namespace, name }) =>
      savedCluster.releases.get(toRequestId(namespace, name)) ?? { problem: notSavedMessage },
    hasRelease: async (_target, { namespace, name }) =>
      savedCluster.releaseExistence?.get(toRequestId(namespace, name)),
    listReleaseRevisions: async (_target, { namespace, name }) =>
      savedCluster.releaseRevisions?.get(toRequestId(namespace, name)),
    listObjects: async (_target, resource, namespace) =>
      findSavedList(savedCluster, resource, namespace) ?? { problem: notSavedMessage },
    readStoredRelease: async () => ({ problem: notSavedMessage }),
  };
}

function findSavedList(
  { lists, listFailures, items }: SavedCluster,
  resource: ListableCustomResource,
  namespace: string | undefined,
): ObjectList | undefined {
  const id = toListId(resource, namespace);
  const savedObjects = lists.get(id);
  const savedList = savedObjects === undefined ? listFailures?.get(id) : { objects: savedObjects };
  if (savedList !== undefined || resource.isWhole) return savedList;
  if (namespace === undefined)
    return {
      objects: items.filter(
        (item) => stringAt(item, "apiVersion") === resource.apiVersion && stringAt(item, "kind") === resource.kind,
      ),
    };
  // A file from an older version has a single list per kind, whose request may have failed or covered only one
  // namespace. So treat that list as complete only for a namespace in which it has objects.
  const objects = lists
    .get(toListId(resource, undefined))
    ?.filter((object) => stringAt(object, "metadata", "namespace") === namespace);
  return objects?.length ? { objects } : undefined;
}

/**
 * Returns a filter that marks objects saved with masked Secret values as not checked. Masked values differ from every
 * manifest, so any finding from comparing them would be false.
 */
export function createMaskedSecretFilter({ objects }: SavedCluster): (plan: Plan) => Plan {
  const maskedObjectNames = new Set(
    [...objects.values()].flatMap((answer) =>
      "masked" in answer ? `${stringAt(answer.masked, "kind")}/${stringAt(answer.masked, "metadata", "name")}` : [],
    ),
  );
  const notChecked = {
    cause: "no-live-object" as const,
    reason: "Secret values are not saved",
    nextStep: "Check it against the cluster",
  };
  function filterObject(plannedObject: PlannedObject): PlannedObject {
    const { states: _, rows: __, ...objectWithoutStates } = plannedObject;
    if (
      plannedObject.live?.state !== "live" ||
      !maskedObjectNames.has(`${plannedObject.object.kind}/${plannedObject.object.name}`)
    )
      return plannedObject;
    return {
      ...objectWithoutStates,
      action: "notChecked",
      verdict: "undecided",
      serverMessage: undefined,
      notChecked,
      notJudged: [notChecked.reason],
      // Keep the finding that a controller reverts the Secret: it depends only on key names, which are not masked.
      findings: plannedObject.findings.filter(
        ({ code, verdict }) => code === controlledObject.code && verdict === "reverted",
      ),
    };
  }
  return (plan) => ({ ...plan, objects: plan.objects.map(filterObject) });
}
