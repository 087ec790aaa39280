/**
 * Lists the objects of the selected kinds and assembles the audit.
 *
 * Invariant: if listing a kind did not complete, that kind is reported as a gap (not checked).
 */

import type { ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { createSemaphore } from "../../io/async/public.ts";
import type { Cluster, ClusterSurvey, ClusterTarget, MetadataPageHandler, ServedKind } from "../../io/cluster/ports.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { createProgressLine } from "../terminal/progress.ts";
import { type AuditCollector, createAuditCollector } from "./collector.ts";
import type { Audit, AuditGap, AuditScope } from "./model.ts";
import type { AuditOptions } from "./options.ts";
import { findScalesToZero } from "./scalesToZero.ts";
import { type AuditProblem, isGapAccepted, selectKinds } from "./selectKinds.ts";

/**
 * The number of requests that the cluster connection runs at once. More lists would only queue, and all fail together
 * during a backoff.
 */
const maxConcurrentLists = 4;
const neverAborted = new AbortController().signal;

export async function runAudit(
  cluster: Cluster,
  options: AuditOptions,
  names: ManagerNameSettings,
  environment: CliEnvironment,
): Promise<Audit | AuditProblem> {
  const now = environment.now();
  const since = options.since && ("time" in options.since ? options.since.time : now - options.since.ageMs);
  if (since !== undefined && since > now)
    return { problem: "the time of --since is in the future", exitCode: exitCodes.usage };
  const target: ClusterTarget = {
    kubeconfig: options.kubeconfig,
    context: options.context,
    namespace: options.namespace,
  };
  const description = cluster.describe(target);
  if ("problem" in description) return { ...description, exitCode: exitCodes.unreachable };
  const survey = cluster.openSurvey?.(target) ?? { problem: "an audit needs a live cluster" };
  if ("problem" in survey) return { ...survey, exitCode: exitCodes.unreachable };
  const apis = await survey.discover(neverAborted);
  if ("problem" in apis) return { ...apis, exitCode: exitCodes.unreachable };
  const selection = selectKinds(apis, options.types, options.isClusterWide);
  if ("problem" in selection) return selection;

  const isInNamespace = !options.isClusterWide && selection.kinds.some(({ namespaced }) => namespaced);
  const namespace = isInNamespace ? description.namespace : undefined;
  const scope: AuditScope = { context: description.context, namespace, labelSelector: options.selector, since };
  const collector = createAuditCollector(scope, apis, names, now);
  const listGaps = await listKinds(survey, selection.kinds, scope, collector, environment);
  const failedKinds = new Set(listGaps.map(({ kind }) => kind));
  const listedKinds = selection.kinds.filter((kind) => !failedKinds.has(kind));

  const selectorGap = listGaps.find(({ cause }) => cause === "invalid-selector");
  if (selectorGap !== undefined && listedKinds.length === 0)
    return { problem: `invalid value for --selector: ${selectorGap.message}`, exitCode: exitCodes.usage };
  if (
    namespace !== undefined &&
    collector.countObjects() === 0 &&
    (await isNamespaceAbsent(cluster, target, namespace))
  )
    return { problem: `context ${scope.context} has no namespace "${namespace}"`, exitCode: exitCodes.usage };

  const scales = await findScalesToZero(cluster, target, apis, collector.listPossibleScalesToZero(), neverAborted);
  for (const edit of scales.edits) collector.addHandEdit(edit);

  const gaps = [...listGaps, ...scales.gaps, ...selection.gaps, ...collector.listGaps()];
  // If no kind could be listed, ignore `--out-of-scope`: an audit that checked nothing must not pass.
  const isAccepted = (gap: AuditGap): boolean =>
    listedKinds.length > 0 && options.outOfScope.some((name) => isGapAccepted(gap, name));
  return {
    scope,
    listedKinds,
    notChecked: gaps.filter((gap) => !isAccepted(gap)),
    outOfScope: gaps.filter(isAccepted),
    ...collector.summarize(),
  };
}

async function listKinds(
  survey: ClusterSurvey,
  kinds: readonly ServedKind[],
  { namespace, labelSelector }: AuditScope,
  collector: AuditCollector,
  environment: CliEnvironment,
): Promise<readonly AuditGap[]> {
  const progress = createProgressLine(environment);
  const slots = createSemaphore(maxConcurrentLists);
  let doneCount = 0;
  const showProgress = (): void => progress.showListing(doneCount, kinds.length, collector.countObjects());

  async function listKind(kind: ServedKind): Promise<readonly AuditGap[]> {
    const query = { kind, namespace: kind.namespaced ? namespace : undefined, labelSelector, keepsLastApplied: true };
    const onPage: MetadataPageHandler = (objects) => {
      const failure = collector.addPage(kind, objects);
      showProgress();
      return failure;
    };
    const failure = await survey.listMetadata(query, onPage, neverAborted);
    doneCount++;
    showProgress();
    return failure === undefined ? [] : [{ apiVersion: kind.apiVersion, kind, ...failure }];
  }

  showProgress();
  try {
    return (await Promise.all(kinds.map((kind) => slots.run(() => listKind(kind))))).flat();
  } finally {
    progress.clear();
  }
}

/** The server answers the lists of a misspelled namespace with no objects, which would pass for a clean one. */
async function isNamespaceAbsent(cluster: Cluster, target: ClusterTarget, name: string): Promise<boolean> {
  const answer = await cluster.get(
    target,
    { apiVersion: "v1", kind: "Namespace", namespace: undefined, name },
    neverAborted,
  );
  return answer.state === "absent";
}
