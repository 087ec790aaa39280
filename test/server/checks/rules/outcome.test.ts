/** Findings and verdict agree: an error is shown exactly when the apply fails. */

import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import type { Applier } from "../../../../shared/ownership/model/snapshot.ts";
import { getFinalApplyOutcome } from "../../../../shared/ownership/refusals/outcome.ts";
import { readFixture } from "../../../support/fixture.ts";
import { ruleExamples } from "../../../support/ruleExamples.ts";
import { applier } from "../../../support/snapshots.ts";

/** The applier affects what is rejected, but not that findings and verdict agree. */
const appliers: readonly (Applier | undefined)[] = [
  undefined,
  applier("ci", { with: "client-side", force: null }),
  { decided: false, ask: true, candidates: [], evidence: "why" },
];

test.each(ruleExamples.flatMap(([code, source]) => appliers.map((as) => [code, as, source] as const)))(
  "the findings agree with the verdict: %s, %o",
  (_, as, source) => {
    for (const given of readFixture(source).snapshots) {
      const snapshot = as === undefined ? given : { ...given, applier: as };
      const found = checkSnapshot(snapshot);
      const fails = ["conflict", "refused"].includes(getFinalApplyOutcome(snapshot).verdict);
      if (found.some(({ severity }) => severity === "error")) expect(fails).toBe(true);
      // A finding based only on another version's schema is a warning, and one that only kubectl rejects is a note.
      if (fails) expect(found.filter(({ severity }) => severity !== "hint")).not.toEqual([]);
    }
  },
);
