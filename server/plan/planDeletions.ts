import { decodeLive } from "../../shared/ownership/snapshot.ts";
import type { Removals } from "../analysis/pruning.ts";
import { locateRemoval } from "../analysis/removalFindings.ts";
import type { NotChecked, SourceLocation } from "../deployers/applyUnit.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { PlannedObject, PlanOptions } from "../model/plan.ts";
import { compareByDataLoss } from "../rules/removesObject.ts";
import { getPlanFileName, type PlanContext, type PlanFragment } from "./fragment.ts";

/** `applied`: the plain file or the rendering that is analyzed. `texts`: the unit's files. */
export function planDeletions(
  context: PlanContext,
  applied: OpenFile,
  texts: ReadonlyMap<string, string>,
  options: PlanOptions,
): PlanFragment {
  const removals = context.sources.pruning.getRemovals(applied);
  if (removals === undefined) return {};
  const objects = planRemovals(context, applied, removals, texts, options);
  const { gap } = removals;
  const outcomes = gap === undefined ? [] : context.analysis.getFile(applied).flatMap((document) => document.outcomes);
  // Where no object could be checked, the plan says so already.
  if (gap === undefined || (outcomes.length > 0 && outcomes.every((outcome) => outcome?.action === "notChecked"))) return { objects };
  const location = applied.unit?.declaredAt ?? { file: getPlanFileName(applied), range: { start: 0, end: 0 } };
  return { objects, gaps: [toDeletionGap(gap, location)] };
}

export function toDeletionGap(gap: NotChecked, location: SourceLocation): NotChecked & SourceLocation {
  return { ...gap, reason: `deletions were not checked: ${gap.reason}`, ...location };
}

/** The plan's entries for removed objects, those that hold data first. */
export function planRemovals(
  { sources: { kinds }, fileAt }: PlanContext,
  applied: OpenFile,
  removals: Removals,
  texts: ReadonlyMap<string, string>,
  options: PlanOptions,
): readonly PlannedObject[] {
  const withoutFinding = new Set(removals.cascaded);
  const files = new Map([...new Set(removals.objects.map(({ file }) => file))].map((file) => [file, fileAt(file, texts.get(file) ?? "")]));
  return [...removals.objects.toSorted(compareByDataLoss), ...removals.cascaded].map((removal): PlannedObject => {
    const { key, live, keptBecause, file, successor } = removal;
    const finding =
      successor === undefined && !withoutFinding.has(removal) ? locateRemoval(files.get(file) ?? applied, removal) : undefined;
    const findings = finding === undefined ? [] : [{ ...finding, file, related: [] }];
    const isKept = keptBecause !== undefined;
    const before = options.states ? decodeLive(live) : undefined;
    const { type } = kinds.info(applied.target, key.apiVersion, key.kind);
    const common = { type, names: applied.names, isUnknown: () => false, locate: () => undefined };
    return {
      object: key,
      action: isKept ? "unchanged" : "delete",
      file,
      range: findings[0]?.range ?? removal.range ?? { start: 0, end: 0 },
      findings,
      ...(before && { states: { ...common, before, after: isKept ? before : undefined } }),
    };
  });
}
