/** How helm-controller applies a HelmRelease. Counterpart in Go: its package `internal/action`. */
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import type { Adoption, ApplyPolicy, ReleaseIdentity } from "../../../shared/ownership/applyPolicy.ts";
import { isApplyOf } from "../../../shared/ownership/owners.ts";
import type { ApplyWith } from "../../../shared/ownership/snapshot.ts";
import { type ApplyRequest, type Cascade, type Deployer, describeController } from "../deployer.ts";
import { findLastHelmMethod, readResourcePolicy } from "../helm/command.ts";
import { isKind } from "../locatedFields.ts";
import {
  checkTargetCluster,
  createOwnerLabels,
  findUnknownOptions,
  hasMetadata,
  readLocalInventory,
  readOwnerLabels,
} from "./controller.ts";
import { helmReleaseDiscovery } from "./helmReleaseDiscovery.ts";
import { selectIgnoredFields } from "./ignoreRules.ts";

const group = "helm.toolkit.fluxcd.io";
const manager = "helm-controller";

export const fluxHelmRelease: Deployer = {
  discovery: helmReleaseDiscovery,
  kind: "HelmRelease",
  manager,
  isApplier: (applier) => applier.manager === manager,
  chooseMethod,
  policy: createPolicy,
  prunePolicy: ({ controller }, live) => ({ tool: "Flux", unit: describeController(controller), ...readResourcePolicy(live) }),
  findTracker: (live) => readOwnerLabels(group, live),
  findCascade,
};

/** Deleting a HelmRelease uninstalls its release. Counterpart in Go: `reconcileDelete`. */
function findCascade(owner: Value): Cascade | undefined {
  if (!isKind(owner, group, "HelmRelease") || valueAt(owner, "spec", "suspend") === true) return undefined;
  return {
    policy: { tool: "Flux", ...readResourcePolicy(null) },
    keys: readLocalInventory(owner),
    ignoresTracking: true,
    // The inventory also lists the chart's crds folder, which is no part of the release and stays.
    deletes: (live) => readReleaseAnnotations(live) !== undefined && readResourcePolicy(live).keptBecause === undefined,
  };
}

function chooseMethod(request: ApplyRequest, inferred: ApplyWith | undefined): ApplyWith {
  const spec = valueAt(request.controller?.value, "spec");
  // Drift correction writes Update entries, which look like a later client-side upgrade.
  const observed = detectsDrift(request) && wasAppliedServerSide(request) ? "server-side" : (inferred ?? findLastHelmMethod(request.live));
  const last = request.lastRelease?.method ?? observed;
  const wasServerSide = last === undefined ? valueAt(spec, "install", "serverSideApply") !== false : last === "server-side";
  const option = stringAt(spec, "upgrade", "serverSideApply");
  if (option === "enabled" || (option !== "disabled" && wasServerSide)) return "server-side";
  return valueAt(spec, "upgrade", "force") === true ? "replace" : "helm3";
}

function createPolicy(request: ApplyRequest, method: ApplyWith): ApplyPolicy {
  const { controller, manifest, isSuspended } = request;
  const spec = valueAt(controller?.value, "spec");
  const unit = describeController(controller);
  const { selectors, isWholeObject, isComplete } = selectIgnoredFields(listAt(spec, "driftDetection", "ignore"), request);
  const correctsDrift = detectsDrift(request) && !isWholeObject && !hasMetadata(`${group}/driftDetection`, "disabled", manifest);
  const ownerLabels = createOwnerLabels(group, manager, request);
  const because = `driftDetection.ignore of ${unit} does not keep it during an upgrade`;
  return {
    tool: "Flux",
    paused: isSuspended ? "suspended" : undefined,
    dropsUnknownFields: true,
    correctsDrift,
    trackingLabels: ownerLabels && new Map(ownerLabels).set("app.kubernetes.io/managed-by", "Helm"),
    replaceOption: "upgrade.force",
    clientSideVersions: method === "server-side" && isMethodAssumed(request) ? "helm-controller 1.4 and earlier" : undefined,
    ignore: { preservedBy: "none", rules: [{ selectors, managers: [], because }] },
    adoption: wasAppliedServerSide(request) ? undefined : clientSideUpgrade,
    createdNamespace: valueAt(spec, "install", "createNamespace") === true ? stringAt(spec, "targetNamespace") : undefined,
    release: identifyRelease(request),
    advice: {
      takeOwnership: "Remove disableTakeOwnership from the HelmRelease",
      createNamespace: "Set install.createNamespace: true in the HelmRelease",
      serverSideOption: "upgrade.serverSideApply: enabled",
    },
    unmodelled: [
      ...(correctsDrift && !isComplete && method === "helm3" ? [`a rule in driftDetection.ignore of ${unit} is not modelled`] : []),
      ...findUnknownOptions(request, ["spec"], knownOptions),
      ...["install", "upgrade"].flatMap((action) => findUnknownOptions(request, ["spec", action], knownActionOptions)),
      ...checkTargetCluster(group, request),
    ],
  };
}

const clientSideUpgrade: Adoption = {
  entries: [{ manager, operation: "Update" }],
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

function detectsDrift({ controller }: ApplyRequest): boolean {
  return stringAt(controller?.value, "spec", "driftDetection", "mode") === "enabled";
}

function wasAppliedServerSide({ live }: ApplyRequest): boolean {
  return live?.managedFields.some((entry) => isApplyOf(manager, entry)) === true;
}

/** The spec of helm-controller 1.6. */
const knownOptions: readonly string[] = [
  ...["install", "upgrade", "driftDetection", "suspend", "storageNamespace", "kubeConfig"],
  // These change what is rendered.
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
  // These do not change what is applied.
  ...["interval", "timeout", "dependsOn", "maxHistory", "serviceAccountName", "persistentClient", "test", "rollback", "uninstall"],
  ...["waitStrategy", "healthCheckExprs"],
];

const knownActionOptions: readonly string[] = [
  ...["serverSideApply", "force", "createNamespace", "disableTakeOwnership"],
  ...["crds", "skipCRDs", "preserveValues", "disableSchemaValidation", "disableOpenAPIValidation", "disableHooks"],
  ...["timeout", "strategy", "remediation", "disableWait", "disableWaitForJobs", "replace", "cleanupOnFail", "chartNameChangeStrategy"],
];
