/** Words a deployer's last run. The text is plain, with names from the cluster, so escape it. */

import { formatList, truncate } from "../../util/text.ts";
import type { DeployingUnit, ReleaseRun } from "../model/origin.ts";
import { formatUnitName } from "./originText.ts";

const maxRevisionLength = 48;

/**
 * "Last upgrade of web: revision 12, chart 2.4.0", "Kustomization apps last applied main@3f2a1c9". With `isNamed`, the
 * text before it has named the release.
 */
export function describeLastRun({ origin: { source }, lastRun }: DeployingUnit, isNamed = false): string | undefined {
  if (source === undefined || lastRun === undefined) return undefined;
  if ("revision" in lastRun) return describeReleaseRun(lastRun, isNamed ? undefined : source.name);
  const verb = lastRun.action === "sync" ? "synced" : "applied";
  return `${formatUnitName(source)} last ${verb} ${formatList([...new Set(lastRun.revisions.map(shortenRevision))])}`;
}

function describeReleaseRun({ action, revision, chartVersion, isFailed }: ReleaseRun, name?: string): string {
  const release = name === undefined ? "" : ` of ${truncate(name, maxRevisionLength)}`;
  const chart = chartVersion === undefined ? "" : `, chart ${truncate(chartVersion, maxRevisionLength)}`;
  return `Last ${action}${release}${isFailed ? " failed" : ""}: revision ${revision}${chart}`;
}

/** Cuts a commit or a digest to seven digits, as Git does. */
function shortenRevision(revision: string): string {
  const bounded = revision.slice(0, 1_000);
  return truncate(bounded.replace(/(?:sha\d{1,3}:)?([\da-f]{7})[\da-f]{33,57}$/, "$1"), maxRevisionLength);
}
