/** Reads and writes a history's live objects over HTTP. */
import { isDeepStrictEqual } from "node:util";
import type { ClusterClient } from "../../cluster/connect.ts";
import { type Json, listAt, type Manifest } from "../../controllers/manifest.ts";
import { createManifests } from "../generate/manifests.ts";
import type { Site } from "./site.ts";

export async function readObject(cluster: ClusterClient, name: Manifest): Promise<Manifest | undefined> {
  const { status, text } = await cluster.request({ path: await cluster.pathOf(name) });
  if (status !== 200 && status !== 404) throw new Error(text);
  return status === 200 ? JSON.parse(text) : undefined;
}

export async function readObjects(cluster: ClusterClient, names: readonly Manifest[]): Promise<readonly Manifest[]> {
  return (await Promise.all(names.map((name) => readObject(cluster, name)))).flatMap((object) => object ?? []);
}

/** Reads the deployed objects, and those that declare them. */
export function readLiveObjects(site: Site): Promise<readonly Manifest[]> {
  const { stage, history, id, deployer } = site;
  return readObjects(stage.cluster, [...createManifests(history, id, "deployed"), ...(deployer.declare?.(site) ?? [])]);
}

export async function applyObject(cluster: ClusterClient, manager: string, body: Manifest): Promise<Manifest> {
  const request = { path: await cluster.pathOf(body), body, manager, query: { force: "true" } };
  return (await cluster.must({ method: "PATCH", contentType: "application/apply-patch+yaml", ...request })) as Manifest;
}

/** Reads, changes and writes an object, and tries again if the server has written its status meanwhile. */
export async function updateObject(
  cluster: ClusterClient,
  manager: string,
  name: Manifest,
  change: (live: Manifest) => Manifest,
): Promise<Manifest> {
  const path = await cluster.pathOf(name);
  for (let attempt = 1; ; attempt++) {
    const body = change((await cluster.must({ path })) as Manifest);
    const { status, text } = await cluster.request({ method: "PUT", path, body, manager });
    if (status === 200) return JSON.parse(text);
    if (status !== 409 || attempt === 5) throw new Error(`PUT ${path}: ${status} ${text}`);
  }
}

/**
 * Makes the live object equal to this one, with its managedFields and their times. Returns false if the server keeps a
 * difference.
 */
export async function overwriteObject(cluster: ClusterClient, object: Manifest): Promise<boolean> {
  const write = (managedFields: unknown): Promise<Manifest> =>
    updateObject(cluster, "setup", object, ({ metadata: { resourceVersion } }) => ({
      ...object,
      metadata: { ...object.metadata, resourceVersion, managedFields },
    }));
  // The server records who changes a value, and ignores a write that changes only times. So the entries are cleared
  // with the first write.
  await write([{}]);
  const written = await write(object.metadata.managedFields);
  const entries = listAt(written, "metadata.managedFields");
  const hasEntry = (entry: Json): boolean => entries.some((other) => isDeepStrictEqual(other, entry));
  return (
    isDeepStrictEqual(toContent(written), toContent(object)) && listAt(object, "metadata.managedFields").every(hasEntry)
  );
}

/** An object without what the server changes at each write. */
export function toContent({ status: _status, metadata, ...content }: Manifest): Json {
  const {
    managedFields: _managedFields,
    resourceVersion: _resourceVersion,
    generation: _generation,
    ...lasting
  } = metadata;
  return { ...content, metadata: lasting };
}
