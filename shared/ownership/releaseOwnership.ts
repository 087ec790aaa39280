/** Helm refuses to add an existing object to a release unless it carries that release's metadata. Counterpart in Go: `checkOwnership`. */
import { stringAt } from "../fieldpath/value.ts";
import { isHelmManager, managedByLabel, releaseNameAnnotation, releaseNamespaceAnnotation } from "../manifest/helmMetadata.ts";
import { getCurrentObject, type Snapshot } from "./snapshot.ts";

export interface MetadataEntry {
  readonly map: "labels" | "annotations";
  readonly key: string;
  readonly value: string;
}

/** The label and annotations that Helm sets on an existing object of the unit's release. */
export function listReleaseMetadata({ policy, live }: Snapshot): readonly MetadataEntry[] {
  const [release, object] = [policy?.release, getCurrentObject(live)];
  if (release === undefined || object === undefined) return [];
  const assumed = stringAt(object, "metadata", "annotations", releaseNamespaceAnnotation) ?? stringAt(object, "metadata", "namespace");
  return [
    { map: "labels", key: managedByLabel, value: "Helm" },
    { map: "annotations", key: releaseNameAnnotation, value: release.name },
    { map: "annotations", key: releaseNamespaceAnnotation, value: release.namespace ?? assumed ?? "default" },
  ];
}

/** The entries for which Helm refuses the object; empty where the check passes or does not run. */
export function findOwnershipErrors(snapshot: Snapshot): readonly MetadataEntry[] {
  const { applier, policy, live, isInLastRelease } = snapshot;
  if (!applier.decided || policy?.release?.takesOwnership !== false || !("live" in live)) return [];
  const { object, managedFields } = live.live;
  const wrong = listReleaseMetadata(snapshot).filter(({ map, key, value }) => stringAt(object, "metadata", map, key) !== value);
  const namesOther = wrong.some(({ map, key }) => map === "annotations" && stringAt(object, "metadata", map, key) !== undefined);
  // Only objects that are new to the release are checked. Without the release, an earlier write by Helm shows that this one is not.
  const isMember = isInLastRelease ?? (!namesOther && managedFields.some(({ manager }) => isHelmManager(manager)));
  return isMember ? [] : wrong;
}
