/** Decides what to read from Git. History is read only for objects with a finding about another manager's field. */

import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { HistoryRequest } from "../../../shared/ownership/model/history.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findHistoryRequest } from "../../../shared/ownership/prediction/history/fieldBase.ts";

/** The findings whose words or fixes depend on what the user changed. */
const codesNeedingBase: ReadonlySet<string> = new Set([
  "apply-conflict",
  "contested-field",
  "edited-by-hand",
  "ignored-edit",
  "ignored-field",
  "image-rollback",
  "lost-item",
  "replaces-list",
  "takes-over",
  "unpatched-field",
]);

export function needsBase({ code }: Finding): boolean {
  return codesNeedingBase.has(code);
}

/** Returns the Git history that the snapshots need. Undefined if none needs any, so that Git is not run at all. */
export function requestHistory(snapshots: readonly Snapshot[]): HistoryRequest | undefined {
  // Skip rendered objects that are compared with a simulated cluster (`--base`): no commit was ever deployed to it.
  const deployed = snapshots.filter(({ rendered, live }) => rendered === undefined || !isSimulated(live));
  return combineRequests(deployed.map(findHistoryRequest));
}

export function combineRequests(requests: readonly (HistoryRequest | undefined)[]): HistoryRequest | undefined {
  const present = requests.filter((request) => request !== undefined);
  if (present.length <= 1) return present[0];
  return {
    versions: [...new Set(present.flatMap(({ versions }) => versions))],
    origins: [...new Set(present.flatMap(({ origins }) => origins))],
  };
}
