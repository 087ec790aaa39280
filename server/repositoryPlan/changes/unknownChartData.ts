/**
 * Stands in for the rows that a release with an unknown chart would have in the table of deletions. Its objects have no
 * names, so its data is reported for the release as a whole.
 */

import { isDataLoss } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DeletionRow } from "../../../shared/ownership/model/deletion.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { createDeletionFinding } from "../../applyPlan/analysis/public.ts";
import { getStoredKey, isForOtherCluster, losesData } from "../../applyPlan/plan/public.ts";
import type { ObjectFinding, PlanFinding, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { reinstallsRelease } from "../../checks/rules/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { followBaseCascade, isDeletedWith } from "./baseInventories.ts";
import type { BaseRows } from "./baseRows.ts";
import type { Sides } from "./changedInputs.ts";
import { readUnitContent } from "./deployedObjects.ts";
import { isInventoryInUse } from "./unitUse.ts";
import {
  findDroppedStorage,
  isBlindReinstall,
  reportLossOfClaims,
  toUninstallRow,
  unknownClaim,
} from "./unknownCharts.ts";

export function createUnknownChartReporter(
  sides: Sides,
  changes: UnitChanges,
  { judge, listFormerChildren }: BaseRows,
  isSimulated: boolean,
): (run: PredictedUnit) => Promise<PredictedUnit> {
  const { head, base } = sides;

  /** Gives a row to each release with an unknown chart that this entry of the plan uninstalls. */
  async function listUninstallRows(run: PredictedUnit, planned: PlannedObject): Promise<readonly DeletionRow[]> {
    const { action, removal, timing, findings } = planned;
    // A real cluster's inventories take precedence. Where one is missing, the plan has a gap.
    const isListed =
      !isSimulated && timing?.cause !== "race" && run.gaps.every(({ cause }) => cause !== "unknown-input");
    const isDeleted = action === "delete" && removal?.cascades === true && removal.owner === undefined && !isListed;
    if (!(isDeleted || isBlindReinstall(planned)) || findings.some(losesData)) return [];
    const key = getStoredKey(planned);
    const units = (await listFormerChildren(run.unit)).filter((child) => isDeletedWith(child, key));
    if (units.length === 0) return [];
    const cause = isDeleted ? `they go with ${formatObjectKey(key)}` : "it is uninstalled first";
    const { owners } = await followBaseCascade(base, units, judge);
    // With a cluster, Helm's release has shown whether there is data.
    const isBlind = isSimulated && timing?.when !== "maybe";
    const isUnread = ({ declaredAt }: ApplyUnit) => isBlind && isDataLoss(judge(unknownClaim, [declaredAt.file]));
    return owners.flatMap(({ unit, inventory }) =>
      (inventory?.unknownReleases ?? []).map((release) => toUninstallRow(release, cause, isUnread(unit))),
    );
  }

  /** A release's data has no entry of its own, so its finding is on the entry that uninstalls it, and shares its timing. */
  function toFindings(row: DeletionRow, planned: PlannedObject): readonly ObjectFinding<PlanFinding>[] {
    const { file, range } = planned.findings.find(({ code }) => code === reinstallsRelease.code) ?? planned;
    const settings = { ...head.getRuleConfig(file), text: head.inputTexts.get(file) };
    const finding = createDeletionFinding(row, { range }, settings);
    return finding === undefined ? [] : [{ ...finding, file, object: planned.object, related: [] }];
  }

  async function addUninstalls(run: PredictedUnit): Promise<PredictedUnit> {
    const objects: PlannedObject[] = [];
    const gaps = [...run.gaps];
    for (const planned of run.objects) {
      const findings: ObjectFinding<PlanFinding>[] = [];
      for (const row of await listUninstallRows(run, planned)) {
        const { outcome } = row;
        if (outcome.kind === "unknown") gaps.push({ ...outcome.gap, file: planned.file, range: planned.range });
        else findings.push(...toFindings(row, planned));
      }
      objects.push(findings.length === 0 ? planned : { ...planned, findings: [...planned.findings, ...findings] });
    }
    return { ...run, objects, gaps };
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
    const findings = after.release?.upgradeFlags?.uninstalls
      ? (isSimulated ? before.releases : []).flatMap(
          (release) =>
            (release.problem && reportLossOfClaims(head, unit, release, release.problem, "it is uninstalled")) ?? [],
        )
      : await findDroppedStorage(sides, run, before, after);
    return findings.length === 0 ? run : { ...run, findings: [...run.findings, ...findings] };
  }

  return async (run) => addUninstalls(await addDroppedStorage(run));
}
