/** Finds the edits that let a change of the chart or the values arrive in a text that a post-renderer's patch pins. */

import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { mergeFixId } from "../../builds/patches/patchFixes.ts";
import { listUnitFindings } from "../../builds/unitFindings.ts";
import { noChange } from "../../edits/change.ts";
import { tryChoices } from "../../edits/judge/trial.ts";
import { listUnitObjects, type PlannedScope, type UnitObject } from "../../edits/unitObjects.ts";
import type { Change } from "../../types/change.ts";

/**
 * Undefined if there is nothing to merge, or the judge refuses it. An object with a contested field is left out: its
 * choice may write the same text, and would then hide the merged change behind an up-to-date digest.
 */
export async function findPatchMerges(scopes: readonly PlannedScope[]): Promise<Change | undefined> {
  const { context, build } = scopes[0]?.scope ?? {};
  const entries = build?.rendering.postRenderer?.entries ?? [];
  if (context === undefined || build === undefined || entries.length === 0) return undefined;
  const objects = listUnitObjects(scopes);
  const merges = listUnitFindings(context.sources, build).flatMap(({ range, fixes = [] }) => {
    const [file] = fixes.find(({ id }) => id === mergeFixId)?.files ?? [];
    const patched = entries.find((entry) => entry.range.start === range.start)?.objects[0]?.before;
    const isPatched = ({ planned: { object } }: UnitObject): boolean =>
      object.kind === stringAt(patched, "kind") && object.name === stringAt(patched, "metadata", "name");
    const target = objects.find(isPatched);
    if (file === undefined || target === undefined || target.planned.findings.some(({ isDisputed }) => isDisputed))
      return [];
    return { file, targetId: target.located.summary.id };
  });
  const [first] = merges;
  if (first === undefined) return undefined;
  const change: Change = {
    ...noChange,
    // All entries are in one file.
    files: [{ ...first.file, edits: merges.flatMap(({ file }) => file.edits) }],
    targetIds: new Set(merges.map(({ targetId }) => targetId)),
  };
  return "failure" in (await tryChoices(objects, [], true, change)) ? undefined : change;
}
