/**
 * The lists that every version of kustomize merges, with their merge keys. kustomize has a schema of its own, which is
 * older than the cluster's, and replaces each list that this schema does not know.
 */
export const mergeKeysByList: ReadonlyMap<string, string> = new Map([
  ["containers", "name"],
  ["initContainers", "name"],
  ["env", "name"],
  ["volumes", "name"],
  ["volumeMounts", "mountPath"],
  ["webhooks", "name"],
]);

/** The API versions whose lists those are. */
export const mergedApiVersions: readonly string[] = ["v1", "apps/v1", "batch/v1", "admissionregistration.k8s.io/v1"];
