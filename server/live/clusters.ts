/** The way to the clusters: loaded at the first need, behind the user's consent, and only in a trusted workspace. */
import type { TargetAnswer } from "../../shared/messages.ts";
import { oneLine } from "../../shared/ownership/words.ts";
import type { Settings } from "../../shared/settings.ts";
import type { Cluster, ClusterTarget, TargetDescription } from "../cluster/ports.ts";
import { targetId } from "../documents/targets.ts";
import type { FolderSettings, SessionOptions } from "../model/session.ts";
import { createConsent, switchedOff, untrusted } from "./consent.ts";

/** How often kubeconfigs are looked at for changes. */
const lookMs = 2_000;

export interface Clusters {
  /** Undefined where there is none: offline. */
  readonly load: (() => Promise<Cluster>) | undefined;
  /** Undefined until the workspace is trusted, and where clusters are switched off, too. */
  loadAllowed(): Promise<Cluster> | undefined;
  /** The clusters, if they were ever needed. */
  loaded(): Promise<Cluster> | undefined;
  /** What a target means, and whether it may be asked. */
  targetOf(target: ClusterTarget): Promise<TargetAnswer>;
  /** The contexts that a file could be compared with: those of the user's own kubeconfig. */
  contextsFor(target: ClusterTarget): Promise<readonly string[]>;
  /** Calls back when one of the targets came to mean something else than when it was asked. Returns how to stop it. */
  watch(targets: () => readonly ClusterTarget[], onChange: () => void): () => void;
  connect(identities: readonly string[]): void;
  configure(settings: Settings, folders: readonly FolderSettings[]): void;
  trust(): void;
}

export function createClusters({ cluster, connected, settings, folders = [], ...options }: SessionOptions): Clusters {
  const targetChanges = createTargetChanges();
  const consent = createConsent({ connected, mode: settings["cluster.connect"], folders: pathsOf(folders), onAsk: targetChanges.note });
  let { trusted } = options;
  let mode = settings["cluster.connect"];
  let room: Promise<Cluster> | undefined;

  const load = cluster && ((): Promise<Cluster> => (room ??= cluster().then(consent.lock)));

  return {
    load,
    loadAllowed: () => (trusted && mode !== "off" ? load?.() : undefined),
    loaded: () => room,
    async targetOf(target) {
      if (!trusted) return { problem: untrusted };
      const loaded = mode === "off" ? undefined : await load?.();
      if (loaded === undefined) return { problem: switchedOff };
      const description = loaded.describe(target);
      if ("problem" in description) return description;
      const { context, server, identity, allowed } = consent.of(target, description);
      const { chosenBy } = target;
      const lines = [...(chosenBy === undefined ? [] : [chosenByWorkspace(chosenBy)]), ...involved(server, description.reach)];
      return {
        context,
        server,
        identity,
        connected: allowed,
        question: oneLine(`Connect to ${context}?`),
        detail: lines.map(oneLine).join("\n"),
      };
    },
    async contextsFor({ kubeconfig, chosenBy }) {
      if (!trusted || mode === "off") return [];
      return (await load?.())?.contexts(chosenBy?.of === "kubeconfig" ? undefined : kubeconfig) ?? [];
    },
    watch(targets, onChange) {
      const look = async (): Promise<void> => {
        const cluster = await room;
        if (cluster === undefined) return;
        const distinct = new Map(targets().map((target) => [targetId(target), target])).values();
        if ([...distinct].filter((target) => targetChanges.isOther(target, cluster.describe(target))).length > 0) onChange();
      };
      const looking = setInterval(() => void look().catch(() => undefined), lookMs);
      return () => clearInterval(looking);
    },
    connect: consent.connect,
    configure(next, nextFolders) {
      mode = next["cluster.connect"];
      consent.configure(mode, pathsOf(nextFolders));
    },
    trust() {
      trusted = true;
    },
  };
}

function pathsOf(folders: readonly FolderSettings[]): readonly string[] {
  return folders.map(({ path }) => path);
}

function chosenByWorkspace({ place, of }: NonNullable<ClusterTarget["chosenBy"]>): string {
  return of === "kubeconfig"
    ? `This workspace brings its own kubeconfig (${place}). Connect only if you trust its authors.`
    : `This workspace chose the context (${place}), not you.`;
}

/** What connecting to a server involves, one sentence each. */
function involved(server: string, { proxy, checksCertificate, runs, reads, kubeconfigs }: Involved): readonly string[] {
  const program = runs && [runs.program, ...runs.args].map((part) => (/^[^\s"']+$/.test(part) ? part : JSON.stringify(part))).join(" ");
  const variables = runs === undefined || runs.env.length === 0 ? "" : `, with ${shown(runs.env.join(", "))} set`;
  return [
    `Live objects are read from ${shown(server)}${checksCertificate ? "" : ", whose certificate isn't checked"}. Nothing is changed there.`,
    ...(proxy === undefined ? [] : [`All of it goes through the proxy ${shown(proxy)}.`]),
    ...(program === undefined ? [] : [`To sign in this is run: ${shown(program)}${variables}`]),
    ...(reads.length === 0 ? [] : [`To connect these files are read: ${shown(reads.join(", "))}`]),
    `Kubeconfig: ${shown(kubeconfigs.join(", "))}`,
  ];
}

interface Involved {
  readonly proxy: string | undefined;
  readonly checksCertificate: boolean;
  readonly runs: { readonly program: string; readonly args: readonly string[]; readonly env: readonly string[] } | undefined;
  readonly reads: readonly string[];
  readonly kubeconfigs: readonly string[];
}

/** Nothing is pushed off the screen by something long; how much is missing is said. */
function shown(text: string): string {
  const max = 400;
  return text.length <= max ? text : `${text.slice(0, max)}… (and ${text.length - max} more characters)`;
}

interface TargetChanges {
  /** A target is asked, and means this. */
  note(target: ClusterTarget, description: TargetDescription): void;
  /** Whether a target means something else now. A file that is being written may look like anything: what is seen twice counts. */
  isOther(target: ClusterTarget, description: TargetDescription): boolean;
}

export function createTargetChanges(): TargetChanges {
  const asked = new Map<string, string>();
  const seen = new Map<string, string>();
  return {
    note(target, description) {
      // The first counts: other objects may still be shown as they were then.
      if (!asked.has(targetId(target))) asked.set(targetId(target), JSON.stringify(description));
    },
    isOther(target, description) {
      const id = targetId(target);
      const before = asked.get(id);
      const meaning = JSON.stringify(description);
      const twice = seen.get(id) === meaning;
      seen.set(id, meaning);
      if (before === undefined || before === meaning || !twice) return false;
      asked.delete(id);
      return true;
    },
  };
}
