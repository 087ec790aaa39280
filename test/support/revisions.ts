/** Workloads with their ReplicaSets and ControllerRevisions, as the controllers write them. */

/** A time on the day before the tests' clock. */
export const atHour = (hour: number): string => `2026-01-01T${String(hour).padStart(2, "0")}:00:00Z`;

const labels = { app: "web" };

const toTemplate = (container: object): object => ({
  metadata: { labels },
  spec: { containers: [{ name: "app", image: "app:1", ...container }] },
});

const toEntry = (manager: string, hour: number, fieldsV1: object): object => ({
  manager,
  operation: "Update",
  apiVersion: "apps/v1",
  time: atHour(hour),
  fieldsType: "FieldsV1",
  fieldsV1,
});

/** Created at hour 1. `kubectl set` owns the image, and last wrote at `writeHour`. */
export function createWorkload(
  kind: string,
  container: object,
  { writeHour = 23, name = "web" }: { readonly writeHour?: number; readonly name?: string } = {},
): { readonly apiVersion: string; readonly kind: string; readonly metadata: object; readonly spec: object } {
  const image = { "f:containers": { 'k:{"name":"app"}': { "f:image": {} } } };
  const managedFields = [toEntry("kubectl-set", writeHour, { "f:spec": { "f:template": { "f:spec": image } } })];
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace: "shop", uid: name, generation: 1, creationTimestamp: atHour(1), managedFields },
    spec: { selector: { matchLabels: labels }, template: toTemplate(container) },
  };
}

const toMetadata = (hour: number, owner: string): object => ({
  creationTimestamp: atHour(hour),
  ownerReferences: [{ uid: owner, controller: true }],
});

/** `numbers` are those that it has had, such as "1,3". */
export function createReplicaSet(numbers: string, hour: number, container: object, owner = "web"): object {
  const history = numbers.split(",");
  const annotations = {
    "deployment.kubernetes.io/revision": history.pop(),
    ...(history.length > 0 && { "deployment.kubernetes.io/revision-history": history.join(",") }),
  };
  return { metadata: { ...toMetadata(hour, owner), annotations }, spec: { template: toTemplate(container) } };
}

export function createControllerRevision(
  revision: number,
  [creationHour, writeHour = creationHour]: readonly [number, number?],
  container: object,
): object {
  const managedFields = [toEntry("kube-controller-manager", writeHour, { "f:revision": {} })];
  return {
    metadata: { ...toMetadata(creationHour, "web"), managedFields },
    revision,
    data: { spec: { template: { $patch: "replace", ...toTemplate(container) } } },
  };
}
