/**
 * What External Secrets does to the keys that others wrote into its target Secret. With the creation policies `Owner`
 * and `Orphan` it clears the data before it writes its own; the template's `mergePolicy` only chooses among its own
 * keys.
 * Counterparts in Go: its `ApplyTemplate` and `applyOwnership`.
 */

import type { ManagerIdentity } from "../../apply/model.ts";
import { isMap, listAt, stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import { readExternalSecretName } from "../owners/managers.ts";
import { findControllerReference } from "./controllers.ts";

/** Accepts an object's key as well as an owner reference. */
export function isExternalSecret({
  apiVersion,
  kind,
}: {
  readonly apiVersion?: string;
  readonly kind?: string;
}): boolean {
  return kind === "ExternalSecret" && apiVersion?.startsWith("external-secrets.io/") === true;
}

export function getCreationPolicy(externalSecret: Value | undefined): string {
  return stringAt(externalSecret, "spec", "target", "creationPolicy") || "Owner";
}

/**
 * The name of the Secret whose data the ExternalSecret replaces; undefined if it leaves the keys of an existing Secret
 * alone.
 */
export function findReplacedSecretName(externalSecret: Value | undefined): string | undefined {
  const target = valueAt(externalSecret, "spec", "target");
  if (!["Owner", "Orphan"].includes(getCreationPolicy(externalSecret))) return undefined;
  // An immutable target is written only when it is created, and `manifest` makes the target another kind.
  if (valueAt(target, "immutable") === true || isMap(valueAt(target, "manifest"))) return undefined;
  return stringAt(target, "name") || stringAt(externalSecret, "metadata", "name");
}

/** Like `findReplacedSecretName`, but undefined if the live ExternalSecret has already replaced that Secret's data. */
export function findNewlyReplacedSecretName(manifest: Value | undefined, live: Value | undefined): string | undefined {
  const name = findReplacedSecretName(manifest);
  return name === findReplacedSecretName(live) && stringAt(live, "status", "refreshTime") ? undefined : name;
}

/** The name of the ExternalSecret that is the Secret's controller, which it is under the policy `Owner`. */
export function findOwningExternalSecret(secret: Value | undefined): string | undefined {
  const reference = findControllerReference(secret);
  const apiVersion = stringAt(reference, "apiVersion") ?? "";
  const kind = stringAt(reference, "kind") ?? "";
  return isExternalSecret({ apiVersion, kind }) ? stringAt(reference, "name") : undefined;
}

/**
 * The names of the ExternalSecrets that have written a Secret. Under the policy `Orphan`, only their entries show them.
 */
export function listWritingExternalSecrets(entries: readonly ManagerIdentity[]): readonly string[] {
  return [...new Set(entries.flatMap(({ manager }) => readExternalSecretName(manager) ?? []))];
}

/** Whether the ExternalSecret's first write to this Secret is still to come, and will be accepted. */
export function takesOverSecret(externalSecret: Value, secret: Value): boolean {
  if (valueAt(secret, "immutable") === true || findOwningExternalSecret(secret) !== undefined) return false;
  return getCreationPolicy(externalSecret) !== "Owner" || findControllerReference(secret) === undefined;
}

/**
 * The keys that an ExternalSecret writes. `isComplete` is false if its provider or a template decides on further ones.
 */
export function listWrittenKeys(externalSecret: Value): {
  readonly keys: readonly string[];
  readonly isComplete: boolean;
} {
  const spec = valueAt(externalSecret, "spec");
  const template = valueAt(spec, "target", "template");
  const templateData = valueAt(template, "data");
  const templateKeys = isMap(templateData) ? [...templateData.keys()] : [];
  const templateSources = listAt(template, "templateFrom");
  const writesFetchedKeys =
    stringAt(template, "mergePolicy") === "Merge" || templateKeys.length + templateSources.length === 0;
  const fetchedKeys = writesFetchedKeys
    ? listAt(spec, "data").flatMap((item) => stringAt(item, "secretKey") ?? [])
    : [];
  const keys = [...templateKeys, ...fetchedKeys];
  const hasUnlistedKeys =
    (writesFetchedKeys && listAt(spec, "dataFrom").length > 0) ||
    templateSources.some((source) => (stringAt(source, "target") ?? "Data").toLowerCase() === "data") ||
    keys.some((key) => !/^[\w.-]+$/.test(key));
  return { keys, isComplete: !hasUnlistedKeys };
}
