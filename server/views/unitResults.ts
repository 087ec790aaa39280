/** Combines the last workspace check with the plans of open files, which are newer. Each object of a unit appears once. */
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Plan } from "../model/plan.ts";
import { identifyObject } from "./identity.ts";

export interface UnitResult {
  readonly unit: ApplyUnit;
  readonly parts: readonly SourcedPlan[];
}

export interface SourcedPlan {
  readonly plan: Plan;
  /** The open file that the plan follows; absent for a plan of the workspace check. */
  readonly uri?: string;
}

/** `isCurrent`: none of a checked plan's files has been edited since. */
export function mergeResults(
  checked: readonly Plan[],
  open: readonly SourcedPlan[],
  isCurrent: (plan: Plan) => boolean,
): readonly UnitResult[] {
  const results = new Map<string, UnitResult>(checked.map((plan) => [plan.unit.id, { unit: plan.unit, parts: [{ plan }] }]));
  const rendered = open.filter(({ plan }) => plan.unit.source.kind !== "files");
  for (const newer of open) {
    const { plan } = newer;
    if (rendered.some((other) => coversFile(other.plan, plan))) continue;
    const earlier = checked.find(({ unit }) => unit.id === plan.unit.id) ?? checked.find((candidate) => coversFile(candidate, plan));
    // The editor reads only some live objects of a large or hidden file, and does not render units that a file merely declares.
    const isIncomplete = plan.objects.length === 0 || plan.objects.some(({ live }) => live?.state === "pending");
    if (earlier !== undefined && isIncomplete && isCurrent(earlier)) continue;
    const { unit } = earlier ?? plan;
    const existingParts = results.get(unit.id)?.parts ?? [];
    if (earlier === undefined && plan.objects.length === 0 && existingParts.length > 0) continue;
    const replacesUnit = unit.id === plan.unit.id && plan.unit.source.kind !== "files" && !plan.isPartial;
    const kept = replacesUnit ? [] : existingParts.map((part) => ({ ...part, plan: subtract(part.plan, plan) }));
    const gaps = plan.gaps.filter(({ isOutsideOpenFile }) => !isOutsideOpenFile || earlier === undefined || replacesUnit);
    results.set(unit.id, { unit, parts: [...kept, gaps.length === plan.gaps.length ? newer : { ...newer, plan: { ...plan, gaps } }] });
  }
  return [...results.values()];
}

/** The editor plans a plain manifest by itself; a workspace check plans it with its folder or its deployer. */
export function coversFile(checked: Plan, { unit }: Plan): boolean {
  return unit.source.kind === "files" && checked.objects.some(({ file }) => file === unit.declaredAt.file);
}

function subtract(older: Plan, newer: Plan): Plan {
  const file = newer.unit.source.kind === "files" ? newer.unit.declaredAt.file : undefined;
  const sameUnit = file === undefined ? newer.objects : newer.objects.filter(({ action }) => action === "delete");
  const replaced = new Set(sameUnit.map(({ object }) => identifyObject(object)));
  return {
    ...older,
    objects: older.objects.filter((entry) => entry.file !== file && !replaced.has(identifyObject(entry.object))),
    gaps: older.gaps.filter((gap) => gap.file !== file && !newer.gaps.some(({ reason }) => reason === gap.reason && file === undefined)),
    leftOut: older.leftOut.filter((entry) => entry.file !== file),
  };
}
