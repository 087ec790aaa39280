/**
 * What the statuses of a Helm release's revisions show. They are labels of its Secrets, so no manifest is read for
 * this.
 */

import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { ReleaseRevision } from "../../io/cluster/ports.ts";

export type ReleaseHistory = Pick<Snapshot, "failedRevision" | "releaseHistory" | "isReleaseUnreadable">;

/** `revisions` are in ascending order, or undefined if they were not listed. */
export function summarizeRevisions(revisions: readonly ReleaseRevision[] | undefined): ReleaseHistory {
  if (revisions === undefined) return {};
  const latest = revisions.at(-1);
  const deployed = revisions.findLast(({ status }) => status === "deployed");
  if (latest === undefined || latest.status === "uninstalled") return { releaseHistory: "none" };
  // The history is flawless only if it starts at revision 1: Helm drops old revisions, which may have failed.
  const isFlawless = revisions.every(
    ({ number, status }, index) => number === index + 1 && (status === "deployed" || status === "superseded"),
  );
  return {
    releaseHistory: isFlawless ? "flawless" : "other",
    ...(latest.status === "failed" &&
      deployed && { failedRevision: { number: latest.number, deployedNumber: deployed.number } }),
  };
}
