/** Helm refuses to add an existing object to a release unless it carries that release's metadata. Counterpart in Go: `checkOwnership`. */
import { stringAt } from "../fieldpath/value.ts";
import { managedByLabel, releaseNameAnnotation, releaseNamespaceAnnotation } from "../manifest/helmMetadata.ts";
import { getUpToDateLiveObject, type Snapshot } from "./snapshot.ts";

export interface HelmReleaseMetadataEntry {
  readonly section: "labels" | "annotations";
  readonly key: string;
  readonly value: string;
}

/** The label and annotations that Helm sets on an existing object of the unit's release. */
export function listHelmReleaseMetadata({ policy, live }: Snapshot): readonly HelmReleaseMetadataEntry[] {
  const [release, object] = [policy?.release, getUpToDateLiveObject(live)];
  if (release === undefined || object === undefined) return [];
  const assumedNamespace =
    stringAt(object, "metadata", "annotations", releaseNamespaceAnnotation) ?? stringAt(object, "metadata", "namespace");
  return [
    { section: "labels", key: managedByLabel, value: "Helm" },
    { section: "annotations", key: releaseNameAnnotation, value: release.name },
    { section: "annotations", key: releaseNamespaceAnnotation, value: release.namespace ?? assumedNamespace ?? "default" },
  ];
}

/**
 * The missing or wrong release labels and annotations for which Helm refuses to adopt the live object. Empty if Helm's ownership check
 * passes or does not run.
 */
export function findHelmOwnershipMismatches(snapshot: Snapshot): readonly HelmReleaseMetadataEntry[] {
  const { applier, policy, live, isInLastRelease } = snapshot;
  if (!applier.decided || policy?.release?.skipsOwnershipCheck !== false || !("live" in live)) return [];
  const { object } = live.live;
  const mismatchedMetadata = listHelmReleaseMetadata(snapshot).filter(
    ({ section, key, value }) => stringAt(object, "metadata", section, key) !== value,
  );
  // Helm checks only objects that are new to the release. If the last release is unknown, the annotations tell: Helm sets them on every
  // object of a release. A `helm` field manager proves nothing, since Helm also writes hooks and `crds/`.
  const isAlreadyInRelease = isInLastRelease ?? mismatchedMetadata.every(({ section }) => section === "labels");
  return isAlreadyInRelease ? [] : mismatchedMetadata;
}
