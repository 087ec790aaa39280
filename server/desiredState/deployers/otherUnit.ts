/** Finds the other units that have applied an object, by the tracking labels and annotations of all deployers. */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { CompetingUnit, LiveLookupResult, LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { getEntryTime } from "../../../shared/ownership/owners/appliers/applierEvidence.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { type Deployer, type DeployerConfig, isSameTrackingOwner, type TrackingOwner } from "./deployer.ts";
import { fluxHelmRelease } from "./flux/helmRelease.ts";
import { composeReleaseName } from "./flux/releaseName.ts";
import { helmCliDeployer } from "./helm/command.ts";
import { deployers, findDeployer } from "./registry.ts";

export interface TrackingUnit {
  readonly deployer: Deployer;
  readonly owner: TrackingOwner;
  readonly managers: readonly string[];
}

/**
 * Lists the units that the object's tracking metadata names, for each tool other than `ownTool` that has a
 * managedFields entry.
 */
export function listTrackingUnits(live: LiveObject, ownTool: Deployer | undefined): readonly TrackingUnit[] {
  const managers = new Set(
    live.managedFields.filter(({ subresource }) => subresource === "").map(({ manager }) => manager),
  );
  return [...groupBy(managers, findTool)].flatMap(([deployer, toolManagers]) => {
    // Every tool that embeds Helm writes Helm's release annotations. If the applier is such a tool, they name its own
    // release, not another unit.
    const isOwnRelease = deployer === helmCliDeployer && isHelmManager(ownTool?.manager ?? "");
    if (deployer === undefined || deployer === ownTool || isOwnRelease) return [];
    const owner = deployer.findTrackingOwner(live.object, {});
    return owner === undefined ? [] : { deployer, owner, managers: toolManagers };
  });
}

function findTool(manager: string): Deployer | undefined {
  return deployers.find((deployer) => deployer.matchesApplier({ manager, with: "server-side" }));
}

/** Names a unit as users know it, such as "Application shop" or "release shop". */
export function nameUnit({ kind = "release" }: Deployer, name: string): string {
  return `${kind} ${name}`;
}

/** Names the other unit, such as "Application shop"; undefined if no other unit tracks the object. */
export function findOtherTrackingUnit(config: DeployerConfig, live: LiveObject): CompetingUnit | undefined {
  const unitDeployer = findDeployer(config);
  const unitIdentity = config.controller ?? config.release;
  if (unitDeployer === undefined || unitIdentity === undefined) return undefined;
  // Flux's helm-controller and the helm command may act on one and the same release.
  const trackingRelease = helmCliDeployer.findTrackingOwner(live.object, {});
  const isOwnRelease =
    trackingRelease !== undefined &&
    config.release !== undefined &&
    isSameTrackingOwner(trackingRelease, config.release);

  for (const deployer of deployers) {
    const tracker = deployer.findTrackingOwner(live.object, deployer === unitDeployer ? config : {});
    if (tracker === undefined) continue;
    const isHelm = isReleaseDeployer(deployer);
    // A tool's labels stay on an object after it moves to another tool, so they count only if that tool wrote more
    // recently than this unit's deployer.
    const isOtherUnit =
      deployer === unitDeployer
        ? !isSameTrackingOwner(tracker, unitIdentity)
        : !(isHelm && isOwnRelease) && findLastWriteTime(deployer, live) > findLastWriteTime(unitDeployer, live);
    const namespacePrefix =
      tracker.name === unitIdentity.name && tracker.namespace !== undefined ? `${tracker.namespace}/` : "";
    if (!isOtherUnit) continue;
    const { keepAnnotation } = deployer.getPrunePolicy({}, null);
    const areTwoReleases = isHelm && !isOwnRelease && isReleaseDeployer(unitDeployer);
    const name = nameUnit(deployer, `${namespacePrefix}${tracker.name}`);
    if (unitDeployer === helmCliDeployer && isOwnRelease && !isHelm)
      return { name, keepAnnotation, adoption: tracker.name === unitIdentity.name ? "likely" : "possible" };
    return { name, keepAnnotation, ...(areTwoReleases && { release: "other" }) };
  }
  return isOwnRelease && unitDeployer === fluxHelmRelease ? findManualUpgrade(live) : undefined;
}

function isReleaseDeployer({ manager }: Deployer): boolean {
  return helmCliDeployer.matchesApplier({ manager, with: "server-side" });
}

/**
 * Detects an upgrade with the helm command after Flux's last write. If Flux has never written, the helm command is only
 * a former deployer, whose release Flux is about to take over.
 */
function findManualUpgrade(live: LiveObject): CompetingUnit | undefined {
  const fluxTime = findLastWriteTime(fluxHelmRelease, live);
  if (fluxTime === 0 || findLastWriteTime(helmCliDeployer, live) <= fluxTime) return undefined;
  return {
    name: "the helm command",
    keepAnnotation: helmCliDeployer.getPrunePolicy({}, null).keepAnnotation,
    release: "same",
  };
}

/** The HelmRelease that a live object's labels name. */
export function findLabelledHelmRelease(liveObject: Value): ObjectKey | undefined {
  const { name, namespace } = fluxHelmRelease.findTrackingOwner(liveObject, {}) ?? {};
  return name && namespace ? fluxHelmRelease.getControllerKey?.({ name, namespace }) : undefined;
}

/**
 * Whether a HelmRelease still upgrades this release. Flux's labels stay on the release's objects after the HelmRelease
 * is deleted, so they prove nothing. If the HelmRelease cannot be read, it counts as active only if Flux's last write
 * to `member`, an object of the release, is no older than the helm CLI's.
 */
export function isStillUpgrading(answer: LiveLookupResult, release: TrackingOwner, member: LiveObject): boolean {
  if (
    answer.state === "pending" ||
    (["absent", "noSuchKind"].includes(answer.state) && "source" in answer && answer.source.from === "cluster")
  )
    return false;
  if (!("live" in answer)) {
    const hasFluxEntry = member.managedFields.some(({ manager }) => manager === fluxHelmRelease.manager);
    return hasFluxEntry && findLastWriteTime(fluxHelmRelease, member) >= findLastWriteTime(helmCliDeployer, member);
  }
  const helmRelease = answer.live.object;
  const releaseName = stringAt(helmRelease, "spec", "releaseName");
  const targetNamespace = stringAt(helmRelease, "spec", "targetNamespace");
  const name = composeReleaseName(stringAt(helmRelease, "metadata", "name") ?? "", releaseName, targetNamespace);
  return name === release.name && valueAt(helmRelease, "spec", "suspend") !== true;
}

function findLastWriteTime(deployer: Deployer, { managedFields }: LiveObject): number {
  return managedFields
    .filter(
      ({ manager, subresource }) => subresource === "" && deployer.matchesApplier({ manager, with: "server-side" }),
    )
    .reduce((newestTime, entry) => Math.max(newestTime, getEntryTime(entry)), 0);
}
