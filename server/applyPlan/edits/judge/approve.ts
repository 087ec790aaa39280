/** The only maker of `Approved`. The architecture test lists who may call `approve`. */

import { isDeepStrictEqual } from "node:util";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { type Range, rangesTouch } from "../../../../shared/manifest/model.ts";
import type { SourceRedactor } from "../../../../shared/masking/sourceValues.ts";
import type { SimulationFailure } from "../../../checks/resolutions/public.ts";
import { flagValuesName } from "../../../desiredState/render/public.ts";
import type { Approved, EditPolicy, FileEdits } from "../../types/change.ts";
import type { PlanFix } from "../../types/findings.ts";
import type { Effect } from "./policy.ts";
import { findRefusedEffect } from "./policy.ts";
import { judgeForbiddenWrites, judgeTexts } from "./texts.ts";

export const noEdits: Approved = markApproved([]);

export function approve(
  files: readonly FileEdits[],
  effects: readonly Effect[],
  policy: EditPolicy,
): { readonly files: Approved } | SimulationFailure {
  const refused = findRefusedEffect(effects, policy);
  if (refused !== undefined) return { failure: refused.text };
  const isWritten = ({ path, edits, creation }: FileEdits): boolean =>
    path !== flagValuesName && (edits.length > 0 || creation !== undefined);
  return { files: markApproved(files.filter(isWritten)) };
}

/** Approves a fix that is not rendered, such as the repair of a patch or a reference. Undefined if its texts forbid it. */
export function approveUnrendered<Proposed extends Pick<PlanFix, "files">>(
  fix: Proposed,
): ApprovedFix<Proposed> | undefined {
  return approveByEffects(fix, judgeTexts(fix.files));
}

/** Like `approveUnrendered`, for a fix that restores the user's earlier text, with its comments and its style. */
export function approveUndo<Proposed extends Pick<PlanFix, "files">>(fix: Proposed): ApprovedFix<Proposed> | undefined {
  return approveByEffects(fix, judgeForbiddenWrites(fix.files));
}

type ApprovedFix<Proposed> = Omit<Proposed, "files"> & { readonly files: Approved };

function approveByEffects<Proposed extends Pick<PlanFix, "files">>(
  fix: Proposed,
  effects: readonly Effect[],
): ApprovedFix<Proposed> | undefined {
  const approval = approve(fix.files, effects, "quickFix");
  return "failure" in approval ? undefined : { ...fix, files: approval.files };
}

/**
 * Joins the edits of several units. Where two change the same document differently, nothing has judged the result, so
 * the first wins. The other is `postponed` as a whole, because its edits were judged together.
 */
export function joinChanges<Part extends { readonly files: Approved }>(
  parts: readonly Part[],
): { readonly files: Approved; readonly postponed: readonly Part[] } {
  const filesByPath = new Map<string, FileEdits>();
  const postponed: Part[] = [];
  for (const part of parts) {
    const files = part.files.flatMap((file) => joinFileEdits(filesByPath.get(file.path), file) ?? []);
    if (files.length < part.files.length) postponed.push(part);
    else for (const file of files) filesByPath.set(file.path, file);
  }
  return { files: markApproved([...filesByPath.values()]), postponed };
}

function joinFileEdits(first: FileEdits | undefined, second: FileEdits): FileEdits | undefined {
  if (first === undefined) return second;
  const joined = second.redactors ? { ...first, redactors: [...(first.redactors ?? []), ...second.redactors] } : first;
  if (second.edits.every((edit) => first.edits.some((other) => isDeepStrictEqual(edit, other)))) return joined;
  const editedDocuments = listEditedDocuments(first);
  const overlaps = second.edits.some(({ range }) => editedDocuments.some((document) => rangesTouch(document, range)));
  return overlaps || first.text !== second.text ? undefined : { ...joined, edits: [...first.edits, ...second.edits] };
}

function listEditedDocuments({ text, edits }: FileEdits): readonly Range[] {
  const documents = splitDocuments(text).map(({ start, text: { length } }) => ({ start, end: start + length }));
  const ranges = edits.map(({ range }) => range);
  return [...ranges, ...documents.filter((document) => ranges.some((range) => rangesTouch(document, range)))];
}

/** Says how the files are shown, which changes no edit. */
export function withRedactor(files: Approved, redact: SourceRedactor): Approved {
  return markApproved(files.map((file) => ({ ...file, redactors: [redact] })));
}

function markApproved(files: readonly FileEdits[]): Approved {
  return files as Approved;
}
