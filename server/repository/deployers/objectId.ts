import { getGroupKind } from "../../../shared/schema/kindNames.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

/** Identifies an object in a cluster, in whichever API version it is written. The brand keeps it apart from the other IDs. */
export type ObjectId = string & { readonly brand: "ObjectId" };

/** A deployer may give these a namespace, which the API server drops. */
const clusterScopedKinds = ["Namespace", "CustomResourceDefinition", "PersistentVolume"];

export function getObjectId(key: ObjectKey): ObjectId {
  return [getGroupKind(key), clusterScopedKinds.includes(key.kind) ? "" : (key.namespace ?? ""), key.name].join("\n") as ObjectId;
}
