/**
 * Names the fields that others hold and the apply leaves, one line per object and manager, and those that admission
 * changes. It prints no value.
 */

import { formatObjectKey, formatShortFieldPath, withVerbSet } from "../../../shared/ownership/wording/words.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import type { Plan } from "../../unit/types/public.ts";
import { sanitizeLine } from "../terminal/printable.ts";

const maxNamedFields = 10;

export function listHeldLines(plans: readonly Plan[]): readonly string[] {
  const objects = plans
    .flatMap((plan) => plan.objects)
    .filter(({ action }) => action !== "replace" && action !== "delete");
  const lines = objects.flatMap(({ object, heldFields = [] }) =>
    heldFields.map(({ holderNames, paths, isInPodTemplate }) => {
      const names = formatList(paths.map(formatShortFieldPath), maxNamedFields);
      const pronoun = pluralize(paths.length, "it", "them");
      const restart = isInPodTemplate ? `; removing ${pronoun} restarts the pods` : "";
      return `= ${formatObjectKey(object)}   ${names} ${pluralize(paths.length, "stays", "stay")}: ${withVerbSet(holderNames)} ${pronoun}${restart}`;
    }),
  );
  const admissionLines = objects.flatMap(({ object, admittedPaths }) => {
    if (admittedPaths === undefined) return [];
    const names = formatList(admittedPaths.map(formatShortFieldPath), maxNamedFields);
    return `= ${formatObjectKey(object)}   ${names}: probably changed by admission`;
  });
  return [...new Set([...lines, ...admissionLines])].map(sanitizeLine);
}
