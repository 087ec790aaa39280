/**
 * Finds live values that were changed manually (kubectl edit, patch or set, or a dashboard) and are not in the manifest.
 * Invariant: only fields with no other owner count. Commands that write whole objects (create, replace, run, expose) are not edits, nor are
 * defaults or values equivalent to the manifest's.
 */
import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalValues } from "../fieldpath/compare.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { has, hasAtOrBelow, iteratePaths, leaves } from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import { mayBecomeLive } from "../manifest/placeholders.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { explainNotation } from "./compareValues.ts";
import { compareWithDefault } from "./defaults.ts";
import { isAdopted, isDeployerMetadata } from "./deployers.ts";
import { restoreIgnoredValues } from "./ignoredFields.ts";
import { isManualClient, writesWholeObjects } from "./managers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** One field that was edited by hand. */
export interface ManualEdit {
  readonly path: FieldPath;
  readonly owner: ManagedFieldsEntry;
  readonly live: Value;
  /** Undefined where the manifest lacks the field. */
  readonly sent: Value | undefined;
  /** True if the manifest lacks the field and Flux adopts it, so the next apply deletes it. */
  readonly isDeleted: boolean;
}

/** All manual edits; empty if the live object or the applier is unknown. */
export const findManualEdits: (snapshot: Snapshot) => readonly ManualEdit[] = memoize(find);

function find(snapshot: Snapshot): readonly ManualEdit[] {
  const { applier, live } = snapshot;
  if (!applier.decided || live.state !== "live" || live.stale !== undefined) return [];
  const others = live.live.managedFields.filter((entry) => !isManualClient(entry.manager));
  const found = new Map<string, ManualEdit>();
  for (const owner of live.live.managedFields) {
    if (!editsFields(owner) || owner.apiVersion !== snapshot.object.apiVersion) continue;
    for (const leaf of iteratePaths(leaves(owner.fields))) {
      const edit = findEditAt(snapshot, others, owner, leaf);
      if (edit !== undefined) found.set(printPath(edit.path), edit);
    }
  }
  return [...found.values()];
}

/** The manager `kubectl` normally means an apply, but on the scale subresource it means `kubectl scale`. */
function editsFields({ manager, subresource }: ManagedFieldsEntry): boolean {
  if (subresource === "scale") return manager === "kubectl" || isManualClient(manager);
  return subresource === "" && isManualClient(manager) && !writesWholeObjects(manager);
}

/** `others`: the entries that are not manual edits. */
function findEditAt(
  snapshot: Snapshot,
  others: readonly ManagedFieldsEntry[],
  owner: ManagedFieldsEntry,
  leaf: FieldPath,
): ManualEdit | undefined {
  const { object, kind, live } = snapshot;
  if (live.state !== "live" || isDeployerMetadata(leaf) || isRoutine(leaf)) return undefined;
  const current = valueAtPath(live.live.object, leaf, kind.type);
  if (current === undefined || mayBecomeLive(object, leaf, kind.type, current)) return undefined;
  const sent = findSentValue(snapshot, leaf);
  if (sent !== undefined) {
    const same = equalValues(current, sent) || explainNotation(snapshot, leaf, current, sent) !== undefined;
    return same || isMap(sent) !== isMap(current) ? undefined : { path: leaf, owner, live: current, sent, isDeleted: false };
  }
  // A replace removes every field that the file lacks, regardless of its owner.
  if (snapshot.applier.decided && snapshot.applier.with === "replace") return undefined;
  // Replicas that the file leaves out are meant to be scaled by others.
  if (owner.subresource === "scale") return undefined;
  if (others.some((entry) => has(entry.fields, leaf)) || mayBeServerDefault(snapshot, leaf)) return undefined;
  for (let length = 1; length <= leaf.length; length++) {
    const path = leaf.slice(0, length);
    const written = findSentValue(snapshot, path);
    // The manifest has a placeholder or a value of a different type here, so the sent value is unknown.
    if (written !== undefined && !isMap(written) && !isList(written)) return undefined;
    if (written !== undefined || others.some((entry) => hasAtOrBelow(entry.fields, path))) continue;
    const value = valueAtPath(live.live.object, path, kind.type);
    return value === undefined ? undefined : { path, owner, live: value, sent: undefined, isDeleted: isAdopted(snapshot, owner) };
  }
  return undefined;
}

/** The manifest's value at a path. A Secret's stringData counts as data, because the server converts it. */
function findSentValue(snapshot: Snapshot, path: FieldPath): Value | undefined {
  const { object, kind } = snapshot;
  const manifest = restoreIgnoredValues(snapshot);
  const value = valueAtPath(manifest, path, kind.type);
  const [data, key] = path;
  if (value !== undefined || object.kind !== "Secret" || data?.kind !== "field" || data.name !== "data") return value;
  return key?.kind === "field" ? valueAt(manifest, "stringData", key.name) : valueAt(manifest, "stringData");
}

/** Whether the server may have written the value itself. */
function mayBeServerDefault(snapshot: Snapshot, path: FieldPath): boolean {
  const compared = compareWithDefault(snapshot, path);
  // An object's creator owns everything the server fills in: an address, a node, a Namespace's name label.
  return compared === "default" || (compared === "unknown" && snapshot.kind.schemaSource !== "deduced");
}

/** Whether the field comes from routine operations: a restart timestamp, or a control plane or kubectl annotation. */
function isRoutine(path: FieldPath): boolean {
  const key = path.at(-1);
  return key?.kind === "field" && routineKeys.includes(key.name);
}

const routineKeys: readonly string[] = [
  "kubectl.kubernetes.io/restartedAt",
  "deployment.kubernetes.io/revision",
  "kubernetes.io/change-cause",
  lastAppliedAnnotation,
];
