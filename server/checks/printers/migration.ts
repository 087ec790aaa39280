/** Describes an object's migration to server-side apply, as sentences and as documents for a diff. */

import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import {
  conflictsOnlyWithMigratedEntries,
  predictMigration,
  type ServerSideMigration,
} from "../../../shared/ownership/consequences/migration.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { describeRemovals } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { describeValueChange } from "../../../shared/ownership/wording/changeText.ts";
import { describeLiveSource, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { formatCount, formatList, pluralize } from "../../../shared/util/text.ts";
import { composeDiff } from "./diffDocuments.ts";

/** Lists the effects in order, such as "will fail: …" or "will cut replicas from 5 to 1, the default". Never empty. */
export function describeMigrationEffects(snapshot: Snapshot, migration: ServerSideMigration): readonly string[] {
  const { applier, conflicts, removedFields, changedPaths } = migration;
  const hasOnlySelfConflicts = applier.force !== true && conflictsOnlyWithMigratedEntries(migration);
  const effectTexts: string[] = [];
  if (hasOnlySelfConflicts) {
    const fieldNames = formatList(conflicts.map(({ path }) => formatShortFieldPath(path)));
    const verb = pluralize(conflicts.length, "conflicts", "conflict");
    effectTexts.push(`needs --force-conflicts: ${fieldNames} ${verb} only with your own earlier applies`);
  }
  const otherConflicts = hasOnlySelfConflicts ? [] : conflicts;
  const conflictPrefix = applier.force === true ? "will overwrite" : "will fail unless forced:";
  for (const conflict of otherConflicts.slice(0, maxListedConflicts))
    effectTexts.push(`${conflictPrefix} ${describeConflict(snapshot, conflict)}`);
  const omittedCount = otherConflicts.length - maxListedConflicts;
  if (omittedCount > 0) effectTexts.push(`${conflictPrefix} ${formatCount(omittedCount, "more field")}`);
  for (const text of describeRemovals({ ...snapshot, applier }, removedFields)) effectTexts.push(`will ${text}`);
  const otherChanges = changedPaths.filter(
    (path) => !otherConflicts.some((conflict) => equalPaths(conflict.path, path)),
  );
  if (otherChanges.length > 0)
    effectTexts.push(`will change ${formatCount(otherChanges.length, "field")} to what the file says`);
  return effectTexts.length > 0 ? effectTexts : ["will change nothing but managedFields"];
}

/** The live object before and after the migration, for the diff view. */
export function buildMigrationDiff(
  snapshot: Snapshot,
  { masking, redact }: { readonly masking: Masking; redact(sentence: string): string },
): { readonly before: string; readonly after: string } | { readonly problem: string } {
  const { live } = snapshot;
  const migration = predictMigration(snapshot);
  if (migration === undefined || live.state !== "live")
    return { problem: "nothing to migrate, it was not applied client-side" };
  if ("problem" in migration) return migration;
  const { before, after } = composeDiff(
    {
      before: { ...live.live, object: masking.live.mask(live.live.object, []) },
      after: { ...migration.after, object: masking.live.mask(migration.after.object, []) },
      type: snapshot.kind.type,
    },
    {
      summary: describeMigrationEffects(snapshot, migration).map((text) =>
        redact(`The first server-side apply ${text}`),
      ),
      captions: [`Live (${describeLiveSource(live.source)})`, "After the migration"],
    },
  );
  return { before, after };
}

/** The maximum number of conflicts listed, to keep terminal output readable. */
const maxListedConflicts = 5;

/** Formats a conflict: "replicas, set by the HPA (live 5, file 3)". */
function describeConflict(snapshot: Snapshot, { path, managers, live, sent }: FieldConflict): string {
  const names = [...new Set(managers.map((owner) => getManagerDisplayName(owner, snapshot.names)))];
  return `${formatShortFieldPath(path)}, set by ${formatList(names)} (${describeValueChange(snapshot, { path, live, sent })})`;
}
