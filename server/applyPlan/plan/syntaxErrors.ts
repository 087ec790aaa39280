/** A document that does not parse or is no valid object, as a failure of the apply. */

import type { ManifestDocument, Range } from "../../../shared/manifest/model.ts";
import { buildFails } from "../../checks/rules/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import { withoutPositions } from "../builds/buildFailures.ts";
import { createUnitFinding } from "../builds/unitFindings.ts";
import type { UnitFinding } from "../types/findings.ts";
import type { LocatedSyntaxError } from "../types/plan.ts";

/** Finds the error of a document that starts at this offset of its file. */
export function locateSyntaxError(
  { kind, text, problems }: ManifestDocument,
  documentStart: number,
): LocatedSyntaxError | undefined {
  const [problem] = problems;
  if (kind !== "broken" || problem === undefined) return undefined;
  const { start, end } = findWrittenLine(text, problem.range.start);
  return { message: problem.message, range: { start: documentStart + start, end: documentStart + end } };
}

/** Locates the line at an offset, or the last non-blank line before it, as for an error at the end of the text. */
function findWrittenLine(text: string, offset: number): Range {
  const lineEnd = text.indexOf("\n", offset);
  const textUpToEnd = (lineEnd < 0 ? text : text.slice(0, lineEnd)).trimEnd();
  const line = textUpToEnd.slice(textUpToEnd.lastIndexOf("\n") + 1).trimStart();
  return { start: textUpToEnd.length - line.length, end: textUpToEnd.length };
}

/** `line` is zero-based. Severity settings are ignored, since the command line always reports a syntax error too. */
export function createSyntaxFinding(
  file: string,
  { message, range }: LocatedSyntaxError,
  line: number,
): UnitFinding | undefined {
  const statement = {
    verdict: "fails",
    detail: `line ${line + 1} does not parse (${message})`,
    identity: withoutPositions(message),
    advice: "Correct its syntax",
  } as const;
  return createUnitFinding({ rule: buildFails, file, range, ...statement }, { levels: {}, ignores: [] });
}

/** Reports a document that kubectl refuses, at its first line. `text` is that of the whole file. */
export function createRefusalFinding(
  { file, range }: SourceLocation,
  text: string,
  statement: { readonly detail: string; readonly advice: string | undefined },
  config: Parameters<typeof createUnitFinding>[1],
): UnitFinding | undefined {
  const { index = 0, 0: firstLine = "" } = /^(?!---)[^\s#].*/m.exec(text.slice(range.start, range.end)) ?? {};
  const start = range.start + index;
  const line = { start, end: start + firstLine.length };
  return createUnitFinding({ rule: buildFails, verdict: "fails", ...statement, file, range: line }, config, text);
}
