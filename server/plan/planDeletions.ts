import { decodeLive } from "../../shared/ownership/snapshot.ts";
import { locateRemoval } from "../analysis/removalFindings.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { PlannedObject, PlanOptions } from "../model/plan.ts";
import { compareByDataLoss } from "../rules/removesObject.ts";
import { getPlanFileName, type PlanContext, type PlanFragment } from "./fragment.ts";

/** `applied`: the plain file or the rendering that is analyzed. `texts`: the unit's files. */
export function planDeletions(
  { analysis, sources: { pruning, kinds }, fileAt }: PlanContext,
  applied: OpenFile,
  texts: ReadonlyMap<string, string>,
  options: PlanOptions,
): PlanFragment {
  const removals = pruning.getRemovals(applied);
  if (removals === undefined) return {};
  const files = new Map([...new Set(removals.objects.map(({ file }) => file))].map((file) => [file, fileAt(file, texts.get(file) ?? "")]));
  const objects = removals.objects.toSorted(compareByDataLoss).map((removal): PlannedObject => {
    const { key, live, keptBecause, file, successor } = removal;
    const finding = successor === undefined ? locateRemoval(files.get(file) ?? applied, removal) : undefined;
    const findings = finding === undefined ? [] : [{ ...finding, file, related: [] }];
    const isKept = keptBecause !== undefined;
    const before = options.states ? decodeLive(live) : undefined;
    const { type } = kinds.info(applied.target, key.apiVersion, key.kind);
    const common = { type, names: applied.names, isUnknown: () => false, locate: () => undefined };
    return {
      object: key,
      action: isKept ? "unchanged" : "delete",
      file,
      range: findings[0]?.range ?? { start: 0, end: 0 },
      findings,
      ...(before && { states: { ...common, before, after: isKept ? before : undefined } }),
    };
  });
  const { gap } = removals;
  const outcomes = gap === undefined ? [] : analysis.getFile(applied).flatMap((document) => document.outcomes);
  // Where no object could be checked, the plan says so already.
  if (gap === undefined || (outcomes.length > 0 && outcomes.every((outcome) => outcome?.action === "notChecked"))) return { objects };
  const location = applied.unit?.declaredAt ?? { file: getPlanFileName(applied), range: { start: 0, end: 0 } };
  return { objects, gaps: [{ ...gap, reason: `deletions were not checked: ${gap.reason}`, ...location }] };
}
