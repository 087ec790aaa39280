import type { Value } from "../../fieldpath/value.ts";
import { listAt, stringAt, valueAt } from "../../fieldpath/value.ts";
import type { HelmRelease } from "../../manifest/helmMetadata.ts";
import { readHookEvents, readReleaseAnnotations, releaseNameAnnotation } from "../../manifest/helmMetadata.ts";
import { isHelmManager, isReconcilerName } from "./managers.ts";
/**
 * Returns the Helm release that an object belongs to. Undefined for hooks, and for objects such as ReplicaSets onto
 * which a controller copied the release annotations.
 */
export function findOwningHelmRelease(object: Value): HelmRelease | undefined {
  if (readHookEvents(object) !== undefined) return undefined;
  const annotationManagers = listAt(object, "metadata", "managedFields")
    .filter(
      (entry) => valueAt(entry, "fieldsV1", "f:metadata", "f:annotations", `f:${releaseNameAnnotation}`) !== undefined,
    )
    .map((entry) => stringAt(entry, "manager") ?? "");
  const isGenerated =
    listAt(object, "metadata", "ownerReferences").length > 0 || annotationManagers.some(isReconcilerName);
  return isGenerated && !annotationManagers.some(isHelmManager) ? undefined : readReleaseAnnotations(object);
}
