/** Plans the objects of an analyzed file. A source map says where they are written: for a plain manifest, in the file itself. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { locateDocumentFindings, shiftRange } from "../analysis/locations.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import { isCompared } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile } from "../documents/openFile.ts";
import type { ObjectOutcome, PlannedFinding, PlannedFix, PlannedObject, PlanOptions } from "../model/plan.ts";
import type { LocatedFinding } from "../model/session.ts";
import { getPlanFileName, type PlanContext, type PlanFragment, selectFixes } from "./fragment.ts";
import { listSkippedDocuments } from "./skipping.ts";
import { predictStates } from "./states.ts";

/** From the analyzed text to the user's files. `document` is the index of a YAML document in that text. */
export interface SourceMap {
  readonly texts: ReadonlyMap<string, string>;
  locateObject(document: number, range: Range): SourceLocation;
  locateField(document: number, snapshot: Snapshot, path: FieldPath): SourceLocation | undefined;
  locateFinding(finding: LocatedFinding): PlannedFinding;
  listFixes(finding: PlannedFinding): readonly PlannedFix[];
}

export function planFile(
  context: PlanContext,
  file: OpenFile,
  options: PlanOptions,
  sourceMap: SourceMap = createIdentityMap(context, file),
): PlanFragment {
  const { analysis, sources } = context;

  function planObject(object: LocatedObject, document: number, outcome: ObjectOutcome, found: readonly LocatedFinding[]): PlannedObject {
    const findings = found.map(sourceMap.locateFinding).sort((a, b) => a.file.localeCompare(b.file) || a.range.start - b.range.start);
    const verified = context.getDryRun(object);
    const planned: PlannedObject = {
      ...(verified?.accepted === false ? asRefused(outcome) : outcome),
      ...sourceMap.locateObject(document, shiftRange(object.range, object.part.start)),
      object: object.summary.key,
      findings,
      ...(verified && { verified }),
    };
    if (options.detailsFor?.(planned) === false) return planned;
    const snapshot = options.states || options.snapshots ? analysis.snapshots(file, object.part)[object.item] : undefined;
    return {
      ...planned,
      ...(options.fixes && { findings: findings.map((finding) => ({ ...finding, fixes: sourceMap.listFixes(finding) })) }),
      ...(snapshot && options.states && { states: predictStates(snapshot, (path) => sourceMap.locateField(document, snapshot, path)) }),
      ...(snapshot && options.snapshots && { snapshot }),
    };
  }

  const analyzed = analysis.getFile(file);
  const objects: PlannedObject[] = [];
  const skipped = file.parts.flatMap((part, document) => {
    const findings = locateDocumentFindings(analyzed[document], part, document);
    const reasons = listSkippedDocuments(sources, file, part, undefined);
    const byRange = new Map(reasons.map((one) => [one.range.start, one]));
    const listed = new Set<unknown>();
    for (const object of analysis.objects(file, part)) {
      const outcome = analyzed[document]?.outcomes[object.item];
      if (outcome === undefined) continue;
      const reason = isCompared(object.summary, file.role) ? undefined : byRange.get(object.range.start + part.start);
      listed.add(reason);
      const own = findings.filter(({ item }) => item === object.item);
      objects.push(planObject(object, document, reason === undefined ? outcome : asUnnamed(outcome, reason), own));
    }
    return reasons.flatMap((one) => (listed.has(one) ? [] : { ...one, ...sourceMap.locateObject(document, one.range) }));
  });
  return {
    objects,
    gaps: skipped
      .filter(({ isApplied }) => isApplied)
      .map(({ reason, nextStep = pipeResult, file, range }) => ({ reason, nextStep, file, range })),
    leftOut: skipped.filter(({ isApplied }) => !isApplied),
    warnings: file.ruleWarnings,
    texts: sourceMap.texts,
  };
}

/** The server's answer to a dry run overrides the prediction. */
function asRefused({ notChecked: _, ...outcome }: ObjectOutcome): ObjectOutcome {
  return { ...outcome, action: "fail" };
}

const pipeResult = "Pipe the final manifest into: kubectl ownership check -f -";

/** A hook or a generated name is created each time. A name with a placeholder may be any object. */
function asUnnamed(
  { notChecked: _, ...outcome }: ObjectOutcome,
  { reason, isApplied }: { readonly reason: string; readonly isApplied?: boolean },
): ObjectOutcome {
  const unnamed = { ...outcome, unnamed: reason, notJudged: [] };
  if (outcome.action === "fail") return unnamed;
  return isApplied ? { ...unnamed, notChecked: { reason, nextStep: pipeResult } } : { ...unnamed, action: "create" };
}

function createIdentityMap(context: PlanContext, open: OpenFile): SourceMap {
  const file = getPlanFileName(open);
  const starts = open.parts.map(({ start }) => start);
  return {
    texts: new Map([[file, open.text]]),
    locateObject: (_, range) => ({ file, range }),
    locateField(document, { object, kind }, path) {
      const found = locate(object, path, kind.type).at(-1);
      return found && { file, range: shiftRange(found.key ?? found.value, starts[document] ?? 0) };
    },
    locateFinding: (finding) => ({
      ...finding,
      file,
      related: finding.related.map(({ message, range, uri }) => ({
        message,
        range,
        file: uri === undefined ? file : context.getFileName(uri),
      })),
    }),
    listFixes: ({ range, code }) => selectFixes(context.fixesAt(open, range), code, file),
  };
}
