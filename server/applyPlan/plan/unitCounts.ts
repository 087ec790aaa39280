/** Counts apply units under the names that their users know. */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { type ApplyUnit, getToolProfile } from "../../desiredState/deployers/public.ts";

/** "2 overlays and 1 release", or "nothing". */
export function formatUnitCounts(units: readonly ApplyUnit[]): string {
  const counts = new Map<string, number>();
  for (const noun of units.map(getUnitNoun)) counts.set(noun, (counts.get(noun) ?? 0) + 1);
  const parts = [...counts].map(([noun, count]) => formatCount(count, noun));
  return parts.length === 0 ? "nothing" : formatList(parts, parts.length);
}

function getUnitNoun(unit: ApplyUnit): string {
  const { deployer, source } = unit;
  const kind = deployer && stringAt(deployer.value, "kind");
  if (kind !== undefined) return kind;
  if (source.kind === "chart" || !getToolProfile(unit).isAssumed) return "release";
  if (source.kind === "kustomization") return "overlay";
  return source.kind === "files" && source.files.length === 1 ? "file" : "folder";
}
