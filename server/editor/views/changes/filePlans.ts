/** Selects what the plan of the user's changes says about one file. */
import { memoize } from "../../../../shared/util/collections.ts";
import { isForOtherCluster, isUnitFailure, listFindings, losesData } from "../../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding } from "../../../applyPlan/types/public.ts";
import type { Changes } from "../../background/model.ts";

/** Returns the same array for as long as the plans are the same, so that callers can memoize on it. */
export function listChangePlans({ comparisons }: Changes): readonly Plan[] {
  return listComparedPlans(comparisons);
}

const listComparedPlans = memoize((comparisons: Changes["comparisons"]): readonly Plan[] =>
  comparisons.flatMap(({ plans }) => plans),
);

/** Whether a finding is a failure or a loss of data. */
export function isHarm(finding: PlanFinding): boolean {
  return losesData(finding) || (finding.object === undefined ? isUnitFailure(finding) : finding.severity === "error");
}

/**
 * Lists the plans of the units that read the file or have a finding in it, except those for other clusters. Plain
 * manifests are applied one by one, so their plan is reduced to the file's own objects.
 */
export function selectFilePlans(plans: readonly Plan[], file: string): readonly Plan[] {
  const isInFile = (location: { readonly file: string }): boolean => location.file === file;
  return plans.flatMap((plan) => {
    const { unit, texts, objects, findings, gaps, leftOut } = plan;
    const isRelated = isInFile(unit.declaredAt) || texts.files.includes(file) || listFindings([plan]).some(isInFile);
    if (!isRelated || isForOtherCluster(plan)) return [];
    if (unit.source.kind !== "files" || unit.deployer !== undefined) return plan;
    const ownObjects = objects.filter((planned) => isInFile(planned) || planned.findings.some(isInFile));
    const part = {
      objects: ownObjects,
      findings: findings.filter(isInFile),
      gaps: gaps.filter(isInFile),
      leftOut: leftOut.filter(isInFile),
    };
    return ownObjects.length + part.findings.length === 0 ? [] : { ...plan, ...part };
  });
}
