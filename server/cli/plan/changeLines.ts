/** Prints what the plans do to their objects, gravest first: rows, findings without a row, and whole objects. */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import {
  describeUnit,
  type FindingOccurrence,
  getSubject,
  isAboutField,
  isDeferred,
  isUncertain,
  listCountedObjects,
  listFindings,
  listRows,
  maxNamedDeletions,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import {
  type ChangedObject,
  countUnnamedObjects,
  foldRows,
  isChartLabel,
  maxListedObjects,
  type NamedObject,
  nameObjects,
  ranks,
} from "../../checks/printers/public.ts";
import { removesObject, staysAsLive } from "../../checks/rules/public.ts";
import { printAcceptingEntry } from "../reports/dataLoss.ts";
import { groupFindingsByCause } from "../reports/findingGroups.ts";
import {
  type FindingLayout,
  formatFinding,
  formatRowNotes,
  isSaidByRows,
  locateRow,
  rankFinding,
} from "./findingLines.ts";
import { formatProse } from "./layout.ts";
import { createObjectNamer } from "./objectNames.ts";
import { formatSection, type ShownRow } from "./rowLines.ts";

/**
 * - `whole`: everything.
 * - `beside-diff`: only what a diff cannot show.
 */
export type PlanPart = "whole" | "beside-diff";

interface Subject extends NamedObject {
  readonly plan: Plan;
  readonly planned: PlannedObject;
}

interface Block {
  readonly rank: number;
  /** Called in the order of the plan, since what several findings share is printed only the first time. */
  readonly formatLines: () => readonly string[];
  /** How many objects the lines count without naming them. */
  readonly foldedCount?: number;
}

interface RowWithFinding extends ShownRow {
  readonly finding?: PlanFinding | undefined;
}

interface ChangeLines {
  readonly lines: readonly string[];
  /** How many rows, lines and objects are only counted. */
  readonly foldedCount: number;
}

export function formatChanges(plans: readonly Plan[], part: PlanPart, options: FindingLayout): ChangeLines {
  const commandCount = new Set(listFindings(plans).flatMap(({ command }) => command?.line ?? [])).size;
  const layout = { ...options, commandCount, printedTexts: new Set<string>() };
  const nameObject = createObjectNamer(plans);
  const subjects = listCountedObjects(plans)
    .filter(({ planned }) => planned.action !== "unchanged" || planned.findings.length > 0 || layout.isVerbose)
    .map(({ plan, planned }) => ({ ...nameObject(plan, planned), plan, planned }));
  const objects = subjects.map((subject) => toChangedObject(subject, part, layout));
  const { sections, counts, foldedCount } = foldRows(objects, layout);
  const findingsWithRows = new Set(objects.flatMap(({ rows }) => rows.flatMap(({ finding }) => finding ?? [])));
  const blocks: readonly Block[] = [
    ...sections.map((section) => ({ rank: section.rank, formatLines: () => formatSection(section, layout) })),
    ...listFindingBlocks(plans, subjects, findingsWithRows, layout),
    ...(part === "beside-diff" ? [] : listActionBlocks(withoutNamedDeletions(subjects, layout), layout)),
  ];
  const lines = [
    ...blocks.toSorted((a, b) => a.rank - b.rank).flatMap((block) => block.formatLines()),
    ...counts.flatMap((text) => formatProse("~ ", text, layout)),
  ];
  return { lines, foldedCount: blocks.reduce((sum, block) => sum + (block.foldedCount ?? 0), foldedCount) };
}

function toChangedObject(
  { kind, name, plan, planned }: Subject,
  part: PlanPart,
  layout: FindingLayout,
): ChangedObject<RowWithFinding> {
  const findings = planned.findings
    .filter(({ severity }) => severity !== "hint")
    .sort((a, b) => rankFinding(a) - rankFinding(b));
  const rowsByFinding = groupBy(listRows(planned), ({ path }) =>
    findings.find((finding) => isAboutField(finding, path)),
  );
  const reportedRows = findings.flatMap((finding) => {
    const rows = rowsByFinding.get(finding) ?? [];
    if (rows.length === 0) return [];
    const formatNotes = (): readonly string[] => formatRowNotes({ plan, finding }, rows, layout);
    const common = {
      finding,
      rank: rankFinding(finding),
      place: locateRow({ plan, finding }, layout),
      identity: [
        isSaidByRows(finding, rows) || finding.detail,
        finding.warnings,
        finding.isDisputed || finding.command?.line,
        finding.acceptingEntries?.map(printAcceptingEntry),
      ].join(),
    };
    return rows.map((row, index) => ({
      ...row,
      ...common,
      formatNotes: index === rows.length - 1 ? formatNotes : undefined,
    }));
  });
  // A conflict fails the apply even if the user has silenced its finding.
  const otherRows = (rowsByFinding.get(undefined) ?? [])
    .filter((row) => row.effect === "conflicts" || (staysAsLive(row) ? layout.isVerbose : part !== "beside-diff"))
    .map((row) => (row.effect === "conflicts" ? { ...row, rank: ranks.failure } : row));
  const remark = describeTiming(planned);
  const isApplied = planned.action === "update" || (planned.action === "fail" && part === "whole");
  const restartsPods = planned.restartsPods === true && isApplied && remark === undefined;
  const hasOnlyOwnChanges = keepsChartVersion(plan);
  const mayHaveOwnChanges = plan.chart?.hasSameValues === false;
  // Telling the user's lines from the chart's would take another rendering, so only a pure upgrade has lines folded.
  const isWhole = hasOnlyOwnChanges || plan.chart?.hasSameValues !== true;
  const rows = [...reportedRows, ...otherRows].map((row) => ({ ...row, isWhole }));
  const doubt = planned.mayRestartPods && planned.action === "update" && isApplied ? "pods may restart" : undefined;
  return { kind, name, remark: remark ?? doubt, restartsPods, hasOnlyOwnChanges, mayHaveOwnChanges, rows };
}

/** The labels also tell of a subchart, and of a release whose last revision was not read. */
const keepsChartVersion = memoize(({ chart, objects }: Plan): boolean => {
  if (chart === undefined || (chart.lastVersion ?? chart.version) !== chart.version) return false;
  return !objects.some((planned) => listRows(planned).some((row) => isChartLabel(row) && !staysAsLive(row)));
});

function describeTiming(planned: PlannedObject): string | undefined {
  if (isDeferred(planned)) return "waits for a later apply";
  return isUncertain(planned) || planned.action === "notChecked" ? "not certain" : undefined;
}

function listFindingBlocks(
  plans: readonly Plan[],
  subjects: readonly Subject[],
  findingsWithRows: ReadonlySet<PlanFinding>,
  layout: FindingLayout,
): readonly Block[] {
  const subjectsByFinding = new Map(
    subjects.flatMap((subject) =>
      subject.planned.findings.map((finding): [PlanFinding, Subject] => [finding, subject]),
    ),
  );
  function nameSubjects(group: readonly FindingOccurrence[]): string {
    // A deletion names its object itself.
    if (group[0]?.finding.code === removesObject.code) return "";
    const objects = group.flatMap(({ finding }) => subjectsByFinding.get(finding) ?? getSubject(finding) ?? []);
    if (objects.length > 0) return nameObjects([...new Set(objects)]);
    const unitNames = [...new Set(group.map(({ plan }) => describeUnit(plan)))];
    const isNamedBySentence = unitNames.length === 1 && unitNames[0] === group[0]?.finding.unitName;
    return plans.length > 1 && !isNamedBySentence ? unitNames.join(", ") : "";
  }
  return groupFindingsByCause(plans).flatMap((wholeGroup) => {
    const group = wholeGroup.filter(({ finding }) => !findingsWithRows.has(finding));
    const [first, ...repeats] = group;
    if (first === undefined) return [];
    return {
      rank: rankFinding(first.finding),
      formatLines: () => formatFinding([first, ...repeats], nameSubjects(group), layout),
    };
  });
}

const actionLines = [
  { action: "delete", sign: "-", rank: ranks.deletion, text: "to delete" },
  { action: "replace", sign: "±", rank: ranks.deletion, text: "to delete and create again" },
  { action: "create", sign: "+", rank: ranks.plain, text: "to create" },
  { action: "update", sign: "~", rank: ranks.plain, text: "to update" },
] as const;

/** Leaves out the deleted objects that a finding of their plan names. */
function withoutNamedDeletions(subjects: readonly Subject[], { isVerbose }: FindingLayout): readonly Subject[] {
  const getNames = memoize((plan: Plan) => {
    const findings = listFindings([plan]).filter(
      ({ code, severity }) => code === removesObject.code && severity !== "hint",
    );
    const objects = findings.flatMap(({ lostObjects = [] }) =>
      lostObjects.length > maxNamedDeletions ? [] : lostObjects,
    );
    // A chart may leave the namespace to its release.
    return new Set(objects.flatMap((object) => [object, { ...object, namespace: undefined }]).map(formatObjectKey));
  });
  return subjects.filter(
    ({ plan, planned }) =>
      isVerbose || planned.action !== "delete" || !getNames(plan).has(formatObjectKey(planned.object)),
  );
}

/** Names the objects that come or go as a whole, and those whose update changes no field that is known. */
function listActionBlocks(subjects: readonly Subject[], layout: FindingLayout): readonly Block[] {
  const unlisted = subjects.filter(
    ({ planned }) => planned.action !== "update" || listRows(planned).every(staysAsLive),
  );
  const subjectsByAction = groupBy(unlisted, ({ planned }) => planned.action);
  return actionLines.flatMap(({ action, sign, rank, text }) => {
    const describe = ({ planned }: Subject): string =>
      [text, action === "update" && planned.rows !== undefined && "with the same values", describeTiming(planned)]
        .filter(Boolean)
        .join(", ");
    return [...groupBy(subjectsByAction.get(action) ?? [], describe)].map(([description, group]) => ({
      rank,
      foldedCount: layout.isVerbose ? 0 : countUnnamedObjects(group),
      formatLines: () =>
        (layout.isVerbose ? group.map((subject) => [subject]) : [group]).flatMap((named) =>
          formatProse(`${sign} `, `${nameObjects(named, maxListedObjects)}: ${description}`, layout),
        ),
    }));
  });
}
