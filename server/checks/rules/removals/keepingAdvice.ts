/** Finds a way to keep the live fields that an apply removes, and simulates it. */

import { equalPaths, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldSetFromPaths } from "../../../../shared/fieldpath/set.ts";
import { isAutoscaled } from "../../../../shared/ownership/consequences/controllers.ts";
import { toServerSideApplier } from "../../../../shared/ownership/consequences/migration.ts";
import { replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { copyFieldsFromLive } from "../../../../shared/ownership/model/ignoredFields.ts";
import type { DecidedApplier, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import type { RemovedField } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findDroppedFields } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { isInjectedCertificate } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import { adviseAddingField, isFromChart } from "../advice/charts.ts";
import {
  buildLastAppliedRemoval,
  buildOverdueRemoval,
  isLeftToOwner,
  lastAppliedRemovalInstruction,
  listFieldsForOwners,
} from "../advice/lastApplied.ts";
import { adviseAgainstReplacing } from "../advice/replacing.ts";
import { isSecretData } from "../advice/secrets.ts";
import { isLiveObjectEffect, simulateCommand } from "../commands/simulateCommand.ts";
import { planDisowning } from "../retirement/disownFields.ts";
import type { SimulatedAdvice } from "../threeWayDiff/simulatedAdvice.ts";
import { acceptAdvice } from "../threeWayDiff/simulatedAdvice.ts";
/** Undefined if no way passes its simulation. */
export function simulateKeepingFields(
  snapshot: Snapshot,
  fields: readonly RemovedField[],
): SimulatedAdvice | undefined {
  const { applier, scalerName } = snapshot;
  if (!applier.decided) return undefined;
  if (applier.with === "replace")
    return simulateApplyingInstead(snapshot, applier, fields) ?? simulateAdding(snapshot, fields);
  const leftFields = fields.filter((field) => isLeftToOwner(snapshot, field));
  if (leftFields.length > 0) {
    const command = buildOverdueRemoval(snapshot, ...leftFields.map(({ path }) => path));
    return simulateForgetting(
      snapshot,
      leftFields,
      command,
      fields.length > 1 ? formatFieldPaths(leftFields) : undefined,
    );
  }
  // Setting the count in the values is no cure for a chart that hands it to an autoscaler.
  if (scalerName !== undefined && isFromChart(snapshot) && fields.every(isReplicaCount))
    return simulateHandOver(snapshot, fields);
  const [first] = fields;
  const isSingleReset = fields.length === 1 && first !== undefined && typeof first.becomes !== "string";
  if (isSingleReset && applier.with === "client-side")
    return simulateForgetting(snapshot, fields, buildLastAppliedRemoval(snapshot, first.path));
  return simulateAdding(snapshot, fields);
}

function simulateForgetting(
  snapshot: Snapshot,
  fields: readonly RemovedField[],
  command: AdvisedCommand | undefined,
  names?: string,
): SimulatedAdvice | undefined {
  const [{ live, becomes } = { live: null, becomes: "none" }] = fields;
  const kept = names ?? (typeof becomes === "string" ? "it" : formatShortValue(live, 40));
  // One command covers all the fields that the file has left to others.
  const coveredFields = listFieldsForOwners(snapshot).map((path) => ({ path }));
  const advice = { advice: `To keep ${kept}, first ${lastAppliedRemovalInstruction}`, command };
  return acceptAdvice(snapshot, runCommand(snapshot, command), fields, advice, coveredFields);
}

function simulateHandOver(snapshot: Snapshot, fields: readonly RemovedField[]): SimulatedAdvice | undefined {
  const { applier, policy, scalerName } = snapshot;
  if (applier.decided && applier.with === "helm3" && policy?.isCommand) {
    // Helm 3 removes what its last release had, whoever owns it, so only a server-side upgrade can keep the count.
    const serverSide = { ...snapshot, applier: { ...toServerSideApplier(applier), force: true } };
    const advice = `${scalerName} takes over only after this reset. To avoid it, upgrade with Helm 4 and --server-side=true, for which kubectl ownership resolve gives one step to run first`;
    return acceptAdvice(snapshot, serverSide, fields, { advice });
  }
  // A controller may apply the old revision again at any time, which would undo the command.
  const command = policy?.isCommand
    ? planDisowning(snapshot, [replicasPath], (after) => !findDroppedFields(after).removed.some(isReplicaCount))
    : undefined;
  const advice = `${scalerName} takes over only after this reset. To avoid it, give up Helm's ownership of replicas first`;
  return acceptAdvice(snapshot, runCommand(snapshot, command), fields, {
    advice,
    command: command && { ...command, runsFirst: true },
  });
}

/** Every replace deletes what others have written, under whichever field manager. */
function simulateApplyingInstead(
  snapshot: Snapshot,
  applier: DecidedApplier,
  fields: readonly RemovedField[],
): SimulatedAdvice | undefined {
  if (fields.every(({ others }) => others.length === 0)) return undefined;
  const advice = `To keep ${pluralize(fields.length, "it", "them")}, ${adviseAgainstReplacing(snapshot)}`;
  return acceptAdvice(snapshot, { ...snapshot, applier: { ...applier, with: "client-side" } }, fields, { advice });
}

/** A Secret's value belongs in no file, and a copy of a controller's value is soon out of date. */
export function canBeCopiedIntoFile(
  snapshot: Snapshot,
  { path, others }: Pick<RemovedField, "path" | "others">,
): boolean {
  if (isSecretData(snapshot, path) || isInjectedCertificate(snapshot, path)) return false;
  return !equalPaths(path, replicasPath) || !isAutoscaled(snapshot, others);
}

/** Whether a chart's values can set a field is not known without a rendering. */
function simulateAdding(snapshot: Snapshot, fields: readonly RemovedField[]): SimulatedAdvice | undefined {
  const { object, kind } = snapshot;
  if (isFromChart(snapshot) || !fields.every((field) => canBeCopiedIntoFile(snapshot, field))) return undefined;
  const paths = fieldSetFromPaths(fields.map(({ path }) => path));
  const value = copyFieldsFromLive(object.value, getUpToDateLiveObject(snapshot.live), paths, kind.type);
  const pronoun = pluralize(fields.length, "it", "them");
  return acceptAdvice(snapshot, { ...snapshot, object: { ...object, value } }, fields, {
    advice: `To keep ${pronoun}, ${adviseAddingField(snapshot, pronoun)}`,
  });
}

function runCommand(snapshot: Snapshot, command: AdvisedCommand | undefined): Snapshot | undefined {
  return command !== undefined && isLiveObjectEffect(command.effect)
    ? simulateCommand(snapshot, command.effect)
    : undefined;
}

function isReplicaCount({ path }: RemovedField): boolean {
  return isAtOrBelow(path, replicasPath);
}
