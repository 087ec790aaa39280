/** Offers the commands of findings as copy actions, since a message in the editor cannot be copied in parts. */
import type { Range } from "../../shared/manifest/model.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { compareByDrawback } from "../fixes/drawbacks.ts";
import type { LocatedFinding, LocatedFix } from "../model/session.ts";
import { rangesTouch } from "./locations.ts";

/**
 * Adds a copy action for each command of the findings in `range`, unless one of `fixes` copies that command already. Fixes with a drawback
 * stay last.
 */
export function addCopyCommandFixes(
  fixes: readonly LocatedFix[],
  findings: readonly LocatedFinding[],
  { parts, version }: OpenFile,
  range: Range,
): readonly LocatedFix[] {
  // A command for a half-typed text may not be the one for the finished text.
  if (parts.some(({ lastValidParse }) => lastValidParse != null)) return fixes;
  const copiedLines = new Set(fixes.map(({ copies }) => copies));
  const copyFixes = findings.flatMap((finding): readonly LocatedFix[] => {
    const { command } = finding;
    if (command === undefined || !rangesTouch(finding.range, range) || copiedLines.has(command.line)) return [];
    copiedLines.add(command.line);
    const title = `Copy command to ${command.purpose}`;
    return [{ id: "copy-command", title, preferred: false, findings: [finding], edits: [], copies: command.line, version }];
  });
  return [...fixes, ...copyFixes].sort(compareByDrawback);
}
