import type { UnitRule } from "../rule.ts";

/**
 * Flux or Argo CD does not apply these files now, so the plan shows what a later apply will do. A Kustomization or
 * HelmRelease is suspended, waits for a dependency that fails, has no retries left, or has the chart version and the
 * values of its last release.
 *
 * Argo CD applies nothing of an Application after an error in its comparison or dry run, and no later wave after a
 * failure. It also waits for the confirmation of `Prune=confirm`, and an automated sync refuses to delete all objects
 * unless `allowEmpty` is set. No sync starts outside the sync windows, with `skip-reconcile`, or for an edit that
 * `manifest-generate-paths` does not cover.
 *
 * A warning if templates in Git changed and the version in `Chart.yaml` did not: even an upgrade for other values then
 * uses the old templates. Also a warning if it stays blocked until somebody acts, or if a comparison with the base
 * branch shows that only an Argo CD hook changes.
 *
 * What to do: resume it, correct what it waits for, raise the chart's version, or follow the advice in the message.
 */
export const deferredApply: UnitRule = { code: "deferred-apply", severity: "information" };
