/** Converts document-relative offsets to file offsets. */
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { type Range, shiftEdits, shiftRange } from "../../../shared/manifest/model.ts";
import type { ObjectFix } from "../../checks/fixes/public.ts";
import type { OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import { mapRangeToCurrentText } from "../openFiles/unfinished.ts";
import type { FileEdits } from "../types/change.ts";
import type { FileFinding, ObjectFinding, ProposedFix, RelatedLocation } from "../types/findings.ts";
import type { DocumentAnalysis } from "./analysis.ts";
import type { ObjectLocation } from "./applySet.ts";

/** Returns a document's findings with file offsets. `index` is the document's position in the file. */
export function locateDocumentFindings(
  analysis: DocumentAnalysis | undefined,
  document: YamlDocument,
  index: number,
): readonly ObjectFinding<FileFinding>[] {
  const toFileRange = (range: Range): Range =>
    shiftRange(mapRangeToCurrentText(document.lastValidParse, range), document.start);
  return (analysis?.findings ?? []).flatMap(({ finding, objectIndex, firstOccurrence: first }) => {
    const objectKey = document.summary?.objects[objectIndex]?.key;
    if (objectKey === undefined) return [];
    const relatedNotes: RelatedLocation[] = finding.related.map(({ message, range }) => ({
      message,
      range: toFileRange(range),
    }));
    if (first)
      relatedNotes.push({
        message: "the first one",
        range: locateFirstLine(first),
        ...(first.uri && { uri: first.uri }),
      });
    return [
      {
        ...finding,
        object: objectKey,
        document: index,
        item: objectIndex,
        range: toFileRange(finding.range),
        related: relatedNotes,
      },
    ];
  });
}

/** Returns the range of an object's first line at its document's current position. */
function locateFirstLine({ document, objectIndex }: ObjectLocation): Range {
  const start = document.summary?.objectRanges[objectIndex]?.start ?? 0;
  const length = document.text.slice(start).search(/\r?\n|$/);
  return shiftRange({ start, end: start + length }, document.start);
}

/** Indexes a document's findings by the key that fixes use to refer to them. */
export function indexFindings(
  findings: readonly ObjectFinding<FileFinding>[],
): ReadonlyMap<string, ObjectFinding<FileFinding>> {
  return new Map(findings.map((finding) => [getFindingKey(finding), finding]));
}

/** Converts a fix to file offsets. `findingsByKey`: the document's findings. */
export function locateFix(
  file: OpenFile,
  document: YamlDocument,
  offer: ObjectFix,
  findingsByKey: ReadonlyMap<string, ObjectFinding<FileFinding>>,
): ProposedFix {
  const findings = offer.resolves.flatMap(
    ({ snapshot, code, path }) =>
      findingsByKey.get(getFindingKey({ item: snapshot.document.objects.indexOf(snapshot.object), code, path })) ?? [],
  );
  return {
    id: offer.id,
    title: offer.title,
    ...(offer.link !== undefined && { link: offer.link }),
    ...(offer.shortTitle !== undefined && { shortTitle: offer.shortTitle }),
    ...(offer.discardsEdit && { discardsEdit: true }),
    preferred: offer.preferred,
    findings,
    files: toOpenFileEdits(file, shiftEdits(offer.edits, document.start)),
    ...(offer.copies !== undefined && { copies: offer.copies }),
    version: file.version,
  };
}

export function toOpenFileEdits({ uri, path = uri, text }: OpenFile, edits: readonly TextEdit[]): readonly FileEdits[] {
  return edits.length === 0 ? [] : [{ path, uri, text, edits }];
}

function getFindingKey({ item, code, path }: Pick<ObjectFinding<FileFinding>, "item" | "code" | "path">): string {
  return `${item} ${code} ${printPath(path)}`;
}
