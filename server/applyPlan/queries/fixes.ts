/** The quick fixes offered in an open file. */

import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import type { SimulationFailure } from "../../checks/resolutions/public.ts";
import type { Rendering } from "../../desiredState/render/public.ts";
import { listFixEdits, listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import { listBuilds } from "../builds/fileUnits.ts";
import { approveUnrendered } from "../edits/judge/approve.ts";
import { tryFix } from "../edits/judge/result.ts";
import type { FixScope } from "../edits/scope.ts";
import { maxFieldSearches } from "../edits/scope.ts";
import { listFixesForSourceFile, listSafeFixesForSourceFile } from "../edits/sourceFixes.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { Approved, EditPolicy } from "../types/change.ts";
import type { FileFix, FixRefusalHandler, ProposedFix } from "../types/findings.ts";
import { addCopyCommandFixes } from "./commandFixes.ts";
import type { QueryContext } from "./context.ts";
import { addExportFix } from "./exportFix.ts";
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
      ...(await selectApprovedFixes(scope, listFixesInScope(scope, range), "quickFix", onRefusal)),
      ...(await selectApprovedFixes(scope, await listSettlingFixes(scope, range), "quickFix", onRefusal)),
    );
  }
  for (const finding of listUnitFindingsIn(context, file))
    if (rangesTouch(finding.range, range))
      fixes.push(...(finding.fixes ?? []).flatMap((fix) => approveUnrendered({ ...fix, findings: [], version }) ?? []));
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
  if (build !== undefined && builds.isStaleBuildKeptWhileTyping(build.file)) return undefined;
  const fix = mergeFixes(
    build === undefined
      ? listSafeFixes(analysis, file, isExplicit)
      : listSafeFixesForSourceFile({ analysis, build, file }, isExplicit),
  );
  if (fix === undefined) return undefined;
  const [approved] = await selectApprovedFixes(
    { context, file, build },
    [fix],
    isExplicit ? "unasked" : "silent",
    onRefusal,
  );
  return approved?.version === file.version ? approved : undefined;
}

type Approval = { readonly files: Approved } | SimulationFailure;

/** Caches the judge's answers, since editors ask for quick fixes whenever the cursor moves. */
const getApprovalCache = memoize((_rendering: Rendering) => new Map<string, Promise<Approval>>());

/** `scope.file` is the source file in which the fixes were asked for. */
async function selectApprovedFixes(
  scope: FixScope,
  fixes: readonly ProposedFix[],
  policy: EditPolicy,
  onRefusal?: FixRefusalHandler,
): Promise<readonly FileFix[]> {
  const { build } = scope;
  const applied = { ...scope, file: build?.file ?? scope.file };
  const cache = build && getApprovalCache(build.rendering);
  const selected: FileFix[] = [];
  let trialCount = 0;
  for (const fix of fixes) {
    const { files, findings } = fix;
    const key = JSON.stringify([policy, files.map(({ path, uri, edits }) => [path, uri, edits])]);
    if (files.length > 0 && cache?.has(key) === false && ++trialCount > maxFieldSearches) {
      onRefusal?.(fix.title, "there are too many fixes to try. Select fewer lines");
      continue;
    }
    const judge = async (): Promise<Approval> => {
      const trial = await tryFix(applied, { files, targetIds: listFixedIds(applied, findings) }, policy);
      return "failure" in trial ? trial : { files: trial.preview.files };
    };
    const approval = await (cache === undefined ? judge() : getOrCompute(cache, key, judge));
    if ("failure" in approval) onRefusal?.(fix.title, approval.failure);
    else selected.push({ ...fix, files: approval.files });
  }
  return selected;
}

/** The IDs of the objects that have these findings. `scope.file` is the applied file. */
export function listFixedIds({ context, file }: FixScope, findings: ProposedFix["findings"]): ReadonlySet<string> {
  const documents = new Set(findings.flatMap(({ document }) => file.parts[document] ?? []));
  return new Set(
    [...documents].flatMap((document) => context.analysis.listObjects(file, document)).map(({ summary }) => summary.id),
  );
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
export function listFixesInScope({ context, file, build }: FixScope, range: Range): readonly ProposedFix[] {
  const { analysis, builds } = context;
  if (build === undefined) return listFixesInRange(analysis, file, range);
  if (builds.isStaleBuildKeptWhileTyping(build.file)) return [];
  return listFixesForSourceFile({ analysis, build, file }, range);
}
