/** Converts between the edits of a change and whole texts, which strategies write and renderers read. */

import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { computeTextEdits } from "../../checks/resolutions/public.ts";
import type { Change, FileEdits } from "../types/change.ts";
import type { CandidateTexts } from "./candidate.ts";

export const noChange: Change = { files: [], targetIds: new Set(), commands: new Map(), options: [] };

export function listEditedTexts(files: readonly FileEdits[]): CandidateTexts {
  return new Map(files.map(({ path, text, edits }) => [path, applyEdits(text, edits)]));
}

/** Gives a file a new text. If `files` edit it already, the new edits start from its text there. */
export function withFileText(
  files: readonly FileEdits[],
  file: Omit<FileEdits, "edits">,
  newText: string,
): readonly FileEdits[] {
  const earlier = files.find(({ path }) => path === file.path);
  const edited = { ...(earlier ?? file), edits: computeTextEdits((earlier ?? file).text, newText) };
  return earlier === undefined ? [...files, edited] : files.map((other) => (other === earlier ? edited : other));
}
