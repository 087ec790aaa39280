import type { GapCause } from "../../shared/manifest/gapCause.ts";
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";

/** Classifies a read that gave no usable live object. */
export function getGapCauseOfRead({ state }: Pick<LiveLookupResult, "state">): GapCause {
  switch (state) {
    case "denied":
      return "not-permitted";
    case "signedOut":
    case "unreachable":
    case "slow":
    case "pending":
      return "unreachable";
    case "noSuchKind":
      return "no-schema";
    case "ownersNotTracked":
      return "unsupported";
    case "live":
      return "stale";
    default:
      return "no-live-object";
  }
}
