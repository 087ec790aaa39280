/** Accounts for the units and files that yield no planned object, so that none of them goes unreported. */
import path from "node:path";
import type { RenderedUnit } from "../catalog/renderings.ts";
import { getEntryPath } from "../catalog/units.ts";
import { locateFileStart } from "../deployers/applyUnit.ts";
import type { Files } from "../files/files.ts";
import type { NamedText, Plan } from "../model/plan.ts";
import { assemblePlan } from "../plan/fragment.ts";
import { describeCrash } from "../render/refusals.ts";
import type { Selection } from "./selectUnits.ts";

/** A broken `.field-ownership.yaml` could name any cluster or release, so the unit is not rendered. Plain files report it themselves. */
export function planMisconfigured(files: Files, { unit }: Selection): Plan | undefined {
  if (unit.source.kind === "files") return undefined;
  for (const file of [getEntryPath(unit), unit.declaredAt.file]) {
    const reason = path.isAbsolute(file) ? files.getRules(file)?.error : undefined;
    if (reason !== undefined) return assemblePlan(unit, [{ leftOut: [{ ...locateFileStart(file), reason, broken: true }] }]);
  }
  return undefined;
}

export function planCrashed({ unit }: Selection, error: unknown): Plan {
  const { message, nextStep, file, range } = describeCrash(error, locateFileStart(unit.declaredAt.file));
  return assemblePlan(unit, [{ gaps: [{ reason: message, nextStep, file, range }] }]);
}

/** Adds the named files that a kustomization does not read, and says so if it renders nothing. */
export function withUnusedInputs(plan: Plan, { unit, rendering }: RenderedUnit, inputs: readonly NamedText[]): Plan {
  if (unit.source.kind !== "kustomization") return plan;
  const unused = inputs.flatMap(({ name, path: file = name, isNamed }) =>
    isNamed && !rendering.files.has(file)
      ? { ...locateFileStart(file), reason: `${unit.name} does not apply this file`, broken: false }
      : [],
  );
  const leftOut = [...plan.leftOut, ...unused];
  if (inputs.length === 0 || rendering.objects.length + plan.objects.length + plan.gaps.length > 0) return { ...plan, leftOut };
  const reason = `${unit.name} renders no objects`;
  // A component that only patches has nothing to apply until a kustomization uses it.
  const isUnusedComponent = inputs.some(({ text, isNamed }) => !isNamed && /^kind: Component\b/m.test(text));
  // kubectl refuses an empty apply, whereas an empty folder is a common placeholder for a controller.
  return unit.deployer === undefined && !isUnusedComponent
    ? { ...plan, leftOut, gaps: [{ ...unit.declaredAt, reason, nextStep: "List its manifests under resources" }] }
    : { ...plan, leftOut, notes: [...(plan.notes ?? []), reason] };
}
