/**
 * Decides which `dataKinds` of the project config count when revisions are compared. A change must not exempt its own
 * deletion, so an exemption counts only if the base has it too, and a kind that either side adds counts at once.
 */
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import { combineDataKinds, judgeDeletion } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataImpact } from "../../../shared/ownership/model/data.ts";
import { formatList } from "../../../shared/util/text.ts";
import { listFindings, losesData } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { getUnitEntryFile } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { projectConfigName, toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import { withNote } from "../ordering/model.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import type { Sides } from "./changedInputs.ts";

type PairedSides = Sides & Pick<UnitChanges, "findFormerUnit">;

/** Returns the settings that count for a file of the head. `unit` is undefined for plain manifests. */
export function confirmDataKinds(
  { base, revision, findFormerUnit }: PairedSides,
  unit: ApplyUnit | undefined,
  file: string,
  headSettings: DataKindSettings | undefined,
): DataKindSettings {
  const former = unit && findFormerUnit(unit);
  const releaseRules = former?.source.kind === "chart" ? former.source.release.rules : undefined;
  // If the unit has moved, use the base's settings for its former folder. Even if the new folder is exempt, the objects
  // that get deleted were deployed from the former folder.
  const hasMoved =
    unit !== undefined &&
    former !== undefined &&
    toWorkingTreePath(revision, getUnitEntryFile(former)) !== getUnitEntryFile(unit);
  const baseRules =
    releaseRules ?? base.files.getRules(hasMoved ? getUnitEntryFile(former) : toMountPath(revision, file));
  return combineDataKinds(baseRules?.dataKinds, headSettings);
}

/** Judges whether deleting an object loses data, by what both revisions set for `paths`. Later paths win. */
export function judgeDataInChange(
  { head, base, revision }: Sides,
  object: Value,
  paths: readonly (string | undefined)[],
): DataImpact {
  const headPaths = paths.flatMap((file) => (file === undefined ? [] : toWorkingTreePath(revision, file)));
  const basePaths = headPaths.map((file) => toMountPath(revision, file));
  const dataKinds = combineDataKinds(readDataKinds(base, basePaths), readDataKinds(head, headPaths));
  return judgeDeletion(object, { dataKinds });
}

export function readDataKinds({ files }: UnitTree, paths: readonly (string | undefined)[]): DataKindSettings {
  return Object.fromEntries(paths.flatMap((file) => Object.entries((file && files.getRules(file)?.dataKinds) || {})));
}

/**
 * Adds a note if data loss is reported for a kind that the head's `dataKinds` exempt. The note explains that the
 * exemption must be merged first.
 */
export function noteNewExemptions(plan: Plan, sides: PairedSides): Plan {
  const lostObjects = listFindings([plan]).flatMap((finding) => (losesData(finding) && finding.lostObjects) || []);
  if (lostObjects.length === 0) return plan;
  const file = getUnitEntryFile(plan.unit);
  const settings = readDataKinds(sides.head, [file]);
  const confirmed = confirmDataKinds(sides, plan.unit, file, settings);
  const names = Object.keys(settings).filter(
    (name) =>
      !settings[name] && confirmed[name] !== false && lostObjects.some(({ kind }) => kind === name.split(".")[0]),
  );
  if (names.length === 0) return plan;
  return withNote(
    plan,
    `${projectConfigName} exempts ${formatList(names)} only in this change. Merge the exemption first`,
  );
}
