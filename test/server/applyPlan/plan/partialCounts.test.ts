/** A status counts objects apart from the other things that were not checked. */

import { expect, test } from "vitest";
import { getVerdict } from "../../../../server/applyPlan/plan/applyVerdict.ts";
import { assemblePlan } from "../../../../server/applyPlan/plan/fragment.ts";
import { describeSummary } from "../../../../server/applyPlan/plan/verdicts.ts";
import { createFilesUnit } from "../../../../server/desiredState/deployers/public.ts";

const location = { file: "all.yaml", range: { start: 0, end: 0 } };

test.each([
  [1, 3, "5 unchanged, 1 object and 3 other things not checked"],
  [0, 3, "5 unchanged, 3 other things not checked"],
  [2, 0, "5 unchanged, 2 not checked"],
])("five unchanged objects, %i unchecked ones and %i gaps", (uncheckedCount, gapCount, text) => {
  const objects = Array.from({ length: 5 + uncheckedCount }, (_, index) => ({
    ...location,
    object: { apiVersion: "v1", kind: "ConfigMap", name: `map-${index}`, namespace: "shop" },
    action: index < 5 ? ("unchanged" as const) : ("notChecked" as const),
    findings: [],
  }));
  const gaps = Array.from({ length: gapCount }, (_, index) => ({
    ...location,
    cause: "unlisted-kinds" as const,
    reason: `list ${index} was refused`,
  }));
  const plan = assemblePlan(createFilesUnit([location.file], location.file), [{ objects, gaps }]);
  expect(describeSummary(getVerdict([plan]))).toBe(text);
});
