/** Turns the outcome of a dry run into the answer that replaces a snapshot's prediction. */
import type { DryRunOutcome } from "../../../apply/dryRunOutcome.ts";
import { withoutLastApplied } from "../../../apply/lastApplied.ts";
import { withoutManagedFields } from "../../../apply/liveObject.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { field } from "../../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import { asMap, type Value, valueAt, withEntry } from "../../../fieldpath/value.ts";
import { withServerAnswer } from "../../model/serverAnswer.ts";
import { decodeLiveObject, getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { serverSetMetadataFields } from "../../prediction/fields/exportLeftovers.ts";
import { findDoubtAboutAnswer, isRefusalPredicted } from "./isolation.ts";

/** `outcome` is that of this snapshot's request, masked. The snapshot stays as it is if the outcome adds nothing. */
export function withDryRunOutcome(snapshot: Snapshot, outcome: DryRunOutcome): Snapshot {
  if (findDoubtAboutAnswer(snapshot, outcome) !== undefined) return snapshot;
  if (outcome.kind === "refused") {
    if (isRefusalPredicted(snapshot, outcome)) return snapshot;
    const isByPolicy = outcome.origin === "policy";
    const verdict = outcome.code === 409 && !isByPolicy ? "conflict" : "refused";
    return withServerAnswer(snapshot, { kind: "refused", verdict, message: outcome.message, isByPolicy });
  }
  const liveObject = getUpToDateLiveObject(snapshot.live);
  if (liveObject === undefined && snapshot.live.state !== "absent") return snapshot;
  const before = liveObject === undefined ? undefined : withoutManagedFields(liveObject);
  const { object: returned, managedFields } = decodeLiveObject(outcome.object);
  const object = listBookkeepingKeys(snapshot).reduce((value, keys) => copyEntry(value, before, keys), returned);
  const isSame = before !== undefined && equalValues(withoutLastApplied(object), withoutLastApplied(before));
  const verdict = before === undefined ? "creates" : isSame ? "unchanged" : "changes";
  return withServerAnswer(snapshot, { kind: "accepted", verdict, result: { object, managedFields } });
}

/** In these annotations a mutator records what it did to the last request, so they change while the object does not. */
const admissionRecords: readonly string[] = [
  "autopilot.gke.io/resource-adjustment",
  "autopilot.gke.io/warden-version",
  "gatekeeper.sh/mutation-id",
  "gatekeeper.sh/mutations",
  "kyverno.io/verify-images",
  "policies.kyverno.io/last-applied-patches",
];

/** What is no change by the apply. That includes the status, which may have moved on since the object was read. */
function listBookkeepingKeys({ kind, object }: Snapshot): readonly (readonly string[])[] {
  return [
    ...serverSetMetadataFields.map((name) => ["metadata", name]),
    ...admissionRecords
      .map((name) => ["metadata", "annotations", name])
      .filter((keys) => valueAt(object.value, ...keys) === undefined),
    ...(hasAtOrBelow(kind.resetFields, [field("status")]) ? [["status"]] : []),
  ];
}

/** Gives `target` the entry that `source` has at these keys, or none. A map that this empties is removed. */
function copyEntry(
  target: Value | undefined,
  source: Value | undefined,
  [key = "", ...rest]: readonly string[],
): Value {
  if (rest.length === 0) return withEntry(asMap(target), key, valueAt(source, key));
  const child = copyEntry(valueAt(target, key), valueAt(source, key), rest);
  return withEntry(asMap(target), key, asMap(child).size === 0 ? undefined : child);
}
