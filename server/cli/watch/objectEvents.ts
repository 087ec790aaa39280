/**
 * Turns the answers of one object's watch into events.
 * Invariant: it keeps only the last version, whose Secret values are masked, and the texts to hide.
 */

import type { MaskingOptions, Secrets } from "../../../shared/masking/hiddenValues.ts";
import type { LiveLookupResult, LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { getUid } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { decodeClusterAnswer, hasOlderResourceVersion, isSameAnswer } from "../../applyPlan/liveState/public.ts";
import { createHiddenComparison, type Hidden } from "../../applyPlan/masking/public.ts";
import type { ObjectReadResult } from "../../io/cluster/ports.ts";
import { attributeChanges, type Manager, type OwnerChange, type WatchedValueChange } from "./attribution.ts";
import { createFightTracker, type Fight } from "./fights.ts";

type FieldEvent = WatchedValueChange | OwnerChange | Fight;

export type WatchEvent =
  | Hidden<FieldEvent>
  /** The object changed while it was not watched, so the events that follow may combine several writes. */
  | { readonly type: "gap" }
  | { readonly type: "deleted" }
  | { readonly type: "created"; readonly managers: readonly Manager[] };

export interface ObjectEventReader {
  /** The first answer is the baseline, and has no events unless the object is gone. `secrets` are hidden too. */
  read(answer: ObjectReadResult, secrets?: Secrets): readonly WatchEvent[];
  /** Call when versions before the next answer may be skipped. */
  markRestart(): void;
}

export function createObjectEventReader(type: SchemaType, options: MaskingOptions = {}): ObjectEventReader {
  let last: LiveLookupResult | undefined;
  let mayHaveSkipped = false;
  let trackFights = createFightTracker();
  const compareHidden = createHiddenComparison(options);

  function listChanges(before: LiveObject, after: LiveObject): readonly FieldEvent[] {
    const changes = attributeChanges(before, after, type);
    const valueChanges = changes.filter((change) => change.type === "change");
    return [...changes, ...trackFights(before, after, valueChanges)];
  }

  function compare(before: LiveLookupResult, after: LiveLookupResult, secrets: Secrets): readonly WatchEvent[] {
    if (before.state === "live" && after.state === "live" && getUid(before.live) === getUid(after.live))
      return compareHidden([before.live, after.live], listChanges, secrets);
    trackFights = createFightTracker();
    const events: WatchEvent[] = [];
    if (before.state === "live") events.push({ type: "deleted" });
    if (after.state === "live") events.push({ type: "created", managers: after.live.managedFields });
    return events;
  }

  return {
    read(answer, secrets = []) {
      if (answer.state !== "live" && answer.state !== "absent") return [];
      const before = last;
      const after = decodeClusterAnswer(answer);
      // A restarted watch may begin with a version from a cache that lags behind.
      if (before !== undefined && hasOlderResourceVersion(after, before)) return [];
      const isAfterGap = mayHaveSkipped;
      last = after;
      mayHaveSkipped = false;
      if (before === undefined) return after.state === "absent" ? [{ type: "deleted" }] : [];
      if (isSameAnswer(before, after)) return [];
      const events = compare(before, after, secrets);
      return isAfterGap ? [{ type: "gap" }, ...events] : events;
    },
    markRestart() {
      mayHaveSkipped = true;
    },
  };
}
