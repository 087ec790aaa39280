/** The warnings and notes that the base of a change has too. Errors and data loss always count, and so does what the apply changes. */
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { deployerOption, unusedFile } from "../../checks/rules/public.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import { listFindings } from "./summary.ts";

/** The notes on an unused file and on an ignored option are never old, since they tell why the apply does not do what the files suggest. */
export function mayBePreexisting({ code, severity, dataLoss, verdict }: PlanFinding): boolean {
  if (code === deployerOption.code && verdict === "note" && severity === "information") return false;
  return (severity === "warning" || severity === "information") && dataLoss !== true && verdict !== "fails" && code !== unusedFile.code;
}

/** Identifies a finding by what it says, which stays the same when its line moves. */
export function identifyAcrossRevisions({ code, object, path, detail }: PlanFinding): string {
  return JSON.stringify([code, object?.kind, object?.namespace, object?.name, printPath(path), detail]);
}

/** `basePlan` applies the base to itself, or to the cluster of `plan`. */
export function markPreexisting(plan: Plan, basePlan: Plan): Plan {
  const formerKeys = new Set(listFindings([basePlan]).map(identifyAcrossRevisions));
  function mark<F extends PlanFinding>(finding: F, isApplied: boolean): F {
    const happensNow = isApplied && /change|data/i.test(finding.verdict);
    return mayBePreexisting(finding) && !happensNow && formerKeys.has(identifyAcrossRevisions(finding))
      ? { ...finding, isPreexisting: true }
      : finding;
  }
  return {
    ...plan,
    findings: plan.findings.map((finding) => mark(finding, true)),
    objects: plan.objects.map((object) => ({
      ...object,
      findings: object.findings.map((one) => mark(one, object.action !== "unchanged")),
    })),
  };
}

/** Divides a plan into that of the change and, if there are any, one with only the findings that the base had. */
export function splitPreexisting(plan: Plan): readonly [change: Plan, preexisting?: Plan] {
  if (!listFindings([plan]).some(({ isPreexisting }) => isPreexisting)) return [plan];
  function select(isOld: boolean): Plan {
    const isSelected = ({ isPreexisting }: PlanFinding): boolean => (isPreexisting === true) === isOld;
    const objects = plan.objects.map((object) => ({ ...object, findings: object.findings.filter(isSelected) }));
    return { ...plan, findings: plan.findings.filter(isSelected), objects };
  }
  const old = select(true);
  const objects = old.objects.flatMap(({ notChecked: _, ...object }) => (object.findings.length > 0 ? object : []));
  return [select(false), { ...old, objects, gaps: [], leftOut: [], notes: [] }];
}
