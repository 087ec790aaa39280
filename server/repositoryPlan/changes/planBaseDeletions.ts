/** Prints the rows of `baseRows.ts` into plans. It decides nothing about an object. */

import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { createDeletionFinding } from "../../applyPlan/analysis/public.ts";
import {
  assemblePlan,
  createSourceTexts,
  isForOtherCluster,
  planRow,
  planUnknownRows,
  willUnitFail,
} from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlannedObject, PredictedUnit, UnappliedChange } from "../../applyPlan/types/public.ts";
import { deletionLosesData } from "../../checks/rules/public.ts";
import {
  type ApplyUnit,
  getRepositoryRelativeName,
  indexObjectKeys,
  locateFileStart,
  type SourceLocation,
} from "../../desiredState/deployers/public.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import { withNote } from "../ordering/model.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { type BaseRow, createBaseRows, hasAllObjects } from "./baseRows.ts";
import type { Sides } from "./changedInputs.ts";
import { listRemovedRoots } from "./removedRoots.ts";
import { type DiffRequest, withRenderedDiff } from "./renderedDiff.ts";
import { createUnknownChartReporter } from "./unknownChartData.ts";
import { leavesUnrenderedPartsAlone } from "./untouchedGaps.ts";

export interface BaseDeletions {
  /** Adds to `run` what only the base shows of its deletions. `runs` are all predictions of the same commit. */
  addTo(run: PredictedUnit, runs: readonly PredictedUnit[], request: DiffRequest): Promise<PredictedUnit>;
  /**
   * Plans the possible data loss of a unit that deploys to another cluster. The result is a separate plan, because
   * reports leave out the plan of a unit for another cluster.
   */
  planOtherCluster(run: PredictedUnit): Promise<PredictedUnit | undefined>;
  /** Plans what may go with each deployer object that the change removes and that no other deployer applied. */
  planRemovedRoots(): Promise<readonly PredictedUnit[]>;
}

/** `isSimulated` is set if the cluster is simulated from the base revision. */
export function createBaseDeletions(sides: Sides, changes: UnitChanges, isSimulated: boolean): BaseDeletions {
  const { head, revision } = sides;
  const table = createBaseRows(sides, changes, isSimulated);
  const reportUnknownCharts = createUnknownChartReporter(sides, changes, table, isSimulated);

  /** What goes with a deployer object has a finding only for data. */
  function planBaseRow(row: BaseRow, unitLocation: SourceLocation): PlannedObject {
    const { key: object, location = unitLocation } = row;
    const { file, range } = location;
    const site = { range: { start: range.start, end: range.start }, path: fieldPath("kind") };
    const hasFinding = row.owner === undefined || deletionLosesData(row);
    const finding = hasFinding ? createDeletionFinding(row, site, head.getRuleConfig(file)) : undefined;
    return planRow(row, location, finding === undefined ? [] : [{ ...finding, file, object, related: [] }]);
  }

  async function addRows(run: PredictedUnit, rows: readonly BaseRow[], request: DiffRequest): Promise<PredictedUnit> {
    const { unit } = run;
    const versions = head.selections.has(unit.id) ? await changes.records.findVersions(unit) : undefined;
    const deletions = rows.filter(isDeleted).map((row) => {
      const planned = planBaseRow(row, unit.declaredAt);
      return row.version ? withRenderedDiff(planned, row.version, undefined, request) : planned;
    });
    const unknownDeletions = planUnknownRows(rows, (row) => planBaseRow(row, unit.declaredAt));
    // What the base says of an object replaces the inventory's doubt about it.
    const decidedKeys = indexObjectKeys([
      ...[...deletions, ...unknownDeletions.map(({ planned }) => planned)].map(({ object }) => object),
      ...rows.flatMap(({ key, outcome }) => (outcome.kind === "moved" ? key : [])),
    ]);
    const isUntouched = versions !== undefined && leavesUnrenderedPartsAlone(sides, changes, run, versions);
    const remainingDoubts = (run.unknownDeletions ?? []).filter(
      ({ planned, isSignOfChange }) => !decidedKeys.has(planned.object) && (isSignOfChange || !isUntouched),
    );
    const withDeletions = {
      ...run,
      objects: [...run.objects, ...deletions],
      unknownDeletions: [...remainingDoubts, ...unknownDeletions],
      hasAllObjectsOfBase: versions !== undefined && hasAllObjects(versions),
    };
    // Where a side has no rendering, the unit's own gap stands for the objects without data.
    return versions === undefined ? withDeletions : addHarmlessRows(withDeletions, rows, sides);
  }

  /** Makes a plan for deletions that belong to no predicted unit. */
  function planAlone(
    id: string,
    { name, tool }: ApplyUnit,
    location: SourceLocation,
    rows: readonly BaseRow[],
  ): PredictedUnit | undefined {
    const objects = rows.filter(isDeleted).map((row) => planBaseRow(row, location));
    const unknownDeletions = planUnknownRows(rows, (row) => planBaseRow(row, location));
    if (objects.length + unknownDeletions.length === 0) return undefined;
    const unit: ApplyUnit = { id, name, tool, source: { kind: "files", files: [location.file] }, declaredAt: location };
    const texts = createSourceTexts(new Map([[location.file, head.inputTexts.get(location.file) ?? ""]]));
    return { ...assemblePlan(unit, []), objects, unknownDeletions, texts };
  }

  return {
    async addTo(run, runs, request) {
      const appliesNothing = willUnitFail(run) || run.leftOut.some(({ broken }) => broken) || isForOtherCluster(run);
      return reportUnknownCharts(appliesNothing ? run : await addRows(run, await table.listRows(run, runs), request));
    },
    async planOtherCluster(run) {
      const { unit, placement } = run;
      if (placement?.runsHere !== false || placement.isChosenByUser) return undefined;
      return planAlone(`other-cluster:${unit.id}`, unit, unit.declaredAt, await table.listRowsOfOtherCluster(run));
    },
    planRemovedRoots: () =>
      flatMapUnits(listRemovedRoots(sides, changes), async (root) => {
        const location = locateFileStart(toWorkingTreePath(revision, root.declaredAt.file));
        const plan = planAlone(`removed:${root.id}`, root, location, await table.listRowsOfRemovedRoot(root));
        return plan === undefined ? [] : [plan];
      }),
  };
}

function isDeleted({ outcome }: BaseRow): boolean {
  return outcome.kind === "deleted";
}

/** Names the rendered objects that stay in the cluster, and gives a gap to those without data that may not. */
function addHarmlessRows(run: PredictedUnit, allRows: readonly BaseRow[], sides: Sides): PredictedUnit {
  const { unit } = run;
  const rows = allRows.filter(({ version }) => version !== undefined);
  const gaps = rows.flatMap((row): Gap | readonly never[] => {
    const { key, outcome } = row;
    if (outcome.kind !== "unknown" || deletionLosesData(row)) return [];
    const hasGap = run.gaps.some(({ reason }) => reason === outcome.gap.reason);
    return hasGap || (nameContainsPlaceholder(key.name) && run.gaps.length > 0)
      ? []
      : { ...outcome.gap, ...unit.declaredAt };
  });
  const unapplied = listKeptObjects(run, rows, sides);
  const names = rows.flatMap(({ key, keptBy }) => (keptBy === "inventory" ? formatObjectKey(key) : []));
  const note = `${unit.name} no longer has ${formatList(names)}, for which no deletion is predicted`;
  const plan = { ...run, gaps: [...run.gaps, ...gaps], ...(unapplied.length > 0 && { unapplied }) };
  return names.length === 0 ? plan : withNote({ ...plan, comparisonNotes: [note] }, note);
}

function listKeptObjects({ unit }: Plan, rows: readonly BaseRow[], { revision }: Sides): readonly UnappliedChange[] {
  const getFile = ({ version }: BaseRow): string | undefined =>
    version?.file && toWorkingTreePath(revision, version.file);
  /** A unit of plain manifests has no name of its own, so its note names the file that had the objects. */
  function getSubject(row: BaseRow): string {
    const file = unit.source.kind === "files" ? getFile(row) : undefined;
    return file === undefined ? unit.name : getRepositoryRelativeName(file, [revision.root]);
  }
  const leftByKubectl = groupBy(
    rows.filter(({ keptBy }) => keptBy === "unpruned"),
    getSubject,
  );
  const kubectlNotes = new Map(
    [...leftByKubectl].map(([subject, group]) => {
      const names = formatList(group.map(({ key }) => formatObjectKey(key)));
      return [subject, `${subject} no longer has ${names}, which kubectl apply does not delete`];
    }),
  );
  return rows.flatMap((row) => {
    const { key, outcome, keptBy } = row;
    if (outcome.kind !== "kept" || keptBy === undefined || keptBy === "inventory") return [];
    const note = {
      prediction: undefined,
      unpruned: kubectlNotes.get(getSubject(row)),
      hook: `${unit.name} no longer has the hook ${formatObjectKey(key)}`,
      crds: `${unit.name} no longer has ${formatObjectKey(key)}`,
      policy: `${unit.name} no longer has ${formatObjectKey(key)}, which stays in the cluster: ${outcome.reason}`,
    }[keptBy];
    return { object: key, file: getFile(row) ?? unit.declaredAt.file, change: "removed", ...(note && { note }) };
  });
}
