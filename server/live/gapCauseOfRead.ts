import type { GapCause } from "../../shared/manifest/gapCause.ts";
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";

const causesByState: Readonly<Partial<Record<LiveLookupResult["state"], GapCause>>> = {
  denied: "not-permitted",
  signedOut: "unreachable",
  unreachable: "unreachable",
  slow: "unreachable",
  pending: "unreachable",
  noSuchKind: "no-schema",
  ownersNotTracked: "unsupported",
  live: "stale",
};

/** Classifies a read that gave no usable live object. */
export function getGapCauseOfRead({ state }: Pick<LiveLookupResult, "state">): GapCause {
  return causesByState[state] ?? "no-live-object";
}
