/**
 * Passes the fixes of a rendered unit through the gate that its resolutions pass. A fix is computed for one object,
 * but its edit of a value, a template or a base may reach all others.
 */

import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import { causesNewFailure } from "../../../checks/resolutions/public.ts";
import type { Rendering } from "../../../repository/render/public.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { FileEdits } from "../../types/fileEdits.ts";
import type { FileFix } from "../../types/findings.ts";
import type { FileRewrite } from "../../types/rewrites.ts";
import { type FixScope, maxFieldSearches } from "../leaveFields.ts";
import { readEditedObjects } from "./editedObjects.ts";
import { listScopeObjects } from "./scopePlan.ts";
import { getSnapshot } from "./unitObjects.ts";

/** Caches verdicts, since editors ask for quick fixes whenever the cursor moves. */
const getVerdictCache = memoize((_rendering: Rendering) => new Map<string, Promise<boolean>>());

/** Leaves out the fixes that the gate refuses. `scope.file` is the source file in which they were asked for. */
export async function selectHarmlessFixes(scope: FixScope, fixes: readonly FileFix[]): Promise<readonly FileFix[]> {
  const { file, build } = scope;
  if (build === undefined) return fixes;
  const verdicts = getVerdictCache(build.rendering);
  const selected: FileFix[] = [];
  let trialCount = 0;
  for (const fix of fixes) {
    const edited = { path: getPlanFileName(file), uri: file.uri, text: file.text, ...fix.otherFile, edits: fix.edits };
    const key = JSON.stringify([edited.path, fix.edits]);
    if (fix.edits.length > 0 && !verdicts.has(key) && ++trialCount > maxFieldSearches) continue;
    const tryFix = (): Promise<boolean> => isHarmless({ ...scope, file: build.file }, fix.findings, [edited]);
    if (fix.edits.length === 0 || (await getOrCompute(verdicts, key, tryFix))) selected.push(fix);
  }
  return selected;
}

/** The edits of one file, with the findings of rendered objects that they fix. */
export interface FixRewrite extends FileRewrite {
  readonly resolved: FileFix["findings"];
}

/** Leaves out the rewrites that the gate refuses. `scope.file` is the rendered text. */
export async function selectHarmlessRewrites(
  scope: FixScope,
  rewrites: readonly FixRewrite[],
): Promise<readonly FixRewrite[]> {
  const areHarmless = (tried: readonly FixRewrite[]): Promise<boolean> =>
    isHarmless(
      scope,
      tried.flatMap(({ resolved }) => resolved),
      tried.map(({ file, text, edits }) => ({ path: file, uri: undefined, text, edits })),
    );
  if (rewrites.length === 0 || (await areHarmless(rewrites))) return rewrites;
  const selected: FixRewrite[] = [];
  for (const rewrite of rewrites.length > 1 ? rewrites : [])
    if (await areHarmless([...selected, rewrite])) selected.push(rewrite);
  return selected;
}

async function isHarmless(
  scope: FixScope,
  findings: FileFix["findings"],
  files: readonly FileEdits[],
): Promise<boolean> {
  const objects = listScopeObjects(scope);
  // A fix may correct its own object's kind or name.
  const ownObjects = new Set(
    objects.filter(({ located }) =>
      findings.some(({ document }) => scope.file.parts[document] === located.yamlDocument),
    ),
  );
  const edited = await readEditedObjects(objects, files, ownObjects);
  if ("failure" in edited || edited.neededFlags !== undefined) return false;
  return [...edited.snapshots].every(([object, after]) => {
    const before = getSnapshot(object);
    return (
      ownObjects.has(object) || before === undefined || typeof after === "string" || !causesNewFailure(before, after)
    );
  });
}
