/** What the statuses of a Helm release's revisions show. They are labels of its Secrets, so no manifest is read for this. */

import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import type { ReleaseRevision } from "../cluster/ports.ts";

export type ReleaseHistory = Pick<Snapshot, "failedRevision">;

/** `revisions` are in ascending order. */
export function summarizeRevisions(revisions: readonly ReleaseRevision[]): ReleaseHistory {
  const [latest, deployed] = [revisions.at(-1), revisions.findLast(({ status }) => status === "deployed")];
  if (latest?.status !== "failed" || deployed === undefined) return {};
  return { failedRevision: { number: latest.number, deployedNumber: deployed.number } };
}
