/** Resolves who applies an object and by which policy. Precedence: the user's configuration, the unit's deployer, then managedFields. */

import type { Value } from "../../shared/fieldpath/value.ts";
import type { ApplyPolicy, RemovedObject } from "../../shared/ownership/applyPolicy.ts";
import type { Vote } from "../../shared/ownership/folderVotes.ts";
import { forcesConflicts } from "../../shared/ownership/managers.ts";
import type { Applier } from "../../shared/ownership/snapshot.ts";
import { type ApplyRequest, type Deployer, type DeployerConfig, describeController, isSameTracker } from "./deployer.ts";
import { helmCommand } from "./helm/command.ts";
import { findDeployer, findDeployerOfApplier, hasCascade } from "./registry.ts";

/**
 * The unit's deployer as the applier; undefined where the unit has none. It wins over another tool that managedFields name (`recorded`).
 * `readVote` is called only for an object that the deployer has not applied yet.
 */
export function findUnitApplier(request: ApplyRequest, recorded: Applier, readVote: () => Vote | undefined): Applier | undefined {
  const { controller, release, lastRelease, live } = request;
  const deployer = findDeployer(request) ?? (lastRelease && helmCommand);
  if (deployer === undefined) return undefined;
  // The writes of another release say nothing about the method of this one.
  const owner = deployer === helmCommand && live !== undefined ? deployer.findTracker(live.object, request) : undefined;
  const isForeign = owner !== undefined && !isSameTracker(owner, release ?? owner);
  if (recorded.decided && deployer.isApplier(recorded) && !recorded.isMethodAssumed && !isForeign) return recorded;
  const vote = readVote();
  const neighbours = vote !== undefined && deployer.isApplier(vote) ? vote : undefined;
  const manager = neighbours?.manager ?? deployer.manager;
  const method = deployer.chooseMethod(request, neighbours?.with);
  const evidence =
    controller === undefined
      ? `because it is part of the release ${release?.name ?? "that was given"}`
      : `because ${describeController(controller)} applies its ${release === undefined ? "folder" : "chart"}`;
  return { decided: true, manager, with: method, force: forcesConflicts(manager, method), inferred: true, evidence };
}

/** The applier after the deployer's options and the object's annotations. A method that the user configured is kept. */
export function resolveApplier(applier: Applier, request: ApplyRequest, isMethodConfigured: boolean): Applier {
  const deployer = findDeployerOfApplier(applier);
  if (deployer === undefined || !applier.decided) return applier;
  const own = restrictTo(deployer, request);
  const exemption = deployer.findExemption?.(own);
  if (exemption !== undefined) return { decided: false, ask: false, candidates: [], isExempt: true, evidence: exemption };
  const method = isMethodConfigured ? applier.with : deployer.chooseMethod(own, applier.with);
  const isForced = method === "server-side" && deployer.isForced?.(own) === true;
  if (method === applier.with) return isForced ? { ...applier, force: true } : applier;
  // A tool's other names come from its user agent, which a server-side apply does not use.
  const manager = method === "server-side" && applier.inferred ? deployer.manager : applier.manager;
  return { ...applier, manager, with: method, force: isForced || forcesConflicts(manager, method) };
}

/** Undefined where no known deployer applies the object. */
export function resolvePolicy(applier: Applier, request: ApplyRequest): ApplyPolicy | undefined {
  const deployer = findDeployerOfApplier(applier);
  return deployer !== undefined && applier.decided ? deployer.policy(restrictTo(deployer, request), applier.with) : undefined;
}

/** What becomes of live objects that a unit no longer has. */
export function resolveRemovals(config: DeployerConfig, objects: readonly Value[]): readonly RemovedObject[] {
  const deployer = findDeployer(config);
  return deployer === undefined ? [] : objects.map((live) => ({ ...deployer.prunePolicy(config, live), live, cascades: hasCascade(live) }));
}

/** Hides the unit's configuration from another tool that the user named as the applier. */
function restrictTo(deployer: Deployer, request: ApplyRequest): ApplyRequest {
  const { manifest, live, release, lastRelease } = request;
  return findDeployer(request) === deployer ? request : { manifest, live, release, lastRelease };
}
