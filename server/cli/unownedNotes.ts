/** What `fix --unowned` prints below its diff. */
import { describeWhatNewClusterLacks } from "../checks/fixes/public.ts";
import type { FileRewrite } from "../unit/types/public.ts";
import type { PlanRun } from "./model.ts";

export function describeUnownedFields({ plans, getFileName }: PlanRun, rewrites: readonly FileRewrite[]): readonly string[] {
  const resolutions = plans.flatMap((plan) => plan.rewrites ?? []).flatMap(({ unowned }) => unowned?.resolutions ?? []);
  const resolvedIds = new Set(resolutions.flatMap(({ state, object, fieldId }) => (state === "ticked" ? `${object} ${fieldId}` : [])));
  return rewrites.flatMap(({ file, fields }) => {
    const keptFieldNotes = fields
      .filter(({ id, object, state }) => state !== "ticked" && !resolvedIds.has(`${object} ${id}`))
      .map(({ name, object, reason }) => `kept ${name} of ${object}: ${reason}`);
    // The diff of a values file hides the values, since any of them may be a secret.
    const editNotes = fields.flatMap(({ state, name, object, instruction }) =>
      state === "ticked" && instruction !== undefined ? [`to leave ${name} of ${object} to its owner: ${instruction}`] : [],
    );
    return [
      ...new Set([...editNotes, ...keptFieldNotes]),
      ...(fields.some(({ state }) => state === "ticked") ? [describeWhatNewClusterLacks(fields)] : []),
    ].map((line) => `${getFileName(file)}: ${line}`);
  });
}

/** These notes come last, since an apply without their commands resets the removed fields. */
export function describeCommandsToRunFirst(rewrites: readonly FileRewrite[]): readonly string[] {
  const notes = rewrites
    .flatMap(({ fields }) => fields)
    .flatMap(({ state, command, name, object }) =>
      state === "ticked" && command !== undefined
        ? [
            `warning: the next apply resets ${name} of ${object} unless you first run this${command.lacksContext ? " against its cluster" : ""}: ${command.line}`,
          ]
        : [],
    );
  return [...new Set(notes)];
}

/** Names each unit's resolved conflicts, and says whether its apply will succeed. That is unknown if some of its edits are postponed. */
export function describeUnitOutcomes({ plans, getFileName }: PlanRun, postponedRewrites: readonly FileRewrite[]): readonly string[] {
  return plans.flatMap(({ rewrites = [] }) => {
    if (rewrites.some((rewrite) => postponedRewrites.includes(rewrite))) return [];
    return rewrites.flatMap(({ unowned }) => {
      if (unowned === undefined) return [];
      const { resolutions, verdict, file } = unowned;
      const resolutionNotes = resolutions.flatMap(({ state, name, object, title, reason }) => {
        if (state === "unticked") return [];
        return state === "ticked" ? `${object}: ${title}` : `could not write the live ${name} of ${object}: ${reason}`;
      });
      const hasChoice = resolutions.some(({ fieldId }) => resolutions.every((row) => row.fieldId !== fieldId || row.state === "unticked"));
      const advice = verdict.outcome === "fails" && hasChoice ? ". To take a live value, use --keep-live PATH" : "";
      return [...resolutionNotes, verdict.text + advice].map((line) => (file === undefined ? line : `${getFileName(file)}: ${line}`));
    });
  });
}
