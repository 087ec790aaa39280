/**
 * Resolves a target to a cluster, user and namespace by kubectl's rules: the first definition of a name wins entirely, and
 * missing files and empty KUBECONFIG elements are ignored. Files are reread on change and never written. Without a kubeconfig,
 * the in-cluster configuration is used.
 * Counterpart in Go: client-go tools/clientcmd ClientConfigLoadingRules, rest.InClusterConfig.
 */
import { statSync } from "node:fs";
import { isIPv6 } from "node:net";
import path from "node:path";
import { createLruCache } from "../common/lruCache.ts";
import { fingerprintFile, readTextSync } from "./fileContents.ts";
import { findHomeFolder } from "./homeFolder.ts";
import {
  type ClusterEntry,
  type ContextEntry,
  parseClusterEntry,
  parseUserEntry,
  readKubeconfigFile,
  type UserEntry,
} from "./kubeconfigFile.ts";
import type { OrProblem } from "./model.ts";
import type { ClusterTarget, NamespaceFrom, TargetDescription } from "./ports.ts";
import { type ConsentTerms, collectConsentTerms } from "./reach.ts";

/** The merged content of all kubeconfig files. */
export interface Kubeconfig {
  readonly clusters: ReadonlyMap<string, ClusterEntry>;
  readonly users: ReadonlyMap<string, UserEntry>;
  readonly contexts: ReadonlyMap<string, ContextEntry>;
  readonly currentContext: string | undefined;
  /** The source files; empty if there is no kubeconfig. */
  readonly files: readonly string[];
  /** Where the namespaces of its contexts come from. */
  readonly namespaceFrom: "context" | "pod";
}

/** A target resolved to everything that a request needs. */
export interface ResolvedTarget {
  readonly context: string;
  /** The context's kubeconfig entry. */
  readonly entry: ContextEntry;
  /** The default namespace for objects without one. */
  readonly namespace: string;
  readonly namespaceFrom: NamespaceFrom;
  readonly cluster: ClusterEntry;
  /** Undefined for anonymous access. */
  readonly user: UserEntry | undefined;
}

interface Kubeconfigs {
  resolve(target: ClusterTarget): OrProblem<UsableTarget>;
  describe(target: ClusterTarget): TargetDescription;
  /** Lists a kubeconfig's context names. */
  contexts(kubeconfig: string | undefined): readonly string[];
}

/** A resolved target with its identity and plugin path pinned, so that neither is looked up again. */
export type UsableTarget = ResolvedTarget & Pick<ConsentTerms, "identity" | "program">;

/** The process environment that kubeconfig loading depends on. */
export interface KubeconfigEnvironment {
  readonly env: NodeJS.ProcessEnv;
  /** Where a pod finds its service account. */
  readonly serviceAccount: string;
}

interface CachedKubeconfig {
  readonly stamp: string;
  readonly read: OrProblem<Kubeconfig>;
}

/** A generous cap on cached kubeconfigs. */
const maxCachedKubeconfigs = 16;

/** How long a plugin's PATH lookup is cached. */
const consentTermsTtlMs = 1_000;

export function createKubeconfigs(environment: KubeconfigEnvironment): Kubeconfigs {
  const cache = createLruCache<string, CachedKubeconfig>(maxCachedKubeconfigs);
  const termsCache = new WeakMap<ContextEntry, { readonly reaching: ConsentTerms; readonly until: number }>();

  /** The context entry is a sufficient cache key, since any change reloads the whole kubeconfig. */
  function getConsentTerms({ entry, cluster, user }: ResolvedTarget): ConsentTerms {
    const last = termsCache.get(entry);
    if (last !== undefined && last.until > performance.now()) return last.reaching;
    const terms = collectConsentTerms({ context: entry, cluster, user }, environment.env);
    termsCache.set(entry, { reaching: terms, until: performance.now() + consentTermsTtlMs });
    return terms;
  }

  function readIfChanged(files: readonly string[]): OrProblem<Kubeconfig> {
    const id = files.join("\n");
    const stamp = files.map(fingerprintPath).join("\n");
    const last = cache.get(id);
    if (last?.stamp === stamp) return last.read;
    const fresh = readKubeconfig(files);
    cache.set(id, { stamp, read: fresh });
    return fresh;
  }

  function find(target: ClusterTarget): OrProblem<{ readonly config: Kubeconfig; readonly resolved: ResolvedTarget }> {
    const files = listKubeconfigFiles(target.kubeconfig, environment.env);
    // Merely accessing a network path would send the user's Windows credentials to that host.
    if (target.chosenBy?.of === "kubeconfig" && files.some(isOnOtherMachine)) return { problem: remoteKubeconfigProblem };
    const read = readIfChanged(files);
    const hasNoKubeconfig = target.kubeconfig === undefined && "value" in read && isEmpty(read.value);
    const config = (hasNoKubeconfig ? buildInClusterConfig(environment, target.context) : undefined) ?? read;
    if ("problem" in config) return config;
    const resolved = resolveTarget(config.value, target, files);
    return "problem" in resolved ? resolved : { value: { config: config.value, resolved: resolved.value } };
  }

  return {
    resolve(target) {
      const found = find(target);
      if ("problem" in found) return found;
      const { identity, program } = getConsentTerms(found.value.resolved);
      return { value: { ...found.value.resolved, identity, program } };
    },
    describe(target) {
      const found = find(target);
      if ("problem" in found) return found;
      const { config, resolved } = found.value;
      const { context, namespace, namespaceFrom, cluster } = resolved;
      const { identity, reach: details } = getConsentTerms(resolved);
      const description = { context, cluster: cluster.name, server: cluster.server, namespace, namespaceFrom };
      return { ...description, contexts: config.contexts.size, identity, reach: details };
    },
    contexts(kubeconfig) {
      const read = readIfChanged(listKubeconfigFiles(kubeconfig, environment.env));
      return "value" in read ? [...read.value.contexts.keys()].sort() : [];
    },
  };
}

const remoteKubeconfigProblem = "The kubeconfig that this workspace names lies on another machine: it is not read";

/** Whether this is a Windows UNC path (`\\HOST\SHARE`). */
function isOnOtherMachine(file: string): boolean {
  return /^[\\/]{2}/.test(file);
}

function isEmpty({ clusters, users, contexts, currentContext }: Kubeconfig): boolean {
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

/** The kubeconfig files of a target: the setting's, or KUBECONFIG's, or the one in the home folder. */
export function listKubeconfigFiles(setting: string | undefined, env: NodeJS.ProcessEnv = process.env): readonly string[] {
  if (setting) return [/^~[\\/]/.test(setting) ? path.join(findHomeFolder(env), setting.slice(2)) : setting];
  const listed = env.KUBECONFIG ?? "";
  if (listed !== "") return [...new Set(listed.split(path.delimiter).filter((file) => file !== ""))];
  return [path.join(findHomeFolder(env), ".kube", "config")];
}

/** Reads and merges kubeconfig files. As in kubectl, one unreadable or invalid file fails the whole load. */
export function readKubeconfig(files: readonly string[]): OrProblem<Kubeconfig> {
  const clusters = new Map<string, ClusterEntry>();
  const users = new Map<string, UserEntry>();
  const contexts = new Map<string, ContextEntry>();
  const found: string[] = [];
  let currentContext: string | undefined;
  for (const file of files) {
    const read = readKubeconfigFile(file);
    if ("problem" in read) return { problem: `Kubeconfig ${file} ${read.problem}` };
    if (read.value === undefined) continue;
    found.push(file);
    addNew(clusters, read.value.clusters);
    addNew(users, read.value.users);
    addNew(contexts, read.value.contexts);
    currentContext ??= read.value.currentContext;
  }
  return { value: { clusters, users, contexts, currentContext, files: found, namespaceFrom: "context" } };
}

function addNew<T extends { readonly name: string }>(into: Map<string, T>, entries: readonly T[]): void {
  for (const entry of entries) if (!into.has(entry.name)) into.set(entry.name, entry);
}

/** Resolves a target's context, namespace, cluster and user. `files`: the paths that were searched. */
export function resolveTarget(
  config: Kubeconfig,
  target: ClusterTarget,
  files: readonly string[] = config.files,
): OrProblem<ResolvedTarget> {
  if (config.files.length === 0) return { problem: describeMissingFiles(files) };
  const where = `kubeconfig ${config.files.join(", ")}`;
  const name = target.context || config.currentContext;
  if (name === undefined) return { problem: `The ${where} sets no current-context: choose one with kubectl config use-context` };
  const context = config.contexts.get(name);
  if (context === undefined) return { problem: `The ${where} has no context "${name}"${formatContextNames(config.contexts)}` };
  const cluster = config.clusters.get(context.cluster);
  if (cluster === undefined)
    return {
      problem: `Context "${name}" needs cluster "${context.cluster}", and the ${where} lacks it: add it, or choose another context`,
    };
  const user = config.users.get(context.user);
  if (user === undefined && context.user !== "") {
    return { problem: `Context "${name}" needs user "${context.user}", and the ${where} lacks it: add it, or choose another context` };
  }
  return { value: { context: name, entry: context, ...resolveDefaultNamespace(target, context, config), cluster, user } };
}

function resolveDefaultNamespace(
  target: ClusterTarget,
  { namespace }: ContextEntry,
  { namespaceFrom }: Kubeconfig,
): Pick<ResolvedTarget, "namespace" | "namespaceFrom"> {
  if (target.namespace) return { namespace: target.namespace, namespaceFrom: "setting" };
  return namespace === "" ? { namespace: "default", namespaceFrom: "default" } : { namespace, namespaceFrom };
}

function describeMissingFiles(files: readonly string[]): string {
  if (files.length === 0) return "No kubeconfig: the variable KUBECONFIG names no file";
  return `No kubeconfig: ${files.join(", ")} ${files.length === 1 ? "does" : "do"} not exist`;
}

function formatContextNames(contexts: ReadonlyMap<string, unknown>): string {
  const names = [...contexts.keys()];
  return names.length === 0 ? "" : `: it has ${names.slice(0, 5).join(", ")}${names.length > 5 ? ` and ${names.length - 5} more` : ""}`;
}

const inCluster = "in-cluster";

/** Builds the in-cluster configuration; undefined outside a pod with a service account. */
function buildInClusterConfig(
  { env, serviceAccount }: KubeconfigEnvironment,
  context: string | undefined,
): OrProblem<Kubeconfig> | undefined {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  const tokenFile = path.join(serviceAccount, "token");
  if (!host || !port || !isFile(tokenFile)) return undefined;
  if (context && context !== inCluster) {
    return {
      problem: `There is no context "${context}", since this pod has no kubeconfig: leave the context out to use the pod's own cluster`,
    };
  }
  const authority = path.join(serviceAccount, "ca.crt");
  const server = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  const trusted: [string, string][] = isFile(authority) ? [["certificate-authority", authority]] : [];
  const cluster = parseClusterEntry(inCluster, new Map([["server", server], ...trusted]), tokenFile, []);
  const user = parseUserEntry(inCluster, new Map([["tokenFile", tokenFile]]), tokenFile, []);
  const namespace = env.POD_NAMESPACE || readPodNamespace(path.join(serviceAccount, "namespace"));
  return {
    value: {
      clusters: new Map([[inCluster, cluster]]),
      users: new Map([[inCluster, user]]),
      contexts: new Map([[inCluster, { name: inCluster, file: tokenFile, cluster: inCluster, user: inCluster, namespace }]]),
      currentContext: inCluster,
      files: [tokenFile],
      namespaceFrom: "pod",
    },
  };
}

function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** As in client-go, an unreadable namespace file means no namespace. */
function readPodNamespace(file: string): string {
  try {
    return readTextSync(file).trim();
  } catch {
    return "";
  }
}
