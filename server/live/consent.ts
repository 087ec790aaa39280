/**
 * The clusters behind a lock: for a context that the user did not connect to nothing is requested and nothing executed; only the
 * kubeconfig is read. The session gets no other way to a cluster, so there is no way around it.
 */
import type { Connectable, LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterAnswer, ClusterTarget, TargetDescription } from "../cluster/ports.ts";
import { isWithin } from "../files/findFiles.ts";

/** Why no cluster is asked. */
export const switchedOff = "fieldOwnership.cluster.connect is off";
export const untrusted = "The workspace isn't trusted: no kubeconfig is read and no cluster is asked";

export interface Consent {
  /** What the user would connect to by a target, and whether they did. */
  of(target: ClusterTarget, description: Described): Connectable & { readonly allowed: boolean };
  /** The user's connections, all of them. */
  connect(identities: readonly string[]): void;
  /** `auto` asks every context of the user's own. `folders`: those of the workspace. */
  configure(mode: Mode, folders: readonly string[]): void;
  /** The cluster, locked. */
  lock(cluster: Cluster): Cluster;
}

/** What a kubeconfig says of a target that it has. */
export type Described = Exclude<TargetDescription, { readonly problem: string }>;

type Mode = "ask" | "auto" | "off";

export interface ConsentOptions {
  /** Undefined where the editor has no way to connect: then the setting alone decides. */
  readonly connected: readonly string[] | undefined;
  readonly mode: Mode;
  readonly folders: readonly string[];
  /** What a target means that somebody asks. */
  readonly onAsk: (target: ClusterTarget, description: TargetDescription) => void;
}

export function createConsent({ connected: initial, onAsk, ...options }: ConsentOptions): Consent {
  const canConnect = initial !== undefined;
  let connected = new Set(initial);
  let { mode, folders } = options;

  /** Whether the kubeconfig, or the program that it runs, came with the workspace: `auto` is not meant for those. */
  function isBrought({ chosenBy }: ClusterTarget, { reach: { kubeconfigs, runs } }: Described): boolean {
    const files = [...kubeconfigs, ...(runs === undefined ? [] : [runs.program])];
    return chosenBy?.of === "kubeconfig" || files.some((file) => folders.some((folder) => isWithin(file, folder)));
  }

  const of: Consent["of"] = (target, description) => {
    const { context, server, reach } = description;
    // The user's own choice says nothing of the same choice by somebody else's files.
    const identity = JSON.stringify([context, description.identity, target.chosenBy?.place ?? ""]);
    const unasked = mode === "auto" && !(canConnect && isBrought(target, description));
    const allowed = mode !== "off" && (unasked || connected.has(identity));
    return { context, server, executes: reach.runs?.program, identity, allowed };
  };

  /** The target with what it means now, to be asked as that and nothing else; or why it may not be asked. */
  function checked(cluster: Cluster, target: ClusterTarget): Checked {
    if (mode === "off") return { refusal: { state: "off", message: switchedOff } };
    const description = cluster.describe(target);
    onAsk(target, description);
    if ("problem" in description) return { refusal: { state: "off", message: description.problem } };
    const { allowed, ...connect } = of(target, description);
    if (allowed) return { target: { ...target, identity: description.identity } };
    const remedy = canConnect ? 'run "Field Ownership: Connect to Cluster"' : 'set fieldOwnership.cluster.connect to "auto"';
    const message = `not connected to context ${connect.context}: ${remedy}`;
    return { refusal: { state: "off", message, connect } };
  }

  return {
    of,
    connect(identities) {
      connected = new Set(identities);
    },
    configure(nextMode, nextFolders) {
      mode = nextMode;
      folders = nextFolders;
    },
    lock: (cluster) => ({
      describe: (target) => cluster.describe(target),
      contexts: (kubeconfig) => cluster.contexts(kubeconfig),
      async get(asked, key, signal) {
        const { target, refusal } = checked(cluster, asked);
        return refusal ?? withOrigins(await cluster.get(target, key, signal), target, cluster.describe(target));
      },
      prioritize(asked, key) {
        const { target } = checked(cluster, asked);
        if (target !== undefined) cluster.prioritize(target, key);
      },
      watch(asked, key, listener) {
        const { target } = checked(cluster, asked);
        if (target !== undefined) {
          const answer = (found: ClusterAnswer): void => listener.answer(withOrigins(found, target, cluster.describe(target)));
          return cluster.watch(target, key, { ...listener, answer });
        }
        queueMicrotask(() => listener.ended());
        return () => undefined;
      },
      async kind(asked, apiVersion, kind, signal) {
        const { target } = checked(cluster, asked);
        return target && cluster.kind(target, apiVersion, kind, signal);
      },
      async kindCalled(asked, name, signal) {
        const { target } = checked(cluster, asked);
        return target && cluster.kindCalled(target, name, signal);
      },
      async capabilities(asked, signal) {
        const { target } = checked(cluster, asked);
        return target === undefined ? {} : cluster.capabilities(target, signal);
      },
      async dryRun(asked, key, request, signal) {
        const { target, refusal } = checked(cluster, asked);
        return refusal ?? cluster.dryRun(target, key, request, signal);
      },
      async listObjects(asked, resource, signal) {
        const { target } = checked(cluster, asked);
        return target === undefined ? [] : cluster.listObjects(target, resource, signal);
      },
      async helmReleases(asked, signal) {
        const { target } = checked(cluster, asked);
        return target === undefined ? [] : cluster.helmReleases(target, signal);
      },
      async releaseObjects(asked, release, namespaces, signal) {
        const { target, refusal } = checked(cluster, asked);
        return target === undefined ? { problem: refusal.message } : cluster.releaseObjects(target, release, namespaces, signal);
      },
      async releasedManifest(asked, release, signal) {
        const { target, refusal } = checked(cluster, asked);
        return target === undefined ? { problem: refusal.message } : cluster.releasedManifest(target, release, signal);
      },
      refresh: () => cluster.refresh(),
      dispose: () => cluster.dispose(),
    }),
  };
}

type Checked =
  | { readonly target: ClusterTarget; readonly refusal?: undefined }
  | { readonly target?: undefined; readonly refusal: Extract<LiveAnswer, { readonly state: "off" }> };

/** The answer with what of its place was chosen and what merely assumed. */
function withOrigins(answer: ClusterAnswer, target: ClusterTarget, description: TargetDescription): ClusterAnswer {
  if (answer.state === "off" || answer.source.from === "file" || "problem" in description) return answer;
  const { contexts } = description;
  const namespaceFrom = target.namespaceFrom ?? description.namespaceFrom;
  const contextAssumed = contexts > 1 && target.context === undefined;
  const kubeconfig = target.kubeconfig === undefined ? {} : { kubeconfig: target.kubeconfig };
  return { ...answer, source: { ...answer.source, ...kubeconfig, ...(contextAssumed && { contextAssumed }), namespaceFrom } };
}
