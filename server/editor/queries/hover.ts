/** The hover at an offset of an open file. */

import { containsOffset, shiftRange } from "../../../shared/manifest/model.ts";
import { decodeLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { type FileAnalyzer, listFixesInRange } from "../../applyPlan/analysis/public.ts";
import {
  adaptHoverToSource,
  buildOverriddenValueHover,
  findHoveredField,
  findUnitProblem,
  listBuilds,
  listFindingsFromFile,
  type UnitBuild,
} from "../../applyPlan/builds/public.ts";
import { approveUnrendered } from "../../applyPlan/edits/public.ts";
import { toSavedAnswer, usesEmbeddedManagedFields } from "../../applyPlan/liveState/public.ts";
import { decideSnapshotMasking } from "../../applyPlan/masking/public.ts";
import {
  hasUnparsedRanges,
  isComparedWithLive,
  type LocatedObject,
  mapOffsetToLastParse,
  mapRangeToCurrentText,
  type OpenFile,
  type YamlDocument,
} from "../../applyPlan/openFiles/public.ts";
import {
  describeObjectVerdict,
  explainSkippedFileRole,
  formatNotChecked,
  listFindings,
} from "../../applyPlan/plan/public.ts";
import {
  isRenderedPosition,
  listFixesInScope,
  outlineFileUnits,
  planEnclosingUnit,
  type QueryContext,
  type ReadObject,
} from "../../applyPlan/queries/public.ts";
import type { DryRunReport, LocatedHover, Plan, PlannedObject, ProposedFix } from "../../applyPlan/types/public.ts";
import { exportFixName, listHoverLinkFixes } from "../../checks/fixes/public.ts";
import { buildHover, buildLiveObjectHover, type Hover, type HoverRequest } from "../../checks/hovers/public.ts";
import { escapeMarkdown } from "../../checks/printers/public.ts";
import { removesObject } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { raceAbort } from "../../io/async/public.ts";
import type { ShownPlansFinder } from "../store/model.ts";
import { findCoveringPlan } from "../store/shownPlans.ts";
import { buildDetailedHover } from "./originDetails.ts";
import { appendUnsaved } from "./statusItem.ts";

type TracedHover = LocatedHover & Pick<Hover, "traced" | "mayNameRun" | "mayNameChange">;

/** The longest that a hover waits in all for live objects and for the source of a value. */
const hoverWaitMs = 250;
/** How many differences between a dry run and the prediction a hover lists, and how many lines of a refusal. */
const maxDryRunLines = 4;

export async function findHover(
  context: QueryContext,
  uri: string,
  offset: number,
  findShown?: ShownPlansFinder,
): Promise<LocatedHover | undefined> {
  const { builds, sources, verifications, waitUntilReadyWhileTyping, findBuildAt, findObjectPositionAt } = context;
  const { openFiles, live } = sources;
  await waitUntilReadyWhileTyping();
  const file = openFiles.get(uri);
  const build = file && (chooseOverlayForHover(context, file, offset) ?? findBuildAt(file, offset));
  const removalHover = file && findDeletedObjectsHover(context, file, build, offset);
  if (file !== undefined && removalHover !== undefined && mayRemoveObjects(context, file, findShown))
    return removalHover;
  const overrideHover = file && build && buildOverriddenValueHover(context, build, file, offset);
  if (overrideHover !== undefined) return overrideHover;
  const position =
    file && (build ? findHoveredField(context, build, file, offset) : findObjectPositionAt(file, offset));
  if (file === undefined || position === undefined) return undefined;
  const { version } = file;
  const { object } = position;
  const { role, target } = object.file;
  // Most hovers wait for nothing, and a timer for each would fire among the next keystrokes.
  let deadline: AbortSignal | undefined;
  const getDeadline = (): AbortSignal => (deadline ??= AbortSignal.timeout(hoverWaitMs));
  if (isComparedWithLive(object.summary, role) && live.answer(target, object.summary.key).state === "pending")
    await raceAbort(live.fetch(target, object.summary.key, true), getDeadline());
  const isOutdated = (): boolean => openFiles.get(uri) !== file || file.version !== version;
  if (isOutdated()) return undefined;
  const releaseName = isRenderedPosition(position) ? position.releaseName : undefined;
  const request = { releaseName, describeVerdict: () => describeVerdictOf(context, file, object, findShown) };
  const problem = findUnitProblem(builds.listUnits(file));
  const hover = await buildDetailedHover(context, object, findReadObject(context, object), getDeadline, (details) =>
    isOutdated() ? undefined : buildObjectHover(context, object, position.offset, { ...request, ...details }, problem),
  );
  if (isOutdated()) return undefined;
  if (build !== undefined && hover !== undefined && isRenderedPosition(position)) {
    const fixes = hover.actions.includes("resolve") ? [] : listFixesInScope({ context, file, build }, position.range);
    return adaptHoverToSource(hover, position, build, selectHoverLinkFixes(fixes));
  }
  return hover && prependDryRunReport(hover, verifications.getReport(object));
}

function findReadObject(
  context: QueryContext,
  { file, yamlDocument, objectIndex, summary }: LocatedObject,
): ReadObject | undefined {
  const { live, documentCache } = context.sources;
  const { target, names } = file;
  const answer = usesEmbeddedManagedFields(live, file, summary)
    ? toSavedAnswer(documentCache.document(yamlDocument).objects[objectIndex]?.value ?? null, file.uri, Number.NaN)
    : live.answer(target, summary.key);
  return "live" in answer ? { live: answer, names } : undefined;
}

/**
 * Among the overlays that may apply a file, chooses one with an error or another finding at the offset, or else the
 * first. The hover names the chosen overlay.
 */
function chooseOverlayForHover(
  { analysis, builds }: QueryContext,
  file: OpenFile,
  offset: number,
): UnitBuild | undefined {
  const overlays = listBuilds(builds.listUnits(file), "candidate");
  return (
    overlays.find((build) => hasErrorAt(analysis, build, file, offset)) ??
    overlays.find((build) => listFindingsAt(analysis, build, file, offset).length > 0) ??
    overlays[0]
  );
}

function listFindingsAt(analysis: FileAnalyzer, build: UnitBuild, file: OpenFile, offset: number) {
  return listFindingsFromFile(analysis, build, file).filter(({ range }) => containsOffset(range, offset));
}

function hasErrorAt(analysis: FileAnalyzer, build: UnitBuild, file: OpenFile, offset: number): boolean {
  return listFindingsAt(analysis, build, file, offset).some(({ severity }) => severity === "error");
}

/**
 * Returns the hover about deleted objects, unless there is also an error at the offset, as can happen on a chart's
 * version line. The error's hover wins because it links to the fixes.
 */
function findDeletedObjectsHover(
  { analysis, builds, sources: { pruning } }: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  offset: number,
): LocatedHover | undefined {
  const appliedFiles = [
    build?.file ?? file,
    ...listBuilds(builds.listUnits(file), "configures").map((configured) => configured.file),
  ];
  const [hover] = appliedFiles.flatMap((appliedFile) => pruning.hoverAt(file, appliedFile, offset) ?? []);
  return hover !== undefined && build !== undefined && hasErrorAt(analysis, build, file, offset) ? undefined : hover;
}

/**
 * Whether objects are still deleted once the whole commit is considered: another unit may take over an object that the
 * file's own plans delete.
 */
function mayRemoveObjects(context: QueryContext, file: OpenFile, findShown: ShownPlansFinder | undefined): boolean {
  const shown = findShown?.(outlineFileUnits(context, file).map(({ plan }) => plan));
  return shown?.source !== "commit" || listFindings(shown.plans).some(({ code }) => code === removesObject.code);
}

/**
 * Returns the verdict text for an object's hover. The object is either written in `file`, or rendered by a build that
 * uses `file`.
 */
function describeVerdictOf(
  context: QueryContext,
  file: OpenFile,
  object: LocatedObject,
  findShown?: ShownPlansFinder,
): string | undefined {
  const units = outlineFileUnits(context, file);
  const unit = units.find(({ build }) => (build?.file ?? file) === object.file);
  const planned = unit?.plan.objects.find((candidate) => candidate.object === object.summary.key);
  const enclosingPlan = planEnclosingUnit(context, file)?.plan;
  const shown = findShown?.(units.map(({ plan }) => plan));
  if (shown?.source === "pending" && planned?.action !== "fail") return "Checking…";
  function describe(shownObject: PlannedObject, plans: readonly Plan[]): string {
    const text = describeObjectVerdict(shownObject, plans);
    return shown?.hasUnsavedInput(enclosingPlan) && shownObject.action !== "fail" ? appendUnsaved(text) : text;
  }
  const commitPlan = unit && shown?.source === "commit" ? findCoveringPlan(shown.plans, unit.plan) : undefined;
  const plannedInCommit = commitPlan?.objects.find(
    (candidate) => getObjectId(candidate.object) === getObjectId(object.summary.key),
  );
  if (shown !== undefined && commitPlan !== undefined && plannedInCommit !== undefined)
    return describe(plannedInCommit, [commitPlan, ...shown.plans.filter((plan) => plan !== commitPlan)]);
  const otherPlans = units.filter((other) => other !== unit && other.relation !== "candidate").map(({ plan }) => plan);
  return unit && planned && describe(planned, [unit.plan, ...otherPlans].concat(enclosingPlan ?? []));
}

/**
 * Builds the hover for an offset in an object. `problem` is the reason why the object's rendered form is unknown, if it
 * is.
 */
function buildObjectHover(
  { analysis, sources }: QueryContext,
  object: LocatedObject,
  offset: number,
  request: Omit<HoverRequest, "now" | "readAt" | "masking">,
  problem?: string,
): TracedHover | undefined {
  const { file, yamlDocument, objectIndex, summary } = object;
  const documentOffset = mapOffsetToLastParse(yamlDocument.lastValidParse, offset - yamlDocument.start);
  const isLiveObjectView = usesEmbeddedManagedFields(sources.live, file, summary);
  if (!isLiveObjectView && isComparedWithLive(summary, file.role)) {
    const snapshot = analysis.getSnapshot(object);
    if (snapshot === undefined) return undefined;
    const objectFindings = analysis
      .getDocumentAnalysis(file, yamlDocument)
      .findings.filter((entry) => entry.objectIndex === objectIndex);
    const hover = buildHover(
      hasUnparsedRanges(yamlDocument) ? withoutPrediction(snapshot) : snapshot,
      documentOffset,
      objectFindings.map(({ finding }) => finding),
      {
        now: sources.clock(),
        readAt: sources.live.readAt(file.target, summary.key),
        masking: decideSnapshotMasking(snapshot, analysis.getSecrets(file)),
        ...request,
      },
    );
    const locatedHover = locateHover(yamlDocument, hover);
    const [firstFinding] = hover?.findings ?? [];
    if (locatedHover?.range === undefined || firstFinding === undefined) return locatedHover;
    // The finding's range may cover a different word than the hovered one.
    const { start } = shiftRange(
      mapRangeToCurrentText(yamlDocument.lastValidParse, firstFinding.range),
      yamlDocument.start,
    );
    if (locatedHover.actions.includes("resolve")) return { ...locatedHover, fixLinksOffset: start };
    const fixes = listFixesInRange(analysis, file, { start, end: start }, listHoverLinkFixes).filter(approveUnrendered);
    return { ...locatedHover, fixes: selectHoverLinkFixes(fixes), fixLinksOffset: start };
  }
  const document = sources.documentCache.document(yamlDocument);
  const parsedObject = document.objects[objectIndex];
  if (parsedObject === undefined) return undefined;
  if (isLiveObjectView) {
    const kind = sources.kinds.getKindInfo(file.target, parsedObject.apiVersion, parsedObject.kind);
    const hoverContext = { document, object: parsedObject, kind, now: sources.clock(), names: file.names };
    return locateHover(
      yamlDocument,
      buildLiveObjectHover(hoverContext, decodeLiveObject(parsedObject.value), documentOffset, request),
    );
  }
  const reason = problem ?? explainSkippedFileRole(file.role) ?? summary.namelessReason;
  return reason === undefined
    ? undefined
    : {
        markdown: formatNotChecked(escapeMarkdown(reason)),
        range: undefined,
        actions: [],
        fixes: [],
        fixLinksOffset: offset,
      };
}

/**
 * Selects the fixes that a hover offers as links. A link normally identifies its fix by the fix's title. The fix that
 * cleans up an exported file is identified by its link text instead, since a hover does not compute whole-file fixes.
 */
function selectHoverLinkFixes(fixes: readonly ProposedFix[]): LocatedHover["fixes"] {
  return fixes.flatMap(({ title, link }) =>
    link === undefined ? [] : [{ title: link === exportFixName ? link : title, link }],
  );
}

/** Prepends the dry-run result, if any, to a hover on the whole object. */
function prependDryRunReport(hover: LocatedHover, report: DryRunReport | undefined): LocatedHover {
  if (report === undefined || !hover.actions.includes("verify")) return hover;
  const details = limitDryRunLines(report.details);
  // Keep the line breaks: the server lists each manager on one line and its fields on the next, so on a single line a
  // field would seem to belong to the next manager.
  const summary = limitDryRunLines(report.summary.split("\n")).map((line) => escapeMarkdown(line).replace(/^- /, "• "));
  const lines = [summary.join("  \n"), ...details.map((detail) => `- ${escapeMarkdown(detail)}`)];
  const actions = report.outcome === "failed" ? hover.actions : hover.actions.filter((action) => action !== "verify");
  return { ...hover, markdown: `${lines.join("\n")}\n\n${hover.markdown}`, actions };
}

function limitDryRunLines(lines: readonly string[]): readonly string[] {
  const omittedCount = lines.length - maxDryRunLines;
  return omittedCount > 1 ? [...lines.slice(0, maxDryRunLines), `and ${omittedCount} more`] : lines;
}

/** Disables the apply prediction, which is impossible for a partly parsed document. */
function withoutPrediction(snapshot: Snapshot): Snapshot {
  return { ...snapshot, applier: { decided: false, ask: false, candidates: [], evidence: "does not parse" } };
}

function locateHover(yamlDocument: YamlDocument, hover: Hover | undefined): TracedHover | undefined {
  if (hover === undefined) return undefined;
  const range = shiftRange(mapRangeToCurrentText(yamlDocument.lastValidParse, hover.range), yamlDocument.start);
  const { markdown, linesAboveDiff, actions, traced, mayNameRun, mayNameChange } = hover;
  return {
    markdown,
    linesAboveDiff,
    actions,
    traced,
    mayNameRun,
    mayNameChange,
    range,
    fixes: [],
    fixLinksOffset: range.start,
  };
}
