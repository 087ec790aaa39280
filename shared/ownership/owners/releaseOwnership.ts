/**
 * Helm refuses to add an existing object to a release unless it carries that release's metadata. Counterpart in Go:
 * `checkOwnership`.
 */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { stringAt } from "../../fieldpath/value.ts";
import {
  managedByLabel,
  readHookEvents,
  releaseNameAnnotation,
  releaseNamespaceAnnotation,
} from "../../manifest/helmMetadata.ts";
import { getUpToDateLiveObject, type Snapshot } from "../model/snapshot.ts";
import { isHelmManager } from "./managers.ts";
import { getManagerRole } from "./roles.ts";

export interface HelmReleaseMetadataEntry {
  readonly section: "labels" | "annotations";
  readonly key: string;
  readonly value: string;
}

/** The label and annotations that Helm sets on an existing object of the unit's release. */
export function listHelmReleaseMetadata({ policy, live }: Snapshot): readonly HelmReleaseMetadataEntry[] {
  const release = policy?.release;
  const object = getUpToDateLiveObject(live);
  if (release === undefined || object === undefined) return [];
  const assumedNamespace =
    stringAt(object, "metadata", "annotations", releaseNamespaceAnnotation) ??
    stringAt(object, "metadata", "namespace");
  return [
    { section: "labels", key: managedByLabel, value: "Helm" },
    { section: "annotations", key: releaseNameAnnotation, value: release.name },
    {
      section: "annotations",
      key: releaseNamespaceAnnotation,
      value: release.namespace ?? assumedNamespace ?? "default",
    },
  ];
}

/**
 * The missing or wrong release labels and annotations for which Helm refuses to adopt the live object. Empty if Helm's
 * ownership check passes or does not run, and if only the unread last release can tell.
 */
export function findHelmOwnershipMismatches(snapshot: Snapshot): readonly HelmReleaseMetadataEntry[] {
  const mismatches = listMismatchesIfNewToRelease(snapshot);
  return mismatches.length > 0 && mayHaveLostMetadata(snapshot, mismatches) ? [] : mismatches;
}

export const unknownMembershipCaveat =
  "it lacks Helm's annotations, which fails the upgrade unless it is in the last release, which was not read";

/** Whether Helm's ownership check fails unless the object is in the last release, which was not read. */
export function isReleaseMembershipInDoubt(snapshot: Snapshot): boolean {
  const mismatches = listMismatchesIfNewToRelease(snapshot);
  return mismatches.length > 0 && mayHaveLostMetadata(snapshot, mismatches);
}

function listMismatchesIfNewToRelease(snapshot: Snapshot): readonly HelmReleaseMetadataEntry[] {
  const { applier, policy, live, isInLastRelease, released, object } = snapshot;
  if (!applier.decided || policy?.release?.skipsOwnershipCheck !== false || !("live" in live)) return [];
  const mismatches = listHelmReleaseMetadata(snapshot).filter(
    ({ section, key, value }) => stringAt(live.live.object, "metadata", section, key) !== value,
  );
  // Helm checks only objects that are new to the release, which includes those at a new API version.
  if (isInLastRelease !== undefined)
    return isInLastRelease && stringAt(released, "apiVersion") === object.apiVersion ? [] : mismatches;
  // Helm sets the annotations on every object of a release.
  return mismatches.every(({ section }) => section === "labels") ? [] : mismatches;
}

/**
 * Whether the live object looks like a member of the unread last release from which a later write has removed the
 * annotations.
 */
function mayHaveLostMetadata(snapshot: Snapshot, mismatches: readonly HelmReleaseMetadataEntry[]): boolean {
  const { live, object, isInLastRelease, releaseHistory } = snapshot;
  if (isInLastRelease !== undefined || releaseHistory === "none" || !("live" in live)) return false;
  const { object: liveObject, managedFields } = live.live;
  const namesOtherRelease = mismatches.some(
    ({ key }) => stringAt(liveObject, "metadata", "annotations", key) !== undefined,
  );
  // Helm also writes hooks and `crds/`, which never get the annotations.
  if (namesOtherRelease || readHookEvents(liveObject) !== undefined || object.kind === "CustomResourceDefinition")
    return false;
  const entries = managedFields.filter(({ subresource }) => subresource === "");
  if (entries.some(({ manager }) => isHelmManager(manager))) return true;
  // A write that replaces every value also removes the entry of whoever created the object.
  const createdAt = stringAt(liveObject, "metadata", "creationTimestamp") ?? "";
  const isLaterUpdate = (entry: ManagedFieldsEntry): boolean =>
    entry.operation === "Update" && (entry.time ?? "") > createdAt && getManagerRole(snapshot, entry) !== "deployer";
  return releaseHistory !== undefined && entries.length > 0 && entries.every(isLaterUpdate);
}
