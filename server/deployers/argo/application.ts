/** How Argo CD syncs an Application. Counterparts in Go: its `SyncAppState`, and `applyObject` of gitops-engine. */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ApplyPolicy, ManagerAdoptionPolicy, ObjectRecreationPolicy } from "../../../shared/ownership/applyPolicy.ts";
import type { FindingStatement } from "../../../shared/ownership/finding.ts";
import { argoManager, kubectlClientSideManager } from "../../../shared/ownership/managers.ts";
import type { ApplyMethod } from "../../../shared/ownership/snapshot.ts";
import type { ObjectKey } from "../../cluster/ports.ts";
import {
  type ApplyRequest,
  type Deployer,
  type DeployerConfig,
  describeController,
  identifyObject,
  isSameTrackingOwner,
} from "../deployer.ts";
import { findArgoCascadingDeletion, listStatusResources } from "./cascade.ts";
import { getArgoComparison } from "./comparison.ts";
import { applicationDiscovery } from "./discovery.ts";
import { handOverFromApplication } from "./fieldHandover.ts";
import { readIgnoreDifferences } from "./ignoreDifferences.ts";
import { listResourceFilterWarnings } from "./settings.ts";
import { listApplicationSettlingEdits } from "./settlingEdits.ts";
import { findUnknownSyncOptions, hasSyncOption, readAppSyncOptions, readObjectSyncOptions, syncOptionsKey } from "./syncOptions.ts";
import { findFirstSyncAnnotations, findTrackingApplication, findTrackingLabels } from "./tracking.ts";
import { findHelmValuesKeyPath } from "./valuesKeys.ts";

export const argoApplicationDeployer: Deployer = {
  discovery: applicationDiscovery,
  kind: "Application",
  manager: argoManager,
  matchesApplier: ({ manager }) => manager === argoManager || manager === "argocd-application-controller",
  runsHook: () => true,
  getComparison: getArgoComparison,
  chooseApplyMethod,
  policy: createApplyPolicy,
  getPrunePolicy: (config, live) => ({
    tool: "Argo CD",
    unit: describeController(config.controller),
    notPrunedReason: findReasonNotPruned(config, live),
    keepAnnotation: `${syncOptionsKey}: Prune=false`,
  }),
  findTrackingOwner: findTrackingApplication,
  inventory: readInventory,
  findCascadingDeletion: findArgoCascadingDeletion,
  findHelmValuesKeyPath,
  handOverField: handOverFromApplication,
  listSettlingEdits: listApplicationSettlingEdits,
  migrationAdvice: {
    automaticMigrationNote: "Argo CD migrates its objects when it next syncs them, with the sync option ServerSideApply=true",
    rollbackStep: "Remove ServerSideApply=true first, and sync once.",
  },
  getSettingsObjectKeys({ namespace }) {
    const toKey = (name: string): ObjectKey => ({ apiVersion: "v1", kind: "ConfigMap", namespace, name });
    return namespace === undefined ? {} : { settings: toKey("argocd-cm"), parameters: toKey("argocd-cmd-params-cm") };
  },
};

function chooseApplyMethod(request: ApplyRequest, inferredMethod: ApplyMethod | undefined): ApplyMethod {
  if (hasSyncOption(request, "Replace=true") || readObjectSyncOptions(request.live?.object).includes("Replace=true")) return "replace";
  if (readObjectSyncOptions(request.manifest).includes("ServerSideApply=false")) return "client-side";
  if (hasSyncOption(request, "ServerSideApply=true")) return "server-side";
  // Argo CD renders charts itself, so treat an inferred "helm3" (from Helm's annotations in Argo CD's managedFields entry) as client-side
  // apply.
  return request.controller !== undefined || inferredMethod === undefined || inferredMethod === "helm3" ? "client-side" : inferredMethod;
}

function createApplyPolicy(request: ApplyRequest, method: ApplyMethod): ApplyPolicy {
  const { controller } = request;
  const { ignore, unmodelled } = readIgnoreDifferences(request);
  const createsNamespace = readAppSyncOptions(request).includes("CreateNamespace=true");
  const recreateAdvice = `To have Argo CD delete and recreate it at each sync, annotate it with ${syncOptionsKey}: Force=true,Replace=true`;
  return {
    tool: "Argo CD",
    pauseReason: controller !== undefined && !hasAutomatedSync(request) ? "manual sync" : undefined,
    dropsUnknownFields: true,
    ignore,
    managerAdoption: findFieldAdoptionPolicy(request),
    recreation: findForcedRecreation(request, method) ?? findRoleBindingRecreation(request, method),
    createdNamespace: createsNamespace ? stringAt(controller?.value, "spec", "destination", "namespace") : undefined,
    trackingLabels: findTrackingLabels(request),
    initialTrackingAnnotations: findFirstSyncAnnotations(request),
    replaceOption: "Replace=true",
    advice: {
      ignoreField: "To keep the live value, add it to ignoreDifferences of the Application, with RespectIgnoreDifferences=true",
      recreate: isCrdOrNamespace(request) ? undefined : recreateAdvice,
      createNamespace: "Add the sync option CreateNamespace=true to the Application",
      serverSideOption: "ServerSideApply=true",
    },
    warnings: [
      ...checkForceWithServerSide(request, method),
      ...checkReplaceOptionOnLiveObject(request, method),
      ...checkFailOnSharedResource(request),
    ],
    unmodelled: [...unmodelled, ...findUnknownSyncOptions(request), ...listResourceFilterWarnings(request)],
  };
}

/**
 * Returns the field managers whose fields a server-side sync takes over. Argo CD migrates one manager itself; the kubectl code that it
 * applies with then migrates the owners of the last-applied annotation.
 */
function findFieldAdoptionPolicy(request: ApplyRequest): ManagerAdoptionPolicy {
  const customMigrationManager = stringAt(
    request.controller?.value,
    "metadata",
    "annotations",
    "argocd.argoproj.io/client-side-apply-migration-manager",
  );
  const isMigrationEnabled = !readAppSyncOptions(request).includes("ClientSideApplyMigration=false");
  return {
    entries: isMigrationEnabled ? [{ manager: customMigrationManager || kubectlClientSideManager, operation: "Update" }] : [],
    includesLastAppliedOwners: true,
    because:
      customMigrationManager && isMigrationEnabled
        ? "Argo CD 3.1 and later migrate it to server-side apply"
        : "Argo CD takes over the fields of that apply",
  };
}

/** The Argo CD versions that read the Replace and Force sync options from the live object as well as from the manifest. */
const versionsReadingLiveOptions = "Argo CD 3.3 and later";

/** Whether the manifest or live object is annotated with Force=true. Force in the Application's sync options does not count. */
function hasForceSyncOption({ manifest, live }: ApplyRequest): boolean {
  return [manifest, live?.object].some((object) => readObjectSyncOptions(object).includes("Force=true"));
}

/** Whether this is a CRD or Namespace. Replace=true never deletes those, since that would also delete their contents. */
function isCrdOrNamespace(request: ApplyRequest): boolean {
  return ["CustomResourceDefinition", "Namespace"].includes(identifyObject(request).kind);
}

function findForcedRecreation(request: ApplyRequest, method: ApplyMethod): ObjectRecreationPolicy | undefined {
  const usesReplace = method === "replace" || hasSyncOption(request, "Replace=true");
  if (!hasForceSyncOption(request) || (usesReplace ? isCrdOrNamespace(request) : method === "server-side")) return undefined;
  const annotationText = `${syncOptionsKey}: Force=true${usesReplace ? ",Replace=true" : ""}`;
  const dependsOnVersion = !readObjectSyncOptions(request.manifest).includes("Force=true");
  const because = dependsOnVersion
    ? `${annotationText} on the live object tells ${versionsReadingLiveOptions} to do so`
    : `${annotationText} tells Argo CD to do so`;
  return { because, recreatesOnEveryApply: usesReplace, dependsOnDeployerVersion: dependsOnVersion };
}

/**
 * Predicts whether Argo CD recreates a role binding whose roleRef changed. It does so through `kubectl auth reconcile`, before the apply.
 */
function findRoleBindingRecreation(request: ApplyRequest, method: ApplyMethod): ObjectRecreationPolicy | undefined {
  const { group, kind } = identifyObject(request);
  if (group !== "rbac.authorization.k8s.io" || !kind.endsWith("RoleBinding")) return undefined;
  if (method === "client-side") return { because: "Argo CD does that for bindings" };
  const [option, lastArgoVersion] = method === "replace" ? ["Replace=true", "3.3"] : ["ServerSideApply=true", "3.4"];
  return {
    because: `With ${option} only Argo CD ${lastArgoVersion} and earlier do that; later versions fail`,
    dependsOnDeployerVersion: true,
  };
}

function checkForceWithServerSide(request: ApplyRequest, method: ApplyMethod): readonly FindingStatement[] {
  if (method !== "server-side" || !hasForceSyncOption(request) || hasSyncOption(request, "Replace=true")) return [];
  const detail = "current versions of Argo CD reject Force=true with server-side apply";
  return [{ verdict: "mayFail", detail, advice: "Remove Force=true, also from the live object" }];
}

function checkReplaceOptionOnLiveObject(request: ApplyRequest, method: ApplyMethod): readonly FindingStatement[] {
  const isLiveOnly = readObjectSyncOptions(request.live?.object).includes("Replace=true") && !hasSyncOption(request, "Replace=true");
  // With Force=true, `findForcedRecreation` reports a recreation instead of this warning.
  if (method !== "replace" || !isLiveOnly || hasForceSyncOption(request)) return [];
  const detail = `replace the whole object in ${versionsReadingLiveOptions}: the live object has Replace=true`;
  return [{ verdict: "changes", detail, advice: `To prevent that, remove it from ${syncOptionsKey} there` }];
}

function checkFailOnSharedResource(request: ApplyRequest): readonly FindingStatement[] {
  const { controller, live } = request;
  if (controller === undefined || live === undefined || !readAppSyncOptions(request).includes("FailOnSharedResource=true")) return [];
  const tracker = findTrackingApplication(live.object, request);
  if (tracker === undefined || isSameTrackingOwner(tracker, controller)) return [];
  const detail = `FailOnSharedResource=true is set, and Application ${tracker.name} tracks this object`;
  return [
    {
      verdict: "mayFail",
      detail,
      advice: `Add "${syncOptionsKey}: Prune=false" to it in ${tracker.name}, sync that, then take it out of its files`,
    },
  ];
}

function hasAutomatedSync({ controller }: DeployerConfig): boolean {
  const automatedPolicy = valueAt(controller?.value, "spec", "syncPolicy", "automated") ?? null;
  return automatedPolicy !== null && valueAt(automatedPolicy, "enabled") !== false;
}

function findReasonNotPruned(config: DeployerConfig, live: Value): string | undefined {
  const pruneOption = [...readObjectSyncOptions(live), ...readAppSyncOptions(config)].find((candidate) => candidate.startsWith("Prune="));
  if (pruneOption === "Prune=false") return `the sync option ${pruneOption} keeps it`;
  if (pruneOption === "Prune=confirm") return `Argo CD asks first (${pruneOption})`;
  const prunesAutomatically =
    hasAutomatedSync(config) && valueAt(config.controller?.value, "spec", "syncPolicy", "automated", "prune") === true;
  return prunesAutomatically ? undefined : "only a sync with prune does";
}

function readInventory(application: Value): readonly ObjectKey[] {
  // Ignore the inventory of a plugin source, since the plugin may render different objects in the cluster than it does locally.
  return stringAt(application, "status", "sourceType") === "Plugin" ? [] : listStatusResources(application);
}
