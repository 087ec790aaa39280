/** Opens the cluster of a command line for lists of metadata, and discovers its kinds. */
import type { ClusterSurvey, ServedKind } from "../../io/cluster/ports.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";

export interface SurveyedCluster {
  readonly survey: ClusterSurvey;
  readonly kinds: readonly ServedKind[];
  readonly context: string;
  /** The namespace given with `-n`, or else the namespace of the kubeconfig context. */
  readonly namespace: string;
}

export async function withClusterSurvey<T>(
  options: ClusterFlags,
  environment: CliEnvironment,
  signal: AbortSignal,
  read: (cluster: SurveyedCluster) => Promise<T>,
): Promise<T | { readonly problem: string }> {
  const target = { kubeconfig: options.kubeconfig, context: options.context, namespace: options.namespace };
  const cluster = await environment.cluster(options.requestTimeoutMs, options.impersonation);
  try {
    const description = cluster.describe(target);
    if ("problem" in description) return description;
    const { context, namespace } = description;
    const survey = cluster.openSurvey?.(target) ?? { problem: `context ${context} cannot list objects` };
    if ("problem" in survey) return survey;
    const apis = await survey.discover(signal);
    if ("problem" in apis) return { problem: `cannot read the kinds of context ${context}: ${apis.problem}` };
    return await read({ survey, kinds: apis.kinds, context, namespace });
  } finally {
    cluster.dispose();
  }
}
