/** Chooses the texts of the column that names each line's field managers. */
import type { LineOwners } from "../../shared/protocol/owners.ts";

const maxLabelLength = 28;
const ownLabel = "this file";

export interface OwnerColumn {
  /**
   * The length of the longest label. It does not depend on which lines are visible, so that scrolling does not shift
   * the text.
   */
  readonly width: number;
  /** The labels by line. A line that has owners and no label belongs to the label above it. */
  readonly labelsByLine: ReadonlyMap<number, string>;
}

/**
 * Chooses the lines that get a label in the owner column. Consecutive lines with the same managers share one label, on
 * the first of these lines, or at the top of the viewport if they start above it. Most lines are owned only by this
 * file's applier, so of all such lines only the first visible line is labelled.
 */
export function buildOwnerColumn(owners: readonly LineOwners[], firstVisibleLine: number): OwnerColumn {
  const allLabels = new Map(owners.map((lineOwners) => [lineOwners.line, formatManagerNames(lineOwners)]));
  const firstOwnLine = owners.find(({ line, others }) => line >= firstVisibleLine && others.length === 0)?.line;
  const labelledLines = owners.filter(({ line, others }) =>
    others.length === 0
      ? line === firstOwnLine
      : line === firstVisibleLine || allLabels.get(line - 1) !== allLabels.get(line),
  );
  return {
    width: Math.max(0, ...Array.from(new Set(allLabels.values()), ({ length }) => length)),
    labelsByLine: new Map(labelledLines.map((lineOwners) => [lineOwners.line, formatManagerNames(lineOwners)])),
  };
}

/** Formats a label: "the HPA", "kubectl edit + this file" or "Helm + 2 others". */
function formatManagerNames({ others, isOwn }: LineOwners): string {
  const [firstManager = "", ...moreManagers] = isOwn ? [...others, ownLabel] : others;
  const allNames = [firstManager, ...moreManagers].join(" + ");
  if (allNames.length <= maxLabelLength) return allNames;
  const remainder =
    isOwn && moreManagers.length === 1
      ? ownLabel
      : `${moreManagers.length} ${moreManagers.length === 1 ? "other" : "others"}`;
  const suffix = moreManagers.length === 0 ? "" : ` + ${remainder}`;
  const availableLength = maxLabelLength - suffix.length;
  return (
    (firstManager.length <= availableLength ? firstManager : `${firstManager.slice(0, availableLength - 1)}…`) + suffix
  );
}
