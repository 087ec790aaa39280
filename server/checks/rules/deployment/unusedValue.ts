import type { UnitRule } from "../rule.ts";

/**
 * The change leaves a Helm value without effect: a new version of the chart no longer reads it, or the value is new and
 * the chart does not know its key. Helm accepts such a value silently, and the field returns to the chart's default.
 *
 * This needs a base branch to compare with: `--base` or `--changed-since`. The chart is rendered with the value altered
 * and with it removed, and the finding appears only if both give the same objects. At most 20 renderings are spent on
 * each side of a release. A new value is not reported if the chart declares its key, since another value may switch it
 * on.
 *
 * What to do: use the key that the advice names, look for its successor in the chart's release notes, or remove the
 * value.
 */
export const unusedValue: UnitRule = { code: "unused-value", severity: "warning" };
