/** What `fix --keep-live` says of each live value that it keeps or leaves out. */
import type { FileRewrite, KeepLiveOutcome } from "../../unit/types/public.ts";
import type { PlanRun } from "../model.ts";

export function findUnmatchedPath({ plans }: PlanRun, paths: readonly string[]): string | undefined {
  const matchedPaths = new Set(
    plans.flatMap(({ rewrites = [] }) => rewrites).flatMap(({ keptLive }) => keptLive?.matchedPaths ?? []),
  );
  return paths.find((path) => !matchedPaths.has(path));
}

/** The values of `overlappingRewrites` are not written in this run. */
export function listKeepLiveOutcomes(
  { plans }: PlanRun,
  overlappingRewrites: readonly FileRewrite[],
): readonly KeepLiveOutcome[] {
  const postponement = { state: "refused", detail: "another unit changes the same lines", warnings: [] } as const;
  return plans
    .flatMap(({ rewrites = [] }) => rewrites)
    .flatMap((rewrite) =>
      (rewrite.keptLive?.outcomes ?? []).map((outcome) =>
        outcome.state === "kept" && overlappingRewrites.includes(rewrite) ? { ...outcome, ...postponement } : outcome,
      ),
    );
}

const labelsByState = { kept: "keep", mentioned: "note: left out", refused: "warning: cannot keep" } as const;

/** What could not be kept comes last, next to the summary. */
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
