/** Finds another unit that applies the same object, by the tracking labels and annotations of all deployers. */
import { getEntryTime } from "../../shared/ownership/applierEvidence.ts";
import type { LiveObject } from "../../shared/ownership/snapshot.ts";
import { type Deployer, type DeployerConfig, isSameTracker } from "./deployer.ts";
import { helmCommand } from "./helm/command.ts";
import { deployers, findDeployer } from "./registry.ts";

/** Names the other unit, such as "Application shop"; undefined if no other unit tracks the object. */
export function findOtherUnit(config: DeployerConfig, live: LiveObject): string | undefined {
  const [ownDeployer, identity] = [findDeployer(config), config.controller ?? config.release];
  if (ownDeployer === undefined || identity === undefined) return undefined;
  // Flux's helm-controller and the helm command may act on one and the same release.
  const release = helmCommand.findTracker(live.object, {});
  const isOwnRelease = release !== undefined && config.release !== undefined && isSameTracker(release, config.release);

  for (const deployer of deployers) {
    const tracker = deployer.findTracker(live.object, deployer === ownDeployer ? config : {});
    if (tracker === undefined) continue;
    const isHelm = helmCommand.isApplier({ manager: deployer.manager, with: "server-side" });
    // The labels of a tool stay on the object after a move to another tool, so they count only if it wrote last.
    const isOther =
      deployer === ownDeployer
        ? !isSameTracker(tracker, identity)
        : !(isHelm && isOwnRelease) && findLastWrite(deployer, live) > findLastWrite(ownDeployer, live);
    const prefix = tracker.name === identity.name && tracker.namespace !== undefined ? `${tracker.namespace}/` : "";
    if (isOther) return `${deployer.kind ?? "release"} ${prefix}${tracker.name}`;
  }
  return undefined;
}

function findLastWrite(deployer: Deployer, { managedFields }: LiveObject): number {
  return managedFields
    .filter(({ manager, subresource }) => subresource === "" && deployer.isApplier({ manager, with: "server-side" }))
    .reduce((newest, entry) => Math.max(newest, getEntryTime(entry)), 0);
}
