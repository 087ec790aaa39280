/** Converts between the edits of a change and whole texts, which strategies write and renderers read. */

import { isDeepStrictEqual } from "node:util";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { rangesTouch } from "../../../shared/manifest/model.ts";
import { computeTextEdits } from "../../checks/resolutions/public.ts";
import type { Change, FileEdits } from "../types/change.ts";
import type { CandidateTexts } from "./candidate.ts";

export const noChange: Change = { files: [], commands: new Map(), options: [] };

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

/**
 * Joins the edits of several units. Where two change the same place differently, the first wins. The other is
 * `postponed` as a whole, because its edits were judged together.
 */
export function joinChanges<Part extends { readonly files: readonly FileEdits[] }>(
  parts: readonly Part[],
): { readonly files: readonly FileEdits[]; readonly postponed: readonly Part[] } {
  const filesByPath = new Map<string, FileEdits>();
  const postponed: Part[] = [];
  for (const part of parts) {
    const files = part.files.flatMap((file) => joinFileEdits(filesByPath.get(file.path), file) ?? []);
    if (files.length < part.files.length) postponed.push(part);
    else for (const file of files) filesByPath.set(file.path, file);
  }
  return { files: [...filesByPath.values()], postponed };
}

function joinFileEdits(first: FileEdits | undefined, second: FileEdits): FileEdits | undefined {
  if (first === undefined) return second;
  if (second.edits.every((edit) => first.edits.some((other) => isDeepStrictEqual(edit, other)))) return first;
  const overlaps = second.edits.some(({ range }) => first.edits.some((edit) => rangesTouch(edit.range, range)));
  return overlaps || first.text !== second.text ? undefined : { ...first, edits: [...first.edits, ...second.edits] };
}
