/**
 * Without a cluster, nothing proves that a unit is applied. Where that is in doubt, its failure is a warning: "will
 * fail if it is deployed".
 */
import { rewordFinding } from "../../../shared/ownership/model/finding.ts";
import { isUnitFailure } from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlanFinding, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { undeployedFile } from "../../checks/rules/public.ts";
import type { UnitUse } from "../changes/unitUse.ts";
import { explainDoubt, hasKnownManager } from "./undeployedChanges.ts";

export interface DoubtContext {
  readonly use: UnitUse;
  /** Whether the change leaves an object as it is. */
  isUntouched(planned: PlannedObject): boolean;
  isChanged(file: string): boolean;
  /** Whether any kustomization or deployer reads a file. */
  isRead(file: string): boolean;
}

/**
 * Puts failing objects out of scope if nothing is known to apply them: all objects of a superseded or undeployed deployer
 * object, manifests that a deployer's source leaves out, and objects that no deployer reads and the change does not
 * touch. A syntax error in an undeployed, unchanged manifest becomes a gap.
 */
export function settleObjectFailures(
  plan: PredictedUnit,
  { use, isUntouched, isChanged, isRead }: DoubtContext,
): PredictedUnit {
  const { unit, objects, leftOut } = plan;
  const isPlain = unit.source.kind === "files";
  if (!(use === "superseded" || use === "undeployed" || (use === "byHand" && isPlain))) return plan;
  function settle(planned: PlannedObject): PlannedObject {
    if (planned.action !== "fail") return planned;
    const { states: _, ...withoutStates } = planned;
    const { file, findings } = planned;
    const isLeftOut = isPlain && findings.some(({ code }) => code === undeployedFile.code);
    const isUnapplied =
      unit.deployer !== undefined || isLeftOut || (isUntouched(planned) && !(isPlain && isRead(file)));
    if (!isUnapplied || hasKnownManager(unit, planned)) return planned;
    return {
      ...withoutStates,
      action: "outOfScope",
      notChecked: explainDoubt(unit, use),
      findings: findings.map(toConditionalWarning),
      ...(!isPlain && !isUntouched(planned) && { differsFromBase: true }),
    };
  }
  const unparsed = new Set(
    leftOut.filter(({ broken, file }) => broken && isPlain && !isChanged(file) && !isRead(file)),
  );
  const gaps = [...unparsed].map(
    ({ file, range, reason }): Gap => ({ cause: "invalid-input", reason, file, range, isPreexisting: true }),
  );
  return {
    ...plan,
    objects: objects.map(settle),
    leftOut: leftOut.filter((one) => !unparsed.has(one)),
    gaps: [...plan.gaps, ...gaps],
  };
}

/**
 * Turns the failure of a whole unit into a warning and a gap if its deployer object is superseded, undeployed or a
 * leftover. A deployer object is a leftover if no deployer applies it, the change does not edit it, and it had the same
 * error in the base.
 */
export function settleUnitFailures(
  plan: Plan,
  { use, isChanged }: DoubtContext,
  oldErrors: ReadonlySet<PlanFinding>,
): Plan {
  const { deployer, declaredAt } = plan.unit;
  const failures = plan.findings.filter(isUnitFailure);
  const isLeftover = (failure: PlanFinding): boolean =>
    use === "byHand" && oldErrors.has(failure) && failure.file === declaredAt.file && !isChanged(failure.file);
  const isInDoubt = (failure: PlanFinding): boolean =>
    failure.verdict === "fails" && (use === "superseded" || use === "undeployed" || isLeftover(failure));
  if (deployer === undefined || failures.length === 0 || !failures.every(isInDoubt)) return plan;
  const nextStep = "Correct it if it is applied, and otherwise delete it";
  const { decision: _, ...undecided } = plan;
  return {
    ...undecided,
    findings: plan.findings.map((finding) =>
      oldErrors.has(finding)
        ? { ...toConditionalWarning(finding), isPreexisting: true }
        : toConditionalWarning(finding),
    ),
    gaps: [
      ...plan.gaps,
      ...failures.map(
        ({ detail: reason, file, range, refusedFile }): Gap => ({
          cause: "render-failed",
          reason,
          nextStep,
          file,
          range,
          ...(refusedFile !== undefined && { refusedFile }),
        }),
      ),
    ],
  };
}

function toConditionalWarning<F extends PlanFinding>(finding: F): F {
  if (finding.verdict !== "fails") return finding;
  const conditional = rewordFinding(finding, { verdict: "failsIf", detail: `if it is deployed: ${finding.detail}` });
  return finding.severity === "error" ? { ...conditional, severity: "warning" } : conditional;
}
