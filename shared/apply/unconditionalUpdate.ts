/** Which kinds can be updated without a resourceVersion. Counterpart in Go: `AllowUnconditionalUpdate` of each registry strategy. */
import { findBundledKind } from "../schema/bundled.ts";

export function requiresResourceVersion(apiVersion: string, kind: string): boolean {
  const [group = ""] = apiVersion.split("/");
  return findBundledKind(apiVersion, kind) === undefined || groupsRequiringVersion.includes(group) || kindsRequiringVersion.includes(kind);
}

const groupsRequiringVersion = [
  "admissionregistration.k8s.io",
  "apiextensions.k8s.io",
  "apiregistration.k8s.io",
  "coordination.k8s.io",
  "node.k8s.io",
  "policy",
];
const kindsRequiringVersion = ["CSIDriver", "CSINode", "CSIStorageCapacity", "ClusterTrustBundle", "VolumeAttachment"];
