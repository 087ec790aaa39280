/** Words the gaps for objects that an apply may delete, and that could not be read. */

import type { DeletionDoubt } from "../../../shared/ownership/model/deletion.ts";
import { describeScopeFlag } from "../../../shared/ownership/model/nextStep.ts";
import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { NotCheckedReason } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { getGapCauseOfRead } from "../liveState/liveAnswers.ts";

export interface UnreadRemoval {
  readonly key: ObjectKey;
  readonly answer: LiveLookupResult;
}

/**
 * `why` says why the objects are due for deletion. Each kind has its own gap, since a role permits kinds, and the user
 * puts kinds out of scope.
 */
export function describeUnreadRemovals(removals: readonly UnreadRemoval[], why: string): readonly NotCheckedReason[] {
  const groups = groupBy(removals, ({ key, answer }) => `${getGapCauseOfRead(answer)} ${key.kind}`);
  return Array.from(groups.values(), (group) => {
    const [{ key, answer }] = group;
    const failure = "source" in answer && "message" in answer ? answer : undefined;
    const statement = `${formatList(group.map((removal) => formatObjectKey(removal.key)))}, ${why}, could not be read`;
    return {
      cause: getGapCauseOfRead(answer),
      kinds: [key.kind],
      reason: failure === undefined ? statement : `${statement}: ${failure.message}`,
      nextStep:
        failure?.nextStep ??
        (answer.state === "denied"
          ? `Ask for permission to get it, or accept this with ${describeScopeFlag(key.kind)}`
          : "Check with kubectl whether that still exists"),
    };
  });
}

/** The doubt about an object that is due for deletion, and that may be protected or gone already. */
export function doubtUnreadRemoval({ key, answer }: UnreadRemoval): DeletionDoubt {
  const gap = {
    cause: getGapCauseOfRead(answer),
    reason: `${formatObjectKey(key)} could not be read`,
    nextStep: "Check with kubectl whether it still exists",
  };
  return { gap, condition: "Its live object was not read", isSignOfChange: true };
}
