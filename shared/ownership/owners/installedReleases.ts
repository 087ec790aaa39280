/** The Helm releases of a cluster, as far as the metadata of their objects shows them. */

import type { Value } from "../../fieldpath/value.ts";
import { type HelmRelease, isKeptByResourcePolicy, readChartLabel } from "../../manifest/helmMetadata.ts";
import type { ObjectKey } from "../../manifest/model.ts";
import { groupBy } from "../../util/collections.ts";
import { findOwningHelmRelease } from "./owningRelease.ts";

export interface ReleaseMember {
  readonly key: ObjectKey;
  readonly release: HelmRelease;
  readonly chartLabel: string | undefined;
  /**
   * Whether the object has `helm.sh/resource-policy: keep`. Such an object outlives an uninstall, so it does not prove
   * that the release still exists.
   */
  readonly isKept: boolean;
}

export interface InstalledRelease extends HelmRelease {
  /** The distinct chart labels of its objects, such as "shop-1.2.0". Each subchart has its own. */
  readonly chartLabels: readonly string[];
  readonly objects: readonly ObjectKey[];
}

/** Undefined if the object belongs to no release. */
export function toReleaseMember(key: ObjectKey, object: Value): ReleaseMember | undefined {
  const release = findOwningHelmRelease(object);
  return release && { key, release, chartLabel: readChartLabel(object), isKept: isKeptByResourcePolicy(object) };
}

/** Groups objects into their releases, sorted by namespace and name. */
export function toInstalledReleases(members: readonly ReleaseMember[]): readonly InstalledRelease[] {
  return [...groupBy(members, ({ release }) => `${release.namespace}/${release.name}`)]
    .filter(([, group]) => group.some(({ isKept }) => !isKept))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, group]) => ({
      ...group[0].release,
      chartLabels: [...new Set(group.flatMap(({ chartLabel }) => chartLabel ?? []))].sort(),
      objects: group.map(({ key }) => key),
    }));
}
