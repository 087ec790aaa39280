/** Which of several overlays a file is applied as part of, as the cluster tells: its objects say by whom they are applied, or are there for one only. */
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import { isBy } from "../deployers/deployedBy.ts";
import type { DeployerObject } from "../files/gitOps.ts";

/** One of the overlays: who applies it, and the live objects of what it makes of the file. */
export interface Candidate {
  readonly by: DeployerObject | undefined;
  /** The cluster has another object of that one's name. */
  readonly isElsewhere: boolean;
  readonly live: readonly LiveAnswer[];
}

/** Its index; undefined where the cluster doesn't tell. */
export function chosenByCluster(candidates: readonly Candidate[]): number | undefined {
  const named = candidates.map(
    ({ by, live, isElsewhere }) =>
      by !== undefined && !isElsewhere && live.some((answer) => "live" in answer && isBy(by, answer.live.object)),
  );
  if (named.includes(true)) return onlyOne(named);
  const isKnown = candidates.every(({ live }) => live.length > 0 && live.every(({ state }) => state === "live" || state === "absent"));
  return isKnown ? onlyOne(candidates.map(({ live }) => live.some(({ state }) => state === "live"))) : undefined;
}

function onlyOne(are: readonly boolean[]): number | undefined {
  return are.filter(Boolean).length === 1 ? are.indexOf(true) : undefined;
}
