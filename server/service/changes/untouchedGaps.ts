/** Finds the gaps of an affected unit that the base had too, and that the change does not reach. */

import type { Revision } from "../../files/git/revision.ts";
import type { Gap, Plan } from "../../model/plan.ts";

/**
 * A kustomization, a patch or a values file can change what a missing base or chart renders. So a gap is marked only if the change is
 * confined to other files, each of which holds objects that were rendered and compared.
 */
export function markUntouchedGaps(plan: Plan, { changedFiles }: Revision): Plan {
  const { unit, gaps, objects, texts } = plan;
  if (unit.source.kind === "chart" || !gaps.some(isAboutMissingInput)) return plan;
  const inputFiles = new Set([...texts.files, unit.declaredAt.file]);
  const changedInputs = changedFiles.filter((file) => inputFiles.has(file));
  const manifestFiles = new Set(objects.flatMap(({ action, file }) => (action === "update" ? file : [])));
  if (changedInputs.length === 0 || !changedInputs.every((file) => manifestFiles.has(file))) return plan;
  const isUntouched = (gap: Gap): boolean => isAboutMissingInput(gap) && !changedInputs.includes(gap.file);
  return { ...plan, gaps: gaps.map((gap) => (isUntouched(gap) ? { ...gap, isPreexisting: true } : gap)) };
}

/** A gap that names no kind is about the base's own rendering. */
function isAboutMissingInput({ cause, kinds }: Gap): boolean {
  return (cause === "not-fetched" || cause === "unsupported") && kinds?.length !== 0;
}
