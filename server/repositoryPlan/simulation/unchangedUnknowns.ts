/** An object that cannot be predicted is not affected by the change if it has the same inputs in base and head. */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { Gap, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { hasFieldSetInFile, type RenderedObject } from "../../desiredState/render/public.ts";
import { formatKindAndName, type Revision } from "../../io/files/public.ts";
import { listChangedReferences, listChangedVariables, usesVariable } from "../changes/compareBuilds.ts";

/**
 * Marks an unpredictable object as unchanged if it has the same inputs in base and head, and puts unchanged encrypted
 * files out of scope. `renderings` is undefined for plain manifests.
 */
export function settleUnchangedUnknowns(
  plan: PredictedUnit,
  { changedFiles }: Revision,
  renderings: { readonly before: RenderedUnit; readonly after: RenderedUnit } | undefined,
): PredictedUnit {
  const { before, after } = renderings ?? {};
  const groupByName = (unit: RenderedUnit | undefined) =>
    groupBy(unit?.rendering.objects ?? [], ({ value }) => formatKindAndName(value));
  const formerObjects = groupByName(before);
  const objects = groupByName(after);
  const changedVariables = before && after ? listChangedVariables(listChangedReferences(before, after)) : [];
  const print = (group: readonly RenderedObject[] = []): string => printJson(group.map(({ value }) => value));
  const isSame = (name: string): boolean =>
    objects.get(name)?.every(({ value }) => !usesVariable(value, changedVariables)) === true &&
    print(objects.get(name)) === print(formerObjects.get(name));
  // If an object with a placeholder in its name was removed, keep the gaps: they are the only sign of that removal.
  const hasUnknownRemoval = [...formerObjects.keys()].some(
    (name) => nameContainsPlaceholder(name) && !objects.has(name),
  );
  const printOutline = (unit: RenderedUnit | undefined): string =>
    JSON.stringify([
      unit?.release?.name,
      unit?.release?.namespace,
      unit?.rendering.leftOut?.map(({ message }) => message),
    ]);
  if (
    hasUnknownRemoval ||
    printOutline(before) !== printOutline(after) ||
    (before?.rendering.refusal ?? after?.rendering.refusal)
  )
    return plan;

  const isSettledGap = ({ cause, file }: Gap): boolean =>
    cause === "encrypted" &&
    !changedFiles.some((changed) => file.startsWith(changed)) &&
    [...objects].every(([name, group]) => !group.some((object) => hasFieldSetInFile(object, file)) || isSame(name));
  function settle(planned: PlannedObject): PlannedObject {
    const { notChecked, action, object, live } = planned;
    const isUnknown = action === "notChecked" && (notChecked?.cause === "unknown-input" || live?.state === "off");
    if (!isUnknown || !isSame(`${object.kind} ${object.name}`)) return planned;
    const { notChecked: _, states: __, ...rest } = planned;
    return { ...rest, action: "unchanged", verdict: "unchanged", notJudged: [] };
  }
  return {
    ...plan,
    objects: plan.objects.map(settle),
    gaps: plan.gaps.filter((gap) => !isSettledGap(gap)),
    outOfScope: [
      ...plan.outOfScope,
      ...plan.gaps.filter(isSettledGap).map((gap): Gap => ({ ...gap, isPreexisting: true })),
    ],
  };
}

const unreadChange = {
  cause: "unknown-input",
  reason: "it depends on values that changed, and that are hidden or not read",
  nextStep: "Compare with your deployment tool's own diff",
} as const;

/**
 * Marks the objects with unknown fields as not checked, for a release whose unread values have changed. Those fields
 * have the same placeholder on both sides, and so look unchanged.
 */
export function doubtUnchangedObjects(plan: PredictedUnit, { rendering }: RenderedUnit): PredictedUnit {
  const names = new Set(
    rendering.objects.flatMap(({ value, unknownInputs = [] }) =>
      unknownInputs.length > 0 ? formatKindAndName(value) : [],
    ),
  );
  const doubt = (planned: PlannedObject): PlannedObject =>
    planned.action === "unchanged" && !planned.removal && names.has(`${planned.object.kind} ${planned.object.name}`)
      ? {
          ...planned,
          action: "notChecked",
          verdict: "undecided",
          notChecked: unreadChange,
          notJudged: [unreadChange.reason],
        }
      : planned;
  return { ...plan, objects: plan.objects.map(doubt) };
}
