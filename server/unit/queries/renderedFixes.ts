/**
 * Adds the fixes that are tried by rendering the unit to quick fixes and plans: leaving a field to its owner, editing a deployer's own
 * object so that it settles, and finding the chart value for an edit by hand. That happens only for the findings that fixes are asked for,
 * and never for a hover or a diagnostic.
 */

import { getOrCompute, memoize } from "../../../shared/fieldpath/collections.ts";
import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { findUnsettledField, type UnsettledField } from "../../../shared/ownership/comparison/settling.ts";
import type { Finding } from "../../../shared/ownership/finding.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { resolutionFixIds } from "../../checks/fixes/public.ts";
import { mayBeDisputed } from "../../checks/resolutions/public.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import { getObjectId } from "../../repository/deployers/public.ts";
import type { Rendering } from "../../repository/render/public.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { type ControllerFix, listControllerFixes } from "../builds/fixes/settle.ts";
import type { FileFix, ObjectFinding, PlanFinding, PlanFix } from "../types/findings.ts";
import type { PlannedObject } from "../types/plan.ts";
import { listChartValueEntries, mayNeedChartValue } from "./keepInChart.ts";
import {
  collectUnrenderedTexts,
  type FixScope,
  findLeavableField,
  findUnitToEdit,
  leaveFieldId,
  listFileEdits,
  listFindingsWithSnapshots,
  type MenuEntry,
  maxFieldSearches,
  mergeIntoMenu,
  type NewEntry,
  searchUnlessRemovable,
} from "./leaveFields.ts";

/** Adds the fixes for the findings in a range of a file to the `fixes` of that range. */
export async function addRenderedFixes(scope: FixScope, range: Range, fixes: readonly FileFix[]): Promise<readonly FileFix[]> {
  const { file } = scope;
  const { version } = file;
  const completeMenu = createMenuCompleter(scope);
  let menu = fixes;
  for (const { finding, snapshot } of listFindingsWithSnapshots(scope, range)) {
    if (file.version !== version) break;
    const isForFinding = ({ findings }: FileFix): boolean =>
      findings.some(({ document, item, path }) => document === finding.document && item === finding.item && equalPaths(path, finding.path));
    const ownFixes = menu.filter(isForFinding);
    const entries = await completeMenu(snapshot, finding, ownFixes, ({ files, ...entry }): FileFix => {
      const [firstFile, ...furtherFiles] = files.toSorted((a, b) => Number(b.path === file.path) - Number(a.path === file.path));
      const otherFile = firstFile?.path === file.path ? undefined : firstFile;
      return { ...entry, ...(otherFile && { otherFile }), edits: firstFile?.edits ?? [], furtherFiles, findings: [finding], version };
    });
    if (hasSameElements(entries, ownFixes)) continue;
    const position = ownFixes.length === 0 ? menu.length : menu.findIndex(isForFinding);
    menu = menu.filter((fix) => !isForFinding(fix)).toSpliced(position, 0, ...entries);
  }
  return file.version === version ? menu : [];
}

/** Completes the findings of a plan's objects that list their fixes. The scope's file is the one that is applied. */
export async function addRenderedFixesToObjects(scope: FixScope, objects: readonly PlannedObject[]): Promise<readonly PlannedObject[]> {
  const { context, file } = scope;
  const completeMenu = createMenuCompleter(scope);

  async function completeFinding(finding: ObjectFinding<PlanFinding>): Promise<ObjectFinding<PlanFinding>> {
    if (finding.fixes === undefined || !(mayBeDisputed(finding) || finding.severity === "warning")) return finding;
    const object = listObjects(context.analysis, file).find(({ summary }) => getObjectId(summary.key) === getObjectId(finding.object));
    const snapshot = object && context.analysis.getSnapshot(object);
    if (snapshot === undefined) return finding;
    const fixes = await completeMenu(snapshot, finding, finding.fixes, ({ files, ...entry }): PlanFix => {
      const [firstFile, ...furtherFiles] = files;
      return { ...entry, file: firstFile?.path ?? finding.file, text: firstFile?.text, edits: firstFile?.edits ?? [], furtherFiles };
    });
    return { ...finding, fixes };
  }

  const completedObjects: PlannedObject[] = [];
  for (const object of objects) {
    const findings: ObjectFinding<PlanFinding>[] = [];
    for (const finding of object.findings) findings.push(await completeFinding(finding));
    completedObjects.push(hasSameElements(findings, object.findings) ? object : { ...object, findings });
  }
  return completedObjects;
}

/** Returns the function that completes one finding's `fixes`, within the limits of one request. */
function createMenuCompleter(scope: FixScope) {
  let [leavingSearches, settlingSearches, keepingSearches] = [0, 0, 0];
  return async <Entry extends MenuEntry>(
    snapshot: Snapshot,
    finding: Pick<Finding, "code" | "path" | "managers">,
    fixes: readonly Entry[],
    convert: (entry: NewEntry) => Entry,
  ): Promise<readonly Entry[]> => {
    if (mayNeedChartValue(scope, finding, fixes) && keepingSearches++ < maxFieldSearches)
      return [...(await listChartValueEntries(scope, snapshot, finding)).map(convert), ...fixes];
    const field = findLeavableField(snapshot, finding);
    const isSearched = field !== undefined && leavingSearches++ < maxFieldSearches;
    const searched = isSearched ? await searchUnlessRemovable(scope, field, fixes) : undefined;
    const entries = searched === undefined ? fixes : mergeIntoMenu(scope.context, searched, fixes, convert);
    const isLeftToOwner = entries.some(
      ({ id, refusal }) => (id === leaveFieldId || id === resolutionFixIds.removeField) && refusal === undefined,
    );
    const unsettledField = isLeftToOwner ? undefined : findUnsettledField(snapshot, finding.path);
    if (unsettledField === undefined || settlingSearches++ >= maxFieldSearches) return entries;
    return [...entries, ...(await listSettlingEntries(scope, snapshot, unsettledField)).map(convert)];
  };
}

/** Editors ask for quick fixes whenever the cursor moves. */
const getSearchCache = memoize((_rendering: Rendering) => new Map<string, Promise<readonly ControllerFix[]>>());

async function listSettlingEntries(scope: FixScope, snapshot: Snapshot, field: UnsettledField): Promise<readonly NewEntry[]> {
  const unit = scope.build?.rendering.hasPendingEdits ? undefined : await findUnitToEdit(scope, snapshot);
  if (unit === undefined) return [];
  const texts = collectUnrenderedTexts(scope.context, unit);
  const { kind, namespace, name } = snapshot.object;
  const key = JSON.stringify([kind, namespace, name, field.cause, field.differences.map((difference) => printPath(difference.path))]);
  const search = (): Promise<readonly ControllerFix[]> => listControllerFixes(unit, snapshot, field, texts);
  const fixes = await (texts.size === 0 ? getOrCompute(getSearchCache(unit.rendering), key, search) : search());
  return fixes.map(({ id, title, ...edit }) => ({ id, title, preferred: false, files: listFileEdits(scope.context, edit) }));
}
