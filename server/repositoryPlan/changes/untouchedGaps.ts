/** Finds the gaps of an affected unit that the base had too, and that the change does not reach. */

import type { Gap, PredictedUnit } from "../../applyPlan/types/public.ts";
import type { AppliedUnit } from "../simulation/simulatedCluster.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { hasWrittenObjects } from "./buildRecords.ts";
import type { Sides } from "./changedInputs.ts";
import type { ObjectVersions } from "./objectVersions.ts";

export function markUntouchedGaps(plan: PredictedUnit, sides: Sides, former: AppliedUnit | undefined): PredictedUnit {
  const { unit, gaps } = plan;
  if (former?.outcome !== "built") return plan;
  const changedFiles = new Set(sides.revision.changedFiles);
  const isConfined = gaps.some(isAboutMissingInput) && isConfinedToManifests(plan, sides, former);
  function isUntouched(gap: Gap): boolean {
    if (changedFiles.has(gap.file)) return false;
    // A missing input causes a second gap, because the unit's deletions are then unknown too. That gap has the cause
    // "unknown-input" and is located at the unit's declaration.
    return (
      isConfined && (isAboutMissingInput(gap) || (gap.cause === "unknown-input" && gap.file === unit.declaredAt.file))
    );
  }
  return { ...plan, gaps: gaps.map((gap) => (isUntouched(gap) ? { ...gap, isPreexisting: true } : gap)) };
}

/**
 * A kustomization, a patch, a template or a values file can change what a missing base or chart renders. So the change
 * must be confined to other files, each of which holds objects that were rendered and compared, and it must remove no
 * object.
 */
function isConfinedToManifests(plan: PredictedUnit, sides: Sides, former: AppliedUnit): boolean {
  const updatedFiles = new Set(plan.objects.flatMap(({ action, file }) => (action === "update" ? file : [])));
  const names = new Set(plan.objects.map(({ object }) => `${object.kind} ${object.name}`));
  const keepsAllObjects = former.objects.every(({ key }) => names.has(`${key.kind} ${key.name}`));
  return keepsAllObjects && areAllChangesIn(updatedFiles, plan, sides);
}

/**
 * Whether a change leaves alone what a unit's unrendered parts define: it only edits or adds objects in the manifests
 * that were rendered.
 */
export function leavesUnrenderedPartsAlone(
  sides: Sides,
  changes: UnitChanges,
  plan: PredictedUnit,
  { differences, hasChangedReferences }: ObjectVersions,
): boolean {
  if (hasChangedReferences || changes.findChangedSetting(plan.unit) !== undefined) return false;
  const versions = [...differences.values()].map(({ after }) => after.at(-1));
  const comparedFiles = new Set(versions.map((version) => version?.file));
  return !versions.includes(undefined) && areAllChangesIn(comparedFiles, plan, sides);
}

/** Whether the unit's changed inputs are all among `files`, and are manifests. */
function areAllChangesIn(
  files: ReadonlySet<string | undefined>,
  { unit, texts }: PredictedUnit,
  { head, revision }: Sides,
): boolean {
  const inputFiles = new Set([...texts.files, unit.declaredAt.file]);
  const isInput = (file: string): boolean =>
    inputFiles.has(file) || head.catalog.findUnitsUsing(file).some(({ id }) => id === unit.id);
  const changedInputs = revision.changedFiles.filter(isInput);
  const isComparedManifest = (file: string): boolean =>
    files.has(file) && (unit.source.kind !== "chart" || hasWrittenObjects(head, file));
  return changedInputs.length > 0 && changedInputs.every(isComparedManifest);
}

/**
 * Whether a gap is for an input that was not rendered. With empty `kinds`, it is about the base's rendering instead.
 */
function isAboutMissingInput({ cause, kinds }: Gap): boolean {
  return (cause === "not-fetched" || cause === "unsupported") && kinds?.length !== 0;
}
