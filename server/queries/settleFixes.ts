/** Adds the fixes that edit a deployer's own object so that it settles. They are tried by rendering, so only when fixes are asked for. */
import { equalPaths, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { findUnsettledField } from "../../shared/ownership/comparison/settling.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { getOrCompute } from "../common/maps.ts";
import { getObjectId } from "../deployers/objectId.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { PlannedFinding, PlannedObject } from "../model/plan.ts";
import type { LocatedFix } from "../model/session.ts";
import type { FileEdits } from "../model/unowned.ts";
import type { Rendering } from "../render/model.ts";
import type { UnitBuild } from "../units/builds.ts";
import { type ControllerFix, listControllerFixes } from "../units/fixes/settle.ts";
import type { QueryContext } from "./context.ts";
import { collectUnrenderedTexts, findDeployersUnit, listFindingsWithSnapshots, maxFieldSearches, toFileEdits } from "./leaveFields.ts";

/** Appends the fixes for the findings in a range of a file to the `fixes` of that range. `build` is undefined for a plain manifest. */
export async function addSettleFixes(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  range: Range,
  fixes: readonly LocatedFix[],
): Promise<readonly LocatedFix[]> {
  const { version } = file;
  const menu = [...fixes];
  const findings = listFindingsWithSnapshots(context, file, build, range).filter(({ finding, snapshot }) =>
    findUnsettledField(snapshot, finding.path),
  );
  for (const { finding, snapshot } of findings.slice(0, maxFieldSearches)) {
    if (file.version !== version) break;
    const ownFixes = fixes.filter((fix) =>
      fix.findings.some(({ document, path }) => document === finding.document && equalPaths(path, finding.path)),
    );
    for (const { id, title, edit } of await searchFixes(context, file, build, snapshot, finding.path, ownFixes)) {
      // One option cures all of an Application's findings.
      if (id === "server-side-diff" && menu.some((fix) => fix.id === id)) continue;
      const otherFile = edit.path === file.path ? undefined : edit;
      menu.push({ id, title, preferred: false, edits: edit.edits, ...(otherFile && { otherFile }), findings: [finding], version });
    }
  }
  return file.version === version ? menu : [];
}

/** Completes the findings of a plan's objects that list their fixes. */
export async function addSettleFixesToObjects(
  context: QueryContext,
  appliedFile: OpenFile,
  build: UnitBuild | undefined,
  objects: readonly PlannedObject[],
): Promise<readonly PlannedObject[]> {
  let remainingSearches = maxFieldSearches;

  async function completeFinding(finding: PlannedFinding): Promise<PlannedFinding> {
    if (finding.fixes === undefined || finding.severity !== "warning") return finding;
    const object = listObjects(context.analysis, appliedFile).find(
      ({ summary }) => getObjectId(summary.key) === getObjectId(finding.object),
    );
    const snapshot = object && context.analysis.getSnapshot(object);
    if (snapshot === undefined || findUnsettledField(snapshot, finding.path) === undefined || remainingSearches-- <= 0) return finding;
    const found = await searchFixes(context, appliedFile, build, snapshot, finding.path, finding.fixes);
    const newFixes = found.map(({ id, title, edit: { path, text, edits } }) => ({ id, title, preferred: false, file: path, text, edits }));
    return { ...finding, fixes: [...finding.fixes, ...newFixes] };
  }

  const completedObjects: PlannedObject[] = [];
  for (const object of objects) {
    const findings: PlannedFinding[] = [];
    for (const finding of object.findings) findings.push(await completeFinding(finding));
    completedObjects.push(findings.every((finding, index) => finding === object.findings[index]) ? object : { ...object, findings });
  }
  return completedObjects;
}

/** Editors ask for quick fixes whenever the cursor moves. */
const getSearchCache = memoize((_rendering: Rendering) => new Map<string, Promise<readonly ControllerFix[]>>());

async function searchFixes(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  snapshot: Snapshot,
  path: FieldPath,
  existingFixes: readonly Pick<LocatedFix, "id" | "refusal">[],
): Promise<readonly (Pick<ControllerFix, "id" | "title"> & { readonly edit: FileEdits })[]> {
  const field = findUnsettledField(snapshot, path);
  const isLeftToOwner = existingFixes.some(({ id, refusal }) => (id === "leave-field" || id === "drop-field") && refusal === undefined);
  if (field === undefined || isLeftToOwner || build?.rendering.hasPendingEdits) return [];
  const unit = build ?? (await findDeployersUnit(context, file, snapshot));
  if (unit === undefined) return [];
  const texts = collectUnrenderedTexts(context, unit);
  const { kind, namespace, name } = snapshot.object;
  const key = JSON.stringify([kind, namespace, name, field.cause, field.differences.map((difference) => printPath(difference.path))]);
  const search = (): Promise<readonly ControllerFix[]> => listControllerFixes(unit, snapshot, field, texts);
  const fixes = await (texts.size === 0 ? getOrCompute(getSearchCache(unit.rendering), key, search) : search());
  return fixes.flatMap(({ id, title, texts: editedTexts, textsBefore }) =>
    [...editedTexts].map(([editedFile, text]) => ({
      id,
      title,
      edit: toFileEdits(context, editedFile, textsBefore.get(editedFile) ?? "", text),
    })),
  );
}
