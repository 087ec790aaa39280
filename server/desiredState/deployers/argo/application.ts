/** How Argo CD syncs an Application. Counterparts in Go: its `SyncAppState`, and `applyObject` of gitops-engine. */

import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ApplyPolicy, ObjectRecreationPolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import type { AppliedRevisions } from "../../../../shared/ownership/model/history.ts";
import type { LastRun } from "../../../../shared/ownership/model/origin.ts";
import type { ApplyMethod } from "../../../../shared/ownership/model/snapshot.ts";
import { describeHelmOrArgoHook } from "../../../../shared/ownership/owners/deployers.ts";
import { argoDefaultManager, argoManager } from "../../../../shared/ownership/owners/managerTable.ts";
import type { ObjectKey } from "../../../io/cluster/ports.ts";
import {
  type ApplyRequest,
  type ControllerObject,
  type Deployer,
  type DeployerConfig,
  identifyObject,
  isSameTrackingOwner,
  type SettingsObjectKeys,
} from "../deployer.ts";
import { findArgoCascadingDeletion, listStatusResources } from "./cascade.ts";
import { getArgoComparison } from "./comparison.ts";
import { listSkippedPatternWarnings } from "./comparisonErrors.ts";
import { applicationDiscovery } from "./discovery.ts";
import { handOverFromApplication } from "./fieldHandover.ts";
import { adviseOnIgnoring, ignoreDifferences, readIgnoreDifferences } from "./ignoreDifferences.ts";
import { checkMigrationSize, findFieldAdoptionPolicy } from "./migration.ts";
import { getProjectName } from "./project.ts";
import { applicationGeneration } from "./sets/generation.ts";
import { listSettingsWarnings } from "./settings.ts";
import { listApplicationSettlingEdits } from "./settlingEdits.ts";
import { listSources } from "./sources/source.ts";
import { findHelmValuesKeyPath } from "./sources/valuesKeys.ts";
import { checkHookType, isIdleHook } from "./sync/hooks.ts";
import { compareWithLastSync } from "./sync/lastSync.ts";
import { getArgoPrunePolicy, hasAutomatedSync } from "./sync/pruneOptions.ts";
import { adviseOnRemovingReplace, findReplaceOption, replaceSyncOption } from "./sync/replaceOption.ts";
import { runSync } from "./sync/syncDecision.ts";
import {
  describeIgnoredSyncOptions,
  findUnresolvedSyncOptions,
  hasSyncOption,
  readAppSyncOptions,
  readObjectSyncOptions,
  syncOptionsKey,
} from "./sync/syncOptions.ts";
import { listSyncWindowWarnings } from "./sync/syncWindows.ts";
import { listUnpredictedSyncSettings } from "./sync/unpredicted.ts";
import { findFirstSyncAnnotations, findTrackingApplication, findTrackingLabels } from "./tracking.ts";
import { isVersionAtLeast } from "./version.ts";

const syncOptionsPath = fieldPath("metadata", "annotations", syncOptionsKey);

export const argoApplicationDeployer: Deployer = {
  discovery: applicationDiscovery,
  kind: "Application",
  manager: argoManager,
  matchesApplier: ({ manager }) => manager === argoManager || manager === argoDefaultManager,
  hooks: { runs: () => true, drops: isIdleHook, predict: undefined },
  run: runSync,
  decidesByComparison: true,
  compareWithLastSync,
  getSettingsObjectKeys,
  projectKind: "AppProject",
  generation: applicationGeneration,
  hasSameTarget,
  getOrdering: (controller) => ({
    dependencies: [],
    awaitedObjects: [],
    isIndependent: true,
    createdNamespace: findCreatedNamespace({ controller }),
  }),
  chooseApply: (request, inferredMethod) => ({ method: chooseApplyMethod(request, inferredMethod) }),
  policy: createApplyPolicy,
  getPrunePolicy: getArgoPrunePolicy,
  findTrackingOwner: findTrackingApplication,
  inventory: readInventory,
  readAppliedRevisions,
  readLastRun,
  findCascadingDeletion: findArgoCascadingDeletion,
  findHelmValuesKeyPath,
  ignoreList: ignoreDifferences,
  findReplaceOption,
  handOverField: handOverFromApplication,
  listSettlingEdits: listApplicationSettlingEdits,
  // A tracking id omits the Application's namespace if that is Argo CD's own, which is usually `argocd`.
  getControllerKey: ({ name, namespace = "argocd" }) => ({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    namespace,
    name,
  }),
  migrationAdvice: {
    automaticMigrationNote:
      "Argo CD migrates its objects when it next syncs them, with the sync option ServerSideApply=true",
    rollbackStep: "Remove ServerSideApply=true first, and sync once.",
  },
  listUnpredicted: listUnpredictedSyncSettings,
};

/** The keys of the objects that hold the settings of an Application, such as argocd-cm. */
function getSettingsObjectKeys({ namespace, value }: ControllerObject): SettingsObjectKeys {
  const toKey = (name: string): ObjectKey => ({ apiVersion: "v1", kind: "ConfigMap", namespace, name });
  if (namespace === undefined) return {};
  return {
    settings: toKey("argocd-cm"),
    parameters: toKey("argocd-cmd-params-cm"),
    project: { apiVersion: "argoproj.io/v1alpha1", kind: "AppProject", namespace, name: getProjectName(value) },
    workload: { apiVersion: "apps/v1", kind: "StatefulSet", namespace, name: "argocd-application-controller" },
  };
}

/** Whether two Applications deploy from the same repositories to the same place, whatever their paths. */
function hasSameTarget(a: Value, b: Value): boolean {
  const formatRuleTarget = (application: Value): string =>
    JSON.stringify([
      ["server", "name", "namespace"].map((key) => stringAt(application, "spec", "destination", key) ?? ""),
      [...new Set(listSources(application).map((source) => stringAt(source, "repoURL")))],
    ]);
  return formatRuleTarget(a) === formatRuleTarget(b);
}

function findCreatedNamespace(config: DeployerConfig): string | undefined {
  const createsNamespace = readAppSyncOptions(config).includes("CreateNamespace=true");
  return createsNamespace ? stringAt(config.controller?.value, "spec", "destination", "namespace") : undefined;
}

/**
 * The live object's sync options. Empty if Argo CD is known to be older than 3.3: those versions read Replace and Force
 * only from the manifest.
 */
function readLiveSyncOptions(request: ApplyRequest): readonly string[] {
  return isVersionAtLeast(request, 3, 3) === false ? [] : readObjectSyncOptions(request.live?.object);
}

function chooseApplyMethod(request: ApplyRequest, inferredMethod: ApplyMethod | undefined): ApplyMethod {
  if (hasSyncOption(request, replaceSyncOption) || readLiveSyncOptions(request).includes(replaceSyncOption))
    return "replace";
  if (readObjectSyncOptions(request.manifest).includes("ServerSideApply=false")) return "client-side";
  if (hasSyncOption(request, "ServerSideApply=true")) return "server-side";
  // Argo CD renders charts itself, so treat an inferred "helm3" (from Helm's annotations in Argo CD's managedFields
  // entry) as client-side apply.
  return request.controller !== undefined || inferredMethod === undefined || inferredMethod === "helm3"
    ? "client-side"
    : inferredMethod;
}

function createApplyPolicy(request: ApplyRequest, method: ApplyMethod): ApplyPolicy {
  const { controller } = request;
  const { ignore, unmodelled } = readIgnoreDifferences(request);
  const isMember = controller !== undefined && describeHelmOrArgoHook(request.manifest) === undefined;
  const recreateAdvice = `To have Argo CD delete and recreate it at each sync, annotate it with ${syncOptionsKey}: Force=true,Replace=true`;
  return {
    tool: "Argo CD",
    comparison: getArgoComparison(request),
    pauseReason: controller !== undefined && !hasAutomatedSync(request) ? "manual sync" : undefined,
    dropsUnknownFields: true,
    requiresNamespace: isMember && !stringAt(controller?.value, "spec", "destination", "namespace"),
    ignore,
    managerAdoption: findFieldAdoptionPolicy(request),
    recreation: findForcedRecreation(request, method) ?? findRoleBindingRecreation(request, method),
    createdNamespace: findCreatedNamespace(request),
    trackingLabels: findTrackingLabels(request),
    initialTrackingAnnotations: findFirstSyncAnnotations(request),
    replaceOption: replaceSyncOption,
    replaceManager: argoDefaultManager,
    advice: {
      ignoreField: adviseOnIgnoring(request),
      stopReplacing: method === "replace" ? adviseOnRemovingReplace(request, readLiveSyncOptions(request)) : undefined,
      keepGeneratedValue:
        "use ignoreDifferences with RespectIgnoreDifferences=true. Under Argo CD, lookup finds nothing",
      recreate: isCrdOrNamespace(request) ? undefined : recreateAdvice,
      setNamespace: "destination.namespace in the Application",
      createNamespace: "Add the sync option CreateNamespace=true to the Application",
      serverSideOption: "ServerSideApply=true",
    },
    warnings: [
      ...checkForceWithServerSide(request, method),
      ...checkReplaceOptionOnLiveObject(request, method),
      ...checkFailOnSharedResource(request),
      ...checkMigrationSize(request, method),
      ...checkHookType(request.manifest),
      ...describeIgnoredSyncOptions(readObjectSyncOptions(request.manifest)).map((note) => ({
        ...note,
        path: syncOptionsPath,
      })),
    ],
    unmodelled: [
      ...unmodelled,
      ...[findUnresolvedSyncOptions, listSettingsWarnings, listSyncWindowWarnings, listSkippedPatternWarnings].flatMap(
        (list) => list(request),
      ),
    ],
  };
}

/**
 * The Argo CD versions that read the Replace and Force sync options from the live object as well as from the manifest.
 */
const versionsReadingLiveOptions = "Argo CD 3.3 and later";

/**
 * Whether the manifest or live object is annotated with Force=true. Force in the Application's sync options does not
 * count.
 */
function hasForceSyncOption(request: ApplyRequest): boolean {
  return [...readObjectSyncOptions(request.manifest), ...readLiveSyncOptions(request)].includes("Force=true");
}

/**
 * Whether this is a CRD or Namespace. Replace=true never deletes those, since that would also delete their contents.
 */
function isCrdOrNamespace(request: ApplyRequest): boolean {
  return ["CustomResourceDefinition", "Namespace"].includes(identifyObject(request).kind);
}

function findForcedRecreation(request: ApplyRequest, method: ApplyMethod): ObjectRecreationPolicy | undefined {
  const usesReplace = method === "replace" || hasSyncOption(request, replaceSyncOption);
  if (!hasForceSyncOption(request) || (usesReplace ? isCrdOrNamespace(request) : method === "server-side"))
    return undefined;
  const annotationText = `${syncOptionsKey}: Force=true${usesReplace ? ",Replace=true" : ""}`;
  const dependsOnVersion = !readObjectSyncOptions(request.manifest).includes("Force=true");
  const because = dependsOnVersion
    ? `${annotationText} on the live object tells ${versionsReadingLiveOptions} to do so`
    : `${annotationText} tells Argo CD to do so`;
  return {
    because,
    recreatesOnEveryApply: usesReplace,
    dependsOnDeployerVersion: dependsOnVersion && !isVersionAtLeast(request, 3, 3),
  };
}

/**
 * Predicts whether Argo CD recreates a role binding whose roleRef changed. It does so through `kubectl auth reconcile`,
 * before the apply.
 */
function findRoleBindingRecreation(request: ApplyRequest, method: ApplyMethod): ObjectRecreationPolicy | undefined {
  const { group, kind } = identifyObject(request);
  if (group !== "rbac.authorization.k8s.io" || !kind.endsWith("RoleBinding")) return undefined;
  if (method === "client-side") return { because: "Argo CD does that for bindings" };
  const option = method === "replace" ? replaceSyncOption : "ServerSideApply=true";
  const lastMinor = method === "replace" ? 3 : 4;
  const isLaterVersion = isVersionAtLeast(request, 3, lastMinor + 1);
  if (isLaterVersion !== undefined) return isLaterVersion ? undefined : { because: "Argo CD does that for bindings" };
  return {
    because: `With ${option} only Argo CD 3.${lastMinor} and earlier do that; later versions fail`,
    dependsOnDeployerVersion: true,
  };
}

function checkForceWithServerSide(request: ApplyRequest, method: ApplyMethod): readonly FindingStatement[] {
  if (method !== "server-side" || !hasForceSyncOption(request) || hasSyncOption(request, replaceSyncOption)) return [];
  const detail = "current versions of Argo CD reject Force=true with server-side apply";
  return [{ verdict: "mayFail", detail, advice: "Remove Force=true, also from the live object" }];
}

function checkReplaceOptionOnLiveObject(request: ApplyRequest, method: ApplyMethod): readonly FindingStatement[] {
  const isLiveOnly =
    readLiveSyncOptions(request).includes(replaceSyncOption) && !hasSyncOption(request, replaceSyncOption);
  // With Force=true, `findForcedRecreation` reports a recreation instead of this warning.
  if (method !== "replace" || !isLiveOnly || hasForceSyncOption(request)) return [];
  const detail = `replace the whole object in ${versionsReadingLiveOptions}: the live object has Replace=true`;
  return [{ verdict: "changes", detail, advice: `To prevent that, remove it from ${syncOptionsKey} there` }];
}

function checkFailOnSharedResource(request: ApplyRequest): readonly FindingStatement[] {
  const { controller, live } = request;
  if (
    controller === undefined ||
    live === undefined ||
    !readAppSyncOptions(request).includes("FailOnSharedResource=true")
  )
    return [];
  const tracker = findTrackingApplication(live.object, request);
  if (tracker === undefined || isSameTrackingOwner(tracker, controller)) return [];
  const detail = `FailOnSharedResource=true is set, and Application ${tracker.name} tracks this object`;
  return [
    {
      verdict: "mayFail",
      detail,
      advice: `Add "${syncOptionsKey}: Prune=false" to it in ${tracker.name}, sync that, and take it out of its files. Then remove the tracking annotation or label from the live object`,
    },
  ];
}

function readInventory(application: Value): readonly ObjectKey[] {
  // Ignore the inventory of a plugin source, since the plugin may render different objects in the cluster than it does
  // locally.
  return stringAt(application, "status", "sourceType") === "Plugin" ? [] : listStatusResources(application);
}

/**
 * Reads the revisions of both the last history entry and the last operation. The history lists only complete,
 * successful syncs, while the last operation may have failed or synced only some objects.
 */
function readAppliedRevisions(liveController: Value): AppliedRevisions {
  const syncs = [
    listAt(liveController, "status", "history").at(-1),
    valueAt(liveController, "status", "operationState", "syncResult"),
  ];
  const revisions = syncs.flatMap((sync) => [valueAt(sync, "revision"), ...listAt(sync, "revisions")]);
  return { tool: "Argo CD", commitIds: revisions.filter((revision) => typeof revision === "string") };
}

/** `status.sync.revision` is only what Argo CD has compared with. The history has what it has synced. */
function readLastRun(liveController: Value): LastRun | undefined {
  const lastSync = listAt(liveController, "status", "history").at(-1);
  const revisions = [valueAt(lastSync, "revision"), ...listAt(lastSync, "revisions")].flatMap((revision) =>
    typeof revision === "string" && revision !== "" ? revision : [],
  );
  return revisions.length === 0 ? undefined : { action: "sync", revisions };
}
