/**
 * Lists what a resolution does to an object: every difference between the live object and the object after the
 * resolution.
 *
 * Invariant: `categories.ts` only ranks the differences and never filters them, so a difference without a known
 * category is listed too.
 */

import { lastAppliedPath } from "../../../../shared/apply/lastApplied.ts";
import { sortKeysRecursively } from "../../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { equalPaths, field, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import {
  asMap,
  hasChildren,
  isCollection,
  isTruthy,
  mapValues,
  stringAt,
  valueAt,
  withEntry,
} from "../../../../shared/fieldpath/value.ts";
import { findNotationDifferences } from "../../../../shared/ownership/model/compareValues.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { mayDifferByAdmission } from "../../../../shared/ownership/prediction/admission/changes.ts";
import {
  podTemplatePath,
  rollsOutTemplateChanges,
} from "../../../../shared/ownership/prediction/fields/changedFields.ts";
import type { DifferingField } from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import {
  listReorderedLists,
  splitDifference,
} from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { templateGenerationPath } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { mayKeepLiveValue } from "../../../../shared/ownership/prediction/unknownInputs.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { getDataEvidence } from "../advice/dataLoss.ts";
import { findStorageLoss } from "../advice/storageFields.ts";
import { markOtherContainers } from "../threeWayDiff/planRows.ts";
import type { ConsequenceCategory } from "./categories.ts";
import { categorizeField, compareByCategory, destroysValue } from "./categories.ts";
import { describeDifference, nameField } from "./differenceText.ts";
import { describeLiftedRestrictions } from "./liftedRestrictions.ts";

export interface Consequence {
  readonly category: ConsequenceCategory;
  /** The field that changes. For a derived effect, such as a restart, the field that causes it. */
  readonly path: FieldPath;
  /** Absent for a derived effect. The values of a Secret are masked. */
  readonly change?: Pick<DifferingField, "before" | "after">;
  /** Set if the field is in one of several containers of a pod. */
  readonly hasOtherContainers?: true | undefined;
  /** Starts with a verb: "changes replicas from 5 to 3". */
  readonly text: string;
  /** Set if the change destroys something that may have no other copy, such as a Secret's value or a volume claim. */
  readonly isDestructive?: true;
  /**
   * Set if the consequence depends on data that was not read, such as Helm's last release. `text` names the condition.
   */
  readonly isUncertain?: true;
}

/** The consequences of turning the snapshot's live object into `objectAfter`, gravest first. */
export function listConsequences(
  snapshot: Snapshot,
  objectAfter: Value,
  objectAfterCommands?: Value,
): readonly Consequence[] {
  const liveObject = getUpToDateLiveObject(snapshot.live);
  if (liveObject === undefined) return [];
  // Sort the keys, so that a live object from a saved file and one from the API server give the consequences in the
  // same order.
  const normalize = (object: Value): Value => sortKeysRecursively(withoutServerRecords(object));
  const whole = { path: [], before: normalize(liveObject), after: normalize(objectAfter) };
  const differences = [...splitDifference(whole, snapshot.kind.type, () => true)].filter((difference) =>
    isStored(snapshot, difference),
  );
  const changes = [
    ...differences.map((difference) => toConsequence(snapshot, difference, describeDifference(difference))),
    ...listReorderedLists(whole, snapshot.kind.type).map((list) =>
      toConsequence(snapshot, list, `reorders ${nameField(list.path)}`),
    ),
  ];
  const effects = [
    ...findDeletedStorage(snapshot, liveObject, objectAfter),
    ...differences.flatMap((difference) => findWidenedAccess(snapshot, difference)),
    ...findRestart(snapshot, objectAfter, changes),
    ...findAllocatedNodePorts(snapshot, liveObject, objectAfter),
    ...findTemplateGenerationChange(snapshot, [liveObject, objectAfterCommands ?? liveObject, objectAfter]),
  ];
  return [...effects, ...changes].sort(compareByCategory);
}

const serverRecordKeys = ["managedFields", "resourceVersion", "generation", "uid", "creationTimestamp"];

function withoutServerRecords(object: Value): Value {
  const metadata = mapValues(asMap(valueAt(object, "metadata")), (value, key) =>
    serverRecordKeys.includes(key) ? undefined : value,
  );
  return withEntry(withEntry(asMap(object), "status", undefined), "metadata", metadata);
}

/**
 * Whether a difference remains once the server has stored the object. Built-in kinds and all `metadata` pass through Go
 * types, which normalize quantities and omit empty values.
 */
function isStored(snapshot: Snapshot, { path, before, after }: DifferingField): boolean {
  const isEmpty = (value: Value | undefined): boolean =>
    value === undefined || value === null || (isCollection(value) && !hasChildren(value));
  // The server maintains a DaemonSet's template generation itself, whatever an apply sends.
  if (equalPaths(path, templateGenerationPath)) return false;
  // kubectl rewrites its record with every apply, so only the record's loss is news.
  if (equalPaths(path, lastAppliedPath)) return after === undefined;
  if (!isBuiltInKind(snapshot.object) && !isAtOrBelow(path, fieldPath("metadata"))) return true;
  if (before === undefined || after === undefined) return !(isEmpty(before) && isEmpty(after));
  return findNotationDifferences(snapshot, path, before, after) === undefined;
}

function toConsequence(snapshot: Snapshot, difference: DifferingField, text: string): Consequence {
  const { path, before, after } = difference;
  const isDestructive = before !== undefined && destroysValue(snapshot, difference);
  return {
    category: categorizeField(snapshot, path),
    path,
    change: { before, after },
    text,
    ...(isDestructive && { isDestructive }),
    ...markOtherContainers([getUpToDateLiveObject(snapshot.live), snapshot.object.value], path, snapshot.kind.type),
  };
}

function findWidenedAccess(snapshot: Snapshot, difference: DifferingField): readonly Consequence[] {
  const { path } = difference;
  return describeLiftedRestrictions(snapshot.object.value, difference).map((reason) => ({
    category: categorizeField(snapshot, path),
    path,
    text: `widens access: ${reason}`,
  }));
}

function findRestart(snapshot: Snapshot, objectAfter: Value, changes: readonly Consequence[]): readonly Consequence[] {
  const templateChanges = changes.filter(({ path }) => isAtOrBelow(path, podTemplatePath));
  if (!rollsOutTemplateChanges(objectAfter) || templateChanges.length === 0) return [];
  return templateChanges.every(({ path }) => mayDifferByAdmission(snapshot, path) || mayKeepLiveValue(snapshot, path))
    ? [{ category: "restart", path: podTemplatePath, text: "may restart the pods", isUncertain: true }]
    : [{ category: "restart", path: podTemplatePath, text: "restarts the pods" }];
}

/**
 * Lists the node ports that the API server will allocate. It allocates a node port for each Service port that lacks
 * one, if the Service's type needs node ports.
 */
function findAllocatedNodePorts(
  { object, kind }: Snapshot,
  liveObject: Value,
  objectAfter: Value,
): readonly Consequence[] {
  const spec = valueAt(objectAfter, "spec");
  const type = stringAt(spec, "type");
  const needsNodePorts =
    type === "NodePort" || (type === "LoadBalancer" && valueAt(spec, "allocateLoadBalancerNodePorts") !== false);
  if (object.kind !== "Service" || !needsNodePorts) return [];
  const portsPath = fieldPath("spec", "ports");
  return listValueChildren(valueAt(spec, "ports"), typeAtPath(kind.type, portsPath)).flatMap(
    ({ element, value }): Consequence | readonly [] => {
      const path = [...portsPath, element, field("nodePort")];
      if (isTruthy(valueAt(value, "nodePort")) || valueAtPath(liveObject, path, kind.type) !== undefined) return [];
      return {
        category: "traffic",
        path,
        change: { before: undefined, after: undefined },
        text: `allocates ${nameField(path)}`,
      };
    },
  );
}

/**
 * Predicts the change of a DaemonSet's template generation annotation, which the API server increments whenever the pod
 * template changes. `states` are the object's successive versions.
 */
function findTemplateGenerationChange(snapshot: Snapshot, states: readonly Value[]): readonly Consequence[] {
  const { type } = snapshot.kind;
  const before = valueAtPath(states[0], templateGenerationPath, type);
  if (before === undefined) return [];
  const templates = states.map((state) => valueAtPath(state, podTemplatePath, type));
  const changeCount = templates.slice(1).filter((after, index) => {
    const template = { path: podTemplatePath, before: templates[index], after };
    return [...splitDifference(template, typeAtPath(type, podTemplatePath), () => true)].some((part) =>
      isStored(snapshot, part),
    );
  }).length;
  if (changeCount === 0) return [];
  const difference = { path: templateGenerationPath, before, after: String(Number(before) + changeCount) };
  return [toConsequence(snapshot, difference, describeDifference(difference))];
}

function findDeletedStorage(snapshot: Snapshot, liveObject: Value, objectAfter: Value): readonly Consequence[] {
  const loss = findStorageLoss(liveObject, objectAfter, getDataEvidence(snapshot));
  if (loss === undefined) return [];
  const text = `${loss.isCertain ? "deletes" : "may delete"} ${loss.subject}`;
  return [{ category: "data", path: loss.path, text, isDestructive: true }];
}
