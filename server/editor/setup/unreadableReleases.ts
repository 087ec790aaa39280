/** Offers the releases that a chart has in the cluster, where those that the repository declares cannot be read. */

import path from "node:path";
import { type FileUnit, isOwnUnit } from "../../applyPlan/builds/public.ts";
import type { OpenFile } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import { isChartRole, isWithin } from "../../io/files/public.ts";
import type { SetupQuestion, SetupScope } from "./model.ts";
import { findEnclosingChart } from "./releaseCharts.ts";
import { askForRelease, propose, type SourcedRelease, toReleaseQuestion } from "./releaseQuestions.ts";

/**
 * Whether nothing is known of the releases that are declared for the file's chart, as in a helmfile with templates. A
 * controller's release does not count, since the helm command cannot stand in for it.
 */
export function hasOnlyUnreadableReleases({ builds }: QueryContext, file: OpenFile): boolean {
  const units = builds.listUnits(file).filter(isOwnUnit);
  return isChartRole(file.role) && units.length > 0 && units.every(isUnreadable);
}

function isUnreadable({ unit, failed }: FileUnit): boolean {
  const refusal = failed?.rendering.refusal;
  if (refusal === undefined || refusal.failure !== undefined || unit.source.kind !== "chart") return false;
  // A problem in the chart itself would stop any other release too.
  const isInChart = isWithin(refusal.file, unit.source.release.chart);
  return unit.declaration !== undefined && getToolProfile(unit).records === undefined && !isInChart;
}

export async function askForInstalledRelease(
  scope: SetupScope,
  deployments: readonly SourcedRelease[],
): Promise<SetupQuestion | undefined> {
  const chart = await findEnclosingChart(scope);
  if (chart === undefined) return undefined;
  const { folder } = chart;
  const records = await scope.records.list(scope);
  const releaseCount = records.filter(({ charts }) => charts.some(({ name }) => name === chart.name)).length;
  const request = { chart: folder, name: path.basename(folder), namespace: undefined, values: [], flags: [] };
  const onlyRelease = await scope.context.sources.options.renderings?.findOnlyRelease(request, {});
  if (onlyRelease === undefined && releaseCount < 2) return undefined;
  // A deploy command, or a match of the stored values, also tells the values files.
  const question = await askForRelease(scope, deployments);
  if (question !== undefined) return question;
  if (onlyRelease === undefined)
    return { title: "This chart has several releases", subject: "the release", proposals: [] };
  const { name, namespace } = onlyRelease;
  const known = {
    release: name,
    namespace,
    chart: { path: folder },
    valuesFiles: [],
    helmFlags: [],
    unknownValues: [],
  };
  return toReleaseQuestion(propose(scope, `Found release ${name} in ${namespace}`, known));
}
