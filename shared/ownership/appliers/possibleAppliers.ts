import { memoize } from "../../fieldpath/collections.ts";
import type { Snapshot } from "../snapshot.ts";

/** One snapshot for each possible applier. Empty where the applier is known, or could be anybody. */
export const listSnapshotsPerApplier: (snapshot: Snapshot) => readonly Snapshot[] = memoize((snapshot) =>
  snapshot.applier.decided
    ? []
    : (snapshot.applier.possible ?? []).map((applier, index) => ({ ...snapshot, applier, policy: snapshot.possiblePolicies?.[index] })),
);
