/**
 * Keeps the JSON of `resolve` linear in its fields. A choice that takes over or forces a whole object has the same
 * patch and the same consequences in each of the object's fields, and both grow with the number of those fields.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import type { Resolution } from "../../applyPlan/types/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { createFirstCopyFinder } from "../reports/repeatedCommands.ts";
import { type JsonStep, toJsonResolution } from "./resolutionJson.ts";

interface ResolvedField {
  readonly finding: { readonly object: ObjectKey; readonly path: FieldPath };
  readonly dispute: { readonly resolutions: readonly Resolution[] };
}

type Effects = Resolution["effects"];

/** Returns the `resolutions` of each of the report's `fields`. */
export function listJsonResolutions(
  fields: readonly ResolvedField[],
  getFileName: (file: string) => string,
): readonly (readonly object[])[] {
  const findFirstCopy = createFirstCopyFinder<KeyPath>();
  const selectors = new Map<Intent, ReturnType<typeof createEffectSelector>>();
  return fields.map((field, fieldIndex) =>
    field.dispute.resolutions.map((resolution, index) => {
      const { intent, commands } = resolution;
      const effects =
        intent === "keep-mine" || intent === "take-over"
          ? getOrCompute(selectors, intent, () => createEffectSelector(fields, intent))(field, resolution.effects)
          : resolution.effects;
      const json = toJsonResolution({ ...resolution, effects }, getFileName);
      function shortenStep(step: JsonStep, stepIndex: number): object {
        const command = step.kind === "command" ? commands.find(({ line }) => line === step.command) : undefined;
        const place = ["fields", fieldIndex, "resolutions", index, "steps", stepIndex, "command"];
        const commandAt = findFirstCopy(command, place);
        return commandAt === undefined ? step : { ...step, command: undefined, commandAt };
      }
      return { ...json, steps: json.steps.map(shortenStep) };
    }),
  );
}

function identifyField(object: ObjectKey, path: FieldPath): string {
  return `${getObjectId(object)} ${printPath(path)}`;
}

/**
 * Returns a function that leaves out what a choice does to the other fields that list it too, since each of those says
 * so itself. A destructive consequence stays everywhere.
 */
function createEffectSelector(
  fields: readonly ResolvedField[],
  intent: Intent,
): (field: ResolvedField, effects: Effects) => Effects {
  const fieldIds = new Set(
    fields
      .filter(({ dispute }) => dispute.resolutions.some((resolution) => resolution.intent === intent))
      .map(({ finding }) => identifyField(finding.object, finding.path)),
  );
  // The fields of a joint trial share its effects.
  const groupByField = memoize((effects: Effects) =>
    groupBy(
      effects.flatMap((one) =>
        one.consequences.map((consequence) => ({ ...one, consequences: [consequence] as const })),
      ),
      ({ object, consequences: [{ path, isDestructive }] }) => {
        const id = identifyField(object, path);
        return fieldIds.has(id) && !isDestructive ? id : undefined;
      },
    ),
  );
  return ({ finding }, effects) =>
    [identifyField(finding.object, finding.path), undefined].flatMap((id) => groupByField(effects).get(id) ?? []);
}
