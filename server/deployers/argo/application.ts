/** How Argo CD syncs an Application. Counterparts in Go: its `SyncAppState`, and `applyObject` of gitops-engine. */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Adoption, ApplyPolicy, Recreation } from "../../../shared/ownership/applyPolicy.ts";
import type { Statement } from "../../../shared/ownership/finding.ts";
import { argo, kubectlClientSide } from "../../../shared/ownership/managers.ts";
import type { ApplyWith } from "../../../shared/ownership/snapshot.ts";
import type { ObjectKey } from "../../cluster/ports.ts";
import { type ApplyRequest, type Deployer, type DeployerConfig, describeController, identifyObject, isSameTracker } from "../deployer.ts";
import { findArgoCascade, listResources } from "./cascade.ts";
import { applicationDiscovery } from "./discovery.ts";
import { readIgnoreDifferences } from "./ignoreDifferences.ts";
import { checkResourceFilters } from "./settings.ts";
import { findUnknownOptions, hasOption, readApplicationOptions, readObjectOptions, syncOptionsKey } from "./syncOptions.ts";
import { findNewAnnotations, findTracker, findTrackingLabels } from "./tracking.ts";

export const argoApplication: Deployer = {
  discovery: applicationDiscovery,
  kind: "Application",
  manager: argo,
  isApplier: ({ manager }) => manager === argo || manager === "argocd-application-controller",
  chooseMethod,
  policy: createPolicy,
  prunePolicy: (config, live) => ({
    tool: "Argo CD",
    unit: describeController(config.controller),
    keptBecause: findKeepReason(config, live),
    keepAnnotation: `${syncOptionsKey}: Prune=false`,
  }),
  findTracker,
  inventory: readInventory,
  findCascade: findArgoCascade,
  settingsKey: ({ namespace }) =>
    namespace === undefined ? undefined : { apiVersion: "v1", kind: "ConfigMap", namespace, name: "argocd-cm" },
};

function chooseMethod(request: ApplyRequest, inferred: ApplyWith | undefined): ApplyWith {
  if (hasOption(request, "Replace=true") || readObjectOptions(request.live?.object).includes("Replace=true")) return "replace";
  if (readObjectOptions(request.manifest).includes("ServerSideApply=false")) return "client-side";
  if (hasOption(request, "ServerSideApply=true")) return "server-side";
  // Argo CD renders charts itself, so Helm's annotations in its managedFields entry do not make it Helm.
  return request.controller !== undefined || inferred === undefined || inferred === "helm3" ? "client-side" : inferred;
}

function createPolicy(request: ApplyRequest, method: ApplyWith): ApplyPolicy {
  const { controller } = request;
  const { ignore, unmodelled } = readIgnoreDifferences(request);
  const createsNamespace = readApplicationOptions(request).includes("CreateNamespace=true");
  const recreate = `To have Argo CD delete and recreate it at each sync, annotate it with ${syncOptionsKey}: Force=true,Replace=true`;
  return {
    tool: "Argo CD",
    paused: controller !== undefined && !isAutomated(request) ? "manual sync" : undefined,
    dropsUnknownFields: true,
    ignore,
    adoption: findAdoption(request),
    recreation: findForcedRecreation(request, method) ?? findBindingRecreation(request, method),
    createdNamespace: createsNamespace ? stringAt(controller?.value, "spec", "destination", "namespace") : undefined,
    trackingLabels: findTrackingLabels(request),
    newAnnotations: findNewAnnotations(request),
    replaceOption: "Replace=true",
    advice: {
      ignoreField: "To keep the live value, add it to ignoreDifferences of the Application, with RespectIgnoreDifferences=true",
      recreate: isUpdatedInPlace(request) ? undefined : recreate,
      createNamespace: "Add the sync option CreateNamespace=true to the Application",
      serverSideOption: "ServerSideApply=true",
    },
    warnings: [...checkForce(request, method), ...checkLiveReplace(request, method), ...checkSharedResource(request)],
    unmodelled: [...unmodelled, ...findUnknownOptions(request), ...checkResourceFilters(request)],
  };
}

/** Argo CD migrates one manager itself. kubectl's code, by which it applies, then migrates the owners of the last-applied annotation. */
function findAdoption(request: ApplyRequest): Adoption {
  const custom = stringAt(request.controller?.value, "metadata", "annotations", "argocd.argoproj.io/client-side-apply-migration-manager");
  const migrates = !readApplicationOptions(request).includes("ClientSideApplyMigration=false");
  return {
    entries: migrates ? [{ manager: custom || kubectlClientSide, operation: "Update" }] : [],
    includesLastAppliedOwners: true,
    because: custom && migrates ? "Argo CD 3.1 and later migrate it to server-side apply" : "Argo CD takes over the fields of that apply",
  };
}

/** The versions that read Replace and Force from the live object as well as from the manifest. */
const liveOptionVersions = "Argo CD 3.3 and later";

/** Force counts only as an annotation, not as an option of the Application. */
function isForced({ manifest, live }: ApplyRequest): boolean {
  return [manifest, live?.object].some((object) => readObjectOptions(object).includes("Force=true"));
}

/** Replace never deletes these kinds, since their contents would go with them. */
function isUpdatedInPlace(request: ApplyRequest): boolean {
  return ["CustomResourceDefinition", "Namespace"].includes(identifyObject(request).kind);
}

function findForcedRecreation(request: ApplyRequest, method: ApplyWith): Recreation | undefined {
  const replaces = method === "replace" || hasOption(request, "Replace=true");
  if (!isForced(request) || (replaces ? isUpdatedInPlace(request) : method === "server-side")) return undefined;
  const options = `${syncOptionsKey}: Force=true${replaces ? ",Replace=true" : ""}`;
  const dependsOnVersion = !readObjectOptions(request.manifest).includes("Force=true");
  const because = dependsOnVersion
    ? `${options} on the live object tells ${liveOptionVersions} to do so`
    : `${options} tells Argo CD to do so`;
  return { because, isUnconditional: replaces, dependsOnVersion };
}

/** `kubectl auth reconcile` runs before the apply, and recreates a binding whose roleRef changed. */
function findBindingRecreation(request: ApplyRequest, method: ApplyWith): Recreation | undefined {
  const { group, kind } = identifyObject(request);
  if (group !== "rbac.authorization.k8s.io" || !kind.endsWith("RoleBinding")) return undefined;
  if (method === "client-side") return { because: "Argo CD does that for bindings" };
  const [option, version] = method === "replace" ? ["Replace=true", "3.3"] : ["ServerSideApply=true", "3.4"];
  return { because: `With ${option} only Argo CD ${version} and earlier do that; later versions fail`, dependsOnVersion: true };
}

function checkForce(request: ApplyRequest, method: ApplyWith): readonly Statement[] {
  if (method !== "server-side" || !isForced(request) || hasOption(request, "Replace=true")) return [];
  const detail = "current versions of Argo CD reject Force=true with server-side apply";
  return [{ verdict: "mayFail", detail, advice: "Remove Force=true, also from the live object" }];
}

function checkLiveReplace(request: ApplyRequest, method: ApplyWith): readonly Statement[] {
  const isLiveOnly = readObjectOptions(request.live?.object).includes("Replace=true") && !hasOption(request, "Replace=true");
  // With Force the recreation is reported instead.
  if (method !== "replace" || !isLiveOnly || isForced(request)) return [];
  const detail = `replace the whole object in ${liveOptionVersions}: the live object has Replace=true`;
  return [{ verdict: "changes", detail, advice: `To prevent that, remove it from ${syncOptionsKey} there` }];
}

function checkSharedResource(request: ApplyRequest): readonly Statement[] {
  const { controller, live } = request;
  if (controller === undefined || live === undefined || !readApplicationOptions(request).includes("FailOnSharedResource=true")) return [];
  const tracker = findTracker(live.object, request);
  if (tracker === undefined || isSameTracker(tracker, controller)) return [];
  const detail = `FailOnSharedResource=true is set, and Application ${tracker.name} tracks this object`;
  return [{ verdict: "mayFail", detail, advice: "Keep the object in only one of them" }];
}

function isAutomated({ controller }: DeployerConfig): boolean {
  const automated = valueAt(controller?.value, "spec", "syncPolicy", "automated") ?? null;
  return automated !== null && valueAt(automated, "enabled") !== false;
}

function findKeepReason(config: DeployerConfig, live: Value): string | undefined {
  const option = [...readObjectOptions(live), ...readApplicationOptions(config)].find((candidate) => candidate.startsWith("Prune="));
  if (option === "Prune=false") return `the sync option ${option} keeps it`;
  if (option === "Prune=confirm") return `Argo CD asks first (${option})`;
  const prunes = isAutomated(config) && valueAt(config.controller?.value, "spec", "syncPolicy", "automated", "prune") === true;
  return prunes ? undefined : "only a sync with prune does";
}

function readInventory(application: Value): readonly ObjectKey[] {
  // A plugin may render other objects in the cluster than here.
  return stringAt(application, "status", "sourceType") === "Plugin" ? [] : listResources(application);
}
