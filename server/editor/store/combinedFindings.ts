/** Combines an open file's own findings, which are ready at once, with those of the commit's plans for that file. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { type Range, rangesTouch, shiftRange } from "../../../shared/manifest/model.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { compareSeverities } from "../../../shared/ownership/model/finding.ts";
import { groupBy, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import {
  foldProblems,
  getViewFindingId,
  isForOtherCluster,
  listFindings,
  listFindingsForEditor,
  listOccurrences,
  losesData,
  toUri,
} from "../../applyPlan/plan/public.ts";
import type { FileFinding, Plan, PlanFinding } from "../../applyPlan/types/public.ts";
import {
  hasIgnoreComment,
  removesObject,
  serverWarning,
  undeployedFile,
  unusedFile,
} from "../../checks/rules/public.ts";
import { getObjectId, getUnitLabel } from "../../desiredState/deployers/public.ts";
import { decidesObject, listPlansOfFile } from "./shownPlans.ts";

/** How the plan revises the findings of a text. */
export interface FindingRevision {
  readonly text: string;
  readonly added: readonly FileFinding[];
  /** The IDs (see `identifyFinding`) of the file's own findings that the commit's plan rewords, moves or rules out. */
  readonly overruled: ReadonlySet<string>;
}

export function identifyFinding(finding: Finding): string {
  return `${finding.unitName} ${identifyInUnit(finding)}`;
}

export function identifyInUnit(finding: Finding): string {
  return `${finding.object && getObjectId(finding.object)} ${getViewFindingId(finding)}`;
}

/**
 * Whether a finding may belong to a plan's unit, judging by the unit's name. "name (folder)" matches too, because an
 * open file's findings add the folder if several clusters have a unit of that name.
 */
function mayBeOfUnit({ unitName }: FileFinding, { unit }: Plan): boolean {
  return unitName === undefined || unitName === getUnitLabel(unit) || unitName.startsWith(`${getUnitLabel(unit)} (`);
}

const listPlannedFindings = memoize((plans: readonly Plan[]) =>
  foldProblems(plans).flatMap((plan) => listFindingsForEditor(plan).map((finding) => ({ plan, finding }))),
);

export function reviseFindings(
  ownFindings: readonly FileFinding[],
  plans: readonly Plan[],
  file: string,
  text: string,
): FindingRevision {
  const readingPlans = listPlansOfFile(plans, file).filter(
    ({ texts, unit }) => texts.files.includes(file) || unit.declaredAt.file === file,
  );
  const planned = listPlannedFindings(plans);
  const listed = new Set(planned.map(({ finding }) => finding));
  const twinsById = groupBy(listOccurrences(readingPlans), ({ finding }) => identifyInUnit(finding));
  const isIgnoredAtCause = ({ code, range }: FileFinding): boolean =>
    readingPlans.length > 0 && hasIgnoreComment(text, code, range);
  const shown = new Set<PlanFinding>();
  const overruled = new Set<string>();
  for (const own of ownFindings) {
    const twins = twinsById.get(identifyInUnit(own))?.filter(({ plan }) => mayBeOfUnit(own, plan)) ?? [];
    const isNote = own.severity === "information" || own.severity === "hint";
    const same = twins.find(({ finding }) => (isNote || listed.has(finding)) && isSameFinding(own, finding, file));
    if (same !== undefined) shown.add(same.finding);
    else if (twins.length > 0 || isDecidedByCommit(own, readingPlans) || isIgnoredAtCause(own))
      overruled.add(identifyFinding(own));
  }
  const keptFindings = ownFindings.filter((own) => !overruled.has(identifyFinding(own)));
  const isSaid = (finding: PlanFinding): boolean =>
    shown.has(finding) ||
    (finding.code === unusedFile.code && keptFindings.some(({ code }) => code === undeployedFile.code)) ||
    (finding.object === undefined &&
      keptFindings.some(({ range, severity }) => severity === "error" && rangesTouch(range, finding.range)));
  // The open file knows its earlier texts and the watched writes, so it may word a field under another code.
  const keptByField = groupByEachKey(keptFindings, listRowFieldIds);
  const added = planned.flatMap(({ plan, finding }) => {
    if (finding.file !== file || isSaid(finding)) return [];
    const findingsPerField = listRowFieldIds(finding).map(
      (id) => keptByField.get(id)?.filter((own) => mayBeOfUnit(own, plan)) ?? [],
    );
    const isAsGrave = (own: FileFinding): boolean => compareSeverities(own.severity, finding.severity) <= 0;
    if (findingsPerField.length > 0 && findingsPerField.every((findingsOfField) => findingsOfField.some(isAsGrave)))
      return [];
    for (const own of findingsPerField.flat())
      if (compareSeverities(own.severity, finding.severity) >= 0) overruled.add(identifyFinding(own));
    return toShownFinding(finding, plan);
  });
  return { text, added, overruled };
}

/** Identifies the fields of a finding about rows of the three-way diff. Empty for any other finding. */
function listRowFieldIds({ isAboutRows, object, path, fields = [path] }: Finding): readonly string[] {
  return isAboutRows && object ? fields.map((field) => `${getObjectId(object)} ${printPath(field)}`) : [];
}

function isSameFinding(own: FileFinding, finding: PlanFinding, file: string): boolean {
  const fields = ["severity", "verdict", "detail", "advice", "isDeferred"] as const;
  return (
    finding.file === file &&
    rangesTouch(own.range, finding.range) &&
    fields.every((field) => own[field] === finding[field])
  );
}

/** Whether the commit's plans overrule `own`, a finding that only the open file's plan has. */
function isDecidedByCommit(own: FileFinding, plans: readonly Plan[]): boolean {
  // The commit's plans cannot rule out a warning from a dry run, since only the open file knows of dry runs.
  if (own.code === serverWarning.code) return false;
  const unitPlans = plans.filter((plan) => mayBeOfUnit(own, plan));
  const objectId = own.object && getObjectId(own.object);
  const isOverruledBy = (plan: Plan): boolean => {
    if (isForOtherCluster(plan)) return true;
    const planned = plan.objects.find(({ object }) => getObjectId(object) === objectId);
    if (planned === undefined) return own.code === removesObject.code && plan.gaps.length === 0;
    // The commit's plan predicts the same deletion, but reports it elsewhere: at the edit that causes it, or at the
    // object that replaces the deleted one.
    if (
      own.code === removesObject.code &&
      planned.removal !== undefined &&
      (!losesData(own) || listFindings([plan]).some(losesData))
    )
      return true;
    return own.severity !== "information" && own.severity !== "hint" && decidesObject(plan, planned);
  };
  return unitPlans.length > 0 && unitPlans.every(isOverruledBy);
}

export function toShownFinding({ file, related, ...finding }: PlanFinding, { texts }: Plan): FileFinding {
  const locations = related.map(({ message, file: otherFile, range }) => {
    if (otherFile === file) return { message, range };
    return {
      message,
      range,
      uri: toUri(otherFile),
      positionAt: (offset: number) => texts.positionAt(otherFile, offset),
    };
  });
  const { object } = finding;
  return object === undefined
    ? { ...finding, object, related: locations }
    : { ...finding, object, related: locations, document: -1, item: finding.range.start };
}

/**
 * Moves the added findings along with an edit, so that they do not flicker until the next plan. One that the edit
 * touches is dropped.
 */
export function followEdit(revision: FindingRevision, text: string): FindingRevision {
  const { text: oldText } = revision;
  if (oldText === text || revision.added.length === 0) return revision;
  const edit = computeSpanningEdit(oldText, text).range;
  const shift = text.length - oldText.length;
  const move = (range: Range): Range => (range.start < edit.start ? range : shiftRange(range, shift));
  const added = revision.added
    .filter(({ range }) => !rangesTouch(range, edit))
    .map((finding) => ({
      ...finding,
      range: move(finding.range),
      related: finding.related.map((location) =>
        location.uri === undefined ? { ...location, range: move(location.range) } : location,
      ),
    }));
  return { ...revision, text, added };
}
