/** Without a cluster, kubectl is only a guess for a plain manifest beside a GitOps controller's folders, so its plan claims less. */
import { rewordFinding } from "../../../shared/ownership/finding.ts";
import { undeployedFile } from "../../checks/rules/public.ts";
import { type ApplyUnit, isProjectKind, type NotCheckedReason } from "../../repository/deployers/public.ts";
import type { Plan, PlanFinding, PlannedObject, PredictedUnit } from "../../unit/types/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";

const noKnownDeployer: NotCheckedReason = {
  cause: "undeployed",
  reason: "no Application or Kustomization reads it",
  nextStep: "If kubectl applies it, give it a manager in .field-ownership.yaml",
};

/** Turns the errors of a manifest into warnings if its deployer leaves it out, or if none reads it and the change does not touch it. */
export function settleUnappliedFailures(plan: PredictedUnit, tree: UnitTree, changedFiles: ReadonlySet<string>): PredictedUnit {
  const { unit, objects } = plan;
  if (unit.source.kind !== "files" || !objects.some(({ action }) => action === "fail")) return plan;
  const isGuessed = createGuessTest(unit, tree);
  function isUnapplied(planned: PlannedObject): boolean {
    const { action, file, findings } = planned;
    if (action !== "fail" || !isGuessed(planned)) return false;
    if (findings.some(({ code }) => code === undeployedFile.code)) return true;
    return !changedFiles.has(file) && tree.catalog.findUnitsUsing(file).length === 0;
  }
  return { ...plan, objects: objects.map((planned) => (isUnapplied(planned) ? toUnapplied(planned) : planned)) };
}

/**
 * Takes the new objects of a manifest that no deployer reads out of scope, so that the file is listed as unread. They keep their diffs and
 * findings. A folder that declares a deployer object is how a cluster is bootstrapped by hand, and stays planned, as does a project.
 */
export function settleUnreadCreations(plan: Plan, tree: UnitTree): Plan {
  const { unit, objects } = plan;
  if (unit.source.kind !== "files" || !objects.some(({ action }) => action === "create")) return plan;
  if (unit.source.files.some((file) => tree.files.index.findDeclaredIn(file).length > 0)) return plan;
  const isGuessed = createGuessTest(unit, tree);
  const isUnread = (planned: PlannedObject): boolean =>
    planned.action === "create" &&
    planned.hook === undefined &&
    !isProjectKind(planned.object.kind) &&
    isGuessed(planned) &&
    tree.catalog.findUnitsUsing(planned.file).length === 0;
  const toUnread = (planned: PlannedObject): PlannedObject => ({
    ...planned,
    action: "outOfScope",
    notChecked: noKnownDeployer,
    differsFromBase: true,
  });
  return { ...plan, objects: objects.map((planned) => (isUnread(planned) ? toUnread(planned) : planned)) };
}

/** Returns a test whether an object was only found by a search in a repository with a deployer, and nothing names its manager. */
function createGuessTest(unit: ApplyUnit, { catalog, selections }: UnitTree): (planned: PlannedObject) => boolean {
  const inputs = catalog.listDeployedUnits().length === 0 ? [] : selections.get(unit.id)?.inputs;
  const foundFiles = new Set(inputs?.flatMap(({ path, isNamed, isInNamedFolder }) => (isNamed || isInNamedFolder ? [] : (path ?? []))));
  return ({ file, applier }) => foundFiles.has(file) && !(applier?.decided && !applier.inferred);
}

function toUnapplied({ states: _, ...planned }: PlannedObject): PlannedObject {
  return { ...planned, action: "outOfScope", notChecked: noKnownDeployer, findings: planned.findings.map(toConditionalWarning) };
}

function toConditionalWarning<F extends PlanFinding>(finding: F): F {
  if (finding.verdict !== "fails") return finding;
  const conditional = rewordFinding(finding, { verdict: "failsIf", detail: `if it is deployed: ${finding.detail}` });
  return finding.severity === "error" ? { ...conditional, severity: "warning" } : conditional;
}
