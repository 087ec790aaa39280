/**
 * The table of an apply's deletions has a row for each object that was deployed and is no longer rendered. Whatever
 * knows of a deployed object contributes a row, or decides its outcome. The rule `removes-object` only prints rows.
 */

import { fromPlainJson, type Value } from "../../fieldpath/value.ts";
import type { GapCause } from "../../manifest/gapCause.ts";
import type { ObjectKey } from "../../manifest/model.ts";
import { readObjectKey } from "../../manifest/objectKey.ts";
import type { PrunedObject } from "./applyPolicy.ts";
import type { NextStep } from "./nextStep.ts";

/** The optional parts of `PrunedObject` are present once a deployer has been asked about the object. */
export interface DeletionRow extends Partial<Omit<PrunedObject, "notPrunedReason" | "race">> {
  readonly key: ObjectKey;
  readonly live: Value;
  readonly outcome: DeletionOutcome;
  /** For a cascaded deletion, the object whose deletion causes this object to be deleted. */
  readonly owner?: ObjectKey;
  /** The new object that takes its place. */
  readonly successor?: ObjectKey | undefined;
  /** What the finding calls the lost data, if the object was not read, such as "the PVCs of release db". */
  readonly subject?: string;
}

export type DeletionOutcome =
  | {
      readonly kind: "deleted";
      readonly isCertain: boolean;
      /** A sentence on why the deletion is only possible, unless the row's `cause` says so. */
      readonly condition?: string | undefined;
      /** The unit that applies the object from now on, which does not save it. It may create a new one afterwards. */
      readonly destination?: { readonly unit: string; readonly createsAgain: boolean };
    }
  | { readonly kind: "kept"; readonly reason: string }
  /** Another unit has the object now, or the same release has it as a hook. */
  | { readonly kind: "moved" }
  | ({ readonly kind: "unknown" } & DeletionDoubt);

/** Why it is not known whether an object stays. */
export interface DeletionDoubt {
  readonly gap: { readonly cause: GapCause; readonly reason: string; readonly nextStep?: NextStep };
  /** A sentence for the finding, such as "It stays only if a stored value keeps it". */
  readonly condition: string;
  /** Whether the object's absence may itself be a change, even if the apply changes no other object. */
  readonly isSignOfChange: boolean;
}

/** Turns a deployer's answer into a row. `doubt` is set if the apply may send the object after all. */
export function toDeletionRow({ notPrunedReason, race, ...object }: PrunedObject, doubt?: DeletionDoubt): DeletionRow {
  const row = { key: readObjectKey(object.live), ...object };
  if (notPrunedReason !== undefined) return { ...row, outcome: { kind: "kept", reason: notPrunedReason } };
  if (doubt !== undefined) return { ...row, outcome: { kind: "unknown", ...doubt } };
  return { ...row, outcome: race === undefined ? { kind: "deleted", isCertain: true } : deleteUnless(race) };
}

export function deleteUnless(condition: string): DeletionOutcome {
  return { kind: "deleted", isCertain: false, condition };
}

/** Creates the row of data that is known to be at stake, although no deployer can be asked about its object. */
export function createPossibleLoss(key: ObjectKey, words: Record<"subject" | "cause" | "advice", string>): DeletionRow {
  const { subject, cause, advice } = words;
  return {
    key,
    live: toOutline(key),
    outcome: { kind: "deleted", isCertain: false },
    dataImpact: { kind: "atRisk", reason: cause },
    subject,
    cause,
    preventPruneAdvice: advice,
  };
}

/** Names a Helm release whose objects are unknown, so that its loss is accepted apart from that of any other. */
export function toReleaseKey({ name, namespace }: { name: string; namespace?: string | undefined }): ObjectKey {
  return { apiVersion: "helm.sh/v3", kind: "Release", namespace, name };
}

export function mayBeDeleted({ outcome }: DeletionRow): boolean {
  return outcome.kind === "deleted" || outcome.kind === "unknown";
}

/** Stands for an object of which only the key is known. */
export function toOutline({ apiVersion, kind, namespace, name }: ObjectKey): Value {
  return fromPlainJson({ apiVersion, kind, metadata: { name, ...(namespace !== undefined && { namespace }) } });
}
