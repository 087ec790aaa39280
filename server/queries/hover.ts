/** The hover at an offset of an open file. */

import { decodeLive, type Snapshot } from "../../shared/ownership/snapshot.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { listFixesInRange } from "../analysis/fileFixes.ts";
import { shiftRange, touches } from "../analysis/locations.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import { isCompared } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { isReadWithGaps, mapOffsetToLastParse, mapRangeToCurrentText } from "../documents/unfinished.ts";
import { buildHover, buildLiveObjectHover, type Hover } from "../features/hover.ts";
import { escapeMarkdown } from "../features/markdown.ts";
import { listLinkedFixes } from "../fixes/fixes.ts";
import { showsOwnManagedFields } from "../live/dumps.ts";
import type { LocatedFix, LocatedHover, Session, VerifyReport } from "../model/session.ts";
import { describeSkippedRole, formatNotChecked } from "../plan/skipping.ts";
import type { Build } from "../units/builds.ts";
import { adaptHoverToSource, describeOverriddenValue, findRenderedFieldAt } from "../units/sourceHover.ts";
import { listFindingsFromFile } from "../units/sourceLocations.ts";
import { isRenderedPosition, type QueryContext } from "./context.ts";
import { listRenderedFixes } from "./fixes.ts";

/** The longest that a hover waits for a live object. */
const hoverWaitMs = 250;
/** How many differences between a dry run and the prediction a hover lists. */
const maxDetails = 5;

export type HoverQueries = Pick<Session, "hoverAt">;

export function createHoverQueries(context: QueryContext): HoverQueries {
  const { open, analysis, builds, sources, verifications, readyWhileTyping, findBuildAt, findPositionAt } = context;
  const { live, documentCache } = sources;

  return {
    async hoverAt(uri, offset) {
      await readyWhileTyping();
      const file = open.get(uri);
      const overlay = file && chooseOverlay(context, file, offset);
      const build = overlay ?? (file && findBuildAt(file, offset));
      const pruned = file && findRemovalHover(context, file, build, offset);
      if (pruned !== undefined) return pruned;
      const replaced = file && build && describeOverriddenValue(analysis, documentCache, build, file, offset);
      if (replaced !== undefined) return replaced;
      const position = file && (overlay ? findRenderedFieldAt(analysis, overlay, file, offset) : findPositionAt(file, offset));
      if (file === undefined || position === undefined) return undefined;
      // A kustomization line that sets no field belongs to no object.
      if (file.role.kind === "kustomization" && isRenderedPosition(position) && position.range.start === position.range.end)
        return undefined;
      const { version } = file;
      const { object } = position;
      const { role, target } = object.file;
      if (isCompared(object.summary, role) && live.answer(target, object.summary.key).state === "pending") {
        await Promise.race([live.fetch(target, object.summary.key, true), new Promise((resolve) => setTimeout(resolve, hoverWaitMs))]);
      }
      if (open.get(uri) !== file || file.version !== version) return undefined;
      const found = buildObjectHover(analysis, sources, object, position.offset, builds.getProblem(file));
      if (build !== undefined && found !== undefined && isRenderedPosition(position))
        return adaptHoverToSource(
          found,
          position,
          build,
          selectLinkedFixes(listRenderedFixes(context, build, file, position.range, false)),
        );
      return found && prependDryRunReport(found, verifications.getReport(object));
    },
  };
}

/** Of several overlays that may apply a file, the one with an error at the offset, or else the first. The hover names it. */
function chooseOverlay({ analysis, builds }: QueryContext, file: OpenFile, offset: number): Build | undefined {
  const overlays = builds.listCandidates(file);
  return overlays.find((build) => hasErrorAt(analysis, build, file, offset)) ?? overlays[0];
}

function hasErrorAt(analysis: Analysis, build: Build, file: OpenFile, offset: number): boolean {
  return listFindingsFromFile(analysis, build, file).some(
    ({ range, severity }) => severity === "error" && touches(range, { start: offset, end: offset }),
  );
}

/** A chart's version line can carry both a deletion and an error. The error comes first, since its hover links to the fixes. */
function findRemovalHover(
  { analysis, builds, sources: { pruning } }: QueryContext,
  file: OpenFile,
  build: Build | undefined,
  offset: number,
): LocatedHover | undefined {
  const applied = [build?.file ?? file, ...builds.listConfiguredBy(file).map((one) => one.file)];
  const [hover] = applied.flatMap((one) => pruning.hoverAt(file, one, offset) ?? []);
  return hover !== undefined && build !== undefined && hasErrorAt(analysis, build, file, offset) ? undefined : hover;
}

/** `problem`: why the object's rendered form is unknown. */
function buildObjectHover(
  analysis: Analysis,
  sources: SnapshotSources,
  object: LocatedObject,
  offset: number,
  problem?: string,
): LocatedHover | undefined {
  const { file, part, item, summary } = object;
  const within = mapOffsetToLastParse(part.lastValidParse, offset - part.start);
  const isView = showsOwnManagedFields(sources.live, file, summary);
  if (!isView && isCompared(summary, file.role)) {
    const snapshot = analysis.snapshot(object);
    if (snapshot === undefined) return undefined;
    const objectFindings = analysis.getFile(file)[file.parts.indexOf(part)]?.findings.filter((found) => found.item === item) ?? [];
    const found = buildHover(
      isReadWithGaps(part) ? withoutPrediction(snapshot) : snapshot,
      within,
      objectFindings.map(({ finding }) => finding),
      { now: sources.clock(), readAt: sources.live.readAt(file.target, summary.key) },
    );
    const located = locateHover(part, found);
    const [first] = found?.findings ?? [];
    if (located?.range === undefined || first === undefined) return located;
    // The finding's range may cover a different word than the hovered one.
    const { start } = shiftRange(mapRangeToCurrentText(part.lastValidParse, first.range), part.start);
    const fixes = listFixesInRange(analysis, file, { start, end: start }, undefined, listLinkedFixes);
    return { ...located, fixes: selectLinkedFixes(fixes), linksAt: start };
  }
  const document = sources.documentCache.document(part);
  const own = document.objects[item];
  if (own === undefined) return undefined;
  if (isView) {
    const common = {
      document,
      object: own,
      kind: sources.kinds.info(file.target, own.apiVersion, own.kind),
      now: sources.clock(),
      names: file.names,
    };
    return locateHover(part, buildLiveObjectHover(common, decodeLive(own.value), within));
  }
  const reason = problem ?? describeSkippedRole(file.role) ?? summary.namelessReason;
  return reason === undefined
    ? undefined
    : { markdown: formatNotChecked(escapeMarkdown(reason)), range: undefined, actions: [], fixes: [], linksAt: offset };
}

/** Selects the fixes that a hover offers as links. */
function selectLinkedFixes(fixes: readonly LocatedFix[]): LocatedHover["fixes"] {
  return fixes.flatMap(({ title, link }) => (link === undefined ? [] : [{ title, link }]));
}

/** Prepends the dry-run result, if any, to a hover on the whole object. */
function prependDryRunReport(found: LocatedHover, report: VerifyReport | undefined): LocatedHover {
  if (report === undefined || !found.actions.includes("verify")) return found;
  const more = report.details.length - maxDetails;
  const details = [...report.details.slice(0, maxDetails), ...(more > 0 ? [`and ${more} more`] : [])];
  // The server lists each manager on one line and its fields on the next: joined, a field would seem to belong to the next manager.
  const summary = report.summary.split("\n").map((line) => escapeMarkdown(line).replace(/^- /, "• "));
  const lines = [summary.join("  \n"), ...details.map((detail) => `- ${escapeMarkdown(detail)}`)];
  const actions = report.outcome === "failed" ? found.actions : found.actions.filter((action) => action !== "verify");
  return { ...found, markdown: `${lines.join("\n")}\n\n${found.markdown}`, actions };
}

/** Disables the apply prediction, which is impossible for a partly parsed document. */
function withoutPrediction(snapshot: Snapshot): Snapshot {
  return { ...snapshot, applier: { decided: false, ask: false, candidates: [], evidence: "does not parse" } };
}

function locateHover(part: YamlDocument, found: Hover | undefined): LocatedHover | undefined {
  if (found === undefined) return undefined;
  const range = shiftRange(mapRangeToCurrentText(part.lastValidParse, found.range), part.start);
  return { markdown: found.markdown, actions: found.actions, range, fixes: [], linksAt: range.start };
}
