/**
 * Plans the objects of an analyzed file. A source map says where they are written: for a plain manifest, in the file
 * itself.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { type Range, shiftRange } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { admissionNote } from "../../../shared/ownership/wording/admissionText.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import { explainUncompared } from "../analysis/hooks.ts";
import { locateDocumentFindings } from "../analysis/locations.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding, PlanFinding } from "../types/findings.ts";
import type { Gap } from "../types/plan.ts";
import type { ObjectOutcome, PlannedObject } from "../types/plannedObject.ts";
import type { PlanOptions } from "../types/planOptions.ts";
import type { SkippedDocument } from "../types/session.ts";
import { getPlanFileName, type PlanContext, type PlanFragment } from "./fragment.ts";
import { recallOutline, rememberOutline } from "./outlineCache.ts";
import { listSkippedDocuments } from "./skipping.ts";
import { predictBeforeAfterStates } from "./states.ts";

/**
 * Maps positions in the analyzed text to the user's source files. `document` is the index of a YAML document in the
 * analyzed text.
 */
export interface SourceMap {
  readonly texts: ReadonlyMap<string, string>;
  locateObject(document: number, range: Range): SourceLocation;
  locateField(document: number, snapshot: Snapshot, path: FieldPath): SourceLocation | undefined;
  /** Undefined for a finding that is not reported. */
  locateFinding(finding: ObjectFinding<FileFinding>): ObjectFinding<PlanFinding> | undefined;
}

export function planFile(
  context: PlanContext,
  file: OpenFile,
  options: PlanOptions,
  sourceMap: SourceMap = createIdentitySourceMap(context, file),
): PlanFragment {
  const { analysis, sources } = context;

  function planObject(
    object: LocatedObject,
    document: number,
    outcome: ObjectOutcome,
    locatedFindings: readonly ObjectFinding<FileFinding>[],
  ): PlannedObject {
    const findings = locatedFindings
      .flatMap((finding) => sourceMap.locateFinding(finding) ?? [])
      // The first `localeCompare` of a process takes 10 ms to load the collation tables.
      .sort((a, b) => (a.file === b.file ? 0 : a.file.localeCompare(b.file)) || a.range.start - b.range.start);
    const dryRunReport = context.getDryRun(object);
    const plannedObject: PlannedObject = {
      ...outcome,
      ...sourceMap.locateObject(document, shiftRange(object.range, object.yamlDocument.start)),
      object: object.summary.key,
      findings,
      ...(dryRunReport && { verified: dryRunReport }),
    };
    const hasDetails = options.detailsFor?.(plannedObject) !== false;
    const snapshot =
      hasDetails && (options.states || options.snapshots)
        ? analysis.getSnapshots(file, object.yamlDocument)[object.objectIndex]
        : undefined;
    if (snapshot === undefined) return plannedObject;
    return {
      ...plannedObject,
      ...(options.states && {
        states: predictBeforeAfterStates(snapshot, (path) => sourceMap.locateField(document, snapshot, path)),
      }),
      ...(options.snapshots && { snapshot }),
    };
  }

  const analyzedDocuments = analysis.getFileAnalysis(file);
  const objects: PlannedObject[] = [];
  const isOutline = options.objectFindings === false;
  // A cached outline has none of the details that a later caller may ask for.
  const usesCache = isOutline && !(options.snapshots || options.states);
  const skippedDocuments = file.parts.flatMap((yamlDocument, document) => {
    const cachedObjects = usesCache ? recallOutline(context, yamlDocument, analyzedDocuments[document]) : undefined;
    if (cachedObjects !== undefined) {
      for (const object of cachedObjects) objects.push(object);
      return [];
    }
    const locatedObjects = analysis.listObjects(file, yamlDocument);
    const firstIndex = objects.length;
    const allFindings = locateDocumentFindings(analyzedDocuments[document], yamlDocument, document);
    // An outline keeps every finding that can bear on the verdict.
    const findings = isOutline ? allFindings.filter(({ severity }) => severity !== "hint") : allFindings;
    const skipReasons = listSkippedDocuments(sources, file, yamlDocument, undefined);
    const skipReasonsByOffset = new Map(skipReasons.map((skipReason) => [skipReason.range.start, skipReason]));
    const attachedReasons = new Set<unknown>();
    for (const object of locatedObjects) {
      const outcome = analyzedDocuments[document]?.outcomes[object.objectIndex];
      if (outcome === undefined) continue;
      const reason =
        explainUncompared(sources, file, object.summary) === undefined
          ? undefined
          : skipReasonsByOffset.get(object.range.start + yamlDocument.start);
      attachedReasons.add(reason);
      const objectFindings = findings.filter(({ item }) => item === object.objectIndex);
      objects.push(
        planObject(
          object,
          document,
          reason === undefined ? outcome : toNamelessObjectOutcome(outcome, reason),
          objectFindings,
        ),
      );
    }
    if (usesCache && skipReasons.length === 0)
      rememberOutline(yamlDocument, {
        analysis: analyzedDocuments[document],
        locatedObjects,
        objects: objects.slice(firstIndex),
      });
    return skipReasons.flatMap((skipReason) =>
      attachedReasons.has(skipReason) ? [] : { ...skipReason, ...sourceMap.locateObject(document, skipReason.range) },
    );
  });
  const hasUnreadRelease = objects.some(
    ({ release, live, isReleaseMissing }) => release?.isKnown === false && live?.state === "live" && !isReleaseMissing,
  );
  const notes = [...noteMissingSchemas(objects)];
  if (hasUnreadRelease) notes.unshift(estimatedRemovalsNote);
  if (objects.some(({ admittedPaths, verified }) => admittedPaths && !verified?.accepted)) notes.push(admissionNote);
  if (objects.some(({ rows }) => rows?.some(({ lacksBase }) => lacksBase))) notes.push(missingBaseNote);
  return {
    objects,
    gaps: [
      ...skippedDocuments.flatMap(({ cause, kinds, reason, nextStep = pipeManifestAdvice, file, range }) =>
        cause === undefined ? [] : { cause, ...(kinds && { kinds }), reason, nextStep, file, range },
      ),
      ...objects.filter(({ caveats }) => caveats?.length).flatMap(listCaveatGaps),
    ],
    notes,
    leftOut: skippedDocuments.filter(({ cause }) => cause === undefined),
    warnings: file.configWarnings,
    texts: sourceMap.texts,
  };
}

/** Notes the new objects without a schema in a simulated cluster. A real cluster would have supplied their CRDs. */
function noteMissingSchemas(objects: readonly PlannedObject[]): readonly string[] {
  const kinds = objects.flatMap(({ object, action, schemaSource, live }) => {
    const isSimulated =
      live !== undefined && "source" in live && live.source.from === "cluster" && live.source.isSimulated;
    return isSimulated && schemaSource === "deduced" && action === "create" ? object.kind : [];
  });
  const subject = `${formatCount(kinds.length, "new object")} had no schema (${formatList([...new Set(kinds)])})`;
  return kinds.length === 0 ? [] : [`${subject}, so only metadata was checked. Pass the CRDs with --crds`];
}

function listCaveatGaps({ caveats = [], object, file, range }: PlannedObject): readonly Gap[] {
  return caveats.map((caveat) => ({
    ...caveat,
    reason: `${formatObjectKey(object)}: ${caveat.reason}`,
    kinds: caveat.kinds ?? [object.kind],
    file,
    range,
  }));
}

/** Helm 3 removes fields based on its last release, which the live object doesn't reveal. */
export const estimatedRemovalsNote = "removed fields are estimated, since Helm's last release was not read";

const pipeManifestAdvice = "Pipe the final manifest into: kubectl ownership check -f -";

/**
 * Adjusts the outcome of an object that cannot be looked up by name. A hook or an object with a generated name is
 * created on every apply. A name with a placeholder could be any object, so it is not checked.
 */
function toNamelessObjectOutcome(
  { notChecked: _, ...outcome }: ObjectOutcome,
  { reason, cause }: SkippedDocument,
): ObjectOutcome {
  const unnamedOutcome = { ...outcome, unnamed: reason, notJudged: [] };
  if (outcome.action === "fail") return unnamedOutcome;
  return cause
    ? { ...unnamedOutcome, notChecked: { cause, reason, nextStep: pipeManifestAdvice } }
    : { ...unnamedOutcome, action: "create" };
}

function createIdentitySourceMap(context: PlanContext, openFile: OpenFile): SourceMap {
  const file = getPlanFileName(openFile);
  const documentOffsets = openFile.parts.map(({ start }) => start);
  return {
    texts: new Map([[file, openFile.text]]),
    locateObject: (_, range) => ({ file, range }),
    locateField(document, { object, kind }, path) {
      const fieldLocation = findFieldLocations(object, path, kind.type).at(-1);
      return (
        fieldLocation && {
          file,
          range: shiftRange(fieldLocation.key ?? fieldLocation.value, documentOffsets[document] ?? 0),
        }
      );
    },
    locateFinding: (finding) => ({
      ...finding,
      file,
      related: finding.related.map(({ message, range, uri }) => ({
        message,
        range,
        file: uri === undefined ? file : (context.sources.openFiles.get(uri)?.path ?? uri),
      })),
    }),
  };
}

const missingBaseNote =
  "the last applied version is not known, so a field that the apply adds may have been removed in the cluster on purpose. The full Git history would tell";
