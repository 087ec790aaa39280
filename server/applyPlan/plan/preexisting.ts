/**
 * Marks the warnings and notes that the base of a change has too. Errors, data loss and findings about what the apply
 * changes always count as new.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { rewordFinding, verdictsOfChanges } from "../../../shared/ownership/model/finding.ts";
import { oldErrorNote } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { deployerOption, unusedFile } from "../../checks/rules/public.ts";
import { type Revision, toWorkingTreePath } from "../../io/files/public.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import { losesData } from "./dataLoss.ts";
import { listFindings } from "./summary.ts";

/**
 * Whether a finding can be marked as preexisting. The notes on an unused file and on an ignored option cannot, since
 * they explain why the apply does not do what the files suggest.
 */
export function mayBePreexisting({ code, severity, dataLoss, verdict }: PlanFinding): boolean {
  if (code === deployerOption.code && verdict === "note" && severity === "information") return false;
  return (
    (severity === "warning" || severity === "information") &&
    dataLoss !== true &&
    verdict !== "fails" &&
    code !== unusedFile.code
  );
}

/** Identifies a finding by what it says, which stays the same when its line moves. */
function identifyAcrossRevisions({ code, object, path, detail, identity = detail }: PlanFinding): string {
  return JSON.stringify([code, object?.kind, object?.namespace, object?.name, printPath(path), identity]);
}

/**
 * Marks the findings of `plan` that the base revision has too. `basePlan` is the plan of the base revision. It was made
 * either against a cluster simulated from the base, or against the same cluster as `plan`.
 */
export function markPreexisting(plan: Plan, basePlan: Plan): Plan {
  const formerKeys = new Set(listFindings([basePlan]).map(identifyAcrossRevisions));
  function mark<F extends PlanFinding>(finding: F, isApplied: boolean): F {
    const happensNow = isApplied && finding.verdict !== "reverted" && verdictsOfChanges.includes(finding.verdict);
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

/**
 * Finds the errors that the base has too. An error without an object is matched by its file as well. If the head has
 * more identical errors than the base, it is unknown which are new, so none counts as old.
 */
export function findOldErrors(plan: Plan, basePlan: Plan, base: Revision): ReadonlySet<PlanFinding> {
  const isError = (finding: PlanFinding): boolean => finding.severity === "error" && !losesData(finding);
  const identify = (finding: PlanFinding): string =>
    identifyAcrossRevisions(finding) + (finding.object === undefined ? toWorkingTreePath(base, finding.file) : "");
  const groupErrors = (side: Plan) => groupBy(listFindings([side]).filter(isError), identify);
  const formerErrorsById = groupErrors(basePlan);
  return new Set(
    [...groupErrors(plan)].flatMap(([id, errors]) =>
      errors.length <= (formerErrorsById.get(id)?.length ?? 0) ? errors : [],
    ),
  );
}

/**
 * Adds a note to the errors that the base has too, saying that the change does not cause them. They still count as
 * errors, since they block the change's apply.
 */
export function noteOldErrors(plan: Plan, oldErrors: ReadonlySet<PlanFinding>): Plan {
  if (oldErrors.size === 0) return plan;
  const note = <F extends PlanFinding>(finding: F): F =>
    oldErrors.has(finding) ? rewordFinding(finding, { notes: [...(finding.notes ?? []), oldErrorNote] }) : finding;
  const objects = plan.objects.map((object) => ({ ...object, findings: object.findings.map(note) }));
  return { ...plan, findings: plan.findings.map(note), objects };
}

/**
 * Splits a plan in two: a plan without the preexisting findings, and a plan with only those findings. The second plan
 * is omitted if no finding is preexisting.
 */
export function splitPreexisting(plan: Plan): readonly [change: Plan, preexisting?: Plan] {
  if (!listFindings([plan]).some(({ isPreexisting }) => isPreexisting)) return [plan];
  function select(isOld: boolean): Plan {
    const isSelected = ({ isPreexisting }: PlanFinding): boolean => (isPreexisting === true) === isOld;
    const objects = plan.objects.map((object) => ({ ...object, findings: object.findings.filter(isSelected) }));
    return { ...plan, findings: plan.findings.filter(isSelected), objects };
  }
  const old = select(true);
  const objects = old.objects
    .filter(({ findings }) => findings.length > 0)
    .map(({ notChecked: _, ...object }) => object);
  return [select(false), { ...old, objects, gaps: [], leftOut: [], notes: [] }];
}
