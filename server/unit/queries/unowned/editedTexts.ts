/** What files and their objects are after edits that are not written yet. */
import { applyEdits, computeSpanningEdit } from "../../../../shared/manifest/applyEdits.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { simulateEdits } from "../../../checks/fixes/public.ts";
import type { FileAnalyzer } from "../../analysis/analysis.ts";
import type { TextsByPath } from "../../builds/fixes/leave/candidate.ts";
import type { LocatedObject, OpenFile } from "../../openFiles/openFile.ts";
import type { FileEdits } from "../../types/unowned.ts";

export function listEditedTexts(files: readonly FileEdits[]): TextsByPath {
  return new Map(files.map(({ path, text, edits }) => [path, applyEdits(text, edits)]));
}

interface EditedObject {
  readonly snapshot: Snapshot;
  /** The offset of the object's document in the edited text. */
  readonly documentStart: number;
}

/** Returns a function that finds an object of a plain manifest in its edited text. The edits must keep all documents and objects. */
export function simulateEditedFile(
  analysis: FileAnalyzer,
  file: OpenFile,
  editedText: string,
): (object: LocatedObject) => EditedObject | undefined {
  const editedDocuments = splitDocuments(editedText);
  const indexesByDocument = new Map(file.parts.map((document, index) => [document, index]));
  return (object) => {
    const [snapshot, edited] = [analysis.getSnapshot(object), editedDocuments[indexesByDocument.get(object.yamlDocument) ?? -1]];
    if (snapshot === undefined || edited === undefined || editedDocuments.length !== file.parts.length) return undefined;
    const { text } = snapshot.document;
    const [editedSnapshot] =
      text === edited.text ? [snapshot] : (simulateEdits([snapshot], [computeSpanningEdit(text, edited.text)]) ?? []);
    return editedSnapshot && { snapshot: editedSnapshot, documentStart: edited.start };
  };
}
