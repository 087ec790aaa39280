/**
 * Passes the fixes of a rendered unit through the gate that its resolutions pass. A fix is computed for one object,
 * but its edit of a value, a template or a base may reach all others.
 */

import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import { causesNewFailure } from "../../../checks/resolutions/public.ts";
import type { Rendering } from "../../../repository/render/public.ts";
import { listFixEdits } from "../../analysis/fileFixes.ts";
import { readEditedObjects } from "../../edits/judge/objects.ts";
import { explainNeededFlags } from "../../edits/neededFlags.ts";
import { type FixScope, maxFieldSearches } from "../../edits/scope.ts";
import { listScopeObjects } from "../../edits/scopePlan.ts";
import { getSnapshot } from "../../edits/unitObjects.ts";
import type { FileEdits } from "../../types/change.ts";
import type { FileFix, FixRefusalHandler } from "../../types/findings.ts";

/** Caches verdicts, since editors ask for quick fixes whenever the cursor moves. */
const getVerdictCache = memoize((_rendering: Rendering) => new Map<string, Promise<string | undefined>>());

/** Leaves out the fixes that the gate refuses. `scope.file` is the source file in which they were asked for. */
export async function selectHarmlessFixes(
  scope: FixScope,
  fixes: readonly FileFix[],
  onRefusal?: FixRefusalHandler,
): Promise<readonly FileFix[]> {
  const { build } = scope;
  if (build === undefined) return fixes;
  const verdicts = getVerdictCache(build.rendering);
  const selected: FileFix[] = [];
  let trialCount = 0;
  for (const fix of fixes) {
    const key = JSON.stringify([fix.files[0]?.path, listFixEdits(fix)]);
    if (fix.files.length > 0 && !verdicts.has(key) && ++trialCount > maxFieldSearches) {
      onRefusal?.(fix.title, "there are too many fixes to try. Select fewer lines");
      continue;
    }
    const tryFix = () => findFixRefusal({ ...scope, file: build.file }, fix.findings, fix.files);
    const refusal = fix.files.length === 0 ? undefined : await getOrCompute(verdicts, key, tryFix);
    if (refusal === undefined) selected.push(fix);
    else onRefusal?.(fix.title, refusal);
  }
  return selected;
}

export async function findFixRefusal(
  scope: FixScope,
  findings: FileFix["findings"],
  files: readonly FileEdits[],
): Promise<string | undefined> {
  const objects = listScopeObjects(scope);
  // A fix may correct its own object's kind or name.
  const ownObjects = new Set(
    objects.filter(({ located }) =>
      findings.some(({ document }) => scope.file.parts[document] === located.yamlDocument),
    ),
  );
  const edited = await readEditedObjects(objects, files, ownObjects);
  if ("failure" in edited) return edited.failure;
  if (edited.neededFlags !== undefined) return explainNeededFlags(edited.neededFlags);
  for (const [object, after] of edited.snapshots) {
    const before = ownObjects.has(object) ? undefined : getSnapshot(object);
    if (before !== undefined && typeof after !== "string" && causesNewFailure(before, after))
      return `its edit would make the apply of ${formatObjectKey(object.planned.object)} fail`;
  }
  return undefined;
}
