/**
 * Predicts the API server's response to applying one manifest object, and how certain that prediction is.
 *
 * Invariant: `conflicts` leaves out uncertain conflicts, namely those that depend on an unknown schema and those at or
 * above a placeholder. If one is left out, an apply that would otherwise be "accepted" becomes "undecided", never the
 * reverse.
 */

import { withoutLastApplied } from "../../apply/lastApplied.ts";
import { withoutManagedFields } from "../../apply/liveObject.ts";
import { serializeManagerIdentity } from "../../apply/managedFields.ts";
import type { ApplyOutcome, Conflict, ManagedFieldsEntry, PredictionCertainty } from "../../apply/model.ts";
import { predictApply } from "../../apply/predictApply.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { endsInMergeKey, type FieldPath, fieldPath, isAtOrBelow } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { emptySet, fieldSetFromPaths, iteratePaths, leaves } from "../../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import { pairItems } from "../../hunks/pairItems.ts";
import { toKeyPath } from "../../manifest/keyPaths.ts";
import { containsPlaceholder, hasPlaceholderAtOrBelow } from "../../manifest/placeholders.ts";
import { withValueAtKeyPath } from "../../manifest/setValue.ts";
import { findBundledKind } from "../../schema/bundled.ts";
import type { SchemaType } from "../../schema/model.ts";
import { listCopiesAtPath, valueAtPath } from "../../typed/atPath.ts";
import { compare } from "../../typed/compare.ts";
import { removeItems } from "../../typed/remove.ts";
import { groupBy, memoize } from "../../util/collections.ts";
import { withDefaults } from "../model/defaults.ts";
import { getServerAnswer } from "../model/serverAnswer.ts";
import type { DecidedApplier, LiveObject, Snapshot } from "../model/snapshot.ts";
import { getUpToDateLiveObject } from "../model/snapshot.ts";
import { convertMaskedStringData } from "../model/stringData.ts";
import { getLiveWithAdoptedEntries } from "../owners/deployers.ts";
import { describeStaleness, formatShortFieldPath } from "../wording/words.ts";
import { repeatAdmission } from "./admission/repeat.ts";
import { applyClientSide, findAnnotationSizeError } from "./clientSideApply.ts";
import { completeMigration, hasSecondApply } from "./kubectlMigration.ts";
import { maySendLiveValue } from "./placeholderValues.ts";
import {
  findFatalValidationErrors,
  findMistypedPlaceholders,
  getValidationErrorPath,
  isUnderPatchDirective,
} from "./schemaProblems.ts";
import { getClusterLookupNamespace, getNormalizedSentObject } from "./sentObject.ts";

export const placeholderOnlyCaveat = "it differs from the live object only in values that are set at apply time";

/** What the API server would do if the manifest were applied. */
export interface Prediction {
  readonly verdict: "unchanged" | "changes" | "creates" | "conflict" | "refused" | "undecided";
  /**
   * The conflicts, one per path, in the server's order. If the manifest has a schema error, these are the conflicts
   * that will appear once the error is fixed.
   */
  readonly conflicts: readonly FieldConflict[];
  /** The API server's exact error message if it rejects the apply; otherwise undefined. */
  readonly serverMessage: string | undefined;
  /** The field whose null is the reason for the refusal. */
  readonly forbiddenNullPath?: FieldPath | undefined;
  /** The object and its managedFields after the apply; undefined if the apply is not accepted. */
  readonly result: { readonly object: Value; readonly managedFields: readonly ManagedFieldsEntry[] } | undefined;
  /** The object after an undecided apply, if only its owners are in doubt. */
  readonly undecidedObject?: Value | undefined;
  /** For a conflict, the outcome of forcing the same apply. */
  readonly predictWithForce?: () => ApplyOutcome;
  /** The reasons why the prediction is not certain; empty if it is certain. */
  readonly uncertain: readonly string[];
}

/** A field that other managers own with a different value. */
export interface FieldConflict {
  readonly path: FieldPath;
  readonly managers: readonly ManagedFieldsEntry[];
  readonly live: Value | undefined;
  readonly sent: Value | undefined;
  /** Set if the live list has several items with this key, which force replaces by one. `live` is one that goes. */
  readonly hasCopies?: true;
  readonly certainty: PredictionCertainty;
}

/** Predicts the result of applying a snapshot's manifest. Memoized. */
export const predict: (snapshot: Snapshot) => Prediction = memoize((snapshot) => {
  const answer = getServerAnswer(snapshot);
  // A refusal has no object. The merge is then still predicted, and `getFinalApplyOutcome` has the server's verdict.
  if (answer?.kind === "accepted") return { ...createPrediction(answer.verdict), result: answer.result };
  const prediction = predictWithDeployerSteps(snapshot);
  if (prediction.verdict === "refused")
    return {
      ...prediction,
      conflicts: findConflictsBehindErrors(dropRefusedFields(snapshot), listRefusedPaths(snapshot)),
    };
  const invalidPaths = prediction.verdict === "undecided" ? findMistypedPlaceholders(snapshot) : [];
  const conflicts = findConflictsBehindErrors(dropManifestFields(snapshot, invalidPaths), invalidPaths);
  return conflicts.length === 0 ? prediction : { ...prediction, verdict: "conflict", conflicts };
});

const predictWithDeployerSteps = memoize((snapshot: Snapshot): Prediction => computePrediction(snapshot, true));

/** Treats an object saved without managedFields as having none in the cluster either. */
export function assumeNoManagedFields(snapshot: Snapshot): Snapshot {
  const { live } = snapshot;
  return live.state === "ownersUnknown"
    ? { ...snapshot, live: { ...live, state: "live", live: { ...live.live, managedFields: [] } } }
    : snapshot;
}

/** Predicts one request alone, without Flux's preparatory steps or kubectl's migration, as a dry run answers it. */
export const predictWithoutDeployerSteps: (snapshot: Snapshot) => Prediction = memoize((snapshot) =>
  computePrediction(snapshot, false),
);

/**
 * The object after the apply, ignoring conflicts and rejected fields, which do not affect what is removed or missing.
 */
export function predictObjectAfterApply(snapshot: Snapshot): Value | undefined {
  const { verdict, predictWithForce, result, undecidedObject } = predict(snapshot);
  if (verdict === "refused") {
    const retrySnapshot = dropRefusedFields(snapshot);
    return retrySnapshot === undefined || predict(retrySnapshot).verdict === "refused"
      ? undefined
      : predictObjectAfterApply(retrySnapshot);
  }
  // A conflict that depends on a placeholder leaves the verdict open, but not what becomes of the other fields.
  const isForceKnown = verdict === "conflict" || snapshot.kind.schemaSource !== "deduced";
  if (!isForceKnown || predictWithForce === undefined)
    return result?.object ?? undecidedObject ?? predictWithLiveTypes(snapshot);
  const outcome = predictWithForce();
  return outcome.verdict === "accepted" ? outcome.object : undefined;
}

/**
 * The object after an apply whose manifest has placeholders that fit their type only once they are filled in, such as
 * `replicas: ${COUNT}`. Each is taken for its live value, or is left out if it has none.
 */
const predictWithLiveTypes = memoize((snapshot: Snapshot): Value | undefined => {
  const { object, kind } = snapshot;
  const liveObject = getUpToDateLiveObject(snapshot.live);
  const paths = liveObject === undefined ? [] : findMistypedPlaceholders(snapshot);
  if (paths.length === 0) return undefined;
  let value = object.value;
  const pathsWithoutLive: FieldPath[] = [];
  for (const path of paths) {
    const live = valueAtPath(liveObject, path, kind.type);
    const keys = toKeyPath(value, path, kind.type);
    if (live === undefined || keys === undefined) pathsWithoutLive.push(widenMergeKeyToListItem(path));
    else value = withValueAtKeyPath(value, keys, live);
  }
  const typed = { ...snapshot, object: { ...object, value: withoutFields(value, pathsWithoutLive, kind.type) } };
  return findMistypedPlaceholders(typed).length === 0 ? predictObjectAfterApply(typed) : undefined;
});

function computePrediction(snapshot: Snapshot, hasDeployerSteps: boolean): Prediction {
  const { applier, kind, live } = snapshot;
  if (live.state === "ownersUnknown") return createUndecidedPrediction("the object in the dump has no managedFields");
  if (live.state !== "live" && live.state !== "absent")
    return createUndecidedPrediction("there is no live object to compare with");
  const stalenessReason = describeStaleness(live, snapshot.now);
  if (stalenessReason !== undefined) return createUndecidedPrediction(stalenessReason);
  if (!applier.decided && applier.isExempt) return createPrediction("unchanged");
  if (!applier.decided)
    return refuseIfNamespaceUnavailable(
      snapshot,
      createUndecidedPrediction("the tool that applies this file is not known"),
    );
  // Only the server can convert an object to the manifest's version.
  const savedVersion = live.source.from === "file" ? stringAt(getUpToDateLiveObject(live), "apiVersion") : undefined;
  if (savedVersion !== undefined && savedVersion !== snapshot.object.apiVersion)
    return createUndecidedPrediction(`the live object was saved at ${savedVersion}, and not at the file's version`);
  const isPatch = applier.with !== "server-side";
  const annotationSizeError = isPatch ? findAnnotationSizeError(snapshot) : undefined;
  if (annotationSizeError !== undefined) return { ...createPrediction("refused"), serverMessage: annotationSizeError };
  // Omit the server's message, which would quote the whole patch.
  if (isPatch && findFatalValidationErrors(snapshot).length > 0) return createPrediction("refused");
  if (isPatch && live.state === "absent") return refuseIfNamespaceUnavailable(snapshot, createPrediction("creates"));

  const outcome =
    isPatch && live.state === "live"
      ? applyClientSide(snapshot, live.live)
      : applyServerSide(snapshot, applier, hasDeployerSteps);
  const admit = (object: Value): Value => repeatAdmission(snapshot, object);
  switch (outcome.verdict) {
    case "accepted": {
      const result = {
        object: convertMaskedStringData(outcome.unchanged ? outcome.object : admit(outcome.object)),
        get managedFields() {
          return outcome.managedFields;
        },
      };
      const schemaCaveats = listSchemaCaveats(snapshot);
      if (outcome.created)
        return refuseIfNamespaceUnavailable(snapshot, {
          ...createPrediction("creates"),
          result,
          uncertain: schemaCaveats,
        });
      if (outcome.unchanged || isUnchangedAfterDefaulting(snapshot, result))
        return { ...createPrediction("unchanged"), result, uncertain: schemaCaveats };
      if (!differsOnlyInPlaceholders(snapshot, result))
        return { ...createPrediction("changes"), result, uncertain: schemaCaveats };
      return {
        ...createPrediction("undecided"),
        result,
        uncertain: [...schemaCaveats, placeholderOnlyCaveat],
      };
    }
    case "refused":
      if (outcome.path !== undefined && hasPlaceholderAtOrBelow(snapshot.object, outcome.path, kind.type)) {
        return createUndecidedPrediction(`${formatShortFieldPath(outcome.path)} is only known at apply time`);
      }
      if (outcome.path !== undefined && isUnderPatchDirective(outcome.path))
        return createUndecidedPrediction("it looks like a patch or a test assertion, not like a manifest");
      return {
        ...createPrediction("refused"),
        serverMessage: outcome.message,
        forbiddenNullPath: outcome.isForbiddenNull && outcome.path,
        uncertain: listSchemaCaveats(snapshot),
      };
    case "conflict":
      return {
        ...predictConflict(snapshot, outcome.conflicts, outcome.message, []),
        predictWithForce: admitLazily(snapshot, outcome.predictWithForce),
      };
    case "undecided":
      return {
        ...predictConflict(snapshot, outcome.conflicts, undefined, outcome.reasons),
        undecidedObject: outcome.object && convertMaskedStringData(admit(outcome.object)),
      };
  }
}

function applyServerSide(snapshot: Snapshot, applier: DecidedApplier, hasDeployerSteps: boolean): ApplyOutcome {
  const { kind } = snapshot;
  const live = snapshot.live.state === "live" ? snapshot.live.live : undefined;
  const request = {
    live: live && hasDeployerSteps ? getLiveWithAdoptedEntries(snapshot, live) : live,
    config: getNormalizedSentObject(snapshot),
    type: kind.type,
    typeAt: kind.typeAt,
    manager: applier.manager,
    force: applier.force === true,
    subresource: "",
    resetFields: kind.resetFields,
  };
  const outcome = predictApply(request);
  return hasDeployerSteps && hasSecondApply(snapshot) ? completeMigration(snapshot, request, outcome) : outcome;
}

/** Passes a lazy outcome through admission, once. */
function admitLazily(snapshot: Snapshot, predictOutcome: () => ApplyOutcome): () => ApplyOutcome {
  let admitted: ApplyOutcome | undefined;
  return () => {
    admitted ??= admitOutcome(snapshot, predictOutcome());
    return admitted;
  };
}

function admitOutcome(snapshot: Snapshot, outcome: ApplyOutcome): ApplyOutcome {
  if (outcome.verdict !== "accepted") return outcome;
  const object = repeatAdmission(snapshot, outcome.object);
  return object === outcome.object ? outcome : { ...outcome, object };
}

/**
 * Turns the prediction for a new object into a refusal if its namespace is missing or terminating. The server runs this
 * admission check last. Counterpart in Go: NamespaceLifecycle.
 */
function refuseIfNamespaceUnavailable(snapshot: Snapshot, prediction: Prediction): Prediction {
  const { namespaceProblem, live, object } = snapshot;
  const namespace = live.state === "absent" ? getClusterLookupNamespace(live.source) : undefined;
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
 * Whether the object is unchanged apart from managedFields. Defaults dropped by replacing an atomic list or map are
 * restored, so they are not a change.
 */
function isUnchangedAfterDefaulting(snapshot: Snapshot, { object }: NonNullable<Prediction["result"]>): boolean {
  const { live } = snapshot;
  if (live.state !== "live") return false;
  const liveObject = withoutManagedFields(live.live.object);
  const objectAfter = withDefaults(snapshot, [], object, liveObject).value;
  // Ignore the last-applied annotation: a client-side apply always writes it, and a replace, a migration or a
  // deployer's adoption may remove it.
  const ignoresLastApplied =
    hasSecondApply(snapshot) ||
    snapshot.policy?.managerAdoption?.includesLastAppliedOwners === true ||
    (snapshot.applier.decided && ["client-side", "replace"].includes(snapshot.applier.with));
  return ignoresLastApplied
    ? equalValues(withoutLastApplied(objectAfter), withoutLastApplied(liveObject))
    : equalValues(objectAfter, liveObject);
}

/** Whether every change is at a placeholder that is substituted later. */
function differsOnlyInPlaceholders(snapshot: Snapshot, { object }: NonNullable<Prediction["result"]>): boolean {
  const { live, object: manifest } = snapshot;
  return (
    live.state === "live" &&
    containsPlaceholder(manifest) &&
    listCertainChanges(snapshot, live.live, object).length === 0
  );
}

/**
 * The fields in which an applied object differs from the live one, except placeholders that may resolve to the live
 * value.
 */
export function listCertainChanges(snapshot: Snapshot, live: LiveObject, appliedObject: Value): readonly FieldPath[] {
  const { kind } = snapshot;
  const liveObject = withoutManagedFields(live.object);
  const { added, modified, removed } = compare(
    liveObject,
    withDefaults(snapshot, [], appliedObject, liveObject).value,
    kind.type,
  );
  return [added, modified, removed]
    .flatMap((set) => [...iteratePaths(leaves(set))])
    .filter((path) => !maySendLiveValue(snapshot, path, valueAtPath(liveObject, path, kind.type)));
}

/**
 * The conflicts that will appear once the fields at `invalidPaths` are fixed or substituted. Until then, the server
 * fails before it checks ownership.
 */
function findConflictsBehindErrors(
  snapshotWithoutInvalid: Snapshot | undefined,
  invalidPaths: readonly FieldPath[],
): readonly FieldConflict[] {
  if (snapshotWithoutInvalid === undefined) return [];
  const { conflicts } = predictWithDeployerSteps(snapshotWithoutInvalid);
  // An atomic list or map cannot be compared until all of it is valid.
  return conflicts.filter(({ path }) => !invalidPaths.some((invalidPath) => isAtOrBelow(invalidPath, path)));
}

/**
 * Returns the snapshot without the fields that make the server reject the object before it checks ownership. Undefined
 * if there are no such fields, or if nothing else remains.
 */
export const dropRefusedFields: (snapshot: Snapshot) => Snapshot | undefined = memoize((snapshot) =>
  dropManifestFields(snapshot, listRefusedPaths(snapshot)),
);

function dropManifestFields(snapshot: Snapshot, paths: readonly FieldPath[]): Snapshot | undefined {
  const value =
    paths.length === 0
      ? null
      : withoutFields(snapshot.object.value, paths.map(widenMergeKeyToListItem), snapshot.kind.type);
  return value === null ? undefined : { ...snapshot, object: { ...snapshot.object, value } };
}

/**
 * Maps the path of a merge key to the path of its list item, because an item cannot be sent without its key. Other
 * paths are returned unchanged.
 */
export function widenMergeKeyToListItem(path: FieldPath): FieldPath {
  return endsInMergeKey(path) ? path.slice(0, -1) : path;
}

/** The fields that violate the schema or that only the server may write. */
export function listRefusedPaths(snapshot: Snapshot): readonly FieldPath[] {
  const serverOnlyMetadataKeys = ["managedFields", "resourceVersion", "uid"].filter(
    (name) => (valueAt(snapshot.object.value, "metadata", name) ?? null) !== null,
  );
  return [
    ...findFatalValidationErrors(snapshot).map(getValidationErrorPath),
    ...serverOnlyMetadataKeys.map((name) => fieldPath("metadata", name)),
  ];
}

/** The value without these fields, and without the maps and lists that this empties. */
export function withoutFields(value: Value, paths: readonly FieldPath[], type: SchemaType): Value {
  if (paths.length === 0) return value;
  const remainingValue = removeItems(value, fieldSetFromPaths(paths), type);
  const parentPathsByKey = new Map(
    paths.filter(({ length }) => length > 1).map((path) => [printPath(path.slice(0, -1)), path.slice(0, -1)]),
  );
  const emptiedPaths = [...parentPathsByKey.values()].filter(
    (path) => valueAtPath(remainingValue, path, type) === null,
  );
  return withoutFields(remainingValue, emptiedPaths, type);
}

function predictConflict(
  snapshot: Snapshot,
  serverConflicts: readonly Conflict[],
  message: string | undefined,
  reasons: readonly string[],
): Prediction {
  const entries = snapshot.live.state === "live" ? snapshot.live.live.managedFields : [];
  // If entries have the same identity, use the first.
  const entriesById = new Map(entries.toReversed().map((entry) => [serializeManagerIdentity(entry), entry]));
  const toEntry = ({ manager }: Conflict): ManagedFieldsEntry =>
    entriesById.get(serializeManagerIdentity(manager)) ?? { ...manager, time: undefined, fields: emptySet };
  const groups = [...groupBy(serverConflicts, ({ path }) => printPath(path)).values()];
  const conflicts = groups.flatMap((group) => buildConflict(snapshot, group[0].path, group.map(toEntry)) ?? []);
  const caveats = [...reasons, ...listSchemaCaveats(snapshot)];
  const hasUncertainConflict = conflicts.length < groups.length;
  if (hasUncertainConflict)
    caveats.push("values that are set at apply time, or lists of an unknown kind, may conflict");
  return {
    verdict: conflicts.length > 0 ? "conflict" : "undecided",
    conflicts,
    serverMessage: hasUncertainConflict ? undefined : message,
    result: undefined,
    uncertain: caveats,
  };
}

/** Builds the conflict with its values, or returns undefined if it is too uncertain to report. */
function buildConflict(
  snapshot: Snapshot,
  path: FieldPath,
  managers: readonly ManagedFieldsEntry[],
): FieldConflict | undefined {
  const { kind, live } = snapshot;
  const sentValue = valueAtPath(getNormalizedSentObject(snapshot), path, kind.type);
  const liveCopies = live.state === "live" ? listCopiesAtPath(live.live.object, path, kind.type) : [];
  const hasCopies = liveCopies.length > 1;
  const ownIndex = hasCopies ? pairItems([sentValue ?? null], liveCopies).get(0) : undefined;
  const liveValue = liveCopies.findLast((_, index) => index !== ownIndex);
  if (!hasCopies && maySendLiveValue(snapshot, path, liveValue, managers)) return undefined;
  const conflict = { path, managers, live: liveValue, sent: sentValue, ...(hasCopies && { hasCopies }) };
  if (kind.schemaSource !== "deduced") return { ...conflict, certainty: { kind: "certain" } };
  // Without a schema, list merging and status resets are unknown. Only ownership of a scalar in plain maps is reliable.
  const dependsOnSchema = path.some((element) => element.kind !== "field") || isAtOrBelow(path, fieldPath("status"));
  if (dependsOnSchema || [sentValue, liveValue].some((value) => isList(value) || isMap(value))) return undefined;
  return { ...conflict, certainty: { kind: "serverDecides", reason: describeMissingSchema(snapshot) } };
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

function createUndecidedPrediction(reason: string): Prediction {
  return { ...createPrediction("undecided"), uncertain: [reason] };
}
