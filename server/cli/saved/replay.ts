/** Answers from a file of `save` as its cluster did, so that the same code makes the same plan offline. */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { Cluster } from "../../cluster/ports.ts";
import type { Plan, PlannedObject } from "../../model/plan.ts";
import { requestId, type SavedCluster } from "./format.ts";

export function replayCluster(saved: SavedCluster, file: string): Cluster {
  const { context } = saved;
  const message = `it is not saved in ${file}: run save again with these inputs`;
  const reach = { proxy: undefined, checksCertificate: true, runs: undefined, reads: [], kubeconfigs: [] };
  const ignore = (): void => undefined;
  return {
    describe: ({ context: wanted = context, namespace = saved.namespace }) =>
      wanted === context
        ? { context, cluster: context, server: file, namespace, namespaceFrom: "context", contexts: 1, reach, identity: file }
        : { problem: `it belongs to ${wanted}, and ${file} was saved from ${context}` },
    contexts: () => [context],
    async get(target, { apiVersion, kind, namespace = target.namespace ?? saved.namespace, name }) {
      const answer = saved.objects.get(requestId(apiVersion, kind, namespace, name)) ?? { state: "off", message };
      return answer.state === "live"
        ? { ...answer, object: "masked" in answer ? answer.masked : (saved.items[answer.item] ?? null) }
        : answer;
    },
    async kind(_target, apiVersion, kind) {
      const found = saved.kinds.get(requestId(apiVersion, kind));
      return found && { ...found, type: found.type === "bundled" ? findBundledKind(apiVersion, kind)?.type : found.type };
    },
    capabilities: async () => saved.capabilities,
    releaseObjects: async (_target, { namespace, name }) => saved.releases.get(requestId(namespace, name)) ?? { problem: message },
    listObjects: async (_target, { apiVersion, kind }) =>
      saved.lists.get(requestId(apiVersion, kind)) ??
      saved.items.filter((one) => stringAt(one, "apiVersion") === apiVersion && stringAt(one, "kind") === kind),
    findKindByName: async () => undefined,
    helmReleases: async () => [],
    releasedManifest: async () => ({ problem: message }),
    dryRun: async () => ({ state: "off", message: "a dry run needs a cluster" }),
    watch: () => ignore,
    prioritize: ignore,
    refresh: ignore,
    dispose: ignore,
  };
}

/** Masked values differ from every manifest, so nothing that follows from comparing them may be reported. */
export function createMaskedValueFilter({ objects }: SavedCluster): (plan: Plan) => Plan {
  const masked = new Set(
    [...objects.values()].flatMap((one) =>
      "masked" in one ? `${stringAt(one.masked, "kind")}/${stringAt(one.masked, "metadata", "name")}` : [],
    ),
  );
  const notChecked = { reason: "Secret values are not saved", nextStep: "Check it against the cluster" };
  function filterObject(planned: PlannedObject): PlannedObject {
    const { states: _, ...rest } = planned;
    if (planned.live?.state !== "live" || !masked.has(`${planned.object.kind}/${planned.object.name}`)) return planned;
    return {
      ...rest,
      action: "notChecked",
      verdict: "undecided",
      serverMessage: undefined,
      notChecked,
      notJudged: [notChecked.reason],
      findings: [],
    };
  }
  return (plan) => ({ ...plan, objects: plan.objects.map(filterObject) });
}
