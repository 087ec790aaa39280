/**
 * The lenses of a file that the user's changes affect: one per YAML document, with the most urgent result of applying
 * it.
 */

import { findDocumentStarts } from "../../../../shared/manifest/documents.ts";
import { binarySearch, groupBy } from "../../../../shared/util/collections.ts";
import type { SourceLocation } from "../../../repository/deployers/public.ts";
import {
  appendVerdict,
  describeDataLoss,
  describeObjectVerdict,
  describeSummary,
  findDataLoss,
  getUnitName,
  getVerdict,
  listFindings,
  losesData,
  prefixUnitName,
  rankByUrgency,
} from "../../../unit/plan/public.ts";
import type { LensStep, LocatedLens, Plan, PlannedObject } from "../../../unit/types/public.ts";
import type { ShownPlans } from "../../store/model.ts";
import { isComparedWithBase } from "../unitTree.ts";
import { isHarm } from "./filePlans.ts";
import { listLossSteps } from "./lossFixes.ts";

/** Lenses by the index of their document, which stays the same while the user types in it. */
export type LensesByDocument = ReadonlyMap<number, readonly LocatedLens[]>;

const checkingTitle = "Checking…";
/** The variation selector asks for the yellow emoji, since a plain sign is as grey as the lens. */
const lossPrefix = "⚠\ufe0f ";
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

/**
 * Lists a file's lenses once the store has chosen its plans. `ownLenses` come from the file's own plans, which include
 * the results of dry runs.
 */
export function listChangeLenses(
  { file, text, version }: { readonly file: string; readonly text: string; readonly version: number },
  { source, plans }: ShownPlans,
  ownLenses: readonly LocatedLens[],
): readonly LocatedLens[] {
  if (plans.length === 0) return ownLenses;
  const losses = listFindings(plans).filter(losesData);
  if (losses.length === 0 && plans.every(({ objects }) => objects.length === 0) && ownLenses[0]?.opens === "releases")
    return ownLenses;
  if (source === "own" && losses.length === 0 && ownLenses.length > 0) return ownLenses;

  const findDocument = createDocumentFinder(text);
  const lensesByDocument = new Map<number, LocatedLens>();
  const objectStarts = new Map<number, number>();
  const locations = [
    ...plans.flatMap(({ objects }) => objects.filter(({ removal }) => !removal)),
    ...ownLenses.map(({ range }) => ({ file, range })),
  ];
  for (const location of locations) {
    if (location.file === file) objectStarts.set(findDocument(location.range.start), location.range.start);
  }
  const documentStarts = findDocumentStarts(text);
  const stepsByDocument = new Map<number, readonly LensStep[]>();
  const ownLensesByDocument = groupByDocument(ownLenses, text);
  /**
   * Returns the actions that resolve a failing plan's conflicts. They are taken from the lens that the open file
   * computed itself, because the actions operate on the open file's plans and not on the commit's plans.
   */
  function listOwnSteps(document: number, plan: Plan | undefined): readonly LensStep[] {
    if (plan === undefined || getVerdict([plan]).outcome !== "fail") return [];
    const isOfPlan = ({ unit = plan.unit.id }: LocatedLens): boolean => unit === plan.unit.id;
    return ownLensesByDocument.get(document)?.find(isOfPlan)?.steps ?? [];
  }
  /** Adds a document's lens unless it has one already, so callers add the most urgent verdict first. */
  function add(
    { range }: Pick<SourceLocation, "range">,
    plan: Plan | undefined,
    title: string,
    planned?: PlannedObject,
  ): void {
    const document = findDocument(range.start);
    const start = objectStarts.get(document) ?? documentStarts[document] ?? 0;
    const target = {
      ...(plan && plan.unit.source.kind !== "files" && { unit: plan.unit.id }),
      ...(planned && { object: planned.object }),
    };
    if (lensesByDocument.has(document)) return;
    const steps = stepsByDocument.get(document) ?? listOwnSteps(document, plan);
    const outcome = planned?.action ?? (plan && getVerdict([plan]).outcome);
    const isLoss = stepsByDocument.has(document);
    // A data-loss lens gets no failure icon, since its title already starts with a warning sign.
    const isFailure = outcome === "fail" && !isLoss;
    const isDestructive = isLoss || outcome === "delete" || outcome === "replace";
    const caveat =
      !isLoss && (planned ? [planned] : (plan?.objects ?? [])).some(isComparedWithBase) ? " · no cluster" : "";
    const marks = { ...(isFailure && { isFailure }), ...(isDestructive && { isDestructive }) };
    lensesByDocument.set(document, {
      range: { start, end: start },
      title: title + caveat,
      opens: "preview",
      ...target,
      steps,
      ...marks,
    });
  }
  const describeUnit = (plan: Plan): string =>
    prefixUnitName(getUnitName(plan), appendVerdict(describeSummary(getVerdict([plan])), [plan]));
  const sortedPlans = [...plans].sort(
    (a, b) => rankByUrgency(getVerdict([a]).outcome) - rankByUrgency(getVerdict([b]).outcome),
  );

  const ownLosses = losses.filter((finding) => finding.file === file);
  // If all losses of this file's units are located in other files, show them at the top of this one.
  const lossGroups =
    ownLosses.length > 0 ? groupBy(ownLosses, ({ range }) => findDocument(range.start)) : groupBy(losses, () => 0);
  for (const [document, group] of lossGroups) {
    const loss = findDataLoss(plans, group);
    const start = documentStarts[document] ?? 0;
    const plan = plans.find((candidate) => listFindings([candidate]).includes(group[0]));
    const hasFix = ownLosses.length > 0 && stepsByDocument.size < maxLossesWithFix;
    stepsByDocument.set(document, hasFix ? listLossSteps(plans, { file, text, version }, group[0]) : []);
    if (loss !== undefined)
      add({ range: { start, end: start } }, plan, `${lossPrefix}${describeDataLoss(loss)} · Preview`);
  }
  const entries = sortedPlans.flatMap((plan) =>
    plan.objects.flatMap((planned) => (planned.file === file && !planned.removal ? { plan, planned } : [])),
  );
  const describeObject = ({ plan, planned }: (typeof entries)[number]): string =>
    describeObjectVerdict(planned, [plan, ...sortedPlans.filter((other) => other !== plan)], getUnitName(plan));
  for (const entry of entries)
    if (entry.planned.action === "fail") add(entry.planned, entry.plan, describeObject(entry), entry.planned);
  for (const plan of sortedPlans)
    for (const finding of listFindings([plan]))
      if (finding.file === file && isHarm(finding)) add(finding, plan, describeUnit(plan));
  for (const plan of sortedPlans) {
    const { declaredAt, declaration, source } = plan.unit;
    const [gap] = plan.gaps;
    // A remote chart's objects are all located at the line that names the chart, where "it" would mean the release.
    const isDeclared = declaration !== undefined || (source.kind === "chart" && source.release.remote !== undefined);
    if (isDeclared && declaredAt.file === file && getVerdict([plan]).outcome !== "unchanged")
      add(
        declaredAt,
        plan,
        describeUnit(plan) + (plan.objects.length === 0 && gap ? ` (${gap.shortReason ?? gap.reason})` : ""),
      );
  }
  const deletingPlans = plans.filter((plan) => getVerdict([plan]).outcome === "delete");
  for (const { plan, planned } of entries) {
    // If the unit also deletes objects, as after a rename, "Would create it" would hide that. Show the unit's summary.
    if (planned.action === "create" && deletingPlans.includes(plan)) add(planned, plan, describeUnit(plan));
    else if (planned.action !== "unchanged") add(planned, plan, describeObject({ plan, planned }), planned);
  }
  const [entry] = entries;
  const [urgentPlan] = sortedPlans;
  if (lensesByDocument.size === 0 && entry !== undefined)
    add(entry.planned, entry.plan, describeObject(entry), entry.planned);
  if (lensesByDocument.size === 0 && urgentPlan !== undefined)
    add({ range: { start: 0, end: 0 } }, urgentPlan, `Preview ${describeUnit(urgentPlan)}`);
  return [...lensesByDocument.values()].sort((a, b) => a.range.start - b.range.start);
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
  const ownByDocument = groupByDocument(ownLenses, text);
  const starts = findDocumentStarts(text);
  const keptLenses = [...lastLenses].flatMap(([document, [lens]]) => {
    const start = starts[document];
    if (ownByDocument.has(document) || lens === undefined || start === undefined) return [];
    const offset = Math.min(Math.max(start, lens.range.start), (starts[document + 1] ?? text.length) - 1);
    const { isFailure: _, ...withoutVerdict } = lens;
    return { ...withoutVerdict, range: { start: offset, end: offset }, title: checkingTitle, steps: [] };
  });
  return [
    ...ownLenses.map((lens) => (lens.isFailure ? lens : { ...lens, title: checkingTitle, steps: [] })),
    ...keptLenses,
  ];
}
