/**
 * Plans the migration of many objects to server-side apply: its effects, its commands, and the commands that restore
 * field ownership. Nothing is run.
 */

import path from "node:path";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import {
  conflictsOnlyWithMigratedEntries,
  type MigrationProblem,
  predictMigration,
  type ServerSideMigration,
} from "../../../shared/ownership/consequences/migration.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getFinalApplyOutcome } from "../../../shared/ownership/refusals/outcome.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, pluralize, toSanitizedLine } from "../../../shared/util/text.ts";
import { createPredictionHider, type Hidden } from "../../applyPlan/masking/public.ts";
import { listSentObjects, type SentObject } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { describeMigrationEffects } from "../../checks/printers/public.ts";
import { buildFails, certificateHarm, findMigrationHarm, isSecretData } from "../../checks/rules/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import {
  buildUndoPatch,
  composeMigrationCommands,
  describeRollbackSteps,
  type MigrationSource,
  toMigratedChartSource,
} from "./commands.ts";
import type { PatchFile } from "./patchFiles.ts";
import { composeScriptLine } from "./scripts.ts";

/**
 * The effects and commands of a migration to server-side apply. Holds no live objects, since there may be thousands.
 */
export interface MigrationPlan {
  /** The objects that were applied client-side. */
  readonly objects: readonly Hidden<MigratedObject>[];
  /** The number of objects whose live state could not be read. */
  readonly unread: number;
  /**
   * One sentence for each input whose objects are not all known, such as an overlay with a base that was not fetched.
   */
  readonly gaps: readonly string[];
  /** `absent` and `live` count the objects that are missing from the cluster and those that exist in it. */
  readonly absent: number;
  readonly live: number;
  /** Shell commands in execution order. */
  readonly commands: readonly string[];
  /** The patches that restore managedFields. */
  readonly undo: readonly PatchFile[];
}

export interface MigratedObject {
  readonly file: string;
  readonly object: ObjectKey;
  /** The field manager after the migration. */
  readonly as?: string;
  /** The migration's effects, as sentences. */
  readonly summary: readonly string[];
  /** Why the effects could not be predicted. */
  readonly notPredicted?: string;
  /** Why the API server refuses the object, with or without conflicts. */
  readonly refused?: string;
  /**
   * What the migration would destroy. If this is set, no command is offered for the apply that includes this object.
   */
  readonly harm?: string;
  /** The conflicts that will fail the apply; empty if it is forced. */
  readonly conflicts: readonly string[];
  /** The managers whose fields are transferred to the new manager. */
  readonly takenOver: readonly string[];
  readonly removed: readonly string[];
  readonly changed: readonly string[];
}

export interface MigrationOptions {
  /** Where the commands are to be run. */
  readonly folder: string;
  /** Whether the user chose to force conflicts. */
  readonly isForced: boolean;
  /** A file's name in messages and commands. */
  readonly getFileName: (file: string) => string;
}

/**
 * Plans the migration of a unit whose `plan` includes snapshots. A kustomization or Helm release migrates in one apply;
 * plain files migrate one by one.
 */
export function planMigration(plan: Plan, { folder, isForced, getFileName }: MigrationOptions): MigrationPlan {
  const { unit, release, masking } = plan;
  const objects = listSentObjects([plan]);
  const listSnapshots = (sentObjects: readonly SentObject[]): readonly Snapshot[] =>
    sentObjects.flatMap(({ snapshot }) => snapshot ?? []);
  const sourceFolder = release?.chart ?? (unit.source.kind === "kustomization" ? unit.source.folder : undefined);
  const isRendered = unit.deployer === undefined || objects.some(({ snapshot }) => snapshot?.rendered !== undefined);
  const buildFailures = plan.findings.flatMap(({ code, severity, file, detail }) =>
    code === buildFails.code && severity === "error" ? { file, reason: detail } : [],
  );
  const gaps = [...buildFailures, ...plan.gaps, ...plan.leftOut.filter(({ broken }) => broken)];
  const applyMigrations: MigrationPlan[] = [];
  if (sourceFolder !== undefined && isRendered) {
    const name = path.relative(folder, sourceFolder) || ".";
    const source: MigrationSource = release ? toMigratedChartSource(release, folder) : ["-k", name];
    // A chart renders as a whole or not at all, so a gap in it cannot mean that objects are missing.
    const hasUnknownObjects = release === undefined && gaps.length > 0;
    applyMigrations.push(
      planSingleApplyMigration(name, source, listSnapshots(objects), { isForced, hasUnknownObjects, masking }),
    );
  } else {
    for (const [name, fileObjects] of groupBy(objects, ({ file }) => getFileName(file))) {
      const source: MigrationSource = ["-f", name === "<stdin>" ? "-" : name];
      const hasUnknownObjects = gaps.some(({ file }) => getFileName(file) === name);
      applyMigrations.push(
        planSingleApplyMigration(name, source, listSnapshots(fileObjects), { isForced, hasUnknownObjects, masking }),
      );
    }
  }
  return {
    ...mergeMigrationPlans(applyMigrations),
    gaps: gaps.map(({ file, reason }) => `${getFileName(file)} was not fully checked: ${toSanitizedLine(reason)}`),
  };
}

interface ApplyFacts extends Pick<MigrationOptions, "isForced"> {
  readonly hasUnknownObjects: boolean;
  readonly masking: Plan["masking"];
}

function planSingleApplyMigration(
  name: string,
  source: MigrationSource,
  snapshots: readonly Snapshot[],
  { isForced, hasUnknownObjects, masking }: ApplyFacts,
): MigrationPlan {
  const predictions = snapshots.flatMap((snapshot) => {
    const migration = predictMigration(snapshot);
    return migration === undefined ? [] : { snapshot, migration: isForced ? forceMigration(migration) : migration };
  });
  const migrations = predictions.flatMap(({ migration }) => ("problem" in migration ? [] : [migration]));
  // The same command also applies the objects that don't migrate, so forcing must not take any of their fields.
  const areOthersConflictFree =
    !hasUnknownObjects &&
    snapshots.every(
      (snapshot) => predictions.some((candidate) => candidate.snapshot === snapshot) || isWithoutConflict(snapshot),
    );
  const undoPatches = predictions.flatMap(({ snapshot }) => buildUndoPatch(snapshot) ?? []);
  const migratedObjects = predictions.map(({ snapshot, migration }) => {
    const conflictPaths = "problem" in migration ? [] : migration.conflicts.map(({ path }) => path);
    return createPredictionHider(snapshot, masking).redact(toMigratedObject(name, snapshot, migration), conflictPaths);
  });
  // Offer no commands if any object lacks an undo patch or would be harmed. A single command applies all the objects,
  // so that object cannot be left out.
  const commands =
    undoPatches.length < predictions.length || migratedObjects.some(({ harm }) => harm !== undefined)
      ? []
      : [...groupBy(migrations, ({ applier }) => applier.manager)].flatMap(([manager, managerMigrations]) => {
          const force =
            managerMigrations.some(({ applier }) => applier.force) ||
            (areOthersConflictFree && hasOnlySelfConflicts(managerMigrations));
          return composeMigrationCommands(source, snapshots, { manager, force });
        });
  return {
    objects: migratedObjects,
    unread: snapshots.filter(({ live }) => live.state !== "live" && live.state !== "absent").length,
    gaps: [],
    absent: snapshots.filter(({ live }) => live.state === "absent").length,
    live: snapshots.filter(({ live }) => live.state === "live").length,
    commands,
    undo: commands.length === 0 ? [] : undoPatches,
  };
}

/**
 * Whether there are conflicts, and all are with the managedFields entries being migrated, so that forcing takes nothing
 * from other field managers.
 */
function hasOnlySelfConflicts(migrations: readonly ServerSideMigration[]): boolean {
  const conflictingMigrations = migrations.filter(({ conflicts }) => conflicts.length > 0);
  return conflictingMigrations.length > 0 && conflictingMigrations.every(conflictsOnlyWithMigratedEntries);
}

function isWithoutConflict(snapshot: Snapshot): boolean {
  return ["creates", "changes", "unchanged"].includes(getFinalApplyOutcome(snapshot).verdict ?? "");
}

export function mergeMigrationPlans(plans: readonly MigrationPlan[]): MigrationPlan {
  const sumCounts = (count: "unread" | "absent" | "live"): number => plans.reduce((sum, plan) => sum + plan[count], 0);
  return {
    objects: plans.flatMap(({ objects }) => objects),
    unread: sumCounts("unread"),
    gaps: [...new Set(plans.flatMap(({ gaps }) => gaps))],
    absent: sumCounts("absent"),
    live: sumCounts("live"),
    commands: [...new Set(plans.flatMap(({ commands }) => commands))],
    undo: plans.flatMap(({ undo }) => undo),
  };
}

function forceMigration(migration: ServerSideMigration | MigrationProblem): ServerSideMigration | MigrationProblem {
  return "problem" in migration ? migration : { ...migration, applier: { ...migration.applier, force: true } };
}

function toMigratedObject(
  file: string,
  snapshot: Snapshot,
  migration: ServerSideMigration | MigrationProblem,
): MigratedObject {
  const { apiVersion, kind, namespace, name = "" } = snapshot.object;
  const object = { apiVersion, kind, namespace, name };
  if ("problem" in migration) {
    const reason = toSanitizedLine(migration.problem);
    const outcome = migration.isRefused
      ? { summary: [reason], refused: reason }
      : { summary: [`not checked: ${reason}`], notPredicted: reason };
    return { file, object, ...outcome, conflicts: [], takenOver: [], removed: [], changed: [] };
  }
  const { applier, conflicts, migratedEntries, removedFields, changedPaths } = migration;
  const harm = findMigrationHarm(snapshot, applier, migration.after.object);
  const removesSecretData = removedFields.some(({ path }) => isSecretData(snapshot, path));
  let harmAdvice = "write the live value into the file";
  if (removesSecretData)
    harmAdvice = "move the value to a Secret that is not deployed from Git, or delete the key yourself";
  else if (harm === certificateHarm)
    harmAdvice = "leave it out of the file, and have it injected under a field manager of its own";
  return {
    file,
    object,
    as: applier.manager,
    summary: [
      ...describeMigrationEffects(snapshot, migration),
      ...(harm === undefined ? [] : [`no command is given, because it would ${harm}: first ${harmAdvice}`]),
    ],
    ...(harm !== undefined && { harm }),
    conflicts:
      applier.force === true || conflictsOnlyWithMigratedEntries(migration)
        ? []
        : conflicts.map(({ path }) => printPath(path)),
    takenOver: migratedEntries.map(({ manager }) => manager),
    removed: removedFields.map(({ path }) => printPath(path)),
    changed: changedPaths.map(printPath),
  };
}

/** Whether the migration would conflict, remove fields or be rejected. */
export function hasMigrationProblem({ conflicts, removed, refused }: MigratedObject): boolean {
  return conflicts.length + removed.length > 0 || refused !== undefined;
}

/** Formats the plan: the verdict first, then the affected objects. */
export function formatMigrationPlan(plan: MigrationPlan): string {
  const { objects, absent, live } = plan;
  const omissions = describeUncheckedInputs(plan);
  if (absent > 0 && live + omissions.length === 0)
    return "Nothing to migrate: none of this is in the cluster. If it should be, check the context, the namespace and the name of a Helm release";
  if (objects.length === 0)
    return omissions.length === 0
      ? "Nothing to migrate: no object was applied client-side"
      : `The result of the migration is not known: ${omissions.join("; ")}`;
  const listedObjects = objects.filter((object) => hasMigrationProblem(object) || object.notPredicted !== undefined);
  const unaffectedCount = objects.length - listedObjects.length;
  const sections = [describeMigrationVerdict(objects)];
  for (const { file, object, summary } of listedObjects)
    sections.push([`${file}: ${formatObjectKey(object)}`, ...summary.map((text) => `  ${text}`)].join("\n"));
  if (listedObjects.length > 0 && unaffectedCount > 0)
    sections.push(
      `${formatCount(unaffectedCount, "other object")} ${pluralize(unaffectedCount, "keeps", "keep")} all fields`,
    );
  return [...sections, ...omissions].join("\n\n");
}

/** Describes what the plan does not cover, in at most two sentences. */
export function describeUncheckedInputs({ unread, gaps: [firstGap, ...otherGaps] }: MigrationPlan): readonly string[] {
  const sentences: string[] = [];
  if (unread > 0) sentences.push(`${formatCount(unread, "object")} could not be read`);
  if (firstGap !== undefined)
    sentences.push(otherGaps.length > 0 ? `${firstGap} (and ${otherGaps.length} more)` : firstGap);
  return sentences;
}

/** Formats the verdict, such as "The migration to server-side apply will remove fields from 3 of 12 objects". */
export function describeMigrationVerdict(objects: readonly MigratedObject[]): string {
  const countObjects = (matches: (object: MigratedObject) => boolean): number => objects.filter(matches).length;
  const totalText = formatCount(objects.length, "object");
  const formatAffectedCount = (preposition: string, affectedCount: number): string =>
    objects.length === 1 ? "" : ` ${preposition} ${affectedCount} of ${totalText}`;
  const losingFieldsCount = countObjects(({ removed }) => removed.length > 0);
  const conflictingCount = countObjects(({ conflicts }) => conflicts.length > 0);
  const refusedCount = countObjects((object) => object.refused !== undefined);
  const notPredictedCount = countObjects(({ notPredicted }) => notPredicted !== undefined);
  const verdicts: string[] = [];
  if (losingFieldsCount > 0) verdicts.push(`remove fields${formatAffectedCount("from", losingFieldsCount)}`);
  if (conflictingCount > 0) verdicts.push(`fail${formatAffectedCount("for", conflictingCount)} unless forced`);
  if (refusedCount > 0) verdicts.push(`fail${formatAffectedCount("for", refusedCount)} whatever you do`);
  const notCheckedSuffix = notPredictedCount === 0 ? "" : ` (${notPredictedCount} not checked)`;
  return `The migration to server-side apply will ${verdicts.join(", and ") || `remove no field${objects.length === 1 ? "" : ` from ${totalText}`}`}${notCheckedSuffix}`;
}

/** Explains how to undo the migration with the written script. */
export function describeUndo({ objects }: MigrationPlan, file: string): string {
  return [
    `To undo it afterwards, run: ${composeScriptLine(file)}`,
    "That restores managedFields, but not removed values.",
    ...describeRollbackSteps(objects),
  ].join("\n");
}
