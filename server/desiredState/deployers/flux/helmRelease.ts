/** How helm-controller applies a HelmRelease. Counterpart in Go: its package `internal/action`. */

import { stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import type {
  ApplyPolicy,
  HelmReleaseIdentity,
  ManagerAdoptionPolicy,
  ObjectRecreationPolicy,
  Protection,
  PrunePolicy,
} from "../../../../shared/ownership/model/applyPolicy.ts";
import type { ApplyMethod } from "../../../../shared/ownership/model/snapshot.ts";
import { fluxHelmManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { findOwningHelmRelease } from "../../../../shared/ownership/owners/owningRelease.ts";
import {
  type ApplyRequest,
  type CascadingDeletion,
  type Deployer,
  type DeployerConfig,
  describeController,
  isSameTrackingOwner,
} from "../deployer.ts";
import { readHelmResourcePolicy } from "../helm/command.ts";
import { helmHooks } from "../helm/hooks.ts";
import { findOversizedRecord, findRemovedApis } from "../helm/preflight.ts";
import { isDeletedByUninstall, toUninstallPolicy } from "../helm/uninstall.ts";
import { isKind } from "../locatedFields.ts";
import { getHelmReleaseComparison } from "./comparison.ts";
import {
  createOwnerLabels,
  findUnknownOptions,
  getPauseReason,
  hasLabelOrAnnotation,
  listRequiredSources,
  readDependencies,
  readDriftSchedule,
  readOwnerLabels,
  readSameClusterInventory,
} from "./controller.ts";
import { handOverFromHelmRelease } from "./fieldHandover.ts";
import { helmReleaseDiscovery } from "./helmReleaseDiscovery.ts";
import { createIgnoreList, selectIgnoredFields } from "./ignoreRules.ts";
import { fluxInputs } from "./inputs.ts";
import { decideRelease, findUnlistedRelease, readLastRun } from "./releaseDecision.ts";
import { runRelease } from "./releaseRun.ts";
import { listUnpredictedFluxSettings } from "./unpredicted.ts";

const apiGroup = "helm.toolkit.fluxcd.io";
export const fluxHelmRelease: Deployer = {
  discovery: helmReleaseDiscovery,
  kind: "HelmRelease",
  manager: fluxHelmManager,
  matchesApplier: (applier) => applier.manager === fluxHelmManager,
  decide: decideRelease,
  mayReinstall: true,
  findReleaseStorageNamespace,
  // Only two of the helm command's checks apply: Flux unlocks a pending release itself, always passes all its values,
  // and has its own policy for `crds/`.
  preflight(request) {
    const { value, namespace } = request.release.deployer ?? {};
    return [
      ...findRemovedApis(request, stringAt(value, "spec", "storageNamespace") ?? namespace),
      ...findOversizedRecord(request),
    ];
  },
  hooks: helmHooks,
  inputs: fluxInputs,
  listRequiredObjects: (controller) => listRequiredSources(controller, "spec", "valuesFrom"),
  getOrdering(controller) {
    const spec = valueAt(controller.value, "spec");
    const createdNamespace =
      valueAt(spec, "install", "createNamespace") === true ? stringAt(spec, "targetNamespace") : undefined;
    const waits = valueAt(controller.value, "spec", "upgrade", "disableWait") !== true;
    return {
      dependencies: readDependencies(controller),
      awaitedObjects: [],
      awaitsOwnObjects: waits,
      createdNamespace,
    };
  },
  run: runRelease,
  chooseApply: (request, inferredMethod) => ({ method: chooseApplyMethod(request, inferredMethod) }),
  policy: createApplyPolicy,
  getPrunePolicy,
  findTrackingOwner: (live) => readOwnerLabels(apiGroup, live),
  findCascadingDeletion,
  findHelmValuesKeyPath: () => ["spec", "values"],
  ignoreList: createIgnoreList("spec", "driftDetection", "ignore"),
  handOverField: handOverFromHelmRelease,
  readLastRun,
  getControllerKey: ({ name, namespace }) => ({ apiVersion: `${apiGroup}/v2`, kind: "HelmRelease", namespace, name }),
  migrationAdvice: {
    automaticMigrationNote: "Flux migrates its Helm releases when it next upgrades them, with serverSideApply: enabled",
    rollbackStep: "Set serverSideApply: disabled in the HelmRelease first.",
  },
  listUnpredicted: listUnpredictedFluxSettings,
};

/**
 * Reads the HelmRelease's namespace from an object's owner labels. By default, Flux stores the release Secrets there.
 */
function findReleaseStorageNamespace(liveObject: Value): string | undefined {
  return stringAt(liveObject, "metadata", "labels", `${apiGroup}/namespace`);
}

/** Deleting a HelmRelease uninstalls its release. Counterpart in Go: `reconcileDelete`. */
function findCascadingDeletion(owner: Value): CascadingDeletion | undefined {
  if (!isKind(owner, apiGroup, "HelmRelease") || valueAt(owner, "spec", "suspend") === true) return undefined;
  return {
    policy: {
      tool: "Flux",
      keepAnnotation: readHelmResourcePolicy(null).keepAnnotation,
      preventPruneAdvice: preventUninstallAdvice,
      protection: suspension,
    },
    managedObjectKeys: readSameClusterInventory(owner),
    // Older versions of helm-controller keep no inventory.
    release: findUnlistedRelease(owner),
    claimNamespace:
      valueAt(owner, "status", "inventory") === undefined && valueAt(owner, "spec", "kubeConfig") === undefined
        ? (stringAt(owner, "spec", "targetNamespace") ?? stringAt(owner, "metadata", "namespace"))
        : undefined,
    ignoresTracking: true,
    // The inventory also lists the CRDs from the chart's crds folder. They are not part of the release and are not
    // deleted.
    deletesObject: (liveObject, isAsSent) =>
      readReleaseAnnotations(liveObject) !== undefined && isDeletedByUninstall(liveObject, isAsSent),
  };
}

const suspension: Protection = {
  target: "owner",
  action: "suspend the HelmRelease",
  fields: [{ keys: ["spec", "suspend"], value: true }],
};

const preventUninstallAdvice =
  "To keep the release without Flux: undo this, set suspend: true in the HelmRelease, let Flux apply that, then remove it";

function getPrunePolicy(config: DeployerConfig, live: Value): PrunePolicy {
  const policy = { tool: "Flux", unit: describeController(config.controller), ...readHelmResourcePolicy(live) };
  const cause = describeUninstall(config);
  const uninstall = config.decision?.uninstall;
  return cause === undefined || uninstall === undefined
    ? policy
    : toUninstallPolicy(policy, live, cause, uninstall.advice);
}

function describeUninstall({ decision }: DeployerConfig): string | undefined {
  return (
    decision?.uninstall &&
    `Flux uninstalls release ${decision.uninstall.release.name}, because ${decision.uninstall.reason}`
  );
}

function findRecreationPolicy(request: ApplyRequest): ObjectRecreationPolicy | undefined {
  const { decision, live } = request;
  const because = describeUninstall(request);
  const owner = live && findOwningHelmRelease(live.object);
  if (because === undefined || live === undefined || owner === undefined || decision?.uninstall === undefined)
    return undefined;
  return isSameTrackingOwner(owner, decision.uninstall.release) && isDeletedByUninstall(live.object) !== false
    ? { when: "reinstalled", because }
    : undefined;
}

function chooseApplyMethod(request: ApplyRequest, inferredMethod: ApplyMethod | undefined): ApplyMethod {
  const spec = valueAt(request.controller?.value, "spec");
  // Drift correction adds Update entries to managedFields. Do not mistake them for a later client-side upgrade.
  const { releaseMethod = inferredMethod } = request;
  const mayBeCorrection = releaseMethod === "unknown" || wasAppliedServerSide(request);
  const observedMethod = isDriftDetectionEnabled(request) && mayBeCorrection ? "server-side" : releaseMethod;
  const lastMethod = request.lastRelease?.newestMethod ?? observedMethod;
  const wasServerSide =
    lastMethod === undefined ? valueAt(spec, "install", "serverSideApply") !== false : lastMethod === "server-side";
  const serverSideApplyOption = stringAt(spec, "upgrade", "serverSideApply");
  if (serverSideApplyOption === "enabled" || (serverSideApplyOption !== "disabled" && wasServerSide))
    return "server-side";
  return valueAt(spec, "upgrade", "force") === true ? "replace" : "helm3";
}

function createApplyPolicy(request: ApplyRequest, method: ApplyMethod): ApplyPolicy {
  const { controller, manifest } = request;
  const spec = valueAt(controller?.value, "spec");
  const controllerLabel = describeController(controller);
  const { selectors, ignoresWholeObject, areAllRulesEvaluated } = selectIgnoredFields(
    request,
    "spec",
    "driftDetection",
    "ignore",
  );
  const correctsDrift =
    isDriftDetectionEnabled(request) &&
    !ignoresWholeObject &&
    !hasLabelOrAnnotation(`${apiGroup}/driftDetection`, "disabled", manifest, request.live?.object);
  const ownerLabels = createOwnerLabels(apiGroup, fluxHelmManager, request);
  const ignoreRuleReason = `driftDetection.ignore of ${controllerLabel} does not keep it during an upgrade`;
  return {
    tool: "Flux",
    comparison: getHelmReleaseComparison(request),
    pauseReason: getPauseReason(request),
    recreation: findRecreationPolicy(request),
    dropsUnknownFields: true,
    succeedsOtherDeployers: true,
    correctsDrift,
    driftSchedule: correctsDrift ? readDriftSchedule(request) : undefined,
    trackingLabels: ownerLabels && new Map(ownerLabels).set("app.kubernetes.io/managed-by", "Helm"),
    replaceOption: "upgrade.force",
    clientSideVersionsText:
      method === "server-side" && isApplyMethodAssumed(request) ? "helm-controller 1.4 and earlier" : undefined,
    ignore: { liveValuePatchType: "none", rules: [{ selectors, managers: [], because: ignoreRuleReason }] },
    managerAdoption: wasAppliedServerSide(request) ? undefined : serverSideMigration,
    createdNamespace:
      valueAt(spec, "install", "createNamespace") === true ? stringAt(spec, "targetNamespace") : undefined,
    release: identifyRelease(request),
    advice: {
      takeOwnership: "Remove disableTakeOwnership from the HelmRelease",
      createNamespace: "Set install.createNamespace: true in the HelmRelease",
      serverSideOption: "upgrade.serverSideApply: enabled",
    },
    unmodelled: [
      ...(correctsDrift && !areAllRulesEvaluated && method === "helm3"
        ? [`a rule in driftDetection.ignore of ${controllerLabel} is not modelled`]
        : []),
      ...findUnknownOptions(request, ["spec"], knownSpecOptions),
      ...["install", "upgrade"].flatMap((action) =>
        findUnknownOptions(request, ["spec", action], knownInstallUpgradeOptions),
      ),
    ],
  };
}

const serverSideMigration: ManagerAdoptionPolicy = {
  entries: [{ manager: fluxHelmManager, operation: "Update" }],
  because: "Flux migrates the release to server-side apply",
};

function identifyRelease({ controller, release }: ApplyRequest): HelmReleaseIdentity | undefined {
  if (release === undefined) return undefined;
  const spec = valueAt(controller?.value, "spec");
  return {
    name: release.name,
    namespace: release.namespace,
    storageNamespace: stringAt(spec, "storageNamespace") ?? controller?.namespace,
    skipsOwnershipCheck: ["install", "upgrade"].every(
      (action) => valueAt(spec, action, "disableTakeOwnership") !== true,
    ),
  };
}

function isApplyMethodAssumed({ controller, releaseMethod }: ApplyRequest): boolean {
  const isConfigured = ["install", "upgrade"].some(
    (action) => valueAt(controller?.value, "spec", action, "serverSideApply") !== undefined,
  );
  return controller !== undefined && !isConfigured && releaseMethod === undefined;
}

function isDriftDetectionEnabled({ controller }: ApplyRequest): boolean {
  return stringAt(controller?.value, "spec", "driftDetection", "mode") === "enabled";
}

function wasAppliedServerSide({ live }: ApplyRequest): boolean {
  return live?.managedFields.some((entry) => isApplyEntryOf(fluxHelmManager, entry)) === true;
}

/** The HelmRelease spec fields as of helm-controller 1.6. */
const knownSpecOptions: readonly string[] = [
  ...["install", "upgrade", "driftDetection", "suspend", "storageNamespace", "kubeConfig"],
  // These options change the rendered objects.
  ...[
    "chart",
    "chartRef",
    "releaseName",
    "targetNamespace",
    "values",
    "valuesFrom",
    "commonMetadata",
    "postRenderers",
    "postRenderStrategy",
  ],
  // These options do not affect what is applied.
  ...[
    "interval",
    "timeout",
    "dependsOn",
    "maxHistory",
    "serviceAccountName",
    "persistentClient",
    "test",
    "rollback",
    "uninstall",
  ],
  ...["waitStrategy", "healthCheckExprs"],
];

const knownInstallUpgradeOptions: readonly string[] = [
  ...["serverSideApply", "force", "createNamespace", "disableTakeOwnership"],
  ...["crds", "skipCRDs", "preserveValues", "disableSchemaValidation", "disableOpenAPIValidation", "disableHooks"],
  ...[
    "timeout",
    "strategy",
    "remediation",
    "disableWait",
    "disableWaitForJobs",
    "replace",
    "cleanupOnFail",
    "chartNameChangeStrategy",
  ],
];
