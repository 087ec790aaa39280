/** Offers the commands of findings as copy actions, since a message in the editor cannot be copied in parts. */

import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import { getStandaloneCommand } from "../../../shared/ownership/model/finding.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import { compareByDrawback } from "../../checks/fixes/public.ts";
import { noEdits } from "../edits/judge/approve.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, FileFix, ObjectFinding } from "../types/findings.ts";

/**
 * Adds a copy action for each command of the findings in `range`, unless one of `fixes` copies that command already. A
 * command that must run before the apply comes first, and fixes with a drawback stay last. `listAllFindings` covers the
 * other open files too, since all share one clipboard.
 */
export function addCopyCommandFixes(
  fixes: readonly FileFix[],
  findings: readonly ObjectFinding<FileFinding>[],
  listAllFindings: () => readonly ObjectFinding<FileFinding>[],
  { parts, version }: OpenFile,
  range: Range,
): readonly FileFix[] {
  // Offer no command while a document is half typed, since the finished text may need a different one.
  if (parts.some(({ lastValidParse }) => lastValidParse != null)) return fixes;
  const copiedLines = new Set(fixes.map(({ copies }) => copies));
  const copyFixes = findings.flatMap((finding): readonly FileFix[] => {
    const command = getStandaloneCommand(finding);
    if (command === undefined || !rangesTouch(finding.range, range) || copiedLines.has(command.line)) return [];
    copiedLines.add(command.line);
    const title = `Copy command to ${command.purpose}`;
    return [
      {
        id: "copy-command",
        title,
        preferred: false,
        findings: [finding],
        files: noEdits,
        copies: command.line,
        version,
      },
    ];
  });
  const menu = [...fixes, ...copyFixes].sort(
    (a, b) => Number(runsFirst(b)) - Number(runsFirst(a)) || compareByDrawback(a, b),
  );
  return menu.map((fix) =>
    fix.copies !== undefined && (fix.files.length > 0 || runsFirst(fix))
      ? { ...fix, copies: joinCommandsToRunFirst([fix.copies], listAllFindings()) }
      : fix,
  );
}

function runsFirst({ id, findings: [finding] }: FileFix): boolean {
  return id === "copy-command" && finding?.command?.runsFirst === true;
}

/**
 * Whether a fix is listed before the choices for single fields. That applies to the fix that cleans up a file exported
 * from a cluster, the fix that undoes a change which loses data, and a command that must run before the apply.
 */
export function comesBeforeChoices(fix: FileFix): boolean {
  return fix.id === "export-to-manifest" || fix.id === "undo-change" || runsFirst(fix);
}

/** Joins new commands with those that earlier edits still need, since copying the new ones overwrites the clipboard. */
export function joinCommandsToRunFirst(
  lines: readonly string[],
  findings: readonly Pick<ObjectFinding<FileFinding>, "command">[],
): string {
  const earlierLines = findings.flatMap(({ command }) => (command?.runsFirst ? command.line : []));
  const otherLines = lines.filter((line) => !earlierLines.includes(line));
  const stillNeededLines = earlierLines.filter((earlier) => !otherLines.some((line) => line.includes(earlier)));
  return getShellSyntax().joinSteps([...new Set([...stillNeededLines, ...otherLines])]);
}
