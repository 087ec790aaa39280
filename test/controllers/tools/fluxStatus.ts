/** Reads from the status of a Kustomization or HelmRelease whether its controller is done with a commit. */
import { getAt, type Json, listAt, type Manifest } from "../manifest.ts";

/** `idle`: it is suspended, or waits for a unit that will not become ready. */
export type Progress = "pending" | "idle" | "ready" | "failed";

/** Reasons of Ready=False after which the controller goes on by itself. */
const transientReasons = new Set(["DependencyNotReady", "SourceNotReady", "UninstallSucceeded", "HealthCheckCanceled"]);

export const requestAnnotation = "reconcile.fluxcd.io/requestedAt";

export function findCondition(object: Manifest, type: string): Json | undefined {
  return listAt(object, "status.conditions").find((condition) => condition.type === type);
}

function readProgress(object: Manifest, hasSeenCommit: boolean): Progress {
  const ready = findCondition(object, "Ready");
  if (object.metadata.deletionTimestamp !== undefined) return "pending";
  if (getAt(object, "spec.suspend") === true) return "idle";
  if (!hasSeenCommit || ready === undefined || ready.observedGeneration !== object.metadata.generation)
    return "pending";
  if (ready.status === "Unknown" || transientReasons.has(String(ready.reason))) return "pending";
  if (ready.status === "False") return "failed";
  return findCondition(object, "Reconciling") === undefined ? "ready" : "pending";
}

export function readKustomizationProgress(object: Manifest, siblings: readonly Manifest[], revision: string): Progress {
  const reason = findCondition(object, "Ready")?.reason;
  const isBlocked = listAt(object, "spec.dependsOn").some(({ name }) => {
    const dependency = siblings.find(({ metadata }) => metadata.name === name);
    return (
      dependency === undefined || ["idle", "failed"].includes(readKustomizationProgress(dependency, siblings, revision))
    );
  });
  if (isBlocked && reason === "DependencyNotReady" && object.metadata.deletionTimestamp === undefined) return "idle";
  // A missing path fails before the revision is noted.
  return readProgress(
    object,
    getAt(object, "status.lastAttemptedRevision") === revision || reason === "ArtifactFailed",
  );
}

/** Whether a Kustomization's status is from before its source had an artifact, which it has by now. */
export function hasYetToSeeArtifact(object: Manifest, publishedSources: readonly Manifest[]): boolean {
  if (
    !String(findCondition(object, "Ready")?.message).startsWith("Source artifact not found") ||
    getAt(object, "spec.suspend") === true
  )
    return false;
  const [name, namespace = object.metadata.namespace] = ["name", "namespace"].map((key) =>
    getAt(object, `spec.sourceRef.${key}`),
  );
  return publishedSources.some(({ metadata }) => metadata.name === name && metadata.namespace === namespace);
}

/**
 * Whether a Kustomization still waits for dependencies that are ready by now, and has no request that it has yet to
 * handle.
 */
export function isDue(object: Manifest, siblings: readonly Manifest[], revision: string): boolean {
  const request = (object.metadata.annotations as Json | undefined)?.[requestAnnotation];
  if (findCondition(object, "Ready")?.reason !== "DependencyNotReady" || getAt(object, "spec.suspend") === true)
    return false;
  const isReady = ({ name }: Json): boolean =>
    siblings.some(
      (sibling) => sibling.metadata.name === name && readKustomizationProgress(sibling, siblings, revision) === "ready",
    );
  return request === getAt(object, "status.lastHandledReconcileAt") && listAt(object, "spec.dependsOn").every(isReady);
}

/** `request` is the value of the annotation that asked for the reconciliation. */
export function readReleaseProgress(object: Manifest, helmCharts: readonly Manifest[], request: string): Progress {
  const chart = helmCharts.find(
    ({ metadata }) => `${metadata.namespace}/${metadata.name}` === getAt(object, "status.helmChart"),
  );
  const hasSeenChart = getAt(object, "status.lastAttemptedRevision") === getAt(chart, "status.artifact.revision");
  return readProgress(object, hasSeenChart && getAt(object, "status.lastHandledReconcileAt") === request);
}
