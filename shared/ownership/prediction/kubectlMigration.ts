/**
 * What `kubectl apply --server-side` does after its first request if the object was applied client-side before. It
 * merges the client-side managedFields entries into its own and applies again, which removes the fields that the
 * manifest lacks. No dry run shows this. Counterpart in Go: `applyOneObject` of kubectl.
 *
 * An object without managedFields takes the same two steps under a controller, since its entry exists only after the
 * first: Argo CD runs kubectl's code, and Flux adopts the entry when it next reconciles.
 */

import { upgradeManagedFields } from "../../apply/csaUpgrade.ts";
import { kubectlManager, lastAppliedPath } from "../../apply/lastApplied.ts";
import { withoutManagedFields } from "../../apply/liveObject.ts";
import { decodeManagedFields, encodeManagedFields } from "../../apply/managedFields.ts";
import type { ApplyOutcome, ManagedFieldsEntry, ServerSideApplyRequest } from "../../apply/model.ts";
import { predictApply } from "../../apply/predictApply.ts";
import { compareUtf8Strings, equalValues } from "../../fieldpath/compare.ts";
import { createFieldSet, difference, fieldSetFromPaths, has, iteratePaths, leaves } from "../../fieldpath/set.ts";
import { stringAt } from "../../fieldpath/value.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { compareLiveValueWithDefault } from "../model/defaults.ts";
import type { LiveObject, Snapshot } from "../model/snapshot.ts";
import { adoptsFirstEntry, getLiveWithAdoptedEntries, hasLastAppliedAnnotation } from "../owners/deployers.ts";
import { getForceConflictsOption } from "../owners/managers.ts";
import { beforeFirstApplyManager, fluxManager } from "../owners/managerTable.ts";
import { ownsLastAppliedAnnotation, readLastAppliedObject } from "../owners/owners.ts";

/** Whether kubectl migrates the live object in this apply. A manager name that is not known counts as kubectl's. */
export function isMigratedByKubectl({ applier, live, skippedMigration }: Snapshot): boolean {
  if (!applier.decided || applier.with !== "server-side" || live.state !== "live" || skippedMigration) return false;
  const { managedFields } = live.live;
  // The server gives an object without managedFields an Update entry that owns all of it.
  const hasClientSideEntry =
    managedFields.length === 0 ? hasLastAppliedAnnotation(live.live) : managedFields.some(ownsLastAppliedAnnotation);
  return hasClientSideEntry && getForceConflictsOption(applier.manager)?.tool === "kubectl";
}

/** Whether the applier takes over entries after its first request, and sends a second. */
export function hasSecondApply(snapshot: Snapshot): boolean {
  const { applier, live, skippedMigration } = snapshot;
  if (!applier.decided || applier.with !== "server-side" || live.state !== "live" || skippedMigration) return false;
  return isMigratedByKubectl(snapshot) || adoptsFirstEntry(snapshot, live.live);
}

/** Continues the outcome of the first request. kubectl only warns if the second one fails. */
export function completeMigration(
  snapshot: Snapshot,
  request: ServerSideApplyRequest,
  first: ApplyOutcome,
): ApplyOutcome {
  if (first.verdict === "conflict")
    return { ...first, predictWithForce: () => completeMigration(snapshot, request, first.predictWithForce()) };
  if (first.verdict !== "accepted" || request.live === undefined) return first;
  const lastLive = request.live;
  // Without an annotation to remove, only Flux gets here. It does not apply an object in which nothing differs.
  if (
    !hasLastAppliedAnnotation(lastLive) &&
    snapshot.policy?.managerAdoption?.followsDryRun &&
    equalValues(first.object, withoutManagedFields(lastLive.object))
  )
    return first;
  const managedFields = first.managedFields.map((entry) =>
    ownsLastAppliedAnnotation(entry) || entry.manager === beforeFirstApplyManager
      ? withoutUnknownDefaults(snapshot, lastLive, entry)
      : entry,
  );
  const live = takeOverAfterApply({ ...lastLive, object: first.object, managedFields }, snapshot, request.manager);
  const second = predictApply({ ...request, live });
  return second.verdict === "accepted" ? { ...second, unchanged: false } : first;
}

/**
 * An Update entry also owns what the server filled in. The server fills that in again after the second request, and
 * leaves it without an owner. Where the default is not known, the live value stands for it.
 */
function withoutUnknownDefaults(snapshot: Snapshot, live: LiveObject, entry: ManagedFieldsEntry): ManagedFieldsEntry {
  const lastApplied = readLastAppliedObject(live);
  const defaultedPaths = [...iteratePaths(leaves(difference(entry.fields, createFieldSet(lastAppliedPath))))].filter(
    (path) =>
      valueAtPath(lastApplied, path, snapshot.kind.type) === undefined &&
      compareLiveValueWithDefault(snapshot, path) === "unknown",
  );
  return { ...entry, fields: difference(entry.fields, fieldSetFromPaths(defaultedPaths)) };
}

/** The live object between the two requests. */
export function takeOverAfterApply(live: LiveObject, snapshot: Snapshot, manager: string): LiveObject {
  if (manager === fluxManager) return getLiveWithAdoptedEntries(snapshot, live);
  const owners = new Set(live.managedFields.filter(ownsLastAppliedAnnotation).map((entry) => entry.manager));
  const prepared = manager === kubectlManager ? addLastAppliedEntry(live) : live;
  return mergeUpdateEntries(prepared, [...owners].sort(compareUtf8Strings), manager);
}

/** Merges the client-side managers' Update entries into the server-side manager's Apply entry. */
export function mergeUpdateEntries(
  live: LiveObject,
  clientSideManagers: readonly string[],
  serverSideManager: string,
): LiveObject {
  const { entries = [] } = upgradeManagedFields(encodeManagedFields(live.managedFields), {
    clientSideManagers,
    serverSideManager,
    subresource: "",
  });
  return {
    ...live,
    managedFields: decodeManagedFields(new Map([["metadata", new Map([["managedFields", entries]])]])).entries,
  };
}

/**
 * With its default manager name, kubectl preserves the last-applied annotation through a separate managedFields entry.
 */
function addLastAppliedEntry(live: LiveObject): LiveObject {
  const isOwnedByApplyEntry = live.managedFields.some(
    ({ operation, fields }) => operation === "Apply" && has(fields, lastAppliedPath),
  );
  const apiVersion = stringAt(live.object, "apiVersion");
  if (isOwnedByApplyEntry || apiVersion === undefined || !hasLastAppliedAnnotation(live)) return live;
  const entry: ManagedFieldsEntry = {
    manager: "kubectl-last-applied",
    operation: "Apply",
    apiVersion,
    subresource: "",
    time: undefined,
    fields: createFieldSet(lastAppliedPath),
  };
  return { ...live, managedFields: [...live.managedFields, entry] };
}
