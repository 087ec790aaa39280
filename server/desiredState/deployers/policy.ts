/**
 * Resolves who applies an object and by which policy. Precedence: the user's configuration, the unit's deployer, then
 * managedFields.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import { withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import type { ApplyPolicy, PrunedObject, PrunePolicy } from "../../../shared/ownership/model/applyPolicy.ts";
import { isDeployerDeclared, knownFromEvidence } from "../../../shared/ownership/model/confidence.ts";
import type { Applier, DecidedApplier } from "../../../shared/ownership/model/snapshot.ts";
import { isAdoptedByHand, type MajorityApplier } from "../../../shared/ownership/owners/appliers/folderVotes.ts";
import { forcesConflicts } from "../../../shared/ownership/owners/managers.ts";
import { type ApplyRequest, type Deployer, type DeployerConfig, describeController } from "./deployer.ts";
import { helmCliDeployer } from "./helm/command.ts";
import { isServerSideRequested } from "./helm/commandOptions.ts";
import { predictRemovalOfHook, type RunningHook } from "./helm/hooks.ts";
import { predictMoveOfRelease } from "./helm/uninstall.ts";
import { findDeployer, findDeployerOfApplier, hasCascadingDeletion } from "./registry.ts";

/**
 * Returns the unit's deployer as the applier; undefined if the unit has no deployer. The deployer takes precedence over
 * `recordedApplier`, which was inferred from managedFields and may be another tool. `getMajorityApplier` is called only
 * for an object that the deployer has not applied yet.
 */
export function findUnitApplier(
  request: ApplyRequest,
  recordedApplier: Applier,
  getMajorityApplier: () => MajorityApplier | undefined,
): Applier | undefined {
  const { controller, release, lastRelease } = request;
  const deployer = findDeployer(request) ?? (lastRelease && helmCliDeployer);
  if (deployer === undefined) return undefined;
  // One program applies all objects of a release, whatever a single object's managedFields suggest.
  const releaseManager =
    deployer === helmCliDeployer && release !== undefined ? (request.releaseManager ?? deployer.manager) : undefined;
  const matchesDeployer = (applier: MajorityApplier | DecidedApplier): boolean =>
    deployer.matchesApplier(applier) && applier.manager === (releaseManager ?? applier.manager);
  if (recordedApplier.decided && matchesDeployer(recordedApplier) && !isAdoptedByHand(recordedApplier))
    return recordedApplier;
  const vote = getMajorityApplier();
  const neighbourApplier = vote !== undefined && matchesDeployer(vote) ? vote : undefined;
  const { method } = deployer.chooseApply(request, neighbourApplier?.with);
  const manager =
    neighbourApplier?.manager ?? (method === "server-side" ? undefined : releaseManager) ?? deployer.manager;
  const evidence =
    controller === undefined
      ? `because it is rendered for the release ${release?.name ?? "that was given"}`
      : `because ${describeController(controller)} applies its ${release === undefined ? "folder" : "chart"}`;
  return {
    decided: true,
    manager,
    with: method,
    force: forcesConflicts(manager, method),
    confidence: knownFromEvidence,
    evidence,
  };
}

/**
 * Adjusts an applier for the deployer's options and the object's annotations. An apply method that the user configured
 * is kept.
 */
export function adjustApplierForDeployer(
  applier: Applier,
  request: ApplyRequest,
  isMethodConfigured: boolean,
): Applier {
  const deployer = findDeployerOfApplier(applier);
  if (deployer === undefined || !applier.decided) return applier;
  const deployerRequest = restrictRequestToDeployer(deployer, request);
  const choice = deployer.chooseApply(deployerRequest, applier.with);
  if (choice.skipReason !== undefined)
    return { decided: false, ask: false, candidates: [], isExempt: true, evidence: choice.skipReason };
  // Helm replaces in place of a patch, so naming its client-side method does not rule that out.
  const isReplacedPatch = applier.with === "helm3" && choice.method === "replace";
  const method = isMethodConfigured && !isReplacedPatch ? applier.with : choice.method;
  const isForced = method === "server-side" && choice.isForced === true;
  const isClientSideRequested =
    (method === "helm3" || method === "replace") && (isMethodConfigured || isServerSideRequested(request) === false);
  const isMethodInDoubt =
    deployer === helmCliDeployer && request.releaseMethod === "unknown" && !isClientSideRequested && !choice.isForced;
  const judgedApplier: DecidedApplier = isMethodInDoubt
    ? { ...applier, confidence: { ...applier.confidence, method: { guess: "mixed-writes" } } }
    : applier;
  if (method === applier.with) return isForced ? { ...applier, force: true } : judgedApplier;
  // A server-side apply uses the deployer's fixed field manager name. An inferred name may differ from it, since the
  // deployer's other writes are named after its user agent.
  const manager = method === "server-side" && !isDeployerDeclared(applier) ? deployer.manager : applier.manager;
  return { ...judgedApplier, manager, with: method, force: isForced || forcesConflicts(manager, method) };
}

/** Returns the apply policy of the deployer that applies the object; undefined if no known deployer does. */
export function resolveApplyPolicy(applier: Applier, request: ApplyRequest): ApplyPolicy | undefined {
  const deployer = findDeployerOfApplier(applier);
  if (deployer === undefined || !applier.decided) return undefined;
  return deployer.policy(restrictRequestToDeployer(deployer, request), applier.with);
}

/**
 * What the unit renders in place of a removed object: another object (`successor`), or a Helm hook of the same name
 * (`hook`). `hook.running` is undefined if the hook does not run.
 */
interface Replacement {
  readonly successor?: { readonly namespace: string | undefined } | undefined;
  readonly hook?: { readonly running: RunningHook | undefined } | undefined;
  readonly dataKinds?: DataKindSettings | undefined;
}

/** Determines whether the deployer prunes or keeps each live object that was removed from its unit. */
export function resolvePrunedObjects(
  config: DeployerConfig,
  objects: readonly Value[],
  { successor, hook, dataKinds }: Replacement = {},
): readonly PrunedObject[] {
  const deployer = findDeployer(config);
  const uninstall = config.decision?.uninstall;
  if (deployer === undefined) return [];
  const predictPruning = (liveObject: Value): PrunePolicy => {
    const policy = deployer.getPrunePolicy(config, liveObject);
    if (uninstall !== undefined) return { ...policy, ...predictMoveOfRelease(uninstall, liveObject, successor) };
    return { ...policy, ...(hook && predictRemovalOfHook(policy, liveObject, hook.running, dataKinds)) };
  };
  return objects.map((liveObject) => {
    const policy = predictPruning(liveObject);
    const [key = "", value = ""] = policy.keepAnnotation.split(": ");
    const annotatedObject =
      policy.keepsManualAnnotation && withValueAtKeyPath(liveObject, ["metadata", "annotations", key], value);
    return {
      ...policy,
      ...(annotatedObject && { isKeptIfAnnotated: predictPruning(annotatedObject).notPrunedReason !== undefined }),
      live: liveObject,
      cascades: hasCascadingDeletion(liveObject),
    };
  });
}

/** Removes the unit's deployer configuration from the request if the user named a different tool as the applier. */
function restrictRequestToDeployer(deployer: Deployer, request: ApplyRequest): ApplyRequest {
  const { manifest, live, release, lastRelease, releaseMethod } = request;
  return findDeployer(request) === deployer ? request : { manifest, live, release, lastRelease, releaseMethod };
}
