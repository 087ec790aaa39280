/** The label and annotations by which Helm records the release of an object. */
import { listAt, stringAt, type Value, valueAt } from "../fieldpath/value.ts";

export const managedByLabel = "app.kubernetes.io/managed-by";
export const releaseNameAnnotation = "meta.helm.sh/release-name";
export const releaseNamespaceAnnotation = "meta.helm.sh/release-namespace";

interface AnnotatedRelease {
  readonly name: string;
  readonly namespace: string;
}

export function readReleaseAnnotations(object: Value | undefined): AnnotatedRelease | undefined {
  const [name, namespace] = [releaseNameAnnotation, releaseNamespaceAnnotation].map((key) =>
    stringAt(object, "metadata", "annotations", key),
  );
  return name === undefined || namespace === undefined ? undefined : { name, namespace };
}

/** The release that an object is part of. Hooks are not, nor are objects onto which a controller copied the annotations, such as ReplicaSets. */
export function findReleaseMembership(object: Value): AnnotatedRelease | undefined {
  if (stringAt(object, "metadata", "annotations", "helm.sh/hook") !== undefined) return undefined;
  const annotators = listAt(object, "metadata", "managedFields")
    .filter((entry) => valueAt(entry, "fieldsV1", "f:metadata", "f:annotations", `f:${releaseNameAnnotation}`) !== undefined)
    .map((entry) => stringAt(entry, "manager") ?? "");
  const isGenerated =
    listAt(object, "metadata", "ownerReferences").length > 0 ||
    annotators.some((name) => /controller|operator|^manager$|replicator/i.test(name));
  return isGenerated && !annotators.some(isHelmManager) ? undefined : readReleaseAnnotations(object);
}

/** Programs that embed Helm write under their own names, such as helm-controller or terraform-provider-helm. */
export function isHelmManager(manager: string): boolean {
  return /helm/i.test(manager);
}
