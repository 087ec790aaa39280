/**
 * Finds the workloads that somebody has scaled to zero. That write leaves `replicas` without an owner, so the metadata
 * shows only that it may have happened, and the spec of such a workload has to be read.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { replicasPath } from "../../../shared/ownership/model/defaults.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { isScaler, toScaler } from "../../applyPlan/analysis/public.ts";
import type { Cluster, ClusterTarget, ObjectList, ServedApis, ServedKind } from "../../io/cluster/ports.ts";
import type { AuditedObject, AuditGap, HandEdit } from "./model.ts";
import type { AuditSubject } from "./significantFields.ts";

export function mayBeScaledToZero({ object, live }: AuditSubject): boolean {
  return (
    object.kind.subresources?.includes("scale") === true &&
    valueAt(live.object, "metadata", "generation") !== 1 &&
    live.managedFields.length > 0 &&
    !live.managedFields.some(({ fields }) => has(fields, replicasPath))
  );
}

/** Leaves out a workload whose autoscaler may scale to zero, as `check` does not blame a person for that either. */
export async function findScalesToZero(
  cluster: Cluster,
  target: ClusterTarget,
  apis: ServedApis,
  candidates: readonly AuditedObject[],
  signal: AbortSignal,
): Promise<{ readonly edits: readonly HandEdit[]; readonly gaps: readonly AuditGap[] }> {
  const list = ({ apiVersion, kind, resource }: ServedKind, namespace: string | undefined): Promise<ObjectList> =>
    cluster.listObjects(target, { apiVersion, kind, plural: resource, usualNamespace: "" }, namespace, signal);
  const edits: HandEdit[] = [];
  const gapsByKind = new Map<ServedKind, AuditGap>();
  for (const [namespace, objects] of groupBy(candidates, (object) => object.namespace)) {
    const stopped: AuditedObject[] = [];
    for (const [kind, ofKind] of groupBy(objects, (object) => object.kind)) {
      const answer = await list(kind, namespace);
      if ("problem" in answer) {
        const cause = answer.isDenied ? "not-permitted" : "unreachable";
        gapsByKind.set(kind, { apiVersion: kind.apiVersion, kind, cause, message: "their replicas could not be read" });
        continue;
      }
      const names = new Set(answer.objects.filter(isAtZero).map(readName));
      stopped.push(...ofKind.filter(({ name }) => names.has(name)));
    }
    if (stopped.length === 0) continue;
    const answers = await Promise.all(apis.kinds.filter(isScaler).map((kind) => list(kind, namespace)));
    const scalers = answers.flatMap((answer) =>
      "problem" in answer ? [] : answer.objects.map((one) => toScaler(one)),
    );
    const isAutoscaled = ({ kind, name }: AuditedObject): boolean =>
      scalers.some(
        ({ mayScaleToZero, workload }) => mayScaleToZero && workload.kind === kind.kind && workload.name === name,
      );
    edits.push(...stopped.filter((object) => !isAutoscaled(object)).map(toHandEdit));
  }
  return { edits, gaps: [...gapsByKind.values()] };
}

function isAtZero(object: Value): boolean {
  return valueAt(object, "spec", "replicas") === 0;
}

function readName(object: Value): string | undefined {
  return stringAt(object, "metadata", "name");
}

function toHandEdit(object: AuditedObject): HandEdit {
  const fields = [{ path: printPath(replicasPath), shortPath: "replicas" }];
  return { object, manager: "", time: undefined, fields, fieldCount: 1, isScaleToZero: true };
}
