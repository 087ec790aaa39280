/** Ranks the cluster's releases for an open chart or values file, by their stored values and charts. */

import path from "node:path";
import { anyKey, type ReleaseDeployment } from "./deployments.ts";
import type { KnownRelease } from "./entries.ts";
import type { ReleaseRecord, SetupScope } from "./model.ts";
import { createChartFinder, findEnclosingChart } from "./releaseCharts.ts";
import { compareDigests } from "./valueDigests.ts";
import {
  isChartsOwnFile,
  matchValuesFiles,
  readValuesFile,
  readValuesFilesNear,
  type ValuesFile,
  type ValuesMatch,
} from "./valuesFiles.ts";

export interface RankedRelease {
  readonly record: ReleaseRecord;
  /** The files that give its stored values. They include the open file, unless that is a part of the chart. */
  readonly match: ValuesMatch | undefined;
  /** Undefined if the user has to name the chart or the values. */
  complete(): Promise<KnownRelease | undefined>;
}

const maxUnknownKeys = 20;

/** The likeliest comes first. For a file in a chart that has releases, the others are left out. */
export async function rankReleases(
  scope: SetupScope,
  records: readonly ReleaseRecord[],
  deployments: readonly ReleaseDeployment[],
): Promise<readonly RankedRelease[]> {
  const ownChart = await findEnclosingChart(scope);
  const isPartOfChart = ownChart !== undefined && isChartsOwnFile(scope.path, ownChart.folder);
  const ownFiles = isPartOfChart ? [] : [await readValuesFile(scope, scope.path)];
  const ownRecords = records.filter(({ charts }) => charts.some(({ name }) => ownChart && name === ownChart.name));
  const findChart = createChartFinder(scope, deployments);
  let neighboursPromise: Promise<readonly ValuesFile[]> | undefined;

  async function findMatch(record: ReleaseRecord): Promise<ValuesMatch | undefined> {
    const { values: stored } = record;
    if (stored === undefined || (ownChart !== undefined && !ownRecords.includes(record))) return undefined;
    if (ownFiles.some(({ values }) => compareDigests(values, stored).equalCount === 0)) return undefined;
    neighboursPromise ??= readValuesFilesNear(scope, isPartOfChart ? ownChart.folder : path.dirname(scope.path));
    const match = matchValuesFiles([...ownFiles, ...(await neighboursPromise)], stored);
    return ownFiles.every((file) => match?.files.includes(file)) ? match : undefined;
  }

  async function complete(record: ReleaseRecord, match: ValuesMatch | undefined): Promise<KnownRelease | undefined> {
    const valuesFiles = (match?.files ?? ownFiles).map((file) => file.path);
    const source = ownChart === undefined ? await findChart(record) : { chart: { path: ownChart.folder } };
    if (source === undefined || valuesFiles.length === 0) return undefined;
    const unknownValues = toUnknownValues(match?.missingKeys ?? []);
    return { release: record.name, namespace: record.namespace, ...source, valuesFiles, helmFlags: [], unknownValues };
  }

  const ranked: RankedRelease[] = [];
  for (const record of ownRecords.length > 0 ? ownRecords : records) {
    const match = await findMatch(record);
    ranked.push({ record, match, complete: () => complete(record, match) });
  }
  const countDifferences = ({ match }: RankedRelease): number => match?.differenceCount ?? Number.MAX_SAFE_INTEGER;
  // A release whose values have the file's keys has at least a similar chart.
  const countSharedKeys = ({ record }: RankedRelease): number =>
    [...(ownFiles[0]?.values.keys() ?? [])].filter((key) => record.values?.has(key)).length;
  return ranked.sort((a, b) => countDifferences(a) - countDifferences(b) || countSharedKeys(b) - countSharedKeys(a));
}

export function toUnknownValues(keys: readonly string[]): readonly string[] {
  return keys.length > maxUnknownKeys ? [anyKey] : keys;
}
