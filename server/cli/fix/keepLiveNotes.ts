/** What `fix --keep-live` says of each live value that it keeps or leaves out. */
import type { KeepLiveOutcome, Rewrite } from "../../applyPlan/types/public.ts";

export function findUnmatchedPath(rewrites: readonly Rewrite[], paths: readonly string[]): string | undefined {
  const matchedPaths = new Set(rewrites.flatMap(({ keptLive }) => keptLive?.matchedPaths ?? []));
  return paths.find((path) => !matchedPaths.has(path));
}

/**
 * Lists what `--keep-live` did with each live value. `overlappingRewrites` are not written in this run, so their values
 * are reported as refused.
 */
export function listKeepLiveOutcomes(
  rewrites: readonly Rewrite[],
  overlappingRewrites: readonly Rewrite[],
): readonly KeepLiveOutcome[] {
  const postponement = {
    state: "refused",
    detail: "the edit for another overlay or release changes the same lines",
    warnings: [],
  } as const;
  return rewrites.flatMap((rewrite) =>
    (rewrite.keptLive?.outcomes ?? []).map((outcome) =>
      outcome.state === "kept" && overlappingRewrites.includes(rewrite) ? { ...outcome, ...postponement } : outcome,
    ),
  );
}

const labelsByState = { kept: "keep", mentioned: "note: left out", refused: "warning: cannot keep" } as const;

/**
 * Formats the outcomes as lines, grouped by state. The values that could not be kept come last, next to the summary.
 */
export function describeKeepLiveOutcomes(outcomes: readonly KeepLiveOutcome[]): readonly string[] {
  return Object.entries(labelsByState).flatMap(([state, label]) =>
    outcomes
      .filter((outcome) => outcome.state === state)
      .flatMap(({ subject, detail, warnings }) => [
        `${label} ${subject}: ${detail}`,
        ...warnings.map((warning) => `  warning: ${warning}`),
      ]),
  );
}
