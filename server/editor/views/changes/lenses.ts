/**
 * The lenses of a file that the user's changes affect: one per YAML document, with the most urgent result of applying
 * it.
 */

import { findDocumentStarts } from "../../../../shared/manifest/documents.ts";
import { binarySearch, groupBy } from "../../../../shared/util/collections.ts";
import {
  appendVerdict,
  describeObjectVerdict,
  describeSummary,
  findDataLoss,
  getUnitName,
  getVerdict,
  listFindings,
  losesData,
  prefixUnitName,
  rankByUrgency,
} from "../../../applyPlan/plan/public.ts";
import type { LensStep, LocatedLens, Plan, PlanAction, PlannedObject } from "../../../applyPlan/types/public.ts";
import { listGapSteps, markLoss, markObjectLens, markUnitLens } from "../../queries/lensMarks.ts";
import type { ShownPlans } from "../../store/model.ts";
import { isComparedWithBase } from "../unitTree.ts";
import { isHarm } from "./filePlans.ts";
import { listLossSteps } from "./lossFixes.ts";

/** Lenses by the index of their document, which stays the same while the user types in it. */
export type LensesByDocument = ReadonlyMap<number, readonly LocatedLens[]>;

const checkingTitle = "Checking…";
/** The lenses with a fix are limited, because computing the fix of a loss parses the files that it edits. */
const maxLossesWithFix = 10;

export function groupByDocument(lenses: readonly LocatedLens[], text: string): LensesByDocument {
  const findDocument = createDocumentFinder(text);
  return groupBy(lenses, ({ range }) => findDocument(range.start));
}

function createDocumentFinder(text: string): (offset: number) => number {
  const starts = findDocumentStarts(text);
  return (offset) => binarySearch(1, starts.length, (index) => (starts[index] ?? 0) > offset) - 1;
}

interface ShownFile {
  readonly file: string;
  readonly text: string;
  readonly version: number;
}

/** A file with the plans that are shown for it, the most urgent first. */
interface LensScope extends ShownFile {
  readonly plans: readonly Plan[];
  /** The objects that the file sends. */
  readonly entries: readonly { readonly plan: Plan; readonly planned: PlannedObject }[];
  findDocument(offset: number): number;
  /** The steps for a plan's conflicts. They come from the file's own lens, since they act on its own plans. */
  listOwnSteps(offset: number, plan: Plan): readonly LensStep[];
}

/** A lens that may be shown above the YAML document that contains `offset`. */
type Candidate = Omit<LocatedLens, "range" | "opens"> & { readonly offset: number };

/** What a document's lens can say, the most urgent first. A document shows the first candidate that it has. */
const candidatesByPriority: readonly ((scope: LensScope) => readonly Candidate[])[] = [
  listLosses,
  listFailingObjects,
  listHarmedUnits,
  listDeclaredUnits,
  listChangedObjects,
];

/**
 * Lists a file's lenses once the store has chosen its plans. `ownLenses` come from the file's own plans, which include
 * the results of dry runs.
 */
export function listChangeLenses(
  shownFile: ShownFile,
  shown: ShownPlans,
  ownLenses: readonly LocatedLens[],
): readonly LocatedLens[] {
  if (areOwnLensesEnough(shown, ownLenses)) return ownLenses;
  const scope = createScope(shownFile, shown.plans, ownLenses);
  const candidates = candidatesByPriority.flatMap((listCandidates) => listCandidates(scope));
  const candidatesByDocument = groupBy(candidates.length > 0 ? candidates : listSummary(scope), ({ offset }) =>
    scope.findDocument(offset),
  );
  const objectStarts = [...scope.entries.map(({ planned }) => planned), ...ownLenses].map(({ range }) => range.start);
  const startsByDocument = new Map([
    ...findDocumentStarts(scope.text).entries(),
    ...objectStarts.map((start) => [scope.findDocument(start), start] as const),
  ]);
  return [...candidatesByDocument]
    .map(([document, [{ offset: _, ...lens }]]): LocatedLens => {
      const start = startsByDocument.get(document) ?? 0;
      return { ...lens, range: { start, end: start }, opens: "preview" };
    })
    .sort((a, b) => a.range.start - b.range.start);
}

/** Only the commit's plans have the fixes of a data loss. */
function areOwnLensesEnough({ source, plans }: ShownPlans, ownLenses: readonly LocatedLens[]): boolean {
  if (plans.length === 0) return true;
  if (ownLenses.length === 0 || getVerdict(plans).loss !== undefined) return false;
  const asksForRelease = ownLenses[0]?.opens === "releases" && plans.every(({ objects }) => objects.length === 0);
  return source === "own" || asksForRelease;
}

function createScope(shownFile: ShownFile, shownPlans: readonly Plan[], ownLenses: readonly LocatedLens[]): LensScope {
  const { file, text, version } = shownFile;
  const rank = (plan: Plan): number => rankByUrgency(getVerdict([plan]).outcome);
  const plans = shownPlans.toSorted((a, b) => rank(a) - rank(b));
  const findDocument = createDocumentFinder(text);
  const ownLensesByDocument = groupByDocument(ownLenses, text);
  return {
    ...{ file, text, version, plans, findDocument },
    entries: plans.flatMap((plan) =>
      plan.objects.flatMap((planned) => (planned.file === file && !planned.removal ? { plan, planned } : [])),
    ),
    listOwnSteps(offset, plan) {
      if (getVerdict([plan]).outcome !== "fail") return [];
      const isOfPlan = ({ unit = plan.unit.id }: LocatedLens): boolean => unit === plan.unit.id;
      return ownLensesByDocument.get(findDocument(offset))?.find(isOfPlan)?.steps ?? [];
    },
  };
}

/** If all losses of the file's units are located in other files, they are shown at its top. */
function listLosses(scope: LensScope): readonly Candidate[] {
  const { file, plans, findDocument } = scope;
  const losses = listFindings(plans).filter(losesData);
  const ownLosses = losses.filter((finding) => finding.file === file);
  const isHere = ownLosses.length > 0;
  const groups = isHere ? groupBy(ownLosses, ({ range }) => findDocument(range.start)) : groupBy(losses, () => 0);
  return [...groups.values()].flatMap((group, index) => {
    const [finding] = group;
    const loss = findDataLoss(plans, group);
    const plan = plans.find((candidate) => listFindings([candidate]).includes(finding));
    if (loss === undefined || plan === undefined) return [];
    return {
      offset: isHere ? finding.range.start : 0,
      ...markLoss(loss),
      ...toPreviewedUnit(plan),
      steps: isHere && index < maxLossesWithFix ? listLossSteps(plans, scope, finding) : [],
    };
  });
}

function listFailingObjects(scope: LensScope): readonly Candidate[] {
  return scope.entries.filter(({ planned }) => planned.action === "fail").map((entry) => describeObject(scope, entry));
}

/** Lists the units whose failure the file causes, in an object of another file or in the unit as a whole. */
function listHarmedUnits(scope: LensScope): readonly Candidate[] {
  return scope.plans.flatMap((plan) =>
    listFindings([plan])
      .filter((finding) => finding.file === scope.file && isHarm(finding))
      .map(({ range }) => describeUnit(scope, plan, range.start)),
  );
}

function listDeclaredUnits(scope: LensScope): readonly Candidate[] {
  return scope.plans.flatMap((plan) => {
    const { declaredAt, declaration, source } = plan.unit;
    // A remote chart's objects are all located at the line that names the chart, where "it" would mean the release.
    const isDeclared = declaration !== undefined || (source.kind === "chart" && source.release.remote !== undefined);
    if (!isDeclared || declaredAt.file !== scope.file || getVerdict([plan]).outcome === "unchanged") return [];
    const gap = plan.objects.length === 0 ? plan.gaps[0] : undefined;
    const lens = describeUnit(scope, plan, declaredAt.range.start);
    return gap
      ? { ...lens, title: `${lens.title} (${gap.shortReason ?? gap.reason})`, steps: listGapSteps(gap, plan.unit) }
      : lens;
  });
}

function listChangedObjects(scope: LensScope): readonly Candidate[] {
  return scope.entries.flatMap((entry) => {
    const { plan, planned } = entry;
    if (planned.action === "unchanged") return [];
    // If the unit also deletes objects, as after a rename, "Would create it" would hide that.
    const hidesDeletion = planned.action === "create" && getVerdict([plan]).outcome === "delete";
    return hidesDeletion ? describeUnit(scope, plan, planned.range.start) : describeObject(scope, entry);
  });
}

/** The lens of a file that has no other: that of its first object, or else of its most urgent unit. */
function listSummary(scope: LensScope): readonly Candidate[] {
  const [entry] = scope.entries;
  if (entry !== undefined) return [describeObject(scope, entry)];
  const lenses = scope.plans.slice(0, 1).map((plan) => describeUnit(scope, plan, 0));
  return lenses.map((lens) => ({ ...lens, title: `Preview ${lens.title}` }));
}

function describeObject(scope: LensScope, { plan, planned }: LensScope["entries"][number]): Candidate {
  const offset = planned.range.start;
  const steps = scope.listOwnSteps(offset, plan);
  const plans = [plan, ...scope.plans.filter((other) => other !== plan)];
  return {
    offset,
    title: describeObjectVerdict(planned, plans, getUnitName(plan)) + noteMissingCluster([planned]),
    ...toPreviewedUnit(plan),
    object: planned.object,
    steps,
    ...markObjectLens(planned, plan, steps),
    ...markDestruction(planned.action),
  };
}

function describeUnit(scope: LensScope, plan: Plan, offset: number): Candidate {
  const verdict = getVerdict([plan]);
  const steps = scope.listOwnSteps(offset, plan);
  const title = prefixUnitName(getUnitName(plan), appendVerdict(describeSummary(verdict), [plan]));
  return {
    offset,
    title: title + noteMissingCluster(plan.objects),
    ...toPreviewedUnit(plan),
    steps,
    ...markUnitLens(plan, steps),
    ...markDestruction(verdict.outcome),
  };
}

function toPreviewedUnit({ unit }: Plan): Pick<LocatedLens, "unit"> {
  return unit.source.kind === "files" ? {} : { unit: unit.id };
}

function noteMissingCluster(objects: readonly PlannedObject[]): string {
  return objects.some(isComparedWithBase) ? " · no cluster" : "";
}

function markDestruction(action: PlanAction): Pick<LocatedLens, "isDestructive"> {
  return action === "delete" || action === "replace" ? { isDestructive: true } : {};
}

/**
 * Replaces the lenses' verdicts with "Checking…", and keeps the lenses in place so that lines do not jump. A failure in
 * the file's own plans is still shown.
 */
export function listOutdatedLenses(
  ownLenses: readonly LocatedLens[],
  lastLenses: LensesByDocument,
  text: string,
): readonly LocatedLens[] {
  const shownLenses = ownLenses.filter(({ isUnchanged }) => !isUnchanged);
  const ownByDocument = groupByDocument(shownLenses, text);
  const starts = findDocumentStarts(text);
  const keptLenses = [...lastLenses].flatMap(([document, [lens]]) => {
    const start = starts[document];
    if (ownByDocument.has(document) || lens === undefined || start === undefined) return [];
    const offset = Math.min(Math.max(start, lens.range.start), (starts[document + 1] ?? text.length) - 1);
    const { isFailure: _, isOnlyConflicts: __, ...withoutVerdict } = lens;
    return { ...withoutVerdict, range: { start: offset, end: offset }, title: checkingTitle, steps: [] };
  });
  return [
    ...shownLenses.map((lens) => (lens.isFailure ? lens : { ...lens, title: checkingTitle, steps: [] })),
    ...keptLenses,
  ];
}
