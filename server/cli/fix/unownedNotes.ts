/** What `fix --unowned` prints below its diff. */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { composeResolutionTitle, describeNewCluster } from "../../applyPlan/queries/public.ts";
import type { Rewrite, UnknownApplier } from "../../applyPlan/types/public.ts";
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
export function describeCommandsToRunFirst(units: readonly Removal[], isWritten: boolean): readonly string[] {
  const editedUnits = units.filter(({ files }) => files.length > 0);
  const steps = units.flatMap((unit) => {
    // The short command reads the files, which must be as this unit's edits leave them. Overlays may share a file.
    const isAsTried = isWritten && (unit.file !== undefined || editedUnits.every((other) => other === unit));
    const shortCommand = isAsTried ? unit.preview?.commands.find(({ readsFiles }) => readsFiles) : undefined;
    return unit.fields.flatMap(({ state, command, name, object }) => {
      if (state !== "ticked" || command === undefined) return [];
      return { subject: `${name} of ${object}`, command: (command.forgottenPaths && shortCommand) ?? command };
    });
  });
  // The short command writes to every object of its file, so the patches that test a `generation` come first.
  steps.sort((a, b) => Number(a.command.readsFiles === true) - Number(b.command.readsFiles === true));
  return Array.from(
    groupBy(steps, ({ command }) => command.line),
    ([line, group]) => {
      const subjects = formatList([...new Set(group.map(({ subject }) => subject))]);
      const place = group[0].command.lacksContext ? " against its cluster" : "";
      return `warning: the next apply resets ${subjects} unless you first run this${place}: ${line}`;
    },
  );
}

/** Names each unit's unknown appliers and resolved conflicts. */
export function describeUnitOutcomes({ getFileName }: PlanRun, units: readonly Removal[]): readonly string[] {
  return units.flatMap(({ disputes, unknownAppliers, keptAssignments = [], verdict, file }) => {
    if (verdict === undefined) return [];
    const resolutionNotes = disputes.flatMap(({ finding: { object, dispute } }) => {
      // Skip a "leave" resolution: `describeUnownedFields` already names the fields that are left to their owners.
      const resolution = dispute.resolutions.find(({ intent }) => intent === dispute.chosen && intent !== "leave");
      return resolution === undefined ? [] : `${formatObjectKey(object)}: ${composeResolutionTitle(resolution)}`;
    });
    const keptNotes = keptAssignments.map(
      ({ object, names }) =>
        `kept ${formatList([...new Set(names)], 6)} of ${object}, which the server may have assigned`,
    );
    return [...unknownAppliers.map(describeUnknownApplier), ...keptNotes, ...resolutionNotes].map((line) =>
      file === undefined ? line : `${getFileName(file)}: ${line}`,
    );
  });
}

function describeUnknownApplier({ object, managers }: UnknownApplier): string {
  const names = formatList([...new Set(managers.map(({ manager }) => `"${manager}"`))]);
  return `kept every manager's fields of ${object}: say whose to keep with --field-manager=NAME (written by ${names})`;
}
