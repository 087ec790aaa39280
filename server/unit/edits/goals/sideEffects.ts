/** Judges what an edit changes besides the field that it is to set. */
import { pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import type { AffectedField } from "../compareRenderings.ts";
import { isMinorSideEffect } from "../compareRenderings.ts";
import { findChartSideEffects, listBuildSnapshots, nameNotableEffects, type SideEffect } from "../judge/rendering.ts";
import type { Candidate, KeepScope, PendingChange } from "./fieldChange.ts";

/** Names an edit's side effects, or says why they rule it out. If they are minor, no better edit is searched for. */
export async function judgeSideEffects(
  scope: KeepScope,
  change: PendingChange,
  candidate: Candidate,
  edited: RenderedUnit,
): Promise<{ readonly sideEffects: readonly SideEffect[]; readonly areMinor: boolean } | { readonly reason: string }> {
  const { unit, object, field } = change;
  const { fields, sideEffects, addedObjects, obstacle } = findChartSideEffects(
    unit,
    edited,
    listBuildSnapshots(scope.analysis, scope.build),
    (changed) => changed.object === object && pathsOverlap(changed.path, field.path),
  );
  if (obstacle !== undefined) return { reason: `the edit that sets it would also ${obstacle}` };
  if (unit.release === undefined) {
    const unexpectedEffects = candidate.isGuess ? nameNotableEffects(sideEffects) : [];
    return unexpectedEffects.length > 0
      ? { reason: `the line that sets it also changes ${formatList(unexpectedEffects)}` }
      : { sideEffects, areMinor: true };
  }
  // Another use of the same value in this object, such as a timeout that a probe's command repeats, is meant to follow.
  const staysInObject = (changed: AffectedField): boolean =>
    changed.object === object && changed.before !== undefined && changed.after !== undefined;
  const areMinor =
    addedObjects.length === 0 && fields.every((changed) => isMinorSideEffect(changed) || staysInObject(changed));
  return { sideEffects, areMinor };
}
