/** Resolves an object's REST path and interprets responses about it. */

import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { LiveSource } from "../../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { isValidPathSegment, toGroupVersionPath } from "./apiPaths.ts";
import { type ApiAnswer, describeSecretFailure } from "./model.ts";
import type { ObjectKey, ObjectReadResult } from "./ports.ts";
import type { DiscoveryClient } from "./schemas/discovery.ts";

/** The kubeconfig context, as reported in results. */
export interface KubeContext {
  readonly context: string;
  /** The default namespace for objects without one. */
  readonly namespace: string;
}

/** An object with its REST location. */
export interface RestLocation {
  readonly key: ObjectKey;
  /** The plural resource name used in REST paths, for example "deployments". */
  readonly resource: string;
  /** The REST path that lists all objects of this kind in this namespace. */
  readonly collectionPath: string;
  readonly source: Extract<LiveSource, { readonly from: "cluster" }>;
}

/** Resolves an object's REST location, or returns why it has none. */
export async function resolveRestLocation(
  discovery: DiscoveryClient,
  context: KubeContext,
  key: ObjectKey,
  signal: AbortSignal,
): Promise<RestLocation | { readonly answer: ObjectReadResult }> {
  const { apiVersion, kind } = key;
  const bundledKind = findBundledKind(apiVersion, kind);
  const resourceLookup =
    bundledKind === undefined
      ? await discovery.findResource(apiVersion, kind, signal)
      : { state: "found" as const, resource: bundledKind };
  if (resourceLookup === undefined) return { answer: abortedAnswer };
  const isNamespaced = resourceLookup.state !== "found" || resourceLookup.resource.namespaced;
  const source = {
    from: "cluster" as const,
    context: context.context,
    namespace: isNamespaced ? (key.namespace ?? context.namespace) : undefined,
    namespaceAssumed: isNamespaced && key.namespace === undefined,
  };
  if (resourceLookup.state !== "found") {
    const { message } = resourceLookup;
    return {
      answer: {
        state: resourceLookup.state === "notFound" ? "noSuchKind" : resourceLookup.state,
        source,
        message,
        ...pickNextStep(resourceLookup),
      },
    };
  }
  const invalidName = [source.namespace, key.name].find((name) => name !== undefined && !isValidPathSegment(name));
  if (invalidName !== undefined)
    return {
      answer: {
        state: "off",
        message: `${JSON.stringify(invalidName.slice(0, 60))} can't be a name in a cluster`,
        nextStep: "Correct the name",
      },
    };
  const namespacePath = source.namespace === undefined ? "" : `/namespaces/${encodeURIComponent(source.namespace)}`;
  const { resource } = resourceLookup.resource;
  return { key, resource, source, collectionPath: `${toGroupVersionPath(apiVersion)}${namespacePath}/${resource}` };
}

/** Interprets the response to a GET of the object. */
export function toClusterAnswer(response: ApiAnswer, location: RestLocation): ObjectReadResult {
  const { key, source } = location;
  if (response.state === "ok") return toLiveAnswer(response.body, { key, source });
  const message = key.kind === "Secret" ? describeSecretFailure(response) : response.message;
  if (response.state === "denied") return { state: "denied", source, message: describeDenial(message, location) };
  if (response.state !== "notFound") return { state: response.state, source, message, ...pickNextStep(response) };
  // A 404 that names the namespace also means that the object is absent.
  return response.name === undefined ? { state: "noSuchKind", source, message } : { state: "absent", source };
}

function pickNextStep({ nextStep }: { readonly message: string; readonly nextStep?: string }): { nextStep?: string } {
  return nextStep === undefined ? {} : { nextStep };
}

/** A cap on managedFields entries. The API server keeps ten Update entries plus one per applier. */
const maxManagedFieldsEntries = 1_000;

/** Accepts a returned object only if it is the one requested. */
export function toLiveAnswer(object: Value, { key, source }: Pick<RestLocation, "key" | "source">): ObjectReadResult {
  const isRequested =
    stringAt(object, "apiVersion") === key.apiVersion &&
    stringAt(object, "kind") === key.kind &&
    stringAt(object, "metadata", "name") === key.name;
  if (!isRequested)
    return {
      state: "unreachable",
      source,
      message: `The server answered with another object than ${key.kind} "${key.name}"`,
    };
  if (listAt(object, "metadata", "managedFields").length > maxManagedFieldsEntries) {
    const message = `The server names more than ${maxManagedFieldsEntries} managers of ${key.kind} "${key.name}"`;
    return { state: "unreachable", source, message };
  }
  return { state: "live", object, source, readAt: Date.now() };
}

/** Builds the message for a forbidden GET. Adds the missing permission if the message lacks it, as a proxy's may. */
function describeDenial(message: string, { key, resource, source }: RestLocation): string {
  if (/ cannot \w+ resource /.test(message)) return message;
  const namespaceSuffix = source.namespace === undefined ? "" : ` in namespace ${source.namespace}`;
  return `get ${resource} "${key.name}"${namespaceSuffix} is not allowed: ${message}`;
}

/** The result of an aborted read. */
export const abortedAnswer: ObjectReadResult = { state: "off", message: "No longer asked for" };

/** Groups items by kind and namespace, preserving order. */
export function groupByCollection<T extends { readonly location: RestLocation }>(
  items: readonly T[],
): readonly (readonly [T, ...T[]])[] {
  return [...groupBy(items, ({ location }) => `${location.collectionPath} ${location.key.kind}`).values()];
}

/** Returns the REST path of a single object. */
export function getObjectPath({ collectionPath, key }: RestLocation): string {
  return `${collectionPath}/${encodeURIComponent(key.name)}`;
}
