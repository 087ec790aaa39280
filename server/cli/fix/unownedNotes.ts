/** What `fix --unowned` prints below its diff. */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { composeResolutionTitle, describeNewCluster } from "../../applyUnit/queries/public.ts";
import type { Rewrite, UnknownApplier } from "../../applyUnit/types/public.ts";
import type { PlanRun } from "../model.ts";

type Removal = NonNullable<Rewrite["unowned"]>;

export function describeUnownedFields({ getFileName }: PlanRun, units: readonly Removal[]): readonly string[] {
  const resolved = units
    .flatMap(({ disputes }) => disputes)
    .filter(({ finding }) => finding.dispute.chosen !== undefined);
  const resolvedIds = new Set(resolved.map(({ fieldId }) => fieldId));
  // One note of `describeUnitOutcomes` covers the fields of an object whose applier is unknown.
  const undecidedIds = new Set(units.flatMap(({ unknownAppliers }) => unknownAppliers.map(({ objectId }) => objectId)));
  const allFields = units.flatMap(({ fields }) => fields);
  return [...groupBy(allFields, ({ file }) => file)].flatMap(([file, fields]) => {
    const keptFieldNotes = fields
      .filter(({ id, state }) => state !== "ticked" && !resolvedIds.has(id))
      .filter(({ objectId, isUsersContent }) => !(isUsersContent && undecidedIds.has(objectId)))
      .map(({ name, object, reason }) => `kept ${name} of ${object}: ${reason}`);
    // Describe these edits in words. The diff of a values file hides its values, since any of them may be a secret.
    const editNotes = fields
      .filter(({ state, instruction }) => state === "ticked" && instruction !== undefined)
      .map(({ name, object, instruction }) => `to leave ${name} of ${object} to its owner: ${instruction}`);
    const notes = [...new Set([...editNotes, ...keptFieldNotes])];
    const hasOtherEdits = resolved.some(({ edit }) => edit?.paths.includes(file));
    const newClusterNote = describeNewCluster(fields, hasOtherEdits);
    if (newClusterNote !== undefined) notes.push(newClusterNote);
    return notes.map((line) => `${getFileName(file)}: ${line}`);
  });
}

/**
 * Builds a warning for each command that the user must run before the next apply, which would otherwise reset the
 * removed field. These warnings are printed last because of that risk.
 */
export function describeCommandsToRunFirst(units: readonly Removal[]): readonly string[] {
  const notes = new Set<string>();
  for (const { state, command, name, object } of units.flatMap(({ fields }) => fields)) {
    if (state !== "ticked" || command === undefined) continue;
    const place = command.lacksContext ? " against its cluster" : "";
    notes.add(`warning: the next apply resets ${name} of ${object} unless you first run this${place}: ${command.line}`);
  }
  return [...notes];
}

/** Names each unit's unknown appliers and resolved conflicts, and says whether its apply will succeed. */
export function describeUnitOutcomes({ getFileName }: PlanRun, units: readonly Removal[]): readonly string[] {
  return units.flatMap(({ disputes, unknownAppliers, verdict, file }) => {
    if (verdict === undefined) return [];
    const resolutionNotes = disputes.flatMap(({ finding: { object, dispute } }) => {
      // Skip a "leave" resolution: `describeUnownedFields` already names the fields that are left to their owners.
      const resolution = dispute.resolutions.find(({ intent }) => intent === dispute.chosen && intent !== "leave");
      return resolution === undefined ? [] : `${formatObjectKey(object)}: ${composeResolutionTitle(resolution)}`;
    });
    const hasChoice = disputes.some(({ finding }) => finding.dispute.chosen === undefined);
    const advice =
      verdict.outcome === "fails" && hasChoice ? ". To choose for each, use kubectl ownership resolve" : "";
    return [...unknownAppliers.map(describeUnknownApplier), ...resolutionNotes, verdict.text + advice].map((line) =>
      file === undefined ? line : `${getFileName(file)}: ${line}`,
    );
  });
}

function describeUnknownApplier({ object, managers }: UnknownApplier): string {
  const names = formatList([...new Set(managers.map(({ manager }) => `"${manager}"`))]);
  return `kept every manager's fields of ${object}: say whose to keep with --field-manager=NAME (written by ${names})`;
}
