/**
 * Gates cluster access on consent. For a context that the user has not connected to, only the kubeconfig is read: no
 * request is sent and no program runs. The session has no other route to a cluster.
 */
import { toReleaseIdentity } from "../../../shared/messages.ts";
import type { ConnectableContext, LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import {
  type Cluster,
  type ClusterTarget,
  type ObjectReadResult,
  type TargetDescription,
  toOffAnswer,
} from "../../io/cluster/ports.ts";
import { isWithin } from "../../io/files/public.ts";

/** Messages that explain why cluster access is disabled. */
export const connectOffMessage = "fieldOwnership.cluster.connect is off";
export const untrustedMessage = "The workspace isn't trusted: no kubeconfig is read and no cluster is asked";
const releasesOffMessage = 'you have not allowed reading releases: run "Field Ownership: Connect to Cluster"';

export interface ClusterConsent {
  /** Describes the connection that a target needs, and whether the user allowed it. */
  describeConnection(
    target: ClusterTarget,
    description: ResolvedTargetDescription,
  ): ConnectableContext & { readonly allowed: boolean; readonly allowsReleases: boolean };
  /** Replaces the set of approved connections. */
  connect(identities: readonly string[]): void;
  /** Wraps a cluster client so that every call checks consent. */
  wrapWithConsentChecks(cluster: Cluster): Cluster;
}

/** A target that was successfully resolved from a kubeconfig. */
export type ResolvedTargetDescription = Exclude<TargetDescription, { readonly problem: string }>;

export interface ConsentOptions {
  /** The approved connections; undefined if the editor has no connect UI, in which case `mode` alone decides. */
  readonly connected: readonly string[] | undefined;
  /** The current connect mode and workspace folders. Mode `auto` allows all of the user's own contexts. */
  readonly getPolicy: () => {
    readonly mode: "ask" | "auto" | "off";
    readonly folders: readonly { readonly path: string }[];
  };
  /** Called with the resolved description whenever a target is queried. */
  readonly onTargetQueried: (target: ClusterTarget, description: TargetDescription) => void;
  readonly onReleaseConsentNeeded?: ((identity: string) => void) | undefined;
}

export function createConsent({
  connected: initialIdentities,
  onTargetQueried,
  onReleaseConsentNeeded,
  getPolicy,
}: ConsentOptions): ClusterConsent {
  const canConnect = initialIdentities !== undefined;
  let approvedIdentities = new Set(initialIdentities);

  /** Whether the kubeconfig or its credential plugin comes from the workspace. Mode `auto` does not cover those. */
  function isFromWorkspace(
    { chosenBy }: ClusterTarget,
    { reach: { kubeconfigs, runs } }: ResolvedTargetDescription,
  ): boolean {
    const files = runs === undefined ? kubeconfigs : [...kubeconfigs, runs.program];
    return (
      chosenBy?.of === "kubeconfig" ||
      files.some((file) => getPolicy().folders.some(({ path }) => isWithin(file, path)))
    );
  }

  const describe: ClusterConsent["describeConnection"] = (target, description) => {
    const { context, server, reach } = description;
    // Consent to a context that the user chose does not extend to the same context chosen by workspace files.
    const identity = JSON.stringify([context, description.identity, target.chosenBy?.origin ?? ""]);
    const { mode } = getPolicy();
    const isAutoAllowed = mode === "auto" && !(canConnect && isFromWorkspace(target, description));
    const allowed = mode !== "off" && (isAutoAllowed || approvedIdentities.has(identity));
    const allowsReleases = isAutoAllowed || approvedIdentities.has(toReleaseIdentity(identity));
    return { context, server, executes: reach.runs?.program, identity, allowed, allowsReleases };
  };

  /** Pins the target to its current identity, or returns why access is refused. */
  function checkConsent(cluster: Cluster, target: ClusterTarget, subject?: "releases"): ConsentResult {
    if (getPolicy().mode === "off") return { kind: "refused", refusal: { state: "off", message: connectOffMessage } };
    const description = cluster.describe(target);
    onTargetQueried(target, description);
    if ("problem" in description) return { kind: "refused", refusal: toOffAnswer(description) };
    const { allowed, allowsReleases, ...connect } = describe(target, description);
    if (allowed && subject === "releases" && !allowsReleases) {
      onReleaseConsentNeeded?.(connect.identity);
      return { kind: "refused", refusal: { state: "off", message: releasesOffMessage } };
    }
    if (allowed) return { kind: "allowed", target: { ...target, identity: description.identity } };
    const advice = canConnect
      ? 'run "Field Ownership: Connect to Cluster"'
      : 'set fieldOwnership.cluster.connect to "auto"';
    const message = `not connected to context ${connect.context}: ${advice}`;
    return { kind: "refused", refusal: { state: "off", message, connect } };
  }

  /** Wraps a method of the cluster. Without consent it is not called, and `refuse` gives the answer. */
  function guard<Args extends unknown[], Result>(
    cluster: Cluster,
    method: (target: ClusterTarget, ...args: Args) => Promise<Result>,
    refuse: (refusal: ConsentRefusal) => NoInfer<Result>,
    subject?: "releases",
  ): typeof method {
    return async (requestedTarget, ...args) => {
      const consent = checkConsent(cluster, requestedTarget, subject);
      return consent.kind === "refused" ? refuse(consent.refusal) : method.call(cluster, consent.target, ...args);
    };
  }

  return {
    describeConnection: describe,
    connect(identities) {
      approvedIdentities = new Set(identities);
    },
    wrapWithConsentChecks: (cluster) => ({
      describe: (target) => cluster.describe(target),
      listContexts: (kubeconfig) => cluster.listContexts(kubeconfig),
      async get(requestedTarget, key, signal) {
        const consent = checkConsent(cluster, requestedTarget);
        if (consent.kind === "refused") return consent.refusal;
        const { target } = consent;
        return addKubeconfigProvenance(await cluster.get(target, key, signal), target, cluster.describe(target));
      },
      prioritize(requestedTarget, key) {
        const consent = checkConsent(cluster, requestedTarget);
        if (consent.kind === "allowed") cluster.prioritize(consent.target, key);
      },
      watch(requestedTarget, key, listener) {
        const consent = checkConsent(cluster, requestedTarget);
        if (consent.kind === "allowed") {
          const { target } = consent;
          const answer = (clusterAnswer: ObjectReadResult): void =>
            listener.onAnswer(addKubeconfigProvenance(clusterAnswer, target, cluster.describe(target)));
          return cluster.watch(target, key, { ...listener, onAnswer: answer });
        }
        queueMicrotask(() => listener.onEnded());
        return () => undefined;
      },
      kind: guard(cluster, cluster.kind, () => undefined),
      findKindByName: guard(cluster, cluster.findKindByName, ({ message }) => ({ problem: message })),
      getCapabilities: guard(cluster, cluster.getCapabilities, () => ({})),
      dryRun: guard(cluster, cluster.dryRun, (refusal) => refusal),
      listObjects: guard(cluster, cluster.listObjects, ({ message }) => ({ problem: message })),
      listHelmReleases: guard(cluster, cluster.listHelmReleases, () => []),
      findReleaseObjects: guard(cluster, cluster.findReleaseObjects, ({ message }) => ({ problem: message })),
      hasRelease: guard(cluster, cluster.hasRelease, () => undefined),
      listReleaseRevisions: guard(cluster, cluster.listReleaseRevisions, () => undefined),
      readStoredRelease: guard(cluster, cluster.readStoredRelease, ({ message }) => ({ problem: message }), "releases"),
      ...(cluster.findNamespaces && { findNamespaces: guard(cluster, cluster.findNamespaces, () => []) }),
      onOutage: (listener) => cluster.onOutage?.(listener),
      refresh: () => cluster.refresh(),
      dispose: () => cluster.dispose(),
    }),
  };
}

type ConsentRefusal = Extract<LiveLookupResult, { readonly state: "off" }>;

type ConsentResult =
  | { readonly kind: "allowed"; readonly target: ClusterTarget }
  | { readonly kind: "refused"; readonly refusal: ConsentRefusal };

/** Adds to an answer's source whether its kubeconfig, context and namespace were configured or are defaults. */
function addKubeconfigProvenance(
  answer: ObjectReadResult,
  target: ClusterTarget,
  description: TargetDescription,
): ObjectReadResult {
  if (answer.state === "off" || answer.source.from === "file" || "problem" in description) return answer;
  const { contexts } = description;
  const namespaceFrom = target.namespaceFrom ?? description.namespaceFrom;
  const contextAssumed = contexts > 1 && target.context === undefined;
  const kubeconfigField = target.kubeconfig === undefined ? {} : { kubeconfig: target.kubeconfig };
  return {
    ...answer,
    source: { ...answer.source, ...kubeconfigField, ...(contextAssumed && { contextAssumed }), namespaceFrom },
  };
}
