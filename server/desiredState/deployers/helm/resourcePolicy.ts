/** Tells whether `helm.sh/resource-policy` on a live object comes from the chart, or was added in the cluster. */

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { resourcePolicyAnnotation } from "../../../../shared/manifest/helmMetadata.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../../shared/ownership/owners/managers.ts";

const resourcePolicyPath = fieldPath("metadata", "annotations", resourcePolicyAnnotation);

/**
 * Whether the `helm.sh/resource-policy` annotation comes from the chart, that is, whether Helm's field manager owns it.
 * Undefined if the object has no managedFields.
 */
export function isKeepPolicyFromChart(liveObject: Value): boolean | undefined {
  const { managedFields } = decodeLiveObject(liveObject);
  if (managedFields.length === 0) return undefined;
  return managedFields.some(({ manager, fields }) => isHelmManager(manager) && has(fields, resourcePolicyPath));
}
