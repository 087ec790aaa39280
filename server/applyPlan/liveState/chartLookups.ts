/**
 * Reads what a chart's `lookup` asks for, from saved objects or the cluster. A chart could print the result in any
 * encoding and so evade masking, so it gets no object that holds a secret. The exception is a named Secret in the
 * release's namespace, whose values the renderer replaces with stand-ins.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { deniedSecretAnswer, type LookupRequest } from "../../desiredState/render/public.ts";
import type { Cluster, ClusterKind, ClusterTarget, HelmCapabilities } from "../../io/cluster/ports.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";

interface LookupSources {
  readonly findSaved: WorkspaceFiles["findSavedLiveObject"];
  readonly cluster: Cluster | undefined;
  readonly target: ClusterTarget;
  readonly releaseNamespace: string;
  readonly signal: AbortSignal;
}

/** Implements `LookupReader`. Counterpart in Go: `newLookupFunction`. */
export async function readLookup(request: LookupRequest, sources: LookupSources): Promise<Value | undefined> {
  const { apiVersion, kind, namespace, name } = request;
  if (apiVersion === "v1" && kind === "Secret" && namespace === sources.releaseNamespace && name !== "")
    return readObject(request, sources);
  if (!isWellFormed(request) || !isAllowed(request)) return undefined;
  const answer = name === "" ? await readList(request, sources) : await readObject(request, sources);
  return answer !== undefined && maskSecret(answer, () => "") === answer ? answer : undefined;
}

/**
 * Whether the cluster lacks the request's whole API version. False if `apiVersions` lacks "v1", since the list is then
 * incomplete.
 */
export function isUnserved(request: LookupRequest, { apiVersions = [] }: HelmCapabilities): boolean {
  if (!isWellFormed(request) || !apiVersions.includes("v1")) return false;
  return !apiVersions.some((name) => name === request.apiVersion || name === `${request.apiVersion}/${request.kind}`);
}

function isWellFormed({ apiVersion, kind }: LookupRequest): boolean {
  return /^(?:[a-z0-9][a-z0-9.-]{0,252}\/)?[a-z0-9]{1,63}$/.test(apiVersion) && /^\w{1,63}$/.test(kind);
}

function isAllowed({ kind, name }: LookupRequest): boolean {
  // With HELM_DRIVER=configmap, ConfigMaps hold whole releases, including their Secrets.
  const mayHoldRelease = kind === "ConfigMap" && (name === "" || name.startsWith("sh.helm.release."));
  return !/secret|token/i.test(kind) && !mayHoldRelease;
}

async function readObject(request: LookupRequest, sources: LookupSources): Promise<Value | undefined> {
  const { findSaved, cluster, target, signal } = sources;
  const key = { ...request, namespace: request.namespace || undefined };
  // Helm's `lookup` finds no namespaced object if the namespace is empty. Return early, because `Cluster.get` would
  // fall back to the namespace of the kubeconfig context.
  if (key.namespace === undefined && (await findResource(request, sources))?.namespaced) return undefined;
  const savedObject = findSaved(key)?.value();
  if (savedObject !== undefined)
    return stringAt(savedObject, "apiVersion") === key.apiVersion ? savedObject : undefined;
  const answer = await cluster?.get(target, key, signal);
  if (answer?.state === "absent") return new Map();
  if (answer?.state === "denied" && key.kind === "Secret") return deniedSecretAnswer;
  return answer?.state === "live" ? answer.object : undefined;
}

/** Lists a cluster-scoped kind, or a kind in the release's namespace. A chart may not search other namespaces. */
async function readList(request: LookupRequest, sources: LookupSources): Promise<Value | undefined> {
  const { apiVersion, kind, namespace } = request;
  const { cluster, target, releaseNamespace, signal } = sources;
  const resource = await findResource(request, sources);
  if (resource === undefined || (resource.namespaced && namespace !== releaseNamespace)) return undefined;
  const query = {
    apiVersion,
    kind,
    plural: resource.resource,
    usualNamespace: namespace,
    isWhole: true,
    keepsManagedFields: true,
  } as const;
  const list = await cluster?.listObjects(target, query, resource.namespaced ? namespace : undefined, signal);
  if (list === undefined || "problem" in list) return undefined;
  return new Map<string, Value>([
    ["apiVersion", apiVersion],
    ["kind", `${kind}List`],
    ["metadata", new Map()],
    ["items", list.objects],
  ]);
}

async function findResource(
  { apiVersion, kind }: LookupRequest,
  { cluster, target, signal }: LookupSources,
): Promise<Pick<ClusterKind, "namespaced" | "resource"> | undefined> {
  return findBundledKind(apiVersion, kind) ?? cluster?.kind(target, apiVersion, kind, signal);
}
