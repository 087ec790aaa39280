/**
 * Flux packages a chart from Git only when its version changes. An upgrade for other values therefore uses the old templates, while the
 * plan shows those of the working tree. Whether the two differ is found by planning the release with its spec in the cluster.
 */
import { valueAt } from "../../shared/fieldpath/value.ts";
import { rewordFinding } from "../../shared/ownership/finding.ts";
import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import type { Plan, PlannedObject } from "../model/plan.ts";
import { downgradeError, listUnreleasedEdits, markNotChecked, type RuleSettings } from "../plan/decision.ts";
import { deferredApply } from "../rules/deferredApply.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import type { LiveSpecPlanner } from "./unappliedReleases.ts";

/** Returns the plans, with a warning and a gap for each release whose upgrade leaves out edits of its chart. */
export async function reportUnpackagedEdits(
  plans: readonly Plan[],
  planner: LiveSpecPlanner,
  getSettings: (file: string) => RuleSettings,
): Promise<readonly Plan[]> {
  const checkedPlans: Plan[] = [];
  for (const [index, plan] of plans.entries()) {
    const spec = plan.decision?.reusesChart ? valueAt(await planner.fetchLiveController(plan), "spec") : undefined;
    const livePlan = spec === undefined ? undefined : await planner.planWithSpec(index, spec);
    // A missing object may as well have been deleted by hand.
    const edits = livePlan === undefined ? [] : listUnreleasedEdits(livePlan).filter(({ action }) => action !== "create");
    checkedPlans.push(edits.length === 0 ? plan : withUnpackagedEdits(plan, edits, getSettings(plan.unit.declaredAt.file)));
  }
  return checkedPlans;
}

function withUnpackagedEdits(plan: Plan, edits: readonly PlannedObject[], settings: RuleSettings): Plan {
  const { name, declaredAt } = plan.unit;
  const names = formatList(edits.map(({ object }) => formatObjectKey(object)));
  const nextStep = "Raise the version in Chart.yaml, or set reconcileStrategy: Revision";
  const detail = `The chart's edits of ${names} are not released: its version is unchanged, so Flux keeps the old templates`;
  const finding = createUnitFinding(
    { rule: deferredApply, ...declaredAt, verdict: "note", severity: "warning", detail, advice: nextStep },
    settings,
  );
  const reason = `${name} is upgraded with the templates of its last release, which differ from these`;
  const editedNames = new Set(edits.map(({ object }) => formatObjectKey(object)));
  return {
    ...plan,
    objects: plan.objects.map((object) =>
      editedNames.has(formatObjectKey(object.object)) ? postponeEdit(object, reason, nextStep) : object,
    ),
    findings: finding === undefined ? plan.findings : [...plan.findings, finding],
  };
}

/** What the plan says of the object holds once the chart is packaged again. A deletion stays, since the values alone may cause it. */
function postponeEdit(object: PlannedObject, reason: string, nextStep: string): PlannedObject {
  if (object.action === "delete" || object.action === "replace") return object;
  const findings = object.findings.map((finding) => downgradeError(rewordFinding(finding, { isDeferred: true })));
  return markNotChecked({ ...object, findings }, reason, nextStep);
}
