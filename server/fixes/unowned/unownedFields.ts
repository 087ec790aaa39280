/**
 * "Remove Fields I Don't Own": which fields of a manifest can go, which of them are ticked, and what removing each one costs.
 * Invariant: without the ticked fields the manifest still creates the object, and its apply leaves their live values as they are.
 */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { dropFields } from "../../../shared/manifest/dropFields.ts";
import { findDefaultOfLiveField, withDefaults } from "../../../shared/ownership/defaults.ts";
import { predictObjectAfter } from "../../../shared/ownership/droppedFields.ts";
import { isFilledAnyway } from "../../../shared/ownership/injectedFields.ts";
import { findKnownManager, isManualClient } from "../../../shared/ownership/managers.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { withoutFields } from "../../../shared/ownership/predict.ts";
import { getCurrentObject, type Snapshot } from "../../../shared/ownership/snapshot.ts";
import { isRequired } from "../../../shared/ownership/withoutField.ts";
import { nameOwners, shortenPath, shortenValue } from "../../../shared/ownership/words.ts";
import { listParts, type Part, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { breaksCreation } from "../simulate.ts";
import { type Candidate, findCandidates, findLastSent, isAtomic, isExport, isUsersEntry } from "./candidates.ts";

export interface UnownedField extends Pick<Candidate, "path" | "cause"> {
  /** `unticked`: removed only if the user chooses to. `locked`: cannot be removed. */
  readonly state: "ticked" | "unticked" | "locked";
  /** Who set it and, unless it is ticked, why it stays. Empty for what the server sets. */
  readonly reason: string;
  /** What an object created without the field would lack: "replicas (defaults to 1)". Undefined if nothing. */
  readonly lack: string | undefined;
}

/** The fields of a manifest that its applier does not own, in text order. */
export const findUnownedFields: (snapshot: Snapshot) => readonly UnownedField[] = memoize((snapshot) => {
  const candidates = findCandidates(snapshot);
  if (candidates.length === 0) return [];
  const risks = new Map(candidates.map((candidate) => [candidate, assessRisk(snapshot, candidate)]));
  const safe = candidates.filter((candidate) => risks.get(candidate) === undefined);
  const locks = findLocks(snapshot, candidates, safe);
  const changes = findLiveChanges(
    snapshot,
    candidates.filter(({ path }) => !locks.has(path)),
  );
  return candidates.map((candidate) => {
    const { path, cause, owners } = candidate;
    const objection = locks.get(path) ?? changes.get(path) ?? risks.get(candidate);
    const setBy = owners.length === 0 ? undefined : `set by ${nameOwners(snapshot, owners)}`;
    return {
      path,
      cause,
      state: locks.has(path) ? "locked" : objection === undefined ? "ticked" : "unticked",
      reason: [setBy, objection].filter((part) => part !== undefined).join("; "),
      lack: describeLack(snapshot, candidate),
    };
  });
});

/** Why the field may be the user's own content although they do not own it; undefined if it is safe to remove. */
function assessRisk(snapshot: Snapshot, candidate: Candidate): string | undefined {
  const { live, kind } = snapshot;
  const { path, value, cause, owners } = candidate;
  if (cause === "noManager") return "no manager owns it, but it is not a known default";
  if (live.state !== "live" || !carriesIntent(snapshot, candidate)) return undefined;
  const isOwnedAtomically = containsAtomic({ value, type: typeAtPath(kind.type, path) });
  if (!isOwnedAtomically && owners.every((owner) => findKnownManager(owner)?.kind === "autoscaler")) return undefined;
  if (!live.live.managedFields.some((entry) => isUsersEntry(snapshot, entry))) {
    const areControllers = owners.every((owner) => ["controller", "injector"].includes(findKnownManager(owner)?.kind ?? ""));
    if (isExport(snapshot) || !areControllers) return "this file owns nothing in the cluster yet";
  }
  if (isExport(snapshot)) {
    if (!equalValues(value, valueAtPath(live.live.object, path, kind.type) ?? null)) return "the file has a different value";
    if (wasAddedByOwner(snapshot, candidate)) return undefined;
  }
  if (owners.some((owner) => isManualClient(owner.manager) || findKnownManager(owner)?.kind === "hand"))
    return "may be your own field, changed in the cluster";
  return isOwnedAtomically && path.at(-1)?.kind === "field" ? "owned as a whole, so your own entries would go too" : undefined;
}

/** Whether the field may express the user's intent. False for what every cluster fills in, and for bookkeeping such as a restart time. */
function carriesIntent(snapshot: Snapshot, { path, cause, owners }: Candidate): boolean {
  if (cause === "serverSet" || cause === "default") return false;
  return !isFilledAnyway(snapshot, path, owners) && !bookkeeping.test(printPath(path));
}

const bookkeeping =
  /^\.status\b|^\.metadata\.ownerReferences|\.annotations\.(?:kubectl\.kubernetes\.io\/restartedAt|deprecated\.daemonset\.template\.generation|pv\.kubernetes\.io\/)/;

function containsAtomic(node: Pick<Part, "value" | "type">): boolean {
  return isAtomic(node) || listParts(node.value, node.type).some(containsAtomic);
}

/** Whether its owner added the field, as opposed to changing one of the user's. */
function wasAddedByOwner(snapshot: Snapshot, { path, owners }: Candidate): boolean {
  const lastSent = findLastSent(snapshot);
  if (lastSent !== undefined) return valueAtPath(lastSent, path, snapshot.kind.type) === undefined;
  // These commands refuse to change an existing key unless they are told to overwrite it.
  if (owners.every(({ manager }) => manager === "kubectl-label" || manager === "kubectl-annotate")) return true;
  // An entry lists a map or list item itself only if its manager created it.
  return path.at(-1)?.kind !== "field" || owners.every(({ fields }) => has(fields, path.slice(0, -1)));
}

/** Each trial validates the whole object. */
const maxTrials = 100;

/** The fields that cannot be removed, with the reason. `safe`: the candidates that will be removed together unless they are locked. */
function findLocks(snapshot: Snapshot, candidates: readonly Candidate[], safe: readonly Candidate[]): ReadonlyMap<FieldPath, string> {
  const { object, kind } = snapshot;
  const required = "the object cannot be created without it";
  const { refused } = dropFields(object, listPaths(candidates), kind.type);
  const locks = new Map(refused.map(({ path, reason }) => [path, reason]));
  const content = new Set([...safe, ...candidates].filter((candidate) => carriesIntent(snapshot, candidate)));
  for (const { path } of content) if (isRequired(object, path)) locks.set(path, required);
  const removable = (subset: Iterable<Candidate>): readonly Candidate[] =>
    [...subset].filter((field) => content.has(field) && !locks.has(field.path));
  const breaks = (removed: readonly Candidate[]): boolean =>
    removed.length > 0 && breaksCreation(snapshot, removeFromSnapshot(snapshot, removed));
  if (!breaks(removable(safe)) && !breaks(removable(content))) return locks;
  const removed: Candidate[] = [];
  for (const [trial, candidate] of removable(content).entries()) {
    if (trial >= maxTrials) locks.set(candidate.path, "the object may need it");
    else if (breaks([...removed, candidate])) locks.set(candidate.path, required);
    else removed.push(candidate);
  }
  return locks;
}

/**
 * Finds the fields whose live value would change if the file dropped them: a client-side apply deletes what it sent before, and Flux what
 * kubectl set.
 */
function findLiveChanges(snapshot: Snapshot, candidates: readonly Candidate[]): ReadonlyMap<FieldPath, string> {
  const { applier, kind, live, released } = snapshot;
  const changes = new Map<FieldPath, string>();
  const [before, applied] = [getCurrentObject(live), predictObjectAfter(removeFromSnapshot(snapshot, candidates))];
  if (before === undefined || applied === undefined) return changes;
  const after = withDefaults(snapshot, [], applied, before).value;
  const isReleaseUnknown = applier.decided && applier.with === "helm3" && released === undefined && !isExport(snapshot);
  for (const { path, cause } of candidates) {
    const [current, next] = [before, after].map((object) => valueAtPath(object, path, kind.type));
    if (cause === "serverSet" || current === undefined) continue;
    if (next === undefined) changes.set(path, "without it the next apply deletes it from the cluster");
    else if (!equalValues(current, next)) changes.set(path, `without it the next apply resets it to ${shortenValue(next, 20)}`);
    else if (isReleaseUnknown) changes.set(path, "without it Helm 3 resets it, if the last release set it");
  }
  return changes;
}

function removeFromSnapshot(snapshot: Snapshot, removed: readonly Candidate[]): Snapshot {
  const { object, kind } = snapshot;
  return { ...snapshot, object: { ...object, value: withoutFields(object.value, listPaths(removed), kind.type) } };
}

function listPaths(candidates: readonly Candidate[]): readonly FieldPath[] {
  return candidates.map(({ path }) => path);
}

function describeLack(snapshot: Snapshot, candidate: Candidate): string | undefined {
  if (!carriesIntent(snapshot, candidate)) return undefined;
  const fallback = findDefaultOfLiveField(snapshot, candidate.path);
  return `${shortenPath(candidate.path)}${typeof fallback === "string" ? "" : ` (defaults to ${shortenValue(fallback.value, 20)})`}`;
}
