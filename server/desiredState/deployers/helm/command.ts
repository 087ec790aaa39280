/** Models how `helm upgrade --install`, and programs that embed Helm, apply a release. */

import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { isKeptByResourcePolicy, readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import type {
  ApplyPolicy,
  DeployerAdviceTexts,
  ManagerAdoptionPolicy,
  PrunePolicy,
} from "../../../../shared/ownership/model/applyPolicy.ts";
import type { ApplyMethod } from "../../../../shared/ownership/model/snapshot.ts";
import { listHelmWrites } from "../../../../shared/ownership/owners/appliers/releaseMethod.ts";
import { isHelmManager } from "../../../../shared/ownership/owners/managers.ts";
import { helmForceFlags } from "../../../../shared/ownership/owners/managerTable.ts";
import { type ApplyRequest, type Deployer, isSameTrackingOwner, type TrackingOwner } from "../deployer.ts";
import { findProgramMajor, isServerSideRequested } from "./commandOptions.ts";
import { helmHooks } from "./hooks.ts";
import { predictHelmOutcome } from "./outcome.ts";
import { runHelmPreflight } from "./preflight.ts";
import { toUninstallPolicy } from "./uninstall.ts";

export const helmCliDeployer: Deployer = {
  kind: undefined,
  manager: "helm",
  matchesApplier: ({ manager, with: method }) => method === "helm3" || isHelmManager(manager),
  preflight: runHelmPreflight,
  predictOutcome: predictHelmOutcome,
  failsOnPendingRelease: true,
  hooks: helmHooks,
  chooseApply(request, inferredMethod) {
    const method = chooseApplyMethod(request, inferredMethod);
    return {
      method: method !== "server-side" && findReplaceFlag(request) !== undefined ? "replace" : method,
      isForced: request.upgradeFlags?.forceConflicts === true,
    };
  },
  policy: createApplyPolicy,
  getPrunePolicy({ release, upgradeFlags }, live) {
    const policy = { tool: "Helm", unit: `release ${release?.name ?? ""}`, ...readHelmResourcePolicy(live) };
    if (!upgradeFlags?.uninstalls) return { ...policy, ...describeLossForAdopter(release, live) };
    const advice = `To keep an object without the release: undo this, add "${policy.keepAnnotation}" to its template, sync, then uninstall`;
    return toUninstallPolicy(policy, live, `helmfile uninstalls ${policy.unit}`, advice);
  },
  migrationAdvice: {
    rollbackStep: "Then upgrade with --server-side=false, or Helm 4 goes on server-side.",
  },
  findTrackingOwner(liveObject) {
    const name = stringAt(liveObject, "metadata", "annotations", "meta.helm.sh/release-name");
    const namespace = stringAt(liveObject, "metadata", "annotations", "meta.helm.sh/release-namespace");
    return name === undefined ? undefined : { name, namespace };
  },
};

/**
 * Explains that an upgrade deletes an object that another release has adopted in the meantime. Helm decides what to
 * delete from the manifest of its own last revision, and ignores the object's release annotations.
 */
function describeLossForAdopter(release: TrackingOwner | undefined, liveObject: Value): Pick<PrunePolicy, "cause"> {
  const adopter = readReleaseAnnotations(liveObject);
  if (release === undefined || adopter === undefined || isSameTrackingOwner(adopter, release)) return {};
  return {
    cause: `release ${adopter.name} has adopted it, but release ${release.name} still lists it and deletes it for both`,
  };
}

/** With this flag, a client-side upgrade sends each manifest as the whole object. Counterpart in Go: `replaceResource`. */
function findReplaceFlag({ upgradeFlags }: ApplyRequest): string | undefined {
  return upgradeFlags?.passed?.find((flag) => flag === "--force" || flag === "--force-replace");
}

function chooseApplyMethod(
  { release, lastRelease, releaseMethod, upgradeFlags, helmMajor }: ApplyRequest,
  inferredMethod: ApplyMethod | undefined,
): ApplyMethod {
  const isServerSide = isServerSideRequested({ upgradeFlags, helmMajor });
  if (isServerSide !== undefined) return isServerSide ? "server-side" : "helm3";
  // Helm 3 has no conflicts, so assuming it gives no false error. The other method is tried before an all-clear.
  if (releaseMethod !== undefined) return releaseMethod === "unknown" ? "helm3" : releaseMethod;
  // A plain manifest has no release that could decide.
  if (release === undefined && inferredMethod !== undefined) return inferredMethod;
  return lastRelease !== undefined || (findProgramMajor({ upgradeFlags, helmMajor }) ?? helmMajor) === 3
    ? "helm3"
    : "server-side";
}

/** Whether Helm last applied the object client-side, or may have. */
function wasAppliedClientSide({ lastRelease, releaseMethod, live }: ApplyRequest): boolean {
  if (lastRelease?.method !== undefined) return lastRelease.method === "helm3";
  // A move to server-side apply that has failed leaves some objects as Helm 3 wrote them, and is repeated.
  const writes = live === undefined ? [] : listHelmWrites(live).filter(({ manager }) => isHelmManager(manager));
  const isLeftOver = writes.some(({ operation, ownsChartMetadata }) => operation === "Update" && ownsChartMetadata);
  return (
    (releaseMethod ?? "server-side") !== "server-side" ||
    (isLeftOver && writes.every(({ operation }) => operation === "Update"))
  );
}

function createApplyPolicy(request: ApplyRequest, method: ApplyMethod): ApplyPolicy {
  const { release, upgradeFlags, live } = request;
  const migratesToServerSide = method === "server-side" && wasAppliedClientSide(request);
  const replaceOption = findReplaceFlag(request);
  const clientSideCause =
    upgradeFlags?.serverSide === false ? "with --server-side=false" : "if the release was last applied client-side";
  return {
    tool: "Helm",
    isCommand: true,
    succeedsOtherDeployers: true,
    release: release && {
      ...release,
      storageNamespace: release.namespace,
      skipsOwnershipCheck: upgradeFlags?.takeOwnership === true,
    },
    createdNamespace: upgradeFlags?.createNamespace ? release?.namespace : undefined,
    managerAdoption:
      migratesToServerSide && readReleaseAnnotations(live?.object) !== undefined ? serverSideMigration : undefined,
    advice: upgradeFlags?.isSetByHelmfile ? adviseForHelmfile(release?.name) : adviseForHelm(request),
    ...(method === "replace" && replaceOption && { replaceOption, dropsUnknownFields: true }),
    // The user has named a method that the release does not have, so the flag was not followed.
    ...(method === "helm3" && replaceOption && { unmodelled: [`${replaceOption} replaces the whole object`] }),
    ...(upgradeFlags?.forceConflicts &&
      method === "helm3" && { unmodelled: [`Helm rejects --force-conflicts ${clientSideCause}`] }),
  };
}

function adviseForHelm({ upgradeFlags, helmMajor }: ApplyRequest): DeployerAdviceTexts {
  return {
    takeOwnership: "Pass --take-ownership",
    createNamespace: "Pass --create-namespace, or correct its name",
    dryRunCommand: "helm upgrade --dry-run=server",
    ...(findProgramMajor({ upgradeFlags, helmMajor }) === 4 && { serverSideOption: "--server-side=true" }),
  };
}

/** helmfile refuses Helm's flags. It passes `--sync-args` to every release of the run, so force needs a selector. */
function adviseForHelmfile(releaseName = ""): DeployerAdviceTexts {
  return {
    takeOwnership: "Set takeOwnership: true in the release",
    createNamespace: "Set createNamespace: true in the release, or correct its name",
    dryRunCommand: "helmfile diff",
    undoDrift: { command: "helmfile sync", reason: "helmfile apply skips a release whose rendering has not changed" },
    forceArguments: [`--selector=name=${releaseName}`, `--sync-args=${helmForceFlags.join(" ")}`],
  };
}

/**
 * The managedFields entries that Helm takes over when a release moves to server-side apply.
 * Counterpart in Go: `upgradeClientSideFieldManager`.
 */
const serverSideMigration: ManagerAdoptionPolicy = {
  entries: [{ manager: "helm", operation: "Update" }],
  adoptsWithoutForce: true,
  because: "Helm migrates the release to server-side apply",
};

export function readHelmResourcePolicy(liveObject: Value): Omit<PrunePolicy, "tool" | "unit"> {
  const keepAnnotation = "helm.sh/resource-policy: keep";
  const isKept = isKeptByResourcePolicy(liveObject);
  return {
    notPrunedReason: isKept ? `it has ${keepAnnotation}` : undefined,
    keepAnnotation,
    keepsManualAnnotation: true,
  };
}
