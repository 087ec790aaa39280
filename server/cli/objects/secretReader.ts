/** Finds the values of the Secrets beside the objects that a command prints, in the cluster or dump that has them. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Secrets } from "../../../shared/masking/hiddenValues.ts";
import type { LiveSource } from "../../../shared/ownership/model/snapshot.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import {
  collectSecretData,
  getNamespace,
  readNamespaceSecrets,
  type SecretsResult,
} from "../../applyPlan/liveState/public.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";

export interface SourcedObject {
  readonly object: Value;
  readonly source: LiveSource;
}

/** The cluster from which an object was read. */
export function toSourceTarget(
  source: Extract<LiveSource, { readonly from: "cluster" }>,
  options: ClusterFlags,
): ClusterTarget {
  const context = options.allowsProjectConfigContext ? source.context : options.context;
  return { kubeconfig: source.kubeconfig ?? options.kubeconfig, context, namespace: undefined };
}

/** `savedObjects` are all those of the dump, also the ones that are not printed. */
export async function readSecretsBeside(
  objects: readonly SourcedObject[],
  savedObjects: readonly Value[],
  options: ClusterFlags,
  environment: CliEnvironment,
): Promise<SecretsResult> {
  const namespaces = new Set(objects.map(({ object }) => getNamespace(object)));
  const found: Secrets[] = [collectSecretData(savedObjects.filter((saved) => namespaces.has(getNamespace(saved))))];
  // The objects in a file of `save` still name their cluster, which `--live` must not ask.
  const fromCluster = objects.flatMap(({ object, source }) =>
    source.from === "cluster" && options.live === undefined ? { object, target: toSourceTarget(source, options) } : [],
  );
  if (fromCluster.length === 0) return { secrets: found.flat() };
  const cluster = await environment.cluster(options.requestTimeoutMs, options.impersonation);
  try {
    for (const group of groupBy(fromCluster, ({ target }) => JSON.stringify(target)).values()) {
      const values = group.map(({ object }) => object);
      const result = await readNamespaceSecrets(cluster, group[0].target, values);
      if ("problem" in result) return result;
      found.push(result.secrets);
    }
    return { secrets: found.flat() };
  } finally {
    cluster.dispose();
  }
}
