/** Finds another unit that applies the same object, by the tracking labels and annotations of all deployers. */
import { getEntryTime } from "../../shared/ownership/appliers/applierEvidence.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import { type Deployer, type DeployerConfig, isSameTrackingOwner } from "./deployer.ts";
import { helmCliDeployer } from "./helm/command.ts";
import { deployers, findDeployer } from "./registry.ts";

/** Names the other unit, such as "Application shop"; undefined if no other unit tracks the object. */
export function findOtherTrackingUnit(config: DeployerConfig, live: LiveObject): Snapshot["sharedWith"] {
  const [unitDeployer, unitIdentity] = [findDeployer(config), config.controller ?? config.release];
  if (unitDeployer === undefined || unitIdentity === undefined) return undefined;
  // Flux's helm-controller and the helm command may act on one and the same release.
  const trackingRelease = helmCliDeployer.findTrackingOwner(live.object, {});
  const isOwnRelease =
    trackingRelease !== undefined && config.release !== undefined && isSameTrackingOwner(trackingRelease, config.release);

  for (const deployer of deployers) {
    const tracker = deployer.findTrackingOwner(live.object, deployer === unitDeployer ? config : {});
    if (tracker === undefined) continue;
    const isHelm = helmCliDeployer.matchesApplier({ manager: deployer.manager, with: "server-side" });
    // A tool's labels stay on an object after it moves to another tool, so they count only if that tool wrote more recently than this
    // unit's deployer.
    const isOtherUnit =
      deployer === unitDeployer
        ? !isSameTrackingOwner(tracker, unitIdentity)
        : !(isHelm && isOwnRelease) && findLastWriteTime(deployer, live) > findLastWriteTime(unitDeployer, live);
    const namespacePrefix = tracker.name === unitIdentity.name && tracker.namespace !== undefined ? `${tracker.namespace}/` : "";
    if (!isOtherUnit) continue;
    const { keepAnnotation } = deployer.getPrunePolicy({}, null);
    return { name: `${deployer.kind ?? "release"} ${namespacePrefix}${tracker.name}`, keepAnnotation };
  }
  return undefined;
}

function findLastWriteTime(deployer: Deployer, { managedFields }: LiveObject): number {
  return managedFields
    .filter(({ manager, subresource }) => subresource === "" && deployer.matchesApplier({ manager, with: "server-side" }))
    .reduce((newestTime, entry) => Math.max(newestTime, getEntryTime(entry)), 0);
}
