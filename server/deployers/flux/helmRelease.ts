/** How helm-controller applies a HelmRelease. Counterpart in Go: its package `internal/action`. */
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import type { AdoptionPolicy, ApplyPolicy, ReleaseIdentity } from "../../../shared/ownership/applyPolicy.ts";
import { isApplyEntryOf } from "../../../shared/ownership/owners.ts";
import type { ApplyMethod } from "../../../shared/ownership/snapshot.ts";
import { type ApplyRequest, type CascadingDeletion, type Deployer, describeController } from "../deployer.ts";
import { findLastHelmMethod, readResourcePolicy } from "../helm/command.ts";
import { isKind } from "../locatedFields.ts";
import {
  checkTargetCluster,
  createOwnerLabels,
  findUnknownOptions,
  hasLabelOrAnnotation,
  readLocalInventory,
  readOwnerLabels,
} from "./controller.ts";
import { helmReleaseDiscovery } from "./helmReleaseDiscovery.ts";
import { selectIgnoredFields } from "./ignoreRules.ts";

const apiGroup = "helm.toolkit.fluxcd.io";
const fieldManager = "helm-controller";

export const fluxHelmRelease: Deployer = {
  discovery: helmReleaseDiscovery,
  kind: "HelmRelease",
  manager: fieldManager,
  isApplier: (applier) => applier.manager === fieldManager,
  chooseMethod,
  policy: createPolicy,
  prunePolicy: ({ controller }, live) => ({ tool: "Flux", unit: describeController(controller), ...readResourcePolicy(live) }),
  findTracker: (live) => readOwnerLabels(apiGroup, live),
  findCascade,
  findValuesKeys: () => ["spec", "values"],
  findStorageNamespace: (live) => stringAt(live, "metadata", "labels", `${apiGroup}/namespace`),
  migration: {
    automatic: "Flux migrates its Helm releases when it next upgrades them, with serverSideApply: enabled",
    rollback: "Set serverSideApply: disabled in the HelmRelease first.",
  },
};

/** Deleting a HelmRelease uninstalls its release. Counterpart in Go: `reconcileDelete`. */
function findCascade(owner: Value): CascadingDeletion | undefined {
  if (!isKind(owner, apiGroup, "HelmRelease") || valueAt(owner, "spec", "suspend") === true) return undefined;
  return {
    policy: { tool: "Flux", ...readResourcePolicy(null) },
    keys: readLocalInventory(owner),
    ignoresTracking: true,
    // The inventory also lists the CRDs from the chart's crds folder. They are not part of the release and are not deleted.
    deletesObject: (liveObject) =>
      readReleaseAnnotations(liveObject) !== undefined && readResourcePolicy(liveObject).keptBecause === undefined,
  };
}

function chooseMethod(request: ApplyRequest, inferredMethod: ApplyMethod | undefined): ApplyMethod {
  const spec = valueAt(request.controller?.value, "spec");
  // Drift correction writes Update entries, which look like a later client-side upgrade.
  const observedMethod =
    isDriftDetectionEnabled(request) && wasAppliedServerSide(request)
      ? "server-side"
      : (inferredMethod ?? findLastHelmMethod(request.live));
  const lastMethod = request.lastRelease?.method ?? observedMethod;
  const wasServerSide = lastMethod === undefined ? valueAt(spec, "install", "serverSideApply") !== false : lastMethod === "server-side";
  const serverSideApplyOption = stringAt(spec, "upgrade", "serverSideApply");
  if (serverSideApplyOption === "enabled" || (serverSideApplyOption !== "disabled" && wasServerSide)) return "server-side";
  return valueAt(spec, "upgrade", "force") === true ? "replace" : "helm3";
}

function createPolicy(request: ApplyRequest, method: ApplyMethod): ApplyPolicy {
  const { controller, manifest, isSuspended } = request;
  const spec = valueAt(controller?.value, "spec");
  const controllerLabel = describeController(controller);
  const { selectors, isWholeObject, isComplete } = selectIgnoredFields(listAt(spec, "driftDetection", "ignore"), request);
  const correctsDrift =
    isDriftDetectionEnabled(request) && !isWholeObject && !hasLabelOrAnnotation(`${apiGroup}/driftDetection`, "disabled", manifest);
  const ownerLabels = createOwnerLabels(apiGroup, fieldManager, request);
  const ignoreRuleReason = `driftDetection.ignore of ${controllerLabel} does not keep it during an upgrade`;
  return {
    tool: "Flux",
    paused: isSuspended ? "suspended" : undefined,
    dropsUnknownFields: true,
    correctsDrift,
    trackingLabels: ownerLabels && new Map(ownerLabels).set("app.kubernetes.io/managed-by", "Helm"),
    replaceOption: "upgrade.force",
    clientSideVersions: method === "server-side" && isMethodAssumed(request) ? "helm-controller 1.4 and earlier" : undefined,
    ignore: { preservedBy: "none", rules: [{ selectors, managers: [], because: ignoreRuleReason }] },
    adoption: wasAppliedServerSide(request) ? undefined : serverSideMigration,
    createdNamespace: valueAt(spec, "install", "createNamespace") === true ? stringAt(spec, "targetNamespace") : undefined,
    release: identifyRelease(request),
    advice: {
      takeOwnership: "Remove disableTakeOwnership from the HelmRelease",
      createNamespace: "Set install.createNamespace: true in the HelmRelease",
      serverSideOption: "upgrade.serverSideApply: enabled",
    },
    unmodelled: [
      ...(correctsDrift && !isComplete && method === "helm3"
        ? [`a rule in driftDetection.ignore of ${controllerLabel} is not modelled`]
        : []),
      ...findUnknownOptions(request, ["spec"], knownSpecOptions),
      ...["install", "upgrade"].flatMap((action) => findUnknownOptions(request, ["spec", action], knownActionOptions)),
      ...checkTargetCluster(apiGroup, request),
    ],
  };
}

const serverSideMigration: AdoptionPolicy = {
  entries: [{ manager: fieldManager, operation: "Update" }],
  because: "Flux migrates the release to server-side apply",
};

function identifyRelease({ controller, release }: ApplyRequest): ReleaseIdentity | undefined {
  if (release === undefined) return undefined;
  const spec = valueAt(controller?.value, "spec");
  return {
    name: release.name,
    namespace: release.namespace,
    storageNamespace: stringAt(spec, "storageNamespace") ?? controller?.namespace,
    takesOwnership: ["install", "upgrade"].every((action) => valueAt(spec, action, "disableTakeOwnership") !== true),
  };
}

function isMethodAssumed({ controller, live }: ApplyRequest): boolean {
  const isConfigured = ["install", "upgrade"].some((action) => valueAt(controller?.value, "spec", action, "serverSideApply") !== undefined);
  return controller !== undefined && !isConfigured && findLastHelmMethod(live) === undefined;
}

function isDriftDetectionEnabled({ controller }: ApplyRequest): boolean {
  return stringAt(controller?.value, "spec", "driftDetection", "mode") === "enabled";
}

function wasAppliedServerSide({ live }: ApplyRequest): boolean {
  return live?.managedFields.some((entry) => isApplyEntryOf(fieldManager, entry)) === true;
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
  ...["interval", "timeout", "dependsOn", "maxHistory", "serviceAccountName", "persistentClient", "test", "rollback", "uninstall"],
  ...["waitStrategy", "healthCheckExprs"],
];

const knownActionOptions: readonly string[] = [
  ...["serverSideApply", "force", "createNamespace", "disableTakeOwnership"],
  ...["crds", "skipCRDs", "preserveValues", "disableSchemaValidation", "disableOpenAPIValidation", "disableHooks"],
  ...["timeout", "strategy", "remediation", "disableWait", "disableWaitForJobs", "replace", "cleanupOnFail", "chartNameChangeStrategy"],
];
