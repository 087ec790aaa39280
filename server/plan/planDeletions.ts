import { decodeLive } from "../../shared/ownership/snapshot.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { PlannedObject, PlanOptions } from "../model/plan.ts";
import { locationOf, type PlanContext, type PlanFragment } from "./fragment.ts";

/** `applied`: the plain file or the rendering that is analyzed. `texts`: the unit's files. */
export function planDeletions(
  { sources: { pruning, kinds }, fileAt }: PlanContext,
  applied: OpenFile,
  texts: ReadonlyMap<string, string>,
  options: PlanOptions,
): PlanFragment {
  const left = pruning.of(applied);
  if (left === undefined) return {};
  const file = left.home ?? locationOf(applied);
  const found = pruning.findingsIn(fileAt(file, texts.get(file) ?? ""), applied);
  const objects = left.objects.map(({ key, live, keptBecause }): PlannedObject => {
    const findings = found.filter(({ object }) => object === key).map((finding) => ({ ...finding, file, related: [] }));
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
  return { objects };
}
