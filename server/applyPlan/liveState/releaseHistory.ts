/**
 * What the statuses of a Helm release's revisions show. They are labels of its Secrets, so no manifest is read for
 * this.
 */

import type { ReleaseHistory } from "../../../shared/ownership/model/releaseState.ts";
import type { ReleaseRevision } from "../../io/cluster/ports.ts";

/** `revisions` are in ascending order, or undefined if they were not listed. */
export function summarizeRevisions(revisions: readonly ReleaseRevision[] | undefined): ReleaseHistory | undefined {
  if (revisions === undefined) return undefined;
  const latest = revisions.at(-1);
  const deployed = revisions.findLast(({ status }) => status === "deployed");
  if (latest === undefined || latest.status === "uninstalled") return { state: "none" };
  if (latest.status === "failed" && deployed !== undefined)
    return { state: "failed", number: latest.number, deployedNumber: deployed.number };
  // The history is flawless only if it starts at revision 1: Helm drops old revisions, which may have failed.
  // If the newest revision is superseded, the Secret of a later one has been deleted.
  const isFlawless =
    latest.status === "deployed" &&
    revisions.every(
      ({ number, status }, index) => number === index + 1 && (status === "deployed" || status === "superseded"),
    );
  return { state: isFlawless ? "flawless" : "other" };
}
