/**
 * Adds "Leave it to its owner" to quick fixes and plans. It renders the unit, so it runs only for the findings that fixes are asked for, and
 * never for a hover or a diagnostic.
 */
import { equalPaths, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { computeSpanningEdit } from "../../shared/manifest/applyEdits.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { type FindingStatement, rewordFinding } from "../../shared/ownership/finding.ts";
import { getForceConflictsOption } from "../../shared/ownership/managers.ts";
import { type FieldConflict, findContestedField } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatOwnerNames, formatShortFieldPath, formatShortValue } from "../../shared/ownership/words.ts";
import { listObjectFindings, listObjects } from "../analysis/fileObjects.ts";
import { rangesTouch } from "../analysis/locations.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import { getObjectId } from "../deployers/objectId.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { dropField } from "../fixes/dropField.ts";
import { keepsWritingField, mayKeepWritingField } from "../fixes/leaveField.ts";
import { fitTextIntoTitle } from "../fixes/titles.ts";
import type { PlannedFinding, PlannedFix, PlannedObject } from "../model/plan.ts";
import type { LocatedFinding, LocatedFix } from "../model/session.ts";
import type { FileEdits } from "../model/unowned.ts";
import { describeForceDamage, isInjectedValue } from "../rules/advice/force.ts";
import { isTightenedAfterInstall } from "../rules/advice/installOnly.ts";
import type { UnitBuild } from "../units/builds.ts";
import type { TextsByPath } from "../units/fixes/leave/candidate.ts";
import { type LeavingResult, leaveFieldToOwner } from "../units/fixes/leave/leaveField.ts";
import { pairFindingsWithSources } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

/** The text of the hover link. The fix's title is not known without rendering, so a click finds the fix by this text. */
const leaveFieldLink = "Leave it to its owner";
const leaveFieldId = "leave-field";
/** The number of fields that one request searches edits for. */
export const maxFieldSearches = 10;

/** A finding's field, which its owners may write again. */
interface LeavableField {
  readonly snapshot: Snapshot;
  readonly conflict: FieldConflict;
  /** Whether the owners are known to do so. */
  readonly isCertain: boolean;
}

interface SearchedField extends LeavableField {
  readonly unit: RenderedUnit;
  readonly result: LeavingResult;
  readonly forceFlags: string | undefined;
}

type MenuEntry = Pick<PlannedFix, "id" | "preferred" | "copies" | "isShared" | "edits">;
type NewEntry = Pick<PlannedFix, "id" | "title" | "preferred" | "copies" | "refusal"> & { readonly files: readonly FileEdits[] };

/** Adds the fixes for the findings in a range of a file to the `fixes` of that range. `build` is undefined for a plain manifest. */
export async function addLeaveFixes(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  range: Range,
  fixes: readonly LocatedFix[],
): Promise<readonly LocatedFix[]> {
  const { version } = file;
  let menu = fixes;
  for (const { finding, ...field } of listLeavableFields(context, file, build, range).slice(0, maxFieldSearches)) {
    if (file.version !== version) break;
    const isForFinding = ({ findings }: LocatedFix): boolean =>
      findings.some(({ document, item, path }) => document === finding.document && item === finding.item && equalPaths(path, finding.path));
    const ownFixes = menu.filter(isForFinding);
    const searched = await searchUnlessRemovable(context, file, build, field, ownFixes);
    if (searched === undefined) continue;
    const toLocatedFix = ({ files, ...entry }: NewEntry): LocatedFix => {
      const [firstFile, ...furtherFiles] = files.toSorted((a, b) => Number(b.path === file.path) - Number(a.path === file.path));
      const otherFile = firstFile?.path === file.path ? undefined : firstFile;
      return {
        ...entry,
        ...(entry.id === leaveFieldId && entry.copies === undefined && { link: leaveFieldLink }),
        ...(otherFile && { otherFile }),
        edits: firstFile?.edits ?? [],
        furtherFiles,
        findings: [finding],
        version,
      };
    };
    const position = ownFixes.length === 0 ? menu.length : menu.findIndex(isForFinding);
    menu = menu.filter((fix) => !isForFinding(fix)).toSpliced(position, 0, ...mergeIntoMenu(context, searched, ownFixes, toLocatedFix));
  }
  return file.version === version ? menu : [];
}

/** The hover link for a range whose fixes do not remove the field. A link cannot copy a command, so only server-side apply has one. */
export function listLeaveLinks(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild,
  range: Range,
  fixes: readonly LocatedFix[],
): readonly Required<Pick<LocatedFix, "title" | "link">>[] {
  const isOffered = listLeavableFields(context, file, build, range).some(
    ({ isCertain, snapshot: { applier } }) => isCertain && applier.decided && applier.with === "server-side",
  );
  return isOffered && !hasSufficientRemoval(build, fixes) ? [{ title: leaveFieldLink, link: leaveFieldLink }] : [];
}

/**
 * Completes the findings of a plan's objects. Those that list their fixes get this one. With `advises`, the advice for a chart names the
 * edit that works, or says that there is none.
 */
export async function addLeaveFixesToObjects(
  context: QueryContext,
  appliedFile: OpenFile,
  build: UnitBuild | undefined,
  objects: readonly PlannedObject[],
  advises: boolean,
): Promise<readonly PlannedObject[]> {
  let remainingSearches = maxFieldSearches;
  // A rendering without the sources of fields is only planned to see whether there are findings.
  const wantsAdvice = advises && build?.release !== undefined && build.rendering.objects.some(({ sources }) => sources.size > 1);

  async function completeFinding(finding: PlannedFinding): Promise<PlannedFinding> {
    if ((finding.fixes === undefined && !wantsAdvice) || !dropField.findingCodes.includes(finding.code)) return finding;
    const object = listObjects(context.analysis, appliedFile).find(
      ({ summary }) => getObjectId(summary.key) === getObjectId(finding.object),
    );
    const field = findLeavableField(object && context.analysis.getSnapshot(object), finding);
    if (field === undefined || (finding.fixes === undefined && !field.isCertain) || remainingSearches-- <= 0) return finding;
    const searched = await searchUnlessRemovable(context, appliedFile, build, field, finding.fixes ?? []);
    if (searched === undefined) return finding;
    const toPlannedFix = ({ files: [firstFile, ...furtherFiles], ...entry }: NewEntry): PlannedFix => ({
      ...entry,
      file: firstFile?.path ?? finding.file,
      text: firstFile?.text,
      edits: firstFile?.edits ?? [],
      furtherFiles,
    });
    return {
      ...(wantsAdvice && field.isCertain ? rewordFinding(finding, adviseOnChartField(searched)) : finding),
      ...(finding.fixes && { fixes: mergeIntoMenu(context, searched, finding.fixes, toPlannedFix) }),
    };
  }

  const completedObjects: PlannedObject[] = [];
  for (const object of objects) {
    const findings: PlannedFinding[] = [];
    for (const finding of object.findings) findings.push(await completeFinding(finding));
    completedObjects.push(findings.every((finding, index) => finding === object.findings[index]) ? object : { ...object, findings });
  }
  return completedObjects;
}

function listLeavableFields(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  range: Range,
): readonly (LeavableField & { readonly finding: LocatedFinding })[] {
  return listFindingsWithSnapshots(context, file, build, range).flatMap(({ finding, snapshot }) => {
    const field = findLeavableField(snapshot, finding);
    return field === undefined ? [] : [{ ...field, finding }];
  });
}

/** The findings in a range of a file that is rendered, or that a deployer applies. */
export function listFindingsWithSnapshots(
  { analysis, builds }: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  range: Range,
): readonly { readonly finding: LocatedFinding; readonly snapshot: Snapshot }[] {
  if (build === undefined ? file.deployers.length === 0 : builds.isStaleBuildKeptWhileTyping(build.file)) return [];
  const appliedFile = build?.file ?? file;
  const findings =
    build === undefined
      ? listObjectFindings(analysis, file)
      : pairFindingsWithSources(analysis, build, file).map((pair) => pair.sourceFinding);
  return findings.flatMap((finding) => {
    const document = appliedFile.parts[finding.document];
    if (document === undefined || document.lastValidParse != null || !rangesTouch(finding.range, range)) return [];
    const snapshot = analysis.getSnapshots(appliedFile, document)[finding.item];
    return snapshot === undefined ? [] : [{ finding, snapshot }];
  });
}

function findLeavableField(
  snapshot: Snapshot | undefined,
  { code, path }: { readonly code: string; readonly path: FieldPath },
): LeavableField | undefined {
  const conflict = snapshot && dropField.findingCodes.includes(code) ? findContestedField(snapshot, path)?.conflict : undefined;
  if (snapshot === undefined || conflict === undefined) return undefined;
  const isCertain = keepsWritingField(snapshot, conflict) || isTightenedAfterInstall(snapshot, conflict);
  return isCertain || mayKeepWritingField(snapshot, conflict) ? { snapshot, conflict, isCertain } : undefined;
}

/** Whether a fix that needs no rendering removes the field for this unit alone. A release may need an ignore rule as well. */
function hasSufficientRemoval(build: UnitBuild | undefined, fixes: readonly MenuEntry[]): boolean {
  return build?.release === undefined && fixes.some(({ id, isShared }) => id === dropField.id && !isShared);
}

async function searchUnlessRemovable(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  field: LeavableField,
  fixes: readonly MenuEntry[],
): Promise<SearchedField | undefined> {
  if (hasSufficientRemoval(build, fixes) || build?.rendering.hasPendingEdits) return undefined;
  const { version } = file;
  const unit = build ?? (await findDeployersUnit(context, file, field.snapshot));
  if (unit === undefined) return undefined;
  const texts = collectUnrenderedTexts(context, unit);
  const result = await leaveFieldToOwner(unit, field.snapshot, field.conflict, texts, () => file.version !== version);
  const hasNoWay = "reason" in result && result.instruction === undefined;
  return { ...field, unit, result, forceFlags: build && hasNoWay ? findForceFlags(context, build, field) : undefined };
}

/** The unit of the Flux or Argo CD object that applies a plain manifest. */
export async function findDeployersUnit(
  { builds, sources }: QueryContext,
  file: OpenFile,
  { live }: Snapshot,
): Promise<RenderedUnit | undefined> {
  const deployer = sources.appliers.findDeployer(file, live);
  const unit = deployer && (await builds.appliedBy(file, deployer));
  return unit === "unfinished" ? undefined : unit;
}

/** The texts of the unit's open files that differ from what it was rendered with. */
export function collectUnrenderedTexts({ openFiles }: QueryContext, { rendering: { files } }: RenderedUnit): TextsByPath {
  const sourceFiles = openFiles.listAll().filter(({ rendered }) => rendered === undefined);
  return new Map(sourceFiles.flatMap(({ path = "", text }) => ((files.get(path) ?? text) === text ? [] : [[path, text] as const])));
}

export function toFileEdits({ openFiles }: QueryContext, path: string, text: string, editedText: string): FileEdits {
  const uri = openFiles.listAll().find((file) => file.path === path && file.rendered === undefined)?.uri;
  return { path, uri, text, edits: [computeSpanningEdit(text, editedText)] };
}

/** Puts the fix first if the owners are known to write again, and otherwise after the other edits. A refusal comes last. */
function mergeIntoMenu<Entry extends MenuEntry>(
  context: QueryContext,
  searched: SearchedField,
  fixes: readonly Entry[],
  convert: (entry: NewEntry) => Entry,
): readonly Entry[] {
  const { result, isCertain, unit } = searched;
  if ("reason" in result) {
    const isRemovable = fixes.some(({ id }) => id === dropField.id);
    return isCertain && !isRemovable ? [...fixes, ...listRefusalEntries(searched, result.reason, fixes).map(convert)] : fixes;
  }
  const { title, isPreferred, command, texts, textsBefore, otherUnitNames } = result;
  const fix = convert({
    id: leaveFieldId,
    title,
    preferred: isPreferred,
    files: [...texts].map(([path, text]) => toFileEdits(context, path, textsBefore.get(path) ?? "", text)),
    ...(command && { copies: command.line }),
  });
  // Removing the line for all overlays stays a choice beside the fix for this one.
  const keepsRemoval = unit.release === undefined && otherUnitNames.length === 0;
  const otherFixes = fixes.filter(({ id }) => id !== dropField.id || keepsRemoval);
  if (isCertain) return [fix, ...otherFixes.map((otherFix) => ({ ...otherFix, preferred: false }))];
  return otherFixes.toSpliced(otherFixes.findLastIndex(({ edits }) => edits.length > 0) + 1, 0, { ...fix, preferred: false });
}

function listRefusalEntries(searched: SearchedField, reason: string, fixes: readonly MenuEntry[]): readonly NewEntry[] {
  const { snapshot, conflict, forceFlags: flags } = searched;
  const [name, ownerNames] = [formatShortFieldPath(conflict.path.slice(-1)), formatOwnerNames(snapshot, conflict.managers)];
  const entry = { preferred: false, files: [] };
  const forceTitle = fitTextIntoTitle(
    `${name} to ${formatShortValue(conflict.sent ?? null, 12)}`,
    (text) => `Copy Helm's force flags (resets ${text})`,
  );
  return [
    ...(flags === undefined || fixes.some(({ copies }) => copies === flags)
      ? []
      : [{ ...entry, id: "force", title: forceTitle, copies: flags }]),
    {
      ...entry,
      id: leaveFieldId,
      title: fitTextIntoTitle(name, (text) => `Why ${text} can't be left to its owner`),
      refusal: `No edit leaves ${name} to ${ownerNames}: ${reason}`,
    },
  ];
}

/**
 * Helm's force flags, as the last resort for a chart that the user cannot edit. They take every conflict of the release, so they are not
 * offered if they would delete claims, or do damage of another kind elsewhere.
 */
function findForceFlags({ analysis }: QueryContext, build: UnitBuild, { snapshot, conflict }: LeavableField): string | undefined {
  const { applier } = snapshot;
  const option = applier.decided && build.release !== undefined ? getForceConflictsOption(applier.manager) : undefined;
  if (option?.tool !== "helm" || findContestedField(snapshot, conflict.path)?.taken !== false) return undefined;
  const statedDamage = isInjectedValue(snapshot, conflict) ? describeForceDamage(snapshot, conflict) : undefined;
  const hasOtherDamage = listObjectFindings(analysis, build.file).some(
    ({ forceDamage }) => forceDamage !== undefined && forceDamage !== statedDamage,
  );
  return hasOtherDamage ? undefined : option.text;
}

function adviseOnChartField({ snapshot, conflict, result, forceFlags }: SearchedField): Partial<FindingStatement> {
  const ownerNames = formatOwnerNames(snapshot, conflict.managers);
  if (!("reason" in result))
    return { advice: `To leave it to ${ownerNames}, ${result.instruction}${result.drawback === undefined ? "" : ` (${result.drawback})`}` };
  if (result.instruction !== undefined) return { advice: `To leave it to ${ownerNames}, ${result.instruction}` };
  const refusal = `No edit leaves it to ${ownerNames}: ${result.reason}`;
  if (forceFlags === undefined) return { advice: refusal };
  const reset = `resets it to ${formatShortValue(conflict.sent ?? null, 40)} until ${ownerNames} writes it again`;
  return { advice: `${refusal}. An upgrade with ${forceFlags} succeeds, but ${reset}`, isForceLastResort: true };
}
