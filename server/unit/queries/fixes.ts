/** The quick fixes offered in an open file. */

import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import { addCopyCommandFixes } from "../analysis/commandFixes.ts";
import { listFixEdits, listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import { listBuilds } from "../builds/fileUnits.ts";
import type { FixScope } from "../edits/scope.ts";
import { listFixesForSourceFile, listSafeFixesForSourceFile } from "../edits/sourceFixes.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileFix, FixRefusalHandler } from "../types/findings.ts";
import type { QueryContext } from "./context.ts";
import { addExportFix } from "./exportFix.ts";
import { selectHarmlessFixes } from "./resolutions/fixGate.ts";
import { listSettlingFixes } from "./settlingFixes.ts";
import { listFindingsInSameCluster, listShownFindings, listUnitFindingsIn } from "./shownFindings.ts";

export async function listQuickFixes(
  context: QueryContext,
  file: OpenFile,
  range: Range,
  onRefusal?: FixRefusalHandler,
): Promise<readonly FileFix[]> {
  const { builds } = context;
  const { version } = file;
  const fixes: FileFix[] = [];
  for (const build of [builds.getBuild(file), ...listBuilds(builds.listUnits(file), "candidate", "configures")]) {
    const scope = { context, file, build };
    fixes.push(
      ...(await selectHarmlessFixes(scope, listFixesInScope(scope, range), onRefusal)),
      ...(await listSettlingFixes(scope, range)),
    );
  }
  for (const finding of listUnitFindingsIn(context, file))
    if (rangesTouch(finding.range, range))
      fixes.push(...(finding.fixes ?? []).map((fix) => ({ ...fix, findings: [], version })));
  if (file.version !== version) return [];
  const findings = listShownFindings(context, file);
  const menu = await addExportFix(context, file, range, findings, mergeEqualFixes(fixes));
  return addCopyCommandFixes(menu, findings, () => listFindingsInSameCluster(context, file), file, range);
}

export async function findFixAll(
  context: QueryContext,
  file: OpenFile,
  isExplicit: boolean,
  onRefusal?: FixRefusalHandler,
): Promise<FileFix | undefined> {
  const { analysis, builds } = context;
  const build = builds.getBuild(file);
  if (build === undefined) return mergeFixes(listSafeFixes(analysis, file, isExplicit));
  if (builds.isStaleBuildKeptWhileTyping(build.file)) return undefined;
  const fix = mergeFixes(listSafeFixesForSourceFile({ analysis, build, file }, isExplicit));
  const [harmlessFix] = await selectHarmlessFixes({ context, file, build }, fix === undefined ? [] : [fix], onRefusal);
  return harmlessFix?.version === file.version ? harmlessFix : undefined;
}

/** Merges identical fixes into one. A template line may cause several findings, which then have the same fixes. */
function mergeEqualFixes(fixes: readonly FileFix[]): readonly FileFix[] {
  const fixesByKey = new Map<string, FileFix>();
  for (const fix of fixes) {
    const key = JSON.stringify([fix.title, fix.files[0]?.path, listFixEdits(fix), fix.copies]);
    const earlierFix = fixesByKey.get(key);
    fixesByKey.set(
      key,
      earlierFix === undefined ? fix : { ...earlierFix, findings: [...earlierFix.findings, ...fix.findings] },
    );
  }
  return [...fixesByKey.values()];
}

/** Lists the quick fixes that need no rendering. */
export function listFixesInScope({ context, file, build }: FixScope, range: Range): readonly FileFix[] {
  const { analysis, builds } = context;
  if (build === undefined) return listFixesInRange(analysis, file, range);
  if (builds.isStaleBuildKeptWhileTyping(build.file)) return [];
  return listFixesForSourceFile({ analysis, build, file }, range);
}
