/**
 * The quick fixes that edit a deployer's own object so that a field no longer stays OutOfSync. They are verified by
 * rendering the unit, which happens only when fixes are requested, and never for a hover or a diagnostic.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import { findUnsettledField, type UnsettledField } from "../../../shared/ownership/consequences/comparison/settling.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { findDispute, listProposals } from "../../checks/resolutions/public.ts";
import type { Rendering } from "../../desiredState/render/public.ts";
import { listObjectFindings } from "../analysis/fileObjects.ts";
import { listFindingsFromFile } from "../builds/sourceLocations.ts";
import { type ControllerFix, listControllerFixes } from "../edits/goals/settle.ts";
import {
  addFoundTexts,
  collectUnrenderedTexts,
  type FixScope,
  findUnitToEdit,
  maxFieldSearches,
} from "../edits/scope.ts";
import type { FileFinding, ObjectFinding, ProposedFix } from "../types/findings.ts";

interface UnsettledFinding {
  readonly finding: ObjectFinding<FileFinding>;
  readonly snapshot: Snapshot;
  readonly field: UnsettledField;
}

/** Stops early if the file changes meanwhile. */
export async function listSettlingFixes(scope: FixScope, range: Range): Promise<readonly ProposedFix[]> {
  const { context, file } = scope;
  const { version } = file;
  const fixes: ProposedFix[] = [];
  for (const unsettled of listUnsettledFindings(scope, range).slice(0, maxFieldSearches)) {
    if (file.version !== version) break;
    for (const fix of await searchFixes(scope, unsettled)) {
      const files = addFoundTexts(context, [], fix);
      fixes.push({ id: fix.id, title: fix.title, preferred: false, files, findings: [unsettled.finding], version });
    }
  }
  return fixes;
}

/**
 * Lists the findings in the range that are about a field that stays OutOfSync. Only a file that is rendered, or that a
 * deployer applies, can have such findings.
 */
function listUnsettledFindings(
  { context: { analysis, builds }, file, build }: FixScope,
  range: Range,
): readonly UnsettledFinding[] {
  if (build === undefined ? file.deployers.length === 0 : builds.isStaleBuildKeptWhileTyping(build.file)) return [];
  const appliedFile = build?.file ?? file;
  const findings =
    build === undefined ? listObjectFindings(analysis, file) : listFindingsFromFile(analysis, build, file);
  return findings.flatMap((finding) => {
    const document = appliedFile.parts[finding.document];
    if (document === undefined || document.lastValidParse != null || !rangesTouch(finding.range, range)) return [];
    const snapshot = analysis.getSnapshots(appliedFile, document)[finding.item];
    if (snapshot === undefined || canLeaveToOwner(snapshot, finding)) return [];
    const field = findUnsettledField(snapshot, finding.path);
    return field === undefined ? [] : [{ finding, snapshot, field }];
  });
}

/**
 * Whether the finding has a resolution that leaves the field to its owner. That resolution adds an ignore rule if one
 * is needed, so this module offers no fix for the finding.
 */
function canLeaveToOwner(snapshot: Snapshot, finding: FileFinding): boolean {
  const dispute = findDispute(snapshot, finding);
  return dispute !== undefined && listProposals(dispute, "leave").length > 0;
}

/** Caches searches per rendering, since editors ask for quick fixes whenever the cursor moves. */
const getSearchCache = memoize((_rendering: Rendering) => new Map<string, Promise<readonly ControllerFix[]>>());

async function searchFixes(scope: FixScope, { snapshot, field }: UnsettledFinding): Promise<readonly ControllerFix[]> {
  const unit = scope.build?.rendering.hasPendingEdits ? undefined : await findUnitToEdit(scope, snapshot);
  if (unit === undefined) return [];
  const texts = collectUnrenderedTexts(scope.context, unit);
  const { kind, namespace, name } = snapshot.object;
  const key = JSON.stringify([
    kind,
    namespace,
    name,
    field.cause,
    field.differences.map((difference) => printPath(difference.path)),
  ]);
  const search = (): Promise<readonly ControllerFix[]> => listControllerFixes(unit, snapshot, field, texts);
  return texts.size === 0 ? getOrCompute(getSearchCache(unit.rendering), key, search) : search();
}
