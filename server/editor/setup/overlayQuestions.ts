/** Asks which overlay the cluster runs, if several apply the same live objects and these do not tell. */

import path from "node:path";
import { rewordFinding } from "../../../shared/ownership/model/finding.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { listRivalBuilds } from "../../applyPlan/builds/public.ts";
import type { OpenFile } from "../../applyPlan/openFiles/public.ts";
import { getVerdict } from "../../applyPlan/plan/public.ts";
import { listShownFindings, outlineFileUnits, type QueryContext } from "../../applyPlan/queries/public.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";
import { identifyInUnit } from "../store/combinedFindings.ts";
import { findCommonFolder, toConfigPath, toEntry } from "./entries.ts";
import type { SetupQuestion, SetupScope } from "./model.ts";

export async function askForOverlay(scope: SetupScope): Promise<SetupQuestion | undefined> {
  const { context, file } = scope;
  const listRivals = () => listRivalBuilds(context.builds.listUnits(file));
  // The reads end with the comparison of the whole overlays, which usually leaves one.
  await Promise.all(listRivals().map((build) => context.flushReads(build.file)));
  const rivals = listRivals();
  const plans = rivals.length === 0 ? [] : outlineFileUnits(context, file).filter(({ isRival }) => isRival);
  if (plans.every(({ plan }) => getVerdict([plan]).outcome === "unchanged")) return undefined;
  const folder = findCommonFolder([scope.path, ...rivals.map((build) => build.path)]);
  const proposals = rivals.flatMap(({ name, chosen }) => {
    const entry = chosen && toEntry(scope, folder, "**", { overlay: toConfigPath(scope, chosen) });
    return entry ? { title: `This cluster runs ${name}`, label: path.posix.basename(name), entry } : [];
  });
  if (proposals.length < 2) return undefined;
  const hasChoices = listShownFindings(context, file).some(({ contested }) => contested !== undefined);
  return {
    title: "Which overlay does this cluster run?",
    subject: "the overlay",
    proposals,
    ...(!hasChoices && { keepsVerdict: true }),
  };
}

/**
 * Shows a finding that rival overlays share once. None of their findings has choices until the question is answered,
 * since a choice in the wrong overlay would not reach the cluster.
 */
export function foldRivalFindings(
  { builds }: QueryContext,
  file: OpenFile,
  findings: readonly FileFinding[],
): readonly FileFinding[] {
  const names = new Set(listRivalBuilds(builds.listUnits(file)).map(({ name }) => name));
  if (names.size === 0) return findings;
  const isOfRival = ({ unitName = "" }: FileFinding): boolean => names.has(unitName);
  const groups = groupBy(findings, (finding) => (isOfRival(finding) ? identifyInUnit(finding) : finding));
  return [...groups.values()].map(([first, second]) => {
    const shared = second === undefined ? first : rewordFinding(first, { unitMention: "none" });
    if (!isOfRival(shared) || shared.contested === undefined) return shared;
    const advice = "To resolve it, first choose the overlay that this cluster runs";
    return { ...rewordFinding(shared, { advice }), contested: undefined };
  });
}
