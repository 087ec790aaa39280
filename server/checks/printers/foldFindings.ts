/**
 * Limits the findings shown in the editor: all errors, warnings and hints, but only three information findings per
 * object. The third states how many more there are.
 */
import type { Finding } from "../../../shared/ownership/model/finding.ts";

const maxInformationFindings = 3;

/** Hides the information findings beyond the limit. `findings` must belong to one object and be in text order. */
export function limitInformationFindings<F extends Pick<Finding, "severity" | "message" | "range" | "notes">>(
  findings: readonly F[],
): readonly F[] {
  const informationFindings = findings.filter(({ severity }) => severity === "information");
  const hiddenCount = informationFindings.length - maxInformationFindings;
  if (hiddenCount <= 0) return findings;
  const lastShownFinding = informationFindings[maxInformationFindings - 1];
  const hiddenFindings = new Set(informationFindings.slice(maxInformationFindings));
  return findings.flatMap((finding) => {
    if (hiddenFindings.has(finding)) return [];
    if (finding !== lastShownFinding) return [finding];
    // The editor builds its diagnostic from the finding's parts, not from `message`, so add the count to `notes` too.
    const notes = [...(finding.notes ?? []), `And ${hiddenCount} more in this object`];
    return [{ ...finding, notes, message: `${finding.message} (and ${hiddenCount} more in this object)` }];
  });
}
