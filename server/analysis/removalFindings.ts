/** Chooses source locations for findings about removed objects, which no longer appear in any file. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { PrunedObject } from "../../shared/ownership/applyPolicy.ts";
import { composeHeadline } from "../../shared/ownership/finding.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { LiveSource } from "../../shared/ownership/snapshot.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { MissingObject, RenderedKey } from "../deployers/inventory.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { escapeMarkdown } from "../features/markdown.ts";
import { readObjectKey } from "../live/liveStore.ts";
import type { LocatedFinding, LocatedHover } from "../model/session.ts";
import { createDisablingValueFinder, type DisablingValue } from "../render/helm/disablingValue.ts";
import { createTextFinding } from "../rules/check.ts";
import { describeRemoval, explainRemoval, removesObject } from "../rules/removesObject.ts";
import { findRenderingChart, type IncludedChart, listIncludedCharts, locateChartLine } from "./chartLines.ts";

interface RemovalLocation {
  readonly file: string;
  /** Without a range, the finding is shown at the top of the file. */
  readonly range?: Range;
  /** Set if no Helm value is known to cause the removal. An edit in another file may then be the cause. */
  readonly isCauseUnknown?: true;
  readonly causeValue?: DisablingValue["causeValue"];
}

export interface Removal extends MissingObject, PrunedObject, RemovalLocation {
  readonly source: LiveSource;
}

export interface UnitSummary {
  readonly objects: readonly RenderedKey[];
  /** The kinds that were rendered incompletely: the real apply may send more objects of them. */
  readonly incompleteKinds: readonly string[];
  /** Where a finding about the whole unit is shown. */
  readonly defaultLocation: RemovalLocation;
  readonly includedCharts: readonly IncludedChart[];
  /** Finds the Helm value that stops the chart from rendering an object. */
  readonly findCause: ((key: ObjectKey) => DisablingValue | undefined) | undefined;
}

/**
 * Findings and hovers for removed objects. In each method, `appliedFile` is the file itself, or the rendered unit that the file is an input
 * of.
 */
export interface RemovalFindings {
  /** Lists the removal findings to show in `file`. A replaced object is left out: the rule reports it on the object that replaces it. */
  listFindingsIn(file: OpenFile, appliedFile: OpenFile): readonly LocatedFinding[];
  /** Lists the findings that belong in `originPath` and that `listFindingsIn` omits for `file`, relocated to the top of `file`. */
  listMovedFrom(originPath: string, file: OpenFile, appliedFile: OpenFile): readonly LocatedFinding[];
  hoverAt(file: OpenFile, appliedFile: OpenFile, offset: number): LocatedHover | undefined;
  /** The number of deleted objects, and a sentence that describes them. */
  summarizeDeletions(appliedFile: OpenFile): { readonly count: number; readonly reason: string } | undefined;
}

export function summarizeUnit(renderedUnit: RenderedUnit): UnitSummary {
  const { path, rendering, release, unit } = renderedUnit;
  const { files } = rendering;
  const objects = rendering.objects.map(({ value, sources }) => ({ ...readObjectKey(value), file: sources.get("")?.file }));
  const file = files.has(path) ? path : release === undefined ? objects[0]?.file : undefined;
  // The file of a deployer object may hold other documents above it.
  const isDeclaration = file === undefined || (unit.declaration !== undefined && file === unit.declaredAt.file);
  // Create the finder lazily, so that the templates are read only if an object is missing.
  const getFinder = memoize((chart: NonNullable<typeof release>) => createDisablingValueFinder(chart, files));
  return {
    objects,
    incompleteKinds: rendering.leftOut?.flatMap(({ kinds = [] }) => kinds) ?? [],
    defaultLocation: (release && locateChartLine(release, files)) ?? (isDeclaration ? unit.declaredAt : { file }),
    includedCharts: listIncludedCharts(renderedUnit),
    findCause: release && ((key) => getFinder(release)(key)),
  };
}

/** Returns where to report the removal of a live object that cannot be traced to a Helm value. */
export function locateWithoutCause({ includedCharts, defaultLocation }: UnitSummary, liveObject: Value): RemovalLocation {
  const { file, range } = findRenderingChart(includedCharts, liveObject) ?? defaultLocation;
  return { file, ...(range && { range }), isCauseUnknown: true };
}

export function createRemovalFindings(
  documentCache: DocumentCache,
  getRemovals: (appliedFile: OpenFile) => readonly Removal[],
): RemovalFindings {
  /** Whether the user may just have removed the object by editing this file. */
  function wasRemovedIn(file: OpenFile, { key, isCauseUnknown }: Removal): boolean {
    const [documentsAtOpen = []] = file.earlierParts;
    if (documentsAtOpen === file.parts || !isCauseUnknown) return false;
    // An overlay may put a prefix or suffix around the name.
    const isMatch = ({ key: declaredKey }: { readonly key: ObjectKey }): boolean =>
      declaredKey.kind === key.kind && key.name.includes(declaredKey.name);
    const countMatches = (documents: OpenFile["parts"]): number =>
      documents.flatMap((document) => documentCache.summary(document).objects).filter(isMatch).length;
    return ["kustomization", "values", "template"].includes(file.role.kind) || countMatches(documentsAtOpen) > countMatches(file.parts);
  }

  function listFindingsIn(file: OpenFile, appliedFile: OpenFile): readonly LocatedFinding[] {
    const belongsInFile = (removal: Removal): boolean =>
      removal.successor === undefined
        ? removal.file === file.path || wasRemovedIn(file, removal)
        : removal.successor.file !== file.path && wasRemovedIn(file, removal);
    return getRemovals(appliedFile).flatMap((removal) => (belongsInFile(removal) ? (locateRemoval(file, removal) ?? []) : []));
  }

  return {
    listFindingsIn,
    listMovedFrom: (originPath, file, appliedFile) =>
      getRemovals(appliedFile)
        .filter((removal) => removal.file === originPath && removal.successor === undefined && !wasRemovedIn(file, removal))
        .flatMap((removal) => locateRemoval(file, removal) ?? []),
    hoverAt(file, appliedFile, offset) {
      const finding = listFindingsIn(file, appliedFile).find(({ range }) => range.start <= offset && offset <= range.end);
      const removal = getRemovals(appliedFile).find(({ key }) => key === finding?.object);
      if (finding === undefined || removal === undefined) return undefined;
      return {
        markdown: explainRemoval(removal).map(escapeMarkdown).join("  \n"),
        range: finding.range,
        actions: [],
        fixes: [],
        linksAt: offset,
      };
    },
    summarizeDeletions(appliedFile) {
      const deletions = getRemovals(appliedFile).filter(({ keptBecause }) => keptBecause === undefined);
      return deletions.length === 0
        ? undefined
        : { count: deletions.length, reason: composeHeadline(describeRemoval(deletions, undefined)) };
    },
  };
}

/** Creates the finding for a removal, located in `file`. Returns undefined if the user has suppressed it. */
export function locateRemoval(file: OpenFile, removal: Removal): LocatedFinding | undefined {
  const finding = createTextFinding(file, removesObject, {
    ...describeRemoval([removal], removal.source),
    range: (removal.file === file.path ? removal.range : undefined) ?? locateTopKey(file),
  });
  return finding && { ...finding, object: removal.key, document: 0, item: 0 };
}

/** Returns the range of a kustomization's `resources` key, or else of the file's first top-level key. */
export function locateTopKey({ text, role }: OpenFile): Range {
  const keyMatch = (role.kind === "kustomization" ? /^resources/m.exec(text) : null) ?? /^\w+/m.exec(text);
  return keyMatch === null ? { start: 0, end: 0 } : { start: keyMatch.index, end: keyMatch.index + keyMatch[0].length };
}
