/**
 * Predicts the migration of an object from client-side to server-side apply. The applier takes over the client-side
 * managedFields entries, and their fields that the manifest lacks are removed. A dry run cannot show this because it
 * changes no entries.
 * Invariant: each step is predicted like any other apply. If one cannot be, there is no prediction at all.
 * Counterparts in Go: the code around the apply in kubectl's `apply --server-side`, Helm 4, Flux's library and Argo
 * CD's sync.
 */

import { kubectlManager } from "../../apply/lastApplied.ts";
import { withoutManagedFields } from "../../apply/liveObject.ts";
import { serializeManagerIdentity } from "../../apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { type FieldPath, isAtOrBelow } from "../../fieldpath/pathElement.ts";
import { fieldSetFromPaths, has, iteratePaths, leaves, union } from "../../fieldpath/set.ts";
import type { Value } from "../../fieldpath/value.ts";
import type { SchemaType } from "../../schema/model.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { compare } from "../../typed/compare.ts";
import { mergeValidatedValues } from "../../typed/merge.ts";
import { extractItems } from "../../typed/remove.ts";
import { computeFieldSet } from "../../typed/toFieldSet.ts";
import { memoize } from "../../util/collections.ts";
import { knownFromEvidence } from "../model/confidence.ts";
import { withDefaults } from "../model/defaults.ts";
import type { DecidedApplier, LiveLookupResult, LiveObject, Snapshot } from "../model/snapshot.ts";
import { mergeStringDataIntoData } from "../model/stringData.ts";
import { getLiveWithAdoptedEntries, hasLastAppliedAnnotation } from "../owners/deployers.ts";
import { forcesConflicts, getForceConflictsOption } from "../owners/managers.ts";
import {
  argoManager,
  fluxHelmManager,
  fluxManager,
  helmManager,
  kubectlClientSideManager,
} from "../owners/managerTable.ts";
import { computeAppliedLeafFields, ownsLastAppliedAnnotation, readLastAppliedObject } from "../owners/owners.ts";
import { findDroppedFields, type RemovedField } from "../prediction/fields/droppedFields.ts";
import { mergeUpdateEntries, takeOverAfterApply } from "../prediction/kubectlMigration.ts";
import { type FieldConflict, predict } from "../prediction/predict.ts";
import { getFinalApplyOutcome, listRefusedFields } from "../refusals/outcome.ts";
import { formatFieldPaths } from "../wording/groupByAncestor.ts";
import { describeStaleness, describeUnknownApplier } from "../wording/words.ts";

/** The effect of the migration on one object. */
export interface ServerSideMigration {
  /** The applier after the migration. */
  readonly applier: DecidedApplier;
  /** The conflicts of an unforced apply. The other properties assume that it is forced. */
  readonly conflicts: readonly FieldConflict[];
  /** The managedFields entries that the applier takes over. */
  readonly migratedEntries: readonly ManagedFieldsEntry[];
  /** Fields that are removed or reset to their default. */
  readonly removedFields: readonly RemovedField[];
  /** Fields whose manifest value differs from the live value. */
  readonly changedPaths: readonly FieldPath[];
  readonly after: Pick<LiveObject, "object" | "managedFields">;
}

/** Whether all conflicts are with entries being migrated, so that forcing takes nothing from other managers. */
export function conflictsOnlyWithMigratedEntries({ conflicts, migratedEntries }: ServerSideMigration): boolean {
  const migratedEntryIds = new Set(migratedEntries.map(serializeManagerIdentity));
  return (
    conflicts.length > 0 &&
    conflicts.every(({ managers }) =>
      managers.every((manager) => migratedEntryIds.has(serializeManagerIdentity(manager))),
    )
  );
}

/**
 * Why the migration cannot be predicted, or why the API server rejects it. A rejection is certain and takes precedence.
 */
export interface MigrationProblem {
  readonly problem: string;
  readonly isRefused?: true;
}

/** Predicts the migration; undefined if nothing is left to migrate. Memoized. */
export const predictMigration: (snapshot: Snapshot) => ServerSideMigration | MigrationProblem | undefined = memoize(
  (snapshot) => {
    const { applier, duplicates, kind, live, object } = snapshot;
    if (live.state !== "live" || !isAppliedClientSide(live.live)) return undefined;
    const stalenessReason = describeStaleness(live, snapshot.now);
    if (stalenessReason !== undefined) return { problem: stalenessReason };
    if (duplicates !== undefined) return { problem: "the manifests name it more than once" };
    if (kind.schemaSource === "deduced")
      return { problem: `no schema is known for ${object.apiVersion} ${object.kind}` };
    const serverSideApplier = chooseServerSideApplier(snapshot, live.live);
    return serverSideApplier === undefined
      ? { problem: describeUnknownApplier(applier) }
      : simulateMigration(snapshot, live, serverSideApplier);
  },
);

/**
 * Whether the object has an entry from Helm 3, or from kubectl's client-side apply together with its annotation.
 * Objects that predate managedFields have only the annotation.
 */
export function isAppliedClientSide(live: LiveObject): boolean {
  if (live.managedFields.length === 0) return hasLastAppliedAnnotation(live);
  return live.managedFields.some(
    (entry) =>
      ownsLastAppliedAnnotation(entry) || (entry.operation === "Update" && helmManagers.includes(entry.manager)),
  );
}

/** The field managers of Helm and of Flux's HelmReleases. */
const helmManagers: readonly string[] = [helmManager, fluxHelmManager];

/**
 * The server-side equivalent of the current applier. An object that kubectl applied is assumed to stay with kubectl.
 */
function chooseServerSideApplier({ applier }: Snapshot, { managedFields }: LiveObject): DecidedApplier | undefined {
  if (!applier.decided) {
    const { evidence, ask } = applier;
    const isAppliedByKubectl = ask && (managedFields.length === 0 || managedFields.some(ownsLastAppliedAnnotation));
    return isAppliedByKubectl
      ? {
          decided: true,
          manager: kubectlManager,
          with: "server-side",
          force: false,
          confidence: knownFromEvidence,
          evidence,
        }
      : undefined;
  }
  return toServerSideApplier(applier);
}

export function toServerSideApplier(applier: DecidedApplier): DecidedApplier {
  if (applier.with === "server-side") return applier;
  const manager = serverSideByClientManager.get(applier.manager) ?? applier.manager;
  return { ...applier, manager, with: "server-side", force: forcesConflicts(manager, "server-side") };
}

const serverSideByClientManager: ReadonlyMap<string, string> = new Map([
  [kubectlClientSideManager, kubectlManager],
  ["argocd-application-controller", argoManager],
]);

function simulateMigration(
  snapshot: Snapshot,
  liveAnswer: Extract<LiveLookupResult, { readonly state: "live" }>,
  applier: DecidedApplier,
): ReturnType<typeof predictMigration> {
  const steps = listMigrationSteps(applier);
  if (steps === undefined) return { problem: `how ${applier.manager} treats older managedFields entries is not known` };
  const applySnapshots: Snapshot[] = [];
  const migratedEntries: ManagedFieldsEntry[] = [];
  let live = liveAnswer.live;
  for (const step of steps) {
    // Predict without force to find the conflicts.
    const stepSnapshot: Snapshot = {
      ...snapshot,
      applier: { ...applier, force: false, partial: false },
      live: { ...liveAnswer, live },
      skippedMigration: { refusedPaths: [] },
    };
    const stepResult =
      step === "apply"
        ? simulateApply(stepSnapshot, live, applySnapshots.length > 0)
        : step(live, { ...stepSnapshot, applier });
    if ("problem" in stepResult) return stepResult;
    if (step === "apply") applySnapshots.push(stepSnapshot);
    else
      migratedEntries.push(
        ...live.managedFields.filter(
          (entry) =>
            !stepResult.managedFields.some(
              (keptEntry) => serializeManagerIdentity(keptEntry) === serializeManagerIdentity(entry),
            ),
        ),
      );
    live = stepResult;
  }
  const { kind, object } = snapshot;
  const removedFields = applySnapshots.flatMap((applySnapshot) => findDroppedFields(applySnapshot).removed);
  const redefaultedFields = removedFields.filter((field) => willServerDefaultAgain(liveAnswer.live, field, kind.type));
  const objectAfter = restoreLiveValues(live.object, liveAnswer.live.object, redefaultedFields, kind.type);
  const sentLeaves = computeAppliedLeafFields([mergeStringDataIntoData(object.value)], kind);
  const { modified, added } = compare(withoutManagedFields(liveAnswer.live.object), objectAfter, kind.type);
  return {
    applier,
    conflicts: applySnapshots.slice(0, 1).flatMap((applySnapshot) => predict(applySnapshot).conflicts),
    migratedEntries,
    removedFields: removedFields.filter((field) => !redefaultedFields.includes(field)),
    changedPaths: [...iteratePaths(leaves(union(modified, added)))].filter((path) => has(sentLeaves, path)),
    after: { object: objectAfter, managedFields: live.managedFields },
  };
}

/**
 * Whether the field looks like a server default of unknown value: no known apply sent it, so the server will set it
 * again.
 */
function willServerDefaultAgain(live: LiveObject, { path, becomes }: RemovedField, type: SchemaType): boolean {
  return becomes === "unknown" && valueAtPath(readLastAppliedObject(live), path, type) === undefined;
}

/** Restores these fields to their live values. */
function restoreLiveValues(object: Value, live: Value, fields: readonly RemovedField[], type: SchemaType): Value {
  if (fields.length === 0) return object;
  const pathsToRestore = [...iteratePaths(computeFieldSet(live, type))].filter((path) =>
    fields.some((field) => isAtOrBelow(path, field.path)),
  );
  return mergeValidatedValues(extractItems(live, fieldSetFromPaths(pathsToRestore), type, true), object, type);
}

/** One step of a migration: an apply, or a function that rewrites the live object's managedFields. */
type MigrationStep = "apply" | ((live: LiveObject, snapshot: Snapshot) => LiveObject);

/** A tool's migration steps in order; undefined if it is not known to migrate entries. */
function listMigrationSteps({ manager }: DecidedApplier): readonly MigrationStep[] | undefined {
  const createTakeoverStep =
    (clientSideManager: string): MigrationStep =>
    (live) =>
      mergeUpdateEntries(live, [clientSideManager], manager);
  const twoApplies: MigrationStep[] = [
    "apply",
    (live, snapshot) => takeOverAfterApply(live, snapshot, manager),
    "apply",
  ];
  if (manager === fluxManager) return [(live, snapshot) => getLiveWithAdoptedEntries(snapshot, live), ...twoApplies];
  if (helmManagers.includes(manager)) return [createTakeoverStep(manager), "apply"];
  if (manager === argoManager) return [createTakeoverStep(kubectlClientSideManager), ...twoApplies];
  return getForceConflictsOption(manager)?.tool === "kubectl" ? twoApplies : undefined;
}

/**
 * The live object after an apply, forced if necessary, or why the apply fails. `isSecondApply` changes the message,
 * because kubectl only warns if its second apply is rejected.
 */
function simulateApply(snapshot: Snapshot, live: LiveObject, isSecondApply: boolean): LiveObject | MigrationProblem {
  const { verdict, serverMessage, uncertain } = getFinalApplyOutcome(snapshot);
  if (verdict === "refused") {
    const fields = listRefusedFields(snapshot).map((path) => ({ path }));
    const refusalReason =
      serverMessage ?? (fields.length === 0 ? "the API server refuses it" : `${formatFieldPaths(fields)} can't change`);
    return {
      problem: isSecondApply
        ? `every later apply will fail: ${refusalReason}`
        : `the apply will fail: ${refusalReason}`,
      isRefused: true,
    };
  }
  const { predictWithForce, result } = predict(snapshot);
  const applyOutcome = predictWithForce?.() ?? (result && { verdict: "accepted", ...result });
  if (verdict === "undecided" || applyOutcome?.verdict !== "accepted")
    return { problem: uncertain[0] ?? "only the API server can tell" };
  const { managedFields } = applyOutcome;
  return {
    object: withDefaults(snapshot, [], applyOutcome.object, withoutManagedFields(live.object)).value,
    managedFields,
    problems: [],
  };
}
