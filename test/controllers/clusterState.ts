/** Reads what the cluster holds, and divides it among the scenarios. */
import { readFileSync } from "node:fs";
import type { ClusterClient } from "../cluster/connect.ts";
import { getAt, isJson, type Json, listAt, type Manifest, parseManifests } from "./manifest.ts";
import type { ClusterState } from "./model.ts";
import { mapConcurrently, pollWhilePending, waitForAll } from "./processes.ts";

/** The built-in resources that scenarios use, by API version. All custom resources are read too. */
const builtInResources: Readonly<Record<string, readonly string[]>> = {
  v1: ["namespaces", "configmaps", "secrets", "services", "serviceaccounts", "persistentvolumeclaims"],
  "apps/v1": ["deployments", "statefulsets"],
  "autoscaling/v2": ["horizontalpodautoscalers"],
  "batch/v1": ["jobs"],
  "networking.k8s.io/v1": ["ingresses"],
  "policy/v1": ["poddisruptionbudgets"],
  "rbac.authorization.k8s.io/v1": ["clusterroles", "rolebindings"],
  "storage.k8s.io/v1": ["storageclasses"],
  "apiextensions.k8s.io/v1": ["customresourcedefinitions"],
};

const findIdIn = (text: string): string | undefined => /\bs\d+(?:x\d+)?\b/.exec(text)?.[0];

export function findScenarioId({ metadata }: Manifest): string | undefined {
  return findIdIn(metadata.namespace ?? "") ?? findIdIn(metadata.name);
}

/** Whether all scenarios see the object: a StorageClass, or a part of Argo CD's installation. */
function isShared(object: Manifest): boolean {
  const { kind, metadata } = object;
  const isOfArgo =
    (metadata.namespace ?? metadata.name) === "argocd" && kind !== "Secret" && findScenarioId(object) === undefined;
  return kind === "StorageClass" || isOfArgo;
}

/**
 * Creates the CRDs that lie beside these programs and any others, and waits until a client can find their kinds and
 * schemas.
 */
export async function installDefinitions(
  cluster: ClusterClient,
  programs: readonly string[],
  others: readonly Manifest[] = [],
): Promise<void> {
  const manifests = [
    ...others,
    ...programs.flatMap((program) => parseManifests(readFileSync(`${program}.crds.yaml`, "utf8"))),
  ];
  const definitions = manifests.filter(({ kind }) => kind === "CustomResourceDefinition");
  for (const definition of definitions) await cluster.create(definition);
  await waitForAll(() => listUnpublished(cluster, definitions));
}

const discoveryType = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/** Discovery and the OpenAPI index are each updated in the background, some time after a CRD is Established. */
async function listUnpublished(cluster: ClusterClient, definitions: readonly Manifest[]): Promise<readonly string[]> {
  const groups = listAt(await cluster.must({ path: "/apis", accept: discoveryType }), "items");
  const { paths } = (await cluster.must({ path: "/openapi/v3" })) as { paths: Json };
  const unpublished = await mapConcurrently(definitions, async ({ metadata, spec }) => {
    const group = getAt(spec, "group");
    const kind = getAt(spec, "names.kind");
    const path = `apis/${group}/${listAt(spec, "versions").find(({ storage }) => storage)?.name}`;
    const isDiscovered = listAt(
      groups.find((item) => getAt(item, "metadata.name") === group),
      "versions",
    ).some((version) => listAt(version, "resources").some((resource) => getAt(resource, "responseKind.kind") === kind));
    const hasSchema =
      path in paths && (await cluster.request({ path: `/openapi/v3/${path}` })).text.includes(`"kind":"${kind}"`);
    return isDiscovered && hasSchema ? [] : metadata.name;
  });
  return unpublished.flat();
}

export function toApiPath(apiVersion: string): string {
  return apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
}

export async function listObjects(cluster: ClusterClient, path: string): Promise<readonly Manifest[]> {
  const { status, text } = await cluster.request({ path });
  // The CRD of a listed resource may have been deleted since.
  if (status === 404) return [];
  if (status !== 200) throw new Error(`GET ${path}: ${status} ${text}`);
  const {
    apiVersion,
    kind,
    items,
  }: { apiVersion: string; kind: string; items: readonly Pick<Manifest, "metadata">[] } = JSON.parse(text);
  return items.map((item) => ({ apiVersion, kind: kind.replace(/List$/, ""), ...item }));
}

async function listAllObjects(cluster: ClusterClient): Promise<readonly Manifest[]> {
  const listAll = async (paths: readonly string[]): Promise<Manifest[]> =>
    (await Promise.all(paths.map((path) => listObjects(cluster, path)))).flat();
  const builtIn = await listAll(
    Object.entries(builtInResources).flatMap(([apiVersion, resources]) =>
      resources.map((name) => `${toApiPath(apiVersion)}/${name}`),
    ),
  );
  const customPaths = builtIn
    .filter(({ kind }) => kind === "CustomResourceDefinition")
    .map(
      ({ spec }) => `/apis/${getAt(spec, "group")}/${getAt(spec, "versions.0.name")}/${getAt(spec, "names.plural")}`,
    );
  return [...builtIn, ...(await listAll(customPaths))];
}

/** Waits until no deletion is under way, and returns a function that selects the objects of one scenario. */
export async function readObjects(cluster: ClusterClient): Promise<(id: string) => readonly Manifest[]> {
  let objects: readonly Manifest[] = [];
  await pollWhilePending(async () => {
    objects = await listAllObjects(cluster);
    return objects
      .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
      .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  });
  // One that a finalizer holds for ever counts as deleted.
  const remaining = objects.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return (id) => remaining.filter((object) => isShared(object) || findScenarioId(object) === id);
}

/**
 * Reads the version, discovery and custom schemas, and returns a function that selects what one scenario needs of them.
 */
export async function readDocuments(cluster: ClusterClient): Promise<(id: string) => ClusterState["documents"]> {
  const documents = new Map<string, Json>([["/version", (await cluster.must({ path: "/version" })) as Json]]);
  const discovery = await Promise.all(
    ["/api", "/apis"].map(
      async (path) => [path, (await cluster.must({ path, accept: discoveryType })) as Json] as const,
    ),
  );
  for (const group of discovery.flatMap(([, list]) => listAt(list, "items")).filter(isCustomGroup)) {
    const path = `/openapi/v3/apis/${getAt(group, "metadata.name")}/${getAt(group, "versions.0.version")}`;
    await waitForAll(async () => {
      const { status, text } = await cluster.request({ path });
      if (status === 200) documents.set(path, trimSchemas(text, findIdIn(path) === undefined));
      return status === 200 ? [] : [path];
    });
  }
  return (id) => {
    const isShown = (name: string): boolean => (findIdIn(name) ?? id) === id;
    const trimList = (list: Json): Json => ({
      ...list,
      items: listAt(list, "items").flatMap((group) =>
        isShown(String(getAt(group, "metadata.name"))) ? trimGroup(group) : [],
      ),
    });
    return Object.fromEntries([
      ...[...documents].filter(([path]) => isShown(path)),
      ...discovery.map(([path, list]) => [path, trimList(list)]),
    ]);
  };
}

function isCustomGroup(group: Json): boolean {
  return /(?:^|\.)(?!k8s\.io$)[^.]+\.[^.]+$/.test(String(getAt(group, "metadata.name")));
}

/** Keeps only the resources that are read, so that a recording is small and its replay lists few kinds. */
function trimGroup(group: Json): Json[] {
  if (isCustomGroup(group)) return [group];
  const versions = listAt(group, "versions").flatMap((version) => {
    const names = builtInResources[[getAt(group, "metadata.name"), version.version].filter(Boolean).join("/")];
    return names
      ? {
          ...version,
          resources: listAt(version, "resources").filter(({ resource }) => names.includes(String(resource))),
        }
      : [];
  });
  return versions.length > 0 ? [{ ...group, versions }] : [];
}

/**
 * Keeps the schemas without their descriptions. Those of a tool's own kinds are not ours to copy, so they are left
 * open.
 */
function trimSchemas(text: string, isOfTool: boolean): Json {
  const document = JSON.parse(text, (key, value) =>
    key === "description" && typeof value === "string" ? undefined : value,
  );
  const schemas: Record<string, Json> = document.components.schemas;
  for (const [name, { properties }] of Object.entries(schemas)) {
    if (!isOfTool || name.startsWith("io.k8s.") || !isJson(properties)) continue;
    for (const key of ["spec", "status"])
      if (key in properties) properties[key] = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  }
  return { components: { schemas } };
}
