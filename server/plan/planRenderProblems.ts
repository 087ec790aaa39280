/** Divides what is missing from a rendering into failures, which are certain, and gaps, which are not. */

import type { RenderedUnit } from "../catalog/renderings.ts";
import type { UnitDecision } from "../deployers/deployer.ts";
import type { Plan, RuleSettings } from "../model/plan.ts";
import { listBuildFailures } from "../units/buildFailures.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import { listRenderGaps } from "./planBuild.ts";

/** Plans a unit that has no build. `isNamed` and `decision` are as for `listBuildFailures`. */
export function planRenderProblems(
  renderedUnit: RenderedUnit,
  config: RuleSettings,
  isNamed = true,
  decision?: UnitDecision,
): Pick<Plan, "findings" | "gaps"> {
  const { files } = renderedUnit.rendering;
  const findings = listBuildFailures(renderedUnit, isNamed, decision).flatMap(
    (draft) => createUnitFinding(draft, config, files.get(draft.file)) ?? [],
  );
  return { findings, gaps: listRenderGaps(renderedUnit, findings) };
}
