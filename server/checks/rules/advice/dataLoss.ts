/**
 * Finds the deletions and recreations that destroy stored data, so that findings can say so and no advice recommends
 * them.
 */

import { stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import {
  isDataLoss,
  judgeDeletion,
  listClaimTemplateNames,
} from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataEvidence, DataImpact } from "../../../../shared/ownership/model/data.ts";
import type { AcceptedLoss } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { listFilledSecretKeys } from "./secrets.ts";

/**
 * Corrects the verdict on deleting a Secret from `none` (holds no data) to `lost` if it has keys that were written in
 * the cluster, which no apply would restore.
 */
export function withFilledSecretKeys(impact: DataImpact, live: Value): DataImpact {
  const keys = impact.kind === "none" && stringAt(live, "kind") === "Secret" ? listFilledSecretKeys(live) : [];
  if (keys.length === 0) return impact;
  const writers = new Set(
    keys.flatMap(({ owners }) => owners.map((owner) => getManagerDisplayName(owner, { aliases: {} }))),
  );
  return {
    kind: "lost",
    suffix: ` (${formatList([...writers])} wrote ${formatList(keys.map(({ key }) => key))} into it)`,
  };
}

/**
 * Describes the data that is or may be lost when an object is deleted, as a suffix of the object's name; undefined if
 * none is.
 */
export function describeDataLostByDeletion(live: Value | undefined, evidence?: DataEvidence): string | undefined {
  const impact = live === undefined ? undefined : withFilledSecretKeys(judgeDeletion(live, evidence), live);
  return impact !== undefined && isDataLoss(impact) ? describeDataImpact(impact) : undefined;
}

/** Lists the losses that `dataKinds` accepts among these deleted objects. Undefined if there is none. */
export function listExemptLosses(
  deleted: readonly (Value | undefined)[],
  evidence: DataEvidence,
): readonly AcceptedLoss[] | undefined {
  const exempt = deleted
    .filter((live) => live !== undefined)
    .filter((live) => judgeDeletion(live, evidence).kind === "exempt");
  if (exempt.length === 0) return undefined;
  return exempt.map((live) => ({ object: readObjectKey(live), by: { kind: "dataKinds" } }));
}

/** Describes what becomes of the data, as a suffix of the object's name; undefined if it has none. */
export function describeDataImpact(impact: DataImpact): string | undefined {
  switch (impact.kind) {
    case "none":
      return undefined;
    case "lost":
      return impact.suffix;
    case "atRisk":
      return ` (${impact.reason}, so data may go too)`;
    case "retained":
      return ` (${impact.reason})`;
    case "exempt":
      return " (.field-ownership.yaml exempts its data)";
  }
}

export function getDataEvidence({ dataKinds, kind }: Pick<Snapshot, "dataKinds" | "kind">): DataEvidence {
  return { dataKinds, type: kind.type };
}

/** The claims that a StatefulSet's pods stop mounting. */
export interface AbandonedClaims {
  /** "the pods will start on new, empty PVCs journal-queue-N" */
  readonly consequence: string;
  readonly advice: string;
}

/**
 * Finds the PersistentVolumeClaims that are no longer used if the StatefulSet in `manifest` replaces the StatefulSet
 * `former`. Claims are compared by name, which has the form TEMPLATE-STATEFULSET-N.
 */
export function findAbandonedClaims(former: Value | undefined, manifest: Value): AbandonedClaims | undefined {
  const oldClaims = listClaimNames(former);
  const newClaims = listClaimNames(manifest);
  const abandoned = oldClaims.filter((name) => !newClaims.includes(name));
  const created = newClaims.filter((name) => !oldClaims.includes(name));
  if (abandoned.length === 0) return undefined;
  return created.length === 0
    ? {
        consequence: `the pods will start without the PVCs ${formatList(abandoned)}`,
        advice: "Keep the template, or copy the data first",
      }
    : {
        consequence: `the pods will start on new, empty PVCs ${formatList(created)}`,
        advice: `Keep the old name, or first move the volumes of ${formatList(abandoned)} to the new PVCs`,
      };
}

function listClaimNames(statefulSet: Value | undefined): readonly string[] {
  return listClaimTemplateNames(statefulSet).map((name) => `${name}-${stringAt(statefulSet, "metadata", "name")}-N`);
}

/**
 * Describes the data that is lost if a deployer deletes the object and creates it again, as a suffix of "the object".
 */
export function describeDataLostByRecreation(snapshot: Snapshot): string | undefined {
  const { live, object } = snapshot;
  const liveObject = getUpToDateLiveObject(live);
  const abandonedClaims = findAbandonedClaims(liveObject, object.value);
  return (
    describeDataLostByDeletion(liveObject, getDataEvidence(snapshot)) ??
    (abandonedClaims && ` (${abandonedClaims.consequence})`)
  );
}

export function listExemptRecreation(snapshot: Snapshot): readonly AcceptedLoss[] | undefined {
  return listExemptLosses([getUpToDateLiveObject(snapshot.live)], getDataEvidence(snapshot));
}

export function readReplicas(workload: Value | undefined): number | undefined {
  const replicas = valueAt(workload, "spec", "replicas") ?? 1;
  return typeof replicas === "number" ? replicas : undefined;
}
