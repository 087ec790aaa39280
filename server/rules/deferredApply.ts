import type { UnitRule } from "./rule.ts";

/**
 * Flux does not apply this unit now, so the plan shows what a later apply will do. The Kustomization or HelmRelease is suspended, waits for
 * a unit that fails, has no retries left, or has the chart version and the values of its last release.
 *
 * A warning if templates in Git changed and the version in `Chart.yaml` did not, or if the unit stays blocked until somebody acts.
 *
 * What to do: resume the unit, correct the one that it waits for, or raise the chart's version.
 */
export const deferredApply: UnitRule = { code: "deferred-apply", severity: "information" };
