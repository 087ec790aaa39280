/**
 * The code lenses of an open file: one above each object that the apply affects or that declares a unit, and one for
 * each release of a chart or values file. If all objects are unchanged, the first gets a lens that is marked so.
 */

import { shiftRange } from "../../../shared/manifest/model.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { listObjectsOfFile } from "../../applyPlan/analysis/public.ts";
import { isOwnUnit, listDocumentsFromFile, mapLensesToSourceFile } from "../../applyPlan/builds/public.ts";
import { findDocumentAt, type OpenFile } from "../../applyPlan/openFiles/public.ts";
import {
  appendVerdict,
  describeObjectVerdict,
  describeSummary,
  formatActionCounts,
  getUnitName,
  getVerdict,
  isDeferred,
  listFailures,
  rankByUrgency,
} from "../../applyPlan/plan/public.ts";
import { outlineFileUnits, type PlannedFileUnit, type QueryContext } from "../../applyPlan/queries/public.ts";
import type { LocatedLens, Plan, PlanAction, PlannedObject } from "../../applyPlan/types/public.ts";
import { getToolProfile, getUnitLabel, startsNothing } from "../../desiredState/deployers/public.ts";
import { listConflictSteps } from "./conflictSteps.ts";
import { listGapSteps, markLoss, markObjectLens, markUnitLens } from "./lensMarks.ts";
import { needsHelmReleaseChoice } from "./unitStatus.ts";

/** What one unit says about an object. `outcome` decides which verdict leads the object's lens. */
interface Verdict extends LocatedLens {
  readonly outcome: PlanAction;
}

/** How many verdicts a lens spells out. */
const maxVerdictsPerLens = 2;

const releaseChoiceLens: LocatedLens = {
  range: { start: 0, end: 0 },
  title: "Not checked: choose the release",
  opens: "releases",
};

export function listLenses(context: QueryContext, file: OpenFile): readonly LocatedLens[] {
  if (file.role.kind !== "template" && needsHelmReleaseChoice(context, file)) return [releaseChoiceLens];
  const units = outlineFileUnits(context, file);
  const unitLenses = units.flatMap((unit) => addUnitSteps(context, file, unit, createUnitLens(file, unit, units)));
  const getRank = ({ plan }: PlannedFileUnit): number => rankByUrgency(getVerdict([plan]).outcome);
  const ownUnits = units.filter(isOwnUnit).sort((a, b) => getRank(a) - getRank(b));
  const objectLenses = ownUnits.flatMap((unit) => listObjectLenses(context, file, unit, units, unitLenses.length > 0));
  // In a Helm template, omit the lens of a failing release if one of its objects has a failing lens. The object's lens
  // already shows the release's verdict and fix.
  const isRepeated = ({ unit, outcome }: Verdict): boolean =>
    file.role.kind === "template" &&
    outcome === "fail" &&
    objectLenses.some((lens) => lens.unit === unit && lens.outcome === "fail");
  const distinctUnitLenses = unitLenses.filter((lens) => !isRepeated(lens));
  if (unitLenses.length + objectLenses.length > 0) return joinVerdicts(file, objectLenses, distinctUnitLenses);
  // The file has no object to put a lens on, as with a kustomize patch or a generator's input. Show a preview lens for
  // each overlay that uses the file instead. Of the overlays of a shared base, only the most urgent has one.
  const isShown = (unit: PlannedFileUnit): boolean =>
    unit.relation === "applies" || (unit === ownUnits[0] && getVerdict([unit.plan]).outcome !== "unchanged");
  const overlays = units.filter((unit) => unit.build && !unit.build.release && isShown(unit));
  return overlays.flatMap((unit) => addUnitSteps(context, file, unit, createPreviewLens(unit.plan)));
}

/** Adds the next steps for the conflicts of a unit to its lens, if it has one. */
function addUnitSteps<Lens extends LocatedLens>(
  { analysis }: QueryContext,
  file: OpenFile,
  { plan, build }: PlannedFileUnit,
  lens: Lens | undefined,
): readonly Lens[] {
  if (lens === undefined) return [];
  const failingKeys = new Set(plan.objects.filter(({ action }) => action === "fail").map(({ object }) => object));
  const failingObjects =
    build && failingKeys.size > 0
      ? listObjectsOfFile(analysis, build.file).filter(({ summary }) => failingKeys.has(summary.key))
      : [];
  const steps = listConflictSteps(analysis, file, build, failingObjects);
  // Only its lens says that a release was guessed, so that lens stays even if nothing changes.
  const marks = { ...markUnitLens(plan, steps), ...(build?.release?.isOnlyInCluster && { isUnchanged: undefined }) };
  return [{ ...lens, ...(steps.length > 0 && { steps }), ...marks }];
}

/**
 * Merges verdicts so that each object has one lens. The lens shows the object's own verdicts and, for an object such as
 * a HelmRelease, the verdicts of the units that it declares. A click opens the most urgent verdict.
 */
function joinVerdicts(
  file: OpenFile,
  objectVerdicts: readonly Verdict[],
  unitVerdicts: readonly Verdict[],
): readonly LocatedLens[] {
  const getStart = ({ range }: Verdict): number => range.start;
  const verdictsByDocument = groupBy(objectVerdicts, (verdict) => findDocumentAt(file, getStart(verdict)));
  const movedVerdicts = unitVerdicts.map((verdict) => {
    const neighbours = verdictsByDocument.get(findDocumentAt(file, getStart(verdict))) ?? [];
    return {
      ...verdict,
      range: (neighbours.findLast((other) => getStart(other) <= getStart(verdict)) ?? verdict).range,
    };
  });
  // Verdicts on the same line share a lens. In a Chart.yaml or a values file, a release's verdict belongs to no object,
  // and is kept separate so that each release has a lens that opens its own preview.
  const getPlace = (verdict: Verdict): unknown =>
    verdict.object === undefined && ["chart", "values"].includes(file.role.kind)
      ? verdict
      : findLineStart(file.text, getStart(verdict));
  return [...groupBy([...objectVerdicts, ...movedVerdicts], getPlace).values()].flatMap((verdicts) => {
    const changing = verdicts.filter(({ isUnchanged }) => !isUnchanged);
    const sorted = (changing.length > 0 ? changing : verdicts).toSorted(
      (a, b) => rankByUrgency(a.outcome) - rankByUrgency(b.outcome),
    );
    // What is not checked needs no lens of its own, but a change beside it must not read as the whole result.
    const unchecked = verdicts.filter(({ outcome }) => outcome === "notChecked");
    const title = joinTitles([...new Set([...sorted, ...unchecked].map((verdict) => verdict.title))]);
    const isOnlyConflicts = sorted.every((verdict) => verdict.isOnlyConflicts);
    return sorted.slice(0, 1).map(({ outcome: _, isOnlyConflicts: __, ...lens }) => ({
      ...lens,
      title,
      ...(isOnlyConflicts && { isOnlyConflicts }),
    }));
  });
}

function joinTitles(titles: readonly string[]): string {
  const omittedCount = titles.length - maxVerdictsPerLens;
  return [...titles.slice(0, maxVerdictsPerLens), ...(omittedCount > 0 ? [`${omittedCount} more`] : [])].join(" · ");
}

function findLineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
}

function createUnitLens(file: OpenFile, unit: PlannedFileUnit, units: readonly PlannedFileUnit[]): Verdict | undefined {
  const { plan, build, relation } = unit;
  const { id, declaredAt, declaration } = plan.unit;
  const name = getUnitLabel(plan.unit);
  const isDeclaredHere = declaredAt.file === file.path && (declaration !== undefined || file.role.kind === "rules");
  const start = isDeclaredHere ? declaredAt.range.start : 0;
  const summary = getVerdict([plan]);
  const lens = { range: { start, end: start }, opens: "preview", unit: id, outcome: summary.outcome } as const;
  if (
    summary.loss !== undefined &&
    (build?.release !== undefined || isDeclaredHere || file.role.kind === "kustomization")
  )
    return { ...lens, ...markLoss(summary.loss) };
  if (build?.release !== undefined) {
    if (plan.objects.some(({ live }) => live?.state === "pending")) return undefined;
    const origin = build.release.isOnlyInCluster ? " (only release)" : "";
    return { ...lens, title: appendVerdict(formatReleaseTitle(plan, name + origin), [plan]) };
  }
  if (isOwnUnit(unit)) {
    const previewLens =
      relation === "applies" && build && file.role.kind === "kustomization" ? createPreviewLens(plan) : undefined;
    return previewLens && { ...lens, ...previewLens };
  }
  // A HelmRelease or Application gets a lens for the unit that it deploys. Otherwise the verdict on the resource itself
  // would be mistaken for the verdict on that unit.
  if (!isDeclaredHere || !units[0]?.plan.objects.some(hasLiveState)) return undefined;
  const reason = summary.outcome === "notChecked" && plan.objects.length === 0 ? plan.gaps[0] : undefined;
  // The status says this of a saved file, and the plan of the user's changes checks the unit once its file differs.
  if (reason?.cause === "other-files")
    return { ...lens, title: `What ${name} deploys is not checked: run Check Workspace`, isUnchanged: true };
  const remark = reason ? ` (${reason.shortReason ?? reason.reason})` : "";
  const title = `${name}: ${appendVerdict(describeSummary(summary), [plan])}${remark}`;
  return { ...lens, title, steps: listGapSteps(reason, plan.unit) };
}

function createPreviewLens(plan: Plan): LocatedLens | undefined {
  const summary = getVerdict([plan]);
  if (summary.outcome === "notChecked" && summary.counts.unchanged === 0) return undefined;
  const title = `Preview ${plan.unit.name}: ${appendVerdict(describeSummary(summary), [plan])}`;
  return {
    range: { start: 0, end: 0 },
    title,
    opens: "preview",
    unit: plan.unit.id,
  };
}

/** Formats the title of a release's lens, such as "Upgrade of shop will fail: 4 conflicts". */
function formatReleaseTitle(plan: Plan, name: string): string {
  const summary = getVerdict([plan]);
  const { outcome, counts } = summary;
  const isFirstInstall = counts.create > 0 && counts.create === plan.objects.length;
  const helmOperation = plan.decision?.action === "reinstall" ? "Reinstall" : isFirstInstall ? "Install" : "Upgrade";
  const operation = getToolProfile(plan.unit).operation ?? helmOperation;
  const isLater = startsNothing(plan.decision) && plan.objects.some(isDeferred);
  const subject = `${isLater ? `A later ${operation.toLowerCase()}` : operation} of ${name}`;
  if (outcome === "unchanged" || outcome === "notChecked") return `${subject}: ${describeSummary(summary)}`;
  if (outcome !== "fail") return `${subject}: ${formatActionCounts({ ...counts, unchanged: 0 })}`;
  const failures = listFailures(summary).join(", ");
  if (failures === "") return `${subject} will fail`;
  const isStillReading = plan.objects.some(({ live }) => live?.state === "pending");
  return `${subject} will fail: ${failures}${isStillReading ? " so far" : ""}`;
}

/**
 * Whether an object's live state is known, from the cluster or from a saved file. Until it is known, no lens is shown,
 * and only the status bar reports on the file.
 */
function hasLiveState({ live }: PlannedObject): boolean {
  return live?.state === "live" || live?.state === "absent" || live?.state === "ownersUnknown";
}

const lastLensesByFile = new WeakMap<OpenFile, readonly (readonly Verdict[])[]>();

function listObjectLenses(
  { analysis, verifications, sources }: QueryContext,
  file: OpenFile,
  { plan, build }: PlannedFileUnit,
  units: readonly PlannedFileUnit[],
  hasUnitLens: boolean,
): readonly Verdict[] {
  // A Helm values file gets no lens per object, since it sets fields of many objects. It gets one lens for the whole
  // release instead.
  if (build?.release !== undefined && file.role.kind !== "template") return [];
  const appliedFile = build?.file ?? file;
  const plans = [plan, ...units.filter((unit) => !isOwnUnit(unit)).map((unit) => unit.plan)];
  const objects = verifications.listComparedObjects(appliedFile, build && listDocumentsFromFile(build, file));
  const objectsByKey = new Map(objects.map((object) => [object.summary.key, object]));
  const entries = plan.objects.flatMap((planned) => {
    const object = objectsByKey.get(planned.object);
    return object !== undefined && (planned.action === "fail" || hasLiveState(planned)) ? { object, planned } : [];
  });
  const affectedEntries = entries.filter(
    ({ object, planned }) => planned.action !== "unchanged" || verifications.describeResult(object) !== undefined,
  );
  const previousLenses = lastLensesByFile.get(appliedFile) ?? [];
  // A temporarily invalid document keeps its lenses, so that lines don't jump while the user types.
  const keptLenses = appliedFile.parts.map(({ lastValidParse, summary }, index) =>
    lastValidParse != null || summary?.kind === "broken" ? (previousLenses[index] ?? []) : undefined,
  );
  const needsNoSummary = hasUnitLens || affectedEntries.length > 0 || keptLenses.some((lenses) => lenses?.length);
  const shownEntries = needsNoSummary ? affectedEntries : entries.slice(0, 1);

  function createVerdict({ object, planned }: (typeof entries)[number]): Verdict {
    const verdict = describeObjectVerdict(planned, plans, getUnitName(plan));
    const dryRunResult = verifications.describeResult(object);
    const steps = planned.action === "fail" ? listConflictSteps(analysis, file, build, [object]) : [];
    return {
      outcome: planned.action,
      range: object.range,
      object: object.summary.key,
      title: dryRunResult === undefined ? verdict : `${verdict} · ${dryRunResult}`,
      opens: planned.notChecked === undefined ? "preview" : "menu",
      ...(build && { unit: build.unit.id }),
      ...(steps.length > 0 && { steps }),
      ...markObjectLens(planned, plan, steps),
    };
  }

  const lensesPerDocument = appliedFile.parts.map(
    (document, index) =>
      keptLenses[index] ?? shownEntries.filter(({ object }) => object.yamlDocument === document).map(createVerdict),
  );
  lastLensesByFile.set(appliedFile, lensesPerDocument);
  const lenses = appliedFile.parts.flatMap(({ start }, index) =>
    (lensesPerDocument[index] ?? []).map((lens) => ({ ...lens, range: shiftRange(lens.range, start) })),
  );
  return build === undefined ? lenses : mapLensesToSourceFile(sources.documentCache, build, file, lenses);
}
