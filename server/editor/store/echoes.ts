/**
 * An echo is a copy of a finding in a related file: the template that prints the value, or the edited file from which
 * the object was removed. While an open file shows the original, the echo is left out of the Problems panel. It keeps
 * its hover, lens and quick fixes, which must not depend on what else is open.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";
import { identifyFinding } from "./combinedFindings.ts";

/** Marks the echoes whose original finding is shown. `listOpenFindings` returns no findings for a closed file. */
export async function markEchoes(
  findings: readonly FileFinding[],
  listOpenFindings: (file: string) => Promise<readonly FileFinding[]>,
): Promise<readonly FileFinding[]> {
  const homeFiles = new Set(findings.flatMap(({ homeFile }) => homeFile ?? []));
  if (homeFiles.size === 0) return findings;
  const shownFindings = [findings, ...(await Promise.all([...homeFiles].map(listOpenFindings)))].flat();
  const shownIds = new Set(shownFindings.filter(({ homeFile }) => homeFile === undefined).flatMap(listProblemIds));
  return findings.map((finding) =>
    finding.homeFile !== undefined && listProblemIds(finding).every((id) => shownIds.has(id))
      ? { ...finding, isListedElsewhere: true }
      : finding,
  );
}

/**
 * Identifies a loss of data by its lost objects, since a rename reports it both at the old object and at its successor.
 */
function listProblemIds(finding: FileFinding): readonly string[] {
  const { code, lostObjects = [] } = finding;
  return lostObjects.length === 0
    ? [identifyFinding(finding)]
    : lostObjects.map((lost) => `${code} ${formatObjectKey(lost)}`);
}
