import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { parseYamlDocumentAt, setValueInYamlText } from "../../../../shared/manifest/setValue.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { type FieldChange, withLiveValue } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import type { Candidate, EditedText } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { findOwnTemplate } from "./templateLine.ts";
import { transferChange } from "./transferChange.ts";

/** Limits the YAML documents in which an edit is tried, since verifying each edit renders the unit. */
const maxDocuments = 4;

export function guessDeclaringFileEdits({ unit, object, snapshot, field }: PendingChange): readonly Candidate[] {
  return unit.release === undefined ? [] : listDeclaringFileEdits(unit, object, snapshot, field).map(toGuess);
}

export function listDeclaringFileEdits(
  unit: RenderedUnit,
  object: RenderedObject,
  snapshot: Snapshot,
  change: FieldChange,
): readonly EditedText[] {
  const { release, rendering } = unit;
  const { type } = snapshot.kind;
  const origin = object.sources.get("");
  const file = release !== undefined ? findOwnTemplate(unit, object) : origin?.isDeclaration ? undefined : origin?.file;
  const fileText = rendering.files.get(file ?? "");
  if (origin === undefined || file === undefined || fileText === undefined || object.chartEntry !== undefined)
    return [];
  const rendered = valueAtPath(object.value, change.path, type);
  // Do not add a field to the template if the release has its own values: other releases may share the chart.
  if (rendered === undefined && (release?.values.length ?? 0) > 0) return [];

  const { text, restoreActions } =
    release === undefined ? { text: fileText, restoreActions: String } : hideTemplateActions(fileText);
  const starts = release === undefined ? [origin.value.start] : splitDocuments(text).map(({ start }) => start);
  const edits = starts.flatMap((start) => {
    const document = parseYamlDocumentAt(text, start)?.value;
    if (document === undefined || stringAt(document, "kind") !== snapshot.object.kind) return [];
    const written = valueAtPath(document, change.path, type);
    const live = change.live === undefined ? undefined : transferChange(written, rendered, change.live);
    if (change.live === undefined ? written === undefined : live === undefined) return [];
    const editedDocument = withLiveValue(
      document,
      { path: change.path, live },
      type,
      getUpToDateLiveObject(snapshot.live),
    );
    const editedText = setValueInYamlText(text, start, [], editedDocument);
    const restoredText = editedText && restoreActions(editedText);
    return restoredText ? [{ file, text: restoredText }] : [];
  });
  return edits.slice(0, maxDocuments);
}

interface PlainTemplate {
  readonly text: string;
  /**
   * Puts the template actions back into the edited text. Returns undefined if the edit moved or removed a line that
   * consists of actions, since that line may hold the `if` or `end` for other lines.
   */
  readonly restoreActions: (editedText: string) => string | undefined;
}

/** Makes a template readable as YAML: a line of actions becomes a comment, and any other action a word. */
function hideTemplateActions(template: string): PlainTemplate {
  const actions: string[] = [];
  let textWithWords = "";
  let offset = 0;
  for (let start = template.indexOf("{{"); start >= 0; start = template.indexOf("{{", offset)) {
    const end = template.indexOf("}}", start);
    if (end < 0) break;
    textWithWords += `${template.slice(offset, start)}__action${actions.length}__`;
    offset = end + 2;
    actions.push(template.slice(start, offset));
  }
  const lines = (textWithWords + template.slice(offset)).split("\n");
  const isActionLine = (line: string): boolean =>
    line.trim() !== "" && line.replace(actionWordPattern, "").trim() === "";
  const text = lines
    .map((line) => (isActionLine(line) ? line.replace("__action", `${commentMark}__action`) : line))
    .join("\n");
  const listActionLines = (candidate: string): string =>
    candidate
      .split("\n")
      .filter((line) => line.includes(commentMark))
      .join();
  return {
    text,
    restoreActions: (editedText) =>
      listActionLines(editedText) === listActionLines(text)
        ? editedText
            .replaceAll(commentMark, "")
            .replace(actionWordPattern, (word, index: string) => actions[Number(index)] ?? word)
        : undefined,
  };
}

const actionWordPattern = /__action(\d{1,9})__/g;
const commentMark = "#__line";
