/** "Leave it to its owner": the findings that it is offered for, and its place in their menu. */

import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import { hasItemsToKeep } from "../../../shared/ownership/controllers.ts";
import type { Finding } from "../../../shared/ownership/finding.ts";
import { getForceConflictsOption } from "../../../shared/ownership/managers.ts";
import { type FieldConflict, findContestedField } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatOwnerNames, formatShortFieldPath, formatShortValue } from "../../../shared/ownership/words.ts";
import { computeTextEdits, fitTextIntoTitle, needsIgnoreRule, resolutionFixIds } from "../../checks/fixes/public.ts";
import { findDispute, listProposals, recommendIntent } from "../../checks/resolutions/public.ts";
import { describeForceDamage, isInjectedValue } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../repository/catalog/public.ts";
import { listObjectFindings } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { TextsByPath } from "../builds/fixes/leave/candidate.ts";
import { type LeavingResult, leaveFieldToOwner } from "../builds/fixes/leave/leaveField.ts";
import type { FoundEdit } from "../builds/fixes/leave/search.ts";
import { listFindingsFromFile } from "../builds/sourceLocations.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileEdits } from "../types/fileEdits.ts";
import type { FileFinding, FileFix, ObjectFinding, PlanFix } from "../types/findings.ts";
import type { QueryContext } from "./context.ts";

/** The fix's title is not known without rendering, so a click on its hover link finds it by this text. */
const leaveFieldLink = "Leave it to its owner";
export const leaveFieldId = "leave-field";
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

/** Where fixes are asked for. `build` is undefined for a plain manifest. */
export interface FixScope {
  readonly context: QueryContext;
  readonly file: OpenFile;
  readonly build: UnitBuild | undefined;
}

export type MenuEntry = Pick<PlanFix, "id" | "preferred" | "copies" | "isShared" | "edits" | "refusal">;
export type NewEntry = Omit<MenuEntry, "edits"> & Pick<FileFix, "title" | "link"> & { readonly files: readonly FileEdits[] };

/** The findings in a range of a file that is rendered, or that a deployer applies. */
export function listFindingsWithSnapshots(
  { context: { analysis, builds }, file, build }: FixScope,
  range: Range,
): readonly { readonly finding: ObjectFinding<FileFinding>; readonly snapshot: Snapshot }[] {
  if (build === undefined ? file.deployers.length === 0 : builds.isStaleBuildKeptWhileTyping(build.file)) return [];
  const appliedFile = build?.file ?? file;
  const findings = build === undefined ? listObjectFindings(analysis, file) : listFindingsFromFile(analysis, build, file);
  return findings.flatMap((finding) => {
    const document = appliedFile.parts[finding.document];
    if (document === undefined || document.lastValidParse != null || !rangesTouch(finding.range, range)) return [];
    const snapshot = analysis.getSnapshots(appliedFile, document)[finding.item];
    return snapshot === undefined ? [] : [{ finding, snapshot }];
  });
}

export function findLeavableField(snapshot: Snapshot, finding: Pick<Finding, "code" | "path">): LeavableField | undefined {
  const dispute = findDispute(snapshot, finding);
  if (dispute === undefined || (dispute.kind !== "conflict" && dispute.kind !== "overwrite")) return undefined;
  const { habit, field: conflict } = dispute;
  if (habit !== "rewrites" && habit !== "controller" && habit !== "unknown") return undefined;
  if (hasItemsToKeep(snapshot, conflict.path) && listProposals(dispute, "leave").length === 0) return undefined;
  const recommended = recommendIntent(dispute, (intent) => intent === "leave" || listProposals(dispute, intent).length > 0);
  return { snapshot, conflict, isCertain: habit !== "unknown" && (recommended ?? "leave") === "leave" };
}

/** Whether a fix that needs no rendering removes the field for this unit alone. A release may need an ignore rule as well. */
function hasSufficientRemoval(build: UnitBuild | undefined, fixes: readonly MenuEntry[]): boolean {
  return build?.release === undefined && fixes.some(({ id, isShared }) => id === resolutionFixIds.removeField && !isShared);
}

export async function searchUnlessRemovable(
  scope: FixScope,
  field: LeavableField,
  fixes: readonly MenuEntry[],
): Promise<SearchedField | undefined> {
  const { context, file, build } = scope;
  const isRemovable = hasSufficientRemoval(build, fixes) && !needsIgnoreRule(field.snapshot, field.conflict);
  if (isRemovable || build?.rendering.hasPendingEdits) return undefined;
  const { version } = file;
  const unit = await findUnitToEdit(scope, field.snapshot);
  if (unit === undefined) return undefined;
  const texts = collectUnrenderedTexts(context, unit);
  const result = await leaveFieldToOwner(unit, field.snapshot, field.conflict, texts, () => file.version !== version);
  const hasNoWay = "reason" in result && result.instruction === undefined;
  return { ...field, unit, result, forceFlags: build && hasNoWay ? findForceFlags(context, build, field) : undefined };
}

/** The scope's build, or else the unit of the Flux or Argo CD object that applies its plain manifest. */
export async function findUnitToEdit({ context, file, build }: FixScope, { live }: Snapshot): Promise<RenderedUnit | undefined> {
  if (build !== undefined) return build;
  const deployer = context.sources.appliers.findDeployer(file, live);
  const unit = deployer && (await context.builds.appliedBy(file, deployer));
  return unit === "unfinished" ? undefined : unit;
}

/** The texts of the unit's open files that differ from what it was rendered with. */
export function collectUnrenderedTexts({ sources }: QueryContext, { rendering: { files } }: RenderedUnit): TextsByPath {
  const sourceFiles = sources.openFiles.listAll().filter(({ rendered }) => rendered === undefined);
  return new Map(sourceFiles.flatMap(({ path = "", text }) => ((files.get(path) ?? text) === text ? [] : [[path, text] as const])));
}

export function toFileEdits({ sources }: QueryContext, path: string, text: string, editedText: string): FileEdits {
  const uri = sources.openFiles.listAll().find((file) => file.path === path && file.rendered === undefined)?.uri;
  return { path, uri, text, edits: computeTextEdits(text, editedText) };
}

export function listFileEdits(context: QueryContext, edit: Pick<FoundEdit, "texts" | "textsBefore">): readonly FileEdits[] {
  return [...edit.texts].map(([path, text]) => toFileEdits(context, path, edit.textsBefore.get(path) ?? "", text));
}

/** Puts the fix first if the owners are known to write again, and otherwise after the other edits. A refusal comes last. */
export function mergeIntoMenu<Entry extends MenuEntry>(
  context: QueryContext,
  searched: SearchedField,
  fixes: readonly Entry[],
  convert: (entry: NewEntry) => Entry,
): readonly Entry[] {
  const { result, isCertain, unit } = searched;
  if ("reason" in result) {
    const isRemovable = fixes.some(({ id }) => id === resolutionFixIds.removeField);
    return isCertain && !isRemovable ? [...fixes, ...listRefusalEntries(searched, result.reason, fixes).map(convert)] : fixes;
  }
  const { title, isPreferred, command, otherUnitNames } = result;
  const action = command === undefined ? { link: leaveFieldLink } : { copies: command.line };
  const fix = convert({ id: leaveFieldId, title, preferred: isPreferred, files: listFileEdits(context, result), ...action });
  // Removing the line for all overlays stays a choice beside the fix for this one.
  const keepsRemoval = unit.release === undefined && otherUnitNames.length === 0;
  const otherFixes = fixes.filter(({ id }) => id !== resolutionFixIds.removeField || keepsRemoval);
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
  const title = fitTextIntoTitle(name, (text) => `Why ${text} can't be left to its owner`);
  const refusal = { ...entry, id: leaveFieldId, title, refusal: `No edit leaves ${name} to ${ownerNames}: ${reason}` };
  if (flags === undefined || fixes.some(({ copies }) => copies === flags)) return [refusal];
  return [{ ...entry, id: "force", title: forceTitle, copies: flags }, refusal];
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
