/**
 * Resolves each file's target cluster and configured applier. Precedence: CLI flags, `.field-ownership.yaml`, then workspace
 * folder settings. An untrusted workspace cannot choose a kubeconfig or context.
 * The kubectl equivalents are `--kubeconfig`, `--context`, `--namespace` and `--field-manager`.
 */
import type { ConfiguredApplier } from "../../shared/ownership/applier.ts";
import type { Ignore, Level, Levels } from "../../shared/ownership/snapshot.ts";
import type { Settings } from "../../shared/settings.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { Graph } from "../common/graph.ts";
import { isWithin } from "../files/findFiles.ts";
import type { FileRules } from "../files/projectConfig.ts";
import type { FolderSettings } from "../model/session.ts";

/** An object key together with its target cluster. */
export interface TargetedKey {
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface Targets {
  /** Returns a file's target. `rules`: its `.field-ownership.yaml` entries. A file without a path uses the settings. */
  resolve(path: string | undefined, rules: FileRules | undefined): ClusterTarget;
  /** Returns the applier that the project config and settings specify for a file. */
  applier(path: string | undefined, rules: FileRules | undefined): ConfiguredApplier;
  /** The severities that rules and settings choose. */
  levels(path: string | undefined, rules: FileRules | undefined): Levels;
  /** Returns the suppressions that have not expired. */
  ignores(rules: FileRules | undefined): readonly Ignore[];
}

/** The user's session-wide configuration. */
export interface SessionConfig {
  readonly settings: Settings;
  readonly folders: readonly FolderSettings[];
  readonly trusted: boolean;
  /** Context overrides chosen in the editor, keyed by the context that they replace. */
  readonly contexts: ReadonlyMap<string, string>;
}

export interface TargetsOptions {
  readonly configured: () => SessionConfig;
  /** True if the settings come from CLI flags, which override config files. */
  readonly flags: boolean;
  /** Milliseconds since the epoch, roughly. */
  readonly clock: () => number;
}

export function createTargets(graph: Graph, { configured, flags, clock }: TargetsOptions): Targets {
  const today = graph.derived(() => new Date(clock()).toISOString().slice(0, 10));

  function findFolder(path: string | undefined): FolderSettings | undefined {
    if (path === undefined) return undefined;
    const containing = configured().folders.filter((folder) => isWithin(path, folder.path));
    return containing.sort((a, b) => b.path.length - a.path.length)[0];
  }

  const getSettings = (path: string | undefined): Settings => findFolder(path)?.settings ?? configured().settings;

  /** Returns the origin of the kubeconfig or context if the user did not choose it. */
  function describeChooser(path: string | undefined, own: Settings, context: string | undefined, rules: FileRules | undefined) {
    const of = own["cluster.chosenByWorkspace"];
    const origin =
      findFolder(path)?.path ??
      configured()
        .folders.map((folder) => folder.path)
        .join(", ");
    if (of === "kubeconfig") return { chosenBy: { origin, of } };
    if (context === undefined) return {};
    if (context !== own["cluster.context"]) return { chosenBy: { origin: rules?.file ?? origin, of: "context" as const } };
    return of === undefined ? {} : { chosenBy: { origin, of } };
  }

  const byPrecedence = <T>(flagOrSetting: T | undefined, rule: T | undefined): T | undefined =>
    flags ? (flagOrSetting ?? rule) : (rule ?? flagOrSetting);

  return {
    resolve(path, rules) {
      const own = getSettings(path);
      const fromSettings = own["cluster.namespace"] || undefined;
      const namespace = byPrecedence(fromSettings, rules?.namespace);
      const origin = namespace !== undefined && namespace !== fromSettings ? { namespaceFrom: "path" as const } : {};
      if (!configured().trusted) return { kubeconfig: undefined, context: undefined, namespace, ...origin };
      const context = byPrecedence(own["cluster.context"] || undefined, rules?.context);
      const chosen = configured().contexts.get(context ?? "");
      if (chosen !== undefined) {
        // The override was picked from the user's own kubeconfig, so ignore the workspace's.
        const kubeconfig = own["cluster.chosenByWorkspace"] === "kubeconfig" ? undefined : own["cluster.kubeconfig"] || undefined;
        return { kubeconfig, context: chosen, namespace, ...origin, insteadOf: context ?? "" };
      }
      return {
        kubeconfig: own["cluster.kubeconfig"] || undefined,
        context,
        namespace,
        ...origin,
        ...describeChooser(path, own, context, rules),
      };
    },
    applier(path, rules) {
      const own = toConfiguredApplier(getSettings(path));
      const fromProjectConfig: ConfiguredApplier = {
        manager: rules?.manager,
        with: rules?.applyWith,
        force: rules?.force,
        partial: rules?.partial,
        evidence: `by .field-ownership.yaml, path ${rules?.managerPath ?? ""}`,
      };
      return flags ? mergeApplierConfigs(own, fromProjectConfig) : mergeApplierConfigs(fromProjectConfig, own);
    },
    levels(path, rules) {
      const chosen = Object.entries(getSettings(path)["rules.severities"]).filter(([, level]) => isLevel(level));
      return { ...(Object.fromEntries(chosen) as Levels), ...rules?.severities };
    },
    ignores(rules) {
      const unexpired = (rules?.ignores ?? []).filter(({ until }) => until === undefined || until >= today.get());
      return unexpired.map(({ code, field }) => ({ code, field }));
    },
  };
}

function isLevel(text: string): text is Level {
  return ["error", "warning", "information", "hint", "off"].includes(text);
}

/** An ID that is equal for targets with the same cluster, user, namespace and origin. */
export function targetId({ kubeconfig, context, namespace, chosenBy, insteadOf }: ClusterTarget): string {
  const describeChooser = insteadOf === undefined ? (chosenBy?.origin ?? "") : "chosen in the editor";
  return [kubeconfig ?? "", context ?? "", namespace ?? "", describeChooser].join("\n");
}

/** Identifies an object across clusters. */
export function getTargetedObjectId(target: ClusterTarget, key: ObjectKey): string {
  return `${targetId(target)}\n${getObjectId(key)}`;
}

/** Identifies an object within one cluster. */
export function getObjectId({ apiVersion, kind, namespace, name }: ObjectKey): string {
  return [apiVersion, kind, namespace ?? "", name].join("\n");
}

function toConfiguredApplier(settings: Settings): ConfiguredApplier {
  const { "apply.manager": manager, "apply.with": method, "apply.force": force } = settings;
  return {
    manager: manager === "auto" ? undefined : manager,
    with: method === "auto" ? undefined : method,
    force: force === "auto" ? undefined : force === "on",
    partial: undefined,
    evidence: "as configured",
  };
}

/** Merges two applier configurations; `first` takes precedence. */
function mergeApplierConfigs(byPrecedence: ConfiguredApplier, second: ConfiguredApplier): ConfiguredApplier {
  return {
    manager: byPrecedence.manager ?? second.manager,
    with: byPrecedence.with ?? second.with,
    force: byPrecedence.force ?? second.force,
    partial: byPrecedence.partial ?? second.partial,
    evidence: byPrecedence.manager === undefined ? second.evidence : byPrecedence.evidence,
  };
}
