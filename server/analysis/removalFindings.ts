/** Locates the findings about removed objects, which have no text of their own. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { RemovedObject } from "../../shared/ownership/applyPolicy.ts";
import { composeHeadline } from "../../shared/ownership/finding.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { LiveSource } from "../../shared/ownership/snapshot.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import type { MissingObject, RenderedKey } from "../deployers/inventory.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { escapeMarkdown } from "../features/markdown.ts";
import { readObjectKey } from "../live/liveStore.ts";
import type { LocatedFinding, LocatedHover } from "../model/session.ts";
import { createDisablingValueFinder } from "../render/helm/disablingValue.ts";
import { createTextFinding } from "../rules/check.ts";
import { describeRemoval, explainRemoval, removesObject } from "../rules/removesObject.ts";
import { findRenderingChart, type IncludedChart, listIncludedCharts, locateChartLine } from "./chartLines.ts";

interface RemovalLocation {
  readonly file: string;
  /** Without a range, the finding is shown at the top of the file. */
  readonly range?: Range;
  /** Set if no value is known to cause the removal, so that an edit of another file may have. */
  readonly isCauseUnknown?: true;
}

export interface Removal extends MissingObject, RemovedObject, RemovalLocation {
  readonly source: LiveSource;
}

export interface UnitSummary {
  readonly objects: readonly RenderedKey[];
  /** The apply may send more objects of these kinds. */
  readonly incompleteKinds: readonly string[];
  /** Where a finding about the whole unit is shown. */
  readonly defaultLocation: RemovalLocation;
  readonly includedCharts: readonly IncludedChart[];
  /** The value that keeps a chart from rendering an object. */
  readonly findCause: ((key: ObjectKey) => SourceLocation | undefined) | undefined;
}

/** `applied`: the file itself, or the rendering that it is an input of. */
export interface RemovalFindings {
  /** An object that another one replaces is reported at that one instead, by the rule. */
  findingsIn(file: OpenFile, applied: OpenFile): readonly LocatedFinding[];
  /** The findings that belong in another file, `origin`, and that `findingsIn` leaves out. They are moved to the top of `file`. */
  listMovedFrom(origin: string, file: OpenFile, applied: OpenFile): readonly LocatedFinding[];
  hoverAt(file: OpenFile, applied: OpenFile, offset: number): LocatedHover | undefined;
  /** The number of deleted objects, and a sentence that describes them. */
  summarizeDeletions(applied: OpenFile): { readonly count: number; readonly reason: string } | undefined;
}

export function summarizeUnit(rendered: RenderedUnit): UnitSummary {
  const { path, rendering, release, unit } = rendered;
  const { files } = rendering;
  const objects = rendering.objects.map(({ value, sources }) => ({ ...readObjectKey(value), file: sources.get("")?.file }));
  const file = files.has(path) ? path : release === undefined ? objects[0]?.file : undefined;
  // The file of a deployer object may hold other documents above it.
  const isDeclaration = file === undefined || (unit.declaration !== undefined && file === unit.declaredAt.file);
  // The templates are read only once an object is missing.
  const getFinder = memoize((chart: NonNullable<typeof release>) => createDisablingValueFinder(chart, files));
  return {
    objects,
    incompleteKinds: rendering.leftOut?.flatMap(({ kinds = [] }) => kinds) ?? [],
    defaultLocation: (release && locateChartLine(release, files)) ?? (isDeclaration ? unit.declaredAt : { file }),
    includedCharts: listIncludedCharts(rendered),
    findCause: release && ((key) => getFinder(release)(key)),
  };
}

/** Where the removal of a live object is shown if no value causes it. */
export function locateWithoutCause({ includedCharts, defaultLocation }: UnitSummary, live: Value): RemovalLocation {
  const { file, range } = findRenderingChart(includedCharts, live) ?? defaultLocation;
  return { file, ...(range && { range }), isCauseUnknown: true };
}

export function createRemovalFindings(
  documentCache: DocumentCache,
  getRemovals: (applied: OpenFile) => readonly Removal[],
): RemovalFindings {
  /** Whether the user may just have removed the object by editing this file. */
  function wasRemovedIn(file: OpenFile, { key, isCauseUnknown }: Removal): boolean {
    const [opened = []] = file.earlierParts;
    if (opened === file.parts || !isCauseUnknown) return false;
    // An overlay may put a prefix or suffix around the name.
    const isMatch = ({ key: own }: { readonly key: ObjectKey }): boolean => own.kind === key.kind && key.name.includes(own.name);
    const countIn = (parts: OpenFile["parts"]): number =>
      parts.flatMap((part) => documentCache.summary(part).objects).filter(isMatch).length;
    return ["kustomization", "values", "template"].includes(file.role.kind) || countIn(opened) > countIn(file.parts);
  }

  function findingsIn(file: OpenFile, applied: OpenFile): readonly LocatedFinding[] {
    const isHere = (one: Removal): boolean =>
      one.successor === undefined
        ? one.file === file.path || wasRemovedIn(file, one)
        : one.successor.file !== file.path && wasRemovedIn(file, one);
    return getRemovals(applied).flatMap((removal) => (isHere(removal) ? (locateRemoval(file, removal) ?? []) : []));
  }

  return {
    findingsIn,
    listMovedFrom: (origin, file, applied) =>
      getRemovals(applied)
        .filter((one) => one.file === origin && one.successor === undefined && !wasRemovedIn(file, one))
        .flatMap((removal) => locateRemoval(file, removal) ?? []),
    hoverAt(file, applied, offset) {
      const finding = findingsIn(file, applied).find(({ range }) => range.start <= offset && offset <= range.end);
      const removal = getRemovals(applied).find(({ key }) => key === finding?.object);
      if (finding === undefined || removal === undefined) return undefined;
      return {
        markdown: explainRemoval(removal).map(escapeMarkdown).join("  \n"),
        range: finding.range,
        actions: [],
        fixes: [],
        linksAt: offset,
      };
    },
    summarizeDeletions(applied) {
      const deleted = getRemovals(applied).filter(({ keptBecause }) => keptBecause === undefined);
      return deleted.length === 0 ? undefined : { count: deleted.length, reason: composeHeadline(describeRemoval(deleted, undefined)) };
    },
  };
}

/** Undefined where the user ignores the finding. */
export function locateRemoval(file: OpenFile, removal: Removal): LocatedFinding | undefined {
  const finding = createTextFinding(file, removesObject, {
    ...describeRemoval([removal], removal.source),
    range: (removal.file === file.path ? removal.range : undefined) ?? findHead(file),
  });
  return finding && { ...finding, object: removal.key, document: 0, item: 0 };
}

/** The key `resources` of a kustomization, else the first key of the file. */
export function findHead({ text, role }: OpenFile): Range {
  const found = (role.kind === "kustomization" ? /^resources/m.exec(text) : null) ?? /^\w+/m.exec(text);
  return found === null ? { start: 0, end: 0 } : { start: found.index, end: found.index + found[0].length };
}
