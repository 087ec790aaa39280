/**
 * The IDs of an object. Each is a branded string with one constructor, so that no map is searched with the wrong kind
 * of ID. Higher layers define two more: `ClusterObjectId` adds the cluster, and `ViewObjectId` is the form that the
 * editor's views exchange.
 */

import { getGroupKind } from "../../../shared/schema/kindNames.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

/** Identifies an object in a cluster, in whichever API version it is written. */
export type ObjectId = string & { readonly brand: "ObjectId" };

/**
 * Identifies an object in one API version. An object's fields differ between API versions, so reads and caches use this
 * ID.
 */
export type VersionedId = string & { readonly brand: "VersionedId" };

/**
 * The kinds whose namespace is left out of the ID. A deployer may set a namespace on such an object, but the API server
 * drops it.
 */
const clusterScopedKinds = ["Namespace", "CustomResourceDefinition", "PersistentVolume"];

export function getObjectId(key: ObjectKey): ObjectId {
  return [getGroupKind(key), clusterScopedKinds.includes(key.kind) ? "" : (key.namespace ?? ""), key.name].join(
    "\n",
  ) as ObjectId;
}

export function getVersionedId({ apiVersion, kind, namespace, name }: ObjectKey): VersionedId {
  return [apiVersion, kind, namespace ?? "", name].join("\n") as VersionedId;
}
