/** Puts together all lenses of an open file: its verdicts, the offer to clean up an export, and the contested fields. */

import type { CodeLens, Command } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { getVerdict } from "../../applyPlan/plan/public.ts";
import type { FileFinding, LocatedLens } from "../../applyPlan/types/public.ts";
import type { Session } from "../session/model.ts";
import { listExportRows, toVerdictRow } from "./codeLenses.ts";
import { type ContestedFields, isContestedFinding } from "./contestedFields.ts";
import { listFieldRows, toForcedApplyCommand } from "./fieldLenses.ts";
import { placeRows } from "./lensRows.ts";

export interface LensSources {
  readonly lenses: readonly LocatedLens[];
  readonly findings: readonly FileFinding[];
  readonly forcedApply: Command | undefined;
}

export function toDocumentLenses(
  document: TextDocument,
  { lenses, findings, forcedApply }: LensSources,
  fields: ContestedFields,
): CodeLens[] {
  const fieldRows = listFieldRows(document, findings.filter(isContestedFinding), fields, forcedApply);
  const fieldLines = new Set(fieldRows.map(({ position }) => position.line));
  const errorLines = findings.flatMap(({ severity, range }) =>
    severity === "error" ? document.positionAt(range.start).line : [],
  );
  const haveAllErrorsRows = errorLines.length > 0 && errorLines.every((line) => fieldLines.has(line));
  const verdicts = lenses.filter(({ isOnlyConflicts }) => !(isOnlyConflicts && haveAllErrorsRows));
  return placeRows(
    document,
    [...verdicts.map((lens) => toVerdictRow(document, lens, forcedApply)), ...listExportRows(document, findings)],
    fieldRows,
  );
}

/**
 * Returns the command that copies the forced apply, if the file's findings decide every conflict of its applies. The
 * conflicts are counted in the plans, which also have those of other files and those whose finding is suppressed.
 */
export async function findForcedApply(
  session: Session,
  uri: string,
  findings: readonly FileFinding[],
): Promise<Command | undefined> {
  const errors = findings.filter(({ severity }) => severity === "error");
  const decided = errors.filter(isContestedFinding).filter(({ contested }) => contested.isMerged);
  const [first] = decided;
  if (first === undefined || decided.length < errors.length) return undefined;
  const { extent, otherErrorCount } = getVerdict(await session.getPlans(uri, { objectFindings: false }));
  return extent.errors + otherErrorCount === 0 && extent.conflicts <= decided.length
    ? toForcedApplyCommand(uri, first)
    : undefined;
}
