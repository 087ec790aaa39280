/**
 * Predicts the API server's response to applying one manifest object, and how certain that is.
 * Invariant: `conflicts` excludes guesses from an unknown schema and paths at or above a placeholder. An excluded conflict turns "accepted"
 * into "undecided", never the reverse.
 */

import { withoutLastApplied } from "../apply/lastApplied.ts";
import { withoutManagedFields } from "../apply/liveObject.ts";
import type { ApplyOutcome, Certainty, Conflict, ManagedFieldsEntry, ManagerIdentity } from "../apply/model.ts";
import { predictApply } from "../apply/predictApply.ts";
import { mergesInPatch } from "../clientside/mergesInPatch.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow, isMergeKey } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { has, iteratePaths, leaves, setOfAll } from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import { holdsPlaceholder, mayBecomeLive, touchesPlaceholder } from "../manifest/placeholders.ts";
import { findBundledKind } from "../schema/bundled.ts";
import type { SchemaType } from "../schema/model.ts";
import { existingPart, valueAtPath } from "../typed/atPath.ts";
import { compare } from "../typed/compare.ts";
import { removeItems } from "../typed/remove.ts";
import { applyClientSide, checkAnnotationSize, nameClient } from "./clientSideApply.ts";
import { explainNotation } from "./compareValues.ts";
import { withDefaults } from "./defaults.ts";
import { getLiveAfterAdoption } from "./deployers.ts";
import { nameManager } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { isOwnEntry, isSelfConflict } from "./owners.ts";
import { findFatalValidationErrors, findMistypedPlaceholders, getValidationErrorPath } from "./schemaProblems.ts";
import { convertMaskedStringData } from "./secrets.ts";
import { getDeployedObject, getSentObject, resolveNamespace } from "./sentObject.ts";
import type { LiveObject, Snapshot } from "./snapshot.ts";
import { describeStaleness, shortenPath } from "./words.ts";

export const differsInPlaceholders = "it differs from the live object only in values that are set at apply time";

/** The answer to "what would an apply of this do?" */
export interface Prediction {
  readonly verdict: "unchanged" | "changes" | "creates" | "conflict" | "refused" | "undecided";
  /** One per path, in the server's order. After a schema error, these are the conflicts that appear once it is fixed. */
  readonly conflicts: readonly FieldConflict[];
  /** What the API server prints when it refuses, byte for byte; undefined where it does not. */
  readonly serverMessage: string | undefined;
  /** The field whose null is the reason for the refusal. */
  readonly forbiddenNull?: FieldPath | undefined;
  /** The object and its managedFields after the apply; undefined where it is not accepted. */
  readonly result: { readonly object: Value; readonly managedFields: readonly ManagedFieldsEntry[] } | undefined;
  /** For a conflict, the outcome of forcing the same apply. */
  readonly forced?: () => ApplyOutcome;
  /** Why the answer is not certain; empty where it is. */
  readonly uncertain: readonly string[];
}

/** A field that other managers own with a different value. */
export interface FieldConflict {
  readonly path: FieldPath;
  readonly managers: readonly ManagedFieldsEntry[];
  readonly live: Value | undefined;
  readonly sent: Value | undefined;
  readonly certainty: Certainty;
}

/** The prediction of a snapshot; computed once. */
export const predict: (snapshot: Snapshot) => Prediction = memoize((snapshot) => {
  const prediction = predictAsDeployed(snapshot);
  if (prediction.verdict === "refused")
    return { ...prediction, conflicts: findRemainingConflicts(dropRefusedFields(snapshot), listRefusedPaths(snapshot)) };
  const invalidPaths = prediction.verdict === "undecided" ? findMistypedPlaceholders(snapshot) : [];
  const conflicts = findRemainingConflicts(dropFromSnapshot(snapshot, invalidPaths), invalidPaths);
  return conflicts.length === 0 ? prediction : { ...prediction, verdict: "conflict", conflicts };
});

const predictAsDeployed = memoize((snapshot: Snapshot): Prediction => compute(snapshot, getDeployedObject(snapshot), getLiveAfterAdoption));

/** Treats an object saved without managedFields as having none in the cluster either. */
export function assumeNoManagedFields(snapshot: Snapshot): Snapshot {
  const { live } = snapshot;
  return live.state === "ownersUnknown"
    ? { ...snapshot, live: { ...live, state: "live", live: { ...live.live, managedFields: [] } } }
    : snapshot;
}

/** Predicts the request alone, without Flux's preparatory steps, for comparison with a dry run. */
export const predictRequest: (snapshot: Snapshot) => Prediction = memoize((snapshot) =>
  compute(snapshot, getSentObject(snapshot), (_, live) => live),
);

function compute(snapshot: Snapshot, config: Value, liveBefore: (snapshot: Snapshot, live: LiveObject) => LiveObject): Prediction {
  const { applier, kind, live } = snapshot;
  if (live.state === "ownersUnknown") return createUndecided("the saved object has no managedFields");
  if (live.state !== "live" && live.state !== "absent") return createUndecided("there is no live object to compare with");
  const stale = describeStaleness(live, snapshot.now);
  if (stale !== undefined) return createUndecided(stale);
  if (!applier.decided && applier.isExempt) return createPrediction("unchanged");
  if (!applier.decided) return predictCreation(snapshot, createUndecided("the tool that applies this file is not known"));
  const isPatch = applier.with !== "server-side";
  const tooLong = isPatch ? checkAnnotationSize(snapshot) : undefined;
  if (tooLong !== undefined) return { ...createPrediction("refused"), serverMessage: tooLong };
  // Omit the server's message, which would quote the whole patch.
  if (isPatch && findFatalValidationErrors(snapshot).length > 0) return createPrediction("refused");
  if (isPatch && live.state === "absent") return predictCreation(snapshot, createPrediction("creates"));

  const outcome =
    isPatch && live.state === "live"
      ? applyClientSide(snapshot, live.live)
      : predictApply({
          live: live.state === "live" ? liveBefore(snapshot, live.live) : undefined,
          config,
          type: kind.type,
          typeAt: kind.typeAt,
          manager: applier.manager,
          force: applier.force === true,
          subresource: "",
          resetFields: kind.resetFields,
        });
  switch (outcome.verdict) {
    case "accepted": {
      const result = { ...outcome, object: convertMaskedStringData(outcome.object) };
      const uncertain = listSchemaCaveats(snapshot);
      if (outcome.created) return predictCreation(snapshot, { ...createPrediction("creates"), result, uncertain });
      if (outcome.unchanged || isUnchangedAfterDefaulting(snapshot, result)) return { ...createPrediction("unchanged"), result, uncertain };
      if (!differsOnlyInPlaceholders(snapshot, result)) return { ...createPrediction("changes"), result, uncertain };
      return {
        ...createPrediction("undecided"),
        result,
        uncertain: [...uncertain, differsInPlaceholders],
      };
    }
    case "refused":
      if (outcome.path !== undefined && touchesPlaceholder(snapshot.object, outcome.path, kind.type)) {
        return createUndecided(`${shortenPath(outcome.path)} is only known at apply time`);
      }
      return {
        ...createPrediction("refused"),
        serverMessage: outcome.message,
        forbiddenNull: outcome.isNull && outcome.path,
        uncertain: listSchemaCaveats(snapshot),
      };
    case "conflict":
      return { ...predictConflict(snapshot, outcome.conflicts, outcome.message, []), forced: outcome.forced };
    case "undecided":
      return predictConflict(snapshot, outcome.conflicts, undefined, outcome.reasons);
  }
}

/** Admission comes last: nothing is created in a namespace that is missing or terminating. Counterpart in Go: NamespaceLifecycle. */
function predictCreation(snapshot: Snapshot, prediction: Prediction): Prediction {
  const { namespaceProblem, live, object } = snapshot;
  const namespace = live.state === "absent" ? resolveNamespace(live.source) : undefined;
  if (namespaceProblem === undefined || namespace === undefined) return prediction;
  const group = object.apiVersion.includes("/") ? `.${object.apiVersion.split("/")[0]}` : "";
  const resource = findBundledKind(object.apiVersion, object.kind)?.resource;
  const terminatingMessage =
    resource &&
    `${resource}${group} "${object.name}" is forbidden: unable to create new content in namespace ${namespace} because it is being terminated`;
  const serverMessage = namespaceProblem === "missing" ? `namespaces "${namespace}" not found` : terminatingMessage;
  return { ...createPrediction("refused"), serverMessage };
}

/**
 * Whether the object is unchanged apart from managedFields. Defaults dropped by replacing an atomic list or map are restored, so they are
 * not a change.
 */
function isUnchangedAfterDefaulting(snapshot: Snapshot, { object }: NonNullable<Prediction["result"]>): boolean {
  const { live } = snapshot;
  if (live.state !== "live") return false;
  const before = withoutManagedFields(live.live.object);
  const after = withDefaults(snapshot, [], object, before).value;
  // Ignore the last-applied annotation: a client-side apply always writes it, and a replace or a deployer's adoption may remove it.
  const ignoresLastApplied =
    snapshot.policy?.adoption?.includesLastAppliedOwners === true ||
    (snapshot.applier.decided && ["client-side", "replace"].includes(snapshot.applier.with));
  return ignoresLastApplied ? equalValues(withoutLastApplied(after), withoutLastApplied(before)) : equalValues(after, before);
}

/** Whether every change is at a placeholder that is substituted later. */
function differsOnlyInPlaceholders(snapshot: Snapshot, { object }: NonNullable<Prediction["result"]>): boolean {
  const { live, kind, object: manifest } = snapshot;
  if (live.state !== "live" || !holdsPlaceholder(manifest)) return false;
  const before = withoutManagedFields(live.live.object);
  const { added, modified, removed } = compare(before, withDefaults(snapshot, [], object, before).value, kind.type);
  return [added, modified, removed].every((set) =>
    [...iteratePaths(leaves(set))].every((path) => mayBecomeLive(manifest, path, kind.type, valueAtPath(before, path, kind.type))),
  );
}

/** The conflicts that appear once these fields are fixed or substituted. Until then the server fails before it checks ownership. */
function findRemainingConflicts(next: Snapshot | undefined, invalidPaths: readonly FieldPath[]): readonly FieldConflict[] {
  if (next === undefined) return [];
  const { conflicts } = predictAsDeployed(next);
  // An atomic list or map cannot be compared until all of it is valid.
  return conflicts.filter(({ path }) => !invalidPaths.some((invalid) => isAtOrBelow(invalid, path)));
}

/**
 * The snapshot without the fields for which the server refuses the object before it compares owners. Undefined where there are none, or nothing
 * else is left.
 */
export const dropRefusedFields: (snapshot: Snapshot) => Snapshot | undefined = memoize((snapshot) =>
  dropFromSnapshot(snapshot, listRefusedPaths(snapshot)),
);

function dropFromSnapshot(snapshot: Snapshot, paths: readonly FieldPath[]): Snapshot | undefined {
  const value = paths.length === 0 ? null : withoutFields(snapshot.object.value, paths.map(widenToItem), snapshot.kind.type);
  return value === null ? undefined : { ...snapshot, object: { ...snapshot.object, value } };
}

/** A list item can't be sent without its merge key, so it is left out as a whole. */
export function widenToItem(path: FieldPath): FieldPath {
  return isMergeKey(path) ? path.slice(0, -1) : path;
}

/** The fields that violate the schema or that only the server may write. */
export function listRefusedPaths(snapshot: Snapshot): readonly FieldPath[] {
  const own = ["managedFields", "resourceVersion", "uid"].filter(
    (name) => (valueAt(snapshot.object.value, "metadata", name) ?? null) !== null,
  );
  return [...findFatalValidationErrors(snapshot).map(getValidationErrorPath), ...own.map((name) => fieldPath("metadata", name))];
}

/** The value without these fields, and without the maps and lists that this empties. */
export function withoutFields(value: Value, paths: readonly FieldPath[], type: SchemaType): Value {
  if (paths.length === 0) return value;
  const left = removeItems(value, setOfAll(paths), type);
  const parents = new Map(paths.filter(({ length }) => length > 1).map((path) => [printPath(path.slice(0, -1)), path.slice(0, -1)]));
  const emptied = [...parents.values()].filter((path) => valueAtPath(left, path, type) === null);
  return withoutFields(left, emptied, type);
}

function predictConflict(
  snapshot: Snapshot,
  found: readonly Conflict[],
  message: string | undefined,
  reasons: readonly string[],
): Prediction {
  const entries = snapshot.live.state === "live" ? snapshot.live.live.managedFields : [];
  // If entries have the same identity, use the first.
  const entriesById = new Map(entries.toReversed().map((entry) => [getEntryId(entry), entry]));
  const byPath = new Map<string, { path: FieldPath; managers: ManagedFieldsEntry[] }>();
  for (const { path, manager } of found) {
    const at = byPath.get(printPath(path)) ?? { path, managers: [] };
    at.managers.push(entriesById.get(getEntryId(manager)) ?? { ...manager, time: undefined, fields: { members: [], children: [] } });
    byPath.set(printPath(path), at);
  }
  const conflicts: FieldConflict[] = [];
  const uncertain = [...reasons, ...listSchemaCaveats(snapshot)];
  let guessed = false;
  for (const { path, managers } of byPath.values()) {
    const conflict = buildConflict(snapshot, path, managers);
    if (conflict === undefined) guessed = true;
    else conflicts.push(conflict);
  }
  if (guessed) uncertain.push("values that are set at apply time, or lists of an unknown kind, may conflict");
  return {
    verdict: conflicts.length > 0 ? "conflict" : "undecided",
    conflicts,
    serverMessage: guessed ? undefined : message,
    result: undefined,
    uncertain,
  };
}

/** Builds the conflict with its values, or returns undefined if it is too uncertain to report. */
function buildConflict(snapshot: Snapshot, path: FieldPath, managers: readonly ManagedFieldsEntry[]): FieldConflict | undefined {
  const { object, kind, live } = snapshot;
  const sent = valueAtPath(getDeployedObject(snapshot), path, kind.type);
  const current = live.state === "live" ? valueAtPath(live.live.object, path, kind.type) : undefined;
  if (mayBecomeLive(object, path, kind.type, current)) return undefined;
  if (kind.schemaSource !== "deduced") return { path, managers, live: current, sent, certainty: { kind: "certain" } };
  // Without a schema, list merging and status resets are unknown. Only ownership of a scalar in plain maps is reliable.
  const guess = path.some((element) => element.kind !== "field") || isAtOrBelow(path, fieldPath("status"));
  if (guess || [sent, current].some((value) => isList(value) || isMap(value))) return undefined;
  return { path, managers, live: current, sent, certainty: { kind: "serverDecides", reason: describeMissingSchema(snapshot) } };
}

/** The identity of a managedFields entry. A manager's applies share one entry across API versions. */
function getEntryId({ manager, operation, subresource, apiVersion }: ManagerIdentity): string {
  return JSON.stringify([manager, operation, subresource, operation === "Apply" ? "" : apiVersion]);
}

function listSchemaCaveats(snapshot: Snapshot): readonly string[] {
  return snapshot.kind.schemaSource === "deduced" ? [describeMissingSchema(snapshot)] : [];
}

function describeMissingSchema({ object }: Snapshot): string {
  return `no schema is known for ${object.apiVersion} ${object.kind}`;
}

function createPrediction(verdict: Prediction["verdict"]): Prediction {
  return { verdict, conflicts: [], serverMessage: undefined, result: undefined, uncertain: [] };
}

function createUndecided(reason: string): Prediction {
  return { ...createPrediction("undecided"), uncertain: [reason] };
}

/**
 * The fields that an apply silently takes from other managers. A forced apply takes those that would otherwise conflict, excluding the
 * applier's own entries. A client-side apply takes every field it changes. Empty if the apply is rejected.
 */
export const listOverwrittenFields: (snapshot: Snapshot) => readonly FieldConflict[] = memoize((snapshot) => {
  const { applier } = snapshot;
  if (!applier.decided || predict(snapshot).verdict === "refused") return [];
  if (applier.with !== "server-side") return findOverwrittenByPatch(snapshot);
  if (applier.force !== true) return [];
  const { conflicts } = predict({ ...snapshot, applier: { ...applier, force: false } });
  return conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers));
});

/** Finds the fields that a patch overwrites. A replaced list is reported as a whole if other managers lose items. */
function findOverwrittenByPatch(snapshot: Snapshot): readonly FieldConflict[] {
  const { applier, live, names, object, kind } = snapshot;
  const { result } = predict(snapshot);
  if (live.state !== "live" || result === undefined) return [];
  // Argo CD also writes roles under another name.
  const others = live.live.managedFields.filter(
    (entry) => !isOwnEntry(snapshot, entry) && nameManager(entry, names) !== nameClient(applier, names),
  );
  const { modified, removed } = compare(withoutManagedFields(live.live.object), result.object, kind.type);
  const found = new Map<string, FieldConflict & { managers: ManagedFieldsEntry[] }>();
  for (const leaf of others.length === 0 ? [] : [...iteratePaths(leaves(modified)), ...iteratePaths(leaves(removed))]) {
    const managers = others.filter((entry) => has(entry.fields, leaf));
    const path = existingPart(object.value, leaf, kind.type);
    const [before, stored] = [live.live.object, result.object].map((value) => valueAtPath(value, path, kind.type));
    // An empty string is not stored, but still overwrites the live value.
    const sent = stored === undefined ? (valueAtPath(object.value, path, kind.type) ?? undefined) : stored;
    // What is not in the file is removed, not overwritten.
    const isReplaced = path.length === leaf.length || (isList(sent) && !mergesInPatch(kind.type, path));
    if (managers.length === 0 || !isReplaced || mayBecomeLive(object, path, kind.type, before)) continue;
    if (before === undefined || sent === undefined || isWithin(before, sent) || explainNotation(snapshot, path, before, sent)) continue;
    const existing = found.get(printPath(path));
    if (existing === undefined) found.set(printPath(path), { path, managers, live: before, sent, certainty: { kind: "certain" } });
    else existing.managers.push(...managers.filter((entry) => !existing.managers.includes(entry)));
  }
  return [...found.values()];
}

/** A map that only gets more keys takes nothing from others. */
function isWithin(before: Value, after: Value): boolean {
  return isMap(before) && isMap(after) && [...before].every(([key, value]) => equalValues(value, after.get(key) ?? null));
}

/** A field that causes a conflict or is silently taken from other managers. */
export interface ContestedField {
  readonly conflict: FieldConflict;
  /** True if the apply takes the field instead of failing. */
  readonly taken: boolean;
}

/** The conflict or take-over at a path, undefined where there is none. */
export function findContestedField(snapshot: Snapshot, path: FieldPath): ContestedField | undefined {
  return groupByPath(snapshot).get(printPath(path));
}

const groupByPath = memoize((snapshot: Snapshot): ReadonlyMap<string, ContestedField> => {
  const taken = listOverwrittenFields(snapshot).map((conflict) => ({ conflict, taken: true }));
  const refused = predict(snapshot).conflicts.map((conflict) => ({ conflict, taken: false }));
  return new Map([...taken, ...refused].map((one) => [printPath(one.conflict.path), one]));
});
