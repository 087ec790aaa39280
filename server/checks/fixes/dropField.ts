import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../../shared/fieldpath/value.ts";
import { keepsLiveValueIfOmitted } from "../../../shared/ownership/fields/droppedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/fields/injectedFields.ts";
import { type ContestedField, type FieldConflict, findContestedField } from "../../../shared/ownership/predict.ts";
import { classifyManager } from "../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatShortValue } from "../../../shared/ownership/words.ts";
import { findDefaultOfLiveField } from "../../../shared/ownership/writes/defaults.ts";
import { findRemainingOwners, isRequiredField } from "../../../shared/ownership/writes/withoutField.ts";
import { dropsLastingEdit } from "../rules/advice/controllers.ts";
import type { FixProposal, FixProvider } from "./fix.ts";
import { findFlippingField } from "./flippingField.ts";
import {
  findResetPrevention,
  getInitialReplicas,
  keepsLiveValue,
  keepsWritingField,
  listSameFields,
  mayKeepWritingField,
  withoutManifestFields,
} from "./leaveField.ts";
import { droppedEditRemark, fitFieldIntoTitle } from "./titles.ts";

/**
 * Leaves a field to its owner by removing it, and any emptied parent, from the manifest. The live object keeps the field, but the file must
 * still create the same object on an empty cluster. The fix is therefore preferred only for fields that are injected on every cluster and,
 * on explicit request, for autoscaled replicas.
 */
export const dropField: FixProvider = {
  id: "drop-field",
  findingCodes: ["apply-conflict", "takes-over", "replaces-list", "contested-field"],
  propose({ snapshot, code, path }) {
    const contestedField = findContestedField(snapshot, path);
    if (contestedField === undefined) return proposeRemovalOfFlippingField(snapshot, path);
    if (!canLeaveFieldToOtherManager(snapshot, contestedField.conflict))
      return proposeRemovalAfterCommand(snapshot, code, contestedField.conflict);
    const composeTitle = (name: string): string => `Remove ${name} from the file`;
    const removal = { link: "Remove from file", fieldRemovals: [{ path }] };
    if (dropsLastingEdit(snapshot, contestedField.conflict))
      return {
        ...removal,
        title: fitFieldIntoTitle(path, (name) => composeTitle(name) + droppedEditRemark),
        shortTitle: `Remove it${droppedEditRemark}`,
      };
    const isSetOnEveryCluster = isFilledByClusterIfOmitted(snapshot, path, contestedField.conflict.managers);
    const initialReplicas = isSetOnEveryCluster ? undefined : getInitialReplicas(snapshot, contestedField.conflict);
    const isResetByHelm3 = initialReplicas !== undefined && snapshot.applier.decided && snapshot.applier.with === "helm3";
    const remarks = [
      ...describeRemovalResult(snapshot, contestedField),
      ...(initialReplicas === undefined ? [] : [isResetByHelm3 ? `${initialReplicas} at first` : `${initialReplicas} in a new cluster`]),
    ];
    const [title, shortTitle] = [fitFieldIntoTitle(path, composeTitle, remarks), fitFieldIntoTitle(path, composeTitle)];
    const preferred = isSetOnEveryCluster || (initialReplicas !== undefined && !isResetByHelm3);
    return { ...removal, title, shortTitle, remarks, preferred, isSkippedOnSave: initialReplicas !== undefined };
  },
};

/** The file holds the field at the moment, so the next apply may reset it until the other manager writes again. The title says so. */
function proposeRemovalOfFlippingField(snapshot: Snapshot, path: FieldPath): FixProposal | readonly [] {
  if (findFlippingField(snapshot, path) === undefined || isRequiredField(snapshot.object, path)) return [];
  const defaultValue = findDefaultOfLiveField(snapshot, path);
  const reset = typeof defaultValue === "string" ? "resets it" : `resets it to ${formatShortValue(defaultValue.value, 12)}`;
  const remark = keepsLiveValue(withoutManifestFields(snapshot, [path]), path) ? "" : ` (${reset} at first)`;
  const title = fitFieldIntoTitle(path, (name) => `Leave ${name} to its owner${remark}`);
  return { title, link: title, fieldRemovals: [{ path }] };
}

/** Never preferred: "Fix all" and saving would make the edit without the command, and the next apply would reset the field. */
function proposeRemovalAfterCommand(snapshot: Snapshot, code: string, conflict: FieldConflict): FixProposal | readonly [] {
  const { path } = conflict;
  const paths = keepsWritingField(snapshot, conflict) ? listSameFields(snapshot, conflict) : [path];
  const prevention = mayKeepWritingField(snapshot, conflict) ? findResetPrevention(snapshot, ...paths) : undefined;
  if (prevention === undefined || isRequiredField(snapshot.object, path)) return [];
  const composeTitle = (name: string): string => `Remove ${paths.length > 1 ? `each ${name}` : name} and copy the command to run first`;
  return {
    title: fitFieldIntoTitle(paths.length > 1 ? path.slice(-1) : path, composeTitle),
    fieldRemovals: paths.map((removedPath) => ({ path: removedPath })),
    resolves: paths.map((resolvedPath) => ({ snapshot, code, path: resolvedPath })),
    copies: prevention.command.line,
    afterCommand: () => withoutManifestFields(prevention.snapshot, paths),
  };
}

/**
 * Whether an active manager keeps the field in the live object and the manifest stays valid without it. A client-side apply removes a field
 * it sent before, even if another manager now owns it. Helm 3 always does so, which is acceptable only for replicas, because the autoscaler
 * restores them.
 */
function canLeaveFieldToOtherManager(snapshot: Snapshot, conflict: FieldConflict): boolean {
  const { applier } = snapshot;
  const isPatch = applier.decided && applier.with !== "server-side";
  if (
    isPatch &&
    !keepsLiveValueIfOmitted(snapshot, conflict) &&
    !(applier.with === "helm3" && getInitialReplicas(snapshot, conflict) !== undefined)
  )
    return false;
  const entriesKeepingField = findRemainingOwners(snapshot, conflict);
  return (
    entriesKeepingField.some((owner) => classifyManager(snapshot, owner).kind !== "nobody") &&
    !isRequiredField(snapshot.object, conflict.path)
  );
}

/** A remark for the title, such as "5 stays". If every apply forces the field, the live value may not be the other manager's. */
function describeRemovalResult(snapshot: Snapshot, { conflict, taken }: ContestedField): readonly string[] {
  const { live } = conflict;
  if (taken) return ["others decide"];
  if (live === undefined || !keepsLiveValueIfOmitted(snapshot, conflict)) return [];
  return isList(live) || isMap(live) || String(live).length > 12 ? ["stays in this cluster"] : [`${formatShortValue(live)} stays`];
}
