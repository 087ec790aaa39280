/**
 * Keeps a JSON report linear in its conflicting fields. A choice that takes over or forces a whole object has the same
 * patch and the same consequences in each of the object's fields, and both grow with the number of those fields.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import { selectRequiredCommands } from "../../../shared/ownership/model/finding.ts";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import type { Resolution } from "../../applyPlan/types/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { createFirstCopyFinder } from "../reports/repeatedCommands.ts";
import { type JsonResolution, type JsonStep, toJsonResolution } from "./resolutionJson.ts";

interface ResolvedField {
  readonly finding: { readonly object: ObjectKey; readonly path: FieldPath };
  readonly dispute: { readonly resolutions: readonly Resolution[] };
  /** The JSON path of the field in the report. */
  readonly place: KeyPath;
}

/** A command that is printed earlier is replaced by the place of that copy. */
type ListedStep =
  JsonStep | (Omit<Extract<JsonStep, { kind: "command" }>, "command"> & { readonly commandAt: KeyPath });

export interface ListedResolution extends Omit<JsonResolution, "steps"> {
  readonly steps: readonly ListedStep[];
}

type Effects = Resolution["effects"];

/** Returns the `resolutions` of each of the report's conflicting fields. */
export function listJsonResolutions(
  fields: readonly ResolvedField[],
  getFileName: (file: string) => string,
): readonly (readonly ListedResolution[])[] {
  const findFirstCopy = createFirstCopyFinder<KeyPath>();
  const selectors = new Map<Resolution, ReturnType<typeof createEffectSelector>>();
  for (const offers of groupBySteps(fields)) {
    const select = createEffectSelector(offers);
    for (const { resolution } of offers) selectors.set(resolution, select);
  }
  return fields.map((field) =>
    field.dispute.resolutions.map((resolution, index) => {
      const { commands } = resolution;
      const effects = selectors.get(resolution)?.(field, resolution.effects) ?? resolution.effects;
      const json = toJsonResolution({ ...resolution, effects }, getFileName);
      function shortenStep(step: JsonStep, stepIndex: number): ListedStep {
        if (step.kind !== "command") return step;
        const { command: ownLine, ...rest } = step;
        const command = commands.find(({ line }) => line === ownLine);
        const commandAt = findFirstCopy(command, [...field.place, "resolutions", index, "steps", stepIndex, "command"]);
        return commandAt === undefined ? step : { ...rest, commandAt };
      }
      return { ...json, steps: json.steps.map(shortenStep) };
    }),
  );
}

interface Offer {
  readonly field: ResolvedField;
  readonly resolution: Resolution;
}

/** Fields share a choice only if its steps are the same. A force and a patch may both be Keep mine. */
function groupBySteps(fields: readonly ResolvedField[]): Iterable<readonly Offer[]> {
  const offers = fields.flatMap((field) =>
    field.dispute.resolutions
      .filter(({ intent }) => intent === "keep-mine" || intent === "take-over")
      .map((resolution) => ({ field, resolution })),
  );
  // A patch grows with the number of fields, so its number stands for it.
  const numbersByLine = new Map<string, number>();
  return groupBy(offers, ({ resolution: { intent, editTexts, commands, options } }) =>
    JSON.stringify([
      intent,
      editTexts,
      selectRequiredCommands(commands).map(({ line }) => getOrCompute(numbersByLine, line, () => numbersByLine.size)),
      options.map(({ text }) => text),
    ]),
  ).values();
}

function identifyField(object: ObjectKey, path: FieldPath): string {
  return `${getObjectId(object)} ${printPath(path)}`;
}

/** An effect names the live object, which has a namespace even if its manifest has none. */
function findLiveKey(object: ObjectKey, effects: Effects): ObjectKey {
  if (object.namespace !== undefined) return object;
  const [only, other] = groupByName(effects).get(getObjectId(object)) ?? [];
  return only !== undefined && other === undefined ? only.object : object;
}

const groupByName = memoize((effects: Effects) =>
  groupBy(effects, ({ object }) => getObjectId({ ...object, namespace: undefined })),
);

/**
 * Returns a function that leaves out what a choice does to the other fields that list it too, since each of those says
 * so itself. A destructive consequence stays everywhere.
 */
function createEffectSelector(offers: readonly Offer[]): (field: ResolvedField, effects: Effects) => Effects {
  const idsByField = new Map(
    offers.map(({ field, resolution }) => {
      const { object, path } = field.finding;
      return [field, identifyField(findLiveKey(object, resolution.effects), path)] as const;
    }),
  );
  const fieldIds = new Set(idsByField.values());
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
  return (field, effects) =>
    [...new Set([idsByField.get(field), undefined])].flatMap((id) => groupByField(effects).get(id) ?? []);
}
