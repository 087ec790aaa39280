/** Selects what the plan of the user's changes says about one file. */
import { memoize } from "../../../../shared/fieldpath/collections.ts";
import { getObjectId } from "../../../repository/deployers/objectId.ts";
import { losesData } from "../../../unit/plan/dataLoss.ts";
import { isForOtherCluster } from "../../../unit/plan/otherCluster.ts";
import { isUnitFailure, listFindings } from "../../../unit/plan/summary.ts";
import type { Plan, PlanFinding } from "../../../unit/types/plan.ts";
import type { Changes } from "../../background/model.ts";

export const listChangePlans: (changes: Changes) => readonly Plan[] = memoize(({ comparisons }) =>
  comparisons.flatMap(({ plans }) => plans),
);

/** Whether a finding is a failure or a loss of data. */
export function isHarm(finding: PlanFinding): boolean {
  return losesData(finding) || (finding.object === undefined ? isUnitFailure(finding) : finding.severity === "error");
}

/**
 * Lists the plans of the units that read the file or blame it, without those of other clusters. Plain manifests are applied one by one, so
 * only the file's own objects count of them.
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

/** Whether an open file's plan has the answer of the commit's plan. It may lack objects that do not change. */
export function agreeOnObjects(ownPlan: Plan, plan: Plan): boolean {
  const describe = ({ objects, findings, decision }: Plan): string => {
    const changing = objects.filter(({ action }) => action !== "unchanged");
    const answers = changing.map(({ object, action, fate }) => `${getObjectId(object)} ${action} ${fate?.when ?? "now"}`);
    return JSON.stringify([answers.sort(), findings.filter(isHarm).length, decision?.verdict]);
  };
  const isSameUnit = ownPlan.unit.id === plan.unit.id || [ownPlan, plan].every(({ unit }) => unit.source.kind === "files");
  return isSameUnit && describe(ownPlan) === describe(plan);
}
