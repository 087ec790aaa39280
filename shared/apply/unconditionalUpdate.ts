/**
 * Which kinds can be updated without a resourceVersion. Counterpart in Go: `AllowUnconditionalUpdate` of each registry
 * strategy.
 */
import { findBundledKind } from "../schema/bundled.ts";

/** The server parses a resourceVersion as a number, and takes zero for none. */
export function isZeroResourceVersion(resourceVersion: string): boolean {
  return /^0+$/.test(resourceVersion);
}

export function requiresResourceVersion(apiVersion: string, kind: string): boolean {
  const [group = ""] = apiVersion.split("/");
  return (
    findBundledKind(apiVersion, kind) === undefined ||
    groupsRequiringResourceVersion.includes(group) ||
    kindsRequiringResourceVersion.includes(kind)
  );
}

const groupsRequiringResourceVersion = [
  "admissionregistration.k8s.io",
  "apiextensions.k8s.io",
  "apiregistration.k8s.io",
  "coordination.k8s.io",
  "internal.apiserver.k8s.io",
  "node.k8s.io",
  "policy",
  "storagemigration.k8s.io",
];
const kindsRequiringResourceVersion = [
  "CSIDriver",
  "CSINode",
  "CSIStorageCapacity",
  "ClusterTrustBundle",
  "PodCertificateRequest",
  "VolumeAttachment",
];
