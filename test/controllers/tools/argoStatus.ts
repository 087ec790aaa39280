/** Reads from the status of an Application or ApplicationSet what Argo CD did with a commit. */
import { getAt, type Json, listAt, type Manifest } from "../manifest.ts";
import { inClusterServer } from "./argoRepository.ts";

export const refreshAnnotations = {
  Application: { "argocd.argoproj.io/refresh": "normal" },
  ApplicationSet: { "argocd.argoproj.io/application-set-refresh": "true" },
} as const;

export function isArgoObject({ kind }: Manifest): boolean {
  return kind in refreshAnnotations;
}

/** The test cluster is the only one that Argo CD knows. */
export function deploysElsewhere(application: Manifest): boolean {
  const destination = getAt(application, "spec.destination") as Json | undefined;
  return destination !== undefined && destination.server !== inClusterServer && destination.name !== "in-cluster";
}

export function isSynced(application: Manifest | undefined): boolean {
  return getAt(application, "status.sync.status") === "Synced";
}

export function isOutOfSync(application: Manifest): boolean {
  return getAt(application, "status.sync.status") === "OutOfSync";
}

export function hasStartedSync(before: Manifest | undefined, after: Manifest): boolean {
  return getAt(before, "status.operationState.startedAt") !== getAt(after, "status.operationState.startedAt");
}

export function isAutomated(application: Manifest): boolean {
  const policy = getAt(application, "spec.syncPolicy.automated");
  return policy !== undefined && getAt(policy, "enabled") !== false;
}

/**
 * Whether a sync waits for a hook, a deletion or an object's health, or a deleted Application waits for its objects to
 * go, and no refresh is requested.
 */
export function awaitsEvent(application: Manifest): boolean {
  const isDeleted = application.kind === "Application" && application.metadata.deletionTimestamp !== undefined;
  const isSyncWaiting = /^waiting for /.test(String(getAt(application, "status.operationState.message")));
  return (isDeleted || isSyncWaiting) && !hasRefreshRequest(application);
}

function hasRefreshRequest({ metadata }: Manifest): boolean {
  const annotations = Object.keys(metadata.annotations ?? {});
  return Object.values(refreshAnnotations).some((request) => annotations.some((key) => key in request));
}

/** Whether a sync stands still until a person confirms it, or a sync window opens. */
function awaitsPermission(application: Manifest): boolean {
  return /waiting for pruning confirmation|blocked by sync window/i.test(
    String(getAt(application, "status.operationState.message")),
  );
}

/** Says why an Application is blocked, or why an ApplicationSet is rejected. */
export function findError(object: Manifest): string | undefined {
  const conditions = listAt(object, "status.conditions");
  if (object.kind === "ApplicationSet") {
    const error = conditions.find(({ type, status }) => type === "ErrorOccurred" && status === "True");
    return error && String(error.message);
  }
  const hasFailed = ["Failed", "Error"].includes(String(getAt(object, "status.operationState.phase")));
  if (hasFailed || awaitsPermission(object)) {
    const failures = listAt(object, "status.operationState.syncResult.resources").filter(
      ({ status, hookPhase }) => status === "SyncFailed" || hookPhase === "Failed",
    );
    return (
      failures.map(({ kind, name, message }) => `${kind} ${name}: ${message}`)[0] ??
      String(getAt(object, "status.operationState.message"))
    );
  }
  const error = conditions.find(({ type }) => String(type).endsWith("Error"));
  return error && `${error.type}: ${error.message}`;
}

export function isBusy(object: Manifest): boolean {
  if (object.metadata.deletionTimestamp !== undefined) return true;
  if ((object.metadata.annotations as Json | undefined)?.["argocd.argoproj.io/skip-reconcile"] === "true") return false;
  const hasRequest = hasRefreshRequest(object);
  // The ApplicationSet controller leaves the request in place if it cannot generate.
  if (object.kind === "ApplicationSet")
    return findError(object) === undefined && (hasRequest || object.status === undefined);
  const isSyncing = object.operation !== undefined || getAt(object, "status.operationState.phase") === "Running";
  return hasRequest || getAt(object, "status.sync.status") === undefined || (isSyncing && !awaitsPermission(object));
}
