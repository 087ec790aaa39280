/**
 * Limits the findings shown in the editor: all errors, warnings and hints, but only three information findings per object. The
 * third states how many more there are.
 */
import type { Finding } from "../../shared/ownership/finding.ts";

const maxInformation = 3;

/** `findings` must belong to one object and be in text order. */
export function foldFindings<F extends Pick<Finding, "severity" | "message" | "range">>(findings: readonly F[]): readonly F[] {
  const information = findings.filter(({ severity }) => severity === "information");
  const hiddenCount = information.length - maxInformation;
  if (hiddenCount <= 0) return findings;
  const last = information[maxInformation - 1];
  const folded = new Set(information.slice(maxInformation));
  return findings.flatMap((finding) => {
    if (folded.has(finding)) return [];
    return finding === last ? [{ ...finding, message: `${finding.message} (and ${hiddenCount} more in this object)` }] : [finding];
  });
}
