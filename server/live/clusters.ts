/** Provides cluster access. It is loaded lazily and requires the user's consent and a trusted workspace. */
import type { TargetAnswer } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import type { Settings } from "../../shared/settings.ts";
import type { Cluster, ClusterTarget, TargetDescription } from "../cluster/ports.ts";
import { targetId } from "../documents/targets.ts";
import type { FolderSettings, SessionOptions } from "../model/session.ts";
import { createConsent, switchedOff, untrusted } from "./consent.ts";

/** The interval at which kubeconfigs are polled for changes. */
const kubeconfigPollMs = 2_000;

export interface Clusters {
  /** Loads the cluster client; undefined in offline mode. */
  readonly load: (() => Promise<Cluster>) | undefined;
  /** Returns undefined if the workspace is untrusted or cluster access is off. */
  loadAllowed(): Promise<Cluster> | undefined;
  /** Returns the cluster client only if it was already loaded. */
  loaded(): Promise<Cluster> | undefined;
  /** Resolves a target and reports whether access to it is allowed. */
  resolveTarget(target: ClusterTarget): Promise<TargetAnswer>;
  /** The contexts that a file could be compared with: those of the user's own kubeconfig. */
  listContexts(target: ClusterTarget): Promise<readonly string[]>;
  /** Calls `onChange` when a target resolves differently than when it was queried. Returns an unsubscribe function. */
  watch(targets: () => readonly ClusterTarget[], onChange: () => void): () => void;
  connect(identities: readonly string[]): void;
  configure(settings: Settings, folders: readonly FolderSettings[]): void;
  trust(): void;
}

export function createClusters({ cluster, connected, settings, folders = [], ...options }: SessionOptions): Clusters {
  const targetChanges = createTargetChanges();
  const consent = createConsent({
    connected,
    mode: settings["cluster.connect"],
    folders: listPaths(folders),
    onQuery: targetChanges.record,
  });
  let { trusted } = options;
  let mode = settings["cluster.connect"];
  let loading: Promise<Cluster> | undefined;

  const load = cluster && ((): Promise<Cluster> => (loading ??= cluster().then(consent.guard)));

  return {
    load,
    loadAllowed: () => (trusted && mode !== "off" ? load?.() : undefined),
    loaded: () => loading,
    async resolveTarget(target) {
      if (!trusted) return { problem: untrusted };
      const loaded = mode === "off" ? undefined : await load?.();
      if (loaded === undefined) return { problem: switchedOff };
      const description = loaded.describe(target);
      if ("problem" in description) return description;
      const { context, server, identity, allowed } = consent.describe(target, description);
      const { chosenBy } = target;
      const lines = [
        ...(chosenBy === undefined ? [] : [describeWorkspaceChoice(chosenBy)]),
        ...describeConnection(server, description.reach),
      ];
      return {
        context,
        server,
        identity,
        connected: allowed,
        question: toOneLine(`Connect to ${context}?`),
        detail: lines.map(toOneLine).join("\n"),
      };
    },
    async listContexts({ kubeconfig, chosenBy }) {
      if (!trusted || mode === "off") return [];
      return (await load?.())?.contexts(chosenBy?.of === "kubeconfig" ? undefined : kubeconfig) ?? [];
    },
    watch(targets, onChange) {
      const poll = async (): Promise<void> => {
        const cluster = await loading;
        if (cluster === undefined) return;
        const distinct = new Map(targets().map((target) => [targetId(target), target])).values();
        if ([...distinct].filter((target) => targetChanges.hasChanged(target, cluster.describe(target))).length > 0) onChange();
      };
      const timer = setInterval(() => void poll().catch(() => undefined), kubeconfigPollMs);
      return () => clearInterval(timer);
    },
    connect: consent.connect,
    configure(next, nextFolders) {
      mode = next["cluster.connect"];
      consent.configure(mode, listPaths(nextFolders));
    },
    trust() {
      trusted = true;
    },
  };
}

function listPaths(folders: readonly FolderSettings[]): readonly string[] {
  return folders.map(({ path }) => path);
}

function describeWorkspaceChoice({ origin, of }: NonNullable<ClusterTarget["chosenBy"]>): string {
  return of === "kubeconfig"
    ? `This workspace brings its own kubeconfig (${origin}). Connect only if you trust its authors.`
    : `This workspace chose the context (${origin}), not you.`;
}

/** What connecting to a server involves, one sentence each. */
function describeConnection(server: string, { proxy, checksCertificate, runs, reads, kubeconfigs }: ConnectionDetails): readonly string[] {
  const program = runs && [runs.program, ...runs.args].map((part) => (/^[^\s"']+$/.test(part) ? part : JSON.stringify(part))).join(" ");
  const variables = runs === undefined || runs.env.length === 0 ? "" : `, with ${truncate(runs.env.join(", "))} set`;
  return [
    `Live objects are read from ${truncate(server)}${checksCertificate ? "" : ", whose certificate isn't checked"}. Nothing is changed there.`,
    ...(proxy === undefined ? [] : [`All of it goes through the proxy ${truncate(proxy)}.`]),
    ...(program === undefined ? [] : [`To sign in this is run: ${truncate(program)}${variables}`]),
    ...(reads.length === 0 ? [] : [`To connect these files are read: ${truncate(reads.join(", "))}`]),
    `Kubeconfig: ${truncate(kubeconfigs.join(", "))}`,
  ];
}

interface ConnectionDetails {
  readonly proxy: string | undefined;
  readonly checksCertificate: boolean;
  readonly runs: { readonly program: string; readonly args: readonly string[]; readonly env: readonly string[] } | undefined;
  readonly reads: readonly string[];
  readonly kubeconfigs: readonly string[];
}

/** Truncates long text so that it can't push other text off screen, and states how much was cut. */
function truncate(text: string): string {
  const max = 400;
  return text.length <= max ? text : `${text.slice(0, max)}… (and ${text.length - max} more characters)`;
}

interface TargetChanges {
  /** Records how a target resolved when it was queried. */
  record(target: ClusterTarget, description: TargetDescription): void;
  /** Whether a target now resolves differently. A change must be seen twice, since the kubeconfig may be half written. */
  hasChanged(target: ClusterTarget, description: TargetDescription): boolean;
}

export function createTargetChanges(): TargetChanges {
  const recorded = new Map<string, string>();
  const lastPolled = new Map<string, string>();
  return {
    record(target, description) {
      // Keep the first description: objects read under it may still be on display.
      if (!recorded.has(targetId(target))) recorded.set(targetId(target), JSON.stringify(description));
    },
    hasChanged(target, description) {
      const id = targetId(target);
      const before = recorded.get(id);
      const current = JSON.stringify(description);
      const isSeenTwice = lastPolled.get(id) === current;
      lastPolled.set(id, current);
      if (before === undefined || before === current || !isSeenTwice) return false;
      recorded.delete(id);
      return true;
    },
  };
}
