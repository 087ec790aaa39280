/** Without a cluster, kubectl is only a guess for a plain manifest beside a GitOps controller's folders. No error comes from that guess. */
import { rewordFinding } from "../../../shared/ownership/finding.ts";
import { undeployedFile } from "../../checks/rules/public.ts";
import type { NotCheckedReason } from "../../repository/deployers/public.ts";
import type { PlanFinding, PlannedObject, PredictedUnit } from "../../unit/types/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";

const noKnownDeployer: NotCheckedReason = {
  cause: "undeployed",
  reason: "no Application or Kustomization reads it",
  nextStep: "If kubectl applies it, give it a manager in .field-ownership.yaml",
};

/** Turns the errors of a manifest into warnings if its deployer leaves it out, or if none reads it and the change does not touch it. */
export function settleUnappliedFailures(
  plan: PredictedUnit,
  { catalog, selections }: UnitTree,
  changedFiles: ReadonlySet<string>,
): PredictedUnit {
  const { unit, objects } = plan;
  if (unit.source.kind !== "files" || !objects.some(({ action }) => action === "fail")) return plan;
  if (catalog.listDeployedUnits().length === 0) return plan;
  const foundFiles = new Set(
    selections.get(unit.id)?.inputs.flatMap(({ path, isNamed, isInNamedFolder }) => (isNamed || isInNamedFolder ? [] : (path ?? []))),
  );
  function isUnapplied({ action, file, findings, applier }: PlannedObject): boolean {
    if (action !== "fail" || !foundFiles.has(file) || (applier?.decided && !applier.inferred)) return false;
    if (findings.some(({ code }) => code === undeployedFile.code)) return true;
    return !changedFiles.has(file) && catalog.findUnitsUsing(file).length === 0;
  }
  return { ...plan, objects: objects.map((planned) => (isUnapplied(planned) ? toUnapplied(planned) : planned)) };
}

function toUnapplied({ states: _, ...planned }: PlannedObject): PlannedObject {
  return { ...planned, action: "outOfScope", notChecked: noKnownDeployer, findings: planned.findings.map(toConditionalWarning) };
}

function toConditionalWarning<F extends PlanFinding>(finding: F): F {
  if (finding.verdict !== "fails") return finding;
  const conditional = rewordFinding(finding, { verdict: "failsIf", detail: `if it is deployed: ${finding.detail}` });
  return finding.severity === "error" ? { ...conditional, severity: "warning" } : conditional;
}
