/**
 * Reconstructs a workload's rollouts from its ReplicaSets or ControllerRevisions. Each rollout gets the next revision
 * number. One that returns to an earlier template gives that number to the earlier object, which keeps its creation
 * time. Counterparts in Go: the deployment, statefulset and daemon controllers.
 * Invariant: the rollouts are consecutive. Whatever precedes a missing or doubtful number is left out.
 */

import { decodeManagedFields } from "../../../apply/managedFields.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { fieldPath } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import { asMap, isMap, stringAt, type Value, valueAt, withEntry } from "../../../fieldpath/value.ts";
import { groupBy } from "../../../util/collections.ts";
import type { WorkloadRevision } from "../../model/history.ts";
import { revisionAnnotation } from "../deployers.ts";
import { findControllerReference } from "../origin/owningResource.ts";

export interface Rollout extends WorkloadRevision {
  readonly isRollback: boolean;
}

export type RevisionKind = "ReplicaSet" | "ControllerRevision";

const revisionKindsByWorkload: ReadonlyMap<string, RevisionKind> = new Map([
  ["Deployment", "ReplicaSet"],
  ["StatefulSet", "ControllerRevision"],
  ["DaemonSet", "ControllerRevision"],
]);

const revisionHistoryAnnotation = "deployment.kubernetes.io/revision-history";

/** The controller drops the oldest numbers from a ReplicaSet's history to keep it within 2,000 characters. */
const maxWholeHistoryLength = 1_980;

/** The kind in which an object's controller keeps its former templates, if there is one. */
export function findRevisionKind(object: Value): RevisionKind | undefined {
  const isBuiltIn = stringAt(object, "apiVersion") === "apps/v1";
  return isBuiltIn ? revisionKindsByWorkload.get(stringAt(object, "kind") ?? "") : undefined;
}

/** Changes with the spec, and again when the controller has made a revision of it, but not with the pods' status. */
export function identifyRolloutState(workload: Value): string {
  return [
    valueAt(workload, "metadata", "generation"),
    valueAt(workload, "status", "observedGeneration"),
    valueAt(workload, "metadata", "annotations", revisionAnnotation),
  ].join(" ");
}

/**
 * Lists the rollouts, newest first. `candidates` may include the revisions of other workloads. With `isPartial`, they
 * may lack any of this one's.
 */
export function listRollouts(workload: Value, candidates: readonly Value[], isPartial = false): readonly Rollout[] {
  const uid = stringAt(workload, "metadata", "uid");
  if (uid === undefined) return [];
  const revisions = candidates.filter((candidate) => stringAt(findControllerReference(candidate), "uid") === uid);
  const rollouts =
    findRevisionKind(workload) === "ReplicaSet"
      ? revisions.flatMap((revision) => readReplicaSet(revision, workload))
      : readControllerRevisions(revisions, workload);
  const consecutive = takeConsecutive(rollouts.filter(({ template }) => isMap(template)));
  const lacksNewest = isPartial && !isCurrentTemplate(consecutive[0]?.template, workload);
  return lacksNewest ? [] : consecutive;
}

/** A ReplicaSet lists the numbers that it had before, so it stands for each of its rollouts. */
function readReplicaSet(replicaSet: Value, workload: Value): readonly Rollout[] {
  const readAnnotation = (name: string): string => stringAt(replicaSet, "metadata", "annotations", name) ?? "";
  const history = readAnnotation(revisionHistoryAnnotation);
  const isWhole = history.length <= maxWholeHistoryLength;
  const numbers = [...(history === "" ? [] : history.split(",")), readAnnotation(revisionAnnotation)];
  const template = valueAt(replicaSet, "spec", "template") ?? null;
  return (isWhole ? numbers : numbers.slice(-1)).map((number, index) => {
    const isRollback = index > 0 || !isWhole;
    const startedAt = isRollback ? undefined : findOwnCreation(replicaSet, workload);
    return { revision: Number(number), template, startedAt, isRollback };
  });
}

interface ControllerRevision extends Pick<Rollout, "revision" | "template"> {
  readonly createdAt: string | undefined;
  readonly createdMs: number;
  /** The revision got its number no later than this. NaN if that is unknown. */
  readonly numberedMs: number;
}

/**
 * A ControllerRevision forgets its former numbers. It was renumbered if it is older than a predecessor, and may have
 * been if its controller wrote to it after creating it.
 */
function readControllerRevisions(objects: readonly Value[], workload: Value): readonly Rollout[] {
  const revisions = objects
    .map((object) => readControllerRevision(object, workload))
    .sort((a, b) => a.revision - b.revision);
  return revisions.flatMap(({ revision, template, createdAt, createdMs, numberedMs }, index) => {
    const isRollback =
      createdAt !== undefined && revisions.slice(0, index).some((earlier) => earlier.createdMs > createdMs);
    const startedAt = !isRollback && numberedMs === createdMs ? createdAt : undefined;
    return [...fillGap(revisions.slice(index)), { revision, template, startedAt, isRollback }];
  });
}

function readControllerRevision(object: Value, workload: Value): ControllerRevision {
  const createdMs = readCreationMs(object);
  const numbering = decodeManagedFields(object).entries.find(({ fields }) => has(fields, fieldPath("revision")));
  return {
    revision: Number(valueAt(object, "revision")),
    template: valueAt(object, "data", "spec", "template") ?? null,
    createdAt: findOwnCreation(object, workload),
    createdMs,
    numberedMs: Math.max(createdMs, Date.parse(numbering?.time ?? "")),
  };
}

/**
 * A rollback leaves a gap where its revision was first. Each revision that was created between two others had one of
 * the numbers between theirs, so a gap is known if there are as many such revisions as missing numbers.
 */
function fillGap([lower, ...higher]: readonly ControllerRevision[]): readonly Rollout[] {
  const [upper] = higher;
  if (lower === undefined || upper === undefined) return [];
  const renumbered = higher
    .filter(({ createdAt, createdMs }) => createdAt && createdMs > lower.numberedMs && createdMs < upper.numberedMs)
    .sort((a, b) => a.createdMs - b.createdMs);
  const isOrderKnown = new Set(renumbered.map(({ createdMs }) => createdMs)).size === renumbered.length;
  if (!isOrderKnown || renumbered.length !== upper.revision - lower.revision - 1) return [];
  return renumbered.map(({ template, createdAt }, index) => ({
    revision: lower.revision + index + 1,
    template,
    startedAt: createdAt,
    isRollback: false,
  }));
}

/** A revision that is older than its workload was adopted, and may have been created by the restore of a backup. */
function findOwnCreation(revision: Value, workload: Value): string | undefined {
  const isOwn = readCreationMs(revision) >= readCreationMs(workload);
  return isOwn ? stringAt(revision, "metadata", "creationTimestamp") : undefined;
}

function readCreationMs(object: Value): number {
  return Date.parse(stringAt(object, "metadata", "creationTimestamp") ?? "");
}

/** Counts down from the highest number, as long as exactly one rollout has each. */
function takeConsecutive(rollouts: readonly Rollout[]): readonly Rollout[] {
  const numbered = rollouts.filter(({ revision }) => Number.isSafeInteger(revision) && revision > 0);
  const rolloutsByNumber = groupBy(numbered, ({ revision }) => revision);
  const consecutive: Rollout[] = [];
  for (let number = numbered.reduce((highest, { revision }) => Math.max(highest, revision), 0); ; number--) {
    const [rollout, second] = rolloutsByNumber.get(number) ?? [];
    if (rollout === undefined || second !== undefined) return consecutive;
    consecutive.push(rollout);
  }
}

/** A revision's template also has a ReplicaSet's hash label, or the patch directive of a ControllerRevision. */
function isCurrentTemplate(template: Value | undefined, workload: Value): boolean {
  const listContent = (value: Value | undefined): Value => [
    withEntry(asMap(valueAt(value, "metadata", "labels")), "pod-template-hash", undefined),
    asMap(valueAt(value, "metadata", "annotations")),
    asMap(valueAt(value, "spec")),
  ];
  return equalValues(listContent(template), listContent(valueAt(workload, "spec", "template")));
}
