/** The hover line that counts how often a field has changed its owner while the file was open. */
import { equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { listContestedChanges } from "../../../shared/ownership/owners/ownershipChanges.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { findExistingPathPrefix } from "../../../shared/typed/atPath.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { escapeMarkdown, formatCode } from "../printers/markdown.ts";

/**
 * Returns at most one hover line, about the field that changed its owner most often. A field that the file lacks is
 * reported in the hover of its nearest ancestor in the file, and in the hover of the whole object. `hoveredPath` is
 * empty for the whole object.
 */
export function describeFlips(snapshot: Snapshot, hoveredPath: FieldPath): readonly string[] {
  const { object, kind } = snapshot;
  const [change, ...otherChanges] = listContestedChanges(snapshot)
    .filter(({ path }) => {
      const writtenPath = findExistingPathPrefix(object.value, path, kind.type);
      return equalPaths(writtenPath, hoveredPath) || (hoveredPath.length === 0 && writtenPath.length < path.length);
    })
    .toSorted((a, b) => b.changeCount - a.changeCount);
  if (change === undefined) return [];
  const { path, changeCount, between } = change;
  const subject = equalPaths(path, hoveredPath) ? "Flipped" : `${formatCode(formatShortFieldPath(path))} flipped`;
  const ownerNames = escapeMarkdown(formatOwnerNames(snapshot, between, 4));
  const others = otherChanges.length === 0 ? "" : `, and so did ${formatCount(otherChanges.length, "other field")}`;
  return [`${subject} ${changeCount} times between ${ownerNames} since the file was opened${others}`];
}
