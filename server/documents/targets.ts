/**
 * Which cluster is meant for which file, and what is said of who applies it: `.field-ownership.yaml` before the settings of its
 * workspace folder; the flags of the command line before both. Until the workspace is trusted neither chooses a kubeconfig or context.
 * Counterpart in kubectl: `--kubeconfig`, `--context`, `--namespace`, `--field-manager`.
 */
import type { ConfiguredApplier } from "../../shared/ownership/applier.ts";
import type { Ignore, Level, Levels } from "../../shared/ownership/snapshot.ts";
import type { Settings } from "../../shared/settings.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { Graph } from "../common/graph.ts";
import { isWithin } from "../files/findFiles.ts";
import type { FileRules } from "../files/projectConfig.ts";
import type { FolderSettings } from "../model/session.ts";

/** An object of a file, in the cluster that the file means. */
export interface Targeted {
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface Targets {
  /** The target of a file; `rules`: what `.field-ownership.yaml` says of it. One without a path has that of the settings. */
  of(path: string | undefined, rules: FileRules | undefined): ClusterTarget;
  /** What rules and settings say of who applies a file. */
  applier(path: string | undefined, rules: FileRules | undefined): ConfiguredApplier;
  /** The severities that rules and settings choose. */
  levels(path: string | undefined, rules: FileRules | undefined): Levels;
  /** What is to be kept silent today. */
  ignores(rules: FileRules | undefined): readonly Ignore[];
}

/** What the user says of all files: an input of the session. */
export interface Configured {
  readonly settings: Settings;
  readonly folders: readonly FolderSettings[];
  readonly trusted: boolean;
  /** Contexts that were chosen in the editor, each by the one in whose place it is used. */
  readonly contexts: ReadonlyMap<string, string>;
}

export interface TargetsOptions {
  readonly configured: () => Configured;
  /** The settings are flags, which win over what stands in files. */
  readonly flags: boolean;
  /** Milliseconds since the epoch, roughly. */
  readonly clock: () => number;
}

export function createTargets(graph: Graph, { configured, flags, clock }: TargetsOptions): Targets {
  const today = graph.derived(() => new Date(clock()).toISOString().slice(0, 10));

  function folderOf(path: string | undefined): FolderSettings | undefined {
    if (path === undefined) return undefined;
    const around = configured().folders.filter((folder) => isWithin(path, folder.path));
    return around.sort((a, b) => b.path.length - a.path.length)[0];
  }

  const settingsOf = (path: string | undefined): Settings => folderOf(path)?.settings ?? configured().settings;

  /** Where kubeconfig or context are from, if not from the user. */
  function choice(path: string | undefined, own: Settings, context: string | undefined, rules: FileRules | undefined) {
    const of = own["cluster.chosenByWorkspace"];
    const place =
      folderOf(path)?.path ??
      configured()
        .folders.map((folder) => folder.path)
        .join(", ");
    if (of === "kubeconfig") return { chosenBy: { place, of } };
    if (context === undefined) return {};
    if (context !== own["cluster.context"]) return { chosenBy: { place: rules?.file ?? place, of: "context" as const } };
    return of === undefined ? {} : { chosenBy: { place, of } };
  }

  const first = <T>(flagOrSetting: T | undefined, rule: T | undefined): T | undefined =>
    flags ? (flagOrSetting ?? rule) : (rule ?? flagOrSetting);

  return {
    of(path, rules) {
      const own = settingsOf(path);
      const set = own["cluster.namespace"] || undefined;
      const namespace = first(set, rules?.namespace);
      const origin = namespace !== undefined && namespace !== set ? { namespaceFrom: "path" as const } : {};
      if (!configured().trusted) return { kubeconfig: undefined, context: undefined, namespace, ...origin };
      const context = first(own["cluster.context"] || undefined, rules?.context);
      const chosen = configured().contexts.get(context ?? "");
      if (chosen !== undefined) {
        // The choice was made among the user's own contexts.
        const kubeconfig = own["cluster.chosenByWorkspace"] === "kubeconfig" ? undefined : own["cluster.kubeconfig"] || undefined;
        return { kubeconfig, context: chosen, namespace, ...origin, insteadOf: context ?? "" };
      }
      return { kubeconfig: own["cluster.kubeconfig"] || undefined, context, namespace, ...origin, ...choice(path, own, context, rules) };
    },
    applier(path, rules) {
      const own = configuredBy(settingsOf(path));
      const ruled: ConfiguredApplier = {
        manager: rules?.manager,
        with: rules?.applyWith,
        force: rules?.force,
        partial: rules?.partial,
        evidence: `by .field-ownership.yaml, path ${rules?.managerPath ?? ""}`,
      };
      return flags ? before(own, ruled) : before(ruled, own);
    },
    levels(path, rules) {
      const chosen = Object.entries(settingsOf(path)["rules.severities"]).filter(([, level]) => isLevel(level));
      return { ...(Object.fromEntries(chosen) as Levels), ...rules?.severities };
    },
    ignores(rules) {
      const holding = (rules?.ignores ?? []).filter(({ until }) => until === undefined || until >= today.get());
      return holding.map(({ code, field }) => ({ code, field }));
    },
  };
}

function isLevel(text: string): text is Level {
  return ["error", "warning", "information", "hint", "off"].includes(text);
}

/** Equal for targets that mean the same cluster, user and namespace, and were chosen by the same. */
export function targetId({ kubeconfig, context, namespace, chosenBy, insteadOf }: ClusterTarget): string {
  const choice = insteadOf === undefined ? (chosenBy?.place ?? "") : "chosen in the editor";
  return [kubeconfig ?? "", context ?? "", namespace ?? "", choice].join("\n");
}

/** Objects are the same where this is. */
export function idIn(target: ClusterTarget, key: ObjectKey): string {
  return `${targetId(target)}\n${idOf(key)}`;
}

/** Objects of one cluster are the same where this is. */
export function idOf({ apiVersion, kind, namespace, name }: ObjectKey): string {
  return [apiVersion, kind, namespace ?? "", name].join("\n");
}

function configuredBy(settings: Settings): ConfiguredApplier {
  const { "apply.manager": manager, "apply.with": way, "apply.force": force } = settings;
  return {
    manager: manager === "auto" ? undefined : manager,
    with: way === "auto" ? undefined : way,
    force: force === "auto" ? undefined : force === "on",
    partial: undefined,
    evidence: "as configured",
  };
}

/** What the first leaves open the second says. */
function before(first: ConfiguredApplier, second: ConfiguredApplier): ConfiguredApplier {
  return {
    manager: first.manager ?? second.manager,
    with: first.with ?? second.with,
    force: first.force ?? second.force,
    partial: first.partial ?? second.partial,
    evidence: first.manager === undefined ? second.evidence : first.evidence,
  };
}
