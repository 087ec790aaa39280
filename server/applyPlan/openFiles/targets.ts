/**
 * Resolves each file's target cluster and configured applier. Precedence: CLI flags, `.field-ownership.yaml`, then
 * workspace folder settings. An untrusted workspace cannot choose a kubeconfig or context.
 * The kubectl equivalents are `--kubeconfig`, `--context`, `--namespace` and `--field-manager`.
 */

import type { RuleSuppression, SeverityByRuleCode, SeverityOrOff } from "../../../shared/ownership/model/snapshot.ts";
import { type ConfiguredApplier, isKubectlApplyManager } from "../../../shared/ownership/owners/appliers/applier.ts";
import type { Settings } from "../../../shared/settings.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { getVersionedId } from "../../desiredState/deployers/public.ts";
import { type IncrementalGraph, isSameJson } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ClusterTarget, KubercDefaults, ObjectKey } from "../../io/cluster/ports.ts";
import { isWithin, type ResolvedProjectConfig } from "../../io/files/public.ts";
import type { FolderSettings } from "../types/session.ts";

/** An object key together with its target cluster. */
export interface ClusterObjectKey {
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface TargetResolver {
  /** Returns a file's target. `rules`: its `.field-ownership.yaml` entries. A file without a path uses the settings. */
  resolve(path: string | undefined, rules: ResolvedProjectConfig | undefined): ClusterTarget;
  /** Gives a file that no deployer applies the namespace of the user's kuberc, if nothing else names one. */
  addKubercNamespace(target: ClusterTarget, applier: ConfiguredApplier): ClusterTarget;
  /** Returns the applier that the project config and settings specify for a file. */
  resolveApplier(path: string | undefined, rules: ResolvedProjectConfig | undefined): ConfiguredApplier;
  /** Returns the finding severities configured in the settings and `.field-ownership.yaml`. */
  resolveSeverities(path: string | undefined, rules: ResolvedProjectConfig | undefined): SeverityByRuleCode;
  /** Returns the suppressions that have not expired. */
  listActiveIgnores(rules: ResolvedProjectConfig | undefined): readonly RuleSuppression[];
}

/** The user's session-wide configuration. */
export interface SessionConfig {
  readonly settings: Settings;
  readonly folders: readonly FolderSettings[];
  readonly trusted: boolean;
  /** Context overrides chosen in the editor, keyed by the context that they replace. */
  readonly contexts: Readonly<Record<string, string>>;
}

/** `isFromCliFlags`: the settings come from CLI flags, which override config files. */
export function createTargetResolver(
  graph: IncrementalGraph,
  getSessionConfig: () => SessionConfig,
  clock: () => number,
  isFromCliFlags: boolean,
  readKubectlDefaults?: () => KubercDefaults | undefined,
  isApplyGiven = false,
): TargetResolver {
  const kubectlDefaults = graph.derived(() => {
    // Nothing watches the kuberc, so it is read again as the clock advances.
    clock();
    return getSessionConfig().trusted ? readKubectlDefaults?.() : undefined;
  }, isSameJson);
  const today = graph.derived(() => new Date(clock()).toISOString().slice(0, 10));

  function findFolder(path: string | undefined): FolderSettings | undefined {
    if (path === undefined) return undefined;
    const containingFolders = getSessionConfig().folders.filter((folder) => isWithin(path, folder.path));
    return containingFolders.sort((a, b) => b.path.length - a.path.length)[0];
  }

  const getSettings = (path: string | undefined): Settings => findFolder(path)?.settings ?? getSessionConfig().settings;

  /**
   * Returns where the choice of kubeconfig or context comes from, if the workspace made it instead of the user: the
   * settings of a workspace folder, or a `.field-ownership.yaml`.
   */
  function findClusterChoiceOrigin(
    path: string | undefined,
    context: string | undefined,
    rules: ResolvedProjectConfig | undefined,
  ) {
    const settings = getSettings(path);
    const { folders } = getSessionConfig();
    const chosenSetting = settings["cluster.chosenByWorkspace"];
    const origin = findFolder(path)?.path ?? folders.map((folder) => folder.path).join(", ");
    if (chosenSetting === "kubeconfig") return { chosenBy: { origin, of: chosenSetting } };
    if (context === undefined) return {};
    if (context !== settings["cluster.context"])
      return { chosenBy: { origin: rules?.contextFile ?? rules?.file ?? origin, of: "context" as const } };
    return chosenSetting === undefined ? {} : { chosenBy: { origin, of: chosenSetting } };
  }

  const pickByPrecedence = <T>(flagOrSetting: T | undefined, rule: T | undefined): T | undefined =>
    isFromCliFlags ? (flagOrSetting ?? rule) : (rule ?? flagOrSetting);

  const pickForApply = <T>(flagOrSetting: T | undefined, rule: T | undefined): T | undefined =>
    isApplyGiven ? flagOrSetting : pickByPrecedence(flagOrSetting, rule);

  return {
    addKubercNamespace(target, { manager, with: method, isManagerFromFlag }) {
      const { namespace, manager: ownManager } = kubectlDefaults.get() ?? {};
      if (namespace === undefined || target.namespace !== undefined || method === "helm3") return target;
      const mayBeUser =
        manager === undefined || manager === ownManager || isManagerFromFlag || isKubectlApplyManager(manager);
      return mayBeUser ? { ...target, namespace } : target;
    },
    resolve(path, rules) {
      const settings = getSettings(path);
      const settingsNamespace = settings["cluster.namespace"] || undefined;
      const namespace = pickForApply(settingsNamespace, rules?.namespace);
      const namespaceOrigin =
        namespace !== undefined && namespace !== settingsNamespace ? { namespaceFrom: "path" as const } : {};
      if (!getSessionConfig().trusted)
        return { kubeconfig: undefined, context: undefined, namespace, ...namespaceOrigin };
      const context = rules?.contextFile
        ? rules.context
        : pickByPrecedence(settings["cluster.context"] || undefined, rules?.context);
      const kubeconfig = settings["cluster.kubeconfig"] || undefined;
      const target = { kubeconfig, context, namespace, ...namespaceOrigin };
      const [insteadOf, override] =
        Object.entries(getSessionConfig().contexts).find(([replaced]) => replaced === (context ?? "")) ?? [];
      if (insteadOf === undefined) return { ...target, ...findClusterChoiceOrigin(path, context, rules) };
      // The override was picked from the user's own kubeconfig, so ignore the workspace's.
      const isWorkspaceKubeconfig = settings["cluster.chosenByWorkspace"] === "kubeconfig";
      return { ...target, kubeconfig: isWorkspaceKubeconfig ? undefined : kubeconfig, context: override, insteadOf };
    },
    resolveApplier(path, rules) {
      const { "apply.manager": manager, "apply.with": method, "apply.force": force } = getSettings(path);
      const isManagerFromRules = isFromCliFlags ? manager === "auto" : rules?.manager !== undefined;
      return {
        manager: pickForApply(manager === "auto" ? undefined : manager, rules?.manager),
        with: pickForApply(method === "auto" ? undefined : method, rules?.applyWith),
        force: pickForApply(force === "auto" ? undefined : force === "on", rules?.force),
        partial: rules?.partial,
        configSourceText: isManagerFromRules
          ? `by .field-ownership.yaml, path ${rules?.managerPath ?? ""}`
          : "as configured",
        isManagerFromFlag: isFromCliFlags && manager !== "auto",
        isMethodFromFlag: isFromCliFlags && method !== "auto",
        kubectlDefaults: kubectlDefaults.get(),
      };
    },
    resolveSeverities(path, rules) {
      const severityEntries = Object.entries(getSettings(path)["rules.severities"]).filter(([, level]) =>
        isSeverityOrOff(level),
      );
      return { ...(Object.fromEntries(severityEntries) as SeverityByRuleCode), ...rules?.severities };
    },
    listActiveIgnores(rules) {
      const { ignores = [], file = "" } = rules ?? {};
      return ignores
        .filter(({ until }) => until === undefined || until >= today.get())
        .map(({ code, field, object }) => ({ code, field, ...(object && { object: { ...object, file } }) }));
    },
  };
}

function isSeverityOrOff(text: string): text is SeverityOrOff {
  return ["error", "warning", "information", "hint", "off"].includes(text);
}

/** An ID that is equal for targets with the same cluster, user, namespace and origin. */
export const getTargetId: (target: ClusterTarget) => string = memoize(
  ({ kubeconfig, context, namespace, chosenBy, insteadOf }) => {
    const choiceOrigin = insteadOf === undefined ? (chosenBy?.origin ?? "") : "chosen in the editor";
    return [kubeconfig ?? "", context ?? "", namespace ?? "", choiceOrigin].join("\n");
  },
);

/** Returns the target without its namespace. Memoized, so that the memoized `getTargetId` gets the same object. */
export const withoutNamespace: (target: ClusterTarget) => ClusterTarget = memoize(({ kubeconfig, context }) => ({
  kubeconfig,
  context,
  namespace: undefined,
}));

/** Identifies an object in one API version, across clusters. */
export type ClusterObjectId = string & { readonly brand: "ClusterObjectId" };

export function getClusterObjectId(target: ClusterTarget, key: ObjectKey): ClusterObjectId {
  return getObjectIdsOf(target)(key);
}

/**
 * Memoized, because each step of an object's analysis looks up its live object, and a new string must be hashed again.
 */
const getObjectIdsOf = memoize((target: ClusterTarget) =>
  memoize((key: ObjectKey) => `${getTargetId(target)}\n${getVersionedId(key)}` as ClusterObjectId),
);

/** Returns the key of a Namespace. It is cached, so that the memoized ID is shared by all objects in the namespace. */
export function getNamespaceKey(name: string): ObjectKey {
  return getOrCompute(namespaceKeysByName, name, () => ({
    apiVersion: "v1",
    kind: "Namespace",
    namespace: undefined,
    name,
  }));
}

const namespaceKeysByName = new LRUCache<string, ObjectKey>({ max: 256 });
