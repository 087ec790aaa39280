/**
 * Resolves a target to a cluster, user and namespace by kubectl's rules: the first definition of a name wins entirely,
 * and missing files and empty KUBECONFIG elements are ignored. Files are reread on change and never written. Without a
 * kubeconfig, the in-cluster configuration is used.
 * Counterpart in Go: client-go tools/clientcmd ClientConfigLoadingRules, rest.InClusterConfig.
 */
import { statSync } from "node:fs";
import { isIPv6 } from "node:net";
import path from "node:path";
import { LRUCache } from "../../caching/lruCache.ts";
import type { ValueOrErrorMessage } from "../model.ts";
import type { ClusterTarget, NamespaceSource, TargetDescription } from "../ports.ts";
import { type ConsentTerms, collectConsentTerms } from "../transport/reach.ts";
import { fingerprintFile, readTextSync } from "./fileContents.ts";
import { findHomeFolder } from "./homeFolder.ts";
import { type Impersonation, impersonate } from "./impersonation.ts";
import {
  type ClusterEntry,
  type ContextEntry,
  parseClusterEntry,
  parseUserEntry,
  readKubeconfigFile,
  type UserEntry,
} from "./kubeconfigFile.ts";

/** The merged content of all kubeconfig files. */
export interface Kubeconfig {
  readonly clusters: ReadonlyMap<string, ClusterEntry>;
  readonly users: ReadonlyMap<string, UserEntry>;
  readonly contexts: ReadonlyMap<string, ContextEntry>;
  readonly currentContext: string | undefined;
  /** The source files; empty if there is no kubeconfig. */
  readonly files: readonly string[];
  /** The namespace of the pod that this program runs in. As in kubectl, it serves a context that names none. */
  readonly podNamespace?: string | undefined;
}

/** A target resolved to everything that a request needs. */
export interface ResolvedTarget {
  readonly context: string;
  /** The context's kubeconfig entry. */
  readonly contextEntry: ContextEntry;
  /** The default namespace for objects without one. */
  readonly namespace: string;
  readonly namespaceFrom: NamespaceSource;
  readonly cluster: ClusterEntry;
  /** Undefined for anonymous access. */
  readonly user: UserEntry | undefined;
}

interface KubeconfigResolver {
  resolve(target: ClusterTarget): ValueOrErrorMessage<PinnedClusterTarget>;
  describe(target: ClusterTarget): TargetDescription;
  /** Lists a kubeconfig's context names. */
  listContexts(kubeconfig: string | undefined): readonly string[];
}

/** A resolved target with its identity and plugin path pinned, so that neither is looked up again. */
export type PinnedClusterTarget = ResolvedTarget &
  ConsentTerms & {
    readonly contextCount: number;
    /** The kubeconfig's path, if a flag or a setting names it. */
    readonly namedKubeconfig: string | undefined;
  };

/** The process environment that kubeconfig loading depends on. */
export interface KubeconfigEnvironment {
  readonly env: NodeJS.ProcessEnv;
  /** The folder in which a pod's service account is mounted. */
  readonly serviceAccount: string;
  readonly impersonation?: Impersonation | undefined;
  /**
   * How long a resolved target is used without another look at the files. By default they are checked for each request.
   */
  readonly recheckIntervalMs?: number;
}

interface CachedKubeconfig {
  readonly fingerprint: string;
  readonly loadResult: ValueOrErrorMessage<Kubeconfig>;
}

/** A generous cap on cached kubeconfigs. */
const maxCachedKubeconfigs = 16;

/** How long a plugin's PATH lookup is cached. */
const consentTermsTtlMs = 1_000;

export function createKubeconfigResolver(environment: KubeconfigEnvironment): KubeconfigResolver {
  const kubeconfigCache = new LRUCache<string, CachedKubeconfig>({ max: maxCachedKubeconfigs });
  const consentTermsCache = new WeakMap<ContextEntry, { readonly terms: ConsentTerms; readonly expiresAt: number }>();

  /**
   * Returns the programs, files and hosts that the user must approve for a target. The result is cached by context
   * entry alone, since any change to a kubeconfig reloads it and creates new entries.
   */
  function getConsentTerms({ contextEntry, cluster, user }: ResolvedTarget): ConsentTerms {
    const cachedTerms = consentTermsCache.get(contextEntry);
    if (cachedTerms !== undefined && cachedTerms.expiresAt > performance.now()) return cachedTerms.terms;
    const consentTerms = collectConsentTerms({ context: contextEntry, cluster, user }, environment.env);
    consentTermsCache.set(contextEntry, { terms: consentTerms, expiresAt: performance.now() + consentTermsTtlMs });
    return consentTerms;
  }

  function readKubeconfigIfChanged(files: readonly string[]): ValueOrErrorMessage<Kubeconfig> {
    const cacheKey = files.join("\n");
    const fingerprint = files.map(fingerprintPath).join("\n");
    const cachedConfig = kubeconfigCache.get(cacheKey);
    if (cachedConfig?.fingerprint === fingerprint) return cachedConfig.loadResult;
    const loadResult = readKubeconfig(files);
    kubeconfigCache.set(cacheKey, { fingerprint, loadResult });
    return loadResult;
  }

  let lastResolution:
    | { readonly key: string; readonly expiresAt: number; readonly result: ReturnType<typeof resolveFromFiles> }
    | undefined;

  function resolve(target: ClusterTarget): ValueOrErrorMessage<PinnedClusterTarget> {
    const { recheckIntervalMs } = environment;
    if (recheckIntervalMs === undefined) return resolveFromFiles(target);
    const key = JSON.stringify([target.kubeconfig, target.context, target.namespace, target.chosenBy?.of]);
    if (lastResolution?.key !== key || lastResolution.expiresAt <= performance.now())
      lastResolution = { key, expiresAt: performance.now() + recheckIntervalMs, result: resolveFromFiles(target) };
    return lastResolution.result;
  }

  function resolveFromFiles(target: ClusterTarget): ValueOrErrorMessage<PinnedClusterTarget> {
    const files = listKubeconfigFiles(target.kubeconfig, environment.env);
    // Merely accessing a network path would send the user's Windows credentials to that host.
    if (target.chosenBy?.of === "kubeconfig" && files.some(isUncPath)) return { problem: remoteKubeconfigProblem };
    const loadResult = readKubeconfigIfChanged(files);
    const hasNoKubeconfig =
      target.kubeconfig === undefined && "value" in loadResult && isEmptyKubeconfig(loadResult.value);
    const config = (hasNoKubeconfig ? buildInClusterConfig(environment, target.context) : undefined) ?? loadResult;
    if ("problem" in config) return config;
    const resolvedTarget = resolveTarget(
      { ...config.value, podNamespace: readPodNamespace(environment) },
      target,
      files,
    );
    if ("problem" in resolvedTarget) return resolvedTarget;
    const { impersonation } = environment;
    const { user: ownUser, contextEntry } = resolvedTarget.value;
    const user =
      impersonation === undefined ? { value: ownUser } : impersonate(ownUser, impersonation, contextEntry.file);
    if ("problem" in user) return user;
    const finalTarget = { ...resolvedTarget.value, user: user.value };
    return {
      value: {
        ...finalTarget,
        ...getConsentTerms(finalTarget),
        contextCount: config.value.contexts.size,
        namedKubeconfig: target.kubeconfig ? files[0] : undefined,
      },
    };
  }

  return {
    resolve,
    describe(target) {
      const resolution = resolve(target);
      if ("problem" in resolution) return resolution;
      const { context, namespace, namespaceFrom, cluster, contextCount, identity, reach } = resolution.value;
      return {
        context,
        cluster: cluster.name,
        server: cluster.server,
        namespace,
        namespaceFrom,
        contexts: contextCount,
        identity,
        reach,
      };
    },
    listContexts(kubeconfig) {
      const loadResult = readKubeconfigIfChanged(listKubeconfigFiles(kubeconfig, environment.env));
      return "value" in loadResult ? [...loadResult.value.contexts.keys()].sort() : [];
    },
  };
}

const remoteKubeconfigProblem = "The kubeconfig that this workspace names lies on another machine: it is not read";

/** Whether this is a Windows UNC path (`\\HOST\SHARE`). */
function isUncPath(file: string): boolean {
  return /^[\\/]{2}/.test(file);
}

function isEmptyKubeconfig({ clusters, users, contexts, currentContext }: Kubeconfig): boolean {
  return clusters.size === 0 && users.size === 0 && contexts.size === 0 && currentContext === undefined;
}

/** A fingerprint that changes when the file does. */
function fingerprintPath(file: string): string {
  try {
    return fingerprintFile(statSync(file, { bigint: true }));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? "";
  }
}

/** Lists the kubeconfig files to load: the one from the setting, else those in KUBECONFIG, else ~/.kube/config. */
export function listKubeconfigFiles(
  setting: string | undefined,
  env: NodeJS.ProcessEnv = process.env,
): readonly string[] {
  if (setting) return [/^~[\\/]/.test(setting) ? path.join(findHomeFolder(env), setting.slice(2)) : setting];
  const kubeconfigVariable = env.KUBECONFIG ?? "";
  if (kubeconfigVariable !== "")
    return [...new Set(kubeconfigVariable.split(path.delimiter).filter((file) => file !== ""))];
  return [path.join(findHomeFolder(env), ".kube", "config")];
}

/** Reads and merges kubeconfig files. As in kubectl, one unreadable or invalid file fails the whole load. */
export function readKubeconfig(files: readonly string[]): ValueOrErrorMessage<Kubeconfig> {
  const clusters = new Map<string, ClusterEntry>();
  const users = new Map<string, UserEntry>();
  const contexts = new Map<string, ContextEntry>();
  const existingFiles: string[] = [];
  let currentContext: string | undefined;
  for (const file of files) {
    const fileResult = readKubeconfigFile(file);
    if ("problem" in fileResult) return { problem: `Kubeconfig ${file} ${fileResult.problem}` };
    if (fileResult.value === undefined) continue;
    existingFiles.push(file);
    addEntriesIfAbsent(clusters, fileResult.value.clusters);
    addEntriesIfAbsent(users, fileResult.value.users);
    addEntriesIfAbsent(contexts, fileResult.value.contexts);
    currentContext ??= fileResult.value.currentContext;
  }
  return { value: { clusters, users, contexts, currentContext, files: existingFiles } };
}

function addEntriesIfAbsent<T extends { readonly name: string }>(
  entriesByName: Map<string, T>,
  entries: readonly T[],
): void {
  for (const entry of entries) if (!entriesByName.has(entry.name)) entriesByName.set(entry.name, entry);
}

const chooseContextStep = 'Name a context that "kubectl config get-contexts" lists';

/** Resolves a target's context, namespace, cluster and user. `files`: the paths that were searched. */
export function resolveTarget(
  config: Kubeconfig,
  target: ClusterTarget,
  files: readonly string[] = config.files,
): ValueOrErrorMessage<ResolvedTarget> {
  if (config.files.length === 0)
    return { problem: describeMissingFiles(files), nextStep: "Name an existing kubeconfig, or save the live objects" };
  const kubeconfigLabel = `kubeconfig ${config.files.join(", ")}`;
  const contextName = target.context || config.currentContext;
  if (contextName === undefined)
    return {
      problem: `The ${kubeconfigLabel} sets no current-context: choose one with kubectl config use-context`,
      nextStep: chooseContextStep,
    };
  const context = config.contexts.get(contextName);
  if (context === undefined)
    return {
      problem: `The ${kubeconfigLabel} has no context "${contextName}"${formatContextNames(config.contexts)}`,
      nextStep: chooseContextStep,
    };
  const cluster = config.clusters.get(context.cluster);
  const user = config.users.get(context.user);
  if (cluster === undefined || (user === undefined && context.user !== "")) {
    const entry = cluster === undefined ? `cluster "${context.cluster}"` : `user "${context.user}"`;
    return {
      problem: `Context "${contextName}" needs ${entry}, and the ${kubeconfigLabel} lacks it: add it, or choose another context`,
    };
  }
  return {
    value: {
      context: contextName,
      contextEntry: context,
      ...resolveDefaultNamespace(target, context, config),
      cluster,
      user,
    },
  };
}

function resolveDefaultNamespace(
  target: ClusterTarget,
  { namespace }: ContextEntry,
  { podNamespace }: Kubeconfig,
): Pick<ResolvedTarget, "namespace" | "namespaceFrom"> {
  if (target.namespace) return { namespace: target.namespace, namespaceFrom: "setting" };
  if (namespace !== "") return { namespace, namespaceFrom: "context" };
  return podNamespace
    ? { namespace: podNamespace, namespaceFrom: "pod" }
    : { namespace: "default", namespaceFrom: "default" };
}

function describeMissingFiles(files: readonly string[]): string {
  if (files.length === 0) return "No kubeconfig: the variable KUBECONFIG names no file";
  return `No kubeconfig: ${files.join(", ")} ${files.length === 1 ? "does" : "do"} not exist`;
}

function formatContextNames(contexts: ReadonlyMap<string, unknown>): string {
  const contextNames = [...contexts.keys()];
  return contextNames.length === 0
    ? ""
    : `: it has ${contextNames.slice(0, 5).join(", ")}${contextNames.length > 5 ? ` and ${contextNames.length - 5} more` : ""}`;
}

const inClusterName = "in-cluster";

/** Builds the in-cluster configuration; undefined outside a pod with a service account. */
function buildInClusterConfig(
  environment: KubeconfigEnvironment,
  context: string | undefined,
): ValueOrErrorMessage<Kubeconfig> | undefined {
  if (!isInPod(environment)) return undefined;
  const { env, serviceAccount } = environment;
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port } = env;
  const tokenFile = path.join(serviceAccount, "token");
  if (context && context !== inClusterName) {
    return {
      problem: `There is no context "${context}", since this pod has no kubeconfig: leave the context out to use the pod's own cluster`,
      nextStep: "Leave the context out, or name a kubeconfig that has it",
    };
  }
  const caFile = path.join(serviceAccount, "ca.crt");
  const server = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  const caEntries: [string, string][] = isFile(caFile) ? [["certificate-authority", caFile]] : [];
  const cluster = parseClusterEntry(inClusterName, new Map([["server", server], ...caEntries]), tokenFile, []);
  const user = parseUserEntry(inClusterName, new Map([["tokenFile", tokenFile]]), tokenFile, []);
  return {
    value: {
      clusters: new Map([[inClusterName, cluster]]),
      users: new Map([[inClusterName, user]]),
      contexts: new Map([
        [
          inClusterName,
          { name: inClusterName, file: tokenFile, cluster: inClusterName, user: inClusterName, namespace: "" },
        ],
      ]),
      currentContext: inClusterName,
      files: [tokenFile],
    },
  };
}

function isInPod({ env, serviceAccount }: KubeconfigEnvironment): boolean {
  return (
    Boolean(env.KUBERNETES_SERVICE_HOST && env.KUBERNETES_SERVICE_PORT) && isFile(path.join(serviceAccount, "token"))
  );
}

function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** As in client-go, an unreadable namespace file means no namespace. */
function readPodNamespace(environment: KubeconfigEnvironment): string | undefined {
  if (!isInPod(environment)) return undefined;
  const text = readTextSync(path.join(environment.serviceAccount, "namespace"));
  return environment.env.POD_NAMESPACE || ("value" in text ? text.value?.trim() : undefined);
}
