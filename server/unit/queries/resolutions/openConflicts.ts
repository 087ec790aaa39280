/** Force is a flag of the whole apply, so a field that it does not harm must still wait for the apply's other conflicts. */

import type { Choice, UnitObject } from "./unitObjects.ts";

export function countConflicts(objects: readonly UnitObject[]): number {
  return objects.reduce((sum, { planned }) => sum + (planned.extent?.conflicts ?? 0), 0);
}

/**
 * Whether force would harm a field for which there is no choice. `decided` are the choices for such fields. Conflicts are
 * counted in the prediction, since one whose finding is suppressed is overwritten all the same.
 */
export function hasOpenConflict(objects: readonly UnitObject[], decided: readonly Choice[] = []): boolean {
  const harmless = objects.flatMap(({ planned }) => planned.findings.filter(({ isForceHarmless }) => isForceHarmless));
  const others = decided.filter(({ dispute }) => dispute.kind === "conflict");
  return countConflicts(objects) > harmless.length + others.length;
}
