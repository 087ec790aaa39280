import type { UnitRule } from "../rule.ts";

/**
 * This entry of Argo CD's `ignoreDifferences`, or of Flux's `ignore` or `driftDetection.ignore`, matches none of the
 * unit's objects, so it protects nothing. In Argo CD, an entry without `group` matches only core kinds: a Deployment
 * needs `group: apps`.
 *
 * An entry that a template or patch gives to many units is reported only if its group or kind is misspelled. Nothing is
 * reported for a unit that is rendered only in part.
 *
 * What to do: correct the entry, or remove it.
 */
export const unmatchedIgnoreRule: UnitRule = { code: "unmatched-ignore-rule", severity: "warning" };
