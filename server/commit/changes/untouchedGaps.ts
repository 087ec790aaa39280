/** Finds the gaps of an affected unit that the base had too, and that the change does not reach. */

import type { Revision } from "../../io/files/git/revision.ts";
import type { Gap, PredictedUnit } from "../../unit/types/plan.ts";
import type { AppliedUnit } from "../simulation/simulatedCluster.ts";

/**
 * A kustomization, a patch or a values file can change what a missing base or chart renders. So a gap is marked only if the change is
 * confined to other files, each of which holds objects that were rendered and compared, and if it removes no object.
 */
export function markUntouchedGaps(plan: PredictedUnit, { changedFiles }: Revision, former: AppliedUnit | undefined): PredictedUnit {
  const { unit, gaps, objects, texts } = plan;
  if (former?.outcome !== "built" || unit.source.kind === "chart" || !gaps.some(isAboutMissingInput)) return plan;
  const inputFiles = new Set([...texts.files, unit.declaredAt.file]);
  const changedInputs = changedFiles.filter((file) => inputFiles.has(file));
  const manifestFiles = new Set(objects.flatMap(({ action, file }) => (action === "update" ? file : [])));
  const names = new Set(objects.map(({ object }) => `${object.kind} ${object.name}`));
  const keepsAllObjects = former.objects.every(({ key }) => names.has(`${key.kind} ${key.name}`));
  if (changedInputs.length === 0 || !changedInputs.every((file) => manifestFiles.has(file)) || !keepsAllObjects) return plan;
  // A missing input also leaves the unit's deletions unknown, which is reported where the unit is declared.
  const isConsequence = ({ cause, file }: Gap): boolean => cause === "unknown-input" && file === unit.declaredAt.file;
  const isUntouched = (gap: Gap): boolean => (isAboutMissingInput(gap) || isConsequence(gap)) && !changedInputs.includes(gap.file);
  return { ...plan, gaps: gaps.map((gap) => (isUntouched(gap) ? { ...gap, isPreexisting: true } : gap)) };
}

/** A gap with an empty list of kinds is about the base's own rendering. */
function isAboutMissingInput({ cause, kinds }: Gap): boolean {
  return (cause === "not-fetched" || cause === "unsupported") && kinds?.length !== 0;
}
