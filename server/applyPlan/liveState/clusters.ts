/**
 * Provides access to clusters. The cluster client is loaded lazily, and requires the user's consent and a trusted
 * workspace.
 */

import type { TargetClusterResponse } from "../../../shared/messages.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { Cluster, ClusterTarget, ConnectionDetails, TargetDescription } from "../../io/cluster/ports.ts";
import { getTargetId, type SessionConfig } from "../openFiles/targets.ts";
import type { SessionOptions } from "../types/session.ts";
import { connectOffMessage, createConsent, type ResolvedTargetDescription, untrustedMessage } from "./consent.ts";

/** The interval at which kubeconfigs are polled for changes. */
const kubeconfigPollMs = 2_000;

export interface ClusterAccess {
  /** Loads the cluster client; undefined in offline mode. */
  readonly loadClient: (() => Promise<Cluster>) | undefined;
  /** Returns undefined if the workspace is untrusted or cluster access is off. */
  loadAllowed(): Promise<Cluster> | undefined;
  /**
   * Returns the cluster client together with the target's details from the kubeconfig. Returns undefined if
   * `loadAllowed` does, or if the kubeconfig cannot resolve the target.
   */
  openTarget(target: ClusterTarget): Promise<(ResolvedTargetDescription & { readonly client: Cluster }) | undefined>;
  /** Returns the cluster client only if it was already loaded. */
  getClientIfLoaded(): Promise<Cluster> | undefined;
  /** Resolves a target and reports whether access to it is allowed. */
  resolveTarget(target: ClusterTarget): Promise<TargetClusterResponse>;
  /**
   * Lists the contexts that a file could be compared with. They come from the user's own kubeconfig, never from the
   * workspace's.
   */
  listContexts(target: ClusterTarget): Promise<readonly string[]>;
  /** Calls `onChange` when a target resolves differently than when it was queried. Returns an unsubscribe function. */
  watchKubeconfigChanges(onChange: () => void): () => void;
  connect(identities: readonly string[]): void;
}

export function createClusterAccess(
  { cluster, connected, onReleaseConsentNeeded }: SessionOptions,
  getConfig: () => SessionConfig,
): ClusterAccess {
  const targetChanges = createKubeconfigChangeDetector();
  const getMode = () => getConfig().settings["cluster.connect"];
  const consent = createConsent({
    connected,
    onReleaseConsentNeeded,
    getPolicy: () => ({ mode: getMode(), folders: getConfig().folders }),
    onTargetQueried: targetChanges.recordResolvedTarget,
  });
  let clusterPromise: Promise<Cluster> | undefined;

  const loadClient =
    cluster && ((): Promise<Cluster> => (clusterPromise ??= cluster().then(consent.wrapWithConsentChecks)));
  const loadAllowed = (): Promise<Cluster> | undefined =>
    getConfig().trusted && getMode() !== "off" ? loadClient?.() : undefined;

  return {
    loadClient,
    loadAllowed,
    async openTarget(target) {
      const client = await loadAllowed();
      const description = client?.describe(target);
      return client === undefined || description === undefined || "problem" in description
        ? undefined
        : { ...description, client };
    },
    getClientIfLoaded: () => clusterPromise,
    async resolveTarget(target) {
      if (!getConfig().trusted) return { problem: untrustedMessage };
      const client = await loadAllowed();
      if (client === undefined) return { problem: connectOffMessage };
      const description = client.describe(target);
      targetChanges.recordResolvedTarget(target, description);
      if ("problem" in description) return description;
      const { context, server, identity, allowed, allowsReleases } = consent.describeConnection(target, description);
      const { chosenBy } = target;
      const detailLines = [...describeConnection(server, description.reach)];
      if (chosenBy !== undefined) detailLines.unshift(describeWorkspaceChoice(chosenBy));
      return {
        context,
        server,
        identity,
        connected: allowed,
        ...(allowed && !allowsReleases && { needsReleaseConsent: true }),
        question: toSanitizedLine(`Connect to ${context}?`),
        detail: detailLines.map(toSanitizedLine).join("\n"),
      };
    },
    async listContexts({ kubeconfig, chosenBy }) {
      return (await loadAllowed())?.listContexts(chosenBy?.of === "kubeconfig" ? undefined : kubeconfig) ?? [];
    },
    watchKubeconfigChanges(onChange) {
      const poll = async (): Promise<void> => {
        const cluster = await clusterPromise;
        if (cluster === undefined) return;
        if (
          targetChanges.listTargets().filter((target) => targetChanges.hasChanged(target, cluster.describe(target)))
            .length > 0
        )
          onChange();
      };
      const timer = setInterval(() => void poll().catch(() => undefined), kubeconfigPollMs);
      return () => clearInterval(timer);
    },
    connect: consent.connect,
  };
}

function describeWorkspaceChoice({ origin, of }: NonNullable<ClusterTarget["chosenBy"]>): string {
  return of === "kubeconfig"
    ? `This workspace brings its own kubeconfig (${origin}). Connect only if you trust its authors.`
    : `This workspace chose the context (${origin}), not you.`;
}

/** Describes for the consent prompt what connecting to a server involves, one sentence per fact. */
function describeConnection(
  server: string,
  { proxy, checksCertificate, runs, reads, kubeconfigs }: ConnectionDetails,
): readonly string[] {
  const commandLine =
    runs &&
    [runs.program, ...runs.args]
      .map((argument) => (/^[^\s"']+$/.test(argument) ? argument : JSON.stringify(argument)))
      .join(" ");
  const envNote = runs === undefined || runs.env.length === 0 ? "" : `, with ${truncate(runs.env.join(", "))} set`;
  const lines = [
    `Live objects are read from ${truncate(server)}${checksCertificate ? "" : ", whose certificate isn't checked"}. Nothing is changed there.`,
    "Helm releases are read from their Secrets. A chart gets their stored values where Helm would reuse them.",
  ];
  if (proxy !== undefined) lines.push(`All of it goes through the proxy ${truncate(proxy)}.`);
  if (commandLine !== undefined) lines.push(`To sign in this is run: ${truncate(commandLine)}${envNote}`);
  if (reads.length > 0) lines.push(`To connect, these files are read: ${truncate(reads.join(", "))}`);
  lines.push(`Kubeconfig: ${truncate(kubeconfigs.join(", "))}`);
  return lines;
}

/** Truncates long text so that it can't push other text off screen, and states how much was cut. */
function truncate(text: string): string {
  const maxLength = 400;
  return text.length <= maxLength
    ? text
    : `${text.slice(0, maxLength)}… (and ${text.length - maxLength} more characters)`;
}

interface KubeconfigChangeDetector {
  /** Records how a target resolved when it was queried. */
  recordResolvedTarget(target: ClusterTarget, description: TargetDescription): void;
  /** Lists the targets that were queried, also those of files that are not open. */
  listTargets(): readonly ClusterTarget[];
  /**
   * Whether a target now resolves differently. A change must be seen twice, since the kubeconfig may be half written.
   */
  hasChanged(target: ClusterTarget, description: TargetDescription): boolean;
}

export function createKubeconfigChangeDetector(): KubeconfigChangeDetector {
  const queriedByTarget = new Map<string, string>();
  const lastPolledByTarget = new Map<string, string>();
  const targetsById = new Map<string, ClusterTarget>();
  return {
    listTargets: () => [...targetsById.values()],
    recordResolvedTarget(target, description) {
      targetsById.set(getTargetId(target), target);
      // Keep the first description, because objects that were read with it may still be displayed.
      if (!queriedByTarget.has(getTargetId(target)))
        queriedByTarget.set(getTargetId(target), JSON.stringify(description));
    },
    hasChanged(target, description) {
      const id = getTargetId(target);
      const queriedJson = queriedByTarget.get(id);
      const currentJson = JSON.stringify(description);
      const isSeenTwice = lastPolledByTarget.get(id) === currentJson;
      lastPolledByTarget.set(id, currentJson);
      if (queriedJson === undefined || queriedJson === currentJson || !isSeenTwice) return false;
      queriedByTarget.delete(id);
      targetsById.delete(id);
      return true;
    },
  };
}
