/**
 * Stands in for the rows that a release with an unknown chart would have in the table of deletions. Its objects have no
 * names, so its data is reported for the release as a whole.
 */

import { isDataLoss } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { getStoredKey, isForOtherCluster, listFindings, losesData } from "../../applyPlan/plan/public.ts";
import type { PlanFinding, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { followCascade, isDeletedWith } from "./baseCascade.ts";
import type { BaseRows } from "./baseRows.ts";
import type { Sides } from "./changedInputs.ts";
import { readUnitContent } from "./deployedObjects.ts";
import { isInventoryInUse } from "./unitUse.ts";
import {
  findDroppedStorage,
  isAboutUninstall,
  isBlindReinstall,
  type UnknownRelease,
  unknownClaim,
  withUnknownData,
} from "./unknownCharts.ts";

export function createUnknownChartReporter(
  sides: Sides,
  changes: UnitChanges,
  { judge, listFormerChildren }: BaseRows,
  isSimulated: boolean,
): (run: PredictedUnit) => Promise<PredictedUnit> {
  const { head, base } = sides;

  /** Says in the finding about each uninstall what is known of the release's data. */
  async function explainUninstalls(run: PredictedUnit): Promise<PredictedUnit> {
    // A real cluster's inventories take precedence. Where one is missing, the plan has a gap.
    const isListed = !isSimulated && run.gaps.every(({ cause }) => cause !== "unknown-input");
    const isDeleted = ({ action, removal }: PlannedObject): boolean =>
      action === "delete" && removal?.cascades === true && removal.owner === undefined;
    const owners = run.objects.filter(
      (planned) => (isDeleted(planned) && (!isListed || planned.timing?.cause === "race")) || isBlindReinstall(planned),
    );
    if (owners.length === 0) return run;
    const children = await listFormerChildren(run.unit);
    const releasesByFinding = new Map<PlanFinding, UnknownRelease[]>();
    const findings = listFindings([run]);
    for (const planned of owners) {
      const finding = findings.find(
        (candidate) => isAboutUninstall(candidate, planned.object) && !losesData(candidate),
      );
      const units = children.filter((child) => isDeletedWith(child, getStoredKey(planned)));
      if (finding === undefined || units.length === 0) continue;
      const { unknownReleases } = await followCascade(base, units, judge);
      getOrCompute(releasesByFinding, finding, () => []).push(...unknownReleases);
    }
    const explain = <F extends PlanFinding>(finding: F): F =>
      withUnknownData(finding, releasesByFinding.get(finding) ?? []);
    return { ...run, objects: run.objects.map((planned) => ({ ...planned, findings: planned.findings.map(explain) })) };
  }

  async function addDroppedStorage(run: PredictedUnit): Promise<PredictedUnit> {
    const { unit, gaps } = run;
    const isCompared =
      gaps.length > 0 &&
      changes.affectedIds.has(unit.id) &&
      !isForOtherCluster(run) &&
      isInventoryInUse(changes.uses, unit);
    const former = isCompared ? changes.findFormerUnit(unit) : undefined;
    if (former === undefined || !isDataLoss(judge(unknownClaim, [unit.declaredAt.file]))) return run;
    const [before, after] = await Promise.all([readUnitContent(base, former), readUnitContent(head, unit)]);
    const findings = await findDroppedStorage(sides, run, before, after);
    return findings.length === 0 ? run : { ...run, findings: [...run.findings, ...findings] };
  }

  return async (run) => explainUninstalls(await addDroppedStorage(run));
}
