import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { isHelmManager } from "../../../shared/manifest/helmMetadata.ts";
import { decodeLiveObject } from "../../../shared/ownership/snapshot.ts";
import { readHelmResourcePolicy } from "./command.ts";

const resourcePolicyPath = fieldPath("metadata", "annotations", "helm.sh/resource-policy");

/**
 * Whether uninstalling its release deletes the object. Unlike an upgrade, an uninstall reads `resource-policy` from the stored manifest, so
 * the live annotation counts only if Helm owns it. Undefined if the object has no managedFields to tell.
 * Counterpart in Go: `filterManifestsToKeep`.
 */
export function isDeletedByUninstall(liveObject: Value): boolean | undefined {
  if (readHelmResourcePolicy(liveObject).notPrunedReason === undefined) return true;
  const { managedFields } = decodeLiveObject(liveObject);
  if (managedFields.length === 0) return undefined;
  return !managedFields.some(({ manager, fields }) => isHelmManager(manager) && has(fields, resourcePolicyPath));
}
