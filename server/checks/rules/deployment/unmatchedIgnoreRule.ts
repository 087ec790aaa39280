import type { UnitRule } from "../rule.ts";

/**
 * This entry of Argo CD's `ignoreDifferences`, or of Flux's `ignore` or `driftDetection.ignore`, matches none of the
 * deployed objects, so it protects nothing. In Argo CD, an entry without `group` matches only core kinds: a Deployment
 * needs `group: apps`.
 *
 * An entry that a template or patch gives to many Applications or Flux objects is reported only if its group or kind is
 * misspelled. Nothing is reported if only some of the objects could be rendered.
 *
 * A path of Flux such as `/spec/template/spec/containers/0/image` holds a position. It is reported once another item
 * has taken that position, since the rule then protects the wrong item.
 *
 * What to do: correct the entry, or drop it with the quick fix. Add new items after the one that a path means.
 */
export const unmatchedIgnoreRule: UnitRule = { code: "unmatched-ignore-rule", severity: "warning" };
