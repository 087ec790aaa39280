/**
 * Checks whether an advised command is harmful, by simulating it and running all rules on the deployer's next apply.
 * Invariant: no command is offered after which that apply loses data, cuts replicas, or drops a finalizer or an injected
 * certificate, unless it would do so anyway. The user's severities and suppressions do not affect this check.
 */

import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { asMap, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { CommandEffect, LiveObjectEffect } from "../../../../shared/ownership/model/commandEffect.ts";
import type { DataEvidence } from "../../../../shared/ownership/model/data.ts";
import {
  type DecidedApplier,
  getUpToDateLiveObject,
  type Snapshot,
} from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import { listInjectedCertificates } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { predict, predictObjectAfterApply } from "../../../../shared/ownership/prediction/predict.ts";
import { getDecisiveSnapshot } from "../../../../shared/ownership/refusals/decisiveWrite.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { describeDataLostByDeletion, getDataEvidence, readReplicas } from "../advice/dataLoss.ts";
import { certificateHarm } from "../retirement/protectedFields.ts";
import type { RuleFinding } from "../rule.ts";
import { rules } from "../rules.ts";
import { findCrdApplyHarm } from "./crdApplyHarm.ts";
import { findRollbackHarm } from "./rollbackHarm.ts";
import { isLiveObjectEffect, simulateCommand } from "./simulateCommand.ts";

/**
 * Describes the harm that a command would do, phrased to follow "it would"; undefined if there is none. `snapshot` is
 * undefined if the command belongs to a finding about a whole apply unit rather than one object.
 */
export function findCommandHarm(effect: CommandEffect, snapshot: Snapshot | undefined): string | undefined {
  if (isLiveObjectEffect(effect))
    return snapshot === undefined
      ? unpredictableHarm
      : getOrCompute(getHarmCache(snapshot), effect, () => [findHarmToLiveObject(snapshot, effect)])[0];
  switch (effect.kind) {
    case "deleteRemovedObject":
      return describeDeletionHarm(effect.live, { dataKinds: effect.dataKinds });
    case "keepRemovedObject":
      return effect.isKeptByNextRun ? undefined : "not keep the object";
    case "applyCrds":
      return findCrdApplyHarm(effect.crds);
    case "rollBackRelease":
      return findRollbackHarm(effect.objects, { dataKinds: effect.dataKinds });
    case "installPlugin":
    case "rewriteStoredRelease":
      return undefined;
  }
}

/**
 * Caches the harm per command, because one old managedFields entry can cause hundreds of conflicts that all offer the
 * same command.
 */
const getHarmCache = memoize((_: Snapshot) => new Map<LiveObjectEffect, readonly (string | undefined)[]>());

const unpredictableHarm = "have an effect that cannot be predicted";

function findHarmToLiveObject(snapshot: Snapshot, effect: LiveObjectEffect): string | undefined {
  const after = simulateCommand(snapshot, effect);
  if (after === undefined) return "live" in snapshot.live ? "be refused by the API server" : unpredictableHarm;
  if (effect.kind !== "delete") return findNextRunHarm(snapshot, after);
  const deletionHarm = effect.orphans
    ? undefined
    : describeDeletionHarm(getUpToDateLiveObject(snapshot.live), getDataEvidence(snapshot));
  const failsToCreate = listUnfilteredFindings(after).some(({ severity }) => severity === "error");
  return (
    deletionHarm ??
    (failsToCreate ? "delete an object that the apply then fails to create" : findNextRunHarm(snapshot, after))
  );
}

function describeDeletionHarm(live: Value | undefined, evidence?: DataEvidence): string | undefined {
  const lostData = describeDataLostByDeletion(live, evidence);
  return lostData && `delete the ${stringAt(live, "kind")}${lostData}`;
}

/** Describes the harm that the deployer's next run would do after a command, and would not do without it. */
export function findNextRunHarm(before: Snapshot, after: Snapshot): string | undefined {
  const getKey = ({ code, path }: UnfilteredFinding): string => `${code} ${printPath(path)}`;
  const isNew = (loss: UnfilteredFinding): boolean =>
    !listLosses(before).some((known) => getKey(known) === getKey(loss));
  const loss = listLosses(after).find(isNew);
  if (loss !== undefined) return `lose data (${loss.detail})`;
  const live = getUpToDateLiveObject(before.live);
  const result = after.live.state === "absent" ? after.object.value : predictObjectAfterApply(after);
  if (live === undefined) return undefined;
  const predictBaseline = (): Value => predictObjectAfterApply(before) ?? live;
  return (
    (result === undefined ? undefined : compareResults(after, live, result, predictBaseline)) ??
    describeLostCertificate(before, getUpToDateLiveObject(after.live) ?? result, () => live) ??
    describeLostCertificate(before, result, predictBaseline)
  );
}

/**
 * Describes the harm of migrating to server-side apply, in which the tool applies, merges the client-side managedFields
 * entries into its own, and applies again. `result` is the object after the migration.
 */
export function findMigrationHarm(snapshot: Snapshot, applier: DecidedApplier, result: Value): string | undefined {
  const live = getUpToDateLiveObject(snapshot.live);
  const firstApply = { ...snapshot, applier: { ...applier, force: true } };
  if (live === undefined) return undefined;
  return (
    compareResults(firstApply, live, result, () => live) ??
    describeLostCertificate(snapshot, result, () => live) ??
    findNextRunHarm(snapshot, firstApply)
  );
}

function compareResults(after: Snapshot, live: Value, result: Value, predictBaseline: () => Value): string | undefined {
  return (
    describeReplicaCut(after, live, result, predictBaseline) ??
    describeLostSecretKeys(live, result, predictBaseline) ??
    // If the command deletes the object, its finalizers run as usual, so they do not count as dropped.
    (after.live.state === "absent" ? undefined : describeDroppedFinalizers(live, result, predictBaseline))
  );
}

/**
 * Describes a drop in the replica count that would not happen without the command. Returns undefined if the file sets
 * `replicas`: that count is the user's choice, and the finding on `replicas` reports it.
 */
function describeReplicaCut(
  { object }: Snapshot,
  live: Value,
  result: Value,
  predictBaseline: () => Value,
): string | undefined {
  if (valueAt(live, "spec", "replicas") === undefined || valueAt(object.value, "spec", "replicas") !== undefined)
    return undefined;
  const liveCount = readReplicas(live);
  const newCount = readReplicas(result);
  if (liveCount === undefined || newCount === undefined || newCount >= liveCount) return undefined;
  return newCount < (readReplicas(predictBaseline()) ?? liveCount)
    ? `cut replicas from ${liveCount} to ${newCount}`
    : undefined;
}

function describeLostSecretKeys(live: Value, result: Value, predictBaseline: () => Value): string | undefined {
  if (stringAt(live, "kind") !== "Secret") return undefined;
  const listKeys = (object: Value): readonly string[] => [
    ...asMap(valueAt(mergeStringDataIntoData(object), "data")).keys(),
  ];
  const keptKeys = new Set(listKeys(result));
  const baselineKeys = new Set(listKeys(predictBaseline()));
  const lostKeys = listKeys(live).filter((key) => !keptKeys.has(key) && baselineKeys.has(key));
  return lostKeys.length === 0 ? undefined : `delete ${formatList(lostKeys)} from the Secret`;
}

/** Compares values, so it also notices a certificate that goes with its parent, or that a placeholder overwrites. */
function describeLostCertificate(
  before: Snapshot,
  result: Value | undefined,
  predictBaseline: () => Value,
): string | undefined {
  if (result === undefined) return undefined;
  const { live, kind } = before;
  const isLost = listInjectedCertificates(before).some((path) => {
    const certificate = valueAtPath(getUpToDateLiveObject(live), path, kind.type);
    const isIn = (object: Value): boolean =>
      valueAtPath(mergeStringDataIntoData(object), path, kind.type) === certificate;
    return !isIn(result) && isIn(predictBaseline());
  });
  return isLost ? certificateHarm : undefined;
}

function describeDroppedFinalizers(live: Value, result: Value, predictBaseline: () => Value): string | undefined {
  const listFinalizers = (object: Value): readonly string[] => stringsAt(object, "metadata", "finalizers");
  const dropped = listFinalizers(live).filter(
    (name) => !listFinalizers(result).includes(name) && listFinalizers(predictBaseline()).includes(name),
  );
  return dropped.length === 0 ? undefined : `drop the finalizer ${formatList(dropped)}`;
}

function listLosses(snapshot: Snapshot): readonly UnfilteredFinding[] {
  return listUnfilteredFindings(snapshot).filter(
    ({ verdict, dataLoss }) => verdict === "losesData" || dataLoss === true,
  );
}

type UnfilteredFinding = RuleFinding & { readonly code: string };

/**
 * Lists the findings of all rules, with their default severities and without the user's suppressions. The commands in
 * these findings are not checked for harm, which would recurse.
 */
const listUnfilteredFindings: (snapshot: Snapshot) => readonly UnfilteredFinding[] = memoize((snapshot) => {
  if (getDecisiveSnapshot(snapshot) !== snapshot) return listUnfilteredFindings(getDecisiveSnapshot(snapshot));
  const findings: UnfilteredFinding[] = [];
  for (const { code, severity, check } of rules)
    if (severity !== "off")
      check(snapshot, predict(snapshot), (finding) => findings.push({ code, severity, ...finding }));
  return findings;
});
